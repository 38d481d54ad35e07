//! Hides the expressions that DataFusion simplifies wrongly while its simplifier runs.
//!
//! ```text
//! Before: power(x, 0) + (1 + 2)
//! After:  power(x, 0) + 3      -- not 4, because x can be NULL
//! ```

use datafusion::common::tree_node::{Transformed, TreeNode as _, TreeNodeRecursion};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlan, Operator, Volatility};
use datafusion::optimizer::{OptimizerConfig, OptimizerRule};

use super::opaque::{rewrite_expressions, wrap};
use crate::walk::Rewrite as _;
use crate::walk::failures::is_variable;

const HIDDEN: &str = "__hidden";

/// Simplifies the expressions of one node.
pub(super) fn guard(
    rule: &dyn OptimizerRule,
    node: LogicalPlan,
    config: &dyn OptimizerConfig,
) -> DfResult<Transformed<LogicalPlan>> {
    let mut lists = 0;
    let mut has_identity = false;
    node.apply_expressions(|expr| {
        expr.apply(|expr| {
            lists += usize::from(is_list(expr));
            has_identity |= has_false_identity(expr);
            Ok(TreeNodeRecursion::Continue)
        })
    })?;
    if lists < 2 && !has_identity {
        return rule.rewrite(node, config);
    }
    let node = rewrite_expressions(node, |expr| expr.rewrite_up(hide))?.data;
    let node = rule.rewrite(node, config)?.data;
    // The rule may split an aggregate into two nodes.
    node.transform_down(|node| rewrite_expressions(node, |e| e.rewrite_up(|e| Ok(reveal(e)))))
}

/// Returns whether an expression is or becomes an IN list.
///
/// #24258, #24952: two lists are combined as sets, although NULL is neither in nor outside a list.
fn is_list(expr: &Expr) -> bool {
    let is = |expr: &Expr, op| matches!(expr, Expr::BinaryExpr(binary) if binary.op == op);
    match expr {
        Expr::InList(_) => true,
        Expr::ScalarFunction(call) => call.name() == "array_has",
        Expr::BinaryExpr(both) => match both.op {
            Operator::Or => is(&both.left, Operator::Eq) && is(&both.right, Operator::Eq),
            Operator::And => is(&both.left, Operator::NotEq) && is(&both.right, Operator::NotEq),
            _ => false,
        },
        _ => false,
    }
}

/// Returns whether DataFusion may apply an identity that does not hold for all operands.
fn has_false_identity(expr: &Expr) -> bool {
    let is_affected = match expr {
        // #24247, #25138: `power(x, 0)` and `log(x, x)` become 1 even if x is NULL.
        Expr::ScalarFunction(call) => matches!(call.name(), "power" | "log"),
        Expr::BinaryExpr(binary) => match binary.op {
            // #24248, #24668: `x # x` loses NULL, and `-x` is taken for the complement of x.
            Operator::BitwiseAnd | Operator::BitwiseOr | Operator::BitwiseXor => true,
            // #25961: `x % 1` becomes 0 for decimals.
            Operator::Modulo => {
                !binary.right.as_literal().is_some_and(|value| value.data_type().is_integer())
            }
            // #24380: a match with `.*` loses NULL.
            Operator::RegexMatch
            | Operator::RegexIMatch
            | Operator::RegexNotMatch
            | Operator::RegexNotIMatch => {
                binary.right.as_literal().is_none_or(|text| text.try_as_str() == Some(Some(".*")))
            }
            _ => false,
        },
        _ => false,
    };
    is_affected && is_variable(expr)
}

fn hide(expr: Expr) -> DfResult<Transformed<Expr>> {
    let expr = if has_false_identity(&expr) {
        // Each operand is wrapped to a different depth, so that no two are equal.
        let mut depth = 0;
        let operand = |arg| {
            depth += 1;
            Ok(Transformed::yes((0..depth).fold(arg, |e, _| wrap(HIDDEN, Volatility::Volatile, e))))
        };
        expr.map_children(operand)?.data
    } else if is_list(&expr) {
        expr
    } else {
        return Ok(Transformed::no(expr));
    };
    Ok(Transformed::yes(wrap(HIDDEN, Volatility::Immutable, expr)))
}

fn reveal(expr: Expr) -> Transformed<Expr> {
    match expr {
        Expr::ScalarFunction(mut call) if call.name() == HIDDEN => {
            Transformed::yes(call.args.swap_remove(0))
        }
        other => Transformed::no(other),
    }
}
