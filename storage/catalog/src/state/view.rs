//! Typed reads from a consistent view or from a transaction.

use std::cell::Cell;

use lakewright_proto::{RunId, TenantId};
use lakewright_storage::error::Result;
use parking_lot::RwLockReadGuard;

use super::codec::KeyPart;
use super::store::CatalogStore;
use crate::keyspace::{prefix_key, KeySpace, PastRuns, Runs};
use crate::records::Run;

/// A consistent view of the state.
pub struct View<'a> {
    pub(crate) store: &'a CatalogStore,
    pub(crate) _gate: RwLockReadGuard<'a, ()>,
    pub(crate) _held: ViewGuard,
}

thread_local! {
    static VIEWS: Cell<u32> = const { Cell::new(0) };
}

/// Counts the views of this thread; a view never leaves the thread that took it.
pub(crate) struct ViewGuard {
    /// Whether the thread already held a view.
    pub(crate) is_nested: bool,
}

impl ViewGuard {
    pub(crate) fn enter() -> Self {
        let before = VIEWS.with(|v| v.replace(v.get() + 1));
        Self { is_nested: before > 0 }
    }
}

impl Drop for ViewGuard {
    fn drop(&mut self) {
        VIEWS.with(|v| v.set(v.get().saturating_sub(1)));
    }
}

/// Reading by typed key space, from a view or from within `apply`.
pub trait Read {
    /// A logical value.
    fn raw(&self, key: &[u8]) -> Result<Option<Vec<u8>>>;
    /// Logical pairs under a prefix.
    fn raw_scan(&self, prefix: &[u8]) -> Result<Vec<(Vec<u8>, Vec<u8>)>>;
    /// The first logical pair in `[from, to]`.
    fn raw_first(&self, from: &[u8], to: &[u8]) -> Result<Option<(Vec<u8>, Vec<u8>)>>;

    /// The first logical pairs in `[from, to]`, at most `limit`.
    fn raw_range(&self, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<(Vec<u8>, Vec<u8>)>> {
        let (mut at, mut out) = (from.to_vec(), Vec::new());
        while out.len() < limit {
            let Some(pair) = self.raw_first(&at, to)? else { break };
            at.clone_from(&pair.0);
            at.push(0);
            out.push(pair);
        }
        Ok(out)
    }

    /// Returns up to `limit` pairs in `[from, to]` in key order. Use this for large key spaces.
    fn between<S: KeySpace>(
        &self,
        from: &S::Key,
        to: &S::Key,
        limit: usize,
    ) -> Result<Vec<(S::Key, S::Value)>> {
        decode_pairs::<S>(self.raw_range(&S::key(from), &S::key(to), limit)?)
    }

    /// The value of a key.
    fn get<S: KeySpace>(&self, key: &S::Key) -> Result<Option<S::Value>> {
        self.raw(&S::key(key))?.map(|v| S::decode(&v)).transpose()
    }

    /// Every pair whose key starts with `parts`.
    fn scan<S: KeySpace>(&self, parts: &impl KeyPart) -> Result<Vec<(S::Key, S::Value)>> {
        decode_pairs::<S>(self.raw_scan(&prefix_key::<S>(parts))?)
    }

    /// Returns a run, falling back to the retained metadata of a deleted run.
    fn run(&self, tenant: TenantId, id: RunId) -> Result<Option<Run>> {
        let existing = self.get::<Runs>(&(tenant, id))?;
        existing.map_or_else(|| self.get::<PastRuns>(&(tenant, id)), |run| Ok(Some(run)))
    }

    /// Every pair of a space.
    fn all<S: KeySpace>(&self) -> Result<Vec<(S::Key, S::Value)>> {
        decode_pairs::<S>(self.raw_scan(&[S::PREFIX])?)
    }
}

fn decode_pairs<S: KeySpace>(pairs: Vec<(Vec<u8>, Vec<u8>)>) -> Result<Vec<(S::Key, S::Value)>> {
    pairs.into_iter().map(|(k, v)| Ok((S::decode_key(&k)?, S::decode(&v)?))).collect()
}

impl Read for View<'_> {
    fn raw(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.store.logical(key)
    }

    fn raw_scan(&self, prefix: &[u8]) -> Result<Vec<(Vec<u8>, Vec<u8>)>> {
        self.store.logical_scan(prefix)
    }

    fn raw_first(&self, from: &[u8], to: &[u8]) -> Result<Option<(Vec<u8>, Vec<u8>)>> {
        self.store.logical_first(from, to)
    }

    fn raw_range(&self, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<(Vec<u8>, Vec<u8>)>> {
        self.store.logical_range(from, to, limit)
    }
}

impl View<'_> {
    /// Returns the underlying store.
    pub fn store(&self) -> &CatalogStore {
        self.store
    }

    /// The catalog version that is read.
    pub fn version(&self) -> Result<u64> {
        Ok(self.store.clock()?.1)
    }

    /// The first pair at or after `from` within the space's keys that start with `parts`.
    pub fn next<S: KeySpace>(
        &self,
        parts: &impl KeyPart,
        from: &S::Key,
    ) -> Result<Option<(S::Key, S::Value)>> {
        let pair = self.store.logical_next(&prefix_key::<S>(parts), &S::key(from))?;
        pair.map(|(k, v)| Ok((S::decode_key(&k)?, S::decode(&v)?))).transpose()
    }

    /// The last pair at or before `to` within the space's keys that start with `parts`.
    pub fn previous<S: KeySpace>(
        &self,
        parts: &impl KeyPart,
        to: &S::Key,
    ) -> Result<Option<(S::Key, S::Value)>> {
        let pair = self.store.logical_previous(&prefix_key::<S>(parts), &S::key(to))?;
        pair.map(|(k, v)| Ok((S::decode_key(&k)?, S::decode(&v)?))).transpose()
    }
}
