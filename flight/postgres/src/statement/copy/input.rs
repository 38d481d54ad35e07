//! Splits the data of `COPY FROM` into columns. The engine then casts text to the table's types.

use std::ops::Range;

use arrow::array::{ArrayRef, BinaryBuilder, RecordBatch};
use bytes::Buf as _;
use pgwire::api::Type;

use super::{BINARY_HEADER, CopyFormat, Kind, flags};
use crate::error::{Result, SqlError, SqlState};
use crate::values::columns::Column;
use crate::values::decode::decode;

/// A batch is complete once its values and their offsets have this size.
const BATCH_BYTES: usize = 4 << 20;
/// Maximum size of a row. It also bounds the effect of a quote that is never closed.
const MAX_ROW_BYTES: usize = 16 << 20;
/// The length of the signature and of the flags that a reader must not ignore.
const REQUIRED_HEADER: usize = 13;
/// The line that ends text data.
const END_MARKER: &[u8] = b"\\.";

/// A field of a line.
struct Field {
    range: Range<usize>,
    /// Whether it has quotes or escapes.
    is_encoded: bool,
}

pub(crate) struct Decoder<'a> {
    format: &'a CopyFormat,
    columns: &'a [Column],
    force_null: Vec<bool>,
    force_not_null: Vec<bool>,
    values: Vec<BinaryBuilder>,
    batch_bytes: usize,
    /// The data after the last complete row.
    pending: Vec<u8>,
    /// The size at which `pending` is scanned again. Doubling it keeps long rows linear in time.
    retry_at: usize,
    fields: Vec<Field>,
    unescaped: Vec<u8>,
    /// The ending of the first line, which all others must share.
    line_end: Option<Vec<u8>>,
    line: u64,
    awaits_header: bool,
    has_ended: bool,
}

impl<'a> Decoder<'a> {
    pub(crate) fn new(format: &'a CopyFormat, columns: &'a [Column]) -> Result<Self> {
        Ok(Self {
            format,
            columns,
            force_null: flags(&format.force_null, columns)?,
            force_not_null: flags(&format.force_not_null, columns)?,
            values: columns.iter().map(|_| BinaryBuilder::new()).collect(),
            batch_bytes: 0,
            pending: Vec::new(),
            retry_at: 0,
            fields: Vec::new(),
            unescaped: Vec::new(),
            line_end: None,
            line: 1,
            awaits_header: format.has_header || format.is_binary(),
            has_ended: false,
        })
    }

    /// Reads more data, or `None` at the end. Returns a batch if one is complete.
    pub(crate) fn push(&mut self, data: Option<&[u8]>) -> Result<Option<RecordBatch>> {
        let is_last = data.is_none();
        self.pending.extend_from_slice(data.unwrap_or_default());
        if is_last || self.pending.len() >= self.retry_at {
            self.read_rows(is_last)?;
        }
        let is_complete = self.batch_bytes >= BATCH_BYTES || is_last && self.batch_bytes > 0;
        is_complete.then(|| self.batch()).transpose()
    }

    fn malformed(&self, why: &str) -> SqlError {
        SqlState::BAD_COPY_FORMAT.error(format!("COPY, line {}: {why}", self.line))
    }

    fn read_rows(&mut self, is_last: bool) -> Result<()> {
        let mut data = std::mem::take(&mut self.pending);
        let mut start = 0;
        while start < data.len() {
            let rest = &data[start..];
            let length = match self.format.kind {
                _ if self.has_ended && rest.trim_ascii().is_empty() => Some(rest.len()),
                // PostgreSQL would discard these rows silently.
                _ if self.has_ended => return Err(self.malformed("data follows the end marker")),
                Kind::Binary if self.awaits_header => self.binary_header(rest)?,
                Kind::Binary => self.binary_row(rest)?,
                Kind::Text | Kind::Csv => self.text_row(rest, is_last)?,
            };
            let Some(length) = length else { break };
            start += length;
        }
        data.drain(..start);
        if data.len() > MAX_ROW_BYTES {
            let error = self.malformed(&format!("the row exceeds {MAX_ROW_BYTES} bytes"));
            return Err(SqlError { state: SqlState::LIMIT_EXCEEDED, ..error });
        } else if is_last && (!data.is_empty() || self.format.is_binary() && self.awaits_header) {
            return Err(self.malformed(match self.format.kind {
                Kind::Csv => "unterminated CSV quoted field",
                _ => "unexpected end of data",
            }));
        }
        self.retry_at = (2 * data.len()).min(MAX_ROW_BYTES);
        self.pending = data;
        Ok(())
    }

    fn batch(&mut self) -> Result<RecordBatch> {
        self.batch_bytes = 0;
        let mut arrays: Vec<(&str, ArrayRef, bool)> = Vec::new();
        for (values, Column { name, of, .. }) in self.values.iter_mut().zip(self.columns) {
            let of = if self.format.is_binary() { of.clone() } else { Type::TEXT };
            let array = decode(values.finish(), &of)
                .map_err(|e| e.state.error(format!("COPY, column {name}: {}", e.message)))?;
            arrays.push((name.as_str(), array, true));
        }
        Ok(RecordBatch::try_from_iter_with_nullable(arrays)?)
    }

    fn check_width(&self, fields: usize) -> Result<()> {
        match self.columns.get(fields) {
            Some(column) => {
                Err(self.malformed(&format!("missing data for column {:?}", column.name)))
            }
            None if fields > self.columns.len() => {
                Err(self.malformed("extra data after the last expected column"))
            }
            None => Ok(()),
        }
    }

    fn count_row(&mut self, length: usize) {
        self.line += 1;
        self.batch_bytes += length + size_of::<i32>() * self.columns.len();
    }

    /// Like the functions for rows, returns the bytes that it has read, or `None` if it needs more.
    fn binary_header(&mut self, data: &[u8]) -> Result<Option<usize>> {
        let Some(&[.., a, b, c, d]) = data.get(..BINARY_HEADER.len()) else { return Ok(None) };
        if !data.starts_with(&BINARY_HEADER[..REQUIRED_HEADER]) {
            return Err(self.malformed("the header of the binary format is not recognized"));
        }
        let length = BINARY_HEADER.len() + u32::from_be_bytes([a, b, c, d]) as usize;
        self.awaits_header = length > data.len();
        Ok((!self.awaits_header).then_some(length))
    }

    fn binary_row(&mut self, data: &[u8]) -> Result<Option<usize>> {
        let mut rest = data;
        let Ok(count) = rest.try_get_u16() else { return Ok(None) };
        if count == u16::MAX {
            self.has_ended = true;
            return Ok(Some(size_of::<u16>()));
        }
        self.check_width(count.into())?;
        let mut row = rest;
        if (0..count).any(|_| binary_field(&mut rest).is_none()) {
            return Ok(None);
        }
        for values in &mut self.values {
            values.append_option(binary_field(&mut row).flatten());
        }
        self.count_row(data.len() - rest.len());
        Ok(Some(data.len() - rest.len()))
    }

    /// Finds the fields of the first line, and returns the position of its ending.
    fn split_line(&mut self, data: &[u8], is_last: bool) -> Option<Range<usize>> {
        let format = self.format;
        let is_csv = self.format.kind == Kind::Csv;
        let delimiter = format.delimiter();
        let special = if is_csv { format.quote() } else { b'\\' };
        let mut start = 0;
        let mut at = 0;
        let mut is_encoded = false;
        self.fields.clear();
        while at < data.len() {
            let byte = data[at];
            if byte == delimiter {
                self.fields.push(Field { range: start..at, is_encoded });
                start = at + 1;
                is_encoded = false;
            } else if byte == special {
                is_encoded = true;
                at += if is_csv { format.read_quoted(&data[at + 1..], |_| {})? } else { 1 };
            } else if byte == b'\n' || byte == b'\r' {
                break;
            }
            at += 1;
        }
        self.fields.push(Field { range: start..at, is_encoded });
        match data.get(at..)? {
            [] | [b'\r'] => is_last.then_some(at..data.len()),
            [b'\r', b'\n', ..] => Some(at..at + 2),
            _ => Some(at..at + 1),
        }
    }

    fn text_row(&mut self, data: &[u8], is_last: bool) -> Result<Option<usize>> {
        let Some(end) = self.split_line(data, is_last) else { return Ok(None) };
        if data[..end.start] == *END_MARKER {
            self.has_ended = true;
            return Ok(Some(end.end));
        }
        let ending = &data[end.clone()];
        if !ending.is_empty()
            && self.line_end.get_or_insert_with(|| ending.to_vec()).as_slice() != ending
        {
            return Err(self.malformed("a line break in a value must be quoted or escaped"));
        }
        if std::mem::take(&mut self.awaits_header) {
            if self.format.matches_header {
                self.check_header(data)?;
            }
            self.line += 1;
            return Ok(Some(end.end));
        }
        self.check_width(self.fields.len())?;
        let null = self.format.null();
        for (at, field) in self.fields.iter().enumerate() {
            let mut value = &data[field.range.clone()];
            let mut is_null = value == null && !self.force_not_null[at];
            if field.is_encoded && !is_null {
                self.format.unescape(value, &mut self.unescaped);
                value = self.unescaped.as_slice();
                is_null = self.force_null[at] && value == null;
            }
            self.values[at].append_option((!is_null).then_some(value));
        }
        self.count_row(end.end);
        Ok(Some(end.end))
    }

    fn check_header(&self, data: &[u8]) -> Result<()> {
        self.check_width(self.fields.len())?;
        let mut header_bytes = Vec::new();
        for (field, Column { name, .. }) in self.fields.iter().zip(self.columns) {
            self.format.unescape(&data[field.range.clone()], &mut header_bytes);
            if header_bytes != name.as_bytes() {
                let header_name = String::from_utf8_lossy(&header_bytes);
                return Err(
                    self.malformed(&format!("the header has {header_name:?} instead of {name:?}"))
                );
            }
        }
        Ok(())
    }
}

/// Reads a value or null. Returns `None` if it is incomplete.
fn binary_field<'a>(rest: &mut &'a [u8]) -> Option<Option<&'a [u8]>> {
    match rest.try_get_u32().ok()? {
        u32::MAX => Some(None),
        length => rest.split_off(..length as usize).map(Some),
    }
}

/// Reads up to `most` digits as a byte.
fn read_digits(rest: &mut &[u8], radix: u32, most: usize) -> u8 {
    let digits = rest.iter().take(most).map_while(|c| char::from(*c).to_digit(radix));
    let (count, value) =
        digits.fold((0_usize, 0_u32), |(count, value), digit| (count + 1, value * radix + digit));
    rest.advance(count);
    value as u8
}

impl CopyFormat {
    /// Reads the text after an opening quote, and returns its length including the closing one.
    fn read_quoted(&self, data: &[u8], mut put: impl FnMut(u8)) -> Option<usize> {
        let quote = self.quote();
        let mut at = 0;
        let escape = self.escape.unwrap_or(quote);
        loop {
            let byte = *data.get(at)?;
            if byte == escape && data.get(at + 1).is_some_and(|next| [quote, escape].contains(next))
            {
                at += 1;
            } else if byte == quote {
                return Some(at + 1);
            }
            put(data[at]);
            at += 1;
        }
    }

    /// Replaces the content of `out` with a field's value.
    fn unescape(&self, mut rest: &[u8], out: &mut Vec<u8>) {
        out.clear();
        while let Ok(byte) = rest.try_get_u8() {
            match (self.kind, byte, rest) {
                (Kind::Csv, ..) if byte == self.quote() => {
                    let length =
                        self.read_quoted(rest, |byte| out.push(byte)).unwrap_or(rest.len());
                    rest.advance(length);
                }
                (Kind::Text, b'\\', [b'0'..=b'7', ..]) => out.push(read_digits(&mut rest, 8, 3)),
                (Kind::Text, b'\\', [b'x', digit, ..]) if digit.is_ascii_hexdigit() => {
                    rest.advance(1);
                    out.push(read_digits(&mut rest, 16, 2));
                }
                (Kind::Text, b'\\', [next, ..]) => {
                    let control = b"btnvfr".iter().position(|letter| letter == next);
                    out.push(control.map_or(*next, |at| 8 + at as u8));
                    rest.advance(1);
                }
                _ => out.push(byte),
            }
        }
    }
}
