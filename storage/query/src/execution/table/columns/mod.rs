//! Keeps the columns that scans read repeatedly in decoded form. The cache holds every stored row,
//! and each scan applies its own deletion vector and filters.
//!
//! A **chunk** is the unit of eviction: one column of a row group, the index of one column of a
//! file, or all rows of a small file of a SQL table.
//!
//! A column is admitted by the second scan that reads it from a file. The first scan uses
//! DataFusion's reader, so that work which reads data once takes no memory.

mod chunks;
mod decoder;
pub(crate) mod lookup;
pub(crate) mod rows;
pub(crate) mod scan;
mod value_index;
pub(crate) mod written;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use datafusion::prelude::SessionConfig;
use lakewright_catalog::Catalog;
use lakewright_proto::TenantId;
use lakewright_storage::cache::Cache;
use object_store::path::Path;
use parking_lot::Mutex;
use xxhash_rust::xxh3::xxh3_64;

use super::owner::Owner;
use chunks::Chunks;

/// The number of files whose scans are remembered.
const FILES: u64 = 32_768;

/// A set of column names, hashed to bits. A collision only admits a column one scan early.
type Names = u128;

fn name_bit(name: &str) -> Names {
    1 << (xxh3_64(name.as_bytes()) % u64::from(Names::BITS))
}

/// The columns that scans have read from a file.
#[derive(Clone, Copy, Default)]
struct Seen {
    earlier: Names,
    /// The latest scan. It can open a file several times, once for each byte range.
    scan: u64,
    latest: Names,
}

/// Identifies one scan operator to the cache.
#[derive(Clone)]
pub(crate) struct CacheUser {
    cache: Arc<ColumnCache>,
    tenant: TenantId,
    scan: u64,
    is_mart: bool,
}

impl CacheUser {
    /// Returns `None` if the node has no cache.
    pub fn of(config: &SessionConfig, tenant: TenantId) -> Option<Self> {
        let cache = config.get_extension::<ColumnCache>()?;
        let is_mart = config.get_extension::<MartSession>().is_some();
        Some(Self { scan: cache.next_scan(), cache, tenant, is_mart })
    }
}

/// Marks the configuration of a session that runs a mart's SQL.
pub(crate) struct MartSession;

/// The node's cache.
pub(crate) struct ColumnCache {
    catalog: Catalog,
    budget: usize,
    batch_rows: usize,
    scans: AtomicU64,
    seen: Cache<Path, Seen>,
    chunks: Mutex<Chunks<Owner>>,
    /// Held by the one query that builds indexes. The others scan meanwhile.
    indexing: tokio::sync::Mutex<()>,
}

impl ColumnCache {
    pub fn new(budget: usize, batch_rows: usize, catalog: Catalog) -> Self {
        let seen = Cache::new(FILES);
        let chunks = Mutex::new(Chunks::new(budget));
        let indexing = tokio::sync::Mutex::default();
        Self { catalog, budget, batch_rows, scans: AtomicU64::new(1), seen, chunks, indexing }
    }

    /// Returns the bytes in use.
    pub fn bytes(&self) -> usize {
        self.chunks.lock().bytes()
    }

    /// Removes idle columns, and those read before an erasure or the deletion of their tenant.
    pub fn sweep(&self) {
        let owners = self.chunks.lock().owners();
        for owner in owners.into_iter().filter(|owner| !owner.is_current(&self.catalog)) {
            self.chunks.lock().clear(owner);
        }
        self.chunks.lock().expire(Instant::now());
    }

    /// Returns whether one query must not evict other data to hold this many bytes.
    fn is_large(&self, bytes: f64) -> bool {
        bytes > self.budget as f64 / 4.0
    }

    fn next_scan(&self) -> u64 {
        self.scans.fetch_add(1, Ordering::Relaxed)
    }

    /// Records that a scan reads columns of a file, and returns whether other scans have read them.
    fn admits(&self, scan: u64, file: &Path, columns: Names) -> bool {
        let mut seen = self.seen.get(file).unwrap_or_default();
        if seen.scan != scan {
            seen = Seen { earlier: seen.earlier | seen.latest, scan, latest: columns };
        }
        let is_repeated = (columns & !seen.earlier) == 0;
        if !is_repeated {
            self.seen.put(file.clone(), seen, 1);
        }
        is_repeated
    }
}
