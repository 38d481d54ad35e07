//! Checks one object of any kind, by reading all of it from the store.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use futures::TryStreamExt as _;
use lakewright_proto::{ErrorCode, boxed};

pub use crate::error::{DAMAGED, MISSING};
use crate::error::{Result, StorageError};
use crate::integrity::embedded::Format;
pub use crate::integrity::kind::ObjectKind;
use crate::integrity::kind::format_of;
use crate::integrity::sidecar::Sidecar;
pub use crate::integrity::suspects::{next_suspects, suspect, without_suspects};
use crate::integrity::wrong_size;
use crate::keyindex::RunReader;
use crate::object::Store;
use crate::parquet::{FileReader, Input};
use crate::paths::Key;

#[cfg(test)]
mod tests;

/// The bytes of a large object that one request reads.
const CHUNK: u64 = 8 << 20;

/// What is wrong with an object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Fault {
    /// It does not exist.
    Missing,
    /// It fails the described check.
    Damaged(String),
}

impl Fault {
    /// Returns the fault that a failed read shows, or the error if it shows none.
    pub fn of(error: StorageError) -> Result<Self> {
        match error {
            StorageError::Corrupt { why, .. } => Ok(Self::Damaged(why)),
            e if e.code() == ErrorCode::DataLoss => Ok(Self::Damaged(e.to_string())),
            e if e.code() == ErrorCode::NotFound => Ok(Self::Missing),
            e => Err(e),
        }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Missing => f.write_str("it is missing"),
            Self::Damaged(why) => f.write_str(why),
        }
    }
}

/// Returns an object's fault, if it has one. `size` is the size that it should have. The contents
/// of manifests and backup parts are not checked, because other records hold their checksums.
#[boxed]
pub async fn check(store: &Store, key: &str, size: Option<u64>) -> Result<Option<Fault>> {
    let outcome = without_suspects(read_all(store, key, size)).await;
    outcome.err().map(Fault::of).transpose()
}

#[boxed]
async fn read_all(store: &Store, key: &str, expected: Option<u64>) -> Result<()> {
    use ObjectKind::*;
    let size = store.head(key).await?.size;
    if let Some(expected) = expected.filter(|expected| *expected != size) {
        return Err(StorageError::corrupt(key, wrong_size(size, expected)));
    }
    let Some(kind) = ObjectKind::of(key) else { return Ok(()) };
    match kind {
        Manifest | BackupPart | IdempotencyKey | Temporary => {}
        KeyIndex => RunReader::verify(store, key.parse::<Key>()?.file(), key, size).await?,
        Checksums => drop(read_sidecar(store, key).await?),
        IcebergHint | JournalHead => read_pointer(store, key, kind).await?,
        Upload | Model | Lance if size > CHUNK => {
            for range in chunks(size) {
                store.get_range(key, range).await?;
            }
        }
        // The access log's files are replaced, so they are read in one request.
        _ if kind != AccessLog && format_of(key) == Some(Format::Parquet) => {
            read_parquet(store, key, size).await?;
        }
        _ => drop(store.get(key).await?),
    }
    Ok(())
}

async fn read_sidecar(store: &Store, key: &str) -> Result<Sidecar> {
    Sidecar::decode(&store.get(key).await?).map_err(|why| StorageError::corrupt(key, why))
}

/// Returns the key of a sidecar's subject if that is missing.
#[boxed]
pub async fn lost_subject(store: &Store, sidecar: &str) -> Result<Option<String>> {
    let subject = match read_sidecar(store, sidecar).await {
        Err(e) if e.is_lost() => return Ok(None),
        read => read?.subject,
    };
    // A deletion removes the sidecar first.
    let is_lost = !exists(store, &subject).await? && exists(store, sidecar).await?;
    Ok(is_lost.then_some(subject))
}

/// Returns whether an object exists.
#[boxed]
pub async fn exists(store: &Store, key: &str) -> Result<bool> {
    match store.head(key).await {
        Err(e) if !e.is_lost() => Err(e),
        outcome => Ok(outcome.is_ok()),
    }
}

fn chunks(size: u64) -> Vec<Range<u64>> {
    (0..size).step_by(CHUNK as usize).map(|at| at..size.min(at + CHUNK)).collect()
}

async fn read_parquet(store: &Store, key: &str, size: u64) -> Result<()> {
    let input = Input::open(Arc::clone(store.inner()), key, size, size <= CHUNK).await?;
    if input.sums().is_none() {
        let mut batches = FileReader::over(input, key).await?.stream(None)?;
        while batches.try_next().await?.is_some() {
            tokio::task::yield_now().await;
        }
        return Ok(());
    }
    for range in chunks(size) {
        input.read(&[range]).await?;
    }
    // Checksums do not notice an intact file that was put back under another file's name.
    if let Ok(expected) = key.parse::<Key>() {
        let file = FileReader::over(input, key).await?.footer()?.file;
        if file != expected.file() {
            return Err(StorageError::corrupt(key, format!("it is a copy of the file {file}")));
        }
    }
    Ok(())
}

/// Checks an object whose whole content is the name of another.
async fn read_pointer(store: &Store, key: &str, kind: ObjectKind) -> Result<()> {
    let name = String::from_utf8_lossy(&store.get(key).await?).into_owned();
    let is_valid = match key.rsplit_once('/') {
        // A backup deletes the segment that the head names.
        _ if kind == ObjectKind::JournalHead => ObjectKind::of(&name) == Some(ObjectKind::Journal),
        Some((folder, _)) if name.bytes().all(|b| b.is_ascii_hexdigit() || b == b'-') => {
            exists(store, &format!("{folder}/{name}.metadata.json")).await?
        }
        _ => false,
    };
    is_valid.then_some(()).ok_or_else(|| StorageError::corrupt(key, "it names no existing file"))
}
