//! Notes for the typing pass, which record what the planner's types do not show.
//!
//! A note is the field name of a cast, so it changes no column name. The cast sets the declared type,
//! and the typing pass removes it. A note that is a number gives the digits of a literal.

use std::sync::Arc;

use arrow_schema::{DataType, Field};
use datafusion::logical_expr::{Cast, Expr};

/// The cast was not written, and only sets the declared type.
pub(crate) const IMPLICIT: &str = "implicit";
/// Like [`IMPLICIT`], for the operands of a quotient that involves a sum of integers.
pub(crate) const SHARE: &str = "share";
/// The value shares a column of VALUES, to which the planner would give the lowest precision of its
/// timestamps.
pub(crate) const CELL: &str = "cell";
/// An integer counts as `bigint`, so dividing it truncates.
pub(crate) const BIGINT: &str = "bigint";
/// An integer counts as `numeric`, so dividing it does not truncate.
pub const NUMERIC: &str = "numeric";
/// The value is a column whose declared type the catalog lists.
pub const LISTED: &str = "listed";

/// The internal operator whose right operand is a note on its left one.
pub(crate) const OPERATOR: &str = "NOTED AS";
const PREFIX: &str = "note:";

/// Adds a note to a value. It can also be the name of a type that is held as a string.
pub fn noted(value: Expr, declared: DataType, note: &str) -> Expr {
    let field = Field::new(format!("{PREFIX}{note}"), declared, true);
    Expr::Cast(Cast::new_from_field(Box::new(value), Arc::new(field)))
}

/// Returns a value's note and the value without it.
pub(crate) fn split(expr: &Expr) -> (Option<&str>, &Expr) {
    let Expr::Cast(cast) = expr else { return (None, expr) };
    cast.field.name().strip_prefix(PREFIX).map_or((None, expr), |note| (Some(note), &*cast.expr))
}
