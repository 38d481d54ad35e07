//! Finds the queries that would count the rows of a mart once for each of its days.

use std::collections::BTreeSet;

use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::logical_expr::{Expr, FetchType, JoinType, Limit, LogicalPlan};
use lakewright_proto::{Error, Layer};

use super::columns::{Origin, Role, origins_of};
use crate::execution::failure::query_error;
use crate::planning::catalog::table_of;
use crate::relations::marts::days;

/// Returns whether a query never uses the day of a Gold table's rows, although a second copy of each
/// row could change its result.
pub fn ignores_days(plan: &LogicalPlan, table: &str) -> Result<bool, Error> {
    let (columns, rows) = origins_of(plan).map_err(|e| query_error(&e))?;
    let is_own = |origin: &&Origin| origin.table.0 == Layer::Gold && origin.table.1 == table;
    if columns.iter().flatten().chain(&rows).filter(is_own).any(asks_for_days) {
        return Ok(false);
    }
    let mut repeated = BTreeSet::new();
    find_repeated(plan, true, &mut repeated);
    Ok(repeated.contains(table))
}

/// Copying the time of a build does not ask for other builds.
fn asks_for_days(origin: &Origin) -> bool {
    days::BUILD_COLUMNS.contains(&origin.column.as_str())
        && (origin.column == days::COLUMN || origin.role != Role::Identity)
}

/// Collects the tables in which a second copy of each row could change the query's result.
/// `matters` is whether that is true of the rows of `plan`.
fn find_repeated(plan: &LogicalPlan, matters: bool, repeated: &mut BTreeSet<String>) {
    let matters = match plan {
        LogicalPlan::TableScan(scan) if matters => {
            repeated.extend(table_of(scan).map(|(_, name)| name));
            return;
        }
        LogicalPlan::Aggregate(aggregate) => aggregate.aggr_expr.iter().any(counts_rows),
        LogicalPlan::Window(window) => matters || window.window_expr.iter().any(counts_rows),
        LogicalPlan::Distinct(_) => false,
        LogicalPlan::Limit(limit) => !is_top_row(limit),
        _ => matters,
    };
    let _ = plan.apply_expressions(|expr| {
        expr.apply(|expr| {
            match expr {
                Expr::ScalarSubquery(query) => find_repeated(&query.subquery, true, repeated),
                Expr::InSubquery(e) => find_repeated(&e.subquery.subquery, false, repeated),
                Expr::SetComparison(e) => find_repeated(&e.subquery.subquery, false, repeated),
                Expr::Exists(e) => find_repeated(&e.subquery.subquery, false, repeated),
                _ => {}
            }
            Ok(TreeNodeRecursion::Continue)
        })
    });
    let only_tests_right = matches!(plan, LogicalPlan::Join(join)
        if matches!(join.join_type, JoinType::LeftSemi | JoinType::LeftAnti));
    for (at, input) in plan.inputs().into_iter().enumerate() {
        find_repeated(input, matters && (at == 0 || !only_tests_right), repeated);
    }
}

/// Returns whether an aggregate or window function depends on how often each row occurs.
fn counts_rows(expr: &Expr) -> bool {
    match expr {
        Expr::Alias(alias) => counts_rows(&alias.expr),
        Expr::AggregateFunction(call) => {
            let name = call.func.name();
            let counts = matches!(name, "sum" | "count" | "regr_count" | "bit_xor");
            (counts || name.ends_with("_agg")) && !call.params.distinct
        }
        Expr::WindowFunction(call) => {
            !matches!(call.fun.name(), "min" | "max" | "avg" | "dense_rank")
        }
        _ => true,
    }
}

/// Returns whether a limit keeps only the first of sorted rows.
fn is_top_row(limit: &Limit) -> bool {
    let mut input = limit.input.as_ref();
    while let LogicalPlan::Projection(projection) = input {
        input = projection.input.as_ref();
    }
    matches!(input, LogicalPlan::Sort(_))
        && limit.skip.is_none()
        && matches!(limit.get_fetch_type(), Ok(FetchType::Literal(Some(1))))
}
