//! The list of connectors, and a connector's page with its actions.

use std::collections::HashMap;

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::{Action, upload};

use super::{new_connector, new_tables, view};
use crate::web::{
    self, Context, Error, Form, Markup, Params, Response, Result, all_pages, fmt, segment,
};

/// The length of a run strip.
const RECENT_RUNS: u32 = 14;
const CONNECTORS_PER_PAGE: u32 = 25;
const MAX_SHARDS_SHOWN: usize = 100;

/// Returns the tenant's schedules by connector ID.
async fn schedules(cx: &Context) -> Result<HashMap<String, pb::Schedule>> {
    let request = pb::ListSchedulesRequest { tenant: cx.tenant(), ..Default::default() };
    let all = all_pages!(cx, list_schedules, schedules, request);
    Ok(all.into_iter().map(|s| (s.connector_id.clone(), s)).collect())
}

#[derive(Template)]
#[template(path = "ingestion/connectors.html")]
struct List<'a> {
    cx: &'a Context,
    connectors: Vec<pb::Connector>,
    sources: Vec<pb::SourceForm>,
    schedules: HashMap<String, pb::Schedule>,
    pager: Markup,
}

/// Returns why a connector is not reading, or an empty string.
fn obstacle(connector: &pb::Connector) -> String {
    let waiting = connector.recent_runs.iter().find(|run| !run.waits_for.is_empty());
    match (&connector.failure, waiting) {
        (Some(failure), _) => web::problem(&failure.reason, &failure.advice),
        (None, Some(run)) => web::problem(&run.waits_for, &run.advice),
        (None, None) => String::new(),
    }
}

/// Says why a connector's schedule starts no run, if it does not.
fn halt(connector: &pb::Connector) -> Option<&'static str> {
    match connector.state() {
        pb::ConnectorStatus::Paused => Some("Not while paused"),
        pb::ConnectorStatus::Broken => Some("Not until it is fixed"),
        _ => None,
    }
}

fn estimated_duration(plan: &pb::StreamPlan) -> String {
    plan.takes.map_or_else(|| "–".to_owned(), |takes| fmt::duration(takes.seconds as f64))
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let request = pb::ListConnectorsRequest {
        tenant: cx.tenant(),
        page_size: CONNECTORS_PER_PAGE,
        page_token: cx.page_token(),
        recent_runs: RECENT_RUNS,
    };
    let listed = cx.admin().list_connectors(request).await?.into_inner();
    let sources = new_connector::describe(&cx, None).await?.sources;
    let schedules = schedules(&cx).await?;
    let pager = cx.pager(&listed.next_page_token);
    cx.render(
        view::page("connectors", "Connectors"),
        &List { cx: &cx, connectors: listed.connectors, sources, schedules, pager },
    )
}

/// What an action adds to the connector's page.
#[derive(Default)]
struct Feedback {
    test: Option<pb::TestConnectorResponse>,
    estimates: Option<Vec<pb::StreamPlan>>,
}

#[derive(Template)]
#[template(path = "ingestion/connector.html")]
struct Show<'a> {
    cx: &'a Context,
    connector: pb::Connector,
    href: String,
    title: String,
    config: String,
    shard_count: usize,
    runs: Vec<pb::IngestionRun>,
    schedule: pb::Schedule,
    feedback: Feedback,
    /// Whether `load` owns the connector. Its files exist only during a load.
    is_upload: bool,
    /// The page that chooses its tables, if it has not run and they are inferred.
    tables_href: Option<String>,
    is_paused: bool,
    can_run: bool,
    can_manage: bool,
}

impl Show<'_> {
    /// A failed test gives the current cause, so an earlier failure is not shown beside it.
    fn has_failed_test(&self) -> bool {
        self.feedback.test.as_ref().is_some_and(|test| !test.ok)
    }
}

fn href(cx: &Context) -> String {
    format!("/connectors/{}", segment(cx.path("name")))
}

async fn render(cx: &Context, feedback: Feedback) -> Result<Response> {
    let request =
        pb::GetConnectorRequest { tenant: cx.tenant(), connector: cx.path("name").to_owned() };
    let mut connector = cx.admin().get_connector(request).await?.into_inner();
    let request = pb::ListRunsRequest {
        tenant: cx.tenant(),
        connector: connector.id.clone(),
        page_size: RECENT_RUNS,
        ..Default::default()
    };
    let runs = cx.admin().list_runs(request).await?.into_inner().runs;
    let schedule = schedules(cx).await?.remove(&connector.id).unwrap_or_default();
    let config: serde_json::Value =
        serde_json::from_str(&connector.config_json).unwrap_or_default();
    let page = view::page("connectors", &connector.name).parent("Connectors", "/connectors");
    let shard_count = connector.shards.len();
    connector.shards.truncate(MAX_SHARDS_SHOWN);
    let exists = connector.status() != pb::ConnectorStatus::Deleted;
    let sources = new_connector::describe(cx, None).await?.sources;
    let title = new_connector::title(&sources, &connector);
    let infers_tables =
        new_connector::source_of(&sources, &connector).is_some_and(|source| source.infers_tables);
    let tables_href = (infers_tables && shard_count == 0)
        .then(|| new_tables::href(&connector.name, &schedule.cron));
    let body = Show {
        cx,
        title,
        tables_href,
        href: href(cx),
        is_upload: upload::name_in_config(&connector.config_json).is_some(),
        is_paused: connector.status() == pb::ConnectorStatus::Paused,
        can_run: exists && cx.can(Action::RunConnectors),
        can_manage: exists && cx.can(Action::ManageConnectors),
        config: format!("{config:#}"),
        connector,
        shard_count,
        runs,
        schedule,
        feedback,
    };
    cx.render(page, &body)
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    render(&cx, Feedback::default()).await
}

pub(super) async fn act(cx: Context, form: Form) -> Result<Response> {
    match form.get("do") {
        "test" => test(&cx).await,
        "estimate" => estimate(&cx).await,
        "start" => start(&cx, &form).await,
        "infer" => infer(&cx).await,
        _ => change(&cx, &form).await,
    }
}

async fn test(cx: &Context) -> Result<Response> {
    let request =
        pb::TestConnectorRequest { tenant: cx.tenant(), connector: cx.path("name").to_owned() };
    let test = Some(cx.admin().test_connector(request).await?.into_inner());
    render(cx, Feedback { test, ..Feedback::default() }).await
}

async fn estimate(cx: &Context) -> Result<Response> {
    let request = pb::PlanConnectorRequest {
        tenant: cx.tenant(),
        connector: cx.path("name").to_owned(),
        ..Default::default()
    };
    let estimates = Some(cx.admin().plan_connector(request).await?.into_inner().streams);
    render(cx, Feedback { estimates, ..Feedback::default() }).await
}

async fn start(cx: &Context, form: &Params) -> Result<Response> {
    let (mode, scope) = match form.get("kind") {
        "" => (pb::RunMode::Batch, pb::RunScope::Incremental),
        "streaming" => (pb::RunMode::Streaming, pb::RunScope::Incremental),
        "full" => (pb::RunMode::Batch, pb::RunScope::Full),
        "backfill" => (pb::RunMode::Batch, pb::RunScope::Backfill),
        other => return Err(Error::invalid(format!("unknown kind of run {other:?}"))),
    };
    let request = pb::StartRunRequest {
        tenant: cx.tenant(),
        connector: cx.path("name").to_owned(),
        stream: form.get("stream").trim().to_owned(),
        mode: mode.into(),
        scope: scope.into(),
        ..Default::default()
    };
    let started = cx.admin().start_run(request).await?.into_inner();
    let to = match started.runs.as_slice() {
        [only] => format!("/runs/{}", only.id),
        _ => href(cx),
    };
    let runs = fmt::plural(started.runs.len() as u64, "run");
    Ok(cx.redirect(&to, format!("Started {runs}. {}", started.still_read.join("; ")).trim()))
}

/// Stores a pack for the connector's records, and opens it for review.
async fn infer(cx: &Context) -> Result<Response> {
    let request = pb::InferPackRequest {
        tenant: cx.tenant(),
        connector: cx.path("name").to_owned(),
        ..Default::default()
    };
    let inferred = cx.admin().infer_pack(request).await?.into_inner();
    let request = pb::LoadPackRequest { files: inferred.files, ..Default::default() };
    let stored = cx.admin().load_pack(request).await?.into_inner();
    let Some(pack) = stored.pack else {
        let faults: Vec<String> = stored.faults.into_iter().map(|fault| fault.message).collect();
        return Err(Error::invalid(format!("the inferred pack is invalid: {}", faults.join("; "))));
    };
    let notice = format!("Review the inferred pack, then pin it. {}", inferred.remarks.join("; "));
    Ok(cx.redirect(&format!("/packs/{}", pack.hash), notice.trim()))
}

fn number(form: &Params, name: &str) -> Result<u64> {
    match form.get(name).trim() {
        "" => Ok(0),
        text => text.parse().map_err(|_| Error::invalid(format!("{name} must be a whole number"))),
    }
}

async fn change(cx: &Context, form: &Params) -> Result<Response> {
    let tenant = cx.tenant();
    let connector = cx.path("name").to_owned();
    let request_id = String::new();
    let mut admin = cx.admin();
    let notice = match form.get("do") {
        "pause" => {
            admin
                .pause_connector(pb::PauseConnectorRequest { tenant, connector, request_id })
                .await?;
            "Paused the connector."
        }
        "resume" => {
            admin
                .resume_connector(pb::ResumeConnectorRequest { tenant, connector, request_id })
                .await?;
            "Resumed the connector."
        }
        "clear-broken" => {
            admin.clear_broken(pb::ClearBrokenRequest { tenant, connector, request_id }).await?;
            "The connector can run again."
        }
        "unschedule" => {
            admin
                .clear_schedule(pb::ClearScheduleRequest { tenant, connector, request_id })
                .await?;
            "Removed the schedule."
        }
        "schedule" => {
            let request = pb::SetScheduleRequest {
                tenant,
                connector,
                request_id,
                cron: form.get("cron").trim().to_owned(),
                zone: form.get("zone").trim().to_owned(),
                jitter_seconds: number(form, "jitter")?,
                etag: form.get("etag").to_owned(),
            };
            admin.set_schedule(request).await?;
            "Saved the schedule."
        }
        "configure" => {
            let request = pb::UpdateConnectorRequest {
                tenant,
                connector,
                config_json: form.get("config").to_owned(),
                etag: form.get("etag").to_owned(),
                ..Default::default()
            };
            admin.update_connector(request).await?;
            "Saved the configuration."
        }
        "reset" => {
            admin
                .reset_connector(pb::ResetConnectorRequest {
                    tenant,
                    connector,
                    ..Default::default()
                })
                .await?;
            "The next run reads from the beginning."
        }
        "delete" => {
            let request = pb::DeleteConnectorRequest { tenant, connector, request_id };
            let warning = admin.delete_connector(request).await?.into_inner().warning;
            let notice = format!("Deleted the connector. Its data is kept. {warning}");
            return Ok(cx.redirect("/connectors", notice.trim()));
        }
        other => return Err(Error::invalid(format!("unknown action {other:?}"))),
    };
    Ok(cx.redirect(&href(cx), notice))
}
