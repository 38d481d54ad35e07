//! Floating-point numbers that clients send. Their table may have an exact column for them, where a
//! number that does not fit would be null: so each one is measured.

use std::collections::HashMap;
use std::fmt::{Display, Write as _};

use arrow::compute::cast;
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Float32Type, Float64Type};
use arrow_array::{ArrayRef, ArrowPrimitiveType, RecordBatch};
use arrow_schema::DataType;

/// Digits before and behind the point.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Size {
    pub(super) whole: usize,
    pub(super) places: usize,
}

/// What the columns of floating-point numbers need, by their names.
#[derive(Default)]
pub struct Floats(HashMap<String, Size>);

impl Floats {
    /// Measures a batch.
    ///
    /// # Errors
    /// Names a column with an infinite number.
    pub fn take(&mut self, batch: &RecordBatch) -> Result<(), String> {
        for (field, column) in batch.schema_ref().fields().iter().zip(batch.columns()) {
            let name = field.name();
            self.column(name, column).map_err(|why| format!("the column {name} {why}"))?;
        }
        Ok(())
    }

    fn column(&mut self, name: &str, column: &ArrayRef) -> Result<(), String> {
        let values = match column.data_type() {
            DataType::Dictionary(_, values) => values,
            plain => plain,
        };
        if !values.is_floating() {
            return Ok(());
        }
        let size = self.0.entry(name.to_owned()).or_default();
        let plain = |kind| cast(column, &kind).map_err(|e| format!("cannot be read: {e}"));
        match values {
            DataType::Float64 => size.take::<Float64Type>(&plain(DataType::Float64)?),
            _ => size.take::<Float32Type>(&plain(DataType::Float32)?),
        }
    }

    /// What a column's numbers need; none: it has no floating-point numbers.
    pub(super) fn size(&self, column: &str) -> Option<Size> {
        self.0.get(column).copied()
    }
}

impl Size {
    /// What holds the numbers of both.
    pub(super) fn and(self, other: Self) -> Self {
        Self { whole: self.whole.max(other.whole), places: self.places.max(other.places) }
    }

    fn take<T>(&mut self, column: &ArrayRef) -> Result<(), String>
    where
        T: ArrowPrimitiveType<Native: Display + Into<f64>>,
    {
        let mut text = String::new();
        for number in column.as_primitive::<T>().iter().flatten() {
            let sent: f64 = number.into();
            if sent.is_infinite() {
                return Err(format!("has {sent}: make it null, or send the column as text"));
            }
            // It stands for no value in pandas, and JSON gets a null for it.
            if !sent.is_nan() {
                *self = self.and(Self::of(number, &mut text));
            }
        }
        Ok(())
    }

    /// Of the shortest text that reads as the number, which is what JSON gets.
    fn of(number: impl Display, text: &mut String) -> Self {
        text.clear();
        // Writing into a text cannot fail.
        let _ = write!(text, "{number}");
        let digits = text.trim_start_matches('-');
        let (whole, places) = digits.split_once('.').unwrap_or((digits, ""));
        Self { whole: whole.trim_start_matches('0').len(), places: places.len() }
    }
}
