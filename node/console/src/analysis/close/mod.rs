//! Month end: shows a month's books, its closings and their restatements.

mod figures;
mod journal;
mod payout;
mod restated;
mod review;

use std::collections::BTreeSet;

use askama::Template;
use axum::Router;
use axum::routing::get;
use chrono::{Months, Utc};
use lakewright_api::admin as pb;

use self::figures::{Line, closings, describe, metrics, name_of};
use super::report::{self, headlines};
use super::restatements::Restatements;
use super::{Link, page};
use crate::web::{Context, Form, Response, Result, fmt, optional, url};

/// The recent months that are offered, apart from the closed ones.
const MONTHS: u32 = 36;

pub(super) fn routes() -> Router {
    Router::new()
        .route("/close", get(show).post(act))
        .route("/close/review", get(review::show))
        .route("/close/payout", get(payout::show))
        .route("/close/restated", get(restated::show))
        .route("/close/statement", get(statement))
        .route("/close/download", get(download))
}

#[derive(Template)]
#[template(path = "analysis/close/month.html")]
struct MonthEnd<'a> {
    cx: &'a Context,
    month: String,
    title: String,
    /// The value and the label of each month, and whether it is selected.
    months: Vec<(String, String, bool)>,
    restatements: Restatements,
    has_feeds: bool,
    /// The query of the journal's download.
    journal: Option<String>,
    /// The latest month that locks this one's journal, in words, or empty.
    locked_by: String,
    /// The blocks that the reports offer for a month, as HTML.
    blocks: String,
    closing: Option<pb::Closing>,
    /// The revision that `figures` has, and links to the others.
    revision: u32,
    revisions: Vec<Link>,
    figures: Vec<Line>,
    lines: Vec<Line>,
}

fn months_ago(count: u32) -> String {
    (Utc::now() - Months::new(count)).format("%Y-%m").to_string()
}

async fn statement(cx: Context) -> Result<Response> {
    cx.flight()?;
    Box::pin(report::show_named(&cx, "booking-to-bank")).await
}

async fn download(cx: Context) -> Result<Response> {
    name_of(cx.param("month"))?;
    Box::pin(headlines::download_month_end(&cx, cx.param("month"))).await
}

async fn show(cx: Context) -> Result<Response> {
    let month = match cx.param("month") {
        "" => months_ago(1),
        chosen => chosen.to_owned(),
    };
    let title = name_of(&month)?;
    let all = closings(&cx, "").await?;
    let locking = all.iter().rfind(|closing| !closing.locked.is_empty() && closing.month >= month);
    let locked_by = locking.map(|closing| name_of(&closing.month)).transpose()?.unwrap_or_default();
    let restatements = Restatements::among(&all, &month);
    let closed = BTreeSet::from_iter(all.into_iter().map(|closing| closing.month));
    let mut stored =
        if closed.contains(&month) { closings(&cx, &month).await? } else { Vec::new() };
    let mut offered = closed.clone();
    offered.extend((0..MONTHS).map(months_ago).chain([month.clone()]));
    let mut months = Vec::new();
    for value in offered.into_iter().rev() {
        let state = if closed.contains(&value) { " (closed)" } else { "" };
        let label = format!("{}{state}", name_of(&value)?);
        let is_selected = value == month;
        months.push((value, label, is_selected));
    }
    let metrics = metrics(&cx).await?;
    let chosen = stored.iter().find(|closing| closing.revision.to_string() == cx.param("revision"));
    let chosen = chosen.or(stored.last());
    let revision = chosen.map_or(0, |closing| closing.revision);
    let figures = chosen.iter().flat_map(|closing| &closing.figures);
    let figures = Vec::from_iter(figures.map(|figure| describe(&metrics, figure).0));
    let others = stored.iter().map(|closing| closing.revision).filter(|other| *other != revision);
    let revisions = Vec::from_iter(others.map(|other| Link {
        text: format!("Revision {other}"),
        href: format!("/close?month={month}&revision={other}#closed"),
    }));
    let closing = stored.pop();
    let mut lines = Vec::new();
    for figure in closing.iter().flat_map(|closing| &closing.figures).filter(|f| f.restated) {
        let params = [("month", month.as_str()), ("metric", figure.metric.as_str())];
        let link = Link { text: "Changed rows".to_owned(), href: url("/close/restated", &params) };
        lines.push(Line { links: vec![link], ..describe(&metrics, figure).0 });
    }
    let blocks = match cx.session.is_update {
        true => String::new(),
        false => Box::pin(headlines::month_end(&cx, &month)).await?,
    };
    let table = "silver.feed_tax_item".to_owned();
    let request = pb::DescribeTableRequest { tenant: cx.tenant(), table };
    let has_feeds = optional(cx.admin().describe_table(request).await)?.is_some();
    let journal = journal::query(&cx, &month).await?;
    let body = MonthEnd {
        cx: &cx,
        month,
        title,
        months,
        restatements,
        has_feeds,
        journal,
        locked_by,
        blocks,
        closing,
        revision,
        revisions,
        figures,
        lines,
    };
    cx.render(report::with_blocks(page("close", "Month end")), &body)
}

async fn act(cx: Context, form: Form) -> Result<Response> {
    if form.get("do") != "reopen" {
        return Box::pin(review::close(&cx, &form)).await;
    }
    let month = form.get("month").to_owned();
    let back = url("/close", &[("month", month.as_str())]);
    let notice = format!("Reopened {}.", name_of(&month)?);
    let request = pb::ReopenMonthRequest { tenant: cx.tenant(), month, ..Default::default() };
    cx.admin().reopen_month(request).await?;
    Ok(cx.redirect(&back, &notice))
}
