//! Decides whether this node may campaign. openraft runs the timers: after 3 to 4 s without a
//! leader, a voter asks for pre-votes. It starts an election only if a quorum has lost the leader.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use openraft::ServerState;
use openraft::async_runtime::WatchReceiver as _;
use tokio::sync::RwLock;

use super::lead::{LeaderTracker, TICK};
use super::vote_guard::VoteGuard;
use crate::machine::Raft;

/// The heartbeat interval. Several can be lost before an election starts.
pub(crate) const HEARTBEAT: Duration = Duration::from_millis(350);

/// What the network observes of leaders and elections.
#[derive(Clone, Default)]
pub(crate) struct ElectionSignals(Arc<Counts>);

#[derive(Default)]
struct Counts {
    leader: AtomicU64,
    campaign_term: AtomicU64,
}

impl ElectionSignals {
    /// Records contact from the leader.
    pub fn leader(&self) {
        self.0.leader.fetch_add(1, Ordering::Relaxed);
    }

    /// Records that this node campaigns in `term`, and returns whether that is new.
    pub fn campaign(&self, term: u64) -> bool {
        self.0.campaign_term.fetch_max(term, Ordering::Relaxed) < term
    }
}

/// Tracks the leader, and allows elections unless this node abstains or has transferred leadership.
pub(crate) async fn supervise(
    raft: Raft,
    lead: LeaderTracker,
    heard: ElectionSignals,
    restraint: VoteGuard,
    handed_over: Arc<RwLock<bool>>,
) {
    let mut calls = 0;
    loop {
        tokio::time::sleep(TICK).await;
        let now = heard.0.leader.load(Ordering::Relaxed);
        // The leader makes contact every few ticks.
        lead.check_quorum(std::mem::replace(&mut calls, now) != now);
        let may_campaign =
            !restraint.holds() && handed_over.try_read().is_ok_and(|is_over| !*is_over);
        if may_campaign != raft.runtime_config().is_elect_enabled() {
            raft.runtime_config().elect(may_campaign);
        } else if may_campaign && follows_alone(&raft) && raft.trigger().elect(false).await.is_err()
        {
            return;
        }
    }
}

/// Returns whether this node is the sole voter but not the leader. It need not wait for a timeout.
fn follows_alone(raft: &Raft) -> bool {
    let metrics = raft.server_metrics();
    let metrics = metrics.borrow_watched();
    metrics.state == ServerState::Follower && metrics.membership_config.voter_ids().eq([metrics.id])
}

#[cfg(test)]
mod tests {
    //! Tests of election timing.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;
    use crate::MetaLog as _;
    use crate::testing::in_process_network::{TestNetwork, voters};
    use crate::{Outcome, Proposed};

    #[tokio::test(flavor = "multi_thread")]
    async fn a_voter_that_loses_the_leader_alone_does_not_depose_it() {
        let dir = tempfile::tempdir().unwrap();
        let wires = Arc::new(TestNetwork::default());
        let nodes = voters(dir.path(), &wires, 3).await;
        let first = nodes[0].meta_log();
        let all = first.read_position().await.unwrap();
        assert!(nodes[2].meta_log().applied(all, Duration::from_secs(20)).await);
        let term = nodes[0].status().state().term;
        // Node 3 hears nothing but still reaches the others.
        wires.cut_off(3, true);
        while wires.waits(3).is_empty() {
            tokio::time::timeout(Duration::from_secs(10), wires.tried.notified()).await.unwrap();
        }
        wires.cut_off(3, false);
        assert!(matches!(first.propose_local(b"one".to_vec()).await, Proposed::Done { .. }));
        let index = first.read_position().await.unwrap();
        assert!(nodes[2].meta_log().applied(index, Duration::from_secs(20)).await);
        assert!(nodes.iter().all(|node| node.status().state().term == term));
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn candidates_do_not_retry_in_lockstep() {
        let dir = tempfile::tempdir().unwrap();
        let wires = Arc::new(TestNetwork::default());
        let nodes = voters(dir.path(), &wires, 3).await;
        wires.lose_votes();
        wires.cut_off(2, true);
        wires.cut_off(3, true);
        while wires.waits(2).len() < 5 || wires.waits(3).len() < 5 {
            tokio::time::timeout(Duration::from_secs(10), wires.tried.notified()).await.unwrap();
        }
        let differ = |waits: Vec<Duration>| {
            *waits.iter().max().unwrap() - *waits.iter().min().unwrap() >= 3 * TICK
        };
        assert!(
            differ(wires.waits(2)) || differ(wires.waits(3)),
            "{:?} {:?}",
            wires.waits(2),
            wires.waits(3)
        );
        drop(nodes);
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn the_survivor_with_the_longer_log_leads_in_time() {
        let dir = tempfile::tempdir().unwrap();
        let wires = Arc::new(TestNetwork::default());
        let mut nodes = voters(dir.path(), &wires, 3).await;
        // Node 3 would win a tie with its higher ID, but it lacks the last command.
        wires.cut_off(3, true);
        let first = nodes[0].meta_log();
        assert!(matches!(first.propose_local(b"one".to_vec()).await, Proposed::Done { .. }));
        nodes.remove(0).shutdown().await.unwrap();
        wires.cut_off(3, false);
        let next = nodes[0].meta_log();
        // Count ticks, so that load extends the limit.
        for _ in 0..200 {
            if next.wait_for_new_leader(Some(1), TICK).await {
                break;
            }
        }
        assert_eq!(next.leader_id(), Some(2));
        assert!(matches!(next.propose(b"two".to_vec()).await, Outcome::Done(_)));
    }
}
