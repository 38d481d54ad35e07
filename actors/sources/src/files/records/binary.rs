//! Converts binary columns to strings. Older Parquet writers do not annotate string columns, so a
//! value is text if it is printable UTF-8, and hexadecimal otherwise.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::cast::AsArray as _;
use arrow_array::{ArrayRef, LargeBinaryArray, LargeStringArray};
use arrow_schema::{ArrowError, DataType};

/// The number of values that shows a column to consist of identifiers.
const MIN_IDENTIFIERS: usize = 16;

/// The binary columns of one file, by name.
#[derive(Default)]
pub struct BinaryColumns(BTreeMap<String, Column>);

#[derive(Default)]
struct Column {
    /// Whether every value is hexadecimal. The first batch of the file decides.
    is_opaque: bool,
    has_text: bool,
    has_hex: bool,
}

/// Returns whether a type holds bytes of any length.
pub fn is_binary(kind: &DataType) -> bool {
    matches!(kind, DataType::Binary | DataType::LargeBinary | DataType::BinaryView)
}

fn printable(bytes: &[u8]) -> Option<&str> {
    let is_control = |c: u8| c < b' ' && !matches!(c, b'\t' | b'\n' | b'\r');
    std::str::from_utf8(bytes).ok().filter(|text| !text.bytes().any(is_control))
}

/// Returns whether the values are hashes or identifiers, a few of which are printable by chance.
fn are_identifiers(column: &LargeBinaryArray) -> bool {
    let mut values: Vec<&[u8]> = column.iter().flatten().collect();
    values.sort_unstable();
    values.dedup();
    values.len() >= MIN_IDENTIFIERS
        && values.iter().all(|bytes| bytes.len() == values[0].len())
        && values.iter().filter(|bytes| printable(bytes).is_some()).count() * 2 < values.len()
}

impl BinaryColumns {
    /// Converts the next batch of a column.
    pub fn convert(&mut self, name: &str, values: &ArrayRef) -> Result<ArrayRef, ArrowError> {
        let values = cast(values, &DataType::LargeBinary)?;
        let values = values.as_binary::<i64>();
        let first = || Column { is_opaque: are_identifiers(values), ..Column::default() };
        let column = self.0.entry(name.to_owned()).or_insert_with(first);
        let texts = values.iter().map(|bytes| {
            let bytes = bytes?;
            let text = printable(bytes).filter(|_| !column.is_opaque);
            column.has_text |= text.is_some_and(|text| !text.is_empty());
            column.has_hex |= text.is_none();
            Some(text.map_or_else(|| Cow::<str>::Owned(hex::encode(bytes)), Cow::Borrowed))
        });
        let texts: LargeStringArray = texts.collect();
        Ok(Arc::new(texts))
    }

    /// Returns the columns that have values of both forms.
    pub fn mixed(&self) -> Vec<&String> {
        self.0.iter().filter(|(_, c)| c.has_text && c.has_hex).map(|(name, _)| name).collect()
    }
}
