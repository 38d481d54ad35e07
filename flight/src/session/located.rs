//! IDs that name the node that has their session or query.

use lakewright_proto::NodeId;
use uuid::Uuid;

/// Returns a new ID that starts with `node`.
pub(crate) fn id_on(node: NodeId) -> Uuid {
    Uuid::from_u64_pair(node.0, Uuid::new_v4().as_u64_pair().1)
}

/// Returns the node of an ID. The random IDs of earlier releases name no member.
pub(crate) fn node_of(id: Uuid) -> NodeId {
    NodeId(id.as_u64_pair().0)
}
