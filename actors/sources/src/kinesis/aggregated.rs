//! Deaggregates Kinesis Producer Library records, which consist of a magic number, a protobuf
//! message and its MD5.

use std::ops::RangeInclusive;

use bytes::Bytes;
use md5::{Digest as _, Md5};
use prost::Message;

const MARK: &[u8] = &[0xf3, 0x89, 0x9a, 0xc2];
const DIGEST: usize = 16;

/// The fields of the library's message that matter here.
#[derive(Clone, PartialEq, Message)]
struct Aggregated {
    #[prost(bytes = "bytes", repeated, tag = "1")]
    partition_keys: Vec<Bytes>,
    #[prost(string, repeated, tag = "2")]
    hash_keys: Vec<String>,
    #[prost(message, repeated, tag = "3")]
    records: Vec<Packed>,
}

#[derive(Clone, PartialEq, Message)]
struct Packed {
    #[prost(uint64, tag = "1")]
    partition_key: u64,
    #[prost(uint64, optional, tag = "2")]
    hash_key: Option<u64>,
    #[prost(bytes = "bytes", tag = "3")]
    data: Bytes,
}

impl Aggregated {
    fn parse(record: &Bytes) -> Option<Self> {
        let body = record.strip_prefix(MARK).filter(|body| body.len() > DIGEST)?;
        let (message, digest) = body.split_at(body.len() - DIGEST);
        if Md5::digest(message).as_slice() != digest {
            return None;
        }
        Self::decode(record.slice_ref(message)).ok()
    }

    fn hash(&self, record: &Packed) -> Option<u128> {
        if let Some(index) = record.hash_key {
            return self.hash_keys.get(index as usize)?.parse().ok();
        }
        let key = self.partition_keys.get(record.partition_key as usize)?;
        Some(u128::from_be_bytes(Md5::digest(key).into()))
    }
}

/// Returns the records inside an aggregated record, and whether any were dropped for being outside
/// the shard's `range`. The library sends those again. Any other record is returned unchanged.
pub fn unpack(record: Bytes, range: &RangeInclusive<u128>) -> (Vec<Bytes>, bool) {
    let Some(all) = Aggregated::parse(&record) else { return (vec![record], false) };
    let in_range =
        all.records.iter().filter(|r| all.hash(r).is_none_or(|hash| range.contains(&hash)));
    let in_range: Vec<Bytes> = in_range.map(|packed| packed.data.clone()).collect();
    let has_dropped = in_range.len() < all.records.len();
    (in_range, has_dropped)
}

#[cfg(test)]
mod tests {
    //! Tests deaggregation.

    use super::*;

    /// The MD5 of `a` is in the lower half of the range, and that of `b` in the upper half.
    fn aggregate() -> Vec<u8> {
        let records = [(0, None, "low"), (1, None, "high"), (1, Some(0), "explicit")].map(
            |(partition_key, hash_key, data)| Packed { partition_key, hash_key, data: data.into() },
        );
        let partition_keys = vec!["a".into(), "b".into()];
        let hash_keys = vec!["7".into()];
        let message =
            Aggregated { partition_keys, hash_keys, records: records.into() }.encode_to_vec();
        [MARK, &message, Md5::digest(&message).as_slice()].concat()
    }

    #[test]
    fn only_valid_aggregates_are_unpacked() {
        assert_eq!(unpack(aggregate().into(), &(0..=u128::MAX)).0, ["low", "high", "explicit"]);
        let mut broken = aggregate();
        broken[6] ^= 1;
        for whole in [broken, b"{}".to_vec(), MARK.to_vec(), Vec::new()] {
            assert_eq!(unpack(whole.clone().into(), &(0..=0)).0, [whole]);
        }
    }

    #[test]
    fn records_of_other_shards_are_dropped() {
        let (kept, has_dropped) = unpack(aggregate().into(), &(0..=u128::MAX / 2));
        assert_eq!(kept, ["low", "explicit"]);
        assert!(has_dropped);
    }
}
