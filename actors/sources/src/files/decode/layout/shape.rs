//! Classifies cells just enough to distinguish names from values.

use lakewright_connector::csv::is_null_word;

/// The appearance of a cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// Nothing, or a null marker.
    Empty,
    /// Words or a code.
    Text,
    /// A number, amount or percentage.
    Number,
    /// A date or time.
    Date,
    /// An e-mail address, URL or UUID.
    Address,
}

impl Shape {
    /// Classifies a trimmed cell.
    pub fn of(cell: &str) -> Self {
        let digits = cell.bytes().filter(u8::is_ascii_digit).count();
        let only = |others: &str| cell.chars().all(|c| c.is_ascii_digit() || others.contains(c));
        let is_mail = |(user, host): (&str, &str)| !user.is_empty() && host.contains('.');
        let is_address = cell.split_once('@').is_some_and(is_mail) || cell.contains("://");
        if cell.is_empty() || is_null_word(cell) {
            Self::Empty
        } else if digits > 0 && only("+-.,'()%$€£¥ \u{a0}\u{202f}") && numbers(cell).is_some() {
            Self::Number
        } else if digits >= 4 && only("-/.:+ TZ") && !cell.starts_with(['T', 'Z']) {
            Self::Date
        } else if is_address && !cell.contains(' ') || uuid::Uuid::try_parse(cell).is_ok() {
            Self::Address
        } else {
            Self::Text
        }
    }

    /// Returns the most common shape of a column's filled cells. Values win a tie with text.
    pub fn of_column(rows: &[Row], column: usize) -> Self {
        let shapes: Vec<Self> = rows.iter().map(|row| Self::of(row.cell(column))).collect();
        [Self::Text, Self::Address, Self::Date, Self::Number]
            .into_iter()
            .filter(|shape| shapes.contains(shape))
            .max_by_key(|shape| shapes.iter().filter(|other| *other == shape).count())
            .unwrap_or(Self::Empty)
    }

    /// Returns whether the shape is unusual for a column name.
    pub fn is_value(self) -> bool {
        !matches!(self, Self::Empty | Self::Text)
    }
}

/// Parses a number twice: with a decimal point and with a decimal comma.
pub fn numbers(cell: &str) -> Option<[f64; 2]> {
    let sign = if cell.starts_with('(') { -1.0 } else { 1.0 };
    let parse = |mark: char| {
        let kept = cell.chars().filter(|c| c.is_ascii_digit() || *c == '-' || *c == mark);
        kept.map(|c| if c == mark { '.' } else { c }).collect::<String>().parse::<f64>().ok()
    };
    let point = parse('.');
    let comma = parse(',');
    Some([point.or(comma)? * sign, comma.or(point)? * sign])
}

/// A non-empty line or worksheet row.
#[derive(Clone, Debug, Default)]
pub struct Row {
    /// The line number, from 1, or 0 if it is unknown.
    pub number: u64,
    /// The trimmed cells.
    pub cells: Vec<String>,
    /// Whether an empty line precedes the row.
    pub follows_gap: bool,
    /// Whether one of its cells is merged with the row below.
    pub joins_next: bool,
}

impl Row {
    /// Returns a cell, which is empty beyond the end of the row.
    pub fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", String::as_str)
    }

    /// Returns the filled cells with their column indexes.
    pub fn filled(&self) -> impl Iterator<Item = (usize, &str)> {
        self.cells.iter().map(String::as_str).enumerate().filter(|(_, cell)| !cell.is_empty())
    }

    /// Returns the filled cells that look like values.
    pub fn values(&self) -> impl Iterator<Item = (usize, &str)> {
        self.filled().filter(|(_, cell)| Shape::of(cell).is_value())
    }

    /// Returns the number of columns up to the last filled cell.
    pub fn extent(&self) -> usize {
        self.filled().last().map_or(0, |(column, _)| column + 1)
    }
}
