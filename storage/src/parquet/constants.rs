//! Encodes a column that is constant within each batch, as most system columns are, without work
//! per row. It uses only Parquet's original encodings, which every engine reads.

use arrow::compute::{cast, take};
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Int64Type, TimestampMicrosecondType};
use arrow_array::{Array as _, ArrayRef, UInt32Array};
use arrow_schema::{DataType, Field, TimeUnit};
use parquet::arrow::arrow_writer::{ArrowColumnWriter, compute_leaves};
use parquet::basic::{Compression, Encoding, PageType, Type};
use parquet::column::page::{CompressedPage, Page, PageWriteSpec, PageWriter as _};
use parquet::column::writer::ColumnCloseResult;
use parquet::data_type::ByteArray;
use parquet::file::metadata::{
    ColumnChunkMetaData, ColumnChunkMetaDataBuilder, ColumnIndexBuilder, OffsetIndexBuilder,
    PageEncodingStats,
};
use parquet::file::statistics::Statistics;
use parquet::file::writer::{SerializedPageWriter, TrackedWrite};
use parquet::schema::types::ColumnDescPtr;

use super::chunk::Chunk;
use super::pages::varint;
use super::profile::STATISTICS_BYTES;
use super::repeated::is_shared;
use crate::error::Result;

/// The minimum size of the first batch. A smaller one may be constant by chance.
const MIN_ROWS: usize = 64;
/// The maximum number of runs, so that a dictionary index fits in a byte.
const MAX_RUNS: usize = 256;
/// The maximum length of a column's only text. Other runs must be short enough for statistics.
pub(super) const MAX_TEXT: usize = 4_096;
/// The maximum number of rows in a page.
const PAGE_ROWS: usize = 20_000;
/// The number of rows that are expanded at a time for the ordinary encoder.
const REPLAY_ROWS: usize = 1_024;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Value {
    /// A null or an empty list, with its definition level.
    Absent(u8),
    Integer(i64),
    Text(String),
}

impl Value {
    /// Returns the value that all rows have, if there is one of a supported type.
    fn of(field: &Field, column: &ArrayRef) -> Option<Self> {
        let rest = column.len().checked_sub(1)?;
        if column.null_count() > 0 {
            return (column.null_count() > rest && field.is_nullable()).then_some(Self::Absent(0));
        }
        if column.as_list_opt::<i32>().is_some() {
            return repeats_first(column).then_some(Self::Absent(u8::from(field.is_nullable())));
        }
        let text = |text: &str| (text.len() <= MAX_TEXT).then(|| Self::Text(text.to_owned()));
        let first = match (field.data_type(), column.data_type()) {
            (DataType::Int64, _) => Self::Integer(column.as_primitive_opt::<Int64Type>()?.value(0)),
            (DataType::Timestamp(TimeUnit::Microsecond, _), _) => {
                Self::Integer(column.as_primitive_opt::<TimestampMicrosecondType>()?.value(0))
            }
            (DataType::Utf8, DataType::Utf8) => text(column.as_string::<i32>().value(0))?,
            (DataType::Utf8, DataType::Utf8View) => text(column.as_string_view().value(0))?,
            _ => return None,
        };
        repeats_first(column).then_some(first)
    }

    fn is_present(&self) -> bool {
        !matches!(self, Self::Absent(_))
    }

    fn is_long(&self) -> bool {
        matches!(self, Self::Text(text) if text.len() > STATISTICS_BYTES)
    }

    /// Returns whether the value can share a chunk with others.
    fn mixes(&self) -> bool {
        self.is_present() && !self.is_long()
    }

    fn bytes(&self) -> Vec<u8> {
        match self {
            Self::Absent(_) => Vec::new(),
            Self::Integer(number) => number.to_le_bytes().to_vec(),
            Self::Text(text) => text.as_bytes().to_vec(),
        }
    }
}

/// Returns whether a column is long and has one value. A list counts only if it is empty.
pub fn is_constant(column: &ArrayRef) -> bool {
    let kind = column.data_type();
    column.len() >= MIN_ROWS
        && (kind.is_primitive() || matches!(kind, DataType::Utf8 | DataType::List(_)))
        && match column.null_count() {
            0 => repeats_first(column),
            nulls => nulls == column.len(),
        }
}

/// Returns whether this encoder has written a chunk of nulls or of empty lists. The ordinary encoder
/// also counts a list's null element as a null, but it compresses, and adds a histogram of levels.
pub fn is_absent_run(chunk: &ColumnChunkMetaData) -> bool {
    let nulls = chunk.statistics().and_then(Statistics::null_count_opt);
    chunk.compression() == Compression::UNCOMPRESSED
        && chunk.definition_level_histogram().is_none()
        && nulls == Some(chunk.num_values() as u64)
}

/// Returns whether all values of a column that has rows and no nulls equal the first.
fn repeats_first(column: &ArrayRef) -> bool {
    let rest = column.len() - 1;
    if let Some(lists) = column.as_list_opt::<i32>() {
        return lists.value_offsets()[0] == lists.value_offsets()[rest + 1];
    }
    let Some(texts) = column.as_string_opt::<i32>() else {
        return column.slice(0, rest).to_data() == column.slice(1, rest).to_data();
    };
    if is_shared(texts) {
        return true;
    }
    // One comparison of the buffer is much faster than one for each row.
    let offsets = texts.value_offsets();
    let length = texts.value_length(0);
    let bytes = &texts.value_data()[offsets[0] as usize..offsets[texts.len()] as usize];
    bytes.starts_with(&bytes[length as usize..])
        && offsets.windows(2).all(|pair| pair[1] - pair[0] == length)
}

struct Run {
    value: Value,
    /// The value as an array of one row.
    row: ArrayRef,
    rows: usize,
}

/// The values of a column in one row group, as runs.
pub(super) struct Constants {
    column: ColumnDescPtr,
    runs: Vec<Run>,
}

impl Constants {
    /// Starts a column, if its physical type is supported.
    pub fn new(column: ColumnDescPtr) -> Option<Self> {
        let is_supported = matches!(column.physical_type(), Type::INT64 | Type::BYTE_ARRAY);
        is_supported.then_some(Self { column, runs: Vec::new() })
    }

    /// Adds rows. Returns false, without adding any, if they need the ordinary encoder.
    pub fn push(&mut self, field: &Field, values: &ArrayRef) -> Result<bool> {
        let Some(value) = Value::of(field, values) else { return Ok(false) };
        let has_room = self.runs.len() < MAX_RUNS;
        let starts_run = match self.runs.last_mut() {
            Some(last) if last.value == value => {
                last.rows += values.len();
                return Ok(true);
            }
            Some(last) => has_room && last.value.mixes() && value.mixes(),
            None => values.len() >= MIN_ROWS,
        };
        if starts_run {
            // A slice or a view would keep the whole batch in memory.
            let first = take(values, &UInt32Array::from_value(0, 1), None)?;
            let row = cast(&first, field.data_type())?;
            self.runs.push(Run { value, row, rows: values.len() });
        }
        Ok(starts_run)
    }

    /// Passes the rows to the ordinary encoder.
    pub fn replay(&self, field: &Field, writer: &mut ArrowColumnWriter) -> Result<()> {
        for (run, rows) in self.pieces(REPLAY_ROWS) {
            let values = take(&run.row, &UInt32Array::from_value(0, rows), None)?;
            compute_leaves(field, &values)?.iter().try_for_each(|leaf| writer.write(leaf))?;
        }
        Ok(())
    }

    /// Splits the runs into pieces of at most `limit` rows.
    fn pieces(&self, limit: usize) -> impl Iterator<Item = (&Run, usize)> {
        self.runs.iter().flat_map(move |run| {
            (0..run.rows).step_by(limit).map(move |at| (run, limit.min(run.rows - at)))
        })
    }

    /// Encodes the column. Its pages take a few bytes each, so they are not compressed.
    pub fn chunk(&self) -> Result<Chunk> {
        let values = self.runs.iter().map(|run| &run.value);
        let mut dictionary: Vec<&Value> = values.filter(|value| value.is_present()).collect();
        dictionary.sort_unstable();
        dictionary.dedup();
        let mut sink = TrackedWrite::new(Vec::new());
        if !dictionary.is_empty() {
            write_page(&mut sink, dictionary_page(&dictionary))?;
        }
        let data_offset = sink.bytes_written();
        let mut offsets = OffsetIndexBuilder::new();
        let mut bounds = ColumnIndexBuilder::new(self.column.physical_type());
        for (Run { value, .. }, rows) in self.pieces(PAGE_ROWS) {
            let page = write_page(&mut sink, self.data_page(value, rows, &dictionary))?;
            offsets.append_offset_and_size(page.offset as i64, page.compressed_size as i32);
            offsets.append_row_count(rows as i64);
            let nulls = if dictionary.is_empty() { rows as i64 } else { 0 };
            bounds.append(dictionary.is_empty(), value.bytes(), value.bytes(), nulls);
        }
        let bytes: Vec<u8> = sink.into_inner()?;
        let metadata = self
            .metadata(&dictionary)
            .set_total_compressed_size(bytes.len() as i64)
            .set_total_uncompressed_size(bytes.len() as i64)
            .set_data_page_offset(data_offset as i64)
            .build()?;
        let close = ColumnCloseResult {
            bytes_written: bytes.len() as u64,
            rows_written: self.rows(),
            column_index: metadata.statistics().map(|_| bounds.build()).transpose()?,
            offset_index: Some(offsets.build()),
            bloom_filter: None,
            metadata,
        };
        Ok(Chunk { first: 0, bytes: bytes.into(), close })
    }

    fn rows(&self) -> u64 {
        self.runs.iter().map(|run| run.rows as u64).sum()
    }

    fn data_page(&self, value: &Value, rows: usize, dictionary: &[&Value]) -> Page {
        let repeated = |byte: u8| {
            let mut run = Vec::new();
            varint((rows as u64) << 1, &mut run);
            run.push(byte);
            run
        };
        let index = dictionary.binary_search(&value).ok();
        let repetition = self.column.max_rep_level();
        let definition = self.column.max_def_level();
        let mut buf: Vec<u8> = Vec::new();
        // A present value is never nested.
        let level = if let Value::Absent(level) = value { *level } else { 1 };
        for (max, level) in [(repetition, 0), (definition, level)] {
            if max > 0 {
                let levels = repeated(level);
                buf.extend_from_slice(&(levels.len() as u32).to_le_bytes());
                buf.extend_from_slice(&levels);
            }
        }
        if let Some(index) = index {
            // The width of an index in bits.
            buf.push(dictionary.len().next_power_of_two().ilog2().max(1) as u8);
            buf.extend_from_slice(&repeated(index as u8));
        }
        Page::DataPage {
            buf: buf.into(),
            num_values: rows as u32,
            encoding: if index.is_some() { Encoding::RLE_DICTIONARY } else { Encoding::PLAIN },
            def_level_encoding: Encoding::RLE,
            rep_level_encoding: Encoding::RLE,
            statistics: None,
        }
    }

    fn metadata(&self, dictionary: &[&Value]) -> ColumnChunkMetaDataBuilder {
        let mut builder = ColumnChunkMetaData::builder(self.column.clone())
            .set_compression(Compression::UNCOMPRESSED)
            .set_num_values(self.rows() as i64);
        if let Some(statistics) = self.statistics(dictionary) {
            builder = builder.set_statistics(statistics);
        }
        if dictionary.is_empty() {
            return builder.set_encodings(vec![Encoding::PLAIN, Encoding::RLE]);
        }
        let pages = |page_type, encoding, count| PageEncodingStats { page_type, encoding, count };
        let count = self.pieces(PAGE_ROWS).count() as i32;
        builder
            .set_dictionary_page_offset(Some(0))
            .set_encodings(vec![Encoding::PLAIN, Encoding::RLE, Encoding::RLE_DICTIONARY])
            .set_page_encoding_stats(vec![
                pages(PageType::DICTIONARY_PAGE, Encoding::PLAIN, 1),
                pages(PageType::DATA_PAGE, Encoding::RLE_DICTIONARY, count),
            ])
    }

    fn statistics(&self, dictionary: &[&Value]) -> Option<Statistics> {
        let text = |value: &Value| Some(ByteArray::from(value.bytes()));
        Some(match dictionary.first().copied().zip(dictionary.last().copied()) {
            Some((Value::Integer(min), Value::Integer(max))) => {
                Statistics::int64(Some(*min), Some(*max), None, Some(0), false)
            }
            Some((only, _)) if only.is_long() => return None,
            Some((min, max)) => Statistics::byte_array(text(min), text(max), None, Some(0), false),
            None if self.column.physical_type() == Type::INT64 => {
                Statistics::int64(None, None, None, Some(self.rows()), false)
            }
            None => Statistics::byte_array(None, None, None, Some(self.rows()), false),
        })
    }
}

fn dictionary_page(values: &[&Value]) -> Page {
    let mut buf: Vec<u8> = Vec::new();
    for value in values {
        if let Value::Text(text) = value {
            buf.extend_from_slice(&(text.len() as u32).to_le_bytes());
        }
        buf.extend_from_slice(&value.bytes());
    }
    Page::DictionaryPage {
        buf: buf.into(),
        num_values: values.len() as u32,
        encoding: Encoding::PLAIN,
        is_sorted: false,
    }
}

fn write_page(sink: &mut TrackedWrite<Vec<u8>>, page: Page) -> Result<PageWriteSpec> {
    let size = page.buffer().len();
    Ok(SerializedPageWriter::new(sink).write_page(CompressedPage::new(page, size))?)
}

#[cfg(test)]
mod tests;
