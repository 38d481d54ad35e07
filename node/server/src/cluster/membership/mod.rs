//! Cluster membership and node identity checks.
//!
//! - [`join`] admits new nodes.
//! - [`automatic`] assigns IDs and replaces nodes without an operator.
//! - [`incarnation`] fences nodes that predate a restore.
//! - [`witness`] detects disks that were rolled back.
//! - [`duplicates`] detects duplicate node IDs.
//! - [`resync`] resynchronizes a diverged catalog.

pub mod automatic;
pub mod duplicates;
pub mod incarnation;
pub mod join;
pub mod resync;
pub mod witness;
