//! Column functions for decimal arithmetic on floats and for checked float division.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::kernels::numeric::neg;
use arrow::datatypes::{Decimal128Type, Float64Type};
use arrow_array::{ArrayRef, Decimal128Array, Float64Array};
use datafusion::common::{exec_datafusion_err, exec_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Operator, ScalarUDF};

use super::exact;
use crate::functions::scalar::{RowValues, Scalar};

/// The functions that fail for a zero divisor. With a third argument, they return NULL instead.
pub(super) const DIVISIONS: [&str; 3] = ["float_divide", "exact_divide", "exact_remainder"];

/// Returns every function of this module.
pub(in crate::dialect) fn all() -> impl Iterator<Item = ScalarUDF> {
    [Operator::Plus, Operator::Minus, Operator::Multiply, Operator::Divide, Operator::Modulo]
        .into_iter()
        .flat_map(|op| [operator(op, true), operator(op, false)])
        .chain(["power", "round", "trunc"].map(function))
        .flatten()
        .chain([to_decimal(), negate()])
}

/// Returns a negation that fails on overflow.
pub(super) fn negate() -> ScalarUDF {
    Scalar::internal("negate", |values, _| Ok(neg(&values[0])?))
}

/// Returns the replacement for an operator on floats, if it needs one.
pub(super) fn operator(op: Operator, is_exact: bool) -> Option<ScalarUDF> {
    let [float_divide, divide, remainder] = DIVISIONS;
    Some(match op {
        Operator::Divide if !is_exact => {
            Scalar::internal(float_divide, |c, n| division(c, n, |a, b| a / b))
        }
        _ if !is_exact => return None,
        Operator::Plus => Scalar::internal("exact_add", |c, n| Ok(each(c, n, exact::add))),
        Operator::Minus => {
            Scalar::internal("exact_subtract", |c, n| Ok(each(c, n, |a, b| exact::add(a, -b))))
        }
        Operator::Multiply => {
            Scalar::internal("exact_multiply", |c, n| Ok(each(c, n, exact::multiply)))
        }
        Operator::Divide => Scalar::internal(divide, |c, n| division(c, n, exact::divide)),
        Operator::Modulo => Scalar::internal(remainder, |c, n| division(c, n, exact::remainder)),
        _ => return None,
    })
}

/// Returns the replacement for a function of two numbers, if it has one.
pub(super) fn function(name: &str) -> Option<ScalarUDF> {
    match name {
        "power" => Some(Scalar::internal("exact_power", power)),
        "round" => Some(Scalar::internal("exact_round", |c, n| {
            Ok(each(c, n, |value, places| exact::to_places(value, places, f64::round)))
        })),
        "trunc" => Some(Scalar::internal("exact_trunc", |c, n| {
            Ok(each(c, n, |value, places| exact::to_places(value, places, f64::trunc)))
        })),
        _ => None,
    }
}

/// Returns a function that casts its second argument to the type of its first. Arrow's cast scales
/// in floating point, which turns 1.005 into 1.00 and invents digits at larger scales.
pub(super) fn to_decimal() -> ScalarUDF {
    Scalar::internal("to_decimal", |columns, _| {
        let model = columns[0].as_primitive::<Decimal128Type>();
        let (precision, scale) = (model.precision(), model.scale());
        let limit = 10_i128.pow(precision.into());
        let values: Decimal128Array = columns[1].as_primitive::<Float64Type>().try_unary(|x| {
            exact::to_decimal(x, scale).filter(|digits| digits.abs() < limit).ok_or_else(|| {
                exec_datafusion_err!("{x:?} is out of range for decimal({precision}, {scale})")
            })
        })?;
        Ok(Arc::new(values.with_precision_and_scale(precision, scale)?))
    })
}

fn each<T: Into<Option<f64>>>(
    columns: &[ArrayRef],
    rows: usize,
    mut compute: impl FnMut(f64, f64) -> T,
) -> ArrayRef {
    let [a, b] = [&columns[0], &columns[1]].map(RowValues::<Float64Type>::new);
    let value = |row| -> Option<f64> { compute(a.at(row)?, b.at(row)?).into() };
    Arc::new((0..rows).map(value).collect::<Float64Array>())
}

fn power(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let mut invalid = None;
    let results = each(columns, rows, |base, exponent| {
        if base == 0.0 && exponent < 0.0 {
            invalid = Some(exponent);
        }
        exact::power(base, exponent)
    });
    match invalid {
        Some(exponent) => exec_err!("zero raised to the negative power {exponent} is undefined"),
        None => Ok(results),
    }
}

fn division(
    columns: &[ArrayRef],
    rows: usize,
    compute: impl Fn(f64, f64) -> f64,
) -> DfResult<ArrayRef> {
    let mut has_zero = false;
    let results = each(columns, rows, |a, b| {
        has_zero |= b == 0.0;
        (b != 0.0).then(|| compute(a, b))
    });
    if has_zero && columns.len() == 2 {
        return exec_err!("division by zero; use nullif(divisor, 0) to return NULL instead");
    }
    Ok(results)
}
