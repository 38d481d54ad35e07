//! Splits texts into words, JSON into scalars and columns into texts.

use std::borrow::Cow;
use std::ops::Range;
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

/// A scalar of a JSON text.
pub(super) struct Scalar<'a> {
    /// The names of the fields that lead to it.
    pub path: &'a [Cow<'a, str>],
    pub text: &'a str,
    /// Its bytes, including any quotes.
    pub span: Range<usize>,
    /// Where the enclosing object starts.
    pub object: Option<usize>,
    /// Whether it is the name of a field, as in a map that is keyed by email address.
    pub is_name: bool,
}

/// Visits each scalar of a JSON text with the names of the fields that lead to it.
pub(super) fn scalars(json: &str, visit: &mut dyn FnMut(&[Cow<'_, str>], &str)) {
    located_scalars(json, &mut |scalar| visit(scalar.path, scalar.text));
}

/// Visits each scalar of a JSON text. Malformed and truncated texts are accepted, because dead
/// letters hold personal data too.
pub(super) fn located_scalars(json: &str, visit: &mut dyn FnMut(&Scalar<'_>)) {
    const PUNCTUATION: &[u8] = b"{}[],:\" \t\r\n";
    let bytes = json.as_bytes();
    let mut at = 0;
    let mut path: Vec<Cow<'_, str>> = Vec::new();
    let mut objects = Vec::new();
    while let Some(byte) = bytes.get(at) {
        let start = at;
        let object = objects.last().copied();
        at += 1;
        match byte {
            b'{' => {
                path.push(Cow::Borrowed(""));
                objects.push(start);
            }
            b'}' => {
                path.pop();
                objects.pop();
            }
            b'"' => {
                while let Some(inner) = bytes.get(at).filter(|b| **b != b'"') {
                    at += if *inner == b'\\' { 2 } else { 1 };
                }
                let text = unescaped(json.get(start + 1..at.min(json.len())).unwrap_or_default());
                at += 1;
                let is_name = json.get(at..).is_some_and(|rest| rest.trim_start().starts_with(':'));
                let span = start..at.min(json.len());
                if !is_name {
                    visit(&Scalar { path: &path, text: &text, span, object, is_name });
                    continue;
                }
                if text.contains('@') {
                    visit(&Scalar { path: &[], text: &text, span, object, is_name });
                }
                if let Some(last) = path.last_mut() {
                    *last = text;
                }
            }
            other if PUNCTUATION.contains(other) => {}
            _ => {
                at += bytes[at..].iter().take_while(|b| !PUNCTUATION.contains(b)).count();
                let text = json.get(start..at).unwrap_or_default();
                visit(&Scalar { path: &path, text, span: start..at, object, is_name: false });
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

/// Returns whether a text is a JSON object or array. Prose can start with a bracket too.
pub(super) fn is_json(text: &str) -> bool {
    let inner = text.trim_start().trim_start_matches(['[', '{', ' ', '\t', '\r', '\n']);
    text.trim_start().starts_with(['[', '{'])
        && (inner.starts_with('"') || serde_json::from_str::<serde::de::IgnoredAny>(text).is_ok())
}

/// Visits a text and, if it is JSON or a PostgreSQL array, the scalars in it.
pub fn fields(text: &str, visit: &mut dyn FnMut(&str)) {
    fn descend(text: &str, depth: u8, visit: &mut dyn FnMut(&str)) {
        if depth > 0 && is_json(text) {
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
