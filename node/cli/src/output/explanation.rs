//! The facts of an explanation, as labelled lines for a person.
//!
//! An explanation describes a cell or a row. A Silver row has an origin, which is its source
//! record, and a verdict, which is the result of its rules. A Gold row has a mart instead. IDs and
//! hashes appear only in the JSON output.

use lakewright_api::admin::{ExplainResponse, Mart, RecordOrigin};
use prost_types::Timestamp;
use serde_json::Value;

use super::explain_views::shown;
use super::show;

type Facts = Vec<(&'static str, String)>;

/// The keys of a field that change its value, with the words that introduce them.
const DERIVATION: [(&str, &str); 7] = [
    ("from", "read from"),
    ("first_of", "the first of"),
    ("lookup", "looked up in"),
    ("format", "in the format"),
    ("zone", "in the zone"),
    ("currency", "converted from the currency in"),
    ("map", "mapped by"),
];

pub(crate) fn facts(explanation: &ExplainResponse) -> String {
    let mut facts = Facts::new();
    if !explanation.column.is_empty() {
        let value = match shown(&explanation.value_json) {
            Value::Null => "null".to_owned(),
            value => show(&value),
        };
        facts.push(("Column", format!("{}.{}", explanation.table, explanation.column)));
        facts.push(("Value", value));
        facts.push(("Definition", definition(&explanation.made_by)));
    }
    if let Some(origin) = &explanation.origin {
        facts.extend(origin_facts(origin));
        facts.push(("Checks", checks(explanation)));
    }
    facts.extend(explanation.mart.iter().flat_map(mart_facts));
    facts.retain(|(_, text)| !text.is_empty());
    let width = facts.iter().map(|(label, _)| label.len()).max().unwrap_or(0);
    let indent = format!("\n{:width$}  ", "");
    let lines = facts
        .iter()
        .map(|(label, text)| format!("{label:width$}  {}", text.trim_end().replace('\n', &indent)));
    Vec::from_iter(lines).join("\n")
}

/// A Silver column is defined by a field of its pack, and any other by text.
fn definition(made_by: &str) -> String {
    let Ok(Value::Object(field)) = serde_json::from_str(made_by) else {
        return made_by.to_owned();
    };
    let steps = DERIVATION
        .iter()
        .filter_map(|(key, words)| Some(format!("{words} {}", show(field.get(*key)?))));
    Vec::from_iter(field.get("type").map(show).into_iter().chain(steps)).join(", ")
}

/// Returns where a record was read, with an uploaded file under the name that it was given.
pub(crate) fn place(origin: &RecordOrigin) -> &str {
    if origin.uploaded_file.is_empty() { &origin.location } else { &origin.uploaded_file }
}

fn origin_facts(origin: &RecordOrigin) -> Facts {
    let connector = match origin.uploaded_file.is_empty() && !origin.connector.is_empty() {
        true => format!("{}, stream {}", origin.connector, origin.stream),
        false => String::new(),
    };
    vec![
        ("Source", place(origin).to_owned()),
        ("Connector", connector),
        ("Request", origin.request_id.clone()),
        ("Ingested", instant(origin.ingested_at)),
        ("Record", String::from_utf8_lossy(&origin.payload).into_owned()),
        ("Expired", origin.expired.clone()),
    ]
}

fn checks(explanation: &ExplainResponse) -> String {
    let Some(verdict) = &explanation.verdict else { return String::new() };
    let lists = [
        ("failed", &verdict.failed_rules),
        ("warnings", &verdict.warnings),
        ("flags", &verdict.flags),
    ];
    let problems = lists
        .into_iter()
        .filter(|(_, names)| !names.is_empty())
        .map(|(label, names)| format!("{label}: {}", names.join(", ")));
    let outcome = if verdict.is_valid { "valid" } else { "invalid" };
    Vec::from_iter([outcome.to_owned()].into_iter().chain(problems)).join("; ")
}

fn mart_facts(mart: &Mart) -> Facts {
    let state = if mart.stale { ", out of date" } else { "" };
    vec![
        ("Mart", mart.name.clone()),
        ("Built", format!("{}{state}", instant(mart.built_at))),
        ("Error", mart.error.clone()),
    ]
}

fn instant(at: Option<Timestamp>) -> String {
    let at = at.and_then(|at| chrono::DateTime::from_timestamp(at.seconds, 0));
    at.map(|at| at.format("%Y-%m-%d %H:%M:%SZ").to_string()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cell_is_explained_without_json_or_hashes() {
        let origin = RecordOrigin {
            location: "d0c95637aa5aa995-updates.csv@35".to_owned(),
            uploaded_file: "updates.csv".to_owned(),
            connector: "deals".to_owned(),
            pack: "688a2f4713ab74c0".to_owned(),
            payload: b"D-1,\"two\nlines\"".to_vec(),
            ..RecordOrigin::default()
        };
        let explanation = ExplainResponse {
            table: "silver.deals".to_owned(),
            column: "amount".to_owned(),
            value_json: "null".to_owned(),
            made_by: r#"{"from":"$.amount","name":"amount","type":"decimal(18,2)"}"#.to_owned(),
            origin: Some(origin),
            ..ExplainResponse::default()
        };
        let expected = [
            "Column      silver.deals.amount",
            "Value       null",
            "Definition  decimal(18,2), read from $.amount",
            "Source      updates.csv",
            "Record      D-1,\"two",
            "            lines\"",
        ];
        assert_eq!(facts(&explanation), expected.join("\n"));
    }
}
