//! Writes YAML in the layout of a pack: an entity as a block, and each column on one line.
//!
//! This layout must state no decision. `origin::comments` reads one from a column whose quoted type
//! follows its name, and from a quoted `key` on one line in an entity without `origin`.

use serde_yaml_ng::Value;

/// The words that are not strings without quotes. YAML 1.1, which many tools read, adds the last four.
const KEYWORDS: [&str; 7] = ["null", "true", "false", "yes", "no", "on", "off"];

/// Returns the keys and values of a collection.
pub(super) fn members(value: &Value) -> Vec<(Option<&Value>, &Value)> {
    match value {
        Value::Mapping(map) => map.iter().map(|(key, value)| (Some(key), value)).collect(),
        Value::Sequence(items) => items.iter().map(|item| (None, item)).collect(),
        _ => Vec::new(),
    }
}

/// Writes a mapping whose first key starts in column `indent`. Returns `None` if it has a tag.
pub(super) fn block(mapping: &Value, indent: usize) -> Option<String> {
    let margin = format!("\n{}", " ".repeat(indent));
    let mut pairs = Vec::new();
    for (key, value) in mapping.as_mapping()? {
        let mut pair = format!("{}:", flow(key)?);
        match value {
            Value::Sequence(items) if items.iter().any(Value::is_mapping) => {
                for value in items {
                    pair.push_str(&format!("{margin}  - {}", item(value, indent + 4)?));
                }
            }
            Value::Mapping(_) if *key == "key" && mapping.get("origin").is_none() => {
                pair.push_str(&format!("{margin}  {}", block(value, indent + 2)?));
            }
            _ => pair.push_str(&format!(" {}", flow(value)?)),
        }
        pairs.push(pair);
    }
    Some(pairs.join(&margin))
}

/// Writes an item of a block sequence, which starts in column `indent`.
pub(super) fn item(value: &Value, indent: usize) -> Option<String> {
    if value.get("fields").is_some() { block(value, indent) } else { flow(value) }
}

/// Writes a value on one line.
pub(super) fn flow(value: &Value) -> Option<String> {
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
                && !KEYWORDS.iter().any(|word| text.eq_ignore_ascii_case(word));
            if is_bare { text.clone() } else { quoted(text) }
        }
        Value::Sequence(_) => format!("[{}]", list()?),
        Value::Mapping(_) => format!("{{{}}}", list()?),
        Value::Tagged(_) => return None,
    })
}

/// Writes a string in quotes.
pub fn quoted(text: &str) -> String {
    // YAML refuses these characters, or reads them as line breaks.
    let needs_escape = |c: char| {
        c.is_control()
            || matches!(c, '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}')
    };
    if !text.contains(needs_escape) {
        return format!("'{}'", text.replace('\'', "''"));
    }
    let escape = |c: char| match needs_escape(c) {
        true => format!("\\u{:04x}", u32::from(c)),
        false => c.to_string(),
    };
    serde_json::Value::from(text).to_string().chars().map(escape).collect()
}
