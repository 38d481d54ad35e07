//! Raft: the catalog's replicated write-ahead log.
//!
//! openraft and `raft-log` are confined to this crate. The rest of the node uses [`MetaLog`]
//! and [`RaftRuntime`]. Networking is external: a [`RaftTransport`] sends calls and a [`RaftPort`]
//! handles them.
//!
//! # Command path
//! The [`proposer`] batches queued commands into one entry. The [`log_store`] appends and fsyncs
//! it, Raft commits it, and [`machine`] applies it to the [`ReplicatedState`], producing one reply
//! per command. Acknowledged commands are therefore durable even if the state is not.
//!
//! # Files
//! `log/` holds the log, bound to the node ID. `snapshots/` holds the last two verified snapshots;
//! corrupt ones are renamed to `*.damaged`. The log is purged only up to the older snapshot, so
//! losing one loses no data.
//!
//! # Releases
//! Nodes of different releases form one cluster during an upgrade, so [`rpc::codec`] and [`codec`]
//! fix the bytes of calls and files.
//!
//! # Invariants
//! - Entries and votes are fsynced before they are acknowledged. A failed flush stops the node.
//! - A torn tail is truncated, but corrupt acknowledged entries are an error ([`log_store`]).
//! - A snapshot is used only after it is fsynced, verified and renamed.
//! - Raft starts only if there is no gap between the state and the log ([`startup`]).
//! - The state stores each entry's position with its effects and takes the time from the entry.

pub mod codec;
pub mod election;
pub mod handover;
pub mod log_store;
pub mod machine;
pub mod members;
pub mod meta_log;
pub mod proposer;
pub mod rescue;
pub mod rpc;
pub mod runtime;
pub mod snapshot;
pub mod startup;
pub mod state;
pub mod status;
pub mod testing;
pub mod types;

#[cfg(test)]
mod tests;

pub use election::vote_guard::{HardStateReader, VoteGuard};
pub use log_store::{LogOptions, LogStore};
pub use members::Members;
pub use meta_log::{Member, MetaLog, Outcome, Proposed};
pub use proposer::RaftMetaLog;
pub use rpc::codec::Call;
pub use rpc::port::RaftPort;
pub use rpc::transport::{RaftTransport, TransportError};
pub use runtime::{RaftOptions, RaftRuntime};
pub use startup::Recovery;
pub use state::{Applied, ApplyMark, ReplicatedState};
pub use status::RaftStatus;
pub use types::{HardState, Proposal, ProposalReply, RaftNode};
