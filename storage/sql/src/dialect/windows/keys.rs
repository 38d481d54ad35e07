//! RANGE frames over all sortable types. DataFusion supports numbers, strings, dates and timestamps.
//!
//! ```text
//! Before: OVER (ORDER BY tags RANGE UNBOUNDED PRECEDING)
//! After:  OVER (ORDER BY tags GROUPS UNBOUNDED PRECEDING)
//! ```

use arrow::compute::kernels::cast_utils::parse_interval_month_day_nano;
use arrow_schema::{DataType, TimeUnit};
use datafusion::common::{DFSchema, ScalarValue, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::WindowFrameBound::{Following, Preceding};
use datafusion::logical_expr::expr::WindowFunctionParams;
use datafusion::logical_expr::{Expr, ExprSchemable as _, WindowFrameUnits, cast, lit};

use crate::functions::spans::LENGTH;

const DAY: i128 = 86_400_000_000;

/// Converts the frame or its sort key to an equivalent that DataFusion supports.
pub(super) fn adapt(params: &mut WindowFunctionParams, schema: &DFSchema) -> DfResult<()> {
    let frame = &mut params.window_frame;
    if frame.units != WindowFrameUnits::Range {
        return Ok(());
    }
    let types = params.order_by.iter().map(|key| key.expr.get_type(schema));
    let types: Vec<DataType> = types.collect::<DfResult<_>>()?;
    let mut offsets = Vec::new();
    for bound in [&mut frame.start_bound, &mut frame.end_bound] {
        if let Preceding(ScalarValue::Utf8(Some(text))) | Following(ScalarValue::Utf8(Some(text))) =
            bound
        {
            offsets.push(text);
        }
    }
    match params.order_by.first_mut() {
        Some(key) if !offsets.is_empty() => {
            key.expr = with_offsets(std::mem::take(&mut key.expr), &types[0], offsets)?;
        }
        // Without offsets, both units mean the same.
        _ if !types.iter().all(is_supported) => frame.units = WindowFrameUnits::Groups,
        _ => {}
    }
    Ok(())
}

fn is_supported(data_type: &DataType) -> bool {
    data_type.is_numeric()
        || data_type.is_string()
        || matches!(data_type, DataType::Boolean | DataType::Date32 | DataType::Timestamp(..))
}

/// Returns a key whose type represents the offsets exactly, and converts them to its unit.
fn with_offsets(key: Expr, key_type: &DataType, offsets: Vec<&mut String>) -> DfResult<Expr> {
    if offsets.iter().any(|offset| micros(offset).is_ok_and(|length| length < 0)) {
        return plan_err!("the offset of a window frame must not be negative");
    }
    let has_hours = offsets.iter().any(|offset| micros(offset).is_ok_and(|n| n % DAY != 0));
    let is_interval = offsets.iter().all(|offset| offset.parse::<f64>().is_err());
    let length = match key_type {
        DataType::Time32(_) | DataType::Time64(_) if is_interval => {
            cast(key, DataType::Time64(TimeUnit::Microsecond))
        }
        DataType::Duration(_) if is_interval => {
            cast(key, DataType::Duration(TimeUnit::Microsecond))
        }
        DataType::Interval(_) if is_interval => LENGTH.call(vec![key]) / lit(1_000),
        DataType::Date32 if is_interval && has_hours => {
            return Ok(cast(key, DataType::Timestamp(TimeUnit::Microsecond, None)));
        }
        DataType::Date32 | DataType::Date64 | DataType::Timestamp(..) if is_interval => {
            return Ok(key);
        }
        DataType::Decimal128(_, scale) => {
            let places = offsets.iter().filter_map(|offset| offset.split_once('.'));
            let scale = places.map(|(_, part)| part.len().min(38) as i8).fold(*scale, i8::max);
            return Ok(cast(key, DataType::Decimal128(38, scale)));
        }
        DataType::Decimal256(_, scale) => {
            return Ok(cast(key, DataType::Decimal256(76, 20.max(*scale))));
        }
        _ if key_type.is_numeric() || key_type.is_null() => return Ok(key),
        _ => {
            return plan_err!(
                "RANGE with the offset {} is not supported for type {key_type}; use a number for a \
                 numeric key and an interval for a date or time",
                offsets[0]
            );
        }
    };
    for offset in offsets {
        *offset = micros(offset)?.to_string();
    }
    Ok(cast(length, DataType::Int64))
}

fn micros(interval: &str) -> DfResult<i128> {
    let span = parse_interval_month_day_nano(interval)?;
    let days = i128::from(span.months) * 30 + i128::from(span.days);
    Ok(days * DAY + i128::from(span.nanoseconds / 1_000))
}
