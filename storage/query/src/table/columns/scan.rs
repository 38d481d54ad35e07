//! Scans a file through the column cache. It adapts, prunes, filters and projects as DataFusion's
//! Parquet reader does, so each file of a scan can use either reader.

use std::fmt;
use std::sync::{Arc, OnceLock};

use arrow::compute::{filter_record_batch, prep_null_mask_filter};
use arrow_array::{Array as _, BooleanArray, RecordBatch, RecordBatchOptions};
use arrow_buffer::BooleanBufferBuilder;
use arrow_schema::SchemaRef;
use datafusion::common::cast::as_boolean_array;
use datafusion::common::config::ParquetOptions;
use datafusion::datasource::physical_plan::parquet::{
    apply_file_schema_type_coercions, PagePruningAccessPlanFilter, ParquetAccessPlan,
    ParquetFileMetrics, RowGroupAccess, RowGroupAccessPlanFilter,
};
use datafusion::datasource::physical_plan::{ParquetFileReaderFactory, ParquetSource};
use datafusion::error::Result as DfResult;
use datafusion::physical_expr::projection::{ProjectionExprs, Projector};
use datafusion::physical_expr::utils::{collect_columns, reassign_expr_columns};
use datafusion::physical_expr::{split_conjunction, PhysicalExprRef, PhysicalExprSimplifier};
use datafusion::physical_expr_adapter::{
    DefaultPhysicalExprAdapterFactory, PhysicalExprAdapterFactory,
};
use datafusion::physical_optimizer::pruning::build_pruning_predicate;
use datafusion::physical_plan::metrics::{Count, ExecutionPlanMetricsSet, MetricBuilder};
use datafusion_datasource::file::FileSource as _;
use datafusion_datasource::file_scan_config::FileScanConfig;
use datafusion_datasource::morsel::{Morsel, MorselPlan, MorselPlanner};
use datafusion_datasource::PartitionedFile;
use futures::stream::BoxStream;
use futures::{FutureExt as _, StreamExt as _, TryStreamExt as _};
use lakewright_proto::TenantId;
use parquet::arrow::arrow_reader::{ArrowReaderMetadata, ArrowReaderOptions};
use parquet::file::metadata::ParquetMetaData;
use xxhash_rust::xxh3::xxh3_64;

use super::batches::{Batches, Columns, OpenFile};
use super::chunks::ScanSize;
use super::{ColumnCache, Names};
use crate::table::owner::Owner;
use crate::table::scan::WIDE_ROW;

type Rows = BoxStream<'static, DfResult<RecordBatch>>;

/// Identifies one scan operator to the cache.
#[derive(Clone)]
pub(crate) struct CacheUser {
    cache: Arc<ColumnCache>,
    tenant: TenantId,
    scan: u64,
}

impl CacheUser {
    pub fn new(cache: Arc<ColumnCache>, tenant: TenantId) -> Self {
        Self { scan: cache.next_scan(), cache, tenant }
    }
}

/// One partition of a scan.
pub(crate) struct CachedScan {
    pub(super) cache: Arc<ColumnCache>,
    pub(super) readers: Arc<dyn ParquetFileReaderFactory>,
    pub(super) metrics: ExecutionPlanMetricsSet,
    pub(super) partition: usize,
    pub(super) hits: Count,
    pub(super) misses: Count,
    id: u64,
    tenant: TenantId,
    owner: OnceLock<Owner>,
    names: Names,
    /// The stored size of the files of all partitions.
    file_bytes: u64,
    table: SchemaRef,
    output: SchemaRef,
    adapters: Arc<dyn PhysicalExprAdapterFactory>,
    projection: ProjectionExprs,
    predicate: Option<PhysicalExprRef>,
    options: ParquetOptions,
}

impl fmt::Debug for CachedScan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("CachedScan")
    }
}

impl CachedScan {
    /// Returns `None` for a scan that reads no column or only its first rows, for which the cache
    /// saves nothing, and for one that has columns which are not stored.
    pub fn new(
        user: &CacheUser,
        parquet: &ParquetSource,
        config: &FileScanConfig,
        partition: usize,
    ) -> DfResult<Option<Arc<Self>>> {
        let (Some(projection), Some(readers)) =
            (parquet.projection(), parquet.parquet_file_reader_factory())
        else {
            return Ok(None);
        };
        let (table, predicate) = (parquet.table_schema(), parquet.filter());
        let exprs = projection.expr_iter().chain(predicate.clone());
        let names = exprs.flat_map(|expr| collect_columns(&expr)).fold(0, |all: Names, column| {
            all | (1 << (xxh3_64(column.name().as_bytes()) % u64::from(Names::BITS)))
        });
        if names == 0 || config.limit.is_some() || !table.table_partition_cols().is_empty() {
            return Ok(None);
        }
        let (metrics, adapters) = (parquet.metrics(), config.expr_adapter_factory.clone());
        let files = config.file_groups.iter().flat_map(|group| group.iter());
        Ok(Some(Arc::new(Self {
            cache: Arc::clone(&user.cache),
            readers: Arc::clone(readers),
            metrics: metrics.clone(),
            partition,
            hits: MetricBuilder::new(metrics).counter("column_cache_hit_rows", partition),
            misses: MetricBuilder::new(metrics).counter("column_cache_miss_rows", partition),
            id: user.scan,
            tenant: user.tenant,
            owner: OnceLock::new(),
            names,
            file_bytes: files.map(PartitionedFile::effective_size).sum(),
            table: Arc::clone(table.file_schema()),
            output: Arc::new(projection.project_schema(table.file_schema())?),
            adapters: adapters.unwrap_or_else(|| Arc::new(DefaultPhysicalExprAdapterFactory)),
            projection: projection.clone(),
            predicate,
            options: parquet.table_parquet_options().global.clone(),
        })))
    }

    /// Returns whether the scan should read a file through the cache.
    pub fn admits(&self, file: &PartitionedFile) -> bool {
        self.cache.admits(self.id, &file.object_meta.location, self.names)
    }

    /// Plans to read the `live` rows of a file. Returns `None` if DataFusion's reader must do so.
    pub fn open(
        self: Arc<Self>,
        file: &PartitionedFile,
        footer: Arc<ParquetMetaData>,
        live: &ParquetAccessPlan,
    ) -> DfResult<Option<Box<dyn MorselPlanner>>> {
        let footer = ArrowReaderMetadata::try_new(footer, ArrowReaderOptions::new())?;
        let stored = Arc::clone(footer.schema());
        // A cached column must have the same type for every scan.
        if apply_file_schema_type_coercions(&self.table, &stored).is_some_and(|s| s != *stored) {
            return Ok(None);
        }
        let adapter = self.adapters.create(Arc::clone(&self.table), Arc::clone(&stored))?;
        let simplifier = PhysicalExprSimplifier::new(&stored);
        let adapt = |expr: PhysicalExprRef| simplifier.simplify(adapter.rewrite(expr)?);
        let predicate = self.predicate.clone().map(adapt).transpose()?;
        let projection = self.projection.clone().try_map_exprs(adapt)?;

        let columns = Columns::of(projection.expr_iter(), &stored)?;
        let filter = match predicate.clone().filter(|_| self.options.pushdown_filters) {
            Some(predicate) => {
                let columns = Columns::of(std::iter::once(Arc::clone(&predicate)), &stored)?;
                Some((reassign_expr_columns(predicate, &columns.schema)?, columns))
            }
            None => None,
        };
        let filtered = filter.as_ref().map_or(&[][..], |(_, columns)| &columns.positions[..]);
        let mut others = columns.positions.clone();
        others.retain(|column| !filtered.contains(column));
        let rows = footer.metadata().file_metadata().num_rows().max(1) as f64;
        let other_bytes = decoded_bytes(&footer, &others);
        // A batch of wide rows spans many pages, of which DataFusion decodes only those that match.
        if filter.is_some() && other_bytes / rows >= WIDE_ROW {
            return Ok(None);
        }
        let files = self.file_bytes as f64 / file.object_meta.size.max(1) as f64;
        let scan_bytes = (other_bytes + decoded_bytes(&footer, filtered)) * files;
        let is_large = scan_bytes > self.cache.budget as f64 / 4.0;

        let access = match &predicate {
            Some(predicate) => self.prune(file, &footer, predicate, live.clone()),
            None => live.clone(),
        };
        let projection = projection.try_map_exprs(|e| reassign_expr_columns(e, &columns.schema))?;
        let projector = projection.make_projector(&columns.schema)?;
        let owner = *self.owner.get_or_init(|| Owner::of(&self.cache.catalog, self.tenant));
        let size = if is_large { ScanSize::Large } else { ScanSize::Small };
        let file = Arc::new(OpenFile { scan: self, file: file.clone(), footer, owner, size });
        Ok(Some(Box::new(FileScan { file, access, filter, columns, projector })))
    }

    /// Excludes row groups and pages by their statistics.
    fn prune(
        &self,
        file: &PartitionedFile,
        footer: &ArrowReaderMetadata,
        predicate: &PhysicalExprRef,
        mut access: ParquetAccessPlan,
    ) -> ParquetAccessPlan {
        let (schema, leaves, footer) =
            (footer.schema(), footer.parquet_schema(), footer.metadata());
        let metrics = ParquetFileMetrics::new(self.partition, file.path().as_ref(), &self.metrics);
        let build = || build_pruning_predicate(Arc::clone(predicate), schema, &Count::new());
        let Some(pruning) = self.options.pruning.then(build).flatten() else { return access };
        let mut groups = RowGroupAccessPlanFilter::new(access);
        groups.prune_by_statistics(schema, leaves, footer.row_groups(), &pruning, &metrics);
        access = groups.build();
        let has_pages =
            |group: usize| footer.row_group(group).num_rows() as usize > self.cache.batch_rows;
        if !self.options.enable_page_index || !access.row_group_index_iter().any(has_pages) {
            return access;
        }
        PagePruningAccessPlanFilter::new(predicate, Arc::clone(schema))
            .prune_plan_with_page_index(access, schema, leaves, footer, &metrics)
    }
}

/// Estimates the memory that the columns at ascending positions need for all rows of a file.
fn decoded_bytes(footer: &ArrowReaderMetadata, columns: &[usize]) -> f64 {
    let (leaves, groups) = (footer.parquet_schema(), footer.metadata().row_groups());
    let mut bytes = 0;
    for leaf in 0..leaves.num_columns() {
        let column = leaves.get_column_root_idx(leaf);
        if columns.binary_search(&column).is_err() {
            continue;
        }
        let width = footer.schema().field(column).data_type().primitive_width();
        for chunk in groups.iter().map(|group| group.column(leaf)) {
            let text = chunk.unencoded_byte_array_data_bytes().unwrap_or(chunk.uncompressed_size());
            bytes += match width {
                Some(width) => chunk.num_values() * width as i64,
                None => chunk.num_values() * size_of::<i32>() as i64 + text,
            };
        }
    }
    bytes as f64
}

/// The wanted rows of a batch.
struct Part {
    batch: usize,
    /// `None` selects all rows.
    mask: Option<BooleanArray>,
}

impl Part {
    /// Returns `None` if the mask selects no row.
    fn new(batch: usize, mask: BooleanArray) -> Option<Self> {
        let wanted = mask.true_count();
        (wanted > 0).then(|| Self { batch, mask: (wanted < mask.len()).then_some(mask) })
    }

    /// Applies a predicate. Each of its terms sees only the rows that are still wanted, because it
    /// could fail on a deleted row, or on one that an earlier term excludes.
    fn narrow(mut self, predicate: &PhysicalExprRef, rows: &RecordBatch) -> DfResult<Option<Self>> {
        for term in split_conjunction(predicate) {
            let matches = match &self.mask {
                Some(mask) => term.evaluate_selection(rows, mask)?,
                None => term.evaluate(rows)?,
            };
            let matches = matches.into_array(rows.num_rows())?;
            let mut matches = as_boolean_array(&matches)?.clone();
            if matches.null_count() > 0 {
                matches = prep_null_mask_filter(&matches);
            }
            let Some(rest) = Self::new(self.batch, matches) else { return Ok(None) };
            self = rest;
        }
        Ok(Some(self))
    }
}

/// The scan of one file.
struct FileScan {
    file: Arc<OpenFile>,
    access: ParquetAccessPlan,
    /// The predicate and its columns, if no operator above the scan applies it.
    filter: Option<(PhysicalExprRef, Columns)>,
    columns: Columns,
    projector: Projector,
}

impl FileScan {
    fn parts(&self, group: usize) -> Vec<Part> {
        let rows = self.file.rows(group);
        let batches = 0..rows.div_ceil(self.file.scan.cache.batch_rows);
        match &self.access.inner()[group] {
            RowGroupAccess::Skip => Vec::new(),
            RowGroupAccess::Scan => batches.map(|batch| Part { batch, mask: None }).collect(),
            RowGroupAccess::Selection(selection) => {
                let mut wanted = BooleanBufferBuilder::new(rows);
                for run in selection.iter() {
                    wanted.append_n(run.row_count, !run.skip);
                }
                // A selection may omit the skipped rows at its end.
                wanted.resize(rows);
                let wanted = wanted.finish();
                let part = |batch: usize| {
                    let range = self.file.range(group, batch);
                    Part::new(batch, wanted.slice(range.start, range.len()).into())
                };
                batches.filter_map(part).collect()
            }
        }
    }

    fn open(&self, group: usize, columns: &Columns, parts: &[Part]) -> DfResult<Batches> {
        let batches: Vec<usize> = parts.iter().map(|part| part.batch).collect();
        Batches::open(&self.file, group, columns, &batches)
    }

    /// Returns the rows that pass the filter.
    async fn matching(&self, group: usize) -> DfResult<Vec<Part>> {
        let parts = self.parts(group);
        let Some((predicate, columns)) = &self.filter else { return Ok(parts) };
        let (mut batches, mut found) = (self.open(group, columns, &parts)?, Vec::new());
        for part in parts {
            let rows = batches.read(part.batch).await?;
            found.extend(part.narrow(predicate, &rows)?);
        }
        Ok(found)
    }

    async fn row_group(self: Arc<Self>, group: usize) -> DfResult<Rows> {
        let parts = self.matching(group).await?;
        let batches = self.open(group, &self.columns, &parts)?;
        let start = (self, batches, parts.into_iter());
        let rows =
            futures::stream::try_unfold(start, |(scan, mut batches, mut parts)| async move {
                let Some(Part { batch, mask }) = parts.next() else { return DfResult::Ok(None) };
                let rows = batches.read(batch).await?;
                let rows = scan.project(rows, mask)?;
                Ok(Some((rows, (scan, batches, parts))))
            });
        Ok(rows.boxed())
    }

    fn project(&self, mut rows: RecordBatch, mask: Option<BooleanArray>) -> DfResult<RecordBatch> {
        if let Some(mask) = mask {
            rows = filter_record_batch(&rows, &mask)?;
        }
        // The file's fields can differ from the table's in nullability and metadata.
        let (_, arrays, count) = self.projector.project_batch(&rows)?.into_parts();
        let options = RecordBatchOptions::new().with_row_count(Some(count));
        Ok(RecordBatch::try_new_with_options(Arc::clone(&self.file.scan.output), arrays, &options)?)
    }
}

impl fmt::Debug for FileScan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("FileScan")
    }
}

impl MorselPlanner for FileScan {
    fn plan(self: Box<Self>) -> DfResult<Option<MorselPlan>> {
        Ok(Some(MorselPlan::new().with_morsels(vec![self as Box<dyn Morsel>])))
    }
}

impl Morsel for FileScan {
    fn into_stream(self: Box<Self>) -> Rows {
        let (groups, scan) = (self.access.row_group_indexes(), Arc::<Self>::from(self));
        let read = move |group| Arc::clone(&scan).row_group(group).boxed();
        futures::stream::iter(groups).then(read).try_flatten().boxed()
    }
}
