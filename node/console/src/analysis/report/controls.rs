//! The period and the filters that a reader chooses for all blocks of a report.

use askama::Template;
use futures::FutureExt as _;
use lakewright_metrics::question::{Dates, Filter, Question, Range};
use lakewright_metrics::report::{Block, Report, Selection};
use lakewright_metrics::{Calendar, Grain};
use lakewright_proto::quote::identifier;
use lakewright_reports::task::Done;

use super::answers::Answers;
use crate::analysis::dates::DateFields;
use crate::analysis::look::Look;
use crate::analysis::result::{in_place, select};
use crate::web::{Context, Result, fmt};

/// The value of the parameter `range` that replaces the report's period with none.
const ALL_TIME: &str = "all";
/// The values of a dimension that a filter offers.
const MAX_VALUES: usize = 5_000;

struct Offer {
    value: String,
    text: String,
    is_selected: bool,
}

struct Picker {
    label: String,
    offers: Vec<Offer>,
    is_set: bool,
    is_partial: bool,
}

#[derive(Default, Template)]
#[template(path = "analysis/report/controls.html")]
pub(super) struct Controls {
    /// Empty if no block follows the report's period.
    periods: Vec<Offer>,
    dates: Option<DateFields>,
    pickers: Vec<Picker>,
    /// Filters from the address for which there is no picker.
    others: Vec<Offer>,
    /// The address without any choice, if the reader has made one.
    reset: String,
}

/// Reads the reader's choices from the address.
pub(super) fn selection(cx: &Context, report: &Report) -> Selection {
    let mut selection = report.selection();
    let [range, from, to] = ["range", "from", "to"].map(|name| cx.param(name).trim().to_owned());
    if !from.is_empty() || !to.is_empty() || range == ALL_TIME {
        selection.dates = Dates { range: String::new(), from, to };
    } else if !range.is_empty() {
        selection.dates = Dates { range, from, to };
    }
    let pairs = cx.params().all("f").into_iter().filter(|pair| !pair.is_empty());
    selection.filters = Question::default().filtered(pairs).filters;
    selection
}

/// Returns the shortest period that a block has, if it follows the report's.
fn grain_of(done: &Done) -> Option<Grain> {
    let block = &done.task.block;
    if !block.period.is_empty() {
        return None;
    }
    match done.answer().and_then(|answer| answer.query.bound.as_ref()) {
        Some(ask) => ask.grain(),
        None if block.time == Grain::Month.name() => Some(Grain::Month),
        None => (!block.time.is_empty()).then_some(Grain::Day),
    }
}

/// Lists the periods that figures of a grain have, and names the chosen one by what is read.
fn periods(report: &Report, chosen: &Dates, grain: Grain, calendar: &Calendar) -> Vec<Offer> {
    // A report looks either back or ahead.
    let is_ahead = |name: &str| name.starts_with("next_");
    let fits =
        |name: &&str| name.starts_with("this_") || is_ahead(name) == is_ahead(&report.period);
    let names = Range::offered(grain, calendar).map(|range| range.name).filter(fits);
    let mut all = Vec::from_iter(names.map(|name| (name.to_owned(), fmt::label(name))));
    all.push((ALL_TIME.to_owned(), "All time".to_owned()));
    let current = if *chosen == Dates::default() { ALL_TIME } else { &chosen.range };
    if all.iter().all(|(value, _)| value != current) {
        let widened = chosen.widened(grain, calendar, calendar.today());
        let words = widened.as_ref().unwrap_or(chosen).words(calendar);
        all.insert(0, (current.to_owned(), fmt::label(&words)));
    }
    all.into_iter()
        .map(|(value, text)| Offer { is_selected: value == current, value, text })
        .collect()
}

/// Returns the query for the values of a dimension, and their look, if a block can filter by it.
fn source(done: &Done, dimension: &str) -> Option<(String, Look)> {
    let block: &Block = &done.task.block;
    let answer = done.answer()?;
    if let Some(ask) = &answer.query.bound {
        return Some((ask.values(dimension, "").ok()?, Look::of(ask, dimension)));
    }
    let rows = match block.sql.trim().trim_end_matches(';') {
        "" => block.table.clone(),
        sql => format!("(\n{sql}\n) AS block"),
    };
    let sql = format!("SELECT DISTINCT {} FROM {rows} ORDER BY 1", identifier(dimension));
    let look = Look::of_field(block.field(dimension, None), false);
    block.dimensions.iter().any(|name| name == dimension).then_some((sql, look))
}

async fn picker(
    cx: &Context,
    dimension: &str,
    source: (String, Look),
    chosen: Option<&Option<String>>,
) -> Result<Picker> {
    let (sql, look) = source;
    let selected = select(cx, &sql, MAX_VALUES).await?;
    let mut values = Vec::from_iter(selected.rows.iter().map(|row| &row[0]));
    values.retain(|value| value.is_some() || !selected.passport.is_masked(dimension));
    values.extend(chosen.filter(|value| !values.contains(value)));
    let offer = |value: &Option<String>| Offer {
        value: Filter::pair(dimension, value.as_deref()),
        text: value
            .as_deref()
            .map_or_else(|| look.missing(false).to_owned(), |text| look.show(text)),
        is_selected: Some(value) == chosen,
    };
    let offers = values.into_iter().map(offer).collect();
    Ok(Picker {
        label: look.label,
        offers,
        is_set: chosen.is_some(),
        is_partial: selected.is_truncated,
    })
}

impl Controls {
    pub async fn new(
        answers: &Answers<'_>,
        report: &Report,
        selection: &Selection,
        done: &[Done],
    ) -> Result<Self> {
        let cx = answers.cx;
        let mut controls = Self::default();
        let grain = done.iter().filter_map(grain_of).min();
        if grain.is_some() || selection.dates != report.selection().dates {
            let grain = grain.unwrap_or(Grain::Day);
            controls.periods = periods(report, &selection.dates, grain, &answers.calendar);
            controls.dates = Some(DateFields::new(&selection.dates, grain, &answers.calendar));
        }
        let mut jobs = Vec::new();
        for dimension in &report.filters {
            let filter = selection.filters.iter().find(|filter| filter.dimension == *dimension);
            if let Some(source) = done.iter().find_map(|done| source(done, dimension)) {
                jobs.push(
                    picker(cx, dimension, source, filter.and_then(|filter| filter.values.first()))
                        .boxed(),
                );
            }
        }
        for outcome in answers.together(jobs).await {
            controls
                .pickers
                .extend(in_place(outcome)?.0.filter(|picker| !picker.offers.is_empty()));
        }
        for Filter { dimension, values } in &selection.filters {
            for value in values {
                let pair = Filter::pair(dimension, value.as_deref());
                let mut offers = controls.pickers.iter().flat_map(|picker| &picker.offers);
                if !offers.any(|offer| offer.is_selected && offer.value == pair) {
                    let text = format!(
                        "{}: {}",
                        fmt::label(dimension),
                        value.as_deref().unwrap_or("(none)")
                    );
                    controls.others.push(Offer { value: pair, text, is_selected: true });
                }
            }
        }
        if is_narrowed(report, selection) {
            controls.reset = cx.session.uri.path().to_owned();
        }
        Ok(controls)
    }
}

/// Returns whether the reader has changed the report's period or set a filter.
pub(super) fn is_narrowed(report: &Report, selection: &Selection) -> bool {
    !selection.filters.is_empty() || selection.dates != report.selection().dates
}
