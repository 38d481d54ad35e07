//! Adds the values of folders such as `region=eu` to the records of the files in them. The values
//! become part of the payload, so Bronze alone reproduces the rows.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::Arc;

use arrow_array::builder::BinaryViewBuilder;
use arrow_array::{Array as _, ArrayRef, Int64Array, StringArray};
use arrow_schema::Field;
use lakewright_connector::csv::{self, Dialect, Quotes};
use lakewright_connector::{PayloadFormat, RawBatch, python};
use lakewright_storage::records::RecordColumns;
use serde::de::IgnoredAny;
use serde_json::Value;

use crate::files::config::FilesConfig;

/// Hive's folder name for a null value.
const NULL: &str = "__HIVE_DEFAULT_PARTITION__";

/// The columns that a path defines, outermost first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Partitions(Vec<(String, Option<String>)>);

/// Decodes `%XX`. Text that does not decode to UTF-8 was not escaped.
fn unescape(text: &str) -> String {
    let mut bytes = Vec::new();
    let mut rest = text.as_bytes();
    while let [first, others @ ..] = rest {
        let escaped = others.get(..2).filter(|_| *first == b'%').and_then(|d| hex::decode(d).ok());
        bytes.push(escaped.as_ref().map_or(*first, |byte| byte[0]));
        rest = &others[if escaped.is_some() { 2 } else { 0 }..];
    }
    String::from_utf8(bytes).unwrap_or_else(|_| text.to_owned())
}

fn is_same_name(a: &str, b: &str) -> bool {
    let fold = char::to_lowercase;
    a.trim().chars().flat_map(fold).eq(b.trim().chars().flat_map(fold))
}

fn folder_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(folder, _)| folder)
}

/// Returns the partition folders of a file's path, each followed by `/`.
pub fn partition_prefix(path: &str) -> String {
    path.split_inclusive('/').filter(|part| part.ends_with('/') && part.contains('=')).collect()
}

impl Partitions {
    /// Returns the columns of a listed file, or of the member at a path in it.
    pub fn of(config: &FilesConfig, name: &str, member: &str) -> Self {
        // The object store escapes the names of uploads.
        let name = if config.upload().is_some() { unescape(name) } else { name.to_owned() };
        let folder = config.folders.get(&name).map_or(folder_of(&name), String::as_str);
        let mut columns: Vec<(String, Option<String>)> = Vec::new();
        for segment in folder.split('/').chain(folder_of(member).split('/')) {
            let Some((name, value)) = segment.split_once('=') else { continue };
            let name = unescape(name);
            if !name.trim().is_empty() {
                columns.retain(|(outer, _)| !is_same_name(outer, &name));
                columns.push((name, (!["", NULL].contains(&value)).then(|| unescape(value))));
            }
        }
        Self(columns)
    }

    fn names(&self) -> impl Iterator<Item = &String> {
        self.0.iter().map(|(name, _)| name)
    }
}

/// The partitions of a batch, each with its first row. All have the same columns.
#[derive(Default)]
pub struct BatchPartitions(Vec<(usize, Partitions)>);

impl BatchPartitions {
    /// Sets the values from a row on. Returns false if those rows need another batch.
    pub fn enter(&mut self, row: usize, partitions: &Partitions) -> bool {
        if row == 0 {
            self.0.clear();
        }
        match self.0.last() {
            Some((_, last)) if !last.names().eq(partitions.names()) => return false,
            Some((_, last)) if last == partitions => {}
            _ => self.0.push((row, partitions.clone())),
        }
        true
    }

    /// Puts the columns before those of the records. A column that a record has keeps its value.
    pub fn apply(mut self, mut batch: RawBatch) -> RawBatch {
        let members = batch.payload.columns().into_iter().flat_map(RecordColumns::names);
        let file_columns: Vec<&String> = batch.csv_header.iter().flatten().chain(members).collect();
        for (_, partitions) in &mut self.0 {
            partitions
                .0
                .retain(|(name, _)| !file_columns.iter().any(|column| is_same_name(column, name)));
        }
        let columns = file_columns.len();
        let names: Vec<String> =
            self.0.iter().take(1).flat_map(|(_, first)| first.names().cloned()).collect();
        if names.is_empty() {
            return batch;
        }
        let ends = self.0.iter().skip(1).map(|(row, _)| *row).chain([batch.payload.len()]);
        let ranges: Vec<_> = self.0.iter().zip(ends).map(|((at, p), end)| (*at..end, p)).collect();
        if let Some(records) =
            batch.payload.columns().and_then(|records| prepend(&names, &ranges, records))
        {
            batch.payload = records.into();
            return batch;
        }
        let mut payload = BinaryViewBuilder::new();
        let mut out = Vec::new();
        for (rows, partitions) in &ranges {
            let members: Vec<String> = partitions.0.iter().map(member).collect();
            for record in rows.clone().map(|row| batch.payload.value(row)) {
                out.clear();
                let written = match batch.format {
                    PayloadFormat::Csv(dialect) => {
                        write_line(record, partitions, dialect, columns, &mut out)
                    }
                    _ if columns > 0 => write_object(record, members.iter(), &mut out),
                    _ => member_names(record).and_then(|record_names| {
                        let is_new = |name: &str| {
                            !record_names.keys().any(|member| is_same_name(member, name))
                        };
                        let new = names.iter().zip(&members).filter(|(name, _)| is_new(name));
                        write_object(record, new.map(|(_, member)| member), &mut out)
                    }),
                };
                // A malformed record stays as it is, for the pipeline to reject.
                payload.append_value(written.map_or(record, |()| out.as_slice()));
            }
        }
        batch.payload = payload.finish().into();
        batch.csv_header = batch.csv_header.take().map(|header| [names, header].concat());
        if let PayloadFormat::Csv(Dialect { quotes: quotes @ Quotes::Text, .. }) = &mut batch.format
        {
            *quotes = Quotes::Doubled;
        }
        batch
    }
}

/// Returns a partition value as an integer, unless that would change its text.
fn integer(text: &str) -> Option<i64> {
    text.parse::<i64>().ok().filter(|number| number.to_string() == text)
}

/// Puts partition columns before those of flat records. Returns `None` if one has both integers and
/// other values.
fn prepend(
    names: &[String],
    ranges: &[(Range<usize>, &Partitions)],
    records: &RecordColumns,
) -> Option<RecordColumns> {
    let mut members = Vec::new();
    for (at, name) in names.iter().enumerate() {
        let distinct = || ranges.iter().filter_map(|(_, partition)| partition.0[at].1.as_deref());
        let values = ranges.iter().flat_map(|(rows, partition)| {
            std::iter::repeat_n(partition.0[at].1.as_deref(), rows.len())
        });
        let column: ArrayRef = match distinct().filter_map(integer).count() {
            0 => Arc::new(values.collect::<StringArray>()),
            all if all == distinct().count() => {
                Arc::new(values.map(|text| text?.parse().ok()).collect::<Int64Array>())
            }
            _ => return None,
        };
        members.push((Field::new(name, column.data_type().clone(), true), column));
    }
    let fields = records.rows().schema_ref().fields().iter().map(|field| field.as_ref().clone());
    members.extend(fields.zip(records.rows().columns().iter().cloned()));
    RecordColumns::new(members)
}

/// Formats a JSON member.
fn member((name, value): &(String, Option<String>)) -> String {
    let typed = |text: &String| integer(text).map_or_else(|| text.as_str().into(), Value::from);
    format!("{}:{}", Value::from(name.as_str()), value.as_ref().map_or(Value::Null, typed))
}

fn member_names(record: &[u8]) -> Option<HashMap<String, IgnoredAny>> {
    let strict = serde_json::from_slice(record).ok();
    strict.or_else(|| serde_json::from_slice(&python::as_json(record)?).ok())
}

fn write_object<'a>(
    record: &[u8],
    members: impl Iterator<Item = &'a String>,
    out: &mut Vec<u8>,
) -> Option<()> {
    let rest = record.trim_ascii_start().strip_prefix(b"{")?;
    out.push(b'{');
    for member in members {
        out.extend_from_slice(member.as_bytes());
        out.push(b',');
    }
    if rest.trim_ascii_start().starts_with(b"}") {
        out.pop_if(|last| *last == b',');
    }
    out.extend_from_slice(rest);
    Some(())
}

/// Writes a CSV line after the partition values, in a dialect that has quotes.
fn write_line(
    line: &[u8],
    partitions: &Partitions,
    dialect: Dialect,
    columns: usize,
    out: &mut Vec<u8>,
) -> Option<()> {
    if columns > 1 && !line.contains(&dialect.delimiter) {
        return None;
    }
    for (_, value) in &partitions.0 {
        if let Some(value) = value {
            let is_plain =
                value.bytes().all(|b| b.is_ascii_alphanumeric() && b != dialect.delimiter);
            write_cell(value.as_bytes(), !is_plain || csv::is_null_word(value), dialect, out);
        }
        out.push(dialect.delimiter);
    }
    let cells = line.split(|b| *b == dialect.delimiter);
    // The pipeline also reads the quotes of a tab-separated line literally if they do not pair up.
    let has_literal_quotes = line.contains(&b'"')
        && (dialect.quotes == Quotes::Text
            || dialect.delimiter == b'\t'
                && cells.clone().count() == columns
                && csv::cells(std::str::from_utf8(line).ok()?, dialect, &mut Vec::new()).is_err());
    if !has_literal_quotes {
        out.extend_from_slice(line);
        return Some(());
    }
    for cell in cells {
        write_cell(cell.trim_ascii(), cell.contains(&b'"'), dialect, out);
        out.push(dialect.delimiter);
    }
    out.pop();
    Some(())
}

fn write_cell(text: &[u8], is_quoted: bool, dialect: Dialect, out: &mut Vec<u8>) {
    if !is_quoted {
        return out.extend_from_slice(text);
    }
    out.push(b'"');
    for byte in text {
        if *byte == b'"' || *byte == b'\\' && dialect.quotes == Quotes::Escaped {
            out.push(*byte);
        }
        out.push(*byte);
    }
    out.push(b'"');
}
