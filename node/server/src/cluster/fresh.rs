//! Makes admin API reads linearizable by waiting until this node has applied all acknowledged
//! commits.

use std::sync::Arc;
use std::task::{Context, Poll};

use futures::future::BoxFuture;
use lakewright_raft::MetaLog as _;
use tonic::body::Body;
use tonic::codegen::http::{Request, Response};
use tonic::codegen::{Body as HttpBody, Bytes, StdError};
use tonic::server::NamedService;
use tonic::Status;

use super::health::Health;
use super::links::Links;
use super::log::ClusterLog;

/// A header that allows stale reads, which work for a limited time without a leader.
pub const STALE: &str = "lakewright-stale";
/// Status calls, which never wait.
const ALWAYS: [&str; 2] =
    ["/lakewright.admin.v1.Admin/GetNode", "/lakewright.admin.v1.Admin/GetCluster"];

/// A service with a read barrier before each call.
#[derive(Clone)]
pub struct Fresh<S> {
    inner: S,
    log: ClusterLog,
    health: Arc<Health>,
}

impl<S> Fresh<S> {
    /// Wraps a service that reads the catalog.
    pub fn new(inner: S, links: &Links) -> Self {
        Self { inner, log: links.log.clone(), health: Arc::clone(&links.health) }
    }
}

impl<S: NamedService> NamedService for Fresh<S> {
    const NAME: &'static str = S::NAME;
}

impl<S, B, A> tower::Service<Request<B>> for Fresh<S>
where
    S: tower::Service<Request<B>, Response = Response<A>> + Clone + Send + 'static,
    S::Future: Send,
    B: Send + 'static,
    A: HttpBody<Data = Bytes> + Send + 'static,
    A::Error: Into<StdError>,
{
    type Response = Response<Body>;
    type Error = S::Error;
    type Future = BoxFuture<'static, Result<Response<Body>, S::Error>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), S::Error>> {
        self.inner.poll_ready(cx)
    }

    fn call(&mut self, request: Request<B>) -> Self::Future {
        // Call the instance that was polled ready, and keep the clone for the next call.
        let clone = self.inner.clone();
        let mut inner = std::mem::replace(&mut self.inner, clone);
        let is_exempt = self.log.is_alone() || ALWAYS.contains(&request.uri().path());
        let allows_stale = request.headers().contains_key(STALE);
        let log = self.log.clone();
        let health = Arc::clone(&self.health);
        Box::pin(async move {
            if !is_exempt {
                let checked =
                    if allows_stale { health.check_serving() } else { log.read_index().await };
                if let Err(e) = checked {
                    return Ok(Status::from(e).into_http());
                }
            }
            Ok(inner.call(request).await?.map(Body::new))
        })
    }
}
