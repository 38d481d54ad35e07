//! Connects the query engine to the other nodes, as a coordinator and as a worker.

use std::convert::Infallible;
use std::sync::{Arc, OnceLock};
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::Bytes;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_actors::placement::labelled;
use lakewright_actors::services::Services;
use lakewright_api::cluster::ActivityMessage;
use lakewright_catalog::records::{NodeRecord, NodeState};
use lakewright_proto::{Error, ErrorCode, NodeId};
use lakewright_query::activity::{Activity, Peers, Reply};
use lakewright_query::{QueryEngine, WorkerService, Workers};
use lakewright_raft::RaftMetaLog;
use tokio::runtime::Handle;
use tonic::Status;
use tonic::body::Body;
use tonic::codegen::http::{Request, Response};
use tonic::metadata::MetadataMap;
use tonic::server::NamedService;
use tonic::transport::Channel;
use tower::ServiceExt as _;

use super::peers::{SharedPeers, within};

const ACTIVITY_TIMEOUT: Duration = Duration::from_secs(10);

/// Runs query stages for other nodes. It trusts the plans, so only the peer listener may serve it.
#[derive(Clone, Default)]
pub struct WorkerEndpoint(Arc<OnceLock<(WorkerService, Arc<Activity>)>>);

impl WorkerEndpoint {
    /// Starts accepting stages, and lets `engine` send its own to the members of `log`.
    pub fn open(
        &self,
        engine: &QueryEngine,
        services: Arc<Services>,
        peers: SharedPeers,
        log: RaftMetaLog,
    ) {
        let workers = ClusterWorkers { services, peers, log, network: Handle::current() };
        engine.activity().set_peers(Box::new(workers.clone()));
        engine.set_workers(Arc::new(workers));
        self.0.get_or_init(|| (engine.worker_service(), Arc::clone(engine.activity())));
    }

    /// Answers another node's request about the clients of this one.
    pub(super) async fn activity(
        &self,
        message: ActivityMessage,
    ) -> Result<ActivityMessage, Status> {
        let (_, activity) =
            self.0.get().ok_or_else(|| Status::unavailable("this node is still starting"))?;
        Ok(ActivityMessage { body: activity.answer(&message.body).await? })
    }
}

impl NamedService for WorkerEndpoint {
    const NAME: &'static str = WorkerService::NAME;
}

impl tower::Service<Request<Body>> for WorkerEndpoint {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Response<Body>, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        match self.0.get() {
            Some((service, _)) => Box::pin(service.clone().oneshot(request)),
            None => {
                let refusal = Status::unavailable("this node is still starting");
                Box::pin(std::future::ready(Ok(refusal.into_http())))
            }
        }
    }
}

#[derive(Clone)]
struct ClusterWorkers {
    services: Arc<Services>,
    peers: SharedPeers,
    log: RaftMetaLog,
    /// Drives the connections, so that busy query threads do not delay keepalives.
    network: Handle,
}

impl ClusterWorkers {
    fn eligible(&self) -> Result<Vec<NodeId>, Error> {
        let members = self.services.catalog.view().members()?;
        let avoided = self.services.outages.avoided();
        let workers = members.into_iter().filter(is_worker).map(|node| node.id);
        Ok(workers.filter(|id| !avoided.contains(id)).collect())
    }
}

fn is_worker(node: &NodeRecord) -> bool {
    let has = |label: &str| labelled(&node.labels, label);
    // Another release may decode plans or hash rows differently.
    node.version == lakewright_proto::version!()
        && node.state == NodeState::Active
        && (has("query") || !has("ingest"))
}

impl Workers for ClusterWorkers {
    fn nodes(&self) -> Vec<NodeId> {
        self.eligible().unwrap_or_else(|e| {
            tracing::warn!(error = %e, "cannot list the query workers");
            Vec::new()
        })
    }

    fn channel(&self, node: NodeId) -> Result<Channel, Error> {
        let address = self.log.address_of(node.0).ok_or_else(|| {
            Error::new(ErrorCode::Unavailable, format!("node {node} has left the cluster"))
        })?;
        let _runtime = self.network.enter();
        self.peers.for_queries(&address)
    }

    fn stamp(&self, metadata: &mut MetadataMap) {
        self.peers.stamp(metadata);
    }
}

impl Peers for ClusterWorkers {
    fn broadcast(&self, body: Bytes) -> Result<Vec<Reply>, Error> {
        let unavailable = || Error::new(ErrorCode::Unavailable, "the node is down");
        let send = |node: NodeRecord| {
            let can_answer = node.state != NodeState::Dead;
            let address = self.log.address_of(node.id.0).filter(|_| can_answer);
            let peers = Arc::clone(&self.peers);
            let body = body.clone();
            let call = self.network.spawn(async move {
                let mut client = peers.to(&address.ok_or_else(unavailable)?)?;
                within(ACTIVITY_TIMEOUT, client.activity(ActivityMessage { body }))
                    .await
                    .map(|answer| answer.body)
            });
            (node.id, call.map(move |done| done.unwrap_or_else(|_| Err(unavailable()))).boxed())
        };
        let members = self.services.catalog.view().members()?;
        Ok(members.into_iter().filter(|node| node.id != self.services.node).map(send).collect())
    }
}
