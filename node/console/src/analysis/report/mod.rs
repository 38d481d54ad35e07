//! Shows reports. The admin API answers their blocks on each request, and none is kept.

mod answers;
mod board;
mod caveats;
mod cells;
mod charts;
mod controls;
mod figure;
pub(crate) mod headlines;
mod matrix;

use std::collections::BTreeSet;

use askama::Template;
use axum::Router;
use axum::routing::get;
use lakewright_api::admin as pb;
use lakewright_metrics::Calendar;
use lakewright_metrics::report::{Report, Selection};
use lakewright_proto::Action;
use lakewright_reports::rows::Passport;
use lakewright_reports::task::{Done, Outcome};
use lakewright_reports::wire::encode_selection;

use self::answers::Answers;
use self::board::{Place, Remedy};
use self::controls::{Controls, is_narrowed, selection};
use super::report_editor;
use crate::web::{Context, Page, Response, Result, icon, segment};

pub(super) fn routes() -> Router {
    Router::new().route("/reports/{id}", get(show)).route("/reports/{id}/download", get(download))
}

/// Adds the styles and scripts that blocks need.
pub(crate) fn with_blocks(page: Page) -> Page {
    let names = ["analysis.css", "report.css", "analysis.js", "analysis-live.js", "report.js"];
    names.into_iter().fold(page, Page::asset)
}

#[derive(Template)]
#[template(path = "analysis/report/page.html")]
struct Shown<'a> {
    report: &'a Report,
    download: String,
    actions: String,
    controls: Controls,
    /// Why the chosen dates are invalid. There are no blocks then.
    mistake: Option<String>,
    blocks: String,
}

/// What a report shows in place of its blocks.
#[derive(Template)]
#[template(path = "analysis/report/absent.html")]
struct Absent {
    heading: &'static str,
    remedies: Vec<Remedy>,
    /// The models that the reader would need.
    models: Vec<String>,
}

async fn fetch(cx: &Context, id: &str) -> Result<(pb::Report, Report)> {
    let request =
        pb::ReportRequest { tenant: cx.tenant(), id: id.to_owned(), ..Default::default() };
    let stored = cx.admin().get_report(request).await?.into_inner();
    let report = Report::parse(&stored.definition)?;
    Ok((stored, report))
}

async fn show(cx: Context) -> Result<Response> {
    Box::pin(show_named(&cx, cx.path("id"))).await
}

pub(super) async fn show_named(cx: &Context, id: &str) -> Result<Response> {
    let (stored, report) = fetch(cx, id).await?;
    let selection = selection(cx, &report);
    let calendar =
        Calendar { zone: stored.zone.clone(), fiscal_year_starts: stored.fiscal_year_starts };
    let mistake = selection.check(&calendar).err().map(|e| e.to_message().problem());
    // The controls that correct a mistake depend on the answers too.
    let answered = if mistake.is_some() { report.selection() } else { selection.clone() };
    let request = pb::AnswerReportRequest {
        id: stored.id.clone(),
        selection: Some(encode_selection(&answered)),
        ..Default::default()
    };
    let (answers, done) = Box::pin(Answers::fetch(cx, request)).await?;
    let blocks = match mistake {
        Some(_) => String::new(),
        None => blocks(&answers, &report, &selection, &done)?,
    };
    let (controls, actions) = futures::try_join!(
        Box::pin(Controls::new(&answers, &report, &selection, &done)),
        Box::pin(report_editor::actions(cx, &stored)),
    )?;
    let query = cx.session.uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let download = match mistake.is_none() && done.iter().any(|done| done.answer().is_some()) {
        true => format!("/reports/{}/download{query}", segment(&stored.id)),
        false => String::new(),
    };
    let page = Page::new("reports", &report.title).report(&stored.id).parent("Reports", "/reports");
    let body = Shown { report: &report, download, actions, controls, mistake, blocks };
    cx.render(with_blocks(page), &body)
}

/// Renders the blocks of a report's definition with its own period.
pub(super) async fn blocks_html(cx: &Context, stored: &pb::Report) -> Result<String> {
    let definition = stored.definition.clone();
    let request = pb::AnswerReportRequest { definition, ..Default::default() };
    let (answers, done) = Box::pin(Answers::fetch(cx, request)).await?;
    board::render(&answers, &done, Place::Report)
}

/// Renders the blocks, or else says why there is nothing to show.
fn blocks(
    answers: &Answers<'_>,
    report: &Report,
    selection: &Selection,
    done: &[Done],
) -> Result<String> {
    if done.iter().all(|done| matches!(done.outcome, Outcome::Withheld)) {
        let models = done.iter().filter_map(|done| Some(format!("metrics.{}", done.task.model()?)));
        let models = Vec::from_iter(BTreeSet::from_iter(models));
        let heading = "This report is not shared with you";
        return Ok(Absent { heading, remedies: Vec::new(), models }.render()?);
    }
    // A row policy can hide all records of a source that is connected.
    let may_be_hidden = !answers.cx.can(Action::QueryData)
        && Passport::current_at(
            done.iter().filter_map(|done| Some(&done.answer()?.result.passport)),
        )
        .is_some();
    if may_be_hidden
        || report.needs.is_empty()
        || is_narrowed(report, selection)
        || done.iter().any(|done| done.has_source)
        || done.iter().any(|done| done.has_content() || matches!(done.outcome, Outcome::Masked))
    {
        return board::render(answers, done, Place::Report);
    }
    let mut remedies = Vec::from_iter(report.needs.iter().map(|need| Remedy::of(answers.cx, need)));
    remedies.extend(done.iter().find_map(|done| match &done.outcome {
        Outcome::Gap(gap) => Some(Remedy::of_gap(answers.cx, &gap.message, !gap.packs.is_empty())),
        _ => None,
    }));
    Ok(Absent { heading: "No data for this report yet", remedies, models: Vec::new() }.render()?)
}

async fn download(cx: Context) -> Result<Response> {
    let (stored, report) = fetch(&cx, cx.path("id")).await?;
    let selection = Some(encode_selection(&selection(&cx, &report)));
    let request = pb::ExportReportRequest { id: stored.id, selection, ..Default::default() };
    Box::pin(answers::download(&cx, request)).await
}
