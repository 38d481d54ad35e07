//! Finds record boundaries in one pass. Scanning can resume at any byte, so records of any length
//! need constant memory.
//!
//! An unclosed quote or missing brace can hide the end of a record. [`Scanner::cut`] then finds the
//! next record, so that only the malformed one is rejected.

mod lines;
mod values;

use lakewright_connector::csv::Dialect;
use memchr::memchr;

use super::envelope::Envelope;
use lines::CsvLine;
use values::JsonValue;

/// How records are separated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Framing {
    /// Newlines.
    Line,
    /// Unquoted newlines. Quotes count only around a whole cell, so `5" pipe` is unquoted.
    Csv(Dialect),
    /// JSON values, or the elements of a top-level array.
    Json,
    /// The elements of one array. Anything after the array goes to the envelope.
    Elements,
}

/// The result of scanning a chunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScanResult {
    /// The record ends after this many bytes, including the newline.
    End(usize),
    /// The record continues in the next chunk.
    More,
    /// The record was found to be malformed after this many bytes.
    Broken(usize),
}

/// The state within a record.
#[derive(Clone, Debug)]
pub struct Scanner {
    framing: Framing,
    /// Within a top-level JSON array: kept in the position.
    pub in_array: bool,
    /// Whether the CSV record that ended last has a newline within quotes.
    pub was_multiline: bool,
    /// Whether the record array has ended.
    is_over: bool,
    /// The document around the record array.
    pub envelope: Option<Box<Envelope>>,
    line: CsvLine,
    value: JsonValue,
    /// The indentation of the current record.
    indent: usize,
}

impl Scanner {
    /// Starts between records.
    pub fn new(framing: Framing, in_array: bool) -> Self {
        Self {
            framing,
            in_array,
            was_multiline: false,
            // A reader that resumes after the array must not find more records.
            is_over: framing == Framing::Elements && !in_array,
            envelope: None,
            line: CsvLine::default(),
            value: JsonValue::default(),
            indent: 0,
        }
    }

    /// Returns how records are separated.
    pub fn framing(&self) -> Framing {
        self.framing
    }

    fn is_json(&self) -> bool {
        matches!(self.framing, Framing::Json | Framing::Elements)
    }

    /// Consumes leading separators and returns their length.
    pub fn gap(&mut self, bytes: &[u8]) -> usize {
        if self.is_over {
            if let Some(envelope) = &mut self.envelope {
                envelope.feed(bytes);
            }
            return bytes.len();
        }
        if !self.is_json() {
            return bytes.iter().take_while(|b| matches!(b, b'\n' | b'\r')).count();
        }
        let mut n = 0;
        for b in bytes {
            match b {
                b'\n' | b'\r' => self.indent = 0,
                b' ' | b'\t' => self.indent += 1,
                b',' => {}
                b'[' if !self.in_array => self.in_array = true,
                b']' if self.in_array => {
                    self.in_array = false;
                    if self.framing == Framing::Elements {
                        self.is_over = true;
                        return n + self.gap(&bytes[n..]);
                    }
                }
                _ => break,
            }
            n += 1;
        }
        n
    }

    /// Continues scanning the current record.
    pub fn scan(&mut self, bytes: &[u8]) -> ScanResult {
        let outcome = match self.framing {
            Framing::Line => {
                memchr(b'\n', bytes).map_or(ScanResult::More, |i| ScanResult::End(i + 1))
            }
            Framing::Csv(dialect) => self.line.scan(bytes, dialect),
            Framing::Json | Framing::Elements => self.value.scan(bytes),
        };
        if outcome != ScanResult::More {
            self.was_multiline = self.line.is_multiline;
            self.begin();
        }
        outcome
    }

    /// Resets the state for a new record.
    pub fn begin(&mut self) {
        self.line = CsvLine::default();
        self.value = JsonValue::default();
    }

    /// Returns the start of the next record after a malformed one, if it can be determined.
    pub fn cut(&self, record: &[u8]) -> Option<usize> {
        match self.framing {
            Framing::Line => None,
            Framing::Csv(_) => memchr(b'\n', record).map(|i| i + 1).filter(|n| *n < record.len()),
            // Look for an object that starts a line and is indented no more than this one.
            Framing::Json | Framing::Elements => values::next_object(record, self.indent.max(1)),
        }
    }

    /// Returns the length of a record without its line terminator.
    pub fn content(&self, record: &[u8]) -> usize {
        if self.is_json() {
            return record.trim_ascii_end().len();
        }
        match record {
            [.., b'\r', b'\n'] => record.len() - 2,
            [.., b'\n'] => record.len() - 1,
            _ => record.len(),
        }
    }
}
