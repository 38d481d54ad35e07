//! Finds the rows with given values of a key through an index of each file.
//!
//! The merge's key index cannot do this. It is keyed by the source's spelling of a key and its
//! scope, neither of which follows from a column's value, and it keeps no earlier versions.

use std::sync::Arc;

use arrow_array::{ArrayRef, NullArray};
use arrow_schema::{DataType, FieldRef, Schema, SchemaRef};
use datafusion::common::{ScalarValue, internal_err};
use datafusion::datasource::physical_plan::ParquetFileReaderFactory;
use datafusion::error::Result as DfResult;
use datafusion::execution::memory_pool::MemoryConsumer;
use datafusion::execution::runtime_env::RuntimeEnv;
use datafusion::logical_expr::utils::split_binary;
use datafusion::logical_expr::{Expr, Operator};
use datafusion::physical_plan::metrics::ExecutionPlanMetricsSet;
use datafusion_datasource::PartitionedFile;
use futures::{FutureExt as _, StreamExt as _, TryStreamExt as _};
use lakewright_catalog::SilverFile;
use lakewright_storage::table::DataFile;
use lakewright_storage::table::adapt::source_of;
use lakewright_storage::table::schemas::FORMER_NAMES;
use object_store::path::Path;
use parquet::arrow::arrow_reader::{ArrowReaderMetadata, ArrowReaderOptions};
use parquet::arrow::async_reader::AsyncFileReader;
use parquet::arrow::{ParquetRecordBatchStreamBuilder, ProjectionMask};

use super::chunks::{ChunkId, Content, ScanKind};
use super::value_index::{BYTES_PER_ROW, MAX_ROWS, ValueIndex, add_hashes};
use super::{CacheUser, name_bit};
use crate::execution::log;
use crate::execution::statistics::Estimate;
use crate::execution::table::owner::Owner;
use crate::execution::table::readers::{lake_file, read_footer};

/// The most rows that a lookup may select in one file, and the values that it may have in any table.
const MAX_MATCHES: usize = 1_024;
/// The most values of a lookup in a large table.
const MAX_VALUES: usize = 16_384;
/// Scanning this many rows takes about as long as planning for one more value.
const ROWS_PER_VALUE: f64 = 64.0;
/// A column counts as a key if its values have at most this many rows on average.
const MAX_REPEATS: f64 = 32.0;
/// The most bytes that they have on average.
const MAX_WIDTH: f64 = 128.0;
/// The rows and files after which one query builds no further index, which bounds its delay.
const BUILD_ROWS: u64 = 4_000_000;
const BUILD_FILES: usize = 128;
/// The files that are read at a time.
const CONCURRENCY: usize = 16;

/// A file extension that lists, in ascending order, the only rows that can match a scan's filters.
/// It can include deleted rows.
pub(crate) struct Candidates(pub Vec<u64>);

/// A filter that limits a key to a few values.
pub(crate) struct Lookup {
    /// The column with its ID, which distinguishes its index from that of an earlier namesake.
    column: FieldRef,
    stored: SchemaRef,
    hashes: Vec<u64>,
    width: usize,
    table_rows: u64,
    is_eager: bool,
}

impl Lookup {
    /// Returns the lookup that a filter amounts to, if any.
    pub fn of(
        filter: &Expr,
        schema: &Schema,
        stored: &SchemaRef,
        table: &Estimate,
    ) -> Option<Self> {
        let (name, values) = listed_values(filter)?;
        let (position, column) = schema.fields().find(name)?;
        let estimate = table.columns.get(position)?;
        // Equal floats and intervals can have different hashes.
        let is_exact = matches!(
            column.data_type(),
            DataType::Int32 | DataType::Int64 | DataType::Decimal128(..) | DataType::Utf8
        );
        if !is_exact
            || values.len() > Self::paying_values(table, position)?.max(MAX_MATCHES)
            || values.iter().any(|value| value.data_type() != *column.data_type())
        {
            return None;
        }
        let values = values.into_iter().filter(|value| !value.is_null()).cloned();
        let mut hashes = Vec::new();
        add_hashes(&ScalarValue::iter_to_array(values).ok()?, &mut hashes).ok()?;
        Some(Self {
            column: Arc::clone(stored.fields().find(name)?.1),
            stored: Arc::clone(stored),
            hashes,
            width: estimate.width as usize,
            table_rows: table.rows as u64,
            is_eager: false,
        })
    }

    /// Returns up to how many values a lookup costs less than a scan, if the column is a key.
    pub fn paying_values(table: &Estimate, position: usize) -> Option<usize> {
        let column = table.columns.get(position)?;
        let rows = table.rows * (1.0 - column.null_fraction);
        let is_key = column.width <= MAX_WIDTH && column.distinct? * MAX_REPEATS >= rows;
        is_key.then(|| MAX_VALUES.min((table.rows / ROWS_PER_VALUE) as usize))
    }

    /// Makes the first lookup in a file build its index.
    pub fn eager(self) -> Self {
        Self { is_eager: true, ..self }
    }

    /// Returns the candidates in each file, or `None` for a file that must be scanned. The second
    /// lookup in a file builds its index.
    pub async fn locate(
        &self,
        files: &[&SilverFile],
        user: &CacheUser,
        readers: &dyn ParquetFileReaderFactory,
        runtime: &RuntimeEnv,
    ) -> Vec<Option<Candidates>> {
        let cache = &user.cache;
        let mut candidate_rows: Vec<_> = files.iter().map(|_| None).collect();
        // Indexes that evict each other would be rebuilt constantly.
        if cache.is_large((self.table_rows * BYTES_PER_ROW) as f64) {
            return candidate_rows;
        }
        let owner = Owner::of(&cache.catalog, user.tenant);
        let request = cache.next_scan();
        let name = name_bit(&format!("index of {}", self.column.name()));
        let mut builds = Vec::new();
        let mut build_rows = 0;
        for (at, file) in files.iter().map(|f| &f.file).enumerate() {
            let Some(id) = self.index_of(file) else { continue };
            let index = cache.chunks.lock().get(owner, ScanKind::Small, &id).pop().flatten();
            if let Some(index) = index {
                candidate_rows[at] = self.candidates(&index);
            } else if (self.is_eager || cache.admits(request, &id.file, name))
                && file.rows <= MAX_ROWS
                && !cache.is_large((file.rows * (BYTES_PER_ROW + 1)) as f64)
                && build_rows < BUILD_ROWS
                && builds.len() < BUILD_FILES
            {
                build_rows += file.rows;
                let build = self.build(file, readers, runtime, cache.batch_rows);
                builds.push(build.map(move |index| (at, id, index)).boxed());
            }
        }
        if builds.is_empty() {
            return candidate_rows;
        }
        let Ok(_turn) = cache.indexing.try_lock() else { return candidate_rows };
        let mut builds = futures::stream::iter(builds).buffer_unordered(CONCURRENCY);
        while let Some((at, id, index)) = builds.next().await {
            match index {
                Ok(index) => {
                    cache.chunks.lock().put(owner, ScanKind::Small, &id, 0, &index);
                    candidate_rows[at] = self.candidates(&index);
                }
                // The scan reports the error if it needs the same data.
                Err(error) => {
                    tracing::debug!(target: log::TABLE_COLUMNS_LOOKUP, %error, file = %id.file, "cannot index a column")
                }
            }
        }
        candidate_rows
    }

    pub(super) fn index_of(&self, file: &DataFile) -> Option<ChunkId> {
        let content = Content::Index(Arc::clone(&self.column));
        Some(ChunkId { file: Arc::new(Path::parse(&file.path).ok()?), content })
    }

    pub(super) fn candidates(&self, index: &ArrayRef) -> Option<Candidates> {
        let index = ValueIndex::from_array(index)?;
        let mut all = self.hashes.iter().flat_map(|hash| index.rows(*hash));
        let mut rows: Vec<u64> = all.by_ref().take(MAX_MATCHES).collect();
        rows.sort_unstable();
        rows.dedup();
        all.next().is_none().then_some(Candidates(rows))
    }

    /// Returns a placeholder if the file lacks the column or stores it with another type.
    async fn build(
        &self,
        file: &DataFile,
        readers: &dyn ParquetFileReaderFactory,
        runtime: &RuntimeEnv,
        batch_rows: usize,
    ) -> DfResult<ArrayRef> {
        let object = lake_file(&file.path, file.size, None)?;
        let footer = arrow_footer(runtime, &object).await?;
        let file_schema = footer.schema();
        let position = position_in(file_schema, &self.stored, &self.column);
        let Some(position) =
            position.filter(|at| file_schema.field(*at).data_type() == self.column.data_type())
        else {
            return Ok(Arc::new(NullArray::new(0)));
        };
        let rows = footer.metadata().file_metadata().num_rows() as u64;
        if rows > MAX_ROWS {
            return internal_err!("{} has more rows than the catalog records", file.path);
        }
        let memory = MemoryConsumer::new("ValueIndex").register(&runtime.memory_pool);
        // The values are held in their stored form while they are hashed.
        memory
            .try_grow(rows as usize * (self.width + size_of::<u64>() + BYTES_PER_ROW as usize))?;

        let column = ProjectionMask::roots(footer.parquet_schema(), [position]);
        let reader: Box<dyn AsyncFileReader> =
            readers.create_reader(0, object, None, &ExecutionPlanMetricsSet::new())?;
        let mut batches = ParquetRecordBatchStreamBuilder::new_with_metadata(reader, footer)
            .with_projection(column)
            .with_batch_size(batch_rows)
            .build()?;
        let mut hashes = Vec::with_capacity(rows as usize);
        while let Some(batch) = batches.try_next().await? {
            add_hashes(batch.column(0), &mut hashes)?;
            tokio::task::coop::consume_budget().await;
        }
        Ok(ValueIndex::build(&hashes).into_array())
    }
}

pub(super) async fn arrow_footer(
    runtime: &RuntimeEnv,
    file: &PartitionedFile,
) -> DfResult<ArrowReaderMetadata> {
    let footer = read_footer(runtime, file).await?;
    Ok(ArrowReaderMetadata::try_new(footer, ArrowReaderOptions::new())?)
}

/// Returns the position in a file of a column of the `stored` schema.
pub(super) fn position_in(file: &Schema, stored: &Schema, column: &FieldRef) -> Option<usize> {
    match stored.metadata().contains_key(FORMER_NAMES) {
        true => source_of(file, stored, column),
        false => file.index_of(column.name()).ok(),
    }
}

/// Matches `column = constant`, `column IN (constants)` and their disjunctions.
pub(crate) fn listed_values(filter: &Expr) -> Option<(&str, Vec<&ScalarValue>)> {
    let mut name = None;
    let mut values = Vec::new();
    for term in split_binary(filter, Operator::Or) {
        let (column, constants) = match term {
            Expr::BinaryExpr(test) if test.op == Operator::Eq => {
                (&test.left, std::slice::from_ref(test.right.as_ref()))
            }
            Expr::InList(test) if !test.negated => (&test.expr, test.list.as_slice()),
            _ => return None,
        };
        let column = column.try_as_col()?.name();
        if *name.get_or_insert(column) != column {
            return None;
        }
        for constant in constants {
            values.push(constant.as_literal()?);
        }
    }
    Some((name?, values))
}
