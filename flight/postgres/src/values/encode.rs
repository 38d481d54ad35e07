//! Encodes Arrow columns in the text and binary formats, one column at a time.

use std::io::Write as _;
use std::sync::Arc;

use arrow::array::{
    Array, ArrayRef, AsArray as _, LargeBinaryArray, LargeBinaryBuilder, LargeStringArray,
};
use arrow::compute::{CastOptions, cast_with_options};
use arrow::datatypes::{
    ArrowPrimitiveType, DataType, Date32Type, DurationMicrosecondType, Field, FieldRef,
    Float32Type, Float64Type, Int16Type, Int32Type, Int64Type, IntervalMonthDayNanoType,
    Time64MicrosecondType, TimeUnit, TimestampMicrosecondType,
};
use arrow::json::writer::{EncoderOptions, make_encoder};
use bytes::BufMut;
use lakewright_proto::time::{DAY_US, INFINITY_DAY, MINUS_INFINITY_DAY};
use lakewright_query::query_error;
use lakewright_query::tables::parse_tid;
use lakewright_sql::functions::format_array;
use pgwire::api::Type;
use tokio_postgres::types::Kind;
use uuid::Uuid;

use super::columns::{Column, type_of};
use super::{EPOCH_DAYS, EPOCH_MICROS, numeric};
use crate::error::{Result, SqlState};

/// The encoded values of a column.
pub(crate) type Cells = LargeBinaryArray;

pub(crate) fn cell(cells: &Cells, row: usize) -> Option<&[u8]> {
    cells.is_valid(row).then(|| cells.value(row))
}

/// Writes a row as in a `DataRow` message or a binary `COPY`.
pub(crate) fn put_row(out: &mut impl BufMut, columns: &[Cells], row: usize) {
    out.put_i16(columns.len() as i16);
    columns.iter().for_each(|cells| put_value(out, cell(cells, row)));
}

fn put_value(out: &mut impl BufMut, value: Option<&[u8]>) {
    out.put_i32(value.map_or(-1, |bytes| bytes.len() as i32));
    out.put_slice(value.unwrap_or_default());
}

/// The settings that affect the text format.
pub(crate) struct Style {
    pub(crate) zone: String,
    pub(crate) extra_float_digits: i32,
}

/// Encodes the values of a result column.
pub(crate) fn encode(
    values: &ArrayRef,
    column: &Column,
    is_binary: bool,
    style: &Style,
) -> Result<Cells> {
    if !(column.is_padded && matches!(values.data_type(), DataType::Decimal128(_, 1..))) {
        return encode_as(values, &column.of, is_binary, style);
    }
    let padded = cast(values, &DataType::LargeUtf8)?;
    let texts = padded.as_string::<i64>().iter();
    let trimmed = texts.map(|text| Some(text?.trim_end_matches('0').trim_end_matches('.')));
    let trimmed: ArrayRef = Arc::new(trimmed.collect::<LargeStringArray>());
    encode_as(&trimmed, &column.of, is_binary, style)
}

fn encode_as(values: &ArrayRef, of: &Type, is_binary: bool, style: &Style) -> Result<Cells> {
    let is_binary = is_binary && *of != Type::TEXT;
    match values.data_type() {
        DataType::Null => Ok(Cells::new_null(values.len())),
        data_type if *of == Type::JSON && !data_type.is_string() => json(values),
        DataType::List(item) | DataType::LargeList(item) | DataType::FixedSizeList(item, _) => {
            array(values, item, of, is_binary, style)
        }
        _ if is_binary => with_infinities(binary(values, of, style)?, values, Some(of)),
        _ => with_infinities(text(values, style)?, values, None),
    }
}

/// Writes the days that stand for `infinity` and `-infinity` as such, in text or in a binary type.
fn with_infinities(cells: Cells, values: &ArrayRef, binary: Option<&Type>) -> Result<Cells> {
    let day = match values.data_type() {
        DataType::Date32 => 1,
        DataType::Timestamp(TimeUnit::Microsecond, _) => DAY_US,
        _ => return Ok(cells),
    };
    let bounds = [INFINITY_DAY, MINUS_INFINITY_DAY].map(|bound| i64::from(bound) * day);
    let numbers = cast(values, &DataType::Int64)?;
    let numbers = numbers.as_primitive::<Int64Type>().values();
    if !numbers.iter().any(|number| bounds.contains(number)) {
        return Ok(cells);
    }
    let spellings: [Vec<u8>; 2] = match binary {
        Some(&Type::DATE) => [i32::MAX, i32::MIN].map(|n| n.to_be_bytes().into()),
        Some(&Type::TIMESTAMP | &Type::TIMESTAMPTZ) => {
            [i64::MAX, i64::MIN].map(|n| n.to_be_bytes().into())
        }
        _ => ["infinity", "-infinity"].map(Vec::from),
    };
    each(&cells, |row, out| {
        let bound = bounds.iter().position(|bound| *bound == numbers[row]);
        out.write_all(bound.map_or(cells.value(row), |at| spellings[at].as_slice())).ok()
    })
}

/// Casts without turning invalid values into nulls.
fn cast(values: &dyn Array, to: &DataType) -> Result<ArrayRef> {
    Ok(cast_with_options(values, to, &CastOptions { safe: false, ..CastOptions::default() })?)
}

fn bytes_of(values: &dyn Array) -> Result<Cells> {
    Ok(cast(values, &DataType::LargeBinary)?.as_binary().clone())
}

/// Encodes each row that is not null. `write` returns `None` for a value that is out of range.
fn each(
    values: &dyn Array,
    mut write: impl FnMut(usize, &mut Vec<u8>) -> Option<()>,
) -> Result<Cells> {
    let mut cells = LargeBinaryBuilder::with_capacity(values.len(), values.len() * 8);
    let mut scratch = Vec::new();
    for row in 0..values.len() {
        if values.is_null(row) {
            cells.append_null();
            continue;
        }
        scratch.clear();
        write(row, &mut scratch).ok_or_else(|| {
            SqlState::OUT_OF_RANGE.error("a value is out of range for its PostgreSQL type")
        })?;
        cells.append_value(&scratch);
    }
    Ok(cells.finish())
}

fn fixed<T: ArrowPrimitiveType, const N: usize>(
    values: &ArrayRef,
    to_bytes: impl Fn(T::Native) -> Option<[u8; N]>,
) -> Result<Cells> {
    let values = cast(values, &T::DATA_TYPE)?;
    let values = values.as_primitive::<T>();
    each(values, |row, out| to_bytes(values.value(row)).map(|bytes| out.put_slice(&bytes)))
}

fn binary(values: &ArrayRef, of: &Type, style: &Style) -> Result<Cells> {
    match *of {
        Type::BOOL => fixed::<Int16Type, 1>(values, |v| Some([v as u8])),
        Type::INT2 => fixed::<Int16Type, 2>(values, |v| Some(v.to_be_bytes())),
        Type::INT4 => fixed::<Int32Type, 4>(values, |v| Some(v.to_be_bytes())),
        Type::OID => fixed::<Int64Type, 4>(values, |v| u32::try_from(v).ok().map(u32::to_be_bytes)),
        Type::INT8 => fixed::<Int64Type, 8>(values, |v| Some(v.to_be_bytes())),
        Type::FLOAT4 => fixed::<Float32Type, 4>(values, |v| Some(v.to_be_bytes())),
        Type::FLOAT8 => fixed::<Float64Type, 8>(values, |v| Some(v.to_be_bytes())),
        Type::TIME => fixed::<Time64MicrosecondType, 8>(values, |v| Some(v.to_be_bytes())),
        Type::DATE => {
            fixed::<Date32Type, 4>(values, |v| v.checked_sub(EPOCH_DAYS).map(i32::to_be_bytes))
        }
        Type::TIMESTAMP | Type::TIMESTAMPTZ => fixed::<TimestampMicrosecondType, 8>(values, |v| {
            v.checked_sub(EPOCH_MICROS).map(i64::to_be_bytes)
        }),
        Type::INTERVAL if matches!(values.data_type(), DataType::Duration(_)) => {
            fixed::<DurationMicrosecondType, 16>(values, |v| {
                Some(interval(v % DAY_US, (v / DAY_US) as i32, 0))
            })
        }
        Type::INTERVAL => fixed::<IntervalMonthDayNanoType, 16>(values, |v| {
            Some(interval(v.nanoseconds / 1_000, v.days, v.months))
        }),
        Type::NUMERIC => {
            let texts = text(values, style)?;
            each(&texts, |row, out| numeric::to_binary(str::from_utf8(texts.value(row)).ok()?, out))
        }
        Type::BYTEA => bytes_of(values),
        Type::JSONB => {
            // The first byte is the version of the format.
            let texts = text(values, style)?;
            each(&texts, |row, out| out.write_all(&[1]).and(out.write_all(texts.value(row))).ok())
        }
        Type::TID => {
            let texts = text(values, style)?;
            each(&texts, |row, out| {
                let (block, offset) = parse_tid(str::from_utf8(texts.value(row)).ok()?)?;
                out.write_all(&block.to_be_bytes()).and(out.write_all(&offset.to_be_bytes())).ok()
            })
        }
        Type::UUID => {
            let texts = text(values, style)?;
            each(&texts, |row, out| {
                out.write_all(Uuid::try_parse_ascii(texts.value(row)).ok()?.as_bytes()).ok()
            })
        }
        _ => text(values, style),
    }
}

fn interval(micros: i64, days: i32, months: i32) -> [u8; 16] {
    let mut bytes = [0; 16];
    let mut out = bytes.as_mut_slice();
    out.put_i64(micros);
    out.put_i32(days);
    out.put_i32(months);
    bytes
}

fn text(values: &ArrayRef, style: &Style) -> Result<Cells> {
    let format = |values: &ArrayRef| bytes_of(&format_array(values).map_err(|e| query_error(&e))?);
    let display = |values: &ArrayRef| bytes_of(&cast(values, &DataType::LargeUtf8)?);
    let timestamp = |zone: Option<&str>| {
        let micros = DataType::Timestamp(TimeUnit::Microsecond, zone.map(Arc::from));
        with_eras(format(&cast(values, &micros)?)?)
    };
    match type_of(values.data_type()) {
        Type::BOOL => fixed::<Int16Type, 1>(values, |v| Some(if v == 0 { *b"f" } else { *b"t" })),
        Type::FLOAT4 if style.extra_float_digits < 1 => {
            rounded(values, 6 + style.extra_float_digits)
        }
        Type::FLOAT8 if style.extra_float_digits < 1 => {
            rounded(values, 15 + style.extra_float_digits)
        }
        Type::FLOAT4 => format(&cast(values, &DataType::Float32)?),
        Type::FLOAT8 | Type::INTERVAL => format(values),
        Type::TIMESTAMP => timestamp(None),
        Type::TIMESTAMPTZ => timestamp(Some(style.zone.as_str())),
        Type::DATE => with_eras(display(&cast(values, &DataType::Date32)?)?),
        Type::TIME => {
            // A time of day has the format of an interval.
            let micros = cast(&cast(values, &Time64MicrosecondType::DATA_TYPE)?, &DataType::Int64)?;
            format(&cast(&micros, &DurationMicrosecondType::DATA_TYPE)?)
        }
        Type::BYTEA => {
            let bytes = bytes_of(values)?;
            each(&bytes, |row, out| write!(out, "\\x{}", hex::encode(bytes.value(row))).ok())
        }
        _ => display(values),
    }
}

/// Formats floats with a number of significant digits, like `%g` in C.
fn rounded(values: &ArrayRef, digits: i32) -> Result<Cells> {
    let values = cast(values, &DataType::Float64)?;
    let digits = digits.max(1);
    let values = values.as_primitive::<Float64Type>();
    each(values, |row, out| {
        let text = format!("{:.*e}", digits as usize - 1, values.value(row));
        let Some((mantissa, exponent)) = text.split_once('e') else {
            return out.write_all(text.replace("inf", "Infinity").as_bytes()).ok();
        };
        let exponent: i32 = exponent.parse().ok()?;
        if (-4..digits).contains(&exponent) {
            write!(out, "{}", text.parse::<f64>().ok()?).ok()
        } else {
            write!(out, "{}e{exponent:+03}", mantissa.parse::<f64>().ok()?).ok()
        }
    })
}

/// Replaces the signed years of ISO 8601, in which year 0 is 1 BC.
fn with_eras(dates: Cells) -> Result<Cells> {
    if !dates
        .iter()
        .flatten()
        .any(|d| matches!(d, [b'+' | b'-', ..] | [b'0', b'0', b'0', b'0', ..]))
    {
        return Ok(dates);
    }
    each(&dates, |row, out| {
        let date = str::from_utf8(dates.value(row)).ok()?;
        let (year, rest) = date.split_at(date.get(1..)?.find('-')? + 1);
        match year.parse::<i32>().ok()? {
            year @ 1.. => write!(out, "{year:04}{rest}").ok(),
            year => write!(out, "{:04}{rest} BC", 1 - year).ok(),
        }
    })
}

fn json(values: &ArrayRef) -> Result<Cells> {
    let field = Arc::new(Field::new("", values.data_type().clone(), true));
    let options = EncoderOptions::default().with_explicit_nulls(true);
    let mut encoder = make_encoder(&field, values.as_ref(), &options)?;
    each(values, |row, out| {
        encoder.encode(row, out);
        Some(())
    })
}

fn array(
    values: &ArrayRef,
    item: &FieldRef,
    of: &Type,
    is_binary: bool,
    style: &Style,
) -> Result<Cells> {
    let lists = cast(values, &DataType::LargeList(Arc::clone(item)))?;
    let lists = lists.as_list::<i64>();
    let offset = |row: usize| lists.value_offsets()[row] as usize;
    // A slice of a list column keeps the elements of all rows.
    let first = offset(0);
    let of = match (type_of(values.data_type()), of.kind()) {
        (Type::OID_VECTOR, _) => Type::OID,
        (_, Kind::Array(element)) => element.clone(),
        _ => type_of(item.data_type()),
    };
    let items = encode_as(
        &lists.values().slice(first, offset(lists.len()) - first),
        &of,
        is_binary,
        style,
    )?;
    let is_vector = matches!(type_of(values.data_type()), Type::INT2_VECTOR | Type::OID_VECTOR);
    each(lists, |row, out| {
        let elements = (offset(row)..offset(row + 1)).map(|at| cell(&items, at - first));
        if is_binary {
            let length = i32::try_from(elements.len()).ok()?;
            out.put_i32((length > 0).into());
            out.put_i32(elements.clone().any(|element| element.is_none()).into());
            out.put_u32(of.oid());
            if length > 0 {
                out.put_i32(length);
                out.put_i32(if is_vector { 0 } else { 1 });
            }
            elements.for_each(|element| put_value(out, element));
        } else if is_vector {
            out.extend(elements.flatten().collect::<Vec<_>>().join(&b' '));
        } else {
            out.push(b'{');
            for (at, element) in elements.enumerate() {
                out.extend((at > 0).then_some(b','));
                put_element(out, element);
            }
            out.push(b'}');
        }
        Some(())
    })
}

fn put_element(out: &mut Vec<u8>, element: Option<&[u8]>) {
    let Some(text) = element else { return out.put_slice(b"NULL") };
    let is_special = |c: &u8| b"{},\"\\ \t\n\r\x0B\x0C".contains(c);
    if !(text.is_empty() || text.eq_ignore_ascii_case(b"null") || text.iter().any(is_special)) {
        return out.put_slice(text);
    }
    out.push(b'"');
    for c in text {
        out.extend(matches!(c, b'"' | b'\\').then_some(b'\\'));
        out.push(*c);
    }
    out.push(b'"');
}
