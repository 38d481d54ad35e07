//! Casts a source's typed column to a field's type, where parsing its text would give the same
//! values and report nothing.

use std::ops::RangeInclusive;
use std::sync::Arc;

use arrow::compute::{max, min};
use arrow_array::cast::AsArray as _;
use arrow_array::types::{
    Date32Type, Decimal128Type, Float64Type, Int64Type, TimestampMicrosecondType,
};
use arrow_array::{ArrayRef, ArrowPrimitiveType, Decimal128Array, PrimitiveArray, RecordBatch};
use arrow_schema::DataType;
use lakewright_proto::time::DAY_US;
use lakewright_storage::pack::{FieldType, Path, Segment};

/// The days of the years 1 to 9999, whose text the parser accepts.
const DAYS: RangeInclusive<i64> = -719_162..=2_932_896;

/// Returns the column at a path, if its source has given it a type other than text.
pub fn typed_column<'a>(decoded: &'a RecordBatch, path: &Path) -> Option<&'a ArrayRef> {
    let ([Segment::Field(name)], []) = (path.0.as_slice(), path.1.as_slice()) else { return None };
    let column = decoded.column_by_name(name)?;
    (column.data_type().is_primitive() || column.data_type() == &DataType::Boolean)
        .then_some(column)
}

/// Returns the values at a path as `kind`, or `None` if their text must be parsed.
pub fn column(decoded: &RecordBatch, path: &Path, kind: FieldType) -> Option<ArrayRef> {
    let column = typed_column(decoded, path)?;
    Some(match (column.data_type(), kind) {
        (DataType::Int64, FieldType::Int) | (DataType::Boolean, FieldType::Bool) => {
            Arc::clone(column)
        }
        (DataType::Float64, FieldType::Float) => {
            let numbers = column.as_primitive::<Float64Type>();
            if !numbers.values().iter().all(|number| number.is_finite()) {
                return None;
            }
            // Adding zero normalizes -0.
            Arc::new(numbers.unary::<_, Float64Type>(|number| number + 0.0))
        }
        (DataType::Date32, FieldType::Date) => {
            let days = column.as_primitive::<Date32Type>();
            is_within(days, |day| DAYS.contains(&day.into())).then(|| Arc::clone(column))?
        }
        (DataType::Timestamp(..), FieldType::Timestamp | FieldType::LocalTimestamp) => {
            let times = column.as_primitive_opt::<TimestampMicrosecondType>()?;
            if !is_within(times, |at| DAYS.contains(&at.div_euclid(DAY_US))) {
                return None;
            }
            let zone = (kind == FieldType::Timestamp).then_some("UTC");
            Arc::new(times.clone().with_timezone_opt(zone))
        }
        (DataType::Int64, FieldType::Decimal { precision, scale }) => {
            let whole = column.as_primitive::<Int64Type>().unary(i128::from);
            rescale(&whole, 0, precision, scale)?
        }
        (DataType::Decimal128(_, places), FieldType::Decimal { precision, scale }) => {
            rescale(column.as_primitive(), *places, precision, scale)?
        }
        _ => return None,
    })
}

/// Tests the smallest and the largest value.
fn is_within<T: ArrowPrimitiveType>(
    values: &PrimitiveArray<T>,
    test: impl Fn(T::Native) -> bool,
) -> bool {
    min(values).into_iter().chain(max(values)).all(test)
}

/// Appends zeros to decimals with `places` fractional digits, unless a result does not fit.
fn rescale(values: &Decimal128Array, places: i8, precision: u8, scale: i8) -> Option<ArrayRef> {
    let zeros = u32::try_from(scale.checked_sub(places)?).ok()?;
    let limit = 10_u128.checked_pow(u32::from(precision).checked_sub(zeros)?)?;
    if !is_within(values, |value| value.unsigned_abs() < limit) {
        return None;
    }
    let factor = 10_i128.checked_pow(zeros)?;
    let scaled = match factor {
        1 => values.clone(),
        // The values behind nulls are arbitrary.
        _ => values.unary::<_, Decimal128Type>(|value| value.wrapping_mul(factor)),
    };
    Some(Arc::new(scaled.with_precision_and_scale(precision, scale).ok()?))
}
