//! Transfers leadership without an election timeout.
//!
//! The leader lets its commands finish, so that none has an unknown outcome, and chooses a voter
//! that has its entire log. openraft then ends the voters' lease, and that node starts an election.

use std::time::Duration;

use lakewright_proto::boxed;
use openraft::async_runtime::WatchReceiver as _;
use tokio::time::timeout;

use crate::election::lead::holds;
use crate::proposer::RaftMetaLog;
use crate::types::Metrics;

/// Timeout for in-flight commands to finish, and for a follower to catch up.
const QUIET_WITHIN: Duration = Duration::from_secs(1);
/// Election timeout. An uncontested election takes milliseconds.
const ELECTED_WITHIN: Duration = Duration::from_secs(2);

impl RaftMetaLog {
    /// Lets a node that keeps running after [`Self::hand_over`] lead again.
    #[boxed]
    pub async fn resume_candidacy(&self) {
        *self.handed_over.write().await = false;
    }

    /// Transfers leadership, if held, to a voter that `may_lead` and returns whether it succeeded.
    /// Afterwards this node accepts no commands and starts no elections.
    #[boxed]
    pub async fn hand_over(&self, may_lead: &(dyn Fn(u64) -> bool + Send + Sync)) -> bool {
        let before = self.raft.metrics().borrow_watched().clone();
        if !next_exists(&before, may_lead) {
            return false;
        }
        let Ok(mut handed_over) = timeout(QUIET_WITHIN, self.handed_over.write()).await else {
            return false;
        };
        holds(self.raft.metrics(), QUIET_WITHIN, |m| !leads(m) || next(m, may_lead).is_some())
            .await;
        let now = self.raft.metrics().borrow_watched().clone();
        let Some(chosen) = next(&now, may_lead).filter(|_| leads(&now)) else { return false };
        *handed_over = true;
        let begun = self.raft.trigger().transfer_leader(chosen).await.is_ok();
        drop(handed_over);
        begun && self.wait_for_new_leader(Some(now.id), ELECTED_WITHIN).await
    }
}

fn leads(m: &Metrics) -> bool {
    m.current_leader == Some(m.id)
}

fn next_exists(m: &Metrics, may_lead: &(dyn Fn(u64) -> bool + Send + Sync)) -> bool {
    leads(m) && m.membership_config.membership().voter_ids().any(|id| id != m.id && may_lead(id))
}

/// Returns another voter that has the leader's entire log.
fn next(m: &Metrics, may_lead: &(dyn Fn(u64) -> bool + Send + Sync)) -> Option<u64> {
    let has_all = |id: &u64| {
        m.replication.as_ref().and_then(|r| r.get(id).copied().flatten()).map(|at| at.index)
            >= m.last_log_index
    };
    m.membership_config
        .membership()
        .voter_ids()
        .find(|id| *id != m.id && may_lead(*id) && has_all(id))
}

#[cfg(test)]
mod tests {
    //! Tests of leadership transfer.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::sync::Arc;

    use crate::Proposed;
    use crate::testing::in_process_network::{TestNetwork, voters};

    #[tokio::test(flavor = "multi_thread")]
    async fn leadership_transfers_without_an_election_timeout() {
        for count in [2, 3, 5] {
            let dir = tempfile::tempdir().unwrap();
            let wires = Arc::new(TestNetwork::default());
            let nodes = voters(dir.path(), &wires, count).await;
            let first = nodes[0].meta_log();
            assert!(matches!(first.propose_local(b"before".to_vec()).await, Proposed::Done { .. }));
            assert!(!first.hand_over(&|_| false).await, "no voter is eligible");
            assert!(matches!(first.propose_local(b"still".to_vec()).await, Proposed::Done { .. }));

            // The transfer gives up before an election timeout could produce a leader.
            assert!(first.hand_over(&|id| id == 2).await, "{count}");
            assert_eq!(first.leader_id(), Some(2));
            assert_eq!(first.propose_local(b"late".to_vec()).await, Proposed::NotLeader);
            let next = nodes[1].meta_log();
            assert!(matches!(next.propose_local(b"after".to_vec()).await, Proposed::Done { .. }));
            assert!(!first.hand_over(&|_| true).await, "it is no longer the leader");
        }
    }
}
