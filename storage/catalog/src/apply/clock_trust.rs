//! Whether a command may rely on the cluster's clock.

use lakewright_proto::Feature;
use lakewright_storage::error::Result;

use crate::keyspace::{Cluster, Nodes};
use crate::state::transaction::Tx;
use crate::state::view::Read as _;

/// Returns whether the cluster checks its clock. The level is unknown until a node has registered.
pub(super) fn is_checked(tx: &Tx<'_>) -> Result<bool> {
    Ok(!tx.all::<Nodes>()?.is_empty() && tx.supports(Feature::ClockJumps)?)
}

/// Returns whether nothing may be removed for its age.
pub(super) fn is_in_doubt(tx: &Tx<'_>) -> Result<bool> {
    Ok(tx.get::<Cluster>(&String::new())?.is_some_and(|cluster| cluster.doubts_clock()))
}
