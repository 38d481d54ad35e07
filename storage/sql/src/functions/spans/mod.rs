//! Interval construction, multiplication, division and ordering. As in PostgreSQL, a month has 30
//! days and a day has 24 hours.

pub(crate) mod compared;
pub(crate) mod total;

use std::sync::{Arc, LazyLock};

use arrow::array::AsArray as _;
use arrow::compute::cast;
use arrow::datatypes::{DurationMicrosecondType, Float64Type, Int64Type, IntervalMonthDayNanoType};
use arrow_array::{
    Array as _, ArrayRef, Decimal128Array, DurationMicrosecondArray, IntervalMonthDayNanoArray,
    PrimitiveArray,
};
use arrow_buffer::IntervalMonthDayNano;
use arrow_schema::{DataType, IntervalUnit, TimeUnit};
use datafusion::common::{exec_datafusion_err, plan_err};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::logical_expr::ScalarUDF;

use crate::scalar::{Fails, ResultType, RowValues, Scalar};

/// The interval type.
pub(crate) const INTERVAL: DataType = DataType::Interval(IntervalUnit::MonthDayNano);
/// The type of the difference between two timestamps.
const TIME: DataType = DataType::Duration(TimeUnit::Microsecond);
const NANOS_OF_DAY: i64 = 86_400_000_000_000;

/// PostgreSQL's `make_interval(years, months, weeks, days, hours, minutes, seconds)`.
pub(crate) const MAKE_INTERVAL: &str = "make_interval";
/// The parameter names of `make_interval`, in order.
pub(super) const PARTS: [&str; 7] = ["years", "months", "weeks", "days", "hours", "mins", "secs"];

/// Returns the interval functions that are callable from SQL.
pub(super) fn functions() -> [Scalar; 4] {
    [
        Scalar {
            name: MAKE_INTERVAL,
            coerce: coerce_parts,
            returns: |_| INTERVAL,
            sql_type: ResultType::OfResult,
            fails: Fails::Never,
            work: make_intervals,
        },
        Scalar {
            name: "justify_days",
            coerce: coerce_intervals,
            returns: |_| INTERVAL,
            sql_type: ResultType::OfResult,
            fails: Fails::Never,
            work: |c, _| justify(c, |s| split(s.months, s.days, 0, s.nanoseconds)),
        },
        Scalar {
            name: "justify_hours",
            coerce: coerce_intervals,
            returns: |_| INTERVAL,
            sql_type: ResultType::OfResult,
            fails: Fails::Never,
            work: |c, _| justify(c, |s| split_day(s.months, s.days, s.nanoseconds)),
        },
        Scalar {
            name: "justify_interval",
            coerce: coerce_intervals,
            returns: |_| INTERVAL,
            sql_type: ResultType::OfResult,
            fails: Fails::Never,
            work: |c, _| justify(c, |s| split(s.months, s.days, s.nanoseconds, 0)),
        },
    ]
}

/// `interval * number`.
pub(crate) static MULTIPLY_INTERVAL: LazyLock<Arc<ScalarUDF>> = LazyLock::new(|| {
    Arc::new(
        Scalar {
            name: "interval_times",
            coerce: coerce_scale_args,
            returns: |t| t[0].clone(),
            sql_type: ResultType::OfResult,
            fails: Fails::Never,
            work: |c, n| scale_intervals(c, n, |span, by| span * by),
        }
        .udf(),
    )
});
/// `interval / number`.
pub(crate) static DIVIDE_INTERVAL: LazyLock<Arc<ScalarUDF>> = LazyLock::new(|| {
    Arc::new(
        Scalar {
            name: "interval_over",
            coerce: coerce_scale_args,
            returns: |t| t[0].clone(),
            sql_type: ResultType::OfResult,
            fails: Fails::ForParameters,
            work: |c, n| scale_intervals(c, n, |span, by| span / by),
        }
        .udf(),
    )
});
/// The comparison key of an interval.
pub(crate) static LENGTH: LazyLock<Arc<ScalarUDF>> = LazyLock::new(|| {
    Arc::new(
        Scalar {
            name: "interval_length",
            coerce: coerce_intervals,
            returns: |_| DataType::Decimal128(38, 0),
            sql_type: ResultType::OfResult,
            fails: Fails::Never,
            work: lengths,
        }
        .udf(),
    )
});

/// `greatest` for intervals. `SHORTEST` is the counterpart for `least`.
pub(super) static LONGEST: LazyLock<Arc<ScalarUDF>> = LazyLock::new(|| {
    Arc::new(
        Scalar {
            name: "longest",
            coerce: coerce_intervals,
            returns: |_| INTERVAL,
            sql_type: ResultType::OfResult,
            fails: Fails::Never,
            work: |c, n| extreme_per_row(c, n, true),
        }
        .udf(),
    )
});
pub(super) static SHORTEST: LazyLock<Arc<ScalarUDF>> = LazyLock::new(|| {
    Arc::new(
        Scalar {
            name: "shortest",
            coerce: coerce_intervals,
            returns: |_| INTERVAL,
            sql_type: ResultType::OfResult,
            fails: Fails::Never,
            work: |c, n| extreme_per_row(c, n, false),
        }
        .udf(),
    )
});

fn interval_out_of_range() -> DataFusionError {
    exec_datafusion_err!("interval out of range")
}

/// Returns the coerced type of a numeric argument.
pub(super) fn number(data_type: &DataType) -> DfResult<DataType> {
    match data_type {
        whole if whole.is_integer() || whole.is_null() => Ok(DataType::Int64),
        part if part.is_numeric() => Ok(DataType::Float64),
        other => plan_err!("expected a number, but got {other}"),
    }
}

/// Rounds numbers to integers.
pub(super) fn round_to_integers(numbers: &ArrayRef) -> DfResult<ArrayRef> {
    if *numbers.data_type() == DataType::Int64 {
        return Ok(Arc::clone(numbers));
    }
    let rounded: PrimitiveArray<Float64Type> =
        numbers.as_primitive::<Float64Type>().unary(f64::round);
    Ok(cast(&rounded, &DataType::Int64)?)
}

fn coerce_parts(types: &[DataType]) -> DfResult<Vec<DataType>> {
    match types.len() {
        0 => plan_err!(
            "make_interval requires at least one of years, months, weeks, days, hours, mins or \
             secs, as in make_interval(days => 10)"
        ),
        n if n <= PARTS.len() => types
            .iter()
            .enumerate()
            .map(|(i, data_type)| if i == 6 { Ok(DataType::Float64) } else { number(data_type) })
            .collect(),
        n => plan_err!("make_interval accepts at most 7 arguments, but got {n}"),
    }
}

fn make_intervals(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let counts: Vec<ArrayRef> =
        columns.iter().take(6).map(round_to_integers).collect::<DfResult<_>>()?;
    let counts: Vec<RowValues<'_, Int64Type>> = counts.iter().map(RowValues::new).collect();
    let seconds = columns.get(6).map(RowValues::<Float64Type>::new);
    let at = |row: usize| {
        let mut of = [0; 6];
        for (n, counts) in of.iter_mut().zip(&counts) {
            let Some(count) = counts.at(row) else { return Ok(None) };
            *n = count;
        }
        let Some(seconds) = seconds.as_ref().map_or(Some(0.0), |s| s.at(row)) else {
            return Ok(None);
        };
        span_of(of, seconds).map(Some).ok_or_else(interval_out_of_range)
    };
    Ok(Arc::new((0..rows).map(at).collect::<DfResult<IntervalMonthDayNanoArray>>()?))
}

fn span_of(
    [years, months, weeks, days, hours, minutes]: [i64; 6],
    seconds: f64,
) -> Option<IntervalMonthDayNano> {
    let months = years.checked_mul(12)?.checked_add(months)?;
    let days = weeks.checked_mul(7)?.checked_add(days)?;
    let minutes = hours.checked_mul(60)?.checked_add(minutes)?;
    let clock = minutes
        .checked_mul(60_000_000_000)?
        .checked_add(round_to_i64(seconds * 1e6)?.checked_mul(1_000)?)?;
    Some(IntervalMonthDayNano::new(i32::try_from(months).ok()?, i32::try_from(days).ok()?, clock))
}

/// Rounds to the nearest integer. Returns `None` if it is out of range.
fn round_to_i64(n: f64) -> Option<i64> {
    let n = n.round_ties_even();
    (n.abs() < i64::MAX as f64).then_some(n as i64)
}

/// Multiplies or divides one field of an interval.
type Scale = fn(f64, f64) -> f64;

fn coerce_scale_args(types: &[DataType]) -> DfResult<Vec<DataType>> {
    let [span, by] = types else { return plan_err!("expected an interval and a number") };
    let span = if matches!(span, DataType::Duration(_)) { TIME } else { INTERVAL };
    number(by)?;
    Ok(vec![span, DataType::Float64])
}

fn scale_intervals(columns: &[ArrayRef], rows: usize, by: Scale) -> DfResult<ArrayRef> {
    let [spans, factors] = columns else { return plan_err!("expected an interval and a number") };
    let factors = RowValues::<Float64Type>::new(factors);
    if *spans.data_type() == TIME {
        let spans = RowValues::<DurationMicrosecondType>::new(spans);
        let at = |row: usize| match (spans.at(row), factors.at(row)) {
            (Some(span), Some(factor)) => {
                round_to_i64(by(span as f64, factor)).map(Some).ok_or_else(interval_out_of_range)
            }
            _ => Ok(None),
        };
        return Ok(Arc::new((0..rows).map(at).collect::<DfResult<DurationMicrosecondArray>>()?));
    }
    let spans = RowValues::<IntervalMonthDayNanoType>::new(spans);
    let at = |row: usize| match (spans.at(row), factors.at(row)) {
        (Some(span), Some(factor)) => {
            times(span, |part| by(part, factor)).map(Some).ok_or_else(interval_out_of_range)
        }
        _ => Ok(None),
    };
    Ok(Arc::new((0..rows).map(at).collect::<DfResult<IntervalMonthDayNanoArray>>()?))
}

fn times(span: IntervalMonthDayNano, by: impl Fn(f64) -> f64) -> Option<IntervalMonthDayNano> {
    scale_fields([span.months.into(), span.days.into(), span.nanoseconds as f64 / 1e3].map(by))
}

/// Carries fractional months into days, and fractional days into microseconds.
fn scale_fields([months, days, clock]: [f64; 3]) -> Option<IntervalMonthDayNano> {
    let count = |n: f64| (n.abs() <= f64::from(i32::MAX)).then_some(n as i32);
    let micros = |n: f64| (n * 1e6).round_ties_even() / 1e6;
    let days_of_months = micros(months.fract() * 30.0);
    let mut seconds = micros((days.fract() + days_of_months.fract()) * 86_400.0);
    let mut all_days = i64::from(count(days)?) + i64::from(count(days_of_months)?);
    if seconds.abs() >= 86_400.0 {
        all_days += (seconds / 86_400.0) as i64;
        seconds %= 86_400.0;
    }
    let clock = round_to_i64(clock + seconds * 1e6)?.checked_mul(1_000)?;
    Some(IntervalMonthDayNano::new(count(months)?, i32::try_from(all_days).ok()?, clock))
}

fn coerce_intervals(types: &[DataType]) -> DfResult<Vec<DataType>> {
    if types.is_empty() {
        return plan_err!("the function requires an interval");
    }
    Ok(types.iter().map(|_| INTERVAL).collect())
}

pub(super) fn length(span: IntervalMonthDayNano) -> i128 {
    let days = i64::from(span.months) * 30 + i64::from(span.days);
    i128::from(days) * i128::from(NANOS_OF_DAY) + i128::from(span.nanoseconds)
}

fn lengths(columns: &[ArrayRef], _: usize) -> DfResult<ArrayRef> {
    let lengths: Decimal128Array =
        columns[0].as_primitive::<IntervalMonthDayNanoType>().unary(length);
    Ok(Arc::new(lengths.with_precision_and_scale(38, 0)?))
}

/// Returns the longest or shortest interval of each row, ignoring NULLs.
fn extreme_per_row(columns: &[ArrayRef], rows: usize, is_longest: bool) -> DfResult<ArrayRef> {
    let spans: Vec<RowValues<'_, IntervalMonthDayNanoType>> =
        columns.iter().map(RowValues::new).collect();
    let key = |span: &IntervalMonthDayNano| if is_longest { -length(*span) } else { length(*span) };
    let at = |row: usize| spans.iter().filter_map(|spans| spans.at(row)).min_by_key(key);
    Ok(Arc::new((0..rows).map(at).collect::<IntervalMonthDayNanoArray>()))
}

fn justify(
    columns: &[ArrayRef],
    of: fn(IntervalMonthDayNano) -> Option<IntervalMonthDayNano>,
) -> DfResult<ArrayRef> {
    let spans = columns[0].as_primitive::<IntervalMonthDayNanoType>();
    let spans: IntervalMonthDayNanoArray =
        spans.try_unary(|span| of(span).ok_or_else(interval_out_of_range))?;
    Ok(Arc::new(spans))
}

/// Carries `clock` into days and days into months, then adds `extra_nanos` without carrying.
fn split(months: i32, days: i32, clock: i64, extra_nanos: i64) -> Option<IntervalMonthDayNano> {
    let all =
        (i128::from(months) * 30 + i128::from(days)) * i128::from(NANOS_OF_DAY) + i128::from(clock);
    let days = all / i128::from(NANOS_OF_DAY);
    let clock = all % i128::from(NANOS_OF_DAY);
    let clock = i64::try_from(clock).ok()?.checked_add(extra_nanos)?;
    Some(IntervalMonthDayNano::new(
        i32::try_from(days / 30).ok()?,
        i32::try_from(days % 30).ok()?,
        clock,
    ))
}

/// Carries 24-hour periods into days.
fn split_day(months: i32, days: i32, clock: i64) -> Option<IntervalMonthDayNano> {
    let all = i128::from(days) * i128::from(NANOS_OF_DAY) + i128::from(clock);
    let days = all / i128::from(NANOS_OF_DAY);
    let clock = all % i128::from(NANOS_OF_DAY);
    Some(IntervalMonthDayNano::new(months, i32::try_from(days).ok()?, i64::try_from(clock).ok()?))
}
