//! Finds functions whose results can change within a day although no table has changed.

use arrow_schema::DataType;
use datafusion::catalog::cte_worktable::CteWorkTable;
use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::common::{DFSchema, plan_err};
use datafusion::datasource::source_as_provider;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlan, TableScan, Volatility};

use crate::planning::catalog::table_of;

/// Units that change only at midnight.
const DAILY: [&str; 7] = ["day", "week", "month", "quarter", "year", "dow", "doy"];

/// Returns whether a plan has the same rows all day unless one of its tables changes. The planner
/// has already evaluated the bounds of a series, so the caller must know that they are constant.
pub(crate) fn is_repeatable(plan: &LogicalPlan, has_constant_series: bool) -> bool {
    let is_tracked = |scan: &TableScan| {
        table_of(scan).is_some()
            || has_constant_series && is_series(scan)
            || source_as_provider(&scan.source)
                .is_ok_and(|table| table.downcast_ref::<CteWorkTable>().is_some())
    };
    let mut are_tracked = true;
    let walk = plan.apply_with_subqueries(|node| {
        if let LogicalPlan::TableScan(scan) = node {
            are_tracked &= is_tracked(scan);
        }
        Ok(TreeNodeRecursion::Continue)
    });
    walk.is_ok() && are_tracked && matches!(unstable_function(plan), Ok(None))
}

pub(crate) fn is_series(scan: &TableScan) -> bool {
    matches!(scan.table_name.table(), "generate_series()" | "range()")
}

/// Returns the name of a function such as `now()`. Fails on volatile functions, with which no two
/// builds are equal.
pub(crate) fn unstable_function(plan: &LogicalPlan) -> DfResult<Option<String>> {
    let mut function_name = None;
    let mut visit = |expr: &Expr| {
        if is_daily(expr) {
            return Ok(TreeNodeRecursion::Jump);
        }
        if let Expr::ScalarFunction(call) = expr {
            match call.func.signature().volatility {
                Volatility::Immutable => {}
                Volatility::Stable => function_name = Some(call.name().to_owned()),
                Volatility::Volatile => {
                    return plan_err!("{}() returns a different value in each build", call.name());
                }
            }
        }
        Ok(TreeNodeRecursion::Continue)
    };
    plan.apply_with_subqueries(|node| node.apply_expressions(|expr| expr.apply(&mut visit)))?;
    Ok(function_name)
}

/// Returns whether an expression depends only on the current UTC date.
fn is_daily(expr: &Expr) -> bool {
    let is_now = |e: &Expr| matches!(e, Expr::ScalarFunction(call) if call.name() == "now");
    match expr {
        Expr::Cast(cast) => {
            is_now(&cast.expr) && matches!(expr.get_type(&DFSchema::empty()), Ok(DataType::Date32))
        }
        Expr::ScalarFunction(call) => match (call.name(), call.args.as_slice()) {
            ("current_date", []) => true,
            ("date_trunc" | "date_part", [Expr::Literal(unit, _), time]) => {
                is_now(time) && DAILY.contains(&unit.to_string().to_lowercase().as_str())
            }
            _ => false,
        },
        _ => false,
    }
}
