//! Writes changed data into a YAML file that a person may have written, and replaces only the values
//! that differ.

mod render;
#[cfg(test)]
mod tests;

use std::ops::Range;

pub use render::quoted;
use render::{block, flow, item, members};
pub use serde_yaml_ng::{Mapping, Value};

use super::positions::{Entry, Node};

/// The maximum number of edit passes before the whole document is rewritten.
const MAX_STEPS: usize = 256;

type Replacement = (Range<usize>, String);

/// Applies `change` to a YAML document. Comments and layout are kept, unless the change removes an
/// anchor that is in use or the document has unusual syntax.
///
/// # Errors
/// Fails if the text is not valid YAML.
pub fn edit(text: &str, change: impl FnOnce(&mut Value)) -> Result<String, String> {
    let mut wanted = parse(text)?;
    change(&mut wanted);
    match patch(text.to_owned(), &wanted) {
        Some(patched) => Ok(patched),
        None => serde_yaml_ng::to_string(&wanted).map_err(|e| e.to_string()),
    }
}

/// Writes a new document.
///
/// # Errors
/// Fails if YAML cannot hold the value.
pub fn render(document: &Value) -> Result<String, String> {
    match block(document, 0) {
        Some(text) => Ok(text + "\n"),
        None => serde_yaml_ng::to_string(document).map_err(|e| e.to_string()),
    }
}

/// Removes keys from a mapping.
pub fn remove(parent: &mut Value, keys: &[&str]) {
    if let Some(settings) = parent.as_mapping_mut() {
        settings.retain(|key, _| key.as_str().is_none_or(|key| !keys.contains(&key)));
    }
}

/// Parses YAML.
///
/// # Errors
/// Fails if the text is not valid YAML.
pub fn parse(text: &str) -> Result<Value, String> {
    serde_yaml_ng::from_str(text).map_err(|e| e.to_string())
}

/// Parses the text after each pass, so a misread layout cannot yield a wrong document.
fn patch(mut text: String, wanted: &Value) -> Option<String> {
    for _ in 0..MAX_STEPS {
        let current: Value = serde_yaml_ng::from_str(&text).ok()?;
        if current == *wanted {
            return Some(text);
        }
        let document = Node::parse(&text)?;
        let line_break = if text.contains("\r\n") { "\r\n" } else { "\n" };
        for (range, new) in differences(&text, &document, &current, wanted)?.into_iter().rev() {
            text.get(range.clone())?;
            text.replace_range(range, &new.replace('\n', line_break));
        }
    }
    None
}

fn line_start(text: &str, at: usize) -> usize {
    text[..at].rfind('\n').map_or(0, |newline| newline + 1)
}

fn line_end(text: &str, at: usize) -> usize {
    text[at..].find(['\r', '\n']).map_or(text.len(), |length| at + length)
}

/// Returns replacements that bring a value closer to `new`, in the order of the text.
fn differences(text: &str, node: &Node, old: &Value, new: &Value) -> Option<Vec<Replacement>> {
    let old_text = text.get(node.span.clone())?;
    let before = members(old);
    let after = members(new);
    let is_similar =
        !before.is_empty() && !after.is_empty() && old.is_mapping() == new.is_mapping();
    if !is_similar || old_text.starts_with('*') {
        let written = match new {
            Value::String(new) if old_text.starts_with('\'') => quoted(new),
            // A block sequence may have the indentation of its key, but a flow sequence may not.
            _ if old_text.is_empty() || old_text.starts_with("- ") => format!(" {}", flow(new)?),
            _ => flow(new)?,
        };
        return Some(vec![(node.span.clone(), written)]);
    }
    let entries = &node.entries;
    if entries.len() != before.len() {
        return None;
    }
    let is_flow = old_text.starts_with(['[', '{']);
    let indent = entries[0].start - line_start(text, entries[0].start);
    let separator = if is_flow { ", ".to_owned() } else { format!("\n{}", " ".repeat(indent)) };
    let new_item = |value: &Value| match is_flow {
        true => flow(value),
        false => item(value, indent + 2).map(|written| format!("- {written}")),
    };
    let changed = before.iter().zip(&after).position(|(was, is)| was != is);
    // An item is inserted in its place, so that the others keep their comments.
    let is_inserted = |at: &usize| {
        let was = before[*at].1;
        let mut later = after[at + 1..].iter();
        old.is_sequence()
            && after.len() > before.len()
            && later.any(|(_, is)| *is == was || was.get("name").is_some_and(|n| is["name"] == *n))
    };
    if let Some(at) = changed.filter(is_inserted) {
        let start = entries[at].start;
        return Some(vec![(start..start, new_item(after[at].1)? + &separator)]);
    }
    let is_same_item = |at: &usize| {
        old.is_sequence()
            && before.len() != after.len()
            && before[*at].1.get("name").is_some_and(|name| after[*at].1["name"] == *name)
    };
    let edited = (0..before.len().min(after.len())).take_while(is_same_item);
    let mut all = Vec::new();
    for at in edited.filter(|at| before[*at] != after[*at]) {
        all.extend(differences(text, &entries[at].value, before[at].1, after[at].1)?);
    }
    if !all.is_empty() {
        return Some(all);
    }
    let mut added = Vec::new();
    for (at, (key, value)) in after.iter().enumerate() {
        match key {
            Some(key) if old.get(*key).is_none() => {
                added.push(format!("{}: {}", flow(key)?, flow(value)?));
            }
            None if at >= before.len() => added.push(new_item(value)?),
            _ => {}
        }
    }
    // The columns stay at the end of an entity, where users append to them.
    let columns = before.iter().position(|(key, _)| key.is_some_and(|key| *key == "fields"));
    if let Some(at) = columns.filter(|at| *at > 0 && !is_flow && !added.is_empty()) {
        let start = entries[at].start;
        return Some(vec![(start..start, added.join(&separator) + &separator)]);
    }
    if !added.is_empty() {
        let end = entries.last()?.value.span.end;
        let at = if is_flow { end } else { line_end(text, end) };
        return Some(vec![(at..at, format!("{separator}{}", added.join(&separator)))]);
    }
    for (at, (key, value)) in before.iter().enumerate() {
        match key.map_or_else(|| new.get(at), |key| new.get(key)) {
            Some(wanted) if wanted == *value => {}
            Some(wanted) if key.is_some() || before.len() == after.len() => {
                all.extend(differences(text, &entries[at].value, value, wanted)?);
            }
            _ => {
                all.push((removal(text, entries, at, is_flow)?, String::new()));
                break;
            }
        }
    }
    (!all.is_empty()).then_some(all)
}

/// Returns the text to delete with one of several entries.
fn removal(text: &str, entries: &[Entry], at: usize, is_flow: bool) -> Option<Range<usize>> {
    let Entry { start, value, .. } = entries.get(at)?;
    let end = value.span.end;
    let line = line_start(text, *start);
    if !is_flow && text[line..*start].trim().is_empty() {
        return Some(line..text[end..].find('\n').map_or(text.len(), |length| end + length + 1));
    }
    match entries.get(at + 1) {
        Some(next) => Some(*start..next.start),
        None => Some(entries.get(at.checked_sub(1)?)?.value.span.end..end),
    }
}
