//! Sets of Bronze records. Offsets identify them, because a restore renumbers commits.

use std::collections::BTreeMap;
use std::ops::Range;

use lakewright_proto::{RecordAddress, ShardId};
use serde::de::value::SeqAccessDeserializer;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};

/// The most ranges that are stored as a list. More are stored compressed.
const MAX_LISTED_RANGES: usize = 20_000;

/// Offsets of one shard, as ascending half-open ranges that do not touch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct OffsetSet(Vec<(u64, u64)>);

/// Compresses the distances between the bounds of ranges, each in LEB128.
fn pack(ranges: &[(u64, u64)]) -> std::io::Result<Vec<u8>> {
    let mut bytes = Vec::with_capacity(ranges.len() * 2);
    let mut last = 0;
    for bound in ranges.iter().flat_map(|(start, end)| [*start, *end]) {
        let mut distance = bound - last;
        while distance >= 0x80 {
            bytes.push(distance as u8 | 0x80);
            distance >>= 7;
        }
        bytes.push(distance as u8);
        last = bound;
    }
    zstd::encode_all(bytes.as_slice(), 3)
}

fn unpack(packed: &[u8]) -> Option<Vec<(u64, u64)>> {
    let bytes = zstd::decode_all(packed).ok()?;
    let mut ranges = Vec::new();
    let mut start = None;
    let mut bound = 0_u64;
    for number in bytes.split_inclusive(|byte| *byte < 0x80) {
        let distance = number.iter().rfold(0, |high, byte| (high << 7) | u64::from(byte & 0x7f));
        bound = bound.checked_add(distance)?;
        match start.take() {
            Some(start) => ranges.push((start, bound)),
            None => start = Some(bound),
        }
    }
    start.is_none().then_some(ranges)
}

impl Serialize for OffsetSet {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        if self.0.len() <= MAX_LISTED_RANGES {
            return self.0.serialize(to);
        }
        let packed = pack(&self.0).map_err(ser::Error::custom)?;
        if to.is_human_readable() {
            return to.serialize_str(&hex::encode(packed));
        }
        to.serialize_bytes(&packed)
    }
}

impl<'de> Deserialize<'de> for OffsetSet {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(Stored).map(Self)
    }
}

/// Reads either form of an [`OffsetSet`].
struct Stored;

impl<'de> de::Visitor<'de> for Stored {
    type Value = Vec<(u64, u64)>;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ranges of offsets")
    }

    fn visit_seq<A: de::SeqAccess<'de>>(self, list: A) -> Result<Self::Value, A::Error> {
        Vec::deserialize(SeqAccessDeserializer::new(list))
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Self::Value, E> {
        self.visit_bytes(&hex::decode(text).map_err(E::custom)?)
    }

    fn visit_bytes<E: de::Error>(self, packed: &[u8]) -> Result<Self::Value, E> {
        unpack(packed).ok_or_else(|| E::custom("invalid compressed ranges of offsets"))
    }
}

impl FromIterator<u64> for OffsetSet {
    fn from_iter<I: IntoIterator<Item = u64>>(offsets: I) -> Self {
        let mut ranges = Vec::<(u64, u64)>::new();
        for offset in offsets {
            match ranges.last_mut() {
                Some((_, end)) if *end == offset => *end += 1,
                _ => ranges.push((offset, offset + 1)),
            }
        }
        let mut set = Self(ranges);
        set.add(&Self::default());
        set
    }
}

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
        // A stable sort merges the two ascending runs in linear time.
        self.0.sort();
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

    /// Returns whether the stored form of the set needs `Feature::Version2`.
    pub fn is_compressed(&self) -> bool {
        self.0.values().any(|offsets| offsets.0.len() > MAX_LISTED_RANGES)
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
        let mut rest = Self::default();
        let none = OffsetSet::default();
        for (shard, offsets) in &self.0 {
            rest.insert(*shard, &offsets.without(other.0.get(shard).unwrap_or(&none)));
        }
        rest
    }

    /// Returns the parts of a shard's (first, count) ranges that are not in the set.
    pub fn exclude(&self, shard: ShardId, ranges: &[(u64, u64)]) -> Vec<(u64, u64)> {
        let Some(offsets) = self.0.get(&shard) else { return ranges.to_vec() };
        let all = OffsetSet(ranges.iter().map(|(first, count)| (*first, first + count)).collect());
        all.without(offsets).ranges().map(|range| (range.start, range.end - range.start)).collect()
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
    fn scattered_offsets_are_stored_compactly() -> serde_json::Result<()> {
        assert_eq!(serde_json::to_string(&of(0b1101))?, "[[0,1],[2,4]]");
        assert_eq!(serde_json::from_str::<OffsetSet>("[[0,1],[2,4]]")?, of(0b1101));
        let scattered: OffsetSet = (0..1_000_000).step_by(2).chain([1 << 60]).collect();
        let text = serde_json::to_string(&scattered)?;
        assert!(text.len() < 1_000, "{} bytes", text.len());
        assert_eq!(serde_json::from_str::<OffsetSet>(&text)?, scattered);
        Ok(())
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
