//! The effects of recent log entries, which the node copies to the lake between backups.
//!
//! An entry holds changed keys instead of commands, so any later release replays it exactly.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use lakewright_proto::Error;
use lakewright_storage::error::Result;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use super::pairs::Change;
use crate::records::bytes;
use crate::state::store::CatalogStore;

/// The memory for entries. If one is evicted before it is stored, the node writes a backup.
const TAIL_BYTES: usize = 16 << 20;

/// Copies the catalog's changes to the lake.
#[async_trait]
pub trait Journal: Send + Sync {
    /// Waits until the lake can restore every entry that this node has applied.
    async fn persist(&self, within: Duration) -> Result<(), Error>;

    /// Checks that the lake responds, and that no earlier write is still failing.
    async fn check(&self, within: Duration) -> Result<(), Error>;

    /// Returns whether the last attempt failed.
    fn is_failing(&self) -> bool;
}

#[derive(Serialize, Deserialize)]
struct Blob(#[serde(with = "bytes")] Vec<u8>);

/// The effect of one log entry.
#[derive(Serialize, Deserialize)]
pub struct Entry {
    /// Its index in the log.
    pub index: u64,
    /// The checksum of the state before it.
    pub before: u64,
    /// The checksum of the state after it.
    pub after: u64,
    version: u64,
    changes: Vec<(Blob, Option<Blob>)>,
}

impl Entry {
    /// Returns its approximate size in memory.
    pub fn size(&self) -> usize {
        let sizes = self.changes.iter().map(|(key, value)| {
            size_of::<Change>() + key.0.len() + value.as_ref().map_or(0, |value| value.0.len())
        });
        sizes.sum()
    }
}

/// The latest entries, without gaps. Do not use it while holding a view, which would deadlock.
#[derive(Default)]
pub struct Tail(Mutex<Entries>);

#[derive(Default)]
struct Entries {
    all: VecDeque<Arc<Entry>>,
    bytes: usize,
}

impl Entries {
    /// Evicts the oldest entries while the predicate holds, but never the newest.
    fn evict(&mut self, is_surplus: impl Fn(&Entry, usize) -> bool) {
        while self.all.len() > 1 && is_surplus(&self.all[0], self.bytes) {
            self.bytes -= self.all.pop_front().map_or(0, |entry| entry.size());
        }
    }
}

impl Tail {
    /// Returns the entries in order.
    pub fn entries(&self) -> Vec<Arc<Entry>> {
        self.0.lock().all.iter().cloned().collect()
    }

    /// Returns the index of the newest entry, or 0.
    pub fn last(&self) -> u64 {
        self.0.lock().all.back().map_or(0, |entry| entry.index)
    }

    /// Returns whether the entries should be stored before more arrive.
    pub fn is_filling(&self) -> bool {
        self.0.lock().bytes > TAIL_BYTES / 8
    }

    /// Frees the entries up to an index.
    pub fn release(&self, index: u64) {
        self.0.lock().evict(|entry, _| entry.index <= index);
    }
}

impl CatalogStore {
    /// Writes the effects of the log entry `index`, and adds them to the tail.
    pub(crate) fn write_entry(&self, index: u64, changes: Vec<Change>, version: u64) -> Result<()> {
        let copy =
            changes.iter().cloned().map(|(key, value)| (Blob(key), value.map(Blob))).collect();
        // Whoever has seen the new state must also find its entry.
        let mut tail = self.tail.0.lock();
        let before = self.digest().sum;
        self.write(changes, version)?;
        let entry = Entry { index, before, after: self.digest().sum, version, changes: copy };
        if tail.all.back().is_some_and(|last| last.index + 1 != index) {
            *tail = Entries::default();
        }
        tail.bytes += entry.size();
        tail.all.push_back(Arc::new(entry));
        tail.evict(|_, bytes| bytes > TAIL_BYTES);
        Ok(())
    }

    /// Repeats an entry. Returns false, and changes nothing, if it followed another state.
    pub fn redo(&self, entry: Entry) -> Result<bool> {
        if entry.before != self.digest().sum {
            return Ok(false);
        }
        let changes = entry.changes.into_iter().map(|(key, value)| (key.0, value.map(|v| v.0)));
        self.write(changes.collect(), entry.version)?;
        self.check_level().map(|()| true)
    }
}
