//! The columnar path gives the same rows, hashes and rejections as parsing Bronze.

use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::{ArrayRef, Float64Array, Int64Array};
use arrow_schema::{DataType, TimeUnit};
use lakewright_connector::RawBatch;
use lakewright_storage::records::{MIN_COLUMN_RECORDS, RecordColumns, with_payloads};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use proptest::{collection, option};

use super::*;

const PACK: &str = "\
pack: flat
entities:
  - name: Order
    table: order
    streams: [orders]
    key: {path: $.id}
    operation: {path: $.note, delete: [delete]}
    fields:
      - {name: number, type: string, from: $.id}
      - {name: note, type: string, from: $.note}
      - {name: count, type: int64, from: $.count}
      - {name: total, type: 'decimal(10,2)', from: $.total, on_error: null_and_flag}
      - {name: day, type: date, from: $.day, on_error: null_and_flag}
      - {name: customer, type: string, from: $.customer.name}
      - {name: tags, type: list<string>, from: '$.tags[*]'}
      - {name: details, type: jsonb, from: $.details}
";
const NAMES: [&str; 5] = ["id", "note", "count", "total", "day"];
const COMMA: Dialect = Dialect { delimiter: b',', quotes: Quotes::Doubled };

/// Compares a batch with its Bronze rows, and returns whether it took the columnar path.
fn compare(pack: &str, batch: &RawBatch) -> bool {
    let fast = pipeline_of(pack, "orders").normalise(batch, ShardId(1), 7, NOW).unwrap();
    let stored = with_payloads(&fast.bronze).unwrap();
    let slow = pipeline_of(pack, "orders").normalise_bronze(&stored).unwrap();
    consistent(&fast);
    assert!(!slow.is_columnar);
    assert_eq!((&fast.quality, &fast.dead_letters), (&slow.quality, &slow.dead_letters));
    let a = &fast.entities[0];
    let b = &slow.entities[0];
    assert_eq!((&a.rows, &a.keys, &a.content_hash), (&b.rows, &b.keys, &b.content_hash));
    assert_eq!((&a.versions, &a.operations, &a.missing), (&b.versions, &b.operations, &b.missing));
    let rest = |e: &EntityBatch| format!("{:?} {:?} {:?}", e.counts, e.profile, e.rejected);
    assert_eq!(rest(a), rest(b));
    fast.is_columnar
}

fn csv_batch<T: AsRef<[u8]>>(names: &[&str], dialect: Dialect, lines: &[T]) -> RawBatch {
    let csv_header = Some(names.iter().map(|name| (*name).to_owned()).collect());
    RawBatch { format: PayloadFormat::Csv(dialect), csv_header, ..raw(lines) }
}

fn flat_batch<'a>(columns: impl IntoIterator<Item = (&'a str, ArrayRef)>) -> RawBatch {
    let rows = RecordBatch::try_from_iter(columns).unwrap();
    let records = RecordColumns::from_arrow(&rows, None).unwrap();
    RawBatch { format: PayloadFormat::ParquetJson, payload: records.into(), ..raw(&[""]) }
}

/// Returns enough records for Bronze to store them as columns.
fn carried(name: &str, text: &str) -> RawBatch {
    let ids = Int64Array::from_iter_values(0..MIN_COLUMN_RECORDS as i64);
    let texts = StringArray::new_repeated(text, MIN_COLUMN_RECORDS);
    flat_batch([("id", Arc::new(ids) as ArrayRef), (name, Arc::new(texts) as ArrayRef)])
}

fn text() -> impl Strategy<Value = String> {
    prop_oneof![
        4 => "-?[0-9]{1,3}",
        2 => "[0-9]{1,3}[.,][0-9]{1,3}",
        2 => "(|NULL|null|-|delete|NaN|2026-02-2[89]| 7 |\"NULL\"|\"a,\"\"b\")",
        2 => "[a1 \t\r\n\u{1}\u{a0}é😀\"\\\\]{0,5}",
    ]
}

fn names() -> impl Strategy<Value = Vec<&'static str>> {
    subsequence(NAMES.to_vec(), 3..=5).prop_shuffle()
}

fn typed_column() -> impl Strategy<Value = ArrayRef> {
    let types = vec![
        DataType::Int64,
        DataType::UInt16,
        DataType::Float32,
        DataType::Boolean,
        DataType::Date32,
        DataType::Decimal128(20, 3),
        DataType::Decimal128(12, 2),
        DataType::Decimal128(10, 0),
        DataType::Timestamp(TimeUnit::Microsecond, None),
        DataType::Timestamp(TimeUnit::Second, Some("UTC".into())),
        DataType::Timestamp(TimeUnit::Millisecond, Some("+02:00".into())),
        DataType::Dictionary(Box::new(DataType::Int32), Box::new(DataType::Utf8)),
    ];
    let integers = collection::vec(option::of(-9_999..99_999_i64), 12);
    prop_oneof![
        3 => (integers, select(types)).prop_map(|(v, to)| cast(&Int64Array::from(v), &to).unwrap()),
        2 => collection::vec(option::of(text()), 12)
            .prop_map(|v| Arc::new(StringArray::from(v)) as ArrayRef),
        1 => collection::vec(option::of(proptest::num::f64::ANY), 12)
            .prop_map(|v| Arc::new(Float64Array::from(v)) as ArrayRef),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(128))]

    #[test]
    fn csv_cells_equal_the_parsed_payload(
        names in names(),
        delimiter in select(vec![",", "\t", ";"]),
        quotes in select(vec![Quotes::Doubled, Quotes::Escaped, Quotes::Text]),
        rows in collection::vec(collection::vec(text(), 1..7), 0..20),
    ) {
        let lines: Vec<String> = rows.iter().map(|cells| cells.join(delimiter)).collect();
        let dialect = Dialect { delimiter: delimiter.as_bytes()[0], quotes };
        prop_assert!(compare(PACK, &csv_batch(&names, dialect, &lines)));
    }

    #[test]
    fn typed_cells_equal_the_parsed_payload(
        names in names(),
        columns in collection::vec(typed_column(), 4..7),
    ) {
        let names = names.into_iter().chain(["un\"mapped"]);
        prop_assert!(compare(PACK, &flat_batch(names.zip(columns))));
    }

    #[test]
    fn a_cast_equals_parsing_the_text(column in edge_column(), kind in select(KINDS.to_vec())) {
        let pack = PACK.replace("type: int64", &format!("type: '{kind}'"));
        let ids: ArrayRef = Arc::new(Int64Array::from_iter_values(0..column.len() as i64));
        prop_assert!(compare(&pack, &flat_batch([("id", ids), ("count", column)])));
    }
}

const KINDS: [&str; 10] = [
    "int64",
    "float64",
    "bool",
    "date",
    "timestamp",
    "local_timestamp",
    "decimal(6,2)",
    "decimal(38,0)",
    "decimal(38,30)",
    "string",
];

/// Returns a few values at the limits of the casts.
fn edge_column() -> impl Strategy<Value = ArrayRef> {
    const DAY: i64 = 86_400_000_000;
    let days = [0, -719_162, -719_163, -720_000, 2_932_896, 2_932_897, i32::MAX.into()];
    let numbers = [-1, 9_999, 10_000, -999_999, 1_000_000, 99_999_999, 100_000_000, i64::MAX];
    let times = days[..6].iter().flat_map(|day| [day * DAY, (day + 1) * DAY - 1]);
    let edges = Vec::from_iter(days.into_iter().chain(numbers).chain(times));
    let types = vec![
        DataType::Int64,
        DataType::Boolean,
        DataType::Date32,
        DataType::Timestamp(TimeUnit::Microsecond, None),
        DataType::Timestamp(TimeUnit::Microsecond, Some("UTC".into())),
    ];
    let integers = || collection::vec(option::of(select(edges.clone())), 1..3);
    let floats = select(vec![0.0, -0.0, 0.1, 1e300, 5e-324, f64::NAN, f64::NEG_INFINITY]);
    prop_oneof![
        3 => (integers(), select(types))
            .prop_map(|(all, to)| cast(&Int64Array::from(all), &to).unwrap()),
        2 => (integers(), 0..4_i8).prop_map(|(all, scale)| {
            let all = arrow_array::Decimal128Array::from_iter(all.iter().map(|n| n.map(i128::from)));
            Arc::new(all.with_precision_and_scale(30, scale).unwrap()) as ArrayRef
        }),
        1 => collection::vec(option::of(floats), 1..3)
            .prop_map(|all| Arc::new(Float64Array::from(all)) as ArrayRef),
    ]
}

#[test]
fn flat_records_are_stored_and_validated_without_json() {
    let batch = carried("count", "x");
    let output = pipeline_of(PACK, "orders").normalise(&batch, ShardId(1), 7, NOW).unwrap();
    assert_eq!(output.dead_letters.num_rows(), MIN_COLUMN_RECORDS);
    assert_eq!(output.bronze["payload"].null_count(), MIN_COLUMN_RECORDS);
    assert!(!batch.payload.is_rendered());
    assert!(compare(PACK, &batch));
}

#[test]
fn a_node_of_the_previous_release_gets_payloads() {
    let mut pipeline = pipeline_of(PACK, "orders");
    pipeline.is_lossy = true;
    let output = pipeline.normalise(&carried("note", "x"), ShardId(1), 7, NOW).unwrap();
    assert_eq!(output.bronze.schema(), crate::pipeline::bronze::schema());
}

#[test]
fn columns_that_need_the_scanner_fall_back() {
    assert!(!compare(PACK, &csv_batch(&["id", "id"], COMMA, &["a,1"])));
    for name in ["NOTE", "customer", "tags", "details"] {
        assert!(!compare(PACK, &csv_batch(&["id", name], COMMA, &["a,1"])), "{name}");
        assert!(!compare(PACK, &carried(name, "1")), "{name}");
    }
    assert!(!compare(PACK, &csv_batch(&["id", "unmapped"], COMMA, &["a,1"])));
    assert!(!compare(PACK, &csv_batch(&["id", "note"], COMMA, &[b"a,b", b"c,\xff"])));
}

#[test]
fn packs_that_need_the_scanner_fall_back() {
    let lines = csv_batch(&["id", "total"], COMMA, &["a,1.500"]);
    let cells = carried("total", "1.500");
    let formatted = PACK.replace("$.total", "$.total, format: '1.234,56'");
    assert!(compare(&formatted, &lines) && !compare(&formatted, &cells));
    for pack in [
        PACK.replace("$.details", "$payload, payload: true"),
        PACK.replace("{path: $.id}", "{per_record: true}").replace("operation:", "# operation:"),
    ] {
        assert!(!compare(&pack, &lines) && compare(&pack, &cells), "{pack}");
    }
}

#[test]
fn columns_count_against_credit() {
    let long = "n".repeat(1000);
    assert!(carried("note", &long).bytes() >= 1000 * MIN_COLUMN_RECORDS);
    assert!(carried(&long, "1").bytes() >= 1000 * MIN_COLUMN_RECORDS);
}
