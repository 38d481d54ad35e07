//! A headline figure, with its latest change and its trend.

use askama::Template;
use chrono::NaiveDate;
use lakewright_metrics::Grain;
use lakewright_metrics::question::{Bound, Period};
use lakewright_metrics::report::{Block, Direction};
use lakewright_reports::answer::{Answer, Column};
use lakewright_reports::rows::Rows;

use crate::analysis::chart::periods::all_periods;
use crate::analysis::chart::plot::number;
use crate::analysis::chart::spark::Spark;
use crate::web::{Error, Result};

/// From this size, a figure has no decimal places.
const WHOLE_FROM: f64 = 1e3;
/// From this size, it is abbreviated.
const BRIEF_FROM: f64 = 1e8;

struct Change {
    /// `ok`, `bad` or `muted`.
    tone: &'static str,
    amount: String,
    /// The earlier period.
    since: String,
}

#[derive(Template)]
#[template(path = "analysis/report/figure.html")]
struct Figure {
    value: String,
    exact: String,
    change: Option<Change>,
    spark: Option<Spark>,
}

/// A metric in consecutive periods.
struct Trend {
    grain: Grain,
    days: Vec<NaiveDate>,
    values: Vec<Option<f64>>,
}

impl Trend {
    fn of(ask: &Bound, result: &Rows) -> Option<Self> {
        let column = ask.question.by.first()?;
        let points = Vec::from_iter(result.rows.iter().filter_map(|row| {
            Some((
                row[0].as_deref()?.parse::<NaiveDate>().ok()?,
                row[1].as_deref().and_then(number),
            ))
        }));
        let days = all_periods(column, &Vec::from_iter(points.iter().map(|(day, _)| *day)), 1_000)?;
        // A total of no rows is zero, but a ratio has no value.
        let absent = (ask.metrics[0].aggregate == "sum").then_some(0.0);
        let value = |day: &NaiveDate| {
            points.iter().find(|point| point.0 == *day).map_or(absent, |point| point.1)
        };
        Some(Self {
            grain: Grain::by_name(column)?,
            values: days.iter().map(value).collect(),
            days,
        })
    }

    fn period(&self, at: usize) -> Period {
        Period::starting(self.grain, self.days[at])
    }

    /// Returns the period before that of a figure, and its value. Only a balance can be compared
    /// before its period has ended.
    fn before(&self, answer: &Answer, value: f64, today: NaiveDate) -> Option<(Period, f64)> {
        let period = answer.query.bound.as_ref()?.period(today).ok()?;
        let at =
            self.days.iter().rposition(|day| period.is_none_or(|period| *day < period.end()))?;
        let is_complete = period == Some(self.period(at)) && self.period(at).end() <= today;
        let earlier = at.checked_sub(1)?;
        let is_comparable = (answer.is_balance || is_complete) && self.values[at] == Some(value);
        is_comparable.then_some((self.period(earlier), self.values[earlier]?))
    }

    fn spark(&self, answer: &Answer, today: NaiveDate) -> Option<Spark> {
        let last = self.period(self.days.len().checked_sub(1)?);
        // The total of a running period would look like a fall.
        let is_running = !answer.is_balance && last.start() <= today && today < last.end();
        let count = self.days.len() - usize::from(is_running);
        let span = self.period(0).through(self.period(count.checked_sub(1)?));
        Spark::new(format!("Trend, {}", span.label()), &self.values[..count])
    }
}

fn change(block: &Block, column: &Column, value: f64, earlier: (Period, f64)) -> Option<Change> {
    let (period, before) = earlier;
    let (size, unit) = match column.is_percentage() {
        true => (value - before, " points"),
        false => ((value - before) / Some(before.abs()).filter(|size| *size > 0.0)?, "%"),
    };
    let (tone, amount) = match size {
        0.0 => ("muted", "Unchanged".to_owned()),
        _ => (
            if (size > 0.0) == (block.good == Direction::Up) { "ok" } else { "bad" },
            format!("{}{:.1}{unit}", if size > 0.0 { "+" } else { "−" }, size.abs() * 100.0),
        ),
    };
    let since = match period.grain {
        Grain::Month => period.start().format("%b").to_string(),
        _ => period.label(),
    };
    Some(Change { tone, amount, since })
}

pub(super) fn draw(block: &Block, answer: &Answer, today: NaiveDate) -> Result<String> {
    let column = answer.first_value()?;
    if answer.result.rows.len() > 1 || answer.result.is_truncated {
        return Err(Error::invalid("a figure needs one row, but the query returns several"));
    }
    let text = answer.result.rows.first().and_then(|row| row[column.at].as_deref());
    let amount = text.and_then(number);
    let parts = answer.result.rows.first().and_then(|row| answer.parts(column, row));
    let exact = parts.unwrap_or_else(|| column.show(text));
    let value = match text.zip(amount) {
        Some((_, amount)) if amount.abs() >= BRIEF_FROM => column.brief(amount),
        Some((text, amount)) if amount.abs() >= WHOLE_FROM || amount == 0.0 => column.whole(text),
        _ => exact.clone(),
    };
    let trend = answer.query.trend.as_ref().zip(answer.trend.as_ref());
    let trend = trend.and_then(|(ask, result)| Trend::of(ask, result));
    let change = trend.as_ref().zip(amount).and_then(|(trend, amount)| {
        change(block, column, amount, trend.before(answer, amount, today)?)
    });
    let spark = trend.and_then(|trend| trend.spark(answer, today));
    Ok(Figure { value, exact, change, spark }.render()?)
}
