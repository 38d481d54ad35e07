//! Paths into a JSON record: `$.A.B`, `$.A[0].B`, `$.A[*].B`, `$.A[Field=value].B` and `$.A[first
//! Field].B` (the earliest by timestamp). `$.A | $.B` selects the first non-null value. Names that
//! contain `.` or `[` are quoted: `$["E-Mail Adr."]`.

use std::fmt;

/// The prefix of the earliest-entry selector.
const FIRST: &str = "first ";

/// One step of a path.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Segment {
    /// A field of an object.
    Field(String),
    /// The n-th entry of a list.
    Index(usize),
    /// Every entry of a list.
    Each,
    /// The first entry of a list whose field has this value.
    Where(String, String),
    /// The list entry with the earliest timestamp in this field. Nulls sort last.
    First(String),
}

/// A path from the record's root, and the fallbacks to try if it has no value.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Path(pub Vec<Segment>, pub Vec<Path>);

impl Path {
    /// Parses a path.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut alternatives =
            split(text).into_iter().map(Self::one).collect::<Result<Vec<_>, _>>()?;
        let mut first = alternatives.remove(0);
        first.1 = alternatives;
        Ok(first)
    }

    /// Fails unless the path selects one value or one list. `text` is how it was written.
    pub(super) fn check_lists(&self, text: &str) -> Result<(), String> {
        let why = match () {
            () if self.levels().len() > 1 => "only one `[*]` is allowed",
            () if !self.1.is_empty() && self.alternatives().any(Self::is_list) => {
                "`[*]` cannot be combined with `|`"
            }
            () => return Ok(()),
        };
        Err(format!("invalid path {text:?}: {why}"))
    }

    /// Returns the path followed by its fallbacks.
    pub fn alternatives(&self) -> impl Iterator<Item = &Path> {
        std::iter::once(self).chain(&self.1)
    }

    /// Lets a top-level field such as `due_date` fall back to `due date`, `due-date` and `duedate`.
    pub(super) fn with_spellings(self) -> Self {
        let mut ways = Vec::new();
        for way in self.alternatives() {
            ways.push(Self(way.0.clone(), Vec::new()));
            // A name that starts with `_` is not a user's.
            if let [Segment::Field(name)] = way.0.as_slice()
                && name.find('_').is_some_and(|at| at > 0)
            {
                let spellings = [" ", "-", ""].map(|gap| Segment::Field(name.replace('_', gap)));
                ways.extend(spellings.map(|field| Self(vec![field], Vec::new())));
            }
        }
        Self(self.0, ways.split_off(1))
    }

    /// Returns whether `text` is this path or one of its fallbacks.
    pub fn has_alternative(&self, text: &str) -> bool {
        self.alternatives().any(|way| way.primary_text() == text)
    }

    /// Returns whether a fallback is this top-level field.
    pub fn falls_back_to(&self, field: &str) -> bool {
        self.1.iter().any(|way| matches!(way.0.as_slice(), [Segment::Field(name)] if name == field))
    }

    fn one(text: &str) -> Result<Self, String> {
        let bad = |why: &str| format!("invalid path {text:?}: {why}");
        let rest = text.strip_prefix('$').ok_or_else(|| bad("expected `$` at the start"))?;
        let mut segments = Vec::new();
        let mut rest = rest;
        while !rest.is_empty() {
            if let Some(after) = rest.strip_prefix('.') {
                let end = after.find(['.', '[']).unwrap_or(after.len());
                let name = &after[..end];
                if name.is_empty() {
                    return Err(bad("empty field name"));
                }
                segments.push(Segment::Field(name.to_owned()));
                rest = &after[end..];
            } else if rest.starts_with("[\"") {
                let mut quoted =
                    serde_json::Deserializer::from_str(&rest[1..]).into_iter::<String>();
                let name = quoted
                    .next()
                    .and_then(Result::ok)
                    .ok_or_else(|| bad("unterminated quoted name"))?;
                rest = rest[1 + quoted.byte_offset()..]
                    .strip_prefix(']')
                    .ok_or_else(|| bad("expected `]` after a quoted name"))?;
                segments.push(Segment::Field(name));
            } else if let Some(after) = rest.strip_prefix('[') {
                let end = after.find(']').ok_or_else(|| bad("unclosed `[`"))?;
                let inside = &after[..end];
                segments.push(match inside.split_once('=') {
                    _ if inside == "*" => Segment::Each,
                    None if inside.starts_with(FIRST) && inside.len() > FIRST.len() => {
                        Segment::First(inside[FIRST.len()..].to_owned())
                    }
                    Some((field, value)) if !field.is_empty() => {
                        Segment::Where(field.to_owned(), value.to_owned())
                    }
                    _ => Segment::Index(inside.parse().map_err(|_| {
                        bad("expected a number, `*`, `Field=value` or `first Field` inside `[]`")
                    })?),
                });
                rest = &after[end + 1..];
            } else {
                return Err(bad("expected `.` or `[`"));
            }
        }
        if segments.is_empty() || !matches!(segments[0], Segment::Field(_)) {
            return Err(bad("expected a field name after `$`"));
        }
        Ok(Self(segments, Vec::new()))
    }

    /// Returns the field names, skipping list selectors.
    pub fn field_names(&self) -> impl Iterator<Item = &str> {
        self.0.iter().filter_map(|s| match s {
            Segment::Field(name) => Some(name.as_str()),
            _ => None,
        })
    }

    /// Returns whether the path selects a list.
    pub fn is_list(&self) -> bool {
        self.0.iter().any(|s| matches!(s, Segment::Each))
    }
}

/// Splits a path at each ` | ` outside a quoted name.
fn split(text: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    let mut start = 0;
    let mut is_quoted = false;
    let mut is_escaped = false;
    for (at, c) in text.char_indices() {
        match c {
            _ if is_escaped => is_escaped = false,
            '\\' => is_escaped = is_quoted,
            '"' => is_quoted = !is_quoted && text[..at].ends_with('['),
            ' ' if !is_quoted && at >= start && text[at..].starts_with(" | ") => {
                parts.push(&text[start..at]);
                start = at + 3;
            }
            _ => {}
        }
    }
    parts.push(&text[start..]);
    parts
}

/// Formats a field name as a path segment.
pub fn step(name: &str) -> String {
    if name.contains(['.', '[']) || name.contains(" | ") {
        format!("[{}]", serde_json::Value::from(name))
    } else {
        format!(".{name}")
    }
}

impl Path {
    /// Formats the path without its fallbacks.
    pub fn primary_text(&self) -> String {
        let mut out = "$".to_owned();
        for segment in &self.0 {
            out.push_str(&match segment {
                Segment::Field(name) => step(name),
                Segment::Index(i) => format!("[{i}]"),
                Segment::Each => "[*]".to_owned(),
                Segment::Where(field, value) => format!("[{field}={value}]"),
                Segment::First(field) => format!("[{FIRST}{field}]"),
            });
        }
        out
    }
}

impl fmt::Display for Path {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.alternatives().map(Path::primary_text).collect::<Vec<_>>().join(" | "))
    }
}
