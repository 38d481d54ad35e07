//! Scans a file through the column cache. It adapts, prunes, filters and projects as DataFusion's
//! Parquet reader does, so each file of a scan can use either reader.

mod batches;
mod file_scan;

use std::fmt;
use std::sync::{Arc, OnceLock};

use arrow_schema::{Schema, SchemaRef};
use datafusion::common::config::ParquetOptions;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::datasource::physical_plan::parquet::{
    PagePruningAccessPlanFilter, ParquetAccessPlan, ParquetFileMetrics, RowGroupAccessPlanFilter,
    apply_file_schema_type_coercions,
};
use datafusion::datasource::physical_plan::{ParquetFileReaderFactory, ParquetSource};
use datafusion::error::Result as DfResult;
use datafusion::physical_expr::expressions::{CastExpr, Column};
use datafusion::physical_expr::projection::ProjectionExprs;
use datafusion::physical_expr::utils::{collect_columns, reassign_expr_columns};
use datafusion::physical_expr::{PhysicalExprRef, PhysicalExprSimplifier, split_conjunction};
use datafusion::physical_expr_adapter::{
    DefaultPhysicalExprAdapterFactory, PhysicalExprAdapterFactory,
};
use datafusion::physical_optimizer::pruning::build_pruning_predicate;
use datafusion::physical_plan::metrics::{Count, ExecutionPlanMetricsSet, MetricBuilder};
use datafusion_datasource::PartitionedFile;
use datafusion_datasource::file::FileSource as _;
use datafusion_datasource::file_scan_config::FileScanConfig;
use datafusion_datasource::morsel::MorselPlanner;
use lakewright_proto::TenantId;
use parquet::arrow::arrow_reader::{ArrowReaderMetadata, ArrowReaderOptions};
use parquet::file::metadata::ParquetMetaData;

use super::chunks::ScanKind;
use super::lookup::Candidates;
use super::{CacheUser, ColumnCache, Names, name_bit};
use crate::execution::kernels::accelerate;
use crate::execution::table::owner::Owner;
use batches::{Columns, OpenFile};
use file_scan::FileScan;

/// One partition of a scan.
pub(crate) struct CachedScan {
    pub(super) cache: Arc<ColumnCache>,
    pub(super) readers: Arc<dyn ParquetFileReaderFactory>,
    pub(super) metrics: ExecutionPlanMetricsSet,
    pub(super) partition: usize,
    pub(super) hits: Count,
    pub(super) misses: Count,
    pub(super) output: SchemaRef,
    pub(super) top: Option<TopRows>,
    id: u64,
    tenant: TenantId,
    is_mart: bool,
    owner: OnceLock<Owner>,
    names: Names,
    /// The stored size of the files of all partitions.
    file_bytes: u64,
    table: SchemaRef,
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
        top: Option<TopRows>,
    ) -> DfResult<Option<Arc<Self>>> {
        let (Some(projection), Some(readers)) =
            (parquet.projection(), parquet.parquet_file_reader_factory())
        else {
            return Ok(None);
        };
        let table = parquet.table_schema();
        let predicate = parquet.filter();
        let exprs = projection.expr_iter().chain(predicate.clone());
        let columns = exprs.flat_map(|expr| collect_columns(&expr));
        let names = columns.fold(0, |all, column| all | name_bit(column.name()));
        if names == 0 || config.limit.is_some() || !table.table_partition_cols().is_empty() {
            return Ok(None);
        }
        let metrics = parquet.metrics();
        let adapters = config.expr_adapter_factory.clone();
        let files = config.file_groups.iter().flat_map(|group| group.iter());
        Ok(Some(Arc::new(Self {
            cache: Arc::clone(&user.cache),
            readers: Arc::clone(readers),
            metrics: metrics.clone(),
            partition,
            hits: MetricBuilder::new(metrics).counter("column_cache_hit_rows", partition),
            misses: MetricBuilder::new(metrics).counter("column_cache_miss_rows", partition),
            top,
            id: user.scan,
            tenant: user.tenant,
            is_mart: user.is_mart,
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
                let terms = split_conjunction(&predicate).into_iter();
                let terms = terms.map(|term| self.bind(Arc::clone(term), &columns));
                Some((terms.collect::<DfResult<_>>()?, columns))
            }
            None => None,
        };
        let filtered = filter.as_ref().map_or(&[][..], |(_, columns)| &columns.positions[..]);
        let mut others = columns.positions.clone();
        others.retain(|column| !filtered.contains(column));
        let rows = footer.metadata().file_metadata().num_rows().max(1) as f64;
        let other_bytes = decoded_bytes(&footer, &others);
        let is_located = file.extension::<Candidates>().is_some();
        // A batch of wide rows spans many pages, of which DataFusion decodes only those that match.
        if (filter.is_some() || is_located) && other_bytes / rows >= WIDE_ROW {
            return Ok(None);
        }
        let files = self.file_bytes as f64 / file.object_meta.size.max(1) as f64;
        let scan_bytes = (other_bytes + decoded_bytes(&footer, filtered)) * files;
        let kind = match self.is_mart {
            // The scan would evict its own columns before anything could read them again.
            true if scan_bytes > self.cache.chunks.lock().mart_limit() as f64 => return Ok(None),
            true => ScanKind::Mart,
            false if self.cache.is_large(scan_bytes) => ScanKind::Large,
            false => ScanKind::Small,
        };

        let access = match predicate.as_ref().filter(|_| !is_located) {
            Some(predicate) => {
                self.prune(file, &footer, &without_idle_casts(predicate, &stored)?, live.clone())
            }
            None => live.clone(),
        };
        let projection = projection.try_map_exprs(|expr| self.bind(expr, &columns))?;
        let projector = projection.make_projector(&columns.schema)?;
        let owner = *self.owner.get_or_init(|| Owner::of(&self.cache.catalog, self.tenant));
        let file = Arc::new(OpenFile { scan: self, file: file.clone(), footer, owner, kind });
        Ok(Some(Box::new(FileScan { file, access, filter, columns, projector })))
    }

    /// Prepares an expression for batches that have only these columns.
    fn bind(&self, expr: PhysicalExprRef, columns: &Columns) -> DfResult<PhysicalExprRef> {
        let expr = reassign_expr_columns(expr, &columns.schema)?;
        // Pruning is off exactly when optional optimizations are.
        Ok(if self.options.pruning { accelerate(expr, &columns.schema)?.data } else { expr })
    }

    /// Excludes row groups and pages by their statistics.
    fn prune(
        &self,
        file: &PartitionedFile,
        footer: &ArrowReaderMetadata,
        predicate: &PhysicalExprRef,
        mut access: ParquetAccessPlan,
    ) -> ParquetAccessPlan {
        let schema = footer.schema();
        let leaves = footer.parquet_schema();
        let footer = footer.metadata();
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

/// Removes the casts that only give a column the table's nullability and metadata. DataFusion prunes
/// by `IS NULL` or a Boolean value only if that is a bare column.
fn without_idle_casts(predicate: &PhysicalExprRef, file: &Schema) -> DfResult<PhysicalExprRef> {
    let bare = Arc::clone(predicate).transform_up(|expr| {
        let Some(cast) = expr.downcast_ref::<CastExpr>() else { return Ok(Transformed::no(expr)) };
        let is_idle = cast.expr().is::<Column>()
            && !cast.cast_type().is_nested()
            && cast.expr().data_type(file)? == *cast.cast_type();
        Ok(if is_idle { Transformed::yes(Arc::clone(cast.expr())) } else { Transformed::no(expr) })
    });
    Ok(bare?.data)
}

/// Estimates the memory that the columns at ascending positions need for all rows of a file.
fn decoded_bytes(footer: &ArrowReaderMetadata, columns: &[usize]) -> f64 {
    let leaves = footer.parquet_schema();
    let groups = footer.metadata().row_groups();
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

/// The bytes per row from which it pays to decode only the rows that pass a filter.
pub(crate) const WIDE_ROW: f64 = 256.0;

/// Describes the `ORDER BY … LIMIT` that reads a scan.
#[derive(Clone, Copy)]
pub(crate) struct TopRows {
    /// Whether to read the newest rows first, because keys and times tend to grow.
    pub is_descending: bool,
}
