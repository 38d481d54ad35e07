//! Detects the layout of a JSON file: one record per line, concatenated values, or an array, which
//! may be nested in an API response.

use std::io::Read;

use lakewright_connector::SourceNotice;
use lakewright_connector::records_path::{ALL_LISTS, WHOLE_DOCUMENT, is_in_column};
use lakewright_proto::{Advise as _, Step};

use super::envelope::Envelope;
use super::sample::Sample;
use super::scanner::{Framing, ScanResult, Scanner};
use crate::common::BOM;
use crate::files::config::FilesConfig;
use crate::files::find::source::FileError;

/// A search for all lists of a document ends after this many.
const MAX_LISTS: usize = 1_000;
/// Maximum nesting depth of the record array.
const DEPTH: usize = 3;
/// Keys that conventionally hold the record array.
const LISTS: [&str; 6] = ["records", "rows", "results", "data", "value", "features"];
/// Keys of wrapper objects around the record array.
const WRAPPER_KEYS: [&str; 9] =
    ["data", "d", "result", "results", "response", "body", "payload", "hits", "_embedded"];
/// Words in the keys of a page of records.
const PAGE_WORDS: [&str; 6] = ["next", "more", "cursor", "token", "total", "pagin"];
/// The notice kind for a document with several lists that is read as one record.
pub const LISTS_NESTED: &str = "lists_nested";
/// The lists that such a notice names.
const MAX_NAMED: usize = 20;
/// Keys that identify an object as a record.
const RECORD_KEYS: [&str; 8] = ["id", "_id", "uuid", "key", "arn", "name", "email", "number"];

/// The layout of the records in a JSON file.
#[derive(Debug)]
pub struct Form {
    /// How records are separated.
    pub framing: Framing,
    /// The offset of the first record.
    pub start: u64,
    /// Whether the first record is a list.
    pub has_lists: bool,
    /// The document up to `start`, if the records are a list in one.
    pub envelope: Option<Box<Envelope>>,
    /// A doubt about the layout.
    pub notice: Option<SourceNotice>,
    /// Whether the file is one document, in which the records were searched for.
    is_detected: bool,
}

impl Form {
    fn whole(framing: Framing) -> Self {
        Self {
            framing,
            start: 0,
            has_lists: false,
            envelope: None,
            notice: None,
            is_detected: false,
        }
    }

    /// Describes the list at which an envelope has arrived.
    fn list(envelope: Envelope) -> Self {
        let start = envelope.length();
        let envelope = Some(Box::new(envelope));
        Self { start, envelope, ..Self::whole(Framing::Elements) }
    }
}

/// Detects the layout, falling back to `named`, which the file name implies. `path` locates the
/// record array; an empty path disables the search for one.
fn form(
    read: Box<dyn Read + Send>,
    named: Framing,
    path: Option<&str>,
    config: &FilesConfig,
) -> Result<Form, FileError> {
    if let Some(path) = path.filter(|p| !p.is_empty()) {
        let wrong = || format!("no array of records found at {path:?}; check records_path");
        let list = list_at(read, path.trim_start_matches("$."), config, |_| true)?;
        return list.ok_or_else(|| FileError::Bad("no_records", wrong()));
    }
    let sample = Sample::new(read)?;
    let bytes = &sample.bytes[..];
    let whole = sample.whole;
    let begin = begin(bytes);
    let alone = |framing| Ok(Form::whole(framing));
    if let Some(inner) = bytes[begin..].strip_prefix(b"[") {
        let mut lines = bytes[begin..].split(|b| *b == b'\n').map(<[u8]>::trim_ascii);
        let is_row = |line: &[u8]| is_list(line) && line.ends_with(b"]");
        let by_line = !matches!(inner.get(blanks(inner)), Some(b'{' | b'[' | b']'))
            && lines.next().is_some_and(is_row)
            && lines.next().is_some_and(is_row);
        let framing = if by_line { Framing::Line } else { Framing::Json };
        return Ok(Form { has_lists: by_line || is_list(inner), ..Form::whole(framing) });
    }
    if bytes.get(begin) != Some(&b'{') {
        return alone(named);
    }
    let wrapped_or = |framing| {
        // An NDJSON file may have only one line so far.
        let is_open = path.is_none() && named != Framing::Line;
        let object = if is_open { examine(bytes, begin, DEPTH) } else { Object::Record };
        let detected_form = match object {
            Object::Record => Form::whole(framing),
            Object::Page(start) | Object::EmptyPage(start) => {
                Form::list(Envelope::new(&bytes[..start], config.max_record_bytes))
            }
            Object::Lists(keys) => {
                Form { notice: Some(nested_notice(&keys)), ..Form::whole(framing) }
            }
        };
        Ok(Form { is_detected: is_open, ..detected_form })
    };
    match Scanner::new(Framing::Json, false).scan(&bytes[begin..]) {
        ScanResult::End(n) => {
            let (value, rest) = bytes[begin..].split_at(n);
            let is_line = !value.contains(&b'\n');
            let gap = rest.iter().take_while(|b| b.is_ascii_whitespace()).count();
            match rest.get(gap) {
                None if whole => wrapped_or(named),
                None => alone(named),
                Some(_) if is_line && rest[..gap].contains(&b'\n') => alone(Framing::Line),
                Some(_) => alone(Framing::Json),
            }
        }
        // The first record is broken, or the value is long.
        _ if is_mostly_lines(&bytes[begin..]) => alone(Framing::Line),
        _ => wrapped_or(Framing::Json),
    }
}

fn is_list(bytes: &[u8]) -> bool {
    bytes.trim_ascii_start().starts_with(b"[")
}

fn begin(bytes: &[u8]) -> usize {
    let mark = if bytes.starts_with(BOM) { BOM.len() } else { 0 };
    mark + blanks(&bytes[mark..])
}

fn blanks(bytes: &[u8]) -> usize {
    bytes.iter().take_while(|b| b.is_ascii_whitespace()).count()
}

fn is_mostly_lines(bytes: &[u8]) -> bool {
    let lines = bytes.split(|b| *b == b'\n').map(|l| l.trim_ascii()).filter(|l| !l.is_empty());
    let mut all = 0;
    let mut objects = 0;
    for line in lines.take(1_000) {
        all += 1;
        objects += usize::from(line.len() > 2 && line.starts_with(b"{") && line.ends_with(b"}"));
    }
    all > 1 && objects * 2 >= all
}

/// Iterates over an object's keys and value offsets, up to the end of the sample.
struct Members<'a> {
    bytes: &'a [u8],
    at: usize,
}

impl<'a> Iterator for Members<'a> {
    type Item = (&'a str, usize);

    fn next(&mut self) -> Option<Self::Item> {
        self.at += blanks(self.bytes.get(self.at..)?);
        // Expect the opening brace or the comma after the previous member.
        if !matches!(self.bytes.get(self.at)?, b'{' | b',') {
            return None;
        }
        self.at += 1;
        self.at += blanks(&self.bytes[self.at..]);
        let from = self.at + 1;
        let end = from + memchr::memchr(b'"', self.bytes.get(from..)?)?;
        let key = std::str::from_utf8(&self.bytes[from..end]).ok()?;
        let colon = end + 1 + blanks(&self.bytes[end + 1..]);
        if self.bytes.get(colon) != Some(&b':') {
            return None;
        }
        let value = colon + 1 + blanks(&self.bytes[colon + 1..]);
        self.at = match Scanner::new(Framing::Json, false).scan(&self.bytes[value..]) {
            ScanResult::End(n) => value + n,
            _ => self.bytes.len(),
        };
        Some((key, value))
    }
}

/// What a JSON object is.
enum Object<'a> {
    Record,
    /// An API response whose records start at this offset.
    Page(usize),
    /// The same without records.
    EmptyPage(usize),
    /// An API response with lists of records under these keys.
    Lists(Vec<&'a str>),
}

/// An array of objects.
struct List<'a> {
    key: &'a str,
    /// The offset after its opening bracket.
    start: usize,
    /// Whether it is in a conventional place for records.
    is_known: bool,
}

fn nested_notice(keys: &[&str]) -> SourceNotice {
    let message = format!(
        "read the document as one record, because it has several lists, such as {:?}",
        &keys[..keys.len().min(MAX_NAMED)]
    )
    .advise(
        "; to give each list a table, pass `{}` to `load`, or set a files connector's \
         `records_path`",
        [Step::SplitLists],
    );
    SourceNotice::new(LISTS_NESTED, message)
}

/// Returns the offset just inside an array whose content starts with `first`.
fn inside_list(bytes: &[u8], list: usize, first: u8) -> Option<usize> {
    let inner = bytes.get(list..)?.strip_prefix(b"[")?;
    (inner.get(blanks(inner)) == Some(&first)).then_some(list + 1)
}

/// Returns whether a member of a response may describe an error. `value` continues to its end.
fn is_failure(name: &str, value: &[u8]) -> bool {
    let is_any = |starts: &[&str]| starts.iter().any(|start| value.starts_with(start.as_bytes()));
    match name {
        "status" | "success" => !is_any(&["true", "2", "\"ok", "\"OK", "\"success"]),
        _ if name.contains("error") || name.contains("message") => {
            !is_any(&["null", "false", "0", "\"\"", "[]", "{}"])
        }
        _ => false,
    }
}

/// Returns whether a key identifies the object that has it, and not the request or the next page.
fn is_identifier(key: &str) -> bool {
    let name = key.to_ascii_lowercase();
    let is_key = RECORD_KEYS.contains(&name.as_str())
        || name.ends_with("_id")
        || key.ends_with("Id")
        || key.ends_with("ID");
    is_key && !is_about_page(&name) && !name.contains("request")
}

fn is_about_page(name: &str) -> bool {
    name == "count" || PAGE_WORDS.iter().any(|word| name.contains(word))
}

/// Finds the records of a document: its only array of objects. An object with an identifier is a
/// record itself, unless the array has a conventional name. A wrong guess loses no value.
fn examine(bytes: &[u8], object: usize, depth: usize) -> Object<'_> {
    let mut lists = Vec::new();
    let mut wrapped_keys = Vec::new();
    let mut empty = None;
    let mut has_identifier = false;
    let mut has_paging = false;
    let mut has_failed = false;
    for (key, value) in (Members { bytes, at: object }) {
        let name = key.to_ascii_lowercase();
        let is_known = LISTS.contains(&name.as_str());
        if let Some(start) = inside_list(bytes, value, b'{') {
            lists.push(List { key, start, is_known });
            continue;
        }
        if let Some(start) = inside_list(bytes, value, b']').filter(|_| is_known) {
            empty = Some(start);
            continue;
        }
        if bytes.get(value) == Some(&b'{') && depth > 1 && WRAPPER_KEYS.contains(&name.as_str()) {
            match examine(bytes, value, depth - 1) {
                Object::Page(start) => {
                    lists.push(List { key, start, is_known: false });
                    continue;
                }
                Object::Lists(keys) => wrapped_keys = keys,
                Object::Record | Object::EmptyPage(_) => {}
            }
        }
        has_identifier |= is_identifier(key);
        has_failed |= is_failure(&name, &bytes[value..]);
        has_paging |= is_about_page(&name);
    }
    let has_known = lists.iter().any(|list| list.is_known);
    match (lists.as_slice(), empty) {
        _ if has_identifier && !has_known => Object::Record,
        ([], Some(start)) if has_paging && !has_failed => Object::EmptyPage(start),
        ([], _) if !wrapped_keys.is_empty() => Object::Lists(wrapped_keys),
        ([only], _) if has_known || empty.is_none() => Object::Page(only.start),
        ([_, _, ..], _) => Object::Lists(lists.iter().map(|list| list.key).collect()),
        _ => Object::Record,
    }
}

/// Finds the array at a path such as `result.items`, if `starts` accepts the first byte in it.
fn list_at(
    read: Box<dyn Read + Send>,
    path: &str,
    config: &FilesConfig,
    starts: impl Fn(u8) -> bool,
) -> Result<Option<Form>, FileError> {
    let is_wanted = |list: &str, first: u8| list == path && starts(first);
    let located = Envelope::seek(read, &config.skip_lists, config.max_record_bytes, is_wanted);
    let list = |(envelope, first): (Envelope, u8)| Form {
        has_lists: first == b'[',
        ..Form::list(envelope)
    };
    Ok(located.map_err(|e| FileError::of(&e))?.map(list))
}

/// Determines the layout by the connector's setting, the table's path or else detection.
pub fn table_form(
    open: impl Fn() -> Result<Box<dyn Read + Send>, FileError>,
    named: Framing,
    config: &FilesConfig,
) -> Result<Form, FileError> {
    let mut file_form = form(open()?, named, config.records_path.as_deref(), config)?;
    let path_of = |form: &Form| form.envelope.as_ref().map(|around| around.records().join("."));
    if let Some(shared) = config.table_path.as_ref().filter(|_| file_form.is_detected) {
        let detected = path_of(&file_form);
        let mut lists = Vec::new();
        let shared_table = shared.get();
        let is_column =
            detected.as_ref().is_some_and(|path| is_in_column(path, &shared_table.fields));
        match shared_table.table.as_deref() {
            Some(ALL_LISTS) => {
                let note = |path: &str, first: u8| {
                    lists.extend((first == b'{').then(|| path.to_owned()));
                    lists.len() > MAX_LISTS
                };
                Envelope::seek(open()?, &[], 0, note).map_err(|e| FileError::of(&e))?;
            }
            Some(WHOLE_DOCUMENT) => file_form = form(open()?, named, Some(""), config)?,
            None if is_column => file_form = form(open()?, named, Some(""), config)?,
            Some(path) if detected.as_deref() != Some(path) => {
                file_form = list_at(open()?, path, config, |first| b"{[]".contains(&first))?
                    .unwrap_or(file_form);
            }
            _ => {}
        }
        shared.update(|paths| {
            paths.read = path_of(&file_form);
            paths.lists = lists;
            paths.is_overriding = paths.read != detected;
            paths.table = paths.table.take().or(detected.filter(|_| !is_column));
        });
    }
    Ok(file_form)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    fn of(text: &'static str, path: Option<&str>) -> (Framing, &'static str) {
        let detected =
            form(Box::new(text.as_bytes()), Framing::Json, path, &FilesConfig::default()).unwrap();
        (detected.framing, text[detected.start as usize..].trim_start().split('\n').next().unwrap())
    }

    #[test]
    fn layout_is_detected_from_content() {
        for (text, framing) in [
            ("{\"a\":1}\n{\"a\":2}\n", Framing::Line),
            ("{\"a\":1}\n{\"a\":\n", Framing::Line),
            ("{\"a\":\"x\n{\"a\":2}\n{\"a\":3}\n", Framing::Line),
            ("{\"a\":1}{\"a\":2}", Framing::Json),
            ("{\n \"a\": 1\n}\n{\n \"a\": 2\n}\n", Framing::Json),
            (" [{\"a\":1}]", Framing::Json),
            ("{\"id\":1,\"lines\":[{\"sku\":2}]}", Framing::Json),
            ("{\"a\":[{\"b\":1}],\"c\":[{\"d\":1}]}", Framing::Json),
        ] {
            assert_eq!(of(text, None).0, framing, "{text}");
        }
    }

    #[test]
    fn records_are_found_in_api_responses() {
        for text in [
            "{\"totalSize\":1,\"records\":[{\"a\":1}]}",
            "{\"OpportunitySummaries\":[{\"a\":1}],\"NextToken\":\"x\"}",
            "{\"data\":{\"items\":[{\"a\":1}]}}",
            r#"{"account":"North","transactions":[{"a":1}]}"#,
            r#"{"total_count":2,"incomplete_results":false,"items":[{"a":1}]}"#,
            r#"{"type":"FeatureCollection","name":"roads","features":[{"a":1}]}"#,
            "{\"report\":\"Deals\",\"rows\":[{\"a\":1}]}",
        ] {
            let (framing, rest) = of(text, None);
            assert!(framing == Framing::Elements && rest.starts_with("{\"a\":1}"), "{text}");
            assert_eq!(of(text, Some("")).0, Framing::Json, "an empty path disables detection");
        }
        let nested = "{\"id\":1,\"sold\":{\"lines\":[{\"a\":1}]}}";
        assert!(of(nested, Some("sold.lines")).1.starts_with("{\"a\":1}"));
        assert!(
            form(
                Box::new(nested.as_bytes()),
                Framing::Json,
                Some("lines"),
                &FilesConfig::default()
            )
            .is_err()
        );
    }
}
