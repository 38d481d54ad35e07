//! The compact run format. Integers are little-endian, and a key is stored as the number that its
//! bytes spell in big-endian order.
//!
//! ```text
//! magic | block, CRC-32 | ... | filter, CRC-32 | footer, CRC-32 | footer offset: u64 | magic
//! ```

mod block;
pub(super) mod filter;
pub(super) mod footer;
pub(super) mod reader;
pub(super) mod writer;

pub(super) const MAGIC: &[u8; 5] = b"LWKI\x02";

/// Entries in every block except the last.
pub(super) const BLOCK_ENTRIES: usize = 128;

/// Appends the checksum of `out[start..]`.
pub(super) fn seal(out: &mut Vec<u8>, start: usize) {
    let checksum = crc32fast::hash(&out[start..]);
    out.extend_from_slice(&checksum.to_le_bytes());
}

/// Removes the checksum, if it matches.
pub(super) fn unseal(bytes: &[u8]) -> Option<&[u8]> {
    let (body, checksum) = bytes.split_last_chunk::<4>()?;
    (crc32fast::hash(body) == u32::from_le_bytes(*checksum)).then_some(body)
}

/// Multiplies by a constant and folds the halves of the product, which mixes all bits.
fn mix(value: u64) -> u64 {
    let product = u128::from(value) * 0x9e37_79b9_7f4a_7c15;
    product as u64 ^ (product >> 64) as u64
}
