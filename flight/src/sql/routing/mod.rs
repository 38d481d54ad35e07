//! Sends each call to the node that has its session, transaction or result.
//!
//! That node is asked first whether it takes the call. If not, the call runs here, where its session
//! is restored or it gets an error. A forwarded call is never repeated, since it may have run.
//!
//! That request is a **probe**. A **hop** is one forwarding: either **home**, to the node of the
//! call's session, or as a **guest** to the node of its transaction or result. A guest carries the
//! options of its session.

mod bodies;
mod forward;
mod target;

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::{Context, Poll};

use arrow_flight::flight_service_server::FlightServiceServer;
use futures::future::{BoxFuture, join_all};
use lakewright_proto::NodeId;
use tonic::Status;
use tonic::body::Body;
use tonic::codegen::http::request::Parts;
use tonic::codegen::http::{Request, Response};
use tonic::metadata::MetadataMap;
use tonic::server::NamedService;
use tower::{Service, ServiceExt as _};

use super::calls::FlightSql;
use super::gate::FlightGate;
use super::visit::{Hop, Visit};
use crate::session::located::node_of;
use crate::state::Nodes;
use forward::{Interest, Link, Probe};
use target::Target;

pub use forward::Forwarded;
pub(crate) use forward::RoutedServer;

type Handlers = FlightServiceServer<FlightGate>;

/// The Flight service of a listener.
#[derive(Clone)]
pub struct Router {
    handlers: Handlers,
    sql: FlightSql,
    message_bytes: usize,
}

/// The node that serves a call.
struct Route {
    node: NodeId,
    hop: Hop,
    is_bulk: bool,
}

impl Router {
    pub(crate) fn new(handlers: Handlers, sql: FlightSql, message_bytes: usize) -> Self {
        Self { handlers, sql, message_bytes }
    }

    async fn serve(self, request: Request<Body>) -> Result<Response<Body>, Infallible> {
        let (head, body) = request.into_parts();
        let visit = Arc::new(Visit::new(&head));
        Ok(self.answer(&visit, head, body).await.unwrap_or_else(Status::into_http))
    }

    async fn answer(
        self,
        visit: &Arc<Visit>,
        mut head: Parts,
        mut body: Body,
    ) -> Result<Response<Body>, Status> {
        let state = &*self.sql.parts;
        let may_leave = !visit.is_console() && !matches!(visit.hop, Some(Hop::Guest(_)));
        if let Some(nodes) = state.other_nodes().filter(|_| may_leave) {
            let route = Box::pin(self.route(nodes, visit, &head, &mut body)).await?;
            if let Some(Route { node, hop, is_bulk }) = route {
                let link = Link { state, nodes, node };
                return Ok(Box::pin(link.forward(&head, body, &hop, is_bulk)).await?);
            }
        }
        head.extensions.insert(Arc::clone(visit));
        let Ok(mut response) = self.handlers.oneshot(Request::from_parts(head, body)).await;
        visit.finish(state, response.headers_mut()).await?;
        Ok(response)
    }

    /// Returns `None` for a call that this node serves or refuses.
    async fn route(
        &self,
        nodes: &dyn Nodes,
        visit: &Visit,
        head: &Parts,
        body: &mut Body,
    ) -> Result<Option<Route>, Status> {
        let state = &*self.sql.parts;
        let session = visit.presented.id;
        let away = session.filter(|id| visit.hop.is_none() && node_of(*id) != state.node);
        let has_command = target::has_command(&visit.method);
        if away.is_none() && !has_command {
            return Ok(None);
        }
        let metadata = MetadataMap::from_headers(head.headers.clone());
        let call = tonic::Request::from_parts(metadata, head.extensions.clone(), ());
        let login = self.sql.authenticate(&call).map(|(who, _)| who);
        *visit.login.lock() = Some(login.clone());
        let Ok(who) = login else { return Ok(None) };
        let first = match has_command {
            true => bodies::peek(body, self.message_bytes).await?,
            false => None,
        };
        let command = first.as_ref().and_then(|first| target::read(&visit.method, first));
        let is_bulk = command.as_ref().is_some_and(target::Call::is_bulk);
        visit.is_bulk.store(is_bulk, Ordering::Relaxed);
        let probe = |interest| Probe { tenant: who.tenant_id, user: who.user_id, interest };
        let link = |node| Link { state, nodes, node };
        if let Some(id) = away
            && link(node_of(id)).accepts(&probe(Interest::Session(id))).await
        {
            return Ok(Some(Route { node: node_of(id), hop: Hop::Home, is_bulk }));
        }
        let has_session = session.is_some() || !visit.is_proxied;
        let (node, interest) = match command.and_then(|c| c.target(state, &who, has_session)) {
            None => return Ok(None),
            Some(Target::All) => {
                let hop = Hop::Guest(Box::default());
                let first = first.unwrap_or_default();
                let links: Vec<_> = nodes.others().into_iter().map(link).collect();
                join_all(links.iter().map(|link| link.notify(head, first.clone(), &hop))).await;
                return Ok(None);
            }
            Some(Target::Query(id)) => (node_of(id), Interest::Query),
            Some(Target::Result(id)) => (node_of(id), Interest::Result),
            Some(Target::Transaction(id)) => (id.node, Interest::Transaction(id.series)),
        };
        if node == state.node {
            return Ok(None);
        }
        let Ok(caller) = visit.caller(state, who.clone()) else { return Ok(None) };
        // A call cannot be parted from its temporary tables, nor a driver from its transaction.
        let begun = caller.state.begun.lock().map(|begun| begun.series);
        let session_series = [begun, *caller.state.ended_series.lock()];
        let stays = matches!(interest, Interest::Transaction(series)
            if caller.state.is_bound() || session_series.contains(&Some(series)));
        if stays || !link(node).accepts(&probe(interest)).await {
            return Ok(None);
        }
        Ok(Some(Route { node, hop: Hop::Guest(Box::new(caller.state.options())), is_bulk }))
    }
}

impl NamedService for Router {
    const NAME: &'static str = Handlers::NAME;
}

impl Service<Request<Body>> for Router {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Response<Body>, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        Box::pin(self.clone().serve(request))
    }
}
