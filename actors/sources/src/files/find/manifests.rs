//! Reads the manifests that a listing has found.

use std::collections::HashMap;
use std::io::Read as _;
use std::sync::{Arc, LazyLock};

use lakewright_connector::delivery::exports::Manifests;
use lakewright_connector::delivery::manifest::{MAX_MANIFEST_BYTES, Manifest};
use parking_lot::Mutex;

use super::auxiliary::version_of;
use super::file::{FileInfo, Root};
use super::source::{FileError, SourceFile};

/// The most versions of manifests that a process remembers.
const MAX_REMEMBERED: usize = 20_000;

/// What each version lists, so that polls and runs do not fetch it again.
type Parsed = HashMap<u128, Option<Arc<Manifest>>>;
static PARSED: LazyLock<Mutex<Parsed>> = LazyLock::new(Mutex::default);

fn read(root: &Root, file: &FileInfo) -> Result<Option<Arc<Manifest>>, FileError> {
    let version = version_of(root, file);
    if let Some(cached) = PARSED.lock().get(&version) {
        return Ok(cached.clone());
    }
    let (content, _) = SourceFile::open(root, file)?;
    let mut bytes = Vec::new();
    content.reader(0).take(MAX_MANIFEST_BYTES).read_to_end(&mut bytes)?;
    let manifest = Manifest::parse(&file.name, &bytes).map(Arc::new);
    let mut parsed = PARSED.lock();
    if parsed.len() >= MAX_REMEMBERED {
        parsed.clear();
    }
    parsed.insert(version, manifest.clone());
    Ok(manifest)
}

/// Returns those of the files that are manifests.
pub fn read_all(root: &Root, files: &[FileInfo]) -> Result<Manifests, FileError> {
    let mut all = Manifests::default();
    for file in files {
        match read(root, file) {
            Ok(Some(manifest)) => all.add(manifest, file.modified),
            Ok(None) | Err(FileError::Bad(..)) => all.add_invalid(&file.name),
            Err(FileError::Deleted) => {}
            Err(fault) => return Err(fault),
        }
    }
    Ok(all)
}
