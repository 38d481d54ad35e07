//! Caches blocks of remote data files on local disk. Data files are immutable, so a block is never
//! stale, but it must not outlive an erasure.

use std::collections::{BTreeSet, HashMap};
use std::ops::Range;
use std::os::unix::fs::FileExt as _;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use std::{fmt, fs, io};

use bytes::Bytes;
use datafusion::datasource::listing::PartitionedFile;
use datafusion::datasource::physical_plan::ParquetFileReaderFactory;
use datafusion::error::Result as DfResult;
use datafusion::physical_plan::metrics::ExecutionPlanMetricsSet;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_catalog::Catalog;
use lakewright_proto::TenantId;
use lakewright_storage::integrity::blocks::BlockSums;
use moka::policy::EvictionPolicy;
use object_store::path::Path;
use parquet::arrow::arrow_reader::ArrowReaderOptions;
use parquet::arrow::async_reader::AsyncFileReader;
use parquet::errors::{ParquetError, Result as ParquetResult};
use parquet::file::metadata::ParquetMetaData;
use uuid::Uuid;

use super::owner::Owner;
use crate::execution::log;

/// The unit of caching, in bytes.
const BLOCK: u64 = 256 << 10;
/// The least that a block counts against the budget, which bounds the number of entries.
pub(super) const MIN_WEIGHT: u32 = 64 << 10;
/// Blocks of deleted files are no longer read, so they expire after this time.
const IDLE: Duration = Duration::from_secs(24 * 3_600);

#[derive(Clone)]
struct Block {
    file: PathBuf,
    sums: Arc<BlockSums>,
    owner: Owner,
}

impl Block {
    fn read(&self, offset: u64, part: &mut [u8]) -> Option<()> {
        let wanted = offset..offset + part.len() as u64;
        let span = self.sums.widen(&wanted);
        if span == wanted {
            fs::File::open(&self.file).ok()?.read_exact_at(part, offset).ok()?;
            return self.sums.verify(offset, part).ok();
        }
        let mut whole = vec![0; (span.end - span.start) as usize];
        self.read(span.start, &mut whole)?;
        part.copy_from_slice(&whole[(offset - span.start) as usize..][..part.len()]);
        Some(())
    }
}

/// The node's cache, which evicts the least recently used blocks.
pub(crate) struct DiskCache {
    dir: PathBuf,
    catalog: Catalog,
    blocks: moka::sync::Cache<(Path, u64), Block>,
}

impl DiskCache {
    pub fn new(dir: PathBuf, budget: u64, catalog: Catalog) -> Self {
        let blocks = moka::sync::Cache::builder()
            .max_capacity(budget)
            .weigher(|_, block: &Block| (block.sums.length() as u32).max(MIN_WEIGHT))
            .eviction_policy(EvictionPolicy::lru())
            .time_to_idle(IDLE)
            .eviction_listener(|_, block: Block, _| drop(fs::remove_file(block.file)));
        Self { dir, catalog, blocks: blocks.build() }
    }

    /// Returns the bytes in use.
    pub fn used(&self) -> u64 {
        self.blocks.weighted_size()
    }

    /// Returns the bytes that the cache can hold.
    pub fn budget(&self) -> u64 {
        self.blocks.policy().max_capacity().unwrap_or_default()
    }

    /// Returns whether all of a file is cached.
    pub fn has(&self, path: &Path, size: u64) -> bool {
        blocks_of(&(0..size)).all(|number| self.blocks.contains_key(&(path.clone(), number)))
    }

    /// Deletes expired blocks, and those read before an erasure or the deletion of their tenant.
    pub fn sweep(&self) {
        let mut current = HashMap::new();
        for (key, Block { owner, .. }) in &self.blocks {
            if !*current.entry(owner).or_insert_with(|| owner.is_current(&self.catalog)) {
                self.blocks.invalidate(key.as_ref());
            }
        }
        self.blocks.run_pending_tasks();
    }

    /// Returns `None` if a block is missing or damaged, so that it is fetched again.
    fn read(&self, path: &Path, range: &Range<u64>) -> Option<Bytes> {
        assemble(range, |number, offset, part| {
            let block = self.blocks.get(&(path.clone(), number))?;
            block.read(offset, part)
        })
    }

    fn write(&self, path: &Path, owner: Owner, blocks: &HashMap<u64, Bytes>) -> io::Result<()> {
        fs::create_dir_all(&self.dir)?;
        for (number, bytes) in blocks {
            let file = self.dir.join(Uuid::new_v4().to_string());
            fs::write(&file, bytes).inspect_err(|_| drop(fs::remove_file(&file)))?;
            let block = Block { file, sums: Arc::new(BlockSums::of(bytes)), owner };
            self.blocks.insert((path.clone(), *number), block);
            self.blocks.run_pending_tasks();
        }
        Ok(())
    }
}

fn blocks_of(range: &Range<u64>) -> Range<u64> {
    range.start / BLOCK..range.end.div_ceil(BLOCK)
}

/// Builds a range from blocks. `copy` fills a buffer, given a block number and an offset in it.
fn assemble(range: &Range<u64>, copy: impl Fn(u64, u64, &mut [u8]) -> Option<()>) -> Option<Bytes> {
    let mut out = vec![0; range.end.checked_sub(range.start)? as usize];
    for number in blocks_of(range) {
        let from = range.start.max(number * BLOCK);
        let to = range.end.min((number + 1) * BLOCK);
        let part = &mut out[(from - range.start) as usize..(to - range.start) as usize];
        copy(number, from % BLOCK, part)?;
    }
    Some(out.into())
}

/// Creates readers of one tenant's files that use the cache.
pub(crate) struct CachingReaders {
    pub inner: Arc<dyn ParquetFileReaderFactory>,
    pub cache: Arc<DiskCache>,
    pub tenant: TenantId,
}

impl fmt::Debug for CachingReaders {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("CachingReaders")
    }
}

impl ParquetFileReaderFactory for CachingReaders {
    fn create_reader(
        &self,
        partition: usize,
        file: PartitionedFile,
        footer_bytes: Option<usize>,
        metrics: &ExecutionPlanMetricsSet,
    ) -> DfResult<Box<dyn AsyncFileReader + Send>> {
        let path = file.object_meta.location.clone();
        let size = file.object_meta.size;
        let inner = self.inner.create_reader(partition, file, footer_bytes, metrics)?;
        Ok(Box::new(Reader {
            inner,
            cache: Arc::clone(&self.cache),
            tenant: self.tenant,
            path,
            size,
        }))
    }
}

struct Reader {
    inner: Box<dyn AsyncFileReader + Send>,
    cache: Arc<DiskCache>,
    tenant: TenantId,
    path: Path,
    size: u64,
}

impl Reader {
    async fn read(&mut self, ranges: Vec<Range<u64>>) -> ParquetResult<Vec<Bytes>> {
        let cache = Arc::clone(&self.cache);
        let path = self.path.clone();
        let lookup = move || ranges.into_iter().map(|r| (cache.read(&path, &r), r)).collect();
        let cached: Vec<(Option<Bytes>, Range<u64>)> = blocking(lookup).await?;
        let mut missing = BTreeSet::new();
        for (_, range) in cached.iter().filter(|(bytes, _)| bytes.is_none()) {
            missing.extend(blocks_of(range));
        }
        let fetched = if missing.is_empty() { HashMap::new() } else { self.fetch(missing).await? };
        let copy = |number, offset, part: &mut [u8]| {
            let bytes = fetched.get(&number)?.get(offset as usize..)?.get(..part.len())?;
            part.copy_from_slice(bytes);
            Some(())
        };
        let all = cached.into_iter().map(|(bytes, range)| bytes.or_else(|| assemble(&range, copy)));
        all.collect::<Option<_>>()
            .ok_or_else(|| ParquetError::EOF(format!("{} is truncated", self.path)))
    }

    async fn fetch(&mut self, numbers: BTreeSet<u64>) -> ParquetResult<HashMap<u64, Bytes>> {
        let owner = Owner::of(&self.cache.catalog, self.tenant);
        let ranges = numbers.iter().map(|n| n * BLOCK..self.size.min((n + 1) * BLOCK)).collect();
        let blocks = self.inner.get_byte_ranges(ranges).await?;
        let blocks = numbers.into_iter().zip(blocks).collect();
        let cache = Arc::clone(&self.cache);
        let path = self.path.clone();
        blocking(move || {
            if let Err(e) = cache.write(&path, owner, &blocks) {
                tracing::warn!(target: log::TABLE_DISK_CACHE, error = %e, "cannot write to the disk cache");
            }
            blocks
        })
        .await
    }
}

async fn blocking<T: Send + 'static>(f: impl FnOnce() -> T + Send + 'static) -> ParquetResult<T> {
    tokio::task::spawn_blocking(f).await.map_err(|e| ParquetError::External(Box::new(e)))
}

impl AsyncFileReader for Reader {
    fn get_bytes(&mut self, range: Range<u64>) -> BoxFuture<'_, ParquetResult<Bytes>> {
        async move { Ok(self.read(vec![range]).await?.pop().unwrap_or_default()) }.boxed()
    }

    fn get_byte_ranges(
        &mut self,
        ranges: Vec<Range<u64>>,
    ) -> BoxFuture<'_, ParquetResult<Vec<Bytes>>> {
        self.read(ranges).boxed()
    }

    fn get_metadata<'a>(
        &'a mut self,
        options: Option<&'a ArrowReaderOptions>,
    ) -> BoxFuture<'a, ParquetResult<Arc<ParquetMetaData>>> {
        self.inner.get_metadata(options)
    }
}
