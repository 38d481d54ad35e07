//! The connections to other nodes that exchanges use.

use lakewright_proto::NodeId;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;

/// Provides connections to other nodes.
pub trait PeerChannels: Send + Sync + 'static {
    /// Returns a channel and whether the node is on another machine, or `None` for a non-member.
    fn to(&self, node: NodeId) -> Option<(Channel, bool)>;
    /// Adds this node's cluster credentials.
    fn stamp(&self, metadata: &mut MetadataMap);
}
