//! Month arithmetic.
//!
//! - `add_months(t, n)` maps the end of a month to the end of the target month, as in Redshift and
//!   Snowflake.
//! - `last_day(t)` also accepts a unit, as in Snowflake's `last_day(t, 'year')`.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::datatypes::{Date32Type, Int64Type, TimestampMicrosecondType};
use arrow_array::{Array as _, ArrayRef, Date32Array, PrimitiveArray};
use arrow_schema::DataType;
use datafusion::common::plan_err;
use datafusion::error::Result as DfResult;
use lakewright_proto::time::DAY_US;

use super::between::{as_time, units};
use super::clock::{Unit, date, day, days, month_end, shift_months, timestamp_out_of_range};
use super::zone::Zone;
use super::zones::to_local_times;
use crate::functions::spans::{number, round_to_integers};
use crate::scalar::{Fails, ResultType, RowValues, Scalar, is_text};

type Times = PrimitiveArray<TimestampMicrosecondType>;

/// Returns `add_months` and `last_day`.
pub(crate) fn functions() -> [Scalar; 2] {
    [
        Scalar {
            name: "add_months",
            coerce: takes_months,
            returns: |types| types[0].clone(),
            sql_type: ResultType::OfResult,
            fails: Fails::Never,
            work: add_months,
        },
        Scalar {
            name: "last_day",
            coerce: takes_day,
            returns: |_| DataType::Date32,
            sql_type: ResultType::OfResult,
            fails: Fails::Never,
            work: last_day,
        },
    ]
}

fn is_date(data_type: &DataType) -> bool {
    matches!(data_type, DataType::Date32 | DataType::Date64)
}

fn takes_months(types: &[DataType]) -> DfResult<Vec<DataType>> {
    match types {
        [time, n] if is_date(time) => Ok(vec![DataType::Date32, number(n)?]),
        [time, n] => Ok(vec![as_time(time)?, number(n)?]),
        _ => plan_err!("add_months requires a date or timestamp and a number of months"),
    }
}

fn takes_day(types: &[DataType]) -> DfResult<Vec<DataType>> {
    match types {
        [time] => Ok(vec![as_time(time)?]),
        [time, part] if is_text(part) => Ok(vec![as_time(time)?, DataType::Utf8]),
        _ => {
            plan_err!("last_day requires a date or timestamp and an optional unit, such as 'year'")
        }
    }
}

/// Applies `step` to each timestamp in its local time.
fn by_row(
    times: &ArrayRef,
    rows: usize,
    step: impl Fn(usize, i64) -> DfResult<Option<i64>>,
) -> DfResult<ArrayRef> {
    let zone_name = times.as_primitive::<TimestampMicrosecondType>().timezone();
    let zone =
        zone_name.filter(|zone| !matches!(*zone, "UTC" | "+00:00")).map(Zone::named).transpose()?;
    let shown: ArrayRef = Arc::new(to_local_times(times)?);
    let shown = RowValues::<TimestampMicrosecondType>::new(&shown);
    let at = |row: usize| {
        let Some(time) = shown.at(row) else { return Ok(None) };
        let Some(time) = step(row, time)? else { return Ok(None) };
        zone.map_or(Some(time), |zone| zone.local_to_utc(time))
            .map(Some)
            .ok_or_else(timestamp_out_of_range)
    };
    let moved: Times = (0..rows).map(at).collect::<DfResult<_>>()?;
    Ok(Arc::new(moved.with_timezone_opt(zone_name)))
}

/// Adds months to a date, mapping the end of a month to the end of the target month.
fn month_ends_kept(since_1970: i64, months: i64) -> Option<i64> {
    let from = day(since_1970)?;
    let to = shift_months(from, i32::try_from(months).ok()?)?;
    let to = if month_end(from)? == from { month_end(to)? } else { to };
    Some(days(to))
}

fn add_months(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let [times, numbers] = columns else {
        return plan_err!("add_months requires a date or timestamp and a number of months");
    };
    let numbers = round_to_integers(numbers)?;
    let numbers = RowValues::<Int64Type>::new(&numbers);
    if *times.data_type() == DataType::Date32 {
        let dates = RowValues::<Date32Type>::new(times);
        let at = |row: usize| {
            let (Some(date), Some(n)) = (dates.at(row), numbers.at(row)) else { return Ok(None) };
            month_ends_kept(date.into(), n)
                .and_then(|day| i32::try_from(day).ok())
                .map(Some)
                .ok_or_else(timestamp_out_of_range)
        };
        return Ok(Arc::new((0..rows).map(at).collect::<DfResult<Date32Array>>()?));
    }
    by_row(times, rows, |row, time| {
        let Some(n) = numbers.at(row) else { return Ok(None) };
        let day =
            month_ends_kept(time.div_euclid(DAY_US), n).and_then(|day| day.checked_mul(DAY_US));
        day.map(|day| Some(day + time.rem_euclid(DAY_US))).ok_or_else(timestamp_out_of_range)
    })
}

fn last_day(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let part = columns.get(1).map(units).transpose()?;
    let times: ArrayRef = Arc::new(to_local_times(&columns[0])?);
    let times = RowValues::<TimestampMicrosecondType>::new(&times);
    let last = |row: usize, time: i64| {
        let months = match part.as_ref().map_or(Some(Unit::Calendar(1)), |part| part(row)) {
            Some(Unit::Calendar(months)) => months,
            Some(Unit::Clock(length, before)) => {
                let next = (time + before).div_euclid(length) + 1;
                return (length % DAY_US == 0).then(|| (next * length - before) / DAY_US - 1);
            }
            None => return None,
        };
        let date = date(time)?;
        let left = months
            - 1
            - (chrono::Datelike::year(&date) * 12 + chrono::Datelike::month0(&date) as i32)
                .rem_euclid(months);
        month_end(shift_months(date, left)?).map(days)
    };
    let at = |row: usize| {
        let Some(time) = times.at(row) else { return Ok(None) };
        last(row, time)
            .and_then(|day| i32::try_from(day).ok())
            .map(Some)
            .ok_or_else(timestamp_out_of_range)
    };
    Ok(Arc::new((0..rows).map(at).collect::<DfResult<Date32Array>>()?))
}
