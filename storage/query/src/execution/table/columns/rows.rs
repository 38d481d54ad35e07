//! Reads single rows through the column cache.

use std::sync::Arc;

use arrow::compute::take;
use arrow_array::{Array as _, ArrayRef, RecordBatch, UInt64Array, new_null_array};
use arrow_schema::{Schema, SchemaRef};
use datafusion::datasource::physical_plan::ParquetFileReaderFactory;
use datafusion::execution::runtime_env::RuntimeEnv;
use datafusion::physical_plan::metrics::ExecutionPlanMetricsSet;
use datafusion_datasource::PartitionedFile;
use futures::TryStreamExt as _;
use lakewright_proto::TenantId;
use lakewright_storage::table::DataFile;
use object_store::path::Path;
use parquet::arrow::async_reader::AsyncFileReader;

use super::ColumnCache;
use super::chunks::{ChunkId, Content, ScanKind};
use super::decoder::decoder;
use super::lookup::{Candidates, Lookup, arrow_footer, position_in};
use super::scan::WIDE_ROW;
use crate::execution::table::owner::Owner;
use crate::execution::table::readers::lake_file;

/// Where a file has the columns of a reader.
pub(crate) struct FileLayout {
    file: PartitionedFile,
    path: Arc<Path>,
    /// `None` for a column that was added after the file was written.
    positions: Vec<Option<usize>>,
    group_rows: Vec<usize>,
}

pub(crate) struct RowAddress {
    layout: Arc<FileLayout>,
    group: usize,
    /// The position in the row group.
    row: usize,
}

impl FileLayout {
    pub fn address(self: Arc<Self>, mut row: usize) -> Option<RowAddress> {
        let mut group = 0;
        while let Some(rest) = row.checked_sub(*self.group_rows.get(group)?) {
            row = rest;
            group += 1;
        }
        Some(RowAddress { layout: self, group, row })
    }
}

impl RowAddress {
    fn chunk(&self, column: usize) -> ChunkId {
        let content = Content::Values { group: self.group, column };
        ChunkId { file: Arc::clone(&self.layout.path), content }
    }
}

/// A reader of some columns of one table.
pub(crate) struct RowReader {
    cache: Arc<ColumnCache>,
    owner: Owner,
    columns: SchemaRef,
    kind: ScanKind,
    /// A batch of wide rows spans many pages, so such a row is decoded alone and is not cached.
    is_wide: bool,
}

impl RowReader {
    /// The table has about `rows` rows, with `width` bytes in these columns.
    pub fn new(
        cache: Arc<ColumnCache>,
        tenant: TenantId,
        columns: SchemaRef,
        width: f64,
        rows: f64,
    ) -> Self {
        let owner = Owner::of(&cache.catalog, tenant);
        let kind = if cache.is_large(width * rows) { ScanKind::Large } else { ScanKind::Small };
        Self { cache, owner, columns, kind, is_wide: width >= WIDE_ROW }
    }

    /// Returns `None` unless the file's index is cached.
    pub fn candidates(&self, lookup: &Lookup, file: &DataFile) -> Option<Candidates> {
        let id = lookup.index_of(file)?;
        let index = self.cache.chunks.lock().get(self.owner, ScanKind::Small, &id).pop()??;
        lookup.candidates(&index)
    }

    /// Returns `None` if the file stores a column with another type.
    pub async fn layout(
        &self,
        file: &DataFile,
        stored: &Schema,
        runtime: &RuntimeEnv,
    ) -> Option<FileLayout> {
        let file = lake_file(&file.path, file.size, None).ok()?;
        let footer = arrow_footer(runtime, &file).await.ok()?;
        let file_schema = footer.schema();
        let mut positions = Vec::new();
        for column in self.columns.fields() {
            let position = position_in(file_schema, stored, stored.fields().find(column.name())?.1);
            if position.is_some_and(|at| file_schema.field(at).data_type() != column.data_type()) {
                return None;
            }
            positions.push(position);
        }
        let groups = footer.metadata().row_groups().iter();
        let group_rows = groups.map(|group| group.num_rows().max(0) as usize).collect();
        let path = Arc::new(file.object_meta.location.clone());
        Some(FileLayout { file, path, positions, group_rows })
    }

    pub fn cached(&self, address: &RowAddress) -> Option<RecordBatch> {
        let size = self.cache.batch_rows;
        self.assemble(address, address.row % size, &|column| {
            let id = address.chunk(column);
            let batches = self.cache.chunks.lock().get(self.owner, self.kind, &id);
            batches.into_iter().nth(address.row / size).flatten()
        })
    }

    /// Decodes a row, and offers its batch to the cache.
    pub async fn decode(
        &self,
        address: &RowAddress,
        readers: &dyn ParquetFileReaderFactory,
        runtime: &RuntimeEnv,
    ) -> Option<RecordBatch> {
        let layout = &address.layout;
        let footer = arrow_footer(runtime, &layout.file).await.ok()?;
        let size = if self.is_wide { 1 } else { self.cache.batch_rows };
        let batch = address.row / size;
        let mut columns: Vec<usize> = layout.positions.iter().flatten().copied().collect();
        columns.sort_unstable();
        columns.dedup();
        let metrics = ExecutionPlanMetricsSet::new();
        let reader: Box<dyn AsyncFileReader> =
            readers.create_reader(0, layout.file.clone(), None, &metrics).ok()?;
        let mut batches = decoder(reader, &footer, address.group, &columns, &[batch], size).ok()?;
        let (_, mut arrays, rows) = batches.try_next().await.ok()??.into_parts();
        if rows != size.min(layout.group_rows[address.group] - batch * size) {
            return None;
        }
        if !self.is_wide {
            for (column, array) in columns.iter().zip(&mut arrays) {
                array.shrink_to_fit();
                let id = address.chunk(*column);
                self.cache.chunks.lock().put(self.owner, self.kind, &id, batch, array);
            }
        }
        self.assemble(address, address.row % size, &|column| {
            arrays.get(columns.binary_search(&column).ok()?).cloned()
        })
    }

    /// Copies the value at `offset` from the batch of each of the file's columns.
    fn assemble(
        &self,
        address: &RowAddress,
        offset: usize,
        batch_of: &dyn Fn(usize) -> Option<ArrayRef>,
    ) -> Option<RecordBatch> {
        let offset = UInt64Array::from(vec![offset as u64]);
        let mut values = Vec::new();
        for (position, field) in address.layout.positions.iter().zip(self.columns.fields()) {
            values.push(match position {
                Some(column) => take(batch_of(*column)?.as_ref(), &offset, None).ok()?,
                None => new_null_array(field.data_type(), 1),
            });
        }
        RecordBatch::try_new(Arc::clone(&self.columns), values).ok()
    }
}
