//! The functions behind `LIKE … ESCAPE` and `LIKE ANY`.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::{ilike, like, nilike, nlike};
use arrow_array::{Array as _, ArrayRef, StringArray};
use arrow_schema::DataType::{self, Boolean, Utf8};
use datafusion::common::{exec_err, plan_err};
use datafusion::error::Result as DfResult;

use crate::functions::postgres::among::any_element;
use crate::scalar::{Fails, ResultType, RowStrings, Scalar, expect_arguments};

pub(super) const FUNCTIONS: [Scalar; 2] = [
    Scalar {
        name: "like_escape",
        coerce: |types| expect_arguments("like_escape", types, 2, &[Utf8, Utf8]),
        returns: |_| Utf8,
        sql_type: ResultType::OfResult,
        fails: Fails::ForAny,
        work: like_escape,
    },
    // The last two arguments are constants that select ILIKE and NOT.
    Scalar {
        name: "like_any",
        coerce: |types| match types {
            [_, list, _, _] if list.is_nested() || list.is_null() => {
                Ok(vec![Utf8, DataType::new_list(Utf8, true), Boolean, Boolean])
            }
            _ => plan_err!("LIKE ANY and LIKE ALL require an array of patterns"),
        },
        returns: |_| Boolean,
        sql_type: ResultType::OfResult,
        fails: Fails::ForParameters,
        work: like_any,
    },
];

fn like_any(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let flag = |at: usize| !columns[at].is_empty() && columns[at].as_boolean().value(0);
    any_element(columns, rows, |values, patterns| match (flag(2), flag(3)) {
        (false, false) => like(values, patterns),
        (false, true) => nlike(values, patterns),
        (true, false) => ilike(values, patterns),
        (true, true) => nilike(values, patterns),
    })
}

fn like_escape(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let patterns = RowStrings::new(&columns[0]);
    let escapes = RowStrings::new(&columns[1]);
    let convert = |row| Some(with_backslashes(patterns.at(row)?, escapes.at(row)?));
    Ok(Arc::new((0..rows).map(|row| convert(row).transpose()).collect::<DfResult<StringArray>>()?))
}

/// Converts a pattern to the default escape character.
fn with_backslashes(pattern: &str, escape: &str) -> DfResult<String> {
    if escape.chars().count() > 1 {
        return exec_err!("the ESCAPE string of LIKE must be empty or one character");
    }
    let mut out = String::new();
    let mut rest = pattern.chars();
    while let Some(first) = rest.next() {
        let is_escaped = escape.starts_with(first);
        let Some(next) = (if is_escaped { rest.next() } else { Some(first) }) else {
            return exec_err!("a LIKE pattern must not end with its escape character");
        };
        if next == '\\' || is_escaped && matches!(next, '%' | '_') {
            out.push('\\');
        }
        out.push(next);
    }
    Ok(out)
}
