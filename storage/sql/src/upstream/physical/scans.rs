//! Guards the rules that skip reading data.
//!
//! ```text
//! Before: Parquet scan with a filter and a limit
//! After:  the same scan, marked to preserve its order
//! ```

use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::{Transformed, TransformedResult as _, TreeNode as _};
use datafusion::error::Result as DfResult;
use datafusion::physical_expr::expressions::Column;
use datafusion::physical_optimizer::PhysicalOptimizerRule;
use datafusion::physical_plan::aggregates::AggregateExec;
use datafusion::physical_plan::projection::ProjectionExec;

use crate::relations::barrier::Plan;
use crate::upstream::optional;

/// #22942: a Parquet scan with a filter and a limit discards its row selection, and so returns
/// deleted rows. It does not if it must preserve the order.
pub(super) fn push_limits(
    rule: &dyn PhysicalOptimizerRule,
    plan: Plan,
    config: &ConfigOptions,
) -> DfResult<Plan> {
    let keep_selection = |node: Plan| {
        let is_limited_scan = node.children().is_empty() && node.fetch().is_some();
        let ordered = if is_limited_scan { node.with_preserve_order(true) } else { None };
        Ok(ordered.map_or(Transformed::no(node), Transformed::yes))
    };
    rule.optimize(plan, config)?.transform_up(keep_selection).data()
}

/// #25227, #25654, #25861, #25863: casts, limits, joins and filters report estimates as exact, so
/// only the statistics of whole tables may replace an aggregate.
pub(super) fn aggregate_from_statistics(
    rule: &dyn PhysicalOptimizerRule,
    plan: Plan,
    config: &ConfigOptions,
) -> DfResult<Plan> {
    if !optional::is_enabled(config) {
        return Ok(plan);
    }
    plan.transform_down(|node| {
        match node.is::<AggregateExec>() && !node.exists(|below| Ok(!keeps_statistics(below)))? {
            true => rule.optimize(node, config).map(Transformed::yes),
            false => Ok(Transformed::no(node)),
        }
    })
    .data()
}

fn keeps_statistics(node: &Plan) -> bool {
    if let Some(projection) = node.downcast_ref::<ProjectionExec>() {
        return projection.expr().iter().all(|item| item.expr.downcast_ref::<Column>().is_some());
    }
    if let Some(aggregate) = node.downcast_ref::<AggregateExec>() {
        return aggregate.group_expr().expr().is_empty();
    }
    node.children().is_empty() || node.name() == "UnionExec"
}
