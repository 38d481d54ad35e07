//! Handles the Raft calls of other nodes.

use std::io;
use std::sync::Arc;

use bytes::Bytes;
use lakewright_proto::boxed;
use openraft::async_runtime::WatchReceiver as _;
use openraft::raft::{AppendEntriesRequest, AppendError};

use super::codec::{self, AppendAnswer, Call, SnapshotAnswer, SnapshotChunk};
use super::snapshot::Receiver;
use crate::election::leadership::ElectionSignals;
use crate::election::vote_guard::VoteGuard;
use crate::machine::Raft;
use crate::snapshot::SnapshotDir;
use crate::types::{TypeConfig, Vote};

/// Handles incoming Raft RPCs. Clones share state.
#[derive(Clone)]
pub struct RaftPort {
    raft: Raft,
    signals: ElectionSignals,
    guard: VoteGuard,
    receiver: Arc<Receiver>,
}

impl RaftPort {
    pub(crate) fn new(
        raft: Raft,
        signals: ElectionSignals,
        guard: VoteGuard,
        snapshots: Arc<SnapshotDir>,
    ) -> Self {
        Self { raft, signals, guard, receiver: Arc::new(Receiver::new(snapshots)) }
    }

    /// Handles a peer's call. Rejections by Raft itself are encoded in the response.
    ///
    /// # Errors
    /// Fails if the call is malformed, this node abstains or Raft has stopped.
    #[boxed]
    pub async fn handle(&self, call: Call, body: Bytes) -> io::Result<Bytes> {
        if !matches!(call, Call::Append | Call::Snapshot) && self.guard.holds() {
            return Err(io::Error::other(
                "this node cannot vote until it has verified that its disk is up to date",
            ));
        }
        let raft = &self.raft;
        match call {
            Call::Append => codec::encode_answer(self.append(codec::decode_append(body)?).await),
            Call::Snapshot => {
                codec::encode_answer(self.snapshot(codec::decode_snapshot(body)?).await)
            }
            Call::Vote => codec::encode_answer(raft.vote(codec::decode(&body)?).await),
            Call::PreVote => codec::encode_answer(raft.pre_vote(codec::decode(&body)?).await),
            Call::Transfer => {
                codec::encode_answer(raft.handle_transfer_leader(codec::decode(&body)?).await)
            }
        }
    }

    async fn append(&self, rpc: AppendEntriesRequest<TypeConfig>) -> io::Result<AppendAnswer> {
        self.hear(&rpc.vote)?;
        if !rpc.vote.is_committed() {
            return Err(io::Error::other("the sender of these entries was not elected"));
        }
        let last = rpc.last_log_id();
        Ok(match self.raft.append_entries(rpc).await.map_err(io::Error::other)? {
            Ok(accepted) if accepted == last => AppendAnswer::Success,
            Ok(accepted) => AppendAnswer::PartialSuccess(accepted),
            Err(AppendError::Conflict { .. }) => AppendAnswer::Conflict,
            Err(AppendError::HigherVote(vote)) => AppendAnswer::HigherVote(vote),
        })
    }

    async fn snapshot(&self, chunk: SnapshotChunk) -> io::Result<SnapshotAnswer> {
        let vote = chunk.vote;
        // Each chunk counts as a heartbeat, which postpones elections and rejects a former leader.
        let heartbeat = AppendEntriesRequest {
            vote,
            prev_log_id: None,
            entries: Vec::new(),
            leader_commit: None,
        };
        if let AppendAnswer::HigherVote(vote) = self.append(heartbeat).await? {
            return Ok(SnapshotAnswer { vote });
        }
        let Some(snapshot) = self.receiver.receive(chunk).await? else {
            return Ok(SnapshotAnswer { vote });
        };
        let installed = self.raft.install_full_snapshot(vote, snapshot).await;
        Ok(SnapshotAnswer { vote: installed.map_err(io::Error::other)?.vote })
    }

    /// Records contact from a leader unless its term is stale.
    fn hear(&self, leader: &Vote) -> io::Result<()> {
        if !self.guard.follows(leader.leader_id.term) {
            return Err(io::Error::other("this node has already acknowledged a later term"));
        }
        if *leader >= self.raft.server_metrics().borrow_watched().vote {
            self.signals.leader();
        }
        Ok(())
    }
}
