//! Gives `char(n)` columns PostgreSQL's semantics. They are stored without padding, which is what
//! comparisons and most functions need. A constant that is compared with one, or with a `uuid`, takes
//! the stored form.
//!
//! ```text
//! Before: code = 'ab  ' AND code LIKE 'ab__'
//! After:  code = 'ab' AND rpad(code, 4) LIKE 'ab__'
//! ```

use std::mem::take;
use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow_array::{Array as _, ArrayRef, ListArray, StringArray};
use arrow_schema::{DataType, Field};
use datafusion::error::Result as DfResult;
use datafusion::functions::expr_fn::{character_length, rpad, rtrim};
use datafusion::logical_expr::{Case, Expr, LogicalPlan, Operator, lit};
use lakewright_proto::sql_type::SqlType;

use super::{ANY_LENGTH, constant_text, of_value};
use crate::scalar::{Fails, ResultType, Scalar};

/// Functions that take the value as it is, without a cast to text.
const PADDED_ARGUMENTS: [&str; 8] = [
    "concat",
    "concat_ws",
    "format",
    "octet_length",
    "to_json",
    "to_jsonb",
    "json_build_object",
    "jsonb_build_object",
];

/// Pads a string to `length` characters. Unlike `rpad`, it never truncates.
pub fn padded(value: Expr, length: u32) -> Expr {
    let is_short = character_length(value.clone()).lt(lit(length as i32));
    let filled = rpad(vec![value.clone(), lit(i64::from(length))]);
    Expr::Case(Case::new(None, vec![(Box::new(is_short), Box::new(filled))], Some(Box::new(value))))
}

/// Removes the padding from the elements of a constant array.
const TRIM_ELEMENTS: Scalar = Scalar {
    name: "trim_elements",
    coerce: |_| Ok(vec![DataType::new_list(DataType::Utf8, true)]),
    returns: |types| types[0].clone(),
    sql_type: ResultType::OfResult,
    fails: Fails::Never,
    work: trim_elements,
};

fn trim_elements(columns: &[ArrayRef], _: usize) -> DfResult<ArrayRef> {
    let lists = columns[0].as_list::<i32>();
    let elements = lists.values().as_string::<i32>().iter();
    let trimmed: StringArray = elements.map(|text| Some(text?.trim_end_matches(' '))).collect();
    let item = Arc::new(Field::new_list_field(DataType::Utf8, true));
    let offsets = lists.offsets().clone();
    let nulls = lists.nulls().cloned();
    Ok(Arc::new(ListArray::try_new(item, offsets, Arc::new(trimmed), nulls)?))
}

/// Writes a UUID in lower case and with hyphens.
fn canonical_uuid(text: &str) -> Option<String> {
    let mut digits = text.replace('-', "").to_ascii_lowercase();
    if digits.len() != 32 || !digits.bytes().all(|digit| digit.is_ascii_hexdigit()) {
        return None;
    }
    [20, 16, 12, 8].into_iter().for_each(|at| digits.insert(at, '-'));
    Some(digits)
}

/// Adds or removes padding where it matters.
pub(super) fn adjust(expr: &mut Expr, inputs: &[&LogicalPlan]) {
    use Operator::{Eq, Gt, GtEq, IsDistinctFrom, IsNotDistinctFrom, Lt, LtEq, NotEq};
    use Operator::{RegexIMatch, RegexMatch, RegexNotIMatch, RegexNotMatch};
    let pad = |value: &mut Expr| {
        if let Some(SqlType::Char(length @ 1..)) = of_value(value, inputs) {
            *value = padded(take(value), length);
        }
    };
    let compared: Vec<&mut Expr> = match expr {
        Expr::Like(like) | Expr::SimilarTo(like) => return pad(&mut like.expr),
        Expr::ScalarFunction(call) => match (call.func.name(), call.args.as_mut_slice()) {
            ("nullif", [a, b]) => vec![a, b],
            ("array_has", [list, value]) | ("is_among", [value, list]) => {
                let is_char = matches!(of_value(value, inputs), Some(SqlType::Char(_)));
                if is_char && !list.any_column_refs() && constant_text(list).is_none() {
                    *list = TRIM_ELEMENTS.udf().call(vec![take(list)]);
                }
                return;
            }
            (name, args) if PADDED_ARGUMENTS.contains(&name) => {
                return args.iter_mut().for_each(pad);
            }
            _ => return,
        },
        Expr::BinaryExpr(both) => match both.op {
            RegexMatch | RegexIMatch | RegexNotMatch | RegexNotIMatch => return pad(&mut both.left),
            Eq | NotEq | Lt | LtEq | Gt | GtEq | IsDistinctFrom | IsNotDistinctFrom => {
                vec![&mut *both.left, &mut *both.right]
            }
            _ => return,
        },
        Expr::Between(range) => vec![&mut *range.expr, &mut *range.low, &mut *range.high],
        Expr::InList(among) => among.list.iter_mut().chain([&mut *among.expr]).collect(),
        Expr::Case(Case { expr: Some(value), when_then_expr, .. }) => {
            when_then_expr.iter_mut().map(|(when, _)| &mut **when).chain([&mut **value]).collect()
        }
        _ => return,
    };
    let types: Vec<_> = compared.iter().map(|value| of_value(value, inputs)).collect();
    let has_char = types.iter().any(|of| matches!(of, Some(SqlType::Char(_))));
    let has_uuid = types.contains(&Some(SqlType::Uuid));
    for (value, of) in compared.into_iter().zip(types) {
        let text = constant_text(value);
        // A constant or a `varchar` becomes `char`, whereas a `text` column keeps its spaces.
        let may_be_padded = text.is_some_and(|text| text.ends_with(' '))
            || matches!(of, Some(SqlType::Varchar | SqlType::Char(ANY_LENGTH)));
        if let Some(id) = text.filter(|_| has_uuid).and_then(canonical_uuid) {
            *value = lit(id);
        } else if has_char && may_be_padded {
            *value = rtrim(vec![take(value)]);
        }
    }
}
