//! Sets of Bronze records. Offsets identify them, because a restore renumbers commits.

use std::collections::BTreeMap;
use std::ops::Range;

use lakewright_proto::{RecordAddress, ShardId};
use serde::{Deserialize, Serialize};

/// Offsets of one shard, as ascending half-open ranges that do not touch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OffsetSet(Vec<(u64, u64)>);

impl From<Range<u64>> for OffsetSet {
    fn from(range: Range<u64>) -> Self {
        Self(Vec::from_iter((!range.is_empty()).then_some((range.start, range.end))))
    }
}

impl OffsetSet {
    /// Returns whether the set has no offsets.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the ranges in ascending order.
    pub fn ranges(&self) -> impl Iterator<Item = Range<u64>> + '_ {
        self.0.iter().map(|(start, end)| *start..*end)
    }

    /// Returns whether the set has an offset.
    pub fn contains(&self, offset: u64) -> bool {
        let at = self.0.partition_point(|(_, end)| *end <= offset);
        self.0.get(at).is_some_and(|(start, _)| *start <= offset)
    }

    /// Adds the offsets of another set.
    pub fn add(&mut self, other: &Self) {
        self.0.extend(&other.0);
        self.0.sort_unstable();
        self.0.dedup_by(|next, kept| {
            let touches = next.0 <= kept.1;
            if touches {
                kept.1 = kept.1.max(next.1);
            }
            touches
        });
    }

    /// Returns the offsets that `other` lacks.
    #[must_use]
    pub fn without(&self, other: &Self) -> Self {
        let mut rest = Vec::new();
        for &(mut start, end) in &self.0 {
            let first = other.0.partition_point(|hole| hole.1 <= start);
            for hole in other.0[first..].iter().take_while(|hole| hole.0 < end) {
                rest.extend((start < hole.0).then_some((start, hole.0)));
                start = hole.1;
            }
            rest.extend((start < end).then_some((start, end)));
        }
        Self(rest)
    }
}

/// Offsets by shard.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordSet(BTreeMap<ShardId, OffsetSet>);

impl RecordSet {
    /// Returns whether the set has no records.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Counts the records.
    pub fn count(&self) -> u64 {
        self.0.values().flat_map(OffsetSet::ranges).map(|range| range.end - range.start).sum()
    }

    /// Returns each shard that has records.
    pub fn shards(&self) -> &BTreeMap<ShardId, OffsetSet> {
        &self.0
    }

    /// Returns whether the set has a record.
    pub fn contains(&self, address: RecordAddress) -> bool {
        self.0.get(&address.shard).is_some_and(|offsets| offsets.contains(address.offset))
    }

    /// Adds offsets of a shard.
    pub fn insert(&mut self, shard: ShardId, offsets: &OffsetSet) {
        if !offsets.is_empty() {
            self.0.entry(shard).or_default().add(offsets);
        }
    }

    /// Returns the union.
    #[must_use]
    pub fn with(mut self, other: &Self) -> Self {
        other.0.iter().for_each(|(shard, offsets)| self.insert(*shard, offsets));
        self
    }

    /// Returns the records that `other` lacks.
    #[must_use]
    pub fn without(&self, other: &Self) -> Self {
        let (mut rest, none) = (Self::default(), OffsetSet::default());
        for (shard, offsets) in &self.0 {
            rest.insert(*shard, &offsets.without(other.0.get(shard).unwrap_or(&none)));
        }
        rest
    }

    /// Returns the parts of a shard's (first, count) ranges that are not in the set.
    pub fn exclude(&self, shard: ShardId, ranges: &[(u64, u64)]) -> Vec<(u64, u64)> {
        let Some(own) = self.0.get(&shard) else { return ranges.to_vec() };
        let all = OffsetSet(ranges.iter().map(|(first, count)| (*first, first + count)).collect());
        all.without(own).ranges().map(|range| (range.start, range.end - range.start)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(bits: u32) -> OffsetSet {
        let mut set = OffsetSet::default();
        (0..6).filter(|at| (bits >> at) & 1 == 1).for_each(|at| set.add(&(at..at + 1).into()));
        set
    }

    #[test]
    fn ranges_agree_with_bit_masks() {
        for (a, b) in (0..64).flat_map(|a| (0..64).map(move |b| (a, b))) {
            let mut union = of(a);
            union.add(&of(b));
            assert_eq!((union, of(a).without(&of(b))), (of(a | b), of(a & !b)));
            assert!((0..7).all(|at| of(a).contains(at) == ((a >> at) & 1 == 1)));
        }
    }
}
