//! Recognizes totals and notes. A label alone is not enough, because "Total" can be a customer.

use lakewright_connector::SourceNotice;

use super::report;
use super::shape::{Row, Shape, numbers};
use crate::files::config::TotalRow;
use crate::files::find::source::FileError;

/// Labels of a totals row.
const TOTALS: &str = "total|totals|grand total|grand totals|subtotal|sum|summe|gesamt|gesamtsumme|\
    gesamtergebnis|insgesamt|zwischensumme|somme|totale|totaal|suma|summa|razem|итого|всего|総計|\
    合計|小計|合计|总计|小计|합계";
/// The labels that are also names of companies, people or places.
const NAMES: [&str; 5] = ["total", "sum", "suma", "summa", "somme"];
/// The first words of a note.
const NOTES: &str = "* |©|copyright |confidential|source:|note:|notes:|end of report|end of file";
/// Words that start a note such as `Printed on 2 May`, but also a name such as `Printed mug`.
const ACTIONS: [&str; 3] = ["generated ", "exported ", "printed "];
/// The relative error allowed in a labelled total, whose addends may be rounded.
const ROUNDING: f64 = 0.001;

fn is_label(cell: &str) -> bool {
    let word = cell.trim_matches([' ', ':']).to_lowercase();
    TOTALS.split('|').any(|label| label == word)
}

fn may_be_name(label: &str) -> bool {
    NAMES.iter().any(|name| name.eq_ignore_ascii_case(label.trim_matches(' ')))
}

/// Returns whether a cell contains a label, as in `North total`.
pub fn has_label(cell: &str) -> bool {
    cell.len() < 80 && cell.split([' ', '-']).any(is_label)
}

/// Returns the label of a row that has only numbers beside it.
fn label(row: &Row) -> Option<(usize, &str)> {
    let mut others =
        row.filled().filter(|(_, cell)| !matches!(Shape::of(cell), Shape::Number | Shape::Empty));
    let first = row.filled().next().filter(|(_, cell)| has_label(cell))?;
    others.nth(1).is_none().then_some(first)
}

fn amounts(row: &Row) -> impl Iterator<Item = (usize, [f64; 2])> + '_ {
    let cells = row.filled().filter(|(_, cell)| Shape::of(cell) == Shape::Number);
    cells.filter_map(|(column, cell)| Some((column, numbers(cell)?)))
}

/// The sums of a column, under both readings of the decimal mark. The cells of a line with the
/// wrong number of them can be counted from either end.
#[derive(Clone, Copy, Default)]
struct Column {
    from_left: [f64; 2],
    from_right: [f64; 2],
    /// Without the lines that have too many cells.
    accepted: [f64; 2],
}

/// The sums of some rows.
#[derive(Default)]
struct Sums {
    columns: Vec<Column>,
    rows: u64,
    /// Whether a line has too many cells, so that the true sums are unknown.
    is_incomplete: bool,
}

impl Sums {
    fn add(&mut self, row: &Row, width: usize) {
        let is_long = row.extent() > width;
        let length = if is_long { row.cells.len() } else { row.cells.len().min(width) };
        self.columns.resize(self.columns.len().max(length).max(width), Column::default());
        for (column, [point, comma]) in amounts(row) {
            let add = |sum: &mut [f64; 2]| *sum = [sum[0] + point, sum[1] + comma];
            add(&mut self.columns[column].from_left);
            if let Some(shifted) = (column + width).checked_sub(length) {
                add(&mut self.columns[shifted].from_right);
            }
            if !is_long {
                add(&mut self.columns[column].accepted);
            }
        }
        self.rows += 1;
        self.is_incomplete |= is_long;
    }

    /// Returns whether one of the row's numbers is as large as its column's sum.
    fn is_reached_by(&self, row: &Row) -> bool {
        amounts(row).any(|(column, amount)| {
            self.columns.get(column).is_some_and(|sums| amount[0] >= sums.accepted[0])
        })
    }

    /// Returns whether at least `least`, and half, of the row's non-zero numbers equal these sums.
    /// The others may be averages or ratios.
    fn matches(&self, row: &Row, error: f64, least: usize) -> bool {
        let mut all = 0;
        let mut equal = 0;
        for (column, amount) in amounts(row).filter(|(_, amount)| amount[0] != 0.0) {
            let sums = self.columns.get(column).copied().unwrap_or_default();
            all += 1;
            let is_equal = |sum: [f64; 2]| {
                (0..2).any(|i| (amount[i] - sum[i]).abs() <= amount[i].abs() * error)
            };
            equal += usize::from(
                [sums.from_left, sums.from_right, sums.accepted].into_iter().any(is_equal),
            );
        }
        equal >= least && equal * 2 >= all
    }
}

/// The running totals of a table.
#[derive(Default)]
pub struct Totals {
    /// The number of columns, if rows can have more or fewer cells.
    width: Option<usize>,
    table: Sums,
    /// The rows since the last subtotal.
    group: Sums,
    /// The first record since the last subtotal.
    first: Row,
    /// Whether the totals so far are more than one coincidence.
    pub is_confirmed: bool,
}

impl Totals {
    /// Starts the totals of a text file, whose lines may be malformed.
    pub fn of_width(width: usize) -> Self {
        Self { width: Some(width), ..Self::default() }
    }

    /// Adds a record and returns `true`, or returns `false` for a total of the rows above it.
    pub fn add(&mut self, row: &Row) -> bool {
        let is_total = label(row).is_some_and(|(_, text)| {
            // `Total Foods` and `Dim Sum` may be names, so they need an exact sum of several rows.
            let is_clear = self.is_set_apart(row, text);
            let error = if is_clear || is_label(text) { ROUNDING } else { 1e-9 };
            let rows = if is_clear { 1 } else { 2 };
            let is_sum = [&self.group, &self.table]
                .iter()
                .any(|s| s.rows >= rows && s.matches(row, error, 1));
            self.is_confirmed |= is_sum && (is_clear || is_label(text) || self.has_subtotal());
            is_sum
        });
        if is_total {
            self.group = Sums::default();
        } else {
            if self.group.rows == 0 {
                self.first.clone_from(row);
            }
            let width = self.width.unwrap_or(row.cells.len());
            self.table.add(row, width);
            self.group.add(row, width);
        }
        !is_total
    }

    fn has_subtotal(&self) -> bool {
        self.group.rows < self.table.rows
    }

    /// Returns whether a row that ends with a label has another sign of a total: an earlier
    /// subtotal, empty cells or the name of its group.
    fn is_set_apart(&self, row: &Row, text: &str) -> bool {
        let (name, word) = text.rsplit_once(' ').unwrap_or(("", text));
        is_label(word)
            && (self.has_subtotal()
                || word.eq_ignore_ascii_case("subtotal")
                || row.filled().count() < self.first.filled().count()
                || self.first.filled().any(|(_, cell)| cell == name))
    }
}

/// Returns whether a row has several numbers and nothing else, in a table that starts with text.
fn is_unlabelled(row: &Row, shapes: &[Shape]) -> bool {
    shapes.first() == Some(&Shape::Text)
        && row.cell(0).is_empty()
        && amounts(row).count() == row.filled().count().max(2)
}

/// Returns whether a row can be judged only against the totals of the table.
pub fn needs_totals(row: &Row, shapes: &[Shape]) -> bool {
    label(row).is_some() || is_unlabelled(row, shapes)
}

/// Returns whether a row could belong to a footer.
pub fn is_candidate(row: &Row, shapes: &[Shape]) -> bool {
    shapes.len() > 1 && (row.filled().count() == 1 || needs_totals(row, shapes))
}

/// Returns whether a row is a note, or a total whose numbers need not add up.
fn is_remark(row: &Row, shapes: &[Shape], sums: &Sums, follows_footer: bool) -> bool {
    let Some((column, text)) = row.filled().next() else { return false };
    let is_misplaced = shapes.get(column).is_some_and(|shape| shape.is_value());
    let filled = row.filled().count();
    if filled > 1 {
        // Totals leave text columns empty, and rarely are smaller than the rows above them.
        let is_partial = filled < shapes.iter().filter(|shape| **shape != Shape::Empty).count();
        let is_apart =
            row.follows_gap || (is_partial || sums.is_incomplete) && sums.is_reached_by(row);
        return label(row).is_some() && (is_misplaced || is_label(text) && is_apart);
    }
    let lower = text.to_lowercase();
    let is_note = follows_footer
        || row.follows_gap && (column > 0 || is_misplaced || text.contains(' '))
        || is_label(text)
        || is_misplaced && text.contains(' ')
        || NOTES.split('|').any(|start| lower.starts_with(start))
        || ACTIONS.iter().filter_map(|action| lower.strip_prefix(action)).any(|rest| {
            let next = rest.split([' ', ':']).next().unwrap_or_default();
            ["at", "by", "from", "on", "with"].contains(&next) || Shape::of(next).is_value()
        });
    // A CSV line without delimiters is not a record of a wide table.
    row.cells.len() == 1 && shapes.len() > 2 || is_note && Shape::of(text) == Shape::Text
}

/// Returns how many of a table's last candidate rows are records, with reports on the others.
/// `totals` covers the rows before them.
///
/// # Errors
/// Fails if the last row may be either a record or a total, and `setting` does not say which.
pub fn split(
    tail: &[Row],
    shapes: &[Shape],
    mut totals: Totals,
    setting: Option<TotalRow>,
) -> Result<(usize, Vec<SourceNotice>), FileError> {
    let mut records = 0;
    for (at, row) in tail.iter().enumerate() {
        let sums = &totals.table;
        // A total of distinct counts or of averages is not the sum.
        let is_total = match label(row) {
            Some((_, text)) if is_label(text) => {
                setting.map_or(!may_be_name(text), |setting| setting == TotalRow::Skip)
                    || sums.matches(row, ROUNDING, 1)
            }
            Some(_) => false,
            None => is_unlabelled(row, shapes) && sums.rows > 1 && sums.matches(row, 1e-9, 2),
        };
        if !is_total && !is_remark(row, shapes, sums, records < at) && totals.add(row) {
            records = at + 1;
        }
    }
    let is_doubtful = |row: &&Row| label(row).is_some_and(|(_, text)| is_label(text));
    if let (Some(row), None) = (tail[..records].last().filter(is_doubtful), setting) {
        let why = format!(
            "the last row, {}, is not the sum of the rows above it, so it may be a total or a \
             record",
            report::quote(row)
        );
        return Err(FileError::Bad("bad_total", why));
    }
    Ok((records, report::lines("footer_passed", "skipped footer lines", &tail[records..])))
}

/// Reports subtotals between the records.
pub fn report_subtotals(rows: &[Row]) -> Vec<SourceNotice> {
    report::lines("footer_passed", "skipped totals", rows)
}
