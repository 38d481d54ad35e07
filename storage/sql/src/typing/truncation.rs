//! Finds integer divisions of counts and sums, which are usually meant to be rates.

use std::collections::HashSet;

use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::utils::merge_schema;
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlan, Operator};

use super::calls::describe;
use crate::walk::columns::{locate, sources, Source};

/// Returns whether a typed plan has such a division.
pub(super) fn truncates_aggregate(plan: &LogicalPlan) -> DfResult<bool> {
    let mut is_found = false;
    plan.apply_with_subqueries(|node| {
        node.apply_expressions(|expr| {
            is_found |= expr.exists(|part| {
                Ok(matches!(part, Expr::BinaryExpr(both) if both.op == Operator::Divide)
                    && part.get_type(&merge_schema(&node.inputs())).is_ok_and(|t| t.is_integer())
                    && reads_total(part, node)?)
            })?;
            Ok(TreeNodeRecursion::Continue)
        })
    })?;
    Ok(is_found)
}

/// Returns whether an expression of `node` is computed from a count or a sum.
fn reads_total<'a>(expr: &'a Expr, node: &'a LogicalPlan) -> DfResult<bool> {
    let (mut columns, mut seen) = (Vec::new(), HashSet::new());
    let mut is_found = visit(expr, node, &mut columns)?;
    while let Some((plan, at)) = columns.pop() {
        if is_found || !seen.insert((std::ptr::from_ref(plan), at)) {
            continue;
        }
        for source in sources(plan, at) {
            match source {
                Source::Computed(expr) => is_found |= visit(expr, plan, &mut columns)?,
                Source::Input(input, at) => columns.push((plan.inputs()[input], at)),
                Source::Unnested(_) => {}
            }
        }
    }
    Ok(is_found)
}

/// Returns whether an expression calls `count` or `sum`, and adds the columns that it reads.
fn visit<'a>(
    expr: &'a Expr,
    node: &'a LogicalPlan,
    columns: &mut Vec<(&'a LogicalPlan, usize)>,
) -> DfResult<bool> {
    let end = expr.apply(|part| {
        match part {
            Expr::Column(column) => columns.extend(locate(column, &node.inputs())),
            Expr::ScalarSubquery(query) => columns.push((query.subquery.as_ref(), 0)),
            _ if matches!(describe(part), Some(("count" | "sum", _))) => {
                return Ok(TreeNodeRecursion::Stop)
            }
            // A rank that is ordered by a sum is no total.
            Expr::WindowFunction(call) if call.params.args.is_empty() => {
                return Ok(TreeNodeRecursion::Jump)
            }
            _ => {}
        }
        Ok(TreeNodeRecursion::Continue)
    })?;
    Ok(end == TreeNodeRecursion::Stop)
}
