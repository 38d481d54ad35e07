//! Parses string columns into an entity's types.

use std::borrow::Cow;
use std::sync::Arc;

use arrow_array::builder::{PrimitiveBuilder, StringBuilder};
use arrow_array::cast::AsArray as _;
use arrow_array::types::{
    Date32Type, Decimal128Type, Float64Type, Int64Type, IntervalMonthDayNanoType,
    Time64MicrosecondType, TimestampMicrosecondType,
};
use arrow_array::{
    Array, ArrayRef, BooleanArray, Date32Array, Decimal128Array, Float64Array, Int64Array,
    PrimitiveArray, RecordBatch, StringArray, TimestampMicrosecondArray,
};
use arrow_schema::{ArrowError, DataType, Field, FieldRef};
use lakewright_proto::time::DAY_US;
use lakewright_storage::pack::{
    FieldDef, FieldSource, FieldType, Format, OnError, Path, Transform,
};
use lakewright_storage::table::literals;

use super::cast;
use super::extract::{text_lists, texts};
use super::floats::without_noise;
use super::lenient::{self, LenientValue};
use super::parse::{self, Unreadable};
use crate::pipeline::scan::layout::NUMBER;
use crate::pipeline::verdict::reject::{Reason, Reject};
use crate::pipeline::verdict::row_state::RowState;

/// The error for a value that does not match its field's `format`.
pub const OTHER_FORMAT: &str = "does not match the field's `format`";

/// The error for a number with an ambiguous separator.
const AMBIGUOUS: &str = "has an ambiguous thousands or decimal separator (set the field's `format` to '1,234.56' \
     or '1.234,56')";

/// Converts a value from a custom format to canonical form.
pub fn canonicalize<'a>(
    format: Option<&Format>,
    value: &'a str,
) -> Result<Cow<'a, str>, Unreadable> {
    let Some(format) = format.filter(|_| !value.trim().is_empty()) else { return Ok(value.into()) };
    if format.is_conversion() {
        return Ok(convert(format, value).map_or(value.into(), Cow::Owned));
    }
    let mut canonical = String::new();
    if format.canonicalize(value.trim(), &mut canonical) {
        return Ok(canonical.into());
    }
    // Retry without the currency symbol.
    canonical.clear();
    let bare =
        matches!(format, Format::Number { .. }).then(|| lenient::strip_currency(value)).flatten();
    let reads = bare.is_some_and(|bare| format.canonicalize(&bare, &mut canonical));
    reads.then(|| canonical.into()).ok_or((Reason::Schema, OTHER_FORMAT))
}

/// Converts a value, unless it lacks the format's type. The column then parses it as usual.
fn convert(format: &Format, value: &str) -> Option<String> {
    if *format == Format::Nanoseconds {
        return with_nine_places(value);
    }
    if *format == Format::Timestamp {
        let at = chrono::DateTime::from_timestamp_micros(parse::timestamp(value).ok()??)?;
        return Some(at.date_naive().to_string());
    }
    let is_true = match (parse::boolean(value), lenient::boolean(value)) {
        (Ok(Some(value)), _) => value,
        (_, Some(LenientValue::Canonical(word))) => word == "true",
        _ => return None,
    };
    Some(u8::from(is_true).to_string())
}

/// Pads the fraction of a timestamp, so that timestamps with one offset sort as text.
fn with_nine_places(value: &str) -> Option<String> {
    let (seconds, rest) = value.split_at_checked("2026-01-01T00:00:00".len())?;
    parse::timestamp(value).ok().filter(|_| seconds.as_bytes()[16] == b':')?;
    let rest = rest.strip_prefix('.').unwrap_or(rest);
    let (fraction, offset) = rest.split_at(rest.bytes().take_while(u8::is_ascii_digit).count());
    Some(format!("{seconds}.{fraction:0<9}{offset}"))
}

/// Builds a field's typed column.
pub fn column(
    batch: &RecordBatch,
    def: &FieldDef,
    path: &Path,
    transform: &Transform,
    field: &Field,
    rows: &mut RowState,
) -> Result<ArrayRef, ArrowError> {
    if keeps_values(transform)
        && let Some(values) = cast::column(batch, path, def.kind)
    {
        return Ok(values);
    }
    match field.data_type() {
        DataType::List(item) => list(batch, def, path, item, rows),
        _ => scalars(apply_transform(texts(batch, path)?, def, transform, rows), def, rows),
    }
}

/// Builds a list column. `on_error` applies to the whole list if one element does not fit.
fn list(
    batch: &RecordBatch,
    def: &FieldDef,
    path: &Path,
    item: &FieldRef,
    rows: &mut RowState,
) -> Result<ArrayRef, ArrowError> {
    let lists = if def.reads_array_text() {
        let text = texts(batch, path)?;
        let lists = literals::arrays(&text);
        for (row, value) in text.iter().enumerate().filter(|(row, _)| lists.is_null(*row)) {
            if let Some(value) = value.filter(|value| !value.trim().is_empty()) {
                let why = "is not a one-dimensional array that starts at index 1";
                report_parse_error(row, value, def, rows, Reason::Schema, why);
            }
        }
        lists
    } else {
        text_lists(batch, path, &Arc::new(Field::new_list_field(DataType::Utf8, true)))?
    };
    let text = lists.values().as_string::<i32>();
    let offsets = lists.value_offsets();
    let element = FieldDef { kind: def.kind.element(), on_error: OnError::Reject, ..def.clone() };
    let values: ArrayRef = match element.kind {
        // A scalar's rounding would need a flag on the row.
        FieldType::Decimal { precision, scale } => {
            let exact = text.iter().map(|text| parse::decimal(text?, precision, scale).ok()?);
            Arc::new(exact.collect::<Decimal128Array>().with_precision_and_scale(precision, scale)?)
        }
        _ => {
            let mut lossy = vec![false; text.len()];
            for row in (0..lists.len()).filter(|row| rows.is_lossy(*row)) {
                lossy[offsets[row] as usize..offsets[row + 1] as usize].fill(true);
            }
            let mut elements = RowState::default();
            elements.set_lossy_rows(lossy);
            scalars(text.clone(), &element, &mut elements)?
        }
    };
    if values.null_count() > text.null_count() {
        let why = format!("has an element that does not fit {}", element.kind);
        for row in (0..lists.len()).filter(|row| lists.is_valid(*row)) {
            let mut places = offsets[row] as usize..offsets[row + 1] as usize;
            if let Some(at) = places.find(|at| values.is_null(*at) && text.is_valid(*at)) {
                report_parse_error(row, text.value(at), def, rows, Reason::Schema, &why);
            }
        }
    }
    literals::with_elements(&lists, item, values)
}

fn scalars(text: StringArray, def: &FieldDef, rows: &mut RowState) -> Result<ArrayRef, ArrowError> {
    Ok(match def.kind {
        FieldType::Text if def.strips_padding() => {
            Arc::new(text.iter().map(|v| Some(v?.trim_end_matches(' '))).collect::<StringArray>())
        }
        FieldType::Text | FieldType::Json | FieldType::TextList | FieldType::List(_) => {
            Arc::new(text)
        }
        FieldType::LocalTimestamp => Arc::new(read_unbounded::<TimestampMicrosecondType>(
            &text,
            def,
            rows,
            parse::timestamp,
            infinite_time,
        )),
        FieldType::Time => Arc::new(read::<Time64MicrosecondType>(&text, def, rows, parse::time)),
        FieldType::Interval => {
            Arc::new(read::<IntervalMonthDayNanoType>(&text, def, rows, parse::interval))
        }
        FieldType::Int => Arc::new(read::<Int64Type>(&text, def, rows, parse::int)),
        FieldType::Float => Arc::new(read_unbounded::<Float64Type>(
            &text,
            def,
            rows,
            parse::float,
            parse::non_finite,
        )),
        FieldType::Date => Arc::new(read_unbounded::<Date32Type>(
            &text,
            def,
            rows,
            parse::date,
            parse::infinite_day,
        )),
        FieldType::Timestamp => Arc::new(
            read_unbounded::<TimestampMicrosecondType>(
                &text,
                def,
                rows,
                parse::timestamp,
                infinite_time,
            )
            .with_timezone("UTC"),
        ),
        FieldType::Decimal { precision, scale } => {
            let values =
                read::<Decimal128Type>(&text, def, rows, |t| parse::decimal(t, precision, scale));
            Arc::new(values.with_precision_and_scale(precision, scale)?)
        }
        FieldType::Bool => {
            let values =
                (0..text.len()).map(|row| parse_value(&text, row, def, rows, parse::boolean));
            Arc::new(BooleanArray::from_iter(values))
        }
    })
}

fn read<T: arrow_array::types::ArrowPrimitiveType>(
    text: &StringArray,
    def: &FieldDef,
    rows: &mut RowState,
    parse: impl Fn(&str) -> Result<Option<T::Native>, Unreadable>,
) -> PrimitiveArray<T> {
    let mut values = PrimitiveBuilder::<T>::with_capacity(text.len());
    for row in 0..text.len() {
        values.append_option(parse_value(text, row, def, rows, &parse));
    }
    values.finish()
}

/// Like [`read`], for a type that also has the values of `non_finite`.
fn read_unbounded<T: arrow_array::types::ArrowPrimitiveType>(
    text: &StringArray,
    def: &FieldDef,
    rows: &mut RowState,
    parse: impl Fn(&str) -> Result<Option<T::Native>, Unreadable>,
    non_finite: impl Fn(&str) -> Option<T::Native>,
) -> PrimitiveArray<T> {
    let mut values = PrimitiveBuilder::<T>::with_capacity(text.len());
    for (row, value) in text.iter().enumerate() {
        let special = value.and_then(&non_finite).filter(|_| !rows.is_lossy(row));
        values.append_option(special.or_else(|| parse_value(text, row, def, rows, &parse)));
    }
    values.finish()
}

fn infinite_time(text: &str) -> Option<i64> {
    parse::infinite_day(text).map(|day| i64::from(day) * DAY_US)
}

fn is_exact_number(def: &FieldDef) -> bool {
    matches!(def.kind, FieldType::Int | FieldType::Decimal { .. })
}

fn parse_value<V>(
    text: &StringArray,
    row: usize,
    def: &FieldDef,
    rows: &mut RowState,
    parse: impl Fn(&str) -> Result<Option<V>, Unreadable>,
) -> Option<V> {
    if text.is_null(row) {
        return None;
    }
    let value = text.value(row);
    let ambiguous = (Reason::Schema, AMBIGUOUS);
    let mut number = Cow::Borrowed(value);
    let wrong = match parse(value) {
        Ok(_)
            if rows.is_csv_row(row)
                && has_ambiguous_format(def)
                && lenient::is_ambiguous(value) =>
        {
            ambiguous
        }
        Ok(value) => return value,
        Err((Reason::Schema, why)) => {
            let read = match def.kind {
                FieldType::Int => lenient::number(value, def.on_error != OnError::Round),
                FieldType::Decimal { .. } | FieldType::Float => lenient::number(value, false),
                FieldType::Bool => lenient::boolean(value),
                _ => lenient::other(value),
            };
            match read {
                Some(LenientValue::Nothing) => return None,
                Some(LenientValue::NoValue)
                    if is_exact_number(def)
                        && !rows.is_lossy(row)
                        && parse::non_finite(value).is_some() =>
                {
                    (Reason::Schema, "is not a finite number, which only a float64 can store")
                }
                Some(LenientValue::NoValue) => {
                    rows.flag(row, &format!("no_value:{}", def.display_name()));
                    return None;
                }
                Some(LenientValue::Canonical(canonical)) => match parse(&canonical) {
                    Ok(value) => return value,
                    Err(wrong) => {
                        number = Cow::Owned(canonical);
                        wrong
                    }
                },
                Some(LenientValue::Ambiguous) => ambiguous,
                None => (Reason::Schema, why),
            }
        }
        Err(wrong) => wrong,
    };
    let rounded = without_noise(number.trim()).filter(|_| wrong.0 == Reason::OutOfRange);
    if let Some(Ok(rounded)) = rounded.map(|rounded| parse(&rounded)) {
        rows.flags.add(row, &format!("rounded:{}", def.display_name()));
        return rounded;
    }
    let scale = match def.kind {
        FieldType::Decimal { scale, .. } => Some(scale),
        FieldType::Int => Some(0),
        _ => None,
    };
    if let (OnError::Round, Reason::OutOfRange, Some(scale)) = (def.on_error, wrong.0, scale)
        && let Some(Ok(rounded)) = round(&number, scale).map(|rounded| parse(&rounded))
    {
        rows.flag(row, &format!("rounded:{}", def.display_name()));
        return rounded;
    }
    report_parse_error(row, value, def, rows, wrong.0, wrong.1);
    None
}

/// Returns whether the field has neither a format nor a scale that disambiguates `12.500`.
fn has_ambiguous_format(def: &FieldDef) -> bool {
    matches!(def.kind, FieldType::Int | FieldType::Decimal { scale: ..3, .. })
        && matches!(&def.source, FieldSource::Path(_, transform) if transform.format.is_none())
}

/// Rounds a decimal to `scale` places, with ties away from zero.
fn round(text: &str, scale: i8) -> Option<String> {
    let (places, exact) = (scale + 1..=scale + 38)
        .find_map(|places| Some((places, parse::decimal(text, 38, places).ok()??)))?;
    let unit = 10_i128.pow(u32::from(places.abs_diff(scale)));
    Some(format!("{}e{}", (exact + exact.signum() * (unit / 2)) / unit, -scale))
}

fn report_parse_error(
    row: usize,
    text: &str,
    def: &FieldDef,
    rows: &mut RowState,
    reason: Reason,
    why: &str,
) {
    let shown: String = text.chars().take(100).collect();
    match def.on_error {
        // Only the key and version of a delete matter.
        _ if rows.is_delete(row) => {}
        OnError::Reject => {
            let reason = if reason == Reason::OutOfRange { reason } else { Reason::Schema };
            rows.reject(
                row,
                Reject {
                    reason,
                    detail: format!("{} {why}: {shown:?}", def.display_name()),
                    rule: Some(format!("type:{}", def.display_name())),
                },
            );
        }
        OnError::Flag | OnError::Round => {
            rows.flag(row, &format!("unreadable:{}", def.display_name()));
        }
    }
}

fn keeps_values(transform: &Transform) -> bool {
    transform.format.is_none() && transform.map.is_none() && transform.otherwise.is_none()
}

fn apply_transform(
    text: StringArray,
    def: &FieldDef,
    transform: &Transform,
    rows: &mut RowState,
) -> StringArray {
    let Transform { format, map, otherwise, only_mapped, flag_unknown } = transform;
    if keeps_values(transform) {
        return text;
    }
    let mut out = StringBuilder::with_capacity(text.len(), text.len() * 12);
    for row in 0..text.len() {
        let value = text.is_valid(row).then(|| text.value(row));
        let number = value.and_then(|v| v.strip_suffix(NUMBER));
        let value = number.or(value);
        let mapped = value.and_then(|v| map.as_ref()?.get(v)).map(String::as_str);
        if value.is_some() && map.is_some() && mapped.is_none() && *flag_unknown {
            rows.flag(row, &format!("unknown:{}", def.display_name()));
        }
        let unmapped = value.filter(|_| !*only_mapped && mapped.is_none());
        // The format applies to strings, not to JSON numbers.
        let format = format.as_ref().filter(|format| number.is_none() || format.is_conversion());
        match unmapped.map(|text| canonicalize(format, text)).transpose() {
            Ok(canonical) => {
                out.append_option(mapped.or(canonical.as_deref()).or(otherwise.as_deref()))
            }
            Err(_) if unmapped.is_some_and(lenient::is_null_marker) => out.append_null(),
            Err(_) if !rows.is_lossy(row) && unmapped.and_then(parse::non_finite).is_some() => {
                out.append_option(unmapped)
            }
            // A source with more places than the field can write small values as 0E-8.
            Err(_) if def.on_error == OnError::Round && unmapped.is_some_and(has_exponent) => {
                out.append_option(unmapped)
            }
            Err((reason, why)) => {
                report_parse_error(row, unmapped.unwrap_or_default(), def, rows, reason, why);
                out.append_null();
            }
        }
    }
    out.finish()
}

fn has_exponent(text: &str) -> bool {
    text.contains(['e', 'E']) && text.trim().parse::<f64>().is_ok()
}

/// Downcasts to a decimal array.
pub fn decimals(array: &ArrayRef) -> Option<&Decimal128Array> {
    array.as_any().downcast_ref()
}

/// Downcasts to an integer array.
pub fn ints(array: &ArrayRef) -> Option<&Int64Array> {
    array.as_any().downcast_ref()
}

/// Downcasts to a float array.
pub fn floats(array: &ArrayRef) -> Option<&Float64Array> {
    array.as_any().downcast_ref()
}

/// Downcasts to a date array.
pub fn dates(array: &ArrayRef) -> Option<&Date32Array> {
    array.as_any().downcast_ref()
}

/// Downcasts to a timestamp array.
pub fn timestamps(array: &ArrayRef) -> Option<&TimestampMicrosecondArray> {
    array.as_any().downcast_ref()
}
