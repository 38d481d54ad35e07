//! Time functions with microsecond precision, matching table columns. DataFusion's use nanoseconds,
//! which overflow in 2262, so one row dated 9999-12-31 would fail a query. [`WholeSeconds`] ensures
//! that an integer cast to a timestamp is still read as seconds.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::{max, min};
use arrow::datatypes::TimestampMicrosecondType;
use arrow_array::{ArrayRef, PrimitiveArray};
use arrow_schema::{DataType, Field, FieldRef, TimeUnit};
use chrono::{DateTime, Datelike as _, Days, NaiveDate, NaiveTime};
use datafusion::common::{exec_datafusion_err, plan_err, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::functions::datetime;
use datafusion::logical_expr::simplify::{ExprSimplifyResult, SimplifyContext};
use datafusion::logical_expr::sort_properties::{ExprProperties, SortProperties};
use datafusion::logical_expr::{
    cast, ColumnarValue, Expr, ExprSchemable as _, ReturnFieldArgs, ScalarFunctionArgs, ScalarUDF,
    ScalarUDFImpl, Signature, Volatility,
};

use crate::rewrite::precedence::WHOLE_SECONDS;

const MICROS: DataType = DataType::Timestamp(TimeUnit::Microsecond, None);
/// The largest microsecond value that fits in nanoseconds, less a year of margin for truncation.
const NANOS_FIT: i64 = i64::MAX / 1_000 - 366 * 86_400_000_000;

/// Returns the time functions, some of which replace DataFusion's.
pub fn functions() -> impl Iterator<Item = ScalarUDF> {
    let trunc = DateTrunc {
        inner: datetime::date_trunc(),
        signature: Signature::user_defined(Volatility::Immutable),
    };
    let now = Now {
        signature: Signature::nullary(Volatility::Stable),
        aliases: ["current_timestamp".to_owned()],
    };
    let seconds = WholeSeconds(Signature::any(1, Volatility::Immutable));
    // Series and replacements are included so that they are registered before memory limits wrap them.
    [trunc.into(), now.into(), seconds.into()]
        .into_iter()
        .chain(crate::functions::series::lists())
        .chain(crate::functions::replace::functions())
}

/// `now()`, which returns the start time of the query.
#[derive(Debug, PartialEq, Eq, Hash)]
struct Now {
    signature: Signature,
    aliases: [String; 1],
}

fn utc() -> DataType {
    DataType::Timestamp(TimeUnit::Microsecond, Some("UTC".into()))
}

impl ScalarUDFImpl for Now {
    fn name(&self) -> &'static str {
        "now"
    }

    fn aliases(&self) -> &[String] {
        &self.aliases
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn return_type(&self, _: &[DataType]) -> DfResult<DataType> {
        Ok(utc())
    }

    fn return_field_from_args(&self, _: ReturnFieldArgs<'_>) -> DfResult<FieldRef> {
        Ok(Arc::new(Field::new("now", utc(), false)))
    }

    fn invoke_with_args(&self, _: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        Err(exec_datafusion_err!("now() was not evaluated during planning"))
    }

    fn simplify(&self, args: Vec<Expr>, info: &SimplifyContext) -> DfResult<ExprSimplifyResult> {
        let Some(now) = info.query_execution_start_time() else {
            return Ok(ExprSimplifyResult::Original(args));
        };
        let value =
            ScalarValue::TimestampMicrosecond(Some(now.timestamp_micros()), Some("UTC".into()));
        Ok(ExprSimplifyResult::Simplified(Expr::Literal(value, None)))
    }
}

/// Wraps the operand of a cast to `TIMESTAMP`. Interprets an integer as seconds and passes other
/// types through.
#[derive(Debug, PartialEq, Eq, Hash)]
struct WholeSeconds(Signature);

fn in_seconds(own: &DataType) -> DataType {
    match own {
        DataType::Int64 => DataType::Timestamp(TimeUnit::Second, None),
        other => other.clone(),
    }
}

impl ScalarUDFImpl for WholeSeconds {
    fn name(&self) -> &'static str {
        WHOLE_SECONDS
    }

    /// Omits this function from generated column names.
    fn schema_name(&self, args: &[Expr]) -> DfResult<String> {
        Ok(args.iter().map(|a| a.schema_name().to_string()).collect())
    }

    fn signature(&self) -> &Signature {
        &self.0
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        Ok(types.first().map_or(DataType::Null, in_seconds))
    }

    fn simplify(
        &self,
        mut args: Vec<Expr>,
        info: &SimplifyContext,
    ) -> DfResult<ExprSimplifyResult> {
        let Some(value) = args.pop() else { return Ok(ExprSimplifyResult::Original(args)) };
        let own = value.get_type(info.schema())?;
        let wanted = in_seconds(&own);
        Ok(ExprSimplifyResult::Simplified(if own == wanted { value } else { cast(value, wanted) }))
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let [value] = args.args.as_slice() else {
            return plan_err!("{WHOLE_SECONDS} requires one argument");
        };
        value.cast_to(&in_seconds(&value.data_type()), None)
    }
}

/// `date_trunc(unit, time)`. Delegates to DataFusion within the nanosecond range.
#[derive(Debug, PartialEq, Eq, Hash)]
struct DateTrunc {
    inner: Arc<ScalarUDF>,
    signature: Signature,
}

impl ScalarUDFImpl for DateTrunc {
    fn name(&self) -> &'static str {
        "date_trunc"
    }

    fn aliases(&self) -> &[String] {
        self.inner.aliases()
    }

    fn signature(&self) -> &Signature {
        &self.signature
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        Ok(types.get(1).cloned().unwrap_or(MICROS))
    }

    fn return_field_from_args(&self, args: ReturnFieldArgs<'_>) -> DfResult<FieldRef> {
        self.inner.return_field_from_args(args)
    }

    fn coerce_types(&self, types: &[DataType]) -> DfResult<Vec<DataType>> {
        let [part, time] = types else {
            return plan_err!("date_trunc requires a unit, such as 'month', and a timestamp");
        };
        let time = match time {
            DataType::Timestamp(..) | DataType::Time32(_) | DataType::Time64(_) => time.clone(),
            DataType::Date32 | DataType::Date64 | DataType::Null => MICROS,
            text if is_text(text) => MICROS,
            other => {
                return plan_err!("date_trunc requires a timestamp, date or time, but got {other}")
            }
        };
        match part {
            DataType::Null => Ok(vec![DataType::Utf8, time]),
            text if is_text(text) => Ok(vec![text.clone(), time]),
            other => {
                plan_err!("the date_trunc unit must be a string such as 'month', but got {other}")
            }
        }
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let beyond = match args.args.as_slice() {
            [ColumnarValue::Scalar(part), time] => beyond_nanos(part, time)?,
            _ => None,
        };
        match (beyond, &args.args[..]) {
            (Some(cut), [_, ColumnarValue::Scalar(_)]) => {
                Ok(ColumnarValue::Scalar(ScalarValue::try_from_array(&cut, 0)?))
            }
            (Some(cut), _) => Ok(ColumnarValue::Array(cut)),
            (None, _) => self.inner.invoke_with_args(args),
        }
    }

    fn output_ordering(&self, inputs: &[ExprProperties]) -> DfResult<SortProperties> {
        self.inner.output_ordering(inputs)
    }
}

pub(crate) fn is_text(t: &DataType) -> bool {
    matches!(t, DataType::Utf8 | DataType::LargeUtf8 | DataType::Utf8View)
}

/// Truncates the timestamps if any is outside the nanosecond range. Returns `None` to delegate to
/// DataFusion.
fn beyond_nanos(part: &ScalarValue, time: &ColumnarValue) -> DfResult<Option<ArrayRef>> {
    let zone = match time.data_type() {
        DataType::Timestamp(TimeUnit::Microsecond, zone)
            if zone.as_deref().is_none_or(|z| matches!(z, "UTC" | "+00:00")) =>
        {
            zone
        }
        _ => return Ok(None),
    };
    let Some(part) = part.try_as_str().flatten().map(str::to_ascii_lowercase) else {
        return Ok(None);
    };
    let times = time.to_array(1)?;
    let times: &PrimitiveArray<TimestampMicrosecondType> = times.as_primitive();
    let fits = |t: Option<i64>| t.is_none_or(|t| (-NANOS_FIT..=NANOS_FIT).contains(&t));
    if fits(min(times)) && fits(max(times)) {
        return Ok(None);
    }
    let cut = |t: i64| {
        cut(&part, t).ok_or_else(|| {
            exec_datafusion_err!(
                "cannot truncate timestamp ({t} microseconds since 1970) to unit {part}"
            )
        })
    };
    let cut: PrimitiveArray<TimestampMicrosecondType> = times.try_unary(cut)?;
    Ok(Some(Arc::new(cut.with_timezone_opt(zone))))
}

/// Truncates a timestamp to a unit.
fn cut(part: &str, micros: i64) -> Option<i64> {
    let clock = match part {
        "microsecond" => Some(1),
        "millisecond" => Some(1_000),
        "second" => Some(1_000_000),
        "minute" => Some(60_000_000),
        "hour" => Some(3_600_000_000),
        "day" => Some(86_400_000_000),
        _ => None,
    };
    if let Some(length) = clock {
        return micros.checked_sub(micros.rem_euclid(length));
    }
    let day = DateTime::from_timestamp_micros(micros)?.date_naive();
    let day = match part {
        "week" => day.checked_sub_days(Days::new(day.weekday().num_days_from_monday().into()))?,
        "month" => day.with_day(1)?,
        "quarter" => NaiveDate::from_ymd_opt(day.year(), day.month0() / 3 * 3 + 1, 1)?,
        "year" => NaiveDate::from_ymd_opt(day.year(), 1, 1)?,
        _ => return None,
    };
    Some(day.and_time(NaiveTime::MIN).and_utc().timestamp_micros())
}
