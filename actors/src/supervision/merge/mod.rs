//! The merge actor, supervised by its tenant. It owns one Silver bucket for an epoch, merges queued
//! Bronze commits in order in a background task, and commits the watermark with the rows. It stops
//! when idle and restarts on demand.
//!
//! A **session** merges consecutive Bronze commits into new files, which stay invisible until they
//! are committed. An **index run** is an immutable part of the key index, and is unrelated to a
//! connector's run.

mod actor;
mod compact;
pub mod context;
pub mod from_bronze;
pub(crate) mod index;
pub mod key_buckets;
mod lookups;
mod message;
mod pause;
pub mod resolved;
mod run;
mod state;

pub use actor::{MergeActor, MergeArgs};
pub use compact::compact_now;
pub use message::{MergeEnd, MergeMsg};
pub use pause::PAUSE_TIMEOUT;

#[cfg(test)]
mod tests;
