//! A pass-through operator that optimizer rules cannot see through.

use std::fmt;
use std::sync::Arc;

use datafusion::common::internal_err;
use datafusion::error::Result as DfResult;
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_expr::EquivalenceProperties;
use datafusion::physical_plan::{
    DisplayAs, DisplayFormatType, ExecutionPlan, PlanProperties, Statistics,
};
use serde::{Deserialize, Serialize};

pub(crate) type Plan = Arc<dyn ExecutionPlan>;

/// What a barrier blocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Blocks {
    Filters,
    /// Also sorts, and knowledge of the input's order and constant columns.
    Everything,
    /// Filters, and the projections that would remove a column whose computation has an effect.
    Projections,
}

/// Passes its rows on unchanged, and guards them against DataFusion's rules.
#[derive(Debug)]
pub struct Barrier {
    pub(crate) input: Plan,
    pub(crate) blocks: Blocks,
    properties: Arc<PlanProperties>,
}

/// Puts a barrier above an operator.
pub(crate) fn above(input: Plan, blocks: Blocks) -> Plan {
    let mut properties = Arc::clone(input.properties());
    if blocks == Blocks::Everything {
        Arc::make_mut(&mut properties)
            .set_eq_properties(EquivalenceProperties::new(input.schema()));
    }
    Arc::new(Barrier { input, blocks, properties })
}

impl DisplayAs for Barrier {
    fn fmt_as(&self, _: DisplayFormatType, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl ExecutionPlan for Barrier {
    fn name(&self) -> &'static str {
        "BarrierExec"
    }

    fn properties(&self) -> &Arc<PlanProperties> {
        &self.properties
    }

    fn maintains_input_order(&self) -> Vec<bool> {
        vec![self.blocks != Blocks::Everything]
    }

    fn benefits_from_input_partitioning(&self) -> Vec<bool> {
        vec![false]
    }

    fn children(&self) -> Vec<&Plan> {
        vec![&self.input]
    }

    fn with_new_children(self: Arc<Self>, children: Vec<Plan>) -> DfResult<Plan> {
        match <[_; 1]>::try_from(children) {
            Ok([input]) => Ok(above(input, self.blocks)),
            Err(_) => internal_err!("BarrierExec requires exactly one child"),
        }
    }

    fn execute(
        &self,
        partition: usize,
        context: Arc<TaskContext>,
    ) -> DfResult<SendableRecordBatchStream> {
        self.input.execute(partition, context)
    }

    fn partition_statistics(&self, partition: Option<usize>) -> DfResult<Arc<Statistics>> {
        self.input.partition_statistics(partition)
    }
}
