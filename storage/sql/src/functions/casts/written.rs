//! Reads dates and times in the formats that PostgreSQL accepts with `DateStyle` set to `MDY`, such
//! as `3/14/2026 4:05 PM` and `March 14, 2026 16:05 EST`.

use chrono::{Month, NaiveDate, Weekday};
use lakewright_proto::time::DAY_US;

use crate::functions::time::clock::days;
use crate::functions::time::zone::Zone;

const HOUR: i64 = DAY_US / 24;

/// The parts of a date or time.
#[derive(Default)]
pub(crate) struct Written {
    /// Days since the epoch.
    pub(crate) day: Option<i64>,
    /// Microseconds since midnight.
    pub(crate) clock: Option<i64>,
    pub(crate) zone: Option<Zone>,
}

impl Written {
    pub(crate) fn read(text: &str) -> Option<Self> {
        let mut all = Self::default();
        let mut numbers = Vec::new();
        let mut month = None;
        let mut words: Vec<&str> = text.rsplit(|c: char| c == ',' || c.is_whitespace()).collect();
        while let Some(word) = words.pop() {
            let is = |keyword: &str| word.eq_ignore_ascii_case(keyword);
            let numeric = word.find(|c: char| !c.is_ascii_digit() && !":.".contains(c));
            let (head, tail) = word.split_at(numeric.unwrap_or(word.len()));
            let parts = word.trim_end_matches('.').split(['-', '/', '.']);
            if word.is_empty() || is("at") || is("ad") || word.parse::<Weekday>().is_ok() {
                continue;
            } else if is("am") || is("pm") {
                let clock = all.clock.filter(|clock| *clock < 13 * HOUR)? % (12 * HOUR);
                all.clock = Some(clock + if is("pm") { 12 * HOUR } else { 0 });
            } else if is("epoch") {
                numbers.push("19700101");
                set(&mut all.zone, Zone::Fixed(0))?;
            } else if head.contains(':') {
                set(&mut all.clock, clock(&Vec::from_iter(head.split(':')))?)?;
                words.push(tail);
            } else if matches!(head.len(), 4 | 6) && date(&numbers, month).is_some() {
                let pairs = (0..head.len()).step_by(2).map(|at| &head[at..at + 2]);
                set(&mut all.clock, clock(&Vec::from_iter(pairs))?)?;
                words.push(tail);
            } else if parts.clone().all(|part| is_number(part) || month_named(part).is_some()) {
                for part in parts {
                    match month_named(part) {
                        Some(named) => set(&mut month, named)?,
                        None => numbers.push(part),
                    }
                }
            } else if head.is_empty() {
                set(&mut all.zone, Zone::named(word).ok()?)?;
            } else {
                let (day, time) = word.split_once(['T', 't'])?;
                words.extend([time, day]);
            }
        }
        if month.is_some() || !numbers.is_empty() {
            all.day = Some(days(date(&numbers, month)?));
        }
        Some(all)
    }
}

/// Fails if a part is given twice.
fn set<T>(part: &mut Option<T>, value: T) -> Option<()> {
    part.replace(value).is_none().then_some(())
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit())
}

fn month_named(name: &str) -> Option<u32> {
    let month_number = name.parse::<Month>().ok().map(|month| month.number_from_month());
    month_number.or_else(|| name.eq_ignore_ascii_case("sept").then_some(9))
}

fn clock(parts: &[&str]) -> Option<i64> {
    let ([hours, minutes] | [hours, minutes, _]) = parts else { return None };
    let hours = hours.parse::<u8>().ok()?;
    let minutes = minutes.parse::<u8>().ok()?;
    let seconds = parts.get(2).unwrap_or(&"0").parse::<f64>().ok().filter(|s| *s < 61.0)?;
    let whole = i64::from(hours) * HOUR + i64::from(minutes) * (HOUR / 60);
    Some(whole + (seconds * 1e6).round() as i64).filter(|clock| minutes < 60 && *clock <= DAY_US)
}

fn date(numbers: &[&str], month: Option<u32>) -> Option<NaiveDate> {
    let (year, month, day) = match (numbers, month) {
        (&[all], None) if matches!(all.len(), 6 | 8) => {
            let (year, rest) = all.split_at(all.len() - 4);
            (year, rest[..2].parse().ok()?, &rest[2..])
        }
        (&[year, month, day], None) if year.len() > 2 => (year, month.parse().ok()?, day),
        (&[month, day, year], None) => (year, month.parse().ok()?, day),
        (&[year, day], Some(month)) if year.len() > 2 => (year, month, day),
        (&[day, year], Some(month)) => (year, month, day),
        _ => return None,
    };
    let year = match (year.parse::<i32>().ok()?, year.len()) {
        (short @ ..70, ..=2) => short + 2000,
        (short, ..=2) => short + 1900,
        (full, _) => full,
    };
    NaiveDate::from_ymd_opt(year, month, day.parse().ok()?)
}
