//! Reads the few rows that have given values in some columns, without a scan operator.
//!
//! Each method returns `None` if only a scan can do its work.

use std::collections::HashMap;
use std::sync::Arc;

use arrow::compute::concat_batches;
use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use datafusion::common::ScalarValue;
use datafusion::datasource::physical_plan::ParquetSource;
use datafusion::execution::SessionState;
use datafusion::logical_expr::{Expr, ident, lit};
use lakewright_proto::{FileId, boxed};
use lakewright_storage::table::DataFile;
use parking_lot::Mutex;

use super::{FEW_ROWS, SnapshotTable};
use crate::execution::opaque::Opaque;
use crate::execution::statistics::Estimate;
use crate::execution::table::columns::ColumnCache;
use crate::execution::table::columns::lookup::Lookup;
use crate::execution::table::columns::rows::{FileLayout, RowAddress, RowReader};
use crate::execution::table::source::LakeSource;

/// The most files of a table. Their indexes are searched on the caller's thread.
const MAX_FILES: usize = 1_024;
/// Small files have no statistics. Up to this size, a table is indexed without them.
const SMALL_ROWS: f64 = 32_768.0;

pub(crate) struct KeyReader {
    table: Opaque<Arc<SnapshotTable>>,
    state: Opaque<SessionState>,
    columns: SchemaRef,
    /// The positions in `columns` of those that are compared.
    keys: Vec<usize>,
    estimate: Estimate,
    rows: RowReader,
    layouts: Mutex<HashMap<FileId, Arc<FileLayout>>>,
}

impl KeyReader {
    pub fn new(
        table: Arc<SnapshotTable>,
        state: Opaque<SessionState>,
        columns: SchemaRef,
        keys: &[&str],
    ) -> Option<Self> {
        let is_plain = table.loss.is_none() && !table.has_unknown_names() && !table.has_shared_days;
        if !is_plain || table.files() > MAX_FILES {
            return None;
        }
        let mut estimate = Estimate::clone(&table.estimate().0);
        let assumed = (estimate.rows <= SMALL_ROWS).then_some(estimate.rows);
        for column in &mut estimate.columns {
            column.distinct = column.distinct.or(assumed);
        }
        let mut width = 0.0;
        for field in columns.fields() {
            let (at, _) = table.schema.file_schema().fields().find(field.name())?;
            width += estimate.columns.get(at)?.width;
        }
        let cache = state.config().get_extension::<ColumnCache>()?;
        let tenant = table.table().tenant_id;
        let rows = RowReader::new(cache, tenant, Arc::clone(&columns), width, estimate.rows);
        let keys = keys.iter().map(|key| columns.index_of(key).ok()).collect::<Option<_>>()?;
        Some(Self {
            table: Opaque::new(table),
            state,
            columns,
            keys,
            estimate,
            rows,
            layouts: Mutex::default(),
        })
    }

    fn filters(&self, values: &[ScalarValue]) -> Vec<Expr> {
        let names = self.keys.iter().map(|key| self.columns.field(*key).name().as_str());
        names.zip(values).map(|(name, value)| ident(name).eq(lit(value.clone()))).collect()
    }

    fn lookup(&self, filters: &[Expr]) -> Option<Lookup> {
        let schema = self.table.schema.file_schema();
        filters.iter().find_map(|test| Lookup::of(test, schema, &self.table.stored, &self.estimate))
    }

    fn source(&self) -> Option<LakeSource> {
        let state: &SessionState = &self.state;
        let parquet = ParquetSource::new(self.table.schema.clone());
        LakeSource::new(parquet, state, self.table.table().tenant_id, &self.table.deletes).ok()
    }

    /// Returns whether this reader uses an index that no scan builds.
    pub fn has_own_index(&self, values: &[ScalarValue]) -> bool {
        let state: &SessionState = &self.state;
        let filters = self.filters(values);
        self.lookup(&filters).is_some() && self.table.lookup(state, &filters).is_none()
    }

    /// Requests the index of each file, as a scan would.
    #[boxed]
    pub async fn request_indexes(&self, values: &[ScalarValue]) {
        let files = Vec::from_iter(&self.table.snapshot.files);
        let lookup = self.lookup(&self.filters(values));
        if let Some(source) = self.source() {
            source.locate(lookup, &files).await;
        }
    }

    /// Returns the live rows that may have these values, in the order of a scan.
    #[boxed]
    pub async fn locate(&self, values: &[ScalarValue]) -> Option<Vec<RowAddress>> {
        let state: &SessionState = &self.state;
        let filters = self.filters(values);
        let lookup = self.lookup(&filters)?;
        let mut addresses = Vec::new();
        for stored in self.table.prune_files(state, &filters).await.ok()? {
            let mut rows = self.rows.candidates(&lookup, &stored.file)?.0;
            if let (Some(vector), false) = (&stored.vector, rows.is_empty()) {
                let deleted = self.table.deletes.deleted(vector).await.ok()?;
                if deleted.max() >= Some(stored.file.rows) {
                    return None;
                }
                rows.retain(|row| !deleted.contains(*row));
            }
            if addresses.len() + rows.len() > FEW_ROWS {
                return None;
            }
            for row in rows {
                addresses.push(self.layout(&stored.file).await?.address(row as usize)?);
            }
        }
        Some(addresses)
    }

    async fn layout(&self, file: &DataFile) -> Option<Arc<FileLayout>> {
        let cached = self.layouts.lock().get(&file.id).cloned();
        if cached.is_some() {
            return cached;
        }
        let layout = self.rows.layout(file, &self.table.stored, self.state.runtime_env()).await?;
        let layout = Arc::new(layout);
        self.layouts.lock().insert(file.id, Arc::clone(&layout));
        Some(layout)
    }

    /// Returns a row if the column cache has all of it.
    pub fn cached(&self, address: &RowAddress) -> Option<RecordBatch> {
        self.rows.cached(address)
    }

    /// Reads a row from its file.
    #[boxed]
    pub async fn decode(&self, address: &RowAddress) -> Option<RecordBatch> {
        let readers = self.source()?.readers()?;
        self.rows.decode(address, readers.as_ref(), self.state.runtime_env()).await
    }

    /// Returns up to `limit` of the single rows that have these values. An index has only hashes.
    pub fn matching(
        &self,
        rows: &[RecordBatch],
        values: &[ScalarValue],
        limit: usize,
    ) -> Option<RecordBatch> {
        let mut matches = Vec::new();
        for row in rows {
            let row_key =
                self.keys.iter().map(|key| ScalarValue::try_from_array(row.column(*key), 0));
            if row_key.collect::<Result<Vec<_>, _>>().ok()?.as_slice() == values {
                matches.push(row);
            }
        }
        matches.truncate(limit);
        concat_batches(&self.columns, matches).ok()
    }
}
