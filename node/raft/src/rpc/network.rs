//! Implements openraft's network traits on a [`RaftTransport`], which transports opaque bytes.

use std::io;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use lakewright_proto::boxed;
use openraft::error::{
    InstallSnapshotError, NetworkError, RPCError, RaftError, RemoteError, Unreachable,
};
use openraft::network::{RPCOption, RaftNetwork, RaftNetworkFactory};
use openraft::raft::{
    AppendEntriesRequest, AppendEntriesResponse, InstallSnapshotRequest, InstallSnapshotResponse,
    VoteRequest, VoteResponse,
};
use serde::de::DeserializeOwned;

use super::codec::{self, Call};
use crate::election::leadership::ElectionSignals;
use crate::election::vote_guard::VoteGuard;
use crate::types::{Raft, RaftNode, TypeConfig, Vote};

/// A transport error.
#[derive(Debug, thiserror::Error)]
pub enum TransportError {
    /// The peer is down or partitioned.
    #[error("node {node} at {address:?} cannot be reached: {why}")]
    Unreachable {
        /// The peer.
        node: u64,
        /// The peer's address.
        address: String,
        /// The connection error.
        why: String,
    },
    /// The request or response failed.
    #[error("the call to node {node} failed: {why}")]
    Failed {
        /// The peer.
        node: u64,
        /// The cause.
        why: String,
    },
}

/// The transport for Raft RPCs.
#[async_trait]
pub trait RaftTransport: Send + Sync + 'static {
    /// Sends a call to `node` and returns the result of its [`RaftPort::handle`].
    async fn call(
        &self,
        node: u64,
        address: &str,
        call: Call,
        body: Bytes,
    ) -> Result<Bytes, TransportError>;
}

/// A transport on which every peer is unreachable.
pub struct NoPeers;

#[async_trait]
impl RaftTransport for NoPeers {
    async fn call(
        &self,
        node: u64,
        address: &str,
        _: Call,
        _: Bytes,
    ) -> Result<Bytes, TransportError> {
        Err(TransportError::Unreachable {
            node,
            address: address.to_owned(),
            why: "this node opens no connections".to_owned(),
        })
    }
}

/// Creates peer connections.
#[derive(Clone)]
pub(crate) struct Network(pub Arc<dyn RaftTransport>, pub ElectionSignals);

/// The connection to one peer.
pub(crate) struct Peer {
    transport: Arc<dyn RaftTransport>,
    heard: ElectionSignals,
    id: u64,
    address: String,
}

type RpcResult<T, E = openraft::error::Infallible> =
    Result<T, RPCError<u64, RaftNode, RaftError<u64, E>>>;

impl Peer {
    async fn call<T, E>(&self, call: Call, body: io::Result<Bytes>) -> RpcResult<T, E>
    where
        T: DeserializeOwned,
        E: std::error::Error + DeserializeOwned,
    {
        let body = body.map_err(|e| RPCError::Network(NetworkError::new(&e)))?;
        let answer =
            self.transport.call(self.id, &self.address, call, body).await.map_err(|e| match e {
                TransportError::Unreachable { .. } => RPCError::Unreachable(Unreachable::new(&e)),
                TransportError::Failed { .. } => RPCError::Network(NetworkError::new(&e)),
            })?;
        let answer: Result<T, RaftError<u64, E>> =
            codec::decode(&answer).map_err(|e| RPCError::Network(NetworkError::new(&e)))?;
        answer.map_err(|e| RPCError::RemoteError(RemoteError::new(self.id, e)))
    }
}

impl RaftNetworkFactory<TypeConfig> for Network {
    type Network = Peer;

    async fn new_client(&mut self, target: u64, node: &RaftNode) -> Peer {
        Peer {
            transport: Arc::clone(&self.0),
            heard: self.1.clone(),
            id: target,
            address: node.rpc_addr.clone(),
        }
    }
}

impl RaftNetwork<TypeConfig> for Peer {
    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        _: RPCOption,
    ) -> RpcResult<AppendEntriesResponse<u64>> {
        self.call(Call::Append, codec::encode_append(&rpc)).await
    }

    async fn install_snapshot(
        &mut self,
        rpc: InstallSnapshotRequest<TypeConfig>,
        _: RPCOption,
    ) -> RpcResult<InstallSnapshotResponse<u64>, InstallSnapshotError> {
        self.call(Call::Snapshot, codec::encode_snapshot(&rpc)).await
    }

    async fn vote(&mut self, rpc: VoteRequest<u64>, _: RPCOption) -> RpcResult<VoteResponse<u64>> {
        let answer: RpcResult<VoteResponse<u64>> = self.call(Call::Vote, codec::encode(&rpc)).await;
        if answer.as_ref().is_ok_and(|a| !a.vote_granted && a.last_log_id > rpc.last_log_id) {
            self.heard.longer_log();
        }
        answer
    }
}

/// Handles incoming Raft RPCs.
#[derive(Clone)]
pub struct RaftPort(pub(crate) Raft, pub(crate) ElectionSignals, pub(crate) VoteGuard);

impl RaftPort {
    fn follows(&self, leader: &Vote) -> io::Result<()> {
        if self.2.follows(leader.leader_id.term) {
            return Ok(());
        }
        Err(io::Error::other("this node has already acknowledged a later term"))
    }

    /// Handles a peer's call. Rejections by Raft itself are encoded in the response.
    ///
    /// # Errors
    /// Fails if the call is malformed or this node abstains.
    #[boxed]
    pub async fn handle(&self, call: Call, body: Bytes) -> io::Result<Bytes> {
        if matches!(call, Call::Vote | Call::Elect) && self.2.holds() {
            return Err(io::Error::other(
                "this node cannot vote until it has verified that its disk is up to date",
            ));
        }
        match call {
            Call::Append => {
                let rpc = codec::decode_append(body)?;
                self.follows(&rpc.vote)?;
                self.heard(&rpc.vote);
                codec::encode(&self.0.append_entries(rpc).await)
            }
            Call::Vote => codec::encode(&self.0.vote(codec::decode(&body)?).await),
            Call::Snapshot => {
                let rpc = codec::decode_snapshot(body)?;
                self.follows(&rpc.vote)?;
                self.heard(&rpc.vote);
                codec::encode(&self.0.install_snapshot(rpc).await)
            }
            Call::Elect => {
                self.0.trigger().elect().await.map(|()| Bytes::new()).map_err(io::Error::other)
            }
        }
    }

    /// Records contact from a leader unless its term is stale.
    fn heard(&self, vote: &Vote) {
        if *vote >= self.0.server_metrics().borrow().vote {
            self.1.leader();
        }
    }
}
