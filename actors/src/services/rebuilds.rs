//! Rebuilds under way on this node: what they share with the merges, and with those who ask how far
//! they are.

use std::collections::HashMap;

use lakewright_proto::{CommitSeq, TableId};
use parking_lot::Mutex;
use tokio::sync::OwnedMutexGuard;

use crate::runtime::locks::Locks;

/// How far a rebuild is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The last Bronze commit that was merged.
    pub commit: CommitSeq,
    /// The table's watermark.
    pub watermark: CommitSeq,
    /// Records merged.
    pub records: u64,
}

/// Rebuilds under way on this node.
#[derive(Default)]
pub struct Rebuilds {
    locks: Locks<TableId>,
    progress: Mutex<HashMap<TableId, Progress>>,
}

impl Rebuilds {
    /// Holds a table: it is changed by whoever holds it, for as long as one session of a merge or
    /// one build of a mart takes.
    pub async fn hold(&self, table: TableId) -> OwnedMutexGuard<()> {
        self.locks.of(table).lock_owned().await
    }

    /// How far a table's rebuild is; none: none is under way.
    pub fn progress(&self, table: TableId) -> Option<Progress> {
        self.progress.lock().get(&table).copied()
    }

    pub(crate) fn set_progress(&self, table: TableId, progress: Option<Progress>) {
        let mut all = self.progress.lock();
        match progress {
            Some(progress) => drop(all.insert(table, progress)),
            None => drop(all.remove(&table)),
        }
    }
}
