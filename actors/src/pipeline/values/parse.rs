//! Locale-independent parsers for numbers, dates and timestamps. Only floats are rounded.

use arrow::compute::kernels::cast_utils::string_to_time_nanoseconds;
use arrow_buffer::IntervalMonthDayNano;
use chrono::NaiveDate;
use lakewright_proto::time::{INFINITY_DAY, MINUS_INFINITY_DAY};
use lakewright_storage::table::literals;

use crate::pipeline::verdict::reject::Reason;

/// The reason code and message of a parse error.
pub type Unreadable = (Reason, &'static str);

/// Parses a decimal into its unscaled value. Digits beyond the scale must be zero, so money is
/// never rounded. An empty string is null, `12.` is 12, and exponents are applied exactly.
pub fn decimal(text: &str, precision: u8, scale: i8) -> Result<Option<i128>, Unreadable> {
    if let Some(value) = short_decimal(text.as_bytes(), precision, scale) {
        return Ok(Some(value.into()));
    }
    let text = text.trim();
    if text.is_empty() {
        return Ok(None);
    }
    let wrong = (Reason::Schema, "is not a decimal number");
    let (mantissa, exponent) = match text.find(['e', 'E']) {
        Some(at) => (&text[..at], text[at + 1..].parse::<i32>().map_err(|_| wrong)?),
        None => (text, 0),
    };
    let (negative, digits) = match mantissa.as_bytes().first() {
        Some(b'-') => (true, &mantissa[1..]),
        Some(b'+') => (false, &mantissa[1..]),
        _ => (false, mantissa),
    };
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
    if whole.is_empty() && fraction.is_empty() {
        return Err(wrong);
    }
    let too_large = (Reason::OutOfRange, "does not fit its decimal type");
    let inexact = (Reason::OutOfRange, "has more decimal places than its type");
    let mut value: i128 = 0;
    // The power of ten that remains to be applied.
    let mut shift = i64::from(scale) - fraction.len() as i64 + i64::from(exponent);
    for b in whole.bytes().chain(fraction.bytes()) {
        if !b.is_ascii_digit() {
            return Err(wrong);
        }
        value = value
            .checked_mul(10)
            .and_then(|v| v.checked_add(i128::from(b - b'0')))
            .ok_or(too_large)?;
    }
    while shift > 0 && value != 0 {
        value = value.checked_mul(10).ok_or(too_large)?;
        shift -= 1;
    }
    while shift < 0 && value != 0 {
        if value % 10 != 0 {
            return Err(inexact);
        }
        value /= 10;
        shift += 1;
    }
    if value >= 10i128.pow(u32::from(precision)) {
        return Err(too_large);
    }
    Ok(Some(if negative { -value } else { value }))
}

/// Parses the common case in 64 bits: unsigned digits with an optional point that fit their type.
fn short_decimal(text: &[u8], precision: u8, scale: i8) -> Option<i64> {
    let mut value = 0_i64;
    let mut places = None;
    for (at, byte) in text.iter().enumerate() {
        match *byte {
            b'0'..=b'9' if at < 18 => value = value * 10 + i64::from(byte - b'0'),
            b'.' if at > 0 && places.is_none() => places = Some(text.len() - at - 1),
            _ => return None,
        }
    }
    let shift = usize::try_from(scale).ok()?.checked_sub(places.unwrap_or(0))?;
    let width = text.len() - usize::from(places.is_some()) + shift;
    (!text.is_empty() && width <= usize::from(precision.min(18)))
        .then(|| value * 10_i64.pow(shift as u32))
}

/// Parses a float, rejecting `NaN` and infinities.
pub fn float(text: &str) -> Result<Option<f64>, Unreadable> {
    let text = text.trim();
    if text.is_empty() {
        return Ok(None);
    }
    match text.parse::<f64>() {
        // Adding zero normalizes -0, which Arrow distinguishes from 0 but SQL does not.
        Ok(number) if number.is_finite() => Ok(Some(number + 0.0)),
        Ok(_) if text.ends_with(|c: char| c.is_ascii_digit()) => {
            Err((Reason::OutOfRange, "does not fit a float64"))
        }
        _ => Err((Reason::Schema, "is not a number")),
    }
}

/// Parses `NaN` or an infinity, as PostgreSQL, Python and R write them.
pub fn non_finite(text: &str) -> Option<f64> {
    let text = text.trim();
    let is_word = text.len() <= "+infinity".len() && !text.ends_with(|c: char| c.is_ascii_digit());
    let number = is_word.then(|| text.parse::<f64>().ok()).flatten()?;
    // All NaNs are one value, which sorts last.
    (!number.is_finite()).then_some(if number.is_nan() { f64::NAN } else { number })
}

/// Parses an infinite date into the day that stands for it.
pub fn infinite_day(text: &str) -> Option<i32> {
    let number = non_finite(text).filter(|number| number.is_infinite())?;
    Some(if number > 0.0 { INFINITY_DAY } else { MINUS_INFINITY_DAY })
}

/// Parses an integer, including forms such as `5.0` and `5e2`.
pub fn int(text: &str) -> Result<Option<i64>, Unreadable> {
    if let Ok(n) = text.parse::<i64>() {
        return Ok(Some(n));
    }
    match decimal(text, 38, 0) {
        Ok(Some(n)) => {
            i64::try_from(n).map(Some).map_err(|_| (Reason::OutOfRange, "does not fit 64 bits"))
        }
        Ok(None) => Ok(None),
        Err((Reason::Schema, _)) => Err((Reason::Schema, "is not an integer")),
        Err(_) => Err((Reason::OutOfRange, "is not a 64-bit integer")),
    }
}

/// Parses `YYYY-MM-DD` into days since 1970, without time zone conversion. Also accepts other
/// year-first forms, such as `2026/3/5` and `20260305`.
pub fn date(text: &str) -> Result<Option<i32>, Unreadable> {
    let text = text.trim();
    if text.is_empty() {
        return Ok(None);
    }
    let wrong = (Reason::Schema, "is not a date (YYYY-MM-DD)");
    // Parquet files and some programs write dates as midnight timestamps.
    let day = match time_separator(text) {
        Some(at) if is_midnight(&text[at + 1..]) => &text[..at],
        Some(_) => return Err(wrong),
        None => text,
    };
    let (y, m, d) = year_month_day(day.as_bytes()).ok_or(wrong)?;
    let day = NaiveDate::from_ymd_opt(y as i32, m as u32, d as u32).ok_or(wrong)?;
    Ok(Some(day.to_epoch_days()))
}

fn time_separator(text: &str) -> Option<usize> {
    text.bytes().position(|byte| matches!(byte, b'T' | b't' | b' '))
}

fn year_month_day(b: &[u8]) -> Option<(i64, i64, i64)> {
    if let [_, _, _, _, b'-', _, _, b'-', _, _] = b {
        return Some((digits(&b[..4])?, digits(&b[5..7])?, digits(&b[8..])?));
    }
    if b.len() == 8 && b.iter().all(u8::is_ascii_digit) {
        return Some((digits(&b[..4])?, digits(&b[4..6])?, digits(&b[6..])?));
    }
    let mark = *b.get(4).filter(|m| matches!(m, b'-' | b'/' | b'.'))?;
    let mut parts = b[5..].split(|c| *c == mark);
    let mut part = || digits(parts.next().filter(|p| matches!(p.len(), 1 | 2))?);
    let date_parts = (digits(&b[..4])?, part()?, part()?);
    parts.next().is_none().then_some(date_parts)
}

/// Returns whether a time is midnight, with any offset.
fn is_midnight(time: &str) -> bool {
    let rest = time.trim_start_matches(['0', ':', '.']);
    let zeros = &time[..time.len() - rest.len()];
    zeros.starts_with("00:00") && offset(rest.as_bytes()).is_some()
}

/// Parses a UTC offset into seconds, including `+00` and ` UTC`. An empty offset means UTC.
fn offset(text: &[u8]) -> Option<i64> {
    let text = text.trim_ascii();
    let (sign, rest) = match text {
        b"" | b"Z" | b"z" | b"UTC" | b"GMT" => return Some(0),
        [b'+', rest @ ..] => (1, rest),
        [b'-', rest @ ..] => (-1, rest),
        _ => return None,
    };
    let (hours, minutes) = match rest {
        [_, _] => (rest, &b"00"[..]),
        [_, _, b':', _, _] => (&rest[..2], &rest[3..]),
        [_, _, _, _] => rest.split_at(2),
        _ => return None,
    };
    let hours = digits(hours)?;
    let minutes = digits(minutes)?;
    (hours <= 23 && minutes <= 59).then_some(sign * (hours * 3_600 + minutes * 60))
}

/// Parses an epoch time into microseconds. The number of digits determines the unit.
fn since_1970(text: &str) -> Option<i64> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let number = digits(whole.as_bytes())?;
    let micros = digits(format!("{fraction:0<6.6}").as_bytes())?;
    match whole.len() {
        10 => Some(number * 1_000_000 + micros),
        13 => Some(number * 1_000 + micros / 1_000),
        16 => Some(number),
        19 => Some(number / 1_000),
        _ => None,
    }
}

/// Parses an RFC 3339 timestamp into microseconds since 1970. Also accepts times without seconds,
/// plain dates (as midnight) and epoch times.
pub fn timestamp(text: &str) -> Result<Option<i64>, Unreadable> {
    let text = text.trim();
    if text.is_empty() {
        return Ok(None);
    }
    let wrong = (Reason::Schema, "is not a timestamp (RFC 3339)");
    let Some(at) = time_separator(text) else {
        if let Some(at) = since_1970(text) {
            return Ok(Some(at));
        }
        let day = date(text).map_err(|_| wrong)?.ok_or(wrong)?;
        return Ok(Some(i64::from(day) * 86_400_000_000));
    };
    let day = i64::from(date(&text[..at]).map_err(|_| wrong)?.ok_or(wrong)?);
    let b = &text.as_bytes()[at + 1..];
    if b.len() < 5 || b[2] != b':' {
        return Err(wrong);
    }
    let h = digits(&b[..2]).ok_or(wrong)?;
    let mi = digits(&b[3..5]).ok_or(wrong)?;
    let (s, mut at) = match b.get(5) {
        Some(b':') => (b.get(6..8).and_then(digits).ok_or(wrong)?, 8),
        _ => (0, 5),
    };
    // A leap second maps to the last microsecond of its minute.
    if h > 23 || mi > 59 || s > 60 {
        return Err(wrong);
    }
    let mut micros = 0;
    if matches!(b.get(at), Some(b'.' | b',')) {
        let end = at + 1 + b[at + 1..].iter().take_while(|c| c.is_ascii_digit()).count();
        if end == at + 1 {
            return Err(wrong);
        }
        for k in 0..6 {
            micros = micros * 10 + b[at + 1..end].get(k).map_or(0, |c| i64::from(c - b'0'));
        }
        at = end;
    }
    let offset = offset(&b[at..]).ok_or(wrong)?;
    Ok(Some(
        (day * 86_400 + h * 3_600 + mi * 60 + s.min(59) - offset) * 1_000_000
            + if s == 60 { 999_999 } else { micros },
    ))
}

/// Returns the nanoseconds that [`timestamp`] omits.
pub fn omitted_nanoseconds(text: &str) -> i64 {
    let text = text.trim();
    let rest = match text.rsplit_once(['.', ',']) {
        Some((clock, fraction)) if clock.contains(':') => {
            let length = fraction.bytes().take_while(u8::is_ascii_digit).count();
            fraction.get(6..length).unwrap_or_default()
        }
        // Nanoseconds since 1970.
        None if text.len() == 19 && !text.contains(':') => text.get(16..).unwrap_or_default(),
        _ => "",
    };
    match rest {
        "" => 0,
        _ => digits(format!("{rest:0<3.3}").as_bytes()).unwrap_or(0),
    }
}

/// Parses a [`timestamp`] into nanoseconds since 1970.
pub fn nanoseconds(text: &str) -> Result<Option<i64>, Unreadable> {
    let Some(micros) = timestamp(text)? else { return Ok(None) };
    let at = micros.checked_mul(1_000).and_then(|at| at.checked_add(omitted_nanoseconds(text)));
    at.map(Some).ok_or((Reason::OutOfRange, "is not between the years 1678 and 2261"))
}

/// Parses a time such as `17:15:00.5` or `5:15 PM` into microseconds since midnight.
pub fn time(text: &str) -> Result<Option<i64>, Unreadable> {
    let text = text.trim();
    if text.is_empty() {
        return Ok(None);
    }
    match string_to_time_nanoseconds(text) {
        Ok(nanoseconds @ ..86_400_000_000_000) => Ok(Some(nanoseconds / 1_000)),
        _ => Err((Reason::Schema, "is not a time from 00:00:00 to 23:59:59")),
    }
}

/// Parses an ISO 8601 or PostgreSQL interval. Like a timestamp, it is truncated to microseconds.
pub fn interval(text: &str) -> Result<Option<IntervalMonthDayNano>, Unreadable> {
    if text.trim().is_empty() {
        return Ok(None);
    }
    let span = literals::interval(text).ok_or((Reason::Schema, "is not an interval"))?;
    Ok(Some(IntervalMonthDayNano { nanoseconds: span.nanoseconds / 1_000 * 1_000, ..span }))
}

/// Parses `true` or `false`, ignoring case.
pub fn boolean(text: &str) -> Result<Option<bool>, Unreadable> {
    match text.trim() {
        "" => Ok(None),
        yes if yes.eq_ignore_ascii_case("true") => Ok(Some(true)),
        no if no.eq_ignore_ascii_case("false") => Ok(Some(false)),
        _ => Err((Reason::Schema, "is neither true nor false")),
    }
}

fn digits(bytes: &[u8]) -> Option<i64> {
    let digit = |b: &u8| b.is_ascii_digit().then(|| i64::from(b - b'0'));
    bytes.iter().try_fold(0i64, |n, b| n.checked_mul(10)?.checked_add(digit(b)?))
}

#[cfg(test)]
mod tests {
    //! Tests of unusual inputs, and differential tests against chrono.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use chrono::DateTime;
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn decimals_are_exact_or_refused() {
        assert_eq!(decimal("531", 38, 2), Ok(Some(53_100)));
        assert_eq!(decimal("531.0", 38, 2), Ok(Some(53_100)));
        assert_eq!(decimal("12.", 38, 2), Ok(Some(1_200)));
        assert_eq!(decimal(".5", 38, 2), Ok(Some(50)));
        assert_eq!(decimal("-0.01", 38, 2), Ok(Some(-1)));
        assert_eq!(decimal("", 38, 2), Ok(None));
        assert_eq!(decimal("1e3", 38, 2), Ok(Some(100_000)));
        assert_eq!(decimal("1.230", 38, 2), Ok(Some(123)));
        assert_eq!(decimal("1.234", 38, 2).unwrap_err().0, Reason::OutOfRange);
        assert_eq!(decimal(&"9".repeat(37), 38, 2).unwrap_err().0, Reason::OutOfRange);
        assert_eq!(decimal(&"9".repeat(60), 38, 2).unwrap_err().0, Reason::OutOfRange);
        assert_eq!(decimal("1e999999999", 38, 2).unwrap_err().0, Reason::OutOfRange);
        assert_eq!(decimal("0e999999999", 38, 2), Ok(Some(0)));
        for bad in ["abc", "1,5", "--1", "1.2.3", "NaN", "Infinity", "1e", ".", "-"] {
            assert_eq!(decimal(bad, 38, 2).unwrap_err().0, Reason::Schema, "{bad:?}");
        }
    }

    #[test]
    fn rejects_invalid_dates() {
        for bad in [
            "2026-02-30",
            "2025-02-29",
            "2026-13-01",
            "2026-00-10",
            "2026-01-00",
            "31/12/2026",
            "soon",
            "26-01-01",
            "2026-01-011",
            "2026-01-01T12:00:00",
            "20261301",
        ] {
            assert!(date(bad).is_err(), "{bad:?}");
        }
        for day in [
            "2024-02-29",
            "2024-02-29T00:00:00",
            "2024-02-29 00:00:00.000",
            "2024-02-29T00:00:00.000Z",
            "2024-02-29T00:00:00+01:00",
            "2024/2/29",
            "20240229",
        ] {
            assert_eq!(date(day), Ok(Some(19_782)), "{day}");
        }
    }

    #[test]
    fn parses_common_timestamp_forms() {
        let noon = 1_736_899_200_000_000;
        for same in [
            "2025-01-15T00:00:00Z",
            "2025-01-15T00:00:00.000Z",
            "2025-01-15T02:00:00+02:00",
            "2025-01-14T19:00:00.000-0500",
            "2025-01-15 00:00:00",
            "2025-01-15 00:00:00.000+00",
            "2025-01-15 00:00:00 UTC",
            "2025-01-15 00:00",
            "2025-01-15 01:00:00,000 +0100",
            "2025-01-15",
            "1736899200",
            "1736899200000",
            "1736899200000000",
            "1736899200.0",
        ] {
            assert_eq!(timestamp(same), Ok(Some(noon)), "{same}");
        }
        for bad in [
            "15.01.2025",
            "2025-01-15T0:00",
            "17368992",
            "2025-01-15T24:00:00Z",
            "2025-01-15T00:00:00.Z",
            "2025-02-30T00:00:00Z",
            "now",
        ] {
            assert!(timestamp(bad).is_err(), "{bad:?}");
        }
    }

    proptest! {
        #[test]
        fn dates_agree_with_chrono(n in -700_000i32..700_000) {
            let d = NaiveDate::from_ymd_opt(1970, 1, 1).unwrap() + chrono::Duration::days(i64::from(n));
            prop_assume!((0..=9999).contains(&chrono::Datelike::year(&d)));
            prop_assert_eq!(date(&d.format("%Y-%m-%d").to_string()), Ok(Some(n)));
        }

        #[test]
        fn timestamps_agree_with_chrono(us in -60_000_000_000_000_000i64..200_000_000_000_000_000) {
            let t = DateTime::from_timestamp_micros(us).unwrap();
            prop_assert_eq!(timestamp(&t.to_rfc3339_opts(chrono::SecondsFormat::Micros, true)), Ok(Some(us)));
        }

        #[test]
        fn decimals_round_trip(n in any::<i64>(), scale in 0i8..10) {
            let n = i128::from(n);
            let p = 10i128.pow(scale as u32);
            let sign = if n < 0 { "-" } else { "" };
            let text = format!("{sign}{}.{:0width$}", n.abs() / p, n.abs() % p, width = scale as usize);
            prop_assert_eq!(decimal(&text, 38, scale), Ok(Some(n)));
        }

        #[test]
        fn short_decimals_agree_with_long_ones(
            text in "[0-9]{0,19}[.]{0,2}[0-9]{0,4}", precision in 1u8..24, scale in -1i8..6,
        ) {
            // A leading space selects the general parser.
            let padded = format!(" {text}");
            prop_assert_eq!(decimal(&text, precision, scale), decimal(&padded, precision, scale));
        }

        #[test]
        fn no_text_panics(text in ".{0,40}") {
            let _ = (decimal(&text, 38, 2), int(&text), date(&text), timestamp(&text), boolean(&text));
        }
    }

    #[test]
    fn rejects_epoch_times_beyond_64_bits() {
        for long in ["9999999999999999999", "12345678901234567890.5"] {
            assert!(timestamp(long).is_err(), "{long}");
        }
    }
}
