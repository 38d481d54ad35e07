//! Arithmetic operators and casts.

use arrow_schema::DataType;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::type_coercion::binary::BinaryTypeCoercer;
use datafusion::logical_expr::{Operator, binary_expr, cast, lit, try_cast, when};

use super::rounding::round;
use super::types::{Kind, Origin, Type, UNCONSTRAINED, decimal, element, with_element};
use super::values::Value;
use crate::functions::numeric::convert::PARSE;
use crate::functions::numeric::number::MAX_SCALE;
use crate::functions::numeric::{decimals, floats, notes};

/// What the planner makes of `numeric` without a precision.
const PLAIN_NUMERIC: DataType = DataType::Decimal128(38, 10);

/// Applies `+`, `-`, `*`, `/` or `%` to two numbers.
pub(super) fn arithmetic(mut a: Value, op: Operator, mut b: Value) -> DfResult<Value> {
    let kind = match a.of.kind.max(b.of.kind) {
        Kind::Float4 if a.of.kind != b.of.kind => Kind::Float8,
        kind => kind,
    };
    let is_whole = a.of.held.is_integer() && b.of.held.is_integer();
    if is_whole && (op != Operator::Divide || kind.is_integer()) {
        let keeps = a.of.held == b.of.held && kind.is_integer() && a.of.held.is_signed_integer();
        let data_type = if keeps { a.of.held.clone() } else { DataType::Int64 };
        return Ok(Value::new(
            binary_expr(a.into_expr(&data_type)?, op, b.into_expr(&data_type)?),
            kind,
            data_type,
        ));
    }
    if kind.is_numeric() && matches!(op, Operator::Plus | Operator::Minus | Operator::Modulo) {
        for operand in [&mut a, &mut b].into_iter().filter(|v| v.of.held.is_floating()) {
            // A float would lose the last digits, which decide these results.
            let exact = operand.expr.as_literal().and_then(|x| Value::decimal(&x.to_string()));
            match exact.filter(|exact| exact.whole() <= 76 - MAX_SCALE) {
                Some(exact) => *operand = exact,
                None if op == Operator::Modulo => {
                    operand.approximate(&decimal(f64::DIGITS as i32, MAX_SCALE, true))?;
                }
                None => {}
            }
        }
    }
    if kind.is_float() || a.of.held.is_floating() || b.of.held.is_floating() {
        return of_floats(a, op, b, kind);
    }
    let is_wide = a.of.is_wide() || b.of.is_wide();
    let whole = a.whole().max(b.whole());
    let scale = a.of.scale().max(b.of.scale());
    // DataFusion's simplifier changes the type of `x * 0` and the value of `x % 1`.
    let (function, kind, data_type) = match op {
        Operator::Multiply => {
            let data_type = decimal(a.whole() + b.whole(), a.of.scale() + b.of.scale(), is_wide);
            (decimals::MULTIPLY, kind, data_type)
        }
        Operator::Divide => (decimals::DIVIDE, Kind::Numeric, UNCONSTRAINED),
        Operator::Modulo => (decimals::REMAINDER, kind, decimal(whole, scale, is_wide)),
        _ => {
            let common = decimal(whole + 1, scale, is_wide);
            for operand in [&mut a, &mut b] {
                match (&operand.of.held, &common) {
                    (DataType::Decimal128(..), DataType::Decimal128(..)) => {}
                    (_, DataType::Decimal128(..)) => {
                        operand.convert(decimal(operand.whole(), operand.of.scale(), false))?;
                    }
                    (DataType::Decimal256(..), _) if operand.of.scale() <= MAX_SCALE => {}
                    _ => operand.convert(common.clone())?,
                }
            }
            let data_type =
                BinaryTypeCoercer::new(&a.of.held, &op, &b.of.held).get_result_type()?;
            let mut sum = binary_expr(decimals::FIT.strip(a.expr), op, b.expr);
            if matches!(data_type, DataType::Decimal128(38, _) | DataType::Decimal256(76, _)) {
                sum = decimals::FIT.call(vec![sum]);
            }
            return Ok(Value::new(sum, kind, data_type));
        }
    };
    Ok(Value::new(function.returning(&data_type, vec![a.expr, b.expr])?, kind, data_type))
}

fn of_floats(a: Value, op: Operator, b: Value, kind: Kind) -> DfResult<Value> {
    let is_single = kind == Kind::Float4 && b.of.held == DataType::Float32;
    let a = a.into_expr(&DataType::Float64)?;
    let b = b.into_expr(&DataType::Float64)?;
    let expr = match op {
        Operator::Multiply => floats::MULTIPLY.call(vec![a, b]),
        Operator::Divide => floats::DIVIDE.call(vec![a, b]),
        Operator::Modulo => floats::REMAINDER.call(vec![a, b]),
        // Long sums are planned faster as operators. The optimizer's last rule checks them.
        _ if b.any_column_refs() || a.any_column_refs() => binary_expr(a, op, b),
        Operator::Plus => floats::ADD.call(vec![a, b]),
        _ => floats::SUBTRACT.call(vec![a, b]),
    };
    let mut result = Value::new(expr, kind.max(Kind::Numeric), DataType::Float64);
    if is_single {
        result.convert(DataType::Float32)?;
    }
    Ok(result)
}

pub(super) fn negate(mut value: Value) -> DfResult<Value> {
    if value.of.held.is_floating() {
        let zero = Value::new(lit(0.0), value.of.kind, DataType::Float64);
        return arithmetic(zero, Operator::Minus, value);
    }
    if value.of.held.is_unsigned_integer() {
        value.convert(DataType::Int64)?;
    }
    Ok(Value::new(-value.expr, value.of.kind, value.of.held))
}

/// Removes a note from a value and applies it.
pub(super) fn apply_note(mut value: Value, note: &str, declared: &DataType) -> DfResult<Value> {
    match note {
        notes::IMPLICIT | notes::SHARE => {}
        notes::LISTED => value.of.origin = Origin::View,
        notes::BIGINT if value.of.held.is_integer() => value.of.kind = Kind::Int8,
        notes::NUMERIC if value.of.kind.is_integer() => value.of.kind = Kind::Decimal,
        notes::BIGINT | notes::NUMERIC => {}
        _ => match (Kind::named(note), value.as_text()) {
            (Some(kind), _) => value.of.kind = kind,
            (None, Some(_)) => {
                value = Value::number(note).map_or_else(|| written_cast(value, declared), Ok)?;
                if declared.is_floating() {
                    value.of.origin = Origin::Quoted;
                }
            }
            (None, None) => return Ok(Value::decimal(note).unwrap_or(value)),
        },
    }
    Ok(value)
}

/// Returns whether [`written_cast`] handles a cast.
pub(super) fn involves_numbers(from: &Type, to: &DataType) -> bool {
    from.kind.is_number() || element(to).is_numeric()
}

pub(super) fn written_cast(mut value: Value, to: &DataType) -> DfResult<Value> {
    let target = element(to);
    let mut result = Type::of(to.clone());
    let is_number = value.of.kind.is_number() && value.of.held.is_nested() == to.is_nested();
    if *target == PLAIN_NUMERIC {
        if let Some(exact) = value.as_text().and_then(Value::decimal).filter(|_| !to.is_nested()) {
            return Ok(exact);
        }
        if is_number {
            let varies = value.is_padded() || value.of.element().is_floating();
            value.make_decimal()?;
            let kind = if varies { Kind::Numeric } else { Kind::Decimal };
            return Ok(Value::new(value.expr, kind, value.of.held));
        }
        let element_type =
            if value.of.held.is_null() { decimal(1, 0, false) } else { UNCONSTRAINED };
        result = Type::of(with_element(to, &element_type));
    } else if is_number && target.is_decimal() {
        value.approximate(target)?;
    } else if is_number && target.is_numeric() {
        if target.is_integer() && value.of.kind.is_numeric() && value.of.element().is_floating() {
            value.make_decimal()?;
        }
        // Rewrites cast the lengths of arrays, which are unsigned.
        if value.of.held == DataType::UInt64 && result.kind == Kind::Int8 {
            result.kind = result.kind.min(value.of.kind);
        }
        value.hold_as(target)?;
    } else if target.is_string() {
        value.trim()?;
    } else if value.as_text().is_some_and(|text| text.parse::<f64>().is_ok()) && to.is_floating() {
        value.convert(to.clone())?;
    } else if !target.is_numeric() {
        value.make_float()?;
    }
    if value.of.held.is_string() && to.is_decimal() {
        // A literal must remain one, so that it can take the type of a column.
        match value.as_text().and_then(Value::decimal) {
            Some(exact) => return written_cast(exact, to),
            None => value.expr = PARSE.returning(&result.held, vec![value.expr])?,
        }
        value.of = result.clone();
    }
    let is_done = value.of.held == result.held;
    let expr = if is_done { value.expr } else { cast(value.expr, result.held.clone()) };
    Ok(Value { expr, of: result })
}

/// Prepares the operand of TRY_CAST, which must not fail itself.
pub(super) fn prepare_try_cast(value: &mut Value, to: &DataType) -> DfResult<()> {
    if to.is_string() {
        return value.trim();
    }
    if to.is_integer() && value.of.is_scalar_number() && !value.of.held.is_integer() {
        if value.of.held.is_floating() {
            value.of.kind = Kind::Float8;
        }
        *value = round("round", std::mem::take(value), None)?;
    } else if to.is_decimal() && value.of.held.is_floating() {
        // Arrow's cast only tests the range, because it invents digits.
        let fits = try_cast(value.expr.clone(), to.clone()).is_not_null();
        value.approximate(to)?;
        value.expr = when(fits, std::mem::take(&mut value.expr)).end()?;
    } else if !to.is_decimal() {
        value.make_float()?;
    }
    Ok(())
}
