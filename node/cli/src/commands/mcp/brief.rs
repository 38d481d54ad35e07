//! Shortens an answer for the context of an assistant, and lists what was omitted.

use std::collections::BTreeMap;

use lakewright_search::analysis::Keywords;
use lakewright_search::excerpt::Excerpts;
use serde_json::{Value, json};

/// An answer without an explicit limit has fewer characters than this.
const MAX_ANSWER_CHARS: usize = 8_000;
/// The part of them that is reserved for the list of omissions.
const RESERVED_CHARS: usize = 700;
/// The characters that remain of a long text.
pub(super) const TEXT_CHARS: usize = 500;
/// A longer link or question repeats very long arguments.
const ECHO_CHARS: usize = 1_500;
/// The lists that lose their last entries.
const LISTS: [&str; 9] = [
    "rows",
    "values",
    "metrics",
    "contributors",
    "contributing",
    "sources",
    "errors",
    "models",
    "reports",
];
/// The fields of a table's passport that an assistant reports.
const TABLE_FIELDS: [&str; 6] =
    ["table", "fresh_as_of", "last_read_at", "age_seconds", "quality_score", "open_dead_letters"];

fn size(value: &Value) -> usize {
    value.to_string().len()
}

fn excess(answer: &Value) -> usize {
    (size(answer) + RESERVED_CHARS).saturating_sub(MAX_ANSWER_CHARS)
}

fn length(list: &Value) -> usize {
    list.as_array().map_or(0, Vec::len)
}

/// Returns the answer without the details of its passport and, if `is_bounded`, within the limit.
/// `query` is that of a search.
pub(super) fn brief(mut answer: Value, is_bounded: bool, query: Option<&str>) -> Value {
    let tables = answer.pointer_mut("/freshness/tables").and_then(Value::as_array_mut);
    for table in tables.into_iter().flatten().filter_map(Value::as_object_mut) {
        table.retain(|name, value| TABLE_FIELDS.contains(&name.as_str()) && !value.is_null());
    }
    let mut omitted = Vec::from_iter(
        (answer["truncated"] == true).then(|| "entries beyond the limit".to_owned()),
    );
    if is_bounded && excess(&answer) > 0 {
        answer["truncated"] = json!(true);
        omitted.extend(query.and_then(|query| clip_passages(&mut answer, query)));
        let steps: [fn(&mut Value) -> Vec<String>; 7] = [
            drop_echoes,
            summarize_metrics,
            clip_texts,
            cut_blocks,
            cut_lists,
            cut_columns,
            drop_fields,
        ];
        for step in steps {
            if excess(&answer) > 0 {
                omitted.extend(step(&mut answer));
            }
        }
    }
    if !omitted.is_empty() {
        answer["omitted"] =
            json!(format!("{}. Ask a narrower question, or pass a `limit`.", omitted.join("; ")));
    }
    answer
}

fn drop_echoes(answer: &mut Value) -> Vec<String> {
    let long = Vec::from_iter(
        ["console_url", "question"].into_iter().filter(|name| size(&answer[name]) > ECHO_CHARS),
    );
    long.iter().for_each(|name| answer[name] = Value::Null);
    long.iter().map(|name| format!("the {name}")).collect()
}

/// Keeps every name, because a metric that is not listed would seem not to exist.
fn summarize_metrics(answer: &mut Value) -> Vec<String> {
    let mut models = BTreeMap::<String, Vec<String>>::new();
    for metric in answer["metrics"].as_array().into_iter().flatten() {
        let (model, name) =
            metric["metric"].as_str().and_then(|m| m.rsplit_once('.')).unwrap_or_default();
        models.entry(model.to_owned()).or_default().push(name.to_owned());
    }
    let Some(metrics) = answer.get_mut("metrics").and_then(Value::as_array_mut) else {
        return Vec::new();
    };
    if models.len() > 1 {
        metrics.clear();
        answer["models"] = models
            .iter()
            .map(|(model, names)| json!({ "model": model, "metrics": names }))
            .collect();
        return vec!["descriptions and dimensions, which a call with `model` returns".to_owned()];
    }
    let common = metrics.first().map(|first| first["dimensions"].clone());
    for metric in metrics.iter_mut().skip(1).filter_map(Value::as_object_mut) {
        metric.retain(|_, value| Some(&*value) != common.as_ref());
    }
    vec!["dimensions that equal those of the first metric".to_owned()]
}

/// Shortens the passages of a search to the part that matches.
fn clip_passages(answer: &mut Value, query: &str) -> Option<String> {
    let column = answer["columns"].as_array()?.iter().position(|name| name == "passage")?;
    let mut excerpts = Excerpts::new(Keywords::parse(query), TEXT_CHARS);
    let mut is_clipped = false;
    for row in answer["rows"].as_array_mut()? {
        let Some(Value::String(passage)) = row.get_mut(column) else { continue };
        let excerpt = excerpts.of(passage, &[]).map(|excerpt| excerpt.to_string());
        if let Some(excerpt) = excerpt.filter(|excerpt| excerpt != passage) {
            *passage = excerpt;
            is_clipped = true;
        }
    }
    is_clipped.then(|| "the other parts of the passages, which `passages` can add".to_owned())
}

/// Shortens a long text, and returns whether it did.
pub(super) fn clip_text(text: &mut String) -> bool {
    let Some((end, _)) = text.char_indices().nth(TEXT_CHARS) else { return false };
    text.replace_range(end.., "…");
    true
}

fn clip(value: &mut Value) -> usize {
    match value {
        Value::String(text) => usize::from(clip_text(text)),
        Value::Array(items) => items.iter_mut().map(clip).sum(),
        Value::Object(fields) => fields.values_mut().map(clip).sum(),
        _ => 0,
    }
}

fn clip_texts(answer: &mut Value) -> Vec<String> {
    let clipped: usize = LISTS.iter().map(|name| answer.get_mut(name).map_or(0, clip)).sum();
    Vec::from_iter((clipped > 0).then(|| "the ends of the texts that end in …".to_owned()))
}

/// Shortens the longest block of a report until the answer fits. Each keeps its first row.
fn cut_blocks(answer: &mut Value) -> Vec<String> {
    let mut excess = excess(answer);
    let mut cut = Vec::new();
    let Some(blocks) = answer.get_mut("blocks").and_then(Value::as_array_mut) else { return cut };
    while excess > 0 {
        let longer = blocks.iter_mut().filter(|block| length(&block["rows"]) > 1);
        let Some(block) = longer.max_by_key(|block| length(&block["rows"])) else { break };
        let last = block["rows"].as_array_mut().and_then(Vec::pop);
        excess = excess.saturating_sub(last.map_or(0, |last| size(&last) + 1));
        block["truncated"] = json!(true);
        cut = vec!["the last rows of the truncated blocks".to_owned()];
    }
    cut
}

/// Shortens the largest list until the answer fits. Each keeps its first entry.
fn cut_lists(answer: &mut Value) -> Vec<String> {
    let lengths = LISTS.map(|name| length(&answer[name]));
    let mut sizes = LISTS.map(|name| size(&answer[name]));
    let mut excess = excess(answer);
    while excess > 0 {
        let longer = (0..LISTS.len()).filter(|at| length(&answer[LISTS[*at]]) > 1);
        let Some(at) = longer.max_by_key(|at| sizes[*at]) else { break };
        let freed =
            answer[LISTS[at]].as_array_mut().and_then(Vec::pop).map_or(0, |last| size(&last) + 1);
        sizes[at] -= freed;
        excess = excess.saturating_sub(freed);
    }
    let cut = LISTS.into_iter().zip(lengths).filter(|(name, all)| length(&answer[name]) < *all);
    cut.map(|(name, all)| format!("the last {} of {all} {name}", all - length(&answer[name])))
        .collect()
}

/// Narrows the only row that remains.
fn cut_columns(answer: &mut Value) -> Vec<String> {
    let all = length(&answer["columns"]);
    let mut excess = excess(answer);
    while excess > 0 && length(&answer["columns"]) > 1 {
        for list in ["/columns", "/rows/0"] {
            let last = answer.pointer_mut(list).and_then(Value::as_array_mut).and_then(Vec::pop);
            excess = excess.saturating_sub(last.map_or(0, |last| size(&last) + 1));
        }
    }
    let cut = all - length(&answer["columns"]);
    Vec::from_iter((cut > 0).then(|| format!("the last {cut} of {all} columns")))
}

fn drop_fields(answer: &mut Value) -> Vec<String> {
    let mut dropped = Vec::new();
    while excess(answer) > 0 {
        let fields = answer.as_object_mut().into_iter().flatten();
        let Some((name, largest)) = fields.max_by_key(|(_, value)| size(value)) else { break };
        *largest = Value::Null;
        dropped.push(format!("the field {name}"));
    }
    dropped
}
