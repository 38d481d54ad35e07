//! The one handle through which every object is written and read.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use futures::stream::BoxStream;
use futures::{StreamExt, TryStreamExt};
use lakewright_proto::ErrorCode;
use lakewright_proto::{Error, boxed};
use object_store::path::Path;
use object_store::prefix::PrefixStore;
use object_store::{MultipartUpload, ObjectMeta, ObjectStore, ObjectStoreExt, PutMode, PutOptions};

use super::bucket::classes::Classes;
use super::bucket::uploads::Uploads;
use super::bucket::{lifecycle, probe, s3};
use super::bundle::PartStore;
use super::checked::CheckedStore;
use super::config::{StoreConfig, StoreUrl};
use super::exact;
use super::local::{DurableLocal, Unsynced};
use super::marker::ClusterMarker;
use super::metered::MeteredStore;
use super::overlay::OverlayStore;
use super::owner::Owner;
use super::recent::RecentStore;
use crate::error::{Result, StorageError};
use crate::integrity::blocks::BlockSums;
use crate::integrity::sidecar::{self, Sidecar};

/// Retry timeout for source buckets, in seconds.
const SOURCE_RETRIES_S: u64 = 5;

/// An opened object store. Cheap to clone.
#[derive(Clone)]
pub struct Store {
    inner: Arc<dyn ObjectStore>,
    /// The URL of its root.
    label: Arc<str>,
    uploads: Option<Arc<Uploads>>,
    local: Option<Arc<DurableLocal>>,
    owner: Option<Arc<Owner>>,
    recent: Option<Arc<RecentStore>>,
}

impl Store {
    /// Opens the store and checks that it exists, is accessible, does not expire lake files and
    /// supports conditional writes.
    #[boxed]
    pub async fn open(config: &StoreConfig) -> Result<Self> {
        let store = Self::connect(config).await?;
        probe::enforces_if_none_match(&store).await?;
        Ok(store)
    }

    async fn connect(config: &StoreConfig) -> Result<Self> {
        if let Some(fault) = config.check().into_iter().next() {
            return Err(
                Error::new(ErrorCode::InvalidArgument, format!("object store: {fault}")).into()
            );
        }
        let url = StoreUrl::parse(&config.url)?;
        let label = url.to_string();
        match url {
            StoreUrl::Local(dir) => {
                let opened = tokio::task::spawn_blocking(move || DurableLocal::open(&dir)).await;
                let local = opened.map_err(|e| {
                    Error::new(ErrorCode::Internal, format!("opening {}: {e}", config.url))
                })??;
                Ok(Self::over_local(local, &label))
            }
            StoreUrl::S3 { bucket, prefix } => {
                let s3 = s3::build(config, &bucket)?;
                for warning in s3::check_bucket(config, &s3, &bucket, &prefix).await? {
                    tracing::warn!(bucket, "{warning}");
                }
                let store = Self::s3_at(Arc::clone(&s3), &prefix, &label).checked();
                Ok(Self {
                    uploads: Some(Arc::new(Uploads { config: config.clone(), s3, bucket, prefix })),
                    recent: Some(Arc::new(RecentStore::new(Arc::clone(&store.inner)))),
                    ..store
                })
            }
        }
    }

    /// Opens a source's store for reading, without running the write probe.
    pub fn open_source(config: &StoreConfig) -> Result<Self> {
        match StoreUrl::parse(&config.url)? {
            StoreUrl::Local(dir) => Ok(Self::unchecked(
                Arc::new(object_store::local::LocalFileSystem::new_with_prefix(dir)?),
                &config.url,
            )),
            StoreUrl::S3 { bucket, prefix } => {
                // Sources report errors and then retry on their own, so fail quickly.
                let config = StoreConfig {
                    retry_timeout_s: config.retry_timeout_s.min(SOURCE_RETRIES_S),
                    ..config.clone()
                };
                Ok(Self::s3_at(s3::build(&config, &bucket)?, &prefix, &config.url))
            }
        }
    }

    /// Checks that a source's bucket exists and can be listed.
    #[boxed]
    pub async fn check_source(config: &StoreConfig) -> Result<()> {
        match StoreUrl::parse(&config.url)? {
            StoreUrl::Local(_) => Ok(()),
            StoreUrl::S3 { bucket, prefix } => {
                let store = s3::build(config, &bucket)?;
                s3::check_reachable(config, &store, &bucket, &prefix).await
            }
        }
    }

    fn s3_at(s3: Arc<object_store::aws::AmazonS3>, prefix: &str, label: &str) -> Self {
        if prefix.is_empty() {
            Self::unchecked(s3, label)
        } else {
            Self::unchecked(Arc::new(PrefixStore::new(s3 as Arc<dyn ObjectStore>, prefix)), label)
        }
    }

    /// A handle over any object store (tests put a [`super::FaultStore`] here).
    pub fn over(inner: Arc<dyn ObjectStore>, label: &str) -> Self {
        Self::unchecked(inner, label).checked()
    }

    /// Returns a handle for reading through the [`Self::inner`] of another.
    pub fn sharing(inner: Arc<dyn ObjectStore>) -> Self {
        Self { inner, label: Arc::from(""), owner: None, uploads: None, local: None, recent: None }
    }

    /// Adds the checksums and bundles of a lake, which a source does not have.
    fn checked(self) -> Self {
        Self { inner: Arc::new(CheckedStore::new(Arc::new(PartStore(self.inner)))), ..self }
    }

    /// Returns a handle whose calls go to a layer over [`Self::inner`].
    pub(super) fn through(&self, layer: Arc<dyn ObjectStore>) -> Self {
        Self { inner: layer, ..self.clone() }
    }

    fn unchecked(inner: Arc<dyn ObjectStore>, label: &str) -> Self {
        let metered = MeteredStore::new(inner, label.starts_with("s3://"));
        Self {
            inner: Arc::new(metered),
            label: label.into(),
            owner: None,
            uploads: None,
            local: None,
            recent: None,
        }
    }

    fn over_local(local: DurableLocal, label: &str) -> Self {
        let local = Arc::new(local);
        Self { local: Some(Arc::clone(&local)), ..Self::over(local, label) }
    }

    /// A local directory, for tools and tests that need no probe.
    pub fn local(dir: &std::path::Path) -> Result<Self> {
        Ok(Self::over_local(DurableLocal::open(dir)?, &format!("file://{}", dir.display())))
    }

    /// Returns a handle that deletes objects only while the store has this marker. A cluster that
    /// was restored elsewhere may use objects that its old nodes no longer need.
    #[must_use]
    pub fn owned_by(self, marker: ClusterMarker) -> Self {
        Self { owner: Some(Arc::new(Owner::new(self.clone(), marker))), ..self }
    }

    /// Checks the marker of [`Self::owned_by`], if any. Returns `Fenced` after a restore elsewhere.
    #[boxed]
    pub async fn check_owner(&self) -> Result<()> {
        match &self.owner {
            Some(owner) => owner.check().await,
            None => Ok(()),
        }
    }

    /// Returns a handle that reads small files from memory if another such handle has just written
    /// them to a bucket. Code that looks for damage must not use it.
    #[must_use]
    pub fn caching(&self) -> Self {
        match &self.recent {
            Some(recent) => self.through(Arc::clone(recent) as _),
            None => self.clone(),
        }
    }

    /// Returns the memory that [`Self::caching`] uses.
    pub fn cached_bytes(&self) -> u64 {
        self.recent.as_ref().map_or(0, |recent| recent.files.used())
    }

    /// Returns a view of the store with all keys under `prefix`.
    pub fn below(&self, prefix: &str) -> Result<Self> {
        let inner = PrefixStore::new(Arc::clone(&self.inner), path(prefix)?);
        Ok(Self {
            inner: Arc::new(inner),
            label: format!("{}/{prefix}", self.label).into(),
            owner: self.owner.clone(),
            uploads: None,
            local: None,
            recent: None,
        })
    }

    /// Returns an overlay that reads the lake but writes only under `prefix`.
    pub fn overlay(&self, prefix: &str) -> Result<Self> {
        let inner = OverlayStore::new(Arc::clone(&self.inner), path(prefix)?);
        Ok(Self {
            inner: Arc::new(inner),
            label: format!("{}/{prefix}", self.label).into(),
            owner: self.owner.clone(),
            uploads: None,
            local: None,
            recent: None,
        })
    }

    /// Returns an object's full URL.
    pub fn location(&self, key: &str) -> String {
        format!("{}/{key}", self.label)
    }

    /// The store itself, for readers that take an `ObjectStore` (Parquet, DataFusion).
    pub fn inner(&self) -> &Arc<dyn ObjectStore> {
        &self.inner
    }

    /// Atomically and durably writes an object, replacing any existing one.
    #[boxed]
    pub async fn put(&self, key: &str, bytes: Bytes) -> Result<()> {
        self.inner.put(&path(key)?, bytes.into()).await?;
        Ok(())
    }

    /// Like [`Self::put`], for an object that a power cut may leave empty or in its earlier version.
    /// In a local directory, a concurrent reader may get bytes of both versions.
    #[boxed]
    pub async fn put_unsynced(&self, key: &str, bytes: Bytes) -> Result<()> {
        let mut options = PutOptions::default();
        options.extensions.insert(Unsynced);
        self.inner.put_opts(&path(key)?, bytes.into(), options).await?;
        Ok(())
    }

    /// Makes a file that no longer changes an upload, without copying it. Returns false if the
    /// store cannot share the file, as when it is a bucket or on another file system.
    #[boxed]
    pub async fn link(&self, key: &str, file: &std::path::Path, sums: &BlockSums) -> Result<bool> {
        let Some((local, sums_key)) = self.local.as_ref().zip(sidecar::key_of(key)) else {
            return Ok(false);
        };
        if let Err(e) = local.link(file.to_owned(), &path(key)?).await {
            tracing::debug!(error = %e, "a file is copied to the lake instead of linked");
            return Ok(false);
        }
        let sidecar = Sidecar { subject: key.to_owned(), sums: sums.clone() };
        self.put(&sums_key, sidecar.encode().into()).await?;
        Ok(true)
    }

    /// Writes an object and returns true, unless the key exists. A retry after a lost response also
    /// returns false, so compare the contents if that matters.
    #[boxed]
    pub async fn put_if_absent(&self, key: &str, bytes: Bytes) -> Result<bool> {
        match self.inner.put_opts(&path(key)?, bytes.into(), PutMode::Create.into()).await {
            Ok(_) => Ok(true),
            Err(
                object_store::Error::AlreadyExists { .. }
                | object_store::Error::Precondition { .. },
            ) => Ok(false),
            Err(e) => Err(e.into()),
        }
    }

    /// Starts a multipart upload, invisible until complete. All parts except the last must have the
    /// same size, which [`super::parts::PartWriter`] ensures.
    pub async fn put_multipart(&self, key: &str) -> Result<Box<dyn MultipartUpload>> {
        Ok(self.inner.put_multipart(&path(key)?).await?)
    }

    /// Aborts the incomplete uploads that the predicate selects and returns their count. S3 only.
    pub async fn abort_uploads(&self, is_abandoned: impl Fn(&str) -> bool) -> Result<u64> {
        match &self.uploads {
            Some(uploads) => uploads.abort(is_abandoned).await,
            None => Ok(0),
        }
    }

    /// Removes the partial files that crashes left in a local directory. Listings omit them.
    #[boxed]
    pub async fn remove_partial_files(&self) -> Result<()> {
        match &self.local {
            Some(local) => Ok(local.remove_abandoned().await?),
            None => Ok(()),
        }
    }

    /// Returns whether each request has a price and a network round trip.
    pub fn is_remote(&self) -> bool {
        self.label.starts_with("s3://")
    }

    /// Returns whether deleted objects may remain as old versions, as they do even after versioning
    /// is suspended.
    #[boxed]
    pub async fn keeps_versions(&self) -> Result<bool, Error> {
        let Some(at) = &self.uploads else { return Ok(false) };
        let client = s3::client(&at.config, &at.bucket, &at.s3).await?;
        Ok(Box::pin(lifecycle::versioning(&client, &at.bucket)).await?.is_some())
    }

    /// Returns whether the store has storage classes, which a local directory does not.
    pub fn has_classes(&self) -> bool {
        self.uploads.is_some()
    }

    /// Returns a client that changes storage classes.
    #[boxed]
    pub async fn classes(&self) -> Result<Classes, Error> {
        let none = || Error::new(ErrorCode::InvalidArgument, "only S3 has storage classes");
        Classes::open(self.uploads.as_deref().ok_or_else(none)?).await
    }

    /// Reads a whole object into memory. Use only for small objects.
    #[boxed]
    pub async fn get(&self, key: &str) -> Result<Bytes> {
        Ok(self.inner.get(&path(key)?).await?.bytes().await?)
    }

    /// Reads a byte range.
    #[boxed]
    pub async fn get_range(&self, key: &str, range: Range<u64>) -> Result<Bytes> {
        Ok(self.inner.get_range(&path(key)?, range).await?)
    }

    /// Reads byte ranges that the object must have.
    pub async fn get_ranges(&self, key: &str, ranges: &[Range<u64>]) -> Result<Vec<Bytes>> {
        exact::read(self.inner.as_ref(), &path(key)?, ranges).await
    }

    /// Reads one byte range that the object must have.
    pub(crate) async fn get_exact(&self, key: &str, range: Range<u64>) -> Result<Bytes> {
        Ok(self.get_ranges(key, &[range]).await?.pop().unwrap_or_default())
    }

    /// Returns an object's size, modification time and ETag.
    #[boxed]
    pub async fn head(&self, key: &str) -> Result<ObjectMeta> {
        Ok(self.inner.head(&path(key)?).await?)
    }

    /// Deletes an object. Succeeds if it does not exist. A part lasts as long as its
    /// [bundle](super::bundle).
    #[boxed]
    pub async fn delete(&self, key: &str) -> Result<()> {
        self.check_owner().await?;
        match self.inner.delete(&path(key)?).await {
            Ok(()) | Err(object_store::Error::NotFound { .. }) => Ok(()),
            Err(e) => Err(e.into()),
        }
    }

    /// The objects below a prefix, in no order. The prefix ends at a path segment.
    pub fn list(&self, prefix: &str) -> BoxStream<'static, Result<ObjectMeta>> {
        match path(prefix) {
            Ok(p) => self.inner.list(Some(&p)).map_err(Into::into).boxed(),
            Err(e) => futures::stream::once(async { Err(e) }).boxed(),
        }
    }

    /// Lists the objects whose keys sort after `key`. S3 filters on the server.
    pub fn list_after(&self, key: &str) -> BoxStream<'static, Result<ObjectMeta>> {
        match path(key) {
            Ok(p) => self.inner.list_with_offset(None, &p).map_err(Into::into).boxed(),
            Err(e) => futures::stream::once(async { Err(e) }).boxed(),
        }
    }
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Store({})", self.label)
    }
}

impl fmt::Display for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.label)
    }
}

fn path(key: &str) -> Result<Path> {
    Path::parse(key).map_err(|e| StorageError::ObjectStore(e.into()))
}
