//! The order of a table's files: by the dates in their names, or else by their numbers.
//!
//! A *reading* is one way to take a date, such as day first. A *series* is a set of names that differ
//! only in their dates or numbers.

use std::collections::HashMap;

use super::dates::{Dated, WITHOUT_YEAR, YEAR, day_of};
use super::names::{file_name, folder_of, is_part, month, natural_order, runs, stem};

/// Dates without a year are compared across New Year only if they are this close.
const NEAR: i64 = YEAR / 4;

/// The ways to read a date that fit every name of a series.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Readings([bool; 4]);

fn sorted_days(series: &[&Dated], reading: usize) -> Option<Vec<i64>> {
    let mut days: Vec<i64> = series.iter().map(|of| of.days[reading]).collect::<Option<_>>()?;
    days.sort_unstable();
    Some(days)
}

impl Readings {
    pub(super) fn of(series: &[&Dated]) -> Self {
        let is_short = series.iter().any(|of| of.is_short);
        // Days that are taken for years scatter a series over decades.
        let is_dense = |days: &[i64]| {
            days.windows(2).all(|two| two[1] - two[0] <= YEAR && two[1] - days[0] <= 10 * YEAR)
        };
        Self(std::array::from_fn(|reading| {
            sorted_days(series, reading).is_some_and(|days| !is_short || is_dense(&days))
        }))
    }

    fn each(&self) -> impl Iterator<Item = usize> + '_ {
        (0..self.0.len()).filter(|reading| self.0[*reading])
    }

    /// Returns whether the same names can return a year later.
    pub(super) fn recur(&self) -> bool {
        self.0[WITHOUT_YEAR]
    }

    /// Keeps the readings that agree best with the arrivals of a series, which are in microseconds.
    pub(super) fn likely(self, arrivals: &[(&Dated, i64)]) -> Self {
        // The sender's time zone may be a day ahead.
        let past = self.prefer(|reading| {
            arrivals.iter().all(|(date, arrived)| date.days[reading] <= Some(day_of(*arrived) + 1))
        });
        // `01-12-26` that arrives in 2026 is not of 2001.
        past.prefer(|reading| {
            arrivals.iter().any(|(date, arrived)| {
                date.is_short && date.days[reading] >= Some(day_of(*arrived) - YEAR)
            })
        })
    }

    /// Keeps the readings that pass a test, unless none does.
    fn prefer(self, test: impl Fn(usize) -> bool) -> Self {
        let passed = std::array::from_fn(|reading| self.0[reading] && test(reading));
        if passed.contains(&true) { Self(passed) } else { self }
    }

    /// Returns whether some reading makes a file later than another of its series.
    pub(super) fn may_be_later(&self, file: &Dated, other: &Dated) -> bool {
        self.each().any(|reading| is_later_by(reading, file, other))
    }

    /// Returns whether every reading does.
    pub(super) fn is_later(&self, file: &Dated, other: &Dated) -> bool {
        // `10-11-12` can be a time of day.
        let is_date = !file.is_short || file.days[WITHOUT_YEAR].is_some();
        is_date
            && file.series == other.series
            && self.0.contains(&true)
            && self.each().all(|reading| is_later_by(reading, file, other))
    }
}

fn is_later_by(reading: usize, file: &Dated, other: &Dated) -> bool {
    match file.days[reading].zip(other.days[reading]) {
        Some((a, b)) if reading == WITHOUT_YEAR => (1..=NEAR).contains(&(a - b).rem_euclid(YEAR)),
        Some((a, b)) => (a, &file.time) > (b, &other.time),
        None => false,
    }
}

/// What a path says about the place of its file.
#[derive(Clone, Debug)]
pub(super) struct Stamp {
    pub date: Option<Dated>,
    folder: String,
    folder_date: Option<Dated>,
    /// The number of a part sets it apart from the others, but does not order it.
    is_part: bool,
    /// The numbers, words and separators of the name.
    runs: Vec<String>,
}

/// Returns whether one number or month follows another, or `None` unless both are of one kind.
fn is_higher(run: &str, other: &str) -> Option<bool> {
    if let Some((a, b)) = month(run).zip(month(other)) {
        return Some((1..6).contains(&((a + 12 - b) % 12)));
    }
    let number = run.parse::<u128>().ok()?;
    let other_number = other.parse::<u128>().ok()?;
    // `0101` follows `1231`.
    let wraps = |december: u128, january: u128| {
        run.len() == 4 && (1201..=1231).contains(&december) && (101..=131).contains(&january)
    };
    Some(wraps(other_number, number) || number > other_number && !wraps(number, other_number))
}

impl Stamp {
    pub fn of(path: &str) -> Self {
        let name = stem(file_name(path)).text;
        Self {
            date: Dated::of(path),
            folder: folder_of(path).to_owned(),
            folder_date: Dated::of_folder(path),
            is_part: is_part(path),
            runs: runs(&name.to_lowercase()).map(str::to_owned).collect(),
        }
    }

    /// Returns whether the names show that this file is later than the other.
    pub fn is_later(&self, other: &Self, readings: &Readings) -> bool {
        let by_date = |a: &Option<Dated>, b: &Option<Dated>| match (a, b) {
            (None, None) => None,
            (Some(a), Some(b)) if a.days == b.days && a.time == b.time => None,
            (Some(a), Some(b)) if a.is_like(b) => Some(readings.is_later(a, b)),
            (Some(a), Some(b)) => Some(a.may_follow(b) && !b.may_follow(a)),
            _ => Some(false),
        };
        let by_folder = || {
            let (a, b) = self.folder_date.as_ref().zip(other.folder_date.as_ref())?;
            (a.days != b.days || a.time != b.time).then(|| a.may_follow(b) && !b.may_follow(a))
        };
        let by_number = || !self.is_part && self.counts_past(other);
        by_date(&self.date, &other.date).or_else(by_folder).unwrap_or_else(by_number)
    }

    /// Returns whether the names give two files different places in a sequence.
    pub fn is_apart_from(&self, other: &Self) -> bool {
        let differ = |a: &Option<Dated>, b: &Option<Dated>| {
            a.as_ref().zip(b.as_ref()).is_some_and(|(a, b)| a.days != b.days || a.time != b.time)
        };
        differ(&self.date, &other.date) || self.counts_past(other) || other.counts_past(self)
    }

    fn counts_past(&self, other: &Self) -> bool {
        // An upload has no folder.
        let share_folder =
            self.folder == other.folder || self.folder.is_empty() || other.folder.is_empty();
        if self.runs.len() != other.runs.len() || !share_folder {
            return false;
        }
        let different = self.runs.iter().zip(&other.runs).filter(|(a, b)| a != b);
        let steps: Option<Vec<bool>> = different.map(|(a, b)| is_higher(a, b)).collect();
        steps.is_some_and(|steps| steps.first() == Some(&true))
    }
}

/// Returns whether two paths have different places in a sequence, so that equal files at them are
/// separate deliveries.
pub fn are_apart(a: &str, b: &str) -> bool {
    Stamp::of(a).is_apart_from(&Stamp::of(b))
}

/// Returns whether a path has a date or a number by which it can be ordered.
pub fn is_stamped(path: &str) -> bool {
    let stamp = Stamp::of(path);
    stamp.date.is_some() || stamp.runs.iter().any(|run| is_higher(run, run).is_some())
}

/// A file that arrives together with others.
#[derive(Clone, Copy, Debug)]
pub struct Listed<'a> {
    /// Its path.
    pub name: &'a str,
    /// Its modification time in microseconds, or 0.
    pub modified: i64,
}

/// Returns the day of each file of a series.
fn timeline(series: &[&Dated], reading: usize) -> Vec<i64> {
    let days = sorted_days(series, reading).unwrap_or_default();
    let crosses_new_year = reading == WITHOUT_YEAR
        && days.first().zip(days.last()).is_some_and(|(first, last)| first + YEAR - last <= NEAR);
    let gap = days.windows(2).find(|two| crosses_new_year && two[1] - two[0] > YEAR / 2);
    let start = gap.map_or(0, |two| two[1]);
    let series_days = series.iter().filter_map(|of| of.days[reading]);
    series_days.map(|day| if day < start { day + YEAR } else { day }).collect()
}

/// Orders files that arrive together, and returns their indexes. `known_dates` returns the dates of
/// the table's earlier files of a series, which rule out readings.
pub(super) fn order<'a>(
    files: &[Listed<'_>],
    known_dates: impl Fn(&str) -> Vec<&'a Dated>,
) -> Vec<usize> {
    let mut by_name: Vec<usize> = (0..files.len()).collect();
    by_name.sort_by_cached_key(|at| {
        let parts = stem(files[*at].name);
        (natural_order(&format!("{}{}", parts.text, parts.extension)), parts.download)
    });
    let dates: Vec<_> = by_name.iter().map(|at| Dated::of(files[*at].name)).collect();
    let mut places = HashMap::<&str, Vec<usize>>::new();
    for (place, date) in dates.iter().enumerate() {
        if let Some(date) = date {
            // A date that starts with its year has one reading, whatever the rest of the name.
            let is_plain = date.days[0].is_some() && !date.is_short;
            places.entry(if is_plain { "" } else { &date.series }).or_default().push(place);
        }
    }
    let mut order = by_name.clone();
    for (name, places) in places {
        let series: Vec<&Dated> = places.iter().filter_map(|at| dates[*at].as_ref()).collect();
        let mut readings = Readings::of(&[series.clone(), known_dates(name)].concat());
        if readings == Readings::default() {
            readings = Readings::of(&series);
        }
        let file = |member: usize| by_name[places[member]];
        let sorted = |reading: usize| {
            let days = timeline(&series, reading);
            let mut members: Vec<usize> = (0..days.len()).collect();
            members.sort_by_key(|member| (days[*member], &series[*member].time));
            members
        };
        let orders: Vec<Vec<usize>> = readings.each().map(sorted).collect();
        let Some(mut members) = orders.first().cloned() else { continue };
        if orders.iter().any(|other| *other != members) {
            // The names do not decide, so arrival does.
            members.sort_by_key(|member| files[file(*member)].modified);
        }
        for (place, member) in places.iter().zip(members) {
            order[*place] = file(member);
        }
    }
    order
}
