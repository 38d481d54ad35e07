//! Passes validated rows from shards to local and remote merges, within a byte budget.

pub mod buffer;
pub mod credit;
pub mod key_buckets;
pub mod remote;
