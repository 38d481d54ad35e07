//! Divides `node.total_cache_bytes` among the caches.

use super::{ByteSize, Config};

/// Number of shares in the budget.
const PARTS: u64 = 256;

/// The capacity of each cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Caches {
    /// Key index filters, footers and blocks.
    pub key_index: ByteSize,
    /// Parquet footers.
    pub footers: ByteSize,
    /// Deletion vectors.
    pub deletions: ByteSize,
    /// Manifest entries.
    pub manifests: ByteSize,
    /// Recent catalog log entries.
    pub catalog_log: ByteSize,
    /// The catalog's pages.
    pub catalog_state: ByteSize,
    /// Compiled packs.
    pub packs: ByteSize,
    /// Pack metadata used by queries.
    pub pack_keys: ByteSize,
    /// Open search indexes.
    pub search: ByteSize,
    /// Embedding models.
    pub models: ByteSize,
}

impl Config {
    /// Returns the cache sizes. An explicit setting overrides a cache's share.
    pub fn caches(&self) -> Caches {
        let parts = |n: u64| ByteSize(self.node.total_cache_bytes.0 / PARTS * n);
        let or_parts =
            |configured: ByteSize, n: u64| if configured.0 == 0 { parts(n) } else { configured };
        let store = or_parts(self.node.cache_bytes, 20);
        let tenths = |n: u64| ByteSize(store.0 / 10 * n);
        // By default, the filters of 100 million keys fit.
        let filters = parts(if self.node.cache_bytes.0 == 0 { 26 } else { 0 });
        Caches {
            key_index: ByteSize(tenths(3).0 + filters.0),
            footers: tenths(3),
            deletions: tenths(2),
            manifests: tenths(2),
            catalog_log: or_parts(self.catalog.log_cache_bytes, 2),
            catalog_state: or_parts(self.catalog.state_cache_bytes, 4),
            packs: parts(1),
            pack_keys: parts(1),
            search: or_parts(self.search.cache_bytes, 64),
            models: parts(138),
        }
    }
}
