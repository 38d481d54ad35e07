//! The files in which bulk ingestion stages its rows.

use std::fmt::{Display, LowerExp};
use std::io::Write as _;
use std::sync::Arc;

use arrow_array::Array;
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Float32Type, Float64Type};
use arrow_json::writer::{Encoder, EncoderFactory, EncoderOptions, NullableEncoder};
use arrow_schema::{ArrowError, DataType, Field, FieldRef, Schema, SchemaRef};
use lakewright_storage::records::{AllValues, float_word};

/// The metadata key that marks a staged Parquet file.
const MARKER: &str = "lakewright.bulk";

/// Returns the schema of a staged Parquet file.
pub fn staged_schema(fields: Vec<Field>) -> SchemaRef {
    Arc::new(Schema::new_with_metadata(fields, [(MARKER.to_owned(), "1".to_owned())].into()))
}

/// Returns whether a Parquet file is staged. Its records are then JSON with [`WholeFloats`].
pub fn is_staged(schema: &Schema) -> bool {
    schema.metadata().contains_key(MARKER)
}

/// Encodes `1.0` as `1` in JSON. Keys are compared as strings, and pandas converts an integer
/// column to floats if it has a null.
#[derive(Debug)]
pub struct WholeFloats;

impl EncoderFactory for WholeFloats {
    fn make_default_encoder<'a>(
        &self,
        field: &'a FieldRef,
        array: &'a dyn Array,
        options: &'a EncoderOptions,
    ) -> Result<Option<NullableEncoder<'a>>, ArrowError> {
        let encoder: Box<dyn Encoder + 'a> = match array.data_type() {
            DataType::Float64 => Box::new(Floats(array.as_primitive::<Float64Type>().values())),
            DataType::Float32 => Box::new(Floats(array.as_primitive::<Float32Type>().values())),
            _ => return AllValues.make_default_encoder(field, array, options),
        };
        Ok(Some(NullableEncoder::new(encoder, array.nulls().cloned())))
    }
}

struct Floats<'a, N>(&'a [N]);

impl<N: Copy + Display + LowerExp + Into<f64>> Encoder for Floats<'_, N> {
    fn encode(&mut self, row: usize, out: &mut Vec<u8>) {
        let number = self.0[row];
        if let Some(word) = float_word(number.into()) {
            return out.extend_from_slice(word.as_bytes());
        }
        let size = number.into().abs();
        // Writing into memory cannot fail.
        let _ = match size {
            0.0 => write!(out, "0"),
            1e-6..1e20 => write!(out, "{number}"),
            _ => write!(out, "{number:e}"),
        };
    }
}
