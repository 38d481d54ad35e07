//! Estimates the maximum output size and work of a function call before it runs.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::compute::cast;
use arrow::compute::kernels::length::length;
use arrow::datatypes::{Float64Type, IntervalMonthDayNano, IntervalMonthDayNanoType};
use arrow_array::{Array as _, ArrayRef, Float64Array};
use arrow_schema::{DataType, IntervalUnit, TimeUnit};
use datafusion::common::ScalarValue;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::ColumnarValue;

/// The overhead per value in bytes, and the size assumed for fixed-width values.
const VALUE: f64 = 16.0;
/// The assumed length of a non-string value formatted as a string.
const AS_TEXT: f64 = 24.0;
/// Maximum bytes per UTF-8 character.
const CHARACTER: f64 = 4.0;

/// Returns the maximum output size of a call in bytes.
pub(super) fn output_bytes(name: &str, args: &[ColumnarValue], rows: usize) -> DfResult<f64> {
    let argument_bytes: Vec<f64> = args.iter().map(|a| bytes(a, rows)).collect::<DfResult<_>>()?;
    let first: f64 = argument_bytes.first().copied().unwrap_or(0.0);
    let all: f64 = argument_bytes.iter().sum();
    Ok(match name {
        "levenshtein" => 0.0,
        "encode" => first * 2.0,
        "translate" => first * CHARACTER,
        "concat_ws" => all + first * args.len() as f64,
        "||" | "array_append" | "array_concat" | "array_prepend" | "concat" | "make_array"
        | "overlay" => all,
        "initcap" | "lower" | "reverse" | "upper" => all,
        "array_replace_all" | "array_replace_n" | "array_resize" | "array_to_string"
        | "regexp_replace" | "replace" => first + by_row(name, args, rows)?,
        _ => by_row(name, args, rows)?,
    })
}

/// Returns the number of character pairs that a call compares.
pub(super) fn pairs(args: &[ColumnarValue], rows: usize) -> DfResult<f64> {
    let first = Measure::new(args.first(), lengths)?;
    let second = Measure::new(args.get(1), lengths)?;
    Ok((0..rows).map(|row| first.at(row) * second.at(row)).sum())
}

/// Returns the size of an array in bytes, excluding unused parts of shared buffers.
pub(super) fn size(values: &ArrayRef) -> DfResult<f64> {
    Ok(match values.data_type() {
        DataType::Utf8View => values.as_string_view().lengths().map(|n| f64::from(n) + VALUE).sum(),
        DataType::List(_) => {
            let list = values.as_list::<i32>();
            let from = list.value_offsets()[0] as usize;
            let to = list.value_offsets()[list.len()] as usize;
            size(&list.values().slice(from, to - from))? + (list.len() * size_of::<i32>()) as f64
        }
        _ => values.to_data().get_slice_memory_size()? as f64,
    })
}

fn bytes(arg: &ColumnarValue, rows: usize) -> DfResult<f64> {
    match arg {
        // Exclude the `ScalarValue` wrapper.
        ColumnarValue::Scalar(value) => {
            Ok((value.size().saturating_sub(size_of::<ScalarValue>()) as f64 + 8.0) * rows as f64)
        }
        ColumnarValue::Array(values) => size(values),
    }
}

fn by_row(name: &str, args: &[ColumnarValue], rows: usize) -> DfResult<f64> {
    let of = |at: usize, measure: Kind| Measure::new(args.get(at), measure);
    let (first, second, third) = match (name, args.len()) {
        ("repeat", _) => (of(0, lengths)?, of(1, numbers)?, Measure::default()),
        ("lpad" | "rpad", _) => (Measure::default(), of(1, numbers)?, Measure::default()),
        ("array_repeat", _) => (of(0, widths)?, of(1, numbers)?, Measure::default()),
        ("array_resize", _) => (of(2, widths)?, of(1, numbers)?, Measure::default()),
        ("array_replace_all" | "array_replace_n", _) => {
            (of(0, lengths)?, Measure::default(), of(2, widths)?)
        }
        ("array_to_string", _) => (of(0, leaves)?, of(1, lengths)?, of(2, lengths)?),
        ("range" | "generate_series", 1) => {
            (Measure::default(), of(0, numbers)?, Measure::default())
        }
        ("range" | "generate_series", _) => (of(0, numbers)?, of(1, numbers)?, of(2, numbers)?),
        _ => (of(0, lengths)?, of(1, lengths)?, of(2, lengths)?),
    };
    let row_bytes: fn(f64, f64, f64) -> f64 = match name {
        "repeat" => |text, times, _| text * times,
        "lpad" | "rpad" => |_, wanted, _| wanted * CHARACTER,
        "array_repeat" | "array_resize" => |value, times, _| value.max(VALUE) * times,
        "array_replace_all" | "array_replace_n" => |elements, _, by| elements * by,
        "array_to_string" => |elements, between, of_null| elements * (between + of_null + AS_TEXT),
        "replace" => |text, from, to| (text / from.max(1.0) + 1.0) * to,
        "regexp_replace" => |text, _, to| (text + 1.0) * to,
        _ => |from, to, step| (to - from).abs() / step.abs().max(1.0) * 8.0,
    };
    Ok((0..rows).map(|row| row_bytes(first.at(row), second.at(row), third.at(row)).max(0.0)).sum())
}

type Kind = fn(&ArrayRef) -> DfResult<ArrayRef>;

/// A number for each row.
#[derive(Default)]
struct Measure(Option<Float64Array>);

impl Measure {
    fn new(arg: Option<&ColumnarValue>, measure: Kind) -> DfResult<Self> {
        let values = match arg {
            None | Some(ColumnarValue::Scalar(ScalarValue::Null)) => return Ok(Self(None)),
            Some(ColumnarValue::Scalar(value)) => value.to_array()?,
            Some(ColumnarValue::Array(values)) => Arc::clone(values),
        };
        let measured = cast(&measure(&values)?, &DataType::Float64)?;
        Ok(Self(Some(measured.as_primitive::<Float64Type>().clone())))
    }

    /// Returns the value for a row, broadcasting a scalar.
    fn at(&self, row: usize) -> f64 {
        let Some(values) = &self.0 else { return 0.0 };
        let row = if values.len() == 1 { 0 } else { row };
        if row < values.len() && values.is_valid(row) { values.value(row) } else { 0.0 }
    }
}

fn lengths(values: &ArrayRef) -> DfResult<ArrayRef> {
    match values.data_type() {
        DataType::Utf8
        | DataType::LargeUtf8
        | DataType::Utf8View
        | DataType::List(_)
        | DataType::LargeList(_) => Ok(length(values.as_ref())?),
        _ => Ok(Arc::new(Float64Array::new_null(values.len()))),
    }
}

/// Counts the leaf elements of nested lists.
fn leaves(values: &ArrayRef) -> DfResult<ArrayRef> {
    let DataType::List(_) = values.data_type() else {
        return Ok(Arc::new(Float64Array::from_value(1.0, values.len())));
    };
    let list = values.as_list::<i32>();
    let inner = leaves(list.values())?;
    let inner = inner.as_primitive::<Float64Type>().values();
    let of_row = |ends: &[i32]| inner[ends[0] as usize..ends[1] as usize].iter().sum::<f64>();
    Ok(Arc::new(list.value_offsets().windows(2).map(of_row).map(Some).collect::<Float64Array>()))
}

/// Returns the size of each value in bytes.
fn widths(values: &ArrayRef) -> DfResult<ArrayRef> {
    let element_bytes = match values.data_type() {
        DataType::Utf8 | DataType::LargeUtf8 | DataType::Utf8View => 1.0,
        DataType::List(_) => {
            let elements = widths(values.as_list::<i32>().values())?;
            elements.as_primitive::<Float64Type>().iter().flatten().fold(VALUE, f64::max)
        }
        // Use the average for fixed-width types and structs.
        _ => {
            let average = size(values)? / values.len().max(1) as f64;
            return Ok(Arc::new(Float64Array::from_value(average.max(VALUE), values.len())));
        }
    };
    let lengths = cast(&lengths(values)?, &DataType::Float64)?;
    Ok(Arc::new(
        lengths
            .as_primitive::<Float64Type>()
            .unary::<_, Float64Type>(|n| n.mul_add(element_bytes, VALUE)),
    ))
}

/// Converts timestamps and intervals to microseconds, and passes numbers through.
fn numbers(values: &ArrayRef) -> DfResult<ArrayRef> {
    match values.data_type() {
        DataType::Date32 | DataType::Date64 | DataType::Timestamp(..) => {
            let micros = cast(values, &DataType::Timestamp(TimeUnit::Microsecond, None))?;
            Ok(cast(&micros, &DataType::Int64)?)
        }
        DataType::Interval(IntervalUnit::MonthDayNano) => {
            let steps = values.as_primitive::<IntervalMonthDayNanoType>();
            let micros = |s: IntervalMonthDayNano| {
                (f64::from(s.months) * 30.0 + f64::from(s.days)) * 86_400e6
                    + s.nanoseconds as f64 / 1e3
            };
            Ok(Arc::new(steps.iter().map(|s| s.map(micros)).collect::<Float64Array>()))
        }
        _ => Ok(Arc::clone(values)),
    }
}
