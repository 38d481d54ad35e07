//! Finds the date in a file's name, in each way in which it can be read.

use chrono::{DateTime, Datelike as _};

use super::names::{folder_of, month, own_folder, runs, stem};

/// Days are only compared, so every month has 31.
pub(super) const YEAR: i64 = 12 * 31;
// The indexes of the readings. Reading 0 has the year first.
pub(super) const MONTH_FIRST: usize = 1;
pub(super) const DAY_FIRST: usize = 2;
pub(super) const WITHOUT_YEAR: usize = 3;

/// The day that each reading gives.
type Days = [Option<i64>; 4];

/// The date in a name.
#[derive(Clone, Debug)]
pub(super) struct Dated {
    /// The name without the date and the numbers after it.
    pub series: String,
    pub days: Days,
    /// The digits of the time of day, if they are attached or follow a `T`.
    pub time: String,
    /// Whether the year has two digits, which can also be a day or an hour.
    pub is_short: bool,
}

fn number(text: &str, last: i64) -> Option<i64> {
    text.parse().ok().filter(|n| text.len() <= 2 && (1..=last).contains(n))
}

fn year(text: &str) -> Option<i64> {
    text.parse().ok().filter(|n| text.len() == 4 && (1970..2100).contains(n))
}

fn short_year(text: &str) -> Option<i64> {
    text.parse::<i64>().ok().filter(|_| text.len() == 2).map(|n| 2000 + n)
}

fn day(year: Option<i64>, of_year: &str, of_month: &str) -> Option<i64> {
    let months = month(of_year).map(|at| at as i64).or_else(|| Some(number(of_year, 12)? - 1))?;
    Some(year? * YEAR + months * 31 + number(of_month, 31)? - 1)
}

/// Returns the day of a time in microseconds.
pub(super) fn day_of(time: i64) -> i64 {
    let at = DateTime::from_timestamp_micros(time).unwrap_or_default();
    i64::from(at.year()) * YEAR + i64::from(at.month0() * 31 + at.day0())
}

fn week(word: &str, count: &str) -> Option<i64> {
    number(count, 53).filter(|_| matches!(word, "week" | "wk" | "w")).map(|n| (n - 1) * 7)
}

fn week_or_quarter(of: &str, word: &str, count: &str) -> Option<i64> {
    let quarter = number(count, 4).filter(|_| word == "q").map(|n| (n - 1) * YEAR / 4);
    Some(year(of)? * YEAR + week(word, count).or(quarter)?)
}

/// A way to write a date in consecutive words and numbers.
struct Form {
    words: usize,
    is_short: bool,
    read: fn(&[&str]) -> Days,
}

fn triple(w: &[&str], year: fn(&str) -> Option<i64>) -> Days {
    [day(year(w[0]), w[1], w[2]), day(year(w[2]), w[0], w[1]), day(year(w[2]), w[1], w[0]), None]
}

/// Reads `20260131` or `01312026`, which a time may follow.
fn compact(text: &str) -> Days {
    if !matches!(text.len(), 8 | 12 | 14) || !text.bytes().all(|b| b.is_ascii_digit()) {
        return Days::default();
    }
    let mut days = triple(&[&text[..2], &text[2..4], &text[4..8]], year);
    days[0] = day(year(&text[..4]), &text[4..6], &text[6..8]);
    days
}

fn only(day: Option<i64>) -> Days {
    [day, None, None, None]
}

fn month_of_year(of: &str, month: &str) -> Option<i64> {
    day(year(of), month, "1").filter(|_| month.len() > 1)
}

/// Reads `202601`.
fn compact_month(text: &str) -> Option<i64> {
    let (of, month) = text.split_at_checked(4)?;
    month_of_year(of, month)
}

/// Reads a month's name beside a number, which is a day or a year.
fn named_month(name: &str, other: &str) -> Days {
    let days = [day(short_year(other), name, "1"), None, None, day(Some(0), name, other)];
    month(name).map(|_| days).unwrap_or_default()
}

/// The more specific forms come first.
const FORMS: [Form; 9] = [
    Form { words: 3, is_short: false, read: |w| triple(w, year) },
    Form { words: 1, is_short: false, read: |w| compact(w[0]) },
    Form {
        words: 3,
        is_short: false,
        read: |w| only(week_or_quarter(w[0], w[1], w[2]).or(week_or_quarter(w[2], w[0], w[1]))),
    },
    Form {
        words: 2,
        is_short: false,
        read: |w| only(month_of_year(w[0], w[1]).or(month_of_year(w[1], w[0]))),
    },
    Form { words: 1, is_short: false, read: |w| only(compact_month(w[0])) },
    Form { words: 3, is_short: true, read: |w| triple(w, short_year) },
    Form { words: 2, is_short: true, read: |w| named_month(w[0], w[1]) },
    Form { words: 2, is_short: true, read: |w| named_month(w[1], w[0]) },
    Form {
        words: 2,
        is_short: false,
        read: |w| [None, None, None, week(w[0], w[1]).filter(|_| w[0] != "w")],
    },
];

impl Dated {
    /// Returns whether both are of one series and are written alike, so that a series orders them.
    pub fn is_like(&self, other: &Self) -> bool {
        self.series == other.series && self.shares_reading(other)
    }

    fn shares_reading(&self, other: &Self) -> bool {
        self.days.iter().zip(other.days).any(|(a, b)| a.is_some() && b.is_some())
    }

    /// Returns whether it can be read as later than `other`. Both need a full year.
    pub fn may_follow(&self, other: &Self) -> bool {
        let is_later = |day_pair: (i64, i64)| (day_pair.0, &self.time) > (day_pair.1, &other.time);
        let is_alike = self.shares_reading(other);
        let pairs = (0..WITHOUT_YEAR).flat_map(|a| (0..WITHOUT_YEAR).map(move |b| (a, b)));
        let pairs = pairs.filter(|(a, b)| a == b || !is_alike);
        let mut readings = pairs.filter_map(|(a, b)| self.days[a].zip(other.days[b]));
        !self.is_short && !other.is_short && readings.any(is_later)
    }

    /// Returns whether every reading is a later day than that of a time in microseconds.
    pub fn is_after(&self, time: i64) -> bool {
        let day = day_of(time);
        self.days.iter().flatten().all(|possible_day| *possible_day > day)
    }

    /// Returns the date in a file's name, or else that of its folder.
    pub fn of(path: &str) -> Option<Self> {
        let name = stem(&path[folder_of(path).len()..]).text;
        Self::within(name, false).or_else(|| Self::of_folder(path))
    }

    /// Returns the date with a full year in the name of a file's folder.
    pub fn of_folder(path: &str) -> Option<Self> {
        Self::within(own_folder(path), true).filter(|date| !date.is_short)
    }

    /// Returns the most specific date in a name. With `has_time`, the numbers after it are its time.
    fn within(name: &str, has_time: bool) -> Option<Self> {
        let lower = name.to_lowercase();
        let words = words(&lower);
        FORMS.iter().find_map(|form| {
            let mut readings = words.windows(form.words).map(form.read).enumerate();
            let (at, days) = readings.find(|(_, days)| *days != Days::default())?;
            let mut after = words[at + form.words..].to_vec();
            let time = match after.as_slice() {
                ["t", rest @ ..] => rest.iter().copied().take_while(is_number).take(3).collect(),
                rest if has_time && rest.first().is_some_and(is_number) => {
                    rest.iter().copied().take_while(is_number).take(3).collect()
                }
                _ => words[at].get(8..).filter(is_number).unwrap_or_default().to_owned(),
            };
            after.retain(|word| word.starts_with(char::is_alphabetic));
            let series = format!("{}/{}/{}", words[..at].join(" "), form.words, after.join(" "));
            Some(Self { series, days, time, is_short: form.is_short })
        })
    }
}

fn words(text: &str) -> Vec<&str> {
    runs(text).filter(|run| run.starts_with(char::is_alphanumeric)).collect()
}

fn is_number(word: &&str) -> bool {
    word.starts_with(|c: char| c.is_ascii_digit())
}
