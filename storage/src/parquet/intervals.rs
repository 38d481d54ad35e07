//! Stores intervals as text, because Parquet's own type has neither signs nor microseconds.
//!
//! Readers cast the text to the table's type, as they do for a widened column. Iceberg has no
//! intervals, so it publishes these files without a copy.

use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::{Array as _, ArrayRef, RecordBatch};
use arrow_schema::{ArrowError, DataType, FieldRef, IntervalUnit, Schema, SchemaRef};

/// Returns the type in a file, if it differs.
fn stored_type(of: &DataType) -> Option<DataType> {
    match of {
        DataType::Interval(IntervalUnit::MonthDayNano) => Some(DataType::Utf8),
        DataType::List(item) => stored_field(item).map(DataType::List),
        _ => None,
    }
}

fn stored_field(field: &FieldRef) -> Option<FieldRef> {
    stored_type(field.data_type()).map(|of| Arc::new(field.as_ref().clone().with_data_type(of)))
}

pub(super) fn schema(table: &Schema) -> SchemaRef {
    let fields = table.fields().iter().map(|f| stored_field(f).unwrap_or_else(|| Arc::clone(f)));
    Arc::new(Schema::new_with_metadata(fields.collect::<Vec<_>>(), table.metadata().clone()))
}

pub(super) fn column(values: &ArrayRef) -> Result<ArrayRef, ArrowError> {
    stored_type(values.data_type()).map_or_else(|| Ok(Arc::clone(values)), |to| cast(values, &to))
}

pub(super) fn batch(rows: RecordBatch) -> Result<RecordBatch, ArrowError> {
    if rows.columns().iter().all(|values| stored_type(values.data_type()).is_none()) {
        return Ok(rows);
    }
    let columns = rows.columns().iter().map(column).collect::<Result<_, _>>()?;
    RecordBatch::try_new(schema(rows.schema_ref()), columns)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use arrow_array::{IntervalMonthDayNanoArray, StringArray};
    use arrow_buffer::IntervalMonthDayNano;

    use super::*;
    use crate::table::adapt::convert;

    /// Arrow writes and reads this text, so an upgrade of Arrow must not change it.
    #[test]
    fn the_stored_text_is_exact() {
        for (months, days, nanoseconds, text) in [
            (0, 0, 0, "0 secs"),
            (14, -3, 3_661_000_001_000, "14 mons -3 days 1 hours 1 mins 1.000001000 secs"),
            (i32::MIN, i32::MAX, -1, "-2147483648 mons 2147483647 days -0.000000001 secs"),
            (0, 0, i64::MIN, "-2562047 hours -47 mins -16.854775808 secs"),
        ] {
            let span = IntervalMonthDayNano::new(months, days, nanoseconds);
            let spans: ArrayRef = Arc::new(IntervalMonthDayNanoArray::from(vec![span]));
            let texts: ArrayRef = Arc::new(StringArray::from(vec![text]));
            assert_eq!(&column(&spans).unwrap(), &texts);
            assert_eq!(&cast(&texts, spans.data_type()).unwrap(), &spans);
            assert_eq!(&convert(&texts, spans.data_type()).unwrap(), &spans);
        }
    }
}
