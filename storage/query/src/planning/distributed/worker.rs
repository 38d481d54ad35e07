//! The state of one distributed query on one node.

use std::sync::{Arc, Weak};

use datafusion::error::Result as DfResult;
use datafusion::execution::SessionState;
use datafusion_distributed::{
    DistributedExt as _, DistributedTaskContext, Worker, WorkerPlanRewriteEvent,
    WorkerPlanRewriteEventResponse, WorkerQueryContext, WorkerSessionBuilder,
};
use lakewright_proto::{Error, async_impl};
use lakewright_sql::cancel::CancelGuard;
use tokio::sync::watch;
use tokio::time::Instant;

use super::channels::Channels;
use super::codec::{Codec, reject_plain_scans};
use super::ticket::Ticket;
use crate::execution::cluster::{Limits, Running};
use crate::execution::failure::query_error;
use crate::execution::opaque::Opaque;
use crate::planning::planner::Planner;
use crate::relations::resources::Resources;

/// Returns the state of a query, which its first call creates.
pub(super) fn join(resources: &Resources, ticket: &Ticket) -> Result<Arc<Running>, Error> {
    let mut queries = resources.cluster.queries.lock();
    if let Some(running) = queries.get(&ticket.id).and_then(Weak::upgrade) {
        return Ok(running);
    }
    let running = start(&ticket.open(resources)?, ticket).map_err(|e| query_error(&e))?;
    let running = Arc::new(running);
    queries.retain(|_, query| query.strong_count() > 0);
    queries.insert(ticket.id, Arc::downgrade(&running));
    Ok(running)
}

fn start(planner: &Planner, ticket: &Ticket) -> DfResult<Running> {
    let alive = watch::Sender::new(());
    let cancel = CancelGuard::default();
    let limits = Limits {
        share: planner.share(),
        disk: planner.disk.clone(),
        started: Instant::now(),
        timeout: planner.scope.options.timeout,
        alive: alive.subscribe(),
    };
    let codec = Codec::new(planner, cancel.watch()).for_worker(limits.clone(), &ticket.keys);
    let mut state = SessionState::clone(&planner.state);
    state.config_mut().set_distributed_user_codec(codec);
    state.config_mut().set_distributed_worker_plan_rewrite_handler(check_plan);
    Channels::new(&planner.scope.resources, ticket, None)?.install(state.config_mut())?;
    let worker = Worker::from_session_builder(TaskSessions(Opaque::new(state)));
    Ok(Running { worker, limits, _alive: alive, _cancel: cancel })
}

fn check_plan(task: WorkerPlanRewriteEvent<'_>) -> DfResult<WorkerPlanRewriteEventResponse> {
    reject_plain_scans(&task.plan)?;
    Ok(WorkerPlanRewriteEventResponse::new(task.plan))
}

/// Gives each task the tenant's session, with its functions and memory pool.
struct TaskSessions(Opaque<SessionState>);

#[async_impl]
impl WorkerSessionBuilder for TaskSessions {
    async fn build_session_state(&self, mut context: WorkerQueryContext) -> DfResult<SessionState> {
        let config = context.builder.config().as_ref();
        let Some(task) = config.and_then(|c| c.get_extension::<DistributedTaskContext>()) else {
            return datafusion::common::internal_err!("the task has no index");
        };
        ::metrics::counter!("lakewright_query_tasks_total").increment(1);
        let mut state = SessionState::clone(&self.0);
        state.config_mut().set_extension(task);
        Ok(state)
    }
}
