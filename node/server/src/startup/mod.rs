//! The startup sequence: keys, catalog, Raft, cluster, store, actors and listeners. Each step
//! depends on the previous ones, and clients are served only after the last.

mod crashes;
pub mod first_start;
pub mod lake;
pub mod loops;
pub mod register;
pub mod site;
mod upgrade;

use std::net::SocketAddr;
use std::sync::Arc;

use lakewright_actors::runtime::workers::{Lanes, Workers};
use lakewright_actors::services::Services;
use lakewright_actors::supervision::root::RootHandle;
use lakewright_catalog::CatalogStore;
use lakewright_flight::exchange::FlightHandover;
use lakewright_proto::{Error, NodeId, boxed};
use lakewright_raft::{RaftOptions, RaftRuntime};
use lakewright_storage::shares::Shares;

use crate::backup::unfinished::refuse_half_restored;
use crate::cluster::folders::ClusterFolders;
use crate::cluster::links::{self, Links};
use crate::cluster::membership::{automatic, join, resync};
use crate::cluster::peers::ExchangeChannels;
use crate::cluster::server;
use crate::cluster::startup_retry::wait_for;
use crate::config::Config;
use crate::options::{raft_options, services};
use crate::platform::lock::lock;
use crate::platform::{private, startup_error};
use crate::secrets::{KeyRing, load_key_ring};

/// A started node that is not yet serving clients.
pub struct RunningNode {
    /// The configuration.
    pub config: Config,
    /// Services shared by the actors.
    pub services: Arc<Services>,
    /// The root actor.
    pub root: RootHandle,
    /// The cluster keys.
    pub keys: Arc<KeyRing>,
    /// Raft.
    pub raft: RaftRuntime,
    /// Handles to the cluster.
    pub links: Links,
    /// The catalog's state.
    pub state: Arc<CatalogStore>,
    /// The exclusive lock on the data directory.
    _lock: std::fs::File,
}

/// Starts the node. `flight` is its Flight SQL address, and `threads` runs background work.
#[boxed(?Send)]
pub async fn start(
    mut config: Config,
    flight: SocketAddr,
    threads: Lanes,
) -> Result<RunningNode, Error> {
    let data = &config.node.data_dir.clone();
    private::create_data_dir(data)?;
    let lock = lock(data)?;
    refuse_half_restored(data)?;
    let catalog_dir = data.join("catalog");
    let renews = resync::begin(&config)?;
    let first_start = !renews && !catalog_dir.exists();
    let listener = server::bind(config.cluster.listen).await?;
    let bound = listener.local_addr().map_err(|e| startup_error("reading cluster.listen", e))?;
    let address = links::advertised(&config, bound);
    Box::pin(automatic::prepare(&mut config, &address, first_start)).await?;
    let joins = first_start && !config.cluster.join.is_empty();
    if first_start && !joins {
        lake::refuse_taken(&config).await?;
    }
    if joins {
        join::fetch_key(&config, &join::instance(data)?).await?;
    }
    let keys = Arc::new(load_key_ring(&config, first_start && !joins)?);
    if joins {
        Box::pin(links::refuse_copy(&config, &keys)).await?;
    }

    let (state, trusted) =
        CatalogStore::open(&catalog_dir, config.caches().catalog_state.0).map_err(Error::from)?;
    let state = Arc::new(state);
    // Never drop the store. sled would sync on drop, and panic or hang on a failed disk.
    std::mem::forget(Arc::clone(&state));
    if let Some(cluster) = state.view().cluster().map_err(Error::from)? {
        // The local catalog may be stale, so only warn. Peers reject a wrong key.
        if let Err(e) = keys.check(&cluster.key_fingerprint) {
            tracing::warn!(error = %e, "the cluster may reject this node");
        }
    }
    let options = RaftOptions { abstains: !first_start, ..raft_options(&config, trusted) };
    let (raft, catalog, links) =
        links::open(&config, &state, options, &keys, listener, flight, renews).await?;
    crate::cluster::clock::start(config.node.id, &catalog, &links).await?;
    upgrade::await_members(NodeId(config.node.id), &raft, &catalog).await?;
    let cluster = first_start::cluster(&config, &catalog, &keys).await?;
    links.incarnation.set(cluster.incarnation)?;

    let store = lake::open(&config, &raft, &cluster, first_start).await?;
    let settle = || Box::pin(site::settle(&config, &raft, &links, &catalog, &store));
    wait_for(&raft, "its store", settle).await?;
    links.store.set_proven();

    // This must run before any table verification starts.
    lakewright_actors::reprocess::verify::clear_left_behind(&store, NodeId(config.node.id)).await;

    let work = Workers::new(Some(threads), Shares::of_machine(config.node.pause_busy_tenants));
    let channels =
        Arc::new(ExchangeChannels { peers: Arc::clone(&links.peers), log: links.here.clone() });
    let remote_handover = Arc::new(FlightHandover::new(channels, work.clone()));
    let folders = ClusterFolders { peers: Arc::clone(&links.peers), here: links.here.clone() };
    let services = Services {
        folder_peers: Some(Arc::new(folders)),
        remote_handover,
        work,
        ..services(&config, &keys, cluster, catalog, store)
    };
    let services = Arc::new(services);
    links.exchange.open(Arc::clone(&services));
    wait_for(&raft, "its cluster", || {
        lakewright_actors::reprocess::replay::end_interrupted(&services, services.node)
    })
    .await?;
    wait_for(&raft, "its cluster", || lakewright_actors::transaction::fail_interrupted(&services))
        .await?;
    wait_for(&raft, "its cluster", || crashes::report(data, &services.catalog)).await?;
    let root = RootHandle::start(Arc::clone(&services))
        .await
        .map_err(|e| startup_error("starting the actors", e))?;
    loops::start(&config, &services)?;
    if config.has_join_secret() {
        let members = links.members.clone();
        let after = config.cluster.remove_dead_after;
        loops::spawn_loop(&services, "members", move |services| {
            automatic::maintain(services, members.clone(), after)
        });
    }
    let watched = (Arc::clone(&services), links.clone());
    tokio::spawn(lakewright_actors::runtime::supervise::supervise("clock", move || {
        crate::cluster::clock::watch(Arc::clone(&watched.0), watched.1.clone())
    }));
    Ok(RunningNode { config, services, root, keys, raft, links, state, _lock: lock })
}
