//! Group commit. All commands in a bounded queue become one Raft entry with one fsync. There is no
//! batching delay: the next batch accumulates during the current fsync.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use async_trait::async_trait;
use lakewright_proto::{Advise as _, Error, ErrorCode, Step, boxed};
use openraft::async_runtime::WatchReceiver as _;
use openraft::errors::{ClientWriteError, LinearizableReadError, RaftError};
use openraft::impls::ProgressResponder;
use openraft::{LinearizerOption, ReadPolicy};
use parking_lot::Mutex;
use tokio::sync::{RwLock, Semaphore, mpsc, oneshot};

use super::election::lead::{LeaderTracker, holds};
use super::machine::Raft;
use super::meta_log::{Member, MetaLog, Outcome, Proposed};
use super::types::{Proposal, TypeConfig};

/// The queue capacity.
pub const QUEUE_COMMANDS: usize = 4096;
/// Maximum number of commands per entry.
pub const BATCH_COMMANDS: usize = 512;
/// Maximum command bytes per entry. A larger command gets its own entry.
pub const BATCH_BYTES: usize = 256 << 10;
/// Maximum entries in flight. One syncs while the next is submitted.
const IN_FLIGHT: usize = 2;
/// Maximum command size. Larger data belongs in the object store.
pub const MAX_COMMAND_BYTES: usize = 4 << 20;

/// How long a quorum's acknowledgement proves leadership to a read. Voters refuse other candidates
/// for twice as long, so clocks may run at different rates, but a leader's clock must not stop.
const READ_LEASE: Duration = Duration::from_secs(1);

struct QueuedCommand {
    command: Vec<u8>,
    reply: oneshot::Sender<Proposed>,
}

/// [`MetaLog`] over a running Raft. Clones share the queue.
#[derive(Clone)]
pub struct RaftMetaLog {
    pub(super) raft: Raft,
    lead: LeaderTracker,
    /// Whether leadership was transferred. Commands hold the read lock until they finish, so the
    /// write lock excludes in-flight commands.
    pub(super) handed_over: Arc<RwLock<bool>>,
    queue: Arc<Mutex<Option<mpsc::Sender<QueuedCommand>>>>,
    queued: Arc<AtomicUsize>,
}

impl RaftMetaLog {
    /// Starts the proposer on `runtime`. An entry that exceeds the timeout has an unknown outcome.
    pub(super) fn start(
        raft: Raft,
        lead: LeaderTracker,
        runtime: &tokio::runtime::Handle,
        commit_timeout: Duration,
    ) -> (Self, tokio::task::JoinHandle<()>) {
        let (tx, rx) = mpsc::channel(QUEUE_COMMANDS);
        let queued = Arc::new(AtomicUsize::new(0));
        let task = runtime.spawn(run(rx, raft.clone(), Arc::clone(&queued), commit_timeout));
        (
            Self {
                raft,
                lead,
                handed_over: Arc::default(),
                queue: Arc::new(Mutex::new(Some(tx))),
                queued,
            },
            task,
        )
    }

    /// Stops accepting commands. Queued commands still complete.
    pub(super) fn close(&self) {
        self.queue.lock().take();
    }
}

impl RaftMetaLog {
    /// Proposes to the local Raft instance, which must be the leader. Waits if the queue is full.
    /// Dropping the future leaves the outcome unknown.
    #[boxed]
    pub async fn propose_local(&self, command: Vec<u8>) -> Proposed {
        if command.len() > MAX_COMMAND_BYTES {
            return Proposed::NotDone(Error::new(
                ErrorCode::InvalidArgument,
                format!(
                    "a catalog command of {} bytes is over the limit of {MAX_COMMAND_BYTES}; split it",
                    command.len()
                ),
            ));
        }
        self.lead.established().await;
        let handed_over = self.handed_over.read().await;
        if *handed_over {
            return Proposed::NotLeader;
        }
        let queue = self.queue.lock().clone();
        let stopping = || {
            Proposed::NotDone(Error::new(
                ErrorCode::Unavailable,
                "this node is shutting down; retry the command on another node",
            ))
        };
        let Some(queue) = queue else { return stopping() };
        let (reply, answer) = oneshot::channel();
        let Ok(place) = queue.reserve().await else { return stopping() };
        gauge(self.queued.fetch_add(1, Ordering::Relaxed) + 1);
        place.send(QueuedCommand { command, reply });
        drop(queue);
        answer.await.unwrap_or_else(|_| unknown("the proposer stopped before responding"))
    }

    /// Returns the log position required for a linearizable read. It contacts the other voters only
    /// if they have not answered recently.
    ///
    /// # Errors
    /// Returns `Unavailable` if this node is not the leader or has no quorum.
    #[boxed]
    pub async fn read_position(&self) -> Result<u64, Error> {
        match self.raft.get_read_log_id(LinearizerOption::new(Some(READ_LEASE), true)).await {
            Ok((position, _)) => Ok(position.index()),
            // The error describes Raft internals, so only log it.
            Err(e) => {
                tracing::debug!(error = %e, "linearizable read failed");
                Err(self.no_leader_error())
            }
        }
    }

    /// Waits until `index` is applied locally. Returns `false` on timeout.
    #[boxed]
    pub async fn applied(&self, index: u64, within: Duration) -> bool {
        let metrics = self.raft.data_metrics();
        holds(metrics, within, |m| m.last_applied.is_some_and(|at| at.index >= index)).await
    }

    /// Returns the leader's ID, if known.
    pub fn leader_id(&self) -> Option<u64> {
        self.lead.leader()
    }

    /// Returns how long this node has been without a leader.
    pub fn without_leader(&self) -> Duration {
        self.lead.missing_for()
    }

    /// Returns the error for a cluster without a leader.
    pub fn no_leader_error(&self) -> Error {
        let voters: Vec<String> =
            self.members().into_iter().filter(|m| m.voter).map(|m| m.id.to_string()).collect();
        let message = format!(
            "the cluster has no leader: a majority of the voting nodes ({}) must be running \
             and connected",
            voters.join(", ")
        )
        .advise(
            ". If the majority is permanently lost, stop a surviving node and save its catalog \
             with `{}`",
            [Step::SaveCatalog],
        );
        Error::new(ErrorCode::Unavailable, message)
    }

    /// Returns whether this is the only known member.
    pub fn is_alone(&self) -> bool {
        self.raft
            .server_metrics()
            .borrow_watched()
            .membership_config
            .membership()
            .nodes()
            .nth(1)
            .is_none()
    }

    /// Returns a member's cluster address.
    pub fn address_of(&self, id: u64) -> Option<String> {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.membership().get_node(&id).map(|n| n.rpc_addr.clone())
    }

    /// Waits for a leader other than `before`. Returns `false` on timeout.
    #[boxed]
    pub async fn wait_for_new_leader(&self, before: Option<u64>, within: Duration) -> bool {
        self.lead.other(before, within).await
    }
}

#[async_trait]
impl MetaLog for RaftMetaLog {
    async fn propose(&self, command: Vec<u8>) -> Outcome {
        match self.propose_local(command).await {
            Proposed::Done { reply, .. } => Outcome::Done(reply),
            Proposed::NotDone(e) => Outcome::NotDone(e),
            Proposed::Unknown(e) => Outcome::Unknown(e),
            Proposed::NotLeader => Outcome::Unknown(Error::new(
                ErrorCode::UnknownOutcome,
                "this node is no longer the leader",
            )),
        }
    }

    async fn read_index(&self) -> Result<(), Error> {
        match self.raft.ensure_linearizable(ReadPolicy::ReadIndex).await {
            Ok(_) => Ok(()),
            Err(RaftError::APIError(LinearizableReadError::ForwardToLeader(to))) => {
                Err(Error::new(
                    ErrorCode::Unavailable,
                    match to.leader_id {
                        Some(leader) => {
                            format!(
                                "this node is not the leader; retry or connect to node {leader}"
                            )
                        }
                        None => return Err(self.no_leader_error()),
                    },
                ))
            }
            Err(_) => Err(self.no_leader_error()),
        }
    }

    fn members(&self) -> Vec<Member> {
        let leader = self.lead.leader();
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let membership = metrics.membership_config.membership();
        let voters: std::collections::BTreeSet<u64> = membership.voter_ids().collect();
        membership
            .nodes()
            .map(|(&id, node)| Member {
                id,
                node: node.clone(),
                voter: voters.contains(&id),
                leader: leader == Some(id),
            })
            .collect()
    }
}

/// Proposes batches and sends their replies until the queue is closed and drained.
async fn run(
    mut queue: mpsc::Receiver<QueuedCommand>,
    raft: Raft,
    queued: Arc<AtomicUsize>,
    commit_timeout: Duration,
) {
    let in_flight = Arc::new(Semaphore::new(IN_FLIGHT));
    let mut left_over = None;
    loop {
        // Acquire the permit first so that commands arriving meanwhile join the batch.
        let Ok(permit) = Arc::clone(&in_flight).acquire_owned().await else { break };
        let Some(batch) = next_batch(&mut queue, &mut left_over).await else { break };
        gauge(queued.fetch_sub(batch.len(), Ordering::Relaxed) - batch.len());
        let begun = Instant::now();
        let (commands, replies): (Vec<_>, Vec<_>) =
            batch.into_iter().map(|w| (w.command, w.reply)).unzip();
        let proposal = Proposal { commands, proposed_at_us: now_us() };
        // Submit here to preserve the queue order, and await the result in a task.
        let (responder, answer) = ProgressResponder::complete_only();
        // Raft reports a fatal error before it closes its queue, which would lose the answer.
        let running = raft.metrics().borrow_watched().running_state.clone();
        let submitted = match running {
            Ok(()) => raft.client_write_ff(proposal, Some(responder)).await,
            stopped => stopped,
        };
        match submitted {
            Err(e) => reply_all(
                replies,
                &Proposed::NotDone(Error::new(
                    ErrorCode::Unavailable,
                    format!("Raft has stopped: {e}; restart this node"),
                )),
            ),
            Ok(()) => {
                tokio::spawn(async move {
                    let answer = tokio::time::timeout(commit_timeout, answer).await;
                    metrics::histogram!("lakewright_catalog_commit_seconds")
                        .record(begun.elapsed().as_secs_f64());
                    match answer {
                        Ok(Ok(Ok(done))) if done.data.replies.len() == replies.len() => {
                            let index = done.log_id.index;
                            for (reply, bytes) in replies.into_iter().zip(done.data.replies) {
                                drop(reply.send(Proposed::Done { reply: bytes, index }));
                            }
                        }
                        Ok(Ok(Ok(_))) => reply_all(
                            replies,
                            &unknown("the number of replies does not match the number of commands"),
                        ),
                        Ok(Ok(Err(e))) => reply_all(replies, &rejection_outcome(&e)),
                        Ok(Err(_)) => {
                            reply_all(replies, &unknown("Raft stopped before responding"))
                        }
                        Err(_) => reply_all(
                            replies,
                            &unknown(&format!("no response within {} s", commit_timeout.as_secs())),
                        ),
                    }
                    drop(permit);
                });
            }
        }
    }
    // Wait for all in-flight entries.
    drop(in_flight.acquire_many(IN_FLIGHT as u32).await);
}

/// Waits for one command, then drains the queue up to the batch limits.
async fn next_batch(
    queue: &mut mpsc::Receiver<QueuedCommand>,
    left_over: &mut Option<QueuedCommand>,
) -> Option<Vec<QueuedCommand>> {
    let first = match left_over.take() {
        Some(first) => first,
        None => queue.recv().await?,
    };
    let mut bytes = first.command.len();
    let mut batch = vec![first];
    while batch.len() < BATCH_COMMANDS {
        let Ok(next) = queue.try_recv() else { break };
        bytes += next.command.len();
        if bytes > BATCH_BYTES {
            *left_over = Some(next);
            break;
        }
        batch.push(next);
    }
    Some(batch)
}

fn rejection_outcome(e: &ClientWriteError<TypeConfig>) -> Proposed {
    match e {
        ClientWriteError::ForwardToLeader(_) | ClientWriteError::LogEntryDiscarded(_) => {
            Proposed::NotLeader
        }
        ClientWriteError::ChangeMembershipError(_) | ClientWriteError::PreconditionFailed(_) => {
            Proposed::NotDone(Error::new(
                ErrorCode::Internal,
                format!("unexpected error for a catalog command: {e}"),
            ))
        }
    }
}

fn unknown(why: &str) -> Proposed {
    Proposed::Unknown(Error::new(
        ErrorCode::UnknownOutcome,
        format!(
            "the catalog command may or may not have been applied: {why}. Retry the same \
             command or check the current state"
        ),
    ))
}

fn reply_all(replies: Vec<oneshot::Sender<Proposed>>, outcome: &Proposed) {
    for reply in replies {
        // The caller may have stopped waiting.
        drop(reply.send(outcome.clone()));
    }
}

fn gauge(queued: usize) {
    metrics::gauge!("lakewright_catalog_queue_length").set(queued as f64);
}

fn now_us() -> i64 {
    i64::try_from(lakewright_proto::ids::now().as_micros()).unwrap_or(0)
}

#[cfg(test)]
mod tests;
