//! Manifests: immutable lists of older files in the object store, so that the catalog keeps at most
//! some hundred entries a table. Layout: `LWMF`, version, length and CRC-32 of the entries
//! (big endian), then the entries as MessagePack under zstd.

use std::sync::Arc;

use lakewright_proto::{FileId, TableId, TenantId, boxed};
use lakewright_storage::cache::Cache;
use lakewright_storage::error::{Result, StorageError};
use object_store::path::Path;
use object_store::{ObjectStore, ObjectStoreExt, PutMode, PutOptions};
use sha2::{Digest, Sha256};

use super::{BronzeLookup, SilverFile, TableSnapshot};
use crate::keyspace::{Files, Tables};
use crate::records::{FileEntry, FileRange, Manifest};
use crate::state::view::{Read, View};

const MAGIC: &[u8; 5] = b"LWMF\x01";
/// Entries that stay in the catalog, per table and bucket.
pub const RECENT: usize = 256;
/// Maximum entries per manifest, which bounds the work of `apply`.
pub const MAX_FOLD: usize = 4_096;
/// Maximum uncompressed size. Anything larger is treated as corrupt.
const MAX_BODY: usize = 64 << 20;

/// Encodes entries for storage in a manifest and for comparison in `apply`.
pub(crate) fn encode_entries(entries: &[FileEntry]) -> Result<Vec<u8>> {
    rmp_serde::to_vec_named(entries).map_err(|e| StorageError::corrupt("a manifest", e.to_string()))
}

/// Returns the last removal version if all entries are removed.
pub(crate) fn ended(entries: &[FileEntry]) -> Option<u64> {
    entries.iter().try_fold(0, |last, e| e.removed.map(|r| r.max(last)))
}

/// Returns a manifest's catalog record and file contents.
pub fn encode(
    id: FileId,
    path: String,
    table: TableId,
    bucket: u32,
    entries: &[FileEntry],
) -> Result<(Manifest, Vec<u8>)> {
    let body = encode_entries(entries)?;
    if entries.is_empty() || body.len() > MAX_BODY {
        return Err(StorageError::corrupt(
            "a manifest",
            format!(
                "{} entries of {} bytes are outside the size limits",
                entries.len(),
                body.len()
            ),
        ));
    }
    let mut bytes = MAGIC.to_vec();
    bytes.extend_from_slice(&(body.len() as u32).to_be_bytes());
    bytes.extend_from_slice(&crc32fast::hash(&body).to_be_bytes());
    bytes.extend(
        zstd::bulk::compress(&body, 3)
            .map_err(|e| StorageError::io("compressing a manifest", e))?,
    );
    let manifest = Manifest {
        id,
        table,
        bucket,
        path,
        size: bytes.len() as u64,
        crc: crc32fast::hash(&bytes),
        content: Sha256::digest(&body).into(),
        files: entries.len() as u64,
        rows: entries.iter().map(|e| e.file.visible_rows()).fold(0, u64::saturating_add),
        min_added: entries.iter().map(|e| e.added).min().unwrap_or_default(),
        max_added: entries.iter().map(|e| e.added).max().unwrap_or_default(),
        ended: ended(entries),
    };
    Ok((manifest, bytes))
}

/// Verifies and decodes a manifest.
pub fn decode(what: &str, bytes: &[u8]) -> Result<Vec<FileEntry>> {
    let damaged = |why: &str| StorageError::corrupt(what, why);
    let rest = bytes.strip_prefix(MAGIC).ok_or_else(|| damaged("not a version 1 manifest"))?;
    let (len, rest) =
        rest.split_first_chunk::<4>().ok_or_else(|| damaged("the file is truncated"))?;
    let (crc, packed) =
        rest.split_first_chunk::<4>().ok_or_else(|| damaged("the file is truncated"))?;
    let len = u32::from_be_bytes(*len) as usize;
    if len > MAX_BODY {
        return Err(damaged("the length exceeds the limit"));
    }
    let body = zstd::bulk::decompress(packed, len).map_err(|e| damaged(&e.to_string()))?;
    if body.len() != len || crc32fast::hash(&body) != u32::from_be_bytes(*crc) {
        return Err(damaged("its checksum does not match"));
    }
    rmp_serde::from_slice(&body).map_err(|e| damaged(&e.to_string()))
}

/// Writes a manifest to `path` and returns the record for `FoldFiles`.
#[boxed]
pub async fn write(
    store: &dyn ObjectStore,
    id: FileId,
    path: String,
    plan: &FoldPlan,
) -> Result<Manifest> {
    let (manifest, bytes) = encode(id, path, plan.table, plan.bucket, &plan.entries)?;
    let options = PutOptions { mode: PutMode::Create, ..PutOptions::default() };
    store.put_opts(&Path::from(manifest.path.as_str()), bytes.into(), options).await?;
    Ok(manifest)
}

/// Reads a manifest and verifies its size and checksum against the catalog.
#[boxed]
pub async fn load(store: &dyn ObjectStore, manifest: &Manifest) -> Result<Vec<FileEntry>> {
    let bytes = store.get(&Path::from(manifest.path.as_str())).await?.bytes().await?;
    if bytes.len() as u64 != manifest.size || crc32fast::hash(&bytes) != manifest.crc {
        return Err(StorageError::corrupt(
            &manifest.path,
            "the size or checksum does not match the catalog",
        ));
    }
    decode(&manifest.path, &bytes)
}

/// Loaded manifests.
pub struct ManifestCache(Cache<FileId, Arc<Vec<FileEntry>>>);

impl ManifestCache {
    /// Creates a cache for `max_entries` file entries of about 400 bytes each.
    pub fn new(max_entries: u64) -> Self {
        Self(Cache::new(max_entries))
    }

    /// A manifest's entries, from the cache or the store.
    #[boxed]
    pub async fn load(
        &self,
        store: &dyn ObjectStore,
        manifest: &Manifest,
    ) -> Result<Arc<Vec<FileEntry>>> {
        if let Some(cached) = self.0.get(&manifest.id) {
            return Ok(cached);
        }
        let entries = Arc::new(load(store, manifest).await?);
        self.0.put(manifest.id, Arc::clone(&entries), entries.len());
        Ok(entries)
    }

    /// Returns the capacity in file entries.
    pub fn max_entries(&self) -> u64 {
        self.0.budget()
    }

    /// Returns the number of cached file entries.
    pub fn entries(&self) -> u64 {
        self.0.used()
    }
}

impl TableSnapshot {
    /// Loads the snapshot's files that are listed in manifests rather than in `files`.
    pub async fn resolve_files(
        &self,
        store: &dyn ObjectStore,
        cache: &ManifestCache,
    ) -> Result<Vec<FileEntry>> {
        let mut out = Vec::new();
        for manifest in &self.manifests {
            let entries = cache.load(store, manifest).await?;
            out.extend(entries.iter().filter(|e| e.is_live_at(self.version)).cloned());
        }
        Ok(out)
    }
}

impl TableSnapshot {
    /// Loads the files from all manifests into `files`.
    #[boxed]
    pub async fn with_folded(
        mut self,
        store: &dyn ObjectStore,
        cache: &ManifestCache,
    ) -> Result<Self> {
        let folded = self.resolve_files(store, cache).await?;
        self.manifests.clear();
        // Only append-only tables are folded, and their deletion vectors are embedded.
        self.files.extend(
            folded.into_iter().map(|e| SilverFile { vector: e.file.hidden_vector(), file: e.file }),
        );
        Ok(self)
    }
}

impl BronzeLookup {
    /// Returns the files in offset order, searching manifests from newest to oldest.
    #[boxed]
    pub async fn resolve(
        mut self,
        store: &dyn ObjectStore,
        cache: &ManifestCache,
    ) -> Result<Vec<FileEntry>> {
        for manifest in self.manifests.iter().rev() {
            if self.folded.is_empty() {
                break;
            }
            for entry in cache.load(store, manifest).await?.iter() {
                if let Some(at) = self.folded.iter().position(|id| *id == entry.file.id) {
                    self.folded.swap_remove(at);
                    self.entries.push(entry.clone());
                }
            }
        }
        if let Some(id) = self.folded.first() {
            return Err(StorageError::corrupt(
                format!("Bronze file {id}"),
                "it is not listed in the catalog or any manifest",
            ));
        }
        let from = self.first;
        let to = self.first.saturating_add(self.count);
        self.entries.retain(|e| matches!(&e.range, FileRange::Offsets { first, count, .. } if *first < to && first + count > from));
        self.entries.sort_by_key(|e| match &e.range {
            FileRange::Offsets { first, .. } => *first,
            FileRange::Commit(seq) | FileRange::Watermark(seq) => seq.0,
            FileRange::Versions { first, .. } => *first,
        });
        Ok(self.entries)
    }
}

/// Entries to fold into one manifest.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoldPlan {
    /// The table.
    pub table: TableId,
    /// The bucket.
    pub bucket: u32,
    /// Entries in the order that they were added: all live, or all removed.
    pub entries: Vec<FileEntry>,
}

/// Returns up to `limit` due folds for the tenants that `mine` selects. An append-only table with
/// more than 256 entries keeps the newest 128, which avoids tiny manifests. Removed files, which
/// old versions can read for a day, get separate manifests that expire as a whole.
pub fn fold_due(
    view: &View<'_>,
    mine: &dyn Fn(TenantId) -> bool,
    limit: usize,
) -> Result<Vec<FoldPlan>> {
    let mut plans = Vec::new();
    for (_, table) in view
        .all::<Tables>()?
        .into_iter()
        .filter(|(_, t)| t.is_append_only() && t.files > 0 && mine(t.tenant_id))
    {
        if plans.len() >= limit {
            break;
        }
        // A rollback removes the change files of its load, which must be in the catalog.
        if view.loading(&table)?.is_some() {
            continue;
        }
        let entries = view.scan::<Files>(&(table.id, 0u32))?.into_iter().map(|(_, e)| e);
        let (mut ended, mut live): (Vec<FileEntry>, Vec<FileEntry>) =
            entries.partition(|e| e.removed.is_some());
        let mut plan = |mut entries: Vec<FileEntry>, keep: usize| {
            entries.sort_by_key(|e| (e.added, e.file.id));
            entries.truncate(entries.len().saturating_sub(keep).min(MAX_FOLD));
            plans.push(FoldPlan { table: table.id, bucket: 0, entries });
        };
        if ended.len() + live.len() > RECENT && ended.len() > RECENT / 2 {
            plan(std::mem::take(&mut ended), 0);
        }
        if ended.len() + live.len() > RECENT {
            plan(std::mem::take(&mut live), RECENT / 2);
        }
    }
    Ok(plans)
}
