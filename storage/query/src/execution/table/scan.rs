//! Scans the Parquet files of a table snapshot, skipping deleted rows.

pub(crate) mod altered;
pub(crate) mod by_key;
mod days;
pub(crate) mod narrow;
mod payloads;

use std::collections::{HashMap, HashSet};
use std::fmt;
use std::sync::{Arc, OnceLock};

use arrow_schema::{DataType, Field, Schema, SchemaRef};
use datafusion::catalog::{Session, TableProvider};
use datafusion::common::stats::Precision;
use datafusion::common::{ColumnStatistics, DFSchema, Statistics};
use datafusion::datasource::listing::PartitionedFile;
use datafusion::datasource::physical_plan::{FileGroup, FileScanConfigBuilder, ParquetSource};
use datafusion::datasource::source::DataSourceExec;
use datafusion::datasource::table_schema::TableSchema;
use datafusion::error::{DataFusionError, Result as DfResult};
use datafusion::execution::object_store::ObjectStoreUrl;
use datafusion::logical_expr::{Expr, TableProviderFilterPushDown, TableType, lit};
use datafusion::physical_expr::{conjunction, create_physical_exprs};
use datafusion::physical_plan::ExecutionPlan;
use datafusion::physical_plan::empty::EmptyExec;
use futures::{StreamExt as _, TryStreamExt as _};
use lakewright_catalog::records::Table;
use lakewright_catalog::{SilverFile, TableSnapshot};
use lakewright_proto::{Error, ErrorCode, FileId, Layer, TenantId, async_impl};
use lakewright_sql::declared;
use lakewright_storage::deletion_vector::DeletedRows;
use lakewright_storage::error::Result;
use lakewright_storage::table::adapt::{ALTERED, former_names};
use lakewright_storage::table::evolve::{has_dates, id_of};
use lakewright_storage::table::schemas::{MIXED_MIDNIGHTS, added_version, time_of_appended};
use lakewright_storage::table::stored_schema::{decode_schema, query_schema};
use parquet::file::metadata::ParquetMetaData;

use super::columns::lookup::Lookup;
use super::columns::scan::WIDE_ROW;
use super::lists::FilledList;
use super::prune::Bounds;
use super::readers::{STORE_URL, lake_file, read_footer};
use super::source::{LakeSource, SplitScans, is_outside, split_evenly};
use crate::execution::log;
use crate::execution::statistics::{TableEstimate, selectivity};

/// The column that clients use to read a change table incrementally.
const COMMIT: &str = "_change_commit";
/// The catalog version that added a row's file. See [`SnapshotTable::with_versions`].
pub(crate) const FILE_VERSION: &str = "_file_version";
/// Maximum concurrent footer reads.
const FOOTERS: usize = 16;
/// The fraction of matching rows below which that pays for narrow rows too.
const RARE: f64 = 0.001;
/// The rows of a lookup that one core reads alone.
const FEW_ROWS: usize = 16;

/// A table at a version.
pub(crate) struct SnapshotTable {
    /// The error of every scan. Plans remain valid, so that packs can still be checked.
    pub(crate) loss: Option<Error>,
    snapshot: TableSnapshot,
    schema: TableSchema,
    defaults: HashMap<String, Expr>,
    /// The schema with column IDs.
    stored: SchemaRef,
    deletes: Arc<dyn DeletedRows>,
    /// The values of [`FILE_VERSION`], if the table has that column.
    versions: HashMap<FileId, u64>,
    estimate: OnceLock<TableEstimate>,
    /// Whether it is a mart in which a day has the files of an earlier day.
    has_shared_days: bool,
}

impl fmt::Debug for SnapshotTable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}.{} at {}",
            self.snapshot.table.layer, self.snapshot.table.name, self.snapshot.version
        )
    }
}

impl SnapshotTable {
    /// Rejects a snapshot that belongs to another tenant or references a file outside the tenant's
    /// paths, so that isolation does not depend on the catalog alone.
    pub(crate) fn new(
        mut snapshot: TableSnapshot,
        tenant: TenantId,
        deletes: Arc<dyn DeletedRows>,
    ) -> Result<Self> {
        let vectors = snapshot.files.iter().filter_map(|f| f.vector.as_ref().map(|v| &v.path));
        let stray = snapshot
            .files
            .iter()
            .map(|f| &f.file.path)
            .chain(vectors)
            .any(|p| is_outside(p, tenant));
        if stray || snapshot.table.tenant_id != tenant {
            tracing::error!(target: log::TABLE_SCAN, table = %snapshot.table.id, %tenant, "snapshot references data outside its tenant");
            let message = format!(
                "cannot read table {}.{} because it references a file outside its tenant",
                snapshot.table.layer, snapshot.table.name
            );
            return Err(Error::new(ErrorCode::Internal, message).into());
        }
        let stored = decode_schema(&snapshot.table.name, &snapshot.table.schema_ipc)?;
        altered::rename_statistics(&mut snapshot.files, &stored, &former_names(&stored)?);
        let mut defaults = declared::defaults(&stored);
        let dated = stored.fields().iter().filter(|field| has_dates(field));
        defaults.extend(dated.map(|field| {
            let is_mixed = field.metadata().contains_key(MIXED_MIDNIGHTS)
                || id_of(field).is_some_and(|id| snapshot.table.mixed_midnights.contains(&id));
            (field.name().clone(), declared::dates::marker(is_mixed))
        }));
        Ok(Self {
            loss: None,
            has_shared_days: days::are_shared(&snapshot),
            snapshot,
            schema: query_schema(&stored).into(),
            defaults,
            stored,
            deletes,
            versions: HashMap::new(),
            estimate: OnceLock::new(),
        })
    }

    /// Marks the columns that the pack declares as `jsonb`.
    pub(crate) fn with_documents(mut self, columns: Vec<String>) -> Self {
        for name in columns {
            let marker = lakewright_sql::dialect::json::unlisted_marker();
            self.defaults.entry(name).or_insert(marker);
        }
        self
    }

    /// Adds the hidden version column of repacked files, and [`FILE_VERSION`].
    pub(crate) fn with_versions(self, versions: HashMap<FileId, u64>) -> Self {
        let mut fields = self.schema.file_schema().fields().to_vec();
        fields.push(Arc::new(added_version()));
        let of_file = Arc::new(Field::new(FILE_VERSION, DataType::Int64, false));
        let schema = TableSchema::new(query_schema(&Schema::new(fields)), vec![of_file]);
        Self { schema, versions, ..self }
    }

    /// Returns the table's catalog record.
    pub(crate) fn table(&self) -> &Table {
        &self.snapshot.table
    }

    /// Returns whether the table is unchanged since this snapshot.
    pub(crate) fn is_of(&self, table: &Table) -> bool {
        self.snapshot.table == *table
    }

    pub(crate) fn data_files(&self) -> &[SilverFile] {
        &self.snapshot.files
    }

    /// Returns the columns with their IDs.
    pub(crate) fn stored(&self) -> &SchemaRef {
        &self.stored
    }

    /// Returns the number of files.
    pub(crate) fn files(&self) -> usize {
        self.snapshot.files.len()
    }

    /// Returns the table's schema and name.
    pub(crate) fn name(&self) -> (Layer, String) {
        (self.snapshot.table.layer, self.snapshot.table.name.clone())
    }

    /// Returns whether files may have column names that the schema does not record.
    fn has_unknown_names(&self) -> bool {
        self.stored.metadata().contains_key(ALTERED)
    }

    /// Returns the column that `DataFile::time_range` describes.
    fn time_column(&self) -> &'static str {
        let has = |name| self.schema.file_schema().column_with_name(name).is_some();
        match self.snapshot.table.layer {
            Layer::Silver if has("_change") => "_changed_at",
            Layer::Silver if has("_partition_at") => "_partition_at",
            Layer::Bronze => "_ingested_at",
            Layer::System => time_of_appended(self.schema.file_schema()).unwrap_or(""),
            _ => "",
        }
    }

    /// Returns the files that may match the filters. Also prunes by commit, so that polling for
    /// recent changes is not classified as a long query.
    async fn prune_files(
        &self,
        state: &dyn Session,
        filters: &[Expr],
    ) -> DfResult<Vec<&SilverFile>> {
        // A refresh binds its keys after the optimizer has run, and there may be none.
        if filters.contains(&lit(false)) {
            return Ok(Vec::new());
        }
        let times = Bounds::of(self.time_column(), filters);
        let is_in_time = |f: &&SilverFile| f.file.rows > 0 && times.meets(f.file.time_range);
        let mut files: Vec<&SilverFile> = self.snapshot.files.iter().filter(is_in_time).collect();
        // File statistics are stored by column name.
        if state.config_options().execution.parquet.pruning && !self.has_unknown_names() {
            for name in filtered_columns(filters) {
                let Ok(field) = self.schema.file_schema().field_with_name(name) else { continue };
                let wanted = Bounds::of(name, filters);
                let bounds = |f: &SilverFile| f.file.summary(name)?.bounds_as(field.data_type());
                files.retain(|f| bounds(f).is_none_or(|bounds| wanted.meets(bounds)));
            }
        }
        let commits = Bounds::of(COMMIT, filters);
        if commits.is_open() {
            return Ok(files);
        }
        let footers: Vec<_> = files.iter().map(|f| footer(state, f)).collect();
        let mut footers = futures::stream::iter(footers).buffered(FOOTERS);
        let mut wanted = Vec::new();
        for file in files {
            if footers.try_next().await?.is_none_or(|of| commits.meets_footer(&of, COMMIT)) {
                wanted.push(file);
            }
        }
        Ok(wanted)
    }

    pub(crate) fn estimate(&self) -> &TableEstimate {
        let files = &self.snapshot.files;
        self.estimate.get_or_init(|| {
            TableEstimate::new(&self.schema(), files, files.iter().map(live_rows).sum())
        })
    }

    /// Returns whether to apply filters before the other columns are decoded. Otherwise whole
    /// batches are decoded and then filtered, which costs less per value.
    fn filters_first(
        &self,
        state: &dyn Session,
        projection: Option<&Vec<usize>>,
        filters: &[Expr],
    ) -> bool {
        let TableEstimate(estimate) = self.estimate();
        let schema = self.schema();
        let filtered = filtered_columns(filters);
        let others = (0..schema.fields().len()).filter(|i| {
            projection.is_none_or(|p| p.contains(i))
                && !filtered.contains(schema.field(*i).name().as_str())
        });
        let width: f64 = others.map(|i| estimate.columns[i].width).sum();
        let fraction = || {
            let terms = create_physical_exprs(
                filters,
                &DFSchema::try_from(self.schema())?,
                state.execution_props(),
            )?;
            DfResult::<_>::Ok(selectivity(&conjunction(terms), estimate))
        };
        state.config_options().execution.parquet.pruning
            && (width >= WIDE_ROW
                || estimate.rows * RARE > 1.0 && fraction().is_ok_and(|f| f < RARE))
    }

    fn file(&self, f: &SilverFile) -> DfResult<PartitionedFile> {
        let mut file = lake_file(&f.file.path, f.file.size, f.vector.clone())?;
        if let Some(version) = self.versions.get(&f.file.id) {
            file.partition_values.push((*version as i64).into());
        }
        let rows = Precision::Exact(live_rows(f));
        Ok(file.with_statistics(Arc::new(statistics(self.schema.file_schema(), rows, f.file.size))))
    }

    /// Returns the first filter that selects rows by a key.
    fn lookup(&self, state: &dyn Session, filters: &[Expr]) -> Option<Lookup> {
        // Indexes are built by column name.
        if !state.config_options().execution.parquet.pruning || self.has_unknown_names() {
            return None;
        }
        let schema = self.schema.file_schema();
        filters
            .iter()
            .find_map(|filter| Lookup::of(filter, schema, &self.stored, &self.estimate().0))
    }

    /// Returns the first list in which a filter requires an element.
    fn filled_list(&self, state: &dyn Session, filters: &[Expr]) -> Option<FilledList> {
        // Pages are found by column name.
        let is_adapted = altered::adapter(&self.stored).is_some();
        if !state.config_options().execution.parquet.pruning || is_adapted {
            return None;
        }
        let schema = self.schema.file_schema();
        filters.iter().find_map(|filter| FilledList::of(filter, schema, state.execution_props()))
    }
}

fn statistics(schema: &Schema, num_rows: Precision<usize>, bytes: u64) -> Statistics {
    Statistics {
        num_rows,
        total_byte_size: Precision::Inexact(bytes as usize),
        column_statistics: vec![ColumnStatistics::new_unknown(); schema.fields().len()],
    }
}

fn live_rows(f: &SilverFile) -> usize {
    f.file.rows.saturating_sub(f.vector.as_ref().map_or(0, |v| v.cardinality)) as usize
}

fn filtered_columns(filters: &[Expr]) -> HashSet<&str> {
    filters.iter().flat_map(Expr::column_refs).map(|column| column.name()).collect()
}

async fn footer(state: &dyn Session, f: &SilverFile) -> DfResult<Arc<ParquetMetaData>> {
    read_footer(state.runtime_env(), &lake_file(&f.file.path, f.file.size, None)?).await
}

#[async_impl]
impl TableProvider for SnapshotTable {
    fn schema(&self) -> SchemaRef {
        self.schema.table_schema().clone()
    }

    fn table_type(&self) -> TableType {
        TableType::Base
    }

    fn get_column_default(&self, column: &str) -> Option<&Expr> {
        self.defaults.get(column)
    }

    fn supports_filters_pushdown(
        &self,
        filters: &[&Expr],
    ) -> DfResult<Vec<TableProviderFilterPushDown>> {
        Ok(vec![TableProviderFilterPushDown::Inexact; filters.len()])
    }

    async fn scan(
        &self,
        state: &dyn Session,
        projection: Option<&Vec<usize>>,
        filters: &[Expr],
        limit: Option<usize>,
    ) -> DfResult<Arc<dyn ExecutionPlan>> {
        if let Some(loss) = &self.loss {
            return Err(DataFusionError::External(Box::new(loss.clone())));
        }
        if self.has_shared_days {
            return days::scan(self, state, projection, filters, limit).await;
        }
        let wanted = self.prune_files(state, filters).await?;
        let parquet = ParquetSource::new(self.schema.clone())
            .with_table_parquet_options(state.default_table_options().parquet)
            .with_pushdown_filters(self.filters_first(state, projection, filters));
        let source = LakeSource::new(parquet, state, self.table().tenant_id, &self.deletes)?
            .with_stored_schema(&self.stored);
        let located = source.locate(self.lookup(state, filters), &wanted).await;
        let mut located = located.unwrap_or_default().into_iter();
        let filled = self.filled_list(state, filters);

        let mut files = Vec::new();
        let mut rows = Precision::Exact(0);
        for f in wanted {
            let (file, count) = match located.next().flatten() {
                None => (self.file(f)?, Precision::Exact(live_rows(f))),
                Some(candidates) => match candidates.0.len() {
                    0 => continue,
                    count => (self.file(f)?.with_extension(candidates), Precision::Inexact(count)),
                },
            };
            let file = match &filled {
                Some(list) => file.with_extension(list.clone()),
                None => file,
            };
            rows = rows.add(&count);
            files.push(if files.is_empty() {
                file.with_extension(self.estimate().clone())
            } else {
                file
            });
        }
        if files.is_empty() {
            let schema = datafusion::physical_plan::project_schema(&self.schema(), projection)?;
            return Ok(Arc::new(EmptyExec::new(schema)));
        }
        let bytes = files.iter().map(|file| file.object_meta.size).sum();
        let files = FileGroup::new(files);
        let partitions = state.config().target_partitions();
        let groups = match (state.config().get_extension::<SplitScans>(), rows) {
            (Some(_), _) => split_evenly(&[files], partitions),
            (None, Precision::Inexact(..=FEW_ROWS)) => vec![files],
            (None, _) => files.split_files(partitions),
        };
        let url = ObjectStoreUrl::parse(STORE_URL)?;
        let config = FileScanConfigBuilder::new(url, Arc::new(source))
            .with_file_groups(groups)
            .with_expr_adapter(altered::adapter(&self.stored))
            .with_statistics(statistics(self.schema.table_schema(), rows, bytes))
            .with_projection_indices(projection.cloned())?
            .with_limit(if filters.is_empty() { limit } else { None })
            .build();
        Ok(DataSourceExec::from_data_source(config))
    }
}
