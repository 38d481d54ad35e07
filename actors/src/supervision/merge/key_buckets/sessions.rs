//! The owner's side of a merge: it sends the location of each commit's rows to the sessions, and
//! combines their outputs.

use std::sync::Arc;
use std::time::Duration;

use futures::future::try_join_all;
use futures::{FutureExt as _, StreamExt as _, stream};
use lakewright_catalog::records::{BronzeCommit, Table};
use lakewright_proto::{CommitSeq, NodeId};
use lakewright_storage::silver::key_buckets::{Division, KeyBucketOutput, combine};
use lakewright_storage::silver::{MergeSession, SilverContext};
use lakewright_storage::table::{BucketState, SilverDelta};
use tokio::sync::mpsc;
use tokio_util::task::AbortOnDropHandle;

use super::by_commit::{Assignments, division};
use super::plan::{Plan, plan};
use super::worker::{Commit, Input, KeyBucketRequest, Response, merge};
use crate::error::WorkError;
use crate::handover::buffer::CommittedBatch;
use crate::handover::held::{HeldRows, Holding, KeyRange, Shape};
use crate::handover::task_state::Reservation;
use crate::services::{Services, metrics};
use crate::tasks::{Call, Task, failed, open};

/// Commits that may wait for one key bucket.
const QUEUE: usize = 2;
/// How long a node gets no key buckets after it refuses one, which wastes no work.
const AVOID_BUSY: Duration = Duration::from_secs(15);

/// The sessions of one merge.
pub enum Sessions {
    /// One session for all keys.
    One(Box<MergeSession>),
    /// One session per key bucket.
    Divided(Box<Divided>),
}

impl Sessions {
    /// Opens a merge of about `rows` rows per month, given its first commit.
    pub(crate) async fn open(
        services: &Arc<Services>,
        table: &Table,
        context: SilverContext,
        state: BucketState,
        rows: u64,
        (first, shape): (&BronzeCommit, Shape),
    ) -> Result<Self, WorkError> {
        // Otherwise a session may have to finish early, which would need a vote on every commit.
        let can_divide = first.seq >= context.revised_from && shape.is_complete;
        let rows = if can_divide { rows } else { 0 };
        let division = division(shape);
        let Some(Plan { nodes, reservation }) = plan(services, table, division, rows, first.shard)?
        else {
            return Ok(Self::One(Box::new(MergeSession::open(context, state).await?)));
        };
        let services = Arc::clone(services);
        let table = table.clone();
        let shared = Shared { services, table, context, state, _reservation: reservation };
        let count = nodes.len();
        let by_commit = (division == Division::ByCommit).then(|| Assignments::new(&nodes));
        let start = |(number, node)| match division {
            Division::ById => shared.start(node, KeyRange { number, count }),
            Division::ByCommit => shared.start(node, KeyRange::ALL),
        };
        let opening: Vec<_> = nodes.into_iter().enumerate().map(start).collect();
        Ok(match try_join_all(opening).await {
            Ok(buckets) => Self::Divided(Box::new(Divided {
                shared,
                buckets,
                by_commit,
                prepared: None,
                commits: Vec::new(),
                own_rows: Vec::new(),
                other_rows: Vec::new(),
            })),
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
            Self::Divided(divided) => divided.buckets.len() as u64,
        }
    }

    /// Returns the most rows in one session if they take whole commits, and otherwise 0.
    pub fn most_assigned(&self) -> u64 {
        match self {
            Self::One(_) => 0,
            Self::Divided(divided) => divided.by_commit.as_ref().map_or(0, Assignments::most_rows),
        }
    }

    /// Prepares for a commit. Returns false if the merge must finish first. A single session needs
    /// the rows on this node.
    pub fn prepare(&mut self, seq: CommitSeq, rows: &CommittedBatch) -> Result<bool, WorkError> {
        Ok(match self {
            Self::One(session) => {
                !session.must_finish_before(seq) && session.prepare(&rows.batches)?
            }
            Self::Divided(divided) => {
                let shape = *divided.prepared.insert(rows.shape()?);
                shape.is_complete
                    && divided.by_commit.as_ref().is_none_or(|by_commit| by_commit.accepts(shape))
            }
        })
    }

    /// Applies a commit, or queues it for the key buckets.
    pub async fn apply(&mut self, seq: CommitSeq, rows: CommittedBatch) -> Result<(), WorkError> {
        let session = match self {
            Self::One(session) => session,
            Self::Divided(divided) => return divided.apply(seq, rows).await,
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
            Self::Divided(divided) => divided.finish().await,
        }
    }
}

/// A merge in several key buckets. Dropping it abandons them.
pub struct Divided {
    shared: Shared,
    buckets: Vec<KeyBucket>,
    /// Set if they take whole commits.
    by_commit: Option<Assignments>,
    /// The shape of the rows that are applied next, if it is known.
    prepared: Option<Shape>,
    commits: Vec<CommitSeq>,
    /// These keep the rows available. Each releases its memory when all shares are taken.
    own_rows: Vec<Arc<Holding>>,
    other_rows: Vec<HeldRows>,
}

impl Divided {
    async fn apply(&mut self, seq: CommitSeq, rows: CommittedBatch) -> Result<(), WorkError> {
        self.commits.push(seq);
        let shape = self.prepared.take().map_or_else(|| rows.shape(), Ok)?;
        let commit = if let Some(held_rows) = rows.held {
            let commit = Commit { seq, rows: held_rows.address, is_split: true };
            held_rows.keep_until_taken(rows.permits);
            self.other_rows.push(held_rows);
            commit
        } else {
            let Shared { services, table, .. } = &self.shared;
            let holding = services.tasks.held.hold(
                services.node,
                table.tenant_id,
                rows.batches,
                rows.permits,
            );
            let commit = Commit { seq, rows: holding.address, is_split: false };
            self.own_rows.push(holding);
            commit
        };
        let takers = match &mut self.by_commit {
            Some(assignments) => {
                let number = assignments.assign(shape, commit.rows.node);
                let number = number.ok_or_else(|| failed("a commit repeats earlier keys"))?;
                &mut self.buckets[number..=number]
            }
            None => &mut self.buckets[..],
        };
        for bucket in takers {
            let sent = bucket.send(Input::Rows(commit)).await;
            self.shared.watch(bucket.node, sent)?;
        }
        Ok(())
    }

    async fn finish(self) -> Result<SilverDelta, WorkError> {
        let Self {
            shared, buckets, by_commit, commits, own_rows: _own, other_rows: _other, ..
        } = self;
        let division = if by_commit.is_some() { Division::ByCommit } else { Division::ById };
        let to = commits.last().copied().unwrap_or(shared.state.watermark);
        let ending: Vec<_> = buckets.into_iter().map(|bucket| shared.finish(bucket, to)).collect();
        let outputs = try_join_all(ending).await?;
        Ok(combine(&shared.context, &shared.state, &commits, division, outputs).await?)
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
    async fn start(&self, node: NodeId, range: KeyRange) -> Result<KeyBucket, WorkError> {
        let services = &self.services;
        let tenant = self.table.tenant_id;
        let (queue, mut queued) = mpsc::channel(QUEUE);
        let session = if node == services.node {
            let inputs = stream::poll_fn(move |cx| queued.poll_recv(cx)).map(Ok).boxed();
            let start = (self.context.clone(), self.state.clone());
            merge(Arc::clone(services), start, range, inputs).boxed()
        } else {
            let opened = open(services, node, tenant, Task::Merge, &self.request(range)).await;
            let Some(call) = self.watch(node, opened)? else {
                services.key_buckets.busy.add(node, AVOID_BUSY);
                metrics::key_bucket(services, &self.table, "failed");
                return Err(failed(format!("node {node} is busy")));
            };
            forward(queued, call).boxed()
        };
        let task = services.work.spawn(services.work.clone().of_tenant(tenant, session));
        Ok(KeyBucket { node, queue, task: AbortOnDropHandle::new(task) })
    }

    fn request(&self, range: KeyRange) -> KeyBucketRequest {
        KeyBucketRequest {
            table: self.table.id,
            bucket: self.state.bucket,
            epoch: self.state.epoch,
            range,
            table_version: self.table.version,
            index: self.state.index.clone(),
            now_us: self.context.now_us,
        }
    }

    async fn finish(
        &self,
        mut bucket: KeyBucket,
        to: CommitSeq,
    ) -> Result<KeyBucketOutput, WorkError> {
        let node = bucket.node;
        self.watch(node, bucket.send(Input::Finish(to)).await)?;
        let output = self.watch(node, bucket.output().await)?;
        let outcome = if node == self.services.node { "local" } else { "remote" };
        metrics::key_bucket(&self.services, &self.table, outcome);
        Ok(output)
    }

    /// Makes later merges avoid another node whose step has failed.
    fn watch<T>(&self, node: NodeId, step: Result<T, WorkError>) -> Result<T, WorkError> {
        if node == self.services.node {
            return step;
        }
        step.map_err(|e| {
            self.services.tasks.avoid(node);
            metrics::key_bucket(&self.services, &self.table, "failed");
            failed(format!("node {node} did not merge its key bucket: {e}"))
        })
    }
}

/// Passes the inputs to a session on another node, and returns its output.
async fn forward(
    mut inputs: mpsc::Receiver<Input>,
    mut call: Call,
) -> Result<KeyBucketOutput, WorkError> {
    let mut is_finished = false;
    loop {
        match call.receive().await? {
            Response::Output(output) => return Ok(*output),
            Response::Ready if is_finished => {}
            Response::Ready => {
                let input = inputs.recv().await.ok_or_else(|| failed("the merge was abandoned"))?;
                is_finished = matches!(input, Input::Finish(_));
                call.send(&input).await?;
            }
        }
    }
}

/// The owner's handle to a key bucket's session.
struct KeyBucket {
    node: NodeId,
    queue: mpsc::Sender<Input>,
    task: AbortOnDropHandle<Result<KeyBucketOutput, WorkError>>,
}

impl KeyBucket {
    async fn send(&mut self, input: Input) -> Result<(), WorkError> {
        if self.queue.send(input).await.is_ok() {
            return Ok(());
        }
        self.output().await?;
        Err(failed("a key bucket finished before its last rows"))
    }

    async fn output(&mut self) -> Result<KeyBucketOutput, WorkError> {
        (&mut self.task).await.map_err(|e| failed(format!("a key bucket failed: {e}")))?
    }
}
