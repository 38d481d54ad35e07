//! Edits a pack's YAML as data, and changes only the text that differs.

mod spans;
#[cfg(test)]
mod tests;

use std::ops::Range;

pub use serde_yaml_ng::{Mapping, Value};
use spans::{column, content_start, entries, line_end, line_start, Entry};

/// Replacements after which the document is written anew instead.
const MAX_STEPS: usize = 256;

type Replacement = (Range<usize>, String);

/// Applies `change` to a YAML document. Comments and layout are kept, unless the change removes an
/// anchor that is in use or the document has unusual syntax.
///
/// # Errors
/// Fails if the text is not valid YAML.
pub fn edit(text: &str, change: impl FnOnce(&mut Value)) -> Result<String, String> {
    let mut wanted: Value = serde_yaml_ng::from_str(text).map_err(|e| e.to_string())?;
    change(&mut wanted);
    match patch(text.to_owned(), &wanted) {
        Some(patched) => Ok(patched),
        None => serde_yaml_ng::to_string(&wanted).map_err(|e| e.to_string()),
    }
}

/// Parses the text after each replacement, so a misread layout cannot yield a wrong document.
fn patch(mut text: String, wanted: &Value) -> Option<String> {
    for _ in 0..MAX_STEPS {
        let current: Value = serde_yaml_ng::from_str(&text).ok()?;
        if current == *wanted {
            return Some(text);
        }
        let whole = content_start(&text, 0)..text.len();
        let (range, new) = first_difference(&text, whole, &current, wanted)?;
        text = format!("{}{new}{}", text.get(..range.start)?, text.get(range.end..)?);
    }
    None
}

/// Returns the keys and values of a collection.
fn members(value: &Value) -> Vec<(Option<&Value>, &Value)> {
    match value {
        Value::Mapping(map) => map.iter().map(|(key, value)| (Some(key), value)).collect(),
        Value::Sequence(items) => items.iter().map(|item| (None, item)).collect(),
        _ => Vec::new(),
    }
}

fn first_difference(
    text: &str,
    span: Range<usize>,
    old: &Value,
    new: &Value,
) -> Option<Replacement> {
    let (own, before, after) = (text.get(span.clone())?, members(old), members(new));
    let is_similar =
        !before.is_empty() && !after.is_empty() && old.is_mapping() == new.is_mapping();
    if !is_similar || own.starts_with('*') {
        let written = match new {
            Value::String(new) if own.starts_with('\'') => quoted(new),
            // A block sequence may have the indentation of its key, but a flow sequence may not.
            _ if own.starts_with("- ") => format!(" {}", flow(new)?),
            _ => flow(new)?,
        };
        return Some((span, written));
    }
    let (found, is_flow) = (entries(text, span, old.is_mapping())?, own.starts_with(['[', '{']));
    if found.len() != before.len() {
        return None;
    }
    let mut added = Vec::new();
    for (at, (key, value)) in after.iter().enumerate() {
        match key {
            Some(key) if old.get(*key).is_none() => {
                added.push(format!("{}: {}", flow(key)?, flow(value)?));
            }
            None if at >= before.len() => {
                added.push(format!("{}{}", if is_flow { "" } else { "- " }, flow(value)?));
            }
            _ => {}
        }
    }
    if !added.is_empty() {
        let last = found.last()?;
        let (at, separator) = match is_flow {
            true => (last.value.end, ", ".to_owned()),
            false => {
                let indent = " ".repeat(column(text, last.start));
                (line_end(text, last.value.end), format!("\n{indent}"))
            }
        };
        return Some((at..at, format!("{separator}{}", added.join(&separator))));
    }
    for (at, (key, value)) in before.iter().enumerate() {
        match key.map_or_else(|| new.get(at), |key| new.get(key)) {
            Some(wanted) if wanted == *value => {}
            Some(wanted) if key.is_some() || before.len() == after.len() => {
                return first_difference(text, found[at].value.clone(), value, wanted);
            }
            _ => return Some((removal(text, &found, at, is_flow)?, String::new())),
        }
    }
    None
}

/// Returns the text to delete with one of several entries.
fn removal(text: &str, found: &[Entry], at: usize, is_flow: bool) -> Option<Range<usize>> {
    let Entry { start, value } = found.get(at)?;
    let line = line_start(text, *start);
    if !is_flow && text[line..*start].trim().is_empty() {
        let end = text[value.end..].find('\n').map_or(text.len(), |n| value.end + n + 1);
        return Some(line..end);
    }
    match found.get(at + 1) {
        Some(next) => Some(*start..next.start),
        None => Some(found.get(at.checked_sub(1)?)?.value.end..value.end),
    }
}

fn quoted(text: &str) -> String {
    match text.contains(char::is_control) {
        true => serde_json::Value::from(text).to_string(),
        false => format!("'{}'", text.replace('\'', "''")),
    }
}

/// Writes a value on one line.
fn flow(value: &Value) -> Option<String> {
    let list = || {
        let written = members(value).into_iter().map(|(key, value)| match key {
            Some(key) => Some(format!("{}: {}", flow(key)?, flow(value)?)),
            None => flow(value),
        });
        written.collect::<Option<Vec<_>>>().map(|all| all.join(", "))
    };
    Some(match value {
        Value::Null => "null".to_owned(),
        Value::Bool(flag) => flag.to_string(),
        Value::Number(number) => number.to_string(),
        Value::String(text) => {
            let is_bare = text.starts_with(char::is_alphabetic)
                && text.chars().all(|c| c.is_alphanumeric() || "_.-".contains(c))
                && !["null", "true", "false"].iter().any(|word| text.eq_ignore_ascii_case(word));
            if is_bare {
                text.clone()
            } else {
                quoted(text)
            }
        }
        Value::Sequence(_) => format!("[{}]", list()?),
        Value::Mapping(_) => format!("{{{}}}", list()?),
        Value::Tagged(_) => return None,
    })
}
