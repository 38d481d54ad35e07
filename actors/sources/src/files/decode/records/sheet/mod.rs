//! Reads the table of a worksheet as JSON records.

mod biff;
pub(crate) mod book;
mod currency;
mod formulas;
mod grid;
mod ods;
mod padded;
mod values;

use std::collections::{BTreeMap, HashSet};

use calamine::Data;
use lakewright_connector::{DeclaredColumn, DeclaredType, SourceError, SourceNotice};

use super::csv::{distinct, json_keys};
use super::framer::Pull;
use crate::common::batch::{BatchBuilder, Oversize, Span};
use crate::files::config::{FilesConfig, LAST_HEADER_LINE, TotalRow};
use crate::files::decode::layout::footer::{self, Totals};
use crate::files::decode::layout::head::Head;
use crate::files::decode::layout::shape::{Row, Shape};
use crate::files::find::source::{FileError, check_columns};
use grid::{Cells, Grid, MAX_CELLS, cell, too_large};

/// Approximate bytes per pull.
const PULL_BYTES: usize = 1 << 20;
/// Maximum rows in a footer.
const FOOTER_ROWS: usize = 200;
/// Maximum rows times columns of a table. Records spell out their empty cells.
const MAX_AREA: usize = 10 * MAX_CELLS;

/// The last words in the name of a column whose numbers identify something.
const LABELS: [&str; 10] =
    ["id", "no", "nr", "#", "number", "code", "key", "year", "month", "week"];

/// The table of a sheet.
pub struct Sheet {
    /// The records that are not yet delivered.
    rows: BTreeMap<u32, Cells>,
    /// Each column's index and its JSON key, including the quotes and colon.
    keys: Vec<(u32, String)>,
    /// The columns that contain only durations.
    pub columns: Vec<DeclaredColumn>,
    /// The next row to deliver, counted from `origin`.
    pub at: u64,
    origin: u32,
    limit: usize,
}

impl Sheet {
    /// Finds the table in a worksheet and positions it at row `at`.
    pub fn open(
        mut grid: Grid,
        config: &FilesConfig,
        at: u64,
    ) -> Result<(Self, Vec<SourceNotice>), FileError> {
        let used = grid.columns();
        check_columns(used.len())?;
        if used.len() * grid.rows.len() > MAX_AREA {
            return Err(too_large());
        }
        let Head { names, shapes, mut notices, .. } = remove_head(&mut grid, &used, config)?;
        notices.extend(remove_totals(&mut grid, &used, &shapes, config.total_row)?);
        formulas::require_results(&grid)?;
        if config.leading_zeros {
            grid.show_codes();
        }
        grid.fill_merged(|column, value| {
            let name = used.binary_search(&column).ok().and_then(|at| names.get(at));
            !values::is_quantity(value) || name.is_some_and(|name| names_labels(name))
        })?;
        // Until now the amounts were numbers, by which the header and the totals are found.
        grid.show_currency_signs(values::text);
        let cells_of =
            |column: u32| grid.rows.values().filter_map(move |cells| cell(cells, column));
        let (used, names): (Vec<u32>, Vec<String>) = used
            .into_iter()
            .zip(names.into_iter().chain(std::iter::repeat(String::new())))
            .filter(|(column, name)| !name.is_empty() || cells_of(*column).next().is_some())
            .unzip();
        let names = distinct(names);
        let columns = used
            .iter()
            .zip(&names)
            .filter(|(at, _)| {
                cells_of(**at).next().is_some() && cells_of(**at).all(values::is_duration)
            })
            .map(|(_, name)| DeclaredColumn::new(name.clone(), DeclaredType::Text))
            .collect();
        let origin = grid.origin.unwrap_or(0);
        grid.rows.retain(|row, _| u64::from(row.saturating_sub(origin)) >= at);
        let keys = used.into_iter().zip(json_keys(names)).collect();
        let limit = config.max_record_bytes;
        Ok((Self { rows: grid.rows, keys, columns, at, origin, limit }, notices))
    }

    /// Adds the next rows to the batch.
    pub fn pull(&mut self, batch: &mut BatchBuilder, label: &str) -> Result<Pull, SourceError> {
        let mut out = Vec::new();
        let mut spans = Vec::new();
        while out.len() < PULL_BYTES {
            let Some((row, cells)) = self.rows.pop_first() else { break };
            self.at = u64::from(row.saturating_sub(self.origin)) + 1;
            let at = out.len();
            let place = u64::from(row) + 1;
            for (i, (column, key)) in self.keys.iter().enumerate() {
                let value = cell(&cells, *column).map(values::value).unwrap_or_default();
                out.push(if i == 0 { b'{' } else { b',' });
                out.extend_from_slice(key.as_bytes());
                out.extend_from_slice(value.to_string().as_bytes());
            }
            out.push(b'}');
            if out.len() - at > self.limit {
                let record = Oversize::whole(&out.split_off(at));
                batch.push_oversize(record, batch.rows + spans.len(), label, place);
                break;
            }
            spans.push(Span { at, len: out.len() - at, place });
        }
        batch.push(out, &spans, label, "")?;
        Ok(if self.rows.is_empty() { Pull::End(0) } else { Pull::More })
    }
}

/// Returns whether a column's name says that its numbers are not for adding up.
fn names_labels(name: &str) -> bool {
    let word = name.trim_end_matches('.').rsplit([' ', '_', '-']).next().unwrap_or_default();
    LABELS.iter().any(|label| label.eq_ignore_ascii_case(word))
        || word.ends_with("Id")
        || word.ends_with("ID") && word.contains(char::is_lowercase)
}

/// Returns the rows as text, with one cell for each of the `used` columns.
fn text_rows<'a>(grid: &'a Grid, used: &'a [u32]) -> impl DoubleEndedIterator<Item = Row> + 'a {
    grid.rows.iter().map(move |(row, cells)| Row {
        number: u64::from(*row) + 1,
        cells: used
            .iter()
            .map(|at| cell(cells, *at).map(values::text).unwrap_or_default())
            .collect(),
        follows_gap: grid.rows.range(..*row).next_back().is_some_and(|(above, _)| above + 1 < *row),
        joins_next: false,
    })
}

fn remove(grid: &mut Grid, rows: &[Row]) {
    for row in rows {
        grid.rows.remove(&((row.number - 1) as u32));
    }
}

/// Removes the title and the header.
fn remove_head(grid: &mut Grid, used: &[u32], config: &FilesConfig) -> Result<Head, FileError> {
    grid.rows.retain(|row, _| *row >= config.skipped_sheet_rows());
    let tall = grid.merged.iter().filter(|range| range.end.0 > range.start.0);
    let joined: HashSet<u64> = tall.map(|range| u64::from(range.start.0) + 1).collect();
    let top: Vec<Row> = text_rows(grid, used)
        .take(LAST_HEADER_LINE)
        .map(|row| Row { joins_next: joined.contains(&row.number), ..row })
        .collect();
    let head = Head::of(&top, config.header).map_err(|why| FileError::Bad("bad_header", why))?;
    remove(grid, &top[..head.rows.end]);
    Ok(head)
}

/// Removes the subtotals and the footer.
fn remove_totals(
    grid: &mut Grid,
    used: &[u32],
    shapes: &[Shape],
    setting: Option<TotalRow>,
) -> Result<Vec<SourceNotice>, FileError> {
    let last = text_rows(grid, used).rev().take(FOOTER_ROWS);
    let mut tail: Vec<Row> = last.take_while(|row| footer::is_candidate(row, shapes)).collect();
    tail.reverse();
    let has_label = |cells: &Cells| matches!(cells.first(), Some((_, Data::String(text))) if footer::has_label(text));
    let mut totals = Totals::default();
    let mut subtotals = Vec::new();
    let ends_with_total = tail.iter().any(|row| footer::needs_totals(row, shapes));
    if ends_with_total || grid.rows.values().any(has_label) {
        let body = text_rows(grid, used).take(grid.rows.len() - tail.len());
        subtotals.extend(body.filter(|row| !totals.add(row)));
    }
    if !ends_with_total && !totals.is_confirmed {
        subtotals.clear();
    }
    let (records, notices) = footer::split(&tail, shapes, totals, setting)?;
    remove(grid, &subtotals);
    remove(grid, &tail[records..]);
    Ok([footer::report_subtotals(&subtotals), notices].concat())
}
