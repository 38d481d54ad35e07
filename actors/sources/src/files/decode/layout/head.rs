//! Finds the title and the header rows at the top of a table.

use std::collections::HashSet;
use std::ops::Range;

use lakewright_connector::SourceNotice;
use lakewright_proto::{Advise as _, Step};

use super::report;
use super::shape::{Row, Shape};
use crate::files::config::HeaderRows;

/// The number of rows searched for the header.
pub const HEAD_ROWS: usize = 50;
/// Maximum rows in a detected header.
const MAX_LEVELS: usize = 3;
/// Maximum characters in a unit without brackets.
const MAX_UNIT: usize = 12;

/// The top of a table.
pub struct Head {
    /// The indexes of the header rows, which may be none. The records start at its end.
    pub rows: Range<usize>,
    /// The column names. They may be empty or repeated.
    pub names: Vec<String>,
    /// The usual shape of each column's values.
    pub shapes: Vec<Shape>,
    /// Reports of skipped lines and uncertain decisions.
    pub notices: Vec<SourceNotice>,
}

impl Head {
    /// Analyses the first rows of a table.
    pub fn of(all: &[Row], setting: HeaderRows) -> Result<Self, String> {
        let mut rows = match setting {
            _ if all.is_empty() => 0..0,
            HeaderRows::None => 0..0,
            HeaderRows::First => 0..1,
            HeaderRows::Auto => detect(all),
            HeaderRows::Assumed | HeaderRows::Present => {
                let header_rows = detect(all);
                if header_rows.is_empty() { 0..1 } else { header_rows }
            }
            HeaderRows::Lines(first, last) => {
                let before = |line: u64| all.partition_point(|row| row.number < line);
                Some(before(first)..before(last + 1))
                    .filter(|r| !r.is_empty())
                    .ok_or_else(|| format!("line {first} has no column names; correct `header`"))?
            }
        };
        let header = &all[rows.clone()];
        let has_units =
            setting == HeaderRows::Auto && !header.is_empty() && is_units(&all[rows.end..]);
        let units = &all[rows.end..rows.end + usize::from(has_units)];
        rows.end += units.len();
        let below = first_rows(&all[rows.end..]);
        let width = header.iter().chain(below).map(|row| row.cells.len()).max().unwrap_or(0);
        let mut notices =
            report::lines("title_passed", "skipped lines above the table", &all[..rows.start]);
        notices.extend(report::lines("title_passed", "skipped the units below the header", units));
        if matches!(setting, HeaderRows::Assumed | HeaderRows::Auto) {
            notices.extend(doubt(header, below));
        }
        let shapes = (0..width).map(|column| Shape::of_column(below, column)).collect();
        Ok(Self { rows, names: names(header), shapes, notices })
    }
}

fn first_rows(rows: &[Row]) -> &[Row] {
    &rows[..rows.len().min(HEAD_ROWS)]
}

/// Returns whether the first row has units, such as `$` or `kg`: short words without digits above
/// columns of numbers, and nothing in the first column unless that is the word `Unit`.
fn is_units(rows: &[Row]) -> bool {
    let [row, below @ ..] = first_rows(rows) else { return false };
    let is_unit = |(column, cell): (usize, &str)| {
        let is_bracketed = cell.starts_with(['(', '[']) && Shape::of(cell) == Shape::Text;
        let is_short =
            cell.chars().count() <= MAX_UNIT && !cell.contains(|c: char| c.is_ascii_digit());
        (is_bracketed || is_short && Shape::of(cell) == Shape::Text)
            && Shape::of_column(below, column) == Shape::Number
    };
    let label = row.cell(0).trim_end_matches(':').to_lowercase();
    // A dash stands for a column without a unit.
    let mut cells = row.filled().filter(|(column, cell)| *column > 0 && *cell != "-").peekable();
    ["", "unit", "units"].contains(&label.as_str()) && cells.peek().is_some() && cells.all(is_unit)
}

/// Reports any header other than a single row of words.
fn doubt(header: &[Row], below: &[Row]) -> Option<SourceNotice> {
    let (what, remedy) = match header {
        [] => {
            let first = below.first()?;
            let what = format!("found no header, so {} is a record", report::quote(first));
            (what, first.number.to_string())
        }
        [only] => {
            only.values().next()?;
            (format!("read {} as the header", report::quote(only)), "none".to_owned())
        }
        [first, .., last] => {
            let what = format!("combined lines {}-{} into one header", first.number, last.number);
            (what, first.number.to_string())
        }
    };
    let message =
        what.advise("; if that is wrong, set `header` (load {})", [Step::ChooseHeader.on(remedy)]);
    Some(SourceNotice::new("header_guessed", message))
}

/// Returns the indexes of the header rows. Without a header, the range is empty and starts at the
/// first record.
pub fn detect(rows: &[Row]) -> Range<usize> {
    let rows = first_rows(rows);
    let Some(top) = table_start(rows) else { return 0..rows.len().min(1) };
    if is_record(&rows[top..]) {
        // Sparse rows above it are a title only if an empty line or a single cell indicates that.
        let is_title = |at: usize| {
            rows[at].filled().count() == 1 && rows[at].values().next().is_none()
                || rows[at + 1].follows_gap
        };
        let first = (0..top).find(|at| !is_title(*at)).unwrap_or(top);
        return first..first + usize::from(!is_record(&rows[first..]));
    }
    let mut last = top;
    while last - top + 1 < MAX_LEVELS && has_groups(&rows[last..]) {
        last += 1;
    }
    let mut first = last;
    while first > 0
        && last - first + 1 < MAX_LEVELS
        && (first > top || completes(&rows[first - 1], &rows[first..=last]))
    {
        first -= 1;
    }
    first..last + 1
}

/// Returns the index of the first row that is not part of a title.
fn table_start(rows: &[Row]) -> Option<usize> {
    let width = rows.iter().map(|row| row.filled().count()).max()?;
    let extent = rows.iter().map(Row::extent).max()?;
    // An unnamed index column leaves half of a two-column header empty.
    let is_wide =
        |row: &Row| row.filled().count() * 2 > width || width == 2 && row.extent() == extent;
    let first = rows.iter().position(is_wide)?;
    // Lines such as `Account:,4711` can fill most of a narrow table's width.
    let full = rows.iter().position(|row| row.extent() == extent)?;
    let is_preamble = full > first
        && rows[full].values().next().is_none()
        && (rows[first].cell(0).ends_with(':')
            || rows[full].follows_gap && rows.get(full + 1).is_some_and(|row| !row.follows_gap)
            || rows[first].values().next().is_some() && names_values(&rows[full..]));
    let top = if is_preamble && rows[full].filled().count() == width { full } else { first };
    Some(narrower_header(rows, top).unwrap_or(top))
}

/// Finds the header above `wide`, if that row is a record with a side note or stray delimiters.
fn narrower_header(rows: &[Row], wide: usize) -> Option<usize> {
    let row = &rows[wide];
    let below = &rows[wide + 1..];
    let has_names = row.values().next().is_none() && names_values(&rows[wide..]);
    if has_names || row.follows_gap && below.is_empty() {
        return None;
    }
    (0..wide).find(|at| {
        let header = &rows[*at];
        let extent = rows[*at].extent();
        let fits = |rows: &[Row]| rows.iter().filter(|row| row.extent() <= extent).count();
        (extent > 1 || wide > at + 2 && !row.follows_gap)
            && header.filled().count() == extent
            && header.values().next().is_none()
            && !header.cell(0).ends_with(':')
            && !rows[at + 1].follows_gap
            && fits(below) * 2 >= below.len()
            && fits(&rows[at + 1..]) * 2 >= rows.len() - at - 1
    })
}

/// Returns whether the first row has a word above a column of values.
fn names_values(rows: &[Row]) -> bool {
    rows[0].filled().any(|(column, cell)| {
        Shape::of(cell) == Shape::Text && Shape::of_column(&rows[1..], column).is_value()
    })
}

/// Returns whether the first row has values like those below it.
fn is_record(rows: &[Row]) -> bool {
    let row = &rows[0];
    let below = &rows[1..];
    let is_alone = row.values().all(|(column, _)| Shape::of_column(below, column) == Shape::Empty);
    let is_alike = |(column, cell): (usize, &str)| {
        is_alone || Shape::of(cell) == Shape::of_column(below, column)
    };
    row.values().any(is_alike) && !names_values(rows) && !is_axis(rows)
}

/// Returns whether the first row's values label columns, as years or `0, 1, 2` do.
fn is_axis(rows: &[Row]) -> bool {
    let integers = |row: &Row| -> Vec<i64> {
        let parsed: Option<Vec<i64>> = row.values().map(|(_, cell)| cell.parse().ok()).collect();
        parsed.unwrap_or_default()
    };
    let are_years = |n: &[i64]| !n.is_empty() && n.iter().all(|n| (1900..=2100).contains(n));
    let counts = |n: &[i64]| {
        (n.len() > 2 || n.len() == 2 && (n[0] == 0 || are_years(n)))
            && n.windows(2).all(|pair| pair[0].checked_add(1) == Some(pair[1]))
    };
    let first_row = integers(&rows[0]);
    let next = rows.get(1).map(integers).unwrap_or_default();
    let columns: Vec<usize> = rows[0].values().map(|(column, _)| column).collect();
    let are_adjacent = columns.windows(2).all(|pair| pair[0] + 1 == pair[1]);
    are_years(&first_row) && !are_years(&next)
        || are_adjacent && counts(&first_row) && !counts(&next)
}

/// Returns whether the first row groups columns that the second row names.
fn has_groups(rows: &[Row]) -> bool {
    let [upper, lower, _, ..] = rows else { return false };
    let is_grouped = |column: usize| {
        column > 0
            && (upper.cell(column).is_empty() || upper.cell(column) == upper.cell(column - 1))
    };
    let names_column = |column: usize, cell: &str| {
        Shape::of(cell) != Shape::Empty
            && (upper.joins_next || Shape::of_column(&rows[2..], column).is_value())
    };
    let has_names =
        lower.values().next().is_none() || is_axis(&rows[1..]) && lower.cell(0).is_empty();
    // A row such as `Ann,absent,absent` does not distinguish the columns.
    let starts_record = !is_grouped(1)
        && !upper.cell(0).is_empty()
        && !["", upper.cell(0)].contains(&lower.cell(0))
        && !Shape::of_column(&rows[2..], 0).is_value()
        && (1..lower.extent())
            .any(|column| ["", lower.cell(column - 1)].contains(&lower.cell(column)));
    has_names
        && !starts_record
        && !lower.follows_gap
        && lower.filled().any(|(column, cell)| is_grouped(column) && names_column(column, cell))
}

/// Returns whether a row supplies what the header below it lacks.
fn completes(upper: &Row, header: &[Row]) -> bool {
    let names = names(header);
    let mut seen = HashSet::new();
    let repeats = names.iter().any(|name| !name.is_empty() && !seen.insert(name));
    let fills = upper.filled().any(|(column, _)| names.get(column).is_none_or(String::is_empty));
    upper.filled().count() > 1 && !header[0].follows_gap && (repeats || fills)
}

/// Joins the header rows. A group's label extends to the right until the next label.
fn names(header: &[Row]) -> Vec<String> {
    let width = header.iter().map(|row| row.cells.len()).max().unwrap_or(0);
    let mut names = vec![String::new(); width];
    for row in header.iter().rev() {
        let mut group = "";
        for (column, name) in names.iter_mut().enumerate() {
            let label = row.cell(column);
            if name.is_empty() || name == label {
                *name = label.to_owned();
                group = "";
                continue;
            }
            if !label.is_empty() {
                group = label;
            }
            if !group.is_empty() {
                *name = format!("{group} {name}");
            }
        }
    }
    names
}
