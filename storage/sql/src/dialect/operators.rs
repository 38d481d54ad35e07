//! Gives `||` and the bitwise operators one precedence below arithmetic, as in PostgreSQL. The
//! parser reads `'Q' || n + 1` as `('Q' || n) + 1`.
//!
//! ```text
//! Before: ('Q' || n) + 1      -- as parsed
//! After:  'Q' || (n + 1)
//! ```

use datafusion::sql::sqlparser::ast::BinaryOperator::{
    self, BitwiseAnd, BitwiseOr, Divide, Minus, Modulo, Multiply, PGBitwiseShiftLeft,
    PGBitwiseShiftRight, Plus, StringConcat,
};
use datafusion::sql::sqlparser::ast::Expr;

use crate::rewrite::precedence::take_expr;

fn is_loose(op: &BinaryOperator) -> bool {
    matches!(op, StringConcat | BitwiseAnd | BitwiseOr | PGBitwiseShiftLeft | PGBitwiseShiftRight)
}

fn is_arithmetic(op: &BinaryOperator) -> bool {
    matches!(op, Plus | Minus | Multiply | Divide | Modulo)
}

/// Regroups an operation whose operands are already regrouped.
pub(super) fn regroup(expr: &mut Expr) {
    if let Expr::BinaryOp { left, op, right } = expr {
        if is_loose(op) || is_arithmetic(op) {
            *expr = combine(take_expr(left), op.clone(), take_expr(right));
        }
    }
}

fn combine(first: Expr, op: BinaryOperator, mut second: Expr) -> Expr {
    // In `a + b || c || d`, the operator takes only `b`.
    let mut rest = Vec::new();
    let second = loop {
        match second {
            Expr::BinaryOp { left, op, right } if is_loose(&op) => {
                rest.push((op, *right));
                second = *left;
            }
            operand => break operand,
        }
    };
    let start = match first {
        Expr::BinaryOp { left, op: outer, right } if is_loose(&outer) && is_arithmetic(&op) => {
            binary(*left, outer, binary(*right, op, second))
        }
        first => binary(first, op, second),
    };
    rest.into_iter().rev().fold(start, |left, (op, right)| binary(left, op, right))
}

fn binary(left: Expr, op: BinaryOperator, right: Expr) -> Expr {
    Expr::BinaryOp { left: Box::new(left), op, right: Box::new(right) }
}
