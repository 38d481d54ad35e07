//! Derives a column that counts its rows, such as an offset, a row's location or a positional key,
//! from its ranges. Bronze, the quality results and Silver have the same ranges, so each page is
//! compressed once. The pages are plain ones, which every engine reads.

use std::ops::Range;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use arrow_array::builder::BinaryBuilder;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{Array as _, ArrayRef, Int64Array, StringArray};
use arrow_schema::{DataType, Field};
use bytes::Bytes;
use moka::policy::EvictionPolicy;
use moka::sync::Cache;
use parquet::arrow::arrow_writer::{ArrowColumnWriter, compute_leaves};
use parquet::basic::{Compression, Encoding, Type, ZstdLevel};
use parquet::column::page::{CompressedPage, Page, PageWriter as _};
use parquet::column::writer::ColumnCloseResult;
use parquet::file::metadata::{ColumnChunkMetaData, ColumnIndexBuilder, OffsetIndexBuilder};
use parquet::file::statistics::Statistics;
use parquet::file::writer::{SerializedPageWriter, TrackedWrite};
use parquet::schema::types::ColumnDescPtr;

use super::chunk::Chunk;
use super::pages::varint;
use crate::error::{Result, StorageError};

/// The minimum size of the first batch. A smaller one is not worth a page of its own.
const MIN_ROWS: usize = 1_024;
const MAX_RUNS: usize = 256;
/// Pages end at the multiples of this number, so that different files have equal ones.
const PAGE_ROWS: u64 = 4_096;
/// The longest text. Statistics have it in full.
const MAX_TEXT: usize = 256;
/// Counting on from a number of this length cannot overflow.
const MAX_DIGITS: usize = 17;
const LEVEL: i32 = 1;
/// The memory for recent pages, which must outlast the merge of their rows.
const CACHE_BYTES: u64 = 8 << 20;
const CACHE_IDLE: Duration = Duration::from_secs(30);

/// Compressed pages and their uncompressed sizes, by their values and by whether they have levels.
static RECENT: LazyLock<Cache<(Run, bool), (Bytes, usize)>> = LazyLock::new(|| {
    Cache::builder()
        .max_capacity(CACHE_BYTES)
        .weigher(|_, (bytes, _): &(Bytes, usize)| (bytes.len() + 2 * MAX_TEXT) as u32)
        .eviction_policy(EvictionPolicy::lru())
        .time_to_idle(CACHE_IDLE)
        .build()
});

/// The text around a number.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Template {
    prefix: String,
    /// The least number of digits.
    width: usize,
    suffix: String,
}

/// A text whose number can be incremented in place.
struct Odometer {
    text: Vec<u8>,
    digits: Range<usize>,
}

impl Odometer {
    fn new(Template { prefix, width, suffix }: &Template, number: u64) -> Self {
        let text = format!("{prefix}{number:0width$}{suffix}").into_bytes();
        Self { digits: prefix.len()..text.len() - suffix.len(), text }
    }

    fn advance(&mut self) {
        for digit in self.text[self.digits.clone()].iter_mut().rev() {
            if *digit < b'9' {
                *digit += 1;
                return;
            }
            *digit = b'0';
        }
        self.text.insert(self.digits.start, b'1');
        self.digits.end += 1;
    }
}

/// Consecutive numbers, as integers or within texts.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Run {
    template: Option<Template>,
    numbers: Range<u64>,
}

impl Run {
    /// Returns `None` unless each value follows the one before it.
    fn of(field: &Field, column: &ArrayRef) -> Option<Self> {
        match field.data_type() {
            _ if column.null_count() > 0 || column.len() < 2 => None,
            DataType::Int64 => Self::of_integers(column.as_primitive_opt::<Int64Type>()?.values()),
            DataType::Utf8 => Self::of_texts(column.as_string_opt()?),
            _ => None,
        }
    }

    fn of_integers(values: &[i64]) -> Option<Self> {
        let first = u64::try_from(values[0]).ok()?;
        let end = values[0].checked_add(values.len() as i64)?;
        let counts = values.iter().zip(values[0]..end).all(|(value, expected)| *value == expected);
        counts.then_some(Self { template: None, numbers: first..end as u64 })
    }

    fn of_texts(texts: &StringArray) -> Option<Self> {
        let first = Some(texts.value(0)).filter(|first| first.len() <= MAX_TEXT)?;
        // The number ends with the last byte in which two neighbours differ.
        let pairs = first.bytes().rev().zip(texts.value(1).bytes().rev());
        let end = first.len() - pairs.take_while(|(value, next)| value == next).count();
        let (head, suffix) = first.split_at_checked(end)?;
        let (prefix, digits) =
            head.split_at(head.trim_end_matches(|c: char| c.is_ascii_digit()).len());
        let number: u64 = digits.parse().ok().filter(|_| digits.len() <= MAX_DIGITS)?;
        let width = if digits.starts_with('0') { digits.len() } else { 1 };
        let template = Template { prefix: prefix.to_owned(), width, suffix: suffix.to_owned() };
        let mut expected = Odometer::new(&template, number);
        for row in 1..texts.len() {
            expected.advance();
            if texts.value(row).as_bytes() != expected.text {
                return None;
            }
        }
        Some(Self { template: Some(template), numbers: number..number + texts.len() as u64 })
    }

    fn rows(&self) -> usize {
        (self.numbers.end - self.numbers.start) as usize
    }

    /// Divides it into pages. The texts of one page have the same length, so they sort as numbers.
    fn pages(&self) -> impl Iterator<Item = Self> + '_ {
        let mut next = self.numbers.start;
        std::iter::from_fn(move || {
            let first = Some(next).filter(|first| *first < self.numbers.end)?;
            next = self.numbers.end.min((first / PAGE_ROWS + 1) * PAGE_ROWS);
            if self.template.is_some() {
                next = next.min(10_u64.pow(first.max(1).ilog10() + 1));
            }
            Some(Self { template: self.template.clone(), numbers: first..next })
        })
    }

    /// Passes each value to `take`, as the bytes that Parquet compares.
    fn visit(&self, mut take: impl FnMut(&[u8])) {
        let Some(template) = &self.template else {
            return self.numbers.clone().for_each(|number| take(&number.to_le_bytes()));
        };
        let mut value = Odometer::new(template, self.numbers.start);
        for _ in self.numbers.clone() {
            take(&value.text);
            value.advance();
        }
    }

    /// Returns the first and the last value, as [`Self::visit`] does.
    fn bounds(&self) -> [Vec<u8>; 2] {
        [self.numbers.start, self.numbers.end - 1].map(|number| match &self.template {
            Some(template) => Odometer::new(template, number).text,
            None => number.to_le_bytes().to_vec(),
        })
    }

    fn values(&self) -> Result<ArrayRef> {
        if self.template.is_none() {
            let numbers = self.numbers.clone().map(|number| number as i64);
            return Ok(Arc::new(Int64Array::from_iter_values(numbers)));
        }
        let mut texts = BinaryBuilder::new();
        self.visit(|text| texts.append_value(text));
        Ok(Arc::new(StringArray::try_from_binary(texts.finish())?))
    }

    /// Returns the compressed contents of a page, and their size before compression.
    fn compress(&self, is_nullable: bool) -> std::io::Result<(Bytes, usize)> {
        let mut plain = Vec::new();
        if is_nullable {
            // One run of levels marks every value as present.
            let mut levels = Vec::new();
            varint((self.rows() as u64) << 1, &mut levels);
            levels.push(1);
            plain.extend_from_slice(&(levels.len() as u32).to_le_bytes());
            plain.extend_from_slice(&levels);
        }
        plain.reserve(self.rows() * (self.bounds()[0].len() + size_of::<u32>()));
        self.visit(|value| {
            if self.template.is_some() {
                plain.extend_from_slice(&(value.len() as u32).to_le_bytes());
            }
            plain.extend_from_slice(value);
        });
        Ok((Bytes::copy_from_slice(&zstd::bulk::compress(&plain, LEVEL)?), plain.len()))
    }

    fn page(&self, is_nullable: bool) -> Result<CompressedPage> {
        let compressed =
            RECENT.try_get_with((self.clone(), is_nullable), || self.compress(is_nullable));
        let (buf, size) = compressed.map_err(|e| StorageError::corrupt("a page", e.to_string()))?;
        let page = Page::DataPage {
            buf,
            num_values: self.rows() as u32,
            encoding: Encoding::PLAIN,
            def_level_encoding: Encoding::RLE,
            rep_level_encoding: Encoding::RLE,
            statistics: None,
        };
        Ok(CompressedPage::new(page, size))
    }
}

/// The values of a column in one row group, as ranges.
pub(super) struct Counters {
    column: ColumnDescPtr,
    runs: Vec<Run>,
}

impl Counters {
    pub fn new(column: ColumnDescPtr) -> Self {
        Self { column, runs: Vec::new() }
    }

    /// Adds rows. Returns false, without adding any, if they need the ordinary encoder.
    pub fn push(&mut self, field: &Field, values: &ArrayRef) -> bool {
        if self.runs.len() == MAX_RUNS || self.runs.is_empty() && values.len() < MIN_ROWS {
            return false;
        }
        let Some(run) = Run::of(field, values) else { return false };
        let continues = |last: &&mut Run| {
            last.template == run.template && last.numbers.end == run.numbers.start
        };
        match self.runs.last_mut().filter(continues) {
            Some(last) => last.numbers.end = run.numbers.end,
            None => self.runs.push(run),
        }
        true
    }

    fn pages(&self) -> impl Iterator<Item = Run> + '_ {
        self.runs.iter().flat_map(Run::pages)
    }

    /// Passes the rows to the ordinary encoder.
    pub fn replay(&self, field: &Field, writer: &mut ArrowColumnWriter) -> Result<()> {
        for page in self.pages() {
            let leaves = compute_leaves(field, &page.values()?)?;
            leaves.iter().try_for_each(|leaf| writer.write(leaf))?;
        }
        Ok(())
    }

    /// Encodes the column.
    pub fn chunk(&self) -> Result<Chunk> {
        let mut sink = TrackedWrite::new(Vec::new());
        let mut offsets = OffsetIndexBuilder::new();
        let mut bounds = ColumnIndexBuilder::new(self.column.physical_type());
        let mut plain_bytes = 0;
        for run in self.pages() {
            let page = run.page(self.column.max_def_level() > 0)?;
            let written = SerializedPageWriter::new(&mut sink).write_page(page)?;
            plain_bytes += written.uncompressed_size;
            offsets.append_offset_and_size(written.offset as i64, written.compressed_size as i32);
            offsets.append_row_count(run.rows() as i64);
            let [min, max] = run.bounds();
            bounds.append(false, min, max, 0);
        }
        let bytes: Vec<u8> = sink.into_inner()?;
        let rows: usize = self.runs.iter().map(Run::rows).sum();
        let metadata = ColumnChunkMetaData::builder(self.column.clone())
            .set_compression(Compression::ZSTD(ZstdLevel::try_new(LEVEL)?))
            .set_encodings(vec![Encoding::PLAIN, Encoding::RLE])
            .set_num_values(rows as i64)
            .set_statistics(self.statistics())
            .set_total_compressed_size(bytes.len() as i64)
            .set_total_uncompressed_size(plain_bytes as i64)
            .set_data_page_offset(0)
            .build()?;
        let close = ColumnCloseResult {
            bytes_written: bytes.len() as u64,
            rows_written: rows as u64,
            column_index: Some(bounds.build()?),
            offset_index: Some(offsets.build()),
            bloom_filter: None,
            metadata,
        };
        Ok(Chunk { first: 0, bytes: bytes.into(), close })
    }

    fn statistics(&self) -> Statistics {
        if self.column.physical_type() == Type::INT64 {
            let min = self.runs.iter().map(|run| run.numbers.start as i64).min();
            let max = self.runs.iter().map(|run| run.numbers.end as i64 - 1).max();
            return Statistics::int64(min, max, None, Some(0), false);
        }
        let bounds = Vec::from_iter(self.pages().flat_map(|page| page.bounds()));
        let [min, max] = [bounds.iter().min(), bounds.iter().max()].map(|text| text.cloned());
        Statistics::byte_array(min.map(Into::into), max.map(Into::into), None, Some(0), false)
    }
}

#[cfg(test)]
mod tests;
