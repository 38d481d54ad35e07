//! Runs an optimized plan, and runs it again on one core if its joins exhaust the tenant's memory.

use std::time::Duration;

use datafusion::common::tree_node::TreeNode as _;
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::execution::{SendableRecordBatchStream, SessionState};
use datafusion::logical_expr::LogicalPlan;
use datafusion::physical_plan::execute_stream;
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use futures::{stream, FutureExt as _, StreamExt as _, TryFutureExt as _};

use crate::cpu_meter::{is_long, CpuMeter};
use crate::failure::external;
use crate::pausing::pausing;
use crate::session::QuerySession;
use crate::stream::spawn_stream;

/// How often, and how many times, a retry checks that the first attempt has released its memory.
const RELEASE_CHECKS: (Duration, usize) = (Duration::from_millis(10), 100);

impl QuerySession {
    /// Starts a plan on the thread pool for its priority.
    pub(crate) async fn start(&self, plan: LogicalPlan) -> DfResult<SendableRecordBatchStream> {
        let reserved = self.state.runtime_env().memory_pool.reserved();
        let (mut rows, has_join) = self.attempt(&plan, &self.state).await?;
        if !has_join || self.state.config().target_partitions() == 1 {
            return Ok(rows);
        }
        let (session, schema) = (self.clone(), rows.schema());
        let retried = async move {
            match rows.next().await {
                Some(Err(e)) if matches!(e.find_root(), DataFusionError::ResourcesExhausted(_)) => {
                    drop(rows);
                    let retry = session.clone().retry(plan, reserved).map(Ok).boxed();
                    Ok(session.run_on_query_pool(retry).await.map_err(external)??.boxed())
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
        tracing::debug!(tenant = %self.tenant(), "retrying a query with joins that can spill");
        let (interval, checks) = RELEASE_CHECKS;
        for _ in 0..checks {
            if self.state.runtime_env().memory_pool.reserved() <= reserved {
                break;
            }
            tokio::time::sleep(interval).await;
        }
        let mut state = SessionState::clone(&self.state);
        let options = &mut state.config_mut().options_mut().execution;
        options.target_partitions = 1;
        // Each sort reserves this before it reads a row, which must leave room for the joins.
        let reserve = &mut options.sort_spill_reservation_bytes;
        *reserve = (*reserve).min(self.scope.options.memory_per_tenant / 16);
        Ok(self.attempt(&plan, &state).await?.0)
    }

    /// Returns the result, and whether the physical plan has a hash join.
    async fn attempt(
        &self,
        plan: &LogicalPlan,
        state: &SessionState,
    ) -> DfResult<(SendableRecordBatchStream, bool)> {
        let plan = state.query_planner().create_physical_plan(plan, state).await?;
        let has_join = plan.exists(|node| Ok(node.name().ends_with("HashJoinExec")))?;
        let share = self.share();
        let is_low_priority = is_long(&plan) || share.is_busy();
        let plan = if is_low_priority { pausing(plan, &share)? } else { plan };
        let Some(threads) = self.scope.options.threads_for(is_low_priority) else {
            return Ok((execute_stream(plan, state.task_ctx())?, has_join));
        };
        // Operators spawn their tasks on the current runtime.
        let _runtime = threads.enter();
        let effort = CpuMeter::new(&plan, share);
        let rows = execute_stream(plan, state.task_ctx())?;
        Ok((spawn_stream(rows, threads, Some(effort)), has_join))
    }
}
