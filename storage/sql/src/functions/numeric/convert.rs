//! Conversions between numeric types, also inside arrays and structs.
//!
//! Arrow's casts truncate to integers and scale in floating point, which turns 1.005 into 1.00.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::{CastOptions, cast_with_options};
use arrow::datatypes::{Float32Type, Float64Type};
use arrow_array::{Array, ArrayRef, Float64Array, StringArray, make_array};
use arrow_schema::{ArrowError, DataType, FieldRef};
use datafusion::common::exec_err;
use datafusion::error::Result as DfResult;

use super::Kernel;
use super::decimals::{Numbers, collect};
use super::number::Number;
use crate::scalar::Fails;

/// A decimal loses its trailing zeros as text, and a float keeps all its digits as a decimal.
pub(crate) const CONVERT: Kernel =
    Kernel("convert_number", Fails::Never, |c, _| convert(&c[1], c[0].data_type(), false));
/// Like [`CONVERT`], but a float keeps only its reliable digits, as in PostgreSQL's cast.
pub(crate) const APPROXIMATE: Kernel =
    Kernel("float_to_decimal", Fails::ForAny, |c, _| convert(&c[1], c[0].data_type(), true));

/// Reads text as a decimal. Arrow's cast rejects `1e2`, and reads an empty string as 0.
pub(crate) const PARSE: Kernel =
    Kernel("parse_decimal", Fails::ForAny, |columns, _| {
        let texts = cast(&columns[1], &DataType::Utf8)?;
        let texts = texts.as_string::<i32>();
        collect(columns[0].data_type(), texts.len(), &|row| match Number::parse(
            texts.value(row).trim(),
        ) {
            _ if texts.is_null(row) => Ok(None),
            None => Err(ArrowError::CastError(format!(
                "invalid input syntax for type numeric: {:?}",
                texts.value(row)
            ))
            .into()),
            number => Ok(Some(number)),
        })
    });

/// Returns the fields inside a nested type.
pub(crate) fn parts(data_type: &DataType) -> &[FieldRef] {
    match data_type {
        DataType::List(item)
        | DataType::LargeList(item)
        | DataType::FixedSizeList(item, _)
        | DataType::Map(item, _) => std::slice::from_ref(item),
        DataType::Struct(fields) => fields,
        _ => &[],
    }
}

/// Returns whether Arrow's cast gives the same result as [`CONVERT`].
pub(crate) fn is_plain(from: &DataType, to: &DataType) -> bool {
    match from {
        _ if from == to => true,
        _ if from.is_decimal() => to.is_decimal(),
        _ if from.is_floating() => *to == DataType::Float64 || !to.is_numeric(),
        _ => parts(from).iter().zip(parts(to)).all(|(a, b)| is_plain(a.data_type(), b.data_type())),
    }
}

fn cast(values: &dyn Array, to: &DataType) -> DfResult<ArrayRef> {
    Ok(cast_with_options(values, to, &CastOptions { safe: false, ..CastOptions::default() })?)
}

/// Formats decimals without trailing zeros.
fn trimmed(values: &ArrayRef) -> DfResult<ArrayRef> {
    let texts = cast(values, &DataType::Utf8)?;
    let trimmed = texts.as_string::<i32>().iter().map(|text| match text? {
        text if text.contains('.') => Some(text.trim_end_matches('0').trim_end_matches('.')),
        text => Some(text),
    });
    Ok(Arc::new(trimmed.collect::<StringArray>()))
}

/// Converts a column. If `shortens` is set, a float keeps only its reliable digits as a decimal.
pub fn convert(values: &ArrayRef, to: &DataType, shortens: bool) -> DfResult<ArrayRef> {
    let from = values.data_type();
    if is_plain(from, to) {
        return cast(values, to);
    }
    if from.is_nested() {
        let data = values.to_data();
        let children = data.child_data().iter().zip(parts(to)).map(|(child, field)| {
            Ok(convert(&make_array(child.clone()), field.data_type(), shortens)?.to_data())
        });
        let children = children.collect::<DfResult<Vec<_>>>()?;
        return Ok(make_array(
            data.into_builder().data_type(to.clone()).child_data(children).build()?,
        ));
    }
    if from.is_floating() {
        let digits = if *from == DataType::Float64 { f64::DIGITS } else { f32::DIGITS };
        let floats = cast(values, &DataType::Float64)?;
        return from_floats(floats.as_primitive(), to, shortens.then_some(digits as usize));
    }
    let numbers = Numbers::new(values)?;
    let rows = values.len();
    if to.is_floating() {
        let floats: Float64Array = (0..rows).map(|row| Some(numbers.at(row)?.to_float())).collect();
        from_floats(&floats, to, None)
    } else if to.is_string() {
        cast(&trimmed(values)?, to)
    } else {
        cast(
            &collect(&DataType::Decimal128(38, 0), rows, &|row| Ok(numbers.at(row).map(Some)))?,
            to,
        )
    }
}

fn from_floats(floats: &Float64Array, to: &DataType, digits: Option<usize>) -> DfResult<ArrayRef> {
    match to {
        _ if to.is_decimal() => collect(to, floats.len(), &|row| {
            Ok(floats.is_valid(row).then(|| Number::from_float(floats.value(row), digits)))
        }),
        _ if to.is_integer() => cast(&floats.unary::<_, Float64Type>(f64::round_ties_even), to),
        DataType::Float32 => Ok(Arc::new(floats.try_unary::<_, Float32Type, _>(|x| {
            match (x as f32).is_finite() == x.is_finite() {
                true => Ok(x as f32),
                false => exec_err!("{x:e} is out of range for real"),
            }
        })?)),
        _ => cast(floats, to),
    }
}
