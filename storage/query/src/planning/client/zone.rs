//! Session time zones.
//!
//! The session's zone applies when timestamps are displayed or truncated, and when dates and local
//! timestamps are converted to `timestamptz`. Tables store UTC, and DataFusion interprets each
//! timestamp in the zone of its type.
//!
//! ```text
//! Before: date_trunc('day', at)
//! After:  date_trunc('day', <at, cast to the session's zone>)
//! ```

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::datatypes::TimestampMicrosecondType;
use arrow_array::PrimitiveArray;
use arrow_array::timezone::Tz;
use arrow_schema::{DataType, TimeUnit};
use chrono::{DateTime, TimeZone as _};
use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::{Transformed, TransformedResult as _, TreeNode as _};
use datafusion::common::{DFSchema, exec_datafusion_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr_rewriter::{FunctionRewrite, NamePreserver};
use datafusion::logical_expr::utils::merge_schema;
use datafusion::logical_expr::{
    ColumnarValue, Expr, ExprSchemable as _, LogicalPlan, ScalarFunctionArgs, ScalarUDF,
    ScalarUDFImpl, Signature, Volatility, cast,
};
use datafusion::optimizer::AnalyzerRule;

const UTC: [&str; 5] = ["UTC", "GMT", "Etc/UTC", "Z", "+00:00"];

/// Parses a case-insensitive IANA name, or an offset east of UTC such as `+02:00` or `2`, into
/// Arrow's format. Returns `None` for UTC.
pub fn time_zone(text: &str) -> Result<Option<Arc<str>>, String> {
    let text = text.trim();
    if UTC.iter().any(|utc| utc.eq_ignore_ascii_case(text)) {
        return Ok(None);
    }
    if let Some(minutes) = offset(text) {
        let (sign, minutes) = if minutes < 0 { ('-', -minutes) } else { ('+', minutes) };
        return Ok(
            (minutes != 0).then(|| format!("{sign}{:02}:{:02}", minutes / 60, minutes % 60).into())
        );
    }
    match chrono_tz::TZ_VARIANTS.into_iter().find(|zone| zone.name().eq_ignore_ascii_case(text)) {
        Some(zone) => Ok(Some(zone.name().into())),
        None => Err(format!(
            "unknown time zone {text:?}; use a name such as 'Europe/Berlin' or an offset such as \
             '+02:00'"
        )),
    }
}

/// Parses `+02:00`, `-5` or `5.5` into minutes east of UTC.
fn offset(text: &str) -> Option<i64> {
    if let Some((hours, minutes)) = text.split_once(':') {
        let hours: i64 = hours.parse().ok()?;
        let minutes: i64 = minutes.parse().ok()?;
        let east = hours.abs() * 60 + minutes;
        return (hours.abs() < 16 && (0..60).contains(&minutes))
            .then_some(if text.starts_with('-') { -east } else { east });
    }
    let hours: f64 = text.parse().ok()?;
    (hours.abs() < 16.0).then_some((hours * 60.0).round() as i64)
}

/// Casts every `timestamptz` in a query to the session's zone before type coercion.
#[derive(Debug)]
pub(crate) struct ApplySessionZone;

/// Returns the session's zone, unless it is UTC.
fn non_utc_zone(config: &ConfigOptions) -> Option<&str> {
    config.execution.time_zone.as_deref().filter(|zone| !UTC.contains(zone))
}

impl FunctionRewrite for ApplySessionZone {
    fn name(&self) -> &'static str {
        "in_zone"
    }

    fn rewrite(
        &self,
        mut expr: Expr,
        schema: &DFSchema,
        config: &ConfigOptions,
    ) -> DfResult<Transformed<Expr>> {
        let Some(zone) = non_utc_zone(config) else { return Ok(Transformed::no(expr)) };
        let in_other = |t: &DataType| match t {
            DataType::Timestamp(unit, Some(type_zone)) if type_zone.as_ref() != zone => {
                Some(DataType::Timestamp(*unit, Some(zone.into())))
            }
            _ => None,
        };
        // A string before AT TIME ZONE is a `timestamptz`.
        if let Expr::ScalarFunction(call) = &mut expr
            && let ("timezone", [_, time]) = (call.func.name(), call.args.as_mut_slice())
            && time.get_type(schema)?.is_string()
        {
            *time = cast(
                std::mem::take(time),
                DataType::Timestamp(TimeUnit::Microsecond, Some(zone.into())),
            );
            return Ok(Transformed::yes(expr));
        }
        if let Expr::Cast(inner) = &mut expr {
            let Some(zoned_type) = in_other(inner.field.data_type()) else {
                return Ok(Transformed::no(expr));
            };
            inner.field = Arc::new(inner.field.as_ref().clone().with_data_type(zoned_type));
            return Ok(Transformed::yes(expr));
        }
        if !matches!(
            expr,
            Expr::Column(_)
                | Expr::OuterReferenceColumn(..)
                | Expr::Literal(..)
                | Expr::ScalarFunction(_)
        ) {
            return Ok(Transformed::no(expr));
        }
        Ok(match expr.get_type(schema).ok().as_ref().and_then(in_other) {
            Some(zoned_type) => Transformed::yes(cast(expr, zoned_type)),
            None => Transformed::no(expr),
        })
    }
}

/// Makes a cast from `timestamptz` to `timestamp` return local time instead of UTC. Runs last, so
/// that it also covers the casts that DataFusion adds for comparisons with dates.
#[derive(Debug)]
pub(crate) struct CastToLocalTime(Arc<ScalarUDF>);

impl Default for CastToLocalTime {
    fn default() -> Self {
        Self(Arc::new(LocalTime::default().into()))
    }
}

impl CastToLocalTime {
    fn read(&self, mut expr: Expr, schema: &DFSchema) -> DfResult<Transformed<Expr>> {
        let Expr::Cast(inner) = &mut expr else { return Ok(Transformed::no(expr)) };
        let wanted = inner.field.data_type();
        let source_type = inner.expr.get_type(schema)?;
        match (wanted, source_type) {
            (DataType::Timestamp(_, None), DataType::Timestamp(_, Some(zone))) => {
                let instant = cast(
                    std::mem::take(inner.expr.as_mut()),
                    DataType::Timestamp(TimeUnit::Microsecond, Some(zone)),
                );
                *inner.expr = self.0.call(vec![instant]);
                Ok(Transformed::yes(expr))
            }
            _ => Ok(Transformed::no(expr)),
        }
    }
}

impl AnalyzerRule for CastToLocalTime {
    fn name(&self) -> &'static str {
        "by_the_clock"
    }

    fn analyze(&self, plan: LogicalPlan, config: &ConfigOptions) -> DfResult<LogicalPlan> {
        if non_utc_zone(config).is_none() {
            return Ok(plan);
        }
        let read = plan.transform_up_with_subqueries(|node| {
            let schema = merge_schema(&node.inputs());
            let names = NamePreserver::new(&node);
            node.map_expressions(|expr| {
                let name = names.save(&expr);
                let read = expr.transform_up(|expr| self.read(expr, &schema))?;
                Ok(read.update_data(|expr| name.restore(expr)))
            })
        });
        read.data()
    }
}

/// Converts a timestamp to local time in the zone of its type.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(crate) struct LocalTime(Signature);

impl Default for LocalTime {
    fn default() -> Self {
        Self(Signature::any(1, Volatility::Immutable))
    }
}

impl ScalarUDFImpl for LocalTime {
    fn name(&self) -> &'static str {
        "wall_clock"
    }

    /// Omits this function from generated column names.
    fn schema_name(&self, args: &[Expr]) -> DfResult<String> {
        Ok(args.iter().map(|a| a.schema_name().to_string()).collect())
    }

    fn signature(&self) -> &Signature {
        &self.0
    }

    fn return_type(&self, _: &[DataType]) -> DfResult<DataType> {
        Ok(DataType::Timestamp(TimeUnit::Microsecond, None))
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let [value] = args.args.as_slice() else {
            return plan_err!("wall_clock requires one timestamp");
        };
        let instants = value.to_array(args.number_rows)?;
        let instants = instants.as_primitive::<TimestampMicrosecondType>();
        let zone: Tz = instants.timezone().unwrap_or("UTC").parse()?;
        let shown = |at: i64| {
            let utc = DateTime::from_timestamp_micros(at).ok_or_else(|| {
                exec_datafusion_err!("timestamp out of range: {at} microseconds since 1970")
            })?;
            Ok::<_, datafusion::error::DataFusionError>(
                zone.from_utc_datetime(&utc.naive_utc()).naive_local().and_utc().timestamp_micros(),
            )
        };
        let shown: PrimitiveArray<TimestampMicrosecondType> = instants.try_unary(shown)?;
        Ok(ColumnarValue::Array(Arc::new(shown.with_timezone_opt(None::<&str>))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_zones_accept_names_and_offsets() {
        let zone = |text: &str| time_zone(text).map(|z| z.map(|z| z.to_string()));
        for (text, read) in [
            ("europe/berlin", "Europe/Berlin"),
            ("+02:00", "+02:00"),
            ("-5", "-05:00"),
            ("5.5", "+05:30"),
            ("-00:30", "-00:30"),
        ] {
            assert_eq!(zone(text), Ok(Some(read.to_owned())), "{text}");
        }
        assert_eq!((zone("utc"), zone("0"), zone("Etc/UTC")), (Ok(None), Ok(None), Ok(None)));
        for text in ["Mars/Olympus", "", "+99", "UTC+2", "nan", "+2:77"] {
            assert!(zone(text).is_err(), "{text}");
        }
    }
}
