//! Collects the small files of one command in memory, and writes them as one object.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use futures::future::try_join_all;
use futures::stream::BoxStream;
use lakewright_proto::{FileId, TenantId};
use object_store::path::Path;
use object_store::{
    CopyOptions, GetOptions, GetResult, ListResult, MultipartUpload, ObjectMeta, ObjectStore,
    PutMultipartOptions, PutOptions, PutPayload, PutResult, Result,
};
use parking_lot::Mutex;

use super::append_directory;
use super::reader::{answer, slices};
use crate::error::StorageError;
use crate::object::Store;
use crate::paths::{self, belongs_to, part_key};

/// A part is smaller than this, and so than any file that moves to another storage class.
pub(super) const PART_LIMIT: usize = 128 << 10;
/// The most bytes that the parts of one bundle have.
pub(super) const BUNDLE_BYTES: usize = 256 << 10;

/// The files of a command that has yet to be proposed.
pub struct Bundle {
    lake: Store,
    collector: Arc<Collector>,
}

impl Bundle {
    /// Starts a bundle. Every node must be able to read it.
    pub fn new(lake: &Store, tenant: TenantId) -> Self {
        let files = Mutex::new(Some(BTreeMap::new()));
        let collector = Collector { lake: Arc::clone(lake.inner()), tenant, files };
        Self { lake: lake.clone(), collector: Arc::new(collector) }
    }

    /// Returns the store for the command's files. The small ones are not durable before
    /// [`Self::finish`], and only this store can read them.
    pub fn store(&self) -> Store {
        self.lake.through(Arc::clone(&self.collector) as _)
    }

    /// Makes the files durable, and changes those of `keys` that have become parts.
    pub async fn finish(self, mut keys: Vec<&mut String>) -> Result<(), StorageError> {
        let files = self.collector.files.lock().take().unwrap_or_default();
        let (mut shared, mut alone): (Vec<_>, Vec<_>) =
            files.into_iter().partition(|(file, _)| keys.iter().any(|key| **key == *file));
        if shared.len() < 2 {
            alone.append(&mut shared);
        }
        // The ID is the newest, so no part can be committed once the bundle is old.
        let id = FileId::generate();
        let mut bundle = Vec::new();
        let mut parts = Vec::new();
        for (file, bytes) in &shared {
            let start = bundle.len() as u64;
            bundle.extend_from_slice(bytes);
            let part = part_key(file, id, &(start..bundle.len() as u64));
            keys.iter_mut().filter(|key| ***key == *file).for_each(|key| key.clone_from(&part));
            parts.push(part);
        }
        if !parts.is_empty() {
            append_directory(&mut bundle, &parts);
            alone.push((paths::bundle(self.collector.tenant, id), bundle.into()));
        }
        let puts =
            Vec::from_iter(alone.iter().map(|(key, bytes)| self.lake.put(key, bytes.clone())));
        try_join_all(puts).await.map(drop)
    }
}

/// Keeps the small files that are written to it, and passes everything else to the lake.
struct Collector {
    lake: Arc<dyn ObjectStore>,
    tenant: TenantId,
    /// `None` once the bundle is finished.
    files: Mutex<Option<BTreeMap<String, Bytes>>>,
}

impl Collector {
    /// Returns false if the file must be an object of its own.
    fn keep(&self, key: &str, payload: &PutPayload) -> bool {
        let size = payload.content_length();
        let mut files = self.files.lock();
        let Some(files) = files.as_mut() else { return false };
        let used: usize = files.values().map(Bytes::len).sum();
        let fits = (1..PART_LIMIT).contains(&size)
            && used + size <= BUNDLE_BYTES
            && belongs_to(self.tenant, key);
        if fits {
            files.insert(key.to_owned(), payload.clone().into());
        }
        fits
    }

    fn file(&self, key: &Path) -> Option<Bytes> {
        let key: &str = key.as_ref();
        self.files.lock().as_ref()?.get(key).cloned()
    }
}

impl fmt::Debug for Collector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.lake, f)
    }
}

impl fmt::Display for Collector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.lake, f)
    }
}

#[async_trait]
impl ObjectStore for Collector {
    async fn put_opts(
        &self,
        location: &Path,
        payload: PutPayload,
        opts: PutOptions,
    ) -> Result<PutResult> {
        if self.keep(location.as_ref(), &payload) {
            return Ok(PutResult { e_tag: None, version: None });
        }
        self.lake.put_opts(location, payload, opts).await
    }

    async fn put_multipart_opts(
        &self,
        location: &Path,
        opts: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        self.lake.put_multipart_opts(location, opts).await
    }

    async fn get_opts(&self, location: &Path, options: GetOptions) -> Result<GetResult> {
        let Some(file) = self.file(location) else {
            return self.lake.get_opts(location, options).await;
        };
        let meta = ObjectMeta {
            location: location.clone(),
            last_modified: chrono::Utc::now(),
            size: file.len() as u64,
            e_tag: None,
            version: None,
        };
        answer(meta, &file, &options)
    }

    async fn get_ranges(&self, location: &Path, ranges: &[Range<u64>]) -> Result<Vec<Bytes>> {
        match self.file(location) {
            Some(file) => slices(location, &file, ranges),
            None => self.lake.get_ranges(location, ranges).await,
        }
    }

    fn delete_stream(
        &self,
        locations: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        self.lake.delete_stream(locations)
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        self.lake.list(prefix)
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.lake.list_with_delimiter(prefix).await
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.lake.copy_opts(from, to, options).await
    }
}
