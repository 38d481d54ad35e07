//! Resolves the keys of parts, so that no reader needs to know about bundles.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use futures::stream::BoxStream;
use object_store::path::Path;
use object_store::{
    CopyOptions, Error, GetOptions, GetResult, ListResult, MultipartUpload, ObjectMeta,
    ObjectStore, ObjectStoreExt as _, PutMultipartOptions, PutOptions, PutPayload, PutResult,
    Result,
};

use super::cut;
use crate::object::checked::in_memory;
use crate::paths::Part;

/// Reads a part from its bundle, or else from its own object. That order cannot miss it, because
/// the object is written before the bundle is deleted.
#[derive(Debug)]
pub(in crate::object) struct PartStore(pub Arc<dyn ObjectStore>);

/// Answers a request for an immutable file that is in memory.
pub(super) fn answer(meta: ObjectMeta, file: &Bytes, options: &GetOptions) -> Result<GetResult> {
    let range = options.range.as_ref().map_or(Ok(0..meta.size), |range| range.as_range(meta.size));
    let range = range.map_err(|e| Error::Generic { store: "lake", source: Box::new(e) })?;
    Ok(in_memory(meta, range.start, file.slice(range.start as usize..range.end as usize)))
}

/// Returns ranges of a file that is in memory.
pub(super) fn slices(key: &Path, file: &Bytes, ranges: &[Range<u64>]) -> Result<Vec<Bytes>> {
    let slice = |range: &Range<u64>| match file.get(range.start as usize..range.end as usize) {
        Some(bytes) => Ok(file.slice_ref(bytes)),
        None => {
            let source = format!("{key} ends before byte {}", range.end).into();
            Err(Error::Generic { store: "lake", source })
        }
    };
    ranges.iter().map(slice).collect()
}

impl PartStore {
    /// Returns a part whose bundle exists. Bundles are small, so they are read whole.
    async fn bundled(&self, key: &Path) -> Result<Option<(ObjectMeta, Bytes)>> {
        let Some(part) = Part::of(key.as_ref()) else { return Ok(None) };
        let response = match self.0.get(&Path::parse(&part.bundle)?).await {
            Err(Error::NotFound { .. }) => return Ok(None),
            response => response?,
        };
        let meta = response.meta.clone();
        // A copy does not keep the other parts in the caller's cache.
        let file = Bytes::copy_from_slice(&cut(&response.bytes().await?, &part));
        Ok(Some((ObjectMeta { location: key.clone(), size: file.len() as u64, ..meta }, file)))
    }
}

impl fmt::Display for PartStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, f)
    }
}

#[async_trait]
impl ObjectStore for PartStore {
    async fn put_opts(
        &self,
        location: &Path,
        payload: PutPayload,
        opts: PutOptions,
    ) -> Result<PutResult> {
        self.0.put_opts(location, payload, opts).await
    }

    async fn put_multipart_opts(
        &self,
        location: &Path,
        opts: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        self.0.put_multipart_opts(location, opts).await
    }

    async fn get_opts(&self, location: &Path, options: GetOptions) -> Result<GetResult> {
        match self.bundled(location).await? {
            Some((meta, file)) => answer(meta, &file, &options),
            None => self.0.get_opts(location, options).await,
        }
    }

    async fn get_ranges(&self, location: &Path, ranges: &[Range<u64>]) -> Result<Vec<Bytes>> {
        match self.bundled(location).await? {
            Some((_, file)) => slices(location, &file, ranges),
            None => self.0.get_ranges(location, ranges).await,
        }
    }

    fn delete_stream(
        &self,
        locations: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        self.0.delete_stream(locations)
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        self.0.list(prefix)
    }

    fn list_with_offset(
        &self,
        prefix: Option<&Path>,
        offset: &Path,
    ) -> BoxStream<'static, Result<ObjectMeta>> {
        self.0.list_with_offset(prefix, offset)
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.0.list_with_delimiter(prefix).await
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.0.copy_opts(from, to, options).await
    }
}
