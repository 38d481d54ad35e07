//! The rows of a block, with the role and the presentation of each column.

use std::cmp::Ordering;
use std::collections::HashSet;

use arrow::datatypes::DataType;
use lakewright_metrics::question::Omissions;
use lakewright_metrics::report::{self, Block, BlockQuery, Show};
use lakewright_metrics::{Format, MISSING, Order};
use lakewright_proto::{Error, invalid};

use crate::look::{Look, compact, in_unit, label, number};
use crate::notes::Notes;
use crate::rows::{Row, Rows};

const DATE: &str = "dd mmm yyyy";

/// A column of an answer.
pub struct Column {
    /// The position in a row.
    pub at: usize,
    /// The name in the query.
    pub name: String,
    /// The type.
    pub kind: DataType,
    /// The heading and the format.
    pub look: Look,
    /// The defined format.
    pub format: Option<Format>,
    /// The values that the dimension declares, in their order.
    pub listed: Vec<String>,
    is_masked: bool,
    /// The kind of page to which its cells link.
    pub link: Option<report::Link>,
    /// The columns that identify the linked page.
    pub key: Vec<String>,
}

impl Column {
    /// Returns a value in words, but without its number or date format.
    pub fn word(&self, value: &str) -> String {
        match value {
            "true" if self.kind == DataType::Boolean => "Yes".to_owned(),
            "false" if self.kind == DataType::Boolean => "No".to_owned(),
            // Declared values are codes, such as `closed_lost`.
            _ if self.listed.iter().any(|code| code == value) => label(value),
            _ => value.to_owned(),
        }
    }

    /// Formats a value.
    pub fn show(&self, value: Option<&str>) -> String {
        let Some(value) = value else { return self.look.missing(self.is_masked).to_owned() };
        let text = self.look.show(&self.word(value));
        match value.get(11..16) {
            Some(time) if self.format.is_none() && matches!(self.kind, DataType::Timestamp(..)) => {
                format!("{text} {time}")
            }
            _ => text,
        }
    }

    /// Formats the column's value in a row.
    pub fn text(&self, row: &Row) -> String {
        self.show(row[self.at].as_deref())
    }

    /// Returns the column's number in a row.
    pub fn number(&self, row: &Row) -> Option<f64> {
        number(row[self.at].as_deref()?)
    }

    /// Returns whether its numbers are shown as percentages.
    pub fn is_percentage(&self) -> bool {
        self.look.show("0").contains('%')
    }

    /// Formats a number without decimal places.
    pub fn whole(&self, value: &str) -> String {
        let pattern = self.format.as_ref().map_or_else(|| "#,##0".to_owned(), Format::to_string);
        let pattern = match pattern.split_once("0.0") {
            Some((start, rest)) => format!("{start}0{}", rest.trim_start_matches('0')),
            None => pattern,
        };
        Format::parse(&pattern).map_or_else(|_| value.to_owned(), |format| format.apply(value))
    }

    /// Formats a number with three significant digits.
    pub fn brief(&self, value: f64) -> String {
        in_unit(Some(&self.look), value, &compact(value))
    }

    /// Returns whether the values have an order of their own, unlike names.
    pub fn is_ordered(&self) -> bool {
        !self.listed.is_empty() || self.kind.is_numeric() || self.kind.is_temporal()
    }

    /// Orders two values. Null comes last.
    pub fn compare(&self, a: Option<&str>, b: Option<&str>) -> Ordering {
        let place = |value: Option<&str>| {
            let listed = self.listed.iter().position(|code| Some(code.as_str()) == value);
            (value.is_none(), listed.unwrap_or(usize::MAX))
        };
        let size = |value: Option<&str>| value.and_then(number).unwrap_or_default();
        place(a).cmp(&place(b)).then(size(a).total_cmp(&size(b))).then(a.cmp(&b))
    }

    /// Returns the distinct values, in their own order or else in that of the rows.
    pub fn distinct<'a>(&self, rows: &'a [Row], keeps_order: bool) -> Vec<Option<&'a str>> {
        let mut seen = HashSet::new();
        let values = rows.iter().map(|row| row[self.at].as_deref());
        let mut values = Vec::from_iter(values.filter(|value| seen.insert(*value)));
        if self.is_ordered() && !keeps_order {
            values.sort_by(|a, b| self.compare(*a, *b));
        }
        values
    }
}

/// The answer to a block.
pub struct Answer {
    /// What was asked.
    pub query: BlockQuery,
    /// The rows.
    pub result: Rows,
    /// What the rows alone do not show.
    pub notes: Notes,
    /// A figure's value in each period.
    pub trend: Option<Rows>,
    /// What that lacks. It is known only for a download.
    pub trend_omissions: Option<Omissions>,
    /// Whether the first metric is read at the end of a period.
    pub is_balance: bool,
    /// Whether the series of bars are known to add up.
    pub adds_up: bool,
    columns: Vec<Column>,
    /// The positions of the dimensions, the values and the columns of a list.
    keys: Vec<usize>,
    values: Vec<usize>,
    shown: Vec<usize>,
}

impl Answer {
    pub(crate) fn new(
        block: &Block,
        query: BlockQuery,
        result: Rows,
        notes: Notes,
    ) -> Result<Self, Error> {
        let outline = query.bound.as_ref().map(|ask| &ask.outline);
        let by = query.bound.as_ref().map_or(&block.by, |ask| &ask.question.by);
        let mut columns = Vec::new();
        for (at, field) in result.schema.fields().iter().enumerate() {
            let name = field.name();
            let kind = field.data_type();
            let field = block.field(name, outline);
            let format = field.format.clone();
            let look = Look::of_field(field, block.show == Show::List || !by.contains(name));
            let declared = block.columns.iter().find(|column| column.name == *name);
            columns.push(Column {
                at,
                name: name.clone(),
                kind: kind.clone(),
                look: match kind {
                    DataType::Date32 | DataType::Timestamp(..) => look.or(DATE),
                    DataType::Decimal128(_, 1..) => look.or("number"),
                    _ => look,
                },
                format,
                listed: outline
                    .and_then(|o| o.style(name).order)
                    .as_ref()
                    .map(Order::values)
                    .unwrap_or_default(),
                is_masked: result.passport.is_masked(name),
                link: declared.and_then(|column| column.link),
                key: declared.map(|column| column.key.clone()).unwrap_or_default(),
            });
        }
        let position = |name: &String| {
            let at = result.schema.index_of(name);
            at.map_err(|_| invalid(format!("the answer has no column {name}")))
        };
        let keys = by.iter().map(position).collect::<Result<Vec<_>, _>>()?;
        let mut shown = block
            .columns
            .iter()
            .map(|column| position(&column.name))
            .collect::<Result<Vec<_>, _>>()?;
        let is_count = |column: &Column| outline.is_some() && column.name.ends_with(MISSING);
        let all = Vec::from_iter(columns.iter().filter(|c| !is_count(c)).map(|column| column.at));
        let is_value = |at: &usize| !keys.contains(at) && columns[*at].kind.is_numeric();
        // The columns of a chart of metrics only change labels and formats.
        let offered = if shown.is_empty() || outline.is_some() { &all } else { &shown };
        let values = Vec::from_iter(offered.iter().copied().filter(is_value));
        if shown.is_empty() {
            shown = all;
        }
        let is_balance = query.bound.as_ref().is_some_and(|ask| ask.metrics[0].is_balance);
        Ok(Self {
            query,
            result,
            trend: None,
            trend_omissions: None,
            is_balance,
            adds_up: false,
            notes,
            columns,
            keys,
            values,
            shown,
        })
    }

    fn at(&self, positions: &[usize]) -> Vec<&Column> {
        positions.iter().map(|at| &self.columns[*at]).collect()
    }

    /// Returns the dimensions.
    pub fn keys(&self) -> Vec<&Column> {
        self.at(&self.keys)
    }

    /// Returns the numbers that a chart can draw.
    pub fn values(&self) -> Vec<&Column> {
        self.at(&self.values)
    }

    /// Returns the columns that the block chooses, or all but the counts of omitted rows.
    pub fn shown(&self) -> Vec<&Column> {
        self.at(&self.shown)
    }

    /// Returns the columns that a block has as a list. Those of a chart only change labels.
    pub fn listed(&self, block: &Block) -> Vec<&Column> {
        match block.show {
            Show::List => self.shown(),
            _ => [self.keys(), self.values()].concat(),
        }
    }

    /// Returns the parts by currency that stand for a total, if it is unknown.
    pub fn parts(&self, column: &Column, row: &Row) -> Option<String> {
        self.notes.omissions.as_ref()?.show(&column.name, row).filter(|_| row[column.at].is_none())
    }

    /// Returns whether any total is unknown for lack of an exchange rate.
    pub fn has_unknown_total(&self) -> bool {
        self.notes.omitted().any(|omission| omission.is_unknown())
    }

    /// Returns the column of a figure.
    pub fn first_value(&self) -> Result<&Column, Error> {
        let first = self.values.first().map(|at| &self.columns[*at]);
        first.ok_or_else(|| invalid("the answer has no numeric column to show"))
    }

    /// Returns whether there is nothing to list, or nothing but zeros to draw.
    pub fn is_blank(&self, block: &Block) -> bool {
        let rows = &self.result.rows;
        let values = self.values();
        let is_zero = |row: &Row| values.iter().all(|c| c.number(row).is_none_or(|n| n == 0.0));
        let is_total = self.query.bound.is_some() && self.keys.is_empty();
        let is_drawn = (block.show != Show::List || is_total) && !values.is_empty();
        rows.is_empty() || is_drawn && !self.has_unknown_total() && rows.iter().all(is_zero)
    }
}
