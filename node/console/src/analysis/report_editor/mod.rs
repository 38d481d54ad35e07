//! People's own reports: their list, and the pages that build, copy, share and delete them.

mod add;
mod edit;
mod forms;
mod mailing;
mod store;

use askama::Template;
use axum::Router;
use axum::routing::{get, post};
use lakewright_api::admin as pb;
use lakewright_metrics::report::{Report, Show};
use lakewright_proto::Action;

use self::store::address;
use super::{page, saved};
use crate::web::{Context, Error, Form, Response, Result, icon, mailings};

pub(super) fn routes() -> Router {
    Router::new()
        .route("/reports", get(list))
        .route("/reports/{id}/edit", get(edit::show).post(edit::submit))
        .route("/reports/{id}/copy", post(copy))
        .route("/reports/{id}/delete", post(delete))
        .route("/reports/{id}/watch", post(watch))
        .route("/reports/{id}/mail", get(mailing::show).post(mailing::submit))
        .route("/mailings", get(mailing::list).post(mailing::stop_listed))
        .route("/add-to-report", get(add::show).post(add::submit))
}

struct Entry {
    title: String,
    description: String,
    href: String,
    /// Its owner, or that the reader shares it.
    note: String,
}

struct Shelf {
    title: &'static str,
    entries: Vec<Entry>,
}

#[derive(Template)]
#[template(path = "analysis/report_editor/list.html")]
struct List {
    personal: Shelf,
    others: [Shelf; 2],
}

/// A figure that has a watch of its own.
struct WatchedFigure {
    title: String,
    webhook: String,
    /// When a message is sent.
    occasions: String,
    status: pb::WatchStatus,
}

#[derive(Template)]
#[template(path = "analysis/report_editor/actions.html")]
struct Actions<'a> {
    cx: &'a Context,
    report: &'a pb::Report,
    path: String,
    /// `None` for the report of another user.
    status: Option<pb::WatchStatus>,
    watched: Vec<WatchedFigure>,
    /// The titles of the other figures.
    unwatched: Vec<String>,
}

impl Actions<'_> {
    fn is_interrupted(&self) -> bool {
        let mut all = self.status.iter().chain(self.watched.iter().map(|figure| &figure.status));
        all.any(|status| !status.problem.is_empty())
    }
}

async fn list(cx: Context) -> Result<Response> {
    let shelf = |title: &'static str| Shelf { title, entries: Vec::new() };
    let [mut personal, mut shared, mut packed] =
        ["Yours", "Shared with you", "Standard"].map(shelf);
    for stored in store::list(&cx).await? {
        // The report's own page says why it cannot be read.
        let report = Report::parse(&stored.definition).unwrap_or_default();
        let (shelf, note) = match (stored.editable, stored.pack.is_empty()) {
            (true, _) if report.is_shared => (&mut personal, "Listed for everyone".to_owned()),
            (true, _) => (&mut personal, String::new()),
            (false, true) => (&mut shared, stored.owner),
            (false, false) => (&mut packed, String::new()),
        };
        let href = address(&stored.id);
        let description = report.description;
        shelf.entries.push(Entry { title: stored.title, description, href, note });
    }
    cx.render(page("reports", "Reports"), &List { personal, others: [shared, packed] })
}

/// Renders the buttons in the heading of a report, and their dialogs.
pub(crate) async fn actions(cx: &Context, report: &pb::Report) -> Result<String> {
    if !cx.can(Action::RunQueries) {
        return Ok(String::new());
    }
    let request =
        pb::BookmarkRequest { tenant: cx.tenant(), id: report.id.clone(), ..Default::default() };
    let status = match report.editable || !report.pack.is_empty() {
        true => Some(cx.admin().get_watch(request.clone()).await?.into_inner()),
        false => None,
    };
    let mut watched = Vec::new();
    for title in status.as_ref().map(|status| status.figures.clone()).unwrap_or_default() {
        let request = pb::BookmarkRequest { figure: title.clone(), ..request.clone() };
        let status = cx.admin().get_watch(request).await?.into_inner();
        let Some(watch) = status.watch.clone() else { continue };
        let occasions = saved::occasions(&watch);
        watched.push(WatchedFigure { title, webhook: watch.webhook, occasions, status });
    }
    let blocks = Report::parse(&report.definition)?.blocks.into_iter();
    let titles = blocks.filter(|block| block.show == Show::Figure).map(|block| block.title);
    let mut unwatched = Vec::from_iter(titles);
    unwatched.retain(|title| watched.iter().all(|figure| figure.title != *title));
    let actions = Actions { cx, report, path: address(&report.id), status, watched, unwatched };
    let buttons = actions.render()?;
    Ok(buttons + &mailing::button(cx, report).await?)
}

async fn copy(cx: Context) -> Result<Response> {
    let original = store::get(&cx, cx.path("id")).await?;
    let mut report = Report::parse(&original.definition)?;
    let mut omitted = Vec::new();
    // A report is saved only if its owner can ask all of its questions.
    for (at, block) in std::mem::take(&mut report.blocks).into_iter().enumerate() {
        match original.gaps.iter().any(|gap| gap.block as usize == at) {
            true => omitted.push(block.title),
            false => report.blocks.push(block),
        }
    }
    if report.blocks.is_empty() {
        return Err(Error::invalid("this report has no block yet whose data you can read"));
    }
    let notice = match omitted.join(", ").as_str() {
        "" => "Copied. This report is yours.".to_owned(),
        titles => format!("Copied, without the blocks whose data you do not have: {titles}."),
    };
    let copy = store::save_copy(&cx, report).await?;
    Ok(cx.redirect(&format!("{}/edit", address(&copy.id)), &notice))
}

async fn delete(cx: Context, form: Form) -> Result<Response> {
    let stored = store::get(&cx, cx.path("id")).await?;
    if !["", stored.etag.as_str()].contains(&form.get("etag")) {
        let message = "this report has changed since you opened it, so it was not deleted";
        return Err(Error::new(tonic::Code::Aborted, message));
    }
    let scheduled = mailings::list(&cx, false).await?.mailings;
    let is_mailed = scheduled.iter().any(|mailing| mailing.report == stored.id);
    let ending = if is_mailed { ", which is no longer sent by e-mail" } else { "" };
    let request = pb::ReportRequest { tenant: cx.tenant(), id: stored.id, ..Default::default() };
    let report = cx.admin().delete_report(request).await?.into_inner();
    Ok(cx.redirect("/reports", &format!("Deleted {}{ending}.", report.title)))
}

async fn watch(cx: Context, form: Form) -> Result<Response> {
    saved::set_watch(&cx, &form, &address(cx.path("id"))).await
}
