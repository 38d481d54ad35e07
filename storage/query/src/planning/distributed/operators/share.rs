//! Selects a node's share of a broadcast build side.

use std::fmt;
use std::sync::Arc;

use arrow::compute::filter_record_batch;
use arrow_array::BooleanArray;
use datafusion::common::hash_utils::create_hashes;
use datafusion::error::Result as DfResult;
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_expr_common::utils::evaluate_expressions_to_arrays;
use datafusion::physical_plan::repartition::REPARTITION_RANDOM_STATE;
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::{DisplayAs, DisplayFormatType, ExecutionPlan, PlanProperties};
use datafusion_distributed::DistributedTaskContext;
use futures::StreamExt as _;

use super::only;
use crate::planning::distributed::Plan;

/// Keeps the rows that a shuffle would send to this task. Unlike with a shuffle, the operators
/// below it see all keys, and so can filter the probe side before that is sent.
#[derive(Clone, Debug)]
pub(crate) struct ShareExec {
    pub input: Plan,
    pub keys: Vec<PhysicalExprRef>,
    /// The partitions per task of that shuffle.
    pub partitions: usize,
}

impl DisplayAs for ShareExec {
    fn fmt_as(&self, _: DisplayFormatType, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl ExecutionPlan for ShareExec {
    fn name(&self) -> &'static str {
        "ShareExec"
    }

    fn properties(&self) -> &Arc<PlanProperties> {
        self.input.properties()
    }

    fn children(&self) -> Vec<&Plan> {
        vec![&self.input]
    }

    fn with_new_children(self: Arc<Self>, children: Vec<Plan>) -> DfResult<Plan> {
        Ok(Arc::new(Self { input: only(&children)?, ..Self::clone(&self) }))
    }

    fn execute(
        &self,
        partition: usize,
        context: Arc<TaskContext>,
    ) -> DfResult<SendableRecordBatchStream> {
        let task = *DistributedTaskContext::from_ctx(&context);
        let per_task = self.partitions;
        let keys = self.keys.clone();
        let total = (per_task * task.task_count) as u64;
        let rows = self.input.execute(partition, context)?.map(move |batch| -> DfResult<_> {
            let batch = batch?;
            let mut hashes = vec![0; batch.num_rows()];
            let keys = evaluate_expressions_to_arrays(&keys, &batch)?;
            create_hashes(&keys, REPARTITION_RANDOM_STATE.random_state(), &mut hashes)?;
            let is_own = |hash: &u64| (hash % total) as usize / per_task == task.task_index;
            let selection: Vec<bool> = hashes.iter().map(is_own).collect();
            Ok(filter_record_batch(&batch, &BooleanArray::from(selection))?)
        });
        Ok(Box::pin(RecordBatchStreamAdapter::new(self.schema(), rows)))
    }
}
