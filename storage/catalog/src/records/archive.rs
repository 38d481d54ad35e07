//! The records that describe the archive and its changes.

use std::collections::BTreeSet;
use std::fmt;

use bytes::Bytes;
use lakewright_proto::FileId;
use serde::{Deserialize, Serialize};

use crate::codec::KeyPart;

/// The directory of the archive in the lake.
pub const ROOT: &str = "_lakewright/archive";

/// A whole key of another key space.
pub type RawKey = Bytes;

/// It has no terminator, so it can only be the last part of a key.
impl KeyPart for RawKey {
    fn put(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(self);
    }
    fn take(bytes: &mut &[u8]) -> Option<Self> {
        Some(Self::copy_from_slice(std::mem::take(bytes)))
    }
}

/// A file of the archive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArchiveFile {
    /// Its ID, which is also its name.
    pub id: FileId,
    /// Its first key.
    pub first: RawKey,
    /// Its last key.
    pub last: RawKey,
    /// The memory that its records take, in bytes.
    pub weight: usize,
    /// The CRC-32 of the object.
    pub crc: u32,
    /// Hashes of the values by which its runs can be listed.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub labels: BTreeSet<u32>,
    /// The earliest time to which the clock has been set back since. Later times are read as this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub not_after: Option<i64>,
}

/// Returns the path of an archive file in the lake.
pub fn path(file: FileId) -> String {
    format!("{ROOT}/{file}.parquet")
}

/// Replaces adjacent archive files and resident records with new files. No read changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ArchiveStep {
    /// The files that were read.
    pub replaced: Vec<ArchiveFile>,
    /// The resident records that were read, each with the hash of its value.
    pub moved: Vec<(RawKey, u64)>,
    /// The stale records that were left out.
    pub purged: Vec<RawKey>,
    /// The files that were written.
    pub added: Vec<ArchiveFile>,
}

/// A change to the archive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ArchiveCommand {
    /// Moves records to the archive.
    Step(ArchiveStep),
    /// Forgets replaced files that have been deleted.
    Forget(Vec<FileId>),
}

impl fmt::Display for ArchiveCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Step(step) => write!(f, "archive {} records", step.moved.len()),
            Self::Forget(files) => write!(f, "forget {} archive files", files.len()),
        }
    }
}

/// What a command needs from the archive. Its proposer reads this, because `apply` does no I/O.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Recalled {
    /// Records that the command reads.
    pub records: Vec<(RawKey, Bytes)>,
    /// The next keys of a deleted tenant or table.
    pub erasable: Vec<RawKey>,
}

impl Recalled {
    /// Returns whether the command needs nothing.
    pub fn is_empty(&self) -> bool {
        self.records.is_empty() && self.erasable.is_empty()
    }
}
