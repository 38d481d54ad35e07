//! An in-process Raft network for tests.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::{HashMap, HashSet};
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use bytes::Bytes;
use openraft::raft::VoteRequest;
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::memory_state::MemoryState;
use crate::rpc::codec::{self, Call};
use crate::rpc::transport::{RaftTransport, TransportError};
use crate::types::TypeConfig;
use crate::{RaftNode, RaftOptions, RaftPort, RaftRuntime};

/// Routes calls to nodes and injects faults.
#[derive(Default)]
pub(crate) struct TestNetwork {
    ports: Mutex<HashMap<u64, RaftPort>>,
    /// An optional limit on snapshot chunks, after which every call fails.
    pieces: Mutex<Option<usize>>,
    /// Notified when the chunk limit is reached.
    pub(crate) cut: Notify,
    /// Unreachable nodes.
    disconnected: Mutex<HashSet<u64>>,
    /// Whether pre-vote requests are dropped.
    no_votes: Mutex<bool>,
    /// The candidate and time of each election attempt.
    tries: Mutex<Vec<(u64, Instant)>>,
    /// Notified on each election attempt.
    pub(crate) tried: Notify,
}

impl TestNetwork {
    pub(crate) fn connect(&self, node: u64, port: RaftPort) {
        self.ports.lock().insert(node, port);
    }

    pub(crate) fn limit_pieces(&self, pieces: Option<usize>) {
        *self.pieces.lock() = pieces;
    }

    /// Blocks or unblocks calls to a node.
    pub(crate) fn cut_off(&self, node: u64, is_disconnected: bool) {
        self.disconnected.lock().retain(|id| *id != node);
        self.disconnected.lock().extend(is_disconnected.then_some(node));
    }

    /// Drops all further pre-vote requests, so that no election starts.
    pub(crate) fn lose_votes(&self) {
        *self.no_votes.lock() = true;
    }

    /// Returns the intervals between a node's election attempts.
    pub(crate) fn waits(&self, node: u64) -> Vec<Duration> {
        let tries: Vec<Instant> =
            self.tries.lock().iter().filter(|(id, ..)| *id == node).map(|(.., at)| *at).collect();
        tries.windows(2).map(|pair| pair[1] - pair[0]).collect()
    }

    fn record_vote_request(&self, body: &Bytes) -> bool {
        let vote = codec::decode::<VoteRequest<TypeConfig>>(body).unwrap().vote.leader_id;
        let mut tries = self.tries.lock();
        // Attempts repeat the term, but they are at least a second apart.
        let is_recent = |at: &Instant| at.elapsed() < Duration::from_millis(500);
        if !tries.iter().any(|(id, at)| *id == vote.node_id && is_recent(at)) {
            tries.push((vote.node_id, Instant::now()));
            self.tried.notify_one();
        }
        !*self.no_votes.lock()
    }

    fn passes(&self, node: u64, call: Call, body: &Bytes) -> bool {
        if self.disconnected.lock().contains(&node)
            || (call == Call::PreVote && !self.record_vote_request(body))
        {
            return false;
        }
        let mut pieces = self.pieces.lock();
        let Some(left) = pieces.as_mut() else { return true };
        if *left > 0 && call == Call::Snapshot {
            *left -= 1;
            return true;
        }
        if *left == 0 {
            self.cut.notify_one();
        }
        *left > 0
    }
}

#[async_trait]
impl RaftTransport for TestNetwork {
    async fn call(
        &self,
        node: u64,
        _: &str,
        call: Call,
        body: Bytes,
    ) -> Result<Bytes, TransportError> {
        let failed = |why: String| TransportError::Failed { node, why };
        let port = self.ports.lock().get(&node).cloned().filter(|_| self.passes(node, call, &body));
        let port = port.ok_or_else(|| failed("it is not there".into()))?;
        port.handle(call, body).await.map_err(|e| failed(e.to_string()))
    }
}

/// Starts `count` voters with the first as the leader.
pub(crate) async fn voters(dir: &Path, wires: &Arc<TestNetwork>, count: u64) -> Vec<RaftRuntime> {
    let mut nodes = Vec::new();
    for id in 1..=count {
        let transport = Arc::clone(wires) as Arc<dyn RaftTransport>;
        let node = RaftRuntime::open(
            &dir.join(id.to_string()),
            id,
            MemoryState::shared(),
            RaftOptions::default(),
            transport,
        )
        .await
        .unwrap();
        wires.connect(id, node.port());
        nodes.push(node);
    }
    nodes[0].found(RaftNode::default()).await.unwrap();
    nodes[0].ready(Duration::from_secs(10)).await.unwrap();
    for id in 2..=count {
        nodes[0].members().admit(id, RaftNode::default()).await.unwrap();
    }
    nodes[0].members().set_voters((1..=count).collect()).await.unwrap();
    nodes
}
