//! Tests of the conventions and of each kind of exception.

use lakewright_api::admin as api;
use prost_types::{Duration, Timestamp};
use serde_json::{Value, json};

use super::{ToJson, json_with};

#[test]
fn fields_follow_the_conventions() {
    let member = api::Member {
        id: u64::MAX,
        state: api::MemberState::Draining.into(),
        since: Some(Timestamp { seconds: 1_700_000_000, nanos: 500_999_999 }),
        clock_ahead: -0.5,
        in_progress: [("load".to_owned(), 2)].into(),
        ..Default::default()
    };
    let shown = member.to_json();
    assert_eq!(shown["id"], u64::MAX);
    assert_eq!(shown["state"], "draining");
    assert_eq!(shown["since"], "2023-11-14T22:13:20.500Z");
    assert_eq!(shown["clock_ahead"], -0.5);
    assert_eq!(shown["in_progress"], json!({ "load": 2 }));

    let user = api::User { roles: vec![api::Role::Analyst.into()], ..Default::default() };
    assert_eq!(user.to_json()["roles"], json!(["analyst"]));
    let took = Some(Duration { seconds: 1, nanos: 250_000_000 });
    assert_eq!(api::Mart { took, ..Default::default() }.to_json()["took_seconds"], 1.25);
}

#[test]
fn an_absent_value_is_null_and_an_empty_one_is_not() {
    let tenant = api::Tenant { status: i32::MAX, ..Default::default() };
    let expected = json!({
        "id": "", "slug": "", "name": "", "plan": "", "status": "unspecified",
        "created_at": null, "pack": null,
    });
    assert_eq!(tenant.to_json(), expected);
    let change = api::ValueDiff { column: "a".into(), before: None, after: Some(String::new()) };
    assert_eq!(change.to_json(), json!({ "column": "a", "before": null, "after": "" }));
    assert_eq!(api::IcebergTable::default().to_json().get("version"), Some(&Value::Null));
    assert_eq!(api::IngestionRun::default().to_json()["read"], 0);
}

#[test]
fn payloads_and_fields_for_other_clients_are_left_out() {
    let letter = api::DeadLetter::default().to_json();
    let schedule = api::Schedule::default().to_json();
    for (shown, field) in
        [(&letter, "payload"), (&letter, "csv_values"), (&schedule, "etag"), (&schedule, "advice")]
    {
        assert_eq!(shown.get(field), None, "{field}");
    }
    assert_eq!(api::User { etag: "7".into(), ..Default::default() }.to_json()["etag"], "7");
}

#[test]
fn nested_messages_keep_their_exceptions() {
    let group = api::MetricContributor { key_json: r#"{"a":"b"}"#.into(), ..Default::default() };
    let comparison = api::MetricComparison { contributors: vec![group], ..Default::default() };
    let expected =
        json!({ "key": { "a": "b" }, "before": null, "after": null, "contribution": "" });
    assert_eq!(comparison.to_json()["contributors"], json!([expected]));

    let entry = api::PackPlanEntry { records: 1, bytes: 2048, ..Default::default() };
    let effects = api::ConfigurationEffects { tables: vec![entry], ..Default::default() };
    let shown = json_with(&effects, json!({ "access": "replaced" }));
    assert_eq!(shown["tables"][0]["size"], "2.00 KiB");
    assert_eq!(shown["access"], "replaced");
}
