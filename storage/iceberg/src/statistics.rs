//! Derives a manifest entry from the statistics in a Parquet footer.
//!
//! Text and binary columns get no bounds, which would copy personal data into metadata. Neither do
//! floating-point columns, whose Parquet statistics ignore NaN.

use std::collections::HashMap;

use iceberg::spec::{DataFileBuilder, Datum, PrimitiveType, Schema};
use parquet::file::metadata::RowGroupMetaData;
use parquet::file::statistics::Statistics;

use crate::days::PARTITION_DAY;

/// Returns an entry with the counts and bounds of the top-level columns.
pub(crate) fn entry(groups: &[RowGroupMetaData], schema: &Schema) -> DataFileBuilder {
    let rows: u64 = groups.iter().map(|group| group.num_rows().unsigned_abs()).sum();
    let mut values = HashMap::new();
    let mut nulls = HashMap::new();
    let mut lower = HashMap::new();
    let mut upper = HashMap::new();
    for (index, chunk) in groups.iter().take(1).flat_map(RowGroupMetaData::columns).enumerate() {
        let [name] = chunk.column_path().parts() else { continue };
        let Some(column) = schema.as_struct().field_by_name(name) else { continue };
        // The file's column of this name has the day on which it was written.
        if column.id == PARTITION_DAY {
            continue;
        }
        let Some(kind) = column.field_type.as_primitive_type() else { continue };
        let counts = groups.iter().map(|group| group.column(index).statistics()?.null_count_opt());
        if let Some(count) = counts.sum::<Option<u64>>() {
            values.insert(column.id, rows);
            nulls.insert(column.id, count);
        }
        let extremes = range(groups, index);
        if let Some((min, max)) = extremes.and_then(|(a, b)| datum(a, kind).zip(datum(b, kind))) {
            lower.insert(column.id, min);
            upper.insert(column.id, max);
        }
    }
    let mut entry = DataFileBuilder::default();
    entry.record_count(rows).value_counts(values).null_value_counts(nulls);
    entry.lower_bounds(lower).upper_bounds(upper);
    entry
}

/// Returns the range of a column of integers, if every row group records it.
fn range(groups: &[RowGroupMetaData], column: usize) -> Option<(i128, i128)> {
    let mut all: Option<(i128, i128)> = None;
    for group in groups {
        let statistics = group.column(column).statistics()?;
        if statistics.null_count_opt() == Some(group.num_rows().unsigned_abs()) {
            continue;
        }
        let (min, max) = match statistics {
            Statistics::Int32(s) => (i128::from(*s.min_opt()?), i128::from(*s.max_opt()?)),
            Statistics::Int64(s) => (i128::from(*s.min_opt()?), i128::from(*s.max_opt()?)),
            Statistics::FixedLenByteArray(_) => {
                (unscaled(statistics.min_bytes_opt()?)?, unscaled(statistics.max_bytes_opt()?)?)
            }
            _ => return None,
        };
        all = Some(all.map_or((min, max), |(a, b)| (a.min(min), b.max(max))));
    }
    all
}

/// Decodes a big-endian integer in two's complement.
fn unscaled(bytes: &[u8]) -> Option<i128> {
    let mut all = [if *bytes.first()? >= 0x80 { 0xff } else { 0 }; 16];
    all[16_usize.checked_sub(bytes.len())?..].copy_from_slice(bytes);
    Some(i128::from_be_bytes(all))
}

fn datum(value: i128, kind: &PrimitiveType) -> Option<Datum> {
    match kind {
        PrimitiveType::Int => i32::try_from(value).ok().map(Datum::int),
        PrimitiveType::Long => i64::try_from(value).ok().map(Datum::long),
        PrimitiveType::Date => value.try_into().ok().map(Datum::date),
        PrimitiveType::Timestamp => value.try_into().ok().map(Datum::timestamp_micros),
        PrimitiveType::Timestamptz => value.try_into().ok().map(Datum::timestamptz_micros),
        PrimitiveType::Decimal { .. } => {
            Datum::try_from_bytes(&value.to_be_bytes(), kind.clone()).ok()
        }
        _ => None,
    }
}
