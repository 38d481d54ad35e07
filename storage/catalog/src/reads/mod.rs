//! Shared catalog reads: bucket states, table snapshots, queues and record addresses.

pub(crate) mod audit;
pub(crate) mod deletable;
pub(crate) mod erasable;
pub mod failures;
pub mod known_at;
pub mod lake;
pub(crate) mod lineage;
mod lineage_facts;
pub(crate) mod lookups;
pub mod manifests;
pub(crate) mod ownership;
pub(crate) mod repack_due;
pub mod row_numbers;
pub mod sealed;
mod site;
pub(crate) mod slices;
pub mod tokens;
pub mod usage;
pub mod users;
pub(crate) mod waits;
pub(crate) mod work_owners;

use std::collections::HashMap;

use lakewright_proto::{
    CommitSeq, ErrorCode, FileId, Layer, RecordAddress, RunId, ShardId, TableId, TenantId,
};
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::table::{BucketState, DataFile, DeletionVectorRef};
use uuid::Uuid;

use super::keyspace::*;
use super::records::*;
use super::state::view::{Read, View};

/// A data file with the rows that are deleted from it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SilverFile {
    /// The file.
    pub file: DataFile,
    /// Its deletion vector.
    pub vector: Option<DeletionVectorRef>,
}

/// A table as of one catalog version.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TableSnapshot {
    /// The table.
    pub table: Table,
    /// The catalog version.
    pub version: u64,
    /// Its files, excluding those in manifests.
    pub files: Vec<SilverFile>,
    /// Manifests visible at this version. `resolve_files` loads them.
    pub manifests: Vec<Manifest>,
}

/// A partial lookup of Bronze files, which may still need to read manifests.
#[derive(Clone, Debug, Default)]
pub struct BronzeLookup {
    /// The first requested offset.
    pub first: u64,
    /// Number of records.
    pub count: u64,
    /// Files that the catalog has, in offset order.
    pub entries: Vec<FileEntry>,
    /// Files whose entries were folded into manifests.
    pub folded: Vec<FileId>,
    /// The manifests that may have them, oldest first.
    pub manifests: Vec<Manifest>,
}

fn missing(what: String) -> StorageError {
    lakewright_proto::Error::new(ErrorCode::NotFound, format!("{what} does not exist")).into()
}

impl View<'_> {
    /// The tenant with this slug.
    pub fn tenant_by_slug(&self, slug: &str) -> Result<Option<Tenant>> {
        match self.get::<TenantSlugs>(&slug.to_owned())? {
            Some(id) => self.get::<Tenants>(&id),
            None => Ok(None),
        }
    }

    /// The connector with this name.
    pub fn connector_by_name(&self, tenant: TenantId, name: &str) -> Result<Option<Connector>> {
        match self.get::<ConnectorNames>(&(tenant, name.to_owned()))? {
            Some(id) => self.get::<Connectors>(&(tenant, id)),
            None => Ok(None),
        }
    }

    /// The cluster's record, once it is initialised.
    pub fn cluster(&self) -> Result<Option<ClusterRecord>> {
        self.get::<Cluster>(&String::new())
    }

    /// The table with this id.
    pub fn table(&self, id: TableId) -> Result<Table> {
        let n = self.get::<TableIds>(&id)?.ok_or_else(|| missing(format!("table {id}")))?;
        self.get::<Tables>(&(n.tenant_id, n.layer, n.name))?
            .ok_or_else(|| missing(format!("table {id}")))
    }

    /// A tenant's table by name.
    pub fn table_by_name(
        &self,
        tenant: TenantId,
        layer: Layer,
        name: &str,
    ) -> Result<Option<Table>> {
        self.get::<Tables>(&(tenant, layer, name.to_owned()))
    }

    /// All tables of a tenant.
    pub fn tables(&self, tenant: TenantId) -> Result<Vec<Table>> {
        Ok(self.scan::<Tables>(&tenant)?.into_iter().map(|(_, t)| t).collect())
    }

    /// The pack versions that a tenant uses.
    pub fn pinned_packs(&self, tenant: TenantId) -> Result<Vec<Pack>> {
        let pins = self.scan::<PackPins>(&tenant)?;
        pins.into_iter()
            .map(|(_, hash)| {
                self.get::<Packs>(&hash)?.ok_or_else(|| missing(format!("pack {hash}")))
            })
            .collect()
    }

    /// The shards of a connector's stream.
    pub fn shards(
        &self,
        tenant: TenantId,
        connector: lakewright_proto::ConnectorId,
        stream: &str,
    ) -> Result<Vec<Shard>> {
        let ids = self.scan::<SourceShards>(&(tenant, connector, stream.to_owned()))?;
        ids.into_iter()
            .map(|(_, id)| self.get::<Shards>(&id)?.ok_or_else(|| missing(format!("shard {id}"))))
            .collect()
    }

    /// Returns the shards of deleted connectors whose rows this shard has taken over.
    pub fn replaced_shards(&self, id: ShardId) -> Result<Vec<Shard>> {
        let mut replaced = Vec::new();
        let Some(shard) = self.get::<Shards>(&id)? else { return Ok(replaced) };
        let connector = self.get::<Connectors>(&(shard.tenant_id, shard.connector_id))?;
        let Some(connector) = connector.filter(|connector| connector.configured_scope().is_some())
        else {
            return Ok(replaced);
        };
        for (_, old) in self.scan::<Connectors>(&shard.tenant_id)? {
            if connector.replaces(&old) {
                let shards = self.shards(shard.tenant_id, old.id, &shard.stream)?;
                replaced.extend(shards.into_iter().filter(|old| old.key == shard.key));
            }
        }
        Ok(replaced)
    }

    /// Returns the first commit that a Silver table merges under the rules of level 9.
    pub fn revised_from(&self, table: &Table) -> Result<CommitSeq> {
        if table.last_rebuild.as_ref().is_some_and(|rebuilt| rebuilt.revised) {
            return Ok(CommitSeq(0));
        }
        Ok(CommitSeq(self.cluster()?.and_then(|c| c.revised_from).unwrap_or(u64::MAX)))
    }

    /// Returns the state that a bucket's owner needs to resume merging.
    pub fn bucket_state(&self, table: TableId, bucket: u32) -> Result<BucketState> {
        let key = (table, bucket);
        let b = self
            .get::<Buckets>(&key)?
            .ok_or_else(|| missing(format!("bucket {bucket} of table {table}")))?;
        let buckets = self.table(table)?.buckets;
        let files = self
            .scan::<Files>(&key)?
            .into_iter()
            .filter(|(_, f)| f.removed.is_none())
            .map(|(_, f)| f.file)
            .collect();
        let vectors = self
            .scan::<DeletionVectors>(&key)?
            .into_iter()
            .filter(|(_, v)| v.removed.is_none())
            .map(|(_, v)| v.vector);
        let mut index: Vec<_> =
            self.scan::<IndexRuns>(&key)?.into_iter().map(|(_, r)| r.run).collect();
        index.sort_by_key(|r| r.level_order);
        Ok(BucketState {
            bucket,
            buckets,
            epoch: b.epoch,
            watermark: b.watermark,
            files,
            deletion_vectors: vectors.collect(),
            index,
            live_rows: b.live_rows,
            pin: self.store().pins.pin(table, self.version()?),
        })
    }

    /// A table's files as a reader of `version` sees them (the current version for `None`).
    pub fn table_snapshot(&self, table: &Table, version: Option<u64>) -> Result<TableSnapshot> {
        let version = match version {
            Some(v) => v,
            None => self.version()?,
        };
        let mut vectors = self.vectors_at(table.id, version)?;
        let files = self.files_seen_at(table.id, version)?.into_iter();
        let mut vector =
            |file: &DataFile| vectors.remove(&file.id).or_else(|| file.hidden_vector());
        let files =
            files.map(|(_, e)| SilverFile { vector: vector(&e.file), file: e.file }).collect();
        let manifests = self
            .scan::<Manifests>(&table.id)?
            .into_iter()
            .map(|(_, m)| m)
            .filter(|m| m.is_seen_at(version))
            .collect();
        Ok(TableSnapshot { table: self.table_at(table, version)?, version, files, manifests })
    }

    /// Returns the files visible at a version with their buckets, excluding folded files.
    pub fn files_seen_at(&self, table: TableId, version: u64) -> Result<Vec<(u32, FileEntry)>> {
        let current =
            self.scan::<Files>(&table)?.into_iter().map(|((_, bucket, _), e)| (bucket, e));
        let first = (table, version + 1, 0, FileId(Uuid::nil()));
        let last = (table, u64::MAX, u32::MAX, FileId(Uuid::max()));
        let ended = self
            .between::<EndedFiles>(&first, &last, usize::MAX)?
            .into_iter()
            .map(|((_, _, bucket, _), e)| (bucket, e));
        Ok(current.chain(ended).filter(|(_, e)| e.is_live_at(version)).collect())
    }

    /// Returns the deletion vectors visible at a version, by data file.
    pub fn vectors_at(
        &self,
        table: TableId,
        version: u64,
    ) -> Result<HashMap<FileId, DeletionVectorRef>> {
        let current = self.scan::<DeletionVectors>(&table)?.into_iter().map(|(_, v)| v);
        let first = (table, version + 1, FileId(Uuid::nil()), 0);
        let last = (table, u64::MAX, FileId(Uuid::max()), u32::MAX);
        let ended =
            self.between::<EndedVectors>(&first, &last, usize::MAX)?.into_iter().map(|(_, v)| v);
        Ok(current
            .chain(ended)
            .filter(|v| v.is_live_at(version))
            .map(|v| (v.vector.data_file, v.vector))
            .collect())
    }

    /// The Bronze commits that a Silver table has still to consume, in order.
    pub fn queue(&self, table: TableId, limit: usize) -> Result<Vec<BronzeCommit>> {
        let queued =
            self.between::<Queue>(&(table, CommitSeq(0)), &(table, CommitSeq(u64::MAX)), limit)?;
        let seqs = queued.into_iter().map(|((_, seq), ())| seq);
        seqs.map(|seq| self.bronze_commit(seq)).collect()
    }

    /// Returns the queued commits that follow `after`.
    pub fn queue_after(
        &self,
        table: TableId,
        after: CommitSeq,
        limit: usize,
    ) -> Result<Vec<BronzeCommit>> {
        let mut commits = Vec::new();
        let mut from = CommitSeq(after.0 + 1);
        while commits.len() < limit {
            let Some(((_, seq), ())) = self.next::<Queue>(&table, &(table, from))? else { break };
            commits.push(self.bronze_commit(seq)?);
            from = CommitSeq(seq.0 + 1);
        }
        Ok(commits)
    }

    /// A Bronze commit.
    pub fn bronze_commit(&self, seq: CommitSeq) -> Result<BronzeCommit> {
        self.get::<BronzeCommits>(&seq)?.ok_or_else(|| missing(format!("Bronze commit {seq}")))
    }

    /// Maps each replayed offset of a shard to its latest replay run.
    pub fn last_replays(&self, shard: ShardId) -> Result<HashMap<u64, RunId>> {
        let mut last = HashMap::new();
        // Ascending: later replays overwrite earlier ones.
        for ((_, seq), ()) in self.scan::<Replays>(&shard)? {
            let commit = self.bronze_commit(seq)?;
            if let BronzeSource::Replay { offsets } = commit.source {
                last.extend(offsets.into_iter().map(|offset| (offset, commit.run)));
            }
        }
        Ok(last)
    }

    /// Returns the commit that ingested a record.
    pub fn commit_of(&self, address: RecordAddress) -> Result<BronzeCommit> {
        self.find_commit(address)?.ok_or_else(|| missing(format!("record {address}")))
    }

    /// Returns the commit that ingested a record, unless the record has expired or never existed.
    pub fn find_commit(&self, address: RecordAddress) -> Result<Option<BronzeCommit>> {
        let entry = self.previous::<Offsets>(&address.shard, &(address.shard, address.offset))?;
        let Some((_, seq)) = entry else { return Ok(None) };
        Ok(self.get::<BronzeCommits>(&seq)?.filter(|commit| match commit.source {
            BronzeSource::Read { first_offset, count, .. } => address.offset < first_offset + count,
            BronzeSource::Replay { .. } => false,
        }))
    }

    /// Starts a lookup of the Bronze files for offsets `[first, first + count)`. Drop the view
    /// before resolving it.
    pub fn bronze_lookup(&self, shard: &Shard, first: u64, count: u64) -> Result<BronzeLookup> {
        let end = first.saturating_add(count);
        let mut lookup = BronzeLookup { first, count, ..BronzeLookup::default() };
        let mut at = first;
        while at < end {
            let (files, next) = self.files_at(shard.id, at)?;
            for id in files {
                let Some(entry) = self.get::<Files>(&(shard.bronze_table, 0, id))? else {
                    lookup.folded.push(id);
                    continue;
                };
                if let FileRange::Offsets { first: f, count: c, .. } = &entry.range
                    && *f < end
                    && f + c > at
                {
                    lookup.entries.push(entry);
                }
            }
            at = next;
        }
        if !lookup.folded.is_empty() {
            let manifests =
                self.scan::<Manifests>(&(shard.bronze_table, 0u32))?.into_iter().map(|(_, m)| m);
            lookup.manifests = manifests.filter(|m| m.ended.is_none()).collect();
        }
        Ok(lookup)
    }

    /// Returns the files that hold offset `at`, and their exclusive end offset. A repacked file
    /// takes precedence over the files listed in the commit.
    fn files_at(&self, shard: ShardId, at: u64) -> Result<(Vec<FileId>, u64)> {
        if let Some((file, end)) = self.packed_at(shard, at)? {
            return Ok((vec![file], end));
        }
        let commit = self.commit_of(RecordAddress { shard, offset: at })?;
        match commit.source {
            BronzeSource::Read { first_offset, count, files, .. } => {
                Ok((files, first_offset + count))
            }
            BronzeSource::Replay { .. } => Err(missing(format!("record {shard}/{at}"))),
        }
    }

    /// The re-packed file that holds a record, and the first offset after it.
    fn packed_at(&self, shard: ShardId, at: u64) -> Result<Option<(FileId, u64)>> {
        let packed = self
            .previous::<Packed>(&shard, &(shard, at))?
            .map(|((_, first), p)| (p.file, first + p.count));
        Ok(packed.filter(|(_, end)| at < *end))
    }

    /// Returns the Bronze files that now hold a commit's records, or none for a replay.
    pub fn commit_files(&self, commit: &BronzeCommit) -> Result<Vec<FileId>> {
        let BronzeSource::Read { first_offset, files, .. } = &commit.source else {
            return Ok(Vec::new());
        };
        Ok(self
            .packed_at(commit.shard, *first_offset)?
            .map_or_else(|| files.clone(), |(file, _)| vec![file]))
    }
}
