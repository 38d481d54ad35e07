//! Type coercion for binary operators. Preserves column types that DataFusion would convert.
//!
//! - A timestamp combined with a date or string stays in microseconds, because nanoseconds overflow
//!   in 2262.
//! - A decimal multiplied by a literal such as 0.19 is declared as a decimal, and one divided by a
//!   column as a float. The typing pass decides how they are computed.
//! - String concatenation uses a function whose memory is tracked.
//! - Adding hours to a date returns a timestamp. Intervals can be multiplied, divided and compared
//!   with strings.
//!
//! ```text
//! Before: price * 0.19
//! After:  price * <0.19 as a decimal>
//! ```

use std::sync::Arc;

use arrow_schema::{DataType, Field, IntervalUnit, TimeUnit};
use datafusion::common::{DFSchema, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr::{Placeholder, ScalarFunction};
use datafusion::logical_expr::planner::{ExprPlanner, PlannerResult, RawBinaryExpr};
use datafusion::logical_expr::{Expr, ExprSchemable as _, ScalarUDF, cast};
use datafusion::sql::sqlparser::ast::BinaryOperator::{
    self, Divide, Eq, Gt, GtEq, Lt, LtEq, Minus, Multiply, NotEq, Plus, StringConcat,
};
use lakewright_proto::interval::normalize_interval_literal;

use super::numeric::notes::{self, IMPLICIT, noted};
use super::spans;
use super::time::microseconds::in_microseconds;
use super::time::texts::expand_timestamp_literal;
use crate::scalar::is_text;

/// A decimal and a literal with more places than this together are declared as a float.
const DECIMALS: i8 = 12;
/// The declared type of a product whose scale leaves no room in 128 bits.
pub(crate) const PRODUCT: DataType = DataType::Decimal128(38, 20);

/// Coerces operand types during planning.
#[derive(Debug)]
pub struct Operands {
    /// The string concatenation function.
    pub joined: Arc<ScalarUDF>,
}

impl ExprPlanner for Operands {
    fn plan_binary_op(
        &self,
        mut e: RawBinaryExpr,
        schema: &DFSchema,
    ) -> DfResult<PlannerResult<RawBinaryExpr>> {
        let (Ok(left), Ok(right)) = (self.type_of(&e.left, schema), self.type_of(&e.right, schema))
        else {
            return Ok(PlannerResult::Original(e));
        };
        match (&e.op, &left, &right) {
            (BinaryOperator::Custom(name), ..) if name == notes::OPERATOR => {
                let note = e.right.as_literal().map(ToString::to_string).unwrap_or_default();
                return Ok(PlannerResult::Planned(match in_microseconds(&left) {
                    Some(wide) if note == notes::CELL => noted(e.left, wide, IMPLICIT),
                    _ if note == notes::CELL || left.is_null() => e.left,
                    _ => noted(e.left, left, &note),
                }));
            }
            (Multiply, DataType::Decimal128(_, a), DataType::Decimal128(_, b)) if a + b > 38 => {
                let factor = noted(e.right, DataType::Decimal128(38, 0), IMPLICIT);
                return Ok(PlannerResult::Planned(noted(e.left, PRODUCT, IMPLICIT) * factor));
            }
            _ => {}
        }
        match (is_interval(&left), is_interval(&right), &e.op) {
            (true, false, Multiply) if right.is_numeric() => {
                return Ok(PlannerResult::Planned(
                    spans::MULTIPLY_INTERVAL.call(vec![e.left, e.right]),
                ));
            }
            (false, true, Multiply) if left.is_numeric() => {
                return Ok(PlannerResult::Planned(
                    spans::MULTIPLY_INTERVAL.call(vec![e.right, e.left]),
                ));
            }
            (true, false, Divide) if right.is_numeric() => {
                return Ok(PlannerResult::Planned(
                    spans::DIVIDE_INTERVAL.call(vec![e.left, e.right]),
                ));
            }
            _ => {}
        }
        if let (DataType::Time32(_) | DataType::Time64(_), DataType::Interval(_), Plus | Minus) =
            (&left, &right, &e.op)
        {
            return Ok(PlannerResult::Planned(shift_time_of_day(e)));
        }
        if e.op == Divide && is_integral(&e.left, schema) && is_integral(&e.right, schema) {
            if left != right || left.is_decimal() {
                make_signed(&mut e.left, schema);
                make_signed(&mut e.right, schema);
            }
            return Ok(PlannerResult::Original(e));
        }
        // The difference of two ranks can be negative.
        if e.op == Minus
            && left == DataType::UInt64
            && right == left
            && is_integral(&e.left, schema)
            && is_integral(&e.right, schema)
        {
            make_signed(&mut e.left, schema);
            make_signed(&mut e.right, schema);
            return Ok(PlannerResult::Original(e));
        }
        let is_decimal =
            matches!(left, DataType::Decimal128(..)) || matches!(right, DataType::Decimal128(..));
        if e.op == StringConcat && is_string_concat(&left, &right) {
            let right = text(e.right, &right);
            // Flatten `a || b || c` into one call.
            let args = match e.left {
                Expr::ScalarFunction(mut chain) if Arc::ptr_eq(&chain.func, &self.joined) => {
                    chain.args.push(right);
                    chain.args
                }
                first => vec![text(first, &left), right],
            };
            return Ok(PlannerResult::Planned(Expr::ScalarFunction(ScalarFunction::new_udf(
                Arc::clone(&self.joined),
                args,
            ))));
        } else if e.op == Divide
            && is_decimal
            && !matches!(
                (&e.left, written_literal(&e.right).1),
                (Expr::Placeholder(_), _) | (_, Expr::Literal(..) | Expr::Placeholder(_))
            )
        {
            e.left = as_float(e.left, &left);
            e.right = as_float(e.right, &right);
        } else if matches!(e.op, Plus | Minus)
            && left == DataType::Date32
            && has_hours(&e.right, &right)
        {
            e.left = cast(e.left, DataType::Timestamp(TimeUnit::Microsecond, None));
        } else if e.op == Plus && right == DataType::Date32 && has_hours(&e.left, &left) {
            e.right = cast(e.right, DataType::Timestamp(TimeUnit::Microsecond, None));
        } else if let Some(value) = converted_operand(&e.left, &left, &right, &e.op) {
            e.left = value;
        } else if let Some(value) = converted_operand(&e.right, &right, &left, &e.op) {
            e.right = value;
        }
        Ok(PlannerResult::Original(e))
    }
}

impl Operands {
    /// Returns the type of an expression. Concatenation is special-cased, because `get_type` would
    /// revisit the whole chain at every operator.
    fn type_of(&self, value: &Expr, schema: &DFSchema) -> DfResult<DataType> {
        match value {
            Expr::ScalarFunction(call) if Arc::ptr_eq(&call.func, &self.joined) => {
                Ok(DataType::Utf8)
            }
            _ => value.get_type(schema),
        }
    }
}

/// Returns whether a value is computed from integers alone. Ranks and array lengths are unsigned, and
/// DataFusion combines them with signed integers as decimals, whose division has a fraction.
fn is_integral(value: &Expr, schema: &DFSchema) -> bool {
    match value {
        Expr::BinaryExpr(e) if e.op.is_numerical_operators() => {
            is_integral(&e.left, schema) && is_integral(&e.right, schema)
        }
        Expr::Literal(ScalarValue::UInt64(_), _) => false,
        Expr::AggregateFunction(call) if call.func.name() == "sum" => false,
        other => other.get_type(schema).is_ok_and(|data_type| data_type.is_integer()),
    }
}

fn make_signed(value: &mut Expr, schema: &DFSchema) {
    if let Expr::BinaryExpr(e) = value {
        make_signed(&mut e.left, schema);
        make_signed(&mut e.right, schema);
    } else if value.get_type(schema).is_ok_and(|data_type| data_type == DataType::UInt64) {
        *value = noted(std::mem::take(value), DataType::Int64, IMPLICIT);
    }
}

/// Returns a numeric literal without its note, and the note. Other values are returned unchanged.
fn written_literal(value: &Expr) -> (Option<&str>, &Expr) {
    match notes::split(value) {
        noted_number @ (_, Expr::Literal(number, _)) if number.data_type().is_numeric() => {
            noted_number
        }
        _ => (None, value),
    }
}

/// Declares the operand of a quotient as a float.
fn as_float(value: Expr, data_type: &DataType) -> Expr {
    if data_type.is_numeric() {
        noted(value, DataType::Float64, IMPLICIT)
    } else {
        cast(value, DataType::Float64)
    }
}

/// Adds an interval to a time of day or subtracts it, wrapping around at midnight.
fn shift_time_of_day(e: RawBinaryExpr) -> Expr {
    let time = DataType::Time64(TimeUnit::Microsecond);
    let of_1970 = cast(
        cast(cast(e.left, time.clone()), DataType::Int64),
        DataType::Timestamp(TimeUnit::Microsecond, None),
    );
    cast(if e.op == Plus { of_1970 + e.right } else { of_1970 - e.right }, time)
}

fn is_interval(data_type: &DataType) -> bool {
    matches!(data_type, DataType::Interval(_) | DataType::Duration(_))
}

/// Returns whether an interval may have a sub-day component.
fn has_hours(span: &Expr, data_type: &DataType) -> bool {
    matches!(data_type, DataType::Interval(_)) && !is_whole_days(span)
}

fn is_whole_days(span: &Expr) -> bool {
    match span {
        Expr::Literal(ScalarValue::IntervalMonthDayNano(Some(span)), _) => span.nanoseconds == 0,
        Expr::Literal(text, _) if is_text(&text.data_type()) => {
            let span = text.cast_to(&DataType::Interval(IntervalUnit::MonthDayNano));
            span.is_ok_and(|span| is_whole_days(&Expr::Literal(span, None)))
        }
        Expr::Cast(cast) => is_whole_days(&cast.expr),
        Expr::Negative(span) => is_whole_days(span),
        Expr::BinaryExpr(both) => is_whole_days(&both.left) && is_whole_days(&both.right),
        // The last three arguments are hours, minutes and seconds.
        Expr::ScalarFunction(call) if call.func.name() == spans::MAKE_INTERVAL => call
            .args
            .iter()
            .skip(4)
            .all(|n| matches!(n, Expr::Literal(n, _) if n.to_string().parse() == Ok(0.0))),
        _ => false,
    }
}

/// Returns whether `||` concatenates these types as strings, as opposed to arrays or bytes.
fn is_string_concat(left: &DataType, right: &DataType) -> bool {
    let has_text = |t: &DataType| {
        is_text(t) || t.is_null() || t.is_numeric() || t.is_temporal() || *t == DataType::Boolean
    };
    has_text(left)
        && has_text(right)
        && (is_text(left) || is_text(right) || (left.is_null() && right.is_null()))
}

/// Coerces a value or an untyped parameter to a string.
fn text(value: Expr, data_type: &DataType) -> Expr {
    match value {
        Expr::Placeholder(Placeholder { id, field: None }) => Expr::Placeholder(Placeholder {
            id,
            field: Some(Arc::new(Field::new("", DataType::Utf8, true))),
        }),
        value if *data_type == DataType::Utf8 => value,
        value => cast(value, DataType::Utf8),
    }
}

/// Coerces a value to match the other operand. Returns `None` if no change is needed.
fn converted_operand(
    value: &Expr,
    value_type: &DataType,
    other: &DataType,
    op: &BinaryOperator,
) -> Option<Expr> {
    let compares = matches!(op, Eq | NotEq | Gt | GtEq | Lt | LtEq);
    let (digits, value) = written_literal(value);
    match (other, value) {
        (DataType::Timestamp(TimeUnit::Microsecond, _), _)
            if *value_type == DataType::Date32 && (compares || *op == Minus) =>
        {
            Some(cast(value.clone(), other.clone()))
        }
        (DataType::Timestamp(TimeUnit::Microsecond, _), Expr::Literal(written, metadata))
            if is_text(value_type) && compares =>
        {
            let whole = written.try_as_str().flatten().and_then(expand_timestamp_literal);
            Some(cast(
                whole.map_or_else(
                    || value.clone(),
                    |time| Expr::Literal(time.into(), metadata.clone()),
                ),
                other.clone(),
            ))
        }
        // A timestamp without a time zone is interpreted as UTC.
        (DataType::Timestamp(TimeUnit::Microsecond, Some(_)), _)
            if matches!(value_type, DataType::Timestamp(_, None)) && *op == Minus =>
        {
            Some(cast(value.clone(), other.clone()))
        }
        (
            DataType::Interval(_) | DataType::Duration(_),
            Expr::Literal(ScalarValue::Utf8(Some(span)), metadata),
        ) if compares => {
            let span = normalize_interval_literal(span).unwrap_or_else(|| span.clone());
            Some(cast(
                Expr::Literal(span.into(), metadata.clone()),
                DataType::Interval(IntervalUnit::MonthDayNano),
            ))
        }
        (
            DataType::Decimal128(_, scale),
            Expr::Literal(ScalarValue::Float64(Some(written)), metadata),
        ) if compares || matches!(op, Multiply | Plus | Minus) => {
            let value = exact_decimal(*written)?;
            // The scale of a product is the sum of both scales, and its precision is at most 38.
            let fits = matches!(value, ScalarValue::Decimal128(_, _, literal_scale) if literal_scale + scale <= DECIMALS);
            let declared = value.data_type();
            let value = Expr::Literal(value, metadata.clone());
            fits.then(|| match digits {
                Some(digits) => noted(value, declared, digits),
                None if compares || written.fract() != 0.0 => value,
                None => noted(value, declared, &format!("{written:?}")),
            })
        }
        _ => None,
    }
}

/// Recovers the decimal value of a float literal from its shortest round-trip representation.
fn exact_decimal(written: f64) -> Option<ScalarValue> {
    let text = written.to_string();
    let (whole, part) = text.split_once('.').unwrap_or((&text, ""));
    let digits = whole.trim_start_matches(['-', '0']).len() + part.len();
    let value = format!("{whole}{part}").parse().ok()?;
    // Leave enough precision for the product.
    (digits <= 18)
        .then(|| ScalarValue::Decimal128(Some(value), digits.max(1) as u8, part.len() as i8))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn float_literals_convert_to_exact_decimals() {
        assert_eq!(exact_decimal(0.19), Some(ScalarValue::Decimal128(Some(19), 2, 2)));
        assert_eq!(exact_decimal(-12.5), Some(ScalarValue::Decimal128(Some(-125), 3, 1)));
        assert_eq!(exact_decimal(1.0), Some(ScalarValue::Decimal128(Some(1), 1, 0)));
        assert_eq!(exact_decimal(0.0), Some(ScalarValue::Decimal128(Some(0), 1, 0)));
        assert_eq!(
            (exact_decimal(1e30), exact_decimal(f64::NAN), exact_decimal(1.0 / 3.0).is_some()),
            (None, None, true)
        );
    }
}
