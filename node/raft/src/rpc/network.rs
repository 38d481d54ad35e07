//! Implements openraft's network traits on a [`RaftTransport`], which transports opaque bytes.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use openraft::OptionalSend;
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use tokio::fs::File;

use super::codec::{self, AppendAnswer, Call};
use super::peer::Peer;
use super::snapshot;
use super::transport::{RaftTransport, TransportError};
use crate::election::leadership::ElectionSignals;
use crate::types::{RaftNode, Snapshot, TypeConfig, Vote};

/// Timeout for every call but a snapshot chunk. A later answer could not renew the leader's lease.
const CALL_WITHIN: Duration = Duration::from_secs(2);

impl From<TransportError> for RPCError<TypeConfig> {
    fn from(e: TransportError) -> Self {
        match e {
            TransportError::Unreachable { .. } => Self::Unreachable(Unreachable::new(&e)),
            _ => Self::Network(NetworkError::new(&e)),
        }
    }
}

/// Creates peer connections.
#[derive(Clone)]
pub(crate) struct Network(pub Arc<dyn RaftTransport>, pub ElectionSignals);

impl RaftNetworkFactory<TypeConfig> for Network {
    type Network = Peer;

    async fn new_client(&mut self, target: u64, node: &RaftNode) -> Peer {
        Peer {
            transport: Arc::clone(&self.0),
            signals: self.1.clone(),
            id: target,
            address: node.rpc_addr.clone(),
        }
    }
}

impl RaftNetworkV2<TypeConfig> for Peer {
    type SnapshotData = File;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        _: RPCOption,
    ) -> Result<AppendResult<TypeConfig>, RPCError<TypeConfig>> {
        let answer: AppendAnswer =
            self.call(Call::Append, codec::encode_append(&rpc), CALL_WITHIN).await?;
        answer.into_result(&rpc).map_err(|e| RPCError::Network(NetworkError::new(&e)))
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        _: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        self.note_campaign(&rpc);
        Ok(self.call(Call::Vote, codec::encode(&rpc), CALL_WITHIN).await?)
    }

    async fn pre_vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        _: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        let answer = self.call(Call::PreVote, codec::encode(&rpc), CALL_WITHIN).await;
        // Without a majority no vote follows, and the log would not show the timeout.
        Ok(answer.inspect_err(|_| self.note_campaign(&rpc))?)
    }

    async fn transfer_leader(
        &mut self,
        rpc: TransferLeaderRequest<TypeConfig>,
        _: RPCOption,
    ) -> Result<TransferLeaderResponse<TypeConfig>, RPCError<TypeConfig>> {
        Ok(self.call(Call::Transfer, codec::encode(&rpc), CALL_WITHIN).await?)
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        tokio::select! {
            closed = cancel => Err(closed.into()),
            sent = snapshot::send(self, vote, snapshot, option.hard_ttl()) => {
                // `Unreachable` makes openraft pause before it sends the snapshot again.
                sent.map(SnapshotResponse::new).map_err(|e| Unreachable::new(&e).into())
            }
        }
    }
}
