//! Passes batches from shards to merges. The buffer is only a cache: missing batches are reread
//! from Bronze, and unneeded ones are dropped.

use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, HashMap};
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::keyspace::Buckets;
use lakewright_catalog::records::{BronzeCommit, BronzeSource};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{CommitSeq, NodeId, ShardId, TableId};
use lakewright_storage::Result;
use lakewright_storage::silver::MergeBatch;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;

use super::credit::Permit;
use super::held::{HeldRows, Shape};

/// How long a merge waits for a committed batch before reading Bronze. The sender may be stalled or
/// unreachable.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a merge waits for an active remote shard to announce its next batch. The transfer may
/// need the credit that the merge has only just released.
const ANNOUNCE_TIMEOUT: Duration = Duration::from_millis(500);
/// How long a remote shard counts as active after a transfer starts.
const ACTIVE: Duration = Duration::from_secs(5);

/// A committed batch on its way to a merge, with the credit it holds.
#[derive(Default)]
pub struct CommittedBatch {
    /// Accepted rows of one table, in offset order.
    pub batches: Vec<MergeBatch>,
    /// Released when the merge has consumed the rows.
    pub permits: Vec<Arc<Permit>>,
    /// The rows instead, if they are on the node that validated them.
    pub held: Option<HeldRows>,
}

impl CommittedBatch {
    /// Wraps rows that hold no credit.
    pub fn of(batches: Vec<MergeBatch>) -> Self {
        Self { batches, ..Self::default() }
    }

    pub(crate) fn shape(&self) -> Result<Shape> {
        self.held.as_ref().map_or_else(|| Shape::of(&self.batches), |held_rows| Ok(held_rows.shape))
    }
}

/// Buffers batches for this node's merges, from local and remote ([`super::remote`]) shards.
pub struct HandoverBuffer {
    inner: Mutex<Inner>,
    moved: Notify,
    max_wait: Duration,
}

impl Default for HandoverBuffer {
    fn default() -> Self {
        Self::with_timeout(DEFAULT_TIMEOUT)
    }
}

#[derive(Default)]
struct Inner {
    held: BTreeMap<(TableId, CommitSeq), CommittedBatch>,
    /// Batches being committed, with a count because a remote batch may be resent.
    pending: HashMap<PendingKey, usize>,
    /// Each merge's position. Late batches up to this commit are dropped.
    past: HashMap<TableId, CommitSeq>,
    /// The last commit that each merge took while it had a buffered batch.
    progress: HashMap<TableId, CommitSeq>,
    /// The first offset and start time of each active remote shard's latest transfer.
    senders: HashMap<(TableId, ShardId), (u64, Instant)>,
}

/// Identifies a batch by table, shard and first offset before its commit number is known.
type PendingKey = (TableId, ShardId, u64);

/// A guard for an announced batch. Merges stop waiting when it is dropped.
pub struct PendingHandover<'a> {
    exchange: &'a HandoverBuffer,
    batch: PendingKey,
}

impl Drop for PendingHandover<'_> {
    fn drop(&mut self) {
        if let Entry::Occupied(mut pending) = self.exchange.inner.lock().pending.entry(self.batch) {
            *pending.get_mut() -= 1;
            if *pending.get() == 0 {
                pending.remove();
            }
        }
        self.exchange.moved.notify_waiters();
    }
}

impl HandoverBuffer {
    /// Creates a buffer with a custom timeout.
    pub fn with_timeout(max_wait: Duration) -> Self {
        Self { inner: Mutex::default(), moved: Notify::new(), max_wait }
    }

    /// Announces a batch that is being committed. A merge can see the commit before the committer
    /// does, and would otherwise reread Bronze needlessly.
    pub fn announce(
        &self,
        table: TableId,
        shard: ShardId,
        first_offset: u64,
    ) -> PendingHandover<'_> {
        let batch = (table, shard, first_offset);
        *self.inner.lock().pending.entry(batch).or_default() += 1;
        PendingHandover { exchange: self, batch }
    }

    /// Announces a batch from another node, whose shard is then expected to send the next one too.
    pub fn announce_remote(
        &self,
        table: TableId,
        shard: ShardId,
        first_offset: u64,
    ) -> PendingHandover<'_> {
        let pending = self.announce(table, shard, first_offset);
        self.inner.lock().senders.insert((table, shard), (first_offset, Instant::now()));
        pending
    }

    /// Returns whether a commit's batch is neither buffered nor already passed by its merge.
    pub fn lacks(&self, table: TableId, seq: CommitSeq) -> bool {
        let inner = self.inner.lock();
        !inner.is_past(table, seq) && !inner.held.contains_key(&(table, seq))
    }

    /// Awaits `work` for as long as, in every `period`, the table's merge takes a buffered batch or
    /// gets closer to one, and so will release credit.
    pub async fn while_merging<T>(
        &self,
        table: TableId,
        period: Duration,
        work: impl Future<Output = T>,
    ) -> Option<T> {
        let position = || self.inner.lock().progress.get(&table).copied();
        let mut work = std::pin::pin!(work);
        loop {
            let before = position();
            let result = tokio::time::timeout(period, &mut work).await.ok();
            if result.is_some() || position() <= before {
                return result;
            }
        }
    }

    /// Offers a committed batch. Its size is bounded by the credit that it holds.
    pub fn offer(&self, table: TableId, seq: CommitSeq, batch: CommittedBatch) {
        let mut inner = self.inner.lock();
        if !inner.is_past(table, seq) {
            inner.held.insert((table, seq), batch);
        }
        drop(inner);
        self.moved.notify_waiters();
    }

    /// Takes a commit's batch, waiting briefly if it was announced. Merges consume commits in
    /// order, so this also discards all batches up to this commit.
    pub async fn take(&self, table: TableId, commit: &BronzeCommit) -> Option<CommittedBatch> {
        // A restarted merge may have moved backwards.
        self.inner.lock().past.insert(table, CommitSeq(commit.seq.0.saturating_sub(1)));
        let taken = tokio::time::timeout(self.max_wait, self.wait_for_batch(table, commit))
            .await
            .ok()
            .flatten();
        self.drop_up_to(table, commit.seq);
        let mut inner = self.inner.lock();
        let later = (table, commit.seq)..=(table, CommitSeq(u64::MAX));
        if taken.is_some() || inner.held.range(later).next().is_some() {
            inner.progress.insert(table, commit.seq);
        }
        taken
    }

    async fn wait_for_batch(
        &self,
        table: TableId,
        commit: &BronzeCommit,
    ) -> Option<CommittedBatch> {
        let batch = match &commit.source {
            BronzeSource::Read { first_offset, .. } => Some((table, commit.shard, *first_offset)),
            BronzeSource::Replay { .. } => None,
        };
        let deadline = Instant::now() + ANNOUNCE_TIMEOUT;
        loop {
            let moved = self.moved.notified();
            let (is_announced, is_expected) = {
                let mut inner = self.inner.lock();
                if let Some(batch) = inner.held.remove(&(table, commit.seq)) {
                    return Some(batch);
                }
                let batch = batch?;
                (inner.pending.contains_key(&batch), inner.expects(batch))
            };
            if is_announced {
                moved.await;
            } else if is_expected && Instant::now() < deadline {
                // The next round checks again, whichever comes first.
                let _ = tokio::time::timeout_at(deadline, moved).await;
            } else {
                // A sender that has failed delays only one commit.
                self.inner.lock().senders.remove(&(table, commit.shard));
                return None;
            }
        }
    }

    /// Drops a table's batches up to `seq` and releases their credit.
    pub fn drop_up_to(&self, table: TableId, seq: CommitSeq) {
        let mut inner = self.inner.lock();
        // The caller's catalog view may lag behind the merge.
        let past = inner.past.entry(table).or_insert(seq);
        *past = seq.max(*past);
        inner.drop_held(table, seq);
    }

    /// Drops batches that are already merged or whose table has moved to another node.
    ///
    /// # Errors
    /// Fails if the catalog cannot be read.
    pub fn sweep(&self, view: &View<'_>, node: NodeId) -> Result<()> {
        self.inner.lock().senders.retain(|_, (_, at)| at.elapsed() < ACTIVE);
        let mine = view.assignments(node)?;
        self.keep(|table| {
            Ok(view
                .get::<Buckets>(&(table, 0))?
                .filter(|b| mine.has(b.assigned))
                .map(|b| b.watermark))
        })
    }

    /// Drops unneeded batches. `merged` returns the watermark of a table that this node merges.
    fn keep(&self, merged: impl Fn(TableId) -> Result<Option<CommitSeq>>) -> Result<()> {
        let mut tables: Vec<TableId> =
            self.inner.lock().held.keys().map(|(table, _)| *table).collect();
        tables.dedup();
        for table in tables {
            match merged(table)? {
                Some(watermark) => self.drop_up_to(table, watermark),
                None => self.drop_table(table),
            }
        }
        Ok(())
    }

    /// Drops all batches of a table, so that a blocked merge holds no credit.
    pub fn drop_table(&self, table: TableId) {
        self.inner.lock().drop_held(table, CommitSeq(u64::MAX));
    }
}

impl Inner {
    fn expects(&self, (table, shard, first_offset): PendingKey) -> bool {
        let latest = self.senders.get(&(table, shard));
        latest.is_some_and(|(offset, at)| *offset < first_offset && at.elapsed() < ACTIVE)
    }

    fn is_past(&self, table: TableId, seq: CommitSeq) -> bool {
        self.past.get(&table).is_some_and(|past| *past >= seq)
    }

    fn drop_held(&mut self, table: TableId, up_to: CommitSeq) {
        let stale: Vec<_> =
            self.held.range((table, CommitSeq(0))..=(table, up_to)).map(|(k, _)| *k).collect();
        for key in stale {
            self.held.remove(&key);
        }
    }
}

#[cfg(test)]
mod history;
#[cfg(test)]
mod tests;
