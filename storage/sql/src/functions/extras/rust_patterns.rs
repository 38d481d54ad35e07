//! Patterns and replacement strings in the syntax of Rust's `regex` crate instead of PostgreSQL's.
//!
//! There, `\b` is a word boundary, and `$1`, `${name}` and `\0` insert a part of the match.

use arrow_schema::DataType::Utf8;
use datafusion::common::exec_datafusion_err;
use regex::Regex;

use crate::functions::rows::{Row, by_row};
use crate::scalar::{Fails, Scalar};

/// The function that returns its argument, and exempts it from the translation of patterns.
pub const RUST_PATTERN: &str = "rust_pattern";
/// The function that applies [`convert_replacement`].
pub const RUST_REPLACEMENT: &str = "rust_replacement";

pub(super) const FUNCTIONS: [Scalar; 2] = [
    by_row!(RUST_PATTERN, Fails::Never, 1, [Utf8], String, |row| Ok(Some(row.text(0).to_owned()))),
    by_row!(RUST_REPLACEMENT, Fails::ForAny, 1, [Utf8, Utf8], String, {
        let mut last = None;
        move |row: Row<'_>| {
            let pattern = Some(row.text(1)).filter(|pattern| !pattern.is_empty());
            convert(row.text(0), pattern, &mut last).map(Some).ok_or_else(|| {
                exec_datafusion_err!(
                    "a replacement can insert only the groups 1 to 9 of a valid pattern; write \
                     (?:...) for the other groups"
                )
            })
        }
    }),
];

/// The last pattern, and its compiled form if it is valid.
type Compiled = Option<(String, Option<Regex>)>;

/// Returns the replacement with the same effect in PostgreSQL's syntax, or `None` if there is none.
/// Dollar signs are literal unless one of them names a group of the pattern.
pub fn convert_replacement(replacement: &str, pattern: Option<&str>) -> Option<String> {
    convert(replacement, pattern, &mut None)
}

fn convert(replacement: &str, pattern: Option<&str>, last: &mut Compiled) -> Option<String> {
    let Some(pattern) = pattern.filter(|_| names(replacement).next().is_some()) else {
        return Some(without_group_zero(replacement));
    };
    last.take_if(|(cached_pattern, _)| cached_pattern.as_str() != pattern);
    let (_, regex) = last.get_or_insert_with(|| (pattern.to_owned(), compile(pattern)));
    let regex = regex.as_ref()?;
    if names(replacement).all(|name| group(name, regex).is_none()) {
        return Some(without_group_zero(replacement));
    }
    let mut converted = String::new();
    let mut rest = replacement;
    while let Some((before, after)) = rest.split_once('$') {
        converted.push_str(&without_group_zero(before));
        let Some((name, after)) = reference(after) else {
            converted.push('$');
            rest = after.strip_prefix('$').unwrap_or(after);
            continue;
        };
        match group(name, regex) {
            Some(0) => converted.push_str(r"\&"),
            Some(number @ 1..=9) => converted.extend(['\\', char::from(b'0' + number as u8)]),
            Some(_) => return None,
            None => {}
        }
        rest = after;
    }
    converted.push_str(&without_group_zero(rest));
    Some(converted)
}

/// Compiles a pattern for the sake of its groups, which PostgreSQL's anchors do not affect.
fn compile(pattern: &str) -> Option<Regex> {
    let anchors = [r"\y", r"\Y", r"\m", r"\M", r"\Z"];
    let plain = anchors.iter().fold(pattern.to_owned(), |text, anchor| text.replace(anchor, r"\b"));
    Regex::new(&plain).ok()
}

/// Splits the text after a dollar sign into the name of a group and the rest.
fn reference(text: &str) -> Option<(&str, &str)> {
    let end = text.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(text.len());
    let parts = match text.strip_prefix('{') {
        Some(braced) => braced.split_once('}'),
        None => Some(text.split_at(end)),
    };
    parts.filter(|(name, _)| !name.is_empty())
}

fn names(replacement: &str) -> impl Iterator<Item = &str> {
    replacement.split('$').skip(1).filter_map(reference).map(|(name, _)| name)
}

fn group(name: &str, regex: &Regex) -> Option<usize> {
    match name.parse::<usize>() {
        Ok(number) => (number < regex.captures_len()).then_some(number),
        Err(_) => regex.capture_names().position(|group| group == Some(name)),
    }
}

fn without_group_zero(text: &str) -> String {
    let parts: Vec<String> = text.split(r"\\").map(|part| part.replace(r"\0", r"\&")).collect();
    parts.join(r"\\")
}

#[cfg(test)]
mod tests {
    use super::convert_replacement;

    #[test]
    fn replacements_name_the_same_groups() {
        let cases = [
            ("$2-${1}x", "(a)(b)", Some(r"\2-\1x")),
            ("$year $$ $missing.", "(?P<year>a)", Some(r"\1 $ .")),
            (r"[\0] \\0", "a", Some(r"[\&] \\0")),
            ("$1 and $$", "a", Some("$1 and $$")),
            ("$1 $$1", "(a)", Some(r"\1 $1")),
            ("$1", r"\y(a)", Some(r"\1")),
            ("$10", "(a)(a)(a)(a)(a)(a)(a)(a)(a)(a)", None),
        ];
        for (old, pattern, expected) in cases {
            assert_eq!(convert_replacement(old, Some(pattern)).as_deref(), expected, "{old}");
        }
        assert_eq!(convert_replacement(r"$0 \0", None).as_deref(), Some(r"$0 \&"));
    }
}
