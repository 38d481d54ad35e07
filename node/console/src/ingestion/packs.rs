//! Pack versions: what pinning one would change, and how the sources have drifted.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::Action;

use super::{new_connector, view};
use crate::web::{self, Context, Error, Form, Markup, PAGE_SIZE, Response, Result, fmt};

fn is_pinned(cx: &Context, pack: &pb::Pack) -> bool {
    pack.pinned_by.contains(&cx.tenant())
}

/// Summarizes a mart's column in one version.
fn figures(numbers: Option<&pb::ColumnNumbers>) -> String {
    let Some(numbers) = numbers else { return "no such column".to_owned() };
    let sum = numbers.sum.as_ref().map(|sum| format!("sum {sum}"));
    let range = numbers.least.as_ref().map(|least| format!("{least} to {}", numbers.largest()));
    let parts = [sum, range, Some(fmt::plural(numbers.filled, "value"))];
    parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
}

#[derive(Template)]
#[template(path = "ingestion/packs/list.html")]
struct List<'a> {
    cx: &'a Context,
    packs: Vec<pb::Pack>,
    builtin: Vec<String>,
    pager: Markup,
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let request = pb::ListPacksRequest {
        tenant: cx.tenant(),
        page_size: PAGE_SIZE,
        page_token: cx.page_token(),
    };
    let listing = cx.admin().list_packs(request).await?.into_inner();
    let pager = cx.pager(&listing.next_page_token);
    let builtin = match cx.can(Action::ManagePacks) {
        true => new_connector::describe(&cx, None).await?.builtin_packs,
        false => Vec::new(),
    };
    cx.render(view::page("packs", "Packs"), &List { cx: &cx, packs: listing.packs, builtin, pager })
}

/// Stores a built-in pack, and opens it for review.
pub(super) async fn add_builtin(cx: Context, form: Form) -> Result<Response> {
    let request = pb::LoadPackRequest { name: form.get("name").to_owned(), ..Default::default() };
    let stored = cx.admin().load_pack(request).await?.into_inner();
    let faults: Vec<String> = stored.faults.into_iter().map(|fault| fault.message).collect();
    let pack = stored.pack.ok_or_else(|| Error::invalid(faults.join("; ")))?;
    Ok(cx.redirect(&format!("/packs/{}", pack.hash), "Review the pack, then pin it."))
}

#[derive(Template)]
#[template(path = "ingestion/packs/pack.html")]
struct Show<'a> {
    cx: &'a Context,
    pack: pb::Pack,
    files: Vec<pb::PackFile>,
    path: String,
    content: String,
    plan: Option<pb::PlanPackResponse>,
    plan_error: String,
    is_refused: bool,
    diff: Option<pb::DiffPackReport>,
}

async fn render(cx: &Context, diff: Option<pb::DiffPackReport>) -> Result<Response> {
    let request = pb::GetPackRequest {
        tenant: cx.tenant(),
        pack: cx.path("hash").to_owned(),
        prefer_pinned: false,
    };
    let pb::GetPackResponse { pack, files } = cx.admin().get_pack(request).await?.into_inner();
    let pack = pack.unwrap_or_default();
    let mut plan = None::<pb::PlanPackResponse>;
    let mut plan_error = String::new();
    if cx.can(Action::ManagePacks) && !is_pinned(cx, &pack) {
        let request =
            pb::PlanPackRequest { tenant: cx.tenant(), pack: pack.hash.clone(), files: Vec::new() };
        match cx.admin().plan_pack(request).await {
            Ok(response) => plan = Some(response.into_inner()),
            Err(status) => plan_error = crate::web::Error::from(status).message,
        }
    }
    let is_refused = plan
        .iter()
        .flat_map(|plan| &plan.plan)
        .any(|entry| entry.action() == pb::PackPlanAction::Refused);
    let named = |path: &str| files.iter().find(|file| file.path == path);
    let file =
        named(cx.param("file")).or_else(|| named("entities.yaml")).cloned().unwrap_or_default();
    let path = file.path;
    let content = String::from_utf8_lossy(&file.content).into_owned();
    let page = view::page("packs", &pack.name).parent("Packs", "/packs");
    cx.render(page, &Show { cx, pack, files, path, content, plan, plan_error, is_refused, diff })
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    render(&cx, None).await
}

pub(super) async fn diff(cx: Context) -> Result<Response> {
    let request = pb::DiffPackRequest {
        tenant: cx.tenant(),
        pack: cx.path("hash").to_owned(),
        ..Default::default()
    };
    let mut progress = cx.admin().diff_pack(request).await?.into_inner();
    while let Some(message) = progress.message().await? {
        if message.report.is_some() {
            return render(&cx, message.report).await;
        }
    }
    Err(Error::internal("the comparison ended without a result; check the node's log"))
}

pub(super) async fn pin(cx: Context) -> Result<Response> {
    let request = pb::PinPackRequest {
        tenant: cx.tenant(),
        pack: cx.path("hash").to_owned(),
        request_id: String::new(),
        ..Default::default()
    };
    let pinned = cx.admin().pin_pack(request).await?.into_inner();
    let pack = pinned.pack.unwrap_or_default();
    let notice = format!("Pinned this version of {}. {}", pack.name, pinned.notices.join("; "));
    Ok(cx.redirect(&format!("/packs/{}", pack.hash), notice.trim()))
}

#[derive(Template)]
#[template(path = "ingestion/packs/drift.html")]
struct Drift<'a> {
    cx: &'a Context,
    report: Option<Vec<pb::EntityDrift>>,
}

/// Reads Bronze, so it waits until the user submits the form.
pub(super) async fn drift(cx: Context) -> Result<Response> {
    let mut report = None;
    if !cx.params().all("entity").is_empty() || !cx.can(Action::ManagePacks) {
        let request = pb::GetPackDriftRequest {
            tenant: cx.tenant(),
            entity: cx.param("entity").trim().to_owned(),
            records: 0,
        };
        report = Some(cx.admin().get_pack_drift(request).await?.into_inner().entities);
    }
    cx.render(view::page("packs", "Drift").parent("Packs", "/packs"), &Drift { cx: &cx, report })
}
