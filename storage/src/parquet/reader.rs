//! Reading a data file back: whole, by a range of record offsets, or by a list of them. Offsets are
//! found through the page index, so only the pages that hold them are fetched and decoded.

use std::ops::Range;
use std::sync::Arc;

use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use arrow_array::{ArrayRef, BooleanArray, RecordBatch};
use arrow_schema::{DataType, FieldRef, SchemaRef};
use bytes::Bytes;
use futures::stream::BoxStream;
use futures::{StreamExt, TryStreamExt};
use lakewright_proto::boxed;
use parquet::arrow::ProjectionMask;
use parquet::arrow::arrow_reader::{
    ArrowReaderMetadata, ArrowReaderOptions, RowSelection, RowSelector,
};
use parquet::arrow::async_reader::ParquetRecordBatchStreamBuilder;
use parquet::column::writer::ColumnCloseResult;
use parquet::file::metadata::{ColumnChunkMetaData, PageIndexPolicy, RowGroupMetaData};
use parquet::file::page_index::column_index::ColumnIndexMetaData;
use xxhash_rust::xxh3::xxh3_64;

use super::chunk::Chunk;
use super::constants::MAX_TEXT;
use super::footer::Footer;
use super::input::Input;
use crate::error::{Result, StorageError};
use crate::object::Store;
use crate::records::{MEMBER_OVERHEAD, is_member, with_payloads};

/// The column that addresses are looked up in.
const OFFSET: &str = "_offset";
/// Rows decoded at a time, at most.
const BATCH_ROWS: usize = 8192;
/// Approximate bytes decoded per batch, since payloads can be large.
const BATCH_BYTES: usize = 16 << 20;
/// The size up to which a remote file is fetched in one request when it is opened.
const WHOLE_BYTES: u64 = 128 << 10;

/// Returns whether a page of a column may hold a match.
type PageTest<'a> = &'a (dyn Fn(&ColumnIndexMetaData, usize) -> bool + Sync);

/// An opened data file: its metadata is read, its rows are not. Cheap to keep.
#[derive(Clone)]
pub struct FileReader {
    input: Input,
    path: String,
    metadata: ArrowReaderMetadata,
}

impl FileReader {
    /// Opens a file of known size (the catalog knows it).
    #[boxed]
    pub async fn open(store: &Store, path: &str, size: u64) -> Result<Self> {
        let is_whole = store.is_remote() && size <= WHOLE_BYTES;
        let input = Input::open(Arc::clone(store.inner()), path, size, is_whole).await?;
        let mut reader = Self::over(input, path).await?;
        if !is_whole {
            reader.input = reader.input.without_tail();
        }
        Ok(reader)
    }

    pub(crate) async fn over(input: Input, path: &str) -> Result<Self> {
        let footer = input.metadata(None, PageIndexPolicy::Optional).await?;
        let metadata = ArrowReaderMetadata::try_new(footer, ArrowReaderOptions::new());
        let metadata = metadata.map_err(|e| input.damaged(e))?;
        Ok(Self { input, path: path.to_owned(), metadata })
    }

    /// Returns Lakewright's footer metadata.
    pub fn footer(&self) -> Result<Footer> {
        Footer::decode(&self.path, self.metadata.metadata().file_metadata().key_value_metadata())
    }

    /// Rows in the file.
    pub fn rows(&self) -> u64 {
        u64::try_from(self.metadata.metadata().file_metadata().num_rows()).unwrap_or(0)
    }

    /// The stored columns. Reads replace a Bronze file's member columns with its payloads.
    pub fn schema(&self) -> &SchemaRef {
        self.metadata.schema()
    }

    /// All rows, in file order. `columns`: only these top-level ones.
    pub fn stream(
        &self,
        columns: Option<&[&str]>,
    ) -> Result<BoxStream<'static, Result<RecordBatch>>> {
        self.select(columns, None)
    }

    /// Returns the metadata of the row groups, including their statistics.
    pub fn row_groups(&self) -> &[RowGroupMetaData] {
        self.metadata.metadata().row_groups()
    }

    /// How many rows each row group has.
    pub fn groups(&self) -> Vec<u64> {
        self.metadata
            .metadata()
            .row_groups()
            .iter()
            .map(|g| u64::try_from(g.num_rows()).unwrap_or(0))
            .collect()
    }

    /// The rows of one row group as one batch. `columns`: only these top-level ones.
    #[boxed]
    pub async fn group(&self, group: usize, columns: &[&str]) -> Result<RecordBatch> {
        let b = self.builder(Some(columns))?.with_row_groups(vec![group]);
        let batches: Vec<RecordBatch> =
            b.build()?.map_err(|e| self.input.damaged(e)).try_collect().await?;
        let schema = batches.first().map_or_else(|| self.schema().clone(), RecordBatch::schema);
        Ok(arrow::compute::concat_batches(&schema, &batches)?)
    }

    /// Returns encoded column chunks by column index. The schema must not contain structs.
    #[boxed]
    pub async fn chunks(&self, group: usize, columns: &[usize]) -> Result<Vec<Chunk>> {
        let meta = self.metadata.metadata();
        let missing = || {
            StorageError::corrupt(
                &self.path,
                format!("its row group {group} does not have all columns"),
            )
        };
        let rows = meta.row_groups().get(group).ok_or_else(missing)?;
        let chunks_metadata: Vec<_> = columns
            .iter()
            .map(|c| rows.columns().get(*c))
            .collect::<Option<_>>()
            .ok_or_else(missing)?;
        let ranges: Vec<Range<u64>> =
            chunks_metadata.iter().map(|c| c.byte_range()).map(|(at, len)| at..at + len).collect();
        let bytes = self.input.read(&ranges).await?;
        let chunk = |((column, place), (range, bytes)): (
            (&usize, &ColumnChunkMetaData),
            (Range<u64>, Bytes),
        )| Chunk {
            first: range.start,
            bytes,
            close: ColumnCloseResult {
                bytes_written: range.end - range.start,
                rows_written: u64::try_from(rows.num_rows()).unwrap_or(0),
                metadata: place.clone(),
                bloom_filter: None,
                column_index: meta.column_index().and_then(|i| i.get(group)?.get(*column)).cloned(),
                offset_index: meta.offset_index().and_then(|i| i.get(group)?.get(*column)).cloned(),
            },
        };
        Ok(columns
            .iter()
            .zip(chunks_metadata)
            .zip(ranges.into_iter().zip(bytes))
            .map(chunk)
            .collect())
    }

    /// Reads the rows whose `_offset` is in the range, in file order.
    #[boxed]
    pub async fn read_range(
        &self,
        offsets: Range<u64>,
        columns: Option<&[&str]>,
    ) -> Result<BoxStream<'static, Result<RecordBatch>>> {
        let first = to_i64(offsets.start);
        let end = to_i64(offsets.end);
        self.matching(columns, |lo, hi| lo < end && hi >= first, |o| (first..end).contains(&o))
            .await
    }

    /// Reads the rows at the given sorted offsets. Missing offsets are skipped, so check the row
    /// count if all are required.
    #[boxed]
    pub async fn read_offsets(
        &self,
        offsets: &[u64],
        columns: Option<&[&str]>,
    ) -> Result<BoxStream<'static, Result<RecordBatch>>> {
        let wanted: Vec<i64> = offsets.iter().map(|o| to_i64(*o)).collect();
        let may = |lo: i64, hi: i64| {
            wanted.partition_point(|o| *o < lo) < wanted.partition_point(|o| *o <= hi)
        };
        self.matching(columns, may, |o| wanted.binary_search(&o).is_ok()).await
    }

    /// Reads the rows in which a text column has one of the sorted `values`.
    #[boxed]
    pub async fn read_texts(
        &self,
        column: &str,
        values: &[String],
        columns: Option<&[&str]>,
    ) -> Result<BoxStream<'static, Result<RecordBatch>>> {
        let may = |index: &ColumnIndexMetaData, page: usize| {
            let ColumnIndexMetaData::BYTE_ARRAY(index) = index else { return true };
            index.min_value(page).zip(index.max_value(page)).is_none_or(|(lo, hi)| {
                values.partition_point(|v| v.as_bytes() < lo)
                    < values.partition_point(|v| v.as_bytes() <= hi)
            })
        };
        // A sparse table of hashes spares nearly all rows the search.
        let mut is_used = vec![false; (values.len() * 64).min(1 << 22).next_power_of_two()];
        let mask = is_used.len() - 1;
        let slot = move |text: &str| xxh3_64(text.as_bytes()) as usize & mask;
        values.iter().for_each(|value| is_used[slot(value)] = true);
        let test = |texts: &ArrayRef| {
            let is_listed = |text: &str| {
                is_used[slot(text)] && values.binary_search_by(|v| v.as_str().cmp(text)).is_ok()
            };
            Some(BooleanArray::from_unary(texts.as_string_opt::<i32>()?, is_listed))
        };
        self.read_where(column, &may, &test, columns).await
    }

    /// Reads the rows in which a boolean column is false.
    #[boxed]
    pub async fn read_false(
        &self,
        column: &str,
        columns: Option<&[&str]>,
    ) -> Result<BoxStream<'static, Result<RecordBatch>>> {
        let test = |values: &ArrayRef| arrow::compute::not(values.as_boolean_opt()?).ok();
        self.read_where(column, &|_, _| true, &test, columns).await
    }

    /// Reads the rows whose `_offset` matches.
    async fn matching(
        &self,
        columns: Option<&[&str]>,
        page_may: impl Fn(i64, i64) -> bool + Sync,
        row_does: impl Fn(i64) -> bool + Sync,
    ) -> Result<BoxStream<'static, Result<RecordBatch>>> {
        let may = |index: &ColumnIndexMetaData, page: usize| {
            let ColumnIndexMetaData::INT64(index) = index else { return true };
            index
                .min_value(page)
                .zip(index.max_value(page))
                .is_none_or(|(lo, hi)| page_may(*lo, *hi))
        };
        let test = |offsets: &ArrayRef| {
            Some(BooleanArray::from_unary(offsets.as_primitive_opt::<Int64Type>()?, &row_does))
        };
        self.read_where(OFFSET, &may, &test, columns).await
    }

    /// Tests one column in the pages that may match, then reads exactly the rows that do. The test
    /// returns `None` for a column of another type.
    async fn read_where(
        &self,
        column: &str,
        page_may: PageTest<'_>,
        test: &(dyn Fn(&ArrayRef) -> Option<BooleanArray> + Sync),
        columns: Option<&[&str]>,
    ) -> Result<BoxStream<'static, Result<RecordBatch>>> {
        let candidates = self.candidate_rows(column, page_may);
        let mut tested = self.select(Some(&[column]), Some(selection(&candidates)))?;
        // The positions of the matches among the candidates.
        let mut hits = Vec::<Range<usize>>::new();
        let mut seen = 0;
        while let Some(batch) = tested.try_next().await? {
            let tested = batch.columns().first().and_then(test).ok_or_else(|| {
                StorageError::corrupt(&self.path, format!("it has no valid column {column}"))
            })?;
            let (bits, nulls) = tested.into_parts();
            let matching = match nulls {
                Some(nulls) => &bits & nulls.inner(),
                None => bits,
            };
            hits.extend(matching.set_slices().map(|(start, end)| seen + start..seen + end));
            seen += batch.num_rows();
        }
        if seen != candidates.iter().map(Range::len).sum::<usize>() {
            return Err(StorageError::corrupt(
                &self.path,
                "it has fewer rows than its footer lists",
            ));
        }
        let hits = RowSelection::from_consecutive_ranges(hits.into_iter(), seen);
        self.select(columns, Some(selection(&candidates).and_then(&hits)))
    }

    /// Row ranges whose page may hold a match, by the page index; whole row groups without one.
    fn candidate_rows(&self, name: &str, page_may: PageTest<'_>) -> Vec<Range<usize>> {
        let meta = self.metadata.metadata();
        let column = meta
            .file_metadata()
            .schema_descr()
            .columns()
            .iter()
            .position(|c| c.path().string() == name);
        let mut out: Vec<Range<usize>> = Vec::new();
        let mut push = |r: Range<usize>| match out.last_mut() {
            Some(last) if last.end == r.start => last.end = r.end,
            _ => out.push(r),
        };
        let mut start = 0usize;
        for (g, group) in meta.row_groups().iter().enumerate() {
            let end = start + usize::try_from(group.num_rows()).unwrap_or(0);
            let pages = column.and_then(|c| {
                let index = meta.column_index()?.get(g)?.get(c)?;
                let places = meta.offset_index()?.get(g)?.get(c)?.page_locations();
                (!places.is_empty()).then_some((index, places))
            });
            match pages {
                None => push(start..end),
                Some((index, places)) => {
                    for (p, place) in places.iter().enumerate() {
                        let row = |at: i64| start + usize::try_from(at).unwrap_or(0);
                        if page_may(index, p) {
                            push(
                                row(place.first_row_index)
                                    ..places.get(p + 1).map_or(end, |n| row(n.first_row_index)),
                            );
                        }
                    }
                }
            }
            start = end;
        }
        out
    }

    /// Returns a batch size that fits `BATCH_BYTES` for the row group with the largest rows.
    fn batch_rows(&self) -> usize {
        let bytes_a_row = |g: &RowGroupMetaData| {
            g.total_byte_size() / g.num_rows().max(1) + self.rendered_bytes(g)
        };
        let largest =
            self.metadata.metadata().row_groups().iter().map(bytes_a_row).max().unwrap_or(0);
        (BATCH_BYTES / usize::try_from(largest).unwrap_or(0).max(1)).clamp(1, BATCH_ROWS)
    }

    /// Estimates the payload that the member columns give a row. Their encoding hides repeated text.
    fn rendered_bytes(&self, group: &RowGroupMetaData) -> i64 {
        let columns = self.schema().fields().iter().zip(group.columns());
        let bytes = |(field, chunk): (&FieldRef, &ColumnChunkMetaData)| {
            let text = match chunk.unencoded_byte_array_data_bytes() {
                Some(all) => all / group.num_rows().max(1),
                // A constant column has only its dictionary.
                None if field.data_type() == &DataType::Utf8 => {
                    chunk.uncompressed_size().min(MAX_TEXT as i64)
                }
                None => 0,
            };
            text + (field.name().len() + MEMBER_OVERHEAD) as i64
        };
        columns.filter(|(field, _)| is_member(field)).map(bytes).sum()
    }

    fn builder(&self, columns: Option<&[&str]>) -> Result<ParquetRecordBatchStreamBuilder<Input>> {
        let input = self.input.clone();
        let b = ParquetRecordBatchStreamBuilder::new_with_metadata(input, self.metadata.clone())
            .with_batch_size(self.batch_rows());
        Ok(match columns {
            Some(names) => {
                let schema = self.metadata.metadata().file_metadata().schema_descr();
                b.with_projection(ProjectionMask::columns(schema, names.iter().copied()))
            }
            None => b,
        })
    }

    fn select(
        &self,
        columns: Option<&[&str]>,
        rows: Option<RowSelection>,
    ) -> Result<BoxStream<'static, Result<RecordBatch>>> {
        if rows.as_ref().is_some_and(|r| !r.selects_any()) {
            return Ok(futures::stream::empty().boxed());
        }
        let members = self.schema().fields().iter().filter(|field| is_member(field));
        let stored = columns.map(|names| {
            let members = members.filter(|_| names.contains(&"payload"));
            Vec::from_iter(names.iter().copied().chain(members.map(|field| field.name().as_str())))
        });
        let batches = self.select_stored(stored.as_deref(), rows)?;
        Ok(batches.map(|batch| Ok(with_payloads(&batch?)?)).boxed())
    }

    /// Reads all rows with the columns that the file stores.
    pub fn stream_stored(&self) -> Result<BoxStream<'static, Result<RecordBatch>>> {
        self.select_stored(None, None)
    }

    fn select_stored(
        &self,
        columns: Option<&[&str]>,
        rows: Option<RowSelection>,
    ) -> Result<BoxStream<'static, Result<RecordBatch>>> {
        let mut b = self.builder(columns)?;
        if let Some(rows) = rows {
            b = b.with_row_selection(rows);
        }
        let input = self.input.clone();
        Ok(b.build()?.map_err(move |e| input.damaged(e)).boxed())
    }
}

fn selection(ranges: &[Range<usize>]) -> RowSelection {
    let mut at = 0;
    let mut selectors = Vec::with_capacity(ranges.len() * 2);
    for r in ranges {
        selectors.extend([RowSelector::skip(r.start - at), RowSelector::select(r.len())]);
        at = r.end;
    }
    RowSelection::from(selectors)
}

fn to_i64(offset: u64) -> i64 {
    i64::try_from(offset).unwrap_or(i64::MAX)
}
