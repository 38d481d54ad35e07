//! Time functions with microsecond precision, matching table columns. DataFusion's use nanoseconds,
//! which overflow in 2262, so one row dated 9999-12-31 would fail a query. [`WholeSeconds`] ensures
//! that an integer cast to a timestamp is still read as seconds.

use std::sync::Arc;

use arrow::datatypes::{Int64Type, IntervalMonthDayNano, IntervalMonthDayNanoType};
use arrow_array::{ArrayRef, IntervalMonthDayNanoArray};
use arrow_schema::{DataType, Field, FieldRef, TimeUnit};
use chrono::NaiveDate;
use datafusion::common::{ScalarValue, exec_datafusion_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions::datetime;
use datafusion::logical_expr::simplify::{ExprSimplifyResult, SimplifyContext};
use datafusion::logical_expr::sort_properties::{ExprProperties, SortProperties};
use datafusion::logical_expr::{
    ColumnarValue, Expr, ExprSchemable as _, ReturnFieldArgs, ScalarFunctionArgs, ScalarUDF,
    ScalarUDFImpl, Signature, Volatility, cast,
};
use lakewright_proto::time::DAY_US;

use super::between::units;
use super::clock::{Unit, days, timestamp_out_of_range};
use super::zone::Zone;
use crate::functions::casts::{from_micros, micros};
use crate::functions::spans::INTERVAL;
use crate::rewrite::precedence::WHOLE_SECONDS;
use crate::scalar::{RowValues, is_text, over_columns};

const MICROS: DataType = DataType::Timestamp(TimeUnit::Microsecond, None);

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

fn in_seconds(data_type: &DataType) -> DataType {
    match data_type {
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
        let data_type = value.get_type(info.schema())?;
        let wanted = in_seconds(&data_type);
        Ok(ExprSimplifyResult::Simplified(if data_type == wanted {
            value
        } else {
            cast(value, wanted)
        }))
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let [value] = args.args.as_slice() else {
            return plan_err!("{WHOLE_SECONDS} requires one argument");
        };
        value.cast_to(&in_seconds(&value.data_type()), None)
    }
}

/// `date_trunc(unit, time)`. Delegates to DataFusion for a time of day.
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
        let data_type = args.arg_fields.get(1).map_or(MICROS, |time| time.data_type().clone());
        Ok(Arc::new(Field::new(
            self.name(),
            data_type,
            args.arg_fields.iter().any(|f| f.is_nullable()),
        )))
    }

    fn coerce_types(&self, types: &[DataType]) -> DfResult<Vec<DataType>> {
        let [part, time] = types else {
            return plan_err!("date_trunc requires a unit, such as 'month', and a timestamp");
        };
        let time = match time {
            DataType::Timestamp(..) | DataType::Time32(_) | DataType::Time64(_) => time.clone(),
            DataType::Date32 | DataType::Date64 | DataType::Null => MICROS,
            text if is_text(text) => MICROS,
            DataType::Duration(_) | DataType::Interval(_) => INTERVAL,
            other => {
                return plan_err!("date_trunc requires a timestamp, date or time, but got {other}");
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
        match args.return_field.data_type() {
            DataType::Time32(_) | DataType::Time64(_) => self.inner.invoke_with_args(args),
            _ => over_columns(&args, truncate),
        }
    }

    fn output_ordering(&self, inputs: &[ExprProperties]) -> DfResult<SortProperties> {
        self.inner.output_ordering(inputs)
    }
}

fn truncate(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let names = arrow::compute::cast(&columns[0], &DataType::Utf8)?;
    let unit = units(&names)?;
    let data_type = columns[1].data_type();
    if *data_type == INTERVAL {
        let spans = RowValues::<IntervalMonthDayNanoType>::new(&columns[1]);
        let cut = |(unit, span): (Unit, IntervalMonthDayNano)| match unit {
            Unit::Calendar(months) => {
                Ok(IntervalMonthDayNano::new(span.months / months * months, 0, 0))
            }
            Unit::Clock(DAY_US, _) => Ok(IntervalMonthDayNano { nanoseconds: 0, ..span }),
            Unit::Clock(length, 0) => Ok(IntervalMonthDayNano {
                nanoseconds: span.nanoseconds - span.nanoseconds % (length * 1_000),
                ..span
            }),
            Unit::Clock(..) => plan_err!("an interval cannot be truncated to weeks"),
        };
        let spans = (0..rows).map(|row| unit(row).zip(spans.at(row)).map(cut).transpose());
        return Ok(Arc::new(spans.collect::<DfResult<IntervalMonthDayNanoArray>>()?));
    }
    let zone = Zone::of(data_type)?.unwrap_or(Zone::Fixed(0));
    let times = micros(&columns[1])?;
    let cut = |(unit, time)| start_of(unit, time, zone).ok_or_else(timestamp_out_of_range);
    if let Some(unit) = (names.len() == 1).then(|| unit(0)).flatten() {
        return from_micros(&times.try_unary(|time| cut((unit, time)))?, data_type);
    }
    let times: ArrayRef = Arc::new(times);
    let times = RowValues::<Int64Type>::new(&times);
    let starts = (0..rows).map(|row| unit(row).zip(times.at(row)).map(cut).transpose());
    from_micros(&starts.collect::<DfResult<_>>()?, data_type)
}

/// Returns the start of the unit that contains an instant.
fn start_of(unit: Unit, instant: i64, zone: Zone) -> Option<i64> {
    let local = zone.utc_to_local(instant)?;
    match unit {
        // Within a day, the offset stays the same.
        Unit::Clock(length, _) if length < DAY_US => instant.checked_sub(local.rem_euclid(length)),
        Unit::Clock(length, before) => {
            zone.local_to_utc(unit.number(local)?.checked_mul(length)?.checked_sub(before)?)
        }
        Unit::Calendar(months) => {
            let month = unit.number(local)? as i32 * months + if months < 1_200 { 0 } else { 12 };
            let first =
                NaiveDate::from_ymd_opt(month.div_euclid(12), month.rem_euclid(12) as u32 + 1, 1)?;
            zone.local_to_utc(days(first) * DAY_US)
        }
    }
}

/// Returns the type that holds a coarse timestamp, or an array of them, with PostgreSQL's precision.
pub(crate) fn in_microseconds(data_type: &DataType) -> Option<DataType> {
    let is_time_of_day = matches!(data_type, DataType::Time32(_));
    wider(data_type, Some(TimeUnit::Microsecond)).filter(|_| !is_time_of_day)
}

/// Like [`in_microseconds`], but no finer than a unit. A time of day cannot overflow, so it takes
/// any finer unit.
pub(crate) fn wider(data_type: &DataType, finest: Option<TimeUnit>) -> Option<DataType> {
    if let DataType::List(item) = data_type {
        let wide = item.as_ref().clone().with_data_type(wider(item.data_type(), finest)?);
        return Some(DataType::List(Arc::new(wide)));
    }
    if let DataType::Time32(unit) | DataType::Time64(unit) = data_type {
        return finest.filter(|wanted| unit < wanted).map(|wanted| match wanted {
            TimeUnit::Second | TimeUnit::Millisecond => DataType::Time32(wanted),
            TimeUnit::Microsecond | TimeUnit::Nanosecond => DataType::Time64(wanted),
        });
    }
    let DataType::Timestamp(unit, zone) = data_type else { return None };
    let wanted = finest?.min(TimeUnit::Microsecond);
    (*unit < wanted).then(|| DataType::Timestamp(wanted, zone.clone()))
}
