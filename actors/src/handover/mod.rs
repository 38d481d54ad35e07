//! Passes validated rows from shards to local and remote merges, within a byte budget, and carries
//! the messages of [tasks](crate::tasks).

pub mod buffer;
pub mod call;
pub mod columns;
pub mod credit;
pub mod held;
pub mod remote;
pub mod task_state;
