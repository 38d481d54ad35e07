//! Writes sorted entries as runs of bounded size.

use std::sync::Arc;

use futures::FutureExt as _;
use lakewright_proto::{FileId, TenantId, boxed};

use super::cache::BlockCache;
use super::entry::Entry;
use super::ordinals::Ordinals;
use super::plan::LIMITS;
use super::reader::age_of;
use super::v2::writer::Writer;
use crate::error::{Result, StorageError};
use crate::object::Store;
use crate::object::parts::PartWriter;
use crate::paths::{Key, SilverPart};
use crate::table::IndexRun;

/// Entries written between two flushes.
const FLUSH_ENTRIES: u64 = 4096;

/// Where and how a table's runs are written.
#[derive(Clone)]
pub struct IndexTarget {
    /// The object store.
    pub store: Store,
    /// The cache.
    pub cache: Arc<BlockCache>,
    /// The tenant.
    pub tenant: TenantId,
    /// The table name, used in object paths.
    pub table: String,
}

impl IndexTarget {
    pub(super) fn path(&self, file: FileId) -> String {
        let entity = self.table.clone();
        Key::Silver { tenant: self.tenant, entity, part: SilverPart::Index, file }.to_string()
    }
}

/// Returns the order of a layer above `runs`.
pub(super) fn next_order(runs: &[IndexRun]) -> u64 {
    runs.iter().map(|run| run.level_order).max().unwrap_or(0) + 1
}

/// Writes runs with disjoint key ranges.
pub struct LayerWriter {
    target: IndexTarget,
    level_order: u64,
    expected: u64,
    ordinals: Ordinals,
    /// The keys of a run share this many leading bits, so the runs of different layers line up.
    pub(super) prefix_bits: u32,
    /// When the newest entries were first written, unless they are new.
    pub(super) age: Option<u64>,
    /// The path of the run that the last call started. Nothing of it is uploaded yet.
    pub(super) started: Option<String>,
    last: Option<u128>,
    run: Option<Box<Writer>>,
    runs: Vec<IndexRun>,
}

impl LayerWriter {
    /// Starts a layer of about `expected` entries, whose source keys `ordinals` must cover.
    pub fn new(target: &IndexTarget, level_order: u64, expected: u64, ordinals: Ordinals) -> Self {
        Self {
            target: target.clone(),
            level_order,
            expected,
            ordinals,
            prefix_bits: LIMITS.prefix_bits(expected, (0, u128::MAX)),
            age: None,
            started: None,
            last: None,
            run: None,
            runs: Vec::new(),
        }
    }

    /// Adds an entry. Keys must ascend. After an error, the writer must not be finished.
    pub async fn add(&mut self, entry: &Entry) -> Result<()> {
        let key = u128::from_be_bytes(entry.key);
        let last = self.last.replace(key);
        if last.is_some_and(|last| last >= key) {
            return Err(StorageError::corrupt("a key index", "keys were added out of order"));
        }
        if last.is_none_or(|last| self.ends_between(last, key)) {
            self.end_run().boxed().await?;
            self.start_run();
        }
        if let Some(writer) = &mut self.run {
            writer.push(entry);
            if writer.entries().is_multiple_of(FLUSH_ENTRIES) {
                writer.flush().boxed().await?;
            }
        }
        Ok(())
    }

    fn ends_between(&self, last: u128, key: u128) -> bool {
        self.run.as_ref().is_some_and(|writer| {
            (last ^ key).leading_zeros() < self.prefix_bits || writer.entries() >= 2 * LIMITS.run
        })
    }

    fn start_run(&mut self) {
        let file = FileId::generate();
        let path = self.target.path(file);
        self.started = Some(path.clone());
        let parts = PartWriter::new(&self.target.store, path);
        let age = self.age.unwrap_or(age_of(file));
        let expected = self.expected.min(LIMITS.run) as usize;
        self.run = Some(Box::new(Writer::new(file, parts, age, expected)));
    }

    async fn end_run(&mut self) -> Result<()> {
        if let Some(writer) = self.run.take() {
            self.runs.push(writer.finish(self.level_order, self.ordinals).await?);
        }
        Ok(())
    }

    /// Makes the runs durable and returns them. There are none if no entry was added.
    #[boxed]
    pub async fn finish(mut self) -> Result<Vec<IndexRun>> {
        self.end_run().boxed().await?;
        Ok(self.runs)
    }

    /// Removes what was written, so that repeated failures do not fill the store.
    pub(super) async fn abort(mut self) {
        if let Some(writer) = &mut self.run {
            writer.abort().await;
        }
        for run in &self.runs {
            if self.target.store.delete(&run.path).await.is_err() {
                // The sweep for orphans deletes the rest.
                break;
            }
        }
    }
}
