//! Splits a byte stream into records. Records are views into a block, and only the incomplete last
//! one is copied. Memory use is one block plus one maximum-size record.
//!
//! Footer lines, such as a report date, are skipped only if no records follow them.

pub(crate) mod document;

use std::io::{self, Read};

use lakewright_connector::csv::{Dialect, Quotes, cells};
use lakewright_connector::{PayloadFormat, SourceError, SourceNotice};
use lakewright_proto::{Advise as _, Step};

use super::envelope::BAD_JSON;
use super::lists::Lists;
use super::lookahead::{closes, is_closed};
use super::quotes::{hides_records, other_escaping, resembles_records};
use super::scanner::{Framing, ScanResult, Scanner};
use super::totals::{CsvTable, Reopen, is_blank};
use crate::common::BOM;
use crate::common::batch::{BatchBuilder, Oversize, Span};
use crate::files::find::source::FileError;
use document::Document;

const FIRST_BLOCK: usize = 256 << 10;
const LARGEST_BLOCK: usize = 8 << 20;
/// The target number of records per block, by which a batch can exceed its limit.
const BLOCK_ROWS: usize = 12_000;

/// The length of CRLF.
const LINE_END: usize = 2;

/// The result of reading a block.
#[derive(Debug)]
pub enum Pull {
    /// There may be more.
    More,
    /// End of file, with the length of the unterminated last record, or 0.
    End(u64),
    /// The source failed; the records before are in the batch.
    Fault(FileError),
}

/// Splits one file into records.
pub struct Framer {
    read: Box<dyn Read + Send>,
    /// Finds the ends of records.
    pub scanner: Scanner,
    carry: Vec<u8>,
    /// The number of bytes of `carry` already scanned.
    scanned: usize,
    oversize: Option<(Oversize, u64)>,
    /// Offset of the next record to deliver.
    at: u64,
    limit: usize,
    block: usize,
    /// The length of the first record, if it was already delivered while unterminated.
    already: Option<u64>,
    /// Whether that unterminated record has since grown.
    pub completed: bool,
    /// Recovery mode, in which each line is a record or part of a malformed one.
    by_line: bool,
    /// The CSV column count, or 0 for other formats.
    columns: usize,
    table: Option<CsvTable>,
    /// The offsets of the subtotals, in ascending order.
    subtotals: Vec<u64>,
    tail: Tail,
    lists: Option<Lists>,
    /// What a JSON document has beside these records.
    pub document: Option<Document>,
    /// Reads ahead to the end of an oversize record.
    pub reopen: Option<Reopen>,
    /// The offset of the first unreported record whose quoted lines resemble records.
    doubtful: Option<u64>,
    /// Whether the file ends within a JSON document, as opposed to the last line of a log.
    is_cut: bool,
}

/// What is known about the lines in `carry`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Tail {
    Records,
    /// They may be a footer if the file ends after them.
    Held,
    /// The file has ended. Its footer, if any, starts at this offset in `carry`.
    Decided(Option<usize>),
}

impl Framer {
    /// Creates a framer. `read` must be positioned at `at`.
    pub fn new(
        read: Box<dyn Read + Send>,
        scanner: Scanner,
        at: u64,
        limit: usize,
        already: u64,
    ) -> Self {
        Self {
            read,
            scanner,
            carry: Vec::new(),
            scanned: 0,
            oversize: None,
            at,
            limit,
            block: FIRST_BLOCK,
            already: (already > 0).then_some(already),
            completed: false,
            by_line: false,
            columns: 0,
            table: None,
            subtotals: Vec::new(),
            tail: Tail::Records,
            lists: None,
            document: None,
            reopen: None,
            doubtful: None,
            is_cut: false,
        }
    }

    /// Skips the footer of a CSV table and the subtotals at the given offsets.
    pub fn with_table(self, table: CsvTable, subtotals: Vec<u64>) -> Self {
        Self { columns: table.shapes.len(), table: Some(table), subtotals, ..self }
    }

    /// Delivers JSON lists as objects.
    pub fn with_lists(self, lists: Option<Lists>) -> Self {
        Self { lists, ..self }
    }

    /// Returns the format of the next pull's records. A CSV file can reveal its escaping style late.
    pub fn format(&self) -> PayloadFormat {
        match self.scanner.framing() {
            Framing::Csv(dialect) => PayloadFormat::Csv(dialect),
            _ => PayloadFormat::Json,
        }
    }

    /// Offset of the next record, and whether it is within a top-level array.
    pub fn at(&self) -> (u64, bool) {
        (self.at, self.scanner.in_array)
    }

    /// Returns the length of the delivered unterminated record at `at`, until it is scanned again.
    pub fn already(&self) -> u64 {
        self.already.unwrap_or(0)
    }

    /// Bytes held between pulls.
    #[cfg(test)]
    pub fn held(&self) -> usize {
        self.carry.capacity()
    }

    fn read_block(&mut self, buf: &mut Vec<u8>, want: usize) -> (bool, Option<io::Error>) {
        let mut n = buf.len();
        buf.resize(n + want, 0);
        let mut end = false;
        let mut fault = None;
        while n < buf.len() {
            match self.read.read(&mut buf[n..]) {
                Ok(0) => {
                    end = true;
                    break;
                }
                Ok(k) => n += k,
                Err(e) if e.kind() == io::ErrorKind::Interrupted => {}
                Err(e) => {
                    fault = Some(e);
                    break;
                }
            }
        }
        buf.truncate(n);
        (end, fault)
    }

    /// Reads one block and adds its records to the batch.
    pub fn pull(
        &mut self,
        batch: &mut BatchBuilder,
        budget: usize,
        label: &str,
    ) -> Result<Pull, SourceError> {
        let mut buf = std::mem::take(&mut self.carry);
        let old = buf.len();
        let most = self.document.as_ref().map_or(usize::MAX, |of| of.block_bytes.max(old));
        let want = self.block.min(budget.max(64 << 10)).min(most);
        let (end, fault) = self.read_block(&mut buf, want);
        let mut fault = fault.map(FileError::from);
        // The offset of the block's first byte.
        let base = self.at + self.oversize.as_ref().map_or(0, |(_, passed)| *passed);
        // `pos` is the start of the current record and `scanned` is the scanner's offset.
        let mut pos = 0;
        let mut scanned = std::mem::take(&mut self.scanned);
        let mut spans = Vec::new();
        if self.oversize.is_some() {
            pos = self.pass_oversize(batch, &buf, label);
            scanned = pos;
        } else if base == 0 && old == 0 && buf.starts_with(BOM) {
            pos = BOM.len();
            scanned = BOM.len();
        }
        let tail = match self.tail {
            Tail::Decided(footer) => footer,
            _ => {
                self.tail = Tail::Records;
                self.table
                    .as_ref()
                    .filter(|_| fault.is_none())
                    .and_then(|t| t.tail_start(&buf, end))
            }
        };
        let escapes = self.late_escapes(&buf, end).filter(|_| fault.is_none());
        let mut has_switched = false;
        while self.oversize.is_none() {
            if tail.is_some_and(|tail| pos >= tail) {
                if self.tail == Tail::Records {
                    self.tail = Tail::Held;
                }
                self.scanner.begin();
                scanned = pos;
                break;
            }
            if scanned == pos {
                pos += self.scanner.gap(&buf[pos..]);
                scanned = pos;
            }
            if let Some((_, dialect)) = escapes.filter(|(line, _)| *line == pos) {
                self.scanner = Scanner::new(Framing::Csv(dialect), false);
                has_switched = true;
                scanned = pos;
                break;
            }
            let place = base + pos as u64;
            let n = match self.record_end(&buf[pos..], scanned - pos, place, &mut fault) {
                Ok(n) => n,
                Err(examined) => {
                    scanned = pos + examined;
                    break;
                }
            };
            let next = pos + n;
            let record = &buf[pos..next];
            let len = self.scanner.content(record);
            if !self.was_delivered(len as u64, record[len..].starts_with(b"\r"))
                && !self.blank(&record[..len])
                && self.subtotals.binary_search(&place).is_err()
            {
                if self.scanner.was_multiline {
                    self.check_lines(record, place);
                }
                if len > self.limit {
                    batch.push_oversize(
                        Oversize::whole(&record[..len]),
                        batch.rows + spans.len(),
                        label,
                        place,
                    );
                } else {
                    spans.push(Span { at: pos, len, place });
                }
            }
            pos = next;
            scanned = next;
        }
        if self.oversize.is_none() {
            self.at = base + pos as u64;
            match has_switched {
                true => self.carry = buf[pos..].to_vec(),
                false => self.keep_rest(&buf, pos),
            }
            self.scanned = scanned - pos;
        }
        let bytes: usize = spans.iter().map(|s| s.len).sum();
        if !spans.is_empty() {
            let average = (bytes / spans.len()).max(8);
            self.block =
                (self.block * 4).min(LARGEST_BLOCK).min((average * BLOCK_ROWS).max(FIRST_BLOCK));
        } else if old > 0 || self.oversize.is_some() {
            self.block = LARGEST_BLOCK;
        }
        self.push(batch, buf, &mut spans, label)?;
        Ok(match fault {
            Some(e) => Pull::Fault(e),
            None if end && !has_switched => Pull::End(self.open_bytes()),
            None => Pull::More,
        })
    }

    fn check_lines(&mut self, record: &[u8], place: u64) {
        if let (None, Framing::Csv(dialect)) = (self.doubtful, self.scanner.framing()) {
            self.doubtful = resembles_records(record, dialect, self.columns).then_some(place);
        }
    }

    /// Reports a valid record that two stray quotes could also explain.
    pub fn take_doubt(&mut self) -> Option<SourceNotice> {
        let message = format!(
            "read the record at byte {} as one row, although the lines of its quoted cell resemble \
             records",
            self.doubtful.take()?
        )
        .advise(
            "; if they are, use `load {}` or set the connector's `csv.quotes` to false",
            [Step::NoQuotes],
        );
        Some(SourceNotice::new("quoted_lines", message))
    }

    /// Reports, at the end of the file, a list or document that is cut off.
    pub fn finish(&mut self) -> Vec<SourceNotice> {
        let message = match (self.scanner.in_array, self.is_cut) {
            (true, _) => "the file ends within its list of records",
            (_, true) => "the file ends within a JSON document",
            _ => return Vec::new(),
        };
        vec![SourceNotice::new(BAD_JSON, format!("{message}; export or copy it again"))]
    }

    fn push(
        &self,
        batch: &mut BatchBuilder,
        block: Vec<u8>,
        spans: &mut [Span],
        label: &str,
    ) -> Result<(), SourceError> {
        let objects = self.lists.as_ref().map(|lists| lists.to_objects(&block, spans));
        let mut block = objects.unwrap_or(block);
        if let Some(document) = &self.document {
            block = document.complete(block, spans);
        }
        batch.push(block, spans, label, "")
    }

    /// Finds the first line that escapes quotes with backslashes, if the sample had none.
    fn late_escapes(&self, block: &[u8], is_last: bool) -> Option<(usize, Dialect)> {
        let Framing::Csv(dialect) = self.scanner.framing() else { return None };
        if dialect.quotes != Quotes::Doubled || self.table.is_none() || self.tail != Tail::Records {
            return None;
        }
        let complete = if is_last { block.len() } else { memchr::memrchr(b'\n', block)? };
        other_escaping(&block[..complete], dialect, if is_last { 0 } else { self.limit / 2 })
    }

    /// Returns the end of the first record in `rest`, or as `Err` the offset at which to resume
    /// scanning. A malformed record ends at the next line that starts a record.
    fn record_end(
        &mut self,
        rest: &[u8],
        scanned: usize,
        place: u64,
        fault: &mut Option<FileError>,
    ) -> Result<usize, usize> {
        if let Some(next) = self.by_line.then(|| self.scanner.cut(rest)).flatten() {
            let outcome = self.scanner.scan(&rest[..next]);
            self.scanner.begin();
            return Ok(if let ScanResult::End(n) = outcome { n } else { next });
        }
        let outcome = self.scanner.scan(&rest[scanned..]);
        let size_limit = self.limit + LINE_END;
        let n = match outcome {
            ScanResult::End(n) | ScanResult::Broken(n) => scanned + n,
            ScanResult::More => rest.len(),
        };
        let is_broken = match (outcome, self.scanner.framing()) {
            (ScanResult::End(_), Framing::Csv(dialect)) => {
                self.scanner.was_multiline && hides_records(&rest[..n], dialect, self.columns)
            }
            _ => matches!(outcome, ScanResult::Broken(_)),
        };
        let head = (is_broken || n > size_limit).then(|| &rest[..rest.len().min(size_limit + 1)]);
        if let Some(cut) = head.and_then(|head| self.scanner.cut(head)) {
            let is_whole = match self.reopen.as_ref().filter(|_| !is_broken) {
                None => Ok(false),
                Some(_) if outcome != ScanResult::More => Ok(closes(&rest[..n])),
                Some(reopen) => is_closed(reopen, place, self.scanner.framing()),
            };
            if is_whole.map_err(|e| *fault = Some(e)) == Ok(false) {
                self.scanner.begin();
                return Ok(cut);
            }
        }
        match outcome {
            ScanResult::More => Err(rest.len()),
            // The next record may start in the next block.
            ScanResult::Broken(_) if rest.len() <= size_limit => Err(0),
            _ => Ok(n),
        }
    }

    /// Decides at end of file which of the held lines are a footer, and reports them.
    pub fn find_footer(&mut self) -> Result<Vec<SourceNotice>, FileError> {
        let is_hidden = self.table.is_some() && self.tail == Tail::Records && self.start_recovery();
        let Some(table) = &self.table else { return Ok(Vec::new()) };
        let from = match is_hidden {
            true => table.tail_start(&self.carry, true),
            false => (self.tail == Tail::Held).then_some(0),
        };
        let Some(from) = from else { return Ok(Vec::new()) };
        let (records, notices) = table.footer(&self.carry[from..], self.at + from as u64)?;
        let start = from + records;
        self.tail = Tail::Decided((start < self.carry.len()).then_some(start));
        Ok(notices)
    }

    /// Switches to line-by-line scanning if a missing quote or brace hides later records.
    fn start_recovery(&mut self) -> bool {
        let is_needed = self.scanner.cut(&self.carry).is_some_and(|n| self.has_record_at(n));
        if is_needed {
            self.by_line = true;
            self.scanned = 0;
            self.scanner.begin();
        }
        is_needed
    }

    /// Returns whether a complete record starts at `at` in `carry`, unlike in a partial write.
    fn has_record_at(&self, at: usize) -> bool {
        let Framing::Csv(dialect) = self.scanner.framing() else { return true };
        if cells(&String::from_utf8_lossy(&self.carry), dialect, &mut Vec::new()).is_ok() {
            return hides_records(&self.carry, dialect, self.columns);
        }
        let rest = &self.carry[at..];
        let Some(end) = memchr::memchr(b'\n', rest) else { return false };
        let mut row = Vec::new();
        let line = std::str::from_utf8(&rest[..end]).unwrap_or_default().trim_end();
        cells(line, dialect, &mut row).is_ok() && (self.columns == 0 || row.len() == self.columns)
    }

    /// Returns whether the unterminated record has too few cells and may be incomplete.
    pub fn is_short(&self) -> bool {
        let Framing::Csv(dialect) = self.scanner.framing() else { return false };
        let mut row = Vec::new();
        let line = std::str::from_utf8(&self.carry).unwrap_or_default();
        !line.ends_with('\n') && cells(line, dialect, &mut row).is_ok() && row.len() < self.columns
    }

    fn keep_rest(&mut self, buf: &[u8], pos: usize) {
        let rest = &buf[pos..];
        if rest.len() > self.limit + LINE_END {
            self.oversize = Some((Oversize::new(rest), rest.len() as u64));
        } else {
            self.carry = rest.to_vec();
        }
    }

    /// Feeds a block to the current oversize record. Returns the number of bytes consumed.
    fn pass_oversize(&mut self, batch: &mut BatchBuilder, buf: &[u8], label: &str) -> usize {
        let Some((mut o, raw)) = self.oversize.take() else { return 0 };
        match self.scanner.scan(buf) {
            ScanResult::More => {
                o.feed(buf);
                self.oversize = Some((o, raw + buf.len() as u64));
                buf.len()
            }
            ScanResult::End(n) | ScanResult::Broken(n) => {
                let content = self.scanner.content(&buf[..n]);
                o.end(&buf[..content], content < n);
                if !self.was_delivered(o.length(), true) {
                    batch.push_oversize(o, batch.rows, label, self.at);
                }
                n
            }
        }
    }

    /// Returns whether this record was already delivered while unterminated. With `cr`, the
    /// delivered version may have included a trailing carriage return.
    fn was_delivered(&mut self, len: u64, cr: bool) -> bool {
        match self.already.take() {
            Some(n) if n == len || (cr && n == len + 1) => true,
            Some(_) => {
                self.completed = true;
                false
            }
            None => false,
        }
    }

    fn blank(&self, record: &[u8]) -> bool {
        match self.scanner.framing() {
            Framing::Json | Framing::Elements => false,
            // Spreadsheets write cleared rows as bare delimiters.
            Framing::Csv(dialect) => is_blank(record, dialect),
            Framing::Line => record.trim_ascii().is_empty(),
        }
    }

    fn open_bytes(&self) -> u64 {
        match &self.oversize {
            Some((o, _)) => o.length(),
            None if self.blank(&self.carry) => 0,
            None => self.carry.len() as u64,
        }
    }

    /// Delivers the unterminated last record and returns its length in the source.
    pub fn deliver_open(
        &mut self,
        batch: &mut BatchBuilder,
        label: &str,
    ) -> Result<u64, SourceError> {
        if let Tail::Decided(footer) = self.tail {
            self.pull(batch, 0, label)?;
            if footer.is_some() {
                return Ok(0);
            }
        }
        self.tail = Tail::Decided(None);
        if self.start_recovery() {
            self.pull(batch, 0, label)?;
        }
        let open = self.open_bytes();
        self.is_cut = self.scanner.framing() == Framing::Json
            && self.carry.starts_with(b"{")
            && (self.at <= BOM.len() as u64 || self.carry.trim_ascii_end().contains(&b'\n'));
        if open == 0 || self.was_delivered(open, false) {
            return Ok(open);
        }
        if let Some((mut o, _)) = self.oversize.take() {
            o.end(&[], false);
            batch.push_oversize(o, batch.rows, label, self.at);
        } else {
            let record = std::mem::take(&mut self.carry);
            self.check_lines(&record, self.at);
            let span = Span { at: 0, len: record.len(), place: self.at };
            self.push(batch, record, &mut [span], label)?;
        }
        Ok(open)
    }
}
