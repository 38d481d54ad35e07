//! Finds the period that a file's records cover.
//!
//! An ordinary next file can have a few late records, so the period starts as the middle four fifths
//! of the times. It then extends over the adjoining days that are about as full, because a rolling
//! export restates whole days.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use xxhash_rust::xxh3::xxh3_64;

use super::sample::keep_smallest;

/// A day in microseconds.
const DAY: i64 = 86_400_000_000;
/// The size of the sample of times.
const SAMPLED: usize = 256;
/// The number of days that are counted at each end.
const COUNTED: usize = 128;
/// Days with this many records still adjoin across a weekend.
const BUSY: u64 = 5;
/// The days from Friday to Monday.
const WEEKEND: u64 = 3;

/// The records of one day.
#[derive(Clone, Copy, Debug)]
struct Day {
    count: u64,
    first: i64,
    last: i64,
}

/// The times of a file's records, in microseconds.
#[derive(Clone, Debug, Default)]
pub(super) struct Times {
    count: u64,
    /// Some of them, each after a hash of its number.
    sample: Vec<(u64, i64)>,
    /// The first and last days, by their numbers.
    days: BTreeMap<i64, Day>,
}

impl Times {
    pub fn count(&self) -> u64 {
        self.count
    }

    pub fn add(&mut self, times: impl Iterator<Item = i64>) {
        for time in times {
            self.sample.push((xxh3_64(&self.count.to_le_bytes()), time));
            self.count += 1;
            let empty = Day { count: 0, first: time, last: time };
            let day = self.days.entry(time.div_euclid(DAY)).or_insert(empty);
            day.count += 1;
            day.first = day.first.min(time);
            day.last = day.last.max(time);
        }
        keep_smallest(&mut self.sample, SAMPLED);
        let low = self.days.keys().nth(COUNTED).copied();
        let high = self.days.keys().nth_back(COUNTED).copied();
        if let Some((low, high)) = low.zip(high) {
            self.days.retain(|number, _| !(low..=high).contains(number));
        }
    }

    /// Returns the first and last time of the period.
    pub fn period(&self) -> Option<(i64, i64)> {
        let mut times = Vec::from_iter(self.sample.iter().map(|(_, time)| *time));
        times.sort_unstable();
        let margin = times.len() / 10;
        let first = *times.get(margin)?;
        let last = times[times.len() - 1 - margin];
        let before = self.outermost(self.days.range(..=first.div_euclid(DAY)).rev());
        let after = self.outermost(self.days.range(last.div_euclid(DAY)..));
        Some((before.map_or(first, |day| day.first), after.map_or(last, |day| day.last)))
    }

    /// Estimates how many of a file's `records` are within another period.
    pub fn share_within(&self, other: &RangeInclusive<i64>, records: u64) -> u64 {
        let Some((first, last)) = self.period() else { return 0 };
        let times = self.sample.iter().map(|(_, time)| *time);
        let times_in_range = Vec::from_iter(times.filter(|time| (first..=last).contains(time)));
        let shared = times_in_range.iter().filter(|time| other.contains(*time)).count();
        records.saturating_mul(shared as u64) / times_in_range.len().max(1) as u64
    }

    /// Returns the usual number of days from one to the next, with room for a longer month.
    fn step(&self) -> u64 {
        let pairs = self.days.keys().zip(self.days.keys().skip(1));
        let mut gaps = Vec::from_iter(pairs.map(|(day, next)| next.abs_diff(*day)));
        gaps.sort_unstable();
        gaps.get(gaps.len() / 2).map_or(0, |usual| usual + usual / 8)
    }

    /// Returns the last of the days that continue the first one.
    fn outermost<'a>(&self, mut days: impl Iterator<Item = (&'a i64, &'a Day)>) -> Option<Day> {
        let (mut previous, inner) = days.next()?;
        let step = if inner.count >= BUSY { self.step().max(WEEKEND) } else { self.step() };
        let mut matching_day = None;
        for (number, day) in days.filter(|(_, day)| 3 * day.count >= 2 * inner.count) {
            if number.abs_diff(*previous) > step {
                break;
            }
            previous = number;
            matching_day = Some(*day);
        }
        matching_day
    }
}
