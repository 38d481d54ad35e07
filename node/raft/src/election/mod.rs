//! Elections, leadership transfer and vote suspension.

pub mod handover;
pub mod lead;
pub(crate) mod leadership;
pub mod vote_guard;
