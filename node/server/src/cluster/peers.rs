//! Peer clients. Raft, batches, queries and other calls use separate connections so that none
//! blocks another.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use hyper_util::rt::TokioIo;
use lakewright_api::cluster::peer_client::PeerClient;
use lakewright_api::cluster::{self as pb, raft_call};
use lakewright_flight::exchange::PeerChannels;
use lakewright_proto::{Error, ErrorCode, NodeId, async_impl};
use lakewright_raft::{Call, RaftMetaLog, RaftTransport, TransportError};
use parking_lot::Mutex;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tonic::metadata::{Ascii, MetadataMap, MetadataValue};
use tonic::service::Interceptor;
use tonic::service::interceptor::InterceptedService;
use tonic::transport::{Channel, Endpoint, Uri};
use tonic::{Code, Request, Status};

use super::membership::incarnation::Incarnation;
use crate::tls::peers::PeerTls;

/// The header that proves knowledge of the cluster key.
pub const PROOF: &str = "lakewright-proof";
/// Maximum peer message size, which exceeds any snapshot chunk or command.
pub const MAX_MESSAGE: usize = 64 << 20;

const CONNECT_WITHIN: Duration = Duration::from_secs(2);
/// Keepalive interval and timeout. TCP alone recovers slowly from a partition, and half-open
/// connections would hold resources meanwhile.
pub const KEEP_ALIVE: Duration = Duration::from_secs(2);
/// Timeout for small requests.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

/// Adds the cluster key proof and current incarnation to each call.
#[derive(Clone)]
pub struct Proof(MetadataValue<Ascii>, Incarnation);

impl Proof {
    fn stamp(&self, metadata: &mut MetadataMap) {
        metadata.insert(PROOF, self.0.clone());
        self.1.stamp(metadata);
    }
}

impl Interceptor for Proof {
    fn call(&mut self, mut request: Request<()>) -> Result<Request<()>, Status> {
        self.stamp(request.metadata_mut());
        Ok(request)
    }
}

/// A client of one peer.
pub type Client = PeerClient<InterceptedService<Channel, Proof>>;

/// The traffic class of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum TrafficClass {
    Raft,
    Rest,
    /// Batch transfers, which can saturate a connection.
    HandoverBuffer,
    /// Query stages, whose streams stall until their operator needs them.
    Query,
    /// Clients' calls, whose results stall until the client reads them.
    Forwarded,
}

/// A member that is not at the address that the membership lists.
struct Move {
    listed: String,
    actual: String,
}

/// Lazily created peer connections.
pub struct Peers {
    proof: Proof,
    /// Maps advertised addresses to the addresses to connect to.
    routes: BTreeMap<String, String>,
    /// By node ID, because nodes can take each other's addresses.
    moves: Mutex<HashMap<u64, Move>>,
    tls: Option<PeerTls>,
    lines: Mutex<HashMap<(TrafficClass, String), Channel>>,
}

impl Peers {
    /// Creates a connection pool that authenticates with `proof`.
    ///
    /// # Errors
    /// Fails if the proof is not a valid header value.
    pub fn new(
        proof: &str,
        incarnation: Incarnation,
        routes: BTreeMap<String, String>,
        tls: Option<PeerTls>,
    ) -> Result<Self, Error> {
        let mut proof: MetadataValue<Ascii> = proof.parse().map_err(|_| {
            Error::new(ErrorCode::Internal, "the cluster key proof is not a valid header value")
        })?;
        proof.set_sensitive(true);
        let moves = Mutex::default();
        let lines = Mutex::default();
        Ok(Self { proof: Proof(proof, incarnation), routes, moves, tls, lines })
    }

    /// Sends a member's Raft calls to `found`, until it is unreachable there or listed elsewhere.
    pub(super) fn relocate(&self, node: u64, listed: &str, new_address: String) {
        self.moves.lock().insert(node, Move { listed: listed.to_owned(), actual: new_address });
    }

    /// Returns the address of a member that is listed at `listed`.
    pub(super) fn locate(&self, node: u64, listed: &str) -> String {
        let moves = self.moves.lock();
        let moved = moves.get(&node).filter(|moved| moved.listed == listed);
        moved.map_or(listed, |moved| &moved.actual).to_owned()
    }

    /// Returns the peer TLS configuration, if any.
    pub fn tls(&self) -> Option<&PeerTls> {
        self.tls.as_ref()
    }

    fn line(&self, line: TrafficClass, address: &str) -> Result<Channel, Error> {
        let mut lines = self.lines.lock();
        if let Some(channel) = lines.get(&(line, address.to_owned())) {
            return Ok(channel.clone());
        }
        let channel = connect_for(
            line,
            self.routes.get(address).map_or(address, String::as_str),
            self.tls.clone(),
        )?;
        lines.insert((line, address.to_owned()), channel.clone());
        Ok(channel)
    }

    fn client(&self, line: TrafficClass, address: &str) -> Result<Client, Error> {
        let client = PeerClient::with_interceptor(self.line(line, address)?, self.proof.clone());
        Ok(client.max_decoding_message_size(MAX_MESSAGE).max_encoding_message_size(MAX_MESSAGE))
    }

    /// Returns a client for non-Raft calls.
    ///
    /// # Errors
    /// Fails if `address` is not HOST:PORT.
    pub fn to(&self, address: &str) -> Result<Client, Error> {
        self.client(TrafficClass::Rest, address)
    }

    /// Returns the connection for query stages. Each call needs [`Self::stamp`].
    pub(super) fn for_queries(&self, address: &str) -> Result<Channel, Error> {
        self.line(TrafficClass::Query, address)
    }

    /// Returns a connection for clients' calls. Each call needs [`Self::stamp`].
    pub(super) fn for_clients(&self, address: &str, is_dedicated: bool) -> Result<Channel, Error> {
        if !is_dedicated {
            return self.line(TrafficClass::Forwarded, address);
        }
        let route = self.routes.get(address).map_or(address, String::as_str);
        connect_for(TrafficClass::Forwarded, route, self.tls.clone())
    }

    /// Adds the headers that authenticate this node.
    pub(super) fn stamp(&self, metadata: &mut MetadataMap) {
        self.proof.stamp(metadata);
    }

    /// Requests the log position for a linearizable read from the leader at `address`.
    ///
    /// # Errors
    /// Returns `Unavailable` on a transient failure, or `Conflict` if the requesting `node` was
    /// removed.
    pub async fn read_index(&self, address: &str, node: u64) -> Result<u64, Error> {
        let mut client = self.to(address)?;
        let pending = async {
            client
                .read_index(pb::ReadIndexRequest { node })
                .await
                .inspect_err(|refusal| self.proof.1.observe_rejection(refusal))
        };
        let answer = within(REQUEST_TIMEOUT, pending).await?;
        Ok(answer.index)
    }
}

/// Awaits a peer call with a timeout.
///
/// # Errors
/// Returns the peer's or transport's error, or `Unavailable` on timeout.
pub async fn within<T>(
    limit: Duration,
    pending: impl std::future::Future<Output = Result<tonic::Response<T>, Status>>,
) -> Result<T, Error> {
    match tokio::time::timeout(limit, pending).await {
        Ok(Ok(answer)) => Ok(answer.into_inner()),
        Ok(Err(status)) => {
            let advice = lakewright_proto::error_code::advice_of(&status);
            let error = Error::new(ErrorCode::from_grpc(status.code()), error_chain(&status));
            Err(Error { advice, ..error })
        }
        Err(_) => Err(Error::new(
            ErrorCode::Unavailable,
            format!("no response within {} s", limit.as_secs()),
        )),
    }
}

pub(super) fn error_chain(status: &Status) -> String {
    let mut text = status.message().to_owned();
    let mut cause = std::error::Error::source(status);
    while let Some(e) = cause {
        text = format!("{text}: {e}");
        cause = e.source();
    }
    text
}

/// A connection, encrypted or not.
trait Wire: AsyncRead + AsyncWrite + Send + Unpin {}
impl<T: AsyncRead + AsyncWrite + Send + Unpin> Wire for T {}

/// Creates a lazily connected channel.
///
/// # Errors
/// Fails if `address` is not HOST:PORT.
pub fn connect(address: &str, tls: Option<PeerTls>) -> Result<Channel, Error> {
    connect_for(TrafficClass::Rest, address, tls)
}

fn connect_for(class: TrafficClass, address: &str, tls: Option<PeerTls>) -> Result<Channel, Error> {
    let (stream_window, connection_window): (u32, u32) = match class {
        // Stalled streams must not use up the window that the others need.
        TrafficClass::Query | TrafficClass::Forwarded => (1 << 20, u32::MAX >> 1),
        _ => (8 << 20, 32 << 20),
    };
    let wrong = |e: tonic::transport::Error| {
        Error::new(
            ErrorCode::InvalidArgument,
            format!("invalid node address {address:?} (expected HOST:PORT): {e}"),
        )
    };
    let has_rows = matches!(class, TrafficClass::Query | TrafficClass::HandoverBuffer);
    let endpoint = Endpoint::from_shared(format!("http://{address}"))
        .map_err(wrong)?
        .tcp_nodelay(true)
        .http2_keep_alive_interval(KEEP_ALIVE)
        .keep_alive_timeout(KEEP_ALIVE)
        .keep_alive_while_idle(true)
        // Rows arrive in responses, which by default are cut into frames of 16 KiB.
        .max_frame_size(has_rows.then_some(256 << 10))
        .initial_stream_window_size(stream_window)
        .initial_connection_window_size(connection_window);
    let address = address.to_owned();
    Ok(endpoint.connect_with_connector_lazy(tower::service_fn(move |_: Uri| {
        let address = address.clone();
        let tls = tls.clone();
        async move {
            let connecting = tokio::time::timeout(CONNECT_WITHIN, TcpStream::connect(&address));
            let stream = connecting
                .await
                .map_err(|_| std::io::Error::from(std::io::ErrorKind::TimedOut))??;
            stream.set_nodelay(true)?;
            let stream: Box<dyn Wire> = match tls {
                // Any certificate signed by the cluster's CA identifies a member.
                Some(tls) => Box::new(tls.connect(&address, None, stream).await?),
                None => Box::new(stream),
            };
            Ok::<_, std::io::Error>(TokioIo::new(stream))
        }
    })))
}

#[async_impl]
impl RaftTransport for Peers {
    async fn call(
        &self,
        node: u64,
        address: &str,
        call: Call,
        body: Bytes,
    ) -> Result<Bytes, TransportError> {
        let address = &self.locate(node, address);
        let unreachable = |why: String| {
            self.moves.lock().retain(|id, moved| *id != node || moved.actual != *address);
            TransportError::Unreachable { node, address: address.to_owned(), why }
        };
        let kind = match call {
            Call::Append => raft_call::Kind::Append,
            Call::Vote => raft_call::Kind::Vote,
            Call::Snapshot => raft_call::Kind::Snapshot,
            Call::PreVote => raft_call::Kind::PreVote,
            Call::Transfer => raft_call::Kind::Transfer,
        };
        let mut client =
            self.client(TrafficClass::Raft, address).map_err(|e| unreachable(e.message))?;
        match client.raft(pb::RaftCall { kind: kind as i32, body, target: node }).await {
            Ok(answer) => Ok(answer.into_inner().body),
            Err(status) if status.code() == Code::Unavailable => {
                Err(unreachable(error_chain(&status)))
            }
            Err(status) => {
                self.proof.1.observe_rejection(&status);
                Err(TransportError::Failed { node, why: error_chain(&status) })
            }
        }
    }
}

/// Provides channels for batch transfers.
pub struct ExchangeChannels {
    /// Connections.
    pub peers: SharedPeers,
    /// The source of member addresses.
    pub log: RaftMetaLog,
}

impl PeerChannels for ExchangeChannels {
    fn to(&self, node: NodeId) -> Option<(Channel, bool)> {
        let address = self.log.address_of(node.0)?;
        let leaves = !address.parse::<std::net::SocketAddr>().is_ok_and(|a| a.ip().is_loopback());
        Some((self.peers.line(TrafficClass::HandoverBuffer, &address).ok()?, leaves))
    }

    fn stamp(&self, metadata: &mut MetadataMap) {
        self.peers.stamp(metadata);
    }
}

/// The shared peer connection pool.
pub type SharedPeers = Arc<Peers>;
