//! The state on disk: one ordered map, its transactions, views, copies and checksums.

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
