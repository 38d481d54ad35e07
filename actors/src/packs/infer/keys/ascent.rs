//! Notices that the values of a key ascend, which proves them distinct without sorting them.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

/// The first and last of some values, each of which is greater than the one before it. A longer
/// text is greater, so that numbers ascend, also after a prefix.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Ascent {
    first: Bytes,
    last: Vec<u8>,
}

impl Ascent {
    fn is_below(&self, value: &[u8]) -> bool {
        (self.last.len(), self.last.as_slice()) < (value.len(), value)
    }

    /// Adds a value that is not empty. Returns false if it does not ascend.
    pub fn take(&mut self, value: &[u8]) -> bool {
        if !self.is_below(value) {
            return false;
        }
        if self.first.is_empty() {
            self.first = Bytes::copy_from_slice(value);
        }
        self.last.clear();
        self.last.extend_from_slice(value);
        true
    }

    /// Returns these values followed by others, if they still ascend.
    pub fn followed_by(mut self, next: Self) -> Option<Self> {
        if next.first.is_empty() {
            return Some(self);
        }
        self.take(&next.first).then_some(Self { last: next.last, ..self })
    }
}
