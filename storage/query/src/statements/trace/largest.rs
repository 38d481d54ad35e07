//! Keeps the rows of a stream that have the largest amounts, in bounded memory.

use arrow::compute::{cast, concat_batches, take_record_batch};
use arrow_array::cast::AsArray as _;
use arrow_array::types::Float64Type;
use arrow_array::{RecordBatch, UInt64Array};
use arrow_schema::{ArrowError, DataType};

/// The largest rows so far. Equal rows keep their order.
#[derive(Debug)]
pub struct Largest {
    limit: usize,
    /// The rows, in descending order.
    pub rows: Option<RecordBatch>,
    /// How many of them have an amount other than zero.
    pub nonzero: usize,
    /// The number of rows beyond the limit.
    pub others: usize,
}

impl Largest {
    /// Keeps at most `limit` rows.
    pub fn new(limit: usize) -> Self {
        Self { limit, rows: None, nonzero: 0, others: 0 }
    }

    /// Adds rows, whose size is the sum of the absolute values in the numeric columns `by`.
    pub fn add(&mut self, batch: &RecordBatch, by: &[usize]) -> Result<(), ArrowError> {
        if batch.num_rows() == 0 {
            return Ok(());
        }
        let all = concat_batches(batch.schema_ref(), self.rows.iter().chain([batch]))?;
        let mut sizes: Vec<(u64, f64)> = (0..all.num_rows() as u64).map(|row| (row, 0.0)).collect();
        for at in by {
            let values = cast(all.column(*at), &DataType::Float64)?;
            for ((_, size), value) in sizes.iter_mut().zip(values.as_primitive::<Float64Type>()) {
                *size += value.unwrap_or_default().abs();
            }
        }
        sizes.sort_by(|a, b| b.1.total_cmp(&a.1));
        sizes.truncate(self.limit);
        self.others += all.num_rows() - sizes.len();
        self.nonzero = sizes.partition_point(|(_, size)| *size != 0.0);
        let kept = UInt64Array::from_iter_values(sizes.iter().map(|(row, _)| *row));
        self.rows = Some(match by.is_empty() {
            true => all.slice(0, sizes.len()),
            false => take_record_batch(&all, &kept)?,
        });
        Ok(())
    }
}
