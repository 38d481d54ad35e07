//! `to_char` for timestamps, intervals and numbers. Accepts PostgreSQL patterns as well as
//! DataFusion's `%` patterns.
//!
//! [`numbers`] and [`times`] parse patterns and format single values.

mod numbers;
mod times;

use std::fmt::Write as _;
use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::cast;
use arrow::datatypes::{
    Date32Type, Decimal128Type, DurationMicrosecondType, Float64Type, Int64Type,
    IntervalMonthDayNanoType, TimestampMicrosecondType,
};
use arrow_array::builder::StringBuilder;
use arrow_array::{Array as _, ArrayRef};
use arrow_schema::{DataType, TimeUnit};
use datafusion::common::{exec_datafusion_err, exec_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions::datetime;
use datafusion::logical_expr::{
    ColumnarValue, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature, Volatility,
};
use lakewright_proto::time::DAY_US;

use super::casts::{from_micros, micros};
use super::spans::INTERVAL;
use super::time::zone::Zone;
use super::time::zones::LOCAL_TIMESTAMP;
use crate::scalar::{RowStrings, RowValues, is_text, over_columns};
use times::TimeFields;

/// Returns the replacement for DataFusion's `to_char`.
pub(super) fn to_char() -> ScalarUDF {
    ToChar { inner: datetime::to_char(), signature: Signature::user_defined(Volatility::Immutable) }
        .into()
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct ToChar {
    inner: Arc<ScalarUDF>,
    signature: Signature,
}

/// Returns the type to which a value is coerced for formatting.
fn coerced_type(data_type: &DataType) -> DfResult<DataType> {
    Ok(match data_type {
        DataType::UInt64 => DataType::Decimal128(20, 0),
        whole if whole.is_integer() => DataType::Int64,
        DataType::Decimal128(..) | DataType::Date32 | DataType::Time32(_) | DataType::Time64(_) => {
            data_type.clone()
        }
        DataType::Decimal256(_, scale) => DataType::Decimal128(38, *scale),
        part if part.is_numeric() => DataType::Float64,
        DataType::Timestamp(_, zone) => DataType::Timestamp(TimeUnit::Microsecond, zone.clone()),
        DataType::Date64 | DataType::Null => LOCAL_TIMESTAMP,
        text if is_text(text) => LOCAL_TIMESTAMP,
        DataType::Duration(_) => DataType::Duration(TimeUnit::Microsecond),
        DataType::Interval(_) => INTERVAL,
        other => {
            return plan_err!(
                "to_char requires a date, time, timestamp, interval or number, but got {other}"
            );
        }
    })
}

impl ScalarUDFImpl for ToChar {
    fn name(&self) -> &'static str {
        "to_char"
    }

    fn aliases(&self) -> &[String] {
        self.inner.aliases()
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn coerce_types(&self, types: &[DataType]) -> DfResult<Vec<DataType>> {
        match types {
            [value, pattern] if is_text(pattern) || pattern.is_null() => {
                Ok(vec![coerced_type(value).unwrap_or(value.clone()), DataType::Utf8])
            }
            other => Ok(other.to_vec()),
        }
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        match types {
            [value, DataType::Utf8] => coerced_type(value).map(|_| DataType::Utf8),
            _ => {
                plan_err!(
                    "to_char requires a value and a pattern, such as 'YYYY-MM-DD' or 'FM999,990.00'"
                )
            }
        }
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let [value, pattern] = args.args.as_slice() else {
            return plan_err!("to_char requires a value and a pattern");
        };
        let data_type = value.data_type();
        let has_percent = match pattern {
            ColumnarValue::Scalar(pattern) => {
                pattern.try_as_str().flatten().is_some_and(|p| is_for_datafusion(&data_type, p))
            }
            ColumnarValue::Array(patterns) => patterns
                .as_string::<i32>()
                .iter()
                .flatten()
                .any(|p| is_for_datafusion(&data_type, p)),
        };
        if has_percent {
            return self.inner.invoke_with_args(args);
        }
        over_columns(&args, |columns, rows| {
            let out = format_rows(columns, rows)?;
            Ok(Arc::new(out))
        })
    }
}

/// Returns whether a pattern uses `%` specifiers or is one of DataFusion's two duration formats.
fn is_for_datafusion(data_type: &DataType, pattern: &str) -> bool {
    let is_interval = matches!(data_type, DataType::Duration(_));
    let is_number = data_type.is_numeric();
    (pattern.contains('%') && !is_number)
        || (is_interval && ["ISO8601", "pretty"].iter().any(|p| p.eq_ignore_ascii_case(pattern)))
}

fn format_rows(columns: &[ArrayRef], rows: usize) -> DfResult<arrow_array::StringArray> {
    let [values, patterns] = columns else {
        return plan_err!("to_char requires a value and a pattern");
    };
    let patterns = RowStrings::new(patterns);
    match values.data_type() {
        data_type if data_type.is_numeric() => {
            let digits = Digits::new(values)?;
            by_pattern(&patterns, rows, numbers::Pattern::read, |pattern, row, out, buffer| {
                digits.write(pattern, row, out, buffer)
            })
        }
        _ => {
            let values = match values.data_type() {
                DataType::Time32(_) | DataType::Time64(_) => {
                    from_micros(&micros(values)?, &DataType::Duration(TimeUnit::Microsecond))?
                }
                _ => Arc::clone(values),
            };
            let moment = fields_by_row(&values)?;
            by_pattern(&patterns, rows, times::Pattern::read, |pattern, row, out, _| {
                let Some(moment) = moment(row)? else { return Ok(false) };
                match pattern.write(out, &moment)? {
                    Ok(()) => Ok(true),
                    Err(part) => {
                        exec_err!("to_char pattern {part} does not apply to this type of value")
                    }
                }
            })
        }
    }
}

/// Formats each row, parsing the pattern only when it differs from the previous row's.
fn by_pattern<P>(
    patterns: &RowStrings<'_>,
    rows: usize,
    read: fn(&str) -> Result<P, String>,
    write: impl Fn(&P, usize, &mut StringBuilder, &mut String) -> DfResult<bool>,
) -> DfResult<arrow_array::StringArray> {
    let mut out = StringBuilder::new();
    let mut buffer = String::new();
    let mut cached: Option<(&str, P)> = None;
    for row in 0..rows {
        let Some(text) = patterns.at(row) else {
            out.append_null();
            continue;
        };
        let pattern = match cached.take() {
            Some(cached) if cached.0 == text => cached,
            _ => (text, read(text).map_err(|e| exec_datafusion_err!("to_char: {e}"))?),
        };
        if write(&pattern.1, row, &mut out, &mut buffer)? {
            out.append_value("");
        } else {
            out.append_null();
        }
        cached = Some(pattern);
    }
    Ok(out.finish())
}

type FieldsAt<'a> = Box<dyn Fn(usize) -> DfResult<Option<TimeFields>> + 'a>;

fn fields_by_row(values: &ArrayRef) -> DfResult<FieldsAt<'_>> {
    let timestamp_out_of_range = || exec_datafusion_err!("timestamp out of range");
    Ok(match values.data_type() {
        DataType::Date32 => {
            let dates = RowValues::<Date32Type>::new(values);
            let moment = move |day: i32| {
                TimeFields::time(
                    i64::from(day) * DAY_US,
                    Some((Zone::Fixed(0), i64::from(day) * DAY_US)),
                )
                .ok_or_else(timestamp_out_of_range)
            };
            Box::new(move |row| dates.at(row).map(moment).transpose())
        }
        DataType::Duration(_) => {
            let spans = RowValues::<DurationMicrosecondType>::new(values);
            Box::new(move |row| {
                Ok(spans
                    .at(row)
                    .map(|span| TimeFields::span(0, (span / DAY_US) as i32, span % DAY_US)))
            })
        }
        DataType::Interval(_) => {
            let spans = RowValues::<IntervalMonthDayNanoType>::new(values);
            Box::new(move |row| {
                Ok(spans
                    .at(row)
                    .map(|span| TimeFields::span(span.months, span.days, span.nanoseconds / 1_000)))
            })
        }
        DataType::Timestamp(_, zone) => {
            let zone = Zone::of(values.data_type())?.or(zone.as_ref().map(|_| Zone::Fixed(0)));
            let times = RowValues::<TimestampMicrosecondType>::new(values);
            let moment = move |at: i64| {
                let wall = zone
                    .map_or(Some(at), |zone| zone.utc_to_local(at))
                    .ok_or_else(timestamp_out_of_range)?;
                TimeFields::time(wall, zone.map(|zone| (zone, at)))
                    .ok_or_else(timestamp_out_of_range)
            };
            Box::new(move |row| times.at(row).map(moment).transpose())
        }
        other => {
            return plan_err!(
                "to_char requires a date, time, timestamp, interval or number, but got {other}"
            );
        }
    })
}

/// A numeric column prepared for formatting.
enum Digits<'a> {
    /// Integers or decimals, with their scale.
    Exact(arrow_array::Decimal128Array, u32),
    Fractions(RowValues<'a, Float64Type>),
}

impl<'a> Digits<'a> {
    fn new(values: &'a ArrayRef) -> DfResult<Self> {
        Ok(match values.data_type() {
            DataType::Float64 => Self::Fractions(RowValues::new(values)),
            DataType::Decimal128(_, scale) if *scale >= 0 => {
                Self::Exact(values.as_primitive::<Decimal128Type>().clone(), *scale as u32)
            }
            DataType::Int64 => Self::Exact(values.as_primitive::<Int64Type>().unary(i128::from), 0),
            _ => Self::Exact(
                cast(values, &DataType::Decimal128(38, 0))?
                    .as_primitive::<Decimal128Type>()
                    .clone(),
                0,
            ),
        })
    }

    /// Formats one row. Returns false if it is NULL.
    fn write(
        &self,
        pattern: &numbers::Pattern,
        row: usize,
        out: &mut StringBuilder,
        buffer: &mut String,
    ) -> DfResult<bool> {
        let wanted = pattern.decimals;
        buffer.clear();
        let is_negative = match self {
            Self::Exact(numbers, scale) => {
                let row = if numbers.len() == 1 { 0 } else { row };
                if numbers.is_null(row) {
                    return Ok(false);
                }
                let number = numbers.value(row);
                if pattern.is_scientific {
                    return scientific(out, number as f64 / 10_f64.powi(*scale as i32), wanted);
                }
                let rounded =
                    rounded(number.unsigned_abs(), (*scale as usize).saturating_sub(wanted));
                let has = (*scale as usize).min(wanted);
                write!(buffer, "{rounded:0>digits$}", digits = has + 1)?;
                buffer.insert(buffer.len() - has, '.');
                buffer.extend(std::iter::repeat_n('0', wanted - has));
                number < 0 && rounded != 0
            }
            Self::Fractions(numbers) => {
                let Some(number) = numbers.at(row) else { return Ok(false) };
                if !number.is_finite() {
                    write!(out, "{number}")?;
                    return Ok(true);
                }
                if pattern.is_scientific {
                    return scientific(out, number, wanted);
                }
                write!(buffer, "{:.wanted$}", number.abs())?;
                number < 0.0
            }
        };
        let (whole, decimals) = buffer.split_once('.').unwrap_or((buffer, ""));
        pattern.write(out, is_negative, whole.trim_start_matches('0'), decimals)?;
        Ok(true)
    }
}

/// Drops the last `digits` digits, rounding half up.
fn rounded(number: u128, digits: usize) -> u128 {
    let Some(by) = u32::try_from(digits).ok().and_then(|digits| 10_u128.checked_pow(digits)) else {
        return 0;
    };
    number / by + u128::from(number % by >= by.div_ceil(2) && by > 1)
}

/// Formats a number in scientific notation, such as `1.23e+04`.
fn scientific(out: &mut StringBuilder, number: f64, decimals: usize) -> DfResult<bool> {
    let written = format!("{number:.decimals$e}");
    let (digits, exponent) = written.split_once('e').unwrap_or((&written, "0"));
    let exponent: i32 = exponent.parse().unwrap_or(0);
    let blank = if number < 0.0 { "" } else { " " };
    let sign = if exponent < 0 { '-' } else { '+' };
    write!(out, "{blank}{digits}e{sign}{:02}", exponent.abs())?;
    Ok(true)
}
