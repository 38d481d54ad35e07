//! Tracks leader liveness. Raft reports the last leader until another is elected, even after quorum
//! loss or a partition. Here a leader counts only if it has a quorum or was recently in contact.

use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};
use std::sync::Arc;
use std::time::Duration;

use openraft::metrics::RaftServerMetrics;
use openraft::ServerState;

use super::leadership::TICK;
use crate::types::{Raft, RaftNode};

/// Ticks without quorum or leader contact before the leader is considered lost (3.5 s).
const LEADER_LOST_TICKS: u32 = 70;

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
        self.of(&self.raft.server_metrics().borrow())
    }

    fn of(&self, metrics: &RaftServerMetrics<u64, RaftNode>) -> Option<u64> {
        let gone = self.gone.load(Ordering::Relaxed);
        metrics.current_leader.filter(|_| gone == 0 || metrics.vote.leader_id.term > gone)
    }

    /// Returns whether this node is the leader.
    pub fn is_leader(&self) -> bool {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow();
        self.of(&metrics) == Some(metrics.id)
    }

    /// Returns the time since a leader was last confirmed.
    pub fn missing_for(&self) -> Duration {
        TICK * self.without.load(Ordering::Relaxed)
    }

    /// Waits for a leader other than `before`. Returns `false` on timeout.
    pub async fn other(&self, before: Option<u64>, within: Duration) -> bool {
        let mut metrics = self.raft.server_metrics();
        let other = metrics.wait_for(|m| self.of(m).is_some_and(|leader| Some(leader) != before));
        let outcome = tokio::time::timeout(within, other).await;
        matches!(outcome, Ok(Ok(_)))
    }

    /// Runs once per [`TICK`]. `heard` means that the leader made contact since the last tick.
    pub(crate) fn check_quorum(&self, heard: bool) {
        let (state, leader, term) = {
            let metrics = self.raft.server_metrics();
            let metrics = metrics.borrow();
            (metrics.state, metrics.current_leader, metrics.vote.leader_id.term)
        };
        let gone = TICK * LEADER_LOST_TICKS;
        let without = self.without.load(Ordering::Relaxed);
        let next = match (state, self.raft.data_metrics().borrow().millis_since_quorum_ack) {
            (ServerState::Leader, Some(since)) if Duration::from_millis(since) < gone => 0,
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
