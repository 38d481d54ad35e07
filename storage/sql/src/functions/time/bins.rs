//! `date_bin(stride, time, origin)`, which returns the start of the bin that contains a timestamp.
//!
//! DataFusion's version requires a nanosecond origin. As in PostgreSQL, bins have a fixed length. The
//! forms that PostgreSQL lacks, without an origin or with a stride in months, use local time.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::datatypes::{IntervalMonthDayNanoType, TimestampMicrosecondType};
use arrow_array::{ArrayRef, PrimitiveArray};
use arrow_schema::DataType;
use chrono::Datelike as _;
use datafusion::common::{exec_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions::datetime;
use datafusion::logical_expr::sort_properties::{ExprProperties, SortProperties};
use datafusion::logical_expr::{
    ColumnarValue, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature, Volatility,
};
use lakewright_proto::time::DAY_US;

use super::between::as_time;
use super::clock::{date, days, shift_months, timestamp_out_of_range};
use super::zone::Zone;
use crate::functions::spans::INTERVAL;
use crate::scalar::{RowValues, is_text, over_columns};

/// Returns the replacement for DataFusion's `date_bin`.
pub(crate) fn date_bin() -> ScalarUDF {
    DateBin {
        inner: datetime::date_bin(),
        signature: Signature::user_defined(Volatility::Immutable),
    }
    .into()
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct DateBin {
    inner: Arc<ScalarUDF>,
    signature: Signature,
}

fn coerce(types: &[DataType]) -> DfResult<Vec<DataType>> {
    let ([span, time] | [span, time, _]) = types else {
        return plan_err!("date_bin requires an interval, a timestamp and an optional origin");
    };
    if !(matches!(span, DataType::Interval(_) | DataType::Duration(_))
        || is_text(span)
        || span.is_null())
    {
        return plan_err!(
            "the first argument of date_bin must be an interval, such as interval '15 \
             minutes', but got {span}"
        );
    }
    let time = match time {
        DataType::Time32(_) | DataType::Time64(_) => time.clone(),
        time => as_time(time)?,
    };
    // The origin has the same type as the timestamp.
    Ok(std::iter::once(INTERVAL).chain(std::iter::repeat_n(time, types.len() - 1)).collect())
}

impl ScalarUDFImpl for DateBin {
    fn name(&self) -> &'static str {
        "date_bin"
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn coerce_types(&self, types: &[DataType]) -> DfResult<Vec<DataType>> {
        Ok(coerce(types).unwrap_or_else(|_| types.to_vec()))
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        Ok(coerce(types)?.swap_remove(1))
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        if matches!(args.args[1].data_type(), DataType::Time32(_) | DataType::Time64(_)) {
            return self.inner.invoke_with_args(args);
        }
        over_columns(&args, bin_timestamps)
    }

    fn output_ordering(&self, inputs: &[ExprProperties]) -> DfResult<SortProperties> {
        // Local time repeats an hour when daylight saving time ends, which breaks the ordering.
        let is_steady =
            |i: &ExprProperties| matches!(i.range.data_type(), DataType::Timestamp(_, None));
        match inputs {
            [_, time, ..] if is_steady(time) => self.inner.output_ordering(inputs),
            _ => Ok(SortProperties::Unordered),
        }
    }
}

fn bin_timestamps(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let spans = RowValues::<IntervalMonthDayNanoType>::new(&columns[0]);
    let zone_name = columns[1].as_primitive::<TimestampMicrosecondType>().timezone();
    let zone = Zone::of(columns[1].data_type())?;
    let times = RowValues::<TimestampMicrosecondType>::new(&columns[1]);
    let origins = columns.get(2).map(RowValues::<TimestampMicrosecondType>::new);
    let at = |row: usize| {
        let (Some(span), Some(time)) = (spans.at(row), times.at(row)) else { return Ok(None) };
        let Some(origin) = origins.as_ref().map_or(Some(0), |origins| origins.at(row)) else {
            return Ok(None);
        };
        let zone = zone.filter(|_| origins.is_none() || span.months != 0);
        let local = |at: i64| {
            zone.map_or(Some(at), |zone| zone.utc_to_local(at)).ok_or_else(timestamp_out_of_range)
        };
        let time = local(time)?;
        let origin = if origins.is_some() { local(origin)? } else { origin };
        let begin = match (span.months, span.days, span.nanoseconds / 1_000) {
            (0, days, clock) => {
                let Some(length) = i64::from(days)
                    .checked_mul(DAY_US)
                    .and_then(|days| days.checked_add(clock))
                    .filter(|n| *n > 0)
                else {
                    return exec_err!("the date_bin interval must be greater than zero");
                };
                time.checked_sub(origin)
                    .and_then(|since| time.checked_sub(since.rem_euclid(length)))
            }
            (months, 0, 0) if months > 0 => by_months(months, time, origin),
            _ => {
                return exec_err!(
                    "a date_bin interval in months must be positive and cannot include days \
                     or smaller units"
                );
            }
        };
        begin
            .and_then(|begin| zone.map_or(Some(begin), |zone| zone.local_to_utc(begin)))
            .map(Some)
            .ok_or_else(timestamp_out_of_range)
    };
    let begun: PrimitiveArray<TimestampMicrosecondType> =
        (0..rows).map(at).collect::<DfResult<_>>()?;
    Ok(Arc::new(begun.with_timezone_opt(zone_name)))
}

/// Returns the start of the bin for a stride in months.
fn by_months(months: i32, time: i64, origin: i64) -> Option<i64> {
    let first = date(origin)?;
    let last = date(time)?;
    let passed = (last.year() - first.year()) * 12 + last.month() as i32 - first.month() as i32;
    let step =
        |months: i32| Some(days(shift_months(first, months)?) * DAY_US + origin.rem_euclid(DAY_US));
    let steps = passed.div_euclid(months) * months;
    step(steps).filter(|begin| *begin <= time).or_else(|| step(steps - months))
}
