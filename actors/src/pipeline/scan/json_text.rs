//! Converts records of any payload format to JSON text, rejecting those that cannot be converted.

use std::collections::BTreeMap;

use arrow_array::builder::StringViewBuilder;
use arrow_array::{Array, StringViewArray};
use lakewright_connector::csv::{self, Dialect};
use xxhash_rust::xxh3::xxh3_64;

use super::null_words::{TypedFields, csv_value};
use crate::pipeline::bronze::{Input, OVERSIZE, csv_of};
use crate::pipeline::verdict::reject::{Reason, Reject};

/// The maximum number of header characters in an error message.
const SHOWN: usize = 200;

/// Records as text.
pub struct Texts {
    /// One string per record, empty if the record is rejected.
    pub json: StringViewArray,
    /// Whether all records are unmodified.
    pub as_received: bool,
    /// Flags by row.
    pub marks: Vec<(u32, &'static str)>,
    /// The hashes of the records whose text would differ if they were lossy, as they would then be.
    /// Row IDs derive from that form, so that a redelivered record matches its stored row.
    pub lossy_hashes: BTreeMap<usize, u64>,
}

/// Flags a record with fewer cells than columns. The remaining columns are null.
pub(super) const SHORT: &str = "short_row";
/// Flags a lossy record in which `NaN` or an infinity was replaced with null.
const NO_NUMBER: &str = "not_a_number";

impl Texts {
    /// Wraps records that need no conversion.
    pub(super) fn unmodified(json: StringViewArray) -> Self {
        Self { json, as_received: true, marks: Vec::new(), lossy_hashes: BTreeMap::new() }
    }

    /// Turns the non-finite numbers that the scanner found, which are not JSON, into strings. In a
    /// lossy record they become null.
    pub fn replace_non_finite(&mut self, non_finite: &[(u32, u32, u32)], is_lossy: &[bool]) {
        let mut out = StringViewBuilder::with_capacity(self.json.len());
        let mut numbers = non_finite.iter().peekable();
        for (row, is_lossy) in is_lossy.iter().enumerate() {
            let text = self.json.value(row);
            let mut quoted = String::new();
            let mut nulled = String::new();
            let mut taken = 0;
            while let Some((_, from, to)) = numbers.next_if(|(r, ..)| *r as usize == row) {
                let before = &text[taken..*from as usize];
                quoted.extend([before, "\"", &text[*from as usize..*to as usize], "\""]);
                nulled.extend([before, "null"]);
                taken = *to as usize;
            }
            if taken == 0 {
                out.append_value(text);
            } else if *is_lossy {
                self.marks.push((row as u32, NO_NUMBER));
                out.append_value(nulled + &text[taken..]);
            } else {
                self.lossy_hashes.insert(row, xxh3_64((nulled + &text[taken..]).as_bytes()));
                out.append_value(quoted + &text[taken..]);
            }
        }
        self.json = out.finish();
        self.as_received = false;
    }
}

/// Converts a batch to JSON text without regard to a pack.
pub fn records(input: &Input, rejects: &mut BTreeMap<usize, Reject>) -> Texts {
    records_for(input, &TypedFields::default(), rejects)
}

/// Converts a batch to JSON text for a pack that has these `typed` fields.
pub fn records_for(
    input: &Input,
    typed: &TypedFields,
    rejects: &mut BTreeMap<usize, Reject>,
) -> Texts {
    let is_json = |f: &str| f == "json" || f == "parquet_json" || f == "sheet_json";
    if rejects.is_empty() && input.format.iter().all(|f| f.is_some_and(is_json)) {
        // Avoid copying if all payloads are valid UTF-8.
        if let Ok(json) = input.payload.rendered().to_string_view() {
            return Texts::unmodified(json);
        }
    }
    let mut out = StringViewBuilder::with_capacity(input.payload.len());
    let mut header = Header::default();
    let mut marks = Vec::new();
    let mut lossy_hashes = BTreeMap::new();
    let mut text = Vec::new();
    for row in 0..input.payload.len() {
        text.clear();
        let written = match rejects.contains_key(&row) {
            true => Ok(Written::default()),
            false => write_record(input, row, typed, &mut header, &mut text),
        };
        match written {
            Ok(Written { is_short, lossy_hash }) => {
                marks.extend(is_short.then_some((row as u32, SHORT)));
                lossy_hashes.extend(lossy_hash.map(|hash| (row, hash)));
            }
            Err(reject) => {
                rejects.insert(row, reject);
                text.clear();
            }
        }
        // The output was assembled from valid UTF-8.
        out.append_value(std::str::from_utf8(&text).unwrap_or_default());
    }
    Texts { json: out.finish(), as_received: false, marks, lossy_hashes }
}

/// What the conversion of a record has shown.
#[derive(Default)]
struct Written {
    /// Whether it has too few cells.
    is_short: bool,
    /// Its entry in [`Texts::lossy_hashes`].
    lossy_hash: Option<u64>,
}

/// The columns of a CSV file.
#[derive(Default)]
struct Header {
    /// The header as encoded in the payload format.
    encoded: String,
    names: Vec<String>,
    /// Column indexes and their JSON keys, with quotes and colon, sorted by name.
    keys: Vec<(usize, String)>,
    /// Whether each column keeps its null words.
    keep_words: Vec<bool>,
}

impl Header {
    fn new(encoded: &str, typed: &TypedFields) -> Result<Self, Reject> {
        let names: Vec<String> = serde_json::from_str(encoded).map_err(|e| {
            Reject::new(Reason::Internal, format!("cannot parse the stored CSV header: {e}"))
        })?;
        let mut order: Vec<usize> = (0..names.len()).collect();
        order.sort_by_key(|column| &names[*column]);
        let key = |column: usize| (column, format!("{}:", serde_json::json!(names[column])));
        let keys = order.into_iter().map(key).collect();
        Ok(Self { encoded: encoded.to_owned(), keys, keep_words: typed.keep_words(&names), names })
    }
}

/// Writes a record as JSON.
fn write_record(
    input: &Input,
    row: usize,
    typed: &TypedFields,
    header: &mut Header,
    out: &mut Vec<u8>,
) -> Result<Written, Reject> {
    let bytes = input.payload.value(row);
    let format = input.format.value(row);
    if let Some(rest) = format.strip_prefix(OVERSIZE) {
        let length = rest.split(':').next().unwrap_or_default();
        let detail = format!(
            "the record has {length} bytes, which exceeds the connector's max_record_bytes; only \
             its beginning is stored"
        );
        return Err(Reject::new(Reason::Oversize, detail));
    }
    let csv_format = csv_of(format);
    let text = simdutf8::compat::from_utf8(bytes).map_err(|e| {
        let why = format!("invalid UTF-8 at byte {}", e.valid_up_to());
        let hint = "; set the file's `encoding` on the connector and start a full run";
        Reject::new(Reason::InvalidUtf8, why + if csv_format.is_some() { hint } else { "" })
    })?;
    let Some((dialect, names)) = csv_format else {
        out.extend_from_slice(text.as_bytes());
        return Ok(Written::default());
    };
    if header.encoded != names {
        *header = Header::new(names, typed)?;
    }
    let mut cells = Vec::with_capacity(header.names.len());
    csv_cells(text, dialect, &header.names, &mut cells)?;
    let is_lossy = input.is_lossy[row];
    write_cells(&cells, header, is_lossy, out);
    let has_words = !is_lossy && cells.iter().any(|cell| csv::is_null_word(&cell.text));
    let lossy_hash = has_words.then(|| {
        let mut lossy = Vec::with_capacity(out.len());
        write_cells(&cells, header, true, &mut lossy);
        xxh3_64(&lossy)
    });
    Ok(Written { is_short: cells.len() < header.names.len(), lossy_hash })
}

/// Splits a line of a table that has this many `columns`. Inference must see the same cells.
pub(crate) fn split_line<'a>(
    line: &'a str,
    dialect: Dialect,
    columns: usize,
    cells: &mut Vec<csv::Cell<'a>>,
) -> Result<(), &'static str> {
    let line = line.trim_end_matches(['\r', '\n']);
    let Err(why) = csv::cells(line, dialect, cells) else { return Ok(()) };
    // Tab-separated files often contain literal quotes.
    let plain = Dialect { quotes: csv::Quotes::Text, ..dialect };
    let is_plain = dialect.delimiter == b'\t'
        && csv::cells(line, plain, cells).is_ok()
        && cells.len() == columns;
    is_plain.then_some(()).ok_or(why)
}

/// Splits a CSV line into at most as many cells as there are `names`.
pub(super) fn csv_cells<'a>(
    line: &'a str,
    dialect: Dialect,
    names: &[String],
    cells: &mut Vec<csv::Cell<'a>>,
) -> Result<(), Reject> {
    let columns = names.len();
    split_line(line, dialect, columns, cells).map_err(|why| Reject::new(Reason::Parse, why))?;
    while cells.len() > columns && cells.last().is_some_and(csv::Cell::is_empty) {
        cells.pop();
    }
    // A single cell is probably free text, not a short row.
    if cells.len() > columns || cells.len() == 1 && columns > 1 {
        let names: String = names.join(", ").chars().take(SHOWN).collect();
        let detail = format!(
            "the row has {} cells separated by {:?}, but the header has {columns}: {names}",
            cells.len(),
            char::from(dialect.delimiter)
        );
        return Err(Reject::new(Reason::Parse, detail));
    }
    Ok(())
}

/// Writes the cells of a CSV line as an object of strings. Empty cells become null.
fn write_cells(cells: &[csv::Cell<'_>], header: &Header, is_lossy: bool, out: &mut Vec<u8>) {
    for (i, (column, key)) in header.keys.iter().enumerate() {
        out.push(if i == 0 { b'{' } else { b',' });
        out.extend_from_slice(key.as_bytes());
        let keeps_words = !is_lossy && header.keep_words[*column];
        match cells.get(*column).and_then(|cell| csv_value(cell, keeps_words)) {
            Some(text) => write_text(text, out),
            None => out.extend_from_slice(b"null"),
        }
    }
    out.extend_from_slice(if header.keys.is_empty() { b"{}" } else { b"}" });
}

/// Writes a JSON string.
fn write_text(text: &str, out: &mut Vec<u8>) {
    if text.bytes().any(|b| b < 0x20 || b == b'"' || b == b'\\') {
        // Writing into memory cannot fail.
        let _ = serde_json::to_writer(out, text);
    } else {
        out.push(b'"');
        out.extend_from_slice(text.as_bytes());
        out.push(b'"');
    }
}

/// Unescapes the contents of a JSON string into `out`.
pub fn unescape(raw: &[u8], out: &mut Vec<u8>) -> Result<(), &'static str> {
    let mut rest = raw;
    while let Some(at) = memchr::memchr(b'\\', rest) {
        out.extend_from_slice(&rest[..at]);
        let (plain, used) = match rest.get(at + 1) {
            Some(b'n') => ('\n', 2),
            Some(b'r') => ('\r', 2),
            Some(b't') => ('\t', 2),
            Some(b'b') => ('\u{8}', 2),
            Some(b'f') => ('\u{c}', 2),
            Some(c @ (b'"' | b'\\' | b'/')) => (char::from(*c), 2),
            Some(b'u') => unicode(&rest[at..]).ok_or("unpaired surrogate in string")?,
            _ => return Err("invalid escape in string"),
        };
        let mut buffer = [0; 4];
        out.extend_from_slice(plain.encode_utf8(&mut buffer).as_bytes());
        rest = &rest[at + used..];
    }
    out.extend_from_slice(rest);
    Ok(())
}

/// Decodes `\uXXXX` or a surrogate pair. Returns the character and the bytes consumed.
fn unicode(raw: &[u8]) -> Option<(char, usize)> {
    let unit = |at: usize| -> Option<u32> {
        let digits = raw.get(at..at + 6)?.strip_prefix(b"\\u")?;
        u32::from_str_radix(std::str::from_utf8(digits).ok()?, 16).ok()
    };
    match unit(0)? {
        high @ 0xd800..=0xdbff => {
            let low = unit(6).filter(|low| (0xdc00..=0xdfff).contains(low))?;
            Some((char::from_u32(0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00))?, 12))
        }
        unit => Some((char::from_u32(unit)?, 6)),
    }
}
