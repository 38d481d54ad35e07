//! The tables that a transaction has read. They decide whether its snapshot can move, and whether
//! it can commit. Nothing waits for a lock, and a change to any row counts as one to its table.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use lakewright_catalog::Catalog;
use lakewright_catalog::command::UnchangedTable;
use lakewright_proto::{Error, Layer, TenantId};
use parking_lot::Mutex;

use crate::relations::scope::{SEARCH, Scope};
use crate::relations::views::base;

/// An isolation level.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Level {
    /// Each statement has its own snapshot.
    ReadCommitted,
    /// All statements have one snapshot.
    RepeatableRead,
    /// The transaction also writes only if the SQL tables that it has read are unchanged.
    Serializable,
}

impl Level {
    /// Returns the value of `transaction_isolation`.
    pub fn name(self) -> &'static str {
        match self {
            Self::ReadCommitted => "read committed",
            Self::RepeatableRead => "repeatable read",
            Self::Serializable => "serializable",
        }
    }
}

/// The reads of a transaction. Its clones share them, and no savepoint restores them.
#[derive(Clone, Debug, Default)]
pub struct Reads(Arc<Mutex<State>>);

/// They do not affect a plan.
impl PartialEq for Reads {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Reads {}

#[derive(Debug, Default)]
struct State {
    /// The tables that were read from the transaction's snapshot, by `schema.name`.
    seen: BTreeMap<String, UnchangedTable>,
    /// The SQL tables that the commit checks.
    guarded: BTreeMap<String, UnchangedTable>,
    /// Whether a statement had `FOR UPDATE` or `FOR SHARE`. Such a lock can protect other tables
    /// than its own, so all reads from then on are guarded.
    has_lock: bool,
    /// The version to which a statement has moved the snapshot, or 0.
    moved_to: u64,
}

impl Reads {
    /// Returns whether nothing that was read restricts the transaction.
    pub fn is_empty(&self) -> bool {
        let state = self.0.lock();
        state.seen.is_empty() && state.guarded.is_empty() && !state.has_lock
    }

    /// Forgets the reads, and returns the tables that a commit requires to be unchanged.
    pub fn finish(&self) -> Vec<UnchangedTable> {
        std::mem::take(&mut *self.0.lock()).guarded.into_values().collect()
    }

    /// Moves the snapshot to the latest version if every table that was read is the same there. The
    /// transaction then behaves as if it had begun at that version.
    pub fn move_snapshot(&self, catalog: &Catalog, tenant: TenantId) -> Result<(), Error> {
        let mut state = self.0.lock();
        let view = catalog.view();
        for table in state.seen.values() {
            if !table.holds(&view, tenant)? {
                return Ok(());
            }
        }
        state.moved_to = view.version()?;
        Ok(())
    }

    /// Returns the present version of a snapshot.
    pub fn moved(&self, snapshot: u64) -> u64 {
        self.0.lock().moved_to.max(snapshot)
    }

    /// Records the relations, as `schema.name`, that a statement of `scope` has read at a version.
    /// The caller has applied any move of the snapshot.
    pub(crate) fn note(
        &self,
        scope: &Scope,
        level: Level,
        relations: &BTreeSet<String>,
        version: u64,
    ) -> Result<(), Error> {
        self.0.lock().moved_to = 0;
        self.record(scope, level, relations, version)
    }

    fn record(
        &self,
        scope: &Scope,
        level: Level,
        relations: &BTreeSet<String>,
        version: u64,
    ) -> Result<(), Error> {
        let has_lock = self.0.lock().has_lock || scope.views.has_lock.load(Ordering::Relaxed);
        if level == Level::ReadCommitted && !has_lock {
            return Ok(());
        }
        let views = scope.saved_views()?;
        let mut state = self.0.lock();
        let catalog = scope.catalog.view();
        state.has_lock = has_lock;
        for (schema, name) in relations.iter().filter_map(|relation| relation.split_once('.')) {
            let Some(layer) = SEARCH.into_iter().find(|layer| layer.as_str() == schema) else {
                continue;
            };
            let Some(table) = catalog.table_by_name(scope.tenant, layer, base(name))? else {
                continue;
            };
            // No transaction writes the other tables, so they cannot be part of an anomaly.
            let is_guarded = (has_lock || level == Level::Serializable)
                && layer == Layer::Gold
                && views.all.get(&table.name).is_some_and(|view| view.is_table());
            let key = format!("{layer}.{}", table.name);
            let read = UnchangedTable { layer, name: table.name, id: table.id, version };
            if is_guarded {
                state.guarded.entry(key.clone()).or_insert_with(|| read.clone());
            }
            if level != Level::ReadCommitted {
                state.seen.entry(key).or_insert(read);
            }
        }
        Ok(())
    }
}

impl Scope {
    /// Returns the latest version that a statement can read after it has refreshed marts, without
    /// contradicting what its transaction has read.
    pub(crate) fn latest_consistent_version(&self) -> Result<u64, Error> {
        let Some(reads) = &self.session_settings.snapshot_reads else {
            return self.resources.version();
        };
        // The statement already has the files of the table that it changes.
        let views = self.saved_views()?;
        let changed = views.all.values().filter_map(|view| {
            let rows = view.rows().filter(|rows| rows.addressed.is_some())?;
            Some(format!("gold.{}", rows.base.as_ref()?.key))
        });
        reads.record(self, Level::RepeatableRead, &changed.collect(), self.version)?;
        reads.move_snapshot(&self.catalog, self.tenant)?;
        Ok(reads.moved(self.version))
    }
}
