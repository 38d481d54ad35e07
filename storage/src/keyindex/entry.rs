//! One entry of the index, and its encoding in format 1.

use lakewright_proto::{CommitSeq, FileId, RecordAddress, ShardId};
use uuid::Uuid;

use crate::error::{Result, StorageError};

/// A record's id.
pub type Key = [u8; 16];

/// Bytes of an encoded entry.
pub const ENTRY_BYTES: usize = 96;

/// The content hash of an expired row's tombstone.
const EXPIRED: u128 = u128::from_be_bytes(*b"retention-expiry");

/// The content hash of an entry that removes its key from the index.
const REMOVED: u128 = u128::from_be_bytes(*b"records-withdraw");

/// The content hash of a row that was first indexed by a range run, which stores none.
pub(super) const UNHASHED: u128 = u128::from_be_bytes(*b"compare-with-row");

/// Whether the key has a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// The key has a live row at this location.
    Live {
        /// The data file.
        file: FileId,
        /// The row in it.
        row: u32,
    },
    /// It was deleted.
    Tombstone,
}

/// The indexed state of a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The key.
    pub key: Key,
    /// The source's version.
    pub version: i64,
    /// The Bronze commit that contains the record.
    pub commit: CommitSeq,
    /// The record.
    pub address: RecordAddress,
    /// Hash of the typed content and annotations, unless [`Self::is_unhashed`].
    pub hash: u128,
    /// The partition timestamp, taken from the key's first accepted version.
    pub partition_at: i64,
    /// The row's location, or a tombstone.
    pub state: State,
}

impl Entry {
    /// Returns whether the row was removed because a complete listing lacked it.
    pub fn is_absent(&self) -> bool {
        self.state == State::Tombstone && self.version == i64::MIN
    }

    /// Returns the tombstone of a row that retention removes at `watermark`.
    #[must_use]
    pub fn expire(self, watermark: CommitSeq) -> Self {
        Self { commit: watermark, hash: EXPIRED, state: State::Tombstone, ..self }
    }

    /// Returns whether retention removed the row.
    pub fn is_expired(&self) -> bool {
        self.state == State::Tombstone && self.hash == EXPIRED
    }

    /// Returns the entry that hides the older ones of a key that no longer has any record.
    pub fn removal(key: Key) -> Self {
        Self {
            key,
            version: i64::MIN,
            commit: CommitSeq(0),
            address: RecordAddress { shard: ShardId(0), offset: 0 },
            hash: REMOVED,
            partition_at: i64::MIN,
            state: State::Tombstone,
        }
    }

    /// Returns whether the key counts as unknown to the index.
    pub fn is_removal(&self) -> bool {
        self.state == State::Tombstone && self.hash == REMOVED
    }

    /// Returns whether the entry lacks a content hash, so that only the row shows its content.
    pub fn is_unhashed(&self) -> bool {
        self.hash == UNHASHED
    }

    /// Decodes an entry.
    pub fn decode(path: &str, bytes: &[u8]) -> Result<Self> {
        let short = || StorageError::corrupt(path, "an entry is truncated");
        let mut rest = bytes;
        fn take<const N: usize>(rest: &mut &[u8]) -> Option<[u8; N]> {
            let (head, tail) = rest.split_first_chunk::<N>()?;
            *rest = tail;
            Some(*head)
        }
        let mut read = || -> Option<Self> {
            let key = take::<16>(&mut rest)?;
            let version = i64::from_le_bytes(take(&mut rest)?);
            let commit = CommitSeq(u64::from_le_bytes(take(&mut rest)?));
            let shard = ShardId(u64::from_le_bytes(take(&mut rest)?));
            let offset = u64::from_le_bytes(take(&mut rest)?);
            let hash = u128::from_le_bytes(take(&mut rest)?);
            let partition_at = i64::from_le_bytes(take(&mut rest)?);
            let file = FileId(Uuid::from_bytes(take(&mut rest)?));
            let row = u32::from_le_bytes(take(&mut rest)?);
            let state = match take::<1>(&mut rest)? {
                [1] => State::Live { file, row },
                [0] => State::Tombstone,
                _ => return None,
            };
            Some(Self {
                key,
                version,
                commit,
                address: RecordAddress { shard, offset },
                hash,
                partition_at,
                state,
            })
        };
        read().ok_or_else(short)
    }
}
