//! Parses Airbyte protocol messages and catalogs.

use std::borrow::Cow;

use lakewright_connector::names::stream_name;
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Value, json};

use super::catalog::{TapStream, columns};
use super::message::{TapMessage, message_type};

#[derive(Deserialize)]
struct Message<'a> {
    #[serde(rename = "type", borrow)]
    kind: Cow<'a, str>,
    #[serde(borrow, default)]
    record: Option<Record<'a>>,
    #[serde(borrow, default)]
    state: Option<&'a RawValue>,
    #[serde(borrow, default)]
    trace: Option<&'a RawValue>,
}

#[derive(Deserialize)]
struct Record<'a> {
    #[serde(borrow)]
    stream: Cow<'a, str>,
    #[serde(borrow, default)]
    namespace: Option<Cow<'a, str>>,
    #[serde(borrow)]
    data: &'a RawValue,
}

impl Record<'_> {
    fn is_of(&self, stream: &TapStream) -> bool {
        let is_there = self.namespace.is_none()
            || self.namespace == stream.namespace.as_deref().map(Cow::from);
        stream.is_called(&self.stream) && is_there
    }
}

/// Parses a line, or returns `None` if it is not a message.
pub fn read<'a>(line: &'a str, stream: &TapStream) -> Option<TapMessage<'a>> {
    let message: Message<'a> = serde_json::from_str(line).ok()?;
    let kind = message_type(message.kind);
    Some(match (&*kind, message.record, message.state) {
        ("RECORD", Some(record), _) if record.is_of(stream) => {
            TapMessage::Record(record.data.get(), None)
        }
        ("RECORD", Some(record), _) => TapMessage::OtherStream(record.stream),
        ("RECORD", None, _) => return None,
        ("STATE", _, Some(state)) => TapMessage::State(state),
        ("TRACE", ..) => message
            .trace
            .and_then(|trace| error(trace.get()))
            .map_or(TapMessage::Other, TapMessage::Failed),
        ("STATE" | "LOG" | "DEBUG" | "CONTROL" | "SPEC" | "CATALOG" | "CONNECTION_STATUS", ..) => {
            TapMessage::Other
        }
        (_, record, _) => {
            TapMessage::Unknown { kind: kind.to_string(), may_hold_rows: record.is_some() }
        }
    })
}

/// Extracts the error from a trace message.
fn error(trace: &str) -> Option<String> {
    let trace: Value = serde_json::from_str(trace).ok()?;
    let error = trace.get("error").filter(|_| trace["type"] == "ERROR")?;
    let reported = error["message"].as_str().or_else(|| error["internal_message"].as_str());
    Some(reported.unwrap_or("the source reported no reason").to_owned())
}

/// Extracts the failure reason from the output of `check`.
pub fn refusal(printed: &str) -> Option<String> {
    let status = printed.lines().find_map(|line| {
        serde_json::from_str::<Value>(line).ok()?.get_mut("connectionStatus").map(Value::take)
    })?;
    let reported = status["message"].as_str().unwrap_or("the source reported no reason");
    (status["status"] == "FAILED").then(|| reported.to_owned())
}

/// Extracts the streams from the catalog message of `discover`.
pub fn streams(catalog: &Value) -> Option<Vec<TapStream>> {
    let streams = catalog.get("catalog")?.get("streams")?.as_array()?;
    let mut streams: Vec<TapStream> = streams.iter().filter_map(stream).collect();
    // Tables in different schemas can have the same name.
    let names: Vec<String> = streams.iter().map(|stream| stream.name.clone()).collect();
    for stream in &mut streams {
        let is_unique = names.iter().filter(|name| **name == stream.name).count() == 1;
        if let Some(namespace) = stream.namespace.as_deref().filter(|_| !is_unique) {
            stream.name = stream_name(&format!("{namespace}.{}", stream.name));
        }
    }
    Some(streams)
}

/// Configures the selected stream for a full refresh.
pub fn select_full_refresh(selected: &mut Value) {
    selected["streams"][0]["sync_mode"] = json!("full_refresh");
}

fn stream(entry: &Value) -> Option<TapStream> {
    let tap_name = entry.get("name")?.as_str()?.to_owned();
    let modes = entry.get("supported_sync_modes").and_then(Value::as_array);
    let cursor = entry.get("default_cursor_field").and_then(Value::as_array);
    let has_cursor =
        entry["source_defined_cursor"] == true || cursor.is_some_and(|c| !c.is_empty());
    let is_incremental = has_cursor && modes.is_some_and(|all| all.contains(&json!("incremental")));
    let mode = if is_incremental { "incremental" } else { "full_refresh" };
    let mut selected = json!({
        "stream": entry, "sync_mode": mode, "destination_sync_mode": "append",
    });
    for (key, of) in
        [("cursor_field", "default_cursor_field"), ("primary_key", "source_defined_primary_key")]
    {
        if let Some(value) = entry.get(of) {
            selected[key] = value.clone();
        }
    }
    Some(TapStream {
        name: stream_name(&tap_name),
        tap_names: vec![tap_name],
        columns: columns(&entry["json_schema"]),
        key: Vec::deserialize(&entry["source_defined_primary_key"]).unwrap_or_default(),
        namespace: entry.get("namespace").and_then(Value::as_str).map(str::to_owned),
        is_whole: !is_incremental,
        selected: json!({ "streams": [selected] }),
    })
}
