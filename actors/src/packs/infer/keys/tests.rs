//! Tests of key selection.
#![expect(clippy::unwrap_used, reason = "tests")]

use arrow_array::BinaryViewArray;
use lakewright_connector::csv::{Dialect, Quotes};
use lakewright_connector::{PayloadFormat, RawBatch};
use lakewright_proto::SourcePosition;

use super::{Choice, Evidence, KeyCheck, Load};
use crate::packs::infer::identity::Identity;
use crate::packs::infer::stored::{Stored, new_pack};
use crate::packs::infer::{FormatHints, Inference, Table};

/// Infers a table from CSV lines that are separated by spaces.
fn table(name: &str, text: &str) -> Table {
    let mut lines = text.split(' ');
    let csv_header = lines.next().map(|line| line.split(',').map(str::to_owned).collect());
    let format = PayloadFormat::Csv(Dialect { delimiter: b',', quotes: Quotes::Doubled });
    let payload = BinaryViewArray::from_iter_values(lines.map(str::as_bytes));
    let batch = RawBatch::new(format, payload, SourcePosition(String::new()));
    let mut inference = Inference::default();
    inference.take(&RawBatch { csv_header, ..batch });
    inference.finish(name, FormatHints::default())
}

#[test]
fn only_a_column_named_after_the_table_is_guessed() {
    for (name, column, is_key) in [
        ("anything", "ID", true),
        ("orders", "OrderID", true),
        ("orders_emea_2026", "order_no", true),
        ("crm_companies", "company_id", true),
        ("deals", "Deal", true),
        ("pipeline", "opportunity_id", true),
        ("contacts", "email", true),
        ("orders", "customer_id", false),
        ("orders", "email", false),
        ("orders", "parent_order_id", false),
        ("order_items", "order_id", false),
        ("customer_orders", "customer_id", false),
        ("sales_by_store", "store_id", false),
        ("accounts_monthly", "account_id", false),
        ("invoices", "paid", false),
    ] {
        let inferred = table(name, &format!("{column},n K-1,1 K-2,1"));
        assert_eq!(inferred.key == [0], is_key, "{column} in {name}");
    }
}

#[test]
fn a_sampled_key_may_repeat_only_with_a_version() {
    let repeated = table("t", "id,n 1,1 1,2");
    assert!(Table::pack("t", &[repeated]).render().unwrap().contains("key: {per_record: true}"));
    let versioned = table("t", "id,updatedAt 1,2026-01-01T10:00:00Z 1,2026-01-02T10:00:00Z");
    assert_eq!((versioned.key, versioned.version), (vec![0], Some(1)));
}

#[test]
fn distant_repeats_are_found_with_and_without_spilling() {
    for run_records in [64, usize::MAX] {
        let mut check = KeyCheck::new(&[0], 2);
        check.run_records = run_records;
        // The first file repeats 30 keys at its end. The second shares 100 and changes half.
        let first: Vec<(u32, u32)> = (0..1030).map(|i| (i % 1000, 0)).collect();
        let second: Vec<(u32, u32)> = (900..1100).map(|i| (i, i % 2)).collect();
        let mut record = 0;
        for file in [first, second] {
            for (key, value) in file {
                check.take(record, 0, &key.to_string());
                check.take(record, 1, &value.to_string());
                check.end_batch().unwrap();
                record += 1;
            }
            check.end_file();
        }
        let Evidence { complete, repeated, shared, identical, .. } = check.finish().unwrap();
        assert_eq!((complete, repeated, shared, identical), (1230, 30, 100, 50));
    }
}

#[test]
fn a_key_that_has_ascended_for_many_runs_can_still_repeat() {
    for (last, repeated) in [("1000", 0), ("999", 1), ("3", 1), ("03", 0)] {
        let mut check = KeyCheck::new(&[0], 1);
        check.run_records = 64;
        for (record, key) in (0..).zip((0..1000).map(|n| n.to_string()).chain([last.to_owned()])) {
            check.take(record, 0, &key);
            check.end_batch().unwrap();
        }
        let evidence = check.finish().unwrap();
        assert_eq!((evidence.complete, evidence.repeated), (1001, repeated), "{last}");
    }
}

#[test]
fn keys_that_earlier_releases_guessed_need_confirmation() {
    for (text, key, is_accepted) in [
        ("amount,n 5,1", vec![0], false),
        ("order_id,line 7,1", vec![0, 1], true),
        ("day,count 2026-01-01,5", vec![0, 1], false),
        ("day,shop_id 2026-01-01,5", vec![0, 1], true),
        ("sku,n S1,1", vec![0], true),
    ] {
        let inferred = Table { key, ..table("sales", text) };
        let files = new_pack(&inferred, Identity::Guessed);
        let mut stored = Stored::new(files, "sales", Some(false)).unwrap();
        let merges = |stored: &Stored| {
            let load = Load { choice: &Choice::Automatic, stored: Some(stored), replaces: false };
            let key = load.candidate(&inferred).unwrap();
            load.decide(&mut inferred.clone(), key, Evidence::default()).is_ok()
        };
        assert_eq!(merges(&stored), is_accepted, "{text}");
        let columns = stored.key_columns();
        assert!(!stored.declare_key(&columns).unwrap(), "confirming a key needs no rebuild");
        assert!(merges(&Stored::new(stored.files, "sales", Some(false)).unwrap()));
    }
}
