//! Parses Singer messages and catalogs.

use std::borrow::Cow;

use lakewright_connector::KeyPath;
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
    stream: Option<Cow<'a, str>>,
    #[serde(borrow, default)]
    record: Option<&'a RawValue>,
    #[serde(borrow, default)]
    value: Option<&'a RawValue>,
    #[serde(borrow, default)]
    version: Option<&'a RawValue>,
    #[serde(borrow, default)]
    key_properties: Option<&'a RawValue>,
    #[serde(borrow, default)]
    schema: Option<&'a RawValue>,
}

/// Parses a line, or returns `None` if it is not a message.
pub fn read<'a>(line: &'a str, stream: &TapStream) -> Option<TapMessage<'a>> {
    let message: Message<'a> = serde_json::from_str(line).ok()?;
    let of = message.stream.unwrap_or_default();
    let version = message.version.and_then(|version| version.get().parse().ok());
    let kind = message_type(message.kind);
    Some(match (&*kind, message.record, message.value) {
        ("RECORD", Some(record), _) if stream.is_called(&of) => {
            TapMessage::Record(record.get(), version)
        }
        ("RECORD", Some(_), _) => TapMessage::OtherStream(of),
        ("RECORD", None, _) => return None,
        ("ACTIVATE_VERSION", ..) if stream.is_called(&of) => TapMessage::Activate(version?),
        ("SCHEMA", ..) if stream.is_called(&of) => {
            let names = message.key_properties.and_then(|key| serde_json::from_str(key.get()).ok());
            let schema: Option<Value> =
                message.schema.and_then(|schema| serde_json::from_str(schema.get()).ok());
            TapMessage::Schema(
                paths(names.unwrap_or_default()),
                columns(&schema.unwrap_or_default()),
            )
        }
        ("STATE", _, Some(state)) => TapMessage::State(state),
        // The records are in files that only the tap can locate.
        ("BATCH", ..) => TapMessage::Failed(
            "BATCH messages are not supported; disable batching in the tap's configuration"
                .to_owned(),
        ),
        ("SCHEMA" | "STATE" | "ACTIVATE_VERSION" | "METRIC" | "LOG", ..) => TapMessage::Other,
        (_, record, _) => TapMessage::Unknown {
            kind: kind.to_string(),
            may_hold_rows: record.is_some() || stream.is_called(&of),
        },
    })
}

/// Extracts the streams from the output of `--discover`.
pub fn streams(catalog: &Value) -> Option<Vec<TapStream>> {
    let streams = catalog.get("streams")?.as_array()?;
    Some(streams.iter().filter_map(stream).collect())
}

/// Configures the selected stream for full-table replication.
pub fn select_full_refresh(selected: &mut Value) {
    let stream = &mut selected["streams"][0];
    stream["replication_method"] = json!("FULL_TABLE");
    stream["replication_key"] = Value::Null;
    let entries = stream["metadata"].as_array_mut().into_iter().flatten();
    for entry in entries.filter(|entry| entry["breadcrumb"] == json!([])) {
        entry["metadata"]["replication-method"] = json!("FULL_TABLE");
    }
}

/// Returns a stream's key from its metadata or, for older taps, from `key_properties`.
fn key(stream_entry: &Value) -> Vec<KeyPath> {
    let entries = stream_entry["metadata"].as_array().into_iter().flatten();
    let roots = entries.filter(|entry| entry["breadcrumb"] == json!([]));
    let declared = roots.flat_map(|root| {
        ["table-key-properties", "view-key-properties"].map(|name| &root["metadata"][name])
    });
    let mut keys =
        declared.chain([&stream_entry["key_properties"]]).flat_map(Vec::<String>::deserialize);
    paths(keys.find(|names| !names.is_empty()).unwrap_or_default())
}

fn paths(names: Vec<String>) -> Vec<KeyPath> {
    names.into_iter().map(|name| vec![name]).collect()
}

fn stream(stream_entry: &Value) -> Option<TapStream> {
    // Messages may use either name. Only `tap_stream_id` is always unique.
    let tap_names =
        ["stream", "tap_stream_id"].map(|key| stream_entry.get(key).and_then(Value::as_str));
    let tap_names: Vec<String> = tap_names.into_iter().flatten().map(str::to_owned).collect();
    let mut selected = stream_entry.clone();
    let object = selected.as_object_mut()?;
    let mut metadata = object.remove("metadata").unwrap_or_else(|| json!([]));
    let entries = metadata.as_array_mut()?;
    let is_root = |entry: &Value| entry["breadcrumb"].as_array().is_some_and(Vec::is_empty);
    if !entries.iter().any(is_root) {
        entries.push(json!({ "breadcrumb": [], "metadata": {} }));
    }
    // Some taps use an empty string for an unset value.
    let text = |value: &Value| value.as_str().filter(|t| !t.is_empty()).map(str::to_owned);
    let mut method = object.get("replication_method").and_then(text);
    for entry in entries.iter_mut() {
        let is_root = is_root(entry);
        let Some(about) = entry.get_mut("metadata").and_then(Value::as_object_mut) else {
            continue;
        };
        if about.get("inclusion").and_then(Value::as_str) != Some("unsupported") {
            about.insert("selected".to_owned(), json!(true));
        }
        if !is_root {
            continue;
        }
        let declared = ["forced-replication-method", "replication-method"];
        let declared = declared.iter().find_map(|key| text(about.get(*key)?));
        let keys = about.get("valid-replication-keys").and_then(Value::as_array);
        let key = about.get("replication-key").cloned().or_else(|| keys?.first().cloned());
        method = declared
            .or(method)
            .or_else(|| Some(if key.is_some() { "INCREMENTAL" } else { "FULL_TABLE" }.to_owned()));
        about.insert("replication-method".to_owned(), json!(method));
        if let Some(key) = key.filter(|_| method.as_deref() == Some("INCREMENTAL")) {
            about.insert("replication-key".to_owned(), key);
        }
    }
    object.insert("metadata".to_owned(), metadata);
    // Taps that predate metadata read the selection from the schema.
    if let Some(schema) = object.get_mut("schema").and_then(Value::as_object_mut) {
        schema.insert("selected".to_owned(), json!(true));
    }
    Some(TapStream {
        name: stream_name(tap_names.last()?),
        tap_names,
        columns: columns(&stream_entry["schema"]),
        key: key(stream_entry),
        namespace: None,
        is_whole: method.as_deref() == Some("FULL_TABLE"),
        selected: json!({ "streams": [selected] }),
    })
}
