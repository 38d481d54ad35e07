//! Sets of scattered Bronze records.

use std::collections::BTreeMap;

use lakewright_proto::{RecordAddress, ShardId};
use roaring::RoaringTreemap;

use crate::supervision::merge::from_bronze::ranges;

/// Offsets by shard.
#[derive(Default)]
pub(crate) struct Addresses(BTreeMap<ShardId, RoaringTreemap>);

impl Addresses {
    pub fn count(&self) -> u64 {
        self.0.values().map(RoaringTreemap::len).sum()
    }

    pub fn contains(&self, address: RecordAddress) -> bool {
        self.0.get(&address.shard).is_some_and(|offsets| offsets.contains(address.offset))
    }

    pub fn is_subset(&self, other: &Self) -> bool {
        self.0
            .iter()
            .all(|(shard, offsets)| other.0.get(shard).is_some_and(|all| offsets.is_subset(all)))
    }

    pub fn insert(&mut self, address: RecordAddress) {
        self.0.entry(address.shard).or_default().insert(address.offset);
    }

    /// Adds (first, count) ranges.
    pub fn insert_ranges(&mut self, shard: ShardId, offsets: &[(u64, u64)]) {
        for (first, count) in offsets {
            self.0.entry(shard).or_default().insert_range(*first..first + count);
        }
    }

    /// Returns the parts of a shard's (first, count) ranges that are in the set.
    pub fn among(&self, shard: ShardId, offsets: &[(u64, u64)]) -> Vec<(u64, u64)> {
        let Some(shard_offsets) = self.0.get(&shard) else { return Vec::new() };
        let mut wanted = RoaringTreemap::new();
        for (first, count) in offsets {
            wanted.insert_range(*first..first + count);
        }
        ranges(&Vec::from_iter(wanted & shard_offsets))
    }
}
