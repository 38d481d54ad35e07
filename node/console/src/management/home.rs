//! The home page: what needs attention, the reports' headlines and the latest runs.

use std::cmp::Reverse;

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::Action;

use super::attention::{self, Problem};
use super::lists;
use crate::analysis::report::{headlines, with_blocks};
use crate::web::{Context, Markup, Page, Response, Result, fmt, icon};

const SHOWN_PROBLEMS: usize = 5;
const SHOWN_RUNS: u32 = 6;

#[derive(Template)]
#[template(path = "management/home.html")]
struct Home<'a> {
    cx: &'a Context,
    problems: Vec<Problem>,
    total: usize,
    runs: Vec<(pb::IngestionRun, pb::RunCounts, Markup)>,
    last_load: Option<Markup>,
    pinned: String,
    charts: String,
    chart_error: String,
}

impl Home<'_> {
    /// Returns the seconds between updates, which are short while a retry may fail again.
    fn refresh(&self) -> u32 {
        let is_active =
            |run: &pb::IngestionRun| run.ended_at.is_none() && run.mode() == pb::RunMode::Batch;
        if self.runs.iter().any(|(run, ..)| is_active(run)) { 3 } else { 30 }
    }
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let mut node = cx.admin().get_node(pb::GetNodeRequest {}).await?.into_inner();
    // Without a leader, only the cluster's status can be read.
    if node.raft.as_ref().is_some_and(|raft| raft.leader == 0) {
        return Ok(cx.redirect("/cluster", ""));
    }
    // Others cannot act on these, and find them on the cluster's page.
    if !cx.can(Action::ManageNodes) {
        node.warnings.clear();
    }
    let mut problems = problems(&cx, &node).await?;
    let total = problems.len();
    if cx.param("problems") != "all" {
        problems.truncate(SHOWN_PROBLEMS);
    }
    let latest = lists::runs(&cx, &cx.tenant(), "", pb::RunStatus::Unspecified, SHOWN_RUNS).await?;
    let succeeded = lists::runs(&cx, &cx.tenant(), "", pb::RunStatus::Succeeded, 1).await?;
    let charts = match cx.can(Action::RunQueries) && !cx.session.is_update {
        true => Box::pin(headlines::home(&cx)).await,
        false => Ok(String::new()),
    };
    let pinned = Box::pin(crate::analysis::pinned(&cx)).await?;
    let home = Home {
        cx: &cx,
        pinned,
        problems,
        total,
        runs: latest.into_iter().map(row).collect(),
        last_load: succeeded.first().map(|run| fmt::time(run.ended_at)),
        // A failed query must not hide the problems.
        chart_error: charts.as_ref().err().map(ToString::to_string).unwrap_or_default(),
        charts: charts.unwrap_or_default(),
    };
    cx.render(with_blocks(Page::new("", "Home")), &home)
}

/// Returns the open problems, newest first.
async fn problems(cx: &Context, node: &pb::Node) -> Result<Vec<Problem>> {
    // This call reads every tenant's work, so it is made only for those who can act on it.
    let cluster = match cx.can(Action::ManageNodes) {
        true => cx.admin().get_cluster(pb::GetClusterRequest {}).await?.into_inner(),
        false => pb::Cluster::default(),
    };
    let mut all = attention::of_cluster(cx, node, &cluster);
    let tenant = cx.tenant();
    let connectors = lists::connectors(cx, &tenant).await?;
    all.extend(attention::of_connectors(cx, &tenant, &connectors).await?);
    for table in lists::tables(cx).await? {
        all.extend(attention::of_table(cx, &table));
        all.extend(attention::of_held_files(cx, &table));
    }
    all.extend(attention::of_alerts(cx).await?);
    all.sort_by_key(|problem| Reverse(problem.since.map_or(i64::MAX, |at| at.seconds)));
    Ok(all)
}

fn row(run: pb::IngestionRun) -> (pb::IngestionRun, pb::RunCounts, Markup) {
    let tone = match run.status() {
        pb::RunStatus::Succeeded => "ok",
        pb::RunStatus::Failed => "bad",
        pb::RunStatus::Running | pb::RunStatus::Settling => "info",
        _ => "",
    };
    let badge = match run.status() == pb::RunStatus::Succeeded && run.held_records > 0 {
        true => fmt::badge("warn", "Held"),
        false => fmt::badge(tone, &fmt::label(&lists::word(run.status().as_str_name()))),
    };
    let counts = run.counts.unwrap_or_default();
    (run, counts, badge)
}
