//! The list of runs, and a run's ledger.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::{Action, Step};

use super::view;
use crate::web::{self, Context, Error, Markup, PAGE_SIZE, Response, Result, fmt};

/// The most alerts that a run's page shows.
const MAX_ALERTS: u32 = 10;

#[derive(Template)]
#[template(path = "ingestion/runs.html")]
struct List<'a> {
    cx: &'a Context,
    runs: Vec<pb::IngestionRun>,
    pager: Markup,
}

impl List<'_> {
    /// Returns the label, link and selection of each status filter.
    fn tabs(&self) -> [(&'static str, String, bool); 6] {
        ["All", "Running", "Settling", "Succeeded", "Failed", "Cancelled"].map(|label| {
            let status = if label == "All" { String::new() } else { label.to_lowercase() };
            (label, self.cx.link(&[("status", status.as_str())]), self.cx.param("status") == status)
        })
    }
}

pub(super) async fn list(cx: Context) -> Result<Response> {
    let status = match cx.param("status") {
        "" => pb::RunStatus::Unspecified,
        name => pb::RunStatus::from_str_name(&format!("RUN_STATUS_{}", name.to_uppercase()))
            .ok_or_else(|| Error::invalid(format!("unknown run status {name:?}")))?,
    };
    let request = pb::ListRunsRequest {
        tenant: cx.tenant(),
        connector: cx.param("connector").trim().to_owned(),
        status: status.into(),
        page_size: PAGE_SIZE,
        page_token: cx.page_token(),
    };
    let listing = match cx.admin().list_runs(request).await {
        // A mistyped connector must leave the filter on the page.
        Err(status) if status.code() == tonic::Code::NotFound => pb::ListRunsResponse::default(),
        response => response?.into_inner(),
    };
    let pager = cx.pager(&listing.next_page_token);
    cx.render(view::page("runs", "Runs"), &List { cx: &cx, runs: listing.runs, pager })
}

#[derive(Template)]
#[template(path = "ingestion/run.html")]
struct Show<'a> {
    cx: &'a Context,
    run: pb::IngestionRun,
    counts: pb::RunCounts,
    alerts: Vec<pb::Alert>,
    has_more_alerts: bool,
    can_cancel: bool,
}

impl Show<'_> {
    /// Returns the class, start and width of each part of the ledger's bar, in percent.
    fn segments(&self) -> Vec<(&'static str, String, String)> {
        let pb::RunCounts { accepted, rejected, unmapped, read, .. } = self.counts;
        let percent = |n: u64| format!("{:.2}%", n as f64 * 100.0 / read.max(1) as f64);
        vec![
            ("accepted", percent(0), percent(accepted)),
            ("rejected", percent(accepted), percent(rejected)),
            ("unmapped", percent(accepted + rejected), percent(unmapped)),
        ]
    }

    /// Returns the button that leads to the decision about the run's held files.
    fn decision(&self) -> Markup {
        self.cx.buttons([&Step::Resolve.on(&self.run.held_table)])
    }

    fn balance(&self) -> Markup {
        let pb::RunCounts { accepted, rejected, unmapped, read, .. } = self.counts;
        let is_merged = self.run.ledger.iter().all(|entry| entry.residue == 0);
        match self.run.status() {
            _ if self.run.ended_at.is_none() => fmt::badge("info", "Live"),
            _ if is_merged && read == accepted + rejected + unmapped => {
                fmt::badge("ok", "Every record is accounted for")
            }
            pb::RunStatus::Succeeded => fmt::badge("bad", "The ledger does not add up"),
            _ => fmt::badge("warn", "Some records are not merged yet"),
        }
    }
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let request = pb::GetRunRequest { tenant: cx.tenant(), id: cx.path("id").to_owned() };
    let run = cx.admin().get_run(request).await?.into_inner();
    let mut alerts = Vec::new();
    let mut has_more_alerts = false;
    if run.ended_at.is_some() && cx.can(Action::ReadAlerts) {
        let request = pb::ListAlertsRequest {
            tenant: cx.tenant(),
            run_id: run.id.clone(),
            page_size: MAX_ALERTS,
            ..Default::default()
        };
        let listed = cx.admin().list_alerts(request).await?.into_inner();
        alerts = listed.alerts;
        has_more_alerts = !listed.next_page_token.is_empty();
        // The page shows the run's error, and whether its files are still held.
        alerts.retain(|alert| !matches!(alert.kind.as_str(), "run_failed" | "delivery_held"));
    }
    let page = view::page("runs", &format!("Run of {}", run.connector)).parent("Runs", "/runs");
    let can_cancel = run.status() == pb::RunStatus::Running && cx.can(Action::RunConnectors);
    cx.render(
        page,
        &Show {
            cx: &cx,
            counts: run.counts.unwrap_or_default(),
            run,
            alerts,
            has_more_alerts,
            can_cancel,
        },
    )
}

pub(super) async fn cancel(cx: Context) -> Result<Response> {
    let request = pb::CancelRunRequest {
        tenant: cx.tenant(),
        id: cx.path("id").to_owned(),
        ..Default::default()
    };
    let run = cx.admin().cancel_run(request).await?.into_inner();
    Ok(cx.redirect(&format!("/runs/{}", run.id), "Cancelled the run. Committed records are kept."))
}
