//! The array operator `&&`, and division of integer sums.
//!
//! `100 * count(*) / sum(count(*)) OVER ()` is declared as a float, because PostgreSQL sums
//! bigints as `numeric`.
//!
//! ```text
//! Before: tags && wanted
//! After:  array_has_any(tags, wanted)
//! ```

use arrow_schema::DataType;
use datafusion::common::DFSchema;
use datafusion::error::Result as DfResult;
use datafusion::functions_nested::expr_fn::array_has_any;
use datafusion::logical_expr::planner::{ExprPlanner, PlannerResult, RawBinaryExpr};
use datafusion::logical_expr::{Expr, ExprSchemable as _};
use datafusion::sql::sqlparser::ast::BinaryOperator;

use crate::functions::numeric::notes::{self, SHARE, noted};
use crate::functions::total::TOTAL;

/// Plans these operators.
#[derive(Debug)]
pub(super) struct Operators;

impl ExprPlanner for Operators {
    fn plan_binary_op(
        &self,
        mut e: RawBinaryExpr,
        schema: &DFSchema,
    ) -> DfResult<PlannerResult<RawBinaryExpr>> {
        match e.op {
            BinaryOperator::PGOverlap => {
                return Ok(PlannerResult::Planned(array_has_any(e.left, e.right)));
            }
            BinaryOperator::Divide
                if has_integer_type(&e.left, schema)
                    && has_integer_type(&e.right, schema)
                    && has_total(&e, schema) =>
            {
                [e.left, e.right] = [e.left, e.right].map(|e| noted(e, DataType::Float64, SHARE));
            }
            _ => {}
        }
        Ok(PlannerResult::Original(e))
    }
}

fn has_integer_type(value: &Expr, schema: &DFSchema) -> bool {
    value.get_type(schema).is_ok_and(|data_type| data_type.is_integer())
}

fn has_total(both: &RawBinaryExpr, schema: &DFSchema) -> bool {
    is_total(&both.left, schema) || is_total(&both.right, schema)
}

/// Returns whether a value is an integer sum, or is derived from one without a cast.
fn is_total(value: &Expr, schema: &DFSchema) -> bool {
    let any = |parts: &[Expr]| parts.iter().any(|part| is_total(part, schema));
    match value {
        Expr::Column(_) | Expr::AggregateFunction(_) | Expr::WindowFunction(_) => {
            value.to_field(schema).is_ok_and(|(_, field)| field.metadata().contains_key(TOTAL))
        }
        Expr::ScalarSubquery(query) => query
            .subquery
            .schema()
            .fields()
            .first()
            .is_some_and(|field| field.metadata().contains_key(TOTAL)),
        Expr::BinaryExpr(both) => is_total(&both.left, schema) || is_total(&both.right, schema),
        Expr::Cast(cast) if notes::split(value).0.is_some() => is_total(&cast.expr, schema),
        Expr::Negative(inner) => is_total(inner, schema),
        Expr::Alias(alias) => is_total(&alias.expr, schema),
        Expr::ScalarFunction(call) => {
            ["coalesce", "nullif", "greatest", "least", "abs"].contains(&call.func.name())
                && any(&call.args)
        }
        _ => false,
    }
}
