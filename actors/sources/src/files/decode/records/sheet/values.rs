//! Converts cells to JSON, with ISO dates and numbers at display precision.

use calamine::Data;
use serde_json::{Number, Value};

use super::formulas;
use crate::files::decode::layout::shape::Shape;

/// Returns a cell as trimmed text.
pub fn text(cell: &Data) -> String {
    match value(cell) {
        _ if formulas::is_marker(cell) => String::new(),
        Value::String(text) => text.trim().to_owned(),
        Value::Null => String::new(),
        other => other.to_string(),
    }
}

/// Returns whether a cell is a duration, which only a text column can hold.
pub fn is_duration(cell: &Data) -> bool {
    matches!(cell, Data::DurationIso(_)) || matches!(cell, Data::DateTime(at) if at.is_duration())
}

/// Returns whether a cell is a number, or a text that becomes one.
pub fn is_quantity(cell: &Data) -> bool {
    match cell {
        Data::Int(_) | Data::Float(_) => true,
        Data::String(text) => {
            let is_code = matches!(text.trim().as_bytes(), [b'0', b'0'..=b'9', ..]);
            !is_code && Shape::of(text.trim()) == Shape::Number
        }
        _ => false,
    }
}

/// Converts a cell to its JSON value.
pub fn value(cell: &Data) -> Value {
    match cell {
        Data::Empty => Value::Null,
        Data::String(text) if text.trim().is_empty() => Value::Null,
        Data::String(text) | Data::DateTimeIso(text) | Data::DurationIso(text) => {
            Value::String(text.clone())
        }
        Data::Int(n) => Value::from(*n),
        Data::Float(n) => number(*n),
        Data::Bool(b) => Value::Bool(*b),
        Data::Error(e) => Value::String(e.to_string()),
        Data::DateTime(at) if at.is_duration() => duration(at.as_f64()),
        Data::DateTime(at) => match at.as_datetime() {
            // A time without a date.
            Some(time) if (0.0..1.0).contains(&at.as_f64()) => {
                Value::String(time.format("%H:%M:%S%.f").to_string())
            }
            Some(time) => Value::String(time.format("%Y-%m-%dT%H:%M:%S%.f").to_string()),
            None => number(at.as_f64()),
        },
    }
}

/// Formats a number of days as `[-]HH:MM:SS[.mmm]`, where the hours can exceed 23.
fn duration(days: f64) -> Value {
    let millis = (days.abs() * 86_400_000.0).round();
    if !(0.0..1e18).contains(&millis) {
        return number(days);
    }
    let sign = if days < 0.0 && millis > 0.0 { "-" } else { "" };
    let seconds = millis as u64 / 1_000;
    let fraction = match millis as u64 % 1_000 {
        0 => String::new(),
        rest => format!(".{rest:03}"),
    };
    let hours = seconds / 3_600;
    let minutes = seconds / 60 % 60;
    Value::String(format!("{sign}{hours:02}:{minutes:02}:{:02}{fraction}", seconds % 60))
}

/// Rounds to the 15 significant digits that spreadsheets keep, so that 0.1 + 0.2 is 0.3.
fn number(n: f64) -> Value {
    // Whole numbers up to 2^53 are exact, and may be identifiers.
    if n.fract() == 0.0 && n.abs() <= (1u64 << f64::MANTISSA_DIGITS) as f64 {
        return Value::from(n as i64);
    }
    let shown: f64 = format!("{n:.14e}").parse().unwrap_or(n);
    if shown.fract() == 0.0 && shown.abs() < 1e15 {
        return Value::from(shown as i64);
    }
    Number::from_f64(shown).map_or(Value::Null, Value::Number)
}
