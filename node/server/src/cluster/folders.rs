//! Carries questions about local folders between nodes.

use std::time::Duration;

use lakewright_actors::runs::folder;
use lakewright_actors::services::FolderPeers;
use lakewright_api::cluster::FolderMessage;
use lakewright_flight::exchange::ExchangeService;
use lakewright_proto::{Error, ErrorCode, NodeId, async_impl};
use lakewright_raft::RaftMetaLog;

use super::peers::{SharedPeers, within};

/// A large folder takes long to list.
const ANSWER_WITHIN: Duration = Duration::from_secs(300);

/// Asks the members of the cluster.
pub(crate) struct ClusterFolders {
    pub(crate) peers: SharedPeers,
    pub(crate) here: RaftMetaLog,
}

#[async_impl]
impl FolderPeers for ClusterFolders {
    async fn ask(&self, node: NodeId, question: Vec<u8>) -> Result<Vec<u8>, Error> {
        let address = self.here.address_of(node.0).ok_or_else(|| {
            Error::new(ErrorCode::Unavailable, format!("node {node} has left the cluster"))
        })?;
        let mut peer = self.peers.to(&address)?;
        let body = question.into();
        let answer = within(ANSWER_WITHIN, peer.folder(FolderMessage { body })).await?;
        Ok(answer.body.to_vec())
    }
}

/// Answers another node.
pub(super) async fn answer(
    exchange: &ExchangeService,
    question: FolderMessage,
) -> Result<FolderMessage, Error> {
    let starting = || Error::new(ErrorCode::Unavailable, "this node is still starting; retry");
    let services = exchange.services().ok_or_else(starting)?;
    Ok(FolderMessage { body: folder::answer(services, &question.body).await?.into() })
}
