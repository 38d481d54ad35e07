//! Leader duties: failure detection, voter selection, work assignment and consistency checks.
//!
//! - [`reconciler`] runs the control loop.
//! - [`plan`] decides node states and voters.
//! - [`health`] reports cluster health.
//! - [`agreement`] compares catalogs and clocks.

pub mod agreement;
mod damping;
mod dead_nodes;
pub mod health;
mod key_export;
pub mod plan;
pub mod reconciler;
