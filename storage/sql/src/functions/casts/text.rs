//! PostgreSQL's text form of any value, including arrays and rows.

use arrow::array::AsArray as _;
use arrow::compute::cast;
use arrow_array::{Array as _, ArrayRef};
use arrow_schema::DataType;
use datafusion::common::internal_err;
use datafusion::error::Result as DfResult;

use crate::functions::format_array;
use crate::functions::rows::{build, map_rows};
use crate::scalar::RowStrings;

/// A decimal with this many places stands for a `numeric` without a declared scale.
const UNDECLARED_SCALE: i8 = 10;

/// Formats values as the output function of their type does.
pub(crate) fn to_text(values: &ArrayRef) -> DfResult<ArrayRef> {
    use DataType::*;
    let adjusted = |adjust: fn(&str) -> &str| {
        let texts = [cast(values, &Utf8)?];
        map_rows(&texts, values.len(), &mut |row| Ok(Some(adjust(row.text(0)).to_owned())))
    };
    match values.data_type() {
        Float32 | Float64 | Timestamp(..) | Duration(_) | Interval(_) => format_array(values),
        Boolean => adjusted(|text| &text[..1]),
        Time32(_) | Time64(_) => adjusted(trim_fraction),
        Decimal128(_, UNDECLARED_SCALE..) | Decimal256(_, UNDECLARED_SCALE..) => {
            adjusted(trim_fraction)
        }
        Binary => build(values.len(), &mut |row| {
            let digits = values.as_binary::<i32>().value(row).iter().map(|b| format!("{b:02x}"));
            Ok(values.is_valid(row).then(|| digits.fold("\\x".to_owned(), |all, b| all + &b)))
        }),
        List(item) | LargeList(item) | FixedSizeList(item, _) => {
            join_items(values, ['{', '}'], &to_text, &|text| match text {
                None => "NULL".to_owned(),
                Some(text) if matches!(item.data_type(), List(_)) => text.to_owned(),
                Some(text) if text.eq_ignore_ascii_case("null") => format!("\"{text}\""),
                Some(text) => quoted(text, ['{', '}'], "\\\""),
            })
        }
        Struct(_) => join_fields(values, ['(', ')'], &|_, field| to_text(field), &|_, text| {
            text.map(|text| quoted(text, ['(', ')'], "\"\"")).unwrap_or_default()
        }),
        _ => Ok(cast(values, &Utf8)?),
    }
}

fn trim_fraction(text: &str) -> &str {
    match text.contains('.') {
        true => text.trim_end_matches('0').trim_end_matches('.'),
        false => text,
    }
}

fn quoted(text: &str, brackets: [char; 2], escaped_quote: &str) -> String {
    let is_special =
        |c: char| brackets.contains(&c) || "\",\\".contains(c) || c.is_ascii_whitespace();
    match text.is_empty() || text.contains(is_special) {
        true => format!("\"{}\"", text.replace('\\', "\\\\").replace('"', escaped_quote)),
        false => text.to_owned(),
    }
}

/// Formats the elements of each array and joins them with commas.
pub(crate) fn join_items(
    lists: &ArrayRef,
    [open, close]: [char; 2],
    format: &dyn Fn(&ArrayRef) -> DfResult<ArrayRef>,
    finish: &dyn Fn(Option<&str>) -> String,
) -> DfResult<ArrayRef> {
    let (DataType::List(item) | DataType::LargeList(item) | DataType::FixedSizeList(item, _)) =
        lists.data_type()
    else {
        return internal_err!("{} is not an array type", lists.data_type());
    };
    let lists = cast(lists, &DataType::List(item.clone()))?;
    let lists = lists.as_list::<i32>();
    let offset = |row: usize| lists.value_offsets()[row] as usize;
    let items = format(&lists.values().slice(offset(0), offset(lists.len()) - offset(0)))?;
    let items = RowStrings::new(&items);
    build(lists.len(), &mut |row| {
        let elements = (offset(row)..offset(row + 1)).map(|at| finish(items.at(at - offset(0))));
        Ok(lists
            .is_valid(row)
            .then(|| format!("{open}{}{close}", Vec::from_iter(elements).join(","))))
    })
}

/// Formats the fields of each row value and joins them with commas.
pub(crate) fn join_fields(
    rows: &ArrayRef,
    [open, close]: [char; 2],
    format: &dyn Fn(usize, &ArrayRef) -> DfResult<ArrayRef>,
    finish: &dyn Fn(usize, Option<&str>) -> String,
) -> DfResult<ArrayRef> {
    let fields = rows.as_struct().columns().iter().enumerate().map(|(at, field)| format(at, field));
    let fields = fields.collect::<DfResult<Vec<_>>>()?;
    build(rows.len(), &mut |row| {
        let members =
            fields.iter().enumerate().map(|(at, f)| finish(at, RowStrings::new(f).at(row)));
        Ok(rows
            .is_valid(row)
            .then(|| format!("{open}{}{close}", Vec::from_iter(members).join(","))))
    })
}
