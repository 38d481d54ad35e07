//! The months and days that partition object keys.

use std::fmt;

use chrono::{DateTime, Datelike, NaiveDate, Utc};

/// A UTC calendar month.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Month {
    /// The year; may be negative.
    pub year: i32,
    /// 1 to 12.
    pub month: u32,
}

fn date_of(micros: i64) -> NaiveDate {
    let edge = if micros < 0 { DateTime::<Utc>::MIN_UTC } else { DateTime::<Utc>::MAX_UTC };
    DateTime::<Utc>::from_timestamp_micros(micros).unwrap_or(edge).date_naive()
}

impl Month {
    /// Returns the UTC month of a timestamp in microseconds, clamped to the calendar's range.
    pub fn of_micros(micros: i64) -> Self {
        let d = date_of(micros);
        Self { year: d.year(), month: d.month() }
    }
}

impl fmt::Display for Month {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "year={:04}/month={:02}", self.year, self.month)
    }
}

/// A UTC calendar day.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Day(pub NaiveDate);

impl Day {
    /// Returns the UTC day of a timestamp in microseconds, clamped to the calendar's range.
    pub fn of_micros(micros: i64) -> Self {
        Self(date_of(micros))
    }
}

impl fmt::Display for Day {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "year={:04}/month={:02}/day={:02}", self.0.year(), self.0.month(), self.0.day())
    }
}
