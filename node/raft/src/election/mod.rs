//! Elections and vote suspension.

pub mod lead;
pub(crate) mod leadership;
pub mod vote_guard;
