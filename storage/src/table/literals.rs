//! Reads and writes intervals and arrays in PostgreSQL's text formats.

use std::borrow::Cow;
use std::sync::Arc;

use arrow::compute::kernels::cast_utils::{
    IntervalParseConfig, IntervalUnit, parse_interval_month_day_nano_config,
};
use arrow_array::builder::{ListBuilder, StringBuilder};
use arrow_array::{Array as _, ArrayRef, ListArray, StringArray};
use arrow_buffer::IntervalMonthDayNano;
use arrow_schema::{ArrowError, FieldRef};
use lakewright_proto::interval::normalize_interval_literal;

/// Parses an interval such as `P1DT2H`, `1 day 02:00` or `26 hours`.
pub fn interval(text: &str) -> Option<IntervalMonthDayNano> {
    let words = normalize_interval_literal(text);
    let words = words.as_deref().unwrap_or(text);
    let config = IntervalParseConfig::new(IntervalUnit::Second);
    parse_interval_month_day_nano_config(words, config).ok().filter(|_| !words.trim().is_empty())
}

/// Splits an array such as `{a,"b c",NULL}`. A list cannot represent several dimensions or explicit
/// bounds, so these return `None`.
pub fn array(text: &str) -> Option<Vec<Option<Cow<'_, str>>>> {
    let mut rest = text.trim_ascii().strip_prefix('{')?.strip_suffix('}')?.trim_ascii();
    let mut elements = Vec::new();
    while !rest.is_empty() {
        if !elements.is_empty() {
            rest = rest.strip_prefix(',')?.trim_ascii_start();
        }
        if let Some(quoted) = rest.strip_prefix('"') {
            let mut chars = quoted.chars();
            let mut element = String::new();
            loop {
                match chars.next()? {
                    '"' => break,
                    '\\' => element.push(chars.next()?),
                    other => element.push(other),
                }
            }
            elements.push(Some(Cow::Owned(element)));
            rest = chars.as_str().trim_ascii_start();
        } else {
            let end = rest.find([',', '{', '}', '"', '\\']).unwrap_or(rest.len());
            let word = Some(rest[..end].trim_ascii_end()).filter(|word| !word.is_empty())?;
            elements.push((!word.eq_ignore_ascii_case("null")).then_some(Cow::Borrowed(word)));
            rest = &rest[end..];
        }
    }
    Some(elements)
}

/// Splits a column of arrays into lists of strings. An invalid array becomes null.
pub fn arrays(texts: &StringArray) -> ListArray {
    let mut lists = ListBuilder::new(StringBuilder::new());
    for text in texts {
        lists.append_option(text.and_then(array));
    }
    lists.finish()
}

/// Writes the text of an array.
pub(super) fn array_text(elements: &StringArray) -> String {
    let is_special = |c: char| c.is_ascii_whitespace() || ",{}\"\\".contains(c);
    let words = elements.iter().map(|element| match element {
        None => "NULL".to_owned(),
        Some(text)
            if text.is_empty()
                || text.eq_ignore_ascii_case("null")
                || text.contains(is_special) =>
        {
            format!("\"{}\"", text.replace('\\', r"\\").replace('"', "\\\""))
        }
        Some(text) => text.to_owned(),
    });
    format!("{{{}}}", words.collect::<Vec<_>>().join(","))
}

/// Replaces the elements of lists with converted ones. A list becomes null if it loses an element.
pub fn with_elements(
    lists: &ListArray,
    item: &FieldRef,
    converted: ArrayRef,
) -> Result<ArrayRef, ArrowError> {
    let before = lists.values();
    let offsets = lists.offsets();
    let is_whole = |row: usize| {
        let mut places = offsets[row] as usize..offsets[row + 1] as usize;
        lists.is_valid(row) && places.all(|at| converted.is_valid(at) || before.is_null(at))
    };
    let nulls = match converted.null_count() == before.null_count() {
        true => lists.nulls().cloned(),
        false => Some((0..lists.len()).map(is_whole).collect()),
    };
    Ok(Arc::new(ListArray::try_new(Arc::clone(item), offsets.clone(), converted, nulls)?))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn malformed_values_are_refused() {
        for text in ["", "a", "{a", "{a,}", "{,}", "{{1},{2}}", "[0:1]={1,2}", "{\"a}", "{\"a\"b}"]
        {
            assert_eq!(array(text), None, "{text}");
        }
        for text in ["", "@", "ago", "soon", "P", "1 day 1 day", "PT9999999H"] {
            assert_eq!(interval(text), None, "{text}");
        }
    }

    proptest! {
        #[test]
        fn arrays_keep_their_elements(
            elements in prop::collection::vec(prop::option::of(r#"null|[aé ,{}"\\]{0,4}"#), 0..5),
        ) {
            let text = array_text(&StringArray::from(elements.clone()));
            let expected: Vec<_> = elements.into_iter().map(|e| e.map(Cow::from)).collect();
            prop_assert_eq!(array(&text), Some(expected));
        }
    }
}
