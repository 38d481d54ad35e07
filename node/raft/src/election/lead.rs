//! Tracks leader liveness. Raft reports the last leader until another is elected, even after quorum
//! loss or a partition. Here a leader counts only if it has a quorum or was recently in contact.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};
use std::time::Duration;

use openraft::async_runtime::WatchReceiver as _;
use openraft::metrics::RaftServerMetrics;
use openraft::type_config::alias::WatchReceiverOf;
use openraft::{Instant as _, ServerState};

use crate::machine::Raft;
use crate::types::TypeConfig;

/// Ticks without quorum or leader contact before the leader is considered lost (3.5 s).
const LEADER_LOST_TICKS: u32 = 70;

/// How long a change waits for a new leader's first commit.
const ESTABLISHED_WITHIN: Duration = Duration::from_secs(2);

/// Waits until Raft's `metrics` meet `condition`. Returns `false` on timeout or if Raft stops.
pub(crate) async fn holds<T: Send + Sync>(
    mut metrics: WatchReceiverOf<TypeConfig, T>,
    within: Duration,
    condition: impl Fn(&T) -> bool,
) -> bool {
    let met = async move {
        while !condition(&metrics.borrow_and_update()) {
            if metrics.changed().await.is_err() {
                return false;
            }
        }
        true
    };
    tokio::time::timeout(within, met).await.unwrap_or(false)
}

/// Tracks the current leader. Clones share state.
#[derive(Clone)]
pub struct LeaderTracker {
    raft: Raft,
    /// Ticks since a leader was last confirmed.
    without: Arc<AtomicU32>,
    /// The term of the lost leader. Later terms are unaffected.
    gone: Arc<AtomicU64>,
}

impl LeaderTracker {
    pub(crate) fn new(raft: Raft) -> Self {
        Self { raft, without: Arc::default(), gone: Arc::default() }
    }

    /// Returns the live leader, if known.
    pub fn leader(&self) -> Option<u64> {
        self.of(&self.raft.server_metrics().borrow_watched())
    }

    fn of(&self, metrics: &RaftServerMetrics<TypeConfig>) -> Option<u64> {
        let gone = self.gone.load(Ordering::Relaxed);
        metrics.current_leader.filter(|_| gone == 0 || metrics.vote.leader_id.term > gone)
    }

    /// Returns whether this node is the leader.
    pub fn is_leader(&self) -> bool {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        self.of(&metrics) == Some(metrics.id)
    }

    /// Returns the time since a leader was last confirmed.
    pub fn missing_for(&self) -> Duration {
        TICK * self.without.load(Ordering::Relaxed)
    }

    /// Waits for a leader other than `before`. Returns `false` on timeout.
    pub async fn other(&self, before: Option<u64>, within: Duration) -> bool {
        let metrics = self.raft.server_metrics();
        holds(metrics, within, |m| self.of(m).is_some_and(|leader| Some(leader) != before)).await
    }

    /// Waits briefly if this node has just been elected. openraft rejects changes until a quorum has
    /// acknowledged the new leader, and a caller would have to treat that as an unknown outcome.
    pub(crate) async fn established(&self) {
        // openraft publishes the data metrics first, then those in which callers find the leader.
        let term = {
            let metrics = self.raft.server_metrics();
            let metrics = metrics.borrow_watched();
            if metrics.state != ServerState::Leader {
                return;
            }
            metrics.vote.leader_id.term
        };
        holds(self.raft.data_metrics(), ESTABLISHED_WITHIN, |m| {
            let has_stepped_down = m.replication.is_none();
            has_stepped_down || m.cluster_committed.is_some_and(|at| at.leader_id.term >= term)
        })
        .await;
    }

    /// Runs once per [`TICK`]. `heard` means that the leader made contact since the last tick.
    pub(crate) fn check_quorum(&self, heard: bool) {
        let (state, leader, term, is_sole_voter) = {
            let metrics = self.raft.server_metrics();
            let metrics = metrics.borrow_watched();
            let is_sole_voter = metrics.membership_config.voter_ids().eq([metrics.id]);
            (metrics.state, metrics.current_leader, metrics.vote.leader_id.term, is_sole_voter)
        };
        let acknowledged = self.raft.data_metrics().borrow_watched().last_quorum_acked;
        let gone = TICK * LEADER_LOST_TICKS;
        let without = self.without.load(Ordering::Relaxed);
        let next = match (state, acknowledged) {
            (ServerState::Leader, _) if is_sole_voter => 0,
            (ServerState::Leader, Some(at)) if at.elapsed() < gone => 0,
            // The quorum timeout has already elapsed.
            (ServerState::Leader, Some(_)) => without.max(LEADER_LOST_TICKS).saturating_add(1),
            (ServerState::Leader, None) => without.saturating_add(1),
            _ if heard && leader.is_some() => 0,
            _ => without.saturating_add(1),
        };
        self.without.store(next, Ordering::Relaxed);
        match leader {
            Some(_) if next >= LEADER_LOST_TICKS => self.gone.store(term, Ordering::Relaxed),
            _ if next == 0 => self.gone.store(0, Ordering::Relaxed),
            _ => {}
        }
    }
}

/// The interval between checks. Timeouts count ticks so that a stalled process does not suspect a
/// healthy leader.
pub(crate) const TICK: Duration = Duration::from_millis(50);
