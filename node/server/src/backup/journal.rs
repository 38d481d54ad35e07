//! Copies catalog changes to the lake. Each segment continues another segment or a backup, and a
//! node that lacks the entries in between writes a backup instead.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use lakewright_catalog::journal::{Entry, Journal};
use lakewright_proto::{Error, ErrorCode, async_impl, boxed};
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::{Backups, segment};

/// The longest time that the leader keeps routine changes to itself.
const INTERVAL: Duration = Duration::from_secs(60);
/// The interval between checks for work, and between retries.
const TICK: Duration = Duration::from_secs(1);
/// The limit on an attempt in the background, which may include a backup.
const ATTEMPT_WITHIN: Duration = Duration::from_secs(600);
/// How long a read of the cluster marker serves as the one before a segment. That read only spares
/// a fenced node the write; the one after the segment decides.
const CHECK_LASTS: Duration = Duration::from_millis(250);

/// This node's knowledge of the journal.
#[derive(Default)]
pub(super) struct Progress {
    /// The lake can restore the log up to this index.
    pub stored: AtomicU64,
    is_failing: AtomicBool,
    /// When the last command that found the cluster marker began to read it.
    checked_at: parking_lot::Mutex<Option<Instant>>,
    /// Held while writing. It has the term in which this node last wrote as the leader.
    writer: Mutex<Option<u64>>,
}

/// Returns the checksum of the state at a log index, if the entries adjoin it.
pub(super) fn checksum_at(entries: &[Arc<Entry>], index: u64) -> Option<u64> {
    entries.iter().find_map(|entry| match entry.index.checked_sub(index)? {
        0 => Some(entry.after),
        1 => Some(entry.before),
        _ => None,
    })
}

#[async_impl]
impl Journal for Backups {
    async fn persist(&self, within: Duration) -> Result<(), Error> {
        let outcome = tokio::time::timeout(within, Box::pin(self.store_entries())).await;
        let outcome = outcome.unwrap_or_else(|_| Err(self.timed_out(within)));
        let was_failing = self.journal.is_failing.swap(outcome.is_err(), Ordering::Relaxed);
        if let (Err(e), false) = (&outcome, was_failing) {
            tracing::warn!(error = %e, "failed to write the catalog's journal; will retry");
        }
        outcome
    }

    async fn check(&self, within: Duration) -> Result<(), Error> {
        if self.is_failing() {
            return self.persist(within).await;
        }
        let begun = Instant::now();
        let outcome = tokio::time::timeout(within, self.services.check_store()).await;
        let outcome = outcome.unwrap_or_else(|_| Err(self.timed_out(within)));
        *self.journal.checked_at.lock() = outcome.is_ok().then_some(begun);
        outcome
    }

    fn is_failing(&self) -> bool {
        self.journal.is_failing.load(Ordering::Relaxed)
    }
}

impl Backups {
    fn timed_out(&self, within: Duration) -> Error {
        let why = format!("{} did not respond within {within:?}", self.services.store);
        Error::new(ErrorCode::Unavailable, why)
    }

    /// Makes commands wait for the journal, and gives a new cluster its first backup.
    #[boxed]
    pub async fn open_journal(self: &Arc<Self>) {
        self.services.catalog.attach(Arc::<Self>::downgrade(self));
        if self.raft.leads() {
            let _ = self.persist(10 * TICK).await;
        }
    }

    /// Stores the last entries of a stopping node, so that its next start needs no backup.
    #[boxed]
    pub async fn close_journal(&self) {
        let _ = self.persist(TICK).await;
    }

    /// Stores routine changes, and those that an outage delayed, until shutdown.
    #[boxed]
    pub async fn keep_journal(self: Arc<Self>) {
        let work = async {
            let mut seen = 0;
            let mut since = Instant::now();
            loop {
                tokio::time::sleep(TICK).await;
                let stored = self.journal.stored.load(Ordering::Relaxed);
                let tail = &self.services.catalog.store().tail;
                if stored != seen || stored >= tail.last() {
                    seen = stored;
                    since = Instant::now();
                }
                let is_due = since.elapsed() >= INTERVAL || tail.is_filling();
                if self.is_failing() || is_due && self.raft.leads() {
                    let _ = self.persist(ATTEMPT_WITHIN).await;
                }
            }
        };
        self.services.stop_fetching.run_until_cancelled(work).await;
    }

    async fn store_entries(&self) -> Result<(), Error> {
        let services = &self.services;
        let raft = self.raft.state();
        let tail = &services.catalog.store().tail;
        let wanted = tail.last().max(raft.last_applied);
        let mut writer = self.journal.writer.lock().await;
        let mut end = self.journal.stored.load(Ordering::Relaxed);
        if end >= wanted {
            return Ok(());
        }
        let mut entries = tail.entries();
        // A snapshot from the leader may have overtaken the tail.
        if entries.last().is_some_and(|last| last.index < wanted) {
            entries.clear();
        }
        let knows_end = *writer == Some(raft.term) && checksum_at(&entries, end).is_some();
        let checked_at = *self.journal.checked_at.lock();
        if !knows_end || checked_at.is_none_or(|at| at.elapsed() > CHECK_LASTS) {
            services.check_store().await?;
        }
        if !knows_end {
            end = self.find_end(&entries, wanted, raft.voters.len() == 1).await?;
        }
        entries.retain(|entry| entry.index > end);
        end = entries.last().map_or(end, |last| last.index);
        let written =
            segment::write(&services.store, services.cluster.incarnation, entries).await?;
        let head = segment::set_head(&services.store, written);
        // A restore changes the marker before it reads the journal, so it will see the segment.
        futures::future::try_join(services.check_store(), head).await?;
        self.journal.stored.fetch_max(end, Ordering::Relaxed);
        tail.release(end);
        *writer = self.raft.leads().then_some(raft.term);
        Ok(())
    }

    /// Returns an index that the lake can restore, and that `entries` continue up to `wanted`.
    async fn find_end(
        &self,
        entries: &[Arc<Entry>],
        wanted: u64,
        has_one_voter: bool,
    ) -> Result<u64, Error> {
        let incarnation = self.services.cluster.incarnation;
        let segments = segment::list(&self.services.store).await?.into_iter();
        let newest = segments.filter(|s| s.incarnation == incarnation).max_by_key(|s| s.last);
        if let Some(newest) = newest {
            // Only a disk that was rolled back puts the only voter behind the journal.
            let is_ahead = newest.last >= wanted && !(has_one_voter && self.raft.leads());
            if checksum_at(entries, newest.last).map_or(is_ahead, |sum| sum == newest.sum) {
                return Ok(newest.last);
            }
        }
        let backup = self.list().await?.backups.into_iter().find(|b| b.incarnation == incarnation);
        let end = backup.map(|b| b.log_index).filter(|at| newest.is_none_or(|s| s.last <= *at));
        match end.filter(|at| checksum_at(entries, *at).is_some()) {
            Some(end) => Ok(end),
            None => Ok(self.write().await?.log_index),
        }
    }
}
