//! The transport that carries the bytes of Raft calls to other nodes.

use async_trait::async_trait;
use bytes::Bytes;

use super::codec::Call;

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
    /// Sends a call to `node` and returns the result of its [`crate::RaftPort::handle`].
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
