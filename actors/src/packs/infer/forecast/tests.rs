//! A forecast that holds for the rest of a file has the table of the whole file.
#![expect(clippy::unwrap_used, reason = "tests")]

use arrow_array::BinaryViewArray;
use lakewright_connector::csv::{Dialect, Quotes};
use lakewright_connector::{PayloadFormat, RawBatch};
use lakewright_proto::{ShardId, SourcePosition};
use proptest::prelude::*;

use super::*;
use crate::packs::infer::{FormatHints, Inference};
use crate::testing::pipeline::pipeline_of;

/// Returns records whose key counts from `first`.
fn batch(first: usize, values: &[String]) -> RawBatch {
    let format = PayloadFormat::Csv(Dialect { delimiter: b'|', quotes: Quotes::Doubled });
    let lines = (first..).zip(values).map(|(id, value)| format!("{id}|{value}"));
    let payload = BinaryViewArray::from_iter_values(lines);
    let csv_header = Some(vec!["id".to_owned(), "updated_at".to_owned()]);
    RawBatch { csv_header, ..RawBatch::new(format, payload, SourcePosition(String::new())) }
}

fn infer(batches: &[&RawBatch]) -> Table {
    let mut inference = Inference::default();
    batches.iter().for_each(|batch| inference.take(batch));
    inference.finish("t", FormatHints::default())
}

fn is_plain(table: &Table) -> bool {
    table.ambiguities.is_empty() && table.fields.iter().all(|field| field.remark.is_none())
}

/// Returns whether there is a forecast that holds, after checking that it is then right.
fn is_foreseen(first: &[String], later: &[String]) -> bool {
    let beginning = batch(1, first);
    let rest = batch(1 + first.len(), later);
    let table = infer(&[&beginning]);
    // A load makes no forecast from such a beginning.
    if !is_plain(&table) {
        return false;
    }
    let pack = Table::pack("t", std::slice::from_ref(&table));
    let pipeline = pipeline_of(&pack.render().unwrap(), "t");
    let validate = |batch: &RawBatch| pipeline.normalise(batch, ShardId(1), 0, 0).unwrap();
    let forecast = Forecast::of(&table, &[validate(&beginning)]);
    let config = serde_json::json!({ SETTING: forecast }).to_string();
    let holds =
        Forecast::in_config(&config).is_some_and(|forecast| forecast.holds(&validate(&rest)));
    if holds {
        let whole = infer(&[&beginning, &rest]);
        assert!(is_plain(&whole));
        assert_eq!(Table::pack("t", &[whole]), pack);
    }
    holds
}

#[test]
fn only_values_of_the_same_form_are_foreseen() {
    let values = |text: &str| Vec::from_iter(text.split(';').map(str::to_owned));
    for (first, later, expected) in [
        ("1;20", "-3;9223372036854775807;", true),
        ("1;20", "007", false),
        ("1;20", "9223372036854775808", false),
        ("1.10;20.25", "123456789012.00", true),
        ("1.10;20.25", "1.1", false),
        ("1.1;20.25", "3;4.0;5.5", true),
        ("1.1;20.25", "1.10", false),
        ("true;false", "TRUE", true),
        ("true;false", "yes", false),
        ("2026-01-31", "2024-02-29", true),
        ("2026-01-31", "2026-02-30", false),
        ("2026-01-31 08:00:00", "2026-01-31T09:00:00.5", true),
        ("2026-01-31 08:00:00", "2026-01-31 09:00:00Z", false),
        ("2026-01-31 08:00:00Z", "2026-01-31 09:00:00+02:00", true),
        ("2026-01-31 08:00:00Z", "2026-01-31 09:00:00.123456789Z", false),
        // The column would no longer be the version.
        ("2026-01-31 08:00:00Z", "", false),
        ("A 1;B 2", "17;", true),
        ("TBD", "17", false),
        ("", "17", false),
    ] {
        assert_eq!(is_foreseen(&values(first), &values(later)), expected, "{first} then {later}");
    }
}

const USUAL: [&str; 8] = [
    "-?[1-9][0-9]{0,18}|0",
    r"-?[1-9][0-9]{0,13}\.[05]{2}",
    r"[0-2]\.[015]{1,3}",
    "true|false|TRUE",
    "[0-2]024-0[12]-[23][09]",
    r"2024-01-31[T ](00|23|24):00:[06]0(\.[01]{0,7})?",
    r"2024-01-31T00:00:00(Z|[+-]0[02](:?00)?| UTC|\+)",
    "A [0-9]|[0-9]x",
];
const RARE: &str = r"n/a|NULL||007|-0|1,5|1\.10|1\.1|1\.000|\$4|x|1e3|NaN| 1|yes|2024-01-31";

fn parts() -> impl Strategy<Value = (Vec<String>, Vec<String>)> {
    prop::sample::select(&USUAL).prop_flat_map(|usual| {
        let later = prop::collection::vec(prop_oneof![4 => usual, 1 => RARE], 1..3);
        (prop::collection::vec(usual, 1..3), later)
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(1_000))]

    #[test]
    fn a_forecast_that_holds_is_right((first, later) in parts()) {
        is_foreseen(&first, &later);
    }
}
