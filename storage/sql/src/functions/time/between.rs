//! Differences between timestamps.
//!
//! - `datediff(day, a, b)` counts the unit boundaries crossed, as in Redshift, Snowflake and
//!   DuckDB.
//! - `date_diff('day', a, b)` counts complete units, as in Athena.
//! - `age(a, b)` returns an interval, as in PostgreSQL.
//! - `months_between(a, b)` returns fractional months, as in Redshift.

use std::sync::Arc;

use arrow::datatypes::TimestampMicrosecondType;
use arrow_array::{Array as _, ArrayRef, Float64Array, Int64Array, IntervalMonthDayNanoArray};
use arrow_buffer::IntervalMonthDayNano;
use arrow_schema::{DataType, IntervalUnit, TimeUnit};
use chrono::{Datelike as _, NaiveDate};
use datafusion::common::{exec_datafusion_err, plan_err};
use datafusion::error::Result as DfResult;
use lakewright_proto::time::DAY_US;

use super::clock::{Unit, date, month_end, timestamp_out_of_range};
use super::zones::{LOCAL_TIMESTAMP, to_local_times};
use crate::scalar::{Fails, ResultType, RowStrings, RowValues, Scalar, is_text};

/// Returns the timestamp difference functions.
pub(crate) fn functions() -> [Scalar; 4] {
    [
        Scalar {
            name: "datediff",
            coerce: part_and_times,
            returns: |_| DataType::Int64,
            sql_type: ResultType::OfResult,
            fails: Fails::ForFirst,
            work: |c, rows| count_units(c, rows, boundaries),
        },
        Scalar {
            name: "date_diff",
            coerce: part_and_times,
            returns: |_| DataType::Int64,
            sql_type: ResultType::OfResult,
            fails: Fails::ForFirst,
            work: |c, rows| count_units(c, rows, complete_units),
        },
        Scalar {
            name: "months_between",
            coerce: two_times,
            returns: |_| DataType::Float64,
            sql_type: ResultType::OfResult,
            fails: Fails::Never,
            work: months_between,
        },
        Scalar {
            name: "age",
            coerce: two_times,
            returns: |_| DataType::Interval(IntervalUnit::MonthDayNano),
            sql_type: ResultType::OfResult,
            fails: Fails::Never,
            work: ages,
        },
    ]
}

/// Returns the coerced type of a timestamp argument, which uses microseconds and keeps its time
/// zone.
pub(crate) fn as_time(data_type: &DataType) -> DfResult<DataType> {
    match data_type {
        DataType::Timestamp(_, zone) => {
            Ok(DataType::Timestamp(TimeUnit::Microsecond, zone.clone()))
        }
        DataType::Date32 | DataType::Date64 | DataType::Null => Ok(LOCAL_TIMESTAMP),
        text if is_text(text) => Ok(LOCAL_TIMESTAMP),
        other => plan_err!("expected a timestamp or date, but got {other}"),
    }
}

fn two_times(types: &[DataType]) -> DfResult<Vec<DataType>> {
    let [a, b] = types else { return plan_err!("this function requires two timestamps") };
    Ok(vec![as_time(a)?, as_time(b)?])
}

fn part_and_times(types: &[DataType]) -> DfResult<Vec<DataType>> {
    match types {
        [part, a, b] if is_text(part) || part.is_null() => {
            Ok(vec![DataType::Utf8, as_time(a)?, as_time(b)?])
        }
        _ => plan_err!(
            "expected a unit and two timestamps; use datediff(day, started, ended) or ended - started"
        ),
    }
}

/// Counts the units from the first timestamp to the second.
fn count_units(
    columns: &[ArrayRef],
    rows: usize,
    count: fn(Unit, i64, i64) -> Option<i64>,
) -> DfResult<ArrayRef> {
    let [parts, from, to] = columns else {
        return plan_err!("expected a unit and two timestamps");
    };
    let part = units(parts)?;
    let from: ArrayRef = Arc::new(to_local_times(from)?);
    let to: ArrayRef = Arc::new(to_local_times(to)?);
    let from = RowValues::<TimestampMicrosecondType>::new(&from);
    let to = RowValues::<TimestampMicrosecondType>::new(&to);
    let at = |row: usize| {
        let (Some(part), Some(from), Some(to)) = (part(row), from.at(row), to.at(row)) else {
            return Ok(None);
        };
        count(part, from, to).map(Some).ok_or_else(timestamp_out_of_range)
    };
    Ok(Arc::new((0..rows).map(at).collect::<DfResult<Int64Array>>()?))
}

/// Parses the unit argument of each row.
pub(crate) fn units(parts: &ArrayRef) -> DfResult<impl Fn(usize) -> Option<Unit> + use<>> {
    let texts = RowStrings::new(parts);
    let named = |row: usize| {
        let unit = |text: &str| {
            let unknown = || {
                exec_datafusion_err!(
                    "unknown time unit {text:?}; use year, quarter, month, week, day, hour, \
                     minute or second"
                )
            };
            Unit::named(text).ok_or_else(unknown)
        };
        texts.at(row).map(unit).transpose()
    };
    let units: Vec<Option<Unit>> = (0..parts.len()).map(named).collect::<DfResult<_>>()?;
    Ok(move |row: usize| if units.len() == 1 { units[0] } else { units[row] })
}

fn boundaries(part: Unit, from: i64, to: i64) -> Option<i64> {
    part.number(to)?.checked_sub(part.number(from)?)
}

fn complete_units(part: Unit, from: i64, to: i64) -> Option<i64> {
    match part {
        Unit::Clock(length, _) => Some(to.checked_sub(from)? / length),
        Unit::Calendar(months) => Some(whole_months(from, to)? / i64::from(months)),
    }
}

/// Counts complete months. The last day of a shorter month completes a month, as from January 31 to
/// February 28.
fn whole_months(from: i64, to: i64) -> Option<i64> {
    if to < from {
        return whole_months(to, from).map(|months| -months);
    }
    let begun = date(from)?;
    let ended = date(to)?;
    let months = i64::from(ended.year() - begun.year()) * 12 + i64::from(ended.month())
        - i64::from(begun.month());
    let day = if month_end(ended)? == ended { begun.day().min(ended.day()) } else { begun.day() };
    let is_over = (ended.day(), to.rem_euclid(DAY_US)) >= (day, from.rem_euclid(DAY_US));
    Some(if is_over { months } else { months - 1 })
}

fn months_between(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let between = |a: i64, b: i64| {
        let first = date(a)?;
        let second = date(b)?;
        let months = f64::from(first.year() - second.year()) * 12.0 + f64::from(first.month())
            - f64::from(second.month());
        let is_last = |day: NaiveDate| month_end(day) == Some(day);
        if first.day() == second.day() || (is_last(first) && is_last(second)) {
            return Some(months);
        }
        // The fractional part assumes a 31-day month.
        let days = f64::from(first.day()) - f64::from(second.day());
        let clock = (a.rem_euclid(DAY_US) - b.rem_euclid(DAY_US)) as f64 / DAY_US as f64;
        Some(months + (days + clock) / 31.0)
    };
    Ok(Arc::new(map_pairs::<Float64Array, _>(columns, rows, between)?))
}

fn ages(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    Ok(Arc::new(map_pairs::<IntervalMonthDayNanoArray, _>(columns, rows, age)?))
}

fn map_pairs<C: FromIterator<Option<T>>, T>(
    columns: &[ArrayRef],
    rows: usize,
    compute: impl Fn(i64, i64) -> Option<T>,
) -> DfResult<C> {
    let [a, b] = columns else { return plan_err!("this function requires two timestamps") };
    let a: ArrayRef = Arc::new(to_local_times(a)?);
    let b: ArrayRef = Arc::new(to_local_times(b)?);
    let a = RowValues::<TimestampMicrosecondType>::new(&a);
    let b = RowValues::<TimestampMicrosecondType>::new(&b);
    let at = |row: usize| match (a.at(row), b.at(row)) {
        (Some(a), Some(b)) => compute(a, b).map(Some).ok_or_else(timestamp_out_of_range),
        _ => Ok(None),
    };
    (0..rows).map(at).collect()
}

/// Subtracts field by field, borrowing from the next larger field. A borrowed month has the length
/// of the earlier timestamp's month.
fn age(a: i64, b: i64) -> Option<IntervalMonthDayNano> {
    if a < b {
        let age = age(b, a)?;
        return Some(IntervalMonthDayNano::new(-age.months, -age.days, -age.nanoseconds));
    }
    let later = date(a)?;
    let earlier = date(b)?;
    let mut months =
        (later.year() - earlier.year()) * 12 + later.month() as i32 - earlier.month() as i32;
    let mut days = later.day() as i32 - earlier.day() as i32;
    let mut clock = a.rem_euclid(DAY_US) - b.rem_euclid(DAY_US);
    if clock < 0 {
        clock += DAY_US;
        days -= 1;
    }
    while days < 0 {
        days += month_end(earlier)?.day() as i32;
        months -= 1;
    }
    Some(IntervalMonthDayNano::new(months, days, clock * 1_000))
}
