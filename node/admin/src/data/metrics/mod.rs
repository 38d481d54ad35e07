//! Metric RPCs.

mod close;
mod definitions;
mod why;
