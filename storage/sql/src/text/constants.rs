//! Writes Arrow values as SQL constants. Text reaches a statement only through [`quote::literal`].

use arrow::compute::{cast_with_options, CastOptions};
use arrow::util::display::array_value_to_string;
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Int64Type, IntervalMonthDayNanoType};
use arrow_array::{Array, ArrayRef};
use arrow_schema::{ArrowError, DataType, IntervalUnit, TimeUnit};
use chrono::DateTime;
use lakewright_proto::quote;

/// Returns the SQL type that holds every value of an Arrow type.
pub(super) fn type_name(of: &DataType) -> Option<String> {
    let name = match of {
        DataType::Boolean => "boolean",
        DataType::UInt64 => "numeric(20, 0)",
        of if of.is_integer() => "bigint",
        DataType::Float16 | DataType::Float32 => "float4",
        DataType::Float64 => "float8",
        DataType::Decimal32(digits, scale)
        | DataType::Decimal64(digits, scale)
        | DataType::Decimal128(digits, scale)
        | DataType::Decimal256(digits, scale) => {
            let digits = i16::from(*digits) - i16::from(*scale).min(0);
            return Some(format!("numeric({digits}, {})", (*scale).max(0)));
        }
        DataType::Utf8 | DataType::LargeUtf8 | DataType::Utf8View => "text",
        DataType::Binary
        | DataType::LargeBinary
        | DataType::BinaryView
        | DataType::FixedSizeBinary(_) => "bytea",
        DataType::Date32 | DataType::Date64 => "date",
        DataType::Time32(_) | DataType::Time64(_) => "time",
        DataType::Timestamp(_, None) => "timestamp",
        DataType::Timestamp(_, Some(_)) => "timestamptz",
        DataType::Duration(_) | DataType::Interval(_) => "interval",
        DataType::Dictionary(_, values) => return type_name(values),
        DataType::List(item) | DataType::LargeList(item) | DataType::FixedSizeList(item, _) => {
            return Some(type_name(item.data_type())? + "[]");
        }
        _ => return None,
    };
    Some(name.to_owned())
}

/// Returns the constant for one value.
pub(super) fn constant(values: &dyn Array, row: usize) -> Result<String, ArrowError> {
    let of = values.data_type();
    if of.is_null() || values.is_null(row) {
        return Ok("NULL".to_owned());
    }
    let shown = || array_value_to_string(values, row);
    let converted = |to: &DataType| {
        let exact = CastOptions { safe: false, ..CastOptions::default() };
        cast_with_options(&values.slice(row, 1), to, &exact)
    };
    let name = type_name(of);
    let text = match (of, name.as_deref()) {
        (DataType::Dictionary(_, inner), _) => return constant(&converted(inner)?, 0),
        (DataType::List(_), _) => return array(&values.as_list::<i32>().value(row)),
        (DataType::LargeList(_), _) => return array(&values.as_list::<i64>().value(row)),
        (DataType::FixedSizeList(..), _) => return array(&values.as_fixed_size_list().value(row)),
        (DataType::Struct(fields), _) => {
            let mut pairs = Vec::new();
            for (field, values) in fields.iter().zip(values.as_struct().columns()) {
                pairs.extend([quote::literal(field.name()), constant(values, row)?]);
            }
            return Ok(format!("named_struct({})", pairs.join(", ")));
        }
        (_, Some("boolean")) => return shown(),
        (_, Some("bigint")) => {
            return shown().map(|n| if n.starts_with('-') { format!("({n})") } else { n });
        }
        (_, Some("text")) => return Ok(quote::literal(&shown()?)),
        (_, Some("bytea")) => return Ok(format!("X'{}'", shown()?)),
        (DataType::Date64, _) => array_value_to_string(&converted(&DataType::Date32)?, 0)?,
        (DataType::Timestamp(unit, zone), _) => {
            let count = converted(&DataType::Int64)?.as_primitive::<Int64Type>().value(0);
            let time = match unit {
                TimeUnit::Second => DateTime::from_timestamp(count, 0),
                TimeUnit::Millisecond => DateTime::from_timestamp_millis(count),
                TimeUnit::Microsecond => DateTime::from_timestamp_micros(count),
                TimeUnit::Nanosecond => Some(DateTime::from_timestamp_nanos(count)),
            };
            let time =
                time.ok_or_else(|| ArrowError::CastError("timestamp out of range".into()))?;
            format!("{}{}", time.naive_utc(), if zone.is_some() { "+00:00" } else { "" })
        }
        (_, Some("interval")) => {
            let all = converted(&DataType::Interval(IntervalUnit::MonthDayNano))?;
            let own = all.as_primitive::<IntervalMonthDayNanoType>().value(0);
            let time = match own.nanoseconds {
                nanos if nanos % 1_000 == 0 => format!("{} microseconds", nanos / 1_000),
                nanos => format!("{nanos} nanoseconds"),
            };
            format!("{} months {} days {time}", own.months, own.days)
        }
        _ => shown()?,
    };
    let name = name.ok_or_else(|| ArrowError::CastError(format!("type {of} is not supported")))?;
    Ok(format!("CAST({} AS {name})", quote::literal(&text)))
}

fn array(items: &ArrayRef) -> Result<String, ArrowError> {
    let all: Result<Vec<_>, _> = (0..items.len()).map(|at| constant(items, at)).collect();
    let list = format!("ARRAY[{}]", all?.join(", "));
    Ok(match type_name(items.data_type()) {
        Some(name) if items.null_count() == items.len() => format!("CAST({list} AS {name}[])"),
        _ => list,
    })
}
