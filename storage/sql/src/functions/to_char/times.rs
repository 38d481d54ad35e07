//! PostgreSQL timestamp and interval patterns, such as `YYYY-MM-DD HH24:MI`, `FMDay, DD Mon` and
//! `IYYY-"W"IW`.
//!
//! Names are padded with spaces and numbers with zeros, unless prefixed with `FM`.

use std::fmt::{self, Write};

use chrono::{Datelike as _, NaiveDate};
use lakewright_proto::time::DAY_US;

use crate::functions::time::clock::{self};
use crate::functions::time::zone::Zone;

/// Maximum pattern length in bytes.
const MAX_PATTERN_BYTES: usize = 255;
const MONTHS: [&str; 12] = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
];
const DAYS: [&str; 7] =
    ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];
const ROMAN: [&str; 12] =
    ["I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X", "XI", "XII"];

/// The fields of a local timestamp or an interval.
#[derive(Clone, Copy, Debug)]
pub(super) struct TimeFields {
    years: i64,
    months: i64,
    days: i64,
    /// The time of day, or an interval's time component, in microseconds.
    clock: i64,
    /// `None` for an interval.
    date: Option<NaiveDate>,
    /// The offset in seconds east of UTC, if there is a time zone.
    east: Option<i64>,
    /// The time zone and the instant.
    zone: Option<(Zone, i64)>,
}

impl TimeFields {
    /// Creates the fields from a local timestamp and, if it has a zone, its instant.
    pub(super) fn time(wall: i64, zone: Option<(Zone, i64)>) -> Option<Self> {
        let east = zone.map(|(_, at)| (wall - at) / 1_000_000);
        let date = clock::date(wall)?;
        let years = date.year().into();
        let months = date.month().into();
        let days = date.day().into();
        Some(Self {
            years,
            months,
            days,
            clock: wall.rem_euclid(DAY_US),
            date: Some(date),
            east,
            zone,
        })
    }

    /// Creates the fields from an interval.
    pub(super) fn span(months: i32, days: i32, clock: i64) -> Self {
        Self {
            years: (months / 12).into(),
            months: (months % 12).into(),
            days: days.into(),
            clock,
            date: None,
            east: None,
            zone: None,
        }
    }

    fn hour(&self) -> i64 {
        self.clock / 3_600_000_000
    }
}

/// The format of a field.
#[derive(Clone, Copy, Debug)]
enum Kind {
    /// A number, padded to this width.
    Number(fn(&TimeFields) -> Option<i64>, usize),
    /// Fractional seconds with exactly this many digits.
    Fraction(u32),
    /// A name in the pattern's letter case, padded to this width.
    Name(fn(&TimeFields) -> Option<&'static str>, usize),
    /// The UTC offset, with any minutes if the flag is set.
    Offset(bool),
    /// The minutes of the UTC offset.
    OffsetMinutes,
    /// The year with a comma.
    Thousands,
    /// The abbreviation of the zone, or else its offset.
    Zone,
}

use Kind::{Fraction, Name, Number};

/// Pattern keywords. Each must precede any keyword that is its prefix.
const PARTS: [(&str, Kind); 53] = [
    ("Y,YYY", Kind::Thousands),
    ("SSSSS", Number(|m| Some(m.clock / 1_000_000), 1)),
    ("SSSS", Number(|m| Some(m.clock / 1_000_000), 1)),
    ("MONTH", Name(|m| MONTHS.get(usize::try_from(m.date?.month0()).ok()?).copied(), 9)),
    ("IYYY", Number(|m| Some(m.date?.iso_week().year().into()), 4)),
    ("YYYY", Number(|m| Some(year(m)), 4)),
    ("HH24", Number(|m| Some(m.hour()), 2)),
    ("HH12", Number(|m| Some(half_day(m)), 2)),
    (
        "IDDD",
        Number(
            |m| {
                Some(
                    i64::from(m.date?.iso_week().week0()) * 7
                        + i64::from(m.date?.weekday().number_from_monday()),
                )
            },
            3,
        ),
    ),
    ("A.M.", Name(|m| Some(if m.hour() % 24 < 12 { "a.m." } else { "p.m." }), 0)),
    ("P.M.", Name(|m| Some(if m.hour() % 24 < 12 { "a.m." } else { "p.m." }), 0)),
    ("B.C.", Name(|m| Some(if m.date?.year() > 0 { "a.d." } else { "b.c." }), 0)),
    ("A.D.", Name(|m| Some(if m.date?.year() > 0 { "a.d." } else { "b.c." }), 0)),
    ("IYY", Number(|m| Some((m.date?.iso_week().year() % 1_000).into()), 3)),
    ("YYY", Number(|m| Some(year(m) % 1_000), 3)),
    ("DDD", Number(|m| Some(m.date?.ordinal().into()), 3)),
    ("DAY", Name(|m| Some(DAYS[m.date?.weekday().num_days_from_monday() as usize]), 9)),
    (
        "MON",
        Name(|m| MONTHS.get(usize::try_from(m.date?.month0()).ok()?).map(|name| &name[..3]), 0),
    ),
    ("TZH", Kind::Offset(false)),
    ("TZM", Kind::OffsetMinutes),
    ("FF1", Fraction(1)),
    ("FF2", Fraction(2)),
    ("FF3", Fraction(3)),
    ("FF4", Fraction(4)),
    ("FF5", Fraction(5)),
    ("FF6", Fraction(6)),
    ("IY", Number(|m| Some((m.date?.iso_week().year() % 100).into()), 2)),
    ("YY", Number(|m| Some(year(m) % 100), 2)),
    ("MM", Number(|m| Some(m.months), 2)),
    ("DD", Number(|m| Some(m.days), 2)),
    ("DY", Name(|m| Some(&DAYS[m.date?.weekday().num_days_from_monday() as usize][..3]), 0)),
    ("HH", Number(|m| Some(half_day(m)), 2)),
    ("MI", Number(|m| Some(m.clock / 60_000_000 % 60), 2)),
    ("SS", Number(|m| Some(m.clock / 1_000_000 % 60), 2)),
    ("MS", Fraction(3)),
    ("US", Fraction(6)),
    ("IW", Number(|m| Some(m.date?.iso_week().week().into()), 2)),
    ("WW", Number(|m| Some((i64::from(m.date?.ordinal()) - 1) / 7 + 1), 2)),
    ("CC", Number(|m| Some((year(m) - 1) / 100 + 1), 2)),
    ("AM", Name(|m| Some(if m.hour() % 24 < 12 { "am" } else { "pm" }), 0)),
    ("PM", Name(|m| Some(if m.hour() % 24 < 12 { "am" } else { "pm" }), 0)),
    ("AD", Name(|m| Some(if m.date?.year() > 0 { "ad" } else { "bc" }), 0)),
    ("BC", Name(|m| Some(if m.date?.year() > 0 { "ad" } else { "bc" }), 0)),
    ("RM", Name(|m| ROMAN.get(usize::try_from(m.months - 1).ok()?).copied(), 4)),
    ("ID", Number(|m| Some(m.date?.weekday().number_from_monday().into()), 1)),
    ("OF", Kind::Offset(true)),
    ("TZ", Kind::Zone),
    ("I", Number(|m| Some((m.date?.iso_week().year() % 10).into()), 1)),
    ("J", Number(|m| Some(clock::days(m.date?) + 2_440_588), 1)),
    ("Q", Number(|m| Some((m.months - 1) / 3 + 1), 1)),
    ("D", Number(|m| Some(m.date?.weekday().number_from_sunday().into()), 1)),
    ("W", Number(|m| Some((m.days - 1) / 7 + 1), 1)),
    ("Y", Number(|m| Some(year(m) % 10), 1)),
];

/// The year before 1 is 1 BC.
fn year(moment: &TimeFields) -> i64 {
    if moment.date.is_some() && moment.years <= 0 { 1 - moment.years } else { moment.years }
}

fn half_day(moment: &TimeFields) -> i64 {
    match moment.hour() % 12 {
        0 => 12,
        hour => hour,
    }
}

#[derive(Clone, Copy, Debug)]
enum LetterCase {
    Capital,
    Small,
    First,
}

/// An element of a pattern.
#[derive(Clone, Debug)]
enum Piece {
    Text(String),
    Part {
        name: &'static str,
        kind: Kind,
        letters: LetterCase,
        fill_mode: bool,
        ordinal: Option<bool>,
    },
}

/// A parsed pattern.
#[derive(Clone, Debug)]
pub(super) struct Pattern(Vec<Piece>);

impl Pattern {
    /// Parses a pattern.
    pub(super) fn read(pattern: &str) -> Result<Self, String> {
        if pattern.len() > MAX_PATTERN_BYTES {
            return Err(format!("the pattern is longer than {MAX_PATTERN_BYTES} bytes"));
        }
        let mut pieces = Vec::new();
        let mut text = String::new();
        let mut rest = pattern;
        while let Some(next) = rest.chars().next() {
            if let Some((quoted, after)) =
                rest.strip_prefix('"').and_then(|quoted| quoted.split_once('"'))
            {
                text.push_str(quoted);
                rest = after;
                continue;
            }
            let (fill_mode, part) = prefixes(rest);
            match PARTS.iter().find(|(name, _)| begins(part, name)) {
                Some((name, kind)) => {
                    if !text.is_empty() {
                        pieces.push(Piece::Text(std::mem::take(&mut text)));
                    }
                    let (written, after) = part.split_at(name.len());
                    // In `DDTHH24`, `T` is a separator and not an ordinal suffix. The suffix has no
                    // effect on names.
                    let has_ending = begins(after, "TH") && !begins(after, "THH");
                    let ordinal = has_ending.then(|| after.starts_with('T'));
                    pieces.push(Piece::Part {
                        name,
                        kind: *kind,
                        letters: letters(written),
                        fill_mode,
                        ordinal,
                    });
                    rest = if has_ending { &after[2..] } else { after };
                }
                // `FM` is ignored unless a field follows.
                None if fill_mode && begins(rest, "FM") => rest = &rest[2..],
                None => {
                    text.push(next);
                    rest = &rest[next.len_utf8()..];
                }
            }
        }
        if !text.is_empty() {
            pieces.push(Piece::Text(text));
        }
        Ok(Self(pieces))
    }

    /// Formats a value. The inner error names a pattern field that the value lacks.
    pub(super) fn write(
        &self,
        out: &mut impl Write,
        moment: &TimeFields,
    ) -> Result<Result<(), &'static str>, fmt::Error> {
        for piece in &self.0 {
            match piece {
                Piece::Text(text) => out.write_str(text)?,
                Piece::Part { name, kind, letters, fill_mode, ordinal } => {
                    if !part(out, moment, *kind, *letters, *fill_mode, *ordinal)? {
                        return Ok(Err(name));
                    }
                }
            }
        }
        Ok(Ok(()))
    }
}

fn begins(text: &str, name: &str) -> bool {
    text.get(..name.len()).is_some_and(|begin| begin.eq_ignore_ascii_case(name))
}

/// Strips prefixes and returns whether fill mode is on. `TM` does not localize, and `FX` has no
/// effect.
fn prefixes(text: &str) -> (bool, &str) {
    match () {
        () if begins(text, "FM") => (true, prefixes(&text[2..]).1),
        () if begins(text, "TM") && !begins(text, "TMI") => (true, prefixes(&text[2..]).1),
        () if begins(text, "FX") => prefixes(&text[2..]),
        () => (false, text),
    }
}

fn letters(written: &str) -> LetterCase {
    let mut letters =
        written.chars().filter(char::is_ascii_alphabetic).map(|c| c.is_ascii_uppercase());
    match (letters.next(), letters.next()) {
        (Some(true), Some(false)) => LetterCase::First,
        (Some(true), _) => LetterCase::Capital,
        _ => LetterCase::Small,
    }
}

/// Formats one field. Returns false if the value lacks it.
fn part(
    out: &mut impl Write,
    moment: &TimeFields,
    kind: Kind,
    letters: LetterCase,
    fill_mode: bool,
    ordinal: Option<bool>,
) -> Result<bool, fmt::Error> {
    match kind {
        Number(of, digits) => {
            let Some(number) = of(moment) else { return Ok(false) };
            let digits = match number < 0 {
                _ if fill_mode => 0,
                true => digits + 1,
                false => digits,
            };
            write!(out, "{number:0digits$}")?;
            if let Some(is_capital) = ordinal {
                out.write_str(&ordinal_suffix(&number.to_string(), is_capital))?;
            }
        }
        Fraction(digits) => {
            let part = moment.clock.rem_euclid(1_000_000) / 10_i64.pow(6 - digits);
            write!(out, "{part:0width$}", width = digits as usize)?;
        }
        Name(of, width) => {
            let Some(name) = of(moment) else { return Ok(false) };
            for (at, letter) in name.chars().enumerate() {
                out.write_char(match letters {
                    LetterCase::Capital => letter.to_ascii_uppercase(),
                    LetterCase::First if at == 0 => letter.to_ascii_uppercase(),
                    _ => letter.to_ascii_lowercase(),
                })?;
            }
            let width = if fill_mode { 0 } else { width.saturating_sub(name.len()) };
            write!(out, "{:width$}", "")?;
        }
        Kind::Offset(has_minutes) => {
            let Some(east) = moment.east.or(moment.date.map(|_| 0)) else { return Ok(false) };
            let minutes = east.abs() / 60 % 60;
            write!(out, "{}{:02}", if east < 0 { '-' } else { '+' }, east.abs() / 3_600)?;
            if has_minutes && minutes != 0 {
                write!(out, ":{minutes:02}")?;
            }
        }
        Kind::Thousands => write!(out, "{},{:03}", year(moment) / 1_000, year(moment) % 1_000)?,
        Kind::Zone => {
            let name = match (moment.zone.and_then(|(zone, at)| zone.abbreviation(at)), moment.east)
            {
                (Some(name), _) => name,
                (_, None) => String::new(),
                (_, Some(0)) => "UTC".to_owned(),
                _ => return part(out, moment, Kind::Offset(true), letters, fill_mode, ordinal),
            };
            out.write_str(&if matches!(letters, LetterCase::Small) {
                name.to_lowercase()
            } else {
                name
            })?;
        }
        Kind::OffsetMinutes => {
            let Some(east) = moment.east.or(moment.date.map(|_| 0)) else { return Ok(false) };
            write!(out, "{:02}", east.abs() / 60 % 60)?;
        }
    }
    Ok(true)
}

/// Returns the `nd` of `2nd`.
pub(super) fn ordinal_suffix(digits: &str, is_capital: bool) -> String {
    let suffix = match digits.as_bytes() {
        [.., b'1', _] => "th",
        [.., b'1'] => "st",
        [.., b'2'] => "nd",
        [.., b'3'] => "rd",
        _ => "th",
    };
    if is_capital { suffix.to_uppercase() } else { suffix.to_owned() }
}
