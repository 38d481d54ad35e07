//! Transfers leadership without an election timeout.
//!
//! openraft 0.9 has no transfer call, and followers reject candidates until the leader's lease
//! expires. The leader therefore stops accepting commands, waits for a voter to catch up, and sends
//! the voters a newer vote for that node, which ends the lease. It then asks the node to start an
//! election. Normal election rules apply, so lost messages only cause delay.

use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use lakewright_proto::boxed;
use openraft::raft::AppendEntriesRequest;
use openraft::{CommittedLeaderId, RaftMetrics};
use tokio::time::timeout;

use crate::proposer::RaftMetaLog;
use crate::rpc::codec::{self, Call};
use crate::rpc::network::RaftTransport;
use crate::types::{LogId, RaftNode, TypeConfig, Vote};

/// Timeout for in-flight commands to finish, and for a follower to catch up.
const QUIET_WITHIN: Duration = Duration::from_secs(1);
const CALL_WITHIN: Duration = Duration::from_millis(500);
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
    pub async fn hand_over(
        &self,
        transport: &dyn RaftTransport,
        may_lead: &(dyn Fn(u64) -> bool + Send + Sync),
    ) -> bool {
        if !next_exists(&self.raft.metrics().borrow(), may_lead) {
            return false;
        }
        let Ok(mut handed_over) = timeout(QUIET_WITHIN, self.handed_over.write()).await else {
            return false;
        };
        let mut metrics = self.raft.metrics();
        let caught_up =
            timeout(QUIET_WITHIN, metrics.wait_for(|m| !leads(m) || next(m, may_lead).is_some()))
                .await;
        let Ok(Ok(now)) = caught_up.map(|m| m.map(|m| m.clone())) else { return false };
        let Some(chosen) = next(&now, may_lead).filter(|_| leads(&now)) else { return false };

        let term = now.current_term + 1;
        // No log matches this position, so the request only updates the vote.
        let nowhere = LogId::new(CommittedLeaderId::new(term, chosen), u64::MAX);
        let vote = || AppendEntriesRequest::<TypeConfig> {
            vote: Vote::new(term, chosen),
            prev_log_id: Some(nowhere),
            entries: Vec::new(),
            leader_commit: None,
        };
        let Ok(request) = codec::encode_append(&vote()) else { return false };
        let membership = now.membership_config.membership();
        let call = |id: u64, call: Call, body: Bytes| async move {
            let node: RaftNode = membership.get_node(&id).cloned().unwrap_or_default();
            matches!(
                timeout(CALL_WITHIN, transport.call(id, &node.rpc_addr, call, body)).await,
                Ok(Ok(_))
            )
        };
        let others = membership.voter_ids().filter(|id| *id != now.id && *id != chosen);
        join_all(others.map(|id| call(id, Call::Append, request.clone()))).await;
        let stepped_down = self.raft.append_entries(vote()).await.is_ok();
        *handed_over = true;
        drop(handed_over);
        stepped_down
            && call(chosen, Call::Elect, Bytes::new()).await
            && self.wait_for_new_leader(Some(now.id), ELECTED_WITHIN).await
    }
}

fn leads(m: &RaftMetrics<u64, RaftNode>) -> bool {
    m.current_leader == Some(m.id)
}

fn next_exists(
    m: &RaftMetrics<u64, RaftNode>,
    may_lead: &(dyn Fn(u64) -> bool + Send + Sync),
) -> bool {
    leads(m) && m.membership_config.membership().voter_ids().any(|id| id != m.id && may_lead(id))
}

/// Returns another voter that has the leader's entire log.
fn next(
    m: &RaftMetrics<u64, RaftNode>,
    may_lead: &(dyn Fn(u64) -> bool + Send + Sync),
) -> Option<u64> {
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

    use crate::testing::in_process_network::{voters, TestNetwork};
    use crate::Proposed;

    #[tokio::test(flavor = "multi_thread")]
    async fn leadership_transfers_without_an_election_timeout() {
        for count in [2, 3, 5] {
            let (dir, wires) = (tempfile::tempdir().unwrap(), Arc::new(TestNetwork::default()));
            let nodes = voters(dir.path(), &wires, count).await;
            let first = nodes[0].meta_log();
            assert!(matches!(first.propose_local(b"before".to_vec()).await, Proposed::Done { .. }));
            assert!(!first.hand_over(wires.as_ref(), &|_| false).await, "no voter is eligible");
            assert!(matches!(first.propose_local(b"still".to_vec()).await, Proposed::Done { .. }));

            // The transfer gives up before an election timeout could produce a leader.
            assert!(first.hand_over(wires.as_ref(), &|id| id == 2).await, "{count} voters");
            assert_eq!(first.leader_id(), Some(2));
            assert_eq!(first.propose_local(b"late".to_vec()).await, Proposed::NotLeader);
            let next = nodes[1].meta_log();
            assert!(matches!(next.propose_local(b"after".to_vec()).await, Proposed::Done { .. }));
            assert!(
                !first.hand_over(wires.as_ref(), &|_| true).await,
                "it is no longer the leader"
            );
        }
    }
}
