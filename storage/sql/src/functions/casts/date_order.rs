//! Rewrites dates in the orders `DMY` and `YMD` to forms that the casts read correctly.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::cast;
use arrow_array::{Array as _, ArrayRef, ListArray, StringArray};
use arrow_schema::DataType::Utf8;
use datafusion::error::Result as DfResult;

use crate::scalar::{Fails, ResultType, Scalar};

pub(crate) const SWAP_DAY: Scalar = Scalar {
    name: "swap_day",
    coerce: |types| Ok(types.to_vec()),
    returns: |types| types[0].clone(),
    sql_type: ResultType::OfResult,
    fails: Fails::Never,
    work: |c, _| rewrite(&c[0], swap_day),
};
pub(crate) const EXPAND_YEAR: Scalar =
    Scalar { name: "expand_year", work: |c, _| rewrite(&c[0], expand_year), ..SWAP_DAY };

/// Applies `change` to strings, or to the elements of lists of strings.
fn rewrite(values: &ArrayRef, change: fn(&str) -> String) -> DfResult<ArrayRef> {
    if let Some(lists) = values.as_list_opt::<i32>() {
        let (field, offsets, items, nulls) = lists.clone().into_parts();
        return Ok(Arc::new(ListArray::try_new(field, offsets, rewrite(&items, change)?, nulls)?));
    }
    let texts = cast(values, &Utf8)?;
    let changed: StringArray =
        texts.as_string::<i32>().iter().map(|text| text.map(change)).collect();
    Ok(cast(&changed, values.data_type())?)
}

/// Splits before the first digit.
fn at_number(text: &str) -> (&str, &str) {
    text.split_at(text.find(|c: char| c.is_ascii_digit()).unwrap_or(0))
}

/// Rewrites `14/3/2026` to `3/14/2026`.
fn swap_day(text: &str) -> String {
    let is_field = |part: &str| part.len() <= 2 && part.parse::<u8>().is_ok();
    match Vec::from_iter(text.trim().splitn(3, ['-', '/', '.', ' ']))[..] {
        [day, month, rest] if is_field(day) && is_field(month) => format!("{month}/{day}/{rest}"),
        _ => text.to_owned(),
    }
}

/// Rewrites `26/3/14` to `2026/3/14`.
fn expand_year(text: &str) -> String {
    let (before, rest) = at_number(text);
    let (first, after) = rest.split_at(rest.find(['-', '/', '.', ' ', ',']).unwrap_or(0));
    // Beside the name of a month, a full year can follow the day.
    let next_digits = at_number(after).1.bytes().take_while(u8::is_ascii_digit).count();
    match first.parse::<u16>() {
        Ok(year) if first.len() <= 2 && next_digits <= 2 => {
            format!("{before}{}{after}", year + if year < 70 { 2000 } else { 1900 })
        }
        _ => text.to_owned(),
    }
}
