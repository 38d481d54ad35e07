//! The operators that only distributed plans contain.

mod receive;
mod remote;
mod share;
mod stage;

use std::sync::Arc;

use arrow_schema::SchemaRef;
use datafusion::common::internal_err;
use datafusion::error::Result as DfResult;
use datafusion::physical_expr::{EquivalenceProperties, LexOrdering};
use datafusion::physical_plan::execution_plan::{Boundedness, EmissionType};
use datafusion::physical_plan::{Partitioning, PlanProperties};

use super::Plan;

pub(crate) use receive::ReceiveExec;
pub(crate) use remote::RemoteExec;
pub(crate) use share::ShareExec;
pub(crate) use stage::StageExec;

pub(super) fn partitions(plan: &Plan) -> usize {
    plan.properties().partitioning.partition_count()
}

/// Describes rows about which only their order is known.
pub(super) fn properties(
    schema: SchemaRef,
    partitions: usize,
    order: Option<&LexOrdering>,
) -> Arc<PlanProperties> {
    Arc::new(PlanProperties::new(
        EquivalenceProperties::new_with_orderings(schema, order.cloned()),
        Partitioning::UnknownPartitioning(partitions),
        EmissionType::Incremental,
        Boundedness::Bounded,
    ))
}

pub(super) fn only(inputs: &[Plan]) -> DfResult<Plan> {
    let [input] = inputs else { return internal_err!("the operator requires exactly one input") };
    Ok(Arc::clone(input))
}
