//! Replaces `${var.NAME}` with a variable's text, and `${json.NAME}` with its value as JSON.
//!
//! A second `$` in front makes either one literal text. A value never changes the structure of the
//! YAML around it, nor ends a quoted text in SQL.

use std::collections::BTreeMap;

use lakewright_proto::{Error, invalid};
use serde_yaml_ng::Value;

const TEXT: &str = "${var.";
const JSON: &str = "${json.";
/// What stands for a variable's braces while YAML is parsed, where they could open a mapping.
const BRACES: [(&str, &str); 2] = [("{", "\u{e000}<"), ("}", ">\u{e000}")];

/// The values of the variables.
#[derive(Default)]
pub(super) struct Variables(pub BTreeMap<String, String>);

/// Returns a text from which substitution restores this one.
pub(super) fn escape(text: &str) -> String {
    text.replace(TEXT, &format!("${TEXT}")).replace(JSON, &format!("${JSON}"))
}

/// Replaces the braces of each variable.
fn without_braces(text: &str) -> String {
    let mut out = String::new();
    let mut rest = text;
    while let Some(at) = [TEXT, JSON].iter().filter_map(|start| rest.find(start)).min() {
        let inside = &rest[at + 2..];
        let end = inside.find(|c: char| !c.is_alphanumeric() && c != '_' && c != '.');
        let Some(end) = end.filter(|end| inside[*end..].starts_with('}')) else {
            out.push_str(&rest[..at + 2]);
            rest = inside;
            continue;
        };
        out.extend([&rest[..=at], BRACES[0].1, &inside[..end], BRACES[1].1]);
        rest = &inside[end + 1..];
    }
    out + rest
}

/// Returns a value as it must be written after some SQL.
fn quoted_after(sql: &str, value: &str) -> String {
    let mut rest = sql;
    while let Some(at) = rest.find(['\'', '"', '-', '/']) {
        let (before, from) = rest.split_at(at);
        let marks = [("'", "'"), ("\"", "\""), ("--", "\n"), ("/*", "*/")];
        let Some((open, close)) = marks.into_iter().find(|(open, _)| from.starts_with(open)) else {
            rest = &from[1..];
            continue;
        };
        let prefix = before.strip_suffix(['e', 'E']).filter(|_| open == "'");
        let has_escapes = prefix.is_some_and(|p| !p.ends_with(|c: char| c.is_alphanumeric()));
        let inside = &from[open.len()..];
        let is_end = |at: &usize| {
            let escapes = inside[..*at].bytes().rev().take_while(|byte| *byte == b'\\').count();
            !has_escapes || escapes.is_multiple_of(2)
        };
        match inside.match_indices(close).map(|(at, _)| at).find(is_end) {
            Some(end) => rest = &inside[end + close.len()..],
            None if has_escapes => return value.replace('\\', "\\\\").replace('\'', "\\'"),
            None if open == close => return value.replace(close, &close.repeat(2)),
            None => return value.replace(close, " "),
        }
    }
    value.to_owned()
}

impl Variables {
    fn get(&self, name: &str) -> Result<&str, Error> {
        let missing = || invalid(format!("variable {name} has no value; use --var {name}=VALUE"));
        self.0.get(name).map(String::as_str).ok_or_else(missing)
    }

    /// Substitutes in a text. The values are not examined again.
    pub(super) fn in_text(&self, text: &str) -> Result<String, Error> {
        self.substitute(text, |_, value| value.to_owned())
    }

    /// Substitutes in SQL. Within quotes, a value stays text, and elsewhere it is SQL.
    pub(super) fn in_sql(&self, sql: &str) -> Result<String, Error> {
        self.substitute(sql, quoted_after)
    }

    /// `written` receives the text so far and a value.
    fn substitute(&self, text: &str, written: fn(&str, &str) -> String) -> Result<String, Error> {
        let mut out = String::new();
        let mut rest = text;
        while let Some(at) = rest.find("${") {
            let (before, from) = rest.split_at(at);
            out.push_str(before);
            let Some(start) = [TEXT, JSON].into_iter().find(|start| from.starts_with(start)) else {
                out.push_str("${");
                rest = &from[2..];
                continue;
            };
            rest = &from[start.len()..];
            if before.ends_with('$') {
                out.push_str(&start[1..]);
                continue;
            }
            let is_name = |name: &str| name.chars().all(|c| c.is_alphanumeric() || c == '_');
            let Some((name, after)) = rest.split_once('}').filter(|(name, _)| is_name(name)) else {
                return Err(invalid(format!(
                    "expected a name and }} after {start}; for the text itself, write ${start}"
                )));
            };
            let value = written(&out, self.get(name)?);
            out.push_str(&value);
            rest = after;
        }
        Ok(out + rest)
    }

    /// Parses YAML, and substitutes in its keys and strings. Those under `sql_keys` are SQL.
    pub(super) fn parse(&self, text: &str, sql_keys: &[&str]) -> Result<Value, Error> {
        let parsed = serde_yaml_ng::from_str(&without_braces(text));
        self.in_value(parsed.map_err(|e| invalid(e.to_string()))?, sql_keys, false)
    }

    /// Returns a text that parses like [`Self::parse`]. It keeps its comments and lines if it can.
    pub(super) fn in_yaml(&self, text: &str, sql_keys: &[&str]) -> Result<String, Error> {
        if let Ok(without_variables) = Self::default().in_text(text) {
            return Ok(without_variables);
        }
        let wanted = self.parse(text, sql_keys)?;
        let pasted = self.in_text(text)?;
        match serde_yaml_ng::from_str::<Value>(&pasted).is_ok_and(|value| value == wanted) {
            true => Ok(pasted),
            false => serde_yaml_ng::to_string(&wanted).map_err(|e| invalid(e.to_string())),
        }
    }

    fn in_value(&self, value: Value, sql_keys: &[&str], is_sql: bool) -> Result<Value, Error> {
        Ok(match value {
            Value::String(text) => {
                let text =
                    BRACES.iter().fold(text, |text, (brace, mark)| text.replace(mark, brace));
                let name = text.strip_prefix(JSON).and_then(|rest| rest.strip_suffix('}'));
                match name.filter(|name| !name.contains('}')) {
                    Some(name) => serde_json::from_str(self.get(name)?)
                        .map_err(|e| invalid(format!("variable {name} is not JSON: {e}")))?,
                    None if is_sql => Value::String(self.in_sql(&text)?),
                    None => Value::String(self.in_text(&text)?),
                }
            }
            Value::Sequence(all) => {
                let all = all.into_iter().map(|item| self.in_value(item, sql_keys, is_sql));
                Value::Sequence(all.collect::<Result<_, _>>()?)
            }
            Value::Mapping(all) => {
                let mut new = serde_yaml_ng::Mapping::new();
                for (key, item) in all {
                    let key = self.in_value(key, &[], false)?;
                    let name = key.as_str().unwrap_or_default().to_owned();
                    let is_sql = is_sql || sql_keys.contains(&name.as_str());
                    if new.insert(key, self.in_value(item, sql_keys, is_sql)?).is_some() {
                        return Err(invalid(format!("the key {name:?} appears twice")));
                    }
                }
                Value::Mapping(new)
            }
            other => other,
        })
    }
}

#[cfg(test)]
mod tests {
    //! Tests of substitution.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn variables() -> Variables {
        let all = [("a", "x: ${var.a} # y"), ("n", "7"), ("q", "O'B \"\\n\n")];
        Variables(all.map(|(name, value)| (name.to_owned(), value.to_owned())).into())
    }

    #[test]
    fn every_text_survives_escaping() {
        let parts = ["", "$", "{", "}", "${", "${var.", "${json.", "a}", "é"];
        for number in 0..parts.len().pow(4) {
            let part = |place| parts[number / parts.len().pow(place) % parts.len()];
            let text = String::from_iter((0..4).map(part));
            assert_eq!(variables().in_text(&escape(&text)).unwrap(), text);
        }
    }

    #[test]
    fn a_value_changes_no_structure() {
        let yaml = |text| serde_yaml_ng::from_str::<Value>(text).unwrap();
        let template = "a: ${var.a}\nb: [${var.n}]\nc: ${json.n}\nd: ${other}\ne: \"${var.q}\"";
        let wanted = r#"{a: 'x: ${var.a} # y', b: ['7'], c: 7, d: '${other}', e: "O'B \"\\n\n"}"#;
        assert_eq!(variables().parse(template, &[]).unwrap(), yaml(wanted));
        let text = variables().in_yaml(template, &[]).unwrap();
        assert_eq!(serde_yaml_ng::from_str::<Value>(&text).unwrap(), yaml(wanted));
        assert_eq!(variables().in_yaml("a: v${var.n} # why", &[]).unwrap(), "a: v7 # why");
        assert!(variables().in_text("${var.b}").is_err());
    }

    #[test]
    fn a_value_ends_no_quoted_text_in_sql() {
        for (template, wanted) in [
            ("'it''s ${var.q}' = ${var.n}", "'it''s O''B \"\\n\n' = 7"),
            ("-- it's\n\"${var.q}\"", "-- it's\n\"O'B \"\"\\n\n\""),
            ("E'\\'${var.q}'", "E'\\'O\\'B \"\\\\n\n'"),
            ("1 -- ${var.q}", "1 -- O'B \"\\n "),
        ] {
            assert_eq!(variables().in_sql(template).unwrap(), wanted);
        }
    }
}
