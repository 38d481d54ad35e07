//! Reads recorded damage, and which records a table can no longer be built from.

use std::collections::HashMap;

use lakewright_proto::{CommitSeq, Error, ErrorCode, FileId, RunId, ShardId, TenantId};
use lakewright_storage::error::Result;

use super::lifecycle::shards_of;
use crate::keyspace::*;
use crate::records::*;
use crate::state::archive::spaces::group;
use crate::state::view::{Read, View};

/// Returns a table's damaged objects.
pub(crate) fn damage_to(catalog: &impl Read, table: &Table) -> Result<Vec<Damage>> {
    let entries = catalog.scan::<Damages>(&(table.tenant_id, table.id))?;
    Ok(entries.into_iter().map(|(_, damage)| damage).collect())
}

/// Returns when the pending repair of a Silver table was requested.
pub(crate) fn repairing_since(catalog: &impl Read, table: &Table) -> Result<Option<i64>> {
    let pending = damage_to(catalog, table)?.into_iter().filter(Damage::is_repairing_silver);
    Ok(pending.map(|damage| damage.found_at).min())
}

/// Returns the Iceberg table to which an object belongs.
pub fn publication_of(
    catalog: &impl Read,
    tenant: TenantId,
    path: &str,
) -> Result<Option<Publication>> {
    let directory = path.rsplitn(3, '/').nth(2);
    let mut all =
        catalog.scan::<Publications>(&tenant)?.into_iter().map(|(_, publication)| publication);
    Ok(all.find(|publication| Some(publication.directory.as_str()) == directory))
}

/// Returns the records in a tenant's lost Bronze files.
pub fn lost_records(catalog: &impl Read, tenant: TenantId) -> Result<RecordSet> {
    let mut lost = RecordSet::default();
    for (_, damage) in catalog.scan::<Damages>(&tenant)? {
        if let Contents::Records(records) = &damage.contents {
            lost = lost.with(records);
        }
    }
    Ok(lost)
}

/// Returns whether any record of a commit is in a lost file.
pub(crate) fn has_lost_records(catalog: &impl Read, commit: &BronzeCommit) -> Result<bool> {
    Ok(has_any(commit, &lost_records(catalog, commit.tenant_id)?))
}

/// Returns whether a commit has any of these records.
pub(crate) fn has_any(commit: &BronzeCommit, records: &RecordSet) -> bool {
    records.shards().get(&commit.shard).is_some_and(|offsets| commit.source.overlaps(offsets))
}

/// The start of a table's records, up to the last one that is lost. A rebuild treats them as expired.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unreadable {
    /// The first readable offset of each affected shard.
    pub offsets: HashMap<ShardId, u64>,
    /// The last Bronze commit whose record is lost.
    pub commit: CommitSeq,
    /// The first operation from which the table's log is complete.
    pub operation: u64,
}

impl Unreadable {
    /// Returns the records.
    pub fn records(&self) -> RecordSet {
        let mut records = RecordSet::default();
        self.offsets.iter().for_each(|(shard, first)| records.insert(*shard, &(0..*first).into()));
        records
    }
}

impl View<'_> {
    /// Returns a table's damaged objects.
    pub fn damage_to(&self, table: &Table) -> Result<Vec<Damage>> {
        damage_to(self, table)
    }

    /// Returns whether a file of a table is known to be missing or damaged.
    pub fn is_damaged(&self, table: &Table, path: &str) -> Result<bool> {
        Ok(self.get::<Damages>(&(table.tenant_id, table.id, path.to_owned()))?.is_some())
    }

    /// Returns whether a Silver table awaits its repair.
    pub fn is_repairing(&self, table: &Table) -> Result<bool> {
        Ok(repairing_since(self, table)?.is_some())
    }

    /// Returns the error for the readers of a table that can have two rows for a key once a lost
    /// file is back.
    pub fn unindexed_loss(&self, table: &Table) -> Result<Option<Error>> {
        let unindexed = self.damage_to(table)?.into_iter().find(|damage| damage.is_unindexed);
        Ok(unindexed.map(|damage| Error::new(ErrorCode::DataLoss, damage.describe())))
    }

    /// Returns the damage that affects a tenant: its own, and that of the shared archive.
    pub fn damage_for(&self, tenant: TenantId) -> Result<Vec<Damage>> {
        let all = self.all::<Damages>()?.into_iter().map(|(_, damage)| damage);
        Ok(all
            .filter(|of| of.tenant == tenant || matches!(of.contents, Contents::Archive(_)))
            .collect())
    }

    /// Returns the data files of a Silver table whose live rows can be neither read nor derived.
    pub fn lost_files(&self, table: &Table) -> Result<Vec<FileId>> {
        let mut lost = self.damage_to(table)?;
        lost.retain(Damage::is_lost_silver);
        if lost.is_empty() {
            return Ok(Vec::new());
        }
        let is_lost = |path: &str| lost.iter().any(|damage| damage.path == path);
        let mut files = self.table_snapshot(table, None)?.files;
        files.retain(|of| is_lost(&of.file.path) || of.vector.iter().any(|v| is_lost(&v.path)));
        Ok(files.into_iter().map(|of| of.file.id).collect())
    }

    /// Returns the instant before which lost files have left a table's history incomplete.
    pub fn history_from(&self, table: &Table) -> Result<Option<i64>> {
        Ok(self.get::<Buckets>(&(table.id, 0))?.and_then(|bucket| bucket.history_from))
    }

    /// Returns the last key of each lost archive file.
    fn lost_archives(&self) -> Result<Vec<archive::RawKey>> {
        let Some(cluster) = self.cluster()? else { return Ok(Vec::new()) };
        let shared = self.scan::<Damages>(&(cluster.system_tenant, Damage::NO_TABLE))?;
        let keys = shared.into_iter().filter_map(|(_, damage)| match damage.contents {
            Contents::Archive(last) => Some(last),
            _ => None,
        });
        Ok(keys.collect())
    }

    /// Returns the last key in a lost archive file of the same group, unless it precedes `key`.
    pub fn last_lost<S: KeySpace>(&self, key: &S::Key) -> Result<Option<S::Key>> {
        let key = S::key(key);
        let lost = self.lost_archives()?;
        let later = lost.iter().filter(|last| group(last) == group(&key) && last[..] >= key[..]);
        later.max().map(|last| S::decode_key(last)).transpose()
    }

    /// Returns a run, unless its archive file is lost.
    pub fn surviving_run(&self, tenant: TenantId, id: RunId) -> Result<Option<Run>> {
        match self.run(tenant, id) {
            Err(e) if e.is_lost() => Ok(None),
            outcome => outcome,
        }
    }

    /// Returns the first retained offset from which a shard's commits, runs and files can be found.
    pub fn first_traceable(&self, shard: &Shard) -> Result<u64> {
        self.first_traceable_since(shard, 0)
    }

    /// Like [`Self::first_traceable`], but also stops at a commit that precedes a catalog version.
    fn first_traceable_since(&self, shard: &Shard, version: u64) -> Result<u64> {
        let retained = self.first_retained(shard.id)?;
        let damaged = self.scan::<Damages>(&(shard.tenant_id, shard.bronze_table))?;
        let lacks_list = damaged.iter().any(|(_, of)| of.contents == Contents::FileList);
        if !lacks_list && self.lost_archives()?.is_empty() {
            return Ok(retained);
        }
        // Returns the first offset of a record's commit. Reads reach a lost file only as an error.
        let trace = |offset: u64| -> Result<Option<u64>> {
            let entry = self.previous::<Offsets>(&shard.id, &(shard.id, offset))?;
            let Some(((_, first), seq)) = entry else { return Ok(None) };
            let commit = self.bronze_commit(seq)?;
            self.run(shard.tenant_id, commit.run)?;
            self.operation_run(shard.tenant_id, commit.run)?;
            let is_folded =
                !self.bronze_lookup(shard, first, offset + 1 - first)?.folded.is_empty();
            let is_lost = is_folded && lacks_list
                || commit.version.unwrap_or(0) < version
                || self.last_lost::<BronzeCommits>(&seq)?.is_some();
            Ok((!is_lost).then_some(first))
        };
        let mut first = shard.next_offset;
        while first > retained {
            match trace(first - 1) {
                Ok(Some(earlier)) => first = earlier,
                Err(e) if !e.is_lost() => return Err(e),
                _ => break,
            }
        }
        Ok(first.max(retained))
    }

    /// Returns the records that a rebuild cannot read, if it leaves out the `withdrawn` ones.
    pub fn unreadable(&self, table: &Table, withdrawn: &RecordSet) -> Result<Unreadable> {
        let operation = self.last_lost::<Operations>(&(table.id, 0))?.map_or(0, |key| key.1 + 1);
        let commit = self.last_lost::<BronzeCommits>(&CommitSeq(0))?.unwrap_or_default();
        let lost = lost_records(self, table.tenant_id)?.without(withdrawn);
        let mut offsets = HashMap::new();
        for shard in shards_of(self, table)? {
            let last = lost.shards().get(&shard.id).and_then(|offsets| offsets.ranges().last());
            let first =
                self.first_traceable_since(&shard, operation)?.max(last.map_or(0, |of| of.end));
            if first > self.first_retained(shard.id)?
                && !withdrawn.exclude(shard.id, &[(0, first)]).is_empty()
            {
                offsets.insert(shard.id, first);
            }
        }
        Ok(Unreadable { offsets, commit, operation })
    }
}
