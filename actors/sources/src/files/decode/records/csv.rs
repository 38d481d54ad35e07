//! Detects the delimiter, quoting style and header row of a CSV file from its first records.

use std::cmp::Reverse;
use std::collections::{HashMap, HashSet};
use std::ops::Range;

use lakewright_connector::csv::{Cell, Dialect, Quotes, cells};

use super::quotes::{hides_records, other_escaping, resembles_records, valid_width};
use super::scanner::{Framing, ScanResult, Scanner};
use crate::files::decode::layout::head;
use crate::files::decode::layout::shape::Row;

/// Candidate delimiters, in order of preference.
const DELIMITERS: [u8; 4] = *b",|\t;";
/// The number of records sampled.
const RECORDS: usize = 500;

/// Parses an Excel delimiter declaration such as `sep=;`.
pub fn declared_delimiter(line: &[u8]) -> Option<u8> {
    match line.strip_prefix(b"\"").unwrap_or(line) {
        [s, e, p, b'=', delimiter] | [s, e, p, b'=', delimiter, b'"']
            if [*s, *e, *p].eq_ignore_ascii_case(b"sep") =>
        {
            Some(*delimiter)
        }
        _ => None,
    }
}

/// Deduplicates column names with a suffix, as in `Name_1`. Unnamed columns are named by position,
/// as in `column_3`.
pub fn distinct(names: Vec<String>) -> Vec<String> {
    let named = |(at, name): (usize, String)| {
        if name.is_empty() { format!("column_{}", at + 1) } else { name }
    };
    let names: Vec<String> = names.into_iter().enumerate().map(named).collect();
    let mut taken: HashSet<String> = names.iter().cloned().collect();
    // The last suffix used for each name.
    let mut seen: HashMap<String, u32> = HashMap::new();
    let number = |name: String| {
        let Some(last) = seen.get_mut(&name) else {
            seen.insert(name.clone(), 0);
            return name;
        };
        loop {
            *last += 1;
            let numbered = format!("{name}_{last}");
            if taken.insert(numbered.clone()) {
                return numbered;
            }
        }
    };
    names.into_iter().map(number).collect()
}

/// Returns the distinct names as JSON keys, including the quotes and colon.
pub fn json_keys(names: Vec<String>) -> Vec<String> {
    distinct(names).into_iter().map(|name| format!("{}:", serde_json::Value::from(name))).collect()
}

/// A record of the sample.
#[derive(Clone, Debug)]
pub struct Line {
    /// The byte range in the sample, including the line terminator.
    pub at: Range<usize>,
    /// The cells, or `None` if the record is malformed.
    pub cells: Option<Vec<String>>,
}

impl Line {
    fn count(&self) -> usize {
        self.cells.as_ref().map_or(0, Vec::len)
    }

    fn filled(&self) -> usize {
        self.cells.iter().flatten().filter(|c| !c.is_empty()).count()
    }
}

/// A sample parsed with one candidate dialect.
pub struct ParsedSample {
    /// The candidate dialect.
    pub dialect: Dialect,
    /// The non-empty records.
    pub lines: Vec<Line>,
    /// The most common cell count.
    pub columns: usize,
}

impl ParsedSample {
    /// Parses a sample. `whole` indicates that it is the entire file.
    pub fn new(sample: &str, whole: bool, dialect: Dialect) -> Self {
        let bytes = sample.as_bytes();
        let mut scanner = Scanner::new(Framing::Csv(dialect), false);
        let mut lines = Vec::<Line>::new();
        let mut at = 0;
        while lines.len() < RECORDS {
            at += scanner.gap(&bytes[at..]);
            if at == bytes.len() {
                break;
            }
            let rest = &bytes[at..];
            let columns = lines.last().map_or(0, Line::count);
            let end = match scanner.scan(rest) {
                ScanResult::End(n) if hides_records(&rest[..n], dialect, columns) => {
                    scanner.cut(rest).unwrap_or(n)
                }
                ScanResult::End(n) => n,
                ScanResult::Broken(_) => scanner.cut(rest).unwrap_or(rest.len()),
                // The last record may have an unclosed quote. Otherwise the sample may just end
                // mid-record.
                ScanResult::More if whole => {
                    scanner.begin();
                    let is_record = cells(&sample[at..], dialect, &mut Vec::new()).is_ok()
                        && !hides_records(rest, dialect, columns);
                    scanner.cut(rest).filter(|_| !is_record).unwrap_or(rest.len())
                }
                ScanResult::More => break,
            };
            let record = &sample[at..at + scanner.content(&rest[..end])];
            let mut row: Vec<Cell<'_>> = Vec::new();
            let read = cells(record, dialect, &mut row);
            let texts = || row.into_iter().map(|c| c.text.trim().to_owned()).collect();
            let line = Line { at: at..at + end, cells: read.is_ok().then(texts) };
            if line.cells.is_none() || line.filled() > 0 {
                lines.push(line);
            }
            at += end;
        }
        let mut counts: HashMap<usize, usize> = HashMap::new();
        for line in lines.iter().filter(|l| l.count() > 1) {
            *counts.entry(line.count()).or_default() += 1;
        }
        let most_common = counts.into_iter().max_by_key(|(columns, n)| (*n, *columns));
        let columns = most_common.map_or_else(|| lines.first().map_or(0, Line::count), |(c, _)| c);
        Self { dialect, lines, columns }
    }

    /// Returns the share of records with the most common cell count, in tenths.
    pub fn fits(&self) -> usize {
        let alike = self.lines.iter().filter(|l| self.columns > 1 && l.count() == self.columns);
        alike.count() * 10 / self.lines.len().max(1)
    }

    /// Returns the index of the first full-width record and whether a space follows a delimiter.
    fn first(&self, sample: &str) -> (usize, bool) {
        let at = self.lines.iter().position(|l| l.count() == self.columns).unwrap_or(usize::MAX);
        let spaced = self.lines.get(at).is_some_and(|l| {
            let line = sample[l.at.clone()].as_bytes();
            line.windows(2).any(|w| w == [self.dialect.delimiter, b' '])
        });
        (at, spaced)
    }

    fn broken(&self) -> usize {
        self.lines.iter().filter(|l| l.cells.is_none()).count()
    }

    /// Returns whether no record needs a repair of its quotes.
    fn is_valid(&self, sample: &str) -> bool {
        let mut records = self.lines.iter().map(|line| &sample.as_bytes()[line.at.clone()]);
        records.all(|record| !record.contains(&b'"') || valid_width(record, self.dialect).is_some())
    }

    /// Counts the cells enclosed in quotes.
    fn wrapped(&self) -> usize {
        let wrapped = |c: &&String| c.len() > 1 && c.starts_with('"') && c.ends_with('"');
        self.lines.iter().flat_map(|l| l.cells.iter().flatten()).filter(wrapped).count()
    }

    /// Returns the records as rows. The sample starts at line `number`.
    pub fn rows(&self, sample: &str, mut number: u64) -> Vec<Row> {
        let newlines = |at: Range<usize>| sample[at].matches('\n').count() as u64;
        let mut last = 0..0;
        let row = |line: &Line| {
            let follows_gap = newlines(last.end..line.at.start) > 0;
            number += newlines(last.start..line.at.start);
            last = line.at.clone();
            let literal = || {
                let cells = sample[line.at.clone()].split(char::from(self.dialect.delimiter));
                cells.map(|cell| cell.trim().to_owned()).collect()
            };
            let cells = line.cells.clone().unwrap_or_else(literal);
            Row { number, cells, follows_gap, joins_next: false }
        };
        self.lines.iter().map(row).collect()
    }

    /// Returns whether the first line is a title above a table, rather than the name of a single
    /// column whose values contain the delimiter.
    fn has_title(&self, sample: &str) -> bool {
        let rows = self.rows(sample, 1);
        let header = head::detect(&rows);
        let is_words = rows.iter().skip(header.end).all(|row| row.values().next().is_none());
        let below = &rows[header.end..];
        // In a single column, only some values contain the delimiter.
        let is_table = below.iter().filter(|row| row.cells.len() > 1).count() * 2 >= below.len();
        let is_name = |row: &Row| row.cell(0).chars().all(|c| c.is_lowercase() || c == '_');
        let is_list =
            is_words && (self.columns <= 2 || !is_table || rows.first().is_some_and(is_name));
        rows.get(header.start).is_some_and(|row| header.start > 0 && row.follows_gap)
            || header.start > 0 && !header.is_empty() && !is_list
    }
}

/// Returns whether every comma in the first line is between digits, as in `12,50`.
fn has_decimals(sample: &str) -> bool {
    let line = sample.lines().next().unwrap_or_default().as_bytes();
    let digit = |at: usize| line.get(at).is_some_and(u8::is_ascii_digit);
    memchr::memchr_iter(b',', line).all(|at| at > 0 && digit(at - 1) && digit(at + 1))
}

/// Parses a sample with the best-fitting dialect, using the delimiter if one is given.
pub fn read(sample: &str, whole: bool, declared: Option<u8>) -> ParsedSample {
    let doubled = |delimiter| {
        ParsedSample::new(sample, whole, Dialect { delimiter, quotes: Quotes::Doubled })
    };
    let best = match declared {
        Some(delimiter) => doubled(delimiter),
        None => {
            let mut all: Vec<ParsedSample> = DELIMITERS.map(doubled).into();
            // The sort is stable, so ties go to the preferred delimiter.
            let rank = |r: &ParsedSample| {
                let (at, spaced) = r.first(sample);
                let is_usual = r.dialect.delimiter == b',' && !has_decimals(sample);
                (
                    Reverse(r.fits()),
                    at,
                    r.columns > 1 && !r.is_valid(sample),
                    spaced,
                    !is_usual,
                    Reverse(r.columns),
                )
            };
            all.sort_by_cached_key(rank);
            let best = all.swap_remove(0);
            let is_enclosed = |single: &ParsedSample| {
                single.columns == 1 && single.is_valid(sample) && !best.is_valid(sample)
            };
            // A single-cell header means that the apparent delimiters are part of the values.
            match best.lines.first() {
                Some(first)
                    if best.columns > 1
                        && first.count() == 1
                        && (!best.has_title(sample) || is_enclosed(&doubled(b','))) =>
                {
                    ParsedSample { columns: 1, ..doubled(b',') }
                }
                _ => best,
            }
        }
    };
    if best.is_valid(sample) {
        return best;
    }
    let delimiter = best.dialect.delimiter;
    // If a tab-separated file has literal quotes, two of them can match by chance.
    let is_chance = |line: &&Line| {
        let record = &sample.as_bytes()[line.at.clone()];
        delimiter == b'\t' && resembles_records(record, best.dialect, best.columns)
    };
    let broken = best.broken() + best.lines.iter().filter(is_chance).count();
    if broken == 0 && !sample.contains("\\\"") {
        return best;
    }
    if sample.contains("\\\"") {
        let escaped =
            ParsedSample::new(sample, whole, Dialect { delimiter, quotes: Quotes::Escaped });
        let rank = |r: &ParsedSample| {
            let complete = &sample.as_bytes()[..r.lines.last().map_or(0, |line| line.at.end)];
            (r.broken(), Reverse(r.fits()), other_escaping(complete, r.dialect, 0).is_some())
        };
        if rank(&escaped) < rank(&best) {
            return escaped;
        }
    }
    let plain = ParsedSample::new(sample, whole, Dialect { delimiter, quotes: Quotes::Text });
    let is_plain = plain.wrapped() < broken && plain.fits() >= best.fits();
    if is_plain && (broken > 1 || delimiter == b'\t' && broken > 0) {
        return plain;
    }
    best
}
