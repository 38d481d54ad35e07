//! Logical decoding: the replication slot, a decoded range of the WAL, and one table's changes.

pub mod changes;
pub mod feed;
pub mod lookahead;
pub mod peek;
pub mod slot;
pub mod standbys;
pub mod transcode;
pub mod window;
