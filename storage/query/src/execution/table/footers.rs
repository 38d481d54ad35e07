//! A Parquet footer cache shared by all tenants. DataFusion's cache retains a counter for each
//! evicted footer, so it grows without bound.

use std::collections::HashMap;

use datafusion::execution::cache::CacheAccessor;
use datafusion::execution::cache::cache_manager::{
    CachedFileMetadataEntry, FileMetadataCache, FileMetadataCacheEntry,
};
use lakewright_storage::cache::Cache;
use object_store::path::Path;

/// The cache.
pub(crate) struct Footers(Cache<Path, CachedFileMetadataEntry>);

impl Footers {
    /// Creates a cache of `budget` bytes.
    pub fn new(budget: usize) -> Self {
        Self(Cache::new(budget as u64))
    }

    /// Returns the cache size in bytes.
    pub fn bytes(&self) -> usize {
        self.0.used() as usize
    }
}

impl CacheAccessor<Path, CachedFileMetadataEntry> for Footers {
    fn get(&self, path: &Path) -> Option<CachedFileMetadataEntry> {
        self.0.get(path)
    }

    fn put(&self, path: &Path, footer: CachedFileMetadataEntry) -> Option<CachedFileMetadataEntry> {
        let before = self.0.get(path);
        let size = footer.file_metadata.memory_size();
        self.0.put(path.clone(), footer, size);
        before
    }

    fn remove(&self, path: &Path) -> Option<CachedFileMetadataEntry> {
        self.0.remove(path)
    }

    fn contains_key(&self, path: &Path) -> bool {
        self.0.get(path).is_some()
    }

    fn len(&self) -> usize {
        self.0.all().count()
    }

    fn clear(&self) {
        self.0.all().for_each(|(path, _)| drop(self.0.remove(&path)));
    }

    fn name(&self) -> String {
        "footers".to_owned()
    }
}

impl FileMetadataCache for Footers {
    fn cache_limit(&self) -> usize {
        self.0.budget() as usize
    }

    /// Ignored, because a tenant's runtime must not change the node's budget.
    fn update_cache_limit(&self, _: usize) {}

    fn list_entries(&self) -> HashMap<Path, FileMetadataCacheEntry> {
        let to_entry = |footer: CachedFileMetadataEntry| FileMetadataCacheEntry {
            object_meta: footer.meta,
            size_bytes: footer.file_metadata.memory_size(),
            hits: 0,
            extra: footer.file_metadata.extra_info(),
        };
        self.0.all().map(|(path, footer)| (path, to_entry(footer))).collect()
    }
}
