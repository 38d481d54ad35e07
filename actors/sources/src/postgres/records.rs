//! Encodes rows as JSON records with a key, version and operation.

use std::borrow::Cow;

use arrow_array::builder::StringBuilder;
use arrow_array::Int64Array;
use lakewright_connector::{RawBatch, SourceError};
use lakewright_proto::{RecordOperation, SourcePosition};
use serde::de::IgnoredAny;
use tokio_postgres::types::Type;

use super::table::Column;
use crate::common::batch::{BatchBuilder, Oversize, Span};

/// Types whose text output is valid JSON, except for `NaN` and `Infinity`.
const AS_JSON: [Type; 9] = [
    Type::INT2,
    Type::INT4,
    Type::INT8,
    Type::OID,
    Type::FLOAT4,
    Type::FLOAT8,
    Type::NUMERIC,
    Type::JSON,
    Type::JSONB,
];

/// A batch under construction.
pub struct Records {
    batch: BatchBuilder,
    label: String,
    /// The JSON key of each column, if all records have the same columns.
    members: Vec<String>,
    block: Vec<u8>,
    spans: Vec<Span>,
    keys: StringBuilder,
    versions: Vec<i64>,
    operations: Vec<RecordOperation>,
    /// Maximum record size in bytes.
    limit: usize,
}

fn write_text(out: &mut Vec<u8>, text: &str) {
    // Writing into memory cannot fail.
    let _ = serde_json::to_writer(out, text);
}

fn write_value(out: &mut Vec<u8>, column: &Column, value: Option<&str>) {
    let encoding = column.encoding();
    let is_json = |text| {
        AS_JSON.iter().any(|of| of.oid() == encoding)
            && serde_json::from_str::<IgnoredAny>(text).is_ok()
    };
    match value {
        None => out.extend(b"null"),
        Some("t") if encoding == Type::BOOL.oid() => out.extend(b"true"),
        Some("f") if encoding == Type::BOOL.oid() => out.extend(b"false"),
        Some(text) if is_json(text) => out.extend(text.as_bytes()),
        Some(text) => write_text(out, text),
    }
}

impl Records {
    pub fn new(stream: &str, limit: usize) -> Self {
        Self {
            batch: BatchBuilder::new(),
            label: format!("{stream}@"),
            members: Vec::new(),
            block: Vec::new(),
            spans: Vec::new(),
            keys: StringBuilder::new(),
            versions: Vec::new(),
            operations: Vec::new(),
            limit,
        }
    }

    /// Declares that every record has exactly these columns, so that the batch can carry cells.
    pub fn with_columns(mut self, columns: &[Column]) -> Self {
        self.batch.cells.begin(columns.iter().map(|column| column.name.as_str()));
        self.members = columns.iter().map(|c| serde_json::json!(c.name).to_string()).collect();
        self
    }

    pub fn bytes(&self) -> usize {
        self.block.len() + self.batch.bytes
    }

    /// Adds a record. `lsn` is where its transaction was committed, or where the copy began.
    pub fn push<'a>(
        &mut self,
        (key, version, lsn): (&[String], i64, u64),
        operation: RecordOperation,
        values: impl Iterator<Item = (&'a Column, Option<&'a str>)>,
    ) {
        let (out, at) = (&mut self.block, self.spans.last().map_or(0, |last| last.at + last.len));
        for (index, (column, value)) in values.enumerate() {
            out.push(if out.len() == at { b'{' } else { b',' });
            match self.members.get(index) {
                Some(member) => out.extend_from_slice(member.as_bytes()),
                None => write_text(out, &column.name),
            }
            out.push(b':');
            let start = out.len();
            write_value(out, column, value);
            self.batch.cells.push(index, &out[start..]);
        }
        out.push(b'}');
        let len = out.len() - at;
        let key = match key {
            // The pipeline trims keys, but spaces are significant in a database, so encode such
            // keys.
            [one] if !one.is_empty() && one.trim() == one && !one.starts_with('[') => {
                Cow::from(one)
            }
            parts => Cow::from(serde_json::json!(parts).to_string()),
        };
        if len > self.limit {
            let mut whole = Oversize::whole(&out[at..]);
            whole.key = Some(key.into_owned());
            self.batch.push_oversize(whole, self.spans.len(), &self.label, lsn);
            return out.truncate(at);
        }
        self.spans.push(Span { at, len, place: lsn });
        self.keys.append_value(key);
        self.versions.push(version);
        self.operations.push(operation);
    }

    /// Returns the batch, or `None` if it is empty.
    pub fn finish(mut self, position: SourcePosition) -> Result<Option<RawBatch>, SourceError> {
        self.batch.push(self.block, &self.spans, &self.label, "")?;
        Ok((!self.batch.is_empty()).then(|| RawBatch {
            key: Some(self.keys.finish()),
            version: Some(Int64Array::from(self.versions)),
            operation: Some(self.operations),
            ..self.batch.finish(position, Vec::new())
        }))
    }
}
