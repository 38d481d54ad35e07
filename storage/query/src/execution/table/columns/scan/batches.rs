//! Reads whole batches of a row group. Those that are not cached are decoded and offered to the cache.

use std::ops::Range;
use std::sync::Arc;

use arrow_array::{Array as _, ArrayRef, RecordBatch, RecordBatchOptions};
use arrow_schema::SchemaRef;
use datafusion::common::internal_err;
use datafusion::error::Result as DfResult;
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_expr::utils::collect_columns;
use datafusion_datasource::PartitionedFile;
use futures::TryStreamExt as _;
use parquet::arrow::arrow_reader::ArrowReaderMetadata;
use parquet::arrow::async_reader::AsyncFileReader;

use super::CachedScan;
use crate::execution::table::columns::chunks::{ChunkId, Content, ScanKind};
use crate::execution::table::columns::decoder::{Decoder, decoder};
use crate::execution::table::owner::Owner;

/// Some columns of a file.
pub(super) struct Columns {
    /// Their positions in ascending order, in which the decoder returns them.
    pub positions: Vec<usize>,
    pub schema: SchemaRef,
}

impl Columns {
    /// Returns the columns that expressions read.
    pub fn of(exprs: impl Iterator<Item = PhysicalExprRef>, file: &SchemaRef) -> DfResult<Self> {
        let mut positions: Vec<usize> =
            exprs.flat_map(|expr| collect_columns(&expr)).map(|column| column.index()).collect();
        positions.sort_unstable();
        positions.dedup();
        Ok(Self { schema: Arc::new(file.project(&positions)?), positions })
    }
}

/// A file that a scan reads through the cache.
pub(super) struct OpenFile {
    pub scan: Arc<CachedScan>,
    pub file: PartitionedFile,
    pub footer: ArrowReaderMetadata,
    pub owner: Owner,
    pub kind: ScanKind,
}

impl OpenFile {
    pub fn rows(&self, group: usize) -> usize {
        self.footer.metadata().row_group(group).num_rows().max(0) as usize
    }

    /// Returns the rows of a batch within its row group.
    pub fn range(&self, group: usize, batch: usize) -> Range<usize> {
        let size = self.scan.cache.batch_rows;
        batch * size..self.rows(group).min((batch + 1) * size)
    }

    fn decoder(&self, group: usize, columns: &[usize], batches: &[usize]) -> DfResult<Decoder> {
        let scan = &self.scan;
        let reader: Box<dyn AsyncFileReader> =
            scan.readers.create_reader(scan.partition, self.file.clone(), None, &scan.metrics)?;
        decoder(reader, &self.footer, group, columns, batches, scan.cache.batch_rows)
    }
}

/// A reader of some batches and columns of a row group.
pub(super) struct Batches {
    file: Arc<OpenFile>,
    group: usize,
    schema: SchemaRef,
    /// The cached batches of each column.
    cached: Vec<Vec<Option<ArrayRef>>>,
    /// The columns that lack a batch, with their positions in `cached`.
    missing: Vec<(usize, ChunkId)>,
    /// Returns the missing columns of each batch that lacks one.
    decoder: Option<Decoder>,
}

impl Batches {
    /// Prepares to read the given batches, in ascending order.
    pub fn open(
        file: &Arc<OpenFile>,
        group: usize,
        columns: &Columns,
        batches: &[usize],
    ) -> DfResult<Self> {
        let path = Arc::new(file.file.object_meta.location.clone());
        let has = |arrays: &[Option<ArrayRef>], at: usize| matches!(arrays.get(at), Some(Some(_)));
        let mut cached = Vec::new();
        let mut missing = Vec::new();
        for (at, column) in columns.positions.iter().copied().enumerate() {
            let id =
                ChunkId { file: Arc::clone(&path), content: Content::Values { group, column } };
            let arrays = file.scan.cache.chunks.lock().get(file.owner, file.kind, &id);
            if !batches.iter().all(|batch| has(&arrays, *batch)) {
                missing.push((at, id));
            }
            cached.push(arrays);
        }
        let mut incomplete = batches.to_vec();
        incomplete.retain(|batch| !cached.iter().all(|arrays| has(arrays, *batch)));
        let decoded: Vec<usize> = missing.iter().map(|(at, _)| columns.positions[*at]).collect();
        let decoder = match decoded.is_empty() {
            true => None,
            false => Some(file.decoder(group, &decoded, &incomplete)?),
        };
        let schema = Arc::clone(&columns.schema);
        Ok(Self { file: Arc::clone(file), group, schema, cached, missing, decoder })
    }

    /// Returns a batch. It must be called for each batch that `open` was given, in that order.
    pub async fn read(&mut self, batch: usize) -> DfResult<RecordBatch> {
        // A cached batch involves no I/O, so a long scan would not notice its cancellation.
        tokio::task::coop::consume_budget().await;
        let file = &self.file;
        let rows = self.file.range(self.group, batch).len();
        let mut arrays: Vec<Option<ArrayRef>> =
            self.cached.iter_mut().map(|arrays| arrays.get_mut(batch)?.take()).collect();
        match self.decoder.as_mut().filter(|_| arrays.iter().any(Option::is_none)) {
            None => file.scan.hits.add(rows),
            Some(decoder) => {
                let Some(decoded) = decoder.try_next().await?.filter(|b| b.num_rows() == rows)
                else {
                    return internal_err!("{} has fewer rows than its footer", file.file.path());
                };
                file.scan.misses.add(rows);
                for ((at, id), mut array) in self.missing.iter().zip(decoded.into_parts().1) {
                    array.shrink_to_fit();
                    file.scan.cache.chunks.lock().put(file.owner, file.kind, id, batch, &array);
                    arrays[*at] = Some(array);
                }
            }
        }
        let options = RecordBatchOptions::new().with_row_count(Some(rows));
        let schema = Arc::clone(&self.schema);
        let arrays = arrays.into_iter().flatten().collect();
        Ok(RecordBatch::try_new_with_options(schema, arrays, &options)?)
    }
}
