//! Keeps the small files of tables that this node has just written, because the next merge, the
//! next refresh and the next query read them.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use futures::stream::BoxStream;
use object_store::path::Path;
use object_store::{
    CopyOptions, GetOptions, GetResult, ListResult, MultipartUpload, ObjectMeta, ObjectStore,
    PutMultipartOptions, PutOptions, PutPayload, PutResult, Result,
};

use super::bundle::{cut, directory};
use super::checked::in_memory;
use crate::cache::Cache;
use crate::integrity::kind::ObjectKind;
use crate::paths::bundle_id;

/// The memory for all files.
pub const RECENT_BYTES: u64 = 32 << 20;
/// How long a file is kept. An erasure relies on this to remove its rows from memory.
const LIFETIME: Duration = Duration::from_secs(15);
/// The size of the largest file that is kept.
const MAX_FILE_BYTES: usize = 256 << 10;
/// The approximate memory of an entry, apart from its contents.
const ENTRY_BYTES: usize = 512;

/// Reads its own writes from memory. The keys of these files are never reused, so a deleted one
/// only has to expire.
pub(super) struct RecentStore {
    lake: Arc<dyn ObjectStore>,
    pub files: Cache<Path, (ObjectMeta, Bytes)>,
}

fn is_read_soon(key: &Path) -> bool {
    use ObjectKind::{GoldDeletes, GoldRows, KeyIndex, SilverChanges, SilverDeletes, SilverRows};
    matches!(
        ObjectKind::of(key.as_ref()),
        Some(SilverRows | SilverChanges | SilverDeletes | KeyIndex | GoldRows | GoldDeletes)
    )
}

impl RecentStore {
    pub fn new(lake: Arc<dyn ObjectStore>) -> Self {
        Self { lake, files: Cache::expiring(RECENT_BYTES, LIFETIME) }
    }

    fn keep(&self, key: Path, file: &[u8], stored: &PutResult) {
        if !is_read_soon(&key) {
            return;
        }
        let meta = ObjectMeta {
            location: key.clone(),
            last_modified: chrono::Utc::now(),
            size: file.len() as u64,
            e_tag: stored.e_tag.clone(),
            version: stored.version.clone(),
        };
        // The copy frees the rest of the writer's buffer.
        self.files.put(key, (meta, Bytes::copy_from_slice(file)), ENTRY_BYTES + file.len());
    }

    /// Returns `None` if the lake must answer, as it does for a condition or an invalid range.
    fn get(&self, key: &Path, options: &GetOptions) -> Option<GetResult> {
        let (meta, bytes) = self.files.get(key)?;
        if options.head || options.version.is_some() {
            return None;
        }
        options.check_preconditions(&meta).ok()?;
        let range = match &options.range {
            Some(range) => range.as_range(meta.size).ok()?,
            None => 0..meta.size,
        };
        Some(in_memory(meta, range.start, slice(&bytes, &range)?))
    }
}

fn slice(bytes: &Bytes, range: &Range<u64>) -> Option<Bytes> {
    let part = bytes.get(range.start as usize..range.end as usize)?;
    Some(bytes.slice_ref(part))
}

impl fmt::Debug for RecentStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.lake, f)
    }
}

impl fmt::Display for RecentStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.lake, f)
    }
}

#[async_trait]
impl ObjectStore for RecentStore {
    async fn put_opts(
        &self,
        location: &Path,
        payload: PutPayload,
        opts: PutOptions,
    ) -> Result<PutResult> {
        let stored = self.lake.put_opts(location, payload.clone(), opts).await?;
        if bundle_id(location.as_ref()).is_some() {
            let bundle = Bytes::from(payload);
            for (key, part) in directory(&bundle).unwrap_or_default() {
                self.keep(Path::parse(key)?, &cut(&bundle, &part), &stored);
            }
        } else if payload.content_length() <= MAX_FILE_BYTES {
            self.keep(location.clone(), &Bytes::from(payload), &stored);
        }
        Ok(stored)
    }

    async fn put_multipart_opts(
        &self,
        location: &Path,
        opts: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        self.lake.put_multipart_opts(location, opts).await
    }

    async fn get_opts(&self, location: &Path, options: GetOptions) -> Result<GetResult> {
        match self.get(location, &options) {
            Some(cached) => Ok(cached),
            None => self.lake.get_opts(location, options).await,
        }
    }

    async fn get_ranges(&self, location: &Path, ranges: &[Range<u64>]) -> Result<Vec<Bytes>> {
        let kept = self.files.get(location);
        let parts: Option<Vec<Bytes>> =
            kept.and_then(|(_, bytes)| ranges.iter().map(|range| slice(&bytes, range)).collect());
        match parts {
            Some(parts) => Ok(parts),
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

    fn list_with_offset(
        &self,
        prefix: Option<&Path>,
        offset: &Path,
    ) -> BoxStream<'static, Result<ObjectMeta>> {
        self.lake.list_with_offset(prefix, offset)
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.lake.list_with_delimiter(prefix).await
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.lake.copy_opts(from, to, options).await
    }
}
