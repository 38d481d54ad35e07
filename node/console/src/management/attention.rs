//! Finds the problems that need a person.

use std::collections::HashSet;

use lakewright_api::admin as pb;
use prost_types::Timestamp;

use super::lists::runs;
use crate::analysis::catalog::qualified;
use crate::web::{fmt, segment, url, Context, Result};

/// Runs per connector in which to find each stream's latest.
const RECENT_RUNS: u32 = 20;
/// With this many failed runs, the recent runs of every connector are read.
const MANY_FAILED: u32 = 200;
/// Runs per status that are checked for a wait.
const ACTIVE_RUNS: u32 = 1000;
/// Alerts that describe normal processing, or whose state is read from the connector instead.
const NOT_PROBLEMS: [&str; 11] = [
    "connector_broken",
    "run_failed",
    "cells_merged",
    "file_replaced",
    "files_read_again",
    "footer_passed",
    "header_guessed",
    "line_completed",
    "sheets_passed",
    "title_passed",
    "webhook_test",
];

/// An open problem and the page on which to resolve it.
pub(super) struct Problem {
    pub tone: &'static str,
    pub title: String,
    pub detail: String,
    pub since: Option<Timestamp>,
    pub action: &'static str,
    pub href: String,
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
                since: broken.since,
                action: "Open connector",
                href: format!("/connectors/{}", segment(name)),
            });
        } else if is_partial || failed.iter().any(|run| run.connector == *name) {
            let mut latest =
                runs(cx, tenant, &connector.id, pb::RunStatus::Unspecified, RECENT_RUNS).await?;
            let mut streams = HashSet::new();
            latest.retain(|run| run.replay_of.is_empty() && streams.insert(run.entity.clone()));
            latest.retain(|run| run.status() == pb::RunStatus::Failed);
            all.extend(latest.iter().filter_map(of_run));
        }
    }
    for status in [pb::RunStatus::Running, pb::RunStatus::Settling] {
        let active = runs(cx, tenant, "", status, ACTIVE_RUNS).await?;
        all.extend(active.iter().filter_map(of_run));
    }
    Ok(all)
}

fn of_run(run: &pb::IngestionRun) -> Option<Problem> {
    let (tone, state, detail, since) = match run.status() {
        pb::RunStatus::Failed => ("bad", "failed", &run.error, run.ended_at),
        _ if !run.waits_for.is_empty() => ("warn", "is waiting", &run.waits_for, run.waits_since),
        _ => return None,
    };
    Some(Problem {
        tone,
        title: format!("The run of {} from {} {state}", run.entity, run.connector),
        detail: detail.clone(),
        since,
        action: "Open run",
        href: format!("/runs/{}", run.id),
    })
}

pub(super) fn of_table(cx: &Context, table: &pb::Table) -> Option<Problem> {
    if table.open_dead_letters == 0 {
        return None;
    }
    let name = qualified(table);
    let (action, href) = match cx.can("QueryData") {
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
    })
}

pub(super) async fn of_alerts(cx: &Context) -> Result<Vec<Problem>> {
    if !cx.can("ReadAlerts") {
        return Ok(Vec::new());
    }
    let request = pb::ListOpenAlertsRequest { tenant: cx.tenant() };
    let alerts = cx.admin().list_open_alerts(request).await?.into_inner().alerts;
    let problems = alerts.into_iter().filter(|a| !NOT_PROBLEMS.contains(&a.kind.as_str()));
    Ok(problems.map(of_alert).collect())
}

fn of_alert(alert: pb::Alert) -> Problem {
    let pb::Alert { kind, subject, run_id, .. } = &alert;
    // A source's subject starts with its connector's ID, which means nothing to a reader.
    let shown = match subject.split_once('/') {
        Some((id, stream)) if id.parse::<lakewright_proto::ConnectorId>().is_ok() => stream,
        _ => subject.as_str(),
    };
    let mut title = format!("{}: {shown}", fmt::label(kind));
    let (action, href) = if kind == "freshness" {
        title = format!("silver.{subject} is stale");
        ("Open table", format!("/tables/silver.{}", segment(subject)))
    } else if run_id.is_empty() {
        ("View alerts", url("/alerts", &[("kind", kind.as_str())]))
    } else {
        ("Open run", format!("/runs/{run_id}"))
    };
    Problem { tone: "warn", title, detail: alert.message, since: alert.at, action, href }
}

pub(super) fn of_cluster(node: &pb::Node, cluster: &pb::Cluster) -> Vec<Problem> {
    let problem = |title: String, detail: &str, since| Problem {
        tone: "bad",
        title,
        detail: detail.to_owned(),
        since,
        action: "Open cluster",
        href: "/cluster".to_owned(),
    };
    let mut all = Vec::new();
    for why in &node.problems {
        all.push(problem(format!("Node {} is degraded", node.id), why, None));
    }
    for why in &cluster.unplaced {
        all.push(problem("Work cannot be assigned to a node".to_owned(), why, None));
    }
    for member in cluster.members.iter().filter(|m| m.state() == pb::MemberState::Dead) {
        let title = format!("Node {} ({}) is not responding", member.id, member.name);
        all.push(problem(title, "Restart it, or remove it from the cluster.", member.since));
    }
    all
}
