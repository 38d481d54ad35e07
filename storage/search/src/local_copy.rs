//! Verifies reads of a segment's local copy. A damaged copy is deleted, and is then fetched again.

use std::collections::HashMap;
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;

use bytes::Bytes;
use futures::StreamExt as _;
use futures::stream::{self, BoxStream};
use lakewright_proto::{Error, ErrorCode, async_impl};
use lakewright_storage::error::StorageError;
use lakewright_storage::integrity::blocks::Blocks;
use lance::dataset::builder::DatasetBuilder;
use lance::io::{ObjectStoreParams, WrappingObjectStore};
use lance_store::list::PaginatedListStore;
use lance_store::path::Path;
use lance_store::{
    CopyOptions, GetOptions, GetRange, GetResult, GetResultPayload, ListResult, MultipartUpload,
    ObjectMeta, ObjectStore, PutMultipartOptions, PutOptions, PutPayload, PutResult, Result,
};

/// The blocks are small, because a search reads scattered rows.
pub(super) type Sums = Blocks<2_048>;

/// Deletes the copy in `dir`, and returns the error of the read that failed.
pub(super) fn discard(dir: &std::path::Path, why: impl fmt::Display) -> StorageError {
    let _ = std::fs::remove_dir_all(dir);
    let dir = dir.display();
    let message = format!("the cached search segment {dir} is damaged: {why}; run the query again");
    Error::new(ErrorCode::Unavailable, message).into()
}

/// The checksums of a copy's Lance files.
#[derive(Clone, Debug)]
pub(super) struct LocalCopy {
    pub dir: PathBuf,
    /// The keys are relative to `dir`.
    pub files: Arc<HashMap<String, Sums>>,
}

impl LocalCopy {
    /// Returns a builder of a dataset whose reads are verified.
    pub fn dataset(self) -> Result<DatasetBuilder, StorageError> {
        let url = self.dir.canonicalize().ok().and_then(|d| reqwest::Url::from_file_path(d).ok());
        let url = url.ok_or_else(|| discard(&self.dir, "it is missing"))?;
        let params =
            ObjectStoreParams { object_store_wrapper: Some(Arc::new(self)), ..Default::default() };
        // With the scheme `file`, Lance would bypass the store.
        let uri = format!("file-object-store://{}", url.path());
        Ok(DatasetBuilder::from_uri(uri).with_store_params(params))
    }

    fn sums(&self, file: &Path) -> Option<&Sums> {
        let file: &str = file.as_ref();
        let folder: &str = self.dir.file_name()?.to_str()?;
        self.files.get(file.split_once(folder)?.1.strip_prefix('/')?)
    }
}

impl WrappingObjectStore for LocalCopy {
    fn wrap(&self, _: &str, inner: Arc<dyn ObjectStore>) -> Arc<dyn ObjectStore> {
        Arc::new(Verified { copy: self.clone(), inner })
    }

    fn wrap_paginated(
        &self,
        _: &str,
        lister: Arc<dyn PaginatedListStore>,
    ) -> Option<Arc<dyn PaginatedListStore>> {
        Some(lister)
    }
}

#[derive(Debug)]
struct Verified {
    copy: LocalCopy,
    inner: Arc<dyn ObjectStore>,
}

fn failed(cause: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> lance_store::Error {
    lance_store::Error::Generic { store: "search", source: cause.into() }
}

impl Verified {
    async fn read(&self, file: &Path, sums: &Sums, mut options: GetOptions) -> Result<GetResult> {
        let wanted = options.range.take().unwrap_or(GetRange::Offset(0));
        let range = wanted.as_range(sums.length()).map_err(failed)?;
        let span = sums.widen(&range);
        options.range = Some(GetRange::Bounded(span.clone()));
        let damaged = |why: String| failed(discard(&self.copy.dir, why));
        let response =
            self.inner.get_opts(file, options).await.map_err(|e| damaged(e.to_string()))?;
        let meta = response.meta.clone();
        let bytes = response.bytes().await.map_err(|e| damaged(e.to_string()))?;
        if meta.size != sums.length() || bytes.len() as u64 != span.end - span.start {
            return Err(damaged("a file has the wrong size".into()));
        }
        sums.verify(span.start, &bytes).map_err(damaged)?;
        let part: Result<Bytes> =
            Ok(bytes.slice((range.start - span.start) as usize..(range.end - span.start) as usize));
        let payload = GetResultPayload::Stream(stream::iter([part]).boxed());
        let (attributes, extensions) = Default::default();
        Ok(GetResult { payload, meta, range, attributes, extensions })
    }
}

impl fmt::Display for Verified {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.inner)
    }
}

#[async_impl]
impl ObjectStore for Verified {
    async fn get_opts(&self, file: &Path, options: GetOptions) -> Result<GetResult> {
        match self.copy.sums(file).filter(|sums| !options.head && sums.length() > 0) {
            Some(sums) => self.read(file, sums, options).await,
            None => self.inner.get_opts(file, options).await,
        }
    }

    async fn put_opts(&self, file: &Path, data: PutPayload, opts: PutOptions) -> Result<PutResult> {
        self.inner.put_opts(file, data, opts).await
    }

    async fn put_multipart_opts(
        &self,
        file: &Path,
        opts: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        self.inner.put_multipart_opts(file, opts).await
    }

    fn delete_stream(
        &self,
        files: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        self.inner.delete_stream(files)
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        self.inner.list(prefix)
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.inner.list_with_delimiter(prefix).await
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.inner.copy_opts(from, to, options).await
    }
}
