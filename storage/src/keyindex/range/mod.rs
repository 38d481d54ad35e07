//! Range runs, which index rows by the numbers that end their source keys. They store neither IDs
//! nor content hashes, so an appended row takes a few bits.
//!
//! ```text
//! block, CRC-32 | ... | directory, CRC-32 | directory offset: u64 | magic
//! ```
//!
//! A key enters a range run only while no sorted run has it. Its entries in sorted runs are
//! therefore newer than those in range runs, and each kind is merged without regard to the other:
//! a merge of sorted runs takes the order of its newest input, and one of range runs that of its
//! oldest.

pub(super) mod block;
pub(super) mod directory;
pub(super) mod expand;
pub(super) mod merge;
pub(super) mod reader;
mod varint;
pub(super) mod writer;

const MAGIC: &[u8; 5] = b"LWKR\x01";

/// The most rows in a block.
const BLOCK_ROWS: usize = 2_048;
