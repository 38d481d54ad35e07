//! Precompressed Parquet pages. Bronze and Silver both store the raw record, so it is compressed
//! once and shared.

use arrow_array::builder::StringViewBuilder;
use arrow_array::{Array as _, BinaryViewArray, StringViewArray};
use arrow_buffer::Buffer;
use bytes::{Buf as _, Bytes};
use parquet::basic::{Compression, Encoding, ZstdLevel};
use parquet::column::writer::ColumnCloseResult;
use parquet::file::metadata::{ColumnChunkMetaData, OffsetIndexBuilder};
use parquet::schema::types::ColumnDescPtr;

use super::chunk::Chunk;
use crate::error::{Result, StorageError};

/// Approximate uncompressed page size.
const PAGE_BYTES: usize = 1 << 20;
/// The most values of a page. Reading one record decompresses its whole page.
const PAGE_ROWS: u32 = 2_048;
const LEVEL: i32 = 1;
/// Size of each value's length prefix.
const LENGTH: usize = 4;
/// The number of the plain encoding in a page header.
const PLAIN: usize = 0;

fn damaged() -> StorageError {
    StorageError::corrupt("a page of records", "it is truncated or a record index is out of range")
}

/// The pages of a column without nulls.
#[derive(Clone, Debug, Default)]
pub struct Pages {
    pages: Vec<Page>,
    rows: u32,
}

/// Compressed values. In [`Pages`] they are length-prefixed.
#[derive(Clone, Debug)]
pub(super) struct Page {
    pub rows: u32,
    pub plain: usize,
    pub bytes: Bytes,
}

impl Page {
    /// Appends the page with its header.
    pub(super) fn write(&self, encoding: usize, is_nullable: bool, out: &mut Vec<u8>) {
        // A nullable column needs definition levels that mark every value as present.
        let mut levels = Vec::new();
        if is_nullable {
            varint(u64::from(self.rows) << 1, &mut levels);
            levels.push(1);
        }
        header(self, encoding, levels.len(), out);
        out.extend_from_slice(&levels);
        out.extend_from_slice(&self.bytes);
    }
}

/// A page for transfer to another node.
#[derive(Clone, Debug)]
pub struct WirePage {
    /// Number of values.
    pub rows: u32,
    /// Uncompressed size in bytes.
    pub plain: u64,
    /// The values, compressed.
    pub bytes: Bytes,
}

impl Pages {
    /// Compresses values, none of which is null.
    pub fn of(values: &BinaryViewArray) -> Result<Self> {
        let failed = |e| StorageError::io("compressing a page", e);
        let mut me = Self { pages: Vec::new(), rows: values.len() as u32 };
        let mut compressor = zstd::bulk::Compressor::new(LEVEL).map_err(failed)?;
        let mut plain = Vec::with_capacity(PAGE_BYTES + PAGE_BYTES / 4);
        let mut packed = Vec::new();
        let mut rows = 0;
        for at in 0..values.len() {
            let value = values.value(at);
            plain.extend_from_slice(&(value.len() as u32).to_le_bytes());
            plain.extend_from_slice(value);
            rows += 1;
            if plain.len() >= PAGE_BYTES || rows == PAGE_ROWS || at + 1 == values.len() {
                packed.clear();
                packed.reserve(zstd::zstd_safe::compress_bound(plain.len()));
                compressor.compress_to_buffer(&plain, &mut packed).map_err(failed)?;
                me.pages.push(Page {
                    rows,
                    plain: plain.len(),
                    bytes: Bytes::copy_from_slice(&packed),
                });
                plain.clear();
                rows = 0;
            }
        }
        Ok(me)
    }

    /// Returns the number of values.
    pub fn rows(&self) -> u32 {
        self.rows
    }

    /// Returns the compressed size.
    pub fn bytes(&self) -> usize {
        self.pages.iter().map(|p| p.bytes.len()).sum()
    }

    /// Returns the values at the given indexes as strings.
    ///
    /// # Errors
    /// Fails if a page is corrupt or an index is out of range.
    pub fn texts(&self, places: &[u32]) -> Result<StringViewArray> {
        let mut texts = StringViewBuilder::with_capacity(places.len());
        let mut spans = Vec::with_capacity(self.rows as usize);
        for page in &self.pages {
            let plain = zstd::bulk::decompress(&page.bytes, page.plain)
                .map_err(|e| StorageError::io("decompressing a page", e))?;
            let mut rest = plain.as_slice();
            let mut at = 0;
            let first = spans.len();
            while rest.len() >= LENGTH {
                let length = rest.get_u32_le();
                rest = rest.get(length as usize..).ok_or_else(damaged)?;
                spans.push((0, at + LENGTH as u32, length));
                at += LENGTH as u32 + length;
            }
            let block = texts.append_block(Buffer::from_vec(plain));
            spans[first..].iter_mut().for_each(|text| text.0 = block);
        }
        for place in places {
            let (block, at, length) = spans.get(*place as usize).ok_or_else(damaged)?;
            texts.try_append_view(*block, *at, *length)?;
        }
        Ok(texts.finish())
    }

    /// Returns the pages for transfer to another node.
    pub fn wire_pages(&self) -> impl Iterator<Item = WirePage> + '_ {
        self.pages.iter().map(|p| WirePage {
            rows: p.rows,
            plain: p.plain as u64,
            bytes: p.bytes.clone(),
        })
    }

    /// Adds one of [`Self::wire_pages`].
    pub fn push(&mut self, sheet: WirePage) {
        self.rows += sheet.rows;
        self.pages.push(Page { rows: sheet.rows, plain: sheet.plain as usize, bytes: sheet.bytes });
    }

    /// Adds the pages of the values that follow.
    pub(super) fn append(&mut self, next: &Self) {
        self.pages.extend(next.pages.iter().cloned());
        self.rows += next.rows;
    }

    /// The column chunk of these pages.
    pub(super) fn chunk(&self, column: &ColumnDescPtr) -> Result<Chunk> {
        let mut bytes = Vec::with_capacity(self.bytes() + self.pages.len() * 64);
        let mut index = OffsetIndexBuilder::new();
        let mut plain = 0;
        for page in &self.pages {
            let at = bytes.len();
            page.write(PLAIN, column.max_def_level() > 0, &mut bytes);
            plain += bytes.len() - at - page.bytes.len() + page.plain;
            index.append_offset_and_size(at as i64, (bytes.len() - at) as i32);
            index.append_row_count(i64::from(page.rows));
        }
        let metadata = ColumnChunkMetaData::builder(column.clone())
            .set_compression(Compression::ZSTD(ZstdLevel::try_new(LEVEL)?))
            .set_encodings(vec![Encoding::PLAIN, Encoding::RLE])
            .set_total_compressed_size(bytes.len() as i64)
            .set_total_uncompressed_size(plain as i64)
            .set_num_values(i64::from(self.rows))
            .set_data_page_offset(0)
            .build()?;
        let close = ColumnCloseResult {
            bytes_written: bytes.len() as u64,
            rows_written: u64::from(self.rows),
            metadata,
            bloom_filter: None,
            column_index: None,
            offset_index: Some(index.build()),
        };
        Ok(Chunk { first: 0, bytes: bytes.into(), close })
    }
}

/// The header of a data page of version 2, whose levels are not compressed, in Thrift's compact
/// protocol.
fn header(page: &Page, encoding: usize, levels: usize, out: &mut Vec<u8>) {
    let numbers = |numbers: &[usize], out: &mut Vec<u8>| {
        for n in numbers {
            // The next field, an i32.
            out.push(0x15);
            varint((*n as u64) << 1, out);
        }
    };
    // Type DATA_PAGE_V2, sizes.
    numbers(&[3, page.plain + levels, page.bytes.len() + levels], out);
    // Field 8, a structure: values, nulls, rows, encoding, bytes of definition and of
    // repetition levels.
    out.push(0x5c);
    let rows = page.rows as usize;
    numbers(&[rows, 0, rows, encoding, levels, 0], out);
    // Set `is_compressed` and close both structs.
    out.extend_from_slice(&[0x11, 0, 0]);
}

pub(super) fn varint(mut n: u64, out: &mut Vec<u8>) {
    while n >= 0x80 {
        out.push(n as u8 | 0x80);
        n >>= 7;
    }
    out.push(n as u8);
}

#[cfg(test)]
mod tests {
    //! A standard Parquet reader can read the pages in nullable and required columns.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::sync::Arc;

    use arrow_array::cast::AsArray;
    use arrow_array::{ArrayRef, Int64Array, RecordBatch, StringViewArray};
    use arrow_schema::{DataType, Field, Schema};
    use bytes::Bytes;
    use parquet::arrow::arrow_reader::{
        ArrowReaderOptions, ParquetRecordBatchReaderBuilder, RowSelection, RowSelector,
    };
    use parquet::file::metadata::PageIndexPolicy;
    use parquet::file::properties::WriterProperties;
    use proptest::prelude::*;

    use super::*;
    use crate::parquet::groups::Groups;

    /// Writes a file with one precompressed column and one ordinary column.
    fn written(batches: &[Vec<String>], nullable: bool) -> Bytes {
        let long = Field::new("long", DataType::Utf8, nullable);
        let schema = Arc::new(Schema::new(vec![Field::new("n", DataType::Int64, false), long]));
        let mut groups = Groups::start(&schema, WriterProperties::default()).unwrap();
        for texts in batches {
            let column = StringViewArray::from_iter_values(texts);
            let pages = Pages::of(&column.clone().to_binary_view()).unwrap();
            let n: ArrayRef = Arc::new(Int64Array::from_iter_values(0..texts.len() as i64));
            let travelling = crate::parquet::view_schema(&schema, |_| true);
            let batch = RecordBatch::try_new(travelling, vec![n, Arc::new(column)]).unwrap();
            groups.write(&batch, &[(1, Arc::new(pages))]).unwrap();
        }
        groups.finish(Vec::new()).unwrap().into()
    }

    fn read(file: Bytes, selection: Option<RowSelection>) -> Vec<(i64, String)> {
        let options = ArrowReaderOptions::new().with_page_index_policy(PageIndexPolicy::Required);
        let mut builder =
            ParquetRecordBatchReaderBuilder::try_new_with_options(file, options).unwrap();
        if let Some(selection) = selection {
            builder = builder.with_row_selection(selection);
        }
        let mut out = Vec::new();
        for batch in builder.build().unwrap() {
            let batch = batch.unwrap();
            let n = batch.column(0).as_primitive::<arrow_array::types::Int64Type>();
            let long = batch.column(1).as_string::<i32>();
            out.extend(n.values().iter().copied().zip(long.iter().map(|t| t.unwrap().to_owned())));
        }
        out
    }

    fn rows(batches: &[Vec<String>]) -> Vec<(i64, String)> {
        batches.iter().flat_map(|b| (0..).zip(b.iter().cloned())).collect()
    }

    #[test]
    fn many_pages_are_found_by_their_rows() {
        let batches: Vec<Vec<String>> = [300, 1, 900]
            .iter()
            .map(|n| (0..*n).map(|i| format!("{i} {}", "x".repeat(5_000))).collect())
            .collect();
        for nullable in [false, true] {
            let file = written(&batches, nullable);
            assert_eq!(read(file.clone(), None), rows(&batches));
            let picked = RowSelection::from(vec![
                RowSelector::skip(700),
                RowSelector::select(1),
                RowSelector::skip(400),
                RowSelector::select(100),
            ]);
            let all = rows(&batches);
            assert_eq!(read(file, Some(picked)), [&all[700..701], &all[1101..]].concat());
        }
    }

    proptest! {
        #[test]
        fn pages_survive_transfer(texts in prop::collection::vec(".{0,40}", 1..20), long in 0..3_usize) {
            let texts: Vec<String> = texts.iter().map(|t| format!("{t}{}", "y".repeat(long * 400_000))).collect();
            let pages = Pages::of(&BinaryViewArray::from_iter_values(&texts)).unwrap();
            let mut there = Pages::default();
            pages.wire_pages().for_each(|sheet| there.push(sheet));
            prop_assert_eq!(there.rows() as usize, texts.len());
            let places: Vec<u32> = (0..there.rows()).filter(|at| at % 3 != 1).collect();
            let some: Vec<&str> = places.iter().map(|at| texts[*at as usize].as_str()).collect();
            let decoded = there.texts(&places).unwrap();
            prop_assert_eq!(decoded.iter().flatten().collect::<Vec<_>>(), some);
            prop_assert!(there.texts(&[there.rows()]).is_err(), "there is no such record");
            let mut short = Pages::default();
            pages.wire_pages().for_each(|sheet| short.push(WirePage { bytes: sheet.bytes.slice(..sheet.bytes.len() - 1), ..sheet }));
            prop_assert!(short.texts(&places).is_err(), "truncated page");
        }

        #[test]
        fn strings_round_trip(batches in prop::collection::vec(prop::collection::vec(".{0,40}", 1..20), 1..4), nullable: bool) {
            prop_assert_eq!(read(written(&batches, nullable), None), rows(&batches));
        }
    }
}
