//! Connects DataFusion's scans to verified reads. A file's checksums are cached with its footer.

use std::any::Any;
use std::collections::HashMap;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use datafusion::datasource::physical_plan::{ParquetFileMetrics, ParquetFileReaderFactory};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::execution::cache::cache_manager::{
    CachedFileMetadataEntry, FileMetadata, FileMetadataCache,
};
use datafusion::execution::object_store::ObjectStoreUrl;
use datafusion::execution::runtime_env::RuntimeEnv;
use datafusion::physical_plan::metrics::ExecutionPlanMetricsSet;
use datafusion_datasource::PartitionedFile;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_storage::parquet::Input;
use lakewright_storage::table::DeletionVectorRef;
use object_store::{ObjectMeta, ObjectStore};
use parquet::arrow::arrow_reader::ArrowReaderOptions;
use parquet::arrow::async_reader::AsyncFileReader;
use parquet::errors::Result;
use parquet::file::metadata::{PageIndexPolicy, ParquetMetaData};

/// A file whose footer has been parsed.
#[derive(Clone)]
pub(crate) struct Opened {
    input: Input,
    pub footer: Arc<ParquetMetaData>,
    /// The policy with which the page index was loaded.
    index: PageIndexPolicy,
}

impl FileMetadata for Opened {
    fn as_any(&self) -> &dyn Any {
        self
    }

    fn memory_size(&self) -> usize {
        self.footer.memory_size() + self.input.sums().map_or(0, |sums| sums.memory())
    }

    fn extra_info(&self) -> HashMap<String, String> {
        HashMap::new()
    }
}

/// Opens the lake's files through the footer cache.
#[derive(Clone)]
pub(crate) struct LakeReaders {
    store: Arc<dyn ObjectStore>,
    footers: Arc<dyn FileMetadataCache>,
}

impl LakeReaders {
    pub fn new(runtime: &RuntimeEnv) -> DfResult<Self> {
        Ok(Self {
            store: runtime.object_store(ObjectStoreUrl::parse(STORE_URL)?)?,
            footers: runtime.cache_manager.get_file_metadata_cache(),
        })
    }

    pub fn cached(&self, object: &ObjectMeta) -> Option<Opened> {
        let entry = self.footers.get(&object.location).filter(|e| e.is_valid_for(object))?;
        entry.file_metadata.as_any().downcast_ref::<Opened>().cloned()
    }

    pub async fn open(&self, object: &ObjectMeta, index: PageIndexPolicy) -> Result<Opened> {
        match self.cached(object) {
            Some(opened) if opened.index == index || index == PageIndexPolicy::Skip => Ok(opened),
            Some(Opened { input, footer, .. }) => {
                self.parse(object, input, Some(Arc::unwrap_or_clone(footer)), index).await
            }
            None => self.parse(object, self.fetch(object, false).await?, None, index).await,
        }
    }

    /// Caches the footer of a file that has been read whole.
    pub async fn adopt(&self, object: &ObjectMeta, bytes: Bytes) -> Result<Opened> {
        let store = Arc::clone(&self.store);
        let input = Input::with_tail(store, object.location.clone(), object.size, bytes)?;
        self.parse(object, input, None, PageIndexPolicy::Optional).await
    }

    async fn fetch(&self, object: &ObjectMeta, is_whole: bool) -> Result<Input> {
        let store = Arc::clone(&self.store);
        Ok(Input::open(store, object.location.as_ref(), object.size, is_whole).await?)
    }

    async fn parse(
        &self,
        object: &ObjectMeta,
        input: Input,
        cached_footer: Option<ParquetMetaData>,
        index: PageIndexPolicy,
    ) -> Result<Opened> {
        let footer = input.metadata(cached_footer, index).await?;
        let kept = Opened { input: input.without_tail(), footer: Arc::clone(&footer), index };
        let entry = CachedFileMetadataEntry::new(object.clone(), Arc::new(kept));
        self.footers.put(&object.location, entry);
        Ok(Opened { input, footer, index })
    }
}

impl fmt::Debug for LakeReaders {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("LakeReaders")
    }
}

impl ParquetFileReaderFactory for LakeReaders {
    fn create_reader(
        &self,
        partition: usize,
        file: PartitionedFile,
        _footer_bytes: Option<usize>,
        metrics: &ExecutionPlanMetricsSet,
    ) -> DfResult<Box<dyn AsyncFileReader + Send>> {
        let object = file.object_meta;
        let metrics = ParquetFileMetrics::new(partition, object.location.as_ref(), metrics);
        metrics.scan_efficiency_ratio.set_total(object.size as usize);
        Ok(Box::new(Reader { readers: self.clone(), object, input: None, metrics }))
    }
}

struct Reader {
    readers: LakeReaders,
    object: ObjectMeta,
    input: Option<Input>,
    metrics: ParquetFileMetrics,
}

impl Reader {
    async fn read(&mut self, ranges: Vec<Range<u64>>) -> Result<Vec<Bytes>> {
        let bytes: u64 = ranges.iter().map(|range| range.end.saturating_sub(range.start)).sum();
        self.metrics.bytes_scanned.add(bytes as usize);
        self.metrics.scan_efficiency_ratio.add_part(bytes as usize);
        let open_input =
            self.input.take().or_else(|| Some(self.readers.cached(&self.object)?.input));
        let input = match open_input {
            Some(input) => input,
            None => self.readers.fetch(&self.object, bytes == self.object.size).await?,
        };
        Ok(self.input.insert(input).read(&ranges).await?)
    }
}

impl AsyncFileReader for Reader {
    fn get_bytes(&mut self, range: Range<u64>) -> BoxFuture<'_, Result<Bytes>> {
        async move { Ok(self.read(vec![range]).await?.pop().unwrap_or_default()) }.boxed()
    }

    fn get_byte_ranges(&mut self, ranges: Vec<Range<u64>>) -> BoxFuture<'_, Result<Vec<Bytes>>> {
        self.read(ranges).boxed()
    }

    fn get_metadata<'a>(
        &'a mut self,
        options: Option<&'a ArrowReaderOptions>,
    ) -> BoxFuture<'a, Result<Arc<ParquetMetaData>>> {
        let index = options.map_or(PageIndexPolicy::Optional, |o| o.column_index_policy());
        Box::pin(async move {
            let opened = self.readers.open(&self.object, index).await?;
            self.input = Some(opened.input);
            Ok(opened.footer)
        })
    }
}

/// The URL under which sessions register the lake's object store.
pub(crate) const STORE_URL: &str = "lakewright://store";

/// Describes a data file for a `LakeSource`. The vector also covers the file's hidden rows.
pub(crate) fn lake_file(
    path: &str,
    size: u64,
    vector: Option<DeletionVectorRef>,
) -> DfResult<PartitionedFile> {
    let mut file = PartitionedFile::new(path, size);
    // Catalog paths are already percent-encoded.
    file.object_meta.location = object_store::path::Path::parse(path)
        .map_err(|e| DataFusionError::External(Box::new(e)))?;
    Ok(match vector {
        Some(vector) => file.with_extension(vector),
        None => file,
    })
}

/// Reads a footer through the cache that the scan also uses.
pub(super) async fn read_footer(
    runtime: &RuntimeEnv,
    file: &PartitionedFile,
) -> DfResult<Arc<ParquetMetaData>> {
    Ok(LakeReaders::new(runtime)?.open(&file.object_meta, PageIndexPolicy::Optional).await?.footer)
}
