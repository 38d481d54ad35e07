//! Rounding, for the functions and for casts to integers.

use arrow_schema::DataType::{Float64, Int64};
use datafusion::error::Result as DfResult;
use datafusion::functions::math::expr_fn as builtin;
use datafusion::logical_expr::lit;

use super::types::{Kind, decimal};
use super::values::Value;
use crate::functions::numeric::{decimals, floats};

/// Applies `round`, `trunc`, `ceil` or `floor`.
pub(super) fn round(name: &str, mut value: Value, places: Option<Value>) -> DfResult<Value> {
    if value.of.kind.is_float() || value.of.kind.is_integer() && places.is_none() {
        let value = value.into_expr(&Float64)?;
        let expr = match (places, floats::function(name)) {
            (None, Some(function)) => function.call(vec![value]),
            (None, None) => builtin::floor(value),
            (Some(places), _) => {
                let function = if name == "round" { builtin::round } else { builtin::trunc };
                // The addition turns -0 into 0.
                floats::ADD.call(vec![function(vec![value, places.expr]), lit(0.0)])
            }
        };
        return Ok(Value::new(expr, Kind::Float8, Float64));
    }
    value.make_decimal()?;
    let places = places.unwrap_or_else(|| Value::literal(0_i64.into()));
    let (kind, scale) = match places.as_integer() {
        Some(places) => (Kind::Decimal, places),
        None => (Kind::Numeric, value.of.scale()),
    };
    let function = match name {
        "round" => decimals::ROUND,
        "trunc" => decimals::TRUNC,
        "ceil" => decimals::CEIL,
        _ => decimals::FLOOR,
    };
    let data_type = decimal(value.whole() + 1, scale, value.of.is_wide() && value.whole() > 38);
    let expr = function.returning(&data_type, vec![value.expr, places.into_expr(&Int64)?])?;
    Ok(Value::new(expr, kind, data_type))
}
