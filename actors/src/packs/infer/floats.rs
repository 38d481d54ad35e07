//! Floating-point numbers that clients send. Packs have decimals alone, and a number that its column
//! cannot hold would be null there: so each one is measured, or refused.

use std::collections::HashMap;
use std::fmt::{Display, Write as _};
use std::str::FromStr;
use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Float32Type, Float64Type};
use arrow_array::{ArrayRef, ArrowPrimitiveType, PrimitiveArray, RecordBatch};
use arrow_schema::DataType;

use super::Kind;

/// Digits of a decimal at most.
pub(super) const DIGITS: u8 = 38;
/// Places that numbers are rounded to.
const PLACES: usize = 18;
/// What a column has at least. It leaves room for all of [`PLACES`], which later rows may need.
const LEAST: Size = Size { whole: DIGITS as usize - PLACES, places: 6 };

/// Digits before and behind the point.
#[derive(Clone, Copy)]
struct Size {
    whole: usize,
    places: usize,
}

/// What the columns of floating-point numbers need, by their names.
#[derive(Default)]
pub struct Floats(HashMap<String, Size>);

impl Floats {
    /// Measures a batch, and answers it with its numbers rounded.
    ///
    /// # Errors
    /// Names a number that no decimal holds.
    pub fn take(&mut self, batch: &RecordBatch) -> Result<RecordBatch, String> {
        let mut columns = Vec::with_capacity(batch.num_columns());
        for (field, column) in batch.schema_ref().fields().iter().zip(batch.columns()) {
            let name = field.name();
            let column = self.column(name, column).map_err(|why| {
                format!("the column {name} has {why}: round it, or send the column as text")
            })?;
            columns.push((name, column));
        }
        RecordBatch::try_from_iter(columns).map_err(|e| e.to_string())
    }

    fn column(&mut self, name: &str, column: &ArrayRef) -> Result<ArrayRef, String> {
        let values = match column.data_type() {
            DataType::Dictionary(_, values) => values,
            plain => plain,
        };
        if !values.is_floating() {
            return Ok(Arc::clone(column));
        }
        let size = self.0.entry(name.to_owned()).or_insert(LEAST);
        let plain = |kind| cast(column, &kind).map_err(|e| e.to_string());
        match values {
            DataType::Float64 => size.take::<Float64Type>(&plain(DataType::Float64)?),
            _ => size.take::<Float32Type>(&plain(DataType::Float32)?),
        }
    }

    /// The type that holds a column's numbers; none: it has no floating-point numbers.
    pub(super) fn kind(&self, column: &str) -> Option<Kind> {
        let size = self.0.get(column)?;
        Some(Kind::Decimal(size.places as u8, (size.whole + size.places) as u8))
    }
}

impl Size {
    fn take<T>(&mut self, column: &ArrayRef) -> Result<ArrayRef, String>
    where
        T: ArrowPrimitiveType<Native: Display + FromStr + Into<f64>>,
    {
        let mut text = String::new();
        let numbers = column.as_primitive::<T>().iter();
        let rounded = numbers.map(|number| number.map(|n| self.hold(n, &mut text)).transpose());
        Ok(Arc::new(rounded.collect::<Result<PrimitiveArray<T>, String>>()?))
    }

    /// Grows to hold a number, and answers it as it is kept.
    fn hold<N>(&mut self, mut number: N, text: &mut String) -> Result<N, String>
    where
        N: Copy + Display + FromStr + Into<f64>,
    {
        let sent: f64 = number.into();
        // It stands for no value in pandas, and JSON gets a null for it.
        if sent.is_nan() {
            return Ok(number);
        }
        let mut size = Self::of(number, text);
        if size.places > PLACES {
            text.clear();
            // Writing into a text cannot fail.
            let _ = write!(text, "{number:.PLACES$}");
            let rounded = text.parse().ok().filter(|rounded: &N| (*rounded).into() != 0.0);
            number = rounded.ok_or_else(|| format!("{sent:e}, which is 0 at {PLACES} places"))?;
            size = Self::of(number, text);
        }
        (self.whole, self.places) = (self.whole.max(size.whole), self.places.max(size.places));
        if sent.is_infinite() || self.whole + self.places > usize::from(DIGITS) {
            return Err(format!(
                "{sent:e}, and a decimal of {DIGITS} digits cannot hold all of it"
            ));
        }
        Ok(number)
    }

    /// Of the shortest text that reads as the number, which is what JSON gets.
    fn of(number: impl Display, text: &mut String) -> Self {
        text.clear();
        let _ = write!(text, "{number}");
        let digits = text.trim_start_matches('-');
        let (whole, places) = digits.split_once('.').unwrap_or((digits, ""));
        Self { whole: whole.len(), places: places.len() }
    }
}
