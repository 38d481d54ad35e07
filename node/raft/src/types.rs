//! The openraft type configuration and payload types.

use serde::{Deserialize, Serialize};

openraft::declare_raft_types!(
    /// The types that openraft is instantiated with.
    pub TypeConfig:
        D = Proposal,
        R = ProposalReply,
        NodeId = u64,
        Node = RaftNode,
        SnapshotData = tokio::fs::File,
);

/// One Raft entry's commands: the unit of replication, fsync and apply (group commit).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal {
    /// Encoded commands, in the order in which they are applied.
    pub commands: Vec<Vec<u8>>,
    /// The proposer's time in microseconds since the Unix epoch, which drives catalog time.
    pub proposed_at_us: i64,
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

/// The handle of the running protocol.
pub type Raft = openraft::Raft<TypeConfig>;
/// A log position: leader and index.
pub type LogId = openraft::LogId<u64>;
/// A vote.
pub type Vote = openraft::Vote<u64>;
/// A log entry.
pub type Entry = openraft::Entry<TypeConfig>;
/// An entry's payload.
pub type EntryPayload = openraft::EntryPayload<TypeConfig>;
/// Voters and learners.
pub type Membership = openraft::Membership<u64, RaftNode>;
/// A membership and the entry that set it.
pub type StoredMembership = openraft::StoredMembership<u64, RaftNode>;
/// A snapshot's position and membership.
pub type SnapshotMeta = openraft::SnapshotMeta<u64, RaftNode>;
/// A storage error returned to openraft.
pub type RaftStorageError = openraft::StorageError<u64>;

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
        let (vote, last) = ((self.term, self.voted_for), (self.last_term, self.last_index));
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
