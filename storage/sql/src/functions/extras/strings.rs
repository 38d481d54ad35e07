//! Regular expression functions. DataFusion's `regexp_match` omits the groups that did not match,
//! which shifts the others.

use std::sync::Arc;

use arrow::array::{ListBuilder, StringBuilder};
use arrow::datatypes::Int64Type;
use arrow_array::ArrayRef;
use arrow_schema::DataType::{self, Int64, Utf8};
use datafusion::common::{exec_datafusion_err, exec_err};
use datafusion::error::Result as DfResult;
use regex::{Regex, RegexBuilder};

use crate::functions::scalar::{expect_arguments, RowStrings, RowValues, Scalar};

pub(super) const FUNCTIONS: [Scalar; 3] = [
    Scalar {
        name: "regexp_match",
        coerce: |types| expect_arguments("regexp_match", types, 2, &[Utf8, Utf8, Utf8]),
        returns: |_| DataType::new_list(Utf8, true),
        work: groups,
    },
    Scalar {
        name: "regexp_split_to_array",
        coerce: |types| expect_arguments("regexp_split_to_array", types, 2, &[Utf8, Utf8, Utf8]),
        returns: |_| DataType::new_list(Utf8, true),
        work: split,
    },
    Scalar {
        name: "regexp_substr",
        coerce: |types| {
            expect_arguments("regexp_substr", types, 2, &[Utf8, Utf8, Int64, Int64, Utf8, Int64])
        },
        returns: |_| Utf8,
        work: substring,
    },
];

/// Calls `visit` with each row's string and compiled pattern, or with `None` if either is NULL.
fn for_each_row(
    columns: &[ArrayRef],
    flags: Option<&ArrayRef>,
    rows: usize,
    mut visit: impl FnMut(usize, Option<(&str, &Regex)>) -> DfResult<()>,
) -> DfResult<()> {
    let (texts, patterns) = (RowStrings::new(&columns[0]), RowStrings::new(&columns[1]));
    let (mut source, mut compiled) = (None, None);
    for row in 0..rows {
        let own = patterns.at(row).zip(flags.map_or(Some(""), |f| RowStrings::new(f).at(row)));
        if own != source {
            (source, compiled) = (own, own.map(compile).transpose()?);
        }
        visit(row, texts.at(row).zip(compiled.as_ref()))?;
    }
    Ok(())
}

fn compile((pattern, flags): (&str, &str)) -> DfResult<Regex> {
    let mut builder = RegexBuilder::new(pattern);
    for flag in "s".chars().chain(flags.chars()) {
        match flag {
            'i' | 'c' => builder.case_insensitive(flag == 'i'),
            's' | 'm' | 'n' => builder.dot_matches_new_line(flag == 's').multi_line(flag != 's'),
            'R' => builder.crlf(true),
            'U' => builder.swap_greed(true),
            'x' => builder.ignore_whitespace(true),
            _ => return exec_err!("unsupported regular expression flag {flag:?}"),
        };
    }
    builder.build().map_err(|e| exec_datafusion_err!("invalid regular expression: {e}"))
}

fn groups(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let mut out = ListBuilder::new(StringBuilder::new());
    for_each_row(columns, columns.get(2), rows, |_, input| {
        let found = input.and_then(|(text, regex)| regex.captures(text));
        out.append_option(found.as_ref().map(|all| {
            all.iter().skip(usize::from(all.len() > 1)).map(|group| group.map(|g| g.as_str()))
        }));
        Ok(())
    })?;
    Ok(Arc::new(out.finish()))
}

fn split(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let mut out = ListBuilder::new(StringBuilder::new());
    for_each_row(columns, columns.get(2), rows, |_, input| {
        if let Some((text, regex)) = input {
            let mut start = 0;
            for found in regex.find_iter(text) {
                // An empty match does not split at either end or directly after another match.
                if found.end() > start && found.start() < text.len() {
                    out.values().append_value(&text[start..found.start()]);
                    start = found.end();
                }
            }
            out.values().append_value(&text[start..]);
        }
        out.append(input.is_some());
        Ok(())
    })?;
    Ok(Arc::new(out.finish()))
}

fn substring(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let mut out = StringBuilder::new();
    for_each_row(columns, columns.get(4), rows, |row, input| {
        // Returns an optional argument, counted from zero.
        let index = |at: usize, first: i64| {
            let value =
                columns.get(at).map_or(Some(first), |c| RowValues::<Int64Type>::new(c).at(row));
            value.map(|n| usize::try_from(n.saturating_sub(first))).transpose().map_err(|_| {
                exec_datafusion_err!(
                    "argument {} of regexp_substr must be at least {first}",
                    at + 1
                )
            })
        };
        let (start, occurrence, group) = (index(2, 1)?, index(3, 1)?, index(5, 0)?);
        out.append_option(input.and_then(|(text, regex)| {
            let mut at = text.char_indices().map(|(at, _)| at).chain([text.len()]).nth(start?)?;
            for _ in 0..occurrence? {
                let found = regex.find_at(text, at)?;
                at = found.end();
                if found.is_empty() {
                    at += text[at..].chars().next()?.len_utf8();
                }
            }
            let group = if regex.captures_len() == 1 && group? == 1 { 0 } else { group? };
            Some(regex.captures_at(text, at)?.get(group)?.as_str())
        }));
        Ok(())
    })?;
    Ok(Arc::new(out.finish()))
}
