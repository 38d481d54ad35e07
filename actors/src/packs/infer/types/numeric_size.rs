//! Measures the digits of numbers, since values that overflow an exact column would become null.

use std::collections::HashMap;
use std::fmt::{Display, Write as _};

use arrow::compute::cast;
use arrow_array::cast::AsArray as _;
use arrow_array::types::{
    Decimal32Type, Decimal64Type, Decimal128Type, Decimal256Type, DecimalType, Float32Type,
    Float64Type,
};
use arrow_array::{Array as _, ArrayRef, ArrowPrimitiveType, RecordBatch};
use arrow_schema::DataType;
use lakewright_storage::pack::FieldType;
use serde::{Deserialize, Serialize};

use super::kind::{DIGITS, Kind};

/// Digits before and after the decimal point.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Size {
    pub(super) whole: usize,
    pub(super) places: usize,
}

/// The required digits of numeric columns, by name.
#[derive(Default)]
pub struct Sizes(HashMap<String, Size>);

impl Sizes {
    /// Measures a batch.
    ///
    /// # Errors
    /// Fails if a column contains a decimal that exceeds its precision.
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
        if !values.is_numeric() {
            return Ok(());
        }
        let plain = |kind| cast(column, &kind).map_err(|e| format!("cannot be read: {e}"));
        let needs = match values {
            DataType::Float64 => Size::of_floats::<Float64Type>(&plain(DataType::Float64)?),
            _ if values.is_floating() => Size::of_floats::<Float32Type>(&plain(DataType::Float32)?),
            exact => {
                check_precision(&plain(exact.clone())?)?;
                let numbers = plain(DataType::Float64)?;
                let numbers = numbers.as_primitive::<Float64Type>().iter().flatten();
                // Conversion to float may have rounded down.
                let largest = numbers.fold(0.0, |a, b| b.abs().max(a)) * (1.0 + 1e-15);
                let places = match exact {
                    DataType::Decimal128(_, scale) => usize::try_from(*scale).unwrap_or(0),
                    _ => 0,
                };
                Size { places, ..Size::of(largest, &mut String::new()) }
            }
        };
        let size = self.0.entry(name.to_owned()).or_default();
        *size = size.max(needs);
        Ok(())
    }

    /// Returns the digits that a numeric column requires.
    pub(super) fn of(&self, column: &str) -> Option<Size> {
        self.0.get(column).copied()
    }
}

/// Refuses decimals with more digits than their type declares. JSON and Parquet would cut them.
fn check_precision(column: &ArrayRef) -> Result<(), String> {
    fn fits<T: DecimalType>(column: &ArrayRef) -> bool {
        column.as_primitive_opt::<T>().is_none_or(|numbers| {
            let precision = numbers.precision();
            numbers.iter().flatten().all(|n| T::is_valid_decimal_precision(n, precision))
        })
    }
    let is_valid = fits::<Decimal32Type>(column)
        && fits::<Decimal64Type>(column)
        && fits::<Decimal128Type>(column)
        && fits::<Decimal256Type>(column);
    is_valid.then_some(()).ok_or_else(|| {
        format!("has a value that does not fit {}; increase its precision", column.data_type())
    })
}

impl Size {
    /// Measures a number in canonical form. Returns `None` for any other text.
    pub(super) fn of_text(number: &str) -> Option<Self> {
        let unsigned = number.strip_prefix(['-', '+']).unwrap_or(number);
        let (mantissa, exponent) = unsigned.split_once(['e', 'E']).unwrap_or((unsigned, "0"));
        let exponent = isize::from(exponent.parse::<i16>().ok()?);
        let (whole, places) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let is_number = whole.len() + places.len() > 0
            && whole.bytes().chain(places.bytes()).all(|b| b.is_ascii_digit());
        is_number.then(|| Self {
            whole: whole.trim_start_matches('0').len().saturating_add_signed(exponent),
            places: places.len().saturating_add_signed(-exponent),
        })
    }

    /// Returns the size that always fits an exact numeric type.
    pub(super) fn of_type(kind: FieldType) -> Option<Self> {
        match kind {
            FieldType::Int => Some(Self { whole: 18, places: 0 }),
            FieldType::Decimal { precision, scale } => {
                let places = usize::from(scale.unsigned_abs());
                Some(Self { whole: usize::from(precision) - places, places })
            }
            _ => None,
        }
    }

    /// Returns the decimal that holds both this size and every value of `old`, if there is one.
    pub(super) fn widen(self, old: FieldType) -> Option<Kind> {
        let both = self.max(match old {
            FieldType::Int => Self { whole: 19, places: 0 },
            _ => Self::of_type(old)?,
        });
        let digits = u8::try_from(both.digits()).ok().filter(|digits| *digits <= DIGITS)?;
        Some(Kind::Decimal(both.places as u8, digits))
    }

    pub(super) fn digits(self) -> usize {
        self.whole + self.places
    }

    /// Returns the smallest size that covers both.
    pub(super) fn max(self, other: Self) -> Self {
        Self { whole: self.whole.max(other.whole), places: self.places.max(other.places) }
    }

    fn of_floats<T>(column: &ArrayRef) -> Self
    where
        T: ArrowPrimitiveType<Native: Display + Into<f64>>,
    {
        let mut size = Self::default();
        let mut text = String::new();
        for number in column.as_primitive::<T>().iter().flatten() {
            let sent: f64 = number.into();
            // An exact column rejects the other values.
            if sent.is_finite() {
                size = size.max(Self::of(number, &mut text));
            }
        }
        size
    }

    /// Measures the shortest round-trip representation, which the JSON encoder uses.
    fn of(number: impl Display, text: &mut String) -> Self {
        text.clear();
        // Writing to a string cannot fail.
        let _ = write!(text, "{number}");
        Self::of_text(text).unwrap_or_default()
    }
}
