//! Arrow rows give the same tables as their JSON.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::{
    ArrayRef, BinaryViewArray, Decimal128Array, Float64Array, Int64Array, NullArray, RecordBatch,
    StringArray,
};
use arrow_json::writer::{LineDelimited, WriterBuilder};
use arrow_schema::{DataType, TimeUnit};
use lakewright_connector::schema::from_arrow;
use lakewright_connector::{PayloadFormat, RawBatch};
use lakewright_proto::SourcePosition;
use lakewright_storage::records::AllValues;
use proptest::prelude::*;

use super::{Relevant, is_flat};
use crate::packs::infer::identity::Identity;
use crate::packs::infer::stored::{Stored, extend_pack, new_pack};
use crate::packs::infer::{FormatHints, Inference, Kind, Table};

/// Derives a column of each supported type from the numbers.
fn columns(numbers: &[Option<i64>]) -> Vec<ArrayRef> {
    let to = |column: &ArrayRef, kind: DataType| cast(column, &kind).unwrap();
    let pick = || numbers.iter().map(|n| n.map(|n| n.rem_euclid(5) as usize));
    let words = ["", "n/a", "\"é\"\n", "007", " A1"];
    let reals = [f64::NAN, 1.0, 0.1, -2e30, 1e-9];
    let whole: ArrayRef = Arc::new(Int64Array::from(numbers.to_vec()));
    let text: ArrayRef = Arc::new(pick().map(|n| n.map(|n| words[n])).collect::<StringArray>());
    let real: ArrayRef = Arc::new(pick().map(|n| n.map(|n| reals[n])).collect::<Float64Array>());
    let exact: Decimal128Array = numbers.iter().map(|n| n.map(i128::from)).collect();
    vec![
        to(&whole, DataType::Int16),
        to(&whole, DataType::UInt64),
        to(&whole, DataType::Boolean),
        to(&whole, DataType::Timestamp(TimeUnit::Nanosecond, None)),
        to(&to(&to(&whole, DataType::Int16), DataType::Int32), DataType::Date32),
        to(&text, DataType::Utf8View),
        to(&text, DataType::Dictionary(Box::new(DataType::Int8), Box::new(DataType::Utf8))),
        to(&real, DataType::Float32),
        Arc::new(exact.with_precision_and_scale(20, 3).unwrap()),
        Arc::new(NullArray::new(numbers.len())),
        whole,
        text,
        real,
    ]
}

fn as_records(rows: &RecordBatch) -> RawBatch {
    let builder =
        WriterBuilder::new().with_explicit_nulls(true).with_encoder_factory(Arc::new(AllValues));
    let mut writer = builder.build::<_, LineDelimited>(Vec::new());
    writer.write(rows).unwrap();
    let text = String::from_utf8(writer.into_inner()).unwrap();
    let lines = BinaryViewArray::from_iter_values(text.lines());
    let position = String::new();
    let batch = RawBatch::new(PayloadFormat::ParquetJson, lines, SourcePosition(position));
    RawBatch { columns: from_arrow(rows.schema_ref()), ..batch }
}

/// Returns the table and the values that a key check would see.
fn infer(rows: &RecordBatch, is_arrow: bool) -> (Table, Vec<(u64, String)>) {
    let mut inference = Inference::default();
    let mut seen = Vec::new();
    for part in [rows.slice(0, 1), rows.slice(1, rows.num_rows() - 1)] {
        let visit = |record: u64, _: usize, text: &str| seen.push((record, text.to_owned()));
        if is_arrow {
            inference.take_rows(&part, |_| true, visit).unwrap();
        } else {
            inference.take_with(&as_records(&part), visit);
        }
    }
    (inference.finish("t", FormatHints::default()), seen)
}

fn compare(column: ArrayRef, stored_kind: Kind) {
    let rows = RecordBatch::try_from_iter([("v", column)]).unwrap();
    assert!(is_flat(rows.schema_ref()));
    let (columnar, our_values) = infer(&rows, true);
    let (json, json_values) = infer(&rows, false);
    assert_eq!(our_values, json_values);
    let [a, b] = [&columnar, &json].map(|table| {
        let field = &table.fields[0];
        (new_pack(table, Identity::Position), &field.example, field.nulls, &field.remark)
    });
    assert_eq!(a, b);
    let mut earlier = json.clone();
    earlier.fields[0].kind = stored_kind;
    earlier.fields[0].format = None;
    let stored = Stored::new(new_pack(&earlier, Identity::Position), "t", None).unwrap();
    if columnar.relevant_values(Some(&stored.entity)) != Relevant::All {
        let [a, b] = [&columnar, &json].map(|table| {
            let merged = extend_pack(table, stored.files.clone(), true).unwrap();
            (merged.remarks, merged.files)
        });
        assert_eq!(a, b, "{rows:?} into {stored_kind}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]
    #[test]
    fn rows_and_their_json_give_the_same_packs(
        numbers in prop::collection::vec(
            prop::option::of((any::<i64>(), 0..64_u32).prop_map(|(n, shift)| n >> shift)),
            2..12,
        ),
        stored in prop::sample::select(vec![
            Kind::Int, Kind::Decimal(2, 6), Kind::Float, Kind::Bool, Kind::Date, Kind::Timestamp,
        ]),
    ) {
        columns(&numbers).into_iter().for_each(|column| compare(column, stored));
    }
}
