//! Caches the latest table snapshots, so that a file list is read once per commit instead of once
//! per query.

use std::collections::HashMap;
use std::sync::Arc;

use lakewright_catalog::records::Table;
use lakewright_proto::TableId;
use parking_lot::Mutex;

use super::scan::SnapshotTable;

/// Maximum total files in cached snapshots. Each takes a few hundred bytes.
const MAX_FILES: usize = 20_000;
/// The overhead of a snapshot, counted in files.
const ENTRY_WEIGHT: usize = 16;

#[derive(Default)]
struct Entries {
    tables: HashMap<TableId, (u64, Arc<SnapshotTable>)>,
    weight: usize,
    uses: u64,
}

/// An LRU cache of current snapshots.
#[derive(Default)]
pub(crate) struct Snapshots(Mutex<Entries>);

impl Snapshots {
    /// Returns the cached snapshot if it is current and visible at `version`.
    pub(crate) fn get(&self, table: &Table, version: u64) -> Option<Arc<SnapshotTable>> {
        let mut kept = self.0.lock();
        kept.uses += 1;
        let uses = kept.uses;
        let (used, snapshot) = kept
            .tables
            .get_mut(&table.id)
            .filter(|(_, t)| version >= table.version && t.is_of(table))?;
        *used = uses;
        Some(Arc::clone(snapshot))
    }

    /// Caches a snapshot read at `version`, unless the table has a later commit.
    pub(crate) fn keep(&self, table: &Arc<SnapshotTable>, version: u64) {
        let weight = |t: &SnapshotTable| t.files() + ENTRY_WEIGHT;
        if version < table.table().version || weight(table) > MAX_FILES {
            return;
        }
        let mut kept = self.0.lock();
        kept.uses += 1;
        let entry = (kept.uses, Arc::clone(table));
        kept.weight += weight(table);
        if let Some((_, before)) = kept.tables.insert(table.table().id, entry) {
            kept.weight -= weight(&before);
        }
        while kept.weight > MAX_FILES {
            let Some(oldest) =
                kept.tables.iter().min_by_key(|(_, (used, _))| *used).map(|(id, _)| *id)
            else {
                break;
            };
            if let Some((_, evicted)) = kept.tables.remove(&oldest) {
                kept.weight -= weight(&evicted);
            }
        }
    }
}
