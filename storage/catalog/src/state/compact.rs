//! Copies the state to a new file when most of the old one is waste. sled never frees some of the
//! segments that it writes, so its file grows even if the contents do not.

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
        // An open state has no clean marker, so after a crash it is rebuilt from the log. sled
        // reaches the renamed file through its descriptor.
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
    //! Tests the bound on the file, and that its contents are kept.

    use super::*;

    type Outcome = Result<(), Box<dyn std::error::Error>>;

    fn add(store: &CatalogStore, n: u8) -> Result<()> {
        store.write(vec![(vec![0x20, n], Some(vec![0, n]))], 0)
    }

    #[test]
    fn applying_entries_bounds_the_file_and_keeps_the_contents() -> Outcome {
        let dir = tempfile::tempdir()?;
        let (store, _) = CatalogStore::open(dir.path(), 1 << 20)?;
        store.begin_export()?;
        for round in 0..2 {
            add(&store, round)?;
            // Another tree stands for the leaked segments, which take hours to accumulate.
            let waste = store.sled.read().0.open_tree("waste")?;
            while store.bytes_on_disk()? < ALLOWANCE * 3 / 2 {
                let key = store.sled.read().0.generate_id()?.to_be_bytes();
                waste.insert(key, vec![1u8; 48 << 10])?;
            }
            drop(waste);
            for entry in 0..INTERVAL {
                store.apply_entry(&entry.to_be_bytes(), None, 0, &[])?;
            }
            assert!(store.bytes_on_disk()? < ALLOWANCE / 4);
            assert_eq!(fs::read_dir(dir.path())?.count(), 1);
        }
        assert!(store.export_chunk(99, 1 << 20)?.0.is_empty(), "the export keeps its version");
        store.close()?;
        drop(store);
        let (store, is_trusted) = CatalogStore::open(dir.path(), 1 << 20)?;
        assert!(is_trusted);
        assert_eq!(store.head(&[0x20], 9)?.len(), 2);
        Ok(())
    }

    #[test]
    fn an_interrupted_compaction_leaves_no_trusted_state() -> Outcome {
        for is_copied in [false, true] {
            let dir = tempfile::tempdir()?;
            let (store, _) = CatalogStore::open(dir.path(), 1 << 20)?;
            add(&store, 1)?;
            store.close()?;
            drop(store);
            let (store, _) = CatalogStore::open(dir.path(), 1 << 20)?;
            let path = dir.path().join("state");
            quarantine(&path)?;
            if is_copied {
                store.copy_to(&path)?;
            }
            drop(store);
            let (store, is_trusted) = CatalogStore::open(dir.path(), 1 << 20)?;
            assert!(!is_trusted && store.head(&[0x20], 9)?.is_empty());
        }
        Ok(())
    }
}
