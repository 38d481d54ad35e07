//! `to_number(text, pattern)` for patterns of digits, separators, signs and currency symbols.

use std::sync::Arc;

use arrow_array::{ArrayRef, Decimal128Array};
use arrow_schema::DataType::{Decimal128, Utf8};
use datafusion::common::exec_datafusion_err;
use datafusion::error::Result as DfResult;

use crate::scalar::{Fails, ResultType, RowStrings, Scalar, expect_arguments};

/// The scale of the type `numeric`.
const SCALE: usize = 10;

pub(super) const FUNCTION: Scalar = Scalar {
    name: "to_number",
    coerce: |types| expect_arguments("to_number", types, 2, &[Utf8, Utf8]),
    returns: |_| Decimal128(38, SCALE as i8),
    sql_type: ResultType::Numeric,
    fails: Fails::ForAny,
    work,
};

fn work(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let texts = RowStrings::new(&columns[0]);
    let patterns = RowStrings::new(&columns[1]);
    let read = |(text, pattern): (&str, &str)| {
        parse(text, &pattern.to_ascii_uppercase()).ok_or_else(|| {
            exec_datafusion_err!("cannot read {text:?} as a number with the pattern {pattern:?}")
        })
    };
    let numbers = (0..rows).map(|row| texts.at(row).zip(patterns.at(row)).map(read).transpose());
    let numbers = numbers.collect::<DfResult<Decimal128Array>>()?;
    Ok(Arc::new(numbers.with_precision_and_scale(38, SCALE as i8)?))
}

/// Fails for a text with more integer digits than the pattern, of which PostgreSQL reads a prefix.
fn parse(text: &str, pattern: &str) -> Option<i128> {
    let digits = |parts: (&str, &str)| {
        [parts.0, parts.1].map(|part| part.chars().filter(char::is_ascii_digit).collect::<String>())
    };
    let [width, places] = digits(pattern.split_once(['.', 'D']).unwrap_or((pattern, "")));
    let [whole, mut part] = digits(text.split_once('.').unwrap_or((text, "")));
    part.truncate(places.len());
    let fits = whole.len() <= width.len().min(38 - SCALE) && part.len() <= SCALE;
    if !fits || whole.len() + part.len() == 0 || pattern.contains(['V', 'E', 'N']) {
        return None;
    }
    let value: i128 = format!("{whole}{part:0<SCALE$}").parse().ok()?;
    let has_sign = ["S", "MI", "PR"].iter().any(|sign| pattern.contains(sign));
    let signed = if has_sign { text } else { text.split(|c: char| c.is_ascii_digit()).next()? };
    Some(if signed.contains('-') || has_sign && signed.contains('<') { -value } else { value })
}
