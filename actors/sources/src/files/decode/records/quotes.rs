//! Detects CSV quotes that do not mean what the dialect assumes. A valid record is never repaired.

use lakewright_connector::csv::{Dialect, Quotes, cells, is_well_formed};
use memchr::{memchr, memmem, memrchr};

use super::scanner::{Framing, ScanResult, Scanner};
use crate::files::decode::layout::shape::Shape;

/// This many full-width lines in one cell resemble records, whatever they contain.
const MANY_LINES: usize = 10;

/// Returns the number of cells of a record whose quotes all enclose cells or are escaped.
pub fn valid_width(record: &[u8], dialect: Dialect) -> Option<usize> {
    let text = String::from_utf8_lossy(record);
    let text = text.trim_end_matches(['\r', '\n']);
    let mut row = Vec::new();
    let is_valid = is_well_formed(text, dialect, &mut row)
        && row.iter().all(|cell| cell.quoted || !cell.text.contains('"'));
    is_valid.then_some(row.len())
}

/// Returns whether an invalid multi-line record is really several between two stray quotes.
pub fn hides_records(record: &[u8], dialect: Dialect, columns: usize) -> bool {
    resembles_records(record, dialect, columns) && valid_width(record, dialect) != Some(columns)
}

/// Returns whether the lines of a multi-line record look like records themselves.
pub fn resembles_records(record: &[u8], dialect: Dialect, columns: usize) -> bool {
    if columns < 2 || memchr(b'\n', record.trim_ascii_end()).is_none() {
        return false;
    }
    let text = String::from_utf8_lossy(record);
    let mut row = Vec::new();
    let mut lines = 0;
    let mut full = 0;
    let mut alike = 0;
    let mut first = None;
    for line in text.lines().filter(|line| !line.is_empty()) {
        let is_full = [dialect, Dialect { quotes: Quotes::Text, ..dialect }]
            .into_iter()
            .any(|dialect| cells(line, dialect, &mut row).is_ok() && row.len() == columns);
        lines += 1;
        if is_full {
            let shape = Shape::of(&row[0].text);
            full += 1;
            alike += usize::from(*first.get_or_insert(shape) == shape && shape.is_value());
        } else if lines == 1 {
            return false;
        }
    }
    // Addresses and prose contain commas, so those need more evidence than tabs.
    let is_evident = match dialect.delimiter {
        b'\t' => full + columns > 4 || alike == full,
        _ => full >= MANY_LINES && columns > 2 || full > 2 && alike == full,
    };
    full > 1 && full * 10 >= lines * 9 && is_evident
}

/// Finds the first line with `\"` that is well formed only in the other escaping style. Returns
/// its offset and that dialect. `bytes` must end with a complete line. The search stops at an
/// unfinished record that is shorter than `awaited`, because later lines may make it valid.
pub fn other_escaping(bytes: &[u8], dialect: Dialect, awaited: usize) -> Option<(usize, Dialect)> {
    let other = match dialect.quotes {
        Quotes::Doubled => Dialect { quotes: Quotes::Escaped, ..dialect },
        Quotes::Escaped => Dialect { quotes: Quotes::Doubled, ..dialect },
        Quotes::Text => return None,
    };
    let finder = memmem::Finder::new(b"\\\"");
    let mut end = 0;
    loop {
        let match_at = end + finder.find(&bytes[end..])?;
        let start = memrchr(b'\n', &bytes[..match_at]).map_or(0, |at| at + 1);
        end = memchr(b'\n', &bytes[match_at..]).map_or(bytes.len(), |at| match_at + at);
        let line = String::from_utf8_lossy(&bytes[start..end]);
        let fits = |dialect| is_well_formed(&line, dialect, &mut Vec::new());
        if !fits(dialect) && fits(other) {
            let rest = &bytes[start..];
            match Scanner::new(Framing::Csv(dialect), false).scan(rest) {
                ScanResult::End(n) if valid_width(&rest[..n], dialect).is_some() => end = start + n,
                ScanResult::More
                    if rest.len() < awaited || valid_width(rest, dialect).is_some() =>
                {
                    return None;
                }
                _ => return Some((start, other)),
            }
        }
    }
}
