//! Bounds on source keys, which let a table with ascending keys skip its lookups.
//!
//! A key is a hash and reveals no order, so each run also records the range of the *ordinals* of
//! its source keys. Equal keys have equal source keys and therefore equal ordinals. A run whose
//! range is disjoint from that of a batch has none of the batch's keys.

use super::key_parts::KeyParts;
use crate::table::IndexRun;

/// An inclusive range that contains the ordinals of some source keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ordinals(u64, u64);

impl Ordinals {
    /// The range of unknown keys, which skips nothing.
    pub const ANY: Self = Self(0, u64::MAX);
    /// The range of no keys.
    pub const NONE: Self = Self(u64::MAX, 0);

    /// Returns the range of source keys. `None` is an unknown key.
    pub fn of<'a>(keys: impl IntoIterator<Item = Option<&'a str>>) -> Self {
        let range = |key| Self::at(KeyParts::of(key).ordinal());
        keys.into_iter().map(|key| key.map_or(Self::ANY, range)).fold(Self::NONE, Self::union)
    }

    pub(super) fn at(ordinal: u64) -> Self {
        Self(ordinal, ordinal)
    }

    /// Returns a range that covers all keys of the runs.
    pub fn of_runs(runs: &[IndexRun]) -> Self {
        runs.iter().map(Self::of_run).fold(Self::NONE, Self::union)
    }

    pub(super) fn of_run(run: &IndexRun) -> Self {
        run.keys.and_then(|keys| keys.ordinals).map_or(Self::ANY, |(low, high)| Self(low, high))
    }

    /// Returns the smallest range that covers both.
    #[must_use]
    pub fn union(self, other: Self) -> Self {
        Self(self.0.min(other.0), self.1.max(other.1))
    }

    pub(crate) fn overlaps(self, other: Self) -> bool {
        self.0 <= other.1 && other.0 <= self.1
    }

    /// Returns the catalog's form. A run has keys, so an empty range means that they are unknown.
    pub(super) fn stored(self) -> Option<(u64, u64)> {
        (self != Self::ANY && self != Self::NONE).then_some((self.0, self.1))
    }
}
