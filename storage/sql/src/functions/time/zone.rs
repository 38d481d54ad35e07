//! A time zone, and its offset at an instant or a local time.

use arrow_buffer::IntervalMonthDayNano;
use arrow_schema::DataType;
use chrono::{DateTime, NaiveDateTime, Offset as _, TimeDelta, TimeZone as _};
use chrono_tz::{TZ_VARIANTS, Tz};
use datafusion::common::exec_datafusion_err;
use datafusion::error::Result as DfResult;

use super::clock::add_interval;

const SECOND: i64 = 1_000_000;

/// PostgreSQL's unambiguous time zone abbreviations, with their offsets in minutes east of UTC.
const ABBREVIATIONS: [(&str, i32); 38] = [
    ("UTC", 0),
    ("GMT", 0),
    ("UT", 0),
    ("Z", 0),
    ("ZULU", 0),
    ("EST", -300),
    ("EDT", -240),
    ("CST", -360),
    ("CDT", -300),
    ("MST", -420),
    ("MDT", -360),
    ("PST", -480),
    ("PDT", -420),
    ("AKST", -540),
    ("AKDT", -480),
    ("HST", -600),
    ("AST", -240),
    ("ADT", -180),
    ("NST", -210),
    ("WET", 0),
    ("WEST", 60),
    ("BST", 60),
    ("CET", 60),
    ("CEST", 120),
    ("MET", 60),
    ("MEST", 120),
    ("EET", 120),
    ("EEST", 180),
    ("SAST", 120),
    ("MSK", 180),
    ("PKT", 300),
    ("HKT", 480),
    ("JST", 540),
    ("KST", 540),
    ("AEST", 600),
    ("AEDT", 660),
    ("NZST", 720),
    ("NZDT", 780),
];

/// A time zone.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Zone {
    /// A fixed offset in seconds east of UTC.
    Fixed(i64),
    /// An IANA zone, whose offset can vary.
    Named(Tz),
}

impl Zone {
    /// Parses a time zone.
    pub(crate) fn named(text: &str) -> DfResult<Self> {
        let unknown = || {
            exec_datafusion_err!("unknown time zone {text:?}; use a name such as 'Europe/Berlin'")
        };
        let abbreviation = ABBREVIATIONS.iter().find(|(name, _)| name.eq_ignore_ascii_case(text));
        if let Some((_, minutes)) = abbreviation {
            return Ok(Self::Fixed(i64::from(*minutes) * 60));
        }
        if let Some(east) = offset(text) {
            return Ok(Self::Fixed(east));
        }
        let as_written = text.parse().ok();
        if let Some(zone) = as_written
            .or_else(|| TZ_VARIANTS.into_iter().find(|zone| zone.name().eq_ignore_ascii_case(text)))
        {
            return Ok(Self::Named(zone));
        }
        let letters = text
            .find(|c: char| !c.is_ascii_alphabetic())
            .filter(|n| *n >= 3)
            .ok_or_else(unknown)?;
        offset(&text[letters..]).map(|west| Self::Fixed(-west)).ok_or_else(unknown)
    }

    /// Parses the operand of `AT TIME ZONE`, in which an offset counts west of Greenwich.
    pub(super) fn posix(text: &str) -> DfResult<Self> {
        // The session's zone is shown with a label, as in `<+02>-02`.
        let labelled = text.strip_prefix('<').and_then(|rest| rest.split_once('>'));
        match offset(labelled.map_or(text, |(_, rest)| rest)) {
            Some(west) => Ok(Self::Fixed(-west)),
            None => Self::named(text),
        }
    }

    /// Returns the zone of a timestamp type, unless it is UTC. There, `CET` is not an abbreviation.
    pub(crate) fn of(data_type: &DataType) -> DfResult<Option<Self>> {
        match data_type {
            DataType::Timestamp(_, Some(zone)) if !matches!(&**zone, "UTC" | "+00:00" | "Z") => {
                zone.parse().map(Self::Named).or_else(|_| Self::named(zone)).map(Some)
            }
            _ => Ok(None),
        }
    }

    /// Adds months and days in local time, and the rest as elapsed time.
    pub(crate) fn add(self, mut instant: i64, span: IntervalMonthDayNano) -> Option<i64> {
        for (months, days) in [(span.months, 0), (0, span.days)] {
            if months != 0 || days != 0 {
                let step = IntervalMonthDayNano::new(months, days, 0);
                instant = self.local_to_utc(add_interval(self.utc_to_local(instant)?, step)?)?;
            }
        }
        instant.checked_add(span.nanoseconds / 1_000)
    }

    /// Returns a name such as `CEST`.
    pub(crate) fn abbreviation(self, instant: i64) -> Option<String> {
        let Self::Named(zone) = self else { return None };
        Some(
            zone.offset_from_utc_datetime(&DateTime::from_timestamp_micros(instant)?.naive_utc())
                .to_string(),
        )
    }

    /// Converts a UTC timestamp to local time.
    pub(crate) fn utc_to_local(self, instant: i64) -> Option<i64> {
        let east = match self {
            Self::Fixed(east) => east,
            Self::Named(zone) => {
                east_at(zone, DateTime::from_timestamp_micros(instant)?.naive_utc())
            }
        };
        instant.checked_add(east * SECOND)
    }

    /// Converts a local time to a UTC timestamp.
    pub(crate) fn local_to_utc(self, wall: i64) -> Option<i64> {
        let east = match self {
            Self::Fixed(east) => east,
            Self::Named(zone) => {
                let shown = DateTime::from_timestamp_micros(wall)?.naive_utc();
                match zone.offset_from_local_datetime(&shown) {
                    chrono::LocalResult::Single(offset) => offset.fix().local_minus_utc().into(),
                    chrono::LocalResult::Ambiguous(a, b) => {
                        a.fix().local_minus_utc().min(b.fix().local_minus_utc()).into()
                    }
                    // In a gap, use the previous day's offset.
                    chrono::LocalResult::None => {
                        east_at(zone, shown.checked_sub_signed(TimeDelta::days(1))?)
                    }
                }
            }
        };
        wall.checked_sub(east * SECOND)
    }
}

fn east_at(zone: Tz, utc: NaiveDateTime) -> i64 {
    zone.offset_from_utc_datetime(&utc).fix().local_minus_utc().into()
}

/// Parses an offset such as `+02:00`, `-0530` or `+2` into seconds.
fn offset(text: &str) -> Option<i64> {
    let (sign, digits) = match text.split_at_checked(1)? {
        ("+", digits) => (1, digits),
        ("-", digits) => (-1, digits),
        _ => return None,
    };
    let (hours, minutes) = match (digits.split_once(':'), digits.len()) {
        (Some(parts), _) => parts,
        (None, 3..=4) => digits.split_at_checked(digits.len() - 2)?,
        (None, _) => (digits, "0"),
    };
    let number = |text: &str| {
        text.parse::<i64>()
            .ok()
            .filter(|n| text.len() <= 2 && *n >= 0 && !text.starts_with(['+', '-']))
    };
    let hours = number(hours)?;
    let minutes = number(minutes)?;
    (hours <= 15 && minutes < 60).then_some(sign * (hours * 60 + minutes) * 60)
}
