//! A deletion that an area has planned, and that the `Delete` RPC performs.

use lakewright_api::admin as pb;
use lakewright_catalog::command::Deletion;

/// A planned deletion.
pub(crate) struct DeletionPlan {
    /// The deletions, one per catalog command.
    pub what: Vec<Deletion>,
    /// The description returned to the caller.
    pub response: pb::DeleteResponse,
}
