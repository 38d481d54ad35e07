//! The operator for window functions over rows that are sorted by their partition keys.

use std::fmt;
use std::sync::Arc;

use datafusion::error::Result as DfResult;
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_plan::metrics::{BaselineMetrics, ExecutionPlanMetricsSet, MetricsSet};
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::windows::WindowAggExec;
use datafusion::physical_plan::{DisplayAs, DisplayFormatType, ExecutionPlan, PlanProperties};
use futures::{StreamExt as _, TryStreamExt as _};

use super::{row_numbers, whole_partitions};
use crate::execution::Plan;

/// Takes the place of a window operator that has a kernel.
#[derive(Debug)]
pub(super) struct SortedWindow {
    window: Plan,
    keys: Vec<PhysicalExprRef>,
    metrics: ExecutionPlanMetricsSet,
}

impl SortedWindow {
    /// Returns `None` for any other operator.
    pub(super) fn replacing(node: &Plan) -> Option<Plan> {
        let keys = row_numbers::keys(node).or_else(|| whole_partitions::keys(node))?;
        Some(Self::plan(Arc::clone(node), keys))
    }

    fn plan(window: Plan, keys: Vec<PhysicalExprRef>) -> Plan {
        Arc::new(Self { window, keys, metrics: ExecutionPlanMetricsSet::new() })
    }
}

impl DisplayAs for SortedWindow {
    fn fmt_as(&self, format: DisplayFormatType, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.window.fmt_as(format, f)
    }
}

impl ExecutionPlan for SortedWindow {
    fn name(&self) -> &str {
        self.window.name()
    }

    fn properties(&self) -> &Arc<PlanProperties> {
        self.window.properties()
    }

    fn children(&self) -> Vec<&Plan> {
        self.window.children()
    }

    fn with_new_children(self: Arc<Self>, children: Vec<Plan>) -> DfResult<Plan> {
        Ok(Self::plan(Arc::clone(&self.window).with_new_children(children)?, self.keys.clone()))
    }

    fn metrics(&self) -> Option<MetricsSet> {
        Some(self.metrics.clone_inner())
    }

    fn execute(
        &self,
        partition: usize,
        context: Arc<TaskContext>,
    ) -> DfResult<SendableRecordBatchStream> {
        let metrics = BaselineMetrics::new(&self.metrics, partition);
        let keys = self.keys.clone();
        let time = metrics.elapsed_compute().clone();
        let rows = self.children()[0].execute(partition, context)?.boxed();
        let rows = match self.window.downcast_ref::<WindowAggExec>() {
            Some(window) => whole_partitions::append(rows, window, keys, time),
            None => row_numbers::append(rows, self.schema(), keys, time),
        };
        let rows = rows.inspect_ok(move |batch| metrics.record_output(batch.num_rows()));
        Ok(Box::pin(RecordBatchStreamAdapter::new(self.schema(), rows)))
    }
}
