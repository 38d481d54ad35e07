//! Hashes a file while it is read.

use std::sync::Arc;

use parking_lot::Mutex;
use xxhash_rust::xxh3::Xxh3;

/// The hash and length of a file's beginning. Sequential reads extend it, so that the file is not
/// read only for its hash.
#[derive(Clone, Default)]
pub struct RunningHash(Arc<Mutex<(Xxh3, u64)>>);

impl RunningHash {
    /// Adds the bytes at an offset if they continue the hash.
    pub fn feed(&self, at: u64, bytes: &[u8]) {
        let (hash, length) = &mut *self.0.lock();
        if let Some(new) = length.checked_sub(at).and_then(|hashed| bytes.get(hashed as usize..)) {
            hash.update(new);
            *length += new.len() as u64;
        }
    }

    pub(super) fn digest(&self) -> u64 {
        self.0.lock().0.digest()
    }

    pub(super) fn length(&self) -> u64 {
        self.0.lock().1
    }
}
