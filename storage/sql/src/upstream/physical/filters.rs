//! Blocks physical filter pushdown where DataFusion would filter the wrong column or input.
//!
//! ```text
//! Before: Filter <- Aggregate
//! After:  Filter <- Barrier <- Aggregate
//! ```

use std::collections::HashSet;
use std::sync::Arc;

use datafusion::common::JoinType;
use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::{Transformed, TransformedResult as _, TreeNode as _};
use datafusion::error::Result as DfResult;
use datafusion::physical_optimizer::PhysicalOptimizerRule;
use datafusion::physical_plan::aggregates::AggregateExec;
use datafusion::physical_plan::joins::HashJoinExec;
use datafusion::physical_plan::with_new_children_if_necessary;

use crate::relations::barrier::{self, Barrier, Blocks, Plan};

/// Pushes down the query's own conditions.
pub(super) fn push_static(
    rule: &dyn PhysicalOptimizerRule,
    plan: Plan,
    config: &ConfigOptions,
) -> DfResult<Plan> {
    // #22926: an aggregate reports the wrong condition as pushed down, which is then dropped.
    let pushed = rule.optimize(with_barriers(plan, |_| true)?, config)?;
    let remove = |node: Plan| match node.downcast_ref::<Barrier>() {
        Some(Barrier { input, blocks: Blocks::Filters, .. }) => {
            Ok(Transformed::yes(Arc::clone(input)))
        }
        _ => Ok(Transformed::no(node)),
    };
    pushed.transform_up(remove).data()
}

/// Pushes down the filters that joins and sorts compute. The barriers remain, because the plan must
/// not change once these filters reference it.
pub(super) fn push_dynamic(
    rule: &dyn PhysicalOptimizerRule,
    plan: Plan,
    config: &ConfigOptions,
) -> DfResult<Plan> {
    // #26056, #26670: the filters of one iteration still apply in the next.
    if plan.exists(|node| Ok(node.name() == "RecursiveQueryExec"))? {
        return Ok(plan);
    }
    // A filter on a grand total would be applied to an input column of the same name.
    rule.optimize(with_barriers(plan, |node| node.group_expr().expr().is_empty())?, config)
}

fn with_barriers(plan: Plan, blocks: fn(&AggregateExec) -> bool) -> DfResult<Plan> {
    plan.transform_up(|node| {
        let children = node.children().into_iter().enumerate().map(|(side, child)| {
            let is_blocked = is_ambiguous(&node, child)
                || is_mistaken_for_output(&node, side, child)
                || child.downcast_ref::<AggregateExec>().is_some_and(blocks);
            match is_blocked {
                true => barrier::above(Arc::clone(child), Blocks::Filters),
                false => Arc::clone(child),
            }
        });
        let children = children.collect();
        with_new_children_if_necessary(node, children).map(Transformed::yes)
    })
    .data()
}

/// Filters move to the first column of the same name, so a filter on one joined table's `id` could
/// be applied to the other's. Only a hash join's direct parents use the column's index.
fn is_ambiguous(node: &Plan, child: &Plan) -> bool {
    let schema = child.schema();
    let uses_index = child.is::<HashJoinExec>()
        && matches!(node.name(), "FilterExec" | "SortExec")
        && schema.fields().len() == node.schema().fields().len();
    let mut names = HashSet::with_capacity(schema.fields().len());
    !uses_index && !schema.fields().iter().all(|field| names.insert(field.name()))
}

/// #24045: a filter on the output of a semi or anti join is also applied to the other input.
fn is_mistaken_for_output(node: &Plan, side: usize, child: &Plan) -> bool {
    let other_side = match node.downcast_ref::<HashJoinExec>().map(HashJoinExec::join_type) {
        Some(JoinType::LeftSemi | JoinType::LeftAnti) => 1,
        Some(JoinType::RightSemi | JoinType::RightAnti) => 0,
        _ => return false,
    };
    let input = child.schema();
    let output = node.schema();
    side == other_side && input.fields().iter().any(|f| output.fields().find(f.name()).is_some())
}
