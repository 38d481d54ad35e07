//! One sled database and its directory. sled reaches some of its files by path, so the directory
//! is neither renamed nor deleted while anything can read it.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use lakewright_storage::error::{Result, StorageError};

/// An open database. A reader keeps it until it has finished iterating.
pub(crate) struct Database {
    tree: sled::Tree,
    pub db: sled::Db,
    /// The number of compactions since the state was opened.
    pub generation: u64,
    /// This is last, so that it is dropped after sled's handles.
    directory: Directory,
}

struct Directory {
    path: PathBuf,
    is_discarded: AtomicBool,
}

impl Drop for Directory {
    fn drop(&mut self) {
        if *self.is_discarded.get_mut()
            && let Err(e) = fs::remove_dir_all(&self.path)
        {
            tracing::warn!(error = %e, "failed to delete an old copy of the catalog state");
        }
    }
}

impl std::ops::Deref for Database {
    type Target = sled::Tree;

    fn deref(&self) -> &sled::Tree {
        &self.tree
    }
}

impl Database {
    /// Opens or creates a generation of the state in `dir`.
    pub fn open(dir: &Path, generation: u64, cache_bytes: u64) -> Result<Self> {
        let path = path_of(dir, generation);
        wait_for_unlock(&path);
        let config = sled::Config::new()
            .path(&path)
            .cache_capacity(cache_bytes)
            .segment_size(4 << 20)
            .flush_every_ms(Some(5_000));
        let db = config.open().map_err(sled_error)?;
        let tree = db.open_tree("catalog").map_err(sled_error)?;
        let directory = Directory { path, is_discarded: AtomicBool::new(false) };
        Ok(Self { tree, db, generation, directory })
    }

    /// Returns its directory.
    pub fn path(&self) -> &Path {
        &self.directory.path
    }

    /// Deletes the files once the last reader has finished.
    pub fn discard(&self) {
        self.directory.is_discarded.store(true, Ordering::SeqCst);
    }
}

pub(super) fn path_of(dir: &Path, generation: u64) -> PathBuf {
    match generation {
        0 => dir.join("state"),
        _ => dir.join(format!("state.{generation}")),
    }
}

/// Makes the newest generation in `dir` the first, and deletes the others. None may be open.
pub(super) fn keep_newest(dir: &Path) -> std::io::Result<()> {
    let mut generations = Vec::new();
    for entry in fs::read_dir(dir)? {
        let name = entry?.file_name();
        let number = name.to_str().and_then(|name| name.strip_prefix("state."));
        generations.extend(number.and_then(|number| number.parse::<u64>().ok()));
    }
    generations.sort_unstable();
    let first = path_of(dir, 0);
    for path in generations.into_iter().map(|generation| path_of(dir, generation)) {
        wait_for_unlock(&path);
        remove_if_present(&first)?;
        fs::rename(path, &first)?;
    }
    Ok(())
}

pub(super) fn remove_if_present(path: &Path) -> std::io::Result<()> {
    match fs::remove_dir_all(path) {
        Err(e) if e.kind() == std::io::ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}

/// sled's background threads can hold its file lock briefly after the database is dropped.
fn wait_for_unlock(path: &Path) {
    let Ok(file) = fs::File::open(path.join("db")) else { return };
    let deadline = Instant::now() + Duration::from_secs(10);
    while matches!(file.try_lock(), Err(fs::TryLockError::WouldBlock)) && Instant::now() < deadline
    {
        std::thread::sleep(Duration::from_millis(10));
    }
}

pub(crate) fn sled_error(e: sled::Error) -> StorageError {
    match e {
        sled::Error::Io(e) => StorageError::io("the catalog state", e),
        e => StorageError::corrupt("the catalog state", e.to_string()),
    }
}
