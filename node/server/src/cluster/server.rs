//! The gRPC server for calls from other nodes.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use lakewright_api::cluster::peer_server::{Peer, PeerServer};
use lakewright_api::cluster::{self as pb, raft_call};
use lakewright_catalog::Catalog;
use lakewright_flight::exchange::ExchangeService;
use lakewright_proto::{Error, ErrorCode, NodeId, async_impl};
use lakewright_raft::{Call, Members, RaftMetaLog, RaftNode, RaftPort};
use lakewright_storage::clock::now_us;
use subtle::ConstantTimeEq as _;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;
use tonic::service::interceptor::InterceptedService;
use tonic::transport::Server;
use tonic::transport::server::TcpIncoming;
use tonic::{Request, Response, Status};

use super::forwarding::ForwardedEndpoint;
use super::heartbeat_tracker::HeartbeatTracker;
use super::membership::duplicates::NodeIdentity;
use super::membership::incarnation::Incarnation;
use super::membership::one_store::OwnStore;
use super::peers::{KEEP_ALIVE, MAX_MESSAGE, PROOF};
use super::query_workers::WorkerEndpoint;
use crate::platform::startup_error;
use crate::secrets::KeyRing;
use crate::tls::peers::PeerTls;

/// HTTP/2 frame size. With the 16 KiB default, system calls dominate batch transfers.
const FRAME: u32 = 1 << 20;
/// A query that ends early resets all its streams at once, which must not close the connection.
const PENDING_RESETS: usize = 16_384;

/// Handles peer calls.
#[derive(Clone)]
pub struct PeerService {
    /// This node's ID.
    pub node: u64,
    /// Whether this node has been admitted, even if its log is still empty.
    pub admitted: Arc<AtomicBool>,
    /// Receives Raft RPCs.
    pub port: RaftPort,
    /// Receives forwarded commands.
    pub log: RaftMetaLog,
    /// The membership.
    pub members: Members,
    /// The token derived from `cluster.join_secret`.
    pub shared_token: Option<String>,
    /// For join tokens.
    pub catalog: Catalog,
    /// The cluster keys that authenticate callers.
    pub keys: Arc<KeyRing>,
    /// The incarnation that callers must match.
    pub incarnation: Incarnation,
    /// This node's store.
    pub store: Arc<OwnStore>,
    /// Received heartbeats.
    pub beats: Arc<HeartbeatTracker>,
    /// Receives batches for this node's merges.
    pub exchange: ExchangeService,
    /// Runs the stages of distributed queries.
    pub worker: WorkerEndpoint,
    /// Serves the Flight SQL calls that other nodes forward.
    pub forwarded: ForwardedEndpoint,
}

/// Rejects callers without the cluster key or from another incarnation.
fn check<T>(keys: &KeyRing, incarnation: &Incarnation, request: &Request<T>) -> Result<(), Status> {
    let shown = request.metadata().get(PROOF).map(|v| v.as_bytes());
    let is_proven =
        keys.proofs().any(|proof| shown.is_some_and(|s| bool::from(proof.as_bytes().ct_eq(s))));
    if is_proven {
        return incarnation.check(request.metadata());
    }
    Err(Status::unauthenticated(
        "this endpoint requires the cluster key; clients must use the admin API or Flight SQL",
    ))
}

impl PeerService {
    fn check<T>(&self, request: &Request<T>) -> Result<(), Status> {
        check(&self.keys, &self.incarnation, request)
    }

    /// Returns the leader's ID (0 if there is none) and address.
    fn leader(&self) -> (u64, String) {
        let leader = self.log.leader_id().unwrap_or(0);
        (leader, self.log.address_of(leader).unwrap_or_default())
    }

    /// Serves until the node stops.
    pub fn serve(
        self,
        listener: TcpListener,
        tls: Option<PeerTls>,
        stop: CancellationToken,
    ) -> tokio::task::JoinHandle<()> {
        let keys = Arc::clone(&self.keys);
        let incarnation = self.incarnation.clone();
        let checked =
            move |request: Request<()>| check(&keys, &incarnation, &request).map(|()| request);
        let worker = InterceptedService::new(self.worker.clone(), checked.clone());
        let forwarded = InterceptedService::new(self.forwarded.clone(), checked.clone());
        let exchange = InterceptedService::new(self.exchange.clone().server(), checked);
        let service = PeerServer::new(self)
            .max_decoding_message_size(MAX_MESSAGE)
            .max_encoding_message_size(MAX_MESSAGE);
        let server = Server::builder()
            .initial_stream_window_size(8 << 20)
            .initial_connection_window_size(32 << 20)
            .max_frame_size(FRAME)
            .http2_max_pending_accept_reset_streams(Some(PENDING_RESETS))
            // Detect dead senders quickly, since merges wait for rows in transit.
            .http2_keepalive_interval(Some(KEEP_ALIVE))
            .http2_keepalive_timeout(Some(KEEP_ALIVE))
            .add_service(service)
            .add_service(exchange)
            .add_service(forwarded)
            .add_service(worker);
        tokio::spawn(async move {
            // The node stops if this task fails.
            let _running = stop.clone().drop_guard();
            let served = match tls {
                None => {
                    server
                        .serve_with_incoming_shutdown(
                            TcpIncoming::from(listener).with_nodelay(Some(true)),
                            stop.cancelled(),
                        )
                        .await
                }
                Some(tls) => {
                    server
                        .serve_with_incoming_shutdown(tls.incoming(listener), stop.cancelled())
                        .await
                }
            };
            if let Err(e) = served {
                tracing::error!(error = %e, "the peer listener failed");
            }
        })
    }
}

#[async_impl]
impl Peer for PeerService {
    async fn raft(
        &self,
        request: Request<pb::RaftCall>,
    ) -> Result<Response<pb::RaftAnswer>, Status> {
        self.check(&request)?;
        // An empty node with a member's ID must not act as that member, whose Raft state it lacks.
        if !self
            .members
            .has_others(self.node)
            .unwrap_or_else(|| self.admitted.load(Ordering::Acquire))
        {
            return Err(Status::unavailable("this node is not a member of a multi-node cluster"));
        }
        let request = request.into_inner();
        // A replacement at a member's address must not vote or acknowledge entries in its name.
        if request.target != 0 && request.target != self.node {
            return Err(Status::unavailable(format!("node {} has this address", self.node)));
        }
        let call = match request.kind() {
            raft_call::Kind::Append => Call::Append,
            raft_call::Kind::Vote => Call::Vote,
            raft_call::Kind::Snapshot => Call::Snapshot,
            raft_call::Kind::PreVote => Call::PreVote,
            raft_call::Kind::Transfer => Call::Transfer,
            raft_call::Kind::Unspecified => {
                return Err(Status::invalid_argument("the Raft call has no kind"));
            }
        };
        let body = self
            .port
            .handle(call, request.body)
            .await
            .map_err(|e| Status::failed_precondition(e.to_string()))?;
        Ok(Response::new(pb::RaftAnswer { body }))
    }

    async fn propose(
        &self,
        request: Request<pb::ProposeRequest>,
    ) -> Result<Response<pb::ProposeAnswer>, Status> {
        self.check(&request)?;
        Ok(Response::new(super::proposals::serve(&self.log, request.into_inner()).await))
    }

    async fn read_index(
        &self,
        request: Request<pb::ReadIndexRequest>,
    ) -> Result<Response<pb::ReadIndexAnswer>, Status> {
        self.check(&request)?;
        let node = request.get_ref().node;
        if !self.members.votes(node) {
            super::refuse_removed(&self.catalog, NodeId(node))?;
        }
        Ok(Response::new(pb::ReadIndexAnswer { index: self.log.read_position().await? }))
    }

    async fn beat(
        &self,
        request: Request<pb::BeatRequest>,
    ) -> Result<Response<pb::BeatAnswer>, Status> {
        self.check(&request)?;
        let heard = self.members.leads();
        let (leader, leader_address) = self.leader();
        let mut answer =
            pb::BeatAnswer { heard, leader, leader_address, clock: now_us(), ..Default::default() };
        if heard {
            let beat_request = request.into_inner();
            let node = beat_request.node;
            let state = self.catalog.store();
            let roll = self.members.roll();
            let agrees =
                state.digest_at(beat_request.catalog_at).map(|sum| sum == beat_request.catalog_sum);
            match self.beats.record_beat(beat_request, &roll, agrees) {
                NodeIdentity::Duplicate(address) => answer.twin = address,
                NodeIdentity::Known | NodeIdentity::Unconfirmed => {
                    answer.catalog_differs = agrees == Some(false) && self.beats.is_diverged(node)
                }
            }
            answer.known = self.beats.known(&roll.behind);
        }
        Ok(Response::new(answer))
    }

    async fn clock(
        &self,
        request: Request<pb::ClockRequest>,
    ) -> Result<Response<pb::ClockAnswer>, Status> {
        self.check(&request)?;
        Ok(Response::new(pb::ClockAnswer { clock: lakewright_storage::clock::machine_us() }))
    }

    async fn find_probe(
        &self,
        request: Request<pb::FindProbeRequest>,
    ) -> Result<Response<pb::FindProbeAnswer>, Status> {
        self.check(&request)?;
        Ok(Response::new(self.store.answer(request.into_inner()).await?))
    }

    async fn compact(
        &self,
        request: Request<pb::CompactRequest>,
    ) -> Result<Response<pb::CompactAnswer>, Status> {
        self.check(&request)?;
        let r = request.into_inner();
        let up = || Error::new(ErrorCode::Unavailable, "this node is still starting; retry");
        let services = self.exchange.services().ok_or_else(up)?;
        let done = lakewright_actors::supervision::merge::compact_now(
            services,
            r.table.parse()?,
            r.bucket,
        )
        .await;
        done.map_err(|e| Error::new(ErrorCode::Unavailable, e.to_string()))?;
        Ok(Response::new(pb::CompactAnswer {}))
    }

    async fn folder(
        &self,
        request: Request<pb::FolderMessage>,
    ) -> Result<Response<pb::FolderMessage>, Status> {
        self.check(&request)?;
        Ok(Response::new(super::folders::answer(&self.exchange, request.into_inner()).await?))
    }

    async fn activity(
        &self,
        request: Request<pb::ActivityMessage>,
    ) -> Result<Response<pb::ActivityMessage>, Status> {
        self.check(&request)?;
        self.worker.activity(request.into_inner()).await.map(Response::new)
    }

    async fn pushed(
        &self,
        request: Request<pb::PushedRequest>,
    ) -> Result<Response<pb::PushedAnswer>, Status> {
        self.check(&request)?;
        lakewright_connector::inbox::Arrivals::notify(request.get_ref().connector.parse()?);
        Ok(Response::new(pb::PushedAnswer {}))
    }

    async fn welcome(
        &self,
        request: Request<pb::WelcomeRequest>,
    ) -> Result<Response<pb::WelcomeAnswer>, Status> {
        let r = request.into_inner();
        super::membership::join::redeem(&self.catalog, self.shared_token.as_deref(), &r).await?;
        let cluster = self.catalog.view().cluster().map_err(Error::from)?;
        let cluster = cluster.ok_or_else(|| {
            Error::new(ErrorCode::Unavailable, "the cluster is not initialised yet; retry")
        })?;
        tracing::info!(node = r.node, version = r.version, "accepted a join token");
        let cluster_key = self.keys.current.to_text().to_string();
        Ok(Response::new(pb::WelcomeAnswer { cluster_key, cluster_id: cluster.id.to_string() }))
    }

    async fn join(
        &self,
        request: Request<pb::JoinRequest>,
    ) -> Result<Response<pb::JoinAnswer>, Status> {
        self.check(&request)?;
        let r = request.into_inner();
        if !self.members.leads() {
            return Ok(Response::new(pb::JoinAnswer {
                accepted: false,
                leader_address: self.leader().1,
            }));
        }
        super::membership::join::may_join(&self.catalog, &r, self.members.votes(r.node))?;
        match self.beats.identity(r.node, &r.process, &r.cluster_address) {
            NodeIdentity::Known => {}
            NodeIdentity::Unconfirmed => {
                return Err(Status::unavailable(format!(
                    "node {} was recently active at another address; retry",
                    r.node
                )));
            }
            NodeIdentity::Duplicate(address) => {
                return Err(super::membership::join::duplicate_node_error(&address).into());
            }
        }
        let node =
            RaftNode { rpc_addr: r.cluster_address, flight_addr: r.flight_address, zone: r.zone };
        let listed = self.members.roll().nodes.get(&r.node).cloned();
        match listed {
            // The node lost its disk during a join. Add it again to reset its replication progress.
            Some(_) if r.is_new => {
                self.members.remove(r.node).await?;
                self.members.admit(r.node, node).await?;
            }
            Some(listed) if listed == node => {}
            Some(_) => self.members.readdress(r.node, node).await?,
            None => self.members.admit(r.node, node).await?,
        }
        Ok(Response::new(pb::JoinAnswer { accepted: true, leader_address: String::new() }))
    }
}

/// Binds the peer listener.
///
/// # Errors
/// Fails if the address cannot be bound.
pub async fn bind(address: std::net::SocketAddr) -> Result<TcpListener, Error> {
    TcpListener::bind(address)
        .await
        .map_err(|e| startup_error(&format!("listening on {address} (cluster.listen)"), e))
}

#[cfg(test)]
mod tests {
    //! Tests of peer authentication.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::collections::BTreeMap;

    use arrow_flight::flight_service_client::FlightServiceClient;
    use arrow_flight::{FlightData, Ticket};
    use futures::stream;
    use lakewright_api::cluster::peer_client::PeerClient;
    use lakewright_catalog::{CatalogStore, LocalProposer};
    use tonic::Code;
    use tonic::transport::Channel;

    use super::*;
    use crate::cluster::catalog_state::CatalogState;
    use crate::cluster::peers::{Peers, connect};
    use crate::secrets::ClusterKey;
    use lakewright_raft::{RaftOptions, RaftRuntime};

    /// Starts a peer server and returns its address, keys and Raft runtime.
    async fn listening(dir: &std::path::Path) -> (String, Arc<KeyRing>, RaftRuntime) {
        let keys = Arc::new(KeyRing {
            current: ClusterKey::generate(),
            other: Some(ClusterKey::generate()),
        });
        let incarnation = Incarnation::open(dir).unwrap();
        let store = Arc::new(CatalogStore::open(&dir.join("state"), 1 << 20).unwrap().0);
        let transport = Arc::new(
            Peers::new(&keys.current.proof(), incarnation.clone(), BTreeMap::new(), None).unwrap(),
        );
        let state = Arc::new(CatalogState(Arc::clone(&store)));
        let raft =
            RaftRuntime::open(&dir.join("raft"), 1, state, RaftOptions::default(), transport)
                .await
                .unwrap();
        let service = PeerService {
            worker: WorkerEndpoint::default(),
            forwarded: ForwardedEndpoint::default(),
            node: 1,
            admitted: Arc::default(),
            shared_token: None,
            port: raft.port(),
            log: raft.meta_log(),
            members: raft.members(),
            catalog: Catalog::new(Arc::clone(&store), Arc::new(LocalProposer::new(store))),
            keys: Arc::clone(&keys),
            incarnation,
            store: Arc::default(),
            beats: Arc::default(),
            exchange: ExchangeService::default(),
        };
        let listener = bind("127.0.0.1:0".parse().unwrap()).await.unwrap();
        let address = listener.local_addr().unwrap().to_string();
        service.serve(listener, None, CancellationToken::new());
        (address, keys, raft)
    }

    /// Builds a request with an optional proof.
    fn call<T>(message: T, proof: Option<&str>) -> Request<T> {
        let mut request = Request::new(message);
        if let Some(proof) = proof {
            request.metadata_mut().insert(PROOF, proof.parse().unwrap());
        }
        request
    }

    /// Makes every kind of call and returns the status codes.
    async fn call_all(channel: &Channel, proof: Option<&str>) -> Vec<(&'static str, Code)> {
        let mut peer = PeerClient::new(channel.clone());
        let mut exchange = FlightServiceClient::new(channel.clone());
        let code = |status: Option<Status>| status.map_or(Code::Ok, |s| s.code());
        let parcel = || stream::iter([FlightData::default()]);
        vec![
            ("put", code(exchange.do_put(call(parcel(), proof)).await.err())),
            ("get", code(exchange.do_get(call(Ticket::default(), proof)).await.err())),
            ("exchange", code(exchange.do_exchange(call(parcel(), proof)).await.err())),
            ("raft", code(peer.raft(call(pb::RaftCall::default(), proof)).await.err())),
            ("propose", code(peer.propose(call(pb::ProposeRequest::default(), proof)).await.err())),
            (
                "read_index",
                code(peer.read_index(call(pb::ReadIndexRequest::default(), proof)).await.err()),
            ),
            ("beat", code(peer.beat(call(pb::BeatRequest::default(), proof)).await.err())),
            ("compact", code(peer.compact(call(pb::CompactRequest::default(), proof)).await.err())),
            (
                "activity",
                code(peer.activity(call(pb::ActivityMessage::default(), proof)).await.err()),
            ),
            ("folder", code(peer.folder(call(pb::FolderMessage::default(), proof)).await.err())),
            ("join", code(peer.join(call(pb::JoinRequest::default(), proof)).await.err())),
        ]
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn peer_calls_require_the_cluster_key() {
        let dir = tempfile::tempdir().unwrap();
        let (address, keys, _raft) = listening(dir.path()).await;
        let channel = connect(&address, None).unwrap();
        let strange = ClusterKey::generate().proof();
        for proof in [None, Some(""), Some(strange.as_str())] {
            for (what, code) in call_all(&channel, proof).await {
                assert_eq!(code, Code::Unauthenticated, "{what} with the proof {proof:?}");
            }
        }
        // Both keys are accepted during rotation.
        for proof in keys.proofs() {
            for (what, code) in call_all(&channel, Some(&proof)).await {
                assert_ne!(code, Code::Unauthenticated, "{what} from a member");
            }
            assert_eq!(
                call_all(&channel, Some(&proof)).await[0],
                ("put", Code::InvalidArgument),
                "a transfer without a header"
            );
        }
    }
}
