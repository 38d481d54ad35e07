//! The kinds of stored times, and how each moves when a jump of the clock is undone.

use std::collections::BTreeMap;

use lakewright_proto::Feature;
use lakewright_storage::error::Result;

use super::KeySpace;

/// Passes the times of one record to [`Times`].
pub(super) type Fields<S> = fn(&mut Times, &mut <S as KeySpace>::Key, &mut <S as KeySpace>::Value);

/// Returns the new key and value of an encoded record if any of its times moves.
pub(crate) type Mapper =
    Box<dyn Fn(&mut Times, &[u8], &[u8]) -> Result<Option<(Vec<u8>, Vec<u8>)>> + Send + Sync>;

pub(super) fn mapper<S: KeySpace + 'static>(fields: Fields<S>) -> Mapper {
    Box::new(move |times, key, value| {
        let mut key = S::decode_key(key)?;
        let mut value = S::decode(value)?;
        times.has_changed = false;
        fields(times, &mut key, &mut value);
        times.has_changed.then(|| Ok((S::key(&key), S::encode(&value)?))).transpose()
    })
}

/// Moves back the times that lie in the future.
pub(crate) struct Times {
    /// The correct time.
    pub(super) to: i64,
    /// How far the clock was ahead.
    by: i64,
    /// The cluster's catalog level.
    level: u32,
    /// The replacement of each future time that was seen, which is `to` until it is spread.
    new: BTreeMap<i64, i64>,
    /// Whether the current record must be written.
    pub(super) has_changed: bool,
}

impl Times {
    pub(crate) fn new(to: i64, by: i64, level: u32) -> Self {
        Self { to, by, level, new: BTreeMap::new(), has_changed: false }
    }

    /// Gives the times seen so far consecutive microseconds, and returns the next free one.
    pub(crate) fn spread(&mut self) -> i64 {
        self.new.values_mut().zip(self.to + 1..).for_each(|(new, time)| *new = time);
        self.to + self.new.len() as i64 + 1
    }

    /// Returns whether every node moves the times that a feature has added to an older space.
    pub(super) fn supports(&self, feature: Feature) -> bool {
        self.level >= feature.level()
    }

    /// Maps the times of past events.
    pub(super) fn past<'t>(&mut self, all: impl IntoIterator<Item = &'t mut i64>) {
        for time in all {
            if *time > self.to {
                *time = *self.new.entry(*time).or_insert(self.to);
                self.has_changed = true;
            }
        }
    }

    /// Maps a time that is a key or a cursor.
    pub(super) fn key(&mut self, key: &mut u64) {
        let mut time = *key as i64;
        self.past([&mut time]);
        *key = time as u64;
    }

    /// Moves a deadline back with the clock. It may predate the jump, so up to `kept` of it remains.
    pub(super) fn deadline(&mut self, time: &mut i64, kept: i64) {
        let latest = time.saturating_sub(self.by).max(self.to + kept);
        self.has_changed |= *time > latest;
        *time = latest.min(*time);
    }

    /// Maps the start of a validity period, and keeps its length.
    pub(super) fn period(&mut self, start: &mut i64, end: Option<&mut i64>) {
        if let Some(end) = end.filter(|end| *start > self.to && **end > *start) {
            *end -= *start - self.to;
        }
        self.past([start]);
    }
}
