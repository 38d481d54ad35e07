//! Caches decompressed commit pages with the key ranges that they cover, so that a scan does not
//! search the tree for every commit.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use parking_lot::Mutex;

use crate::state::pairs::Pair;

/// Maximum cached pages, tens of KiB each.
const OPEN: usize = 256;

/// Entries in key order.
pub(crate) type Page = Arc<Vec<Pair>>;

#[derive(Default)]
struct Open {
    /// Pages by last key, each with the lowest key that it is known to cover.
    pages: BTreeMap<Vec<u8>, (Vec<u8>, Page)>,
    /// The oldest first.
    order: VecDeque<Vec<u8>>,
}

/// The page cache.
#[derive(Default)]
pub(crate) struct PageCache(Mutex<Open>);

impl PageCache {
    /// Returns the cached page that is known to cover `key`.
    pub fn find(&self, key: &[u8]) -> Option<(Vec<u8>, Page)> {
        let open = self.0.lock();
        let (last, (from, page)) = open.pages.range(key.to_vec()..).next()?;
        (from.as_slice() <= key).then(|| (last.clone(), Arc::clone(page)))
    }

    /// Returns a cached page by its last key and extends its range down to `from`.
    pub fn get(&self, last: &[u8], from: &[u8]) -> Option<Page> {
        let mut open = self.0.lock();
        let (covered_from, page) = open.pages.get_mut(last)?;
        if from < covered_from.as_slice() {
            *covered_from = from.to_vec();
        }
        Some(Arc::clone(page))
    }

    /// Caches a page that covers `from..=last`.
    pub fn put(&self, last: &[u8], from: &[u8], page: &Page) {
        let mut open = self.0.lock();
        if open.pages.insert(last.to_vec(), (from.to_vec(), Arc::clone(page))).is_none() {
            open.order.push_back(last.to_vec());
        }
        if open.order.len() > OPEN
            && let Some(oldest) = open.order.pop_front()
        {
            open.pages.remove(&oldest);
        }
    }

    /// Evicts a written or deleted page and removes its keys from the next page's range.
    pub fn written(&self, last: &[u8]) {
        let mut open = self.0.lock();
        open.pages.remove(last);
        if let Some((_, (from, _))) = open.pages.range_mut(last.to_vec()..).next()
            && from.as_slice() <= last
        {
            *from = [last, &[0]].concat();
        }
    }

    /// Clears the cache after the state is replaced.
    pub fn clear(&self) {
        *self.0.lock() = Open::default();
    }
}
