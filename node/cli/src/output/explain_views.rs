//! Explanations and marts as JSON values.

use std::collections::BTreeMap;

use lakewright_api::admin as api;
use serde_json::value::RawValue;
use serde_json::{Number, Value, json};

use super::views::{text, time};

pub(crate) fn mart(m: &api::Mart) -> Value {
    json!({
        "name": m.name, "description": m.description, "pack": m.pack, "grain": m.grain, "stale": m.stale, "built_at": time(&m.built_at),
        "as_of_date": m.as_of_date, "rows": m.rows, "snapshot": m.snapshot,
        "took_seconds": m.took.map(|d| d.seconds as f64 + f64::from(d.nanos) / 1e9), "error": text(&m.error),
        "days": m.days, "reads": m.reads, "waiting": text(&m.waiting),
        "refresh": text(&m.refresh), "full_reason": text(&m.full_reason), "changed_keys": m.changed_keys,
    })
}

pub(crate) fn origin(o: &api::RecordOrigin) -> Value {
    let text = String::from_utf8_lossy(&o.payload);
    json!({
        "address": o.address, "connector": o.connector, "stream": o.stream, "location": o.location, "request_id": o.request_id,
        "run_id": o.run_id, "bronze_commit": o.bronze_commit, "ingested_at": time(&o.ingested_at), "version": o.version, "pack": o.pack,
        "payload_bytes": o.payload_bytes, "expired": o.expired, "uploaded_file": o.uploaded_file,
        "payload": serde_json::from_str::<Value>(&text).unwrap_or_else(|_| json!(text)),
    })
}

fn source(s: &api::SourceRow) -> Value {
    json!({ "table": s.table, "key": s.key, "scope": s.scope, "through": s.through, "origin": s.origin.as_ref().map(origin) })
}

pub(crate) fn row_change(c: &api::RowChange) -> Value {
    json!({ "change": c.change, "commit": c.commit, "at": time(&c.at), "value": parsed(&c.value_json) })
}

pub(crate) fn explanation(e: &api::ExplainResponse) -> Value {
    let verdict = e.verdict.clone().unwrap_or_default();
    let mut v = json!({ "table": e.table, "row": parsed(&e.row_json), "truncated": e.truncated });
    let Some(fields) = v.as_object_mut() else { return v };
    if !e.column.is_empty() {
        fields.insert("column".into(), json!(e.column));
        fields.insert("value".into(), parsed(&e.value_json));
        fields.insert(
            "made_by".into(),
            serde_json::from_str(&e.made_by).unwrap_or_else(|_| json!(e.made_by)),
        );
    }
    if let Some(o) = &e.origin {
        fields.insert("origin".into(), origin(o));
        fields.insert("history".into(), e.history.iter().map(row_change).collect());
        let checks = json!({ "is_valid": verdict.is_valid, "failed_rules": verdict.failed_rules, "warnings": verdict.warnings, "flags": verdict.flags });
        fields.insert("checks".into(), checks);
    }
    if let Some(m) = &e.mart {
        fields.insert("mart".into(), mart(m));
    }
    if e.origin.is_none() {
        fields.insert("sources".into(), e.sources.iter().map(source).collect());
        fields.insert("notices".into(), json!(e.notices));
    }
    if e.origin.is_none() || !e.contributing_json.is_empty() {
        fields
            .insert("contributing".into(), e.contributing_json.iter().map(|r| parsed(r)).collect());
    }
    if e.other_rows > 0 {
        fields.insert(
            "other".into(),
            json!({ "rows": e.other_rows, "amount": text(&e.other_amount) }),
        );
    }
    if e.contributing_now {
        fields.insert("contributing_now".into(), true.into());
    }
    v
}

/// Parses a value for JSON output. Numbers that would lose precision as doubles become strings.
fn parsed(text: &str) -> Value {
    cells(text, &|number, text| {
        let scale = text.split_once('.').map_or(0, |(_, fraction)| fraction.len());
        // Only doubles are written with an exponent.
        text.contains(['e', 'E'])
            || !number.is_f64()
            || number.as_f64().is_some_and(|n| format!("{n:.scale$}") == text)
    })
}

/// Parses a value for display, preserving the exact digits of numbers.
pub(crate) fn shown(text: &str) -> Value {
    cells(text, &|number, text| number.to_string() == text)
}

/// Parses a value or row. A number becomes a string unless `is_same` accepts it as equal to its
/// source text.
fn cells(text: &str, is_same: &dyn Fn(&Number, &str) -> bool) -> Value {
    match serde_json::from_str(text) {
        Ok(Value::Number(n)) if !is_same(&n, text) => Value::from(text),
        Ok(Value::Object(_)) => {
            let row: BTreeMap<String, &RawValue> = serde_json::from_str(text).unwrap_or_default();
            row.into_iter().map(|(column, value)| (column, cells(value.get(), is_same))).collect()
        }
        Ok(value) => value,
        Err(_) => Value::Null,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decimals_keep_their_digits() {
        let row = r#"{"a": 12345678901234567.89, "b": 301884.00, "c": [1.50], "d": null, "e": 7}"#;
        assert_eq!(
            shown(row),
            json!({ "a": "12345678901234567.89", "b": "301884.00", "c": [1.5], "d": null, "e": 7 })
        );
        assert_eq!(
            parsed(row),
            json!({ "a": "12345678901234567.89", "b": 301884.0, "c": [1.5], "d": null, "e": 7 })
        );
        for (text, value) in [
            ("100", json!(100)),
            ("1.0e10", json!(1e10)),
            ("0.00000123", json!(0.00000123)),
            ("\"1.50\"", json!("1.50")),
        ] {
            assert_eq!(parsed(text), value);
        }
    }
}
