//! How a source writes numbers, days and instants where that is not the usual way: a field's
//! `format` and `zone`.

pub(crate) mod numbers;

use std::fmt::Write as _;

use chrono::format::{parse, Fixed, Item, Parsed, StrftimeItems};
use chrono::{
    DateTime, Datelike as _, Duration, FixedOffset, NaiveDateTime, NaiveTime, TimeZone as _, Utc,
};
use chrono_tz::Tz;

use super::entity::FieldType;

/// Reads values that are written in a way of their own.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Format {
    /// Numbers such as `1.234,56`.
    Number {
        /// Before the decimals.
        point: char,
        /// Between groups of three digits; none: the format names none.
        group: Option<char>,
    },
    /// Instants in the usual way, but by the clocks of a zone where they have no offset.
    Clocks(Tz),
    /// Days and instants such as `05.03.2024 17:15`.
    Time {
        /// As strftime names its parts.
        parts: Vec<Item<'static>>,
        /// The field is a day without a time.
        is_day: bool,
        /// Where clocks show that time, if the value has no offset of its own; none: UTC.
        zone: Option<Tz>,
    },
}

/// `%Y` reads 24 too, and means the first century.
const FIRST_YEAR: i32 = 1_000;

/// How instants are usually written.
const INSTANT: &str = "%Y-%m-%dT%H:%M:%S%.fZ";

/// An instant whose year, month and day cannot be taken for each other.
const SAMPLE: i64 = 1_703_980_799;

impl Format {
    /// The format of a field of this type, from what a pack says.
    ///
    /// # Errors
    /// What is wrong with it, and how it is written.
    pub fn new(format: Option<&str>, zone: Option<&str>, kind: FieldType) -> Result<Self, String> {
        let Some(format) = format else {
            return match (kind, zone) {
                (FieldType::Timestamp, Some(zone)) => Ok(Self::Clocks(clocks(zone)?)),
                _ => Err("`zone` is for timestamps".into()),
            };
        };
        match kind {
            FieldType::Int | FieldType::Float | FieldType::Decimal { .. } if zone.is_none() => number(format)
                .ok_or_else(|| format!("{format:?} is no number of a thousand and more with decimals, such as 1.234,56 or 1234,56")),
            FieldType::Date if zone.is_none() => time(format, true, None),
            FieldType::Timestamp => {
                let zone = zone.map(clocks).transpose()?;
                time(format, false, zone)
            }
            _ if zone.is_some() => Err("`zone` is for timestamps".into()),
            _ => Err("`format` is for int64, float64, decimal, date and timestamp".into()),
        }
    }

    /// Appends the value as it is usually written; false: the text is not of this format.
    pub fn usual(&self, text: &str, out: &mut String) -> bool {
        match self {
            Self::Number { point, group } => usual_number(text, *point, *group, out),
            Self::Clocks(zone) => match NaiveDateTime::parse_from_str(
                &text.replacen(['T', 't'], " ", 1),
                "%Y-%m-%d %H:%M:%S%.f",
            ) {
                Ok(local) if local.year() >= FIRST_YEAR => on_clocks(local, *zone)
                    .is_some_and(|at| write!(out, "{}", at.format(INSTANT)).is_ok()),
                // It has an offset, or it is no instant: then it is told as such.
                _ => {
                    out.push_str(text);
                    true
                }
            },
            Self::Time { parts, is_day, zone } => {
                let usual = if *is_day { "%Y-%m-%d" } else { INSTANT };
                instant(text, parts, *zone)
                    .is_some_and(|at| write!(out, "{}", at.format(usual)).is_ok())
            }
        }
    }
}

/// The marks of a sample: four digits or more before the decimals, which tell how groups are
/// divided.
fn number(sample: &str) -> Option<Format> {
    let marks: Vec<char> = sample.chars().filter(|c| !c.is_ascii_digit()).collect();
    let (point, group) = match marks[..] {
        [point] => (point, None),
        [group, point] if group != point => (point, Some(group)),
        _ => return None,
    };
    let plain = |c: char| !c.is_alphanumeric() && !matches!(c, '+' | '-');
    let mut usual = String::new();
    let reads = usual_number(sample, point, group, &mut usual)
        && usual.find('.').is_some_and(|at| at >= 4 && at + 1 < usual.len());
    (reads && matches!(point, '.' | ',') && group.is_none_or(plain))
        .then_some(Format::Number { point, group })
}

fn usual_number(text: &str, point: char, group: Option<char>, out: &mut String) -> bool {
    let (whole, decimals) = text.split_once(point).unwrap_or((text, ""));
    let digits = whole.trim_start_matches(['-', '+']);
    // Spreadsheets divide groups by spaces that do not break a line.
    let divides = |c: char| group.is_some_and(|g| c == g || c.is_whitespace() && g.is_whitespace());
    let is_divided = digits.contains(divides);
    // A mark that is not where groups end is a sign of another format: 1.5 is not fifteen.
    let is_group = |at: usize, part: &str| match at {
        _ if !is_divided => true,
        // Nobody divides 0.125 into groups: that is a point.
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

fn clocks(zone: &str) -> Result<Tz, String> {
    zone.parse().map_err(|_| format!("{zone:?} is no time zone, such as Europe/Berlin"))
}

fn time(pattern: &str, is_day: bool, zone: Option<Tz>) -> Result<Format, String> {
    let wrong = || {
        let how = "write %d.%m.%Y for 31.12.2023, %H:%M for 23:59, %I:%M %p for 11:59 PM";
        format!("{pattern:?} does not tell a whole date, or not all of a time: {how}")
    };
    let parts = StrftimeItems::new(pattern).parse_to_owned().map_err(|_| wrong())?;
    if parts.contains(&Item::Fixed(Fixed::TimezoneName)) {
        return Err(
            "%Z reads a name and no offset: write %z for +01:00, or name the `zone` of all".into(),
        );
    }
    // What it writes has to lead back to the day.
    let sample = DateTime::<Utc>::from_timestamp(SAMPLE, 0).ok_or_else(wrong)?;
    let mut written = String::new();
    write!(written, "{}", sample.format_with_items(parts.iter())).map_err(|_| wrong())?;
    let day = instant(&written, &parts, None).map(|at| at.date_naive());
    if day != Some(sample.date_naive()) {
        return Err(wrong());
    }
    Ok(Format::Time { parts, is_day, zone })
}

fn instant(text: &str, parts: &[Item<'static>], zone: Option<Tz>) -> Option<DateTime<Utc>> {
    let mut parsed = Parsed::new();
    parse(&mut parsed, text, parts.iter()).ok()?;
    if let Some(since) = parsed.timestamp() {
        // Milli- and microseconds since 1970 are as usual, and seconds have fewer digits.
        return match since.unsigned_abs() {
            0..100_000_000_000 => DateTime::from_timestamp(since, parsed.nanosecond().unwrap_or(0)),
            100_000_000_000..100_000_000_000_000 => DateTime::from_timestamp_millis(since),
            _ => DateTime::from_timestamp_micros(since),
        };
    }
    let day = parsed.to_naive_date().ok().filter(|day| day.year() >= FIRST_YEAR)?;
    // A day alone is its beginning.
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
        (None, Some(zone)) => on_clocks(local, zone),
        (None, None) => Some(local.and_utc()),
    }
}

/// What clocks showed twice is the first of both; what they skipped is as much later as they were
/// put forward.
fn on_clocks(local: NaiveDateTime, zone: Tz) -> Option<DateTime<Utc>> {
    let hour = Duration::hours(1);
    let at = zone.from_local_datetime(&local).earliest();
    at.or_else(|| Some(zone.from_local_datetime(&(local - hour)).latest()? + hour))
        .map(|at| at.to_utc())
}

#[cfg(test)]
mod tests;
