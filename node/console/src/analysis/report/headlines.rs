//! Shows the blocks that the packs' reports offer to Home and to Month end.

use std::collections::HashSet;

use askama::Template as _;
use lakewright_api::admin as pb;
use lakewright_metrics::report::Show;
use lakewright_proto::Action;
use lakewright_reports::task::Done;

use super::answers::{self, Answers};
use super::board::{self, Place};
use crate::analysis::restatements::Restatements;
use crate::web::{Context, Response, Result};

/// Selects a month in place of the blocks' own periods.
fn during(month: &str) -> Option<pb::ReportSelection> {
    let period = month.to_owned();
    Some(pb::ReportSelection { period, replaces_periods: true, ..Default::default() })
}

async fn render(cx: &Context, request: pb::AnswerReportRequest, place: Place) -> Result<String> {
    let (answers, mut done) = Box::pin(Answers::fetch(cx, request)).await?;
    // At the end of a month, an empty list is an answer too.
    let is_listed = |done: &Done| done.task.block.show == Show::List && done.answer().is_some();
    done.retain(|done| done.has_content() || place == Place::MonthEnd && is_listed(done));
    if place == Place::Home {
        // A later figure of the same title replaces one whose source or grant is missing.
        let mut titles = HashSet::new();
        done.retain(|done| {
            done.task.block.show != Show::Figure || titles.insert(done.task.block.title.clone())
        });
    }
    if done.is_empty() {
        return Ok(String::new());
    }
    board::render(&answers, &done, place)
}

/// Returns the headlines of Home as HTML, which is empty unless the reader may see some with data.
pub(crate) async fn home(cx: &Context) -> Result<String> {
    let page = pb::ReportPage::Home.into();
    let request = pb::AnswerReportRequest { page, ..Default::default() };
    let figures = render(cx, request, Place::Home).await?;
    // Others get an alert, or have no page for it.
    if cx.can(Action::ReadAlerts) || !cx.can(Action::CloseMonths) {
        return Ok(figures);
    }
    Ok(Restatements::read(cx).await?.render()? + &figures)
}

/// Like [`home`], for the page of a month.
pub(crate) async fn month_end(cx: &Context, month: &str) -> Result<String> {
    let page = pb::ReportPage::MonthEnd.into();
    let request = pb::AnswerReportRequest { page, selection: during(month), ..Default::default() };
    render(cx, request, Place::MonthEnd).await
}

pub(crate) async fn download_month_end(cx: &Context, month: &str) -> Result<Response> {
    let page = pb::ReportPage::MonthEnd.into();
    let request = pb::ExportReportRequest { page, selection: during(month), ..Default::default() };
    answers::download(cx, request).await
}
