//! The on-disk catalog state: one ordered map in sled, trusted only after a clean shutdown.
//!
//! The Raft log provides durability, so writes are not synced. `last_applied` is written in the
//! same batch as an entry's effects, so the state always reflects a prefix of the log.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Weak};

use lakewright_proto::TenantId;
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::table::IndexPins;
use parking_lot::{Mutex, RwLock};
use tokio::sync::watch;

use super::archive::files::Archive;
use super::checksum::Checksum;
use super::copy::export::Export;
use super::database::{Database, sled_error};
use super::digests::{Digest, Digests};
use super::hold::{Hold, Saved};
use super::open::{self, Opened};
use super::packed_commits::page_cache::PageCache;
use super::pairs::{APPLIED_KEY, CLOCK_KEY, Change, MEMBERSHIP_KEY, Pair};
use super::tenant_changes::TenantChanges;
use super::view::View;

/// Larger values are split, because sled would write them to blob files that it never syncs.
const MAX_VALUE: usize = 48 << 10;
/// Key prefix of pieces. The value's key and the piece number follow.
pub(super) const PIECES: u8 = 0xf0;
/// Physical values start with one of these.
pub(super) const WHOLE: u8 = 0;
pub(super) const IN_PIECES: u8 = 1;

/// The catalog's cache budget in bytes.
pub const CACHE_BYTES: u64 = 32 << 20;

/// The catalog's state.
pub struct CatalogStore {
    /// Compaction replaces it.
    pub(super) sled: RwLock<Arc<Database>>,
    pub(super) dir: PathBuf,
    pub(super) cache_bytes: u64,
    /// The log entries applied since the state was opened.
    pub(super) entries: AtomicU64,
    /// The size above which the file may need compaction.
    pub(super) max_file_bytes: AtomicU64,
    /// Views hold a read lock so that no entry is applied between their reads.
    gate: &'static RwLock<()>,
    /// The views that have released `gate` to read the archive.
    pub(super) waiting: Mutex<Vec<Weak<Mutex<Saved>>>>,
    pub(crate) archive: Archive,
    export: Mutex<Option<Export>>,
    /// Checksum of the tree, updated under `gate`.
    tally: Mutex<Checksum>,
    digests: Digests,
    /// False once closed, and while an import has not succeeded.
    usable: AtomicBool,
    version: watch::Sender<u64>,
    changed: TenantChanges,
    pub(crate) pages: PageCache,
    /// The index versions that this process reads.
    pub pins: IndexPins,
    /// The entries that the journal may still need.
    pub tail: crate::state::journal::Tail,
}

/// The Raft metadata of an export.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Exported {
    /// The last applied log id, as it was given to `apply_entry`.
    pub applied: Option<Vec<u8>>,
    /// The last applied membership.
    pub membership: Option<Vec<u8>>,
}

impl CatalogStore {
    /// Opens the state in `dir` and returns whether it is trusted. An untrusted state is empty and
    /// must be loaded from a snapshot before Raft starts.
    pub fn open(dir: &Path, cache_bytes: u64) -> Result<(Self, bool)> {
        let Opened { tree, tally, is_trusted } = open::open(dir, cache_bytes)?;
        let store = Self {
            sled: RwLock::new(Arc::new(tree)),
            cache_bytes,
            entries: AtomicU64::new(0),
            max_file_bytes: AtomicU64::new(0),
            dir: dir.to_owned(),
            // Threads keep their guards in thread-local storage, so this one word is leaked.
            gate: Box::leak(Box::default()),
            waiting: Mutex::default(),
            archive: Archive::default(),
            export: Mutex::new(None),
            tally: Mutex::new(tally),
            digests: Digests::default(),
            usable: AtomicBool::new(true),
            version: watch::channel(0).0,
            changed: TenantChanges::default(),
            pages: PageCache::default(),
            pins: IndexPins::default(),
            tail: Default::default(),
        };
        let (_, version) = store.clock()?;
        store.changed.all(version);
        store.version.send_replace(version);
        store.note_digest()?;
        if let Err(e) = store.check_level() {
            store.close()?;
            return Err(e);
        }
        Ok((store, is_trusted))
    }

    /// Returns raw Raft metadata.
    pub fn bookkeeping(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        Ok(self.physical(key)?.map(|v| v.to_vec()))
    }

    /// Flushes the state, marks it clean and rejects later writes. A partially imported state is
    /// not marked.
    pub fn close(&self) -> Result<()> {
        let _gate = self.gate.write();
        if !self.usable.swap(false, Ordering::SeqCst) {
            tracing::warn!(
                "not marking the catalog state as clean because it is incomplete or already \
                 closed"
            );
            return Ok(());
        }
        let applied = self.physical(APPLIED_KEY)?;
        open::mark_clean(&self.dir, &self.tree(), *self.tally.lock(), applied.as_deref())
    }

    pub(super) fn tree(&self) -> Arc<Database> {
        Arc::clone(&*self.sled.read())
    }

    pub(super) fn check_usable(&self) -> Result<()> {
        if self.usable.load(Ordering::SeqCst) {
            return Ok(());
        }
        Err(StorageError::corrupt(
            "the catalog state",
            "it is closed or an import failed; reopen it and load a snapshot",
        ))
    }

    fn note_digest(&self) -> Result<()> {
        if let Some(applied) = self.physical(APPLIED_KEY)? {
            self.digests.note(&applied, *self.tally.lock());
        }
        Ok(())
    }

    /// Returns the size of the state's files.
    pub fn bytes_on_disk(&self) -> Result<u64> {
        self.tree().db.size_on_disk().map_err(sled_error)
    }

    /// Returns the current state checksum.
    pub fn digest(&self) -> Digest {
        self.digests.newest()
    }

    /// Returns the checksum at a recent log position, if still retained.
    pub fn digest_at(&self, place: u64) -> Option<u64> {
        self.digests.at(place)
    }

    /// Catalog time in microseconds, and catalog version.
    pub fn clock(&self) -> Result<(i64, u64)> {
        Ok(match self.physical(CLOCK_KEY)? {
            Some(b) => decode_clock(&b)?,
            None => (0, 0),
        })
    }

    /// Returns the tenants changed after `version`, or `None` if any may have changed. Hold a view
    /// during the call and pass its version to the next call.
    pub fn tenants_changed_after(&self, version: u64) -> Option<Vec<TenantId>> {
        self.changed.after(version)
    }

    /// Returns the version last published to subscribers, which is never ahead of the state.
    pub fn published_version(&self) -> u64 {
        *self.version.borrow()
    }

    /// Subscribes to changes of the catalog version.
    pub fn subscribe(&self) -> watch::Receiver<u64> {
        self.version.subscribe()
    }

    /// Returns a consistent view. It blocks `apply`, so hold it briefly and never across an await.
    pub fn view(&self) -> View<'_> {
        View { store: self, hold: Hold::acquire(self.gate), reads_archive: true }
    }

    /// Atomically writes one entry's effects.
    pub(crate) fn write(&self, changes: Vec<Change>, version: u64) -> Result<()> {
        let mut batch = sled::Batch::default();
        for (key, value) in &changes {
            match value {
                Some(v) => batch.insert(key.as_slice(), v.as_slice()),
                None => batch.remove(key.as_slice()),
            }
        }
        let _gate = self.gate.write();
        self.check_usable()?;
        if let Some(export) = self.export.lock().as_mut() {
            for (key, _) in &changes {
                if export.wants(key) {
                    export.keep(key.clone(), self.physical(key)?.map(|v| v.to_vec()));
                }
            }
        }
        self.save_for_views(&changes)?;
        let mut tally = *self.tally.lock();
        for (key, value) in &changes {
            if let Some(old) = self.physical(key)? {
                tally.remove(key, &old);
            }
            if let Some(new) = value {
                tally.add(key, new);
            }
        }
        self.tree().apply_batch(batch).map_err(sled_error)?;
        *self.tally.lock() = tally;
        if let Some((_, Some(applied))) = changes.iter().find(|(key, _)| key == APPLIED_KEY) {
            self.digests.note(applied, tally);
        }
        self.pages_written(changes.iter().map(|(key, _)| key.as_slice()));
        let written = changes.iter().filter(|(_, value)| value.is_some());
        self.archive.note_writes(written.map(|(key, _)| key.as_slice()));
        self.changed.note(changes.iter().map(|(key, _)| key.as_slice()), version);
        drop(_gate);
        self.version.send_if_modified(|v| std::mem::replace(v, version) != version);
        Ok(())
    }

    /// Starts an export and returns its Raft metadata.
    pub(crate) fn begin_export(&self) -> Result<Exported> {
        let _gate = self.gate.read();
        self.check_usable()?;
        let mut export = self.export.lock();
        if export.is_some() {
            return Err(StorageError::corrupt(
                "the catalog",
                "a snapshot is already being written",
            ));
        }
        let exported = Exported {
            applied: self.bookkeeping(APPLIED_KEY)?,
            membership: self.bookkeeping(MEMBERSHIP_KEY)?,
        };
        *export = Some(Export::default());
        Ok(exported)
    }

    pub(crate) fn end_export(&self) {
        *self.export.lock() = None;
    }

    /// The next pairs of the export, as they were when it began, and whether it is complete.
    /// At most `limit` pairs or `bytes` bytes are read under the lock.
    pub(crate) fn export_chunk(&self, limit: usize, bytes: usize) -> Result<(Vec<Pair>, bool)> {
        let _gate = self.gate.read();
        let mut export = self.export.lock();
        let Some(export) = export.as_mut() else {
            return Err(StorageError::corrupt(
                "a catalog snapshot",
                "the state was replaced during the export",
            ));
        };
        let mut live = Vec::new();
        let mut size = 0;
        let mut at_end = true;
        for pair in self.tree().range(export.resume_bound()) {
            let (k, v) = pair.map_err(sled_error)?;
            size += k.len() + v.len();
            live.push((k.to_vec(), v.to_vec()));
            if live.len() == limit || size >= bytes {
                at_end = false;
                break;
            }
        }
        let pairs = export.merge(live, at_end);
        Ok((pairs, export.is_complete()))
    }

    /// Replaces the state with a snapshot's pairs. Writes are rejected until this succeeds.
    pub(crate) fn replace_all(&self, pairs: impl Iterator<Item = Result<Pair>>) -> Result<()> {
        let gate = self.gate.write();
        self.usable.store(false, Ordering::SeqCst);
        *self.export.lock() = None;
        self.fail_waiting_views();
        self.tree().clear().map_err(sled_error)?;
        let mut batch = sled::Batch::default();
        let mut tally = Checksum::default();
        let mut n = 0;
        let mut size = 0;
        for pair in pairs {
            let (k, v) = pair?;
            tally.add(&k, &v);
            size += k.len() + v.len();
            n += 1;
            batch.insert(k, v);
            if n == 4_000 || size > 1 << 20 {
                self.tree().apply_batch(std::mem::take(&mut batch)).map_err(sled_error)?;
                n = 0;
                size = 0;
            }
        }
        self.tree().apply_batch(batch).map_err(sled_error)?;
        let (_, version) = self.clock()?;
        *self.tally.lock() = tally;
        self.digests.clear();
        self.note_digest()?;
        self.usable.store(true, Ordering::SeqCst);
        self.changed.all(version);
        self.pages.clear();
        drop(gate);
        self.version.send_replace(version);
        Ok(())
    }
}

/// Adds the physical changes that store a logical value.
pub(crate) fn put_changes(
    key: &[u8],
    value: Vec<u8>,
    changes: &mut BTreeMap<Vec<u8>, Option<Vec<u8>>>,
) {
    if value.len() <= MAX_VALUE {
        let mut v = Vec::with_capacity(value.len() + 1);
        v.push(WHOLE);
        v.extend_from_slice(&value);
        changes.insert(key.to_vec(), Some(v));
        return;
    }
    let mut head = vec![IN_PIECES];
    let pieces = value.chunks(MAX_VALUE);
    head.extend_from_slice(&(pieces.len() as u32).to_be_bytes());
    changes.insert(key.to_vec(), Some(head));
    for (i, piece) in value.chunks(MAX_VALUE).enumerate() {
        changes.insert(piece_key(key, i as u32), Some(piece.to_vec()));
    }
}

/// Returns the logical value of an unsplit physical value.
pub(crate) fn whole(physical: &[u8]) -> Result<&[u8]> {
    match physical.split_first() {
        Some((&WHOLE, rest)) => Ok(rest),
        _ => Err(StorageError::corrupt("a catalog value", "it is unexpectedly split or empty")),
    }
}

/// How many pieces a physical value has.
pub(crate) fn pieces_of(physical: &[u8]) -> u32 {
    match physical.split_first() {
        Some((&IN_PIECES, count)) => count.try_into().map(u32::from_be_bytes).unwrap_or(0),
        _ => 0,
    }
}

pub(crate) fn piece_key(key: &[u8], i: u32) -> Vec<u8> {
    let mut out = vec![PIECES];
    out.extend_from_slice(key);
    out.extend_from_slice(&i.to_be_bytes());
    out
}

pub(crate) fn encode_clock(time: i64, version: u64) -> Vec<u8> {
    let mut out = time.to_be_bytes().to_vec();
    out.extend_from_slice(&version.to_be_bytes());
    out
}

pub(crate) fn decode_clock(bytes: &[u8]) -> Result<(i64, u64)> {
    match bytes.split_first_chunk::<8>() {
        Some((time, rest)) if rest.len() == 8 => {
            let version = rest.try_into().map(u64::from_be_bytes).unwrap_or_default();
            Ok((i64::from_be_bytes(*time), version))
        }
        _ => Err(StorageError::corrupt("the catalog's clock", "it is not 16 bytes")),
    }
}

#[cfg(test)]
mod tests;
