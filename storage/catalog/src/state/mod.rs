//! The state on disk: one ordered map, its transactions, views, copies and checksums.
//!
//! A **view** reads the state at one catalog version. A **transaction** here is the set of writes
//! of one log entry, not a transaction on a table. **Logical** pairs are the keys and values that
//! readers see. The **physical** pairs in sled differ where a large value is split or commits are
//! packed.

pub(crate) mod archive;
pub(crate) mod checksum;
mod compact;
pub mod copy;
mod database;
pub(crate) mod digests;
pub(crate) mod hold;
pub mod journal;
mod logical;
pub(crate) mod open;
pub(crate) mod packed_commits;
pub(crate) mod pairs;
pub(crate) mod read_cache;
pub(crate) mod store;
pub(crate) mod tenant_changes;
pub(crate) mod transaction;
pub(crate) mod view;
