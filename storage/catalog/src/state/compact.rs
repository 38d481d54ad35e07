//! Copies the state to a new file when most of the old one is waste. sled never frees some of the
//! segments that it writes, so its file grows even if the contents do not.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use lakewright_storage::error::{Result, StorageError};

use super::database::{self, Database, sled_error};
use super::store::CatalogStore;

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
        // An open state has no clean marker, so after a crash it is rebuilt from the log.
        let new = Arc::new(self.next_generation()?);
        let old = std::mem::replace(&mut *self.sled.write(), new);
        old.discard();
        Ok(limit.max(self.bytes_on_disk()? + ALLOWANCE))
    }

    fn next_generation(&self) -> Result<Database> {
        let old = self.tree();
        // A failed attempt may have left pairs that have been deleted since.
        let path = database::path_of(&self.dir, old.generation + 1);
        database::remove_if_present(&path)
            .map_err(|e| StorageError::io(format!("deleting {}", path.display()), e))?;
        let new = Database::open(&self.dir, old.generation + 1, self.cache_bytes)?;
        old.iter()
            .try_for_each(|pair| pair.and_then(|(key, value)| new.insert(key, value)).map(drop))
            .and_then(|()| new.flush())
            .inspect_err(|_| new.discard())
            .map_err(sled_error)?;
        Ok(new)
    }

    /// Returns the number of compactions since the state was opened.
    pub fn compactions(&self) -> u64 {
        self.tree().generation
    }
}

#[cfg(test)]
mod tests {
    //! Tests the bound on the file, and that its contents are kept.

    use std::fs;

    use super::*;
    use crate::state::view::Read as _;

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
            let waste = store.tree().db.open_tree("waste")?;
            while store.bytes_on_disk()? < ALLOWANCE * 3 / 2 {
                let key = store.tree().db.generate_id()?.to_be_bytes();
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
    fn readers_find_large_values_during_compaction() -> Outcome {
        let dir = tempfile::tempdir()?;
        let (store, _) = CatalogStore::open(dir.path(), 1 << 16)?;
        // sled keeps a page of over 1 MiB in a file of its own, which it opens by path.
        let value = |n: u8| vec![n; 192 << 10];
        for n in 0..40 {
            store.write(vec![(vec![0x20, n], Some([vec![0], value(n)].concat()))], 0)?;
        }
        let first = store.tree();
        first.flush()?;
        assert!(fs::read_dir(first.path().join("blobs"))?.count() > 0);
        std::thread::scope(|scope| -> Outcome {
            let compactor =
                scope.spawn(|| (0..3).try_for_each(|_| store.compact(u64::MAX).map(drop)));
            while !compactor.is_finished() {
                let pairs = store.view().raw_scan(&[0x20])?;
                assert!(pairs.into_iter().map(|pair| pair.1).eq((0..40).map(value)));
                store.bytes_on_disk()?;
            }
            Ok(compactor.join().map_err(|_| "the compaction panicked")??)
        })?;
        assert_eq!(store.compactions(), 3);
        assert!(first.path().exists(), "a slow reader keeps its files");
        assert_eq!(first.iter().collect::<sled::Result<Vec<_>>>()?.len(), 40);
        drop(first);
        assert_eq!(fs::read_dir(dir.path())?.count(), 1);
        Ok(())
    }

    #[test]
    fn an_interrupted_compaction_leaves_no_trusted_state() -> Outcome {
        for is_swapped in [false, true] {
            let dir = tempfile::tempdir()?;
            let (store, _) = CatalogStore::open(dir.path(), 1 << 20)?;
            add(&store, 1)?;
            store.close()?;
            drop(store);
            let (store, _) = CatalogStore::open(dir.path(), 1 << 20)?;
            if is_swapped {
                store.compact(u64::MAX)?;
            } else {
                store.next_generation()?;
            }
            drop(store);
            let (store, is_trusted) = CatalogStore::open(dir.path(), 1 << 20)?;
            assert!(!is_trusted && store.head(&[0x20], 9)?.is_empty());
            assert!(!database::path_of(dir.path(), 1).exists());
        }
        Ok(())
    }
}
