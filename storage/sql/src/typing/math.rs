//! Mathematical functions.

use std::mem::take;

use arrow_schema::DataType::{Float64, Int32, Int64};
use datafusion::error::Result as DfResult;
use datafusion::functions::math::expr_fn as builtin;
use datafusion::logical_expr::{Operator, cast};

use super::operators::arithmetic;
use super::rounding::round;
use super::types::{Kind, UNCONSTRAINED, decimal};
use super::values::Value;
use crate::functions::numeric::number::MAX_SCALE;
use crate::functions::numeric::{decimals, floats};

/// Returns the replacement for a call whose arguments are numbers, if it has one.
pub(super) fn call(name: &str, args: &mut [Value]) -> DfResult<Option<Value>> {
    Ok(Some(match (name, args) {
        ("round" | "trunc" | "ceil" | "floor", [value]) => round(name, take(value), None)?,
        ("round" | "trunc", [value, places]) => round(name, take(value), Some(take(places)))?,
        ("power", [base, exponent]) => power(take(base), take(exponent))?,
        ("signum", [value]) if value.of.kind.is_numeric() => {
            let sign = builtin::signum(take(value).into_expr(&Float64)?);
            Value::new(cast(sign, Int64), Kind::Decimal, Int64)
        }
        ("scale" | "min_scale", [value]) if value.of.kind >= Kind::Numeric => {
            value.make_decimal()?;
            Value::new(decimals::MIN_SCALE.udf().call(vec![take(value).expr]), Kind::Int4, Int32)
        }
        ("trim_scale", [value]) => {
            Value::new(take(&mut value.expr), Kind::Numeric, value.of.held.clone())
        }
        ("log", [value]) => return unary("log10", value),
        ("log", [base, value]) => {
            let (Some(a), Some(b)) = (unary("ln", value)?, unary("ln", base)?) else {
                return Ok(None);
            };
            // Rounding makes `log(10, 1000)` exactly 3.
            let mut result = arithmetic(a, Operator::Divide, b)?;
            result.make_decimal()?;
            Value::new(result.expr, Kind::Numeric, UNCONSTRAINED)
        }
        (_, [value]) => return unary(name, value),
        _ => return Ok(None),
    }))
}

fn unary(name: &str, value: &mut Value) -> DfResult<Option<Value>> {
    let Some(function) = floats::function(name) else { return Ok(None) };
    let is_numeric = value.of.kind.is_numeric() && matches!(name, "exp" | "ln" | "log10" | "sqrt");
    let expr = function.call(vec![take(value).into_expr(&Float64)?]);
    Ok(Some(Value::new(expr, if is_numeric { Kind::Numeric } else { Kind::Float8 }, Float64)))
}

fn power(base: Value, exponent: Value) -> DfResult<Value> {
    let is_numeric = base.of.kind.max(exponent.of.kind).is_numeric();
    let count = exponent.as_integer();
    let exponent = exponent.into_expr(&Float64)?;
    if !is_numeric || base.of.held.is_floating() {
        let expr = floats::POWER.call(vec![base.into_expr(&Float64)?, exponent]);
        return Ok(Value::new(
            expr,
            if is_numeric { Kind::Numeric } else { Kind::Float8 },
            Float64,
        ));
    }
    // Other powers can be too large or too small for a decimal.
    let fits = |n: i32| {
        let scale = base.of.scale() * n;
        n <= 2 || scale <= MAX_SCALE && base.whole() * n + scale <= 76
    };
    let constant = count.and_then(|n| base.as_number()?.power(n.try_into().ok()?));
    let data_type = match (count, constant) {
        (Some(n @ 0..=76), _) if fits(n) => {
            decimal(base.whole() * n + 1, base.of.scale() * n, true)
        }
        (_, Some(n)) if (0..=76 - MAX_SCALE).contains(&(n.length() - n.scale)) => {
            decimal(n.length() - n.scale, n.scale, true)
        }
        _ => Float64,
    };
    let expr = decimals::POWER.returning(&data_type, vec![base.expr, exponent])?;
    Ok(Value::new(expr, Kind::Numeric, data_type))
}
