//! Cluster membership and node identity checks.
//!
//! - [`join`] admits new nodes.
//! - [`automatic`] assigns IDs and replaces nodes without an operator.
//! - `moved` finds members whose addresses have changed.
//! - [`incarnation`] fences nodes that predate a restore.
//! - [`one_store`] keeps out nodes that use a copy of the lake.
//! - [`witness`] detects disks that were rolled back.
//! - [`duplicates`] detects duplicate node IDs.
//! - [`resync`] resynchronizes a diverged catalog.

pub mod automatic;
pub mod duplicates;
pub mod incarnation;
pub mod join;
pub(crate) mod moved;
pub mod one_store;
pub mod resync;
pub mod witness;
