//! A record keeps its JSON through conversion, a file and every way of reading it.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;

use arrow::compute::cast;
use arrow::json::WriterBuilder;
use arrow::json::writer::LineDelimited;
use arrow_array::cast::AsArray as _;
use arrow_array::{
    ArrayRef, BinaryArray, BooleanArray, Date32Array, Decimal128Array, Float32Array, Float64Array,
    Int64Array, RecordBatch, StringArray, TimestampMicrosecondArray, UInt64Array, new_null_array,
};
use arrow_schema::{DataType, Schema, TimeUnit};
use proptest::prelude::*;
use proptest::sample::select;
use proptest::{collection, option};

use super::*;
use crate::table::schemas::{self, FIELD_ID};

const ROWS: usize = 6;

fn batch<const N: usize>(columns: [(&str, ArrayRef); N]) -> RecordBatch {
    RecordBatch::try_from_iter(columns).unwrap()
}

fn flat(rows: &RecordBatch) -> RecordColumns {
    RecordColumns::from_arrow(rows, None).unwrap()
}

fn lines(records: &RecordColumns) -> Vec<String> {
    let mut lines = Vec::new();
    records.render(&mut |json| lines.push(String::from_utf8(json.to_vec()).unwrap()));
    lines
}

/// Returns Bronze rows with only the column `payload` and the members.
fn bronze(records: &RecordColumns) -> RecordBatch {
    let payload = schemas::bronze().field_with_name("payload").unwrap().clone();
    records.to_bronze(&Schema::new(vec![payload]), Vec::new()).unwrap()
}

fn payloads(rows: &RecordBatch) -> Vec<String> {
    let rows = with_payloads(rows).unwrap();
    let all = rows["payload"].as_binary::<i32>().iter();
    all.map(|payload| String::from_utf8(payload.unwrap().to_vec()).unwrap()).collect()
}

fn column() -> impl Strategy<Value = ArrayRef> {
    let types = vec![
        DataType::Int8,
        DataType::Int64,
        DataType::UInt32,
        DataType::Float32,
        DataType::Boolean,
        DataType::Date32,
        DataType::Date64,
        DataType::Time64(TimeUnit::Microsecond),
        DataType::Duration(TimeUnit::Millisecond),
        DataType::Decimal64(12, 2),
        DataType::Decimal128(20, 3),
        DataType::Decimal256(50, 4),
        DataType::Timestamp(TimeUnit::Second, None),
        DataType::Timestamp(TimeUnit::Millisecond, Some("+02:00".into())),
        DataType::Timestamp(TimeUnit::Millisecond, Some("+00:00".into())),
        DataType::Timestamp(TimeUnit::Nanosecond, Some("UTC".into())),
        DataType::Utf8View,
        DataType::Dictionary(Box::new(DataType::Int32), Box::new(DataType::Utf8)),
    ];
    let integers = collection::vec(option::of(0..2_000_000_i64), ROWS);
    let scaled = (integers, select(vec![1, 1_000]), select(types)).prop_map(|(all, by, to)| {
        cast(&Int64Array::from_iter(all.iter().map(|n| n.map(|n| n * by))), &to).unwrap()
    });
    prop_oneof![
        6 => scaled.prop_filter("days are in range", |all| all.data_type() != &DataType::Date32),
        1 => collection::vec(option::of(-700_000..2_900_000), ROWS)
            .prop_map(|all| Arc::new(Date32Array::from(all)) as ArrayRef),
        1 => collection::vec(option::of(any::<u64>()), ROWS)
            .prop_map(|all| Arc::new(UInt64Array::from(all)) as ArrayRef),
        2 => collection::vec(option::of("[a1 \t\n\u{1}é😀\"\\\\]{0,5}"), ROWS)
            .prop_map(|all| Arc::new(StringArray::from(all)) as ArrayRef),
        1 => collection::vec(option::of(proptest::num::f64::ANY), ROWS)
            .prop_map(|all| Arc::new(Float64Array::from(all)) as ArrayRef),
        1 => Just(new_null_array(&DataType::Null, ROWS)),
    ]
}

proptest! {
    #[test]
    fn a_record_has_the_json_that_arrow_writes(columns in collection::vec(column(), 1..5)) {
        let names = ["id", "ID", "a \"b\".c", "é"];
        let rows = RecordBatch::try_from_iter(names.into_iter().zip(columns)).unwrap();
        let builder = WriterBuilder::new().with_explicit_nulls(true);
        let builder = builder.with_encoder_factory(Arc::new(AllValues));
        let mut writer = builder.build::<_, LineDelimited>(Vec::new());
        writer.write(&rows).unwrap();
        let expected = String::from_utf8(writer.into_inner()).unwrap();
        let expected = Vec::from_iter(expected.lines());

        let records = flat(&rows);
        prop_assert_eq!(lines(&records), expected.clone());
        prop_assert_eq!(payloads(&bronze(&records)), expected.clone());
        prop_assert!(expected.iter().all(|line| line.len() <= records.largest_payload()));
        let lazy = Payloads::from(records);
        prop_assert_eq!(&*lazy.record(ROWS - 1), expected[ROWS - 1].as_bytes());
        prop_assert!(!lazy.is_rendered());
    }
}

/// Stored files are read with these rules, so a new version of a library must not change them.
#[test]
fn the_rendering_and_the_column_ids_are_frozen() {
    let amounts = Decimal128Array::from(vec![-5, 123_450]).with_precision_and_scale(9, 2).unwrap();
    let times = TimestampMicrosecondArray::from(vec![1_500_000, i64::MAX]);
    let rows = batch([
        ("Order ID", Arc::new(Int64Array::from(vec![Some(-7), None]))),
        ("order_id", Arc::new(BooleanArray::from(vec![true, false]))),
        ("amount", Arc::new(amounts)),
        ("ratio", Arc::new(Float64Array::from(vec![1e21, f64::NAN]))),
        ("share", Arc::new(Float32Array::from(vec![0.1, 2.0]))),
        ("day", Arc::new(Date32Array::from(vec![0, 20_000]))),
        ("local", Arc::new(times.clone())),
        ("at", Arc::new(times.with_timezone("UTC"))),
        ("note", Arc::new(StringArray::from(vec!["a\"\n", "é"]))),
        ("large", Arc::new(UInt64Array::from(vec![1, u64::MAX]))),
    ]);
    let stored = bronze(&flat(&rows));
    let ids = stored.schema_ref().fields().iter();
    let ids = ids.map(|field| format!("{} {}", field.name(), field.metadata()[FIELD_ID]));
    let lines = Vec::from_iter(payloads(&stored).into_iter().chain(ids));
    insta::assert_snapshot!(lines.join("\n"), @r#"
    {"Order ID":-7,"order_id":true,"amount":-0.05,"ratio":1.0e21,"share":0.1,"day":"1970-01-01","local":"1970-01-01T00:00:01.500","at":"1970-01-01T00:00:01.500Z","note":"a\"\n","large":1}
    {"Order ID":null,"order_id":false,"amount":1234.50,"ratio":"NaN","share":2.0,"day":"2024-10-04","local":"infinity","at":"infinity","note":"é","large":18446744073709551615}
    payload 33
    payload_order_id 1559380609
    payload_order_id_2 1395685113
    payload_amount 1920989452
    payload_ratio 1297735040
    payload_share 1461593345
    payload_day 1809591019
    payload_local 1634153121
    payload_at 1849275458
    payload_note 1940517463
    payload_large 1786861562
    "#);
}

#[test]
fn a_decimal_beyond_its_declared_precision_keeps_every_digit() {
    let column = Decimal128Array::from(vec![123_456]).with_precision_and_scale(4, 2).unwrap();
    let records = flat(&batch([("n", Arc::new(column))]));
    assert_eq!(records.rows()["n"].data_type(), &DataType::Utf8);
    assert_eq!(lines(&records), [r#"{"n":1234.56}"#]);
}

#[test]
fn long_names_are_shortened_only_in_the_file() {
    let ones: ArrayRef = Arc::new(Int64Array::from(vec![1]));
    let first = "語".repeat(100);
    let second = format!("{first}2");
    let stored = bronze(&flat(&batch([(&first, Arc::clone(&ones)), (&second, ones)])));
    assert!(stored.schema_ref().fields().iter().all(|field| field.name().len() <= 255));
    assert_eq!(payloads(&stored), [format!(r#"{{"{first}":1,"{second}":1}}"#)]);
}

#[test]
fn nested_rows_and_repeated_names_are_not_flat() {
    let ones: ArrayRef = Arc::new(Int64Array::from(vec![1]));
    let list = cast(&ones, &DataType::new_list(DataType::Int64, true)).unwrap();
    assert_eq!(RecordColumns::from_arrow(&batch([("a", list)]), None), None);
    let twice = batch([("a", Arc::clone(&ones)), ("a", ones)]);
    assert_eq!(RecordColumns::from_arrow(&twice, None), None);
}

#[test]
fn a_file_holds_other_records_as_payloads() {
    let typed = bronze(&flat(&batch([("a", Arc::new(Int64Array::from(vec![None, Some(1)])))])));
    let other = bronze(&flat(&batch([("a", Arc::new(StringArray::from(vec!["x"])))])));
    let bytes = batch([("payload", Arc::new(BinaryArray::from_vec(vec![b"", b"1,2"])))]);
    let file = typed.schema();
    let parts = [typed, other, bytes].map(|rows| conform(rows, &file).unwrap());
    let all = arrow::compute::concat_batches(&file, &parts).unwrap();
    assert_eq!(all["payload"].null_count(), 2);
    assert_eq!(payloads(&all), [r#"{"a":null}"#, r#"{"a":1}"#, r#"{"a":"x"}"#, "", "1,2"]);
}
