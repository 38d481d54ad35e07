//! The location and metadata of a file.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;
use std::sync::Arc;

use lakewright_connector::access::SourceReach;
use lakewright_storage::object::Store;
use tokio::runtime::Handle;

/// A listed file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FileInfo {
    /// Path relative to the root, with `/`.
    pub name: String,
    /// The size in bytes.
    pub size: u64,
    /// The ordering timestamp in Unix microseconds: ctime (local) or last-modified time (S3).
    pub time: i64,
    /// Modification time, microseconds since 1970.
    pub modified: i64,
    /// Inode (local) or ETag (S3).
    pub id: String,
}

/// The location of the files.
#[derive(Clone)]
pub enum Root {
    /// A directory or single file, with the access policy.
    Local(PathBuf, Arc<SourceReach>),
    /// An object store, used from blocking threads.
    Remote(Store, Handle),
}

fn micros(seconds: i64, nanos: i64) -> i64 {
    seconds.saturating_mul(1_000_000).saturating_add(nanos / 1000)
}

/// Builds a listing entry from a local file's metadata.
pub fn file_info(name: String, m: &fs::Metadata) -> FileInfo {
    let modified = micros(m.mtime(), m.mtime_nsec());
    FileInfo {
        name,
        size: m.len(),
        time: micros(m.ctime(), m.ctime_nsec()),
        modified,
        id: format!("{:x}", m.ino()),
    }
}
