//! Calls one other member of the Raft group.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use openraft::raft::VoteRequest;
use serde::de::DeserializeOwned;

use super::codec::{self, Call};
use super::transport::{RaftTransport, TransportError};
use crate::election::leadership::ElectionSignals;
use crate::types::TypeConfig;

/// The connection to one peer.
pub(crate) struct Peer {
    pub(super) transport: Arc<dyn RaftTransport>,
    pub(super) signals: ElectionSignals,
    pub(super) id: u64,
    pub(super) address: String,
}

impl Peer {
    /// Sends a call and decodes its answer. openraft leaves timeouts to the network.
    pub(super) async fn call<T: DeserializeOwned>(
        &self,
        call: Call,
        body: io::Result<Bytes>,
        within: Duration,
    ) -> Result<T, TransportError> {
        let failed = |why: String| TransportError::Failed { node: self.id, why };
        let body = body.map_err(|e| failed(e.to_string()))?;
        let answer = self.transport.call(self.id, &self.address, call, body);
        let answer = tokio::time::timeout(within, answer).await;
        let answer = answer.map_err(|_| failed(format!("no answer within {within:?}")))??;
        codec::decode_answer(&answer).map_err(|e| failed(e.to_string()))
    }

    /// Logs an election timeout once for each term.
    pub(super) fn note_campaign(&self, rpc: &VoteRequest<TypeConfig>) {
        if self.signals.campaign(rpc.vote.leader_id.term) && rpc.leadership_transfer_from.is_none()
        {
            tracing::info!("no leader made contact; starting an election");
        }
    }
}
