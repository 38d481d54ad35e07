//! The openraft type configuration and payload types.

use std::fmt;

use openraft::type_config::alias;
use serde::{Deserialize, Serialize};

openraft::declare_raft_types!(
    /// The types that openraft is instantiated with.
    pub TypeConfig:
        D = Proposal,
        R = ProposalReply,
        NodeId = u64,
        Node = RaftNode,
);

/// One Raft entry's commands: the unit of replication, fsync and apply (group commit).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal {
    /// Encoded commands, in the order in which they are applied.
    pub commands: Vec<Vec<u8>>,
    /// The proposer's time in microseconds since the Unix epoch, which drives catalog time.
    pub proposed_at_us: i64,
}

impl fmt::Display for Proposal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} commands", self.commands.len())
    }
}

/// One reply per command of an entry. Empty for Raft's internal entries.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProposalReply {
    /// Encoded replies, in the order of the commands.
    pub replies: Vec<Vec<u8>>,
}

/// A member's addresses and zone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RaftNode {
    /// Host and port of the internal service.
    pub rpc_addr: String,
    /// Host and port of Flight SQL.
    pub flight_addr: String,
    /// Failure domain, free text, empty if unknown.
    pub zone: String,
}

/// A term and a node.
pub type LeaderId = alias::LeaderIdOf<TypeConfig>;
/// A log position: leader and index.
pub type LogId = alias::LogIdOf<TypeConfig>;
/// A vote.
pub type Vote = alias::VoteOf<TypeConfig>;
/// A log entry.
pub type Entry = alias::EntryOf<TypeConfig>;
/// An entry's payload.
pub type EntryPayload = alias::EntryPayloadOf<TypeConfig>;
/// Voters and learners.
pub type Membership = openraft::Membership<u64, RaftNode>;
/// A membership and the entry that set it.
pub type StoredMembership = alias::StoredMembershipOf<TypeConfig>;
/// A snapshot's position and membership.
pub type SnapshotMeta = alias::SnapshotMetaOf<TypeConfig>;
/// A snapshot's metadata and open file.
pub type Snapshot = alias::SnapshotOf<TypeConfig, tokio::fs::File>;
/// The published state of the running protocol.
pub type Metrics = openraft::RaftMetrics<TypeConfig>;

/// Returns the position `index` in the log of the leader `node` of `term`.
pub fn log_id(term: u64, node: u64, index: u64) -> LogId {
    LogId::new(LeaderId { term, node_id: node }, index)
}

/// [`SnapshotMeta`] as it is stored and sent. openraft would write an empty name, but nodes up to
/// release 1.0 check the name in a file and identify a transfer by the name in its chunks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct NamedSnapshot {
    last_log_id: Option<LogId>,
    last_membership: StoredMembership,
    pub snapshot_id: String,
}

impl NamedSnapshot {
    pub(crate) fn new(meta: SnapshotMeta, snapshot_id: String) -> Self {
        Self { last_log_id: meta.last_log_id, last_membership: meta.last_membership, snapshot_id }
    }
}

impl From<NamedSnapshot> for SnapshotMeta {
    fn from(named: NamedSnapshot) -> Self {
        Self { last_log_id: named.last_log_id, last_membership: named.last_membership }
    }
}

/// The Raft state that a node must not lose: its vote and last log position.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HardState {
    /// The term of its vote.
    pub term: u64,
    /// The candidate it voted for.
    pub voted_for: u64,
    /// The term of the last entry.
    pub last_term: u64,
    /// The index of the last entry.
    pub last_index: u64,
}

impl HardState {
    /// Returns whether the vote or log position is ahead of `other`.
    pub fn exceeds(&self, other: &Self) -> bool {
        let vote = (self.term, self.voted_for);
        let last = (self.last_term, self.last_index);
        vote > (other.term, other.voted_for) || last > (other.last_term, other.last_index)
    }
}

/// The log positions covered by durable, verified snapshots.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Durable {
    /// The newest snapshot's position.
    pub newest: Option<LogId>,
    /// The position covered by every retained snapshot, and so the safe purge limit. `None` until
    /// two snapshots exist or one is installed.
    pub oldest: Option<LogId>,
}
