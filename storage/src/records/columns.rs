//! Flat records with the same members, as one column per member.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use arrow::compute::{concat_batches, filter_record_batch};
use arrow_array::cast::AsArray as _;
use arrow_array::{Array as _, ArrayRef, BooleanArray, RecordBatch, StringArray};
use arrow_schema::{ArrowError, DataType, Field, Schema, TimeUnit};

use super::{AllValues, json};

/// The metadata key of a text column whose values are written as JSON numbers where they are such.
const NUMBERS: &str = "lakewright.numbers";
/// JSON needs at most this many bytes for a byte of text.
const ESCAPED_BYTES: usize = 6;
/// An upper bound for a member's punctuation and any value other than text.
const MEMBER_BYTES: usize = 256;

/// The bytes that JSON typically adds to the name and the value of a member.
pub const MEMBER_OVERHEAD: usize = 8;

/// How the values of a text column are written in JSON.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Texts {
    /// As strings.
    Strings,
    /// As numbers, except for words such as `NaN`.
    Numbers,
}

impl Texts {
    /// Returns the field of a member with such values.
    pub fn field(self, name: &str) -> Field {
        let marker = (self == Self::Numbers).then(|| (NUMBERS.to_owned(), "true".to_owned()));
        Field::new(name, DataType::Utf8, true).with_metadata(HashMap::from_iter(marker))
    }
}

pub(super) fn holds_numbers(field: &Field) -> bool {
    field.metadata().contains_key(NUMBERS)
}

/// Returns whether Bronze stores a type. Every Iceberg reader has these.
pub(super) fn is_stored_type(kind: &DataType) -> bool {
    use DataType as A;
    match kind {
        A::Boolean | A::Int64 | A::Float32 | A::Float64 | A::Date32 | A::Utf8 => true,
        A::Decimal128(precision @ 1..=38, scale @ 0..) => scale.unsigned_abs() <= *precision,
        A::Timestamp(TimeUnit::Microsecond, zone) => {
            zone.as_deref().is_none_or(|zone| zone == "UTC")
        }
        _ => false,
    }
}

/// Returns the values of one of the [`RecordColumns`] as parsing the payloads would give them.
pub fn member_texts(column: &ArrayRef) -> Result<StringArray, ArrowError> {
    match column.as_string_opt::<i32>() {
        Some(texts) => Ok(texts.clone()),
        None => json::texts(column, &AllValues::options()),
    }
}

/// Flat records. There is at least one member, no name repeats, and Bronze stores every type.
#[derive(Clone, Debug, PartialEq)]
pub struct RecordColumns(RecordBatch);

impl RecordColumns {
    /// Returns `None` if the columns do not meet the conditions of the type.
    pub fn new(members: impl IntoIterator<Item = (Field, ArrayRef)>) -> Option<Self> {
        let (fields, columns): (Vec<Field>, Vec<ArrayRef>) = members.into_iter().unzip();
        let mut names = HashSet::new();
        if !fields
            .iter()
            .all(|field| is_stored_type(field.data_type()) && names.insert(field.name()))
        {
            return None;
        }
        RecordBatch::try_new(Arc::new(Schema::new(fields)), columns).ok().map(Self)
    }

    /// Accepts what [`Self::rows`] has returned, such as on another node.
    pub fn from_rows(rows: &RecordBatch) -> Option<Self> {
        let fields = rows.schema_ref().fields().iter().map(|field| field.as_ref().clone());
        Self::new(fields.zip(rows.columns().iter().cloned()))
    }

    /// Joins records. Returns `None` if there are no parts, or their members differ.
    pub fn concat(parts: &[Self]) -> Option<Self> {
        let schema = parts.first()?.0.schema();
        if parts.iter().any(|part| *part.0.schema_ref() != schema) {
            return None;
        }
        concat_batches(&schema, parts.iter().map(Self::rows)).ok().map(Self)
    }

    /// Returns the columns under the names of their members.
    pub fn rows(&self) -> &RecordBatch {
        &self.0
    }

    /// Returns the names of the members.
    pub fn names(&self) -> impl Iterator<Item = &String> {
        self.0.schema_ref().fields().iter().map(|field| field.name())
    }

    /// Returns `count` records from `first` on.
    #[must_use]
    pub fn slice(&self, first: usize, count: usize) -> Self {
        Self(self.0.slice(first, count))
    }

    /// Returns the wanted records.
    pub fn filter(&self, wanted: &BooleanArray) -> Result<Self, ArrowError> {
        filter_record_batch(&self.0, wanted).map(Self)
    }

    /// Returns the size of the values in bytes.
    pub fn size(&self) -> usize {
        let size = |column: &ArrayRef| match column.as_string_opt::<i32>() {
            Some(texts) => {
                let ends = texts.value_offsets();
                (ends[texts.len()] - ends[0]) as usize + texts.len() * size_of::<i32>()
            }
            None => column.len() * column.data_type().primitive_width().unwrap_or(1),
        };
        self.0.columns().iter().map(size).sum()
    }

    /// Estimates the size of all payloads, without rendering them.
    pub fn rendered_size(&self) -> usize {
        let names: usize = self.names().map(|name| name.len() + MEMBER_OVERHEAD).sum();
        self.size() + names * self.0.num_rows()
    }

    /// Returns an upper bound for the size of each payload.
    pub fn largest_payload(&self) -> usize {
        let largest = |(name, column): (&String, &ArrayRef)| {
            let texts = column.as_string_opt::<i32>();
            let longest = texts.and_then(|texts| texts.offsets().lengths().max()).unwrap_or(0);
            (name.len() + longest) * ESCAPED_BYTES + MEMBER_BYTES
        };
        self.names().zip(self.0.columns()).map(largest).sum()
    }

    /// Passes each record's payload to `take`.
    pub fn render(&self, take: &mut dyn FnMut(&[u8])) {
        if let Err(e) = json::write(&self.0, AllValues::options(), holds_numbers, take) {
            unreachable!("every stored type has a JSON encoder: {e}");
        }
    }
}
