//! The bytes of a Parquet file in the lake. Every ranged read of one is verified here.

use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_proto::boxed;
use object_store::ObjectStore;
use object_store::path::Path;
use parquet::arrow::arrow_reader::ArrowReaderOptions;
use parquet::arrow::async_reader::AsyncFileReader;
use parquet::errors::{ParquetError, Result as ParquetResult};
use parquet::file::metadata::{PageIndexPolicy, ParquetMetaData, ParquetMetaDataReader};

use crate::error::{Result, StorageError};
use crate::integrity::blocks::{BLOCK, BlockSums};
use crate::integrity::parquet as stored;
use crate::object::exact;

/// The bytes at the end of a file that usually include its footer and page index.
const TAIL_BYTES: u64 = 64 << 10;

/// An open file whose footer has been verified. Cheap to clone.
#[derive(Clone)]
pub struct Input {
    store: Arc<dyn ObjectStore>,
    path: Path,
    size: u64,
    /// `None` if the file was written without checksums.
    sums: Option<Arc<BlockSums>>,
    /// The last bytes of the file, which are not fetched again.
    tail: Bytes,
}

impl Input {
    /// Opens a file of known size. With `is_whole`, the same request fetches all of it.
    #[boxed]
    pub async fn open(
        store: Arc<dyn ObjectStore>,
        key: &str,
        size: u64,
        is_whole: bool,
    ) -> Result<Self> {
        let path = Path::parse(key).map_err(object_store::Error::from)?;
        if size == 0 {
            return Err(StorageError::corrupt(key, "it is empty"));
        }
        let mut wanted = if is_whole { size } else { stored::overhead(size) };
        loop {
            let range = size.saturating_sub(wanted + TAIL_BYTES) / BLOCK * BLOCK..size;
            let mut parts = exact::read(store.as_ref(), &path, &[range]).await?;
            let tail = parts.pop().unwrap_or_default();
            wanted =
                stored::tail_size(&tail, size).map_err(|why| StorageError::corrupt(key, why))?;
            if wanted <= tail.len() as u64 {
                return Self::with_tail(store, path, size, tail);
            }
        }
    }

    /// Opens a file whose last bytes, including its checksums, have been fetched.
    pub fn with_tail(
        store: Arc<dyn ObjectStore>,
        path: Path,
        size: u64,
        tail: Bytes,
    ) -> Result<Self> {
        let sums =
            stored::read(&tail).map_err(|why| StorageError::corrupt(path.to_string(), why))?;
        Ok(Self { store, path, size, sums: sums.map(Arc::new), tail })
    }

    /// Returns a copy that holds none of the file's bytes. Parse the footer first.
    #[must_use]
    pub fn without_tail(&self) -> Self {
        Self { tail: Bytes::new(), ..self.clone() }
    }

    /// Returns the checksums, if the file has any.
    pub fn sums(&self) -> Option<&BlockSums> {
        self.sums.as_deref()
    }

    /// Parses the footer, unless it is `known`, and the page index according to `index`.
    #[boxed]
    pub async fn metadata(
        &self,
        cached_footer: Option<ParquetMetaData>,
        index: PageIndexPolicy,
    ) -> Result<Arc<ParquetMetaData>> {
        let mut input = self.clone();
        let invalid = |e: ParquetError| self.damaged(e);
        let footer = match cached_footer {
            Some(footer) => footer,
            None => ParquetMetaDataReader::new().parse_and_finish(&self.tail).map_err(invalid)?,
        };
        if index == PageIndexPolicy::Skip {
            return Ok(Arc::new(footer));
        }
        let mut parser =
            ParquetMetaDataReader::new_with_metadata(footer).with_page_index_policy(index);
        parser.load_page_index(&mut input).await.map_err(invalid)?;
        parser.finish().map(Arc::new).map_err(invalid)
    }

    /// Reads and verifies ranges.
    #[boxed]
    pub async fn read(&self, ranges: &[Range<u64>]) -> Result<Vec<Bytes>> {
        let corrupt = |why: String| StorageError::corrupt(self.path.to_string(), why);
        if ranges.iter().any(|range| range.start > range.end || range.end > self.size) {
            return Err(corrupt("an offset is out of range".into()));
        }
        let spans = self.spans(ranges);
        let tail_at = self.size - self.tail.len() as u64;
        let (absent, in_tail) = spans.split_at(spans.partition_point(|span| span.start < tail_at));
        let mut parts = match absent.is_empty() {
            true => Vec::new(),
            false => exact::read(self.store.as_ref(), &self.path, absent).await?,
        };
        parts.extend(in_tail.iter().map(|span| slice(&self.tail, tail_at, span)));
        if let Some(sums) = &self.sums {
            for (span, part) in spans.iter().zip(&parts) {
                sums.verify(span.start, part).map_err(corrupt)?;
            }
        }
        let cut = |range: &Range<u64>| {
            if range.is_empty() {
                return Bytes::new();
            }
            let at = spans.partition_point(|span| span.end <= range.start);
            slice(&parts[at], spans[at].start, range)
        };
        Ok(ranges.iter().map(cut).collect())
    }

    /// Returns sorted, disjoint ranges of whole blocks, each range being within one of them.
    fn spans(&self, ranges: &[Range<u64>]) -> Vec<Range<u64>> {
        let widen = |range: &Range<u64>| self.sums().map_or(range.clone(), |s| s.widen(range));
        let mut spans: Vec<_> = ranges.iter().filter(|r| r.start < r.end).map(widen).collect();
        spans.sort_unstable_by_key(|span| span.start);
        spans.dedup_by(|next, last| {
            let overlaps = next.start < last.end;
            if overlaps {
                last.end = last.end.max(next.end);
            }
            overlaps
        });
        spans
    }

    /// Reports a decoder's error as damage to this file. The errors of reads pass unchanged.
    pub(crate) fn damaged(&self, error: ParquetError) -> StorageError {
        match StorageError::from(error) {
            StorageError::Parquet(e) => StorageError::corrupt(self.path.to_string(), e.to_string()),
            other => other,
        }
    }
}

/// Returns a range of a file from its `bytes` at `start`.
fn slice(bytes: &Bytes, start: u64, range: &Range<u64>) -> Bytes {
    bytes.slice((range.start - start) as usize..(range.end - start) as usize)
}

impl AsyncFileReader for Input {
    fn get_bytes(&mut self, range: Range<u64>) -> BoxFuture<'_, ParquetResult<Bytes>> {
        async move { Ok(self.read(&[range]).await?.pop().unwrap_or_default()) }.boxed()
    }

    fn get_byte_ranges(
        &mut self,
        ranges: Vec<Range<u64>>,
    ) -> BoxFuture<'_, ParquetResult<Vec<Bytes>>> {
        async move { Ok(self.read(&ranges).await?) }.boxed()
    }

    fn get_metadata<'a>(
        &'a mut self,
        options: Option<&'a ArrowReaderOptions>,
    ) -> BoxFuture<'a, ParquetResult<Arc<ParquetMetaData>>> {
        let index = options.map_or(PageIndexPolicy::Optional, |o| o.column_index_policy());
        async move { Ok(self.metadata(None, index).await?) }.boxed()
    }
}
