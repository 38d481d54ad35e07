//! Finds the version at which queries read a Silver table, which excludes uncommitted loads.

use lakewright_proto::{Error, ErrorCode, Layer};
use lakewright_storage::error::Result;
use lakewright_storage::table::BucketState;

use crate::keyspace::{Buckets, LoadSpans, LoadingTables};
use crate::records::{EarlierColumns, LoadSpan, LoadingTable, Table};
use crate::state::view::{Read as _, View};

impl View<'_> {
    /// Returns the Silver table whose loads hide a table: itself, or the base of a change table.
    fn loaded_table(&self, table: &Table) -> Result<Option<Table>> {
        if table.layer != Layer::Silver {
            return Ok(None);
        }
        if table.buckets > 0 {
            return Ok(Some(table.clone()));
        }
        let name = table.name.strip_suffix("__changes").unwrap_or(&table.name);
        let base = self.table_by_name(table.tenant_id, Layer::Silver, name)?;
        Ok(base.filter(|base| base.changes == Some(table.id)))
    }

    /// Returns the state before an unfinished load, if one hides the latest changes of a table.
    pub fn loading(&self, table: &Table) -> Result<Option<LoadingTable>> {
        match self.loaded_table(table)? {
            Some(base) => self.get::<LoadingTables>(&(base.tenant_id, base.id)),
            None => Ok(None),
        }
    }

    /// Returns the last version up to `version` at which a table had only committed rows.
    pub fn committed_version(&self, table: &Table, version: u64) -> Result<u64> {
        let Some(base) = self.loaded_table(table)? else { return Ok(version) };
        // The caller's record may be older than this view.
        let Some(base) = self.table_by_name(base.tenant_id, Layer::Silver, &base.name)? else {
            return Ok(version);
        };
        let loading = self.get::<LoadingTables>(&(base.tenant_id, base.id))?;
        if let Some(loading) = loading.filter(|loading| loading.from <= version) {
            let has_changed = base.version >= loading.from;
            return Ok(if has_changed { loading.last_visible() } else { version });
        }
        Ok(self.ended_span(&base, version)?.map_or(version, |(from, _)| from - 1))
    }

    /// Returns the span that includes a version and has ended, with its first version.
    fn ended_span(&self, base: &Table, version: u64) -> Result<Option<(u64, LoadSpan)>> {
        // The end of a span gives the table a new version.
        if version >= base.version {
            return Ok(None);
        }
        let last = self.previous::<LoadSpans>(&base.id, &(base.id, version))?;
        Ok(last.filter(|(_, span)| version < span.until).map(|((_, from), span)| (from, span)))
    }

    /// Like [`Self::committed_version`], but fails if the files of that version may be deleted.
    pub fn readable_version(&self, table: &Table, version: u64) -> Result<u64> {
        let committed = self.committed_version(table, version)?;
        if committed == version || self.has_files_of(table, committed)? {
            return Ok(committed);
        }
        let message = format!(
            "silver.{} has an unfinished load, and its earlier state is no longer stored; repeat \
             the query when the load has committed or has been rolled back",
            table.name
        );
        Err(Error::new(ErrorCode::Unavailable, message).into())
    }

    fn has_files_of(&self, table: &Table, version: u64) -> Result<bool> {
        let oldest = self.cluster()?.map_or(0, |cluster| cluster.oldest_readable);
        Ok(version >= oldest.max(self.erasure_floor(&table.tenant_id)?))
    }

    /// Returns a Silver table's files and key index before its unfinished load, unless they may be
    /// deleted or have rows that were removed for good.
    pub fn state_before_load(&self, table: &Table) -> Result<Option<BucketState>> {
        let Some(loading) = self.loading(table)? else { return Ok(None) };
        let rewritten_at = self.get::<Buckets>(&(table.id, 0))?.and_then(|of| of.rewritten_at);
        let was_trimmed = rewritten_at.max(self.last_expiry(table)?) >= Some(loading.began_at);
        if was_trimmed || !self.has_files_of(table, loading.last_visible())? {
            return Ok(None);
        }
        let entries = self.table_snapshot(table, Some(loading.last_visible()))?.files;
        Ok(Some(BucketState {
            watermark: loading.watermark,
            deletion_vectors: entries.iter().filter_map(|entry| entry.vector.clone()).collect(),
            files: entries.into_iter().map(|entry| entry.file).collect(),
            index: loading.index,
            live_rows: loading.rows,
            ..self.bucket_state(table.id, 0)?
        }))
    }

    /// Returns a table's record with the columns, version, rows and update time that queries see.
    pub fn committed_table(&self, mut table: Table) -> Result<Table> {
        let Some(loading) = self.loading(&table)? else { return Ok(table) };
        let is_base = table.buckets > 0;
        if table.version >= loading.from {
            table.version = loading.last_visible();
            table.rows = if is_base { loading.rows } else { loading.change_rows };
            table.updated_at = loading.updated_at;
        }
        Ok(with_columns(table, loading.columns))
    }

    /// Like [`Self::committed_table`], for a query at a version. A load that was open at that
    /// version may have committed since, and the query sees neither its rows nor its columns.
    pub fn committed_table_at(&self, table: Table, version: u64) -> Result<Table> {
        let base = self.loaded_table(&table)?;
        let span = base.map(|base| self.ended_span(&base, version)).transpose()?.flatten();
        let columns = span.and_then(|(_, span)| span.columns);
        Ok(with_columns(self.committed_table(table)?, columns))
    }
}

/// Gives a Silver table or its change table the columns that it had before a load.
fn with_columns(mut table: Table, columns: Option<EarlierColumns>) -> Table {
    // The columns of a pack version that was pinned meanwhile do not wait for the load.
    if let Some(earlier) = columns.filter(|of| table.pack.as_ref() == Some(&of.pinned)) {
        table.schema_ipc = if table.buckets > 0 { earlier.rows } else { earlier.changes };
    }
    table
}
