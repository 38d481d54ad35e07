//! Copies of the state: consistent exports, and snapshots with a checksum.

pub(crate) mod export;
pub(crate) mod snapshot;
