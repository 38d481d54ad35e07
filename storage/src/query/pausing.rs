//! The scans of a long query, which pause between batches while its tenant is to give way.

use std::fmt;
use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TransformedResult as _, TreeNode as _};
use datafusion::common::{internal_err, Statistics};
use datafusion::error::Result as DfResult;
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::{DisplayAs, DisplayFormatType, ExecutionPlan, PlanProperties};
use futures::StreamExt as _;

use crate::shares::TenantShare;

/// The same plan with scans that pause.
pub(super) fn pausing(
    plan: Arc<dyn ExecutionPlan>,
    share: &TenantShare,
) -> DfResult<Arc<dyn ExecutionPlan>> {
    let pauses = |scan: Arc<dyn ExecutionPlan>| {
        Ok(match scan.name() {
            "DataSourceExec" => {
                Transformed::yes(Arc::new(PausingExec { scan, share: share.clone() }) as _)
            }
            _ => Transformed::no(scan),
        })
    };
    plan.transform_up(pauses).data()
}

#[derive(Debug)]
struct PausingExec {
    scan: Arc<dyn ExecutionPlan>,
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
        self.scan.properties()
    }

    fn children(&self) -> Vec<&Arc<dyn ExecutionPlan>> {
        vec![&self.scan]
    }

    fn with_new_children(
        self: Arc<Self>,
        children: Vec<Arc<dyn ExecutionPlan>>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        let Ok([scan]) = <[_; 1]>::try_from(children) else {
            return internal_err!("PausingExec has one child");
        };
        Ok(Arc::new(Self { scan, share: self.share.clone() }))
    }

    fn partition_statistics(&self, partition: Option<usize>) -> DfResult<Arc<Statistics>> {
        self.scan.partition_statistics(partition)
    }

    fn execute(
        &self,
        partition: usize,
        context: Arc<TaskContext>,
    ) -> DfResult<SendableRecordBatchStream> {
        let (batches, share) = (self.scan.execute(partition, context)?, self.share.clone());
        let batches = batches.then(move |batch| {
            let share = share.clone();
            async move {
                share.give_way().await;
                batch
            }
        });
        Ok(Box::pin(RecordBatchStreamAdapter::new(self.schema(), batches)))
    }
}

#[cfg(test)]
mod tests {
    //! Only a busy tenant's scans wait for a neighbour.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::time::{Duration, Instant};

    use datafusion::datasource::memory::MemorySourceConfig;
    use futures::FutureExt as _;
    use lakewright_proto::TenantId;

    use super::*;
    use crate::query::tests::{rows, schema};
    use crate::shares::Shares;

    #[tokio::test]
    async fn a_scan_waits_while_its_busy_tenants_neighbour_asks() {
        let shares = Arc::new(Shares::new(2, true));
        let [busy, neighbour] = [(); 2].map(|()| TenantId::generate());
        let answers = |tenant| {
            let scan = MemorySourceConfig::try_new_exec(&[vec![rows(0, 3)]], schema(), None);
            let plan = pausing(scan.unwrap(), &shares.of(tenant)).unwrap();
            plan.execute(0, Arc::default()).unwrap().next().now_or_never().is_some()
        };
        shares.add(neighbour, Duration::ZERO);
        shares.add(busy, Duration::from_secs(1 << 30));
        assert!(answers(busy));
        // Ahead of the clock, so that it still asks however slowly this test runs.
        shares.asks(neighbour, Instant::now() + Duration::from_secs(50));
        assert!(!answers(busy) && answers(neighbour));
    }
}
