//! Finds the problems that need a person.

use std::collections::{BTreeMap, HashSet};

use lakewright_api::admin as pb;
use lakewright_proto::{Action, upload};
use prost_types::Timestamp;

use super::lists::runs;
use crate::analysis::catalog::qualified;
use crate::web::{Context, Form, Response, Result, fmt, segment, url};

/// Runs per connector in which to find each stream's latest.
const RECENT_RUNS: u32 = 200;
/// With this many failed runs, the recent runs of every connector are read.
const MANY_FAILED: u32 = 200;
/// Runs per status that are checked for a wait.
const ACTIVE_RUNS: u32 = 1000;
/// Dismissals among which to find those of connectors.
const RECENT_DISMISSALS: u32 = 1000;
const MART_FAILED: &str = "mart_failed";
/// Alerts that describe normal processing, or whose state is read from runs or tables instead.
const NOT_PROBLEMS: [&str; 12] = [
    "delivery_held",
    "schema_mismatch",
    "source_unavailable",
    "connector_broken",
    "run_failed",
    "files_read_again",
    "footer_passed",
    "header_guessed",
    "line_completed",
    "title_passed",
    "webhook_test",
    "node_dead",
];

/// An open problem and the page on which to resolve it.
#[derive(Default)]
pub(super) struct Problem {
    pub tone: &'static str,
    pub title: String,
    pub detail: String,
    pub since: Option<Timestamp>,
    pub action: &'static str,
    pub href: String,
    /// The other messages of the same problem.
    pub more: Vec<String>,
    /// The field and value with which `/retry` tries again.
    pub retry: Option<(&'static str, String)>,
    /// The kind of its alerts and the ID of their connector, if they can be dismissed.
    pub dismissible: Option<(String, String)>,
    /// The remedies that its messages spell.
    pub advice: Vec<pb::Advice>,
}

/// Reports broken connectors, streams whose latest run failed, and waiting runs.
pub(super) async fn of_connectors(
    cx: &Context,
    tenant: &str,
    connectors: &[pb::Connector],
) -> Result<Vec<Problem>> {
    let mut all = Vec::new();
    if connectors.is_empty() {
        return Ok(all);
    }
    let failed = runs(cx, tenant, "", pb::RunStatus::Failed, MANY_FAILED).await?;
    let is_partial = failed.len() == MANY_FAILED as usize;
    for connector in connectors {
        let name = &connector.name;
        if let Some(broken) = &connector.broken {
            all.push(Problem {
                tone: "bad",
                title: format!("Connector {name} is broken"),
                detail: broken.reason.clone(),
                advice: broken.advice.clone(),
                since: broken.since,
                action: "Open connector",
                href: format!("/connectors/{}", segment(name)),
                retry: retry_of(connector),
                dismissible: Some(("connector_broken".to_owned(), connector.id.clone())),
                ..Problem::default()
            });
        } else if is_partial || failed.iter().any(|run| run.connector == *name) {
            let problem = of_runs(&failed_streams(cx, tenant, &connector.id).await?);
            let dismissible = Some(("run_failed".to_owned(), connector.id.clone()));
            let retry = retry_of(connector);
            all.extend(problem.map(|problem| Problem { retry, dismissible, ..problem }));
        }
    }
    if !all.is_empty() && cx.can(Action::ReadAlerts) && tenant == cx.tenant() {
        let dismissals = dismissals(cx).await?;
        all.retain(|problem| !dismissals.iter().any(|dismissal| closes(dismissal, problem)));
    }
    let mut waiting: BTreeMap<String, Vec<pb::IngestionRun>> = BTreeMap::new();
    for status in [pb::RunStatus::Running, pb::RunStatus::Settling] {
        let active = runs(cx, tenant, "", status, ACTIVE_RUNS).await?;
        for run in active.into_iter().filter(|run| !run.waits_for.is_empty()) {
            waiting.entry(run.connector_id.clone()).or_default().push(run);
        }
    }
    all.extend(waiting.values().filter_map(|runs| of_runs(runs)));
    Ok(all)
}

async fn dismissals(cx: &Context) -> Result<Vec<pb::Alert>> {
    let request = pb::ListAlertsRequest {
        tenant: cx.tenant(),
        kind: "alerts_dismissed".to_owned(),
        page_size: RECENT_DISMISSALS,
        ..Default::default()
    };
    Ok(cx.admin().list_alerts(request).await?.into_inner().alerts)
}

/// Returns whether a problem was dismissed after it last occurred.
fn closes(dismissal: &pb::Alert, problem: &Problem) -> bool {
    let instant = |at: Option<Timestamp>| at.map(|at| (at.seconds, at.nanos));
    let subject = problem.dismissible.as_ref().map(|(kind, id)| format!("{kind}/{id}"));
    subject.as_ref() == Some(&dismissal.subject) && instant(problem.since) < instant(dismissal.at)
}

/// Returns the latest run of each stream of a connector, if it failed.
pub(super) async fn failed_streams(
    cx: &Context,
    tenant: &str,
    connector: &str,
) -> Result<Vec<pb::IngestionRun>> {
    let mut latest = runs(cx, tenant, connector, pb::RunStatus::Unspecified, RECENT_RUNS).await?;
    let mut streams = HashSet::new();
    latest.retain(|run| run.replay_of.is_empty() && streams.insert(run.entity.clone()));
    // A failed start has no stream. Its alert reports it until a start succeeds.
    latest.retain(|run| run.status() == pb::RunStatus::Failed && !run.entity.is_empty());
    Ok(latest)
}

/// Returns whether a connector reads the files of loads, which are rolled back if they fail.
pub(super) fn is_of_loads(connector: &pb::Connector) -> bool {
    upload::name_in_config(&connector.config_json).is_some()
}

fn retry_of(connector: &pb::Connector) -> Option<(&'static str, String)> {
    (!is_of_loads(connector)).then(|| ("connector", connector.name.clone()))
}

/// Returns the first message, and the others that differ.
fn distinct<'a>(messages: impl Iterator<Item = &'a String>) -> (String, Vec<String>) {
    let mut seen = HashSet::new();
    let mut all = messages.filter(|message| seen.insert(*message)).cloned();
    (all.next().unwrap_or_default(), all.collect())
}

/// Reports a connector's failed runs, or its waiting runs, as one problem.
fn of_runs(runs: &[pb::IngestionRun]) -> Option<Problem> {
    let first = runs.first()?;
    let name = &first.connector;
    let has_failed = first.status() == pb::RunStatus::Failed;
    let (tone, one, many, since) = match has_failed {
        true => {
            let ends = runs.iter().filter_map(|run| run.ended_at);
            ("bad", "failed", "failed", ends.max_by_key(|at| (at.seconds, at.nanos)))
        }
        false => ("warn", "is waiting", "are waiting", first.waits_since),
    };
    let (detail, more) =
        distinct(runs.iter().map(|run| if has_failed { &run.error } else { &run.waits_for }));
    let (title, action, href) = match runs.len() {
        1 => (
            format!("The run of {} from {name} {one}", first.entity),
            "Open run",
            format!("/runs/{}", first.id),
        ),
        count => (
            format!("{count} runs from {name} {many}"),
            "Open connector",
            format!("/connectors/{}", segment(name)),
        ),
    };
    let advice = runs.iter().flat_map(|run| run.advice.clone()).collect();
    Some(Problem { tone, title, detail, more, since, action, href, advice, ..Problem::default() })
}

pub(super) fn of_table(cx: &Context, table: &pb::Table) -> Option<Problem> {
    if table.open_dead_letters == 0 {
        return None;
    }
    let name = qualified(table);
    let (action, href) = match cx.can(Action::QueryData) {
        true => ("Review", url("/dead-letters", &[("entity", table.subject.as_str())])),
        false => ("Open table", format!("/tables/{}", segment(&name))),
    };
    Some(Problem {
        tone: "warn",
        title: format!("{name} has {}", fmt::plural(table.open_dead_letters, "open dead letter")),
        detail: "Rejected records are kept, and can be replayed after a fix.".to_owned(),
        since: table.updated_at,
        action,
        href,
        ..Problem::default()
    })
}

pub(super) fn of_held_files(cx: &Context, table: &pb::Table) -> Option<Problem> {
    if table.held_files == 0 {
        return None;
    }
    let name = qualified(table);
    let mut detail =
        "The table lacks the held records, which could double or delete rows.".to_owned();
    let action = match cx.can(Action::MaintainTables) {
        true => "Decide",
        false => {
            detail += &format!(" {}", cx.who_can(Action::MaintainTables));
            "See why"
        }
    };
    Some(Problem {
        tone: "warn",
        title: format!("{name} has {}", fmt::plural(table.held_files, "held file")),
        detail,
        action,
        href: format!("/tables/{}/changes", segment(&name)),
        ..Problem::default()
    })
}

pub(super) async fn of_alerts(cx: &Context) -> Result<Vec<Problem>> {
    if !cx.can(Action::ReadAlerts) {
        return Ok(Vec::new());
    }
    let request = pb::ListOpenAlertsRequest {
        tenant: cx.tenant(),
        include_older: true,
        ..Default::default()
    };
    let pb::ListAlertsResponse { alerts, dismissible_kinds, .. } =
        lakewright_api::whole_list!(cx.admin(), list_open_alerts, alerts, request)?.into_inner();
    let mut groups: BTreeMap<(String, String), Vec<pb::Alert>> = BTreeMap::new();
    for alert in alerts.into_iter().filter(|a| !NOT_PROBLEMS.contains(&a.kind.as_str())) {
        // Each mart has its own query, and so its own cause.
        let origin = if alert.kind == MART_FAILED { &alert.subject } else { &alert.connector_id };
        groups.entry((alert.kind.clone(), origin.clone())).or_default().push(alert);
    }
    Ok(groups.values().filter_map(|group| of_group(cx, group, &dismissible_kinds)).collect())
}

pub(super) async fn dismiss(cx: Context, form: Form) -> Result<Response> {
    let request = pb::DismissAlertsRequest {
        tenant: cx.tenant(),
        kind: form.get("kind").to_owned(),
        connector_id: form.get("connector").to_owned(),
        ..Default::default()
    };
    cx.admin().dismiss_alerts(request).await?;
    Ok(cx.redirect("/", "The problem is dismissed, and remains in the alert history."))
}

/// Reports alerts of one kind and origin as one problem.
fn of_group(cx: &Context, alerts: &[pb::Alert], dismissible_kinds: &[String]) -> Option<Problem> {
    let pb::Alert { kind, subject, run_id, at, connector_id, .. } = alerts.first()?;
    // A source's subject starts with its connector's ID, which means nothing to a reader.
    let shown = match subject.split_once('/') {
        Some((id, stream)) if id.parse::<lakewright_proto::ConnectorId>().is_ok() => stream,
        _ => subject.as_str(),
    };
    let mut title = format!("{}: {shown}", fmt::label(kind));
    let history = ("View alerts", url("/alerts", &[("kind", kind.as_str())]));
    let (action, href) = if kind == "metric_restated" && cx.can(Action::CloseMonths) {
        ("Review", url("/close", &[("month", subject.as_str())]))
    } else if alerts.len() > 1 {
        title = format!("{title} and {} more", alerts.len() - 1);
        history
    } else if kind == "freshness" {
        title = format!("silver.{subject} is stale");
        ("Open table", format!("/tables/silver.{}", segment(subject)))
    } else if run_id.is_empty() {
        history
    } else {
        ("Open run", format!("/runs/{run_id}"))
    };
    let (detail, more) = distinct(alerts.iter().map(|alert| &alert.message));
    let retry = (kind == MART_FAILED).then(|| ("mart", subject.clone()));
    let dismissible =
        dismissible_kinds.contains(kind).then(|| (kind.clone(), connector_id.clone()));
    Some(Problem {
        tone: "warn",
        title,
        detail,
        more,
        since: *at,
        action,
        href,
        retry,
        dismissible,
        advice: alerts.iter().flat_map(|alert| alert.advice.clone()).collect(),
    })
}

pub(super) fn of_cluster(cx: &Context, node: &pb::Node, cluster: &pb::Cluster) -> Vec<Problem> {
    let runs_nodes = cx.can(Action::ManageNodes);
    let problem = |title: String, detail: &str, since| Problem {
        tone: "bad",
        title,
        detail: detail.to_owned(),
        since,
        action: "Open cluster",
        href: "/cluster".to_owned(),
        advice: node.advice.clone(),
        ..Problem::default()
    };
    let mut all = Vec::new();
    for why in &node.problems {
        all.push(problem(format!("Node {} is degraded", node.id), why, None));
    }
    for why in &node.warnings {
        all.push(Problem { tone: "warn", ..problem("Cluster warning".to_owned(), why, None) });
    }
    for why in &cluster.unplaced {
        all.push(problem("Work cannot be assigned to a node".to_owned(), why, None));
    }
    let remedy = match runs_nodes {
        true => "Restart it, or remove it on the Cluster page.",
        false => "A system administrator can restart or remove it.",
    };
    for id in &node.dead_nodes {
        let member = cluster.members.iter().find(|member| member.id == *id);
        let name = member.map(|member| format!(" ({})", member.name)).unwrap_or_default();
        let since = member.and_then(|member| member.since);
        all.push(problem(format!("Node {id}{name} is not responding"), remedy, since));
    }
    all
}
