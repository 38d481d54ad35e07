//! Stage 1: finds the files of a load and receives them.

pub(crate) mod arguments;
pub(crate) mod exports;
pub(crate) mod listing;
pub(crate) mod spool;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use lakewright_api::admin::LoadFile;
use lakewright_connector::delivery::exports::Candidate;
use lakewright_proto::Error;
use lakewright_sources::files::{Omission, is_manifest};
use lakewright_storage::integrity::blocks::BlockSums;

use crate::invalid;

/// A user's file and its content on this machine.
#[derive(Clone, Default)]
pub struct LocalFile {
    /// How the user knows the file.
    pub origin: LoadFile,
    /// The content, or `None` for a URL.
    pub path: Option<PathBuf>,
    /// The hash of the received content, which the ledger records.
    pub(crate) digest: u128,
    /// Its 64-bit hash, by which a watched folder knows the same content.
    pub(crate) hash: u64,
    /// The CRC-32 of the received content, which the keys of appended rows include.
    pub(crate) checksum: u32,
    /// The SHA-256 of received content that has no path, which it is named after.
    pub(crate) sha256: [u8; 32],
    /// The checksums with which the lake stores the received content.
    pub(crate) sums: Option<Arc<BlockSums>>,
    /// The export whose manifest lists it.
    pub(crate) listed: Option<Arc<Candidate>>,
}

impl LocalFile {
    /// Returns whether the file only accompanies data. Shell patterns and browsers select such files.
    pub(crate) fn is_auxiliary(&self) -> bool {
        let Some(path) = &self.path else { return false };
        let name = file_name(Path::new(&self.origin.name));
        // Reading the file reports any error.
        Omission::of(&name).is_some()
            || std::fs::File::open(path)
                .and_then(|content| is_manifest(&name, content))
                .unwrap_or(false)
    }
}

pub(crate) fn read_error(path: &Path) -> impl Fn(std::io::Error) -> Error + '_ {
    move |e| invalid(format!("cannot read {}: {e}", path.display()))
}

pub(crate) fn file_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// Refuses a replacement because one of its files cannot be read.
pub fn incomplete_replacement(why: &str) -> Error {
    invalid(format!("{why}; a replacement needs records from every file"))
}

pub(crate) fn no_records(files: &[LocalFile], skipped: &[String]) -> Error {
    let names: Vec<&str> = files.iter().map(|file| file.origin.name.as_str()).collect();
    match skipped {
        [] => invalid(format!("no records found in {}", names.join(", "))),
        reasons => invalid(reasons.join("; ")),
    }
}
