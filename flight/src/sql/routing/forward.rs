//! Both ends of a forwarded call. It travels between the peer listeners with the client's own
//! headers, and the receiving node authenticates the client again.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::{Context, Poll};
use std::time::Duration;

use base64::prelude::{BASE64_STANDARD_NO_PAD as BASE64, Engine as _};
use bytes::Bytes;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_catalog::records::NodeState;
use lakewright_catalog::{Read as _, keyspace};
use lakewright_proto::grpc::BoxedServer;
use lakewright_proto::{Error, ErrorCode, NodeId, TenantId, UserId, invalid};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tonic::body::Body;
use tonic::codegen::http::header::HOST;
use tonic::codegen::http::request::Parts;
use tonic::codegen::http::{HeaderMap, HeaderValue, Method, Request, Response};
use tonic::metadata::MetadataMap;
use tonic::server::NamedService;
use tonic::{Code, Status};
use tower::{Service, ServiceExt as _};
use uuid::Uuid;

use super::Router;
use super::bodies::{Relayed, prefixed};
use crate::Work;
use crate::session::cache::ClientCopy;
use crate::session::connection::Connection;
use crate::session::control::Transaction;
use crate::session::options::Options;
use crate::sql::barrier::Current;
use crate::sql::visit::Hop;
use crate::state::{FlightState, Nodes};

/// The method that asks a node whether it takes a call.
const PROBE: &str = "Probe";
/// The header with a [`Probe`] or an [`Origin`].
const HEADER: &str = "lakewright-forwarded";
/// Maximum size of that header. A listener accepts 16 KiB of headers.
const MAX_HEADER_BYTES: usize = 8 << 10;
/// How long a node may take to answer a probe or a cancellation.
const TIMEOUT: Duration = Duration::from_secs(5);

/// The Flight service behind the read barrier.
pub(crate) type RoutedServer = BoxedServer<Current<Router>>;

/// What a call needs from a node.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) enum Interest {
    Session(Uuid),
    /// The open transaction of a series.
    Transaction(Uuid),
    /// A query that another node could run as well.
    Query,
    /// A result that no other node can produce.
    Result,
}

#[derive(Serialize, Deserialize)]
pub(super) struct Probe {
    pub(super) tenant: TenantId,
    pub(super) user: UserId,
    pub(super) interest: Interest,
}

/// What the first node knows about a call.
#[derive(Serialize, Deserialize)]
struct Origin {
    client: Option<std::net::SocketAddr>,
    /// The options of a guest.
    options: Option<Options>,
}

/// A probe or an origin with its addressee, since an address can pass to another node.
#[derive(Serialize, Deserialize)]
struct Addressed<T> {
    node: NodeId,
    content: T,
}

/// The way to another node.
pub(super) struct Link<'a> {
    pub(super) state: &'a FlightState,
    pub(super) nodes: &'a dyn Nodes,
    pub(super) node: NodeId,
}

impl Link<'_> {
    /// Returns whether the node can be reached and takes the call.
    pub(super) async fn accepts(&self, probe: &Probe) -> bool {
        let Ok(request) = self.request(PROBE, HeaderMap::new(), probe, Body::empty()) else {
            return false;
        };
        let answer = tokio::time::timeout(TIMEOUT, self.send(request, false)).await;
        let status = answer.ok().flatten().and_then(|r| Status::from_header_map(r.headers()));
        status.is_some_and(|status| status.code() == Code::Ok)
    }

    /// Sends a copy of a call with one message, and ignores the outcome.
    pub(super) async fn notify(&self, head: &Parts, message: Bytes, hop: &Hop) {
        let sent = self.forward(head, prefixed(message, Body::empty()), hop, false);
        let _ = tokio::time::timeout(TIMEOUT, sent).await;
    }

    pub(super) async fn forward(
        &self,
        head: &Parts,
        body: Body,
        hop: &Hop,
        is_bulk: bool,
    ) -> Result<Response<Body>, Error> {
        let method = head.uri.path().rsplit('/').next().unwrap_or_default();
        let origin = Origin {
            client: head.extensions.get::<Connection>().and_then(|connection| connection.address),
            options: match hop {
                Hop::Home => None,
                Hop::Guest(options) => Some(Options::clone(options)),
            },
        };
        let request = self.request(method, head.headers.clone(), origin, body)?;
        let is_exchange = method == "DoExchange";
        let node = self.node;
        let (code, outcome) = match is_exchange || method == "DoGet" {
            true => (ErrorCode::Unavailable, "run the query again"),
            false => (ErrorCode::UnknownOutcome, "the call may have taken effect"),
        };
        let message = format!("node {node}, which has the call's session or transaction, was lost");
        let lost = Error::new(code, format!("{message}; {outcome}"));
        // An exchange lasts for as long as its client wants, so a stopping node does not wait for it.
        let busy = (!is_exchange).then(|| self.state.running.in_progress.begin(Work::Request));
        let stopping = self.state.stopping.clone().cancelled_owned();
        let stop = match is_exchange {
            true => stopping
                .map(|()| Status::unavailable("the node is shutting down; start a new exchange"))
                .boxed(),
            false => std::future::pending().boxed(),
        };
        let response = self.send(request, is_bulk).await.ok_or_else(|| lost.clone())?;
        Ok(response.map(|body| Body::new(Relayed { body, lost, stop, _busy: busy })))
    }

    fn request(
        &self,
        method: &str,
        mut headers: HeaderMap,
        content: impl Serialize,
        body: Body,
    ) -> Result<Request<Body>, Error> {
        let fault = |e: &dyn std::fmt::Display| invalid(format!("cannot forward the call: {e}"));
        let addressed = Addressed { node: self.node, content };
        let text = BASE64.encode(rmp_serde::to_vec_named(&addressed).map_err(|e| fault(&e))?);
        if text.len() > MAX_HEADER_BYTES {
            return Err(fault(&"the session's options are too large; reset some"));
        }
        headers.insert(HEADER, HeaderValue::try_from(text).map_err(|e| fault(&e))?);
        headers.remove(HOST);
        let mut metadata = MetadataMap::from_headers(headers);
        self.nodes.stamp(&mut metadata);
        let mut request = Request::new(body);
        *request.method_mut() = Method::POST;
        *request.uri_mut() =
            format!("/{}/{method}", Forwarded::NAME).parse().map_err(|e| fault(&e))?;
        *request.headers_mut() = metadata.into_headers();
        Ok(request)
    }

    async fn send(&self, request: Request<Body>, is_bulk: bool) -> Option<Response<Body>> {
        self.nodes.channel(self.node, is_bulk)?.oneshot(request).await.ok()
    }
}

/// Serves the calls that other nodes forward. Only the peer listener may offer it.
#[derive(Clone)]
pub struct Forwarded {
    server: RoutedServer,
    state: Arc<FlightState>,
}

impl Forwarded {
    pub(crate) fn new(server: RoutedServer, state: Arc<FlightState>) -> Self {
        Self { server, state }
    }

    fn read<T: DeserializeOwned>(&self, headers: &HeaderMap) -> Option<T> {
        let bytes = BASE64.decode(headers.get(HEADER)?.as_bytes()).ok()?;
        let addressed: Addressed<T> = rmp_serde::from_slice(&bytes).ok()?;
        (addressed.node == self.state.node).then_some(addressed.content)
    }

    fn is_draining(&self) -> bool {
        let record = self.state.engine.catalog().view().get::<keyspace::Nodes>(&self.state.node);
        matches!(record, Ok(Some(node)) if node.state == NodeState::Draining)
    }

    /// A stopping node gives up whatever another can continue. A draining one gives up a session
    /// between two transactions, so that the next begins elsewhere.
    fn accepts(&self, Probe { tenant, user, interest }: Probe) -> bool {
        let state = &self.state;
        let transactions = &self.state.transactions;
        let is_stopping = state.is_leaving.load(Ordering::Relaxed);
        match interest {
            Interest::Transaction(series) => transactions.get(tenant, user, series).is_some(),
            Interest::Result => true,
            Interest::Query => !is_stopping,
            Interest::Session(_) if !is_stopping && !self.is_draining() => true,
            Interest::Session(id) => {
                let Some((session, copy)) = state.sessions.find(tenant, user, id) else {
                    return false;
                };
                let begun = *session.begun.lock();
                let open = begun.and_then(|id| transactions.get(tenant, user, id.series));
                let is_needed = |transaction: Arc<Transaction>| {
                    !is_stopping
                        || transaction.is_in_progress()
                        || !transaction.is_empty() && !state.running.is_closed()
                };
                copy != ClientCopy::Complete || open.is_some_and(is_needed)
            }
        }
    }

    /// Turns a forwarded call into the client's call, or answers it.
    fn admit(&self, head: &mut Parts) -> Result<(), Status> {
        let method = head.uri.path().rsplit('/').next().unwrap_or_default();
        let refused = || Status::unavailable("this node does not take the call");
        if method == PROBE {
            let accepts = self.read(&head.headers).is_some_and(|probe| self.accepts(probe));
            return Err(if accepts { Status::ok("") } else { refused() });
        }
        let Origin { client, options } = self.read(&head.headers).ok_or_else(refused)?;
        head.uri = format!("/{}/{method}", Router::NAME).parse().map_err(|_| refused())?;
        head.extensions.insert(Connection::from_address(client));
        head.extensions
            .insert(options.map_or(Hop::Home, |guest_options| Hop::Guest(Box::new(guest_options))));
        Ok(())
    }
}

impl NamedService for Forwarded {
    const NAME: &'static str = "lakewright.cluster.ForwardedFlight";
}

impl Service<Request<Body>> for Forwarded {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Response<Body>, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let (mut head, body) = request.into_parts();
        match self.admit(&mut head) {
            Ok(()) => Box::pin(self.server.clone().oneshot(Request::from_parts(head, body))),
            Err(answer) => Box::pin(std::future::ready(Ok(answer.into_http()))),
        }
    }
}
