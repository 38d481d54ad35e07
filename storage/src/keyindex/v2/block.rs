//! A block, whose entries can be read without decoding the others.
//!
//! ```text
//! entries: u8 | bytes per key: u8 | bits per field: [u8; 6] | keys | fields | hashes: [u128]
//! ```
//!
//! A key is stored as its distance from the block's first key. The bit-packed fields of an entry
//! are the number of its [`Base`] and the five zigzag-encoded differences from that base.

use lakewright_proto::{CommitSeq, FileId, RecordAddress, ShardId};

use super::{seal, unseal};
use crate::keyindex::entry::{Entry, State};

const FIELDS: usize = 6;
const HEADER: usize = 2 + FIELDS;

/// A dictionary entry. Rows that one commit wrote to one file differ little from each other.
#[derive(Clone, Copy)]
pub(super) struct Base {
    pub shard: u64,
    /// `None` for tombstones.
    pub file: Option<FileId>,
    /// Version, commit, offset, partition time and row.
    pub values: [u64; FIELDS - 1],
}

impl Base {
    pub fn of(entry: &Entry) -> Self {
        let (file, row) = match entry.state {
            State::Live { file, row } => (Some(file), u64::from(row)),
            State::Tombstone => (None, 0),
        };
        let version = entry.version as u64;
        let partition_at = entry.partition_at as u64;
        let values = [version, entry.commit.0, entry.address.offset, partition_at, row];
        Self { shard: entry.address.shard.0, file, values }
    }

    /// Returns the fields that express these values relative to the base with this `number`.
    pub fn fields(&self, number: usize, base: &Self) -> [u64; FIELDS] {
        let mut fields = [number as u64; FIELDS];
        for (i, field) in fields[1..].iter_mut().enumerate() {
            let difference = self.values[i].wrapping_sub(base.values[i]) as i64;
            *field = ((difference << 1) ^ (difference >> 63)) as u64;
        }
        fields
    }
}

/// An entry that waits for its block to fill.
pub(super) struct Pending {
    pub key: u128,
    pub hash: u128,
    pub fields: [u64; FIELDS],
}

/// Appends a block and its checksum.
pub(super) fn encode(entries: &[Pending], out: &mut Vec<u8>) {
    let (Some(first), Some(last)) = (entries.first(), entries.last()) else { return };
    let key_bytes = 16 - (last.key - first.key).leading_zeros() as usize / 8;
    let mut used = [0u64; FIELDS];
    for entry in entries {
        used.iter_mut().zip(&entry.fields).for_each(|(used, field)| *used |= field);
    }
    let widths = used.map(|bits| (64 - bits.leading_zeros()) as u8);
    let start = out.len();
    out.extend_from_slice(&[entries.len() as u8, key_bytes as u8]);
    out.extend_from_slice(&widths);
    for entry in entries {
        // A copy of constant length needs no function call.
        out.extend_from_slice(&(entry.key - first.key).to_le_bytes());
        out.truncate(out.len() - 16 + key_bytes);
    }
    let mut bits = 0u128;
    let mut filled = 0usize;
    for entry in entries {
        for (field, width) in entry.fields.iter().zip(&widths) {
            bits |= u128::from(*field) << filled;
            filled += usize::from(*width);
            if filled >= 64 {
                out.extend_from_slice(&(bits as u64).to_le_bytes());
                bits >>= 64;
                filled -= 64;
            }
        }
    }
    out.extend_from_slice(&bits.to_le_bytes()[..filled.div_ceil(8)]);
    for entry in entries {
        out.extend_from_slice(&entry.hash.to_le_bytes());
    }
    seal(out, start);
}

/// A verified block.
pub(super) struct Block<'a> {
    body: &'a [u8],
    bases: &'a [Base],
    first: u128,
    pub entries: usize,
    key_bytes: usize,
    key_mask: u128,
    /// The width and mask of each field.
    fields: [(usize, u64); FIELDS],
    entry_bits: usize,
    hashes_at: usize,
}

impl<'a> Block<'a> {
    /// Returns `None` if the block is corrupt.
    pub fn parse(bytes: &'a [u8], first: u128, bases: &'a [Base]) -> Option<Self> {
        let (header, body) = unseal(bytes)?.split_first_chunk::<HEADER>()?;
        let [entries, key_bytes, widths @ ..] = header.map(usize::from);
        if entries == 0 || key_bytes > 16 || widths.iter().any(|width| *width > 64) {
            return None;
        }
        let mask = |bits: usize| u128::MAX.checked_shr(128 - bits as u32).unwrap_or(0);
        let entry_bits: usize = widths.iter().sum();
        let hashes_at = entries * key_bytes + (entries * entry_bits).div_ceil(8);
        (body.len() == hashes_at + entries * 16).then(|| Self {
            body,
            bases,
            first,
            entries,
            key_bytes,
            key_mask: mask(key_bytes * 8),
            fields: widths.map(|width| (width, mask(width) as u64)),
            entry_bits,
            hashes_at,
        })
    }

    /// Reads 16 bytes. They always exist, because a hash ends the block.
    fn load(&self, at: usize) -> u128 {
        self.body[at..].first_chunk::<16>().map_or(0, |bytes| u128::from_le_bytes(*bytes))
    }

    fn key(&self, i: usize) -> u128 {
        self.first.wrapping_add(self.load(i * self.key_bytes) & self.key_mask)
    }

    /// Returns the position of a key.
    pub fn position(&self, key: u128) -> Option<usize> {
        let mut low = 0;
        let mut size = self.entries;
        while size > 1 {
            let half = size / 2;
            low += half * usize::from(self.key(low + half) <= key);
            size -= half;
        }
        (self.key(low) == key).then_some(low)
    }

    /// Decodes an entry. Returns `None` if it is corrupt.
    #[inline]
    pub fn entry(&self, i: usize) -> Option<Entry> {
        let mut bit = self.entries * self.key_bytes * 8 + i * self.entry_bits;
        let mut fields = [0u64; FIELDS];
        for (field, (width, mask)) in fields.iter_mut().zip(&self.fields) {
            *field = (self.load(bit / 8) >> (bit % 8)) as u64 & mask;
            bit += width;
        }
        let base = self.bases.get(fields[0] as usize)?;
        let value = |n: usize| {
            let zigzag = fields[n + 1];
            base.values[n].wrapping_add((zigzag >> 1) ^ (zigzag & 1).wrapping_neg())
        };
        Some(Entry {
            key: self.key(i).to_be_bytes(),
            version: value(0) as i64,
            commit: CommitSeq(value(1)),
            address: RecordAddress { shard: ShardId(base.shard), offset: value(2) },
            hash: self.load(self.hashes_at + i * 16),
            partition_at: value(3) as i64,
            state: match base.file {
                Some(file) => State::Live { file, row: u32::try_from(value(4)).ok()? },
                None => State::Tombstone,
            },
        })
    }
}
