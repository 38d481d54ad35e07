//! Tests that use shell scripts as mock taps.
#![expect(clippy::unwrap_used, clippy::panic, reason = "tests")]

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::sync::Arc;

use lakewright_connector::{Fetch, RawBatch, ShardReader as _, SourceError};
use lakewright_proto::{RecordOperation, SourcePosition};
use serde_json::json;
use tempfile::TempDir;

use super::config::Config;
use super::position::Position;
use super::reader::TapReader;
use super::tap::{Protocol, Tap};
use crate::common::positions;
use crate::common::rotation::Credentials;

const CATALOG: &str = r#"{"streams": [
    {"tap_stream_id": "Users", "stream": "Users", "schema": {}, "key_properties": ["id"],
     "metadata": [{"breadcrumb": [], "metadata": {"replication-method": "INCREMENTAL", "replication-key": "at"}}]},
    {"tap_stream_id": "plans", "stream": "plans", "schema": {}, "metadata": []}]}"#;

/// Creates a mock tap that runs `script` to read, with the resume state in `$STATE`.
fn tap(protocol: Protocol, dir: &TempDir, script: &str) -> Arc<Tap> {
    let program = dir.path().join("tap-test");
    let text = format!(
        "#!/bin/sh\ncase \"$*\" in *--help*) cat {0}/help 2>/dev/null; exit;; *discover*) cat {0}/catalog.json; exit;; *--state*) STATE=$(cat state.json);; esac\n{script}\n",
        dir.path().display()
    );
    fs::write(&program, text).unwrap();
    fs::set_permissions(&program, fs::Permissions::from_mode(0o755)).unwrap();
    let config =
        json!({ "tap": "tap-test", "config": { "token": "sesame-open" }, "poll_seconds": 7 });
    let config = Config::parse(&config).unwrap();
    Arc::new(Tap::new(protocol, config, program, 1_000, Arc::default(), Credentials::default()))
}

async fn reader(tap: &Arc<Tap>, stream: &str, position: Option<&SourcePosition>) -> TapReader {
    let tap_stream =
        tap.streams().await.unwrap().iter().find(|s| s.name == stream).unwrap().clone();
    TapReader::new(Arc::clone(tap), tap_stream, positions::decode(position).unwrap(), false)
}

/// The batches of a pass, and the position after it.
async fn pass(
    reader: &mut TapReader,
) -> Result<(Vec<RawBatch>, Option<SourcePosition>), SourceError> {
    let mut batches = Vec::new();
    let mut position = None;
    loop {
        let fetch = match reader.ready().await? {
            Some(fetch) => fetch,
            None => reader.next(1 << 20).await?,
        };
        match fetch {
            Fetch::Batch(batch) => {
                position = Some(batch.position.clone());
                batches.push(batch);
            }
            Fetch::Progress(to, _) => position = Some(to),
            Fetch::Idle(wait) => {
                assert_eq!(wait.as_secs_f64().round(), 7.0);
                return Ok((batches, reader.end_export().or(position)));
            }
            Fetch::Again => {}
            other => panic!("{other:?}"),
        }
    }
}

fn records(batches: &[RawBatch]) -> Vec<String> {
    let texts = |b: &RawBatch| {
        b.payload
            .iter()
            .flatten()
            .map(|p| String::from_utf8_lossy(p).into_owned())
            .collect::<Vec<_>>()
    };
    batches.iter().flat_map(texts).collect()
}

#[tokio::test]
async fn tap_resumes_from_state_and_keeps_malformed_lines() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("catalog.json"), CATALOG).unwrap();
    let script = r#"
echo '{"type": "SCHEMA", "stream": "Users", "schema": {}, "key_properties": ["id"]}'
echo '{"type": "RECORD", "stream": "Users", "record": {"id": 1, "from": "'"$STATE"'"}}'
echo 'INFO METRIC: {"type": "counter", "tags": {"endpoint": "users"}}'
echo '{"type": "RECORD", "stream": "Users", "record": {"id": 3'
echo ', "name": "the other half"}}'
echo 'done: {"type": "RECORD", "stream": "Users", "record": {"id": 4}, "version": 1}'
echo '{"type": "RECORD", "stream": "other", "record": {"id": 9}}'
echo '{"type": "RECORD", "stream": "Users", "record": {"id": 2, "_sdc_deleted_at": "2026-01-01"}}'
echo 'Traceback: no message at all'
echo '{"type": "STATE", "value": 17}'"#;
    let tap = tap(Protocol::Singer, &dir, script);
    let mut first = reader(&tap, "users", None).await;
    let (batches, position) = pass(&mut first).await.unwrap();
    assert_eq!(
        records(&batches),
        [
            r#"{"id": 1, "from": ""}"#,
            r#"{"type": "RECORD", "stream": "Users", "record": {"id": 3"#,
            r#", "name": "the other half"}}"#,
            r#"done: {"type": "RECORD", "stream": "Users", "record": {"id": 4}, "version": 1}"#,
            r#"{"id": 2, "_sdc_deleted_at": "2026-01-01"}"#
        ]
    );
    let places: Vec<_> = batches
        .iter()
        .flat_map(|b| {
            b.location.as_ref().unwrap().iter().flatten().map(str::to_owned).collect::<Vec<_>>()
        })
        .collect();
    assert_eq!(places, [2, 4, 5, 6, 8].map(|line| format!("users@{line}")));
    let operations: Vec<_> = batches.iter().filter_map(|b| b.operation.clone()).flatten().collect();
    assert_eq!(operations.last(), Some(&RecordOperation::Delete));
    let position = position.unwrap();
    let mut next = reader(&tap, "users", Some(&position)).await;
    assert!(records(&pass(&mut next).await.unwrap().0)[0].contains(r#""from": "17""#));
}

#[tokio::test]
async fn byte_order_mark_is_stripped() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("catalog.json"), CATALOG).unwrap();
    let message = r#"{"type": "RECORD", "stream": "Users", "record": {"id": 1}}"#;
    let tap = tap(Protocol::Singer, &dir, &format!("echo '\u{feff}{message}'"));
    let (batches, _) = pass(&mut reader(&tap, "users", None).await).await.unwrap();
    assert_eq!(records(&batches), [r#"{"id": 1}"#]);
}

#[test]
fn a_key_is_found_wherever_a_catalog_names_it() {
    let singer = |about, old| {
        let metadata = json!([{"breadcrumb": [], "metadata": about}]);
        let stream = json!({"stream": "s", "key_properties": old, "metadata": metadata});
        super::singer::streams(&json!({"streams": [stream]})).unwrap().remove(0).key
    };
    assert_eq!(singer(json!({"table-key-properties": ["a", "b"]}), json!(null)), [["a"], ["b"]]);
    assert_eq!(singer(json!({"view-key-properties": ["a"]}), json!([])), [["a"]]);
    assert_eq!(singer(json!({"table-key-properties": []}), json!(["id"])), [["id"]]);
    let stream = json!({"name": "s", "source_defined_primary_key": [["user", "id"]]});
    let streams = super::airbyte::streams(&json!({"catalog": {"streams": [stream]}})).unwrap();
    assert_eq!(streams[0].key, [["user", "id"]]);
}

#[tokio::test]
async fn legacy_tap_receives_the_properties_flag() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("catalog.json"), CATALOG).unwrap();
    let script = r#"
case "$*" in *--properties*) echo '{"type": "RECORD", "stream": "Users", "record": {"id": 1}}';; esac"#;
    for (help, read) in [("--catalog FILE", 0), ("--catalog FILE, --properties FILE", 1)] {
        fs::write(dir.path().join("help"), help).unwrap();
        let tap = tap(Protocol::Singer, &dir, script);
        let (batches, _) = pass(&mut reader(&tap, "users", None).await).await.unwrap();
        assert_eq!(records(&batches).len(), read, "{help}");
    }
}

#[tokio::test]
async fn snapshot_position_advances_only_at_the_end() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("catalog.json"), CATALOG).unwrap();
    let script = r#"
echo '{"type": "RECORD", "stream": "plans", "record": {"id": 1}}'
echo '{"type": "STATE", "value": {"plans": 1}}'
printf '{"type": "RECORD", "stream": "plans", "record": {"id": 2}}'"#;
    let tap = tap(Protocol::Singer, &dir, script);
    let mut plans = reader(&tap, "plans", None).await;
    assert!(plans.follows_exports());
    let (batches, end) = pass(&mut plans).await.unwrap();
    assert_eq!(records(&batches), [r#"{"id": 1}"#, r#"{"id": 2}"#]);
    let before = positions::encode(&Position::default()).unwrap();
    assert!(batches.iter().all(|b| b.position == before) && end.unwrap() != before);
    assert!(
        matches!(plans.ready().await.unwrap(), Some(Fetch::Idle(_))),
        "the reader must be idle"
    );
    assert!(plans.end_export().is_none());
}

#[tokio::test]
async fn oversize_record_is_measured_but_not_kept() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("catalog.json"), CATALOG).unwrap();
    let script = r#"
long=$(head -c 400000 /dev/zero | tr '\0' x)
echo '{"type": "RECORD", "stream": "Users", "record": {"id": 1}}'
echo '{"type": "RECORD", "stream": "Users", "record": {"id": "'$long'"}}'
echo '{"type": "RECORD", "stream": "Users", "record": {"id": 2}}'"#;
    let tap = tap(Protocol::Singer, &dir, script);
    let (batches, _) = pass(&mut reader(&tap, "users", None).await).await.unwrap();
    assert_eq!(records(&batches), [r#"{"id": 1}"#, r#"{"id": 2}"#]);
    let oversize: Vec<_> = batches.iter().flat_map(|b| &b.oversize).collect();
    assert_eq!(oversize.len(), 1);
    assert!(oversize[0].length >= 400_000 && oversize[0].location == "users@2");
    let all: u64 = batches.iter().map(RawBatch::records).sum();
    assert_eq!(all, 3);
}

#[tokio::test]
async fn failure_reports_stderr_with_secrets_redacted() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("catalog.json"), CATALOG).unwrap();
    let script = "cat config.json >&2; echo 'no way in' >&2; exit 3";
    let tap = tap(Protocol::Singer, &dir, script);
    let why = pass(&mut reader(&tap, "users", None).await).await.unwrap_err().to_string();
    assert!(why.contains("no way in") && why.contains('3') && why.contains("***"), "{why}");
    assert!(!why.contains("sesame"), "{why}");
    assert!(!lakewright_proto::quote::redact(&why, &[]).contains("no way in"), "{why}");
}

#[tokio::test]
async fn child_processes_are_killed_with_the_tap() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("catalog.json"), CATALOG).unwrap();
    let alive = dir.path().join("alive");
    assert!(std::process::Command::new("mkfifo").arg(&alive).status().unwrap().success());
    // The FIFO has a writer as long as any process in the group is alive.
    let script = format!(
        "exec 9>{}; sleep 1000 &\necho '{{\"type\": \"RECORD\", \"stream\": \"Users\", \"record\": {{}}}}'; wait",
        alive.display()
    );
    let tap = tap(Protocol::Singer, &dir, &script);
    let mut users = reader(&tap, "users", None).await;
    let ended = tokio::spawn(tokio::fs::read(alive));
    assert!(users.ready().await.unwrap().is_none());
    drop(users);
    ended.await.unwrap().unwrap();
}

#[tokio::test]
async fn airbyte_source_reads_and_resumes() {
    let dir = tempfile::tempdir().unwrap();
    let catalog = r#"{"type": "LOG", "log": {"message": "hello"}}
{"type": "CATALOG", "catalog": {"streams": [{"name": "users", "json_schema": {}, "supported_sync_modes": ["full_refresh", "incremental"], "source_defined_cursor": true, "default_cursor_field": ["at"]}]}}"#;
    fs::write(dir.path().join("catalog.json"), catalog).unwrap();
    let script = r#"
echo '{"type": "RECORD", "record": {"stream": "users", "emitted_at": 1, "data": {"id": '"${STATE:-0}"'}}}'
echo '{"type": "STATE", "state": {"type": "STREAM", "n": 5}}'
if [ -n "$STATE" ]; then echo '{"type": "TRACE", "trace": {"type": "ERROR", "error": {"message": "quota"}}}'; fi"#;
    let tap = tap(Protocol::Airbyte, &dir, script);
    let (batches, position) = pass(&mut reader(&tap, "users", None).await).await.unwrap();
    assert_eq!(records(&batches), [r#"{"id": 0}"#]);
    let mut next = reader(&tap, "users", position.as_ref()).await;
    let reported = pass(&mut next).await.unwrap_err().to_string();
    assert!(reported.contains("quota"), "{reported}");
    assert!(position.unwrap().0.contains(r#""n": 5"#));
}
