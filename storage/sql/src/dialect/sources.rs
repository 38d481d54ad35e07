//! Finds what produces a column of a plan, for rules that follow a value through subqueries.

use datafusion::common::Column;
use datafusion::logical_expr::utils::grouping_set_to_exprlist;
use datafusion::logical_expr::{Distinct, Expr, LogicalPlan};

/// One producer of a column.
pub(super) enum Source<'a> {
    /// An expression over the plan's inputs.
    Computed(&'a Expr),
    /// An input's column, by position.
    Input(&'a LogicalPlan, usize),
}

/// Returns the input that has a column, and the column's position in it.
pub(super) fn locate<'a>(
    column: &Column,
    inputs: &[&'a LogicalPlan],
) -> Option<(&'a LogicalPlan, usize)> {
    inputs.iter().find_map(|plan| Some((*plan, plan.schema().maybe_index_of_column(column)?)))
}

/// Returns the producers of column `at`, which must exist. A stored column has none.
pub(super) fn sources(plan: &LogicalPlan, at: usize) -> Vec<Source<'_>> {
    let from_end = plan.schema().fields().len() - 1 - at;
    let computed = match plan {
        LogicalPlan::Projection(select) => select.expr.get(at),
        LogicalPlan::Distinct(Distinct::On(select)) => select.select_expr.get(at),
        LogicalPlan::Window(window) => window.window_expr.iter().nth_back(from_end),
        LogicalPlan::Aggregate(all) => {
            let keys = grouping_set_to_exprlist(&all.group_expr).unwrap_or_default();
            all.aggr_expr.iter().nth_back(from_end).or(keys.get(at).copied())
        }
        LogicalPlan::Values(rows) => {
            return rows.values.iter().filter_map(|row| row.get(at)).map(Source::Computed).collect()
        }
        LogicalPlan::SubqueryAlias(_) | LogicalPlan::Union(_) | LogicalPlan::RecursiveQuery(_) => {
            return plan.inputs().into_iter().map(|input| Source::Input(input, at)).collect()
        }
        _ => None,
    };
    let passed_on = || {
        let column = Column::from(plan.schema().qualified_field(at));
        locate(&column, &plan.inputs()).map(|(input, at)| Source::Input(input, at))
    };
    computed.map(Source::Computed).or_else(passed_on).into_iter().collect()
}
