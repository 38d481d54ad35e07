//! Metric RPCs.

mod close;
mod compare;
pub(crate) mod definitions;
mod why;
