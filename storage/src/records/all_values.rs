//! Writes the Arrow values that the JSON encoder would turn into null or refuse.

use std::sync::{Arc, LazyLock};

use arrow::json::writer::{Encoder, EncoderFactory, EncoderOptions, NullableEncoder, make_encoder};
use arrow_array::cast::AsArray as _;
use arrow_array::types::{
    Date32Type, Float16Type, Float32Type, Float64Type, TimestampMicrosecondType,
    TimestampMillisecondType, TimestampNanosecondType, TimestampSecondType,
};
use arrow_array::{Array, ArrowPrimitiveType, UnionArray};
use arrow_schema::{ArrowError, DataType, FieldRef, TimeUnit};

static DEFAULT_OPTIONS: LazyLock<EncoderOptions> = LazyLock::new(EncoderOptions::default);

/// Encodes `NaN` and infinities as strings, and a union as the value of its branch.
#[derive(Debug)]
pub struct AllValues;

impl AllValues {
    /// Returns the options that select this encoding.
    pub fn options() -> EncoderOptions {
        EncoderOptions::default().with_encoder_factory(Arc::new(Self))
    }
}

/// Returns the JSON for a number that JSON has no literal for.
pub fn float_word(number: f64) -> Option<&'static str> {
    if number.is_nan() {
        return Some(r#""NaN""#);
    }
    number.is_infinite().then_some(if number > 0.0 { r#""Infinity""# } else { r#""-Infinity""# })
}

/// DuckDB writes infinite dates and timestamps as the `largest` integer and its negation.
fn time_word(value: i64, largest: i64) -> Option<&'static str> {
    (value.unsigned_abs() >= largest.unsigned_abs()).then_some(if value > 0 {
        r#""infinity""#
    } else {
        r#""-infinity""#
    })
}

impl EncoderFactory for AllValues {
    fn make_default_encoder<'a>(
        &self,
        field: &'a FieldRef,
        array: &'a dyn Array,
        options: &'a EncoderOptions,
    ) -> Result<Option<NullableEncoder<'a>>, ArrowError> {
        let instant = |value: i64| time_word(value, i64::MAX);
        match array.data_type() {
            DataType::Float16 => with_words::<Float16Type>(field, array, |n| float_word(n.into())),
            DataType::Float32 => with_words::<Float32Type>(field, array, |n| float_word(n.into())),
            DataType::Float64 => with_words::<Float64Type>(field, array, float_word),
            DataType::Date32 => {
                with_words::<Date32Type>(field, array, |day| time_word(day.into(), i32::MAX.into()))
            }
            DataType::Timestamp(unit, _) => match unit {
                TimeUnit::Second => with_words::<TimestampSecondType>(field, array, instant),
                TimeUnit::Millisecond => {
                    with_words::<TimestampMillisecondType>(field, array, instant)
                }
                TimeUnit::Microsecond => {
                    with_words::<TimestampMicrosecondType>(field, array, instant)
                }
                TimeUnit::Nanosecond => {
                    with_words::<TimestampNanosecondType>(field, array, instant)
                }
            },
            DataType::Union(fields, _) => {
                let union = array.as_union();
                let mut branches = Vec::with_capacity(fields.len());
                for (id, branch) in fields.iter() {
                    branches.push((id, make_encoder(branch, union.child(id).as_ref(), options)?));
                }
                let encoder = Box::new(Branches { union, branches });
                Ok(Some(NullableEncoder::new(encoder, array.logical_nulls())))
            }
            _ => Ok(None),
        }
    }
}

/// Returns an encoder if some value needs its `word`.
fn with_words<'a, T: ArrowPrimitiveType>(
    field: &'a FieldRef,
    array: &'a dyn Array,
    word: fn(T::Native) -> Option<&'static str>,
) -> Result<Option<NullableEncoder<'a>>, ArrowError> {
    let values: &[T::Native] = array.as_primitive::<T>().values();
    if values.iter().all(|value| word(*value).is_none()) {
        return Ok(None);
    }
    let plain = make_encoder(field, array, &DEFAULT_OPTIONS)?;
    Ok(Some(NullableEncoder::new(Box::new(Words { values, word, plain }), array.nulls().cloned())))
}

struct Words<'a, N> {
    values: &'a [N],
    word: fn(N) -> Option<&'static str>,
    plain: NullableEncoder<'a>,
}

impl<N: Copy> Encoder for Words<'_, N> {
    fn encode(&mut self, row: usize, out: &mut Vec<u8>) {
        match (self.word)(self.values[row]) {
            Some(word) => out.extend_from_slice(word.as_bytes()),
            None => self.plain.encode(row, out),
        }
    }
}

struct Branches<'a> {
    union: &'a UnionArray,
    /// The encoder of each type ID.
    branches: Vec<(i8, NullableEncoder<'a>)>,
}

impl Encoder for Branches<'_> {
    fn encode(&mut self, row: usize, out: &mut Vec<u8>) {
        let wanted = self.union.type_id(row);
        let place = self.union.value_offset(row);
        match self.branches.iter_mut().find(|(id, _)| *id == wanted) {
            Some((_, branch)) if !branch.is_null(place) => branch.encode(place, out),
            _ => out.extend_from_slice(b"null"),
        }
    }
}
