//! Converts the Arrow rows of a source to the types that Bronze stores, so that each record keeps
//! its JSON. A value that no such type holds is stored as its text.

use std::sync::Arc;

use arrow::compute::{CastOptions, cast_with_options};
use arrow::json::writer::EncoderOptions;
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Decimal128Type, Int64Type, TimestampMicrosecondType};
use arrow_array::{ArrayRef, RecordBatch};
use arrow_schema::{ArrowError, DataType, Field, TimeUnit};

use super::columns::{RecordColumns, Texts, is_stored_type};
use super::{AllValues, json};

impl RecordColumns {
    /// Returns `None` if the rows are not flat. If `float_options` are given, floats are stored as
    /// the text that these write.
    pub fn from_arrow(rows: &RecordBatch, float_options: Option<&EncoderOptions>) -> Option<Self> {
        let mut members = Vec::with_capacity(rows.num_columns());
        for (field, column) in rows.schema_ref().fields().iter().zip(rows.columns()) {
            members.push(member(field.name(), column, float_options)?);
        }
        Self::new(members)
    }
}

fn member(
    name: &str,
    column: &ArrayRef,
    float_options: Option<&EncoderOptions>,
) -> Option<(Field, ArrayRef)> {
    let kind = column.data_type();
    if let DataType::Dictionary(_, values) = kind {
        return member(name, &cast(column, values)?, float_options);
    }
    if kind.is_nested() || matches!(kind, DataType::RunEndEncoded(..)) {
        return None;
    }
    let options = float_options.filter(|_| kind.is_floating());
    if options.is_none()
        && let Some(values) = stored_values(column)
    {
        return Some((Field::new(name, values.data_type().clone(), true), values));
    }
    let texts = json::texts(column, options.unwrap_or(&AllValues::options())).ok()?;
    let form = if kind.is_numeric() { Texts::Numbers } else { Texts::Strings };
    Some((form.field(name), Arc::new(texts)))
}

fn cast(column: &ArrayRef, to: &DataType) -> Option<ArrayRef> {
    cast_with_options(column, to, &CastOptions { safe: false, ..CastOptions::default() }).ok()
}

/// Returns the same values in a stored type, if one holds them all.
fn stored_values(column: &ArrayRef) -> Option<ArrayRef> {
    match column.data_type() {
        DataType::Null | DataType::LargeUtf8 | DataType::Utf8View => cast(column, &DataType::Utf8),
        DataType::Timestamp(unit, zone) => microseconds(column, *unit, zone.as_deref()),
        kind if kind.is_integer() => cast(column, &DataType::Int64),
        kind if !is_stored_type(kind) => None,
        // Parquet would drop the digits beyond the declared precision.
        DataType::Decimal128(precision, _) => {
            let values = column.as_primitive::<Decimal128Type>();
            values.validate_decimal_precision(*precision).is_ok().then(|| Arc::clone(column))
        }
        _ => Some(Arc::clone(column)),
    }
}

fn microseconds(column: &ArrayRef, unit: TimeUnit, zone: Option<&str>) -> Option<ArrayRef> {
    // The JSON of any other zone shows its offset.
    if zone.is_some_and(|zone| !matches!(zone, "UTC" | "+00:00")) {
        return None;
    }
    let convert = |at: i64| match unit {
        TimeUnit::Second => at.checked_mul(1_000_000),
        TimeUnit::Millisecond => at.checked_mul(1_000),
        TimeUnit::Microsecond => Some(at),
        TimeUnit::Nanosecond => (at % 1_000 == 0).then_some(at / 1_000),
    };
    let inexact = || ArrowError::CastError(String::new());
    let numbers = cast(column, &DataType::Int64)?;
    let times = numbers
        .as_primitive::<Int64Type>()
        .try_unary::<_, TimestampMicrosecondType, _>(|at| convert(at).ok_or_else(inexact));
    Some(Arc::new(times.ok()?.with_timezone_opt(zone.map(|_| "UTC"))))
}
