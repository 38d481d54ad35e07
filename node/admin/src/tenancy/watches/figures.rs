//! Picks the figures of a watch from the runner's answers.
//!
//! A *figure* is the value of the first metric, or of a query's last number, in one group.

use std::collections::HashSet;

use chrono::NaiveDate;
use lakewright_catalog::records::Watch;
use lakewright_metrics::question::{Bound, Dates, Field, OVER_TIME, Period, Question, Sort};
use lakewright_metrics::{Calendar, Grain};
use lakewright_proto::{Error, boxed, invalid};
use lakewright_reports::look::HIDDEN;
use lakewright_reports::notes::Notes;
use lakewright_reports::rows::{Row, Rows};
use lakewright_reports::runner::{Purpose, Runner, bind};
use lakewright_reports::task::Done;

use crate::answers::Answers;

/// The rows of an answer that can be watched.
const MAX_ROWS: usize = 10_000;
/// The bytes of those of a query.
const MAX_BYTES: usize = 16 << 20;
/// The characters of a value that name a group.
const MAX_CHARACTERS: usize = 400;

pub(super) struct Figure {
    /// Empty for a total.
    pub group: String,
    pub value: Option<String>,
}

/// The figures of a question, a query or a block.
pub(super) struct Figures {
    pub title: String,
    pub sql: String,
    /// `None` for a query.
    pub ask: Option<Bound>,
    /// The base period of a saved comparison, or empty for the previous period.
    pub base: String,
    pub field: Field,
    pub list: Vec<Figure>,
    pub notes: Vec<String>,
}

/// Returns the current period of a grain, or the last complete one.
pub(super) fn latest(
    grain: Grain,
    calendar: &Calendar,
    today: NaiveDate,
    is_current: bool,
) -> Period {
    let current = Period::around(grain, today, calendar);
    if is_current { current } else { current.previous() }
}

/// Keeps the first metric. A question over all of time is narrowed to its latest period.
fn narrowed(ask: &Bound, watch: &Watch) -> Result<Bound, Error> {
    let grain = |name: &String| Grain::by_name(name).filter(|_| ask.grain().is_some());
    let has_dates = ask.question.dates != Dates::default()
        || ask.question.filters.iter().any(|filter| grain(&filter.dimension).is_some());
    let finest = ask.question.by.iter().filter_map(grain).min().filter(|_| !has_dates);
    let calendar = &ask.outline.calendar;
    ask.with(|mut question| {
        question.metrics.truncate(1);
        let Some(finest) = finest else { return question };
        question.by.retain(|name| grain(name).is_none());
        question.during(&latest(finest, calendar, calendar.today(), watch.is_current).name())
    })
}

pub(super) fn group_name(
    ask: Option<&Bound>,
    columns: &[String],
    masked: &[String],
    key: &[Option<String>],
) -> String {
    let shown = columns.iter().zip(key).map(|(column, value)| match (value, ask) {
        (None, _) if masked.contains(column) => HIDDEN.to_owned(),
        (None, _) => {
            let label = ask.and_then(|ask| ask.outline.style(column).null_label);
            label.unwrap_or_else(|| "(none)".to_owned())
        }
        (Some(value), _) if value.is_empty() => "(empty)".to_owned(),
        (Some(value), Some(ask)) => ask.outline.field(column).show(value),
        (Some(value), None) => value.clone(),
    });
    let clip = |text: String| String::from_iter(text.chars().take(MAX_CHARACTERS));
    Vec::from_iter(shown.map(clip)).join(", ")
}

fn require_whole(result: &Rows) -> Result<(), Error> {
    match result.is_truncated {
        true => Err(invalid(format!("a watched question can have at most {MAX_ROWS} rows"))),
        false => Ok(()),
    }
}

fn has_no_number() -> Error {
    invalid("only a question whose answer has a number can be watched")
}

/// Returns the groups of the previous period that have no rows any longer, with null values.
#[boxed]
async fn vanished(runner: &Runner, ask: &Bound, present: &[Row]) -> Result<Vec<Row>, Error> {
    let keys = ask.question.by.len();
    let has_periods = ask.question.by.iter().any(|name| Grain::by_name(name).is_some());
    let Some(period) = ask.period(runner.calendar.today())?.filter(|_| !has_periods) else {
        return Ok(Vec::new());
    };
    let earlier = ask.with(|question| question.during(&period.previous().name()))?;
    let (result, _) = runner.question(&earlier, Sort::Newest, MAX_ROWS).await?;
    require_whole(&result)?;
    let present: HashSet<&[Option<String>]> = present.iter().map(|row| &row[..keys]).collect();
    let mut rows = result.rows;
    rows.retain(|row| !present.contains(&row[..keys]));
    rows.iter_mut().for_each(|row| row[keys..].fill(None));
    Ok(rows)
}

fn saved_sql(address: &str) -> Result<String, Error> {
    let url = reqwest::Url::parse(&format!("console:{address}")).ok();
    let sql = url.and_then(|url| {
        url.query_pairs().find(|(name, _)| name == "q").map(|(_, sql)| sql.into_owned())
    });
    let is_setting = |sql: &String| {
        sql.split_whitespace().next().is_some_and(|word| word.eq_ignore_ascii_case("set"))
    };
    sql.filter(|sql| !is_setting(sql))
        .ok_or_else(|| invalid("only a single query without SET can be watched"))
}

fn is_sum(answers: &Answers, ask: &Bound) -> Result<bool, Error> {
    let name = ask.question.first_metric()?;
    Ok(answers.session().definitions_for(name)?.metric(name)?.1.formula.is_sum())
}

/// Returns the figure of each row, which is in the column `at`. `keys` are those before it.
fn figures_of(
    ask: Option<&Bound>,
    result: &Rows,
    keys: usize,
    at: usize,
    is_sum: bool,
) -> Vec<Figure> {
    let columns = Vec::from_iter(result.schema.fields().iter().map(|field| field.name().clone()));
    let counted = ask.map(|ask| ask.metrics[0].missing()).unwrap_or_default();
    let figure = |row: &Row| {
        let omits_rows = result.get(row, &counted).is_some_and(|n| n.parse() != Ok(0.0_f64));
        Figure {
            group: group_name(ask, &columns, &result.passport.masked, &row[..keys]),
            // The sum of no rows is zero, so a period without sales is below a threshold.
            value: row[at].clone().or((is_sum && !omits_rows).then(|| "0".to_owned())),
        }
    };
    result.rows.iter().map(figure).collect()
}

fn all_notes(result: &Rows, notes: &Notes) -> Vec<String> {
    [result.passport.notices.clone(), notes.sentences()].concat()
}

impl Figures {
    /// Answers the question or the query at the address of a saved item.
    #[boxed]
    pub async fn at(answers: &Answers, address: &str, watch: &Watch) -> Result<Self, Error> {
        match Question::parse(address) {
            Some(question) => Self::of_question(answers, question, watch).await,
            None => Self::of_query(answers, saved_sql(address)?).await,
        }
    }

    #[boxed]
    async fn of_question(answers: &Answers, asked: Question, watch: &Watch) -> Result<Self, Error> {
        let mut question = asked;
        let mut base = String::new();
        if let Some(periods) = question.comparison.take() {
            base = periods.from;
            question = match periods.to.as_str() {
                "" => question.grouped_by(OVER_TIME),
                period => question.during(period),
            };
        }
        let ask = narrowed(&bind(answers.reader(), question)?, watch)?;
        let runner = answers.runner(Purpose::Rows, ask.question.metrics.clone()).await?;
        let (mut result, notes) = runner.question(&ask, Sort::Newest, MAX_ROWS).await?;
        require_whole(&result)?;
        let keys = ask.question.by.len();
        if !result.schema.field(keys).data_type().is_numeric() {
            return Err(has_no_number());
        }
        let is_sum = is_sum(answers, &ask)?;
        if is_sum && watch.below.is_some() {
            let rows = vanished(&runner, &ask, &result.rows).await?;
            result.rows.extend(rows);
        }
        Ok(Self {
            title: ask.words(),
            sql: ask.statement()?,
            base,
            field: ask.outline.field(&ask.metrics[0].name),
            list: figures_of(Some(&ask), &result, keys, keys, is_sum),
            notes: all_notes(&result, &notes),
            ask: Some(ask),
        })
    }

    /// The columns before the last numeric one name a group.
    #[boxed]
    async fn of_query(answers: &Answers, sql: String) -> Result<Self, Error> {
        let query = answers.reader().query(&sql, None).await?;
        let fields = query.schema.fields().clone();
        let at = fields.iter().rposition(|field| field.data_type().is_numeric());
        let at = at.ok_or_else(has_no_number)?;
        let result = query.fetch(MAX_ROWS, MAX_BYTES).await?;
        require_whole(&result)?;
        let title = fields[at].name().clone();
        Ok(Self {
            field: Field { label: title.clone(), ..Field::default() },
            title,
            sql,
            ask: None,
            base: String::new(),
            list: figures_of(None, &result, at, at, false),
            notes: result.passport.notices,
        })
    }

    /// Takes the figure of a block, which is labelled with its title and period.
    pub fn of_block(
        answers: &Answers,
        report: &str,
        done: &Done,
        watch: &Watch,
    ) -> Result<Self, Error> {
        let block = &done.task.block;
        let absent = || invalid(block.fault("it cannot be answered"));
        let answer = done.answer().ok_or_else(|| done.cause.clone().unwrap_or_else(absent))?;
        if answer.result.rows.len() > 1 || answer.result.is_truncated {
            return Err(invalid(block.fault("a figure must have one row")));
        }
        let ask = answer.query.bound.as_ref();
        let column = answer.first_value()?;
        // Only a lower threshold makes zero of what the page shows as no value.
        let is_sum = ask.map_or(Ok(false), |ask| is_sum(answers, ask))? && watch.below.is_some();
        let mut list = figures_of(ask, &answer.result, 0, column.at, is_sum);
        list.resize_with(1, || Figure { group: String::new(), value: None });
        let mut field = block.field(&column.name, ask.map(|ask| &ask.outline));
        let calendar = answers.reader().calendar()?;
        field.label = match block.period_words(&answer.query, &done.task.selection, &calendar) {
            period if period.is_empty() => block.title.clone(),
            period => format!("{} ({period})", block.title),
        };
        let mut notes = answer.result.passport.notices.clone();
        notes.extend(answer.notes.notices.iter().map(|text| format!("{}: {text}", block.title)));
        notes.extend(answer.notes.omitted().map(ToString::to_string));
        Ok(Self {
            title: report.to_owned(),
            sql: answer.query.sql.clone(),
            ask: ask.map(|ask| ask.with(first_metric_only)).transpose()?,
            base: String::new(),
            field,
            list,
            notes,
        })
    }
}

fn first_metric_only(mut question: Question) -> Question {
    question.metrics.truncate(1);
    question
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_period_follows_the_fiscal_year() {
        let calendar = Calendar { fiscal_year_starts: 2, ..Calendar::default() };
        let today = NaiveDate::from_ymd_opt(2026, 1, 1).unwrap_or_default();
        for (grain, is_current, expected) in [
            (Grain::Week, false, "2025-W52"),
            (Grain::Month, true, "2026-01"),
            (Grain::FiscalQuarter, false, "fiscal_quarter=2025-08-01"),
            (Grain::FiscalYear, true, "fiscal_year=2025-02-01"),
        ] {
            assert_eq!(latest(grain, &calendar, today, is_current).name(), expected);
        }
    }
}
