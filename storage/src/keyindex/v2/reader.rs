//! Reads one run. Nothing is held between lookups, so the cache bounds the memory.

use std::ops::Range;
use std::sync::Arc;

use bytes::{Buf as _, Bytes};

use super::MAGIC;
use super::filter::Filter;
use super::footer::Footer;
use crate::error::{Result, StorageError};
use crate::keyindex::cache::BlockCache;
use crate::keyindex::entry::{Entry, Key};
use crate::object::Store;
use crate::table::IndexRun;

/// The footer's offset and the magic.
const TRAILER: u64 = 8 + MAGIC.len() as u64;
/// A run up to this size is read and cached whole.
const SMALL_RUN_BYTES: usize = 2 << 20;
/// The blocks that one request may span. The S3 client also reads the gaps between close ranges.
const REQUEST_BLOCKS: usize = 1024;
/// The blocks that a scan reads at a time.
const SCAN_BLOCKS: usize = 128;
/// Reading one block costs about as much as reading this many bytes of a filter.
const BLOCK_COST: usize = 8 << 10;

/// A run and the means to read it.
#[derive(Clone, Copy)]
pub(crate) struct Reader<'a> {
    pub store: &'a Store,
    pub run: &'a IndexRun,
    pub cache: &'a BlockCache,
}

/// The position of a scan.
#[derive(Default)]
pub(crate) struct Scan {
    footer: Option<Arc<Footer>>,
    /// The next blocks.
    ahead: Bytes,
}

impl Reader<'_> {
    /// Reports damage. A retry reads the store again, which may have been repaired.
    pub fn corrupt(&self, why: &str) -> StorageError {
        self.cache.forget(self.run.id);
        StorageError::corrupt(&self.run.path, why)
    }

    pub fn corrupt_block(&self) -> StorageError {
        self.corrupt("the checksum of a block does not match")
    }

    pub async fn read_ranges(&self, ranges: &[Range<u64>]) -> Result<Vec<Bytes>> {
        let all = 0..self.run.size;
        if ranges.iter().any(|range| range.is_empty() || range.end > all.end) {
            return Err(self.corrupt("an offset is out of range"));
        }
        if all.end as usize > SMALL_RUN_BYTES.min(self.cache.budget() / 32) {
            return self.store.get_ranges(&self.run.path, ranges).await;
        }
        let whole = match self.cache.whole(self.run.id) {
            Some(whole) => whole,
            None => {
                // A copy does not retain the larger buffer of an HTTP response.
                let whole =
                    Bytes::copy_from_slice(&self.store.get_exact(&self.run.path, all).await?);
                self.cache.put_whole(self.run.id, whole.clone());
                whole
            }
        };
        Ok(ranges
            .iter()
            .map(|range| whole.slice(range.start as usize..range.end as usize))
            .collect())
    }

    async fn read(&self, range: Range<u64>) -> Result<Bytes> {
        Ok(self.read_ranges(std::slice::from_ref(&range)).await?.pop().unwrap_or_default())
    }

    /// Reads the part to which the trailer points. Returns `None` if it has another magic.
    pub async fn read_end(&self, expected: &[u8; 5]) -> Result<Option<Bytes>> {
        let end = self.run.size.saturating_sub(TRAILER);
        let trailer = self.read(end..end + TRAILER).await?;
        let start = match trailer.split_first_chunk::<8>() {
            Some((start, magic)) if magic == expected => u64::from_le_bytes(*start),
            _ => return Ok(None),
        };
        self.read(start..end).await.map(Some)
    }

    /// Reads the footer. Returns `None` if the object has another format.
    pub async fn read_footer(&self) -> Result<Option<Footer>> {
        let Some(bytes) = self.read_end(MAGIC).await? else { return Ok(None) };
        let footer = Footer::parse(&bytes);
        footer.map(Some).ok_or_else(|| self.corrupt("the checksum of its footer does not match"))
    }

    pub async fn footer(&self) -> Result<Arc<Footer>> {
        if let Some(footer) = self.cache.footer(self.run.id) {
            return Ok(footer);
        }
        let footer = self.read_footer().await?;
        let footer = Arc::new(footer.ok_or_else(|| self.corrupt("invalid key index trailer"))?);
        if (footer.entries, footer.range()) != (self.run.entries, self.run.range()) {
            return Err(self.corrupt("its footer does not match the catalog"));
        }
        self.cache.put_footer(self.run.id, Arc::clone(&footer));
        Ok(footer)
    }

    /// Returns the filter, unless it cannot be cached and a block for each key costs less.
    pub async fn filter(&self, keys: usize) -> Result<Option<Arc<Filter>>> {
        if let Some(filter) = self.cache.filter(self.run.id) {
            return Ok(Some(filter));
        }
        let size = Filter::size(self.run);
        if keys * BLOCK_COST < size && !self.cache.admits_filter(size) {
            return Ok(None);
        }
        let footer = self.footer().await?;
        let start = footer.start(footer.ends.len());
        let filter = Filter::parse(&self.read(start..start + size as u64 + 4).await?, self.run);
        let filter =
            filter.ok_or_else(|| self.corrupt("the checksum of its filter does not match"));
        let filter = Arc::new(filter?);
        self.cache.put_filter(self.run.id, Arc::clone(&filter), size);
        Ok(Some(filter))
    }

    /// Looks up the keys that are not `done`, and returns each entry with its key's position.
    pub async fn find(&self, keys: &[Key], done: &[bool]) -> Result<Vec<(usize, Entry)>> {
        let candidates = candidates(self.filter(keys.len()).await?.as_deref(), keys, done);
        let mut entries = Vec::new();
        if candidates.is_empty() {
            return Ok(entries);
        }
        let footer = self.footer().await?;
        let wanted: Vec<(usize, usize)> = candidates
            .iter()
            .map(|i| (footer.block_of(u128::from_be_bytes(keys[*i])), *i))
            .collect();
        let mut rest = wanted.as_slice();
        while let Some(&(first, _)) = rest.first() {
            let request;
            (request, rest) = rest.split_at(rest.partition_point(|w| w.0 < first + REQUEST_BLOCKS));
            let groups: Vec<&[(usize, usize)]> = request.chunk_by(|a, b| a.0 == b.0).collect();
            let ranges: Vec<_> = groups.iter().map(|group| footer.extent(group[0].0)).collect();
            let parts = self.read_ranges(&ranges).await?;
            for (group, bytes) in groups.into_iter().zip(&parts) {
                let block = footer.block(group[0].0, bytes).ok_or_else(|| self.corrupt_block())?;
                for &(_, i) in group {
                    if let Some(at) = block.position(u128::from_be_bytes(keys[i])) {
                        entries.push((i, block.entry(at).ok_or_else(|| self.corrupt_block())?));
                    }
                }
            }
        }
        Ok(entries)
    }

    /// Appends the entries of a block, if it exists. A scan must read the blocks in order.
    pub async fn scan(&self, scan: &mut Scan, number: usize, out: &mut Vec<Entry>) -> Result<()> {
        if scan.footer.is_none() {
            scan.footer = Some(self.footer().await?);
        }
        let Some(footer) = scan.footer.as_ref().filter(|f| number < f.ends.len()) else {
            return Ok(());
        };
        let extent = footer.extent(number);
        if scan.ahead.is_empty() {
            let end = footer.start(footer.ends.len().min(number + SCAN_BLOCKS));
            scan.ahead = self.read(extent.start..end).await?;
        }
        let length = (extent.end - extent.start) as usize;
        let block = footer.block(number, &scan.ahead[..length]);
        let block = block.ok_or_else(|| self.corrupt_block())?;
        for i in 0..block.entries {
            out.push(block.entry(i).ok_or_else(|| self.corrupt_block())?);
        }
        scan.ahead.advance(length);
        Ok(())
    }
}

/// Returns the positions of the keys that are not `done` and pass the filter.
fn candidates(filter: Option<&Filter>, keys: &[Key], done: &[bool]) -> Vec<usize> {
    let mut passed = Vec::new();
    for (i, (key, is_done)) in keys.iter().zip(done).enumerate() {
        if filter.is_none_or(|filter| filter.may_have(u128::from_be_bytes(*key))) && !*is_done {
            passed.push(i);
        }
    }
    passed
}
