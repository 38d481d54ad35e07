//! Explanations as JSON values.

use std::collections::BTreeMap;

use lakewright_api::admin as api;
use serde_json::value::RawValue;
use serde_json::{Number, Value, json};

use super::derived;
use super::views::{text, time};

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
        fields.insert("origin".into(), derived::json(o));
        fields.insert("history".into(), e.history.iter().map(row_change).collect());
        fields.insert("checks".into(), derived::json(&verdict));
    }
    if let Some(m) = &e.mart {
        fields.insert("mart".into(), derived::json(m));
    }
    if e.origin.is_none() {
        fields.insert("sources".into(), e.sources.iter().map(derived::json).collect());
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
