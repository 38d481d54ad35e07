//! Copies the state to a new file when most of the old one is waste. sled never frees about one in
//! eighty of the segments that it writes, so its file grows even if the contents do not.

use std::fs;
use std::path::Path;
use std::sync::atomic::Ordering;

use lakewright_storage::error::{Result, StorageError};

use super::open::{open_sled, quarantine};
use super::store::{sled_error, CatalogStore};

/// Log entries between checks of the file's size.
const INTERVAL: u64 = 1_024;
/// The file may take this many bytes, plus `OVERHEAD` times the size of its contents.
const ALLOWANCE: u64 = 64 << 20;
/// A file in steady use is about six times as large as its contents.
const OVERHEAD: u64 = 8;

impl CatalogStore {
    /// Compacts the file if it is too large. Call this between log entries, without a view.
    pub(crate) fn compact_if_due(&self) {
        if !self.entries.fetch_add(1, Ordering::Relaxed).is_multiple_of(INTERVAL) {
            return;
        }
        let size = self.bytes_on_disk().unwrap_or(0);
        if size > self.max_file_bytes.load(Ordering::Relaxed).max(ALLOWANCE) {
            let limit = self.compact(size).unwrap_or_else(|e| {
                tracing::warn!(error = %e, "failed to compact the catalog state; will retry");
                size + ALLOWANCE
            });
            self.max_file_bytes.store(limit, Ordering::Relaxed);
        }
    }

    /// Replaces the file if `size` exceeds the limit for its contents, and returns that limit.
    fn compact(&self, size: u64) -> Result<u64> {
        // This excludes writers. Readers continue, and find the same pairs in either file.
        let _view = self.view();
        self.check_usable()?;
        let mut limit = ALLOWANCE;
        for pair in self.tree().iter() {
            let (key, value) = pair.map_err(sled_error)?;
            limit += OVERHEAD * (key.len() + value.len()) as u64;
        }
        if size <= limit {
            return Ok(limit);
        }
        // After a crash, neither file is trusted.
        let path = self.dir.join("state");
        let aside = quarantine(&path)?;
        let io = |e| StorageError::io(format!("replacing {}", path.display()), e);
        match self.copy_to(&path) {
            Ok(new) => {
                let old = std::mem::replace(&mut *self.sled.write(), new);
                drop(old);
                fs::remove_dir_all(aside).map_err(io)?;
                Ok(limit.max(self.bytes_on_disk()? + ALLOWANCE))
            }
            Err(e) => {
                // The directory may not exist.
                let _ = fs::remove_dir_all(&path);
                fs::rename(aside, &path).map_err(io)?;
                Err(e)
            }
        }
    }

    fn copy_to(&self, path: &Path) -> Result<(sled::Db, sled::Tree)> {
        let (db, tree) = open_sled(path, self.cache_bytes)?;
        for pair in self.tree().iter() {
            let (key, value) = pair.map_err(sled_error)?;
            tree.insert(key, value).map_err(sled_error)?;
        }
        db.flush().map_err(sled_error)?;
        Ok((db, tree))
    }
}

#[cfg(test)]
mod tests {
    //! Tests that a compacted state keeps its contents.

    use super::*;

    #[test]
    fn a_compacted_state_is_smaller_and_stays_trusted() -> Result<(), Box<dyn std::error::Error>> {
        let dir = tempfile::tempdir()?;
        let (store, _) = CatalogStore::open(dir.path(), 1 << 20)?;
        let pair = |n: u8| vec![(vec![0x20, n], Some(vec![0, n]))];
        store.write(pair(1), 1)?;
        fs::File::options()
            .write(true)
            .open(dir.path().join("state/db"))?
            .set_len(2 * ALLOWANCE)?;
        store.compact_if_due();
        assert!(store.bytes_on_disk()? < ALLOWANCE);
        assert_eq!(fs::read_dir(dir.path())?.count(), 1);
        store.write(pair(2), 2)?;
        store.close()?;
        drop(store);
        let (store, is_trusted) = CatalogStore::open(dir.path(), 1 << 20)?;
        assert!(is_trusted);
        assert_eq!(store.head(&[0x20], 9)?.len(), 2);
        Ok(())
    }
}
