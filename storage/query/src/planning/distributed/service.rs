//! The gRPC service that passes each call to the worker of its query.

use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use hyper::body::Frame;
use lakewright_proto::{Error, ErrorCode};
use tokio::runtime::Handle;
use tokio::task::JoinSet;
use tonic::Status;
use tonic::body::Body;
use tonic::codegen::Service;
use tonic::codegen::http::{Request, Response};
use tonic::server::NamedService;

use super::ticket::{TICKET_HEADER, Ticket};
use super::worker::join;
use crate::execution::cluster::Running;
use crate::relations::resources::Resources;

/// Runs the tasks of distributed queries on the thread pool for long queries.
#[derive(Clone)]
pub struct WorkerService(pub(crate) Resources);

impl NamedService for WorkerService {
    const NAME: &'static str = "worker.WorkerService";
}

impl Service<Request<Body>> for WorkerService {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Response<Body>, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let threads = self.0.options().threads_for(true).cloned().unwrap_or_else(Handle::current);
        // Dropping the set aborts the call.
        let mut call = JoinSet::new();
        call.spawn_on(serve(self.0.clone(), request), &threads);
        Box::pin(async move {
            Ok(match call.join_next().await {
                Some(Ok(Ok(response))) => response,
                Some(Ok(Err(e))) => Status::from(e).into_http(),
                _ => Status::unavailable("the task did not start").into_http(),
            })
        })
    }
}

async fn serve(resources: Resources, request: Request<Body>) -> Result<Response<Body>, Error> {
    let header = request.headers().get(TICKET_HEADER).map(|value| value.as_bytes());
    let ticket: Ticket = serde_json::from_slice(header.unwrap_or_default()).map_err(|e| {
        Error::new(ErrorCode::InvalidArgument, format!("invalid query ticket: {e}"))
    })?;
    let running = join(&resources, &ticket)?;
    // Workers read from each other, so only the coordinator's calls may keep a query alive.
    let is_coordinator = request.uri().path().ends_with("/CoordinatorChannel");
    let response = running.worker.clone().into_worker_server().call(request);
    let Ok(response) = response.await;
    let query = is_coordinator.then_some(running);
    let threads = Handle::current();
    Ok(response.map(|body| Body::new(Reply { body, threads, _query: query })))
}

struct Reply {
    body: Body,
    threads: Handle,
    _query: Option<Arc<Running>>,
}

impl hyper::body::Body for Reply {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        let frame = ready!(Pin::new(&mut self.body).poll_frame(context));
        // A pool that shuts down drops its tasks, which the library takes for the end of the rows.
        let is_cut_short = matches!(&frame, Some(Ok(frame)) if frame.is_trailers())
            && matches!(self.threads.spawn(async {}).now_or_never(), Some(Err(_)));
        Poll::Ready(match is_cut_short {
            true => Some(Err(Status::unavailable("the node is stopping"))),
            false => frame,
        })
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }
}
