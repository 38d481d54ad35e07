//! Reads a run of any format. No request is made until an entry is needed.

use std::sync::Arc;

use lakewright_proto::{FileId, boxed};
use tokio::sync::OnceCell;

use super::cache::BlockCache;
use super::entry::{Entry, Key};
use super::names::Probe;
use super::{range, v1, v2};
use crate::error::Result;
use crate::object::Store;
use crate::table::{IndexRun, RunKeys};

/// Lets a verification read a small run in one request.
const VERIFY_CACHE_BYTES: usize = 16 << 20;

/// Returns the part of an ID that grows with the time of its creation.
pub(super) fn age_of(id: FileId) -> u64 {
    id.0.as_u64_pair().0
}

/// A handle to a run.
#[derive(Clone)]
pub struct RunReader {
    store: Store,
    run: IndexRun,
    cache: Arc<BlockCache>,
    /// Format 1 stays open, because its footer can be too large for the cache.
    v1: OnceCell<v1::reader::Reader>,
}

/// The position of a scan in one run.
#[derive(Default)]
pub(super) struct Position {
    steps: usize,
    v2: v2::reader::Scan,
}

impl RunReader {
    pub(super) fn new(store: &Store, run: &IndexRun, cache: &Arc<BlockCache>) -> Self {
        Self {
            store: store.clone(),
            run: run.clone(),
            cache: Arc::clone(cache),
            v1: OnceCell::new(),
        }
    }

    /// Describes a stored run that the catalog does not list. Its `level_order` is the time at
    /// which its newest entries were first written, or the oldest of a range run. A background
    /// merge preserves that time.
    #[boxed]
    pub async fn describe(store: &Store, id: FileId, path: String, size: u64) -> Result<IndexRun> {
        let mut run = IndexRun { id, path, size, entries: 0, level_order: age_of(id), keys: None };
        let cache = BlockCache::new(0);
        let reader = v2::reader::Reader { store, run: &run, cache: &cache };
        if let Some(footer) = reader.read_footer().await? {
            run.entries = footer.entries;
            run.level_order = footer.age;
            run.keys = Some(RunKeys::new(footer.range(), None));
        } else if let Some(directory) = range::reader::Reader(reader).read_directory().await? {
            run.entries = directory.entries();
            run.level_order = directory.age;
            run.keys = Some(RunKeys::of_range_run(directory.ordinals().stored()));
        } else {
            run.entries = v1::reader::count_entries(store, &run).await?;
        }
        Ok(run)
    }

    /// Verifies all checksums of a stored run.
    pub(crate) async fn verify(store: &Store, id: FileId, path: &str, size: u64) -> Result<()> {
        let run = Self::describe(store, id, path.to_owned(), size).await?;
        let reader = Self::new(store, &run, &Arc::new(BlockCache::new(VERIFY_CACHE_BYTES)));
        if let Some(range) = reader.range() {
            return range.verify().await;
        }
        if let Some(v2) = reader.v2() {
            v2.filter(run.entries as usize).await?;
        }
        let mut position = Position::default();
        let mut entries = Vec::new();
        loop {
            entries.clear();
            reader.scan(&mut position, &mut entries).await?;
            if entries.is_empty() {
                return Ok(());
            }
        }
    }

    /// The run.
    pub fn run(&self) -> &IndexRun {
        &self.run
    }

    async fn v1(&self) -> Result<&v1::reader::Reader> {
        let open = || v1::reader::Reader::open(&self.store, &self.run, &self.cache);
        self.v1.get_or_try_init(open).await
    }

    fn v2(&self) -> Option<v2::reader::Reader<'_>> {
        let reader = v2::reader::Reader { store: &self.store, run: &self.run, cache: &self.cache };
        (self.run.is_compact() && !self.run.is_range()).then_some(reader)
    }

    pub(super) fn range(&self) -> Option<range::reader::Reader<'_>> {
        let reader = v2::reader::Reader { store: &self.store, run: &self.run, cache: &self.cache };
        self.run.is_range().then_some(range::reader::Reader(reader))
    }

    /// Returns when the newest entries of a sorted run were first written.
    pub(super) async fn age(&self) -> Result<u64> {
        match self.v2() {
            Some(reader) => Ok(reader.footer().await?.age),
            None => Ok(age_of(self.run.id)),
        }
    }

    /// Looks up the sorted keys that are not `done`. Returns each entry with its key's position.
    pub(super) async fn find(
        &self,
        keys: &[Key],
        probes: Option<&[Probe]>,
        done: &[bool],
    ) -> Result<Vec<(usize, Entry)>> {
        match (self.range(), probes) {
            (Some(range), Some(probes)) => return range.find(keys, probes, done).await,
            (Some(range), None) => return range.search(keys, done).await,
            (None, _) => {}
        }
        let (first, last) = self.run.range();
        let end = keys.partition_point(|key| u128::from_be_bytes(*key) <= last);
        let start = keys[..end].partition_point(|key| u128::from_be_bytes(*key) < first);
        let keys = &keys[start..end];
        let done = &done[start..end];
        if !done.contains(&false) {
            return Ok(Vec::new());
        }
        let mut entries = match self.v2() {
            Some(reader) => reader.find(keys, done).await?,
            None => self.v1().await?.find(keys, done).await?,
        };
        entries.iter_mut().for_each(|(position, _)| *position += start);
        Ok(entries)
    }

    /// Appends the next entries of a sorted run, or nothing at its end.
    pub(super) async fn scan(&self, position: &mut Position, out: &mut Vec<Entry>) -> Result<()> {
        match self.v2() {
            Some(reader) => reader.scan(&mut position.v2, position.steps, out).await?,
            None => self.v1().await?.scan(position.steps, out).await?,
        }
        position.steps += 1;
        Ok(())
    }
}
