//! Compares a metric with its budget.
//!
//! The *cells* of a budget are those of [`budget`]. The comparison covers the *span* from the first to
//! the last month of the period that has a cell, so that both sides cover the same months.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow::array::{ArrayRef, Decimal128Array, Float64Array, RecordBatch, StringArray};
use arrow::compute::cast;
use arrow::compute::kernels::cast_utils::parse_decimal;
use arrow::datatypes::{DataType, Decimal128Type};
use chrono::NaiveDate;
use lakewright_metrics::Grain;
use lakewright_metrics::question::{Bound, Period};
use lakewright_metrics::report::{Block, BlockQuery, MAX_LIMIT, budget};
use lakewright_proto::reasons::UNDEFINED_TABLE;
use lakewright_proto::{Error, boxed, invalid};

use super::Runner;
use crate::answer::Answer;
use crate::notes::Notes;
use crate::rows::{Passport, Row, Rows, unreadable};

const MONTH: &str = "month";
/// The most cells of one metric in one period.
const MAX_CELLS: usize = 100_000;
/// The decimal places of an amount, as in the budget's table.
const SCALE: i8 = 4;
const PRECISION: u8 = 38;

struct Cell {
    month: NaiveDate,
    /// Empty for a total.
    dimension: String,
    member: String,
    amount: i128,
}

/// A row of the answer.
#[derive(Default)]
struct Line {
    keys: Row,
    actual: Option<i128>,
    budget: Option<i128>,
}

fn amount(text: Option<&str>) -> Option<i128> {
    parse_decimal::<Decimal128Type>(text?, PRECISION, SCALE).ok()
}

fn month(first_day: NaiveDate) -> Period {
    Period::starting(Grain::Month, first_day)
}

fn is_by_month(ask: &Bound) -> bool {
    ask.question.by.iter().any(|name| name == MONTH)
}

/// Keeps the cells that plan the rows which a question selects, or says why there are none.
fn select(ask: &Bound, cells: Vec<Cell>, notices: &mut Vec<String>) -> Vec<Cell> {
    let question = &ask.question;
    let filtered = question.filters.iter().map(|filter| &filter.dimension);
    let grouped = question.by.iter().filter(|name| *name != MONTH);
    let dimensions = Vec::from_iter(BTreeSet::from_iter(filtered.chain(grouped)));
    let label = |name: &str| ask.outline.field(name).label;
    if !question.conditions.is_empty() {
        notices.push("The budget cannot be limited by a SQL condition".to_owned());
        return Vec::new();
    }
    let mut cells = cells;
    let Some(first) = dimensions.first() else {
        // A month's total takes precedence. Without one, the parts of one dimension are used.
        let mut levels = BTreeMap::new();
        let has_parts = ask.metrics[0].aggregate == "sum";
        cells.retain(|cell| {
            (has_parts || cell.dimension.is_empty())
                && *levels.entry(cell.month).or_insert_with(|| cell.dimension.clone())
                    == cell.dimension
        });
        let summed = BTreeSet::from_iter(levels.into_values().filter(|name| !name.is_empty()));
        let notice =
            |name: &String| format!("The budget is the sum of its parts by {}", label(name));
        notices.extend(summed.iter().map(notice));
        return cells;
    };
    cells.retain(|cell| dimensions.len() == 1 && cell.dimension == **first);
    if cells.is_empty() {
        let labels = Vec::from_iter(dimensions.iter().map(|name| label(name))).join(" and ");
        notices.push(format!("The budget is not divided by {labels}, so it cannot be compared"));
    }
    for filter in &question.filters {
        let chosen = Vec::from_iter(filter.values.iter().flatten().map(|v| v.to_lowercase()));
        cells.retain(|cell| chosen.contains(&cell.member.to_lowercase()));
    }
    let members = BTreeSet::from_iter(cells.iter().map(|cell| cell.member.to_lowercase()));
    let is_grouped = question.by.contains(*first);
    if !is_grouped && members.len() > 1 && ask.metrics[0].aggregate != "sum" {
        notices.push("The budgets of a ratio cannot be added up".to_owned());
        cells.clear();
    }
    cells
}

/// Returns the span, and removes the cells outside it. Months that have not begun count only if no
/// other has a cell. A metric that does not add up over time is compared in the last month.
fn span(ask: &Bound, cells: &mut Vec<Cell>) -> Option<Period> {
    let today = ask.outline.calendar.today();
    if cells.iter().any(|cell| cell.month <= today) {
        cells.retain(|cell| cell.month <= today);
    }
    let last = cells.last()?.month;
    if !ask.metrics[0].is_additive && !is_by_month(ask) {
        cells.retain(|cell| cell.month == last);
    }
    Some(month(cells.first()?.month).through(month(last)))
}

/// Says where the span differs from the period, and which of its months have no cell.
fn describe_span(ask: &Bound, span: Period, cells: &[Cell]) -> Vec<String> {
    let calendar = &ask.outline.calendar;
    let mut notices = Vec::new();
    if ask.question.dates.bounds(calendar, calendar.today()) != Some(span.days().map(Some)) {
        notices.push(format!("Covers only {}, to match the budget", span.label()));
    }
    let planned = BTreeSet::from_iter(cells.iter().map(|cell| cell.month));
    let months = (0..).map(|later| month(span.start()).shifted(later));
    let months = months.take_while(|month| month.start() < span.end());
    let gaps = months.filter(|month| !planned.contains(&month.start()));
    let gaps = Vec::from_iter(gaps.map(Period::label));
    notices.extend((!gaps.is_empty()).then(|| format!("The budget lacks {}", gaps.join(", "))));
    notices
}

/// Joins the actual values with the cells, and adds the total if they add up.
fn lines(ask: &Bound, actuals: &[Row], cells: &[Cell]) -> Vec<Line> {
    let by = &ask.question.by;
    let metric = &ask.metrics[0];
    let folded = |keys: &[Option<String>]| {
        Vec::from_iter(keys.iter().map(|key| key.as_ref().map(|text| text.to_lowercase())))
    };
    let mut joined = BTreeMap::new();
    for row in actuals {
        let keys = row[..by.len()].to_vec();
        let actual = amount(row[by.len()].as_deref());
        // Of members that differ only in case, the first gets the budget.
        let is_taken = joined.contains_key(&(folded(&keys), Row::new()));
        let distinction = if is_taken { keys.clone() } else { Row::new() };
        joined.insert((folded(&keys), distinction), Line { keys, actual, budget: None });
    }
    let today = ask.outline.calendar.today();
    for cell in cells {
        let key = |name: &String| match name.as_str() {
            MONTH => Some(cell.month.to_string()),
            _ => Some(cell.member.clone()),
        };
        let keys = Vec::from_iter(by.iter().map(key));
        // A total of no rows is zero.
        let actual = (metric.aggregate == "sum" && cell.month <= today).then_some(0);
        let place = joined.entry((folded(&keys), Row::new()));
        let line = place.or_insert(Line { keys, actual, budget: None });
        line.budget = Some(line.budget.unwrap_or(0) + cell.amount);
    }
    let mut lines = Vec::from_iter(joined.into_values());
    lines.retain(|line| line.budget.is_some() || line.actual != Some(0));
    if metric.is_additive && by.len() == 1 && lines.len() > 1 {
        lines.push(Line {
            keys: vec![(!is_by_month(ask)).then(|| budget::TOTAL.to_owned())],
            actual: lines.iter().map(|line| line.actual).sum(),
            budget: Some(lines.iter().filter_map(|line| line.budget).sum()),
        });
    }
    lines
}

fn to_rows(ask: &Bound, lines: &[Line], passport: Passport) -> Result<Rows, Error> {
    let mut columns: Vec<(String, ArrayRef, bool)> = Vec::new();
    for (at, name) in ask.question.by.iter().enumerate() {
        let texts = StringArray::from_iter(lines.iter().map(|line| line.keys[at].as_deref()));
        let kind = if name == MONTH { DataType::Date32 } else { DataType::Utf8 };
        columns.push((name.clone(), cast(&texts, &kind).map_err(unreadable)?, true));
    }
    let amounts = |value: &dyn Fn(&Line) -> Option<i128>| -> ArrayRef {
        let values = Decimal128Array::from_iter(lines.iter().map(value));
        Arc::new(values.with_data_type(DataType::Decimal128(PRECISION, SCALE)))
    };
    let variance = |line: &Line| Some(line.actual? - line.budget?);
    let ratio = |line: &Line| {
        let budget = line.budget.filter(|amount| *amount != 0)?;
        Some(variance(line)? as f64 / budget.abs() as f64)
    };
    let ratios: ArrayRef = Arc::new(Float64Array::from_iter(lines.iter().map(ratio)));
    let metric = &ask.metrics[0].name;
    columns.push((metric.clone(), amounts(&|line| line.actual), true));
    let compared = [amounts(&|line| line.budget), amounts(&variance), ratios];
    for (suffix, values) in budget::SUFFIXES.into_iter().zip(compared) {
        columns.push((format!("{metric}{suffix}"), values, true));
    }
    let batch = RecordBatch::try_from_iter_with_nullable(columns).map_err(unreadable)?;
    Rows::new(batch, passport, false)
}

impl Runner {
    /// Answers a block with `show: budget`. It has no rows if there is no budget to compare with.
    #[boxed]
    pub(super) async fn compare_with_budget(
        &self,
        block: &Block,
        query: BlockQuery,
        max_rows: usize,
    ) -> Result<Answer, Error> {
        let Some(ask) = query.bound.clone().filter(|ask| ask.allows(MONTH)) else {
            return Err(invalid("a budget requires a metric that has months"));
        };
        let mut notes = Notes { notices: query.notices.clone(), ..Notes::default() };
        let (mut cells, mut passport) = self.cells(&ask, &mut notes.notices).await?;
        if !cells.is_empty() {
            cells = select(&ask, cells, &mut notes.notices);
        } else if block.empty.is_empty() {
            notes.notices.push("This period has no budget".to_owned());
        }
        let mut compared = Vec::new();
        if let Some(span) = span(&ask, &mut cells) {
            notes.notices.extend(describe_span(&ask, span, &cells));
            let ask = ask.with(|question| question.during(&span.name()))?;
            let mut actuals = self.select(&ask.statement()?, MAX_LIMIT).await?;
            if actuals.is_truncated {
                return Err(invalid(format!("a budget is compared in at most {MAX_LIMIT} groups")));
            }
            self.closed.apply(&ask, &mut actuals, &mut notes)?;
            let counted = ask.omissions(|name| actuals.total(name));
            self.note_omissions(&ask, counted, false, &mut notes).await?;
            compared = lines(&ask, &actuals.rows, &cells);
            passport = actuals.passport;
        }
        let mut result = to_rows(&ask, &compared, passport)?;
        result.is_truncated = result.rows.len() > max_rows;
        result.rows.truncate(max_rows);
        Answer::new(block, query, result, notes)
    }

    /// Reads the cells of the months that a question's period touches, in their order.
    #[boxed]
    async fn cells(
        &self,
        ask: &Bound,
        notices: &mut Vec<String>,
    ) -> Result<(Vec<Cell>, Passport), Error> {
        let [from, to] =
            ask.question.dates.bounds(&self.calendar, self.calendar.today()).unwrap_or_default();
        let mut conditions = vec!["month IS NOT NULL".to_owned()];
        let start = from.map(|day| Period::containing(Grain::Month, day).start());
        conditions.extend(start.map(|day| format!("month >= DATE '{day}'")));
        conditions.extend(to.map(|day| format!("month <= DATE '{day}'")));
        let sql = budget::cells_sql(&ask.outline, &ask.metrics[0], &conditions.join(" AND "));
        let stored = match self.select(&sql, MAX_CELLS).await {
            // For a viewer, the table may only be hidden.
            Err(e) if e.is(UNDEFINED_TABLE) && !self.reader.is_viewer() => {
                notices.push("A budget needs the current version of the pack aws-partner".into());
                return Ok((Vec::new(), Passport::parse("{}".to_owned())?));
            }
            stored => stored?,
        };
        if stored.is_truncated {
            return Err(invalid("the budget of this period has too many rows"));
        }
        let cell = |row: &Row| {
            let cell = Cell {
                month: row[0].as_deref()?.parse().ok()?,
                dimension: row[1].clone()?,
                member: row[2].clone()?,
                amount: amount(row[3].as_deref())?,
            };
            let is_total = cell.dimension.is_empty() && cell.member.is_empty();
            let is_part = ask.outline.is_group(&cell.dimension) && ask.allows(&cell.dimension);
            (is_total || is_part).then_some(cell)
        };
        Ok((stored.rows.iter().filter_map(cell).collect(), stored.passport))
    }
}
