//! Decides whether to distribute a query, starts it, and retries it until its first row.

mod explain;

use std::sync::Arc;
use std::task::Poll;

use datafusion::common::not_impl_err;
use datafusion::error::Result as DfResult;
use datafusion::execution::{SendableRecordBatchStream, SessionState};
use datafusion::logical_expr::LogicalPlan;
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion_distributed::{DistributedExec, DistributedExt as _};
use futures::future::{BoxFuture, ready};
use futures::{FutureExt as _, StreamExt as _, TryFutureExt as _, TryStreamExt as _, stream};
use lakewright_proto::NodeId;
use lakewright_sql::cancel::CancelToken;
use tokio::sync::mpsc;

use super::Plan;
use super::channels::{Channels, Routes};
use super::codec::Codec;
use super::errors::Failure;
use super::operators::StageExec;
use super::size::{ROWS_PER_NODE, scanned_rows};
use super::stages::{self, Staged};
use super::ticket::Ticket;
use super::worker::join;
use crate::execution::failure::external;
use crate::execution::joins::push_down_keys;
use crate::execution::opaque::Opaque;
use crate::execution::pausing::pausing;
use crate::execution::table::source::SplitScans;
use crate::execution::{log, physical_plan};
use crate::planning::planner::Planner;
use crate::relations::scope::Scope;

/// A shuffle opens streams between all pairs of nodes.
const MAX_NODES: usize = 32;

fn count(outcome: &'static str) {
    ::metrics::counter!("lakewright_distributed_queries_total", "outcome" => outcome).increment(1);
}

fn distribution(scope: &Scope) -> &str {
    scope.session_settings.settings.get("distributed_queries").map_or("auto", String::as_str)
}

pub(super) fn is_forced(scope: &Scope) -> bool {
    distribution(scope) == "always"
}

/// Cheaply rules out most queries, given their plan for one node.
pub(crate) fn may_distribute(scope: &Scope, plan: &LogicalPlan, local: &Plan) -> bool {
    let Some(workers) = scope.resources.cluster.workers.get() else {
        return is_forced(scope);
    };
    is_forced(scope)
        || distribution(scope) == "auto"
            && (matches!(plan, LogicalPlan::Explain(_)) || scanned_rows(local) >= 2 * ROWS_PER_NODE)
            && workers.nodes().len() > 1
}

/// Starts a query on several nodes if possible, and otherwise starts `local`.
pub(crate) async fn distribute(
    caller: &Planner,
    plan: LogicalPlan,
    local: Plan,
    cancel: CancelToken,
) -> DfResult<SendableRecordBatchStream> {
    let query =
        Query { planner: caller.clone(), plan: Opaque::new(plan), local, cancel, failed: None };
    match &*query.plan {
        LogicalPlan::Explain(e) => explain::with_stages(&query, &e.plan).boxed().await,
        LogicalPlan::Analyze(a) => explain::analyze(&query, &a.input).boxed().await,
        _ => query.start().await,
    }
}

/// An attempt to distribute a query.
pub(super) struct Query {
    pub planner: Planner,
    plan: Opaque<LogicalPlan>,
    /// The plan for one node.
    pub local: Plan,
    cancel: CancelToken,
    /// The node on which the previous attempt failed.
    failed: Option<NodeId>,
}

impl Query {
    /// Chooses the nodes, starting with this one.
    fn nodes(&self, local: &Plan) -> Vec<NodeId> {
        let scope = &self.planner.scope;
        let mut nodes =
            scope.resources.cluster.workers.get().map(|w| w.nodes()).unwrap_or_default();
        nodes.retain(|node| Some(*node) != self.failed);
        nodes.sort_unstable_by_key(|node| (*node < scope.options.node, *node));
        nodes.truncate(MAX_NODES);
        if !is_forced(&self.planner.scope) {
            nodes.truncate(scanned_rows(local) / ROWS_PER_NODE);
        }
        nodes
    }

    /// Plans the stages. The error explains why the query must run on one node.
    pub async fn stage(&self, plan: &LogicalPlan, local: &Plan) -> DfResult<Staged> {
        let planner = &self.planner;
        let nodes = self.nodes(local);
        if nodes.len() < 2 {
            return not_impl_err!("no other node is available");
        }
        if planner.scope.overlay.partitions == Some(1)
            || !planner.scope.session_settings.is_on("optional_optimizations")
        {
            return not_impl_err!("the session is limited to one core");
        }
        let plan = physical_plan(plan, &planning_state(&planner.state)).await?;
        let plan = push_down_keys(plan, planner.state.config_options())?;
        stages::cut(
            plan,
            Codec::new(planner, self.cancel.clone()),
            nodes,
            is_forced(&planner.scope),
        )
    }

    pub fn start_local(&self) -> DfResult<SendableRecordBatchStream> {
        self.planner.start_local(LogicalPlan::clone(&self.plan), Arc::clone(&self.local))
    }

    /// Starts the stages. Returns the running plan and its rows, whose errors are [`Failure`]s.
    pub fn launch(&self, staged: Staged) -> DfResult<(Plan, SendableRecordBatchStream)> {
        let planner = &self.planner;
        let resources = &self.planner.scope.resources;
        let ticket = Ticket::new(planner, staged.id, staged.keys);
        let running = join(resources, &ticket).map_err(external)?;
        let (report, mut failures) = mpsc::channel(1);
        let mut state = SessionState::clone(&planner.state);
        state.config_mut().set_distributed_user_codec(staged.codec);
        state.config_mut().set_distributed_route_tasks_handler(Routes(staged.nodes));
        Channels::new(resources, &ticket, Some(report))?.install(state.config_mut())?;

        let head = lakewright_sql::subqueries::lazy::defer_errors(staged.plan)?;
        let head = pausing(head, &planner.share())?;
        let head = StageExec::plan(head, Some(running.limits.clone()));
        // Without metrics, workers would close the calls that keep their tasks alive.
        let plan: Plan = Arc::new(DistributedExec::new(head).with_metrics_collection(true));
        let _runtime = planner.scope.options.threads_for(true).map(|threads| threads.enter());
        let mut rows = plan.execute(0, state.task_ctx())?;
        count("started");
        let rows = stream::poll_fn(move |context| {
            let _alive = &running;
            match failures.poll_recv(context) {
                Poll::Ready(Some(failure)) => Poll::Ready(Some(Err(failure.encode()))),
                _ => rows.poll_next_unpin(context),
            }
        });
        let rows = RecordBatchStreamAdapter::new(plan.schema(), rows);
        Ok((plan, Box::pin(rows)))
    }

    fn start(self) -> BoxFuture<'static, DfResult<SendableRecordBatchStream>> {
        Box::pin(async move {
            match self.stage(&self.plan, &self.local).boxed().await {
                Ok(staged) => self.run(staged),
                Err(e) => {
                    let tenant = self.planner.scope.tenant;
                    let reason = stages::reason(&e);
                    tracing::info!(target: log::DISTRIBUTED_COORDINATOR, %tenant, %reason, "running a query on one node");
                    count("local");
                    self.start_local()
                }
            }
        })
    }

    fn run(self, staged: Staged) -> DfResult<SendableRecordBatchStream> {
        let reserved = self.planner.state.runtime_env().memory_pool.reserved();
        let schema = self.local.schema();
        let (_, rows) = self.launch(staged)?;
        let mut rows = rows
            .try_filter(|batch| ready(batch.num_rows() > 0))
            .map_err(|e| Failure::of(&e))
            .fuse()
            .boxed();
        let retried = async move {
            match rows.next().await {
                Some(Err(failure)) if failure.is_retryable => {
                    drop(rows);
                    let planner = self.planner.clone();
                    let retry = self.retry(failure, reserved).map(Ok).boxed();
                    Ok(planner.run_on_query_pool(retry).await.map_err(external)??.boxed())
                }
                first => {
                    let rows = stream::iter(first).chain(rows);
                    DfResult::<_>::Ok(rows.map_err(|failure| external(failure.error)).boxed())
                }
            }
        };
        Ok(Box::pin(RecordBatchStreamAdapter::new(schema, retried.boxed().try_flatten_stream())))
    }

    /// Reads the same snapshot again: once without the failed node, and then on this node alone.
    async fn retry(self, failure: Failure, reserved: usize) -> DfResult<SendableRecordBatchStream> {
        let tenant = self.planner.scope.tenant;
        tracing::warn!(target: log::DISTRIBUTED_COORDINATOR, %tenant, error = %failure.error, "retrying a distributed query");
        count("retried");
        self.planner.await_release(reserved).await;
        match failure.node.filter(|_| self.failed.is_none()) {
            None => self.start_local(),
            failed => Self { failed, ..self }.start().await,
        }
    }
}

/// Returns a session whose plans can be cut into stages.
fn planning_state(state: &SessionState) -> Opaque<SessionState> {
    let mut state = state.clone();
    state.config_mut().set_extension(Arc::new(SplitScans));
    let options = state.config_mut().options_mut();
    // A plan for one partition has no exchanges.
    options.execution.target_partitions = options.execution.target_partitions.max(2);
    // Dynamic filters are shared through memory, and the order of row groups is not encoded.
    options.optimizer.enable_dynamic_filter_pushdown = false;
    options.optimizer.enable_join_dynamic_filter_pushdown = false;
    options.optimizer.enable_topk_dynamic_filter_pushdown = false;
    options.optimizer.enable_sort_pushdown = false;
    Opaque::new(state)
}
