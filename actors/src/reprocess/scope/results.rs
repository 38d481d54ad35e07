//! Searches the quality results, which have the source key and validity of every record, and are far
//! cheaper to read than Bronze.

use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use futures::TryStreamExt as _;
use lakewright_catalog::appended::read::added_files;
use lakewright_catalog::records::{BronzeCommit, FileEntry, Table};
use lakewright_proto::{Layer, RecordAddress, ShardId};
use lakewright_storage::object::Store;
use lakewright_storage::parquet::FileReader;
use lakewright_storage::table::DataFile;
use roaring::RoaringTreemap;
use tokio::task::JoinSet;

use super::addresses::Addresses;
use crate::error::WorkError;
use crate::services::Services;

/// The files that are searched at a time.
const CONCURRENCY: usize = 4;

/// The records to find.
#[derive(Clone)]
pub(super) enum Wanted {
    /// Those that were rejected or flagged.
    Invalid,
    /// Those with one of these sorted source keys.
    Keys(Arc<[String]>),
}

/// Returns the row number and address of each of an entity's results.
pub(super) fn results_of<'a>(
    results: &'a RecordBatch,
    entity: &'a str,
) -> impl Iterator<Item = (usize, RecordAddress)> + 'a {
    let entities = results["entity"].as_string::<i32>();
    let shards = results["address_shard"].as_primitive::<Int64Type>();
    let offsets = results["address_offset"].as_primitive::<Int64Type>();
    (0..results.num_rows()).filter(move |row| entities.value(*row) == entity).map(move |row| {
        (
            row,
            RecordAddress {
                shard: ShardId(shards.value(row) as u64),
                offset: offsets.value(row) as u64,
            },
        )
    })
}

/// A search of the results of some commits.
pub(super) struct Search<'a> {
    services: &'a Services,
    table: &'a Table,
    files: Vec<FileEntry>,
    /// The catalog versions whose results are stored.
    stored: RoaringTreemap,
    /// The versions and records to search.
    versions: RoaringTreemap,
    records: Addresses,
}

impl<'a> Search<'a> {
    pub async fn new(services: &'a Services, table: &'a Table) -> Result<Self, WorkError> {
        let catalog = &services.catalog;
        let mut files = Vec::new();
        let mut stored = RoaringTreemap::new();
        let results =
            catalog.view().table_by_name(table.tenant_id, Layer::System, "data_quality_results")?;
        if let Some(results) = results {
            files = added_files(catalog, &services.store, results.id, &(0..=u64::MAX)).await?;
            for (first, last) in files.iter().map(FileEntry::versions) {
                stored.insert_range(first..=last);
            }
            // The caller reads Bronze instead of a damaged file.
            for entry in &files {
                if catalog.view().is_damaged(&results, &entry.file.path)? {
                    let (first, last) = entry.versions();
                    stored.remove_range(first..=last);
                }
            }
            stored.remove_range(..=catalog.view().expiry(results.id)?.version);
        }
        Ok(Self {
            services,
            table,
            files,
            stored,
            versions: RoaringTreemap::new(),
            records: Addresses::default(),
        })
    }

    /// Includes records of a commit. Returns false if its results are not stored.
    pub fn include(&mut self, commit: &BronzeCommit, offsets: &[(u64, u64)]) -> bool {
        let is_stored =
            |version: &u64| self.stored.contains(*version) && commit.feeds.contains(&self.table.id);
        let Some(version) = commit.version.filter(is_stored) else { return false };
        self.versions.insert(version);
        self.records.insert_ranges(commit.shard, offsets);
        true
    }

    /// Adds the wanted records to `addresses`, and stops once that has more than `limit`.
    pub async fn run(
        mut self,
        wanted: Wanted,
        addresses: &mut Addresses,
        limit: u64,
    ) -> Result<(), WorkError> {
        self.files.retain(|entry| {
            let (first, last) = entry.versions();
            self.versions.rank(last) > self.versions.rank(first.saturating_sub(1))
        });
        let mut tasks = JoinSet::new();
        while addresses.count() <= limit {
            while tasks.len() < CONCURRENCY {
                let Some(entry) = self.files.pop() else { break };
                let store = self.services.store.clone();
                let entity = self.table.subject.clone();
                tasks.spawn(search_file(store, entry.file, entity, wanted.clone()));
            }
            let Some(done) = tasks.join_next().await else { break };
            for address in done.map_err(|e| WorkError::restart(e.to_string()))?? {
                if self.records.contains(address) {
                    addresses.insert(address);
                }
            }
        }
        Ok(())
    }
}

async fn search_file(
    store: Store,
    file: DataFile,
    entity: String,
    wanted: Wanted,
) -> Result<Vec<RecordAddress>, WorkError> {
    let reader = FileReader::open(&store, &file.path, file.size).await?;
    let columns = ["entity", "address_shard", "address_offset"];
    let mut batches = match &wanted {
        Wanted::Invalid => reader.read_false("is_valid", Some(&columns)).await?,
        Wanted::Keys(keys) => reader.read_texts("source_key", keys, Some(&columns)).await?,
    };
    let mut addresses = Vec::new();
    while let Some(batch) = batches.try_next().await? {
        addresses.extend(results_of(&batch, &entity).map(|(_, address)| address));
    }
    Ok(addresses)
}
