//! The values and number formats of a spreadsheet.

use arrow::datatypes::DataType;
use chrono::{NaiveDate, NaiveDateTime, NaiveTime};
use lakewright_metrics::Format;

/// The significant digits that Excel keeps.
const EXCEL_DIGITS: usize = 15;

/// A value in a spreadsheet. None is a formula.
#[derive(Debug, PartialEq)]
pub enum SheetCell {
    /// A null.
    Empty,
    /// A string.
    Text(String),
    /// A Boolean.
    Flag(bool),
    /// A number, or a time in days since 1899-12-30.
    Number(f64),
}

/// Escapes the literal characters of a pattern that fits a type. Excel has no quarters.
pub fn excel_pattern(pattern: &str, of: &DataType) -> Option<String> {
    let codes = match pattern.contains("yyyy") {
        true if matches!(of, DataType::Date32 | DataType::Timestamp(..))
            && Format::parse(pattern).is_ok_and(|format| format.suits_spreadsheets()) =>
        {
            "ymd -"
        }
        false if of.is_numeric() => "#0,.%$ ",
        _ => return None,
    };
    Some(
        pattern
            .chars()
            .flat_map(|c| (!codes.contains(c)).then_some('\\').into_iter().chain([c]))
            .collect(),
    )
}

/// Returns the format of a type that no definition formats.
pub fn number_format(of: &DataType) -> String {
    match of {
        DataType::Date32 => "yyyy-mm-dd".to_owned(),
        DataType::Timestamp(..) => "yyyy-mm-dd hh:mm:ss".to_owned(),
        DataType::Time64(_) => "hh:mm:ss".to_owned(),
        DataType::Decimal128(_, scale @ 1..=6) => format!("#,##0.{}", "0".repeat(*scale as usize)),
        _ if of.is_integer() => "0".to_owned(),
        _ => "General".to_owned(),
    }
}

/// Converts a value. It stays text if Excel would change it.
pub fn cell(text: Option<String>, of: &DataType) -> SheetCell {
    let Some(text) = text else { return SheetCell::Empty };
    let days = |at: NaiveDateTime| at.and_utc().timestamp_micros() as f64 / 86_400e6;
    // Excel's calendar is correct from March 1900 to the year 9999.
    let serial = |at| Some(days(at) + 25_569.0).filter(|day| (61.0..2_958_466.0).contains(day));
    let number = match of {
        DataType::Boolean => return SheetCell::Flag(text == "true"),
        DataType::Date32 => {
            text.parse::<NaiveDate>().ok().map(NaiveDateTime::from).and_then(serial)
        }
        DataType::Timestamp(..) => {
            NaiveDateTime::parse_and_remainder(&text, "%Y-%m-%dT%H:%M:%S%.f")
                .ok()
                .and_then(|(at, _zone)| serial(at))
        }
        DataType::Time64(_) => {
            text.parse::<NaiveTime>().ok().map(|at| days(NaiveDate::default().and_time(at)))
        }
        _ if of.is_floating() => text.parse::<f64>().ok().filter(|n| n.is_finite()),
        _ if of.is_numeric() => {
            let digits =
                if text.contains('.') { text.trim_end_matches('0') } else { text.as_str() };
            let digits =
                digits.chars().filter(char::is_ascii_digit).skip_while(|c| *c == '0').count();
            text.parse::<f64>().ok().filter(|_| digits <= EXCEL_DIGITS)
        }
        _ => None,
    };
    number.map_or(SheetCell::Text(text), SheetCell::Number)
}
