//! The on-disk Raft log, built on the `raft-log` crate.
//!
//! Entries and votes are fsynced before they are acknowledged. The commit position is not, since it
//! only shortens replay and helps `tail` detect corruption. The crate syncs directory changes,
//! syncs each file before starting the next, and deletes files only after the purge is durable.
//!
//! This module adds tail repair, a marker with the format and node ID, and an fsync on open,
//! because Raft treats entries that a crashed process left unsynced as durable.

mod disk;
mod raft_traits;
mod tail;

use std::fs::File;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use raft_log::api::raft_log_writer::RaftLogWriter;
use raft_log::chunked_wal::ChunkedWal;
use raft_log::{RaftLog, RaftWalTypes};
use tokio::sync::{Notify, watch};

use self::disk::{DiskLogId, FlushCallback, LogTypes};
use super::types::{Durable, HardState, LogId, Vote, log_id};

/// How long a purge beyond the log waits for the snapshot that replaces it.
const INSTALL_WAIT: Duration = Duration::from_secs(120);

/// Log size limits.
#[derive(Clone, Copy, Debug)]
pub struct LogOptions {
    /// Bytes of entries kept in memory.
    pub cache_bytes: usize,
    /// File size at which the log rolls over. The newest file's entries stay in memory.
    pub file_bytes: usize,
    /// Appended bytes that trigger a snapshot.
    pub snapshot_after_bytes: u64,
}

impl Default for LogOptions {
    fn default() -> Self {
        Self { cache_bytes: 16 << 20, file_bytes: 8 << 20, snapshot_after_bytes: 64 << 20 }
    }
}

/// Counts appended bytes and signals when a snapshot is due.
#[derive(Debug, Default)]
pub struct LogGrowth {
    bytes: AtomicU64,
    limit: u64,
    full: Notify,
}

impl LogGrowth {
    fn add(&self, bytes: u64) {
        if self.bytes.fetch_add(bytes, Ordering::Relaxed).saturating_add(bytes) >= self.limit {
            self.full.notify_one();
        }
    }

    /// Waits until the byte threshold is reached, then resets the counter.
    pub async fn due(&self) {
        loop {
            self.full.notified().await;
            if self.bytes.load(Ordering::Relaxed) >= self.limit {
                self.bytes.store(0, Ordering::Relaxed);
                return;
            }
        }
    }
}

/// The log of one node. Clones share it.
#[derive(Clone)]
pub struct LogStore {
    log: Arc<Mutex<RaftLog<LogTypes>>>,
    failed: Arc<Mutex<Option<String>>>,
    growth: Arc<LogGrowth>,
    snapshots: Option<watch::Receiver<Durable>>,
}

impl LogStore {
    /// Opens or creates the log exclusively, repairs a torn tail and syncs it. Blocks on disk.
    ///
    /// # Errors
    /// Fails if acknowledged entries are corrupt, the log is locked or belongs to another node, or
    /// I/O fails.
    pub fn open(dir: &Path, node_id: u64, options: LogOptions) -> io::Result<Self> {
        create_dir(dir)?;
        let mut config = raft_log::Config::new(dir.display());
        config.log_cache_capacity = Some(options.cache_bytes);
        config.wal.chunk_max_size = Some(options.file_bytes);
        config.wal.read_buffer_size = Some(1 << 20);
        // Group commit happens in the proposer: waiting here would only delay every fsync.
        config.wal.flush_batch_wait = Some(Duration::ZERO);
        // Lock first so that a live process's write is not mistaken for a torn tail.
        let lock = ChunkedWal::<RaftWalTypes<LogTypes>>::acquire_lock(&config.wal)?;
        if let Some(cut) = tail::repair(dir)? {
            tracing::warn!(
                file = %cut.file.display(), kept_bytes = cut.kept_bytes, cut_bytes = cut.cut_bytes,
                "truncated an unacknowledged torn write from the Raft log"
            );
        }
        drop(lock);
        let mut log = RaftLog::<LogTypes>::open(Arc::new(config))?;
        claim(&mut log, node_id, dir)?;

        let (tx, rx) = std::sync::mpsc::sync_channel(1);
        log.flush(true, Some(FlushCallback::Blocking(tx)))?;
        rx.recv().map_err(io::Error::other)??;
        let growth = LogGrowth { limit: options.snapshot_after_bytes, ..LogGrowth::default() };
        // Count existing files so that frequent restarts do not prevent snapshots.
        growth.add(log.stat().closed_chunks.iter().map(|c| c.size).sum());
        Ok(Self {
            log: Arc::new(Mutex::new(log)),
            failed: Arc::default(),
            growth: Arc::new(growth),
            snapshots: None,
        })
    }

    /// Limits purging to entries covered by the retained snapshots.
    #[must_use]
    pub fn purging_below(self, snapshots: watch::Receiver<Durable>) -> Self {
        Self { snapshots: Some(snapshots), ..self }
    }

    /// Returns the last purged position, if any.
    pub fn last_purged(&self) -> Option<LogId> {
        self.log.lock().log_state().purged().map(LogId::from)
    }

    /// Returns the entry cache's size and capacity in bytes.
    pub fn cached(&self) -> (u64, u64) {
        let stat = self.log.lock().stat();
        (stat.payload_cache_size, stat.payload_cache_capacity)
    }

    /// Returns whether the log has never stored a vote or entry.
    pub fn is_pristine(&self) -> bool {
        let log = self.log.lock();
        let state = log.log_state();
        state.vote().is_none() && state.last().is_none()
    }

    /// Returns the vote and last log position, which may not be synced yet.
    pub fn hard_state(&self) -> HardState {
        let log = self.log.lock();
        let state = log.log_state();
        let vote = state.vote().map_or(Vote::new(0, 0), Vote::from).leader_id;
        let last = state.last().or(state.purged()).map_or(log_id(0, 0, 0), LogId::from);
        HardState {
            term: vote.term,
            voted_for: vote.node_id,
            last_term: last.leader_id.term,
            last_index: last.index,
        }
    }

    /// Returns the byte counter that triggers snapshots.
    pub fn growth(&self) -> Arc<LogGrowth> {
        Arc::clone(&self.growth)
    }

    /// Syncs everything written so far. Blocks on disk.
    ///
    /// # Errors
    /// If the flush fails.
    pub fn sync(&self) -> io::Result<()> {
        let (tx, rx) = std::sync::mpsc::sync_channel(1);
        self.log.lock().flush(true, Some(FlushCallback::Blocking(tx)))?;
        rx.recv().map_err(io::Error::other)?
    }

    /// Writes through `write`, then fsyncs and waits for it.
    async fn write_synced(
        &self,
        write: impl FnOnce(&mut RaftLog<LogTypes>) -> io::Result<()>,
    ) -> io::Result<()> {
        self.check()?;
        let (tx, rx) = tokio::sync::oneshot::channel();
        {
            let mut log = self.log.lock();
            write(&mut log)?;
            log.flush(true, Some(FlushCallback::Task(tx)))?;
        }
        let synced =
            rx.await.map_err(|_| io::Error::other("the Raft log's flush thread has stopped"))?;
        synced.inspect_err(|e| {
            tracing::error!(error = %e, "cannot flush the Raft log; stopping this node");
            *self.failed.lock() = Some(e.to_string());
        })
    }

    /// Rejects writes after a failed flush, since the disk's contents are unknown.
    fn check(&self) -> io::Result<()> {
        match self.failed.lock().as_ref() {
            None => Ok(()),
            Some(e) => Err(io::Error::other(format!(
                "the Raft log failed earlier: {e}; fix the disk and restart the node"
            ))),
        }
    }

    /// Returns how far the log can safely be purged, if at all. A position beyond the log belongs
    /// to a snapshot being installed, so this waits until it is durable.
    async fn purgeable(&self, upto: LogId) -> io::Result<Option<LogId>> {
        let Some(mut snapshots) = self.snapshots.clone() else { return Ok(Some(upto)) };
        let covered = |limit: Option<LogId>| limit.is_some_and(|l| l.index >= upto.index);
        let inside =
            self.log.lock().log_state().last().is_some_and(|last| last >= &DiskLogId::from(&upto));
        if inside {
            let limit = snapshots.borrow().oldest;
            return Ok(if covered(limit) { Some(upto) } else { limit });
        }
        let waiting = snapshots.wait_for(|durable| covered(durable.newest));
        let durable =
            tokio::time::timeout(INSTALL_WAIT, waiting).await.is_ok_and(|waited| waited.is_ok());
        if !durable {
            return Err(io::Error::other(format!(
                "no durable snapshot covers entry {}; the log is kept",
                upto.index
            )));
        }
        Ok(Some(upto))
    }
}

/// Marks a new log with its format and node ID, or validates the existing marker.
fn claim(log: &mut RaftLog<LogTypes>, node_id: u64, dir: &Path) -> io::Result<()> {
    let marker = format!("lakewright-raft-log v1 node {node_id}");
    match &log.log_state().user_data {
        Some(stored_marker) if *stored_marker == marker => Ok(()),
        None if log.log_state().last().is_none() && log.log_state().vote().is_none() => {
            log.save_user_data(Some(marker))?;
            Ok(())
        }
        stored_marker => Err(io::Error::new(
            io::ErrorKind::InvalidData,
            format!(
                "{} contains '{}' instead of '{marker}', so it belongs to another node or \
                 version; check node.id and the data directory",
                dir.display(),
                stored_marker.as_deref().unwrap_or("an unmarked log")
            ),
        )),
    }
}

/// Creates a directory durably.
pub(super) fn create_dir(dir: &Path) -> io::Result<()> {
    if dir.is_dir() {
        return Ok(());
    }
    std::fs::create_dir_all(dir)?;
    match dir.parent() {
        Some(parent) if !parent.as_os_str().is_empty() => File::open(parent)?.sync_all(),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests;
