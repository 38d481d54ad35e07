//! Raft RPCs between nodes.

pub mod codec;
pub mod network;
mod peer;
pub mod port;
mod snapshot;
pub(crate) mod transport;
