//! An operator of a stage, together with its encoding.

use std::fmt;
use std::sync::Arc;

use bytes::Bytes;
use datafusion::common::internal_err;
use datafusion::error::Result as DfResult;
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_plan::metrics::MetricsSet;
use datafusion::physical_plan::{DisplayAs, DisplayFormatType, ExecutionPlan, PlanProperties};
use lakewright_storage::shares::TenantShare;

use crate::execution::pausing::pausing_operator;
use crate::execution::verify::verified_operator;
use crate::planning::distributed::Plan;

/// Hides an operator from DataFusion's encoder, which then passes it to our codec.
#[derive(Clone)]
pub(crate) struct RemoteExec {
    /// The decoded operator, so that the coordinator plans with what a worker will know.
    pub operator: Plan,
    pub inputs: Vec<Plan>,
    pub encoded: Bytes,
    /// Present only on the worker that runs the operator.
    pub share: Option<TenantShare>,
}

impl fmt::Debug for RemoteExec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.operator.name())
    }
}

impl DisplayAs for RemoteExec {
    fn fmt_as(&self, format: DisplayFormatType, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.operator.fmt_as(format, f)
    }
}

impl ExecutionPlan for RemoteExec {
    fn name(&self) -> &'static str {
        "RemoteExec"
    }

    fn properties(&self) -> &Arc<PlanProperties> {
        self.operator.properties()
    }

    fn children(&self) -> Vec<&Plan> {
        self.inputs.iter().collect()
    }

    /// The operator keeps its old inputs, so the result can be sent and displayed, but not run.
    fn with_new_children(self: Arc<Self>, inputs: Vec<Plan>) -> DfResult<Plan> {
        Ok(Arc::new(Self { inputs, share: None, ..Self::clone(&self) }))
    }

    fn metrics(&self) -> Option<MetricsSet> {
        self.operator.metrics()
    }

    fn execute(
        &self,
        partition: usize,
        context: Arc<TaskContext>,
    ) -> DfResult<SendableRecordBatchStream> {
        let Some(share) = &self.share else {
            return internal_err!("{self:?} belongs to another node");
        };
        let operator = verified_operator(Arc::clone(&self.operator));
        pausing_operator(operator, share).execute(partition, context)
    }
}
