//! Derived columns have the values and statistics of the standard writer.
#![expect(clippy::unwrap_used, clippy::panic, reason = "tests")]

use arrow::compute::concat_batches;
use arrow_array::RecordBatch;
use parquet::arrow::ArrowWriter;
use parquet::arrow::arrow_reader::{ArrowReaderOptions, ParquetRecordBatchReaderBuilder};
use parquet::file::metadata::PageIndexPolicy;
use parquet::file::page_index::column_index::ColumnIndexMetaData;
use parquet::file::properties::WriterProperties;
use proptest::prelude::*;

use super::*;
use crate::parquet::groups::Groups;

type Reader = ParquetRecordBatchReaderBuilder<Bytes>;

const COLUMNS: usize = 5;

fn batch(numbers: &[i64]) -> RecordBatch {
    let integers = || -> ArrayRef { Arc::new(Int64Array::from(numbers.to_vec())) };
    let texts = |spell: fn(&i64) -> String| -> ArrayRef {
        Arc::new(StringArray::from_iter_values(numbers.iter().map(spell)))
    };
    let columns: [(&str, ArrayRef, bool); COLUMNS] = [
        ("offset", integers(), false),
        ("id", integers(), true),
        ("key", texts(|n| format!("é#{n}")), false),
        ("padded", texts(|n| format!("{n:05}")), true),
        ("location", texts(|n| format!("2.parquet@{n}#v19")), true),
    ];
    RecordBatch::try_from_iter_with_nullable(columns).unwrap()
}

fn open(file: Vec<u8>) -> Reader {
    let options = ArrowReaderOptions::new().with_page_index_policy(PageIndexPolicy::Required);
    Reader::try_new_with_options(Bytes::from(file), options).unwrap()
}

/// Requires that the index has the bounds of each page of a text column.
fn check_page_bounds(file: &Reader, at: usize, texts: &StringArray) {
    let metadata = file.metadata();
    let ColumnIndexMetaData::BYTE_ARRAY(index) = &metadata.column_index().unwrap()[0][at] else {
        panic!("column {at} has no index");
    };
    let pages = metadata.offset_index().unwrap()[0][at].page_locations();
    let starts = Vec::from_iter(pages.iter().map(|page| page.first_row_index as usize));
    for (page, start) in starts.iter().enumerate() {
        let rows = *start..starts.get(page + 1).copied().unwrap_or(texts.len());
        let values = || rows.clone().map(|row| texts.value(row).as_bytes());
        assert_eq!(index.min_value(page), values().min());
        assert_eq!(index.max_value(page), values().max());
    }
}

/// Compares the two writers from row `skip` on, and returns the number of derived columns.
fn compare(parts: &[Vec<i64>], skip: usize) -> usize {
    let batches = Vec::from_iter(parts.iter().map(|numbers| batch(numbers)));
    let schema = batches[0].schema();
    let mut groups = Groups::start(&schema, WriterProperties::default()).unwrap();
    let mut standard = ArrowWriter::try_new(Vec::new(), schema.clone(), None).unwrap();
    for batch in &batches {
        groups.write(batch, &[]).unwrap();
        standard.write(batch).unwrap();
    }
    let actual = open(groups.finish(Vec::new()).unwrap());
    let reference = open(standard.into_inner().unwrap());
    let all = concat_batches(&schema, &batches).unwrap();
    for at in 0..COLUMNS {
        let [actual_bounds, other] = [&actual, &reference].map(|file| {
            let statistics = file.metadata().row_group(0).column(at).statistics().unwrap();
            (statistics.min_bytes_opt(), statistics.max_bytes_opt(), statistics.null_count_opt())
        });
        assert_eq!(actual_bounds, other, "column {at}");
        if let Some(texts) = all.column(at).as_string_opt() {
            check_page_bounds(&actual, at, texts);
        }
    }
    let chunks = actual.metadata().row_group(0).columns().iter();
    let derived = chunks.filter(|chunk| chunk.compression() != Compression::UNCOMPRESSED).count();
    let rows = Vec::from_iter(actual.with_offset(skip).build().unwrap().map(|rows| rows.unwrap()));
    assert_eq!(concat_batches(&schema, &rows).unwrap(), all.slice(skip, all.num_rows() - skip));
    derived
}

#[test]
fn ranges_span_pages_and_lengths() {
    let count = |numbers: Range<i64>| Vec::from_iter(numbers);
    assert_eq!(compare(&[count(0..1_100), count(1_100..10_050)], 4_090), COLUMNS);
    assert_eq!(compare(&[count(99_000..100_100), count(9..12)], 0), COLUMNS);
    assert_eq!(compare(&[count(i64::MAX - 1_100..i64::MAX)], 7), 2);
    assert_eq!(compare(&[count(-5..1_100)], 0), 0);
    assert_eq!(compare(&[count(0..5_000), vec![5_000, 5_001, 5_003]], 0), 0);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn any_batches_read_back(
        parts in prop::collection::vec(
            (prop_oneof![0..12_i64, 8_000..10_001_i64], 900..1_500_i64, prop::bool::weighted(0.1)),
            1..4,
        ),
        skip in 0..900_usize,
    ) {
        let part = |(first, rows, has_gap): &(i64, i64, bool)| {
            Vec::from_iter((*first..first + rows).filter(|n| !has_gap || *n != first + 500))
        };
        compare(&Vec::from_iter(parts.iter().map(part)), skip.min(898));
    }
}
