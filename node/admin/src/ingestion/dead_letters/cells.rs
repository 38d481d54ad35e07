//! Splits a rejected CSV record into values that a user can correct.

use lakewright_actors::pipeline::bronze::csv_of;
use lakewright_connector::csv::{Dialect, Quotes, cells};

/// Returns the column names and one value for each, or `None` if the record is not CSV.
pub(super) fn split(format: &str, payload: &[u8]) -> Option<(Vec<String>, Vec<String>)> {
    let (dialect, header) = csv_of(format)?;
    let names: Vec<String> = serde_json::from_str(header).ok()?;
    let text = String::from_utf8_lossy(payload);
    let line = text.trim_end_matches(['\r', '\n']);
    let mut split_cells = Vec::new();
    if cells(line, dialect, &mut split_cells).is_err() {
        cells(line, Dialect { quotes: Quotes::Text, ..dialect }, &mut split_cells).ok()?;
    }
    let mut values: Vec<String> =
        split_cells.into_iter().map(|cell| cell.text.into_owned()).collect();
    values.resize(values.len().max(names.len()), String::new());
    let last = values.split_off(names.len().checked_sub(1)?);
    values.push(last.join(&char::from(dialect.delimiter).to_string()));
    Some((names, values))
}
