//! Puts what a JSON document has beside its list of records into those records, so that Bronze keeps
//! all of it.
//!
//! A value such as an account is *shared*: every record gets it as a field. A large value, or a list
//! of objects, which are rows of something else, goes once into the metadata of the first record.

use std::collections::{HashMap, HashSet};

use lakewright_connector::records_path::ADDED_VALUES;
use lakewright_connector::{METADATA_MEMBER, SourceError, SourceNotice, python};
use lakewright_proto::{Advise as _, SourcePosition, Step};
use serde::de::{Deserialize, Deserializer, IgnoredAny, MapAccess, Visitor};
use serde_json::Value;
use serde_json::value::RawValue;

use super::{Framer, Pull};
use crate::common::BOM;
use crate::common::batch::{BatchBuilder, Span};
use crate::files::decode::records::envelope::{BAD_JSON, CONTENT_SKIPPED, Envelope};
use crate::files::find::source::FileError;

/// The most bytes of one shared value, and of all.
const MAX_VALUE_BYTES: usize = 4 << 10;
const MAX_SHARED_BYTES: usize = 16 << 10;
/// A deeper value is kept as a string, because it could make the pipeline reject its record.
const MAX_DEPTH: usize = 100;
/// The size of a block of records together with their shared values.
const BLOCK_BYTES: usize = 4 << 20;
/// The field names of the records that are remembered.
const MAX_NAMES: usize = 10_000;
/// The members that a notice names.
const MAX_NAMED: usize = 20;
/// Starts the name of a shared value, because the records of another file may have that name.
const PREFIX: &str = "document_";

/// What the records of one document get.
#[derive(Debug, Default)]
pub struct Document {
    /// The shared members, each after a comma.
    shared: String,
    /// The offset of the first record, and its metadata member after a comma.
    once: Option<(u64, String)>,
    /// The bytes of the file that make a block.
    pub block_bytes: usize,
    /// Names the values that are not shared.
    pub notice: Option<SourceNotice>,
}

/// What the records of a document show.
#[derive(Default)]
struct Records {
    /// Their field names, folded.
    names: HashSet<String>,
    /// The offset of the first one that is an object.
    first: Option<u64>,
    count: usize,
    bytes: usize,
}

/// The members of an object in their order, including repeated names.
struct Members<'a>(Vec<(String, &'a RawValue)>);

impl<'de> Deserialize<'de> for Members<'de> {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_map(Members(Vec::new()))
    }
}

impl<'de> Visitor<'de> for Members<'de> {
    type Value = Self;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Self, A::Error> {
        while let Some(member) = map.next_entry()? {
            self.0.push(member);
        }
        Ok(self)
    }
}

/// A value outside the list of records.
struct Beside<'a> {
    name: String,
    path: String,
    json: &'a str,
}

/// Reduces a name so that those which could get the same column are equal.
fn folded(name: &str) -> String {
    name.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

fn malformed(why: impl std::fmt::Display) -> FileError {
    let why = format!("the JSON around its list of records is invalid ({why}); correct the file");
    FileError::Bad(BAD_JSON, why)
}

impl Records {
    fn take(&mut self, batch: BatchBuilder) {
        let batch = batch.finish(SourcePosition(String::new()), Vec::new());
        let places = batch.location.iter().flatten();
        for (record, place) in batch.payload.iter().flatten().zip(places) {
            self.count += 1;
            self.bytes += record.len();
            let parse =
                |json: &[u8]| serde_json::from_slice::<HashMap<String, IgnoredAny>>(json).ok();
            let Some(fields) = parse(record).or_else(|| parse(&python::as_json(record)?)) else {
                continue;
            };
            self.first = self.first.or_else(|| place?.parse().ok());
            if self.names.len() < MAX_NAMES {
                self.names.extend(fields.keys().map(|name| folded(name)));
            }
        }
    }
}

/// Lists the members of an object and of those that enclose the records, innermost first.
fn beside<'a>(
    object: &'a str,
    envelope: &Envelope,
    depth: usize,
) -> Result<Vec<Beside<'a>>, FileError> {
    let Some(inner) = envelope.records().get(depth) else { return Ok(Vec::new()) };
    let Members(mut members) = serde_json::from_str(object).map_err(malformed)?;
    let at = members.iter().position(|(name, _)| name == inner);
    let (_, enclosing) = members.remove(at.ok_or_else(|| malformed("the list has no name"))?);
    let mut values = beside(enclosing.get(), envelope, depth + 1)?;
    for (name, value) in members {
        let path = [&envelope.records()[..depth], std::slice::from_ref(&name)].concat().join(".");
        if !envelope.skips(&path) {
            values.push(Beside { name, path, json: value.get() });
        }
    }
    Ok(values)
}

/// Returns whether a value has more than [`MAX_DEPTH`] levels. Brackets in its strings count too.
fn is_deep(json: &str) -> bool {
    let mut depth = 0_usize;
    json.bytes().any(|byte| {
        match byte {
            b'[' | b'{' => depth += 1,
            b']' | b'}' => depth = depth.saturating_sub(1),
            _ => {}
        }
        depth > MAX_DEPTH
    })
}

/// Returns whether a short value has an object within a list.
fn has_rows(json: &str) -> bool {
    fn has(value: &Value, is_listed: bool) -> bool {
        match value {
            Value::Array(elements) => elements.iter().any(|element| has(element, true)),
            Value::Object(fields) => is_listed || fields.values().any(|field| has(field, false)),
            _ => false,
        }
    }
    serde_json::from_str::<Value>(json).is_ok_and(|value| has(&value, false))
}

impl Document {
    /// Reads a whole document with a framer that starts at its first record.
    pub fn read(mut frames: Framer, envelope: Box<Envelope>) -> Result<Self, FileError> {
        let internal = |e: SourceError| FileError::Transient(e.to_string());
        frames.scanner.envelope = Some(envelope);
        let mut records = Records::default();
        let mut has_more = true;
        while has_more {
            let mut batch = BatchBuilder::new();
            match frames.pull(&mut batch, BLOCK_BYTES, "").map_err(internal)? {
                Pull::More => {}
                Pull::Fault(fault) => return Err(fault),
                Pull::End(_) => {
                    frames.deliver_open(&mut batch, "").map_err(internal)?;
                    has_more = false;
                }
            }
            records.take(batch);
        }
        match frames.scanner.envelope.take().filter(|_| !frames.scanner.in_array) {
            Some(envelope) => Self::of(&envelope, records),
            None => Err(FileError::Bad(
                BAD_JSON,
                "the file ends within its list of records; export or copy it again".to_owned(),
            )),
        }
    }

    fn of(envelope: &Envelope, mut records: Records) -> Result<Self, FileError> {
        let list = envelope.records().join(".");
        let bytes = envelope.bytes().ok_or_else(|| {
            FileError::beyond_limit(format!(
                "the document has more than max_record_bytes beside its list {list:?}; to give \
                 each list a table, load it with the records path '*', or name the other lists \
                 in the connector's `skip_lists`"
            ))
        })?;
        let quoted = python::quoted(bytes);
        let bytes = quoted.as_deref().unwrap_or(bytes);
        let text =
            std::str::from_utf8(bytes.strip_prefix(BOM).unwrap_or(bytes)).map_err(malformed)?;
        let mut documents = serde_json::Deserializer::from_str(text).into_iter::<&RawValue>();
        let object =
            documents.next().ok_or_else(|| malformed("it is empty"))?.map_err(malformed)?;
        let trailer = text[documents.byte_offset()..].trim();
        if trailer.contains(['{', '[']) {
            let why = "the file has several JSON documents; save each as a separate file";
            return Err(FileError::Bad(BAD_JSON, why.to_owned()));
        }
        let mut document = Self::default();
        let mut kept = Vec::new();
        let mut named = Vec::new();
        for Beside { mut name, path, json } in beside(object.get(), envelope, 0)? {
            if is_deep(json) {
                kept.push(format!("{}:{}", Value::from(path.as_str()), Value::from(json)));
                named.push(path);
                continue;
            }
            let fits = json.len()
                <= MAX_VALUE_BYTES.min(MAX_SHARED_BYTES.saturating_sub(document.shared.len()));
            if fits && !has_rows(json) {
                name.insert_str(0, PREFIX);
                while !records.names.insert(folded(&name)) {
                    name.insert_str(0, PREFIX);
                }
                document.shared.push_str(&format!(",{}:{json}", Value::from(name)));
                continue;
            }
            kept.push(format!("{}:{json}", Value::from(path.as_str())));
            // The hyperlinks of a page need no table.
            named.extend((!fits || !json.contains("\"href\"")).then_some(path));
        }
        if !trailer.is_empty() {
            kept.push(format!("\"$trailer\":{}", Value::from(trailer)));
            named.push("$trailer".to_owned());
        }
        let metadata = format!(",\"{METADATA_MEMBER}\":{{\"document\":{{{}}}}}", kept.join(","));
        document.once = records.first.filter(|_| !kept.is_empty()).map(|at| (at, metadata));
        let average = records.bytes / records.count.max(1) + 1;
        document.block_bytes = BLOCK_BYTES / (1 + document.shared.len() / average);
        named.truncate(MAX_NAMED);
        document.notice = (!named.is_empty()).then(|| {
            SourceNotice::new(
                CONTENT_SKIPPED,
                format!("read the list {list:?}, and gave {named:?} no columns").advise(
                    "; to give each list a table, pass `{}` to `load`, or set a files connector's \
 `records_path`",
                    [Step::SplitLists],
                ),
            )
        });
        Ok(document)
    }

    /// Appends the values to the objects of a block, and updates the spans.
    pub fn complete(&self, block: Vec<u8>, spans: &mut [Span]) -> Vec<u8> {
        if self.shared.is_empty() && self.once.is_none() {
            return block;
        }
        let mut out = Vec::with_capacity(block.len() + spans.len() * self.shared.len());
        for span in spans {
            let record = &block[span.at..span.at + span.len];
            let once = self.once.as_ref().filter(|(place, _)| *place == span.place);
            let added =
                [self.shared.as_str(), once.map_or("", |(_, member)| member.as_str())].concat();
            span.at = out.len();
            match record {
                [b'{', members @ .., b'}'] if !added.is_empty() => {
                    let members = members.trim_ascii_end();
                    out.push(b'{');
                    out.extend_from_slice(members);
                    if !members.is_empty() {
                        out.extend_from_slice(ADDED_VALUES.as_bytes());
                    }
                    out.extend_from_slice(&added.as_bytes()[1..]);
                    out.push(b'}');
                }
                // A malformed record stays as it is, for the pipeline to reject.
                _ => out.extend_from_slice(record),
            }
            span.len = out.len() - span.at;
        }
        out
    }
}
