//! Elections with nodes of release 1.0 or earlier, which have no pre-vote and no transfer call.
//!
//! In a cluster with such a node, a leader transfers leadership in three steps. It steps down, ends
//! the other voters' lease with an append that carries an uncommitted vote for the successor, and
//! sends the successor [`Call::Elect`].
//! Normal election rules apply, so lost messages only cause delay.

use std::io;
use std::time::Duration;

use bytes::Bytes;
use futures::future::join_all;
use openraft::async_runtime::WatchReceiver as _;
use openraft::raft::{AppendEntriesRequest, VoteRequest, VoteResponse};
use tokio::time::timeout;

use super::codec::{self, Call};
use super::network::{RaftTransport, TransportError};
use crate::election::leadership::{ElectionSignals, HEARTBEAT};
use crate::machine::Raft;
use crate::types::{LogId, Metrics, TypeConfig, Vote};

const CALL_WITHIN: Duration = Duration::from_millis(500);

/// Grants a pre-vote in the name of a node that cannot answer one, or no leader could be elected.
/// The delay lets a heartbeat of a live leader cancel the round first.
pub(super) async fn presume_pre_vote(rpc: &VoteRequest<TypeConfig>) -> VoteResponse<TypeConfig> {
    tokio::time::sleep(HEARTBEAT * 3 / 2).await;
    VoteResponse::new(rpc.vote, None, true)
}

/// Handles [`Call::Elect`].
pub(super) async fn campaign(raft: &Raft, signals: &ElectionSignals) -> io::Result<()> {
    let term = raft.server_metrics().borrow_watched().vote.leader_id.term;
    // This election does not follow a timeout, so it is not reported as one.
    signals.campaign(term + 1);
    raft.trigger().elect(false).await.map_err(io::Error::other)
}

/// Adopts the `successor`'s vote, which ends the leader's lease, and returns whether it did. This
/// grants nothing: the successor must still request the vote and pass the comparison of logs.
pub(super) async fn end_lease(raft: &Raft, successor: Vote) -> io::Result<bool> {
    let leader = raft.server_metrics().borrow_watched().vote;
    // A late message must not end the lease of a later leader.
    if successor.leader_id.term <= leader.leader_id.term {
        return Ok(false);
    }
    let request = VoteRequest {
        vote: successor,
        last_log_id: Some(beyond_any_log(successor)),
        leadership_transfer_from: Some(leader),
    };
    Ok(raft.vote(request).await.map_err(io::Error::other)?.vote_granted)
}

fn beyond_any_log(vote: Vote) -> LogId {
    LogId::new(vote.leader_id, u64::MAX)
}

/// The other voters, as a leader sees them.
pub(crate) struct Voters<'a> {
    pub transport: &'a dyn RaftTransport,
    pub leader: &'a Metrics,
}

impl Voters<'_> {
    /// Returns whether any of them runs an older release. It asks with a pre-vote, which changes
    /// nothing.
    pub(crate) async fn include_older(&self) -> bool {
        let request = VoteRequest::<TypeConfig>::new(Vote::new(0, self.leader.id), None);
        let Ok(request) = codec::encode(&request) else { return false };
        let asked = self.ids().map(|id| self.call(id, Call::PreVote, request.clone()));
        join_all(asked).await.iter().any(|a| matches!(a, Err(TransportError::Unsupported { .. })))
    }

    /// Steps down and returns whether `successor` has started an election.
    pub(crate) async fn transfer(&self, raft: &Raft, successor: u64) -> bool {
        let vote = Vote::new(self.leader.current_term + 1, successor);
        let request = codec::encode_append(&AppendEntriesRequest {
            vote,
            prev_log_id: Some(beyond_any_log(vote)),
            entries: Vec::new(),
            leader_commit: None,
        });
        let Ok(request) = request else { return false };
        // The lease allows reads, so it must end here before it ends anywhere else.
        if !end_lease(raft, vote).await.unwrap_or(false) {
            return false;
        }
        let others = self.ids().filter(|id| *id != successor);
        join_all(others.map(|id| self.call(id, Call::Append, request.clone()))).await;
        self.call(successor, Call::Elect, Bytes::new()).await.is_ok()
    }

    fn ids(&self) -> impl Iterator<Item = u64> + '_ {
        self.leader.membership_config.voter_ids().filter(|id| *id != self.leader.id)
    }

    async fn call(&self, node: u64, call: Call, body: Bytes) -> Result<Bytes, TransportError> {
        let address = self.leader.membership_config.get_node(&node).map_or("", |n| &n.rpc_addr);
        let answer = timeout(CALL_WITHIN, self.transport.call(node, address, call, body)).await;
        answer.map_err(|e| TransportError::Failed { node, why: e.to_string() })?
    }
}
