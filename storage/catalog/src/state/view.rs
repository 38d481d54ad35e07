//! Typed reads from a consistent view or from a transaction.

use std::rc::Rc;

use lakewright_proto::{RunId, TenantId};
use lakewright_storage::error::Result;

use super::archive::spaces::is_archived;
use super::hold::Hold;
use super::packed_commits::merged;
use super::pairs::Pair;
use super::store::CatalogStore;
use crate::codec::{KeyPart, end_of};
use crate::keyspace::{KeySpace, PastRuns, Runs, prefix_key};
use crate::records::Run;

/// A consistent view of the state. Reading an archived record can block the thread and fail, but
/// does not delay `apply`.
pub struct View<'a> {
    pub(crate) store: &'a CatalogStore,
    pub(super) hold: Rc<Hold>,
    pub(super) reads_archive: bool,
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
        let mut at = from.to_vec();
        let mut out = Vec::new();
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
        match self.resident_value(key)? {
            None if self.reaches_archive(key) => {
                Ok(self.archived_range(key, key, 1)?.pop().map(|(_, value)| value))
            }
            stored => Ok(stored),
        }
    }

    fn raw_scan(&self, prefix: &[u8]) -> Result<Vec<(Vec<u8>, Vec<u8>)>> {
        self.raw_range(prefix, &end_of(prefix), usize::MAX)
    }

    fn raw_first(&self, from: &[u8], to: &[u8]) -> Result<Option<(Vec<u8>, Vec<u8>)>> {
        Ok(self.raw_range(from, to, 1)?.pop())
    }

    fn raw_range(&self, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<(Vec<u8>, Vec<u8>)>> {
        let resident = self.resident_range(from, to, limit)?;
        if !self.reaches_archive(from) {
            return Ok(resident);
        }
        let last = resident.last().filter(|_| resident.len() == limit);
        let archived =
            self.archived_range(from, last.map_or(to, |(key, _)| key.as_slice()), limit)?;
        Ok(merged(resident, archived, limit))
    }
}

impl View<'_> {
    /// Returns the underlying store.
    pub fn store(&self) -> &CatalogStore {
        self.store
    }

    /// Returns a view of the same version that omits archived records and never reads the lake.
    #[must_use]
    pub fn resident(&self) -> Self {
        Self { store: self.store, hold: Rc::clone(&self.hold), reads_archive: false }
    }

    fn reaches_archive(&self, key: &[u8]) -> bool {
        self.reads_archive && is_archived(key)
    }

    /// The last logical pair at or before `to` that has the prefix.
    pub(crate) fn raw_last(&self, prefix: &[u8], to: &[u8]) -> Result<Option<Pair>> {
        let resident = self.resident_last(prefix, to)?;
        if !self.reaches_archive(prefix) {
            return Ok(resident);
        }
        let above = resident.as_ref().map(|(key, _)| [key.as_slice(), &[0]].concat());
        let archived = self.archived_last(above.as_deref().unwrap_or(prefix), to)?;
        Ok(archived.or(resident).filter(|(key, _)| key.starts_with(prefix)))
    }

    /// Generates the ID of a tenant's next run. Runs are ordered by ID, whatever the clock has done.
    pub fn next_run_id(&self, tenant: TenantId) -> Result<RunId> {
        let last = self.previous::<Runs>(&tenant, &(tenant, RunId(uuid::Uuid::max())))?;
        Ok(RunId::after(last.map(|(key, _)| key.1)))
    }

    /// The first pair at or after `from` within the space's keys that start with `parts`.
    pub fn next<S: KeySpace>(
        &self,
        parts: &impl KeyPart,
        from: &S::Key,
    ) -> Result<Option<(S::Key, S::Value)>> {
        let prefix = prefix_key::<S>(parts);
        let pair = self.raw_first(&S::key(from), &end_of(&prefix))?;
        let pair = pair.filter(|(key, _)| key.starts_with(&prefix));
        pair.map(|(k, v)| Ok((S::decode_key(&k)?, S::decode(&v)?))).transpose()
    }

    /// The last pair at or before `to` within the space's keys that start with `parts`.
    pub fn previous<S: KeySpace>(
        &self,
        parts: &impl KeyPart,
        to: &S::Key,
    ) -> Result<Option<(S::Key, S::Value)>> {
        let pair = self.raw_last(&prefix_key::<S>(parts), &S::key(to))?;
        pair.map(|(k, v)| Ok((S::decode_key(&k)?, S::decode(&v)?))).transpose()
    }
}
