//! Formats the values of admin API responses, and the estimates of runs.

use lakewright_api::admin as api;
use prost_types::Timestamp;
use serde_json::{Value, json};

/// Formats a timestamp as RFC 3339 in UTC, or null if absent.
pub(crate) fn time(t: &Option<Timestamp>) -> Value {
    let at = t
        .as_ref()
        .and_then(|t| chrono::DateTime::from_timestamp(t.seconds, u32::try_from(t.nanos).ok()?));
    at.map_or(Value::Null, |at| at.to_rfc3339_opts(chrono::SecondsFormat::Millis, true).into())
}

/// Converts an enum name such as `TENANT_STATUS_ACTIVE` to `active`.
pub(crate) fn word(name: &str, prefix: &str) -> String {
    name.strip_prefix(prefix).unwrap_or(name).to_ascii_lowercase()
}

pub(crate) fn text(s: &str) -> Value {
    if s.is_empty() { Value::Null } else { s.into() }
}

pub(crate) fn run_status(s: api::RunStatus) -> String {
    word(s.as_str_name(), "RUN_STATUS_")
}

/// Converts a run estimate. The total has no stream name. Lower bounds are marked inline in table
/// output and by `at_least` otherwise.
pub(crate) fn stream_plan(p: &api::StreamPlan, human_readable: bool) -> Value {
    let seconds = p.takes.map(|d| d.seconds + i64::from(d.nanos > 0));
    let detail = if p.error.is_empty() { &p.detail } else { &p.error };
    if !human_readable {
        return json!({
            "stream": text(&p.stream), "records": p.records, "at_least": p.at_least, "requests": p.requests, "seconds": seconds,
            "done_at": time(&p.done_at), "detail": detail, "error": text(&p.error),
        });
    }
    let least =
        |shown: Option<String>| shown.map(|s| if p.at_least { format!("at least {s}") } else { s });
    let takes = p.takes.and_then(|d| std::time::Duration::try_from(d).ok());
    let done_at = time(&p.done_at);
    json!({
        "stream": if p.stream.is_empty() { "total" } else { &p.stream },
        "records": least(p.records.map(|n| n.to_string())), "requests": least(p.requests.map(|n| n.to_string())),
        "seconds": least(takes.map(|d| indicatif::HumanDuration(d).to_string())),
        "done_at": if p.at_least { done_at.as_str().map_or(Value::Null, |at| format!("after {at}").into()) } else { done_at },
        "detail": detail,
    })
}

/// Returns the qualified table name.
pub(crate) fn table_name(t: &api::Table) -> String {
    format!("{}.{}", word(t.layer().as_str_name(), "LAYER_"), t.name)
}
