//! Decides when background work runs and when it is tried again.
//!
//! `tests/paused_time` compiles this module alone, so it must not import the rest of the crate.

mod backoff;
pub mod schedule;
pub mod supervise;

pub use backoff::Backoff;
