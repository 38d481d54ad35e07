//! Runs an optimized plan, and runs it again on one core if its joins exhaust the tenant's memory.

use std::sync::Arc;
use std::time::Duration;

use arrow_array::RecordBatch;
use datafusion::common::tree_node::TreeNode as _;
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::execution::{SendableRecordBatchStream, SessionState};
use datafusion::logical_expr::LogicalPlan;
use datafusion::physical_plan::execute_stream;
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use futures::{FutureExt as _, StreamExt as _, TryFutureExt as _, TryStreamExt, stream};
use lakewright_proto::{Error, boxed};
use lakewright_sql::cancel::{CancelGuard, CancelToken};

use super::Planner;
use crate::execution::cpu_meter::{CpuMeter, counting_scans, is_long};
use crate::execution::failure::{external, query_error};
use crate::execution::log;
use crate::execution::memory::check_literals;
use crate::execution::memory::slices::copying_slices;
use crate::execution::opaque::Opaque;
use crate::execution::pausing::pausing;
use crate::execution::small::{self, constant_row};
use crate::execution::stream::{
    QueryStream, client_batch, client_schema, coalesce_batches, spawn_stream,
};
use crate::execution::{Plan, kernels, physical_plan, verify};
use crate::planning::client::row_order::reads_sequence;
use crate::planning::distributed::coordinator;
use crate::planning::planned::Planned;
use crate::planning::search::table;
use crate::planning::{metrics, result_types};

impl Planner {
    /// Starts a plan on this node or on several.
    pub(crate) async fn start(
        &self,
        plan: LogicalPlan,
        cancel: &CancelToken,
    ) -> DfResult<SendableRecordBatchStream> {
        let is_optimizing = self.scope.session_settings.is_on("optional_optimizations");
        if let Some(row) = constant_row(&plan).filter(|_| is_optimizing) {
            let schema = row.schema();
            return Ok(Box::pin(RecordBatchStreamAdapter::new(schema, stream::iter([Ok(row)]))));
        }
        let physical = match self.is_small(&plan)? || reads_sequence(&plan)? {
            true => physical_plan(&plan, &self.on_one_core()).await?,
            false => physical_plan(&plan, &self.state).await?,
        };
        match coordinator::may_distribute(&self.scope, &plan, &physical) {
            true => coordinator::distribute(self, plan, physical, cancel.clone()).boxed().await,
            false => self.start_local(plan, physical),
        }
    }

    /// Returns whether a client would get its result sooner from one core.
    fn is_small(&self, plan: &LogicalPlan) -> DfResult<bool> {
        Ok(!self.scope.session_settings.user.is_empty()
            && !self.forces_parallel_mode()
            && small::needs_one_core(plan, self.scope.options.batch_rows)?)
    }

    pub(crate) fn forces_parallel_mode(&self) -> bool {
        let mode = self.scope.session_settings.settings.get("force_parallel_mode");
        mode.is_some_and(|mode| mode != "off")
    }

    /// Returns a session for queries of so few rows that planning dominates their time. It uses one
    /// core, and applies each optimizer rule once.
    pub(crate) fn for_few_rows(self) -> Self {
        let mut state = self.on_one_core();
        state.config_mut().options_mut().optimizer.max_passes = 1;
        Self { state: Opaque::new(*state), ..self }
    }

    fn on_one_core(&self) -> Box<SessionState> {
        let mut state = Box::new(SessionState::clone(&self.state));
        state.config_mut().options_mut().execution.target_partitions = 1;
        state
    }

    /// Starts a plan on this node.
    pub(crate) fn start_local(
        &self,
        plan: LogicalPlan,
        physical: Plan,
    ) -> DfResult<SendableRecordBatchStream> {
        let reserved = self.state.runtime_env().memory_pool.reserved();
        let has_join = physical.exists(|node| Ok(node.name().ends_with("HashJoinExec")))?;
        let mut rows = self.attempt(physical, &self.state)?;
        if !has_join || self.state.config().target_partitions() == 1 {
            return Ok(rows);
        }
        let planner = self.clone();
        let schema = rows.schema();
        let retried = async move {
            match rows.next().await {
                Some(Err(e)) if matches!(e.find_root(), DataFusionError::ResourcesExhausted(_)) => {
                    drop(rows);
                    let retry = planner.clone().retry(plan, reserved).map(Ok).boxed();
                    Ok(planner.run_on_query_pool(retry).await.map_err(external)??.boxed())
                }
                None => Ok(stream::empty().boxed()),
                first => DfResult::<_>::Ok(stream::iter(first).chain(rows).boxed()),
            }
        };
        Ok(Box::pin(RecordBatchStreamAdapter::new(schema, retried.boxed().try_flatten_stream())))
    }

    /// Plans for one core, where every hash join can spill.
    async fn retry(
        self,
        plan: LogicalPlan,
        reserved: usize,
    ) -> DfResult<SendableRecordBatchStream> {
        tracing::debug!(target: log::EXECUTION, tenant = %self.scope.tenant, "retrying a query with joins that can spill");
        self.await_release(reserved).await;
        let state = self.on_one_core();
        self.attempt(physical_plan(&plan, &state).await?, &state)
    }

    /// Waits briefly until the tenant's memory use is back at `reserved` bytes.
    pub(crate) async fn await_release(&self, reserved: usize) {
        let (interval, checks) = RELEASE_CHECKS;
        for _ in 0..checks {
            if self.state.runtime_env().memory_pool.reserved() <= reserved {
                break;
            }
            tokio::time::sleep(interval).await;
        }
    }

    /// Starts a physical plan on the thread pool for its priority.
    fn attempt(&self, plan: Plan, state: &SessionState) -> DfResult<SendableRecordBatchStream> {
        let Some(total) = &self.scope.overlay.rows_scanned else { return self.launch(plan, state) };
        let rows = self.launch(Arc::clone(&plan), state)?;
        Ok(counting_scans(rows, plan, Arc::clone(total)))
    }

    fn launch(&self, plan: Plan, state: &SessionState) -> DfResult<SendableRecordBatchStream> {
        let share = self.share();
        let is_low_priority = is_long(&plan) || share.is_busy();
        // A lookup is not optimized, so its properties are neither corrected nor used.
        let is_optimized = !small::is_lookup(&plan);
        let plan = match self.scope.session_settings.is_on("optional_optimizations") {
            true => kernels::with_kernels(copying_slices(plan)?)?,
            false => plan,
        };
        let plan = if is_optimized { verify::verified(plan)? } else { plan };
        let plan = lakewright_sql::subqueries::lazy::defer_errors(plan)?;
        let plan = if is_low_priority { pausing(plan, &share)? } else { plan };
        let Some(threads) = self.scope.options.threads_for(is_low_priority) else {
            return execute_stream(plan, state.task_ctx());
        };
        // Operators spawn their tasks on the current runtime.
        let _runtime = threads.enter();
        let effort = CpuMeter::new(&plan, share);
        let rows = execute_stream(plan, state.task_ctx())?;
        Ok(spawn_stream(rows, threads, Some(effort)))
    }

    /// Creates the physical plan and starts it on the thread pool for its priority.
    async fn execute(
        &self,
        planned: &Planned,
        cancel: &CancelToken,
    ) -> Result<SendableRecordBatchStream, Error> {
        let expanded = match planned.deferred() {
            Some(plan) => Some(
                metrics::expand_metrics(self, plan.clone())
                    .await?
                    .returning(result_types::result_types(&self.scope)),
            ),
            None => None,
        };
        let plan = expanded.as_ref().unwrap_or(planned).optimized(&self.state)?;
        // A plain search needs no physical plan.
        if let Some((search, columns)) = table::as_plain_search(plan) {
            let rows = search.rows(Some(&columns)).await.map_err(|e| query_error(&e))?;
            let schema = rows.schema();
            let rows = futures::stream::iter([Ok(rows)]);
            return Ok(Box::pin(RecordBatchStreamAdapter::new(schema, rows)));
        }
        check_literals(plan).map_err(|e| query_error(&e))?;
        let plan = cancel.guard_joins(plan.clone()).map_err(|e| query_error(&e))?;
        self.start(plan, cancel).boxed().await.map_err(|e| query_error(&e))
    }

    /// Runs a query once, or once per parameter row, subject to the memory and time limits.
    /// Dropping the stream cancels it.
    #[boxed]
    pub(crate) async fn run(&self, planned: Planned) -> Result<QueryStream, Error> {
        let planner = self.clone();
        let stop = CancelGuard::default();
        let watch = stop.watch();
        let begun = async move {
            match planned.each().map(|(_, rows)| rows.num_rows()) {
                None => planner.execute(&planned, &watch).await,
                Some(runs) => {
                    let stream = planner.execute_each(planned, runs, watch)?;
                    // Each execution is planned after the previous one finishes.
                    Ok(match &planner.scope.options.threads {
                        Some(threads) => spawn_stream(stream, threads, None),
                        None => stream,
                    })
                }
            }
        };
        let stream = self.run_on_query_pool(begun.boxed()).await?;
        Ok(QueryStream::new(stream, self.scope.options.timeout, self.disk.clone(), stop))
    }

    /// Runs the query for each parameter row in turn and coalesces the result batches.
    fn execute_each(
        &self,
        planned: Planned,
        runs: usize,
        watch: CancelToken,
    ) -> Result<SendableRecordBatchStream, Error> {
        let schema = client_schema(planned.optimized(&self.state)?.schema().as_arrow());
        let planner = self.clone();
        let result_schema = schema.clone();
        let run = move |row| {
            let planner = planner.clone();
            let planned = planned.clone();
            let watch = watch.clone();
            async move {
                // A search may never yield, so allow other tasks and cancellation to run.
                tokio::task::yield_now().await;
                let failed = |e: Error| DataFusionError::External(Box::new(e));
                let planned = planner.execution(&planned, row).await.map_err(failed)?;
                planner.execute(&planned, &watch).await.map_err(failed)
            }
            .boxed()
        };
        let results = futures::stream::iter(0..runs).then(run).try_flatten();
        let results = results
            .map(move |batch| client_batch(&result_schema, &batch?).map_err(DataFusionError::from));
        let size = self.scope.options.batch_rows;
        Ok(Box::pin(RecordBatchStreamAdapter::new(
            schema.clone(),
            coalesce_batches(schema, size, results),
        )))
    }

    /// Plans and runs a query and collects its result, which must be small.
    #[boxed]
    pub(crate) async fn collect(&self, sql: &str) -> Result<Vec<RecordBatch>, Error> {
        let planned = self.plan(sql).await?;
        self.run(planned).await?.try_collect().await
    }
}

/// How often, and how many times, a retry checks that the first attempt has released its memory.
const RELEASE_CHECKS: (Duration, usize) = (Duration::from_millis(10), 100);
