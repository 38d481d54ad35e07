//! The parts of runs that a node keeps in memory, within one budget.
//!
//! Every lookup visits the filters in the same order, so an LRU cache that is slightly too small
//! would never have a hit. A filter is therefore admitted only if it displaces none that is in use.
//! All other parts share an LRU cache.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use lakewright_proto::FileId;
use parking_lot::Mutex;

use super::range::directory::Directory;
use super::v2::filter::Filter;
use super::v2::footer::Footer;
use crate::cache::Cache;

/// The part number of a footer or directory. Blocks count from 0.
pub(super) const FOOTER: u32 = u32::MAX;
/// The part number of a whole run.
const WHOLE: u32 = u32::MAX - 1;
/// The memory that the cache itself needs for an item.
const OVERHEAD: usize = 256;
/// Idle time after which a filter can be displaced.
const IN_USE: Duration = Duration::from_secs(30);
/// Idle time after which a filter expires.
const IDLE: Duration = Duration::from_secs(15 * 60);

#[derive(Clone)]
enum Part {
    /// A block or footer in format 1.
    V1(Arc<Vec<u8>>),
    Footer(Arc<Footer>),
    Directory(Arc<Directory>),
    Whole(Bytes),
}

struct CachedFilter {
    filter: Arc<Filter>,
    weight: usize,
    used_at: Instant,
}

#[derive(Default)]
struct Filters {
    by_run: HashMap<FileId, CachedFilter>,
    weight: usize,
    budget: usize,
}

impl Filters {
    fn evict(&mut self, idle: Duration) {
        let now = Instant::now();
        self.by_run.retain(|_, cached| now.duration_since(cached.used_at) < idle);
        self.weight = self.by_run.values().map(|cached| cached.weight).sum();
    }

    fn make_room(&mut self, weight: usize) -> bool {
        if weight > self.budget - self.weight {
            self.evict(IN_USE);
        }
        weight <= self.budget - self.weight
    }
}

/// The key index cache.
pub struct BlockCache {
    budget: usize,
    parts: Cache<(FileId, u32), Part>,
    filters: Mutex<Filters>,
}

impl BlockCache {
    /// Creates a cache with a budget in bytes. Three quarters of it are for filters.
    pub fn new(budget: usize) -> Self {
        let filters = Filters { budget: budget - budget / 4, ..Filters::default() };
        Self { budget, parts: Cache::new(budget as u64 / 4), filters: Mutex::new(filters) }
    }

    fn put_part(&self, run: FileId, number: u32, part: Part, size: usize) {
        if size as u64 <= self.parts.budget() / 2 {
            self.parts.put((run, number), part, size + OVERHEAD);
        }
    }

    pub(super) fn get(&self, run: FileId, part: u32) -> Option<Arc<Vec<u8>>> {
        let Part::V1(bytes) = self.parts.get(&(run, part))? else { return None };
        Some(bytes)
    }

    pub(super) fn put(&self, run: FileId, part: u32, bytes: Arc<Vec<u8>>) {
        let size = bytes.len();
        self.put_part(run, part, Part::V1(bytes), size);
    }

    pub(super) fn footer(&self, run: FileId) -> Option<Arc<Footer>> {
        let Part::Footer(footer) = self.parts.get(&(run, FOOTER))? else { return None };
        Some(footer)
    }

    pub(super) fn put_footer(&self, run: FileId, footer: Arc<Footer>) {
        let size = footer.weight();
        self.put_part(run, FOOTER, Part::Footer(footer), size);
    }

    pub(super) fn directory(&self, run: FileId) -> Option<Arc<Directory>> {
        let Part::Directory(directory) = self.parts.get(&(run, FOOTER))? else { return None };
        Some(directory)
    }

    pub(super) fn put_directory(&self, run: FileId, directory: Arc<Directory>) {
        let size = directory.weight();
        self.put_part(run, FOOTER, Part::Directory(directory), size);
    }

    pub(super) fn whole(&self, run: FileId) -> Option<Bytes> {
        let Part::Whole(bytes) = self.parts.get(&(run, WHOLE))? else { return None };
        Some(bytes)
    }

    pub(super) fn put_whole(&self, run: FileId, bytes: Bytes) {
        let size = bytes.len();
        self.put_part(run, WHOLE, Part::Whole(bytes), size);
    }

    pub(super) fn filter(&self, run: FileId) -> Option<Arc<Filter>> {
        let mut filters = self.filters.lock();
        let cached = filters.by_run.get_mut(&run)?;
        cached.used_at = Instant::now();
        Some(Arc::clone(&cached.filter))
    }

    pub(super) fn admits_filter(&self, size: usize) -> bool {
        self.filters.lock().make_room(size.saturating_add(OVERHEAD))
    }

    pub(super) fn put_filter(&self, run: FileId, filter: Arc<Filter>, size: usize) {
        let mut filters = self.filters.lock();
        let weight = size + OVERHEAD;
        let cached = CachedFilter { filter, weight, used_at: Instant::now() };
        if filters.make_room(weight) && filters.by_run.insert(run, cached).is_none() {
            filters.weight += weight;
        }
    }

    /// Frees the space of a replaced or damaged run.
    pub(super) fn forget(&self, run: FileId) {
        self.parts.remove(&(run, FOOTER));
        self.parts.remove(&(run, WHOLE));
        let mut filters = self.filters.lock();
        if let Some(cached) = filters.by_run.remove(&run) {
            filters.weight -= cached.weight;
        }
    }

    /// Returns the budget in bytes.
    pub fn budget(&self) -> usize {
        self.budget
    }

    /// Evicts idle items and returns the cached bytes.
    pub fn bytes(&self) -> usize {
        let parts = self.parts.used() as usize;
        let mut filters = self.filters.lock();
        filters.evict(IDLE);
        parts + filters.weight
    }
}
