//! An overlay that reads the lake and redirects writes to a scratch prefix.

use std::collections::HashSet;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use futures::StreamExt as _;
use futures::stream::BoxStream;
use object_store::path::Path;
use object_store::prefix::PrefixStore;
use object_store::{
    CopyOptions, Error, GetOptions, GetResult, ListResult, MultipartUpload, ObjectMeta,
    ObjectStore, PutMultipartOptions, PutOptions, PutPayload, PutResult, Result,
};
use parking_lot::Mutex;

/// Reads its own writes and falls back to the lake. Keys are never reused, so they do not collide.
#[derive(Debug)]
pub struct OverlayStore {
    lake: Arc<dyn ObjectStore>,
    scratch: PrefixStore<Arc<dyn ObjectStore>>,
    written: Mutex<HashSet<Path>>,
}

impl OverlayStore {
    /// Creates an overlay that writes under `prefix` in the same store.
    pub fn new(lake: Arc<dyn ObjectStore>, prefix: Path) -> Self {
        Self {
            scratch: PrefixStore::new(Arc::clone(&lake), prefix),
            lake,
            written: Mutex::default(),
        }
    }

    fn holder(&self, location: &Path) -> &dyn ObjectStore {
        if self.written.lock().contains(location) { &self.scratch } else { &self.lake }
    }

    fn unsupported(operation: &str) -> Error {
        Error::NotImplemented {
            operation: operation.to_owned(),
            implementer: "the overlay store".to_owned(),
        }
    }
}

impl fmt::Display for OverlayStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "overlay on {}", self.lake)
    }
}

#[async_trait]
impl ObjectStore for OverlayStore {
    async fn put_opts(
        &self,
        location: &Path,
        payload: PutPayload,
        opts: PutOptions,
    ) -> Result<PutResult> {
        self.written.lock().insert(location.clone());
        self.scratch.put_opts(location, payload, opts).await
    }

    async fn put_multipart_opts(
        &self,
        location: &Path,
        opts: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        self.written.lock().insert(location.clone());
        self.scratch.put_multipart_opts(location, opts).await
    }

    async fn get_opts(&self, location: &Path, options: GetOptions) -> Result<GetResult> {
        self.holder(location).get_opts(location, options).await
    }

    async fn get_ranges(&self, location: &Path, ranges: &[Range<u64>]) -> Result<Vec<Bytes>> {
        self.holder(location).get_ranges(location, ranges).await
    }

    fn delete_stream(
        &self,
        locations: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        // Never delete from the lake. The scratch prefix is deleted when the job ends.
        locations.map(|_| Err(Self::unsupported("delete"))).boxed()
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        self.scratch.list(prefix)
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.scratch.list_with_delimiter(prefix).await
    }

    async fn copy_opts(&self, _: &Path, _: &Path, _: CopyOptions) -> Result<()> {
        Err(Self::unsupported("copy"))
    }
}
