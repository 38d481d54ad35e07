//! Raft RPCs between nodes.

pub mod codec;
pub mod network;
pub(crate) mod older;
pub mod port;
mod snapshot;
