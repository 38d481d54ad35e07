//! Reads JSON one level at a time, so that nested values keep their text and numbers their digits.

use std::collections::BTreeMap;
use std::fmt;

use datafusion::common::{exec_datafusion_err, exec_err};
use datafusion::error::Result as DfResult;
use serde::de::{Deserializer as _, MapAccess, Visitor};
use serde_json::value::RawValue;

use crate::functions::rows::check_size;

/// Maximum nesting of a document that is processed recursively.
const MAX_DEPTH: usize = 128;

pub(super) type Members<'a> = Vec<(String, &'a str)>;

/// The outermost level of a document.
pub(super) enum Node<'a> {
    Array(Vec<&'a str>),
    Object(Members<'a>),
    Scalar(&'a str),
}

struct ReadMembers;

impl<'a> Visitor<'a> for ReadMembers {
    type Value = Members<'a>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'a>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut members = Vec::new();
        while let Some((key, value)) = map.next_entry::<String, &'a RawValue>()? {
            members.push((key, value.get()));
        }
        Ok(members)
    }
}

impl<'a> Node<'a> {
    pub(super) fn read(text: &'a str) -> DfResult<Self> {
        let node = match text.trim_start().chars().next() {
            Some('[') => serde_json::from_str::<Vec<&RawValue>>(text)
                .map(|items| Self::Array(items.into_iter().map(RawValue::get).collect())),
            Some('{') => {
                let mut reader = serde_json::Deserializer::from_str(text);
                let members = (&mut reader).deserialize_map(ReadMembers);
                members.and_then(|members| reader.end().map(|()| Self::Object(members)))
            }
            _ => serde_json::from_str::<&RawValue>(text).map(|value| Self::Scalar(value.get())),
        };
        node.map_err(|e| exec_datafusion_err!("invalid input syntax for type json: {e}"))
    }

    /// Like [`Self::read`], for a value at this depth of a recursion.
    pub(super) fn nested(text: &'a str, depth: usize) -> DfResult<Self> {
        if depth > MAX_DEPTH {
            return exec_err!("a JSON value is nested more than {MAX_DEPTH} levels deep");
        }
        Self::read(text)
    }

    pub(super) fn type_name(&self) -> &'static str {
        match self {
            Self::Array(_) => "array",
            Self::Object(_) => "object",
            Self::Scalar("null") => "null",
            Self::Scalar("true" | "false") => "boolean",
            Self::Scalar(text) if text.starts_with('"') => "string",
            Self::Scalar(_) => "number",
        }
    }

    /// Returns the text of the node as a `jsonb`.
    pub(super) fn to_jsonb(&self) -> DfResult<String> {
        self.format(Style::Jsonb)
    }

    pub(super) fn format(&self, style: Style) -> DfResult<String> {
        let mut out = String::new();
        self.write(&mut out, style, 0)?;
        Ok(out)
    }

    fn write(&self, out: &mut String, style: Style, depth: usize) -> DfResult<()> {
        let (open, close, entries): (_, _, Vec<(Option<&String>, &str)>) = match self {
            Self::Scalar(text) => {
                out.push_str(&canonical(text));
                return check_size(out.len());
            }
            Self::Array(items) => ('[', ']', items.iter().map(|item| (None, *item)).collect()),
            Self::Object(members) if style == Style::WithoutNulls => {
                let kept = members.iter().filter(|(_, value)| *value != "null");
                ('{', '}', kept.map(|(key, value)| (Some(key), *value)).collect())
            }
            Self::Object(members) => {
                // Shorter keys come first, and the last of equal keys is kept.
                let mut sorted = BTreeMap::new();
                sorted.extend(members.iter().map(|(key, value)| ((key.len(), key), *value)));
                ('{', '}', sorted.into_iter().map(|((_, key), value)| (Some(key), value)).collect())
            }
        };
        let new_line = |out: &mut String, depth: usize| {
            if style == Style::Indented {
                out.push('\n');
                out.push_str(&"    ".repeat(depth));
            }
        };
        out.push(open);
        for (at, (key, value)) in entries.into_iter().enumerate() {
            if at > 0 {
                out.push_str(if style == Style::Jsonb { ", " } else { "," });
            }
            new_line(out, depth + 1);
            if let Some(key) = key {
                out.push_str(&quote(key));
                out.push_str(if style == Style::WithoutNulls { ":" } else { ": " });
            }
            Node::nested(value, depth)?.write(out, style, depth + 1)?;
        }
        new_line(out, depth);
        out.push(close);
        check_size(out.len())
    }
}

/// An output format.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Style {
    Jsonb,
    Indented,
    /// Keeps the order of keys, and omits whitespace and null members.
    WithoutNulls,
}

/// Removes needless escapes from a string and the exponent from a number.
fn canonical(scalar: &str) -> String {
    if scalar.starts_with('"') {
        return serde_json::from_str::<String>(scalar)
            .map_or_else(|_| scalar.into(), |s| quote(&s));
    }
    without_exponent(scalar).unwrap_or_else(|| scalar.to_owned())
}

fn without_exponent(number: &str) -> Option<String> {
    let (mantissa, exponent) = number.split_once(['e', 'E'])?;
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let places = fraction.len() as isize - isize::from(exponent.parse::<i16>().ok()?);
    let digits = format!("{whole}{fraction}{}", "0".repeat(places.min(0).unsigned_abs()));
    let digits = digits.trim_start_matches(['-', '0']);
    let places = places.max(0).unsigned_abs();
    let mut out = "0".repeat((places + 1).saturating_sub(digits.len())) + digits;
    if places > 0 {
        out.insert(out.len() - places, '.');
    }
    Some(if whole.starts_with('-') { format!("-{out}") } else { out })
}

/// Returns whether two scalars have the same value.
pub(super) fn are_equal(a: &str, b: &str) -> bool {
    let value = |scalar: &str| match canonical(scalar) {
        text if text.contains('.') => text.trim_end_matches('0').trim_end_matches('.').to_owned(),
        text => text,
    };
    a == b || value(a) == value(b)
}

pub(super) fn quote(text: &str) -> String {
    serde_json::Value::from(text).to_string()
}

/// Converts a value as `->>` does.
pub(super) fn unquote(value: &str) -> Option<String> {
    serde_json::from_str(value).unwrap_or_else(|_| Some(value.to_owned()))
}

pub(super) fn elements(text: &str) -> DfResult<Vec<&str>> {
    match Node::read(text)? {
        Node::Array(items) => Ok(items),
        other => exec_err!("expected a JSON array, but got type {}", other.type_name()),
    }
}

pub(super) fn members(text: &str) -> DfResult<Members<'_>> {
    match Node::read(text)? {
        Node::Object(members) => Ok(members),
        other => exec_err!("expected a JSON object, but got type {}", other.type_name()),
    }
}
