//! Dead letters by cause, their bytes, replay and dismissal. The URL selects the records.

use askama::Template;
use lakewright_api::admin as pb;

use super::correction::Correction;
use super::view;
use crate::analysis::payload::{self, Piece};
use crate::web::{self, Context, Error, Markup, PAGE_SIZE, Response, Result, fmt, url};

const MAX_PAYLOAD_SHOWN: usize = 64 << 10;

/// Returns the group that the URL selects.
fn cause(cx: &Context) -> Option<pb::DeadLetterCause> {
    let [entity, reason, rule] = ["entity", "reason", "rule"].map(|name| cx.param(name).to_owned());
    (!reason.is_empty()).then_some(pb::DeadLetterCause { entity, reason, rule })
}

/// Returns the query string for the page's records, or for one group of them.
fn selection(cx: &Context, cause: Option<&pb::DeadLetterCause>) -> String {
    let mut params = vec![("connector", cx.param("connector")), ("run", cx.param("run"))];
    match cause {
        Some(c) => params.extend([
            ("entity", c.entity.as_str()),
            ("reason", c.reason.as_str()),
            ("rule", c.rule.as_str()),
        ]),
        None => params.push(("entity", cx.param("entity"))),
    }
    url("", &params)
}

fn describe(reason: &str, rule: &str) -> String {
    match (reason, rule.strip_prefix("type:"), rule) {
        ("out_of_range", Some(field), _) => format!("Value out of range in {field}"),
        (_, Some(field), _) => format!("Invalid value in {field}"),
        (_, _, "key") => "Missing or invalid key".to_owned(),
        (_, _, "version") => "Missing or invalid version".to_owned(),
        ("parse", _, "") => "Malformed record".to_owned(),
        ("invalid_utf8", _, "") => "Invalid UTF-8".to_owned(),
        ("oversize", _, "") => "Record too large".to_owned(),
        ("too_deep", _, "") => "Nesting too deep".to_owned(),
        (_, _, "") => format!("Rejected ({reason})"),
        _ => format!("Rule {rule} failed"),
    }
}

#[derive(Template)]
#[template(path = "ingestion/dead_letters/groups.html")]
struct Groups<'a> {
    cx: &'a Context,
    grouped: pb::GroupDeadLettersResponse,
    total: u64,
    query: String,
}

impl Groups<'_> {
    fn query_of(&self, group: &pb::DeadLetterGroup) -> String {
        selection(self.cx, group.cause.as_ref())
    }
}

pub(super) async fn groups(cx: Context) -> Result<Response> {
    let [connector, run_id, entity] =
        ["connector", "run", "entity"].map(|name| cx.param(name).to_owned());
    let request = pb::GroupDeadLettersRequest { tenant: cx.tenant(), connector, run_id, entity };
    let grouped = cx.admin().group_dead_letters(request).await?.into_inner();
    let total = grouped.groups.iter().map(|group| group.count).sum();
    cx.render(
        view::page("dead-letters", "Dead letters"),
        &Groups { cx: &cx, grouped, total, query: selection(&cx, None) },
    )
}

#[derive(Template)]
#[template(path = "ingestion/dead_letters/records.html")]
struct List<'a> {
    cx: &'a Context,
    title: String,
    letters: Vec<pb::DeadLetter>,
    query: String,
    open_only: bool,
    open_link: String,
    all_link: String,
    pager: Markup,
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let cause = cause(&cx);
    let open_only = cx.param("all").is_empty();
    let title = cause
        .as_ref()
        .map_or_else(|| "Rejected records".to_owned(), |c| describe(&c.reason, &c.rule));
    let query = selection(&cx, cause.as_ref());
    let request = pb::ListDeadLettersRequest {
        tenant: cx.tenant(),
        connector: cx.param("connector").to_owned(),
        run_id: cx.param("run").to_owned(),
        with_replays: true,
        entity: cx.param("entity").to_owned(),
        reason: String::new(),
        cause,
        open_only,
        page_size: PAGE_SIZE,
        page_token: cx.page_token(),
    };
    let listing = cx.admin().list_dead_letters(request).await?.into_inner();
    let page = view::page("dead-letters", &title).parent("Dead letters", "/dead-letters");
    let body = List {
        cx: &cx,
        title,
        query,
        open_only,
        open_link: cx.link(&[("all", "")]),
        all_link: cx.link(&[("all", "1")]),
        pager: cx.pager(&listing.next_page_token),
        letters: listing.dead_letters,
    };
    cx.render(page, &body)
}

#[derive(Template)]
#[template(path = "ingestion/dead_letters/record.html")]
struct Show<'a> {
    cx: &'a Context,
    letter: pb::DeadLetter,
    pieces: Vec<Piece>,
    shown_bytes: u64,
    group_query: String,
    correction: Option<Correction>,
}

/// Returns the dead letter that the URL names.
pub(super) async fn selected(cx: &Context) -> Result<pb::DeadLetter> {
    let request = pb::GetDeadLetterRequest {
        tenant: cx.tenant(),
        address: cx.param("address").to_owned(),
        entity: cx.param("entity").to_owned(),
    };
    Ok(cx.admin().get_dead_letter(request).await?.into_inner())
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let mut letter = selected(&cx).await?;
    let correction = Correction::of(&cx, &letter).await?;
    letter.payload.truncate(MAX_PAYLOAD_SHOWN);
    let mut pieces = match letter.reason.as_str() {
        "parse" | "invalid_utf8" => payload::faults(&letter.payload, &letter.payload_format),
        _ => payload::pieces(&letter.payload, &letter.payload_format, &letter.paths),
    };
    pieces.retain(|piece| !piece.text.is_empty());
    let [entity, reason, rule] = [&letter.entity, &letter.reason, &letter.rule].map(String::clone);
    let group_query = selection(&cx, Some(&pb::DeadLetterCause { entity, reason, rule }));
    let page = view::page("dead-letters", &format!("Record {}", letter.address))
        .parent("Dead letters", "/dead-letters");
    let shown_bytes = letter.payload.len() as u64;
    cx.render(page, &Show { cx: &cx, letter, pieces, shown_bytes, group_query, correction })
}

pub(super) async fn replay(cx: Context) -> Result<Response> {
    let request = pb::ReplayDeadLettersRequest {
        tenant: cx.tenant(),
        connector: cx.param("connector").to_owned(),
        run_id: cx.param("run").to_owned(),
        entity: cx.param("entity").to_owned(),
        cause: cause(&cx),
        addresses: cx.params().all("address").into_iter().map(str::to_owned).collect(),
        ..Default::default()
    };
    let mut admin = cx.admin();
    // The call starts one run after another, so closing the tab must not cancel it.
    let call = tokio::spawn(async move { admin.replay_dead_letters(request).await });
    let done = call.await.map_err(|e| Error::of_library("the replay failed", &e))??.into_inner();
    let rejected: u64 = done.runs.iter().filter_map(|run| run.counts).map(|c| c.rejected).sum();
    let mut notice = vec![format!("Replayed {}.", fmt::plural(done.records, "record"))];
    for (count, label) in [(rejected, "Rejected again"), (done.skipped, "Too large to replay")] {
        notice.extend((count > 0).then(|| format!("{label}: {}.", fmt::count(count))));
    }
    let to = match done.runs.as_slice() {
        [] => "/dead-letters".to_owned(),
        [only] => format!("/runs/{}", only.id),
        _ => "/runs".to_owned(),
    };
    Ok(cx.redirect(&to, &notice.join(" ")))
}

pub(super) async fn dismiss(cx: Context) -> Result<Response> {
    let request = pb::DismissDeadLettersRequest {
        tenant: cx.tenant(),
        connector: cx.param("connector").to_owned(),
        run_id: cx.param("run").to_owned(),
        entity: cx.param("entity").to_owned(),
        reason: String::new(),
        cause: cause(&cx),
        addresses: cx.params().all("address").into_iter().map(str::to_owned).collect(),
        all: true,
        ..Default::default()
    };
    let done = cx.admin().dismiss_dead_letters(request).await?.into_inner();
    let rest = if done.truncated { " Repeat this to dismiss the rest." } else { "" };
    let notice = format!("Dismissed {}.{rest}", fmt::plural(done.dismissed, "dead letter"));
    Ok(cx.redirect("/dead-letters", &notice))
}
