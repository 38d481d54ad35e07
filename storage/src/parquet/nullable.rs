//! Converts an encoded chunk of a required column to a nullable one without decompressing it.
//!
//! A required column's page holds only values, and a page of version 2 keeps its levels outside the
//! compressed part. Each page therefore needs only a new header and one run of levels.

use arrow_schema::{Field, Schema};
use parquet::arrow::ArrowSchemaConverter;
use parquet::column::writer::ColumnCloseResult;
use parquet::file::metadata::ColumnChunkMetaData;
use parquet::file::reader::ChunkReader as _;

use super::chunk::Chunk;
use super::pages::Page;

/// In Thrift's compact protocol: the next field, an i32.
const NEXT_NUMBER: u8 = 0x15;
/// The structure that follows the sizes in a page header of version 1 without a checksum.
const DATA_PAGE_HEADER: u8 = 0x2c;

impl Chunk {
    /// Returns the same values as a chunk of `field`, which must differ only in being nullable.
    /// Returns `None` if the chunk's layout is not supported, so that it must be decoded.
    pub fn to_nullable(&self, field: &Field) -> Option<Self> {
        let schema = ArrowSchemaConverter::new().convert(&Schema::new(vec![field.clone()])).ok()?;
        let old = &self.close.metadata;
        let column = schema.columns().first()?.clone();
        if (old.column_descr().max_def_level(), column.max_def_level()) != (0, 1) {
            return None;
        }
        let mut index = self.close.offset_index.clone()?;
        let dictionary = (index.page_locations.first()?.offset as u64).checked_sub(self.first)?;
        let mut bytes: Vec<u8> =
            Vec::with_capacity(self.bytes.len() + index.page_locations.len() * 16);
        bytes.extend_from_slice(self.bytes.get(..dictionary as usize)?);
        for location in &mut index.page_locations {
            let size = usize::try_from(location.compressed_page_size).ok()?;
            let (page, encoding) = parse(&self.get_bytes(location.offset as u64, size).ok()?)?;
            let start = bytes.len();
            page.write(encoding, true, &mut bytes);
            location.offset = start as i64;
            location.compressed_page_size = (bytes.len() - start) as i32;
        }
        let size = bytes.len() as i64;
        let mut metadata = ColumnChunkMetaData::builder(column)
            .set_compression(old.compression())
            .set_encodings_mask(*old.encodings_mask())
            .set_total_compressed_size(size)
            .set_total_uncompressed_size(old.uncompressed_size() + size - old.compressed_size())
            .set_num_values(old.num_values())
            .set_dictionary_page_offset((dictionary > 0).then_some(0))
            .set_data_page_offset(dictionary as i64)
            .set_unencoded_byte_array_data_bytes(old.unencoded_byte_array_data_bytes());
        if let Some(statistics) = old.statistics() {
            metadata = metadata.set_statistics(statistics.clone());
        }
        let close = ColumnCloseResult {
            bytes_written: size as u64,
            rows_written: self.close.rows_written,
            metadata: metadata.build().ok()?,
            bloom_filter: None,
            column_index: self.close.column_index.clone(),
            offset_index: Some(index),
        };
        Some(Self { first: 0, bytes: bytes.into(), close })
    }
}

/// Returns the values of a data page of version 1, and the number of their encoding.
fn parse(page: &bytes::Bytes) -> Option<(Page, usize)> {
    let mut rest: &[u8] = page;
    let kind = number(&mut rest)?;
    let plain = number(&mut rest)?;
    let packed = number(&mut rest)?;
    rest = rest.strip_prefix(&[DATA_PAGE_HEADER])?;
    let rows = number(&mut rest)? as u32;
    let encoding = number(&mut rest)?;
    let bytes = page.slice(page.len().checked_sub(packed)?..);
    (kind == 0).then_some((Page { rows, plain, bytes }, encoding))
}

/// Consumes a field that holds a non-negative i32.
fn number(rest: &mut &[u8]) -> Option<usize> {
    let field = rest.strip_prefix(&[NEXT_NUMBER])?;
    let length = field.iter().take(5).position(|byte| *byte < 0x80)? + 1;
    let zigzag = field[..length].iter().rfold(0, |n: usize, b| (n << 7) | usize::from(b & 0x7f));
    *rest = &field[length..];
    Some(zigzag >> 1)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::sync::Arc;

    use arrow_array::{ArrayRef, Int64Array, RecordBatch, StringArray};
    use bytes::Bytes;
    use parquet::arrow::arrow_reader::{ArrowReaderOptions, ParquetRecordBatchReaderBuilder};
    use parquet::file::metadata::PageIndexPolicy;

    use super::*;
    use crate::parquet::groups::{GroupColumn, Groups};
    use crate::parquet::profile::Profile;

    const ROWS: usize = 21_000;

    fn open(file: &Bytes, policy: PageIndexPolicy) -> ParquetRecordBatchReaderBuilder<Bytes> {
        let options = ArrowReaderOptions::new().with_page_index_policy(policy);
        ParquetRecordBatchReaderBuilder::try_new_with_options(file.clone(), options).unwrap()
    }

    fn only_chunk(file: &Bytes) -> Chunk {
        let all = Arc::clone(open(file, PageIndexPolicy::Required).metadata());
        let metadata = all.row_group(0).column(0).clone();
        let (first, size) = metadata.byte_range();
        let close = ColumnCloseResult {
            bytes_written: size,
            rows_written: ROWS as u64,
            metadata,
            bloom_filter: None,
            column_index: all.column_index().map(|index| index[0][0].clone()),
            offset_index: all.offset_index().map(|index| index[0][0].clone()),
        };
        Chunk { first, bytes: file.slice(first as usize..(first + size) as usize), close }
    }

    #[test]
    fn plain_dictionary_and_constant_chunks_keep_their_values() {
        let texts = |distinct: usize| -> ArrayRef {
            Arc::new(StringArray::from_iter_values((0..ROWS).map(|i| format!("k{}", i % distinct))))
        };
        let numbers: ArrayRef = Arc::new(Int64Array::from_iter_values(0..ROWS as i64));
        for values in [texts(ROWS), texts(ROWS - 1), texts(7), texts(1), numbers] {
            let [required, nullable] = [false, true].map(|is_nullable| {
                RecordBatch::try_from_iter_with_nullable([("c", Arc::clone(&values), is_nullable)])
                    .unwrap()
            });
            let [mut source, mut target] = [&required, &nullable].map(|rows| {
                Groups::start(rows.schema_ref(), Profile::Gold.properties(rows).unwrap()).unwrap()
            });
            source.write(&required, &[]).unwrap();
            let old = only_chunk(&Bytes::from(source.finish(Vec::new()).unwrap()));
            let field = nullable.schema_ref().field(0);
            let converted = Box::new(old.to_nullable(field).unwrap());
            target.add(vec![GroupColumn::Chunk(converted)]).unwrap();
            let file = Bytes::from(target.finish(Vec::new()).unwrap());
            for (policy, skip) in [(PageIndexPolicy::Skip, 0), (PageIndexPolicy::Required, 20_900)]
            {
                let reader = open(&file, policy).with_batch_size(ROWS).with_offset(skip);
                let decoded = reader.build().unwrap().next().unwrap().unwrap();
                assert_eq!(decoded, nullable.slice(skip, ROWS - skip));
            }
            let new = only_chunk(&file);
            assert_eq!(new.close.metadata.statistics(), old.close.metadata.statistics());
            assert!(new.to_nullable(field).is_none(), "it has levels already");
        }
    }
}
