//! A Parquet source that applies a file's deletion vector when it opens the file.

use std::fmt;
use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use datafusion::catalog::Session;
use datafusion::common::config::ConfigOptions;
use datafusion::common::internal_err;
use datafusion::datasource::physical_plan::parquet::ParquetAccessPlan;
use datafusion::datasource::physical_plan::{ParquetFileReaderFactory, ParquetSource};
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::execution::memory_pool::{MemoryConsumer, MemoryReservation};
use datafusion::execution::runtime_env::RuntimeEnv;
use datafusion::logical_expr::Operator;
use datafusion::physical_expr::expressions::{BinaryExpr, Column, DynamicFilterPhysicalExpr, lit};
use datafusion::physical_expr::projection::ProjectionExprs;
use datafusion::physical_expr::utils::collect_columns;
use datafusion::physical_expr::{EquivalenceProperties, PhysicalExprRef, PhysicalSortExpr};
use datafusion::physical_plan::filter_pushdown::{FilterPushdownPropagation, PushedDown};
use datafusion::physical_plan::metrics::ExecutionPlanMetricsSet;
use datafusion::physical_plan::{DisplayFormatType, ExecutionPlan, SortOrderPushdownResult};
use datafusion_datasource::PartitionedFile;
use datafusion_datasource::file::FileSource;
use datafusion_datasource::file_groups::{FileGroup, FileGroupPartitioner};
use datafusion_datasource::file_scan_config::FileScanConfig;
use datafusion_datasource::file_stream::FileOpener;
use datafusion_datasource::morsel::{Morsel, MorselPlan, MorselPlanner, Morselizer};
use datafusion_datasource::source::DataSourceExec;
use datafusion_datasource::table_schema::TableSchema;
use futures::stream::BoxStream;
use futures::{StreamExt as _, TryFutureExt as _};
use lakewright_catalog::SilverFile;
use lakewright_proto::TenantId;
use lakewright_storage::deletion_vector::DeletedRows;
use lakewright_storage::error::StorageError;
use lakewright_storage::table::DeletionVectorRef;
use lakewright_storage::table::schemas::{self, FORMER_NAMES};
use object_store::ObjectStore;
use parquet::file::metadata::ParquetMetaData;

use super::columns::CacheUser;
use super::columns::lookup::{Candidates, Lookup};
use super::columns::scan::{CachedScan, TopRows};
use super::disk_cache::CachingReaders;
use super::lists::FilledList;
use super::read_ahead::{Loader, ReadAhead};
use super::readers::{LakeReaders, read_footer};
use super::row_selection::{only_rows, part_of_file, selection_bytes, without_deleted};

/// A session extension that gives every scan all partitions, however small its table is.
pub(crate) struct SplitScans;

/// A file extension that makes a byte range select the same fraction of the rows. Otherwise a row
/// group belongs to the range in which it starts. All ranges of a file must agree on this.
pub(crate) struct SplitRows;

/// Divides files into `count` groups of byte ranges with equal total size.
pub(crate) fn split_evenly(groups: &[FileGroup], count: usize) -> Vec<FileGroup> {
    let partitioner =
        FileGroupPartitioner::new().with_target_partitions(count).with_repartition_file_min_size(0);
    let mut split = partitioner.repartition_file_groups(groups).unwrap_or_else(|| groups.to_vec());
    split.resize(count.max(split.len()), FileGroup::new(Vec::new()));
    split
}

/// Returns whether a path may lead out of a tenant's folders.
pub(crate) fn is_outside(path: &str, tenant: TenantId) -> bool {
    let folder = format!("tenant_id={tenant}");
    !path.split('/').any(|part| part == folder) || path.split('/').any(|part| part == "..")
}

/// Returns the files and options of an operator, if it scans a table of the lake.
pub(crate) fn as_lake_scan(
    plan: &Arc<dyn ExecutionPlan>,
) -> Option<(&FileScanConfig, &ParquetSource)> {
    let scan = plan.downcast_ref::<DataSourceExec>()?;
    let (config, source) = scan.downcast_to_file_source::<LakeSource>()?;
    // A copy of the scan would lose any other adapter.
    let can_copy = config.expr_adapter_factory.is_none() || source.adapted.is_some();
    can_copy.then_some((config, source.parquet.downcast_ref()?))
}

/// Reads the live rows of a tenant's data files.
#[derive(Clone)]
pub(crate) struct LakeSource {
    parquet: Arc<dyn FileSource>,
    deletes: Arc<dyn DeletedRows>,
    runtime: Arc<RuntimeEnv>,
    /// Set if the node caches the lake on disk.
    read_ahead: Option<Arc<ReadAhead>>,
    /// Set if the node caches decoded columns.
    columns: Option<CacheUser>,
    top: Option<TopRows>,
    /// The schema with column IDs, if the files may have other columns than the table.
    pub adapted: Option<SchemaRef>,
}

impl LakeSource {
    /// Connects a Parquet source to the node's caches.
    pub fn new(
        parquet: ParquetSource,
        state: &dyn Session,
        tenant: TenantId,
        deletes: &Arc<dyn DeletedRows>,
    ) -> DfResult<Self> {
        let runtime = Arc::clone(state.runtime_env());
        let lake = LakeReaders::new(&runtime)?;
        let mut readers: Arc<dyn ParquetFileReaderFactory> = Arc::new(lake.clone());
        let mut read_ahead = None;
        if let Some(cache) = state.config().get_extension() {
            let caching = Arc::new(CachingReaders { inner: readers, cache, tenant });
            read_ahead = Some(Arc::new(ReadAhead::new(Loader {
                readers: Arc::clone(&caching),
                lake,
                deletes: Arc::clone(deletes),
                metrics: parquet.metrics().clone(),
            })));
            readers = caching;
        }
        let parquet = Arc::new(parquet.with_parquet_file_reader_factory(readers));
        let columns = CacheUser::of(state.config(), tenant);
        Ok(Self {
            parquet,
            deletes: Arc::clone(deletes),
            runtime,
            read_ahead,
            columns,
            top: None,
            adapted: None,
        })
    }

    /// Keeps the schema, if another node would need it to read the files.
    pub fn with_stored_schema(self, stored: &SchemaRef) -> Self {
        let is_needed = stored.metadata().contains_key(FORMER_NAMES) || schemas::is_bronze(stored);
        Self { adapted: is_needed.then(|| Arc::clone(stored)), ..self }
    }

    /// Returns a source that applies filters before it reads the other columns.
    pub fn for_top_rows(&self, top: TopRows) -> Option<Arc<dyn FileSource>> {
        let parquet = self.parquet.downcast_ref::<ParquetSource>()?.clone();
        let parquet = Arc::new(parquet.with_pushdown_filters(true));
        Some(Arc::new(Self { parquet, top: Some(top), ..self.clone() }))
    }

    /// Calls [`Lookup::locate`], if the node has a column cache.
    pub async fn locate(
        &self,
        lookup: Option<Lookup>,
        files: &[&SilverFile],
    ) -> Option<Vec<Option<Candidates>>> {
        let readers = self.readers()?;
        Some(lookup?.locate(files, self.columns.as_ref()?, readers.as_ref(), &self.runtime).await)
    }

    /// Returns the readers of files, which verify checksums and use the disk cache.
    pub fn readers(&self) -> Option<Arc<dyn ParquetFileReaderFactory>> {
        self.parquet.downcast_ref::<ParquetSource>()?.parquet_file_reader_factory().cloned()
    }

    /// Returns whether the scan drops all rows that fail its filter, and does not merely prune.
    fn evaluates_filters(&self) -> bool {
        let parquet = self.parquet.downcast_ref::<ParquetSource>();
        parquet.is_some_and(|source| source.table_parquet_options().global.pushdown_filters)
    }

    fn with(&self, parquet: Arc<dyn FileSource>) -> Arc<dyn FileSource> {
        Arc::new(Self { parquet, ..self.clone() })
    }

    /// Selects the rows in the file's byte range that its vector does not delete.
    async fn live_rows(
        &self,
        file: &PartitionedFile,
        footer: &ParquetMetaData,
    ) -> DfResult<ParquetAccessPlan> {
        let failed = |e: StorageError| DataFusionError::External(Box::new(e));
        let vector = file.extension::<DeletionVectorRef>();
        let deleted = match vector {
            Some(vector) => self.deletes.deleted(vector).await.map_err(failed)?,
            None => Arc::default(),
        };
        let groups: Vec<u64> =
            footer.row_groups().iter().map(|g| g.num_rows().max(0) as u64).collect();
        let rows: u64 = groups.iter().sum();
        if let Some(vector) = vector.filter(|_| deleted.max().is_some_and(|last| last >= rows)) {
            let why =
                format!("it deletes rows past the end of its data file, which has {rows} rows");
            return Err(failed(StorageError::corrupt(&vector.path, why)));
        }
        if file.extension::<SplitRows>().is_some() {
            return Ok(part_of_file(&groups, &deleted, file.range(), file.object_meta.size));
        }
        let is_in_range = |group| {
            let column = footer.row_group(group).column(0);
            let start = column.dictionary_page_offset().unwrap_or(column.data_page_offset());
            file.range.as_ref().is_none_or(|range| range.contains(start))
        };
        Ok(match file.extension() {
            Some(Candidates(rows)) => only_rows(&groups, rows, &deleted, is_in_range),
            None => without_deleted(&groups, &deleted, is_in_range),
        })
    }
}

impl fmt::Debug for LakeSource {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("LakeSource")
    }
}

impl FileSource for LakeSource {
    fn create_file_opener(
        &self,
        _: Arc<dyn ObjectStore>,
        _: &FileScanConfig,
        _: usize,
    ) -> DfResult<Arc<dyn FileOpener>> {
        internal_err!("Parquet files are opened as morsels")
    }

    fn create_morselizer(
        &self,
        store: Arc<dyn ObjectStore>,
        config: &FileScanConfig,
        partition: usize,
    ) -> DfResult<Box<dyn Morselizer>> {
        if let Some(read_ahead) = &self.read_ahead {
            read_ahead.plan(&config.file_groups);
        }
        let cached = match (&self.columns, self.parquet.downcast_ref::<ParquetSource>()) {
            (Some(user), Some(parquet)) => {
                CachedScan::new(user, parquet, config, partition, self.top)?
            }
            _ => None,
        };
        let parquet = self.parquet.create_morselizer(store, config, partition)?.into();
        Ok(Box::new(Opener { source: self.clone(), parquet, cached }))
    }

    fn table_schema(&self) -> &TableSchema {
        self.parquet.table_schema()
    }

    fn with_batch_size(&self, rows: usize) -> Arc<dyn FileSource> {
        self.with(self.parquet.with_batch_size(rows))
    }

    fn filter(&self) -> Option<PhysicalExprRef> {
        let filter = self.parquet.filter()?;
        // DataFusion takes the equalities of a conjunction as true of every row.
        Some(match self.evaluates_filters() {
            true => filter,
            false => Arc::new(BinaryExpr::new(filter, Operator::Or, lit(true))),
        })
    }

    fn projection(&self) -> Option<&ProjectionExprs> {
        self.parquet.projection()
    }

    fn metrics(&self) -> &ExecutionPlanMetricsSet {
        self.parquet.metrics()
    }

    fn file_type(&self) -> &str {
        self.parquet.file_type()
    }

    fn fmt_extra(&self, format: DisplayFormatType, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.parquet.fmt_extra(format, f)
    }

    fn try_pushdown_filters(
        &self,
        mut filters: Vec<PhysicalExprRef>,
        config: &ConfigOptions,
    ) -> DfResult<FilterPushdownPropagation<Arc<dyn FileSource>>> {
        let evaluates = self.evaluates_filters();
        let mut withheld = Vec::new();
        for (at, filter) in filters.iter_mut().enumerate() {
            if evaluates && computes_key(filter) || reads_float(filter, self.table_schema()) {
                *filter = lit(true);
                withheld.push(at);
            }
        }
        let mut pushed = self.parquet.try_pushdown_filters(filters, config)?;
        for at in withheld {
            pushed.filters[at] = PushedDown::No;
        }
        pushed.updated_node = pushed.updated_node.map(|parquet| self.with(parquet));
        Ok(pushed)
    }

    fn try_pushdown_sort(
        &self,
        order: &[PhysicalSortExpr],
        properties: &EquivalenceProperties,
    ) -> DfResult<SortOrderPushdownResult<Arc<dyn FileSource>>> {
        Ok(self.parquet.try_pushdown_sort(order, properties)?.map(|parquet| self.with(parquet)))
    }

    fn reorder_files(&self, files: Vec<PartitionedFile>) -> Vec<PartitionedFile> {
        self.parquet.reorder_files(files)
    }

    fn try_pushdown_projection(
        &self,
        projection: &ProjectionExprs,
    ) -> DfResult<Option<Arc<dyn FileSource>>> {
        Ok(self.parquet.try_pushdown_projection(projection)?.map(|parquet| self.with(parquet)))
    }
}

/// Returns whether an optional filter of a sort or join computes its key. That can fail on rows
/// which the query excludes before the sort or join.
fn computes_key(filter: &PhysicalExprRef) -> bool {
    filter.is::<DynamicFilterPhysicalExpr>()
        && !filter.children().iter().all(|key| key.is::<Column>())
}

/// Returns whether a filter reads a floating-point column. Parquet statistics ignore NaN, so the
/// reader would skip rows that match, and accept others without testing them.
fn reads_float(filter: &PhysicalExprRef, table: &TableSchema) -> bool {
    collect_columns(filter).iter().any(|column| {
        let field = table.file_schema().field_with_name(column.name());
        field.is_ok_and(|field| field.data_type().is_floating())
    })
}

/// Opens the files of one partition, one at a time.
#[derive(Clone, Debug)]
struct Opener {
    source: LakeSource,
    parquet: Arc<dyn Morselizer>,
    cached: Option<Arc<CachedScan>>,
}

impl Morselizer for Opener {
    fn plan_file(&self, file: PartitionedFile) -> DfResult<Box<dyn MorselPlanner>> {
        let cached = self.cached.clone().filter(|scan| scan.admits(&file));
        if cached.is_none() && self.source.read_ahead.is_none() && selects_all(&file) {
            return self.parquet.plan_file(file);
        }
        Ok(Box::new(Unopened { opener: Self { cached, ..self.clone() }, file }))
    }
}

fn selects_all(file: &PartitionedFile) -> bool {
    file.extension::<DeletionVectorRef>().is_none()
        && file.extension::<SplitRows>().is_none()
        && file.extension::<Candidates>().is_none()
        && file.extension::<FilledList>().is_none()
}

/// A file whose rows have not been selected yet.
#[derive(Debug)]
struct Unopened {
    opener: Opener,
    file: PartitionedFile,
}

impl MorselPlanner for Unopened {
    fn plan(self: Box<Self>) -> DfResult<Option<MorselPlan>> {
        let Self { opener: Opener { source, parquet, cached }, mut file } = *self;
        Ok(Some(MorselPlan::new().with_pending_planner(async move {
            if let Some(window) = source.read_ahead.as_ref().and_then(|ahead| ahead.window(&file)) {
                window.await;
            }
            if cached.is_none() && selects_all(&file) {
                return parquet.plan_file(file);
            }
            let footer = read_footer(&source.runtime, &file).await?;
            let mut live = source.live_rows(&file, &footer).await?;
            if let Some(list) = file.extension::<FilledList>() {
                list.narrow(&mut live, &footer);
            }
            // The selection replaces the range.
            file.range = None;
            let memory = MemoryConsumer::new("DeletedRows").register(&source.runtime.memory_pool);
            // Sorts and aggregates fill the pool, so they must spill instead of failing the scan.
            memory.grow(selection_bytes(&live));
            let cached = cached.map(|scan| scan.open(&file, footer, &live)).transpose()?;
            let step = match cached.flatten() {
                Some(step) => step,
                None => parquet.plan_file(file.with_extension(live))?,
            };
            Ok(charged(step, &Arc::new(memory)))
        })))
    }
}

/// A step in reading a file, which holds the reservation for the file's row selection.
#[derive(Debug)]
struct Charged<T: ?Sized>(Box<T>, Arc<MemoryReservation>);

fn charged(
    step: Box<dyn MorselPlanner>,
    memory: &Arc<MemoryReservation>,
) -> Box<dyn MorselPlanner> {
    Box::new(Charged(step, Arc::clone(memory)))
}

impl MorselPlanner for Charged<dyn MorselPlanner> {
    fn plan(self: Box<Self>) -> DfResult<Option<MorselPlan>> {
        let Self(step, memory) = *self;
        let Some(mut plan) = step.plan()? else { return Ok(None) };
        let morsel = |rows: Box<dyn Morsel>| -> Box<dyn Morsel> {
            Box::new(Charged(rows, Arc::clone(&memory)))
        };
        let morsels = plan.take_morsels().into_iter().map(morsel).collect();
        let ready = plan.take_ready_planners().into_iter().map(|p| charged(p, &memory)).collect();
        if let Some(pending) = plan.take_pending_planner() {
            plan.set_pending_planner(pending.map_ok(move |step| charged(step, &memory)));
        }
        Ok(Some(plan.with_morsels(morsels).with_planners(ready)))
    }
}

impl Morsel for Charged<dyn Morsel> {
    fn into_stream(self: Box<Self>) -> BoxStream<'static, DfResult<RecordBatch>> {
        let Self(rows, memory) = *self;
        rows.into_stream()
            .inspect(move |_| {
                let _held = &memory;
            })
            .boxed()
    }
}
