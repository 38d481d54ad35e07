//! Connects the tasks of a query: in process on the same node, and with gRPC otherwise.

use std::sync::{Arc, Weak};

use arrow_array::RecordBatch;
use datafusion::common::{exec_datafusion_err, internal_datafusion_err, not_impl_err};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::execution::TaskContext;
use datafusion::physical_plan::metrics::ExecutionPlanMetricsSet;
use datafusion::prelude::SessionConfig;
use datafusion_distributed::grpc::{BoxCloneSyncChannel, create_worker_client};
use datafusion_distributed::{
    ChannelResolver, CoordinatorToWorkerMsg, DistributedExt as _, ExecuteTaskRequest,
    GetWorkerInfoRequest, GetWorkerInfoResponse, RouteTasksEvent, RouteTasksEventResponse,
    RouteTasksHandler, Worker, WorkerChannel, WorkerToCoordinatorMsg,
};
use futures::stream::{self, BoxStream};
use futures::{FutureExt as _, StreamExt as _, TryFutureExt as _, TryStreamExt as _};
use lakewright_proto::{NodeId, async_impl};
use reqwest::Url;
use tokio::sync::mpsc;
use tonic::codegen::http::{HeaderMap, HeaderValue};
use tonic::metadata::MetadataMap;
use uuid::Uuid;

use super::errors::Failure;
use super::ticket::{TICKET_HEADER, Ticket};
use crate::execution::cluster::Cluster;
use crate::execution::failure::external;
use crate::relations::resources::Resources;

/// A stream stops receiving once this many bytes await their reader.
const STREAM_BUFFER_BYTES: usize = 64 << 10;

type Batches = BoxStream<'static, DfResult<RecordBatch>>;
type Commands = BoxStream<'static, CoordinatorToWorkerMsg>;
type Reports = BoxStream<'static, DfResult<WorkerToCoordinatorMsg>>;

/// Places a stage on all of these nodes, or on the first if it has one task.
pub(super) struct Routes(pub Vec<NodeId>);

impl RouteTasksHandler for Routes {
    fn handle(&self, stage: RouteTasksEvent<'_>) -> Option<DfResult<RouteTasksEventResponse>> {
        let mut nodes: Vec<_> = self.0.iter().take(stage.task_count).collect();
        // A node then reads, and caches, the same part of a table for every coordinator.
        nodes.sort_unstable();
        let urls: Result<_, _> =
            nodes.iter().map(|node| Url::parse(&format!("node:{}", node.0))).collect();
        Some(urls.map(RouteTasksEventResponse::new).map_err(|e| internal_datafusion_err!("{e}")))
    }
}

/// Opens the connections of one query.
#[derive(Clone)]
pub(super) struct Channels {
    cluster: Arc<Cluster>,
    local_node: NodeId,
    query: Uuid,
    ticket: HeaderValue,
    /// Reports a lost worker immediately. The library reports it only after the last row.
    failures: Option<mpsc::Sender<Failure>>,
}

impl Channels {
    pub fn new(
        resources: &Resources,
        ticket: &Ticket,
        failures: Option<mpsc::Sender<Failure>>,
    ) -> DfResult<Self> {
        let json = serde_json::to_vec(ticket).map_err(|e| internal_datafusion_err!("{e}"))?;
        Ok(Self {
            cluster: Arc::clone(&resources.cluster),
            local_node: resources.options().node,
            query: ticket.id,
            ticket: HeaderValue::from_bytes(&json).map_err(|e| internal_datafusion_err!("{e}"))?,
            failures,
        })
    }

    pub fn install(self, config: &mut SessionConfig) -> DfResult<()> {
        config.set_distributed_channel_resolver(self);
        config.set_distributed_compression(None)?;
        config.set_distributed_worker_connection_buffer_budget_bytes(STREAM_BUFFER_BYTES)
    }

    fn local(&self) -> DfResult<Worker> {
        let running = self.cluster.queries.lock().get(&self.query).and_then(Weak::upgrade);
        running.map(|r| r.worker.clone()).ok_or_else(|| exec_datafusion_err!("the query has ended"))
    }

    fn remote(&self, node: NodeId) -> DfResult<Box<dyn WorkerChannel>> {
        let workers = self.cluster.workers.get();
        let workers = workers.ok_or_else(|| exec_datafusion_err!("its address is unknown"))?;
        Ok(create_worker_client(BoxCloneSyncChannel::new(workers.channel(node).map_err(external)?)))
    }

    fn headers(&self) -> HeaderMap {
        let mut metadata = MetadataMap::new();
        if let Some(workers) = self.cluster.workers.get() {
            workers.stamp(&mut metadata);
        }
        let mut headers = metadata.into_headers();
        headers.insert(TICKET_HEADER, self.ticket.clone());
        headers
    }
}

#[async_impl]
impl ChannelResolver for Channels {
    async fn get_worker_client_for_url(&self, url: &Url) -> DfResult<Box<dyn WorkerChannel>> {
        let node = url.path().parse().map_err(|_| internal_datafusion_err!("no node at {url}"))?;
        Ok(Box::new(Connection { channels: self.clone(), node: NodeId(node) }))
    }
}

#[derive(Clone)]
struct Connection {
    channels: Channels,
    node: NodeId,
}

impl Connection {
    async fn control(self, commands: Commands) -> DfResult<Reports> {
        let headers = self.channels.headers();
        if self.node == self.channels.local_node {
            let worker = self.channels.local()?;
            let commands = commands.map(Ok).boxed();
            return worker.coordinator_channel(headers, commands).boxed().await;
        }
        self.channels.remote(self.node)?.coordinator_channel(headers, commands).await
    }

    async fn read(
        self,
        request: ExecuteTaskRequest,
        metrics: ExecutionPlanMetricsSet,
        context: Arc<TaskContext>,
    ) -> DfResult<Batches> {
        if self.node == self.channels.local_node {
            let (streams, _) = self.channels.local()?.execute_task(request).boxed().await?;
            return Ok(stream::select_all(streams).boxed());
        }
        let mut client = self.channels.remote(self.node)?;
        let streams =
            client.execute_task(self.channels.headers(), request, metrics, &context).await?;
        Ok(stream::select_all(streams).boxed())
    }
}

#[async_impl]
impl WorkerChannel for Connection {
    async fn coordinator_channel(&mut self, _: HeaderMap, commands: Commands) -> DfResult<Reports> {
        let node = self.node;
        let failures = self.channels.failures.clone();
        let report = move |e: DataFusionError| {
            if let Some(failures) = &failures {
                // The first failure suffices.
                _ = failures.try_send(Failure::of_call(node, &e));
            }
            Failure::of_call(node, &e).encode()
        };
        Ok(self.clone().control(commands).boxed().try_flatten_stream().map_err(report).boxed())
    }

    /// Gives each partition its own stream. With a shared buffer, a merge could wait forever for
    /// one partition while another has filled the buffer.
    async fn execute_task(
        &mut self,
        _: HeaderMap,
        request: ExecuteTaskRequest,
        metrics: ExecutionPlanMetricsSet,
        context: &Arc<TaskContext>,
    ) -> DfResult<Vec<Batches>> {
        let node = self.node;
        let mut streams = Vec::new();
        for partition in request.target_partition_start..request.target_partition_end {
            let request = ExecuteTaskRequest {
                task_key: request.task_key,
                target_partition_start: partition,
                target_partition_end: partition + 1,
                producer_head_spec: request.producer_head_spec.clone(),
            };
            let rows = self.clone().read(request, metrics.clone(), Arc::clone(context)).boxed();
            let rows =
                rows.try_flatten_stream().map_err(move |e| Failure::of_call(node, &e).encode());
            streams.push(rows.boxed());
        }
        Ok(streams)
    }

    async fn get_worker_info(
        &mut self,
        _: GetWorkerInfoRequest,
    ) -> DfResult<GetWorkerInfoResponse> {
        not_impl_err!("workers check the version in the ticket")
    }
}
