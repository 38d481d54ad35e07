//! `date + integer`, which DataFusion limits to 292 years, and casts to `timestamp(0)` and
//! `timestamp(3)`, which it truncates instead of rounding. A written cast to `timestamp` also
//! ignores an offset.
//!
//! ```text
//! Before: at::timestamp(0)
//! After:  <at, rounded to seconds>::timestamp(0)
//! ```

pub(super) mod direction;

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::datatypes::{Date32Type, Int64Type, TimestampMicrosecondType};
use arrow::temporal_conversions::date32_to_datetime;
use arrow_array::{ArrayRef, Date32Array, TimestampMicrosecondArray};
use arrow_schema::{DataType, TimeUnit};
use datafusion::common::tree_node::Transformed;
use datafusion::common::{DFSchema, ScalarValue, exec_datafusion_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    BinaryExpr, Cast, Expr, ExprSchemable as _, Operator, ScalarUDF, cast, lit,
};

use super::expressions::{UNIFORM, string_literal};
use crate::functions::casts::{self, written::Written};
use crate::functions::time::zones::ADD_IN_ZONE;
use crate::scalar::{Fails, ResultType, RowValues, Scalar};

/// 2000-01-01 in microseconds. PostgreSQL rounds ties away from this instant.
const EPOCH: i64 = 946_684_800_000_000;

const ADD_DAYS: Scalar = Scalar {
    name: "add_days",
    coerce: |_| Ok(vec![DataType::Date32, DataType::Int64]),
    returns: |_| DataType::Date32,
    sql_type: ResultType::OfResult,
    fails: Fails::Never,
    work: add_days,
};

/// Returns the functions that the rewrites of dates and casts insert.
pub(super) fn functions() -> impl Iterator<Item = ScalarUDF> {
    casts::FUNCTIONS.into_iter().chain([ADD_DAYS, ADD_IN_ZONE]).map(Scalar::udf).chain([rounding()])
}

fn rounding() -> ScalarUDF {
    Scalar::internal("round_time", Fails::Never, round_time)
}

/// Rewrites an expression of one of these forms.
pub(super) fn rewrite(expr: Expr, schema: &DFSchema) -> Transformed<Expr> {
    let new = match &expr {
        Expr::BinaryExpr(e) if matches!(e.op, Operator::Plus | Operator::Minus) => {
            shifted(e, schema)
        }
        Expr::Cast(e) => rounded(e, schema).or_else(|| without_offset(e, schema)),

        _ => None,
    };
    new.map_or(Transformed::no(expr), Transformed::yes)
}

fn shifted(e: &BinaryExpr, schema: &DFSchema) -> Option<Expr> {
    let (date, days) = match (e.left.get_type(schema).ok()?, e.right.get_type(schema).ok()?) {
        (DataType::Date32, days) if days.is_integer() => (&e.left, &e.right),
        (days, DataType::Date32) if days.is_integer() && e.op == Operator::Plus => {
            (&e.right, &e.left)
        }
        _ => return None,
    };
    let days = cast(Expr::clone(days), DataType::Int64);
    let days = if e.op == Operator::Minus { -days } else { days };
    Some(ADD_DAYS.udf().call(vec![Expr::clone(date), days]))
}

fn add_days(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let dates = RowValues::<Date32Type>::new(&columns[0]);
    let days = RowValues::<Int64Type>::new(&columns[1]);
    let add = |(date, days): (i32, i64)| {
        let sum = i32::try_from(days.saturating_add(date.into())).ok();
        sum.filter(|sum| date32_to_datetime(*sum).is_some())
            .ok_or_else(|| exec_datafusion_err!("date out of range after adding {days} days"))
    };
    let sums = (0..rows).map(|row| dates.at(row).zip(days.at(row)).map(add).transpose());
    Ok(Arc::new(sums.collect::<DfResult<Date32Array>>()?))
}

fn rounded(e: &Cast, schema: &DFSchema) -> Option<Expr> {
    let (step, zone) = match e.field.data_type() {
        DataType::Timestamp(TimeUnit::Second, zone) => (1_000_000_i64, zone),
        DataType::Timestamp(TimeUnit::Millisecond, zone) => (1_000, zone),
        _ => return None,
    };
    let source_type = e.expr.get_type(schema).ok()?;
    (source_type.is_string() || matches!(source_type, DataType::Timestamp(..))).then(|| {
        let micros = DataType::Timestamp(TimeUnit::Microsecond, zone.clone());
        let args = vec![cast(Expr::clone(&e.expr), micros), lit(step)];
        cast(rounding().call(args), e.field.data_type().clone())
    })
}

fn round_time(columns: &[ArrayRef], _: usize) -> DfResult<ArrayRef> {
    let times = columns[0].as_primitive::<TimestampMicrosecondType>();
    let step = columns[1].as_primitive::<Int64Type>().value(0);
    let rounded: TimestampMicrosecondArray = times.unary(|time| {
        let moved = time.saturating_add(step / 2 - i64::from(time < EPOCH));
        moved.saturating_sub(moved.rem_euclid(step))
    });
    Ok(Arc::new(rounded.with_timezone_opt(times.timezone())))
}

/// A written cast to `timestamp` ignores an offset, whereas an implicit one converts to UTC.
fn without_offset(e: &Cast, schema: &DFSchema) -> Option<Expr> {
    let to @ DataType::Timestamp(_, None) = e.field.data_type() else { return None };
    match string_literal(&e.expr) {
        Some(text) => Written::read(text)?.zone.map(drop)?,
        None => e.expr.get_type(schema).ok()?.is_string().then_some(())?,
    }
    Some(
        casts::PARSE_LOCAL
            .udf()
            .call(vec![Expr::clone(&e.expr), lit(ScalarValue::try_from(to).ok()?)]),
    )
}

/// Replaces `'infinity'` with a remote date where it is only compared. Returns whether it did.
pub(super) fn bound_infinities(expr: &mut Expr, schema: &DFSchema) -> bool {
    use Operator::{Eq, Gt, GtEq, Lt, LtEq, NotEq};
    let operands = match expr {
        Expr::BinaryExpr(e) if matches!(e.op, Eq | NotEq | Lt | LtEq | Gt | GtEq) => {
            vec![e.left.as_mut(), e.right.as_mut()]
        }
        Expr::Between(e) => vec![e.expr.as_mut(), e.low.as_mut(), e.high.as_mut()],
        _ => return false,
    };
    let has_time =
        operands.iter().any(|e| e.get_type(schema).is_ok_and(|data_type| is_time(&data_type)));
    has_time && operands.into_iter().map(bound_infinity).fold(false, |a, b| a | b)
}

fn is_time(data_type: &DataType) -> bool {
    matches!(data_type, DataType::Date32 | DataType::Timestamp(..))
}

fn bound_infinity(value: &mut Expr) -> bool {
    let remote = match value {
        Expr::Cast(e) if is_time(e.field.data_type()) => return bound_infinity(&mut e.expr),
        Expr::ScalarFunction(call) if UNIFORM.contains(&call.name()) => {
            return call.args.iter_mut().map(bound_infinity).fold(false, |a, b| a | b);
        }
        _ => match string_literal(value).map(str::to_ascii_lowercase).as_deref() {
            Some("infinity") => "99999-12-31",
            Some("-infinity") => "0000-01-01",
            _ => return false,
        },
    };
    *value = lit(remote);
    true
}
