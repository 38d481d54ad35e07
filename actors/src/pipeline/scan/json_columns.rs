//! Builds `jsonb` columns from slices of the record text, so numbers keep every digit.

use std::collections::HashMap;

use arrow_array::builder::StringBuilder;
use arrow_array::{StringArray, StringViewArray};
use lakewright_connector::JSON_NULLS;
use lakewright_storage::pack::{Path, Segment};
use serde_json::value::RawValue;

use super::layout::Layout;
use super::{Capture, Scan, string_end};

/// Returns the values of a path, or else of its fallbacks, as JSON.
pub fn column(
    json: &StringViewArray,
    scans: &[Option<Scan>],
    captures: &[Capture],
    layout: &Layout,
    path: &Path,
    compacts: bool,
) -> StringArray {
    let of = |way: &Path| {
        Some(of_slot(json, scans, captures, layout.named(&way.primary_text())?, way, compacts))
    };
    let first = |a: StringArray, b: StringArray| a.iter().zip(&b).map(|(a, b)| a.or(b)).collect();
    path.alternatives()
        .filter_map(of)
        .reduce(first)
        .unwrap_or_else(|| StringArray::new_null(scans.len()))
}

fn of_slot(
    json: &StringViewArray,
    scans: &[Option<Scan>],
    captures: &[Capture],
    slot: u16,
    path: &Path,
    compacts: bool,
) -> StringArray {
    let mut out = StringBuilder::new();
    let mut slot_captures = captures.iter().filter(|c| c.slot == slot).peekable();
    for (row, scan) in scans.iter().enumerate() {
        let mut last = None;
        while let Some(c) = slot_captures.next_if(|c| c.row as usize == row) {
            last = Some(c);
        }
        let record = json.value(row);
        // Captures cannot determine which duplicate wins, so parse the record again.
        let text = if scan.is_some_and(|s| s.duplicate_keys) {
            walk(record, path)
        } else {
            last.map(|c| &record[c.start as usize..c.end as usize])
        };
        match text {
            Some(text) if compacts && has_whitespace(text) => out.append_value(compact(text)),
            None if is_json_null(record, path) => out.append_value("null"),
            text => out.append_option(text),
        }
    }
    out.finish()
}

/// Returns whether the source marks a field's `null` as a JSON value.
fn is_json_null(record: &str, path: &Path) -> bool {
    let ([Segment::Field(name)], true) = (path.0.as_slice(), record.ends_with("\"]}}")) else {
        return false;
    };
    record[..record.len() - 2].rsplit_once(JSON_NULLS).is_some_and(|(_, names)| {
        serde_json::from_str::<Vec<String>>(names).is_ok_and(|names| names.contains(name))
    })
}

fn walk<'a>(record: &'a str, path: &Path) -> Option<&'a str> {
    let mut text = record;
    for name in path.field_names() {
        let mut object: HashMap<String, &'a RawValue> = serde_json::from_str(text).ok()?;
        text = object.remove(name)?.get();
    }
    (text != "null").then_some(text)
}

/// Returns whether there is whitespace between tokens.
fn has_whitespace(text: &str) -> bool {
    let bytes = text.as_bytes();
    let mut i = 0;
    while let Some(b) = bytes.get(i) {
        match b {
            b'"' => i = string_end(bytes, i + 1).unwrap_or(bytes.len()),
            b' ' | b'\n' | b'\r' | b'\t' => return true,
            _ => {}
        }
        i += 1;
    }
    false
}

/// Removes whitespace between tokens.
fn compact(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let mut quoted = false;
    let mut escaped = false;
    for c in text.chars() {
        if quoted || !c.is_ascii_whitespace() {
            out.push(c);
        }
        match c {
            _ if escaped => escaped = false,
            '\\' if quoted => escaped = true,
            '"' => quoted = !quoted,
            _ => {}
        }
    }
    out
}
