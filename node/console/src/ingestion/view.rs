//! Labels and figures that the ingestion templates share.

use lakewright_api::admin::{self as pb, ConnectorStatus, PackPlanAction, RunScope, RunStatus};
use prost_types::Timestamp;

use crate::web::{Markup, Page, fmt};

pub(super) fn page(menu: &'static str, title: &str) -> Page {
    Page::new(menu, title).asset("ingestion.css").asset("ingestion.js")
}

/// A state's colour and name.
pub(super) struct Label {
    pub tone: &'static str,
    pub text: &'static str,
}

pub(super) fn run_label(run: &pb::IngestionRun) -> Label {
    let (tone, text) = match run.status() {
        RunStatus::Failed => ("bad", "Failed"),
        RunStatus::Cancelled => ("", "Cancelled"),
        RunStatus::Succeeded if run.held_records > 0 => ("warn", "Held"),
        RunStatus::Succeeded if run.counts.is_some_and(|c| c.rejected > 0) => {
            ("warn", "Has rejects")
        }
        RunStatus::Succeeded => ("ok", "Succeeded"),
        _ if !run.waits_for.is_empty() => ("warn", "Waiting"),
        RunStatus::Settling => ("info", "Settling"),
        RunStatus::Running | RunStatus::Unspecified => ("info", "Running"),
    };
    Label { tone, text }
}

pub(super) fn run_badge(run: &pb::IngestionRun) -> Markup {
    let Label { tone, text } = run_label(run);
    fmt::badge(tone, text)
}

pub(super) fn run_kind(run: &pb::IngestionRun) -> &'static str {
    match run.scope() {
        _ if !run.replay_of.is_empty() => "Replay",
        _ if run.mode() == pb::RunMode::Streaming => "Streaming",
        RunScope::Full => "Full",
        RunScope::Backfill => "Backfill",
        RunScope::Incremental | RunScope::Unspecified => "Incremental",
    }
}

pub(super) fn run_duration(run: &pb::IngestionRun) -> String {
    let seconds = |at: Option<Timestamp>| {
        let at = at.unwrap_or_else(|| std::time::SystemTime::now().into());
        at.seconds as f64 + f64::from(at.nanos) / 1e9
    };
    fmt::duration(seconds(run.ended_at) - seconds(run.started_at))
}

/// Returns the seconds between reloads of a list of runs.
pub(super) fn refresh(runs: &[pb::IngestionRun]) -> u32 {
    if runs.iter().any(|run| run.ended_at.is_none()) { 3 } else { 30 }
}

pub(super) fn connector_badge(connector: &pb::Connector) -> Markup {
    match connector.state() {
        ConnectorStatus::Failing => fmt::badge("bad", "Failing"),
        ConnectorStatus::Paused => fmt::badge("warn", "Paused"),
        ConnectorStatus::Broken => fmt::badge("bad", "Broken"),
        ConnectorStatus::Deleted => fmt::badge("", "Deleted"),
        ConnectorStatus::Active | ConnectorStatus::Unspecified => fmt::badge("ok", "Active"),
    }
}

pub(super) fn plan_badge(entry: &pb::PackPlanEntry) -> Markup {
    match entry.action() {
        PackPlanAction::Create => fmt::badge("ok", "Create table"),
        PackPlanAction::AddColumns => fmt::badge("info", "Add columns"),
        PackPlanAction::LookUp => fmt::badge("info", "Refresh lookups"),
        PackPlanAction::Rebuild => fmt::badge("warn", "Rebuild"),
        PackPlanAction::Refused => fmt::badge("bad", "Refused"),
        PackPlanAction::Nothing | PackPlanAction::Unspecified => fmt::badge("", "Keep rows"),
    }
}

/// Formats a count that may be unknown.
pub(super) fn maybe(count: impl std::borrow::Borrow<Option<u64>>) -> String {
    let count: Option<u64> = *count.borrow();
    count.map_or_else(|| "–".to_owned(), fmt::count)
}
