//! Clustering: peer connections, leader routing, membership and leader duties.
//!
//! A **member** is a node in Raft's membership, and a **peer** is another member. **Voters** elect
//! the leader and form the quorum, while **learners** only replicate the log. A **draining** node
//! is giving up its work. A node's **witness** is the record in the lake of its vote and log
//! position.
//!
//! - [`peers`] and [`server`] make and serve calls authenticated by the cluster key.
//! - [`log`] routes commands to the leader. Followers share [`proposals`], and reads [`rounds`].
//! - [`barrier`] makes reads linearizable, and [`fresh`] applies it to the admin API.
//! - [`heartbeat`] reports liveness and load, and [`peer_status`] caches peer status.
//! - [`health`] decides whether this node is ready and whether it may serve.
//! - [`membership`] handles joins, rolled-back disks, cloned machines and diverged catalogs.
//! - [`leader`] detects failures, selects voters, assigns work and checks consistency.
//! - [`quorum`] decides whether a voter can be stopped.
//! - [`clock`] checks the clock against the other nodes, the catalog and the store.
//! - [`query_workers`] sends and receives the stages of distributed queries.
//! - `folders` lets the nodes compare a connector's local folder.
//! - [`forwarding`] carries Flight SQL calls to the node that has their session.
//! - [`links`] connects these at startup, and [`startup_retry`] waits for dependencies.

pub mod barrier;
pub mod catalog_state;
pub mod clock;
mod clock_reading;
pub(crate) mod folders;
pub mod forwarding;
pub mod fresh;
pub mod health;
pub mod heartbeat;
mod heartbeat_tracker;
pub mod leader;
pub mod links;
pub mod log;
pub mod membership;
pub mod peer_status;
pub mod peers;
pub mod proposals;
pub mod query_workers;
pub mod quorum;
pub mod rounds;
pub mod server;
pub mod startup_retry;
#[cfg(test)]
mod tests;
mod tls_files;
mod voting;

use std::time::Duration;

use lakewright_actors::services::Services;
use lakewright_catalog::keyspace::Nodes;
use lakewright_catalog::records::NodeState;
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::{Error, ErrorCode, NodeId, boxed};
use lakewright_raft::MetaLog as _;

/// Maximum heartbeat age of a leadership transfer target.
const MAX_HEARTBEAT_AGE: Duration = Duration::from_millis(1_500);

/// Interval between checks of whether a removed node is still a voter.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Transfers leadership, if held, to a live node so that shutdown does not delay commands.
#[boxed]
pub async fn hand_over(links: &links::Links) {
    let heard = links.beats.all().beats;
    let lives =
        |id: u64| heard.get(&id).is_some_and(|b| !b.leaving && b.at.elapsed() < MAX_HEARTBEAT_AGE);
    if links.here.hand_over(&lives).await {
        tracing::info!(leader = links.here.leader_id(), "leadership transferred");
    }
}

/// Fails if the local catalog marks the node as removed.
fn refuse_removed(catalog: &Catalog, node: NodeId) -> Result<(), Error> {
    let record = catalog.view().get::<Nodes>(&node);
    if !record.is_ok_and(|n| n.is_some_and(|n| n.state == NodeState::Left)) {
        return Ok(());
    }
    let message = format!(
        "node {node} was removed from the cluster; join with an empty data directory and a new \
         node.id"
    );
    Err(Error::new(ErrorCode::Conflict, message))
}

/// Resolves when this node has been removed and is no longer a voter.
#[boxed]
pub async fn removed(services: &Services, links: &links::Links) {
    let mut changed = services.catalog.store().subscribe();
    while refuse_removed(&services.catalog, services.node).is_ok() {
        if changed.changed().await.is_err() {
            return std::future::pending().await;
        }
    }
    // This node may miss the membership change, so also check with the leader.
    while links.members.votes(services.node.0)
        && !matches!(links.log.read_index().await, Err(e) if e.code == ErrorCode::Conflict)
    {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
