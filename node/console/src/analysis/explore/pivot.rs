//! Lays out an answer with two dimensions as rows and columns.

use std::collections::{HashMap, HashSet};

use askama::Template;
use lakewright_metrics::question::{Bound, Question};

use crate::analysis::ask::{Answered, request};
use crate::analysis::chart::rank::MAX_SERIES;
use crate::analysis::clip;
use crate::analysis::look::Look;
use crate::analysis::result::ResultSet;
use crate::web::{Context, Result};

const MAX_ROWS: usize = 100;
const MAX_COLUMNS: usize = 36;
const LABEL_CHARS: usize = 60;
/// The darkest shade.
const SHADES: f64 = 4.0;

#[derive(Default)]
struct Cell {
    text: String,
    /// The unformatted value.
    exact: String,
    /// Empty unless the cell can be traced.
    href: String,
    /// From 0, which is none, to [`SHADES`].
    shade: u8,
}

#[derive(Template)]
#[template(path = "analysis/parts/pivot.html")]
pub(super) struct Pivot {
    title: String,
    /// The address of the question with its dimensions in the other order.
    swapped: String,
    /// The address of the same answer as a list.
    listed: String,
    heads: Vec<String>,
    rows: Vec<Vec<Cell>>,
    totals: Vec<String>,
    is_partial: bool,
}

/// Asks for the metric by fewer dimensions, because its cells may not add up. The notices about
/// closed totals are added to `notices`.
async fn margin(
    cx: &Context,
    ask: &Bound,
    by: &[String],
    notices: &mut Vec<String>,
) -> Result<ResultSet> {
    let coarser = ask.with(|question| Question { by: by.to_vec(), ..question })?;
    let Answered { result, notes } = Box::pin(request(cx, &coarser)).await?;
    for notice in notes.notices {
        if notes.has_closed_totals && !notices.contains(&notice) {
            notices.push(notice);
        }
    }
    Ok(result)
}

impl Pivot {
    /// Returns whether a whole answer has one metric by two dimensions.
    pub fn fits(ask: &Bound, answer: &ResultSet) -> bool {
        ask.question.by.len() == 2
            && ask.metrics.len() == 1
            && ask.question.known_at.len() <= 1
            && !answer.rows.is_empty()
            && !answer.is_truncated
    }

    /// Returns whether shades replace the chart, because the columns are steps of a scale, such as
    /// the months since a cohort's start.
    pub fn is_shaded(answer: &ResultSet) -> bool {
        let steps: HashSet<_> = answer.rows.iter().map(|row| &row[1]).collect();
        answer.schema.field(1).data_type().is_numeric() && steps.len() > MAX_SERIES
    }

    /// Lays out an answer that [fits](Self::fits), and gives it the notices about its totals.
    pub async fn of(cx: &Context, ask: &Bound, answer: &mut ResultSet) -> Result<Self> {
        let by = &ask.question.by;
        let metric = &ask.metrics[0].name;
        let notices = &mut answer.passport.notices;
        let down = margin(cx, ask, &by[..1], notices).await?;
        let across = margin(cx, ask, &by[1..], notices).await?;
        let total = margin(cx, ask, &[], notices).await?;
        let answer = &*answer;
        let down = groups(&down, answer, 0);
        let across = groups(&across, answer, 1);
        let is_partial = down.len() > MAX_ROWS || across.len() > MAX_COLUMNS;
        let across = &across[..across.len().min(MAX_COLUMNS)];
        let looks = [&by[0], &by[1], metric].map(|name| Look::of(ask, name));
        let label = |at: usize, group: &Group<'_>| match group.key {
            None => looks[at].missing(answer.passport.is_masked(&by[at])).to_owned(),
            Some("") => "(empty)".to_owned(),
            Some(text) => clip(&looks[at].show(text), LABEL_CHARS),
        };
        let absent = looks[2].missing(answer.passport.is_masked(metric));
        let number = |value: Option<&str>| {
            value.map_or_else(|| absent.to_owned(), |text| looks[2].show(text))
        };
        let cells: HashMap<_, _> = answer
            .rows
            .iter()
            .map(|row| ([row[0].as_deref(), row[1].as_deref()], row[2].as_deref()))
            .collect();
        let amount = |value: Option<&str>| value?.parse::<f64>().ok();
        let mut levels: Vec<f64> = cells.values().filter_map(|value| amount(*value)).collect();
        levels.sort_by(f64::total_cmp);
        levels.dedup();
        let is_shaded = Self::is_shaded(answer) && levels.len() > 1;
        // By rank, because an outlier would give all other cells the same shade.
        let shade = |value: Option<&str>| match amount(value).filter(|_| is_shaded) {
            Some(amount) => {
                let rank = levels.partition_point(|level| *level < amount);
                (rank as f64 / (levels.len() - 1) as f64 * SHADES).round() as u8
            }
            None => 0,
        };
        let can_trace = answer.passport.can_trace_question(&ask.question);
        let plain = |text: String| Cell { text, ..Cell::default() };
        let cell = |row: &Group<'_>, column: &Group<'_>| {
            let keys = [row.key, column.key];
            let value = cells.get(&keys).copied();
            let trace =
                || ask.cell(metric, &keys.map(|key| key.map(str::to_owned))).trace_address();
            let href = (can_trace && value.is_some()).then(trace).unwrap_or_default();
            let exact = value.flatten().unwrap_or_default().to_owned();
            Cell { text: number(value.flatten()), exact, href, shade: shade(value.flatten()) }
        };
        let line = |row: &Group<'_>| {
            let mut line = vec![plain(label(0, row))];
            line.extend(across.iter().map(|column| cell(row, column)));
            line.push(plain(number(row.total)));
            line
        };
        let overall = total.rows.first().and_then(|row| row[0].as_deref());
        let swapped = Question { by: by.iter().rev().cloned().collect(), ..ask.question.clone() };
        Ok(Self {
            title: looks[2].label.clone(),
            swapped: swapped.address(),
            listed: format!("{}&layout=list", ask.question.address()),
            heads: [looks[0].label.clone()]
                .into_iter()
                .chain(across.iter().map(|column| label(1, column)))
                .collect(),
            rows: down.iter().take(MAX_ROWS).map(line).collect(),
            totals: across.iter().map(|column| column.total).chain([overall]).map(number).collect(),
            is_partial,
        })
    }
}

struct Group<'a> {
    key: Option<&'a str>,
    total: Option<&'a str>,
}

/// Returns the values of a dimension. The margin of a balance lacks the groups that have ended.
fn groups<'a>(margin: &'a ResultSet, answer: &'a ResultSet, at: usize) -> Vec<Group<'a>> {
    let totals =
        margin.rows.iter().map(|row| Group { key: row[0].as_deref(), total: row[1].as_deref() });
    let ended = answer.rows.iter().map(|row| Group { key: row[at].as_deref(), total: None });
    let mut seen = HashSet::new();
    totals.chain(ended).filter(|group| seen.insert(group.key)).collect()
}
