//! `AT TIME ZONE`, which converts between absolute and local timestamps.
//!
//! - As in PostgreSQL, a zone is a case-insensitive IANA name, an abbreviation, or a POSIX
//!   specification such as `UTC+2`, which is west of Greenwich, and so is `+02:00`. Only the offset
//!   of a timestamp or of its type follows ISO 8601.
//! - A local time in a daylight saving gap uses the offset before the transition. An ambiguous
//!   local time resolves to the later timestamp.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::datatypes::{Int64Type, IntervalMonthDayNanoType, TimestampMicrosecondType};
use arrow_array::{Array as _, ArrayRef, PrimitiveArray};
use arrow_schema::{DataType, IntervalUnit, TimeUnit};
use datafusion::common::{exec_datafusion_err, plan_err};
use datafusion::error::Result as DfResult;

use super::clock::timestamp_out_of_range;
use super::zone::Zone;
use crate::functions::casts::{convert as cast, from_micros, micros};
use crate::functions::spans::INTERVAL;
use crate::scalar::{Fails, ResultType, RowStrings, RowValues, Scalar, is_text};

type Times = PrimitiveArray<TimestampMicrosecondType>;

/// The type `timestamp without time zone`.
pub(crate) const LOCAL_TIMESTAMP: DataType = DataType::Timestamp(TimeUnit::Microsecond, None);

/// Returns `timezone(zone, time)`, which implements `time AT TIME ZONE zone`.
pub(crate) fn at_time_zone() -> Scalar {
    Scalar {
        name: "timezone",
        coerce,
        returns,
        sql_type: ResultType::OfResult,
        fails: Fails::ForFirst,
        work: |c, rows| convert(c, rows, None),
    }
}

/// The name of [`local_to_utc`].
pub(crate) const LOCAL_TO_UTC: &str = "local_to_utc";
/// The name of [`utc_to_local`].
pub(crate) const UTC_TO_LOCAL: &str = "utc_to_local";

/// Returns a variant of `timezone` that reads an operand of any type as local time.
pub(crate) fn local_to_utc() -> Scalar {
    Scalar {
        name: LOCAL_TO_UTC,
        coerce,
        returns,
        sql_type: ResultType::OfResult,
        fails: Fails::ForFirst,
        work: |c, rows| convert(c, rows, Some(false)),
    }
}

/// Returns a variant of `timezone` that reads an operand of any type as UTC.
pub(crate) fn utc_to_local() -> Scalar {
    Scalar {
        name: UTC_TO_LOCAL,
        coerce,
        returns,
        sql_type: ResultType::OfResult,
        fails: Fails::ForFirst,
        work: |c, rows| convert(c, rows, Some(true)),
    }
}

fn coerce(types: &[DataType]) -> DfResult<Vec<DataType>> {
    let [zone, time] = types else {
        return plan_err!(
            "timezone requires a time zone and a timestamp; use ts AT TIME ZONE 'Europe/Berlin'"
        );
    };
    let zone = match zone {
        DataType::Interval(_) | DataType::Duration(_) => {
            DataType::Interval(IntervalUnit::MonthDayNano)
        }
        text if is_text(text) || text.is_null() => DataType::Utf8,
        other => {
            return plan_err!(
                "a time zone must be a string such as 'Europe/Berlin', but got {other}"
            );
        }
    };
    let time = match time {
        DataType::Timestamp(_, zone) => DataType::Timestamp(TimeUnit::Microsecond, zone.clone()),
        // PostgreSQL coerces dates and strings to `timestamptz`.
        DataType::Date32 | DataType::Date64 | DataType::Null => {
            DataType::Timestamp(TimeUnit::Microsecond, Some("UTC".into()))
        }
        text if is_text(text) => DataType::Timestamp(TimeUnit::Microsecond, Some("UTC".into())),
        other => return plan_err!("AT TIME ZONE requires a timestamp, but got {other}"),
    };
    Ok(vec![zone, time])
}

fn returns(types: &[DataType]) -> DataType {
    match types.get(1) {
        Some(DataType::Timestamp(_, None)) => {
            DataType::Timestamp(TimeUnit::Microsecond, Some("UTC".into()))
        }
        _ => LOCAL_TIMESTAMP,
    }
}

/// `is_instant` overrides the direction that the operand's type implies, but not the result type.
fn convert(columns: &[ArrayRef], rows: usize, is_instant: Option<bool>) -> DfResult<ArrayRef> {
    let [zones, times] = columns else {
        return plan_err!("timezone requires a time zone and a timestamp");
    };
    let has_zone = matches!(times.data_type(), DataType::Timestamp(_, Some(_)));
    let is_instant = is_instant.unwrap_or(has_zone);
    let zone_at = zones_of(zones)?;
    let times = RowValues::<TimestampMicrosecondType>::new(times);
    let at = |row: usize| {
        let (Some(time), Some(zone)) = (times.at(row), zone_at(row)?) else { return Ok(None) };
        let moved = if is_instant { zone.utc_to_local(time) } else { zone.local_to_utc(time) };
        moved.map(Some).ok_or_else(|| {
            exec_datafusion_err!("timestamp out of range: {time} microseconds since 1970")
        })
    };
    let moved: Times = (0..rows).map(at).collect::<DfResult<_>>()?;
    Ok(Arc::new(if has_zone { moved } else { moved.with_timezone("UTC") }))
}

type ZoneAt<'a> = Box<dyn Fn(usize) -> DfResult<Option<Zone>> + 'a>;

/// Returns a lookup of each row's time zone. A constant zone is parsed once.
fn zones_of(zones: &ArrayRef) -> DfResult<ZoneAt<'_>> {
    if let DataType::Interval(_) = zones.data_type() {
        let spans = RowValues::<IntervalMonthDayNanoType>::new(zones);
        return Ok(Box::new(move |row| match spans.at(row) {
            Some(span) if span.months != 0 || span.days != 0 => {
                plan_err!("a time zone offset cannot include months or days")
            }
            span => Ok(span.map(|span| Zone::Fixed(span.nanoseconds / 1_000_000_000))),
        }));
    }
    let texts = RowStrings::new(zones);
    if zones.len() == 1 {
        let zone = texts.at(0).map(Zone::posix).transpose()?;
        return Ok(Box::new(move |_| Ok(zone)));
    }
    Ok(Box::new(move |row| texts.at(row).map(Zone::posix).transpose()))
}

/// Converts timestamps to the local time of their zone.
pub(crate) fn to_local_times(times: &ArrayRef) -> DfResult<Times> {
    let instants = times.as_primitive::<TimestampMicrosecondType>();
    Ok(match Zone::of(times.data_type())? {
        None => instants.clone().with_timezone_opt(None::<&str>),
        Some(zone) => instants.unary_opt(|at| zone.utc_to_local(at)),
    })
}

/// `timestamptz + interval`, or the difference if the third argument is true.
pub(crate) const ADD_IN_ZONE: Scalar = Scalar {
    name: "add_in_zone",
    coerce: |types| Ok(types.to_vec()),
    returns: |types| types[0].clone(),
    sql_type: ResultType::OfResult,
    fails: Fails::Never,
    work: add_in_zone,
};

fn add_in_zone(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let data_type = columns[0].data_type();
    let Some(zone) = Zone::of(data_type)? else {
        return Ok(arrow_array::new_null_array(data_type, rows));
    };
    let times: ArrayRef = Arc::new(micros(&columns[0])?);
    let mut spans = cast(&columns[1], &INTERVAL)?;
    if columns[2].as_boolean().true_count() > 0 {
        spans = arrow::compute::kernels::numeric::neg(&spans)?;
    }
    let times = RowValues::<Int64Type>::new(&times);
    let spans = RowValues::<IntervalMonthDayNanoType>::new(&spans);
    let add = |(time, span)| zone.add(time, span).ok_or_else(timestamp_out_of_range);
    let sums = (0..rows).map(|row| times.at(row).zip(spans.at(row)).map(add).transpose());
    from_micros(&sums.collect::<DfResult<_>>()?, data_type)
}

#[cfg(test)]
mod tests {
    use chrono_tz::Tz;

    use super::*;

    #[test]
    fn time_zone_formats_are_parsed() -> DfResult<()> {
        for (text, hours) in [
            ("+02:00", 2),
            ("-5", -5),
            ("+0200", 2),
            ("UTC+2", -2),
            ("GMT-03:00", 3),
            ("cest", 2),
            ("Z", 0),
            ("EST", -5),
        ] {
            assert_eq!(Zone::named(text)?, Zone::Fixed(hours * 3_600), "{text}");
        }
        assert_eq!(Zone::named("europe/berlin")?, Zone::Named(Tz::Europe__Berlin));
        for text in ["Mars/X", "", "+", "+2:60", "+99", "IST", "UTC+", "é+2", "+-2"] {
            assert!(Zone::named(text).is_err(), "{text}");
        }
        Ok(())
    }

    #[test]
    fn daylight_saving_transitions_match_postgres() {
        let at = |text: &str| {
            text.parse::<chrono::NaiveDateTime>().map(|t| t.and_utc().timestamp_micros()).ok()
        };
        for (zone, shown, instant) in [
            (Tz::Europe__Berlin, "2026-03-29T02:30:00", "2026-03-29T01:30:00"),
            (Tz::Europe__Berlin, "2026-10-25T02:30:00", "2026-10-25T01:30:00"),
            (Tz::America__New_York, "2026-03-08T02:30:00", "2026-03-08T07:30:00"),
            (Tz::America__New_York, "2026-11-01T01:30:00", "2026-11-01T06:30:00"),
            (Tz::Europe__Berlin, "2026-07-01T14:00:00", "2026-07-01T12:00:00"),
        ] {
            assert_eq!(
                at(shown).and_then(|t| Zone::Named(zone).local_to_utc(t)),
                at(instant),
                "{shown}"
            );
        }
        assert_eq!(
            at("2026-07-01T12:00:00").and_then(|t| Zone::Named(Tz::Europe__Berlin).utc_to_local(t)),
            at("2026-07-01T14:00:00")
        );
    }
}
