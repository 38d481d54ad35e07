//! PostgreSQL output formats for casts to string: `2026-01-31 22:30:00+00`, `1 day 02:00:00`, and
//! `5` for the float 5.0.
//!
//! ```text
//! Before: CAST(at AS text)
//! After:  <PostgreSQL's output format>(at)
//! ```

use std::sync::{Arc, LazyLock};

use arrow::array::{AsArray as _, StringBuilder};
use arrow::compute::cast;
use arrow::datatypes::{
    DurationMicrosecondType, Float32Type, Float64Type, IntervalMonthDayNanoType,
    TimestampMicrosecondType,
};
use arrow_array::timezone::Tz;
use arrow_array::{Array as _, ArrayRef};
use arrow_schema::{DataType, IntervalUnit, TimeUnit};
use chrono::{DateTime, NaiveDateTime, Offset as _, TimeZone as _};
use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::Transformed;
use datafusion::common::{DFSchema, exec_datafusion_err, exec_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr_rewriter::FunctionRewrite;
use datafusion::logical_expr::{
    ColumnarValue, Expr, ExprSchemable as _, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl,
    Signature, Volatility,
};
use lakewright_proto::time::DAY_US;

use crate::functions::casts::has_own_format;
use crate::functions::casts::text::to_text;
use crate::scalar::over_columns;

/// Functions that implicitly convert their arguments to strings.
const JOINS: [&str; 2] = ["concat", "concat_ws"];

pub(crate) static TEXT: LazyLock<Arc<ScalarUDF>> =
    LazyLock::new(|| Arc::new(Text(Signature::any(1, Volatility::Immutable)).into()));

/// Replaces DataFusion's string conversions with PostgreSQL-compatible ones.
#[derive(Debug)]
pub(super) struct AsText;

impl FunctionRewrite for AsText {
    fn name(&self) -> &'static str {
        "as_text"
    }

    fn rewrite(
        &self,
        mut expr: Expr,
        schema: &DFSchema,
        _: &ConfigOptions,
    ) -> DfResult<Transformed<Expr>> {
        let mut changes = false;
        match &mut expr {
            Expr::Cast(to)
                if *to.field.data_type() == DataType::Utf8
                    && needs_formatting(&to.expr, schema) =>
            {
                return Ok(Transformed::yes(TEXT.call(vec![std::mem::take(to.expr.as_mut())])));
            }
            Expr::ScalarFunction(call)
                if call.name() == "array_to_string" && !call.args.is_empty() =>
            {
                let list = &mut call.args[0];
                changes = matches!(list.get_type(schema), Ok(DataType::List(item)) if has_own_format(item.data_type(), &DataType::Utf8));
                if changes {
                    *list = std::mem::take(list)
                        .cast_to(&DataType::new_list(DataType::Utf8, true), schema)?;
                }
            }
            Expr::ScalarFunction(call) if JOINS.contains(&call.func.name()) => {
                let is_special = |arg: &Expr| {
                    matches!(
                        arg.get_type(schema),
                        Ok(DataType::Boolean | DataType::List(_) | DataType::Time64(_))
                    )
                };
                for arg in call
                    .args
                    .iter_mut()
                    .filter(|arg| needs_formatting(arg, schema) || is_special(arg))
                {
                    *arg = TEXT.call(vec![std::mem::take(arg)]);
                    changes = true;
                }
            }
            _ => {}
        }
        Ok(Transformed::new_transformed(expr, changes))
    }
}

/// Returns whether this module formats the value's type.
fn needs_formatting(value: &Expr, schema: &DFSchema) -> bool {
    value.get_type(schema).is_ok_and(|data_type| {
        matches!(
            data_type,
            DataType::Float32
                | DataType::Float64
                | DataType::Timestamp(..)
                | DataType::Duration(_)
                | DataType::Interval(_)
        )
    })
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct Text(Signature);

impl ScalarUDFImpl for Text {
    fn name(&self) -> &'static str {
        "as_text"
    }

    /// Omits this function from generated column names.
    fn schema_name(&self, args: &[Expr]) -> DfResult<String> {
        Ok(args.iter().map(|a| a.schema_name().to_string()).collect())
    }

    fn signature(&self) -> &Signature {
        &self.0
    }

    fn return_type(&self, _: &[DataType]) -> DfResult<DataType> {
        Ok(DataType::Utf8)
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        over_columns(&args, |columns, _| to_text(&columns[0]))
    }
}

/// Formats floats, timestamps, durations or intervals as strings.
pub fn format_array(values: &ArrayRef) -> DfResult<ArrayRef> {
    let mut out = StringBuilder::with_capacity(values.len(), values.len() * 16);
    // Formats each non-null row.
    let mut write_rows =
        |write: &dyn Fn(&mut StringBuilder, usize) -> DfResult<()>| -> DfResult<()> {
            for row in 0..values.len() {
                if values.is_null(row) {
                    out.append_null();
                } else {
                    write(&mut out, row)?;
                    out.append_value("");
                }
            }
            Ok(())
        };
    match values.data_type() {
        DataType::Float64 => {
            let values = values.as_primitive::<Float64Type>();
            write_rows(&|out, row| write_float(out, &format!("{:e}", values.value(row)), 15))?;
        }
        DataType::Float32 => {
            let values = values.as_primitive::<Float32Type>();
            write_rows(&|out, row| write_float(out, &format!("{:e}", values.value(row)), 6))?;
        }
        DataType::Timestamp(_, zone) => {
            let zone: Option<Tz> = zone.as_deref().map(str::parse).transpose()?;
            let times = cast(values, &DataType::Timestamp(TimeUnit::Microsecond, None))?;
            let times = times.as_primitive::<TimestampMicrosecondType>();
            write_rows(&|out, row| write_timestamp(out, times.value(row), zone))?;
        }
        DataType::Duration(_) => {
            let spans = cast(values, &DataType::Duration(TimeUnit::Microsecond))?;
            let spans = spans.as_primitive::<DurationMicrosecondType>();
            write_rows(&|out, row| {
                write_interval(out, 0, spans.value(row) / DAY_US, spans.value(row) % DAY_US)
            })?;
        }
        DataType::Interval(_) => {
            let spans = cast(values, &DataType::Interval(IntervalUnit::MonthDayNano))?;
            let spans = spans.as_primitive::<IntervalMonthDayNanoType>();
            write_rows(&|out, row| {
                let value = spans.value(row);
                write_interval(
                    out,
                    value.months.into(),
                    value.days.into(),
                    value.nanoseconds / 1_000,
                )
            })?;
        }
        other => return exec_err!("as_text does not support type {other}"),
    }
    Ok(Arc::new(out.finish()))
}

/// Formats a float from its shortest scientific notation, such as `1.25e-7`. Uses fixed notation
/// for up to `digits` integer digits.
fn write_float(out: &mut impl std::fmt::Write, shortest: &str, digits: i32) -> DfResult<()> {
    let Some((mantissa, power)) = shortest.split_once('e') else {
        let name = if shortest == "inf" {
            "Infinity"
        } else if shortest == "-inf" {
            "-Infinity"
        } else {
            shortest
        };
        return Ok(out.write_str(name)?);
    };
    let power: i32 =
        power.parse().map_err(|_| exec_datafusion_err!("{shortest} is not a valid number"))?;
    if power < -4 || power >= digits {
        let sign = if power < 0 { '-' } else { '+' };
        return Ok(write!(out, "{mantissa}e{sign}{:02}", power.abs())?);
    }
    let (sign, mantissa) = mantissa.strip_prefix('-').map_or(("", mantissa), |rest| ("-", rest));
    let figures = mantissa.replace('.', "");
    let whole = usize::try_from(power + 1).unwrap_or(0);
    out.write_str(sign)?;
    if whole == 0 {
        let places = figures.len() + power.unsigned_abs() as usize - 1;
        write!(out, "0.{figures:0>places$}")?;
    } else if figures.len() <= whole {
        write!(out, "{figures:0<whole$}")?;
    } else {
        write!(out, "{}.{}", &figures[..whole], &figures[whole..])?;
    }
    Ok(())
}

/// Formats a timestamp in its time zone, if it has one.
fn write_timestamp(out: &mut impl std::fmt::Write, micros: i64, zone: Option<Tz>) -> DfResult<()> {
    let time = DateTime::from_timestamp_micros(micros).ok_or_else(|| {
        exec_datafusion_err!("timestamp out of range: {micros} microseconds since 1970")
    })?;
    let Some(zone) = zone else { return clock(out, &time.naive_utc()) };
    let local = zone.from_utc_datetime(&time.naive_utc());
    clock(out, &local.naive_local())?;
    let seconds = local.offset().fix().local_minus_utc();
    let sign = if seconds < 0 { '-' } else { '+' };
    let magnitude = seconds.abs();
    write!(out, "{sign}{:02}", magnitude / 3_600)?;
    if magnitude % 3_600 != 0 {
        write!(out, ":{:02}", magnitude % 3_600 / 60)?;
    }
    if magnitude % 60 != 0 {
        write!(out, ":{:02}", magnitude % 60)?;
    }
    Ok(())
}

fn clock(out: &mut impl std::fmt::Write, time: &NaiveDateTime) -> DfResult<()> {
    write!(out, "{}", time.format("%Y-%m-%d %H:%M:%S"))?;
    decimals(out, time.and_utc().timestamp_subsec_micros().into())
}

/// Writes fractional seconds without trailing zeros.
fn decimals(out: &mut impl std::fmt::Write, micros: i64) -> DfResult<()> {
    if micros > 0 {
        write!(out, ".{}", format!("{micros:06}").trim_end_matches('0'))?;
    }
    Ok(())
}

/// Formats an interval, such as `1 year 2 mons -3 days +04:05:06`. A positive field after a
/// negative one gets an explicit sign.
fn write_interval(
    out: &mut impl std::fmt::Write,
    months: i64,
    days: i64,
    micros: i64,
) -> DfResult<()> {
    let mut is_first = true;
    let mut was_negative = false;
    for (count, name) in [(months / 12, "year"), (months % 12, "mon"), (days, "day")] {
        if count != 0 {
            let blank = if is_first { "" } else { " " };
            let sign = if was_negative && count > 0 { "+" } else { "" };
            let plural = if count == 1 { "" } else { "s" };
            write!(out, "{blank}{sign}{count} {name}{plural}")?;
            is_first = false;
            was_negative = count < 0;
        }
    }
    if is_first || micros != 0 {
        let blank = if is_first { "" } else { " " };
        let sign = if micros < 0 {
            "-"
        } else if was_negative {
            "+"
        } else {
            ""
        };
        let seconds = micros.abs() / 1_000_000;
        let rest = micros.abs() % 1_000_000;
        write!(
            out,
            "{blank}{sign}{:02}:{:02}:{:02}",
            seconds / 3_600,
            seconds / 60 % 60,
            seconds % 60
        )?;
        decimals(out, rest)?;
    }
    Ok(())
}

/// Formats a single value.
#[cfg(test)]
pub(super) fn of(value: &datafusion::common::ScalarValue) -> Option<String> {
    let texts = format_array(&value.to_array().ok()?).ok()?;
    texts.is_valid(0).then(|| texts.as_string::<i32>().value(0).to_owned())
}
