//! Batches that are examined apart give the same columns and keys as one pass.
#![expect(clippy::unwrap_used, reason = "tests")]

use arrow_array::BinaryViewArray;
use lakewright_connector::PayloadFormat;
use lakewright_connector::csv::{Dialect, Quotes};
use lakewright_proto::SourcePosition;
use proptest::prelude::*;

use super::*;
use crate::packs::infer::keys::Evidence;

fn batch(lines: &[String]) -> RawBatch {
    let format = PayloadFormat::Csv(Dialect { delimiter: b'|', quotes: Quotes::Doubled });
    let payload = BinaryViewArray::from_iter_values(lines);
    let csv_header = Some(vec!["id".to_owned(), "value".to_owned()]);
    RawBatch { csv_header, ..RawBatch::new(format, payload, SourcePosition(String::new())) }
}

fn sent<T: Serialize + serde::de::DeserializeOwned>(value: &T) -> T {
    rmp_serde::from_slice(&rmp_serde::to_vec_named(value).unwrap()).unwrap()
}

struct Pass {
    columns: Columns,
    evidence: Evidence,
    added: usize,
}

/// Starts each batch from the snapshot of `lag` batches earlier, if there is one.
fn examine(batches: &[RawBatch], lag: usize) -> Pass {
    let mut inference = Inference::default();
    let mut check = KeyCheck::new(&[0], 1);
    let mut state = Examination { inference: &mut inference, check: &mut check };
    let mut snapshots = Vec::<Option<Snapshot>>::new();
    let mut added = 0;
    for (at, batch) in batches.iter().enumerate() {
        let from = at.checked_sub(lag).and_then(|earlier| snapshots[earlier].as_ref()).map(sent);
        let findings =
            from.as_ref().and_then(|from| from.examine(batch)).map(|findings| sent(&findings));
        if from.as_ref().zip(findings).is_some_and(|(from, findings)| state.add(from, findings)) {
            added += 1;
            snapshots.push(from);
        } else {
            snapshots.push(state.take(batch));
        }
    }
    Pass { columns: inference.columns, evidence: check.finish().unwrap(), added }
}

/// Returns the number of batches that were added without a second examination.
fn compare(lines: &[String], rows: usize, lag: usize) -> usize {
    let batches = Vec::from_iter(lines.chunks(rows).map(batch));
    let serial = examine(&batches, usize::MAX);
    let divided = examine(&batches, lag);
    assert_eq!(divided.columns, serial.columns);
    assert_eq!(divided.evidence, serial.evidence);
    divided.added
}

#[test]
fn a_key_that_repeats_between_two_batches_is_found() {
    let ids = (100..150).chain(149..199);
    let lines = Vec::from_iter(ids.map(|id| format!("{id}|1")));
    let divided = examine(&Vec::from_iter(lines.chunks(10).map(batch)), 1);
    assert!(divided.added > 5);
    assert_eq!(divided.evidence.repeated, 1);
}

fn values() -> impl Strategy<Value = Vec<String>> {
    let rare = r"n/a|NULL||007|1,5|1\.10|1\.1|\$4|x|2024-02-30|31\.12\.2024|yes";
    let column =
        |usual: &'static str| prop::collection::vec(prop_oneof![40 => usual, 1 => rare], 0..200);
    prop_oneof![
        column("[1-3]"),
        column(r"[12]\.[1-3]0?"),
        column("2024-01-0[1-9]"),
        column("a|n/a")
    ]
}

proptest! {
    #[test]
    fn any_division_equals_one_pass(
        values in values(),
        repeated in prop::option::of((0..200_usize, 0..200_usize)),
        rows in 1..20_usize,
        lag in 1..4_usize,
    ) {
        let id = |at: usize| repeated.filter(|pair| pair.0 == at).map_or(at + 1, |pair| pair.1);
        let lines = values.iter().enumerate().map(|(at, value)| format!("{}|{value}", id(at)));
        compare(&Vec::from_iter(lines), rows, lag);
    }
}

#[test]
fn the_limits_of_a_column_are_reached_as_in_one_pass() {
    let fraction = |n: usize| format!("{}.{}", 100 + n % 900, 1 + n / 900 % 9 * 101);
    let text = |n: usize| if n.is_multiple_of(7) { "#REF!" } else { "word" }.to_owned();
    for value in [fraction, text] {
        let lines = Vec::from_iter((0..12_000).map(|n| format!("{}|{}", n + 1, value(n))));
        assert!(compare(&lines, 130, 3) > 50);
    }
}
