//! Takes the parts of a syntax tree for a rewrite.

use datafusion::sql::sqlparser::ast::{Expr, Ident};

/// Takes an expression, leaving a placeholder.
pub fn take_expr(expr: &mut Expr) -> Expr {
    std::mem::replace(expr, Expr::Identifier(Ident::new("")))
}
