//! State checksums at recent log positions, which nodes compare to detect divergence.

use std::collections::VecDeque;

use parking_lot::Mutex;
use xxhash_rust::xxh3::xxh3_64;

use super::checksum::Checksum;

/// Positions retained. Peers report within seconds, and each entry batches many commands.
const KEPT: usize = 4_096;

/// The state's checksum at one log position.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Digest {
    /// Hash of the log position.
    pub at: u64,
    /// Checksum of the state.
    pub sum: u64,
}

/// Recent digests, newest last.
#[derive(Debug, Default)]
pub(crate) struct Digests(Mutex<VecDeque<Digest>>);

impl Digests {
    /// Records the checksum at `applied`, an encoded Raft log ID.
    pub fn note(&self, applied: &[u8], tally: Checksum) {
        let mut all = self.0.lock();
        if all.len() == KEPT {
            all.pop_front();
        }
        all.push_back(Digest { at: xxh3_64(applied), sum: tally.digest() });
    }

    /// Clears the history after the state is replaced.
    pub fn clear(&self) {
        self.0.lock().clear();
    }

    pub fn newest(&self) -> Digest {
        self.0.lock().back().copied().unwrap_or_default()
    }

    /// Returns the checksum at a position, if still retained.
    pub fn at(&self, at: u64) -> Option<u64> {
        self.0.lock().iter().rev().find(|d| d.at == at).map(|d| d.sum)
    }
}
