//! The owner's side of a merge: it routes rows to the sessions and combines their outputs.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use arrow_array::UInt32Array;
use futures::future::try_join_all;
use futures::{stream, FutureExt as _, StreamExt as _};
use lakewright_catalog::records::{BronzeCommit, Table};
use lakewright_proto::{CommitSeq, NodeId};
use lakewright_storage::silver::key_buckets::{combine, KeyBucketOutput};
use lakewright_storage::silver::{MergeBatch, MergeSession, SilverContext};
use lakewright_storage::table::{BucketState, SilverDelta};
use tokio::sync::mpsc;
use tokio_util::task::AbortOnDropHandle;

use super::plan::{plan, Plan};
use super::worker::{merge, restart};
use crate::error::WorkError;
use crate::handover::buffer::CommittedBatch;
use crate::handover::credit::Permit;
use crate::handover::key_buckets::{KeyBucketInput, KeyBucketRequest, Reservation};
use crate::services::{metrics, Services};

/// Batches that may wait for one key bucket.
const QUEUE: usize = 2;
/// The time that another node has to catch up with the catalog and accept a key bucket.
const OPEN_TIMEOUT: Duration = Duration::from_secs(5);
/// The time that it has to take a batch or to finish. Keepalives detect a dead node sooner.
const STEP_TIMEOUT: Duration = Duration::from_secs(120);
/// How long a node gets no key buckets after it refuses one, which wastes no work.
const AVOID_BUSY: Duration = Duration::from_secs(15);
/// The same after a failure or a timeout.
const AVOID_FAILED: Duration = Duration::from_secs(60);

/// The sessions of one merge.
pub enum Sessions {
    /// One session for all keys.
    One(Box<MergeSession>),
    /// One session per key bucket.
    Split(Box<Split>),
}

impl Sessions {
    /// Opens a merge of about `rows` rows per month, given its first commit.
    pub async fn open(
        services: &Arc<Services>,
        table: &Table,
        context: SilverContext,
        state: BucketState,
        rows: u64,
        first: (&BronzeCommit, &[MergeBatch]),
    ) -> Result<Self, WorkError> {
        // Otherwise a session may have to finish early, which would need a vote on every commit.
        let can_split = first.0.seq >= context.revised_from && are_complete(first.1);
        let rows = if can_split && context.compact_index { rows } else { 0 };
        let Some(Plan { nodes, reservation }) = plan(services, table, rows, first.0.shard)? else {
            return Ok(Self::One(Box::new(MergeSession::open(context, state).await?)));
        };
        let (services, table) = (Arc::clone(services), table.clone());
        let shared = Shared { services, table, context, state, _reservation: reservation };
        let opening: Vec<_> = nodes.into_iter().map(|node| shared.start(node)).collect();
        Ok(match try_join_all(opening).await {
            Ok(buckets) => Self::Split(Box::new(Split { shared, buckets, commits: Vec::new() })),
            Err(e) => {
                tracing::info!(table = shared.table.name, error = %e, "merging in one session");
                Self::One(Box::new(MergeSession::open(shared.context, shared.state).await?))
            }
        })
    }

    /// Returns the number of sessions.
    pub fn count(&self) -> u64 {
        match self {
            Self::One(_) => 1,
            Self::Split(split) => split.buckets.len() as u64,
        }
    }

    /// Returns the rows of the fullest key bucket, if the merge is split.
    pub fn most_rows(&self) -> Option<u64> {
        let Self::Split(split) = self else { return None };
        split.buckets.iter().map(|bucket| bucket.rows).max()
    }

    /// Prepares for a commit. Returns false if the merge must finish first.
    pub fn prepare(&mut self, seq: CommitSeq, batches: &[MergeBatch]) -> Result<bool, WorkError> {
        Ok(match self {
            Self::One(session) => !session.must_finish_before(seq) && session.prepare(batches)?,
            Self::Split(_) => are_complete(batches),
        })
    }

    /// Applies a commit, or queues it for the key buckets.
    pub async fn apply(&mut self, seq: CommitSeq, rows: CommittedBatch) -> Result<(), WorkError> {
        let session = match self {
            Self::One(session) => session,
            Self::Split(split) => return split.apply(seq, rows).await,
        };
        session.apply_empty(seq)?;
        for batch in rows.batches {
            session.apply(seq, batch).await?;
        }
        Ok(())
    }

    /// Writes all files and returns the delta to commit.
    pub async fn finish(self) -> Result<SilverDelta, WorkError> {
        match self {
            Self::One(session) => Ok(session.finish().await?),
            Self::Split(split) => split.finish().await,
        }
    }
}

/// Returns whether no row needs values from the row that it replaces.
fn are_complete(batches: &[MergeBatch]) -> bool {
    batches.iter().all(|batch| batch.missing.is_none())
}

/// A merge in several key buckets. Dropping it abandons them.
pub struct Split {
    shared: Shared,
    buckets: Vec<KeyBucket>,
    commits: Vec<CommitSeq>,
}

impl Split {
    async fn apply(&mut self, seq: CommitSeq, rows: CommittedBatch) -> Result<(), WorkError> {
        self.commits.push(seq);
        for batch in rows.batches {
            let shares = batch.route(self.buckets.len())?;
            let batch = batch.with_inline_payloads()?;
            let routed = Arc::new(Routed { seq, batch, _credit: rows.permits.clone() });
            for (bucket, share) in self.buckets.iter_mut().zip(shares) {
                if !share.is_empty() {
                    bucket.rows += share.len() as u64;
                    let (node, message) = (bucket.node, Queued::Rows(Arc::clone(&routed), share));
                    self.shared.watch(node, STEP_TIMEOUT, bucket.send(message)).await?;
                }
            }
        }
        Ok(())
    }

    async fn finish(self) -> Result<SilverDelta, WorkError> {
        let Self { shared, buckets, commits } = self;
        let to = commits.last().copied().unwrap_or(shared.state.watermark);
        let ending: Vec<_> = buckets.into_iter().map(|bucket| shared.finish(bucket, to)).collect();
        let outputs = try_join_all(ending).await?;
        Ok(combine(&shared.context, &shared.state, &commits, outputs).await?)
    }
}

/// What the key buckets of a merge have in common.
struct Shared {
    services: Arc<Services>,
    table: Table,
    context: SilverContext,
    /// It keeps the index runs readable, also for other nodes.
    state: BucketState,
    _reservation: Reservation,
}

impl Shared {
    /// Starts a key bucket's session on a node.
    async fn start(&self, node: NodeId) -> Result<KeyBucket, WorkError> {
        let (queue, mut queued) = mpsc::channel::<Queued>(QUEUE);
        let inputs = stream::poll_fn(move |cx| queued.poll_recv(cx)).map(Queued::input).boxed();
        let session = if node == self.services.node {
            merge(self.context.clone(), self.state.clone(), inputs).boxed()
        } else {
            let request = self.request()?;
            let opened = self.services.remote_handover.open_key_bucket(node, request, inputs);
            self.watch(node, OPEN_TIMEOUT, opened).await?
        };
        let workers = &self.services.work;
        let task = workers.spawn(workers.clone().of_tenant(self.table.tenant_id, session));
        Ok(KeyBucket { node, queue, task: AbortOnDropHandle::new(task), rows: 0 })
    }

    fn request(&self) -> Result<KeyBucketRequest, WorkError> {
        Ok(KeyBucketRequest {
            tenant: self.table.tenant_id,
            table: self.table.id,
            bucket: self.state.bucket,
            epoch: self.state.epoch,
            catalog_version: self.services.catalog.view().version()?,
            table_version: self.table.version,
            index: self.state.index.clone(),
            now_us: self.context.now_us,
        })
    }

    async fn finish(
        &self,
        mut bucket: KeyBucket,
        to: CommitSeq,
    ) -> Result<KeyBucketOutput, WorkError> {
        let node = bucket.node;
        self.watch(node, STEP_TIMEOUT, bucket.send(Queued::Finish(to))).await?;
        let output = self.watch(node, STEP_TIMEOUT, bucket.output()).await?;
        let outcome = if node == self.services.node { "local" } else { "remote" };
        metrics::key_bucket(&self.services, &self.table, outcome);
        Ok(output)
    }

    /// Awaits a step of a key bucket. Later merges avoid another node that fails or is too slow.
    async fn watch<T>(
        &self,
        node: NodeId,
        limit: Duration,
        step: impl Future<Output = Result<T, WorkError>>,
    ) -> Result<T, WorkError> {
        if node == self.services.node {
            return step.await;
        }
        let result = tokio::time::timeout(limit, step).await;
        let is_refusal = limit == OPEN_TIMEOUT && result.is_ok();
        result.unwrap_or_else(|_| Err(restart("it did not respond in time"))).map_err(|e| {
            self.services
                .key_buckets
                .avoid(node, if is_refusal { AVOID_BUSY } else { AVOID_FAILED });
            metrics::key_bucket(&self.services, &self.table, "failed");
            WorkError::Restart(format!("node {node} did not merge its key bucket: {e}"))
        })
    }
}

/// The owner's handle to a key bucket's session.
struct KeyBucket {
    node: NodeId,
    queue: mpsc::Sender<Queued>,
    task: AbortOnDropHandle<Result<KeyBucketOutput, WorkError>>,
    rows: u64,
}

impl KeyBucket {
    async fn send(&mut self, message: Queued) -> Result<(), WorkError> {
        if self.queue.send(message).await.is_ok() {
            return Ok(());
        }
        self.output().await?;
        Err(restart("a key bucket finished before its last rows"))
    }

    async fn output(&mut self) -> Result<KeyBucketOutput, WorkError> {
        (&mut self.task)
            .await
            .map_err(|e| WorkError::Restart(format!("a key bucket failed: {e}")))?
    }
}

/// A batch that holds its credit until every key bucket has copied its rows.
struct Routed {
    seq: CommitSeq,
    batch: MergeBatch,
    _credit: Vec<Arc<Permit>>,
}

enum Queued {
    Rows(Arc<Routed>, UInt32Array),
    Finish(CommitSeq),
}

impl Queued {
    /// Copies the rows. Each key bucket's own task does this, so it runs in parallel.
    fn input(self) -> Result<KeyBucketInput, WorkError> {
        Ok(match self {
            Self::Rows(all, rows) => {
                KeyBucketInput::Rows(all.seq, Box::new(all.batch.take(&rows)?))
            }
            Self::Finish(to) => KeyBucketInput::Finish(to),
        })
    }
}
