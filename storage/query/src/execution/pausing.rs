//! Pauses the operators of a long query while its tenant must yield the CPU.

use std::fmt;
use std::sync::Arc;
use std::task::ready;

use datafusion::common::tree_node::{Transformed, TransformedResult as _, TreeNode as _};
use datafusion::common::{Statistics, internal_err};
use datafusion::error::Result as DfResult;
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::{DisplayAs, DisplayFormatType, ExecutionPlan, PlanProperties};
use futures::StreamExt as _;
use lakewright_storage::shares::TenantShare;

/// Name fragments of CPU-intensive operators. Pausing scans is not enough, because sorts and
/// aggregates keep working after their last input, especially after a spill.
const WORKING: [&str; 4] = ["DataSource", "Aggregate", "Sort", "Join"];

/// Makes the CPU-intensive operators of a plan pausable.
pub(crate) fn pausing(
    plan: Arc<dyn ExecutionPlan>,
    share: &TenantShare,
) -> DfResult<Arc<dyn ExecutionPlan>> {
    let pauses = |step| Ok(Transformed::yes(pausing_operator(step, share)));
    plan.transform_up(pauses).data()
}

/// Makes one operator pausable, if it is CPU-intensive.
pub(crate) fn pausing_operator(
    step: Arc<dyn ExecutionPlan>,
    share: &TenantShare,
) -> Arc<dyn ExecutionPlan> {
    match WORKING.iter().any(|word| step.name().contains(word)) {
        true => Arc::new(PausingExec { step, share: share.clone() }),
        false => step,
    }
}

#[derive(Debug)]
struct PausingExec {
    step: Arc<dyn ExecutionPlan>,
    share: TenantShare,
}

impl DisplayAs for PausingExec {
    fn fmt_as(&self, _: DisplayFormatType, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl ExecutionPlan for PausingExec {
    fn name(&self) -> &'static str {
        "PausingExec"
    }

    fn properties(&self) -> &Arc<PlanProperties> {
        self.step.properties()
    }

    fn children(&self) -> Vec<&Arc<dyn ExecutionPlan>> {
        vec![&self.step]
    }

    fn with_new_children(
        self: Arc<Self>,
        children: Vec<Arc<dyn ExecutionPlan>>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        let Ok([step]) = <[_; 1]>::try_from(children) else {
            return internal_err!("PausingExec requires exactly one child");
        };
        Ok(Arc::new(Self { step, share: self.share.clone() }))
    }

    fn partition_statistics(&self, partition: Option<usize>) -> DfResult<Arc<Statistics>> {
        self.step.partition_statistics(partition)
    }

    fn execute(
        &self,
        partition: usize,
        context: Arc<TaskContext>,
    ) -> DfResult<SendableRecordBatchStream> {
        let mut batches = self.step.execute(partition, context)?;
        let mut gate = self.share.gate();
        // Check on every poll, because an operator may be polled many times per batch.
        let batches = futures::stream::poll_fn(move |context| {
            ready!(gate.poll_open(context));
            batches.poll_next_unpin(context)
        });
        Ok(Box::pin(RecordBatchStreamAdapter::new(self.schema(), batches)))
    }
}

#[cfg(test)]
mod tests {
    //! Tests that only a busy tenant's operators pause for other tenants.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::time::{Duration, Instant};

    use datafusion::datasource::memory::MemorySourceConfig;
    use datafusion::physical_expr::PhysicalSortExpr;
    use datafusion::physical_expr::expressions::col;
    use datafusion::physical_plan::sorts::sort::SortExec;
    use futures::FutureExt as _;
    use lakewright_proto::TenantId;
    use lakewright_storage::shares::Shares;

    use super::*;
    use crate::tests::rows;
    use crate::tests::schema;

    #[tokio::test]
    async fn a_busy_tenants_scan_pauses_while_another_tenant_queries() {
        let shares = Arc::new(Shares::new(2, true));
        let [busy, neighbour] = [(); 2].map(|()| TenantId::generate());
        let is_ready = |tenant| {
            let scan = MemorySourceConfig::try_new_exec(&[vec![rows(0, 3)]], schema(), None);
            let plan = pausing(scan.unwrap(), &shares.of(tenant)).unwrap();
            plan.execute(0, Arc::default()).unwrap().next().now_or_never().is_some()
        };
        shares.add(neighbour, Duration::ZERO);
        shares.add(busy, Duration::from_secs(1 << 30));
        assert!(is_ready(busy));
        // Use a future time, so that the query stays active however slowly the test runs.
        shares.record_query_start(neighbour, Instant::now() + Duration::from_secs(50));
        assert!(!is_ready(busy) && is_ready(neighbour));
    }

    #[tokio::test]
    async fn a_sort_pauses_even_after_reading_all_input() {
        let shares = Arc::new(Shares::new(2, true));
        let [busy, neighbour] = [(); 2].map(|()| TenantId::generate());
        shares.add(neighbour, Duration::ZERO);
        shares.add(busy, Duration::from_secs(1 << 30));
        let scan = MemorySourceConfig::try_new_exec(&[vec![rows(0, 20_000)]], schema(), None);
        let key = col(schema().field(0).name(), &schema()).unwrap();
        let sort = SortExec::new([PhysicalSortExpr::new_default(key)].into(), scan.unwrap());
        let plan = pausing(Arc::new(sort), &shares.of(busy)).unwrap();
        let mut sorted = plan.execute(0, Arc::default()).unwrap();
        assert!(sorted.next().await.unwrap().unwrap().num_rows() < 20_000);
        shares.record_query_start(neighbour, Instant::now() + Duration::from_secs(50));
        assert!(sorted.next().now_or_never().is_none());
    }
}
