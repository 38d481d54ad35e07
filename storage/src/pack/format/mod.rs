//! Custom number, date and timestamp formats, set by a field's `format` and `zone`.

pub(crate) mod numbers;

use std::fmt::Write as _;

use chrono::format::{Fixed, Item, Parsed, StrftimeItems, parse};
use chrono::{
    DateTime, Datelike as _, Duration, FixedOffset, NaiveDate, NaiveDateTime, NaiveTime,
    TimeZone as _, Utc,
};
use chrono_tz::Tz;

use super::types::FieldType;

/// A parser for values in a custom format.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Format {
    /// Numbers such as `1.234,56`.
    Number {
        /// The decimal separator.
        point: char,
        /// The thousands separator, if any.
        group: Option<char>,
    },
    /// Lists in the text format of PostgreSQL arrays.
    Array,
    /// Booleans, which a number reads as 1 and 0.
    Boolean,
    /// Standard timestamps, of which a date reads the day in UTC.
    Timestamp,
    /// Months such as `2026-03` and `Mar 2026`, or standard dates, as the first day of the month.
    Month,
    /// Standard timestamps, which a string keeps with nine decimal places.
    Nanoseconds,
    /// Standard timestamps, interpreted in this time zone if they have no offset.
    Clocks(Tz),
    /// Like `Clocks`, but only for values such as `2024-07-05 17:15:00`. See [`Format::for_keys`].
    KeyClocks(Tz),
    /// Standard dates and timestamps, as the last of several formats.
    Iso,
    /// The first of several date or time formats that reads a value.
    Any(Vec<Format>),
    /// Dates and timestamps such as `05.03.2024 17:15`.
    Time {
        /// The parsed strftime pattern.
        parts: Vec<Item<'static>>,
        /// Whether the field is a date.
        is_day: bool,
        /// The time zone of values without an offset. Defaults to UTC.
        zone: Option<Tz>,
    },
}

/// The `format` that selects [`Format::Array`].
pub const ARRAY_FORMAT: &str = "{a,b}";

/// The `format` that selects [`Format::Nanoseconds`].
pub const NANOSECOND_FORMAT: &str = "nanoseconds";

/// Separates several date or time formats.
pub const FORMAT_SEPARATOR: &str = " | ";

/// Names the standard format among several.
pub const ISO_FORMAT: &str = "iso";

/// The earliest accepted year, because `%Y` would parse `24` as the year 24.
const FIRST_YEAR: i32 = 1_000;

/// The canonical timestamp format.
const CANONICAL_TIMESTAMP: &str = "%Y-%m-%dT%H:%M:%S%.fZ";

/// A timestamp whose year, month and day cannot be confused.
const SAMPLE: i64 = 1_703_980_799;

impl Format {
    /// Creates a format from a field's `format`, `zone` and type.
    ///
    /// # Errors
    /// Fails if the format or zone is invalid or does not apply to the type.
    pub fn new(format: Option<&str>, zone: Option<&str>, kind: FieldType) -> Result<Self, String> {
        if kind == FieldType::LocalTimestamp && zone.is_some() {
            return Err("a local_timestamp has no `zone`; use the type timestamp".into());
        }
        let Some(format) = format else {
            return match (kind, zone) {
                (FieldType::Timestamp, Some(zone)) => Ok(Self::Clocks(parse_zone(zone)?)),
                _ => Err("`zone` applies only to timestamps".into()),
            };
        };
        if let Some(several) = Self::several(format, zone, kind) {
            return Ok(several);
        }
        match kind {
            FieldType::Text if zone.is_none() && format == NANOSECOND_FORMAT => {
                Ok(Self::Nanoseconds)
            }
            FieldType::Date if zone.is_none() && format == "timestamp" => Ok(Self::Timestamp),
            FieldType::Date if zone.is_none() && format == "month" => Ok(Self::Month),
            FieldType::Int | FieldType::Float | FieldType::Decimal { .. } if zone.is_none() => {
                if format == "boolean" {
                    return Ok(Self::Boolean);
                }
                number(format).ok_or_else(|| {
                    format!(
                        "invalid number format {format:?}; use a sample of at least 1000 with \
                         decimals, such as 1.234,56 or 1234,56"
                    )
                })
            }
            FieldType::Date if zone.is_none() => time(format, true, None),
            FieldType::Timestamp | FieldType::LocalTimestamp => {
                let zone = zone.map(parse_zone).transpose()?;
                time(format, false, zone)
            }
            _ if zone.is_some() => Err("`zone` applies only to timestamps".into()),
            _ if kind.is_list() && format == ARRAY_FORMAT => Ok(Self::Array),
            _ if kind.is_list() => Err(format!("the only `format` of a list is '{ARRAY_FORMAT}'")),
            _ => Err("`format` applies only to numbers, dates, timestamps and lists".into()),
        }
    }

    /// Returns `None` unless each part is a date or time format. A pattern may contain the separator.
    fn several(format: &str, zone: Option<&str>, kind: FieldType) -> Option<Self> {
        format.find(FORMAT_SEPARATOR)?;
        let (standard, patterns): (Vec<&str>, Vec<&str>) =
            format.split(FORMAT_SEPARATOR).partition(|part| *part == ISO_FORMAT);
        let parse = |pattern: &str| {
            Self::new(Some(pattern), zone, kind).ok().filter(|of| matches!(of, Self::Time { .. }))
        };
        let mut all: Vec<Self> = patterns.into_iter().map(parse).collect::<Option<_>>()?;
        all.first()?;
        if !standard.is_empty() {
            all.push(Self::new(None, zone, kind).unwrap_or(Self::Iso));
        }
        Some(Self::Any(all))
    }

    /// Returns the format of a key. Stored row IDs derive from times such as `17:15` without their
    /// zone, so converting them would make a record replace the row of another hour.
    #[must_use]
    pub fn for_keys(self) -> Self {
        match self {
            Self::Clocks(zone) => Self::KeyClocks(zone),
            Self::Any(all) => Self::Any(all.into_iter().map(Self::for_keys).collect()),
            other => other,
        }
    }

    /// Returns whether the values have another type, which the pipeline parses and converts.
    pub fn is_conversion(&self) -> bool {
        matches!(self, Self::Boolean | Self::Timestamp | Self::Nanoseconds)
    }

    /// Appends the value in canonical form. Returns false if it does not match the format.
    pub fn canonicalize(&self, text: &str, out: &mut String) -> bool {
        match self {
            Self::Number { point, group } => normalize_number(text, *point, *group, out),
            Self::Array | Self::Boolean | Self::Timestamp | Self::Nanoseconds => false,
            Self::Month => month(text).is_some_and(|first| write!(out, "{first}").is_ok()),
            Self::Iso => {
                out.push_str(text);
                true
            }
            Self::Any(all) => all.iter().any(|format| format.canonicalize(text, out)),
            Self::Clocks(zone) => write_in_utc(text, local_time(text), *zone, out),
            Self::KeyClocks(zone) => write_in_utc(text, full_local_time(text), *zone, out),
            Self::Time { parts, is_day, zone } => {
                let canonical = if *is_day { "%Y-%m-%d" } else { CANONICAL_TIMESTAMP };
                timestamp(text, parts, *zone)
                    .is_some_and(|at| write!(out, "{}", at.format(canonical)).is_ok())
            }
        }
    }
}

/// Returns the first day of a month. Spreadsheets save one as `Mar-26`.
fn month(text: &str) -> Option<NaiveDate> {
    const MONTHS: [&str; 6] = ["%Y-%m", "%m/%Y", "%m.%Y", "%B %Y", "%B-%Y", "%B-%y"];
    let read = |pattern: &&str| {
        let day = NaiveDate::parse_from_str(&format!("1 {text}"), &format!("%d {pattern}"));
        day.ok().filter(|day| day.year() >= FIRST_YEAR)
    };
    let standard = || local_time(text).map(|at| at.date()).or_else(|| text.parse().ok());
    let day = MONTHS.iter().find_map(read).or_else(standard)?;
    day.with_day(1).filter(|day| day.year() >= FIRST_YEAR)
}

/// Infers the separators from a sample, which needs four integer digits to show its grouping.
fn number(sample: &str) -> Option<Format> {
    let marks: Vec<char> = sample.chars().filter(|c| !c.is_ascii_digit()).collect();
    let (point, group) = match marks[..] {
        [point] => (point, None),
        [group, point] if group != point => (point, Some(group)),
        _ => return None,
    };
    let plain = |c: char| !c.is_alphanumeric() && !matches!(c, '+' | '-');
    let mut canonical = String::new();
    let reads = normalize_number(sample, point, group, &mut canonical)
        && canonical.find('.').is_some_and(|at| at >= 4 && at + 1 < canonical.len());
    (reads && matches!(point, '.' | ',') && group.is_none_or(plain))
        .then_some(Format::Number { point, group })
}

fn normalize_number(text: &str, point: char, group: Option<char>, out: &mut String) -> bool {
    let (whole, decimals) = text.split_once(point).unwrap_or((text, ""));
    let digits = whole.trim_start_matches(['-', '+']);
    // Spreadsheets separate groups with non-breaking spaces.
    let divides = |c: char| group.is_some_and(|g| c == g || c.is_whitespace() && g.is_whitespace());
    let is_divided = digits.contains(divides);
    // A misplaced separator indicates a different format: 1.5 must not be read as 15.
    let is_group = |at: usize, part: &str| match at {
        _ if !is_divided => true,
        // After a leading zero, as in 0.125, the separator must be a decimal point.
        0 => (1..=3).contains(&part.len()) && !part.starts_with('0'),
        _ => part.len() == 3,
    };
    let is_number = |part: &str| part.bytes().all(|b| b.is_ascii_digit());
    let reads =
        digits.split(divides).enumerate().all(|(at, part)| is_group(at, part) && is_number(part))
            && is_number(decimals);
    if reads {
        out.push_str(&whole[..whole.len() - digits.len()]);
        out.extend(digits.chars().filter(|c| !divides(*c)));
        out.push('.');
        out.push_str(decimals);
    }
    reads
}

fn parse_zone(zone: &str) -> Result<Tz, String> {
    zone.parse()
        .map_err(|_| format!("unknown time zone {zone:?}; use a name such as Europe/Berlin"))
}

fn time(pattern: &str, is_day: bool, zone: Option<Tz>) -> Result<Format, String> {
    let wrong = || {
        let how = "write %d.%m.%Y for 31.12.2023, %H:%M for 23:59, %I:%M %p for 11:59 PM";
        format!("date or time format {pattern:?} is invalid or incomplete; {how}")
    };
    let parts = StrftimeItems::new(pattern).parse_to_owned().map_err(|_| wrong())?;
    if parts.contains(&Item::Fixed(Fixed::TimezoneName)) {
        return Err("%Z is not supported; use %z for offsets such as +01:00, or set `zone`".into());
    }
    // A date must survive a round trip through the pattern.
    let sample = DateTime::<Utc>::from_timestamp(SAMPLE, 0).ok_or_else(wrong)?;
    let mut written = String::new();
    write!(written, "{}", sample.format_with_items(parts.iter())).map_err(|_| wrong())?;
    let day = timestamp(&written, &parts, None).map(|at| at.date_naive());
    if day != Some(sample.date_naive()) {
        return Err(wrong());
    }
    Ok(Format::Time { parts, is_day, zone })
}

fn timestamp(text: &str, parts: &[Item<'static>], zone: Option<Tz>) -> Option<DateTime<Utc>> {
    let mut parsed = Parsed::new();
    parse(&mut parsed, text, parts.iter()).ok()?;
    if let Some(since) = parsed.timestamp() {
        // The magnitude distinguishes epoch seconds, milliseconds and microseconds.
        return match since.unsigned_abs() {
            0..100_000_000_000 => DateTime::from_timestamp(since, parsed.nanosecond().unwrap_or(0)),
            100_000_000_000..100_000_000_000_000 => DateTime::from_timestamp_millis(since),
            _ => DateTime::from_timestamp_micros(since),
        };
    }
    let day = parsed.to_naive_date().ok().filter(|day| day.year() >= FIRST_YEAR)?;
    // A date without a time means midnight.
    let time = if parsed.hour_mod_12().is_none() {
        NaiveTime::MIN
    } else {
        parsed.to_naive_time().ok()?
    };
    let local = day.and_time(time);
    match (parsed.offset(), zone) {
        (Some(offset), _) => {
            Some(FixedOffset::east_opt(offset)?.from_local_datetime(&local).single()?.to_utc())
        }
        (None, Some(zone)) => local_to_utc(local, zone),
        (None, None) => Some(local.and_utc()),
    }
}

/// Parses a value such as `2024-07-05 17:15:00`.
fn full_local_time(text: &str) -> Option<NaiveDateTime> {
    NaiveDateTime::parse_from_str(&text.replacen(['T', 't'], " ", 1), "%Y-%m-%d %H:%M:%S%.f").ok()
}

/// Parses every standard spelling of a date and time without an offset.
fn local_time(text: &str) -> Option<NaiveDateTime> {
    const DAYS: [&str; 4] = ["%Y-%m-%d", "%Y/%m/%d", "%Y.%m.%d", "%Y%m%d"];
    const TIMES: [&str; 2] = ["%H:%M:%S%.f", "%H:%M"];
    full_local_time(text).or_else(|| {
        let (day, time) = text.split_once(['T', 't', ' '])?;
        let time = time.replacen(',', ".", 1);
        // `%Y%m%d` would read 240715 as 5 January 2407.
        let day = Some(day).filter(|day| day.len() >= 8)?;
        let day = DAYS.iter().find_map(|form| NaiveDate::parse_from_str(day, form).ok())?;
        let time = TIMES.iter().find_map(|form| NaiveTime::parse_from_str(&time, form).ok())?;
        Some(day.and_time(time))
    })
}

/// Appends `local` in UTC, or else `text`, which the timestamp parser then reads or rejects.
fn write_in_utc(text: &str, local: Option<NaiveDateTime>, zone: Tz, out: &mut String) -> bool {
    let Some(local) = local.filter(|local| local.year() >= FIRST_YEAR) else {
        out.push_str(text);
        return true;
    };
    local_to_utc(local, zone)
        .is_some_and(|at| write!(out, "{}", at.format(CANONICAL_TIMESTAMP)).is_ok())
}

/// Converts local time to UTC. An ambiguous time resolves to its first occurrence, and a time
/// skipped by daylight saving moves forward.
fn local_to_utc(local: NaiveDateTime, zone: Tz) -> Option<DateTime<Utc>> {
    let hour = Duration::hours(1);
    let at = zone.from_local_datetime(&local).earliest();
    at.or_else(|| Some(zone.from_local_datetime(&(local - hour)).latest()? + hour))
        .map(|at| at.to_utc())
}

#[cfg(test)]
mod tests;
