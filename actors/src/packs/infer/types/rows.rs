//! Examines Arrow columns without converting their rows to JSON. The schema declares the types, so
//! only the number of values and a few extreme ones can affect a table.

use std::collections::HashSet;

use arrow::compute::kernels::length::length;
use arrow::compute::{cast, max, min};
use arrow::json::writer::{EncoderOptions, NullableEncoder, make_encoder};
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Date32Type, Decimal128Type, Float64Type, Int64Type, UInt64Type};
use arrow_array::{Array as _, ArrayRef, ArrowPrimitiveType, Int64Array, LargeStringArray};
use arrow_buffer::BooleanBuffer;
use arrow_schema::{ArrowError, DataType, FieldRef, Schema, TimeUnit};
use lakewright_connector::METADATA_MEMBER;
use lakewright_storage::pack::{Entity, FieldDef, FieldSource, FieldType};

use super::COLUMNS;
use super::column::{Column, Origin};
use super::kind::{DIGITS, Kind};
use super::matching::field_of;
use crate::packs::infer::Table;

/// Returns whether [`Inference::take_rows`](crate::packs::infer::Inference::take_rows) supports a
/// schema. Parquet stores these types without changing their text.
pub fn is_flat(schema: &Schema) -> bool {
    let mut names: HashSet<&str> = HashSet::from([METADATA_MEMBER]);
    (1..=COLUMNS).contains(&schema.fields().len())
        && schema.fields().iter().all(|f| is_scalar(f.data_type()) && names.insert(f.name()))
}

fn is_scalar(kind: &DataType) -> bool {
    use DataType::{Boolean, Date32, Decimal128, Float32, Float64, Null, Timestamp};
    match kind {
        Null | Boolean | Float32 | Float64 | Date32 | Timestamp(..) => true,
        Decimal128(precision @ 1..=DIGITS, scale @ 0..) => scale.unsigned_abs() <= *precision,
        other => other.is_integer() || is_text(other),
    }
}

fn is_text(kind: &DataType) -> bool {
    let values = if let DataType::Dictionary(_, values) = kind { values.as_ref() } else { kind };
    matches!(values, DataType::Utf8 | DataType::LargeUtf8 | DataType::Utf8View)
}

/// Returns the length of each value in bytes, or `None` unless the column is text.
///
/// # Errors
/// Fails if the column is invalid.
pub fn text_lengths(column: &ArrayRef) -> Result<Option<Int64Array>, ArrowError> {
    is_text(column.data_type()).then(|| integers(&length(column)?)).transpose()
}

fn integers(column: &ArrayRef) -> Result<Int64Array, ArrowError> {
    Ok(cast(column, &DataType::Int64)?.as_primitive::<Int64Type>().clone())
}

/// Marks the rows that have a value. An empty text is none.
fn present(column: &ArrayRef) -> Result<BooleanBuffer, ArrowError> {
    let rows = column.len();
    let usable = if let Some(lengths) = text_lengths(column)? {
        BooleanBuffer::collect_bool(rows, |row| lengths.value(row) > 0)
    } else {
        BooleanBuffer::new_set(rows)
    };
    Ok(match column.logical_nulls() {
        Some(nulls) => &usable & nulls.inner(),
        None => usable,
    })
}

/// Returns the rows with the smallest and the largest value, and one that has nanoseconds or is not
/// finite.
fn extremes(column: &ArrayRef) -> Result<Vec<usize>, ArrowError> {
    fn bounds<T: ArrowPrimitiveType>(column: &ArrayRef) -> Vec<usize> {
        let values = column.as_primitive::<T>();
        let row_of = |bound: T::Native| values.iter().position(|value| value == Some(bound));
        min(values).into_iter().chain(max(values)).filter_map(row_of).collect()
    }
    let mut rows = match column.data_type() {
        DataType::UInt64 => bounds::<UInt64Type>(column),
        DataType::Date32 => bounds::<Date32Type>(column),
        DataType::Decimal128(..) => bounds::<Decimal128Type>(column),
        kind if kind.is_integer() || kind.is_temporal() => {
            bounds::<Int64Type>(&cast(column, &DataType::Int64)?)
        }
        kind if kind.is_floating() => {
            let numbers = cast(column, &DataType::Float64)?;
            let is_special = |number: Option<f64>| number.is_some_and(|n| !n.is_finite());
            Vec::from_iter(numbers.as_primitive::<Float64Type>().iter().position(is_special))
        }
        _ => Vec::new(),
    };
    if let DataType::Timestamp(TimeUnit::Nanosecond, _) = column.data_type() {
        rows.extend(integers(column)?.iter().position(|at| at.is_some_and(|at| at % 1_000 != 0)));
    }
    Ok(rows)
}

/// Yields the values of a column as they appear in JSON records.
pub struct Values<'a> {
    column: &'a ArrayRef,
    present: BooleanBuffer,
    texts: Option<LargeStringArray>,
    encoder: NullableEncoder<'a>,
    encoded: Vec<u8>,
}

impl<'a> Values<'a> {
    pub fn new(
        field: &'a FieldRef,
        column: &'a ArrayRef,
        options: &'a EncoderOptions,
    ) -> Result<Self, ArrowError> {
        let encoder = make_encoder(field, column.as_ref(), options)?;
        Ok(Self { column, present: present(column)?, texts: None, encoder, encoded: Vec::new() })
    }

    /// Returns the text of a row's value, if it has one.
    pub fn text(&mut self, row: usize) -> Result<Option<&str>, ArrowError> {
        if !self.present.value(row) {
            return Ok(None);
        }
        if self.texts.is_none() && is_text(self.column.data_type()) {
            self.texts = Some(cast(self.column, &DataType::LargeUtf8)?.as_string::<i64>().clone());
        }
        if let Some(texts) = &self.texts {
            return Ok(Some(texts.value(row)));
        }
        self.encoded.clear();
        self.encoder.encode(row, &mut self.encoded);
        Ok(std::str::from_utf8(&self.encoded).ok().map(|text| text.trim_matches('"')))
    }

    /// Adds what the values reveal to a column's observations.
    pub fn summarize(&mut self, into: &mut Column) -> Result<(), ArrowError> {
        let values = into.values + self.present.count_set_bits() as u64;
        let kind = self.column.data_type();
        let is_quoted = is_text(kind) || kind.is_temporal();
        let origin = if is_quoted { Origin::String } else { Origin::Literal };
        let example = self.present.set_indices().next().filter(|_| into.example.is_empty());
        for row in example.into_iter().chain(extremes(self.column)?) {
            if let Some(text) = self.text(row)? {
                into.take(origin, text);
            }
        }
        into.values = values;
        Ok(())
    }
}

/// The values that can affect the column types of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Relevant {
    /// None: the declared types decide.
    None,
    /// The smallest and largest values of each column.
    Extremes,
    /// Every value.
    All,
}

impl Table {
    /// Returns which values can affect the types, or those of the `stored` table.
    pub fn relevant_values(&self, stored: Option<&Entity>) -> Relevant {
        if self.fields.iter().any(|f| f.column.has_undeclared || f.column.declared.len() > 1) {
            return Relevant::All;
        }
        let Some(entity) = stored else { return Relevant::None };
        let of = |def: &FieldDef| {
            let field = field_of(def, self, entity)?;
            let has_format = matches!(&def.source, FieldSource::Path(_, t) if t.format.is_some());
            Some(match (def.kind, field.kind) {
                (FieldType::Text | FieldType::Json, _)
                | (FieldType::Int, Kind::Int)
                | (FieldType::Float, Kind::Float)
                | (FieldType::Bool, Kind::Bool) => Relevant::None,
                _ if has_format => Relevant::All,
                (FieldType::Int | FieldType::Decimal { .. }, Kind::Int | Kind::Decimal(..))
                | (
                    FieldType::Date | FieldType::Timestamp | FieldType::LocalTimestamp,
                    Kind::Date | Kind::Timestamp | Kind::LocalTimestamp,
                ) => Relevant::Extremes,
                _ => Relevant::All,
            })
        };
        entity.fields().iter().filter_map(of).max().unwrap_or(Relevant::None)
    }
}

#[cfg(test)]
mod tests;
