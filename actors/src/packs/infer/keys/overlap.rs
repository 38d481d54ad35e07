//! Compares new records with the stored rows that have the same key.

use std::collections::HashMap;

use lakewright_storage::pack::{FieldDef, FieldSource, FieldType};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::pipeline::values::parse;
use crate::pipeline::values::typed::canonicalize;

/// Hashes a value, so that `1.5` equals `1.50`. An empty value hashes to zero, like a missing one.
fn hash(kind: FieldType, column: usize, text: &str) -> u64 {
    let text = text.trim();
    if text.is_empty() {
        return 0;
    }
    let parsed: Option<[u8; 8]> = match kind {
        FieldType::Text => None,
        FieldType::Int => text.parse::<i64>().ok().map(i64::to_le_bytes),
        FieldType::Decimal { .. } | FieldType::Float => {
            text.parse::<f64>().ok().map(f64::to_le_bytes)
        }
        FieldType::Time => parse::time(text).ok().flatten().map(i64::to_le_bytes),
        FieldType::Date | FieldType::Timestamp | FieldType::LocalTimestamp => {
            parse::timestamp(text).ok().flatten().map(i64::to_le_bytes)
        }
        // These have too many spellings to be compared as text.
        FieldType::Bool
        | FieldType::Json
        | FieldType::TextList
        | FieldType::List(_)
        | FieldType::Interval => return 0,
    };
    match parsed {
        Some(bytes) => xxh3_64_with_seed(&bytes, column as u64),
        None => xxh3_64_with_seed(text.as_bytes(), column as u64),
    }
}

/// Counts the stored rows that new records match.
pub struct Overlap<'a> {
    key_column: usize,
    columns: HashMap<usize, &'a FieldDef>,
    /// The content hashes of the rows that are not matched yet, by key hash.
    rows: HashMap<u64, u64>,
    /// The number, key hash and content hash of the current record.
    record: (u64, u64, u64),
    shared: u64,
    identical: u64,
}

impl<'a> Overlap<'a> {
    /// Takes the compared columns with their indexes in the records, and the rows' values of these
    /// columns. The first column is the key. Returns `None` if it is not unique in the rows.
    pub fn new(columns: &[(usize, &'a FieldDef)], values: &[Vec<String>]) -> Option<Self> {
        let mut rows = HashMap::new();
        for row in values {
            let mut hashes = columns.iter().zip(row).map(|((at, def), v)| hash(def.kind, *at, v));
            let key = hashes.next()?;
            if rows.insert(key, hashes.fold(0_u64, u64::wrapping_add)).is_some() {
                return None;
            }
        }
        rows.remove(&0);
        let key_column = columns.first()?.0;
        let columns = columns.iter().copied().collect();
        Some(Self { key_column, columns, rows, record: (0, 0, 0), shared: 0, identical: 0 })
    }

    /// Examines a value of a record.
    pub fn take(&mut self, record: u64, column: usize, text: &str) {
        let Some(def) = self.columns.get(&column).copied() else { return };
        if record != self.record.0 {
            self.end_record();
            self.record = (record, 0, 0);
        }
        let format = match &def.source {
            FieldSource::Path(_, transform) => transform.format.as_ref(),
            _ => None,
        };
        let canonical = canonicalize(format, text).ok();
        let value = hash(def.kind, column, canonical.as_deref().unwrap_or(text));
        if column == self.key_column {
            self.record.1 = value;
        } else {
            self.record.2 = self.record.2.wrapping_add(value);
        }
    }

    fn end_record(&mut self) {
        let (_, key, content) = self.record;
        if let Some(stored) = self.rows.remove(&key) {
            self.shared += 1;
            self.identical += u64::from(stored == content);
        }
    }

    /// Returns how many rows have the key of a record, and how many of them equal that record.
    pub fn finish(mut self) -> (u64, u64) {
        self.end_record();
        (self.shared, self.identical)
    }
}
