//! Opens and closes the on-disk state. sled's flush does not fsync, so the state is trusted only if
//! a clean shutdown left a marker with the last log ID and a checksum.

use std::fs;
use std::io::Write as _;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use lakewright_storage::error::{Result, StorageError};

use super::checksum::Checksum;
use super::database::{self, Database, sled_error};
use super::pairs::APPLIED_KEY;

const CLEAN_MARKER: &str = "CLEAN";
const MARKER_TEXT: &str = "lakewright catalog state 2";
/// The marker header of older releases.
const MARKER_1: &str = "lakewright catalog state 1";

/// An open state database.
pub(crate) struct Opened {
    pub tree: Database,
    /// Checksum of the contents.
    pub tally: Checksum,
    /// Whether the state passed verification. If not, it is empty.
    pub is_trusted: bool,
}

/// Opens the state. An untrusted state is quarantined and replaced with an empty one.
pub(crate) fn open(dir: &Path, cache_bytes: u64) -> Result<Opened> {
    let io = |what: &str, e| StorageError::io(format!("{what} {}", dir.display()), e);
    fs::create_dir_all(dir).map_err(|e| io("creating", e))?;
    let marker = dir.join(CLEAN_MARKER);
    database::keep_newest(dir).map_err(|e| io("renaming the compacted state in", e))?;
    let state = database::path_of(dir, 0);
    let expected = match fs::read(&marker) {
        Ok(text) => {
            fs::remove_file(&marker).map_err(|e| io("removing the clean marker in", e))?;
            sync_dir(dir)?;
            Some(text)
        }
        Err(e) if e.kind() == std::io::ErrorKind::NotFound => None,
        Err(e) => return Err(io("reading the clean marker in", e)),
    };
    if let Some(expected) = expected {
        match open_checked(dir, cache_bytes, &expected) {
            Ok(opened) => return Ok(opened),
            Err(e) => {
                tracing::warn!(error = %e, "the catalog state cannot be trusted; it will be rebuilt from snapshot and log")
            }
        }
    }
    if state.exists() {
        quarantine(&state)?;
    }
    let tree = catch_panic(|| Database::open(dir, 0, cache_bytes))?;
    Ok(Opened { tree, tally: Checksum::default(), is_trusted: false })
}

fn open_checked(dir: &Path, cache_bytes: u64, expected: &[u8]) -> Result<Opened> {
    catch_panic(|| {
        let tree = Database::open(dir, 0, cache_bytes)?;
        let applied = tree.get(APPLIED_KEY).map_err(sled_error)?;
        let mut tally = Checksum::default();
        for pair in tree.iter() {
            let (k, v) = pair.map_err(sled_error)?;
            tally.add(&k, &v);
        }
        let stored_marker = match expected.starts_with(MARKER_1.as_bytes()) {
            true => marker_1(&tree, applied.as_deref())?,
            false => marker_text(tally, applied.as_deref()),
        };
        if stored_marker.as_bytes() != expected {
            return Err(StorageError::corrupt(
                "the catalog state",
                "it does not match the clean shutdown marker",
            ));
        }
        Ok(Opened { tree, tally, is_trusted: true })
    })
}

/// Converts panics to errors, because sled panics on some kinds of corruption.
fn catch_panic<T>(work: impl FnOnce() -> Result<T>) -> Result<T> {
    catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(|_| {
        Err(StorageError::corrupt("the catalog state", "sled panicked while opening it"))
    })
}

/// Flushes, syncs, and writes the marker last.
pub(crate) fn mark_clean(
    dir: &Path,
    tree: &Database,
    tally: Checksum,
    applied: Option<&[u8]>,
) -> Result<()> {
    let text = marker_text(tally, applied);
    tree.flush().map_err(sled_error)?;
    let state = tree.path();
    let sync_all = || -> std::io::Result<()> {
        for entry in fs::read_dir(state)? {
            let entry = entry?;
            if entry.file_type()?.is_file() {
                fs::File::open(entry.path())?.sync_all()?;
            }
        }
        Ok(())
    };
    sync_all().map_err(|e| StorageError::io(format!("syncing {}", state.display()), e))?;
    sync_dir(state)?;
    let marker = dir.join(CLEAN_MARKER);
    let write = || -> std::io::Result<()> {
        let mut f = fs::File::create(&marker)?;
        f.write_all(text.as_bytes())?;
        f.sync_all()
    };
    write().map_err(|e| StorageError::io(format!("writing {}", marker.display()), e))?;
    sync_dir(dir)
}

/// Format, last log id, number of pairs and their checksum.
fn marker_text(tally: Checksum, applied: Option<&[u8]>) -> String {
    format!("{MARKER_TEXT}\n{}\n{tally}\n", applied_text(applied))
}

fn applied_text(applied: Option<&[u8]>) -> String {
    format!("applied {}", applied.map_or_else(|| "none".to_owned(), hex::encode))
}

/// Computes a format 1 marker, which checksums the pairs in order.
fn marker_1(tree: &sled::Tree, applied: Option<&[u8]>) -> Result<String> {
    let mut crc = crc32fast::Hasher::new();
    let mut pairs = 0u64;
    for pair in tree.iter() {
        let (k, v) = pair.map_err(sled_error)?;
        crc.update(&(k.len() as u32).to_be_bytes());
        crc.update(&k);
        crc.update(&v);
        pairs += 1;
    }
    Ok(format!(
        "{MARKER_1}\n{}\npairs {pairs}\ncrc32 {:08x}\n",
        applied_text(applied),
        crc.finalize()
    ))
}

/// Keeps an untrusted state for inspection, replacing any earlier one.
fn quarantine(state: &Path) -> Result<()> {
    let aside = state.with_extension("untrusted");
    database::remove_if_present(&aside)
        .and_then(|()| fs::rename(state, &aside))
        .map_err(|e| StorageError::io(format!("quarantining {}", state.display()), e))
}

fn sync_dir(dir: &Path) -> Result<()> {
    fs::File::open(dir)
        .and_then(|f| f.sync_all())
        .map_err(|e| StorageError::io(format!("syncing {}", dir.display()), e))
}

#[cfg(test)]
mod tests {
    //! Verification of the clean shutdown marker.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use proptest::prelude::*;

    use super::*;
    use crate::CatalogStore;

    fn reopened(dir: &Path) -> (CatalogStore, bool) {
        CatalogStore::open(dir, 1 << 20).unwrap()
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(20))]

        #[test]
        fn a_cleanly_closed_state_is_trusted(
            batches in prop::collection::vec(prop::collection::btree_map(0..20u8, prop::option::of(0..3u8), 0..9), 0..9),
        ) {
            let dir = tempfile::tempdir().unwrap();
            let (mut store, _) = reopened(dir.path());
            for (i, batch) in (1..).zip(batches) {
                let changes = batch.into_iter().map(|(key, value)| (vec![0x20, key], value.map(|v| vec![0, v])));
                store.write(changes.collect(), i).unwrap();
                if i % 4 == 0 {
                    store.close().unwrap();
                    drop(store);
                    let (again, is_trusted) = reopened(dir.path());
                    prop_assert!(is_trusted);
                    store = again;
                }
            }
            store.close().unwrap();
            drop(store);
            prop_assert!(reopened(dir.path()).1);
        }
    }

    #[test]
    fn a_lock_that_is_released_late_does_not_discard_the_state() {
        let dir = tempfile::tempdir().unwrap();
        let (store, _) = reopened(dir.path());
        store.close().unwrap();
        let holder = std::thread::spawn(move || {
            std::thread::sleep(std::time::Duration::from_millis(300));
            drop(store);
        });
        assert!(reopened(dir.path()).1);
        holder.join().unwrap();
    }

    #[test]
    fn accepts_a_format_1_marker_and_rejects_a_mismatched_one() {
        let dir = tempfile::tempdir().unwrap();
        let marker = dir.path().join(CLEAN_MARKER);
        let write = |value: u8| {
            let (store, _) = reopened(dir.path());
            store.write(vec![(vec![0x20, 1], Some(vec![0, value]))], 1).unwrap();
            store.close().unwrap();
            drop(store);
            fs::read_to_string(&marker).unwrap()
        };
        let first = write(1);
        write(2);
        let old = {
            let tree = Database::open(dir.path(), 0, 1 << 20).unwrap();
            marker_1(&tree, None).unwrap()
        };
        assert_eq!(old, "lakewright catalog state 1\napplied none\npairs 1\ncrc32 501c282c\n");
        fs::write(&marker, old).unwrap();
        let (store, is_trusted) = reopened(dir.path());
        assert!(is_trusted);
        store.close().unwrap();
        drop(store);
        fs::write(&marker, first).unwrap();
        assert!(!reopened(dir.path()).1);
    }
}
