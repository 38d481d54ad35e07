//! Arithmetic on columns of decimals. The operands can be integers or decimals of either width.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::buffer::NullBuffer;
use arrow::compute::cast;
use arrow::compute::kernels::numeric::mul;
use arrow::datatypes::{Decimal128Type, Decimal256Type, Float64Type, Int64Type, i256};
use arrow_array::{
    Array as _, ArrayRef, Datum, Decimal128Array, Decimal256Array, Float64Array, Int32Array,
};
use arrow_schema::DataType;
use datafusion::common::{exec_datafusion_err, internal_err, plan_err};
use datafusion::error::{DataFusionError, Result as DfResult};

use super::number::{MAX_SCALE, Number, Rounding, power_of_ten};
use super::{Kernel, divided_by_zero, floats};
use crate::scalar::{Fails, ResultType, RowValues, Scalar};

pub(crate) const MULTIPLY: Kernel = Kernel("decimal_multiply", Fails::Never, multiply);
pub(crate) const DIVIDE: Kernel =
    Kernel("decimal_divide", Fails::ForLast, |c, n| divide(c, n, Number::divide));
pub(crate) const REMAINDER: Kernel =
    Kernel("decimal_remainder", Fails::ForLast, |c, n| divide(c, n, Number::remainder));
/// The exponent is a float. The result is a float too, unless the exponent is whole.
pub(crate) const POWER: Kernel = Kernel("decimal_power", Fails::ForAny, power);
pub(crate) const ROUND: Kernel =
    Kernel("decimal_round", Fails::Never, |c, n| round(c, n, Rounding::Nearest));
pub(crate) const TRUNC: Kernel =
    Kernel("decimal_trunc", Fails::Never, |c, n| round(c, n, Rounding::TowardZero));
pub(crate) const FLOOR: Kernel =
    Kernel("decimal_floor", Fails::Never, |c, n| round(c, n, Rounding::Down));
pub(crate) const CEIL: Kernel =
    Kernel("decimal_ceil", Fails::Never, |c, n| round(c, n, Rounding::Up));

/// Fails for a value beyond its type's precision, which Arrow's addition does not check.
pub(crate) const FIT: Kernel = Kernel("decimal_fit", Fails::Never, |columns, _| {
    let values = &columns[0];
    let checked = match values.as_primitive_opt::<Decimal128Type>() {
        Some(narrow) => narrow.validate_decimal_precision(38),
        None => values.as_primitive::<Decimal256Type>().validate_decimal_precision(76),
    };
    checked.map(|()| Arc::clone(values)).map_err(|_| overflow(values.data_type()))
});

pub(super) const ALL: [Kernel; 9] =
    [FIT, MULTIPLY, DIVIDE, REMAINDER, POWER, ROUND, TRUNC, FLOOR, CEIL];

/// The functions that SQL can call. The typing pass gives the result of `trim_scale` its meaning.
pub(crate) const SCALES: [Scalar; 3] = [
    Scalar {
        name: "scale",
        coerce: one_number,
        returns: |_| DataType::Int32,
        sql_type: ResultType::OfResult,
        fails: Fails::Never,
        work: |c, _| scales(&c[0], |n| Some(n.scale)),
    },
    MIN_SCALE,
    Scalar {
        name: "trim_scale",
        coerce: one_number,
        returns: |types| types[0].clone(),
        sql_type: ResultType::OfResult,
        fails: Fails::Never,
        work: |c, _| Ok(Arc::clone(&c[0])),
    },
];
pub(crate) const MIN_SCALE: Scalar = Scalar {
    name: "min_scale",
    coerce: one_number,
    returns: |_| DataType::Int32,
    sql_type: ResultType::OfResult,
    fails: Fails::Never,
    work: |c, _| scales(&c[0], |n| (0..=76).find(|places| n.ends_within(*places))),
};

fn one_number(types: &[DataType]) -> DfResult<Vec<DataType>> {
    match types {
        [data_type] if data_type.is_numeric() => Ok(vec![data_type.clone()]),
        [DataType::Null] => Ok(vec![DataType::Int64]),
        _ => plan_err!("scale, min_scale and trim_scale require one number"),
    }
}

fn scales(column: &ArrayRef, of: fn(Number) -> Option<i32>) -> DfResult<ArrayRef> {
    let numbers = Numbers::new(column)?;
    Ok(Arc::new((0..column.len()).map(|row| of(numbers.at(row)?)).collect::<Int32Array>()))
}

/// Returns the precision and scale of a decimal type, or of one that holds an integer type.
pub(crate) fn dimensions(data_type: &DataType) -> Option<(i32, i32)> {
    match *data_type {
        DataType::Decimal32(precision, scale)
        | DataType::Decimal64(precision, scale)
        | DataType::Decimal128(precision, scale)
        | DataType::Decimal256(precision, scale) => Some((precision.into(), scale.into())),
        DataType::UInt64 => Some((20, 0)),
        DataType::Int64 => Some((19, 0)),
        _ => data_type.is_integer().then_some((10, 0)),
    }
}

/// Reads an argument by row, broadcasting a scalar to every row.
pub(crate) enum Numbers {
    Narrow(Decimal128Array, i32),
    Wide(Decimal256Array, i32),
}

impl Numbers {
    pub(crate) fn new(column: &ArrayRef) -> DfResult<Self> {
        let Some((_, scale)) = dimensions(column.data_type()) else {
            return internal_err!("expected a decimal, but got {}", column.data_type());
        };
        Ok(match column.data_type() {
            DataType::Decimal256(..) => Self::Wide(column.as_primitive().clone(), scale),
            DataType::Decimal128(..) => Self::Narrow(column.as_primitive().clone(), scale),
            _ => Self::new(&cast(column, &DataType::Decimal128(38, scale as i8))?)?,
        })
    }

    pub(crate) fn at(&self, row: usize) -> Option<Number> {
        match self {
            Self::Narrow(all, scale) => Some(row.min(all.len() - 1))
                .filter(|row| all.is_valid(*row))
                .map(|row| Number { digits: i256::from_i128(all.value(row)), scale: *scale }),
            Self::Wide(all, scale) => Some(row.min(all.len() - 1))
                .filter(|row| all.is_valid(*row))
                .map(|row| Number { digits: all.value(row), scale: *scale }),
        }
    }
}

fn overflow(result: &DataType) -> DataFusionError {
    let (precision, scale) = dimensions(result).unwrap_or_default();
    exec_datafusion_err!(
        "a value is out of range for decimal({precision}, {scale}); cast it to double precision \
         or to a decimal with more digits before the point"
    )
}

/// Builds a column. `value` returns `None` for NULL and `Some(None)` on overflow.
pub(super) fn collect(
    result: &DataType,
    rows: usize,
    value: &dyn Fn(usize) -> DfResult<Option<Option<Number>>>,
) -> DfResult<ArrayRef> {
    let (precision, scale) = dimensions(result).unwrap_or_default();
    let limit = power_of_ten(precision).unwrap_or(i256::MAX);
    let fit = |number: Option<Number>| {
        let digits = number.and_then(|number| number.at(scale));
        digits.filter(|digits| digits.wrapping_abs() < limit).ok_or_else(|| overflow(result))
    };
    let digits = (0..rows).map(|row| value(row)?.map(fit).transpose());
    if matches!(result, DataType::Decimal256(..)) {
        let all: Decimal256Array = digits.collect::<DfResult<_>>()?;
        return Ok(Arc::new(all.with_data_type(result.clone())));
    }
    let all: Decimal128Array =
        digits.map(|digits| Ok(digits?.map(i256::as_i128))).collect::<DfResult<_>>()?;
    Ok(cast(&all.with_precision_and_scale(precision as u8, scale as i8)?, result)?)
}

fn multiply(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let result = columns[0].data_type();
    match (Numbers::new(&columns[1])?, Numbers::new(&columns[2])?, result) {
        (Numbers::Narrow(a, _), Numbers::Narrow(b, _), DataType::Decimal128(precision, _)) => {
            if let Some(products) = small_products(&a, &b, *precision) {
                return Ok(Arc::new(products.with_data_type(result.clone())));
            }
            let [a, b] = [a, b].map(|all| -> Box<dyn Datum> {
                match all.len() {
                    1 => Box::new(arrow_array::Scalar::new(all)),
                    _ => Box::new(all),
                }
            });
            let products = mul(&*a, &*b).map_err(|_| overflow(result))?;
            let products = products.as_primitive::<Decimal128Type>();
            let limit = 10_u128.pow((*precision).into());
            if products.values().iter().any(|digits| digits.unsigned_abs() >= limit) {
                products.validate_decimal_precision(*precision).map_err(|_| overflow(result))?;
            }
            Ok(Arc::new(products.clone().with_data_type(result.clone())))
        }
        (a, b, _) => {
            collect(result, rows, &|row| Ok(a.at(row).zip(b.at(row)).map(|(a, b)| a.multiply(b))))
        }
    }
}

/// Multiplies two columns whose values fit in 64 bits, as nearly all amounts do. That takes one
/// instruction per row. Returns `None` if a value is larger or a product exceeds the precision.
fn small_products(
    a: &Decimal128Array,
    b: &Decimal128Array,
    precision: u8,
) -> Option<Decimal128Array> {
    if a.len() != b.len() {
        return None;
    }
    let limit = 10_u128.pow(precision.into());
    let mut fits = true;
    let products = a.values().iter().zip(b.values()).map(|(&a, &b)| {
        let [small_a, small_b] = [a, b].map(|digits| i128::from(digits as i64));
        let product = small_a * small_b;
        fits &= (small_a == a) & (small_b == b) & (product.unsigned_abs() < limit);
        product
    });
    let products: Vec<i128> = products.collect();
    fits.then(|| Decimal128Array::new(products.into(), NullBuffer::union(a.nulls(), b.nulls())))
}

fn divide(
    columns: &[ArrayRef],
    rows: usize,
    compute: fn(Number, Number) -> Option<Number>,
) -> DfResult<ArrayRef> {
    let a = Numbers::new(&columns[1])?;
    let b = Numbers::new(&columns[2])?;
    collect(columns[0].data_type(), rows, &|row| match a.at(row).zip(b.at(row)) {
        Some((_, b)) if b.is_zero() => divided_by_zero(),
        both => Ok(both.map(|(a, b)| compute(a, b))),
    })
}

fn round(columns: &[ArrayRef], rows: usize, rounding: Rounding) -> DfResult<ArrayRef> {
    let values = Numbers::new(&columns[1])?;
    let places = RowValues::<Int64Type>::new(&columns[2]);
    collect(columns[0].data_type(), rows, &|row| {
        let both = values.at(row).zip(places.at(row));
        Ok(both.map(|(value, places)| value.round(places.clamp(-100, 100) as i32, rounding)))
    })
}

fn power(columns: &[ArrayRef], rows: usize) -> DfResult<ArrayRef> {
    let bases = Numbers::new(&columns[1])?;
    let exponents = RowValues::<Float64Type>::new(&columns[2]);
    let operands = |row| bases.at(row).zip(exponents.at(row));
    let exact = |(base, exponent): (Number, f64)| {
        base.power(Some(exponent as i16).filter(|whole| f64::from(*whole) == exponent)?)
    };
    if columns[0].data_type().is_decimal() {
        return collect(columns[0].data_type(), rows, &|row| Ok(operands(row).map(exact)));
    }
    // A very small power has lost digits that a float keeps.
    let nearest = |both| match exact(both).filter(|n| n.scale < MAX_SCALE || n.length() > 24) {
        Some(number) => Ok(number.to_float()),
        None => floats::power(both.0.to_float(), both.1),
    };
    let powers = (0..rows).map(|row| operands(row).map(nearest).transpose());
    Ok(Arc::new(powers.collect::<DfResult<Float64Array>>()?))
}
