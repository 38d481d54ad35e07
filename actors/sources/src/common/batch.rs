//! Builds record batches from views into the fetched buffers, or from the columns of flat rows.

use std::fmt::Write as _;

use arrow_array::builder::{ArrayBuilder as _, BinaryViewBuilder, StringBuilder};
use arrow_buffer::Buffer;
use lakewright_connector::{OversizeRecord, PayloadFormat, RawBatch, SourceError, SourceNotice};
use lakewright_proto::SourcePosition;
use lakewright_storage::records::{Payloads, RecordColumns};
use sha2::{Digest, Sha256};

/// Bytes kept of a record that is too large.
pub const HEAD_BYTES: usize = 64 << 10;

/// A record's byte range in a block and its location in the source.
pub struct Span {
    /// Start in the block.
    pub at: usize,
    /// Length.
    pub len: usize,
    /// Offset or row number in the source.
    pub place: u64,
}

/// Builds a [`RawBatch`].
pub struct BatchBuilder {
    /// The payload format and CSV header, set by the first file.
    pub kind: Option<(PayloadFormat, Option<Vec<String>>)>,
    payload: BinaryViewBuilder,
    /// The last records, if they came as columns. They follow those of `payload`.
    columns: Vec<RecordColumns>,
    location: StringBuilder,
    /// Positional keys, if enabled. `next` holds the file and number of the next record.
    keys: Option<StringBuilder>,
    next: (String, u64),
    /// Records so far.
    pub rows: usize,
    /// Payload bytes so far.
    pub bytes: usize,
    oversize: Vec<OversizeRecord>,
}

impl BatchBuilder {
    /// Creates an empty builder.
    pub fn new() -> Self {
        Self {
            kind: None,
            payload: BinaryViewBuilder::new(),
            columns: Vec::new(),
            location: StringBuilder::new(),
            keys: None,
            next: (String::new(), 0),
            rows: 0,
            bytes: 0,
            oversize: Vec::new(),
        }
    }

    /// Assigns positional keys in `file` to subsequent records.
    pub fn number(&mut self, file: &str, from: u64) {
        self.keys.get_or_insert_default();
        self.next = (file.to_owned(), from);
    }

    /// Returns the number of the next record.
    pub fn numbered(&self) -> u64 {
        self.next.1
    }

    /// Returns the number of records, including oversize ones.
    pub fn records(&self) -> usize {
        self.rows + self.oversize.len()
    }

    /// Returns whether no records were added.
    pub fn is_empty(&self) -> bool {
        self.rows == 0 && self.oversize.is_empty()
    }

    /// Adds the records of a block. `label` is the location prefix, such as `name@`.
    pub fn push(
        &mut self,
        block: Vec<u8>,
        spans: &[Span],
        label: &str,
        suffix: &str,
    ) -> Result<(), SourceError> {
        if spans.is_empty() {
            return Ok(());
        }
        let internal =
            |e: String| SourceError::fatal(format!("cannot build a batch from {label}: {e}"));
        self.render_columns();
        let id = self.payload.append_block(Buffer::from_vec(block));
        for s in spans {
            let u32s = u32::try_from(s.at).ok().zip(u32::try_from(s.len).ok());
            let (at, len) = u32s.ok_or_else(|| internal("block exceeds 4 GiB".to_owned()))?;
            self.payload.try_append_view(id, at, len).map_err(|e| internal(e.to_string()))?;
            self.bytes += s.len;
        }
        self.locate(spans.iter().map(|span| span.place), label, suffix);
        Ok(())
    }

    /// Adds flat records, none of which may be too large. `places` has one number for each.
    pub fn push_columns(
        &mut self,
        records: RecordColumns,
        places: impl Iterator<Item = u64>,
        label: &str,
        suffix: &str,
    ) {
        self.bytes += records.rendered_size();
        self.columns.push(records);
        self.locate(places, label, suffix);
    }

    /// Counts the added records, and gives each its location and positional key.
    fn locate(&mut self, places: impl Iterator<Item = u64>, label: &str, suffix: &str) {
        let mut location = Numbered::new(label.to_owned());
        let mut key = Numbered::new(format!("{}#", self.next.0));
        for place in places {
            self.location.append_value(location.with(place, suffix));
            self.next.1 += 1;
            if let Some(keys) = &mut self.keys {
                keys.append_value(key.with(self.next.1, ""));
            }
            self.rows += 1;
        }
    }

    fn render_columns(&mut self) {
        for records in self.columns.drain(..) {
            records.render(&mut |payload| self.payload.append_value(payload));
        }
    }

    /// Returns the records as columns if all have the same ones, and otherwise as bytes.
    fn payloads(&mut self) -> Payloads {
        let has_only_columns = self.payload.is_empty() && self.oversize.is_empty();
        if has_only_columns && let Some(all) = RecordColumns::concat(&self.columns) {
            return all.into();
        }
        self.render_columns();
        self.payload.finish().into()
    }

    /// Adds an oversize record.
    pub fn push_oversize(&mut self, o: Oversize, before_row: usize, label: &str, place: u64) {
        // Prefixes count towards the batch size like payloads.
        self.bytes += o.head.len();
        self.oversize.push(o.into_record(before_row, format!("{label}{place}")));
    }

    /// Returns the batch, which ends at `position`.
    pub fn finish(mut self, position: SourcePosition, notices: Vec<SourceNotice>) -> RawBatch {
        let payloads = self.payloads();
        let (format, csv_header) = self.kind.unwrap_or((PayloadFormat::Json, None));
        RawBatch {
            csv_header,
            location: Some(self.location.finish()),
            key: self.keys.as_mut().map(StringBuilder::finish),
            oversize: self.oversize,
            notices,
            ..RawBatch::new(format, payloads, position)
        }
    }
}

/// Writes numbers after a prefix. Successive ones usually differ only in their last four digits.
struct Numbered {
    text: String,
    /// Where the previous number starts and ends in `text`.
    start: usize,
    end: usize,
    /// The previous number without its last four digits.
    high: u64,
}

impl Numbered {
    fn new(prefix: String) -> Self {
        Self { start: prefix.len(), end: prefix.len(), high: 0, text: prefix }
    }

    fn with(&mut self, number: u64, suffix: &str) -> &str {
        let high = number / 10_000;
        let low = (number % 10_000) as u16;
        if high > 0 && high == self.high {
            self.text.truncate(self.end - 4);
            for digit in [low / 1_000, low / 100 % 10, low / 10 % 10, low % 10] {
                self.text.push(char::from(b'0' + digit as u8));
            }
        } else {
            self.text.truncate(self.start);
            // Writing to a string cannot fail.
            let _ = write!(self.text, "{number}");
            self.high = high;
            self.end = self.text.len();
        }
        self.text.push_str(suffix);
        &self.text
    }
}

/// Computes the length, hash and prefix of an oversize record incrementally.
pub struct Oversize {
    /// The key, if the source supplies one.
    pub key: Option<String>,
    head: Vec<u8>,
    length: u64,
    sha: Sha256,
    /// A `\r` that belongs to the record only if no newline follows.
    held: bool,
}

impl Oversize {
    /// Starts with the bytes so far.
    pub fn new(bytes: &[u8]) -> Self {
        let mut o =
            Self { key: None, head: Vec::new(), length: 0, sha: Sha256::new(), held: false };
        o.feed(bytes);
        o
    }

    /// Processes a record that is already fully in memory.
    pub fn whole(record: &[u8]) -> Self {
        let mut o = Self::new(&[]);
        o.end(record, true);
        o
    }

    /// Processes the next chunk.
    pub fn feed(&mut self, bytes: &[u8]) {
        let Some((last, rest)) = bytes.split_last() else { return };
        if std::mem::take(&mut self.held) {
            self.take(b"\r");
        }
        self.take(rest);
        if *last == b'\r' {
            self.held = true;
        } else {
            self.take(&[*last]);
        }
    }

    /// Processes the last chunk. `terminated` indicates that a newline follows it.
    pub fn end(&mut self, content: &[u8], terminated: bool) {
        let last_piece = !content.is_empty();
        self.feed(content);
        if std::mem::take(&mut self.held) && (last_piece || !terminated) {
            self.take(b"\r");
        }
    }

    fn take(&mut self, bytes: &[u8]) {
        let room = HEAD_BYTES - self.head.len();
        self.head.extend_from_slice(&bytes[..bytes.len().min(room)]);
        self.sha.update(bytes);
        self.length += bytes.len() as u64;
    }

    /// Returns the finished record, which precedes row `before_row` of its batch.
    pub fn into_record(self, before_row: usize, location: String) -> OversizeRecord {
        let Self { key, head, length, sha, .. } = self;
        OversizeRecord { before_row, head, length, sha256: sha.finalize().into(), location, key }
    }

    /// Bytes so far.
    pub fn length(&self) -> u64 {
        self.length
    }
}

#[cfg(test)]
mod tests {
    use super::Numbered;

    #[test]
    fn numbers_do_not_depend_on_earlier_ones() {
        let mut text = Numbered::new("é@".to_owned());
        for number in (0..120_000).step_by(97).chain([u64::MAX, u64::MAX - 1, 7, 10_001, 10_000]) {
            assert_eq!(text.with(number, "#v"), format!("é@{number}#v"));
        }
    }
}
