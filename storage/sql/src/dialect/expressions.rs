//! Helpers for rewriting the expressions of a plan node.

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::tree_node::Transformed;
use datafusion::common::{DFSchema, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr_rewriter::NamePreserver;
use datafusion::logical_expr::utils::merge_schema;
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlan, cast};

use crate::functions::numeric::NEGATE;

/// Rewrites each expression of a node, given its input schema, and keeps the output names.
pub(crate) fn rewrite_expressions(
    plan: LogicalPlan,
    mut rewrite: impl FnMut(Expr, &DFSchema) -> DfResult<Transformed<Expr>>,
) -> DfResult<Transformed<LogicalPlan>> {
    let schema = match plan.inputs().as_slice() {
        [input] => Arc::clone(input.schema()),
        inputs => Arc::new(merge_schema(inputs)),
    };
    let names = NamePreserver::new(&plan);
    plan.map_expressions(|expr| {
        if matches!(expr, Expr::Column(_) | Expr::Literal(..)) {
            return Ok(Transformed::no(expr));
        }
        let name = names.save(&expr);
        let expr = rewrite(expr, &schema)?;
        Ok(if expr.transformed { expr.update_data(|expr| name.restore(expr)) } else { expr })
    })
}

/// Allows negating a rank or an array length, which are unsigned, and a timestamp difference.
pub(super) fn negate_signed(expr: Expr, schema: &DFSchema) -> Transformed<Expr> {
    match expr {
        Expr::Negative(value)
            if value.get_type(schema).is_ok_and(|data_type| data_type.is_unsigned_integer()) =>
        {
            Transformed::yes(-cast(*value, DataType::Int64))
        }
        Expr::Negative(value) if matches!(value.get_type(schema), Ok(DataType::Duration(_))) => {
            Transformed::yes(NEGATE.call(vec![*value]))
        }
        other => Transformed::no(other),
    }
}

/// Returns the value of a string literal.
pub(super) fn string_literal(expr: &Expr) -> Option<&str> {
    match expr {
        Expr::Literal(ScalarValue::Utf8(text), _) => text.as_deref(),
        _ => None,
    }
}

/// Functions whose arguments have a common type.
pub(super) const UNIFORM: [&str; 4] = ["coalesce", "nullif", "greatest", "least"];
