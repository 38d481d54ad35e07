//! Tracks the date and time formats that read all values of a column.

use chrono::{Datelike as _, NaiveDate, NaiveDateTime};
use serde::{Deserialize, Serialize};

use crate::pipeline::values::parse;

/// The field order of numeric dates.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DayPosition {
    /// Day first, as in most countries.
    First,
    /// Month first, as in the United States.
    Second,
}

/// A strftime pattern, whether it has a time, and its field order if ambiguous.
pub type Pattern = (&'static str, bool, Option<DayPosition>);

const PATTERNS: [Pattern; 24] = [
    ("%d.%m.%Y", false, None),
    ("%d/%m/%Y", false, Some(DayPosition::First)),
    ("%m/%d/%Y", false, Some(DayPosition::Second)),
    ("%d-%m-%Y", false, Some(DayPosition::First)),
    ("%m-%d-%Y", false, Some(DayPosition::Second)),
    ("%d.%m.%y", false, None),
    ("%d/%m/%y", false, Some(DayPosition::First)),
    ("%m/%d/%y", false, Some(DayPosition::Second)),
    ("%d %b %Y", false, None),
    ("%d-%b-%Y", false, None),
    ("%d-%b-%y", false, None),
    ("%b %d, %Y", false, None),
    ("%d.%m.%Y %H:%M", true, None),
    ("%d.%m.%Y %H:%M:%S", true, None),
    ("%d/%m/%Y %H:%M", true, Some(DayPosition::First)),
    ("%m/%d/%Y %H:%M", true, Some(DayPosition::Second)),
    ("%d/%m/%Y %H:%M:%S", true, Some(DayPosition::First)),
    ("%m/%d/%Y %H:%M:%S", true, Some(DayPosition::Second)),
    ("%m/%d/%Y %I:%M %p", true, Some(DayPosition::Second)),
    ("%d/%m/%Y %I:%M %p", true, Some(DayPosition::First)),
    ("%m/%d/%Y %I:%M:%S %p", true, Some(DayPosition::Second)),
    ("%d/%m/%y %H:%M", true, Some(DayPosition::First)),
    ("%m/%d/%y %H:%M", true, Some(DayPosition::Second)),
    ("%b %d, %Y %I:%M %p", true, None),
];

/// Observations of a column's values as dates and times.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Times {
    /// Whether all values are year-first dates or timestamps.
    pub is_iso: bool,
    /// Whether some value has a time of day or an offset.
    pub has_time: bool,
    /// Whether some year-first value states its offset from UTC.
    pub has_offset: bool,
    /// Whether some year-first value has a time of day but no offset.
    pub has_local: bool,
    /// Whether some value is more precise than a microsecond.
    pub has_nanoseconds: bool,
    /// The other patterns that read all values.
    #[serde(with = "by_text")]
    pub patterns: Vec<Pattern>,
    /// Once a value is year-first, the patterns that read all values that are not.
    #[serde(with = "by_text")]
    pub beside_iso: Vec<Pattern>,
}

impl Default for Times {
    fn default() -> Self {
        Self {
            is_iso: true,
            has_time: false,
            has_offset: false,
            has_local: false,
            has_nanoseconds: false,
            patterns: PATTERNS.to_vec(),
            beside_iso: Vec::new(),
        }
    }
}

impl Times {
    /// Examines a value.
    pub fn take(&mut self, text: &str) {
        if !starts_with_date(text) || parse::timestamp(text).is_err() {
            self.patterns.retain(|pattern| reads(pattern, text));
            self.beside_iso.retain(|pattern| reads(pattern, text));
            self.is_iso = false;
            return;
        }
        self.beside_iso.append(&mut self.patterns);
        let Some((_, time)) = text.split_once(['T', 't', ' ']) else { return };
        let has_offset = time.contains(['Z', 'z', '+', '-', 'U', 'G']);
        self.has_offset |= has_offset;
        self.has_local |= !has_offset;
        // Spreadsheets and data frames write dates as local midnight.
        self.has_time |= !time.bytes().all(|b| matches!(b, b'0' | b':' | b'.'));
        self.has_nanoseconds |= parse::omitted_nanoseconds(text) != 0;
    }

    /// Describes the year-first values that no timestamp type can store together, if any.
    pub fn loss(&self) -> Option<&'static str> {
        if self.has_nanoseconds {
            return Some("nanoseconds, which a timestamp cannot store");
        }
        (self.has_offset && self.has_local).then_some("times both with and without a time zone")
    }

    /// Returns the number of formats that remain possible.
    pub fn candidates(&self) -> usize {
        self.patterns.len() + self.beside_iso.len() + usize::from(self.is_iso)
    }

    /// Returns whether the values are timestamps or dates, either year-first or in one other format.
    pub fn is_mixed(&self) -> bool {
        !self.is_iso && !self.beside_iso.is_empty() && !self.has_nanoseconds
    }

    /// Returns the field order, if the values show it.
    pub fn order(&self) -> Option<DayPosition> {
        let mut orders = self.patterns.iter().filter_map(|pattern| pattern.2);
        let first = orders.next()?;
        orders.all(|other| other == first).then_some(first)
    }
}

/// Serializes patterns as their texts.
mod by_text {
    use serde::de::Error as _;
    use serde::{Deserialize as _, Deserializer, Serializer};

    use super::{PATTERNS, Pattern};

    pub fn serialize<S: Serializer>(patterns: &[Pattern], to: S) -> Result<S::Ok, S::Error> {
        to.collect_seq(patterns.iter().map(|pattern| pattern.0))
    }

    pub fn deserialize<'a, D: Deserializer<'a>>(from: D) -> Result<Vec<Pattern>, D::Error> {
        let parse_pattern = |text: String| {
            let pattern = PATTERNS.into_iter().find(|pattern| pattern.0 == text);
            pattern.ok_or_else(|| D::Error::custom(format!("unknown pattern {text}")))
        };
        Vec::deserialize(from)?.into_iter().map(parse_pattern).collect()
    }
}

/// Excludes epoch times and version numbers such as `2026.1.5`.
fn starts_with_date(text: &str) -> bool {
    matches!(
        text.as_bytes(),
        [_, _, _, _, b'-' | b'/', ..] | [_, _, _, _, b'.', _, _, b'.', _, _, ..]
    )
}

fn reads(&(pattern, has_time, _): &Pattern, text: &str) -> bool {
    // `%Y` would parse `24` as the year 24.
    let is_full = |year: i32| year >= 1_000;
    match has_time {
        true => NaiveDateTime::parse_from_str(text, pattern).is_ok_and(|t| is_full(t.year())),
        false => NaiveDate::parse_from_str(text, pattern).is_ok_and(|d| is_full(d.year())),
    }
}
