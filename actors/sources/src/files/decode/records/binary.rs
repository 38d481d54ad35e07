//! Converts binary columns to strings. Older Parquet writers do not annotate string columns, so a
//! value is text if it is printable UTF-8, and hexadecimal otherwise. Two values of a file that would
//! get the same string make the whole column hexadecimal, or are an error if that is too late.

use std::borrow::Cow;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::cast::AsArray as _;
use arrow_array::{ArrayRef, LargeBinaryArray, LargeStringArray};
use arrow_schema::{ArrowError, DataType};
use xxhash_rust::xxh3::xxh3_64;

/// The number of values that shows a column to consist of identifiers.
const MIN_IDENTIFIERS: usize = 16;
/// The values of a file that are remembered to detect a collision.
const MAX_REMEMBERED: usize = 400_000;

/// The binary columns of one file.
#[derive(Default)]
pub struct BinaryColumns {
    /// Whether every value of every column is hexadecimal.
    pub is_hex: bool,
    /// Whether a conversion failed because two values would have become equal.
    pub has_collided: bool,
    by_name: BTreeMap<String, Column>,
    remembered: usize,
}

#[derive(Default)]
struct Column {
    /// Whether every value is hexadecimal. The first batch of the file decides.
    is_opaque: bool,
    /// Whether that holds in all files.
    is_forced: bool,
    has_text: bool,
    /// Whether some value is hexadecimal, or could equal such a value of another file.
    has_hex: bool,
    /// The hashes of the strings that consist of hexadecimal digits, and whether each was text.
    forms: HashMap<u64, bool>,
}

impl Column {
    /// Returns `None` if a value collides with an earlier one.
    fn convert(
        &mut self,
        values: &LargeBinaryArray,
        remembered: &mut usize,
    ) -> Option<LargeStringArray> {
        let mut collides = false;
        let strings = values.iter().map(|bytes| {
            let bytes = bytes?;
            // Another file can have a printable identifier as text.
            let text = printable(bytes).filter(|_| !self.is_forced);
            self.has_text |= text.is_some_and(|text| !text.is_empty());
            let text = text.filter(|_| !self.is_opaque);
            self.has_hex = self.has_hex || text.is_none_or(resembles_hex);
            let string = text.map_or_else(|| Cow::<str>::Owned(hex::encode(bytes)), Cow::Borrowed);
            if !self.is_opaque
                && text.is_none_or(|text| text.bytes().all(|b| b.is_ascii_hexdigit()))
            {
                let hash = xxh3_64(string.as_bytes());
                match self.forms.get(&hash) {
                    Some(was_text) => collides |= *was_text != text.is_some(),
                    None if *remembered < MAX_REMEMBERED => {
                        self.forms.insert(hash, text.is_some());
                        *remembered += 1;
                    }
                    None => {}
                }
            }
            Some(string)
        });
        let strings: LargeStringArray = strings.collect();
        (!collides).then_some(strings)
    }
}

/// Returns whether a type holds bytes of any length.
pub fn is_binary(kind: &DataType) -> bool {
    matches!(kind, DataType::Binary | DataType::LargeBinary | DataType::BinaryView)
}

fn printable(bytes: &[u8]) -> Option<&str> {
    let is_control = |c: u8| c < b' ' && !matches!(c, b'\t' | b'\n' | b'\r');
    std::str::from_utf8(bytes).ok().filter(|text| !text.bytes().any(is_control))
}

/// Returns whether a text is also the hexadecimal form of other bytes.
fn resembles_hex(text: &str) -> bool {
    text.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'))
        && hex::decode(text).is_ok_and(|bytes| printable(&bytes).is_none())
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
        let first = || {
            let collides = Column::default().convert(values, &mut 0).is_none();
            let is_opaque = collides || are_identifiers(values);
            Column { is_opaque, ..Column::default() }
        };
        let column = self.by_name.entry(name.to_owned()).or_insert_with(first);
        if self.is_hex {
            *column = Column { is_opaque: true, is_forced: true, ..Column::default() };
        }
        let texts = column.convert(values, &mut self.remembered).ok_or_else(|| {
            self.has_collided = true;
            ArrowError::CastError(format!(
                "binary column {name:?} has a text value that equals the hexadecimal form of \
                 another"
            ))
        })?;
        Ok(Arc::new(texts))
    }

    /// Returns the columns that have values of both forms.
    pub fn mixed(&self) -> Vec<&String> {
        self.by_name.iter().filter(|(_, c)| c.has_text && c.has_hex).map(|(name, _)| name).collect()
    }
}
