//! Splits texts into words, JSON into scalars and columns into texts.

use std::borrow::Cow;
use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::cast::AsArray;
use arrow_array::{Array, ArrayRef};
use arrow_schema::{ArrowError, DataType};
use lakewright_storage::table::literals;

use crate::pipeline::scan::json_text::unescape;

/// Converts to lower case without moving any byte offset.
pub(super) fn fold(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return match text.bytes().any(|b| b.is_ascii_uppercase()) {
            true => text.to_ascii_lowercase().into(),
            false => text.into(),
        };
    }
    let lower = |c: char| c.to_lowercase().next().filter(|l| l.len_utf8() == c.len_utf8());
    text.chars().map(|c| lower(c).unwrap_or(c)).collect::<String>().into()
}

/// Returns whether a text has the form of one email address.
pub fn is_email(text: &str) -> bool {
    text.split_once('@').is_some_and(|(user, host)| !user.is_empty() && host.contains('.'))
        && !text.contains([' ', '"', ',', '/'])
}

/// Returns the runs of letters and digits with their offsets.
pub(super) fn words(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let all = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    all.map(move |word| (word.as_ptr().addr() - text.as_ptr().addr(), word))
}

/// How a value is separated from the text around it, from loosest to strictest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fit {
    /// It is part of a longer word, address or ID.
    Part,
    /// It consists of whole words.
    Words,
    /// It lies between delimiters of JSON or CSV.
    Delimited,
    /// It is the whole text.
    Whole,
}

impl Fit {
    pub(super) fn between(before: &str, after: &str) -> Self {
        fn continues(mut rest: impl Iterator<Item = char>, joiners: &str) -> bool {
            rest.next().is_some_and(|c| {
                c.is_alphanumeric()
                    || c == '_'
                    || joiners.contains(c) && rest.next().is_some_and(char::is_alphanumeric)
            })
        }
        let delimits = |c: Option<char>| c.is_none_or(|c| "\",;|:[]{}\t\r\n".contains(c));
        if before.is_empty() && after.is_empty() {
            Self::Whole
        } else if continues(before.chars().rev(), ".+-@%'") || continues(after.chars(), ".+-@") {
            Self::Part
        } else if delimits(before.chars().rev().find(|c| *c != ' '))
            && delimits(after.chars().find(|c| *c != ' '))
        {
            Self::Delimited
        } else {
            Self::Words
        }
    }
}

/// Visits each scalar of a JSON text with the names of the fields that lead to it. Malformed and
/// truncated texts are accepted, because dead letters hold personal data too.
pub(super) fn scalars(json: &str, visit: &mut dyn FnMut(&[Cow<'_, str>], &str)) {
    const PUNCTUATION: &[u8] = b"{}[],:\" \t\r\n";
    let (bytes, mut at) = (json.as_bytes(), 0);
    let mut path: Vec<Cow<'_, str>> = Vec::new();
    while let Some(byte) = bytes.get(at) {
        let start = at;
        at += 1;
        match byte {
            b'{' => path.push(Cow::Borrowed("")),
            b'}' => drop(path.pop()),
            b'"' => {
                while let Some(inner) = bytes.get(at).filter(|b| **b != b'"') {
                    at += if *inner == b'\\' { 2 } else { 1 };
                }
                let text = unescaped(json.get(start + 1..at.min(json.len())).unwrap_or_default());
                at += 1;
                let is_name = json.get(at..).is_some_and(|rest| rest.trim_start().starts_with(':'));
                if !is_name {
                    visit(&path, &text);
                    continue;
                }
                // A map can be keyed by email address.
                if text.contains('@') {
                    visit(&[], &text);
                }
                if let Some(last) = path.last_mut() {
                    *last = text;
                }
            }
            other if PUNCTUATION.contains(other) => {}
            _ => {
                at += bytes[at..].iter().take_while(|b| !PUNCTUATION.contains(b)).count();
                visit(&path, json.get(start..at).unwrap_or_default());
            }
        }
    }
}

fn unescaped(raw: &str) -> Cow<'_, str> {
    let mut out = Vec::new();
    if raw.contains('\\') && unescape(raw.as_bytes(), &mut out).is_ok() {
        return String::from_utf8_lossy(&out).into_owned().into();
    }
    raw.into()
}

/// Visits a text and, if it is JSON or a PostgreSQL array, the scalars in it.
pub fn fields(text: &str, visit: &mut dyn FnMut(&str)) {
    fn descend(text: &str, depth: u8, visit: &mut dyn FnMut(&str)) {
        let inner = text.trim_start().trim_start_matches(['[', '{', ' ', '\t', '\r', '\n']);
        let is_json = text.trim_start().starts_with(['[', '{']);
        // Prose can start with a bracket, and its words are not fields.
        let is_json = is_json
            && (inner.starts_with('"')
                || serde_json::from_str::<serde::de::IgnoredAny>(text).is_ok());
        if is_json && depth > 0 {
            scalars(text, &mut |_, scalar| descend(scalar, depth - 1, visit));
        } else {
            visit(text);
        }
        for element in literals::array(text).into_iter().flatten().flatten() {
            visit(&element);
        }
    }
    // Message envelopes hold JSON in strings.
    descend(text, 3, visit);
}

/// Returns whether a Silver column of this type can hold an identifier.
pub fn can_identify(kind: &DataType) -> bool {
    use DataType::{Binary, BinaryView, Decimal128, LargeUtf8, List, Utf8, Utf8View};
    kind.is_integer()
        || matches!(
            kind,
            Utf8 | LargeUtf8 | Utf8View | Binary | BinaryView | Decimal128(_, 0) | List(_)
        )
}

/// Visits the non-null texts and whole numbers of a column, at any depth, with their row numbers.
pub fn cells(column: &ArrayRef, visit: &mut dyn FnMut(usize, &str)) -> Result<(), ArrowError> {
    let mut items = |of: &dyn Fn(usize) -> ArrayRef| {
        let mut rows = (0..column.len()).filter(|row| column.is_valid(*row));
        rows.try_for_each(|row| cells(&of(row), &mut |_, text| visit(row, text)))
    };
    match column.data_type() {
        DataType::List(_) => items(&|row| column.as_list::<i32>().value(row))?,
        DataType::LargeList(_) => items(&|row| column.as_list::<i64>().value(row))?,
        DataType::FixedSizeList(..) => items(&|row| column.as_fixed_size_list().value(row))?,
        DataType::Map(..) => items(&|row| Arc::new(column.as_map().value(row)) as ArrayRef)?,
        DataType::Struct(_) => {
            for field in column.as_struct().columns() {
                cells(field, visit)?;
            }
        }
        DataType::Dictionary(_, values) => cells(&cast(column, values)?, visit)?,
        DataType::Binary | DataType::LargeBinary | DataType::BinaryView => {
            let all = cast(column, &DataType::BinaryView)?;
            for row in (0..all.len()).filter(|row| all.is_valid(*row)) {
                visit(row, &String::from_utf8_lossy(all.as_binary_view().value(row)));
            }
        }
        kind if can_identify(kind) => {
            let all = cast(column, &DataType::Utf8View)?;
            for (row, text) in all.as_string_view().iter().enumerate() {
                if let Some(text) = text {
                    visit(row, text);
                }
            }
        }
        _ => {}
    }
    Ok(())
}
