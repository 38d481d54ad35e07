//! Reads live or selected rows from Silver files.

use std::future::Future;
use std::ops::Range;
use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_schema::Schema;
use futures::stream::BoxStream;
use futures::{StreamExt, TryFutureExt, TryStreamExt};
use lakewright_proto::boxed;
use parquet::arrow::ProjectionMask;
use parquet::arrow::arrow_reader::{
    ArrowReaderMetadata, ArrowReaderOptions, RowSelection, RowSelectionPolicy,
};
use parquet::arrow::async_reader::ParquetRecordBatchStreamBuilder;
use parquet::file::metadata::PageIndexPolicy;
use roaring::RoaringTreemap;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;

use crate::deletion_vector;
use crate::error::{Result, StorageError};
use crate::object::Store;
use crate::parquet::Input;
use crate::table::DataFile;
use crate::table::adapt::align;

/// Rows per batch. Wide rows take kilobytes each, and a merge reads several files at once.
const BATCH: usize = 2_048;
/// Rows are decoded and then filtered only if selected and skipped runs are shorter than this on
/// average. The default of 32 suits fewer columns: constant ones cost almost nothing to skip.
const SELECTION: RowSelectionPolicy = RowSelectionPolicy::Auto { threshold: 6 };

/// Row numbers in ascending order.
pub(crate) type RowNumbers = Box<dyn Iterator<Item = u64> + Send>;

/// Streams the live rows in file order. `columns` optionally selects top-level columns.
#[boxed]
pub async fn live_rows(
    store: &Store,
    file: &DataFile,
    deleted: &RoaringTreemap,
    columns: Option<&[&str]>,
) -> Result<BoxStream<'static, Result<RecordBatch>>> {
    select(store, file, except(0..file.rows, deleted.clone()), columns, None).await
}

/// Like [`live_rows`], but selects and returns columns under the names that they have in `table`.
#[boxed]
pub async fn current_rows(
    store: &Store,
    file: &DataFile,
    deleted: &RoaringTreemap,
    columns: Option<&[&str]>,
    table: &Schema,
) -> Result<BoxStream<'static, Result<RecordBatch>>> {
    select(store, file, except(0..file.rows, deleted.clone()), columns, Some(table)).await
}

/// Like [`rows_at`], but selects and returns columns under the names that they have in `table`.
pub(crate) async fn current_rows_at(
    store: &Store,
    file: &DataFile,
    rows: &RoaringTreemap,
    columns: Option<&[&str]>,
    table: &Schema,
) -> Result<BoxStream<'static, Result<RecordBatch>>> {
    select(store, file, Box::new(rows.clone().into_iter()), columns, Some(table)).await
}

/// Returns the row numbers of a range without `deleted`.
pub(crate) fn except(rows: Range<u64>, deleted: RoaringTreemap) -> RowNumbers {
    let is_whole = deleted.is_empty();
    Box::new(rows.filter(move |row| is_whole || !deleted.contains(*row)))
}

/// Streams a range of an append-only table's file in order, skipping hidden rows.
#[boxed]
pub async fn rows_between(
    store: &Store,
    file: &DataFile,
    rows: Range<u64>,
    columns: &[&str],
) -> Result<BoxStream<'static, Result<RecordBatch>>> {
    let hidden = match file.hidden_vector() {
        Some(vector) => deletion_vector::read(store, &vector).await?,
        None => RoaringTreemap::new(),
    };
    select(store, file, except(rows, hidden), Some(columns), None).await
}

/// Streams the given rows in file order, reading only the pages that contain them.
#[boxed]
pub async fn rows_at(
    store: &Store,
    file: &DataFile,
    rows: &RoaringTreemap,
    columns: Option<&[&str]>,
) -> Result<BoxStream<'static, Result<RecordBatch>>> {
    select(store, file, Box::new(rows.clone().into_iter()), columns, None).await
}

/// Opens a stream in a background task that prefetches the next batch.
pub fn prefetch<F>(open: F) -> BoxStream<'static, Result<RecordBatch>>
where
    F: Future<Output = Result<BoxStream<'static, Result<RecordBatch>>>> + Send + 'static,
{
    let (give, take) = mpsc::channel(1);
    let reading = tokio::spawn(async move {
        let mut batches = open.try_flatten_stream().boxed();
        while let Some(batch) = batches.next().await {
            if give.send(batch).await.is_err() {
                return;
            }
        }
    });
    let next = |(mut take, reading): (mpsc::Receiver<_>, Option<JoinHandle<()>>)| async move {
        if let Some(batch) = take.recv().await {
            return Some((batch, (take, reading)));
        }
        // Report a failed reader task instead of silently dropping rows.
        let died = reading?.await.err()?;
        Some((Err(StorageError::corrupt("a row stream", died.to_string())), (take, None)))
    };
    futures::stream::unfold((take, Some(reading)), next).boxed()
}

/// Expands the selection for one row group at a time, because it can take 32 bytes per row.
/// With `table`, columns are selected and returned under their current names.
pub(crate) async fn select(
    store: &Store,
    file: &DataFile,
    rows: RowNumbers,
    columns: Option<&[&str]>,
    table: Option<&Schema>,
) -> Result<BoxStream<'static, Result<RecordBatch>>> {
    let mut reader = Input::open(Arc::clone(store.inner()), &file.path, file.size, false).await?;
    let options = ArrowReaderOptions::new().with_page_index_policy(PageIndexPolicy::Optional);
    let metadata = ArrowReaderMetadata::load_async(&mut reader, options).await?;
    let current = table.map(|table| align(metadata.schema(), table));
    let (mask, renamed) =
        match (current.filter(|current| current != metadata.schema().as_ref()), columns) {
            (Some(current), _) => {
                let is_wanted = |at: &usize| {
                    columns.is_none_or(|all| all.contains(&current.field(*at).name().as_str()))
                };
                let roots: Vec<usize> = (0..current.fields().len()).filter(is_wanted).collect();
                let renamed = Arc::new(current.project(&roots)?);
                (ProjectionMask::roots(metadata.parquet_schema(), roots), Some(renamed))
            }
            (None, Some(names)) => {
                (ProjectionMask::columns(metadata.parquet_schema(), names.iter().copied()), None)
            }
            (None, None) => (ProjectionMask::all(), None),
        };
    let groups = metadata.metadata().num_row_groups();
    let mut end = 0_u64;
    let mut rows = rows.peekable();
    let input = reader.clone();
    let open = move |group: usize| {
        let start = end;
        let count = metadata.metadata().row_group(group).num_rows() as u64;
        end += count;
        let wanted = std::iter::from_fn(|| rows.next_if(|row| *row < end));
        let ranges = wanted.map(|row| (row - start) as usize).map(|row| row..row + 1);
        let selection = RowSelection::from_consecutive_ranges(ranges, count as usize);
        if !selection.selects_any() {
            return None;
        }
        let mut builder =
            ParquetRecordBatchStreamBuilder::new_with_metadata(reader.clone(), metadata.clone())
                .with_batch_size(BATCH)
                .with_projection(mask.clone())
                .with_row_groups(vec![group]);
        if selection.skipped_row_count() > 0 {
            builder = builder.with_row_selection(selection).with_row_selection_policy(SELECTION);
        }
        Some(builder.build())
    };
    let streams = futures::stream::iter((0..groups).filter_map(open));
    let rename = move |batch: Result<RecordBatch>| match &renamed {
        Some(schema) if !schema.fields().is_empty() => {
            Ok(RecordBatch::try_new(Arc::clone(schema), batch?.columns().to_vec())?)
        }
        _ => batch,
    };
    Ok(streams.try_flatten().map_err(move |e| input.damaged(e)).map(rename).boxed())
}
