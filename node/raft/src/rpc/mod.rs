//! Raft RPCs between nodes.

pub mod codec;
pub mod network;
pub mod port;
mod snapshot;
