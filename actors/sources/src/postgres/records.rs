//! Encodes rows as records with a key, version and operation.

use std::borrow::Cow;

use arrow_array::Int64Array;
use arrow_array::builder::StringBuilder;
use lakewright_connector::csv::trim;
use lakewright_connector::{JSON_NULLS, RawBatch, SourceError, SourceNotice};
use lakewright_proto::{RecordOperation, SourcePosition};
use lakewright_storage::records::{RecordColumns, is_number};
use serde::de::IgnoredAny;

use super::copied::{Copied, Form};
use super::table::Column;
use crate::common::batch::{BatchBuilder, Oversize, Span};

/// Larger batches are written as JSON, because the texts of a column must stay below 2 GiB.
const MAX_COPIED_BYTES: usize = 256 << 20;

/// What a record has besides its key and values.
struct Envelope {
    version: i64,
    lsn: u64,
    operation: RecordOperation,
}

/// A batch under construction.
pub struct Records {
    /// It has only the oversize records until the end.
    batch: BatchBuilder,
    label: String,
    /// The rows, if they are collected as columns. Otherwise they are JSON in `block`.
    copied: Option<Copied>,
    block: Vec<u8>,
    spans: Vec<Span>,
    keys: StringBuilder,
    envelopes: Vec<Envelope>,
    notice: Option<SourceNotice>,
    /// Maximum record size in bytes.
    limit: usize,
}

fn write_text(out: &mut Vec<u8>, text: &str) {
    // Writing into memory cannot fail.
    let _ = serde_json::to_writer(out, text);
}

fn write_value(form: Form, value: Option<&str>, out: &mut Vec<u8>) {
    match (form, value) {
        (Form::Integer | Form::Fraction, Some(text)) if is_number(text.as_bytes()) => {
            out.extend(text.as_bytes());
        }
        (Form::Document, Some(text)) if serde_json::from_str::<IgnoredAny>(text).is_ok() => {
            out.extend(text.as_bytes());
        }
        (Form::Boolean, Some("t")) => out.extend(b"true"),
        (Form::Boolean, Some("f")) => out.extend(b"false"),
        (_, Some(text)) => write_text(out, text),
        (_, None) => out.extend(b"null"),
    }
}

fn write_record<'a>(
    values: impl Iterator<Item = (&'a Column, Option<&'a str>)>,
    out: &mut Vec<u8>,
) {
    let mut json_nulls: Vec<&str> = Vec::new();
    out.push(b'{');
    for (index, (column, value)) in values.enumerate() {
        if index > 0 {
            out.push(b',');
        }
        write_text(out, &column.name);
        out.push(b':');
        let form = Form::of(column);
        write_value(form, value, out);
        if form == Form::Document && value.is_some_and(|text| text.trim_ascii() == "null") {
            json_nulls.push(&column.name);
        }
    }
    if !json_nulls.is_empty() {
        out.extend(format!("{JSON_NULLS}{}}}", serde_json::json!(json_nulls)).as_bytes());
    }
    out.push(b'}');
}

impl Records {
    pub fn new(stream: &str, limit: usize) -> Self {
        Self {
            batch: BatchBuilder::new(),
            label: format!("{stream}@"),
            copied: None,
            block: Vec::new(),
            spans: Vec::new(),
            keys: StringBuilder::new(),
            envelopes: Vec::new(),
            notice: None,
            limit,
        }
    }

    /// Declares that every record has exactly these columns, so that they can stay columns.
    pub fn with_columns(self, columns: &[Column]) -> Self {
        Self { copied: Copied::new(columns), ..self }
    }

    pub fn bytes(&self) -> usize {
        self.block.len() + self.batch.bytes + self.copied.as_ref().map_or(0, |copied| copied.bytes)
    }

    /// Sets the batch's notice.
    pub fn report(&mut self, notice: SourceNotice) {
        self.notice = Some(notice);
    }

    /// Adds a record. `lsn` is where its transaction was committed, or where the copy began.
    pub fn push<'a>(
        &mut self,
        (key, version, lsn): (&[String], i64, u64),
        operation: RecordOperation,
        values: impl Iterator<Item = (&'a Column, Option<&'a str>)>,
    ) {
        let key = match key {
            // The pipeline trims keys, but spaces are significant in a database, so encode such
            // keys.
            [only_value]
                if !only_value.is_empty()
                    && trim(only_value).len() == only_value.len()
                    && !only_value.starts_with('[') =>
            {
                Cow::from(only_value)
            }
            parts => Cow::from(serde_json::json!(parts).to_string()),
        };
        let envelope = Envelope { version, lsn, operation };
        let values = Vec::from_iter(values);
        let texts = || values.iter().map(|(_, value)| *value);
        let bytes: usize = texts().flatten().map(str::len).sum();
        if let Some(copied) = &mut self.copied
            && bytes <= self.limit
            && copied.bytes + bytes <= MAX_COPIED_BYTES
        {
            copied.push(texts());
            self.keys.append_value(key);
            return self.envelopes.push(envelope);
        }
        if let Some(columns) = self.copied.take().and_then(Copied::finish) {
            self.write_columns(&columns);
        }
        write_record(values.into_iter(), &mut self.block);
        self.end_record(&key, envelope);
    }

    /// Completes the record at the end of `block`, and keeps only the beginning of an oversize one.
    fn end_record(&mut self, key: &str, envelope: Envelope) {
        let at = self.spans.last().map_or(0, |last| last.at + last.len);
        let len = self.block.len() - at;
        if len > self.limit {
            let mut whole = Oversize::whole(&self.block[at..]);
            whole.key = Some(key.to_owned());
            self.batch.push_oversize(whole, self.spans.len(), &self.label, envelope.lsn);
            self.block.truncate(at);
            return self.block.shrink_to_fit();
        }
        self.spans.push(Span { at, len, place: envelope.lsn });
        self.keys.append_value(key);
        self.envelopes.push(envelope);
    }

    /// Writes the rows that were collected as columns as JSON instead.
    fn write_columns(&mut self, columns: &RecordColumns) {
        let keys = self.keys.finish();
        let mut rest = keys.iter().flatten().zip(std::mem::take(&mut self.envelopes));
        columns.render(&mut |record| {
            if let Some((key, envelope)) = rest.next() {
                self.block.extend_from_slice(record);
                self.end_record(key, envelope);
            }
        });
    }

    /// Returns the batch, or `None` if it is empty.
    pub fn finish(mut self, position: SourcePosition) -> Result<Option<RawBatch>, SourceError> {
        match self.copied.take().and_then(Copied::finish) {
            Some(columns) if columns.largest_payload() <= self.limit => {
                let places = self.envelopes.iter().map(|envelope| envelope.lsn);
                self.batch.push_columns(columns, places, &self.label, "");
            }
            Some(columns) => self.write_columns(&columns),
            None => {}
        }
        self.batch.push(self.block, &self.spans, &self.label, "")?;
        if self.batch.rows != self.envelopes.len() {
            return Err(SourceError::fatal(format!("{} has invalid columns", self.label)));
        }
        Ok((!self.batch.is_empty()).then(|| RawBatch {
            key: Some(self.keys.finish()),
            version: Some(Int64Array::from_iter_values(self.envelopes.iter().map(|e| e.version))),
            operation: Some(self.envelopes.iter().map(|envelope| envelope.operation).collect()),
            ..self.batch.finish(position, Vec::from_iter(self.notice))
        }))
    }
}
