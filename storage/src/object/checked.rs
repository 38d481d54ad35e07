//! Adds and verifies the checksums that need no help from an object's writer or reader: it verifies
//! every object that is read whole, seals JSON and Zstandard objects, and maintains sidecars.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use futures::future::ready;
use futures::stream::{self, BoxStream};
use futures::{StreamExt as _, TryStreamExt as _};
use object_store::path::Path;
use object_store::{
    CopyOptions, Error, GetOptions, GetRange, GetResult, GetResultPayload, ListResult,
    MultipartUpload, ObjectMeta, ObjectStore, ObjectStoreExt as _, PutMultipartOptions, PutOptions,
    PutPayload, PutResult, Result, UploadPart,
};

use crate::cache::Cache;
use crate::error::StorageError;
use crate::integrity::blocks::{BLOCK, BlockSums};
use crate::integrity::embedded::Format;
use crate::integrity::kind::{ObjectKind, format_of};
use crate::integrity::sidecar::{self, Sidecar};
use crate::integrity::suspects::suspect;
use crate::integrity::wrong_size;

/// The memory for sidecars, which ranged reads of one file share.
const CACHED_BYTES: u64 = 4 << 20;
/// The number of sidecars that are deleted concurrently.
const DELETIONS: usize = 16;

/// A store that verifies checksums. Its keys must be relative to the root of the lake.
pub(super) struct CheckedStore {
    inner: Arc<dyn ObjectStore>,
    /// Checksums by the key and ETag of their subject.
    sidecars: Cache<(Path, Option<String>), Arc<BlockSums>>,
}

fn damaged(key: &Path, why: String) -> Error {
    Error::Generic { store: "lake", source: Box::new(StorageError::corrupt(key.to_string(), why)) }
}

/// Names a missing object by its key, and reports it unless readers probe for its kind.
fn failed(key: &Path, error: Error) -> Error {
    use ObjectKind::*;
    let Error::NotFound { path, source } = error else { return error };
    match ObjectKind::of(key.as_ref()) {
        None => return Error::NotFound { path, source },
        Some(
            AccessLog | Erasure | Inbox | Receipt | IdempotencyKey | Upload | Model | Checksums
            | Lance | BackupRecord | Journal | JournalHead | ClusterMarker | Node | Scrub
            | Temporary | Bundle,
        ) => {}
        Some(_) => suspect(key.as_ref()),
    }
    Error::NotFound { path: key.to_string(), source }
}

fn sidecar_of(key: &Path) -> Option<Path> {
    Path::parse(sidecar::key_of(key.as_ref())?).ok()
}

async fn remove(store: &dyn ObjectStore, key: &Path) -> Result<()> {
    match store.delete(key).await {
        Err(Error::NotFound { .. }) => Ok(()),
        other => other,
    }
}

pub(super) fn in_memory(meta: ObjectMeta, start: u64, bytes: Bytes) -> GetResult {
    let range = start..start + bytes.len() as u64;
    let payload = GetResultPayload::Stream(stream::once(ready(Ok(bytes))).boxed());
    GetResult { payload, meta, range, attributes: Default::default() }
}

/// Hides sidecars from the readers of one upload or dataset. Sweeps of wider prefixes see them.
fn listing(
    prefix: Option<&Path>,
    objects: BoxStream<'static, Result<ObjectMeta>>,
) -> BoxStream<'static, Result<ObjectMeta>> {
    let contents = prefix.and_then(|prefix| ObjectKind::of(&format!("{prefix}/file")));
    if !matches!(contents, Some(ObjectKind::Upload | ObjectKind::Lance)) {
        return objects;
    }
    let is_shown = |object: &ObjectMeta| {
        ready(ObjectKind::of(object.location.as_ref()) != Some(ObjectKind::Checksums))
    };
    objects.try_filter(is_shown).boxed()
}

impl CheckedStore {
    pub fn new(inner: Arc<dyn ObjectStore>) -> Self {
        Self { inner, sidecars: Cache::new(CACHED_BYTES) }
    }

    /// Returns an object's checksums. A lost sidecar does not make the object unreadable.
    async fn sums(&self, object: &ObjectMeta, sidecar: &Path) -> Result<Option<Arc<BlockSums>>> {
        let version = (object.location.clone(), object.e_tag.clone());
        if let Some(sums) = self.sidecars.get(&version) {
            return Ok(Some(sums));
        }
        let bytes = match self.inner.get(sidecar).await {
            Err(Error::NotFound { .. }) => return Ok(None),
            response => response?.bytes().await?,
        };
        let Ok(Sidecar { sums, .. }) = Sidecar::decode(&bytes) else {
            suspect(sidecar.as_ref());
            return Ok(None);
        };
        let sums = Arc::new(sums);
        self.sidecars.force_put(version, Arc::clone(&sums), 2 * bytes.len());
        Ok(Some(sums))
    }

    async fn get_with_sidecar(
        &self,
        key: &Path,
        sidecar: &Path,
        mut options: GetOptions,
    ) -> Result<GetResult> {
        let wanted = options.range.take();
        if let Some(GetRange::Bounded(range)) = &wanted {
            let blocks = range.start / BLOCK * BLOCK..range.end.next_multiple_of(BLOCK);
            options.range = Some(GetRange::Bounded(blocks));
        }
        let response = self.inner.get_opts(key, options).await?;
        let meta = response.meta.clone();
        let start = response.range.start;
        let bytes = response.bytes().await?;
        let verdict = match self.sums(&meta, sidecar).await? {
            Some(sums) if sums.length() != meta.size => Err(wrong_size(meta.size, sums.length())),
            Some(sums) => sums.verify(start, &bytes),
            None => Ok(()),
        };
        if let Err(why) = verdict {
            // The sidecar may belong to an upload that has just replaced the object.
            self.sidecars.remove(&(key.clone(), meta.e_tag.clone()));
            let same = GetOptions { head: true, if_match: meta.e_tag, ..GetOptions::default() };
            self.inner.get_opts(key, same).await?;
            return Err(damaged(key, why));
        }
        let wanted = wanted.map_or(Ok(0..meta.size), |range| range.as_range(meta.size));
        let wanted = wanted.map_err(|e| Error::Generic { store: "lake", source: Box::new(e) })?;
        let at = |offset: u64| bytes.len().min((offset - start) as usize);
        Ok(in_memory(meta, wanted.start, bytes.slice(at(wanted.start)..at(wanted.end))))
    }
}

impl fmt::Debug for CheckedStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.inner, f)
    }
}

impl fmt::Display for CheckedStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.inner, f)
    }
}

#[async_trait]
impl ObjectStore for CheckedStore {
    async fn put_opts(
        &self,
        location: &Path,
        mut payload: PutPayload,
        opts: PutOptions,
    ) -> Result<PutResult> {
        // Objects of the other formats are sealed by their writers, which record their sizes.
        if let Some(format @ (Format::Json | Format::Zstd)) = format_of(location.as_ref()) {
            let sealed = format.seal(Bytes::from(payload).to_vec());
            payload = sealed.map_err(|why| damaged(location, why))?.into();
        }
        let stored = self.inner.put_opts(location, payload.clone(), opts).await?;
        if let Some(key) = sidecar_of(location) {
            let mut sidecar = Sidecar { subject: location.to_string(), sums: BlockSums::default() };
            payload.iter().for_each(|part| sidecar.sums.append(part));
            self.inner.put(&key, sidecar.encode().into()).await?;
        }
        Ok(stored)
    }

    async fn put_multipart_opts(
        &self,
        location: &Path,
        opts: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        let inner = self.inner.put_multipart_opts(location, opts).await?;
        let Some(key) = sidecar_of(location) else { return Ok(inner) };
        let sidecar = Sidecar { subject: location.to_string(), sums: BlockSums::default() };
        Ok(Box::new(SummedUpload { inner, store: Arc::clone(&self.inner), key, sidecar }))
    }

    async fn get_opts(&self, location: &Path, options: GetOptions) -> Result<GetResult> {
        if options.head {
            return self.inner.get_opts(location, options).await;
        }
        if let Some(sidecar) = sidecar_of(location) {
            return self.get_with_sidecar(location, &sidecar, options).await;
        }
        let format = if options.range.is_none() { format_of(location.as_ref()) } else { None };
        let response = self.inner.get_opts(location, options).await;
        let response = response.map_err(|e| failed(location, e))?;
        let Some(format) = format else { return Ok(response) };
        let meta = response.meta.clone();
        let bytes = response.bytes().await?;
        format.verify(&bytes).map_err(|why| damaged(location, why))?;
        Ok(in_memory(meta, 0, bytes.slice(..format.unsealed_length(&bytes))))
    }

    async fn get_ranges(&self, location: &Path, ranges: &[Range<u64>]) -> Result<Vec<Bytes>> {
        if sidecar_of(location).is_none() {
            return self.inner.get_ranges(location, ranges).await.map_err(|e| failed(location, e));
        }
        let mut parts = Vec::new();
        for range in ranges {
            parts.push(self.get_range(location, range.clone()).await?);
        }
        Ok(parts)
    }

    fn delete_stream(
        &self,
        locations: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        // A sidecar goes first, so one without its subject means that the subject is lost.
        let store = Arc::clone(&self.inner);
        let prepare = move |location: Path| {
            let store = Arc::clone(&store);
            async move {
                if let Some(sidecar) = sidecar_of(&location) {
                    remove(store.as_ref(), &sidecar).await?;
                }
                Ok::<_, Error>(location)
            }
        };
        let deleted =
            self.inner.delete_stream(locations.map_ok(prepare).try_buffered(DELETIONS).boxed());
        // A sweep also lists the sidecars that have since been deleted with their subjects.
        let forgive = |result: Result<Path>| match result {
            Err(Error::NotFound { path, .. }) if sidecar::is_sidecar(&path) => Ok(Path::from(path)),
            other => other,
        };
        deleted.map(forgive).boxed()
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        listing(prefix, self.inner.list(prefix))
    }

    fn list_with_offset(
        &self,
        prefix: Option<&Path>,
        offset: &Path,
    ) -> BoxStream<'static, Result<ObjectMeta>> {
        listing(prefix, self.inner.list_with_offset(prefix, offset))
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.inner.list_with_delimiter(prefix).await
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.inner.copy_opts(from, to, options).await
    }
}

/// An upload that ends by writing its sidecar.
#[derive(Debug)]
struct SummedUpload {
    inner: Box<dyn MultipartUpload>,
    store: Arc<dyn ObjectStore>,
    key: Path,
    sidecar: Sidecar,
}

#[async_trait]
impl MultipartUpload for SummedUpload {
    fn put_part(&mut self, data: PutPayload) -> UploadPart {
        data.iter().for_each(|part| self.sidecar.sums.append(part));
        self.inner.put_part(data)
    }

    async fn complete(&mut self) -> Result<PutResult> {
        // A client can upload a name again, and a crash must not leave it the earlier checksums.
        remove(self.store.as_ref(), &self.key).await?;
        let stored = self.inner.complete().await?;
        self.store.put(&self.key, self.sidecar.encode().into()).await?;
        Ok(stored)
    }

    async fn abort(&mut self) -> Result<()> {
        self.inner.abort().await
    }
}
