//! Sends a follower's commands to the leader. Those that wait while earlier calls are in progress
//! travel in one call and enter the leader's group commit together. Each has its own outcome.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::{join, join_all};
use lakewright_api::cluster::{self as pb, propose_answer};
use lakewright_catalog::decode_command;
use lakewright_proto::{Error, ErrorCode};
use lakewright_raft::{Proposed, RaftMetaLog};
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, oneshot};

use super::peers::{SharedPeers, error_chain};

/// The calls in progress from which further commands wait. The leader writes as many entries at once.
const MAX_CALLS: usize = 2;
/// The longest such wait, so that calls to a lost leader do not delay those to the next.
const MAX_WAIT: Duration = Duration::from_millis(50);
/// Maximum number of commands per call.
const CALL_COMMANDS: usize = 512;
/// Maximum command bytes per call. A larger command gets its own call.
const CALL_BYTES: usize = 256 << 10;
/// Timeout for a call, after which the outcomes are unknown.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(35);

/// A command that has not been sent yet.
struct Waiting {
    address: String,
    command: Bytes,
    reply: oneshot::Sender<Proposed>,
}

/// The commands that this node forwards.
pub struct Forwarder {
    peers: SharedPeers,
    waiting: Mutex<VecDeque<Waiting>>,
    calls: Semaphore,
    /// A call carries other callers' commands, so it must not share the priority or end of one.
    runtime: Handle,
}

impl Forwarder {
    /// Creates a forwarder that makes its calls on the current runtime.
    pub fn new(peers: SharedPeers) -> Arc<Self> {
        let calls = Semaphore::new(MAX_CALLS);
        let runtime = Handle::current();
        Arc::new(Self { peers, waiting: Mutex::default(), calls, runtime })
    }

    /// Proposes a command to the node at `address`.
    pub async fn propose(self: &Arc<Self>, address: &str, command: Vec<u8>) -> Proposed {
        let (reply, outcome) = oneshot::channel();
        let proposal = Waiting { address: address.to_owned(), command: command.into(), reply };
        self.waiting.lock().push_back(proposal);
        // Each task sends at least one command if any is waiting, so none is left behind.
        self.runtime.spawn(Arc::clone(self).send_waiting());
        outcome.await.unwrap_or_else(|_| lost(address, "this node is shutting down"))
    }

    async fn send_waiting(self: Arc<Self>) {
        let _turn = tokio::time::timeout(MAX_WAIT, self.calls.acquire()).await;
        let batch = next_batch(&mut self.waiting.lock());
        self.send(batch).await;
    }

    /// Makes one call and passes on its outcomes.
    async fn send(&self, batch: Vec<Waiting>) {
        let Some((first, others)) = batch.split_first() else { return };
        let request = pb::ProposeRequest {
            command: first.command.clone(),
            others: others.iter().map(|waiting| waiting.command.clone()).collect(),
        };
        let outcomes = match self.call(&first.address, request).await {
            Ok(answer) => std::iter::once(&answer)
                .chain(&answer.others)
                .map(|answer| decode_answer(&first.address, answer))
                .collect(),
            Err(failure) => vec![failure; batch.len()],
        };
        for (outcome, waiting) in outcomes.into_iter().zip(batch) {
            // The caller may have stopped waiting.
            drop(waiting.reply.send(outcome));
        }
    }

    async fn call(
        &self,
        address: &str,
        request: pb::ProposeRequest,
    ) -> Result<pb::ProposeAnswer, Proposed> {
        let mut client = self.peers.to(address).map_err(Proposed::NotDone)?;
        let within = RESPONSE_TIMEOUT.as_secs();
        match tokio::time::timeout(RESPONSE_TIMEOUT, client.propose(request)).await {
            Ok(Ok(answer)) => Ok(answer.into_inner()),
            Ok(Err(status)) => Err(lost(address, &error_chain(&status))),
            Err(_) => Err(lost(address, &format!("timed out after {within} s"))),
        }
    }
}

/// Takes the first command, and those after it that fit in its call.
fn next_batch(waiting: &mut VecDeque<Waiting>) -> Vec<Waiting> {
    let Some(first) = waiting.front() else { return Vec::new() };
    let mut bytes = 0;
    let fitting = waiting.iter().take(CALL_COMMANDS).take_while(|next| {
        bytes += next.command.len();
        bytes <= CALL_BYTES && next.address == first.address
    });
    let count = fitting.count().max(1);
    waiting.drain(..count).collect()
}

fn lost(address: &str, why: &str) -> Proposed {
    let message = format!(
        "the response to a catalog command sent to the leader at {address} was lost: {why}"
    );
    Proposed::Unknown(Error::new(ErrorCode::UnknownOutcome, message))
}

fn decode_answer(address: &str, answer: &pb::ProposeAnswer) -> Proposed {
    let error = || {
        rmp_serde::from_slice(&answer.error)
            .unwrap_or_else(|_| Error::new(ErrorCode::Internal, "cannot decode the leader's error"))
    };
    match answer.outcome() {
        propose_answer::Outcome::Done => {
            Proposed::Done { reply: answer.reply.to_vec(), index: answer.index }
        }
        propose_answer::Outcome::NotDone => Proposed::NotDone(error()),
        propose_answer::Outcome::NotLeader => Proposed::NotLeader,
        propose_answer::Outcome::Unknown => Proposed::Unknown(error()),
        propose_answer::Outcome::Unspecified => lost(address, "no outcome was specified"),
    }
}

/// Proposes the commands of another node's call to the local log, all at once.
pub(super) async fn serve(log: &RaftMetaLog, request: pb::ProposeRequest) -> pb::ProposeAnswer {
    let others = join_all(request.others.into_iter().map(|command| serve_one(log, command)));
    let (first, others) = join(serve_one(log, request.command), others).await;
    pb::ProposeAnswer { others, ..first }
}

async fn serve_one(log: &RaftMetaLog, command: Bytes) -> pb::ProposeAnswer {
    let proposed = match decode_command(&command).map(drop) {
        Ok(()) => log.propose_local(command.to_vec()).await,
        Err(e) => Proposed::NotDone(e.into()),
    };
    let answer = |outcome: propose_answer::Outcome, error: Option<Error>| pb::ProposeAnswer {
        outcome: outcome as i32,
        error: error.and_then(|e| rmp_serde::to_vec_named(&e).ok()).unwrap_or_default().into(),
        ..Default::default()
    };
    match proposed {
        Proposed::Done { reply, index } => {
            let done = answer(propose_answer::Outcome::Done, None);
            pb::ProposeAnswer { reply: reply.into(), index, ..done }
        }
        Proposed::NotLeader => answer(propose_answer::Outcome::NotLeader, None),
        Proposed::NotDone(e) => answer(propose_answer::Outcome::NotDone, Some(e)),
        Proposed::Unknown(e) => answer(propose_answer::Outcome::Unknown, Some(e)),
    }
}

#[cfg(test)]
mod tests {
    //! Tests the limits of a call.

    use super::*;

    #[test]
    fn a_call_has_one_leader_and_a_bounded_size() {
        let small = std::iter::repeat_n(("a", 1), CALL_COMMANDS + 2);
        let commands = small.chain([("a", CALL_BYTES + 1), ("a", 1), ("b", 1), ("b", 1)]);
        let mut waiting = VecDeque::from_iter(commands.map(|(address, size)| Waiting {
            address: address.into(),
            command: vec![0; size].into(),
            reply: oneshot::channel().0,
        }));
        let sizes = [(); 6].map(|()| next_batch(&mut waiting).len());
        assert_eq!(sizes, [CALL_COMMANDS, 2, 1, 1, 2, 0]);
    }
}
