//! Puts the figures of closed months into the answers to questions, and says where they differ.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Days, NaiveDate};
use lakewright_api::admin as pb;
use lakewright_metrics::Grain;
use lakewright_metrics::question::{Bound, Measure, Period, Question};
use lakewright_proto::Error;

use crate::look::{DASH, Look};
use crate::notes::Notes;
use crate::rows::{Row, Rows};

/// The replaced figures that the notes of one answer list.
const MAX_LISTED: usize = 3;
/// The relative error of a sum of floats.
const TOLERANCE: f64 = 1e-12;

/// The newest closing of each month, by its first day.
#[derive(Clone, Default)]
pub struct ClosedMonths(BTreeMap<NaiveDate, pb::Closing>);

/// What the closings mean for an answer.
#[derive(Default)]
pub(crate) struct ClosedNotes {
    /// Sentences without their full stops.
    pub notices: Vec<String>,
    /// Whether a closed figure has replaced a current one.
    pub has_replaced: bool,
}

fn is_same(closed: Option<&str>, current: Option<&str>) -> bool {
    let number = |text: Option<&str>| text?.parse::<f64>().ok();
    let is_close = |(a, b): (f64, f64)| (a - b).abs() <= TOLERANCE * a.abs().max(1.0);
    closed == current || number(closed).zip(number(current)).is_some_and(is_close)
}

fn label(month: NaiveDate) -> String {
    Period::starting(Grain::Month, month).label()
}

/// Returns the first and the last month of a period.
fn months_of(period: Period) -> (NaiveDate, NaiveDate) {
    let month = |day: NaiveDate| Period::containing(Grain::Month, day).start();
    (month(period.start()), month(period.end() - Days::new(1)))
}

/// Returns the month whose total a row has, if it has one.
fn month_of(ask: &Bound, asked: Option<Period>, metric: &Measure, row: &Row) -> Option<NaiveDate> {
    let question = &ask.question;
    if !question.filters.is_empty() || !question.conditions.is_empty() {
        return None;
    }
    let period = match question.by.as_slice() {
        [] => asked?,
        [grain] => Period::starting(Grain::by_name(grain)?, row[0].as_deref()?.parse().ok()?),
        _ => return None,
    };
    let is_cut = asked.is_some_and(|all| all.start() > period.start() || all.end() < period.end());
    let (first, last) = months_of(period);
    let is_whole =
        period.start() == first && period.end() == Period::starting(Grain::Month, last).end();
    (is_whole && !is_cut && (first == last || metric.is_balance)).then_some(last)
}

impl ClosedMonths {
    /// Keeps the last of the revisions of each month, which are in ascending order.
    pub fn new(closings: Vec<pb::Closing>) -> Self {
        let dated =
            |closing: pb::Closing| Some((format!("{}-01", closing.month).parse().ok()?, closing));
        let mut months = BTreeMap::new();
        months.extend(closings.into_iter().filter_map(dated));
        Self(months)
    }

    /// Returns the closings with the names of their months, oldest first.
    pub fn all(&self) -> impl Iterator<Item = (String, &pb::Closing)> {
        self.0.iter().map(|(month, closing)| (label(*month), closing))
    }

    /// Returns whether a row of the answer to a question can be the total of a closed month.
    pub(crate) fn may_replace(&self, ask: &Bound) -> bool {
        let by = &ask.question.by;
        !self.0.is_empty() && by.len() <= 1 && by.iter().all(|name| Grain::by_name(name).is_some())
    }

    /// Returns what to show for the current total of a question's first metric in a period, and the
    /// notices about it.
    pub fn total(
        &self,
        ask: &Bound,
        period: &str,
        current: Option<String>,
    ) -> Result<(Option<String>, Vec<String>), Error> {
        let total = ask.with(|mut question| {
            question.metrics.truncate(1);
            Question { by: Vec::new(), comparison: None, ..question }.during(period)
        })?;
        let mut rows = [vec![current]];
        let notices = self.replace(&total, &mut rows).notices;
        Ok((rows[0][0].take(), notices))
    }

    /// Like [`Self::replace`], for rows with their types.
    pub(crate) fn apply(
        &self,
        ask: &Bound,
        result: &mut Rows,
        notes: &mut Notes,
    ) -> Result<(), Error> {
        let ClosedNotes { notices, has_replaced } = self.replace(ask, &mut result.rows);
        notes.notices.extend(notices);
        notes.has_closed_totals |= has_replaced;
        let keys = ask.question.by.len();
        if has_replaced { result.retype(keys..keys + ask.metrics.len()) } else { Ok(()) }
    }

    /// Replaces the totals of closed months in the rows of a question, which start with its
    /// dimensions and metrics. A closing has no other values, so those are only marked.
    pub(crate) fn replace(&self, ask: &Bound, rows: &mut [Row]) -> ClosedNotes {
        if !ask.question.known_at.is_empty() || ask.grain().is_none() {
            return ClosedNotes::default();
        }
        let asked = ask.period(ask.outline.calendar.today()).ok().flatten();
        let is_over_time = ask.question.by.iter().any(|name| Grain::by_name(name).is_some());
        let mut notices = Vec::new();
        let mut changed_months = BTreeSet::new();
        for (at, metric) in (ask.question.by.len()..).zip(&ask.metrics) {
            let name = format!("{}.{}", ask.outline.model, metric.name);
            let look = Look::of(ask, &metric.name);
            let mut shown = BTreeSet::new();
            for row in rows.iter_mut() {
                let Some(month) = month_of(ask, asked, metric, row) else { continue };
                let Some(figure) = self.figure(month, &name) else { continue };
                shown.insert(month);
                let closed = Some(figure.value.clone()).filter(|value| !value.is_empty());
                if !is_same(closed.as_deref(), row[at].as_deref()) {
                    let current = std::mem::replace(&mut row[at], closed);
                    let current = current.map_or_else(|| DASH.to_owned(), |now| look.show(&now));
                    notices.push(format!(
                        "{} of {} is shown as closed; it is now {current}",
                        look.label,
                        label(month)
                    ));
                }
            }
            let (first, last) = asked.map_or((NaiveDate::MIN, NaiveDate::MAX), months_of);
            let first = if metric.is_balance && !is_over_time { last } else { first };
            let months = self.0.keys().filter(|month| (first..=last).contains(*month));
            changed_months.extend(months.copied().filter(|month| {
                !shown.contains(month) && self.figure(*month, &name).is_some_and(|f| f.restated)
            }));
        }
        let has_replaced = !notices.is_empty();
        if notices.len() > MAX_LISTED {
            let rest = notices.split_off(MAX_LISTED).len();
            notices.push(format!("{rest} more figures are shown as closed and differ now"));
        }
        if !changed_months.is_empty() {
            let months = Vec::from_iter(changed_months.into_iter().map(label)).join(", ");
            notices.push(format!("Includes changes made after the closing of {months}"));
        }
        ClosedNotes { notices, has_replaced }
    }

    fn figure(&self, month: NaiveDate, metric: &str) -> Option<&pb::ClosedFigure> {
        self.0.get(&month)?.figures.iter().find(|figure| figure.metric == metric)
    }
}
