//! Infers a pack's columns, types, key and version from records.

pub mod divided;
mod entities;
pub mod follow;
pub mod forecast;
mod identity;
pub mod keys;
mod names;
pub mod nested;
pub(crate) mod paths;
pub mod source;
pub mod spellings;
pub mod stored;
mod types;

use arrow_array::RecordBatch;
use arrow_schema::ArrowError;
use lakewright_connector::{KeyPath, RawBatch};

pub use names::{column_name, distinct, stream_table_name, table_name};
pub use types::{
    Ambiguity, DayPosition, DecimalSeparator, Field, FormatHints, Kind, Relevant, Sizes, is_flat,
    text_lengths,
};

/// An inferred table.
#[derive(Clone, Debug)]
pub struct Table {
    /// Its name.
    pub name: String,
    /// The stream of its records.
    pub stream: String,
    /// Its columns, in the order of the files.
    pub fields: Vec<Field>,
    /// The indexes of the key columns. Empty if no key was found.
    pub key: Vec<usize>,
    /// The key declared by the source or the user, which overrides `key`.
    pub source_key: Vec<KeyPath>,
    /// The index of the column that orders records with the same key.
    pub version: Option<usize>,
    /// Unresolved formats.
    pub ambiguities: Vec<Ambiguity>,
    /// The number of records examined.
    pub records: u64,
    /// Whether the types come from a schema instead of inference.
    pub is_typed: bool,
}

/// Accumulates column statistics over batches.
#[derive(Default)]
pub struct Inference {
    columns: types::Columns,
    sample: keys::Sample,
}

impl Inference {
    /// Examines a batch.
    pub fn take(&mut self, batch: &RawBatch) {
        let sample = &mut self.sample;
        self.columns.take(batch, &mut |record, column, text| sample.take(record, column, text));
        sample.end_record();
    }

    /// Examines a batch for types only. `visit` receives the record number, column and text of
    /// every value, so that the caller can verify a key.
    pub fn take_with(&mut self, batch: &RawBatch, mut visit: impl FnMut(u64, usize, &str)) {
        self.columns.take(batch, &mut visit);
    }

    /// Examines rows whose schema [`is_flat`], and passes the values of the `wanted` columns to
    /// `visit`. The table equals that of their JSON, unless [`Relevant::All`] values affect it.
    ///
    /// # Errors
    /// Fails if the rows have no JSON form.
    pub fn take_rows(
        &mut self,
        rows: &RecordBatch,
        wanted: impl Fn(usize) -> bool,
        mut visit: impl FnMut(u64, usize, &str),
    ) -> Result<(), ArrowError> {
        self.columns.take_rows(rows, &wanted, &mut visit)
    }

    /// Returns the number of records examined.
    pub fn records(&self) -> u64 {
        self.columns.records()
    }

    /// Returns true if no records were examined.
    pub fn is_empty(&self) -> bool {
        self.records() == 0
    }

    /// Returns the inferred table.
    pub fn finish(&self, name: &str, hints: FormatHints) -> Table {
        let (fields, ambiguities) = self.columns.fields(hints);
        let key: Vec<usize> = self.sample.key(name, &fields).into_iter().collect();
        Table {
            name: name.to_owned(),
            stream: name.to_owned(),
            version: keys::naming::version(name, &fields).filter(|_| !key.is_empty()),
            fields,
            key,
            source_key: Vec::new(),
            ambiguities,
            records: self.records(),
            is_typed: false,
        }
    }
}

#[cfg(test)]
mod tests;
