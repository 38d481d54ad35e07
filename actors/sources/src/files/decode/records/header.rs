//! Reads the preamble, header and dialect of a CSV file.

use std::io::Read;

use lakewright_connector::SourceNotice;
use lakewright_connector::csv::{Dialect, Quotes};

use super::csv;
use super::sample::{SAMPLE, Sample};
use super::scanner::{Framing, ScanResult, Scanner};
use crate::common::BOM;
use crate::files::config::{FilesConfig, HeaderRows};
use crate::files::decode::layout::footer::{self, Totals};
use crate::files::decode::layout::head::Head;
use crate::files::decode::layout::shape::{Row, Shape};
use crate::files::find::source::{FileError, check_columns};

/// The detected layout of a CSV file.
pub struct Header {
    /// The columns.
    pub names: Vec<String>,
    /// Where the first record starts.
    pub end: u64,
    /// The delimiter and quoting style.
    pub dialect: Dialect,
    /// The line number at `end`.
    pub line: u64,
    /// The usual shape of each column.
    pub shapes: Vec<Shape>,
    /// Whether the first records include a subtotal.
    pub has_subtotals: bool,
    /// Reports on the title and header.
    pub notices: Vec<SourceNotice>,
}

fn bad(why: String) -> FileError {
    FileError::Bad("bad_header", why)
}

/// Detects the header and dialect from the first lines.
pub fn header(read: Box<dyn Read + Send>, config: &FilesConfig) -> Result<Header, FileError> {
    let mut sample = Sample::new(read)?;
    let mut start = if sample.bytes.starts_with(BOM) { BOM.len() } else { 0 };
    let mut declared = config.csv.delimiter.and_then(|d| u8::try_from(d).ok());
    let mut skip = config.csv.skip;
    let setting = config.csv_header();
    loop {
        let end = line_end(&mut sample, start, declared, config.max_record_bytes)?;
        let line = &sample.bytes[start..end];
        let ends = line.iter().rev().take_while(|b| matches!(b, b'\r' | b'\n')).count();
        let line = &line[..line.len() - ends];
        let separator = csv::declared_delimiter(line);
        if end == start || skip == 0 && !line.trim_ascii().is_empty() && separator.is_none() {
            break;
        }
        skip = skip.saturating_sub(1);
        declared = declared.or(separator);
        start = end;
    }
    // The sample can end within a character.
    let text = sample.bytes[start..].utf8_chunks().next().map_or("", |chunk| chunk.valid());
    let line_at = |at: usize| memchr::memchr_iter(b'\n', &sample.bytes[..at]).count() as u64 + 1;
    if let (HeaderRows::Lines(first, _), None) = (setting, declared) {
        // The lines above the header say nothing about the delimiter.
        let above = text.split_inclusive('\n').take(first.saturating_sub(line_at(start)) as usize);
        let table = &text[above.map(str::len).sum::<usize>()..];
        declared = Some(csv::read(table, sample.whole, None).dialect.delimiter);
    }
    let mut reading = csv::read(text, sample.whole, declared);
    if config.csv.quotes == Some(false) {
        let literal = Dialect { quotes: Quotes::Text, ..reading.dialect };
        reading = csv::ParsedSample::new(text, sample.whole, literal);
    }
    check_columns(reading.columns)?;
    let rows = reading.rows(text, line_at(start));
    let is_list = reading.columns == 1 && rows.iter().any(|row| row.cells.len() > 1);
    let setting = match setting {
        HeaderRows::Assumed | HeaderRows::Auto | HeaderRows::Present if is_list => {
            HeaderRows::First
        }
        other => other,
    };
    let head = Head::of(&rows, setting).map_err(bad)?;
    if reading.lines.get(head.rows.start).is_some_and(|l| has_only_returns(&text[l.at.clone()])) {
        return Err(bad(
            "lines end with a bare carriage return (classic Mac OS); save the file with LF or \
             CRLF line endings"
                .to_owned(),
        ));
    }
    if reading.lines[head.rows.clone()].iter().any(|line| line.cells.is_none()) {
        return Err(bad("the header has an unclosed quote".to_owned()));
    }
    let Head { names, mut shapes, notices, rows: header } = head;
    let records = &rows[header.end..];
    let names = match header.is_empty() {
        true if is_list => vec![String::new(); records.iter().map(Row::extent).max().unwrap_or(1)],
        true => vec![String::new(); reading.columns],
        false => without_unused(names, records),
    };
    check_columns(names.len())?;
    shapes.resize(names.len(), Shape::Empty);
    let end = start + reading.lines[..header.end].last().map_or(0, |line| line.at.end);
    let mut totals = Totals::of_width(names.len());
    let has_subtotals = records.iter().any(|row| footer::needs_totals(row, &shapes))
        && records.iter().any(|row| !totals.add(row));
    let names = csv::distinct(names);
    let dialect = reading.dialect;
    let line = line_at(end);
    Ok(Header { names, end: end as u64, dialect, line, shapes, has_subtotals, notices })
}

/// Drops trailing unnamed columns that have no values.
fn without_unused(mut names: Vec<String>, records: &[Row]) -> Vec<String> {
    let used = |column: usize| records.iter().any(|row| !row.cell(column).is_empty());
    while names.len() > 1 && names.last().is_some_and(String::is_empty) && !used(names.len() - 1) {
        names.pop();
    }
    names
}

/// Returns whether a line contains a bare carriage return outside quotes.
fn has_only_returns(line: &str) -> bool {
    line.trim_end().split('"').step_by(2).any(|outside| outside.contains('\r'))
}

/// Returns the end of the line that starts at `from`, or `from` at end of file.
fn line_end(
    sample: &mut Sample,
    from: usize,
    declared: Option<u8>,
    size_limit: usize,
) -> Result<usize, FileError> {
    let dialect = Dialect { delimiter: declared.unwrap_or(b','), quotes: Quotes::Doubled };
    loop {
        let mut scanner = Scanner::new(Framing::Csv(dialect), false);
        let rest = &sample.bytes[from..];
        match scanner.scan(rest) {
            ScanResult::End(n) => return Ok(from + n),
            ScanResult::Broken(_) => return Ok(from + scanner.cut(rest).unwrap_or(rest.len())),
            ScanResult::More if sample.whole => {
                return Ok(from + scanner.cut(rest).unwrap_or(rest.len()));
            }
            ScanResult::More if rest.len() > size_limit => {
                return Err(bad(format!("the first line is longer than {size_limit} bytes")));
            }
            ScanResult::More => sample.fill((sample.bytes.len() * 2).max(SAMPLE))?,
        }
    }
}
