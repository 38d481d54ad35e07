//! Finds functions whose results can change within a day although no table has changed.

use arrow_schema::DataType;
use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::common::{plan_err, DFSchema};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlan, Volatility};

/// Units that change only at midnight.
const DAILY: [&str; 7] = ["day", "week", "month", "quarter", "year", "dow", "doy"];

/// Returns the name of a function such as `now()`. Fails on volatile functions, with which no two
/// builds are equal.
pub(super) fn unstable_function(plan: &LogicalPlan) -> DfResult<Option<String>> {
    let mut found = None;
    let mut visit = |expr: &Expr| {
        if is_daily(expr) {
            return Ok(TreeNodeRecursion::Jump);
        }
        if let Expr::ScalarFunction(call) = expr {
            match call.func.signature().volatility {
                Volatility::Immutable => {}
                Volatility::Stable => found = Some(call.name().to_owned()),
                Volatility::Volatile => {
                    return plan_err!("{}() returns a different value in each build", call.name())
                }
            }
        }
        Ok(TreeNodeRecursion::Continue)
    };
    plan.apply_with_subqueries(|node| node.apply_expressions(|expr| expr.apply(&mut visit)))?;
    Ok(found)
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
