//! The node's interface to Raft: proposals, linearizable reads and membership.

use async_trait::async_trait;
use lakewright_proto::Error;

use super::types::RaftNode;

/// The outcome of a proposed command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Applied, with the state machine's reply.
    Done(Vec<u8>),
    /// Certainly not applied and never will be.
    NotDone(Error),
    /// Possibly applied. Retry the same command, which returns its original result, or read the
    /// state.
    Unknown(Error),
}

/// The outcome of proposing a command to one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Proposed {
    /// Applied.
    Done {
        /// The reply.
        reply: Vec<u8>,
        /// The position.
        index: u64,
    },
    /// The node is not the leader, or lost leadership during replication. The outcome is unknown
    /// until a retry on the leader returns, because a later leader may still commit the entry.
    NotLeader,
    /// Certainly not applied and never will be.
    NotDone(Error),
    /// Possibly applied, but the response was lost.
    Unknown(Error),
}

/// An entry in the committed membership.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// Its id.
    pub id: u64,
    /// Its addresses.
    pub node: RaftNode,
    /// Whether it votes.
    pub voter: bool,
    /// Whether this node considers it the leader.
    pub leader: bool,
}

/// The replicated log of catalog commands.
#[async_trait]
pub trait MetaLog: Send + Sync + 'static {
    /// Appends an encoded command and waits until it is durable and applied. Waits if the queue is
    /// full. Dropping the future leaves the outcome unknown.
    async fn propose(&self, command: Vec<u8>) -> Outcome;

    /// Waits until all commands acknowledged before this call are applied locally.
    ///
    /// # Errors
    /// Returns `Unavailable` if this cannot be confirmed.
    async fn read_index(&self) -> Result<(), Error>;

    /// Returns the members in ID order.
    fn members(&self) -> Vec<Member>;
}
