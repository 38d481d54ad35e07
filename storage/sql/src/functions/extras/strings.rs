//! Regular expression functions. DataFusion's `regexp_match` omits the groups that did not match,
//! which shifts the others, and its `regexp_count` returns 0 for null.

use std::ops::Range;

use arrow_array::ArrayRef;
use arrow_schema::DataType::{Int64, Utf8};
use datafusion::common::{exec_datafusion_err, exec_err};
use datafusion::error::Result as DfResult;
use regex::{Captures, Regex, RegexBuilder};

use super::alternatives::variants;
use crate::functions::rows::{Output, Row, Texts, check_size, map_rows};
use crate::scalar::{Fails, ResultType, Scalar, expect_arguments};

/// Defines a function of a string and a pattern, given the position of its flags.
macro_rules! matching {
    ($name:expr, $types:expr, $flags:expr, $result:ty, $body:expr) => {
        Scalar {
            name: $name,
            coerce: |types| expect_arguments($name, types, 2, &$types),
            returns: |_| <$result as Output>::data_type(),
            sql_type: ResultType::OfResult,
            fails: Fails::ForParameters,
            work: |columns, rows| for_each_row::<$result>(columns, rows, $flags, $body),
        }
    };
}

/// `regexp_replace` with a replacement, flags, a start and an occurrence.
pub(in crate::functions) const SUBSTITUTE: Scalar =
    matching!("regexp_substitute", [Utf8, Utf8, Utf8, Utf8, Int64, Int64], 3, String, substitute);

pub(super) const FUNCTIONS: [Scalar; 6] = [
    SUBSTITUTE,
    Scalar {
        sql_type: ResultType::Integer,
        ..matching!("regexp_count", [Utf8, Utf8, Int64, Utf8], 3, i64, |row, pattern| {
            Ok(Some(pattern.all(row.text(0), index(row, 2, 1)?).count() as i64))
        })
    },
    matching!("regexp_match", [Utf8, Utf8, Utf8], 2, Texts, |row, pattern| {
        if pattern.is_global {
            return exec_err!("regexp_match does not support the flag 'g'; use regexp_matches");
        }
        Ok(pattern.all(row.text(0), 0).next().map(|(_, captures)| groups(&captures)))
    }),
    matching!("regexp_match_list", [Utf8, Utf8, Utf8], 2, Vec<Option<Texts>>, match_list),
    matching!("regexp_split_to_array", [Utf8, Utf8, Utf8], 2, Texts, split),
    matching!("regexp_substr", [Utf8, Utf8, Int64, Int64, Utf8, Int64], 4, String, substring),
];

struct Pattern {
    regex: Regex,
    /// The copies of the pattern that may have a longer match.
    variants: Vec<Regex>,
    is_global: bool,
}

impl Pattern {
    fn new(pattern: &str, flags: &str) -> DfResult<Self> {
        let regex = Self::compile(pattern, flags)?;
        let variants = variants(pattern)
            .iter()
            .map(|variant| Self::compile(variant, flags))
            .collect::<DfResult<_>>()?;
        Ok(Self { regex, variants, is_global: flags.contains('g') })
    }

    fn compile(pattern: &str, flags: &str) -> DfResult<Regex> {
        let mut builder = RegexBuilder::new(pattern);
        for flag in "s".chars().chain(flags.chars()) {
            match flag {
                'g' => continue,
                'i' | 'c' => builder.case_insensitive(flag == 'i'),
                's' | 'm' | 'n' => {
                    builder.dot_matches_new_line(flag == 's').multi_line(flag != 's')
                }
                'R' => builder.crlf(true),
                'U' => builder.swap_greed(true),
                'x' => builder.ignore_whitespace(true),
                _ => return exec_err!("unsupported regular expression flag {flag:?}"),
            };
        }
        builder.build().map_err(|e| exec_datafusion_err!("invalid regular expression: {e}"))
    }

    /// Returns the matches after a number of characters, including an empty one after another match.
    fn all<'a>(
        &'a self,
        text: &'a str,
        skipped: usize,
    ) -> impl Iterator<Item = (Range<usize>, Captures<'a>)> + 'a {
        let mut start = text.char_indices().map(|(at, _)| at).chain([text.len()]).nth(skipped);
        // Where each variant matches next, so that it searches the text only once.
        let mut upcoming = vec![0; self.variants.len()];
        std::iter::from_fn(move || {
            let mut captures = self.regex.captures_at(text, start.take()?)?;
            let mut whole = captures.get(0)?;
            let first = whole.start();
            for (variant, next) in
                self.variants.iter().zip(&mut upcoming).filter(|(_, at)| **at <= first)
            {
                let other = variant.find_at(text, first);
                *next = other.map_or(usize::MAX, |other| other.start());
                if let Some(longer) =
                    other.filter(|other| *next == first && other.end() > whole.end())
                {
                    captures = variant.captures_at(text, first)?;
                    whole = longer;
                }
            }
            start = (whole.end() + usize::from(whole.is_empty())..=text.len())
                .find(|at| text.is_char_boundary(*at));
            Some((whole.range(), captures))
        })
    }
}

/// Returns the groups, or the whole match if there are none.
fn groups(captures: &Captures<'_>) -> Texts {
    captures
        .iter()
        .skip(usize::from(captures.len() > 1))
        .map(|group| Some(group?.as_str().to_owned()))
        .collect()
}

fn for_each_row<T: Output>(
    columns: &[ArrayRef],
    rows: usize,
    flags: usize,
    body: fn(Row<'_>, &Pattern) -> DfResult<Option<T>>,
) -> DfResult<ArrayRef> {
    let mut last: Option<(String, String, Pattern)> = None;
    map_rows(columns, rows, &mut |row| {
        let source = row.text(1);
        let flags = row.text(flags);
        let compiled = match last.take() {
            Some(cached) if cached.0 == source && cached.1 == flags => cached,
            _ => (source.to_owned(), flags.to_owned(), Pattern::new(source, flags)?),
        };
        body(row, &last.insert(compiled).2)
    })
}

/// Returns an optional argument, counted from zero.
fn index(row: Row<'_>, at: usize, first: i64) -> DfResult<usize> {
    let position = row.integer(at).unwrap_or(first);
    usize::try_from(position.saturating_sub(first)).map_err(|_| {
        exec_datafusion_err!(
            "a position in a regular expression function must be at least {first}, but got {position}"
        )
    })
}

fn match_list(row: Row<'_>, pattern: &Pattern) -> DfResult<Option<Vec<Option<Texts>>>> {
    let mut list = Vec::new();
    let mut bytes = 0;
    for (_, captures) in
        pattern.all(row.text(0), 0).take(if pattern.is_global { usize::MAX } else { 1 })
    {
        let groups = groups(&captures);
        bytes += groups.bytes();
        check_size(bytes)?;
        list.push(Some(groups));
    }
    Ok(Some(list))
}

fn split(row: Row<'_>, pattern: &Pattern) -> DfResult<Option<Texts>> {
    let text = row.text(0);
    let mut start = 0;
    let mut parts = Texts::new();
    for (matched, _) in pattern.all(text, 0) {
        // An empty match does not split at either end or directly after another match.
        if matched.end > start && matched.start < text.len() {
            parts.push(text.get(start..matched.start).map(str::to_owned));
            check_size(size_of_val(parts.as_slice()))?;
            start = matched.end;
        }
    }
    parts.push(Some(text[start..].to_owned()));
    Ok(Some(parts))
}

fn substring(row: Row<'_>, pattern: &Pattern) -> DfResult<Option<String>> {
    let occurrence = index(row, 3, 1)?;
    let group = index(row, 5, 0)?;
    Ok(pattern.all(row.text(0), index(row, 2, 1)?).nth(occurrence).and_then(|(_, captures)| {
        let group = if captures.len() == 1 && group == 1 { 0 } else { group };
        Some(captures.get(group)?.as_str().to_owned())
    }))
}

fn substitute(row: Row<'_>, pattern: &Pattern) -> DfResult<Option<String>> {
    // Occurrence 0 stands for all.
    let occurrence =
        row.integer(5).map_or(Ok(usize::from(!pattern.is_global)), |_| index(row, 5, 0))?;
    let text = row.text(0);
    let mut copied = 0;
    let mut out = String::new();
    for (number, (whole, captures)) in (1..).zip(pattern.all(text, index(row, 4, 1)?)) {
        if number < occurrence {
            continue;
        }
        out.extend(text.get(copied..whole.start));
        copied = whole.end;
        let mut rest = row.text(2).chars().peekable();
        while let Some(next) = rest.next() {
            match rest.next_if(|c| next == '\\' && matches!(c, '1'..='9' | '&' | '\\')) {
                None | Some('\\') => out.push(next),
                Some(group) => out.extend(
                    captures
                        .get(group.to_digit(10).unwrap_or(0) as usize)
                        .map(|capture| capture.as_str()),
                ),
            }
            check_size(out.len())?;
        }
        if number == occurrence {
            break;
        }
    }
    Ok(Some(out + &text[copied..]))
}
