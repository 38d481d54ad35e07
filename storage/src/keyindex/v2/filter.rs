//! A blocked Bloom filter of 16 bits per key.
//!
//! A key sets one bit in each word of one cache line. Keys are hashes, so a key's position in the
//! run's range can select the line, and sorted probes read the filter from start to end.

use super::{mix, seal, unseal};
use crate::table::IndexRun;

const KEYS_PER_LINE: usize = 32;

#[derive(Clone, Copy, Default)]
#[repr(align(64))]
struct Line([u64; 8]);

/// The filter of one run.
pub(crate) struct Filter {
    lines: Vec<Line>,
    /// The upper half of the first key.
    first: u64,
    /// Lines per unit of a key's upper half, as a fraction of 2^64.
    scale: u64,
}

impl Filter {
    /// Returns the size of a run's filter in bytes.
    pub(super) fn size(run: &IndexRun) -> usize {
        (run.entries as usize).div_ceil(KEYS_PER_LINE).saturating_mul(size_of::<Line>())
    }

    fn new(lines: Vec<Line>, (first, last): (u128, u128)) -> Self {
        let span = (last >> 64).saturating_sub(first >> 64) + 1;
        let scale = u64::try_from(((lines.len() as u128) << 64) / span).unwrap_or(u64::MAX);
        Self { lines, first: (first >> 64) as u64, scale }
    }

    /// Appends the filter of sorted keys and its checksum.
    pub(super) fn encode(keys: &[u128], out: &mut Vec<u8>) {
        let (Some(first), Some(last)) = (keys.first(), keys.last()) else { return };
        let lines = vec![Line::default(); keys.len().div_ceil(KEYS_PER_LINE)];
        let mut filter = Self::new(lines, (*first, *last));
        for key in keys {
            let (line, mut hash) = filter.locate(*key);
            for word in &mut filter.lines[line].0 {
                *word |= 1 << (hash & 63);
                hash >>= 8;
            }
        }
        let start = out.len();
        for word in filter.lines.iter().flat_map(|line| &line.0) {
            out.extend_from_slice(&word.to_le_bytes());
        }
        seal(out, start);
    }

    /// Returns `None` if the filter is corrupt.
    pub(super) fn parse(bytes: &[u8], run: &IndexRun) -> Option<Self> {
        let words = unseal(bytes)?.as_chunks::<8>().0;
        let lines = words.as_chunks::<8>().0.iter().map(|line| Line(line.map(u64::from_le_bytes)));
        Some(Self::new(lines.collect(), run.range()))
    }

    fn locate(&self, key: u128) -> (usize, u64) {
        let upper = (key >> 64) as u64;
        let line = (u128::from(upper.wrapping_sub(self.first)) * u128::from(self.scale)) >> 64;
        (line as usize, mix(upper ^ key as u64))
    }

    /// Returns false only if the run lacks the key.
    #[inline]
    pub(super) fn may_have(&self, key: u128) -> bool {
        let (line, mut hash) = self.locate(key);
        let Some(line) = self.lines.get(line) else { return false };
        // Without an early exit, the processor overlaps the cache misses of successive keys.
        let mut all = 1u64;
        for word in &line.0 {
            all &= *word >> (hash & 63);
            hash >>= 8;
        }
        all == 1
    }
}
