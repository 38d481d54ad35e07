//! Registers this node in the catalog.

use std::net::SocketAddr;

use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Nodes;
use lakewright_catalog::records::{NodeRecord, NodeState};
use lakewright_catalog::{Read as _, levels};
use lakewright_proto::{Error, NodeId, boxed};

use super::RunningNode;
use crate::cluster::{links, startup_retry};

/// Updates this node's record if it has changed.
///
/// # Errors
/// Returns `Conflict` if the node was removed or its ID belongs to another node.
#[boxed(?Send)]
pub async fn register(
    parts: &RunningNode,
    admin: SocketAddr,
    flight: SocketAddr,
) -> Result<(), Error> {
    let config = &parts.config;
    let links = &parts.links;
    let id = NodeId(config.node.id);
    let registered = parts.services.catalog.view().get::<Nodes>(&id).map_err(Error::from)?;
    let node = NodeRecord {
        id,
        instance: links.instance.clone(),
        name: config.node_name(),
        cluster_address: links.address.clone(),
        admin_address: links::advertised(config, admin),
        flight_address: links::advertised(config, flight),
        zone: config.node.zone.clone().unwrap_or_default(),
        labels: config.node.labels.clone(),
        version: lakewright_proto::version!().to_owned(),
        level: levels::level(),
        state: registered.as_ref().map_or(NodeState::Active, |k| k.state),
        since: registered.as_ref().map_or(0, |k| k.since),
        joined_at: registered.as_ref().map_or(0, |k| k.joined_at),
        was_draining: false,
    };
    if registered.as_ref().is_some_and(|k| k.state == NodeState::Left) {
        // A removed node runs only until it is no longer needed as a voter.
        return Ok(());
    }
    let is_news = registered.as_ref() != Some(&node) || node.state != NodeState::Active;
    if is_news {
        let put = || async {
            Ok(parts.services.catalog.propose("node", Command::PutNode(node.clone())).await?)
        };
        startup_retry::wait_for(&parts.raft, "its cluster", put).await?;
    }
    Ok(())
}
