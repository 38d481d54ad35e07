//! The interface between Raft and the replicated state.

use std::io::{self, Read, Write};

use super::types::Proposal;

/// An entry's position, which must be stored atomically with its effects.
#[derive(Clone, Copy, Debug)]
pub struct ApplyMark<'a> {
    /// The encoded log position: stored as `last_applied`, opaque to the state.
    pub log_id: &'a [u8],
    /// The encoded membership to store, if this entry changes it; opaque to the state.
    pub membership: Option<&'a [u8]>,
    /// The entry's index in the log.
    pub index: u64,
    /// The entry's term.
    pub term: u64,
}

/// The Raft metadata stored in the state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Applied {
    /// The encoded position of the last applied entry; none if nothing was ever applied.
    pub log_id: Option<Vec<u8>>,
    /// The encoded last membership; empty if none was ever applied.
    pub membership: Vec<u8>,
}

/// A state machine driven by Raft. `apply` and `import` are called sequentially in log order, while
/// `export` may run concurrently with `apply`.
pub trait ReplicatedState: Send + Sync + 'static {
    /// Applies an entry, writing its effects, `mark.log_id` and `mark.membership` atomically.
    /// Returns one reply per command, including rejected ones. The write need not be durable
    /// because the log is.
    ///
    /// # Errors
    /// A failed write stops Raft permanently.
    fn apply(&self, mark: &ApplyMark<'_>, proposal: Option<&Proposal>) -> io::Result<Vec<Vec<u8>>>;

    /// Returns the last applied position and membership.
    ///
    /// # Errors
    /// Fails if they cannot be read.
    fn applied(&self) -> io::Result<Applied>;

    /// Exports a consistent view of the state, including its applied position, and returns that
    /// position.
    ///
    /// # Errors
    /// Fails on an I/O error, in which case nothing is purged.
    fn export(&self, writer: &mut dyn Write) -> io::Result<Applied>;

    /// Replaces the state with an export. After a failure or crash, the state must be untrusted at
    /// the next start.
    ///
    /// # Errors
    /// Fails if the stream is invalid or cannot be stored.
    fn import(&self, reader: &mut dyn Read) -> io::Result<()>;
}
