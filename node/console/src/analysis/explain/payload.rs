//! Finds the bytes of a source record that a field's path selects.

use std::collections::BTreeMap;
use std::ops::Range;

use serde_json::value::RawValue;

use crate::analysis::result::printable;

pub(crate) struct Piece {
    pub text: String,
    pub is_marked: bool,
}

enum Step {
    Field(String),
    /// The text between brackets.
    Elements(String),
}

/// Splits a record at the values that the paths select. Other formats than JSON and CSV, and
/// records that cannot be parsed, are not marked.
pub(crate) fn pieces(payload: &[u8], format: &str, paths: &[String]) -> Vec<Piece> {
    let csv = Csv::parse(format);
    let select = |steps: &Vec<Step>| match &csv {
        Some(csv) => Vec::from_iter(csv.select(payload, steps)),
        None => json(payload, steps),
    };
    let mut marks: Vec<Range<usize>> = Vec::new();
    for path in paths {
        let selections: Vec<_> =
            alternatives(path).unwrap_or_default().iter().map(select).collect();
        let has_value = |at: &Range<usize>| !at.is_empty() && &payload[at.clone()] != b"null";
        let chosen =
            selections.iter().find(|ranges| ranges.iter().any(has_value)).or(selections.first());
        marks.extend(chosen.into_iter().flatten().cloned());
    }
    marks.sort_by_key(|mark| mark.start);
    let mut pieces = Vec::new();
    let mut end = 0;
    for mark in marks {
        if mark.start >= end {
            pieces.push(Piece { text: printable(&payload[end..mark.start]), is_marked: false });
            end = mark.end;
            pieces.push(Piece { text: printable(&payload[mark]), is_marked: true });
        }
    }
    pieces.push(Piece { text: printable(&payload[end..]), is_marked: false });
    pieces
}

/// Splits a record that cannot be parsed at its invalid bytes, or else at the first syntax error of
/// its JSON.
pub(crate) fn faults(payload: &[u8], format: &str) -> Vec<Piece> {
    let piece = |bytes: &[u8], is_marked: bool| Piece { text: printable(bytes), is_marked };
    let mut pieces = Vec::new();
    match syntax_error(payload).filter(|_| !format.is_empty() && Csv::parse(format).is_none()) {
        Some(at) => pieces.extend([
            piece(&payload[..at.start], false),
            piece(&payload[at.clone()], true),
            piece(&payload[at.end..], false),
        ]),
        None => {
            for chunk in payload.utf8_chunks() {
                pieces
                    .extend([piece(chunk.valid().as_bytes(), false), piece(chunk.invalid(), true)]);
            }
        }
    }
    pieces.retain(|piece| !piece.text.is_empty());
    pieces
}

/// Returns the bytes of the character at which a text stops being JSON.
fn syntax_error(payload: &[u8]) -> Option<Range<usize>> {
    let text = std::str::from_utf8(payload).ok()?;
    let error = serde_json::from_str::<&RawValue>(text).err().filter(|e| e.is_syntax())?;
    let lines = text.split_inclusive('\n').take(error.line().checked_sub(1)?);
    let at = (lines.map(str::len).sum::<usize>() + error.column()).checked_sub(1)?;
    Some(text.floor_char_boundary(at)..text.ceil_char_boundary((at + 1).min(text.len())))
}

/// Returns the column names of a CSV format, or an empty string.
pub(super) fn header(format: &str) -> String {
    Csv::parse(format).map(|csv| csv.names.join(", ")).unwrap_or_default()
}

/// Parses paths that are separated by `|`.
fn alternatives(path: &str) -> Option<Vec<Vec<Step>>> {
    let mut all = Vec::new();
    let mut steps = Vec::new();
    let mut rest = path.trim().strip_prefix('$')?;
    while !rest.is_empty() {
        if let Some(next) = rest.trim_start().strip_prefix('|') {
            all.push(std::mem::take(&mut steps));
            rest = next.trim_start().strip_prefix('$')?;
        } else if let Some(name) = rest.strip_prefix('.') {
            let end = name.find(['.', '[', '|']).unwrap_or(name.len());
            steps.push(Step::Field(name[..end].trim_end().to_owned()));
            rest = &name[end..];
        } else if rest.starts_with("[\"") {
            let mut strings = serde_json::Deserializer::from_str(&rest[1..]).into_iter::<String>();
            steps.push(Step::Field(strings.next()?.ok()?));
            rest = rest[1 + strings.byte_offset()..].strip_prefix(']')?;
        } else {
            let (inner, next) = rest.strip_prefix('[')?.split_once(']')?;
            steps.push(Step::Elements(inner.to_owned()));
            rest = next;
        }
    }
    all.push(steps);
    Some(all)
}

fn field<'a>(object: &'a RawValue, name: &str) -> Option<&'a RawValue> {
    serde_json::from_str::<BTreeMap<String, &RawValue>>(object.get()).ok()?.remove(name)
}

fn json(payload: &[u8], steps: &[Step]) -> Vec<Range<usize>> {
    let mut values = Vec::from_iter(serde_json::from_slice::<&RawValue>(payload).ok());
    for step in steps {
        values = match step {
            Step::Field(name) => {
                values.into_iter().filter_map(|value| field(value, name)).collect()
            }
            // Every element takes part in the choice of the earliest, so the array is marked.
            Step::Elements(which) if which.starts_with("first ") => break,
            Step::Elements(which) => {
                values.into_iter().flat_map(|value| elements(value, which)).collect()
            }
        };
    }
    // Raw values borrow from the payload, so their addresses give their offsets.
    let range = |value: &RawValue| {
        let start = value.get().as_ptr() as usize - payload.as_ptr() as usize;
        start..start + value.get().len()
    };
    values.into_iter().map(range).collect()
}

fn elements<'a>(array: &'a RawValue, which: &str) -> Vec<&'a RawValue> {
    let all: Vec<&RawValue> = serde_json::from_str(array.get()).unwrap_or_default();
    if which == "*" {
        return all;
    }
    let at = match which.split_once('=') {
        Some((name, wanted)) => all.iter().position(|element| {
            field(element, name).is_some_and(|value| super::plain(value.get()) == wanted)
        }),
        None => which.parse::<usize>().ok(),
    };
    Vec::from_iter(at.and_then(|at| all.get(at).copied()))
}

struct Csv {
    delimiter: u8,
    has_quotes: bool,
    has_escapes: bool,
    names: Vec<String>,
}

impl Csv {
    /// Parses `csv:HEADER`. A delimiter and a quote style can precede the colon.
    fn parse(format: &str) -> Option<Self> {
        let (dialect, _) = format.strip_prefix("csv")?.split_once(":[")?;
        Some(Self {
            delimiter: dialect.bytes().next().unwrap_or(b','),
            has_quotes: dialect.get(1..) != Some("t"),
            has_escapes: dialect.get(1..) == Some("e"),
            names: serde_json::from_str(&format["csv:".len() + dialect.len()..]).ok()?,
        })
    }

    fn select(&self, line: &[u8], steps: &[Step]) -> Option<Range<usize>> {
        let Step::Field(name) = steps.first()? else { return None };
        let mut cells = Vec::new();
        let mut start = 0;
        let mut is_quoted = false;
        let mut bytes = line.iter().copied().enumerate();
        while let Some((at, byte)) = bytes.next() {
            if byte == b'\\' && is_quoted && self.has_escapes {
                bytes.next();
            } else if byte == b'"' && self.has_quotes && line[start] == b'"' {
                is_quoted = !is_quoted;
            } else if byte == self.delimiter && !is_quoted {
                cells.push(start..at);
                start = at + 1;
            }
        }
        cells.push(start..line.trim_ascii_end().len().max(start));
        let at = self.names.iter().position(|listed| listed == name)?;
        cells.get(at).filter(|_| cells.len() <= self.names.len()).cloned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn marked(payload: &[u8], format: &str, path: &str) -> String {
        let show = |p: Piece| if p.is_marked { format!("<{}>", p.text) } else { p.text };
        pieces(payload, format, &[path.to_owned()]).into_iter().map(show).collect()
    }

    #[test]
    fn only_the_selected_bytes_are_marked() {
        for (format, path, expected) in [
            ("json", "$.b.a", r#" {"a": 1.50, "b": {"a": <1.50>}}"#),
            ("json", "$.a | $.b", r#"{"a":null,"b":<"é">}"#),
            ("json", r#"$["a.b"][1]"#, r#"{"a.b":[1,<1>]}"#),
            ("json", "$.a[*].n", r#"{"a":[{"n":<1>},{"n":<2>}]}"#),
            ("json", "$.a[t=y].n", r#"{"a":[{"t":"x","n":1},{"t":"y","n":<1>}]}"#),
            ("json", "$id", r#"{"id":1}"#),
            ("json", "$.a", r#"{"a":1,"#),
            (r#"csv:["a","b"]"#, "$.b", r#""x"",y",<7>"#),
            (r#"csv;e:["a","b"]"#, "$.b", r#""x\";y";<7>"#),
            (r#"csv:t:["a","b"]"#, "$.b", r#""x:<>"#),
        ] {
            assert_eq!(marked(expected.replace(['<', '>'], "").as_bytes(), format, path), expected);
        }
    }

    #[test]
    fn the_fault_of_a_malformed_record_is_marked() {
        let show = |p: Piece| if p.is_marked { format!("<{}>", p.text) } else { p.text };
        for (format, payload, expected) in [
            ("json", "{\"é\":1,\n ü}".as_bytes(), "{\"é\":1,\n <ü>}"),
            ("json", br#"{"a":"#.as_slice(), r#"{"a":"#),
            ("json", b"a\xffb\0".as_slice(), r"a<\xff>b\x00"),
            (r#"csv:["a"]"#, b"x,y".as_slice(), "x,y"),
        ] {
            assert_eq!(faults(payload, format).into_iter().map(show).collect::<String>(), expected);
        }
    }

    #[test]
    fn invalid_bytes_are_escaped() {
        assert_eq!(marked(b"a\xff\0", "json", "$.a"), r"a\xff\x00");
    }
}
