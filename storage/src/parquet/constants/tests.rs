//! Constant columns have the same values and statistics as those of the standard writer.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;

use arrow_array::types::Int64Type;
use arrow_array::{
    ArrayRef, Int64Array, ListArray, RecordBatch, StringArray, StringViewArray,
    TimestampMicrosecondArray,
};
use bytes::Bytes;
use parquet::arrow::ArrowWriter;
use parquet::arrow::arrow_reader::{ArrowReaderOptions, ParquetRecordBatchReaderBuilder};
use parquet::basic::Compression;
use parquet::file::metadata::PageIndexPolicy;
use parquet::file::properties::WriterProperties;
use proptest::prelude::*;

use crate::parquet::file_schema;
use crate::parquet::groups::Groups;

type Reader = ParquetRecordBatchReaderBuilder<Bytes>;

/// Returns rows that repeat a value. With `varies`, the last one differs.
fn batch(rows: usize, value: Option<i64>, varies: bool) -> RecordBatch {
    let numbers = || (1..=rows).map(move |row| if varies && row == rows { Some(9) } else { value });
    let texts = |times: usize| {
        numbers().map(move |n| n.map(|n| "é".repeat(n.unsigned_abs() as usize * times)))
    };
    let times = TimestampMicrosecondArray::from_iter_values(numbers().map(|n| n.unwrap_or(7)));
    let lists = |filler: Option<i64>| -> ArrayRef {
        let items = numbers().map(|n| n.or(filler).map(|n| vec![Some(n); usize::from(n == -3)]));
        Arc::new(ListArray::from_iter_primitive::<Int64Type, _, _>(items))
    };
    let columns: [(&str, ArrayRef, bool); 7] = [
        ("number", Arc::new(numbers().collect::<Int64Array>()), true),
        ("time", Arc::new(times.with_timezone("UTC")), false),
        ("text", Arc::new(texts(1).collect::<StringArray>()), true),
        ("view", Arc::new(texts(3).collect::<StringViewArray>()), true),
        ("list", lists(None), true),
        ("required_list", lists(Some(0)), false),
        ("long", Arc::new(texts(20).collect::<StringArray>()), true),
    ];
    RecordBatch::try_from_iter_with_nullable(columns).unwrap()
}

fn open(file: Vec<u8>) -> Reader {
    let options = ArrowReaderOptions::new().with_page_index_policy(PageIndexPolicy::Required);
    Reader::try_new_with_options(Bytes::from(file), options).unwrap()
}

/// Compares the two writers from row `skip` on, and returns the number of constant columns.
fn compare(batches: &[RecordBatch], skip: usize) -> usize {
    let schema = file_schema(batches[0].schema_ref());
    let properties = WriterProperties::builder().set_compression(Compression::SNAPPY).build();
    let mut groups = Groups::start(&schema, properties).unwrap();
    let mut standard = ArrowWriter::try_new(Vec::new(), schema, None).unwrap();
    for batch in batches {
        groups.write(batch, &[]).unwrap();
        standard.write(batch).unwrap();
    }
    let actual = open(groups.finish(Vec::new()).unwrap());
    let reference = open(standard.into_inner().unwrap());
    for at in 0..6 {
        let [a, b] = [&actual, &reference].map(|file| {
            let statistics = file.metadata().row_group(0).column(at).statistics().unwrap();
            (statistics.min_bytes_opt(), statistics.max_bytes_opt(), statistics.null_count_opt())
        });
        assert_eq!(a, b, "column {at}");
    }
    let chunks = actual.metadata().row_group(0).columns().iter();
    let constants = chunks.filter(|chunk| chunk.compression() == Compression::UNCOMPRESSED).count();
    let rows = |file: Reader| -> Vec<RecordBatch> {
        file.with_offset(skip).build().unwrap().map(Result::unwrap).collect()
    };
    assert_eq!(rows(actual), rows(reference));
    constants
}

#[test]
fn runs_span_pages_and_fall_back_when_they_are_too_many() {
    assert_eq!(compare(&[batch(41_000, Some(2), false)], 39_990), 7);
    assert_eq!(compare(&[batch(41_000, None, false)], 39_990), 7);
    assert_eq!(compare(&[batch(2_500, Some(2), false), batch(2, Some(2), true)], 0), 2);
    let many: Vec<RecordBatch> = (0..257).map(|n| batch(64, Some(n % 10), false)).collect();
    assert_eq!(compare(&many[..256], 0), 6);
    assert_eq!(compare(&many, 0), 2);
}

#[test]
fn texts_repeat_only_with_equal_bytes_and_lengths() {
    let texts = StringArray::from(vec!["ab", "aa", "aa", "a", "aaa", "", ""]);
    let slices = [(0, 2), (1, 2), (1, 4), (5, 2)];
    let repeats =
        slices.map(|(at, rows)| super::repeats_first(&arrow_array::Array::slice(&texts, at, rows)));
    assert_eq!(repeats, [false, true, false, true]);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]
    #[test]
    fn any_batches_read_back(
        parts in prop::collection::vec(
            (1..300_usize, prop::option::weighted(0.8, -3..4_i64), prop::bool::weighted(0.1)),
            1..5,
        ),
        skip in 0..100_usize,
    ) {
        let batches: Vec<_> = parts.iter().map(|part| batch(part.0, part.1, part.2)).collect();
        compare(&batches, skip);
    }
}
