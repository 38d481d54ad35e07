//! Saved charts and queries: their list, their shared page and their cards on the home page.
//!
//! The browser loads each result separately, so a slow or failed one affects only its own card.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_metrics::question::OVER_TIME;
use lakewright_proto::Action;
use tonic::Code;

use super::result::script::Script;
use super::{page, sql};
use crate::web::{Context, Error, Form, Params, Response, Result, icon, segment, url};

#[derive(Template)]
#[template(path = "analysis/saved/list.html")]
struct List {
    items: Vec<pb::Bookmark>,
}

#[derive(Template)]
#[template(path = "analysis/saved/pinned.html")]
struct Pinned {
    items: Vec<pb::Bookmark>,
}

#[derive(Template)]
#[template(path = "analysis/saved/item.html")]
struct Item<'a> {
    cx: &'a Context,
    item: pb::Bookmark,
    /// `None` unless the reader owns the item.
    status: Option<pb::WatchStatus>,
    watch: pb::Watch,
}

#[derive(Template)]
#[template(path = "analysis/saved/form.html")]
struct Naming<'a> {
    name: &'a str,
    address: &'a str,
    pins: bool,
}

async fn user_bookmarks(cx: &Context) -> Result<Vec<pb::Bookmark>> {
    let request = pb::ListBookmarksRequest { tenant: cx.tenant(), ..Default::default() };
    Ok(lakewright_api::whole_list!(cx.admin(), list_bookmarks, bookmarks, request)?
        .into_inner()
        .bookmarks)
}

fn named(cx: &Context) -> pb::BookmarkRequest {
    pb::BookmarkRequest { tenant: cx.tenant(), id: cx.path("id").to_owned(), ..Default::default() }
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let items = user_bookmarks(&cx).await?;
    cx.render(page("saved", "Saved"), &List { items })
}

/// Renders the cards of the home page.
pub(crate) async fn pinned(cx: &Context) -> Result<String> {
    if !cx.can(Action::RunQueries) {
        return Ok(String::new());
    }
    let items = user_bookmarks(cx).await?.into_iter().filter(|item| item.pinned).collect();
    Ok(Pinned { items }.render()?)
}

/// Saves the page at `address`, or else the query `q`. Without `title`, it asks for one.
pub(super) async fn save(cx: Context, form: Form) -> Result<Response> {
    cx.flight()?;
    if !form.get("item").is_empty() {
        return pin(&cx, form.get("item"), form.get("pinned") == "on").await;
    }
    let mut address = form.get("address").to_owned();
    if address.is_empty() {
        let text = sql::text(&form);
        Script::parse(&text)?.read_only()?;
        address = url("/sql", &[("q", text.as_str()), ("chart", form.get("chart"))]);
    }
    let pins = form.get("pinned") == "on";
    let name = form.get(if form.get("words").is_empty() { "name" } else { "words" });
    let mut body = Naming { pins, name, address: &address };
    let mut frame = page("saved", "Save").parent("Saved", "/saved");
    if !form.get("title").is_empty() {
        body.name = form.get("title");
        let was_pinned =
            user_bookmarks(&cx).await?.iter().any(|old| old.pinned && old.name == body.name.trim());
        let request = pb::SaveBookmarkRequest {
            tenant: cx.tenant(),
            name: body.name.to_owned(),
            address: address.clone(),
            pinned: pins || was_pinned,
            replace: !form.get("replace").is_empty(),
            ..Default::default()
        };
        match cx.admin().save_bookmark(request).await {
            Ok(saved) => {
                return Ok(cx.redirect(&format!("/saved/{}", saved.into_inner().id), "Saved."));
            }
            Err(status) => frame = frame.rejected(Error::from(status)),
        }
    }
    cx.render(frame, &body)
}

/// Changes only the pin, although the item may have another question than the user's page.
async fn pin(cx: &Context, id: &str, pinned: bool) -> Result<Response> {
    let item = user_bookmarks(cx).await?.into_iter().find(|item| item.id == id);
    let item = item.ok_or_else(|| Error::not_found("the saved item does not exist"))?;
    let request = pb::SaveBookmarkRequest {
        tenant: cx.tenant(),
        name: item.name,
        address: item.address,
        pinned,
        replace: true,
        etag: item.etag,
        ..Default::default()
    };
    cx.admin().save_bookmark(request).await?;
    Ok(cx.redirect(&format!("/saved/{}", item.id), "Saved."))
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let item = cx.admin().get_bookmark(named(&cx)).await?.into_inner();
    let frame = page("saved", &item.name).parent("Saved", "/saved");
    let status = match item.owner == cx.email() {
        true => Some(cx.admin().get_watch(named(&cx)).await?.into_inner()),
        false => None,
    };
    let watch = status.as_ref().and_then(|status| status.watch.clone()).unwrap_or_default();
    cx.render(frame, &Item { cx: &cx, item, status, watch })
}

/// Describes when a watch sends a message.
pub(super) fn occasions(watch: &pb::Watch) -> String {
    let limits = [("above", &watch.above), ("below", &watch.below)]
        .into_iter()
        .filter(|(_, limit)| !limit.is_empty());
    let limits = Vec::from_iter(limits.map(|(side, limit)| format!("{side} {limit}"))).join(" or ");
    let crossing = (!limits.is_empty()).then(|| format!("when a figure is {limits}"));
    Vec::from_iter(watch.weekly.then(|| "every Monday".to_owned()).into_iter().chain(crossing))
        .join(" and ")
}

pub(super) async fn watch(cx: Context, form: Form) -> Result<Response> {
    set_watch(&cx, &form, &format!("/saved/{}", segment(cx.path("id")))).await
}

/// Starts or stops the watch of the item or report in the path, and returns to its page.
pub(super) async fn set_watch(cx: &Context, form: &Params, page: &str) -> Result<Response> {
    let watch = (form.get("do") != "stop").then(|| pb::Watch {
        webhook: form.get("webhook").to_owned(),
        above: form.get("above").to_owned(),
        below: form.get("below").to_owned(),
        weekly: !form.get("weekly").is_empty(),
        current_period: form.get("period") == "current",
    });
    let id = cx.path("id");
    let notice = if watch.is_some() { "Saved the watch." } else { "Stopped watching." };
    cx.admin()
        .set_watch(pb::SetWatchRequest {
            tenant: cx.tenant(),
            id: id.to_owned(),
            figure: form.get("figure").to_owned(),
            watch,
            etag: form.get("etag").to_owned(),
            ..Default::default()
        })
        .await?;
    Ok(cx.redirect(page, notice))
}

fn is_ungrouped(address: &str) -> bool {
    let query = address.strip_prefix("/metrics?");
    query.is_some_and(|query| Params::parse(query.as_bytes()).get("by").is_empty())
}

/// Runs an item with the reader's rights, on the page where it was made.
pub(super) async fn result(cx: Context) -> Result<Response> {
    let item = cx.admin().get_bookmark(named(&cx)).await?.into_inner();
    if !item.problem.is_empty() {
        return Err(Error::new(Code::FailedPrecondition, item.problem));
    }
    match item.address.strip_prefix("/sql?") {
        Some(query) => Box::pin(sql::run_saved(&cx, &Params::parse(query.as_bytes()))).await,
        // Its watch reads it over time, whatever the metric's default grouping has become.
        None if is_ungrouped(&item.address) => {
            Ok(cx.redirect(&format!("{}&by={}", item.address, segment(OVER_TIME)), ""))
        }
        None => Ok(cx.redirect(&item.address, "")),
    }
}

pub(super) async fn delete(cx: Context) -> Result<Response> {
    let item = cx.admin().delete_bookmark(named(&cx)).await?.into_inner();
    Ok(cx.redirect("/saved", &format!("Deleted {}.", item.name)))
}
