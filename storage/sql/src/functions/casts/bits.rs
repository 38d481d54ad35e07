//! Converts text to an integer through a bit string, which is how queries turn a hash into a number.
//!
//! ```text
//! Before: ('x' || md5(name))::bit(32)::int
//! After:  CAST(bits_to_integer('x' || md5(name), 32, 32) AS int)
//! ```

use arrow_schema::DataType::{Int64, Utf8};
use datafusion::common::{exec_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::sql::sqlparser::ast::{CastKind, DataType, Expr};

use crate::functions::forms::from_template;
use crate::functions::rows::{Row, map_rows};
use crate::scalar::{Fails, ResultType, Scalar, expect_arguments};

/// Takes a text, the length of the bit string and the width of the integer.
pub(crate) const BITS_TO_INTEGER: Scalar = Scalar {
    name: "bits_to_integer",
    coerce: |types| match types.first() {
        // PostgreSQL takes the bits of a number, not those that its digits spell.
        Some(of) if !of.is_string() && !of.is_null() => {
            plan_err!("only text can be cast to a bit string")
        }
        _ => expect_arguments("bits_to_integer", types, 3, &[Utf8, Int64, Int64]),
    },
    returns: |_| Int64,
    sql_type: ResultType::OfResult,
    fails: Fails::ForAny,
    work: |columns, rows| map_rows::<i64>(columns, rows, &mut read),
};

/// Returns the replacement for a cast of `value` to `to`, if `value` is a cast to a bit string.
pub(crate) fn to_integer(value: &Expr, to: &DataType) -> Option<Expr> {
    let width = match to {
        DataType::Int(None) | DataType::Int4(None) | DataType::Integer(None) => 32,
        DataType::BigInt(None) | DataType::Int8(None) => 64,
        _ => return None,
    };
    match value {
        Expr::Nested(inner) => to_integer(inner, to),
        Expr::Cast {
            kind: CastKind::Cast | CastKind::DoubleColon,
            expr: text,
            data_type: DataType::Bit(length),
            array: false,
            ..
        } => {
            let length = length.unwrap_or(1);
            let template = format!("CAST(bits_to_integer($1, {length}, {width}) AS {to})");
            from_template(&template, vec![Expr::clone(text)])
        }
        _ => None,
    }
}

/// The string is cut, or padded with zeros, on the right. Only a full-width one can be negative.
fn read(row: Row<'_>) -> DfResult<Option<i64>> {
    let text = row.text(0);
    let length = row.integer(1).unwrap_or(0);
    let width = row.integer(2).unwrap_or(0);
    if !(1..=width.min(64)).contains(&length) {
        return exec_err!("bit({length}) is out of range for an integer of {width} bits");
    }
    let (digits, digit_bits) = match text.strip_prefix(['x', 'X']) {
        Some(digits) => (digits, 4),
        None => (text.strip_prefix(['b', 'B']).unwrap_or(text), 1),
    };
    let mut bits = 0_u64;
    let mut free = u64::BITS;
    for digit in digits.chars() {
        let Some(value) = digit.to_digit(1 << digit_bits) else {
            return exec_err!("invalid input syntax for type bit: {text:?}");
        };
        if free > 0 {
            free -= digit_bits;
            bits |= u64::from(value) << free;
        }
    }
    let unused = 64 - length;
    Ok(Some(if length == width { (bits as i64) >> unused } else { (bits >> unused) as i64 }))
}
