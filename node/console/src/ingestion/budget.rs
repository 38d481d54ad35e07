//! Edits the budget of a metric, one year at a time.
//!
//! A *line* is what a budget plans in each month: a metric's total, or its value for one *member* of
//! a dimension. The form saves only the months that it changes, as records of the budget's table.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use chrono::{Datelike as _, NaiveDate};
use lakewright_api::admin as pb;
use lakewright_metrics::question::{Bound, Measure, Outline, Question};
use lakewright_metrics::report::budget::{TABLE, cells_sql, dimension_named, names_of};
use lakewright_proto::Action;
use lakewright_reports::rows::Row;
use lakewright_reports::wire::outline;
use serde_json::json;
use tonic::Code;

use super::entries::store_records;
use super::view;
use crate::web::{Context, Error, Form, Response, Result, fmt, url};

/// The most members that are suggested, and the most lines that are listed.
const MAX_LISTED: usize = 1_000;
/// The most cells of one metric in one year.
const MAX_CELLS: usize = 100_000;

/// The line and the year that the address of the page names.
struct Selection {
    ask: Bound,
    /// Empty for the total.
    dimension: String,
    member: String,
    year: i32,
}

struct Month {
    number: u32,
    label: String,
    amount: String,
}

/// A line that has a budget in a year.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Listed {
    year: String,
    metric: String,
    part: String,
    /// Empty if the line names no metric or dimension.
    href: String,
}

#[derive(Template)]
#[template(path = "ingestion/budget.html")]
struct Budget<'a> {
    selection: &'a Selection,
    heading: String,
    is_ratio: bool,
    /// The values and labels of the lists.
    metrics: Vec<(String, String)>,
    dimensions: Vec<(String, String)>,
    members: Vec<String>,
    /// Empty while a dimension lacks its member.
    months: Vec<Month>,
    listed: BTreeSet<Listed>,
}

#[derive(Template)]
#[template(path = "ingestion/no_budget.html")]
struct NoBudget;

fn has_months(metric: &Measure) -> bool {
    metric.dimensions.iter().any(|name| name == "month")
}

/// Returns the models that the user may read.
async fn outlines(cx: &Context) -> Result<Vec<Outline>> {
    if !cx.can(Action::LoadRecords) {
        return Err(Error::denied(format!(
            "entering a budget requires the role operator, or LOAD on the table {TABLE}"
        )));
    }
    let request = pb::ListMetricsRequest { tenant: cx.tenant(), ..Default::default() };
    let defined = lakewright_api::whole_list!(cx.admin(), list_metrics, metrics, request)?;
    let pb::ListMetricsResponse { models, metrics, .. } = defined.into_inner();
    let with_metrics = |model: pb::MetricModel| {
        let members = metrics.iter().filter(|metric| metric.model == model.name).cloned().collect();
        outline(model, members)
    };
    Ok(models.into_iter().map(with_metrics).collect())
}

/// Returns the metrics that can have a budget. Those of the built-in blocks come first.
fn plannable(outlines: &[Outline]) -> Vec<(&Outline, &Measure)> {
    let mut all = Vec::new();
    for outline in outlines {
        all.extend(outline.metrics.iter().filter(|m| has_months(m)).map(|m| (outline, m)));
    }
    all.sort_by_key(|(outline, _)| !["recognition", "revenue"].contains(&outline.model.as_str()));
    all
}

/// Removes the zeros with which the table pads an amount.
fn trimmed(amount: &str) -> &str {
    if amount.contains('.') { amount.trim_end_matches('0').trim_end_matches('.') } else { amount }
}

impl Selection {
    fn of(cx: &Context, outlines: &[Outline]) -> Result<Self> {
        let wanted = cx.param("metric").to_lowercase();
        let candidates = plannable(outlines);
        let named = |name: &str| {
            let mut all = candidates.iter();
            all.find(|(outline, metric)| names_of(outline, metric).iter().any(|n| n == name))
        };
        let chosen = match wanted.as_str() {
            "" => named("recognized_revenue").or(candidates.first()),
            name => named(name),
        };
        let Some((outline, metric)) = chosen.copied() else {
            return Err(Error::not_found("there is no such metric with months that you may see"));
        };
        let dimension = dimension_named(outline, metric, cx.param("dimension")).unwrap_or_default();
        let year = cx.param("year").parse().ok().filter(|year| (1900..=9998).contains(year));
        Ok(Self {
            ask: Question::of([metric.name.as_str()]).bind(outline.clone())?,
            dimension: dimension.to_owned(),
            member: if dimension.is_empty() { "" } else { cx.param("value").trim() }.to_owned(),
            year: year.unwrap_or_else(|| outline.calendar.today().year()),
        })
    }

    /// Returns the qualified name of the metric.
    fn metric(&self) -> &str {
        &self.ask.question.metrics[0]
    }

    fn address(&self) -> String {
        address(self.metric(), &self.dimension, &self.member, &self.year.to_string())
    }

    /// Reads the line's cells by the number of their month.
    async fn cells(&self, cx: &Context) -> Result<BTreeMap<u32, Row>> {
        let months = format!("month BETWEEN DATE '{0}-01-01' AND DATE '{0}-12-31'", self.year);
        let sql = cells_sql(&self.ask.outline, &self.ask.metrics[0], &months);
        let member = self.member.to_lowercase();
        let of_line = |row: Row| {
            let is_same = row[1].as_ref() == Some(&self.dimension)
                && row[2].as_ref()?.to_lowercase() == member;
            let month = row[0].as_deref()?.parse::<NaiveDate>().ok()?.month();
            is_same.then_some((month, row))
        };
        Ok(cx.sql_text(sql, MAX_CELLS).await?.into_iter().filter_map(of_line).collect())
    }

    fn months(&self, cells: &BTreeMap<u32, Row>) -> Vec<Month> {
        let month = |number: u32| {
            let amount = cells.get(&number).and_then(|cell| cell[3].as_deref());
            Some(Month {
                number,
                label: NaiveDate::from_ymd_opt(self.year, number, 1)?.format("%B").to_string(),
                amount: trimmed(amount.unwrap_or_default()).to_owned(),
            })
        };
        (1..=12).filter_map(month).collect()
    }

    fn lacks_member(&self) -> bool {
        !self.dimension.is_empty() && self.member.is_empty()
    }
}

fn address(metric: &str, dimension: &str, member: &str, year: &str) -> String {
    let params = [("metric", metric), ("dimension", dimension), ("value", member), ("year", year)];
    url("/budget", &params)
}

/// Lists the lines of all budgets, so that a misspelt one is noticed.
async fn listed(cx: &Context, outlines: &[Outline]) -> Result<BTreeSet<Listed>> {
    let sql = format!(
        "SELECT DISTINCT trim(metric), trim(dimension), trim(dimension_value), \
                to_char(month, 'YYYY') \
         FROM silver.{TABLE} WHERE amount IS NOT NULL ORDER BY 4 DESC, 1, 2, 3"
    );
    let candidates = plannable(outlines);
    let describe = |row: Row| {
        let [name, dimension, member, year] =
            [0, 1, 2, 3].map(|at: usize| row[at].clone().unwrap_or_default());
        let is_total = dimension.is_empty() && member.is_empty();
        let resolved = candidates.iter().find_map(|(outline, metric)| {
            let names = names_of(outline, metric);
            let part = dimension_named(outline, metric, &dimension).filter(|_| !member.is_empty());
            let part = part.or(is_total.then_some(""))?;
            names.contains(&name.to_lowercase()).then(|| {
                let href = address(&names[0], part, &member, &year);
                (outline.field(&metric.name).label, outline.field(part).label, href)
            })
        });
        let (metric, dimension, href) =
            resolved.unwrap_or_else(|| (name.clone(), dimension.clone(), String::new()));
        let part = if is_total { "Total".to_owned() } else { format!("{dimension}: {member}") };
        Listed { year, metric, part, href }
    };
    Ok(cx.sql_text(sql, MAX_LISTED).await?.into_iter().map(describe).collect())
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let outlines = outlines(&cx).await?;
    if plannable(&outlines).is_empty() {
        return cx.render(view::page("close", "Budget"), &NoBudget);
    }
    let selection = Selection::of(&cx, &outlines)?;
    let ask = &selection.ask;
    let label = |name: &str| ask.outline.field(name).label;
    let mut metrics = Vec::new();
    for (outline, metric) in plannable(&outlines) {
        let name = format!("{}.{}", outline.model, metric.name);
        let text =
            format!("{} ({})", outline.field(&metric.name).label, fmt::label(&outline.model));
        metrics.extend((!metric.is_hidden || name == selection.metric()).then_some((name, text)));
    }
    let groups = ask.dimensions().into_iter().filter(|name| ask.outline.is_group(name));
    let dimensions = groups.map(|name| (name.to_owned(), label(name))).collect();
    let mut members = Vec::new();
    if !selection.dimension.is_empty() {
        // A budget can precede the first figures, and name a member that has none.
        let value_rows = cx.sql_text(ask.values(&selection.dimension, "")?, MAX_LISTED).await;
        members.extend(value_rows.unwrap_or_default().into_iter().flatten().flatten());
    }
    let cells = selection.cells(&cx).await?;
    let of_member = if selection.member.is_empty() { "" } else { " of " };
    let name = &ask.metrics[0].name;
    let body = Budget {
        heading: format!("{}{of_member}{} in {}", label(name), selection.member, selection.year),
        is_ratio: ask.outline.field(name).show("0").contains('%'),
        metrics,
        dimensions,
        members,
        months: if selection.lacks_member() { Vec::new() } else { selection.months(&cells) },
        listed: listed(&cx, &outlines).await?,
        selection: &selection,
    };
    let mut page = view::page("close", "Budget");
    if cx.can(Action::CloseMonths) {
        page = page.parent("Month end", "/close");
    }
    cx.render(page, &body)
}

pub(super) async fn save(cx: Context, form: Form) -> Result<Response> {
    let selection = Selection::of(&cx, &outlines(&cx).await?)?;
    if selection.lacks_member() {
        return Err(Error::invalid("choose the value of the dimension"));
    }
    let cells = selection.cells(&cx).await?;
    let mut records = Vec::new();
    for Month { number, label, amount: stored } in selection.months(&cells) {
        let typed = trimmed(form.get(&format!("amount.{number}")).trim());
        let shown = form.get(&format!("shown.{number}"));
        if typed == shown || typed == stored {
            continue;
        }
        if shown != stored {
            let now = if stored.is_empty() { "removed" } else { stored.as_str() };
            let message = format!(
                "nothing was saved, because {label} was changed after you opened this page; it is \
                 now {now}. Save again to replace it"
            );
            return Err(Error::new(Code::Aborted, message));
        }
        // A change keeps the spelling of its row, so that loading the row's file again undoes it.
        let line = [selection.metric(), selection.dimension.as_str(), selection.member.as_str()];
        let [metric, dimension, member] = match cells.get(&number) {
            Some(cell) => [4, 5, 6].map(|at: usize| cell[at].as_deref()),
            None => line.map(|text| Some(text).filter(|text| !text.is_empty())),
        };
        records.push(json!({
            "metric": metric,
            "month": format!("{}-{number:02}", selection.year),
            "amount": Some(typed).filter(|amount| !amount.is_empty()),
            "dimension": dimension,
            "dimension_value": member,
        }));
    }
    if records.is_empty() {
        return Ok(cx.redirect(&selection.address(), "No month has changed."));
    }
    Box::pin(store_records(&cx, TABLE, &records)).await?;
    let notice = format!("Saved {}.", fmt::plural(records.len() as u64, "month"));
    Ok(cx.redirect(&selection.address(), &notice))
}
