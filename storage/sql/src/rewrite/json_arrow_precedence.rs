//! Gives `->` and `->>` their PostgreSQL precedence. The parser ranks them below comparisons, so it
//! reads `extra ->> 'a' = 'b'` as `extra ->> ('a' = 'b')`.
//!
//! ```text
//! Before: extra ->> ('a' = 'b')      -- as parsed
//! After:  (extra ->> 'a') = 'b'
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::BinaryOperator::{
    self, Arrow, Eq, Gt, GtEq, LongArrow, Lt, LtEq, NotEq,
};
use datafusion::sql::sqlparser::ast::{Expr, Statement, VisitorMut};

use super::precedence::take_expr;
use crate::walk::Walk as _;

/// Rebinds each arrow operator to its adjacent operands.
pub(crate) fn fix_arrow_precedence(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut FixArrowPrecedence);
}

struct FixArrowPrecedence;

impl VisitorMut for FixArrowPrecedence {
    type Break = ();

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        if let Expr::BinaryOp { left, op: op @ (Arrow | LongArrow), right } = expr {
            let (mut left, mut right, op) = (take_expr(left), take_expr(right), op.clone());
            let (object, key) = (take_expr(last(&mut left)), take_expr(first(&mut right)));
            // The operators that enclosed the operands now enclose the arrow expression.
            *first(&mut right) =
                Expr::BinaryOp { left: Box::new(object), op, right: Box::new(key) };
            *last(&mut left) = right;
            *expr = left;
        }
        ControlFlow::Continue(())
    }
}

fn compares(op: &BinaryOperator) -> bool {
    matches!(op, Eq | NotEq | Gt | GtEq | Lt | LtEq)
}

/// Returns whether an operator has the same precedence as the arrows.
fn binds_alike(op: &BinaryOperator) -> bool {
    use BinaryOperator::*;
    let matches = matches!(op, PGRegexMatch | PGRegexIMatch | PGRegexNotMatch | PGRegexNotIMatch);
    matches
        || matches!(
            op,
            StringConcat | PGLikeMatch | PGILikeMatch | PGNotLikeMatch | PGNotILikeMatch
        )
}

/// Returns the leftmost operand. Arithmetic has higher precedence and stays intact.
fn first(expr: &mut Expr) -> &mut Expr {
    if matches!(expr, Expr::BinaryOp { op, .. } if !compares(op) && !binds_alike(op)) {
        return expr;
    }
    match expr {
        Expr::BinaryOp { left, .. } => first(left),
        Expr::IsNull(value) | Expr::IsNotNull(value) => first(value),
        Expr::IsTrue(value)
        | Expr::IsNotTrue(value)
        | Expr::IsFalse(value)
        | Expr::IsNotFalse(value) => first(value),
        Expr::IsUnknown(value) | Expr::IsNotUnknown(value) => first(value),
        Expr::IsDistinctFrom(value, _) | Expr::IsNotDistinctFrom(value, _) => first(value),
        Expr::Like { expr: value, .. }
        | Expr::ILike { expr: value, .. }
        | Expr::SimilarTo { expr: value, .. } => first(value),
        Expr::AnyOp { left: value, .. } | Expr::AllOp { left: value, .. } => first(value),
        Expr::InList { expr: value, .. }
        | Expr::InSubquery { expr: value, .. }
        | Expr::Between { expr: value, .. } => first(value),
        operand => operand,
    }
}

/// Returns the rightmost operand. Operators of equal precedence associate to the left.
fn last(expr: &mut Expr) -> &mut Expr {
    if matches!(expr, Expr::BinaryOp { op, .. } if !compares(op)) {
        return expr;
    }
    match expr {
        Expr::BinaryOp { right, .. } => last(right),
        Expr::IsDistinctFrom(_, value) | Expr::IsNotDistinctFrom(_, value) => last(value),
        Expr::Like { pattern, .. }
        | Expr::ILike { pattern, .. }
        | Expr::SimilarTo { pattern, .. } => last(pattern),
        Expr::Between { high, .. } => last(high),
        operand => operand,
    }
}

#[cfg(test)]
mod tests {
    //! Tests for arrow operator precedence.

    use super::*;
    use crate::rewrite::precedence::tests::condition;

    fn shape(e: &Expr) -> String {
        match e {
            Expr::BinaryOp { left, op, right } => {
                format!("({} {op} {})", shape(left), shape(right))
            }
            Expr::IsNull(e) => format!("{}?", shape(e)),
            Expr::Like { expr, pattern, .. } => format!("{} ~ {}", shape(expr), shape(pattern)),
            other => other.to_string(),
        }
    }

    #[test]
    fn arrows_bind_to_adjacent_operands() {
        for (sql, expected) in [
            ("x ->> 'a' = 'b'", "((x ->> 'a') = 'b')"),
            ("'b' = x ->> 'a'", "('b' = (x ->> 'a'))"),
            ("y = x -> 'a' ->> 'b' AND z", "((y = ((x -> 'a') ->> 'b')) AND z)"),
            (
                "x ->> 'a' || 'c' = 'b' OR x ->> 'd' IS NULL",
                "((((x ->> 'a') || 'c') = 'b') OR (x ->> 'd')?)",
            ),
            ("x ->> 'a' LIKE 'b%'", "(x ->> 'a') ~ 'b%'"),
            ("x ->> 1 + 1 = 'b'", "((x ->> (1 + 1)) = 'b')"),
            ("x ->> ('a' = 'b')", "(x ->> ('a' = 'b'))"),
        ] {
            assert_eq!(shape(&condition(sql, fix_arrow_precedence)), expected, "{sql}");
        }
    }
}
