//! Keeps conditions above the nodes below which they would mean something else.
//!
//! ```text
//! Before: SELECT count(*) FROM t HAVING 1 = 2
//! After:  unchanged; as WHERE 1 = 2, it would return a row
//! ```

use std::sync::Arc;

use datafusion::common::ScalarValue;
use datafusion::common::tree_node::Transformed;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::utils::{conjunction, split_conjunction_owned};
use datafusion::logical_expr::{Expr, Filter, LogicalPlan, Operator, binary_expr, lit};
use datafusion::optimizer::{OptimizerConfig, OptimizerRule};

/// Pushes the conditions of one node down.
pub(super) fn guard(
    rule: &dyn OptimizerRule,
    mut node: LogicalPlan,
    config: &dyn OptimizerConfig,
) -> DfResult<Transformed<LogicalPlan>> {
    // Adjacent filters are merged here, because the rule would merge and push them in one step.
    let mut predicates = Vec::new();
    while let LogicalPlan::Filter(filter) = node {
        predicates.push(filter.predicate);
        node = Arc::unwrap_or_clone(filter.input);
    }
    let mut above = Vec::new();
    let mut free = Vec::new();
    for condition in predicates.into_iter().rev().flat_map(split_conjunction_owned).map(canonical) {
        let group = if must_stay_above(&condition, &node) { &mut above } else { &mut free };
        if !group.contains(&condition) || condition.is_volatile() {
            group.push(condition);
        }
    }
    let node = filtered(node, free)?;
    match above.is_empty() {
        true => rule.rewrite(node, config),
        // The optimizer visits the lower filter next.
        false => filtered(node, above).map(Transformed::yes),
    }
}

fn filtered(input: LogicalPlan, conditions: Vec<Expr>) -> DfResult<LogicalPlan> {
    match conjunction(conditions) {
        Some(all) => Filter::try_new(all, Arc::new(input)).map(LogicalPlan::Filter),
        None => Ok(input),
    }
}

/// #24763: `1 = x AND x = 1` is taken for a contradiction. NULL is also taken for the lowest bound.
fn canonical(condition: Expr) -> Expr {
    use Operator::{Eq, Gt, GtEq, Lt, LtEq};
    let Expr::BinaryExpr(test) = condition else { return condition };
    let is_null = |operand: &Expr| operand.as_literal().is_some_and(ScalarValue::is_null);
    match test.op.swap().filter(|op| matches!(op, Eq | Gt | GtEq | Lt | LtEq)) {
        Some(_) if is_null(&test.left) || is_null(&test.right) => lit(false),
        Some(op) if test.left.as_literal().is_some() && test.right.any_column_refs() => {
            binary_expr(*test.right, op, *test.left)
        }
        _ => Expr::BinaryExpr(test),
    }
}

fn must_stay_above(condition: &Expr, node: &LogicalPlan) -> bool {
    match node {
        LogicalPlan::Aggregate(aggregate) => {
            // A grand total returns a row even if a constant condition rejects all input.
            let has_total = matches!(aggregate.group_expr[..], [] | [Expr::GroupingSet(_), ..]);
            // #25416: a volatile key would be evaluated twice.
            has_total || aggregate.group_expr.iter().chain([condition]).any(Expr::is_volatile)
        }
        // These change the number of rows for which the condition is evaluated.
        LogicalPlan::Join(_) | LogicalPlan::Window(_) | LogicalPlan::Unnest(_) => {
            condition.is_volatile()
        }
        // An extension cannot refuse a condition that has no columns.
        LogicalPlan::Extension(_) => !condition.any_column_refs(),
        _ => false,
    }
}
