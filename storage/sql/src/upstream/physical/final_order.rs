//! Verifies that the optimized plan returns rows in the order of `ORDER BY`. DataFusion discards
//! this requirement before it checks those of the other operators.
//!
//! ```text
//! Before: Required output order (a, b) <- Sort (a)
//! After:  Required output order (a, b) <- Sort (a, b) <- Sort (a)
//! ```

use std::sync::Arc;

use datafusion::common::config::ConfigOptions;
use datafusion::common::internal_err;
use datafusion::common::tree_node::Transformed;
use datafusion::error::Result as DfResult;
use datafusion::physical_optimizer::PhysicalOptimizerRule;
use datafusion::physical_optimizer::output_requirements::OutputRequirementExec;
use datafusion::physical_plan::sorts::sort::SortExec;

use crate::relations::barrier::Plan;
use crate::walk::Rewrite as _;

/// Guards the rule that discards the requirement.
pub(super) fn verify(
    rule: &dyn PhysicalOptimizerRule,
    plan: Plan,
    config: &ConfigOptions,
) -> DfResult<Plan> {
    rule.optimize(plan.rewrite_up(restore_order)?.data, config)
}

fn restore_order(node: Plan) -> DfResult<Transformed<Plan>> {
    let Some(output) = node.downcast_ref::<OutputRequirementExec>() else {
        return Ok(Transformed::no(node));
    };
    let Some(order) = node.required_input_ordering().pop().flatten() else {
        return Ok(Transformed::no(node));
    };
    let order = order.into_single();
    let input = output.input();
    if input.properties().eq_properties.ordering_satisfy_requirement(order.clone())? {
        return Ok(Transformed::no(node));
    }
    // Sorting again cannot recover the rows that a LIMIT has dropped.
    if output.fetch().is_some() || input.properties().partitioning.partition_count() > 1 {
        return internal_err!("the optimized plan does not satisfy ORDER BY");
    }
    node.with_new_children(vec![Arc::new(SortExec::new(order.into(), input))]).map(Transformed::yes)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use arrow_schema::{DataType, Field, Schema};
    use datafusion::physical_expr::expressions::Column;
    use datafusion::physical_expr::{LexOrdering, PhysicalSortExpr};
    use datafusion::physical_optimizer::output_requirements::OutputRequirements;
    use datafusion::physical_plan::Distribution;
    use datafusion::physical_plan::empty::EmptyExec;

    use super::*;

    const NAMES: [&str; 2] = ["a", "b"];

    fn order(keys: usize) -> LexOrdering {
        let key = |i: usize| PhysicalSortExpr::new_default(Arc::new(Column::new(NAMES[i], i)));
        LexOrdering::new((0..keys).map(key)).unwrap()
    }

    /// Verifies a plan that must sort by two keys, and sorts by the first `keys` of them.
    fn verified(keys: usize, fetch: Option<usize>) -> DfResult<Plan> {
        let fields = NAMES.map(|name| Field::new(name, DataType::Int64, true));
        let rows = Arc::new(EmptyExec::new(Arc::new(Schema::new(fields.to_vec()))));
        let sort = Arc::new(SortExec::new(order(keys), rows));
        let required = Some(order(2).into());
        let plan = OutputRequirementExec::new(sort, required, Distribution::SinglePartition, fetch);
        verify(&OutputRequirements::new_remove_mode(), Arc::new(plan), &ConfigOptions::new())
    }

    #[test]
    fn a_lost_sort_key_is_restored_or_reported() {
        assert!(verified(2, Some(1)).unwrap().children()[0].is::<EmptyExec>());
        assert_eq!(verified(1, None).unwrap().properties().output_ordering(), Some(&order(2)));
        assert!(verified(1, Some(1)).unwrap_err().to_string().contains("ORDER BY"));
    }
}
