//! Collects column statistics while a file is written.

use arrow::compute::{max, min};
use arrow_array::cast::AsArray as _;
use arrow_array::types::{
    Date32Type, Decimal128Type, Float64Type, Int32Type, Int64Type, TimestampMicrosecondType,
};
use arrow_array::{Array as _, ArrayRef, ArrowPrimitiveType, RecordBatch};
use arrow_buffer::ToByteSlice as _;
use arrow_schema::{DataType, FieldRef, Schema, TimeUnit};
use xxhash_rust::xxh3::xxh3_64;

use crate::table::statistics::{ColumnSummary, Unit};

/// Smaller files get no statistics, which would dominate the catalog under frequent commits.
const MIN_ROWS: u64 = 1_024;
/// Maximum columns with statistics in one file.
const MAX_COLUMNS: usize = 32;
/// The sample size at which the sampling rate halves.
const MAX_SAMPLE: u64 = 8_192;
/// Initially, one row in this many is sampled.
const FIRST_STEP: u64 = 16;

/// The statistics of the rows written so far.
#[derive(Default)]
pub(super) struct Summaries {
    columns: Vec<Collector>,
    rows: u64,
}

struct Collector {
    index: usize,
    field: FieldRef,
    nulls: u64,
    bounds: Option<(i128, i128)>,
    /// The draw and value hash of each sampled row.
    sample: Vec<(u32, u32)>,
    /// The number and total size of all values that were ever sampled.
    sizes: (usize, usize),
}

impl Summaries {
    /// Starts collecting statistics for the first user columns.
    pub fn of(schema: &Schema) -> Self {
        let fields = schema.fields().iter().cloned().enumerate();
        let columns = fields
            .filter(|(_, f)| !f.name().starts_with('_') && !f.data_type().is_nested())
            .take(MAX_COLUMNS)
            .map(|(index, field)| Collector {
                index,
                field,
                nulls: 0,
                bounds: None,
                sample: Vec::new(),
                sizes: (0, 0),
            });
        Self { columns: columns.collect(), rows: 0 }
    }

    /// Adds the next rows of the file.
    pub fn add(&mut self, batch: &RecordBatch) {
        if self.columns.is_empty() {
            return;
        }
        let first = self.rows;
        self.rows += batch.num_rows() as u64;
        let step = (self.rows / MAX_SAMPLE).next_power_of_two().max(FIRST_STEP);
        let is_sampled = |draw: u32| u64::from(draw) & (step - 1) == 0;
        // A fixed stride would miss the repeated values of a sorted column.
        let draws = (first..self.rows).map(|row| xxh3_64(&row.to_le_bytes()) as u32);
        let rows: Vec<_> = draws.enumerate().filter(|(_, draw)| is_sampled(*draw)).collect();
        for column in &mut self.columns {
            column.sample.retain(|(draw, _)| is_sampled(*draw));
            if let Some(values) = batch.columns().get(column.index) {
                column.add(values, &rows);
            }
        }
    }

    /// Returns the statistics of a file with `rows` rows, or none if some rows were not added.
    pub fn finish(self, rows: u64) -> Vec<ColumnSummary> {
        if rows != self.rows || rows < MIN_ROWS {
            return Vec::new();
        }
        self.columns.into_iter().filter_map(|column| column.finish(rows)).collect()
    }
}

impl Collector {
    fn add(&mut self, values: &ArrayRef, rows: &[(usize, u32)]) {
        self.nulls += values.null_count() as u64;
        match values.data_type() {
            DataType::Int32 => self.add_bounded::<Int32Type>(values, rows),
            DataType::Int64 => self.add_bounded::<Int64Type>(values, rows),
            DataType::Date32 => self.add_bounded::<Date32Type>(values, rows),
            DataType::Decimal128(..) => self.add_bounded::<Decimal128Type>(values, rows),
            DataType::Timestamp(TimeUnit::Microsecond, _) => {
                self.add_bounded::<TimestampMicrosecondType>(values, rows);
            }
            DataType::Float64 => {
                let numbers = values.as_primitive::<Float64Type>().values();
                self.add_sample(values, rows, |row| numbers[row].to_byte_slice());
            }
            DataType::Utf8 => {
                let texts = values.as_string::<i32>();
                self.add_sample(values, rows, |row| texts.value(row).as_bytes());
            }
            DataType::Utf8View => {
                let texts = values.as_string_view();
                self.add_sample(values, rows, |row| texts.value(row).as_bytes());
            }
            _ => {}
        }
    }

    fn add_bounded<T>(&mut self, values: &ArrayRef, rows: &[(usize, u32)])
    where
        T: ArrowPrimitiveType<Native: Into<i128>>,
    {
        let numbers = values.as_primitive::<T>();
        if let Some((low, high)) = min(numbers).zip(max(numbers)) {
            let low: i128 = low.into();
            let high: i128 = high.into();
            self.bounds = Some(self.bounds.map_or((low, high), |(l, h)| (l.min(low), h.max(high))));
        }
        self.add_sample(values, rows, |row| numbers.values()[row].to_byte_slice());
    }

    fn add_sample<'a>(
        &mut self,
        values: &ArrayRef,
        rows: &[(usize, u32)],
        bytes: impl Fn(usize) -> &'a [u8],
    ) {
        for (row, draw) in rows.iter().filter(|(row, _)| values.is_valid(*row)) {
            let value = bytes(*row);
            self.sizes = (self.sizes.0 + 1, self.sizes.1 + value.len());
            self.sample.push((*draw, xxh3_64(value) as u32));
        }
    }

    fn finish(self, rows: u64) -> Option<ColumnSummary> {
        let width = self.sizes.1.checked_div(self.sizes.0)? as u32;
        let hashes = self.sample.iter().map(|(_, hash)| *hash).collect();
        let bounds = Unit::of(self.field.data_type()).zip(self.bounds.and_then(rounded));
        Some(ColumnSummary {
            column: self.field.name().clone(),
            distinct: distinct(hashes, rows - self.nulls),
            nulls: self.nulls,
            width,
            bounds: bounds.map(|(unit, (low, high))| (unit, low, high)),
        })
    }
}

/// Rounds bounds outward by under 0.1% of their range, so that the catalog and its backups do not
/// record one person's identifier. Bounds of a range under 4,096 stay exact.
fn rounded((low, high): (i128, i128)) -> Option<(i64, i64)> {
    let low = i64::try_from(low).ok()?;
    let high = i64::try_from(high).ok()?;
    let mask = (high.abs_diff(low) / 2_048).next_power_of_two() as i64 - 1;
    Some((low & !mask, high | mask))
}

/// Estimates the distinct count of `values` values from a sample, by Haas and Stokes's method.
fn distinct(mut sample: Vec<u32>, values: u64) -> u64 {
    sample.sort_unstable();
    let runs = || sample.chunk_by(|a, b| a == b);
    let size = sample.len() as f64;
    let seen = runs().count() as f64;
    let once = runs().filter(|run| run.len() == 1).count() as f64;
    ((size * seen / (size - once + once * size / values as f64)).round() as u64).max(1)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::sync::Arc;

    use arrow_array::Int64Array;

    use super::*;

    #[test]
    fn estimates_distinct_counts_and_bounds_every_value() {
        let column = |f: fn(i64) -> i64| -> ArrayRef {
            Arc::new(Int64Array::from_iter_values((0..400_000).map(f)))
        };
        let batch = RecordBatch::try_from_iter([
            ("unique", column(|i| i - 777)),
            ("sorted", column(|i| i / 4)),
            ("few", column(|i| i % 7)),
        ])
        .unwrap();
        let mut summaries = Summaries::of(&batch.schema());
        (0..40).for_each(|i| summaries.add(&batch.slice(i * 10_000, 10_000)));
        let columns = summaries.finish(400_000);
        for (i, expected) in [400_000, 100_000, 7].into_iter().enumerate() {
            assert!(columns[i].distinct.abs_diff(expected) <= expected / 5, "{columns:?}");
        }
        assert_eq!(columns[0].bounds_as(&DataType::Int64), Some((-1_024, 399_359)));
        assert_eq!(columns[2].bounds_as(&DataType::Int64), Some((0, 6)));
        assert_eq!(columns[2].bounds_as(&DataType::Decimal128(20, 2)), None);
    }
}
