//! Clears a person's identifiers from the records and rows that only refer to them.
//!
//! The name and addresses beside such an identifier are cleared with it: `owner_name` with
//! `owner_email`, or the `Phone` of a team member with their `Email`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use arrow::compute::kernels::zip::zip;
use arrow::compute::{cast, nullif, take};
use arrow_array::cast::AsArray;
use arrow_array::{
    Array, ArrayRef, BooleanArray, ListArray, RecordBatch, StringArray, UInt32Array,
};
use arrow_buffer::OffsetBuffer;
use arrow_schema::{ArrowError, DataType, Field};
use lakewright_catalog::records::TermScope;
use serde_json::{Map, Value, json};

use super::matcher::{Subject, holds_values};
use super::roles::{Name, Role, is_reference};
use super::text::{cells, is_json, located_scalars};
use crate::pipeline::bronze;
use crate::pipeline::scan::json_text;

/// How deep JSON texts within JSON strings are searched.
const MAX_DEPTH: u8 = 3;

/// The new values of some rows of a column.
type Replacements = BTreeMap<usize, Option<String>>;

/// The strongest reference to the subject in one row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reference {
    /// What the name of its column or field says.
    pub role: Role,
    /// The position of that column.
    pub column: usize,
}

impl Subject {
    /// Returns each row's reference to the subject, which is to be cleared unless the row is erased.
    pub fn references(
        &self,
        table: &str,
        rows: &RecordBatch,
    ) -> Result<Vec<Option<Reference>>, ArrowError> {
        let mut references = vec![None; rows.num_rows()];
        for (at, field) in rows.schema_ref().fields().iter().enumerate() {
            let name = field.name().as_str();
            if self.keeps_references && holds_values(name) && self.reads(table, name) {
                cells(rows.column(at), &mut |row, cell| {
                    let role = self.role_in(table, name, cell);
                    let role = role.filter(|_| self.is_cleared(&[name], cell, MAX_DEPTH));
                    references[row] =
                        references[row].max(role.map(|role| Reference { role, column: at }));
                })?;
            }
        }
        Ok(references)
    }

    /// Returns the rows without their references.
    pub fn clear(&self, table: &str, rows: &RecordBatch) -> Result<RecordBatch, ArrowError> {
        let references = self.references(table, rows)?;
        if references.iter().all(Option::is_none) {
            return Ok(rows.clone());
        }
        let fields = rows.schema_ref().fields();
        let mut changes = vec![Replacements::new(); fields.len()];
        let mut holders = BTreeSet::new();
        for (at, field) in fields.iter().enumerate().filter(|(_, field)| holds_values(field.name()))
        {
            let path = [field.name().as_str()];
            cells(rows.column(at), &mut |row, cell| {
                if references[row].is_none() || !self.is_cleared(&path, cell, MAX_DEPTH) {
                    return;
                }
                let json = is_json(cell).then(|| self.clear_json(&path, cell, MAX_DEPTH));
                if json.is_none() && is_reference(&path) {
                    holders.insert((row, Name::parse(field.name()).holder));
                }
                changes[at].insert(row, json);
            })?;
        }
        let mut columns = Vec::new();
        for (at, field) in fields.iter().enumerate() {
            let name = Name::parse(field.name());
            let old = rows.column(at);
            if let Some(list) = old.as_list_opt::<i32>().filter(|_| !changes[at].is_empty()) {
                columns.push(self.without_elements(field.name(), list, &changes[at])?);
                continue;
            }
            let beside = holders.iter().filter(|(_, of)| name.is_detail && *of == name.holder);
            changes[at].extend(beside.map(|(row, _)| (*row, None)));
            columns.push(replace(field, old, &changes[at])?);
        }
        RecordBatch::try_new(rows.schema(), columns)
    }

    /// Empties the texts that quote the subject. It is for rows that only describe a record.
    pub fn clear_quotes(&self, rows: &RecordBatch) -> Result<RecordBatch, ArrowError> {
        let mut columns = Vec::new();
        for (field, old) in rows.schema_ref().fields().iter().zip(rows.columns()) {
            let mut changes = Replacements::new();
            if self.keeps_references && ["detail", "payload"].contains(&field.name().as_str()) {
                cells(old, &mut |row, cell| {
                    changes.extend(self.text(cell.as_bytes()).then_some((row, None)));
                })?;
            }
            columns.push(replace(field, old, &changes)?);
        }
        RecordBatch::try_new(rows.schema(), columns)
    }

    /// Returns Bronze rows in which the marked records have lost their references.
    pub fn clear_records(
        &self,
        rows: &RecordBatch,
        marked: &[bool],
    ) -> Result<RecordBatch, ArrowError> {
        let input = bronze::from_rows(rows)?;
        let texts = json_text::records(&input, &mut BTreeMap::new()).json;
        let mut payloads = Replacements::new();
        let mut formats = Replacements::new();
        for row in (0..rows.num_rows()).filter(|row| marked[*row]) {
            let mut payload = self.clear_json(&[], texts.value(row), MAX_DEPTH);
            if let Some((dialect, header)) = bronze::csv_of(input.format.value(row)) {
                let delimiter = char::from(dialect.delimiter);
                payload = csv_line(&payload, header, delimiter)?;
                let plain = format!("csv{delimiter}:{header}");
                formats.insert(row, Some(bronze::stored_format(&plain, input.is_lossy[row])));
            }
            payloads.insert(row, Some(payload));
        }
        let mut columns = rows.columns().to_vec();
        for (name, changes) in [("payload", payloads), ("_payload_format", formats)] {
            let at = rows.schema_ref().index_of(name)?;
            columns[at] = replace(rows.schema_ref().field(at), rows.column(at), &changes)?;
        }
        RecordBatch::try_new(rows.schema(), columns)
    }

    /// Returns whether a value at a path is or contains an identifier to clear. That of a column can
    /// be any number, so it counts only under the name of a reference.
    fn is_cleared(&self, path: &[&str], text: &str, depth: u8) -> bool {
        if depth > 0 && is_json(text) {
            return self.clear_json(path, text, depth) != text;
        }
        let mut is_found = false;
        self.visit_terms(text, &mut |term| {
            let has_column = matches!(term.scope, TermScope::Column { .. });
            is_found |= term.keeps_references && (!has_column || is_reference(path));
        });
        is_found
    }

    /// Returns a JSON text with nulls in place of the references. `outer` leads to the text.
    fn clear_json(&self, outer: &[&str], json: &str, depth: u8) -> String {
        let mut edits: BTreeMap<usize, (Range<usize>, String)> = BTreeMap::new();
        let mut holders = BTreeSet::new();
        let mut details = Vec::new();
        located_scalars(json, &mut |scalar| {
            let names = scalar.path.iter().map(|name| &**name);
            let path: Vec<&str> = outer.iter().copied().chain(names).collect();
            let name = Name::parse(path.last().copied().unwrap_or_default());
            let holder = is_reference(&path).then_some((scalar.object, name.holder));
            if !self.is_cleared(&path, scalar.text, depth - 1) {
                let holder = holder.filter(|_| name.is_detail && !scalar.is_name);
                details.extend(holder.map(|holder| (holder, scalar.span.clone())));
                return;
            }
            let new = if scalar.is_name {
                json!("")
            } else if depth > 1 && is_json(scalar.text) {
                json!(self.clear_json(&path, scalar.text, depth - 1))
            } else {
                holders.extend(holder);
                Value::Null
            };
            edits.insert(scalar.span.start, (scalar.span.clone(), new.to_string()));
        });
        for (_, span) in details.into_iter().filter(|(holder, _)| holders.contains(holder)) {
            edits.insert(span.start, (span, "null".to_owned()));
        }
        let mut cleared = json.to_owned();
        for (span, new) in edits.into_values().rev() {
            cleared.replace_range(span, &new);
        }
        cleared
    }

    /// Removes the references from the lists of some rows.
    fn without_elements(
        &self,
        name: &str,
        list: &ListArray,
        rows: &Replacements,
    ) -> Result<ArrayRef, ArrowError> {
        let mut removed = BTreeSet::new();
        cells(list.values(), &mut |at, text| {
            removed.extend(self.is_cleared(&[name], text, MAX_DEPTH).then_some(at));
        })?;
        let mut kept = Vec::new();
        let mut lengths = Vec::new();
        for (row, bounds) in list.offsets().windows(2).enumerate() {
            let before = kept.len();
            let elements = bounds[0] as usize..bounds[1] as usize;
            let stays = |at: &usize| !(rows.contains_key(&row) && removed.contains(at));
            kept.extend(elements.filter(stays).map(|at| at as u32));
            lengths.push(kept.len() - before);
        }
        let values = take(list.values(), &UInt32Array::from(kept), None)?;
        let (item, _, _, nulls) = list.clone().into_parts();
        Ok(Arc::new(ListArray::try_new(item, OffsetBuffer::from_lengths(lengths), values, nulls)?))
    }
}

/// Changes some values of a column. One that cannot be null gets an empty text instead.
fn replace(field: &Field, old: &ArrayRef, changes: &Replacements) -> Result<ArrayRef, ArrowError> {
    if changes.is_empty() {
        return Ok(Arc::clone(old));
    }
    let rows = 0..old.len();
    let marked: BooleanArray = rows.clone().map(|row| Some(changes.contains_key(&row))).collect();
    if old.data_type().is_nested() && !matches!(old.data_type(), DataType::Dictionary(..)) {
        return nullif(old, &marked);
    }
    let empty = (!field.is_nullable()).then_some("");
    let texts: StringArray = rows.map(|row| changes.get(&row)?.as_deref().or(empty)).collect();
    zip(&marked, &cast(&texts, old.data_type())?, old)
}

/// Writes the JSON form of a CSV record as a line again. `header` is a JSON array of names.
fn csv_line(json: &str, header: &str, delimiter: char) -> Result<String, ArrowError> {
    let invalid = |e: serde_json::Error| ArrowError::JsonError(e.to_string());
    let values: Map<String, Value> = serde_json::from_str(json).map_err(invalid)?;
    let names: Vec<String> = serde_json::from_str(header).map_err(invalid)?;
    let cell = |name: &String| match values.get(name).and_then(Value::as_str) {
        Some(text) => format!("\"{}\"", text.replace('"', "\"\"")),
        None => String::new(),
    };
    Ok(Vec::from_iter(names.iter().map(cell)).join(&delimiter.to_string()))
}
