//! Notices that quote skipped lines.

use lakewright_connector::SourceNotice;

use super::shape::Row;

/// Maximum characters quoted from a line.
const SHOWN: usize = 200;
/// Lines per notice.
const LINES: usize = 20;

/// Quotes a row, with its number if that is known.
pub fn quote(row: &Row) -> String {
    let cells: Vec<&str> = row.filled().map(|(_, cell)| cell).take(SHOWN).collect();
    let text: String = cells.join(", ").chars().take(SHOWN).collect();
    match row.number {
        0 => format!("{text:?}"),
        number => format!("line {number} {text:?}"),
    }
}

/// Returns notices that together quote all the rows.
pub fn lines(kind: &'static str, what: &str, rows: &[Row]) -> Vec<SourceNotice> {
    let notice = |rows: &[Row]| {
        let quoted: Vec<String> = rows.iter().map(quote).collect();
        SourceNotice::new(kind, format!("{what}: {}", quoted.join("; ")))
    };
    rows.chunks(LINES).map(notice).collect()
}
