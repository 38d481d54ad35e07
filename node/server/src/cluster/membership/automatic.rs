//! Membership for nodes that share `cluster.join_secret`. The lake assigns their IDs and lists
//! their addresses, so that identical machines form a cluster and replace each other.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::TryStreamExt as _;
use lakewright_actors::services::Services;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::{NodeRecord, NodeState};
use lakewright_proto::{Error, ErrorCode, NodeId};
use lakewright_raft::Members;
use lakewright_storage::object::{ClusterMarker, Store};
use lakewright_storage::paths;

use super::join;
use crate::config::Config;
use crate::options::store_config;
use crate::platform::log_throttle::LogThrottle;
use crate::platform::startup_error;
use crate::secrets::write_private;
use crate::tls::peers::ca;

/// The node that creates the cluster.
const FIRST: u64 = 1;
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
const LOG_INTERVAL: Duration = Duration::from_secs(30);

/// Completes `config` with this node's ID, certificate and members to join. `address` is the
/// node's own, and `is_empty` means that it has no catalog.
///
/// # Errors
/// Fails on a lake or disk error.
pub async fn prepare(config: &mut Config, address: &str, is_empty: bool) -> Result<(), Error> {
    let Some(seed) = config.join_key("certificate authority") else { return Ok(()) };
    let data = config.node.data_dir.clone();
    if is_empty || join::is_unfinished(&data) {
        let store = Store::open(&store_config(config)).await?;
        let instance = join::instance(&data)?;
        // A supplied certificate names the node.
        let needs_id = is_empty && config.cluster.cert.is_none() && !config.node_id_file().exists();
        let founds = config.node.id == FIRST
            && config.cluster.join.is_empty()
            && ClusterMarker::read(&store).await?.is_none()
            && claim(&store, FIRST, &instance).await?;
        if !founds {
            if config.cluster.join.is_empty() {
                config.cluster.join = wait_for_members(&store, address).await?;
            }
            join::set_mark(&data)?;
        }
        if needs_id {
            config.node.id = if founds { FIRST } else { claim_next(&store, &instance).await? };
            write_private(&config.node_id_file(), config.node.id.to_string().as_bytes())
                .map_err(|e| startup_error("saving the node ID", e))?;
            tracing::info!(node = config.node.id, "assigned a node ID");
        }
    }
    if config.issues_certificate() {
        let files = ca::issue_from_seed(&seed, &data.join("auto-tls"), config.node.id)?;
        let cluster = &mut config.cluster;
        cluster.cert = Some(files.cert);
        cluster.key = Some(files.key);
        cluster.ca = Some(files.ca);
    }
    Ok(())
}

/// Reserves an ID by creating its witness record, which every member has and nothing deletes.
async fn claim(store: &Store, id: u64, instance: &str) -> Result<bool, Error> {
    let key = paths::node_witness(NodeId(id));
    store.put_if_absent(&key, instance.to_owned().into()).await?;
    // An interrupted start may have created it.
    Ok(store.get(&key).await? == instance.as_bytes())
}

async fn claim_next(store: &Store, instance: &str) -> Result<u64, Error> {
    let objects: Vec<_> = store.list(paths::NODES_ROOT).try_collect().await?;
    let mut id = 1 + objects
        .iter()
        .filter_map(|object| object.location.filename()?.strip_suffix(".json")?.parse().ok())
        .fold(FIRST, u64::max);
    while !claim(store, id, instance).await? {
        id += 1;
    }
    Ok(id)
}

async fn wait_for_members(store: &Store, local_address: &str) -> Result<Vec<String>, Error> {
    let seldom = LogThrottle::new(LOG_INTERVAL);
    loop {
        let mut addresses: Vec<String> = match store.get(paths::NODE_ADDRESSES).await {
            Ok(text) => String::from_utf8_lossy(&text).lines().map(str::to_owned).collect(),
            Err(e) if e.code() == ErrorCode::NotFound => Vec::new(),
            Err(e) => return Err(e.into()),
        };
        // A replacement can have its predecessor's address.
        addresses.retain(|address| address != local_address);
        if !addresses.is_empty() {
            return Ok(addresses);
        }
        if seldom.is_due("") {
            let remedy = match ClusterMarker::read(store).await? {
                Some(_) => "if all disks are lost, run `lakewright backup restore`".to_owned(),
                None => format!(
                    "if node 1 was lost before it created the cluster, delete {} and restart",
                    store.location(&paths::node_witness(NodeId(FIRST)))
                ),
            };
            tracing::warn!("waiting for a leader that has cluster.join_secret; {remedy}");
        }
        tokio::time::sleep(CHECK_INTERVAL).await;
    }
}

/// While this node leads, keeps the addresses in the lake current and removes dead nodes.
pub async fn maintain(services: Arc<Services>, members: Members, after: Duration) {
    let mut published = String::new();
    let seldom = LogThrottle::new(LOG_INTERVAL);
    let mut dead_since = HashMap::new();
    loop {
        tokio::select! {
            () = services.stop_fetching.cancelled() => return,
            () = tokio::time::sleep(CHECK_INTERVAL) => {}
        }
        if !members.leads() {
            dead_since.clear();
            published.clear();
            continue;
        }
        let removed = remove_due(&services, &members, after, &mut dead_since).await;
        match publish(&services, &mut published).await.and(removed) {
            Err(e) if seldom.is_due("") => {
                tracing::warn!(error = %e, "failed to update the members")
            }
            _ => {}
        }
    }
}

async fn publish(services: &Services, published: &mut String) -> Result<(), Error> {
    let mut nodes = services.catalog.view().members()?;
    nodes.retain(|node| node.state != NodeState::Dead);
    let text: String = nodes.into_iter().map(|node| node.cluster_address + "\n").collect();
    if text != *published {
        services.store.put(paths::NODE_ADDRESSES, text.clone().into()).await?;
        *published = text;
    }
    Ok(())
}

/// Removes dead nodes that were replaced, or that this leader has seen dead for a nonzero `after`.
async fn remove_due(
    services: &Services,
    members: &Members,
    after: Duration,
    dead_since: &mut HashMap<NodeId, Instant>,
) -> Result<(), Error> {
    let nodes = services.catalog.view().members()?;
    let dead: Vec<&NodeRecord> = nodes.iter().filter(|n| n.state == NodeState::Dead).collect();
    dead_since.retain(|id, _| dead.iter().any(|node| node.id == *id));
    for node in dead {
        let elapsed = dead_since.entry(node.id).or_insert_with(Instant::now).elapsed();
        let is_expired = !after.is_zero() && elapsed >= after;
        let is_replaced = nodes.iter().any(|other| {
            other.state == NodeState::Active
                && other.id.0 > node.id.0
                && (&other.name, &other.cluster_address) == (&node.name, &node.cluster_address)
        });
        // A voter stays until it has lost its vote.
        if (is_expired || is_replaced) && !members.votes(node.id.0) {
            tracing::warn!(node = node.id.0, is_replaced, "removing a dead node");
            let command = Command::SetNodeState { node: node.id, state: NodeState::Left };
            services.catalog.propose("leader", command).await?;
        }
    }
    Ok(())
}
