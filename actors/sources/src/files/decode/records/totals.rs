//! Applies the footer rules to a CSV stream. Columns are summed in a separate pass, which only
//! files with a totals row need.

use std::io::{BufRead as _, BufReader, Read};

use lakewright_connector::SourceNotice;
use lakewright_connector::csv::{Dialect, cells};

use super::quotes::hides_records;
use super::scanner::{Framing, ScanResult, Scanner};
use crate::files::config::TotalRow;
use crate::files::decode::layout::footer::{self, Totals};
use crate::files::decode::layout::shape::{Row, Shape};
use crate::files::find::source::FileError;

/// Maximum footer size in bytes. Anything longer is treated as records.
const FOOTER: usize = 64 << 10;
/// Maximum subtotals in a file.
const MAX_SUBTOTALS: usize = 20_000;

/// Opens the decoded file at an offset.
pub type Reopen = Box<dyn Fn(u64) -> Result<Box<dyn Read + Send>, FileError> + Send>;

/// The records of a CSV file, as the footer rules see them.
pub struct CsvTable {
    /// The delimiter and quoting style.
    pub dialect: Dialect,
    /// The usual shape of each column.
    pub shapes: Vec<Shape>,
    /// The offset and line number of the first record.
    pub start: (u64, u64),
    /// The record size limit.
    pub limit: usize,
    /// What a last row with the label of a total is.
    pub total_row: Option<TotalRow>,
    /// Opens the file for the second pass.
    pub reopen: Reopen,
}

/// Returns whether all cells of a row are empty.
pub fn is_blank(row: &[u8], dialect: Dialect) -> bool {
    if !row.iter().all(|b| *b == dialect.delimiter || *b == b'"' || b.is_ascii_whitespace()) {
        return false;
    }
    // A quoted delimiter or quote is a value.
    let text = String::from_utf8_lossy(row.trim_ascii_end());
    let mut row = Vec::new();
    let is_readable = cells(&text, dialect, &mut row).is_ok();
    !is_readable || row.iter().all(|cell| !cell.quoted || cell.text.trim().is_empty())
}

impl CsvTable {
    fn row(&self, line: &[u8]) -> Option<Row> {
        let text = String::from_utf8_lossy(line);
        let mut row = Vec::new();
        cells(text.trim_end_matches(['\r', '\n']), self.dialect, &mut row).ok()?;
        let cells = row.iter().map(|cell| cell.text.trim().to_owned()).collect();
        Some(Row { cells, ..Row::default() })
    }

    /// Returns the rows of a record with their lengths. After a stray quote, each line is a row.
    fn rows<'a>(&'a self, record: &'a [u8]) -> impl Iterator<Item = (usize, Row)> + 'a {
        let whole =
            self.row(record).filter(|_| !hides_records(record, self.dialect, self.shapes.len()));
        let rest = &record[..if whole.is_some() { 0 } else { record.len() }];
        let lines = rest.split_inclusive(|b| *b == b'\n').map(move |line| {
            let bare = || line.iter().copied().filter(|b| *b != b'"').collect::<Vec<u8>>();
            (line.len(), self.row(line).or_else(|| self.row(&bare())).unwrap_or_default())
        });
        whole.map(|row| (record.len(), row)).into_iter().chain(lines)
    }

    /// Returns where the lines at the end of a block start, if they could be a footer.
    pub fn tail_start(&self, block: &[u8], is_last: bool) -> Option<usize> {
        let mut start = if is_last { block.len() } else { memchr::memrchr(b'\n', block)? + 1 };
        let mut has_candidate = false;
        for line in block[..start].split_inclusive(|b| *b == b'\n').rev() {
            if block.len() - start + line.len() > FOOTER.min(self.limit) {
                break;
            }
            if !is_blank(line, self.dialect) {
                if !self.row(line).is_some_and(|row| footer::is_candidate(&row, &self.shapes)) {
                    break;
                }
                has_candidate = true;
            }
            start -= line.len();
        }
        has_candidate.then_some(start)
    }

    /// Returns the offset of the footer in `tail`, the end of the file from offset `at`.
    pub fn footer(&self, tail: &[u8], at: u64) -> Result<(usize, Vec<SourceNotice>), FileError> {
        // A partially written first cell rarely contains whitespace.
        if !tail.iter().any(|b| [b'\n', b' ', self.dialect.delimiter].contains(b)) {
            return Ok((tail.len(), Vec::new()));
        }
        let mut rows = Vec::new();
        let mut ends = vec![0];
        let mut end = 0;
        let mut follows_gap = false;
        for line in tail.split_inclusive(|b| *b == b'\n') {
            end += line.len();
            let is_gap = is_blank(line, self.dialect);
            if !is_gap {
                rows.push(Row { follows_gap, ..self.row(line).unwrap_or_default() });
                ends.push(end);
            }
            follows_gap = is_gap;
        }
        let totals = match rows.iter().any(|row| footer::needs_totals(row, &self.shapes)) {
            true => self.sum(at)?.0,
            false => Totals::default(),
        };
        let (records, notices) = footer::split(&rows, &self.shapes, totals, self.total_row)?;
        Ok((if records == rows.len() { tail.len() } else { ends[records] }, notices))
    }

    /// Sums the records before offset `end`. Also returns the subtotals between them, by offset.
    pub fn sum(&self, end: u64) -> Result<(Totals, Vec<(u64, Row)>), FileError> {
        let (mut at, mut number) = self.start;
        let mut read = BufReader::new((self.reopen)(at)?.take(end.saturating_sub(at)));
        let mut scanner = Scanner::new(Framing::Csv(self.dialect), false);
        let mut totals = Totals::of_width(self.shapes.len());
        let mut subtotals = Vec::new();
        let mut record = Vec::new();
        let mut before_footer = 0;
        loop {
            let old = record.len();
            let mut line = (&mut read).take(self.limit as u64);
            let n = line.read_until(b'\n', &mut record).map_err(|e| FileError::of(&e))?;
            if n > 0 && scanner.scan(&record[old..]) == ScanResult::More && old + n < self.limit {
                continue;
            }
            for (number, (length, row)) in (number..).zip(self.rows(&record)) {
                let start = at;
                at += length as u64;
                if row.extent() == 0 {
                    continue;
                }
                if !totals.add(&row) {
                    subtotals.push((start, Row { number, ..row }));
                } else if !footer::is_candidate(&row, &self.shapes) {
                    before_footer = subtotals.len();
                }
            }
            if subtotals.len() > MAX_SUBTOTALS {
                let why = format!("more than {MAX_SUBTOTALS} subtotals; export only the records");
                return Err(FileError::beyond_limit(why));
            }
            if n == 0 {
                subtotals.truncate(if totals.is_confirmed { before_footer } else { 0 });
                return Ok((totals, subtotals));
            }
            number += memchr::memchr_iter(b'\n', &record).count() as u64;
            record.clear();
            scanner.begin();
        }
    }
}
