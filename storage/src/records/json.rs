//! Writes Arrow rows as JSON objects, in column order and with explicit nulls.

use std::sync::Arc;

use arrow::json::writer::{EncoderOptions, NullableEncoder, make_encoder};
use arrow_array::cast::AsArray as _;
use arrow_array::types::Decimal128Type;
use arrow_array::{ArrayRef, RecordBatch, StringArray};
use arrow_schema::{ArrowError, DataType, Field, FieldRef};

/// Writes the values of one column.
struct Member<'a> {
    /// The name and its punctuation.
    prefix: String,
    encoder: NullableEncoder<'a>,
    /// The values, if they are texts that need no escapes.
    plain: Option<&'a StringArray>,
    /// The values, if those that are JSON numbers get no quotes.
    numbers: Option<&'a StringArray>,
}

impl Member<'_> {
    fn write(&mut self, row: usize, out: &mut Vec<u8>) {
        out.extend_from_slice(self.prefix.as_bytes());
        if self.encoder.is_null(row) {
            return out.extend_from_slice(b"null");
        }
        let number = self.numbers.map(|all| all.value(row).as_bytes());
        match (number.filter(|text| is_number(text)), self.plain) {
            (Some(number), _) => out.extend_from_slice(number),
            (None, Some(texts)) => {
                out.push(b'"');
                out.extend_from_slice(texts.value(row).as_bytes());
                out.push(b'"');
            }
            (None, None) => self.encoder.encode(row, out),
        }
    }
}

/// Passes each row to `take` as a JSON object. Columns may be nested.
pub fn write_objects(
    rows: &RecordBatch,
    options: EncoderOptions,
    take: &mut dyn FnMut(&[u8]),
) -> Result<(), ArrowError> {
    write(rows, options, |_| false, take)
}

/// Like [`write_objects`], for text columns of which some hold numbers.
pub(super) fn write(
    rows: &RecordBatch,
    options: EncoderOptions,
    holds_numbers: fn(&Field) -> bool,
    take: &mut dyn FnMut(&[u8]),
) -> Result<(), ArrowError> {
    let options = options.with_explicit_nulls(true);
    let columns: Vec<ArrayRef> = rows.columns().iter().map(with_all_digits).collect();
    let mut members = Vec::with_capacity(columns.len());
    for (field, column) in rows.schema_ref().fields().iter().zip(&columns) {
        let comma = if members.is_empty() { "" } else { "," };
        let texts = column.as_string_opt::<i32>();
        members.push(Member {
            prefix: format!("{comma}{}:", serde_json::Value::from(field.name().as_str())),
            encoder: make_encoder(field, column.as_ref(), &options)?,
            plain: texts.filter(|all| is_plain(all.value_data())),
            numbers: texts.filter(|_| holds_numbers(field)),
        });
    }
    let mut object = Vec::new();
    for row in 0..rows.num_rows() {
        object.clear();
        object.push(b'{');
        members.iter_mut().for_each(|member| member.write(row, &mut object));
        object.push(b'}');
        take(&object);
    }
    Ok(())
}

/// Returns each scalar as a parser of the JSON would see it: a string without its quotes and
/// escapes, and anything else as it is written.
pub(super) fn texts(
    column: &ArrayRef,
    options: &EncoderOptions,
) -> Result<StringArray, ArrowError> {
    let column = with_all_digits(column);
    let field: FieldRef = Arc::new(Field::new("", column.data_type().clone(), true));
    let mut encoder = make_encoder(&field, column.as_ref(), options)?;
    let mut texts = arrow_array::builder::BinaryBuilder::with_capacity(column.len(), 0);
    let mut json = Vec::new();
    for row in 0..column.len() {
        if encoder.is_null(row) {
            texts.append_null();
            continue;
        }
        json.clear();
        encoder.encode(row, &mut json);
        match json.as_slice() {
            [b'"', text @ .., b'"'] if is_plain(text) => texts.append_value(text),
            [b'"', ..] => {
                let text = serde_json::from_slice::<String>(&json);
                texts.append_value(text.map_err(|e| ArrowError::JsonError(e.to_string()))?);
            }
            literal => texts.append_value(literal),
        }
    }
    StringArray::try_from_binary(texts.finish())
}

/// Gives decimals the largest precision, because Arrow omits digits beyond the declared one.
pub fn with_all_digits(column: &ArrayRef) -> ArrayRef {
    match column.as_primitive_opt::<Decimal128Type>() {
        Some(all) => Arc::new(all.clone().with_data_type(DataType::Decimal128(38, all.scale()))),
        None => Arc::clone(column),
    }
}

/// Returns whether JSON needs no escapes for a text.
fn is_plain(text: &[u8]) -> bool {
    // Without an early exit, the loop is vectorised.
    !text
        .iter()
        .fold(false, |needs_escape, b| needs_escape | (*b < b' ') | (*b == b'"') | (*b == b'\\'))
}

/// Returns whether the bytes are a JSON number without surrounding whitespace.
pub fn is_number(json: &[u8]) -> bool {
    let whole = json.iter().take_while(|byte| byte.is_ascii_digit()).count();
    let is_simple = match &json[whole..] {
        [b'.', places @ ..] => !places.is_empty() && places.iter().all(u8::is_ascii_digit),
        rest => rest.is_empty(),
    };
    match json {
        [b'1'..=b'9', ..] | [b'0'] | [b'0', b'.', ..] if is_simple => true,
        [b'-' | b'0'..=b'9', .., b'0'..=b'9'] => {
            serde_json::from_slice::<serde::de::IgnoredAny>(json).is_ok()
        }
        _ => false,
    }
}
