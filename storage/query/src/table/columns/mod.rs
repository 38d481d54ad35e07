//! Keeps the columns that scans read repeatedly in decoded form. The cache holds every stored row,
//! and each scan applies its own deletion vector and filters.
//!
//! A column is admitted by the second scan that reads it from a file. The first scan uses
//! DataFusion's reader, so that work which reads data once takes no memory.

mod batches;
mod chunks;
pub(super) mod scan;

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

use lakewright_catalog::Catalog;
use lakewright_storage::cache::Cache;
use object_store::path::Path;
use parking_lot::Mutex;

use super::owner::Owner;
use chunks::Chunks;

/// The number of files whose scans are remembered.
const FILES: u64 = 32_768;

/// A set of column names, hashed to bits. A collision only admits a column one scan early.
type Names = u128;

/// The columns that scans have read from a file.
#[derive(Clone, Copy, Default)]
struct Seen {
    earlier: Names,
    /// The latest scan. It can open a file several times, once for each byte range.
    scan: u64,
    latest: Names,
}

/// The node's cache.
pub(crate) struct ColumnCache {
    catalog: Catalog,
    budget: usize,
    batch_rows: usize,
    scans: AtomicU64,
    seen: Cache<Path, Seen>,
    chunks: Mutex<Chunks<Owner>>,
}

impl ColumnCache {
    pub fn new(budget: usize, batch_rows: usize, catalog: Catalog) -> Self {
        let (seen, chunks) = (Cache::new(FILES), Mutex::new(Chunks::new(budget)));
        Self { catalog, budget, batch_rows, scans: AtomicU64::new(1), seen, chunks }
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
