//! Finds a table's lookup sources and their pending changes.

use std::collections::BTreeMap;

use lakewright_proto::{CommitSeq, Layer, TableId};
use lakewright_storage::error::Result;

use crate::keyspace::{Buckets, Files, LookupCommits, Manifests};
use crate::records::{FileEntry, GoldInput, Manifest, Table};
use crate::state::view::{Read, View};

/// A table that another table's lookups read.
#[derive(Clone, Debug)]
pub struct LookupSource {
    /// The table.
    pub table: Table,
    /// Its change table, without the versions of an unfinished load.
    pub changes: Table,
    /// The catalog version up to which its changes have been applied to the dependent table.
    pub since: u64,
}

impl LookupSource {
    /// Returns whether the source has unapplied changes.
    pub fn has_changed(&self) -> bool {
        // A table whose changes have all expired has no files.
        let was_written =
            self.changes.files > 0 || self.changes.updated_at > self.changes.created_at;
        was_written && self.changes.version > self.since
    }
}

impl View<'_> {
    /// Returns a bucket's lookup sources.
    pub fn lookup_sources(&self, table: &Table, bucket: u32) -> Result<Vec<LookupSource>> {
        let Some(lookups) = &table.lookups else { return Ok(Vec::new()) };
        let looked_up =
            self.get::<Buckets>(&(table.id, bucket))?.map(|b| b.looked_up).unwrap_or_default();
        let mut out = Vec::with_capacity(lookups.tables.len());
        for name in &lookups.tables {
            let Some(source) = self.table_by_name(table.tenant_id, Layer::Silver, name)? else {
                continue;
            };
            let Some(changes) = source.changes else { continue };
            let changes = self.committed_table(self.table(changes)?)?;
            let since = looked_up.get(&source.id).copied().unwrap_or_default();
            out.push(LookupSource { changes, table: source, since });
        }
        Ok(out)
    }

    /// Returns whether any lookup source has changed since the last refresh.
    pub fn lookups_are_due(&self, table: &Table) -> Result<bool> {
        for bucket in 0..table.buckets {
            if self.lookup_sources(table, bucket)?.iter().any(LookupSource::has_changed) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns a bucket's checkpoint for each lookup source.
    pub fn looked_up(&self, table: TableId, bucket: u32) -> Result<BTreeMap<TableId, u64>> {
        Ok(self.get::<Buckets>(&(table, bucket))?.map(|b| b.looked_up).unwrap_or_default())
    }

    /// Returns a Silver table's committed progress, which marts compare to detect changes.
    pub fn gold_input(&self, table: &Table) -> Result<GoldInput> {
        let current = self.merged_input(table)?;
        let Some(loading) = self.loading(table)? else { return Ok(current) };
        // A later expiry or rewrite is hidden too, and must count as new when the load ends.
        let rewritten_at = self.get::<Buckets>(&(table.id, 0))?.and_then(|of| of.rewritten_at);
        let removals = [self.last_expiry(table)?, rewritten_at].into_iter().flatten();
        let removed_at = removals.filter(|at| *at < loading.began_at).max();
        Ok(GoldInput {
            watermark: loading.watermark,
            looked_up: self.last_lookup(table, loading.last_visible())?,
            rebuilt_at: loading.rebuilt_at.max(removed_at),
            ..current
        })
    }

    /// Returns a Silver table's progress, including that of an unfinished load.
    pub(crate) fn merged_input(&self, table: &Table) -> Result<GoldInput> {
        let mut watermark = None;
        let mut rebuilt_at =
            table.last_rebuild.as_ref().map(|r| r.at).max(self.last_expiry(table)?);
        for bucket in 0..table.buckets {
            let state = self.get::<Buckets>(&(table.id, bucket))?.unwrap_or_default();
            // A rewrite leaves no change rows, so its readers must start over.
            rebuilt_at = rebuilt_at.max(state.rewritten_at);
            let at = state.watermark;
            watermark = Some(watermark.map_or(at, |w: CommitSeq| w.min(at)));
        }
        let watermark = watermark.unwrap_or_default();
        let looked_up = self.last_lookup(table, u64::MAX)?;
        Ok(GoldInput { table: table.id, watermark, looked_up, rebuilt_at })
    }

    /// Returns the catalog version of the last lookup refresh up to `upto` that changed rows, or 0.
    fn last_lookup(&self, table: &Table, upto: u64) -> Result<u64> {
        let mut last = 0;
        for bucket in 0..table.buckets {
            let newest =
                self.previous::<LookupCommits>(&(table.id, bucket), &(table.id, bucket, upto))?;
            last = last.max(newest.map_or(0, |((.., version), _)| version));
        }
        Ok(last)
    }

    /// Files of an append-only table with rows that were added after a version, and the manifests
    /// that may hold more of them.
    pub fn files_after(
        &self,
        table: TableId,
        version: u64,
    ) -> Result<(Vec<FileEntry>, Vec<Manifest>)> {
        let files = self.scan::<Files>(&(table, 0u32))?.into_iter().map(|(_, f)| f);
        let files: Vec<FileEntry> =
            files.filter(|f| f.versions().1 > version && f.removed.is_none()).collect();
        let manifests = self.scan::<Manifests>(&(table, 0u32))?.into_iter().map(|(_, m)| m);
        Ok((files, manifests.filter(|m| m.max_added > version && m.ended.is_none()).collect()))
    }
}
