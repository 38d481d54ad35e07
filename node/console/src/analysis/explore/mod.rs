//! Charts the metrics of one model by their dimensions.

mod form;
mod pivot;
pub(super) mod table;

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_metrics::question::{Bound, Filter, Measure, OVER_TIME, Question};
use lakewright_metrics::{SAVED_PACK, TableModelName};
use lakewright_proto::Action;

use self::form::Controls;
use self::pivot::Pivot;
use super::ask::{answer, bind, combined, of_page};
use super::chart::plot::{Dressing, Plot, dressed, has_time_axis};
use super::chart::rank::{Ranking, rankings};
use super::look::Look;
use super::result::grid::Grid;
use super::result::passport::Passport;
use super::result::{ResultSet, Row, in_place, with_remedies};
use super::{Link, catalog, page};
use crate::web::{Context, Markup, Response, Result};

/// Further metrics are only in the table.
const MAX_CHARTS: usize = 6;

struct Values {
    /// Each metric's label and chart. Their units differ, so they do not share an axis.
    plots: Vec<(String, Plot)>,
    /// The HTML of either a pivot or a list.
    table: String,
    /// The address of the pivot, if the reader chose the list instead.
    pivot_href: String,
    passport: Passport,
    is_truncated: bool,
}

#[derive(Template)]
#[template(path = "analysis/metric.html")]
struct Metric {
    address: String,
    label: String,
    words: String,
    metric: pb::Metric,
    model: pb::MetricModel,
    can_compare: bool,
    can_define: bool,
    can_delete: bool,
    /// The question by each other date of a table.
    times: Vec<Link>,
    comparison: String,
    controls: Option<Controls>,
    sql: String,
    values: Option<Values>,
    error: Markup,
}

pub(super) async fn show(cx: &Context) -> Result<Response> {
    let request = pb::GetMetricRequest {
        tenant: cx.tenant(),
        metric: cx.param("metric").to_owned(),
        ..Default::default()
    };
    let definition = cx.admin().get_metric(request).await?.into_inner();
    let metric = definition.metric.unwrap_or_default();
    let model = definition.model.unwrap_or_default();
    let mut question = of_page(cx)?;
    if cx.param("by").is_empty() && cx.param("split").is_empty() && !metric.default_by.is_empty() {
        question.by.clone_from(&metric.default_by);
    }
    let ask = bind(cx, question).await?;
    let compared = ask.compared(ask.outline.calendar.today());
    let explored = TableModelName::parse(&ask.outline.model);
    let mut body = Metric {
        can_define: cx.can(Action::ManagePacks) && explored.is_some_and(|of| of.schema == "silver"),
        can_delete: cx.can(Action::ManagePacks) && metric.pack == SAVED_PACK,
        times: Vec::new(),
        address: ask.question.address(),
        label: Look::of(&ask, &metric.name).label,
        words: ask.words(),
        can_compare: cx.can(Action::CompareMetrics)
            && metric.dimensions.iter().any(|name| name == "month"),
        comparison: compared.map(|question| question.address()).unwrap_or_default(),
        controls: None,
        sql: ask.statement().unwrap_or_default(),
        values: None,
        error: Markup::default(),
        metric,
        model,
    };
    if cx.can(Action::RunQueries) {
        body.controls = Some(Box::pin(Controls::new(cx, &ask)).await?);
        (body.values, body.error) = with_remedies(cx, Box::pin(values(cx, &ask)).await)?;
    }
    let Some(of) = explored else {
        return cx.render(page("metrics", &body.label).parent("Metrics", "/metrics"), &body);
    };
    body.times = in_place(table::other_times(cx, &ask, of).await)?.0.unwrap_or_default();
    let Link { text, href } = catalog::link(&body.model.table);
    cx.render(page("tables", &body.label).parent("Tables", "/tables").parent(text, href), &body)
}

async fn values(cx: &Context, ask: &Bound) -> Result<Values> {
    let mut result = answer(cx, ask).await?;
    let keys = &ask.question.by;
    let mut plots = Vec::new();
    let fits = Pivot::fits(ask, &result);
    let is_drawn = (1..=2).contains(&keys.len()) && !(fits && Pivot::is_shaded(&result));
    if is_drawn && !result.rows.is_empty() {
        for (at, metric) in ask.metrics.iter().enumerate().take(MAX_CHARTS) {
            let plot = Box::pin(chart(cx, ask, &result, at)).await?;
            plots.push((Look::of(ask, &metric.name).label, plot));
        }
    }
    let (table, pivot_href) = if fits && cx.param("layout") != "list" {
        (Box::pin(Pivot::of(cx, ask, &mut result)).await?.render()?, String::new())
    } else {
        result.shorten();
        (list(ask, &result)?.render()?, if fits { ask.question.address() } else { String::new() })
    };
    let is_truncated = result.is_truncated;
    let passport = result.passport;
    Ok(Values { plots, table, pivot_href, passport, is_truncated })
}

fn list(ask: &Bound, result: &ResultSet) -> Result<Grid> {
    let keys = &ask.question.by;
    let hidden = if result.passport.omissions.is_empty() { ask.metrics.len() } else { 0 };
    let is_linked = result.passport.can_trace_question(&ask.question);
    let mut grid = Grid::new(result, hidden, Some(&ask.statement()?), &|row, column| {
        let is_key = keys.iter().any(|key| key == column);
        let metric = if is_key { ask.metrics[0].name.as_str() } else { column };
        is_linked.then(|| ask.cell(metric, row).trace_address())
    });
    grid.apply(&Vec::from_iter(result.schema.fields().iter().map(|f| Look::of(ask, f.name()))));
    Ok(grid)
}

/// Draws the metric at a position.
pub(super) async fn chart(cx: &Context, ask: &Bound, all: &ResultSet, at: usize) -> Result<Plot> {
    let by = &ask.question.by;
    let keys = by.len();
    let metric = &ask.metrics[at];
    let columns: Vec<usize> = (0..keys).chain([keys + at]).collect();
    let mut rows: Vec<Row> =
        all.rows.iter().map(|row| columns.iter().map(|at| row[*at].clone()).collect()).collect();
    let has_bars = !has_time_axis(&all.schema);
    let is_zero = |row: &Row| row[keys].as_deref().is_some_and(|value| value.parse() == Ok(0_f64));
    // A model's groups can belong to its other totals, as the kinds of action do among violations.
    let omits_zeros = has_bars && metric.aggregate == "sum" && !rows.iter().all(is_zero);
    rows.retain(|row| !(omits_zeros && is_zero(row)));
    let has_omitted = rows.len() < all.rows.len();
    let ranked = rankings(&rows, &[keys], keys == 2, has_bars);
    let labels: Vec<Option<String>> = match &ranked[0] {
        Some(ranking) => ranking.kept.clone(),
        None if has_bars => rows.iter().map(|row| row[0].clone()).collect(),
        None => Vec::new(),
    };
    let is_folded = ranked.iter().any(Option::is_some);
    if is_folded {
        rows = Box::pin(with_others(cx, ask, metric, &ranked)).await?;
    }
    let link = |label: Option<String>| {
        let mut narrowed = ask.question.clone().only(&by[0], label.as_deref());
        narrowed.by = vec![by.get(1).map_or(OVER_TIME, String::as_str).to_owned()];
        (label, narrowed.address())
    };
    let looks = by.iter().chain([&metric.name]).map(|name| Look::of(ask, name)).collect();
    let dressing = Dressing { looks, links: labels.into_iter().map(link).collect() };
    let result = ResultSet {
        schema: all.schema.project(&columns)?.into(),
        passport: Passport { masked: all.passport.masked.clone(), ..Passport::default() },
        rows,
        is_truncated: false,
    };
    let mut plot = dressed(&result, if has_bars { "bar" } else { "auto" }, keys, &dressing)?;
    if is_folded {
        plot.note.insert_str(
            0,
            "The chart names the largest groups. Other is the metric over the rest. ",
        );
    }
    if has_omitted {
        plot.note.push_str(" Groups with a total of zero are not drawn.");
    }
    if all.is_truncated {
        plot.note.push_str(&format!(" Only the first {} groups were ranked.", all.rows.len()));
    }
    Ok(plot)
}

/// Computes the metric again with the others as one group, because its values may not add up.
async fn with_others(
    cx: &Context,
    ask: &Bound,
    metric: &Measure,
    ranked: &[Option<Ranking>],
) -> Result<Vec<Row>> {
    let by = &ask.question.by;
    let named = by.iter().zip(ranked).filter_map(|(name, ranking)| {
        Some(Filter { dimension: name.clone(), values: ranking.as_ref()?.kept.clone() })
    });
    let named = Vec::from_iter(named);
    let metrics = vec![format!("{}.{}", ask.outline.model, metric.name)];
    let ask = ask.with(|question| Question { metrics, ..question })?;
    let mut rows = combined(cx, &ask, &named).await?;
    rows.iter_mut().for_each(|row| row.truncate(by.len() + 1));
    for (cell, ranking) in rows.iter_mut().flat_map(|row| row.iter_mut().zip(ranked)) {
        if let Some(ranking) = ranking {
            *cell =
                ranking.label(cell.as_deref().and_then(|at| at.parse().ok()).unwrap_or(usize::MAX));
        }
    }
    Ok(rows)
}
