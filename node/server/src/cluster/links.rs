//! Starts Raft and peer networking, then joins the cluster and catches up.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use lakewright_actors::runtime::supervise::supervise;
use lakewright_api::cluster::JoinRequest;
use lakewright_catalog::{Catalog, CatalogStore, levels};
use lakewright_flight::exchange::ExchangeService;
use lakewright_proto::{Error, ErrorCode, NodeId};
use lakewright_raft::{Members, MetaLog, RaftMetaLog, RaftNode, RaftOptions, RaftRuntime};
use lakewright_storage::crash;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

use super::barrier::Barrier;
use super::catalog_state::{CatalogState, RaftProposer};
use super::forwarding::ForwardedEndpoint;
use super::health::Health;
use super::heartbeat_tracker::HeartbeatTracker;
use super::log::ClusterLog;
use super::membership::incarnation::Incarnation;
use super::membership::moved::Locator;
use super::membership::one_store::OwnStore;
use super::membership::{join, resync, witness};
use super::peer_status::PeerStatus;
use super::peers::{Peers, SharedPeers};
use super::query_workers::WorkerEndpoint;
use super::server::PeerService;
use super::startup_retry::wait_for;
use super::tls_files::certificates;
use super::voting::Voting;
use crate::config::Config;
use crate::options::store_config;
use crate::secrets::KeyRing;

/// Delay between attempts to announce this node.
const RETRY_INTERVAL: Duration = Duration::from_millis(500);

/// This node's handles to the cluster.
#[derive(Clone)]
pub struct Links {
    /// Commands and linearizable reads, routed to the leader.
    pub log: ClusterLog,
    /// The barrier that precedes the authentication of each call.
    pub barrier: Barrier,
    /// The local Raft instance.
    pub here: RaftMetaLog,
    /// This node's health.
    pub health: Arc<Health>,
    /// The membership.
    pub members: Members,
    /// The settings that decide who votes.
    pub voting: Voting,
    /// Peer connections.
    pub peers: SharedPeers,
    /// Heartbeats received as the leader.
    pub beats: Arc<HeartbeatTracker>,
    /// Receives batches from peers after startup.
    pub exchange: ExchangeService,
    /// Runs query stages for peers after startup.
    pub worker: WorkerEndpoint,
    /// Receives the Flight SQL calls that other nodes forward.
    pub forwarded: ForwardedEndpoint,
    /// The advertised cluster address.
    pub address: String,
    /// The data directory's unique ID.
    pub instance: String,
    /// An ID generated at each process start.
    pub process: String,
    /// The cluster incarnation.
    pub incarnation: Incarnation,
    /// The store that this node is configured to use.
    pub store: Arc<OwnStore>,
    /// Peer status that is not in the catalog.
    pub news: Arc<PeerStatus>,
    /// The data directory.
    pub data: PathBuf,
    /// The reason for a requested shutdown.
    ends: Arc<watch::Sender<Option<Error>>>,
    /// Stops the peer listener.
    pub stop: CancellationToken,
}

impl Links {
    /// Requests that this process stop.
    pub fn end(&self, why: Error) {
        self.ends.send_replace(Some(why));
    }

    /// Waits for a shutdown request and returns its reason.
    pub async fn shutdown_requested(&self) -> Error {
        let mut ends = self.ends.subscribe();
        let why = ends.wait_for(Option::is_some).await.ok().and_then(|why| why.clone());
        match why {
            Some(why) => why,
            None => std::future::pending().await,
        }
    }
}

/// Returns the advertised address of a listener.
pub fn advertised(config: &Config, listener: SocketAddr) -> String {
    match &config.cluster.advertise {
        Some(host) => format!("{host}:{}", listener.port()),
        None => listener.to_string(),
    }
}

/// Returns the addresses of the members other than `id`. The leader is first, as others may be down.
pub(crate) fn others(here: &RaftMetaLog, id: u64) -> Vec<String> {
    other_members(here, id).into_iter().map(|m| m.node.rpc_addr).collect()
}

fn other_members(here: &RaftMetaLog, id: u64) -> Vec<lakewright_raft::Member> {
    let mut others: Vec<_> = here.members().into_iter().filter(|m| m.id != id).collect();
    others.sort_by_key(|m| !m.leader);
    others
}

/// Refuses a new node whose store is a copy of the lake, before it creates a catalog.
pub(crate) async fn refuse_copy(config: &Config, keys: &KeyRing) -> Result<(), Error> {
    let incarnation = Incarnation::open(&config.node.data_dir)?;
    let routes = config.cluster.routes.clone();
    let peers = Peers::new(&keys.current.proof(), incarnation, routes, certificates(config)?)?;
    OwnStore::new(store_config(config)).refuse_copy(&peers, &config.cluster.join).await
}

/// Announces this node's address. Otherwise a node that moved or was removed while down would wait
/// forever to be contacted. The leader also checks for a duplicate node ID.
async fn announce(
    id: u64,
    here: &RaftMetaLog,
    peers: &Peers,
    request: &JoinRequest,
) -> Result<(), Error> {
    let mut last_logged = None;
    let located = || -> Vec<String> {
        other_members(here, id).iter().map(|m| peers.locate(m.id, &m.node.rpc_addr)).collect()
    };
    loop {
        let others = located();
        if others.is_empty() {
            return Ok(());
        } else if here.leader_id() == Some(id) {
            // A restarted leader may have been replaced, and its successor must find it.
            let has_moved = here.address_of(id).is_some_and(|a| a != request.cluster_address);
            if !has_moved || here.read_position().await.is_ok() {
                return Ok(());
            }
        } else {
            let outdated = async {
                while located() == others && here.leader_id() != Some(id) {
                    tokio::time::sleep(RETRY_INTERVAL).await;
                }
            };
            let admitted = tokio::select! {
                admitted = join::request_admission(&others, peers, request) => admitted,
                () = outdated => continue,
            };
            match admitted {
                Ok(()) => return Ok(()),
                Err(e) if e.code == ErrorCode::Conflict => return Err(e),
                // This can be transient, for example during key rotation.
                Err(e) if e.code != ErrorCode::Unavailable && last_logged != Some(e.code) => {
                    tracing::warn!(error = %e, "the cluster rejected this node");
                    last_logged = Some(e.code);
                }
                Err(_) => {}
            }
        }
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
}

/// Starts Raft and the peer server, creates or joins the cluster, and waits for all acknowledged
/// commits.
///
/// # Errors
/// Fails if the log or state cannot be opened, or a new node is not admitted in time.
pub async fn open(
    config: &Config,
    state: &Arc<CatalogStore>,
    options: RaftOptions,
    keys: &Arc<KeyRing>,
    listener: TcpListener,
    flight: SocketAddr,
    renews: bool,
) -> Result<(RaftRuntime, Catalog, Links), Error> {
    let data: &Path = &config.node.data_dir;
    let id = config.node.id;
    let ready_within = options.lead_within;
    let at = listener
        .local_addr()
        .map_err(|e| crate::platform::startup_error("reading a listener's address", e))?;
    let tls = certificates(config)?;
    let address = advertised(config, at);
    let instance = join::instance(data)?;
    let process = Uuid::new_v4().to_string();
    let incarnation = Incarnation::open(data)?;
    let peers = Arc::new(Peers::new(
        &keys.current.proof(),
        incarnation.clone(),
        config.cluster.routes.clone(),
        tls.clone(),
    )?);
    let replicated = Arc::new(CatalogState(Arc::clone(state)));
    let transport = Arc::clone(&peers) as Arc<dyn lakewright_raft::RaftTransport>;
    let raft = RaftRuntime::open(&data.join("raft"), id, replicated, options, transport).await?;
    let here = raft.meta_log();
    let members = raft.members();
    let beats = Arc::new(HeartbeatTracker::default());
    let log = ClusterLog::new(id, here.clone(), Arc::clone(&peers));
    let catalog = Catalog::new(Arc::clone(state), Arc::new(RaftProposer(Arc::new(log.clone()))));
    let stop = CancellationToken::new();
    let exchange = ExchangeService::default();
    let worker = WorkerEndpoint::default();
    let forwarded = ForwardedEndpoint::default();
    // A resyncing node is already a member and receives the catalog from the leader.
    let admitted = Arc::new(AtomicBool::new(renews));
    let store = Arc::new(OwnStore::new(store_config(config)));
    let service = PeerService {
        store: Arc::clone(&store),
        node: id,
        admitted: Arc::clone(&admitted),
        shared_token: join::shared_token(config),
        port: raft.port(),
        log: here.clone(),
        members: members.clone(),
        catalog: catalog.clone(),
        keys: Arc::clone(keys),
        incarnation: incarnation.clone(),
        beats: Arc::clone(&beats),
        exchange: exchange.clone(),
        worker: worker.clone(),
        forwarded: forwarded.clone(),
    };
    service.serve(listener, tls, stop.clone());

    let zone = config.node.zone.clone().unwrap_or_default();
    let flight_address = advertised(config, flight);
    let request = JoinRequest {
        node: id,
        instance: instance.clone(),
        cluster_address: address.clone(),
        flight_address,
        zone,
        is_new: false,
        level: levels::level(),
        process: process.clone(),
    };
    let is_member = renews || raft.is_member().await?;
    Box::pin(store.refuse_copy(&peers, &others(&here, id))).await?;
    if !is_member {
        if config.cluster.join.is_empty() {
            join::may_found(data)?;
            let me = RaftNode {
                rpc_addr: address.clone(),
                flight_addr: request.flight_address.clone(),
                zone: request.zone.clone(),
            };
            raft.found(me).await?;
        } else {
            join::request_admission(
                &config.cluster.join,
                &peers,
                &JoinRequest { is_new: true, ..request.clone() },
            )
            .await?;
            admitted.store(true, Ordering::Release);
            tracing::info!(node = id, "admitted to the cluster");
        }
    }
    let catch_up = || async {
        if !members.votes(id) {
            super::refuse_removed(&catalog, NodeId(id))?;
        }
        raft.ready(ready_within).await?;
        // The local log may lack entries acknowledged elsewhere.
        log.read_index().await
    };
    let locator = Locator {
        node: NodeId(id),
        address: address.clone(),
        here: here.clone(),
        members: members.clone(),
        peers: Arc::clone(&peers),
        store: Arc::clone(&store),
        incarnation: incarnation.clone(),
        is_entitled: CancellationToken::new(),
    };
    let watched = locator.clone();
    let watch = supervise("addresses", move || watched.clone().watch());
    tokio::spawn(stop.clone().run_until_cancelled_owned(watch));
    let claim = witness::Claim { instance: &instance, process: &process, address: &address };
    tokio::select! {
        twin = locator.publish(claim) => return Err(twin),
        ready = async { tokio::try_join!(wait_for(&raft, "its cluster", catch_up), announce(id, &here, &peers, &request)) } => drop(ready?),
        old = witness::verify_disk(config, &instance, &raft) => return Err(old),
        over = incarnation.wait_until_restored(|mine| store.is_at(mine)) => return Err(over),
    };
    // The node has caught up with a leader elected by others, so it can safely vote.
    raft.vote_guard().end();
    locator.is_entitled.cancel();
    crash::point("cluster.caught_up");
    join::mark_joined(data);
    resync::done(data);
    let data = data.to_owned();
    let news = Arc::default();
    let ends = Arc::default();
    let health = Arc::new(Health::new(here.clone(), config));
    Ok((
        raft,
        catalog,
        Links {
            voting: Voting::of(config),
            barrier: Barrier::new(log.clone(), here.clone(), Arc::clone(&health)),
            health,
            log,
            here,
            members,
            peers,
            beats,
            exchange,
            worker,
            forwarded,
            address,
            instance,
            process,
            incarnation,
            store,
            news,
            data,
            ends,
            stop,
        },
    ))
}
