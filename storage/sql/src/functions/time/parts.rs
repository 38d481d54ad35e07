//! Extends DataFusion's `extract` and `date_part` with PostgreSQL's fractional seconds, decades,
//! centuries and interval fields.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::cast;
use arrow::datatypes::{
    Float64Type, Int32Type, Int64Type, IntervalMonthDayNanoType, TimestampMicrosecondType,
};
use arrow_array::{Array as _, ArrayRef, Float64Array, Int32Array, PrimitiveArray};
use arrow_buffer::IntervalMonthDayNano;
use arrow_schema::{DataType, Field, FieldRef, TimeUnit};
use datafusion::common::{exec_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions::datetime;
use datafusion::logical_expr::preimage::PreimageResult;
use datafusion::logical_expr::simplify::SimplifyContext;
use datafusion::logical_expr::{
    ColumnarValue, Expr, ReturnFieldArgs, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature,
    Volatility,
};
use lakewright_proto::time::DAY_US;

use super::zones::{LOCAL_TIMESTAMP, to_local_times};
use crate::functions::spans::INTERVAL;
use crate::scalar::{is_text, over_columns};

const SECOND: i64 = 1_000_000;
/// The Julian day of 1970-01-01.
const JULIAN: f64 = 2_440_588.0;

/// Returns the replacement for DataFusion's `date_part`.
pub(crate) fn date_part() -> ScalarUDF {
    DatePart {
        inner: datetime::date_part(),
        signature: Signature::user_defined(Volatility::Immutable),
    }
    .into()
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct DatePart {
    inner: Arc<ScalarUDF>,
    signature: Signature,
}

/// A field to extract.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Part {
    /// Fractional seconds, multiplied by this factor.
    Seconds(f64),
    /// A period of this many years.
    Years(i32),
    Julian,
    /// The UTC offset in seconds, divided by the first value, modulo the second.
    Zone(i32, i32),
    /// A field that DataFusion extracts.
    Other,
}

fn part(name: &str) -> Part {
    let name = name.trim_matches(['\'', '"']).to_ascii_lowercase();
    match name.as_str() {
        "s" | "sec" | "secs" | "second" | "seconds" => Part::Seconds(1.0),
        "ms" | "msec" | "msecs" | "msecond" | "mseconds" | "millisecond" | "milliseconds" => {
            Part::Seconds(1e3)
        }
        "dec" | "decs" | "decade" | "decades" => Part::Years(10),
        "c" | "cent" | "cents" | "century" | "centuries" => Part::Years(100),
        "mil" | "mils" | "millennium" | "millennia" => Part::Years(1_000),
        "j" | "jd" | "julian" => Part::Julian,
        "timezone" => Part::Zone(1, i32::MAX),
        "timezone_hour" => Part::Zone(3_600, i32::MAX),
        "timezone_minute" => Part::Zone(60, 60),
        _ => Part::Other,
    }
}

fn is_interval(data_type: &DataType) -> bool {
    matches!(data_type, DataType::Interval(_) | DataType::Duration(_))
}

impl ScalarUDFImpl for DatePart {
    fn name(&self) -> &'static str {
        "date_part"
    }

    fn aliases(&self) -> &[String] {
        self.inner.aliases()
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn coerce_types(&self, types: &[DataType]) -> DfResult<Vec<DataType>> {
        let [part, time] = types else { return Ok(types.to_vec()) };
        let time = match time {
            text if is_text(text) || text.is_null() => LOCAL_TIMESTAMP,
            DataType::Duration(_) => DataType::Duration(TimeUnit::Microsecond),
            DataType::Interval(_) => INTERVAL,
            other => other.clone(),
        };
        Ok(vec![if is_text(part) { DataType::Utf8 } else { part.clone() }, time])
    }

    fn return_type(&self, _: &[DataType]) -> DfResult<DataType> {
        plan_err!("date_part requires a field, such as 'year', and a timestamp")
    }

    fn return_field_from_args(&self, args: ReturnFieldArgs<'_>) -> DfResult<FieldRef> {
        let [_, time] = args.arg_fields else {
            return plan_err!("date_part requires a field, such as 'year', and a timestamp");
        };
        let data_type = time.data_type();
        if data_type.is_numeric() {
            return plan_err!(
                "cannot extract a date field from a number; subtracting two dates already returns \
                 a number of days"
            );
        }
        let name = args
            .scalar_arguments
            .first()
            .copied()
            .flatten()
            .and_then(|part| part.try_as_str().flatten());
        let result_type = match name.map(part) {
            Some(Part::Seconds(_) | Part::Julian) => DataType::Float64,
            Some(Part::Years(_) | Part::Zone(..)) => DataType::Int32,
            _ => return self.inner.return_field_from_args(args),
        };
        Ok(Arc::new(Field::new(self.name(), result_type, time.is_nullable())))
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let Some(ColumnarValue::Scalar(name)) = args.args.first() else {
            return self.inner.invoke_with_args(args);
        };
        let Some(name) = name.try_as_str().flatten().map(str::to_owned) else {
            return self.inner.invoke_with_args(args);
        };
        let wanted = args.return_field.data_type().clone();
        if args.args.get(1).is_some_and(|time| is_interval(&time.data_type())) {
            return over_columns(&args, |columns, _| {
                Ok(cast(&extract_from_intervals(&name, &columns[1])?, &wanted)?)
            });
        }
        match part(&name) {
            Part::Other => self.inner.invoke_with_args(args),
            Part::Years(many) => {
                let year = Field::new(self.name(), DataType::Int32, true).into();
                let mut args = args;
                args.args[0] = ColumnarValue::Scalar("year".into());
                args.return_field = year;
                let years = self.inner.invoke_with_args(args)?;
                let is_constant = matches!(years, ColumnarValue::Scalar(_));
                let years = years.into_array(1)?;
                let counted: Int32Array =
                    years.as_primitive::<Int32Type>().unary(|year| period_of_year(year, many));
                let counted: ArrayRef = Arc::new(counted);
                Ok(if is_constant {
                    ColumnarValue::Scalar(datafusion::common::ScalarValue::try_from_array(
                        &counted, 0,
                    )?)
                } else {
                    ColumnarValue::Array(counted)
                })
            }
            part => over_columns(&args, |columns, _| extract_from_times(part, &columns[1])),
        }
    }

    fn preimage(
        &self,
        args: &[Expr],
        value: &Expr,
        info: &SimplifyContext,
    ) -> DfResult<PreimageResult> {
        self.inner.preimage(args, value, info)
    }
}

/// Returns the decade, century or millennium of a year. Decades start in years ending in 0, the
/// others in years ending in 1.
fn period_of_year(year: i32, many: i32) -> i32 {
    match many {
        10 => year.div_euclid(10),
        many if year > 0 => (year - 1) / many + 1,
        // There is no century 0.
        many => year / many - 1,
    }
}

fn extract_from_times(part: Part, times: &ArrayRef) -> DfResult<ArrayRef> {
    let micros = match times.data_type() {
        DataType::Time32(_) | DataType::Time64(_) => {
            cast(times, &DataType::Time64(TimeUnit::Microsecond))?
        }
        DataType::Timestamp(_, zone) => {
            cast(times, &DataType::Timestamp(TimeUnit::Microsecond, zone.clone()))?
        }
        _ => cast(times, &LOCAL_TIMESTAMP)?,
    };
    let numbers = cast(&micros, &DataType::Int64)?;
    let numbers = numbers.as_primitive::<Int64Type>();
    let of_minute = |t: i64| t.rem_euclid(60 * SECOND) as f64;
    let is_instant = matches!(micros.data_type(), DataType::Timestamp(_, Some(_)));
    Ok(match part {
        Part::Seconds(many) => {
            Arc::new(numbers.unary::<_, Float64Type>(|t| of_minute(t) * many / SECOND as f64))
        }
        Part::Julian if is_instant => Arc::new(
            to_local_times(&micros)?.unary::<_, Float64Type>(|t| t as f64 / DAY_US as f64 + JULIAN),
        ),
        Part::Julian => {
            Arc::new(numbers.unary::<_, Float64Type>(|t| t as f64 / DAY_US as f64 + JULIAN))
        }
        Part::Zone(parts, of) if is_instant => {
            let shown: PrimitiveArray<TimestampMicrosecondType> = to_local_times(&micros)?;
            let east = arrow::compute::kernels::arity::binary(&shown, numbers, |shown, at| {
                let seconds = ((shown - at) / SECOND) as i32;
                seconds / parts % of
            })?;
            let east: Int32Array = east;
            Arc::new(east)
        }
        _ => {
            return exec_err!(
                "cannot extract a time zone field from a timestamp without time zone"
            );
        }
    })
}

/// Extracts a field from intervals. A timestamp difference is first split into days and time.
fn extract_from_intervals(name: &str, spans: &ArrayRef) -> DfResult<ArrayRef> {
    let name = name.trim_matches(['\'', '"']).to_ascii_lowercase();
    let spans = match spans.data_type() {
        DataType::Duration(_) => {
            let micros = cast(spans, &DataType::Int64)?;
            let span = |t: i64| {
                Some(IntervalMonthDayNano::new(
                    0,
                    i32::try_from(t / DAY_US).ok()?,
                    t % DAY_US * 1_000,
                ))
            };
            micros.as_primitive::<Int64Type>().unary_opt::<_, IntervalMonthDayNanoType>(span)
        }
        _ => spans.as_primitive::<IntervalMonthDayNanoType>().clone(),
    };
    let of: fn(IntervalMonthDayNano) -> f64 = match name.as_str() {
        "y" | "yr" | "yrs" | "year" | "years" => |s| f64::from(s.months / 12),
        "qtr" | "quarter" => |s| f64::from(s.months % 12 / 3 + 1),
        "mon" | "mons" | "month" | "months" => |s| f64::from(s.months % 12),
        "w" | "week" | "weeks" => |s| f64::from(s.days / 7),
        "d" | "day" | "days" => |s| f64::from(s.days),
        "us" | "usec" | "usecs" | "microsecond" | "microseconds" => {
            |s| (s.nanoseconds % 60_000_000_000 / 1_000) as f64
        }
        "nanosecond" | "nanoseconds" => |s| (s.nanoseconds % 60_000_000_000) as f64,
        // A year has 365.25 days here, and a month 30.
        "epoch" => seconds,
        "h" | "hr" | "hrs" | "hour" | "hours" => |s| (s.nanoseconds / 3_600_000_000_000) as f64,
        "m" | "min" | "mins" | "minute" | "minutes" => {
            |s| (s.nanoseconds / 60_000_000_000 % 60) as f64
        }
        other => match part(other) {
            Part::Seconds(many) if many > 1.0 => |s| (s.nanoseconds % 60_000_000_000) as f64 / 1e6,
            Part::Seconds(_) => |s| (s.nanoseconds % 60_000_000_000) as f64 / 1e9,
            Part::Years(10) => |s| f64::from(s.months / 120),
            Part::Years(100) => |s| f64::from(s.months / 1_200),
            Part::Years(_) => |s| f64::from(s.months / 12_000),
            _ => return exec_err!("cannot extract field {name:?} from an interval"),
        },
    };
    let parts: Float64Array = spans.unary(of);
    Ok(Arc::new(parts))
}

fn seconds(span: IntervalMonthDayNano) -> f64 {
    let days = f64::from(span.months / 12) * 365.25
        + f64::from(span.months % 12) * 30.0
        + f64::from(span.days);
    days * 86_400.0 + span.nanoseconds as f64 / 1e9
}
