//! The casts that Arrow lacks, or performs differently from PostgreSQL.

pub(crate) mod bits;
pub(crate) mod bytes;
mod date_order;
pub(crate) mod text;
pub(crate) mod written;

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::{CastOptions, cast, cast_with_options};
use arrow::datatypes::{Int64Type, IntervalMonthDayNanoType};
use arrow_array::{Array as _, ArrayRef, Int64Array, ListArray};
use arrow_buffer::IntervalMonthDayNano;
use arrow_schema::DataType::{self, *};
use arrow_schema::TimeUnit::{self, Microsecond};
use datafusion::common::{ScalarValue, exec_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, lit};
use lakewright_proto::interval::normalize_interval_literal;
use lakewright_proto::time::DAY_US;

use super::array_elements;
use super::rows::{Texts, build, map_rows};
use super::spans::{INTERVAL, length};
use super::time::clock::timestamp_out_of_range;
use super::time::zone::Zone;
use crate::scalar::{Fails, ResultType, RowStrings, Scalar};
pub(crate) use date_order::{EXPAND_YEAR, SWAP_DAY};
use written::Written;

const CONVERT: Scalar =
    to_second_type("cast_to", Fails::Never, |c, _| convert(&c[0], c[1].data_type()));
/// The same for strings, which can be invalid.
const PARSE: Scalar = Scalar { name: "parse", fails: Fails::ForAny, ..CONVERT };
/// A written cast to `timestamp`, which ignores an offset in the string.
pub(crate) const PARSE_LOCAL: Scalar = to_second_type("parse_local", Fails::ForAny, |c, _| {
    parse_times(&cast(&c[0], &Utf8)?, c[1].data_type(), true)
});

pub(crate) const FUNCTIONS: [Scalar; 5] = [CONVERT, PARSE, PARSE_LOCAL, SWAP_DAY, EXPAND_YEAR];

const fn to_second_type(
    name: &'static str,
    fails: Fails,
    work: fn(&[ArrayRef], usize) -> DfResult<ArrayRef>,
) -> Scalar {
    Scalar {
        name,
        coerce: |types| Ok(types.to_vec()),
        returns: |types| types[1].clone(),
        sql_type: ResultType::OfResult,
        fails,
        work,
    }
}

/// Returns the function that replaces a cast, if it needs one.
pub(crate) fn function(from: &DataType, to: &DataType) -> Option<Scalar> {
    match (from, to) {
        (_, Date32 | Timestamp(..) | Time64(_) | Interval(_) | List(_)) if from.is_string() => {
            Some(PARSE)
        }
        _ if from.is_string() => (to.is_integer() || to.is_floating()).then_some(PARSE),
        (List(from), List(to)) if has_own_format(from.data_type(), to.data_type()) => Some(CONVERT),
        (List(from), List(to)) => function(from.data_type(), to.data_type()),
        (List(_) | Struct(_) | Time64(_), Utf8)
        | (Duration(_) | Time64(_), Interval(_))
        | (Date32 | Duration(_) | Interval(_), Time64(_))
        | (Interval(_), Duration(_)) => Some(CONVERT),
        (Date32 | Timestamp(_, None), Timestamp(..)) => Zone::of(to).ok()?.map(|_| CONVERT),
        _ => None,
    }
}

/// Returns whether PostgreSQL writes array elements differently from Arrow.
pub(crate) fn has_own_format(from: &DataType, to: &DataType) -> bool {
    *to == Utf8 && (from.is_floating() || from.is_temporal() || *from == Boolean)
}

/// Applies a cast function. Returns `None` for an invalid constant, which the optimizer reports.
pub(crate) fn apply(function: Scalar, value: &Expr, to: &DataType) -> Option<Expr> {
    let null = ScalarValue::try_from(to).ok()?;
    if let Some(constant) = value.as_literal() {
        match (function.work)(&[constant.to_array().ok()?, null.to_array().ok()?], 1) {
            Ok(result) => return ScalarValue::try_from_array(&result, 0).ok().map(lit),
            // Arrow's cast would make an array of any one value, so the call must report it.
            Err(_) if matches!(to, List(_)) => {}
            Err(_) => return None,
        }
    }
    Some(function.udf().call(vec![value.clone(), lit(null)]))
}

/// Arrow's cast, which fails instead of returning null.
pub(crate) fn checked(values: &ArrayRef, to: &DataType) -> DfResult<ArrayRef> {
    Ok(cast_with_options(values, to, &CastOptions { safe: false, ..CastOptions::default() })?)
}

/// Casts values as PostgreSQL does.
pub(crate) fn convert(values: &ArrayRef, to: &DataType) -> DfResult<ArrayRef> {
    let from = values.data_type();
    match (from, to) {
        _ if has_own_format(from, to) => text::to_text(values),
        _ if function(from, to).is_none() => checked(values, to),
        _ if from.is_string() => parse(&cast(values, &Utf8)?, to),
        (_, Utf8) => text::to_text(values),
        (_, List(item)) => {
            let (_, offsets, items, nulls) = values.as_list::<i32>().clone().into_parts();
            let items = convert(&items, item.data_type())?;
            Ok(Arc::new(ListArray::try_new(Arc::clone(item), offsets, items, nulls)?))
        }
        (Duration(TimeUnit::Nanosecond), Interval(_)) => {
            const DAY_NS: i64 = DAY_US * 1_000;
            let span = |t: i64| IntervalMonthDayNano::new(0, (t / DAY_NS) as i32, t % DAY_NS);
            let nanos = cast(values, &Int64)?;
            let spans =
                nanos.as_primitive::<Int64Type>().unary::<_, IntervalMonthDayNanoType>(span);
            Ok(cast(&spans, to)?)
        }
        (_, Interval(_)) => {
            let span =
                |t: i64| IntervalMonthDayNano::new(0, (t / DAY_US) as i32, t % DAY_US * 1_000);
            Ok(cast(&micros(values)?.unary::<_, IntervalMonthDayNanoType>(span), to)?)
        }
        (_, Time64(_)) => from_micros(&micros(values)?.unary(|t| t.rem_euclid(DAY_US)), to),
        _ => {
            let zone = Zone::of(to)?.unwrap_or(Zone::Fixed(0));
            let instant = |t| zone.local_to_utc(t).ok_or_else(timestamp_out_of_range);
            from_micros(&micros(values)?.try_unary(instant)?, to)
        }
    }
}

fn in_micros(data_type: &DataType) -> DataType {
    match data_type {
        Timestamp(_, zone) => Timestamp(Microsecond, zone.clone()),
        Time32(_) | Time64(_) => Time64(Microsecond),
        _ => Duration(Microsecond),
    }
}

/// Returns dates, times or intervals as numbers of microseconds.
pub(crate) fn micros(values: &ArrayRef) -> DfResult<Int64Array> {
    let numbers = |values: &ArrayRef| -> DfResult<Int64Array> {
        Ok(cast(values, &Int64)?.as_primitive::<Int64Type>().clone())
    };
    match values.data_type() {
        Date32 => numbers(values)?
            .try_unary(|day| day.checked_mul(DAY_US).ok_or_else(timestamp_out_of_range)),
        Interval(_) => {
            cast(values, &INTERVAL)?.as_primitive::<IntervalMonthDayNanoType>().try_unary(|span| {
                i64::try_from(length(span) / 1_000).map_err(|_| timestamp_out_of_range())
            })
        }
        data_type => numbers(&checked(values, &in_micros(data_type))?),
    }
}

/// Converts microseconds to timestamps, times of day or durations.
pub(crate) fn from_micros(micros: &Int64Array, to: &DataType) -> DfResult<ArrayRef> {
    checked(&cast(micros, &in_micros(to))?, to)
}

fn parse(texts: &ArrayRef, to: &DataType) -> DfResult<ArrayRef> {
    let columns = std::slice::from_ref(texts);
    let after = |adapt: fn(&str) -> String| {
        checked(&map_rows(columns, texts.len(), &mut |row| Ok(Some(adapt(row.text(0)))))?, to)
    };
    match to {
        Date32 | Time64(_) => parse_times(texts, to, true),
        Timestamp(..) => parse_times(texts, to, false),
        Interval(_) => after(|text| {
            let text = text.replace(", ", " ");
            normalize_interval_literal(&text).unwrap_or(text)
        }),
        List(_) => {
            let lists = map_rows::<Texts>(columns, texts.len(), &mut |row| match array_elements(
                row.text(0),
            ) {
                None => exec_err!("malformed or multidimensional array literal: {:?}", row.text(0)),
                items => Ok(items),
            });
            convert(&lists?, to)
        }
        _ => checked(texts, to).or_else(|_| after(|text| text.trim().to_owned())),
    }
}

/// Uses Arrow's faster parser for the strings that it reads correctly.
fn parse_times(texts: &ArrayRef, to: &DataType, ignores_zone: bool) -> DfResult<ArrayRef> {
    let arrow_values = cast(&cast(texts, to)?, &Int64)?;
    let arrow_values = arrow_values.as_primitive::<Int64Type>();
    let strings = RowStrings::new(texts);
    let default_zone = Zone::of(to)?.unwrap_or(Zone::Fixed(0));
    let read = |text: &str| {
        let Written { day, clock, zone } = Written::read(text)?;
        let (micros, unit) = match to {
            Time64(unit) => (clock.filter(|clock| *clock < DAY_US)?, unit),
            Timestamp(unit, _) => {
                let zone = zone.filter(|_| !ignores_zone).unwrap_or(default_zone);
                (zone.local_to_utc(day? * DAY_US + clock.unwrap_or(0))?, unit)
            }
            _ => return day,
        };
        match unit {
            TimeUnit::Second => Some(micros.div_euclid(1_000_000)),
            TimeUnit::Millisecond => Some(micros.div_euclid(1_000)),
            Microsecond => Some(micros),
            TimeUnit::Nanosecond => micros.checked_mul(1_000),
        }
    };
    let numbers = build::<i64>(texts.len(), &mut |row| {
        let Some(text) = strings.at(row) else { return Ok(None) };
        let arrow_value = arrow_values.is_valid(row).then(|| arrow_values.value(row));
        let has_zone = || !text.bytes().skip(11).all(|b| b.is_ascii_digit() || b":.Z".contains(&b));
        let value = arrow_value
            .filter(|_| !(ignores_zone && has_zone()))
            .or_else(|| read(text))
            .or(arrow_value);
        if value.is_none() {
            checked(&texts.slice(row, 1), to)?;
            return Err(timestamp_out_of_range());
        }
        Ok(value)
    })?;
    checked(&numbers, to)
}
