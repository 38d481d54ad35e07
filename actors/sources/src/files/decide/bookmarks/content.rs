//! Compares a file with the content that a bookmark describes.

use std::io;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::Bookmark;
use crate::files::decode::open::is_same;
use crate::files::find::listing::FileInfo;
use crate::files::find::source::{SourceFile, digest};

/// One version of a file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Content {
    /// Its size in bytes.
    pub size: u64,
    /// The hash of all bytes. An object may have none until it is fully read.
    pub digest: Option<u64>,
    /// The hash of the size and the inode or ETag.
    pub(super) tag: u64,
    /// Its modification time in microseconds.
    pub modified: i64,
    pub(super) time: i64,
    /// The creation time, which tells a renamed file from one that reuses its inode, or 0.
    pub(super) created: i64,
}

fn tag(f: &FileInfo) -> u64 {
    xxh3_64_with_seed(f.id.as_bytes(), f.size)
}

impl Content {
    /// Describes a file without reading it.
    pub fn listed(f: &FileInfo) -> Self {
        Self { size: f.size, tag: tag(f), modified: f.modified, time: f.time, ..Self::default() }
    }

    /// Describes an open file, whose digest may be known. A local file can change while it is
    /// read, so it is hashed first.
    pub fn of(file: &SourceFile, now: &FileInfo, known_digest: Option<u64>) -> io::Result<Self> {
        match file.is_remote() {
            true => Ok(Self { digest: known_digest, ..Self::listed(now) }),
            false => Self::hashed(file, now, known_digest),
        }
    }

    /// Like [`Self::of`], but an object is hashed too.
    pub fn hashed(
        file: &SourceFile,
        now: &FileInfo,
        known_digest: Option<u64>,
    ) -> io::Result<Self> {
        let digest = Some(known_digest.map_or_else(|| digest(file, now.size), Ok)?);
        Ok(Self { digest, created: file.created(), ..Self::listed(now) })
    }

    /// Returns whether at most the file's name or permissions seem to have changed.
    pub(super) fn is_untouched(&self, f: &FileInfo) -> bool {
        self.tag == tag(f) && self.modified == f.modified
    }
}

impl Bookmark {
    /// Returns whether a file starts with all of this content.
    pub(super) fn is_start_of(&self, file: &SourceFile, now: &FileInfo) -> io::Result<bool> {
        let old = &self.content;
        let is_untouched = old.is_untouched(now) && (!now.id.is_empty() || self.name == now.name);
        let has_same_etag = file.is_remote() && !now.id.is_empty() && old.tag == tag(now);
        match old.digest {
            _ if now.size < old.size => Ok(false),
            _ if has_same_etag || is_untouched && old.time == now.time => Ok(true),
            Some(stored_digest) => Ok(digest(file, old.size)? == stored_digest),
            // Only the fingerprints of an earlier release are available.
            None if self.is_adopted && now.size > old.size && self.entry.covered > 0 => {
                is_same(file, &self.entry)
            }
            None => Ok(is_untouched),
        }
    }
}
