//! Rewrites an expression over a plan node's output as one over its input.

use arrow_schema::DataType;
use datafusion::common::tree_node::{Transformed, TreeNode as _, TreeNodeRecursion};
use datafusion::common::DFSchema;
use datafusion::logical_expr::utils::grouping_set_to_exprlist;
use datafusion::logical_expr::{Aggregate, Distinct, Expr, GroupingSet, LogicalPlan};

fn is_text(of: &DataType) -> bool {
    matches!(of, DataType::Utf8 | DataType::LargeUtf8 | DataType::Utf8View)
}

/// Returns whether equal values of these types are indistinguishable. Floats and intervals are
/// not: 0 equals -0, and a month equals 30 days.
pub(super) fn are_interchangeable(a: &DataType, b: &DataType) -> bool {
    let is_exact = !(a.is_floating() || a.is_nested() || matches!(a, DataType::Interval(_)));
    a == b && is_exact || is_text(a) && is_text(b) || a.is_integer() && b.is_integer()
}

/// Returns a reference to the column at a position.
pub(super) fn column(schema: &DFSchema, at: usize) -> Option<Expr> {
    schema.iter().nth(at).map(Expr::from)
}

/// Replaces the outermost subexpressions for which `with` has a replacement. Returns `None` if the
/// rest of the expression depends on any row.
pub(super) fn replace(expr: &Expr, with: &dyn Fn(&Expr) -> Option<Expr>) -> Option<Expr> {
    let mut is_complete = true;
    let replaced = expr.clone().unalias_nested().data.transform_down(|part| {
        if let Some(new) = with(&part) {
            return Ok(Transformed::new(new, true, TreeNodeRecursion::Jump));
        }
        is_complete &= !matches!(
            part,
            Expr::Column(_)
                | Expr::OuterReferenceColumn(..)
                | Expr::ScalarSubquery(_)
                | Expr::InSubquery(_)
                | Expr::SetComparison(_)
                | Expr::Exists(_)
        );
        Ok(Transformed::no(part))
    });
    replaced.ok().filter(|_| is_complete).map(|replaced| replaced.data)
}

/// Replaces each column according to its position in `schema`.
pub(super) fn substitute(
    expr: &Expr,
    schema: &DFSchema,
    with: &dyn Fn(usize) -> Option<Expr>,
) -> Option<Expr> {
    replace(expr, &|part| with(schema.maybe_index_of_column(part.try_as_col()?)?))
}

/// Replaces each column of `from` with the column at the same position in `to`.
pub(super) fn rename(expr: &Expr, from: &DFSchema, to: &DFSchema) -> Option<Expr> {
    substitute(expr, from, &|at| column(to, at))
}

/// Qualifies columns and removes aliases, so that expressions can be compared.
pub(super) fn normalize(expr: &Expr, schema: &DFSchema) -> Option<Expr> {
    rename(expr, schema, schema)
}

/// Rewrites an expression over a node's output as one over its only input. Returns `None` if the
/// value does not come from a single input row.
pub(super) fn below(plan: &LogicalPlan, expr: &Expr) -> Option<Expr> {
    let inputs = plan.inputs();
    let [input] = inputs.as_slice() else { return None };
    let input = input.schema();
    substitute(expr, plan.schema(), &|at| match plan {
        LogicalPlan::Projection(node) => normalize(node.expr.get(at)?, input),
        LogicalPlan::Distinct(Distinct::On(node)) => normalize(node.select_expr.get(at)?, input),
        LogicalPlan::Aggregate(node) => normalize(grouped(node, at)?, input),
        LogicalPlan::Unnest(node) => {
            let from = *node.dependency_indices.get(at)?;
            let is_unnested = node.struct_type_columns.contains(&from)
                || node.list_type_columns.iter().any(|(list, _)| *list == from);
            column(input, from).filter(|_| !is_unnested)
        }
        LogicalPlan::Filter(_)
        | LogicalPlan::Window(_)
        | LogicalPlan::Sort(_)
        | LogicalPlan::Limit(_)
        | LogicalPlan::Subquery(_)
        | LogicalPlan::SubqueryAlias(_)
        | LogicalPlan::Distinct(Distinct::All(_)) => column(input, at),
        _ => None,
    })
}

/// Returns an aggregate's output expression if it is in every grouping set.
fn grouped(node: &Aggregate, at: usize) -> Option<&Expr> {
    let expr = *grouping_set_to_exprlist(&node.group_expr).ok()?.get(at)?;
    match node.group_expr.first()? {
        Expr::GroupingSet(GroupingSet::GroupingSets(sets)) => {
            sets.iter().all(|set| set.contains(expr)).then_some(expr)
        }
        Expr::GroupingSet(_) => None,
        _ => Some(expr),
    }
}
