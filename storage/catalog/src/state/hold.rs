//! The lock behind a thread's views. It is released while a view waits for the archive, so that the
//! lake never delays `apply`. Entries applied meanwhile save the values that they overwrite, and
//! the views go on reading their original version.

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::rc::{self, Rc};
use std::sync::Arc;

use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::error::Result;
use parking_lot::{Mutex, MutexGuard, RwLock, RwLockReadGuard};

use super::pairs::{CLOCK_KEY, Change, Pair};
use super::store::{CatalogStore, PIECES};
use super::view::View;
use crate::codec::below;

/// The budget for the saved values of one thread, in bytes.
const MAX_SAVED: usize = 32 << 20;

thread_local! {
    static HOLDS: RefCell<Vec<rc::Weak<Hold>>> = const { RefCell::new(Vec::new()) };
}

/// A read lock that all of a thread's views of one store share. A second lock would deadlock behind
/// a waiting `apply`.
pub(crate) struct Hold {
    gate: &'static RwLock<()>,
    guard: RefCell<Option<RwLockReadGuard<'static, ()>>>,
    saved: OnceCell<Arc<Mutex<Saved>>>,
}

/// The values at a view's version of the keys that have changed since.
#[derive(Default)]
pub(crate) struct Saved {
    version: u64,
    values: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    bytes: usize,
    is_incomplete: bool,
}

impl Hold {
    pub(crate) fn acquire(gate: &'static RwLock<()>) -> Rc<Self> {
        HOLDS.with_borrow_mut(|holds| {
            holds.retain(|hold| hold.strong_count() > 0);
            let existing =
                holds.iter().filter_map(rc::Weak::upgrade).find(|h| std::ptr::eq(h.gate, gate));
            existing.unwrap_or_else(|| {
                let guard = RefCell::new(Some(gate.read()));
                let hold = Rc::new(Self { gate, guard, saved: OnceCell::new() });
                holds.push(Rc::downgrade(&hold));
                hold
            })
        })
    }
}

impl CatalogStore {
    /// Saves the values that `changes` overwrite. The caller holds the write lock.
    pub(super) fn save_for_views(&self, changes: &[Change]) -> Result<()> {
        let mut waiting = self.waiting.lock();
        waiting.retain(|saved| saved.strong_count() > 0);
        for saved in waiting.iter().filter_map(std::sync::Weak::upgrade) {
            let mut saved = saved.lock();
            for (key, _) in changes.iter().filter(|(key, _)| key[0] > CLOCK_KEY[0]) {
                if key[0] < PIECES && !saved.is_incomplete && !saved.values.contains_key(key) {
                    let value = self.logical(key)?;
                    saved.bytes += key.len() + value.as_ref().map_or(0, Vec::len);
                    saved.is_incomplete = saved.bytes > MAX_SAVED;
                    saved.values.insert(key.clone(), value);
                }
            }
        }
        Ok(())
    }

    /// Fails the waiting views when the whole state is replaced.
    pub(super) fn fail_waiting_views(&self) {
        for saved in self.waiting.lock().drain(..).filter_map(|saved| saved.upgrade()) {
            saved.lock().is_incomplete = true;
        }
    }
}

impl View<'_> {
    /// Calls `wait`, which must not read the catalog, without the lock.
    pub(crate) fn released<T>(&self, wait: impl FnOnce() -> Result<T>) -> Result<T> {
        let version = self.version()?;
        self.hold.saved.get_or_init(|| {
            let saved = Arc::new(Mutex::new(Saved { version, ..Saved::default() }));
            self.store.waiting.lock().push(Arc::downgrade(&saved));
            saved
        });
        drop(self.hold.guard.take());
        let result = wait();
        // This thread may own a mutex that another reader awaits, so it must not queue.
        *self.hold.guard.borrow_mut() = Some(self.hold.gate.read_recursive());
        result
    }

    fn saved(&self) -> Result<Option<MutexGuard<'_, Saved>>> {
        let saved = self.hold.saved.get().map(|saved| saved.lock());
        if saved.as_ref().is_some_and(|saved| saved.is_incomplete) {
            let message = "the catalog changed too much while its archive was read; retry";
            return Err(Error::new(ErrorCode::Unavailable, message).into());
        }
        Ok(saved)
    }

    /// The catalog version that is read.
    pub fn version(&self) -> Result<u64> {
        match self.saved()? {
            Some(saved) => Ok(saved.version),
            None => Ok(self.store.clock()?.1),
        }
    }

    pub(super) fn resident_value(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        let saved = self.saved()?.and_then(|saved| saved.values.get(key).cloned());
        saved.map_or_else(|| self.store.logical(key), Ok)
    }

    pub(super) fn resident_range(&self, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<Pair>> {
        let Some(saved) = self.saved()?.filter(|_| from <= to) else {
            return self.store.logical_range(from, to, limit);
        };
        let changed = saved.values.range(from.to_vec()..=to.to_vec());
        let limit_now = limit.saturating_add(changed.clone().count());
        let mut pairs = BTreeMap::from_iter(self.store.logical_range(from, to, limit_now)?);
        for (key, value) in changed {
            match value {
                Some(value) => pairs.insert(key.clone(), value.clone()),
                None => pairs.remove(key),
            };
        }
        Ok(pairs.into_iter().take(limit).collect())
    }

    pub(super) fn resident_last(&self, prefix: &[u8], to: &[u8]) -> Result<Option<Pair>> {
        let mut last = self.store.logical_previous(prefix, to)?;
        let Some(saved) = self.saved()? else { return Ok(last) };
        while let Some((key, _)) = last.take_if(|(key, _)| saved.values.contains_key(&*key)) {
            last = self.store.logical_previous(prefix, &below(key))?;
        }
        let changed = saved.values.range(..=to.to_vec()).rev();
        let restored = changed
            .take_while(|(key, _)| key.starts_with(prefix))
            .find_map(|(key, value)| Some((key.clone(), value.clone()?)));
        Ok(last.max(restored))
    }
}
