//! The array and JSON operators `&&`, `#>` and `#>>`, and division of integer sums.
//!
//! `100 * count(*) / sum(count(*)) OVER ()` keeps its fractional part, because PostgreSQL sums
//! bigints as `numeric`.
//!
//! ```text
//! Before: tags && wanted
//! After:  array_has_any(tags, wanted)
//! ```

use arrow_schema::DataType;
use datafusion::common::{plan_err, DFSchema, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::functions_nested::expr_fn::array_has_any;
use datafusion::logical_expr::planner::{ExprPlanner, PlannerResult, RawBinaryExpr};
use datafusion::logical_expr::{lit, try_cast, Expr, ExprSchemable as _};
use datafusion::sql::sqlparser::ast::BinaryOperator;
use datafusion_functions_json::udfs;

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
        let function = match e.op {
            BinaryOperator::PGOverlap => {
                return Ok(PlannerResult::Planned(array_has_any(e.left, e.right)))
            }
            BinaryOperator::HashArrow => udfs::json_get_json_udf(),
            BinaryOperator::HashLongArrow => udfs::json_as_text_udf(),
            BinaryOperator::Divide
                if has_integer_type(&e.left, schema)
                    && has_integer_type(&e.right, schema)
                    && has_total(&e, schema) =>
            {
                // Unlike a written cast, `try_cast` does not switch to binary arithmetic.
                (e.left, e.right) =
                    (try_cast(e.left, DataType::Float64), try_cast(e.right, DataType::Float64));
                return Ok(PlannerResult::Original(e));
            }
            _ => return Ok(PlannerResult::Original(e)),
        };
        let Expr::Literal(ScalarValue::Utf8(Some(path)), _) = &e.right else {
            return plan_err!("a JSON path must be a string literal such as '{{a,b}}'");
        };
        let steps = path
            .trim_start_matches('{')
            .trim_end_matches('}')
            .split(',')
            .filter(|step| !step.is_empty());
        let steps = steps.map(|step| {
            step.trim().parse::<i64>().map_or_else(|_| lit(step.trim().trim_matches('"')), lit)
        });
        Ok(PlannerResult::Planned(function.call(std::iter::once(e.left).chain(steps).collect())))
    }
}

fn has_integer_type(value: &Expr, schema: &DFSchema) -> bool {
    value.get_type(schema).is_ok_and(|own| own.is_integer())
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
        Expr::Negative(inner) => is_total(inner, schema),
        Expr::Alias(alias) => is_total(&alias.expr, schema),
        Expr::ScalarFunction(call) => {
            ["coalesce", "nullif", "greatest", "least", "abs"].contains(&call.func.name())
                && any(&call.args)
        }
        _ => false,
    }
}
