//! Estimates a query's cost from row counts and measures its CPU time as it runs. Long queries and
//! queries of busy tenants run at a lower priority.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::task::Poll;
use std::time::Duration;

use datafusion::execution::SendableRecordBatchStream;
use datafusion::physical_plan::ExecutionPlan;
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use futures::StreamExt as _;
use lakewright_storage::shares::TenantShare;

/// The row count at which a query is considered long. One core processes this many in tens of
/// milliseconds.
const LONG_QUERY_ROWS: usize = 100_000;
/// How often a running query charges its CPU time to its tenant.
pub(crate) const CHARGE_INTERVAL: Duration = Duration::from_millis(500);

/// Returns whether the estimated row count of any operator reaches the threshold.
pub(crate) fn is_long(plan: &Arc<dyn ExecutionPlan>) -> bool {
    let rows = plan
        .partition_statistics(None)
        .ok()
        .and_then(|statistics| statistics.num_rows.get_value().copied());
    rows.is_some_and(|rows| rows >= LONG_QUERY_ROWS) || plan.children().into_iter().any(is_long)
}

/// Adds the rows that a plan's scans have returned to `total` when its result ends.
pub(crate) fn counting_scans(
    rows: SendableRecordBatchStream,
    plan: Arc<dyn ExecutionPlan>,
    total: Arc<AtomicU64>,
) -> SendableRecordBatchStream {
    let schema = rows.schema();
    let mut plan = Some(plan);
    let end = futures::stream::poll_fn(move |_| {
        total.fetch_add(plan.take().map_or(0, |plan| scanned_rows(&plan)), Ordering::Relaxed);
        Poll::Ready(None)
    });
    Box::pin(RecordBatchStreamAdapter::new(schema, rows.chain(end)))
}

fn scanned_rows(plan: &Arc<dyn ExecutionPlan>) -> u64 {
    match plan.name() {
        "DataSourceExec" => plan.metrics().and_then(|all| all.output_rows()).unwrap_or(0) as u64,
        _ => plan.children().into_iter().map(scanned_rows).sum(),
    }
}

/// Charges the CPU time of a running query to its tenant.
pub(crate) struct CpuMeter {
    plan: Arc<dyn ExecutionPlan>,
    share: TenantShare,
    charged: Duration,
}

impl CpuMeter {
    /// Starts measuring a query.
    pub fn new(plan: &Arc<dyn ExecutionPlan>, share: TenantShare) -> Self {
        Self { plan: Arc::clone(plan), share, charged: Duration::ZERO }
    }

    /// Charges the CPU time used since the previous call.
    pub fn charge_cpu(&mut self) {
        let took = compute_time(&self.plan);
        self.share.add(took.saturating_sub(self.charged));
        self.charged = took;
    }
}

impl Drop for CpuMeter {
    fn drop(&mut self) {
        self.charge_cpu();
    }
}

/// Returns the total compute time of a plan's operators.
fn compute_time(plan: &Arc<dyn ExecutionPlan>) -> Duration {
    let nanoseconds = plan.metrics().and_then(|metrics| metrics.elapsed_compute()).unwrap_or(0);
    let elapsed = Duration::from_nanos(u64::try_from(nanoseconds).unwrap_or(u64::MAX));
    plan.children().into_iter().map(compute_time).fold(elapsed, Duration::saturating_add)
}
