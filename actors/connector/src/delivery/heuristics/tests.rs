//! Examples of orders and decisions.

use lakewright_catalog::records::Disposition::{Append, Merge, Replace};

use super::*;
use crate::delivery::{Delivered, Ledger, Listed};

const DAY: i64 = 86_400_000_000;

fn ledger(names: &str) -> Ledger {
    let mut file = Delivered::default();
    file.records.insert(lakewright_proto::ShardId(1), &(0..1).into());
    let file = |name: &str| Delivered { name: name.to_owned(), ..file.clone() };
    Ledger::new(names.split_whitespace().map(file).collect())
}

/// Returns whether files that were modified `step` apart certainly have this order.
fn is_ordered(known: &str, names: &str, step: i64) -> bool {
    let files: Vec<_> =
        (0..).zip(names.split(", ")).map(|(n, name)| Listed { name, modified: n * step }).collect();
    let order = ledger(known).order(&files);
    order.rivals.is_empty() && order.files.is_sorted()
}

#[test]
fn names_order_files_whatever_their_times() {
    for names in [
        "part_9.csv, part_10.csv",
        "jan.csv, feb.csv, dec.csv",
        "a_Mar_30.csv, a_Apr_06.csv",
        "a_30Mar.csv, a_6Apr.csv",
        "a_Dec_21.csv, a_Dec_28.csv, a_Jan_04.csv",
        "a_Nov_25.csv, a_Dec_25.csv, a_Jan_26.csv",
        "a March 30 2026.csv, a April 6 2026.csv",
        "a_11-30-2026.csv, a_01-04-2027.csv.gz",
        "a_30.03.2026.csv, a_06.04.2026.csv",
        "a_30-Mar-26.csv, a_06-Apr-26.csv",
        "a_12282026.csv, a_01042027.csv",
        "a_20261228_9.csv, a_20261228_10.csv, a_20270104_1.csv",
        "12-2026/a.csv, 01-2027/a.csv",
        "Q4_2026.csv, Q1_2027.csv",
        "week_52.csv, week_1.csv",
        "a.csv, a (1).csv, a(2).csv, a (10).csv",
    ] {
        assert!(is_ordered("", names, -DAY), "{names}");
    }
}

#[test]
fn an_ambiguous_date_needs_other_evidence() {
    let names = "a_05-03-2026.csv, a_02-04-2026.csv";
    assert!(is_ordered("", names, DAY) && is_ordered("a_26-02-2026.csv", names, 0));
    assert!(!is_ordered("", names, 1) && !is_ordered("", "a_02-04-2026.csv, a_05-03-2026.csv", 1));
}

#[test]
fn only_a_late_date_or_a_correction_keeps_its_place() {
    for (known, name, days, expected) in [
        ("a_2026-03-09", "a_2026-03-02", 900, true),
        ("a_2026-03-09", "a_2026-03-16", 0, false),
        ("a_2026-03-09", "b_2026-03-02", 0, false),
        ("a_2026-03-09T17", "a_2026-03-09T08", 0, true),
        ("a_202603091700", "a_202603090800", 0, true),
        ("a_202602", "a_202601", 0, true),
        ("week_2", "week_1", 7, true),
        ("week_2", "week_1", 358, false),
        ("week_52", "week_1", 7, false),
        ("a_05-03-2026", "a_02-04-2026", 0, false),
        ("a_11-05-07", "a_10-05-07", 0, false),
        ("shop_2", "shop_1", 0, false),
        ("shop_1 shop_2", "shop_1", 0, true),
        ("shop_1 shop_2", "shop_2", 0, false),
    ] {
        assert_eq!(
            ledger(known).place(name, true, days * DAY).is_some(),
            expected,
            "{known} {name}"
        );
    }
}

#[test]
fn decisions() {
    let [merge, append, replace] = [Merge, Append, Replace].map(|disposition| Policy {
        disposition,
        is_declared: false,
        has_version: false,
        has_dates: true,
        takes_corrections: true,
    });
    let file = Facts { name: "east_0504.csv", ..Facts::default() };
    let equals = |other| Facts { twin: Some(other), repeated: Some(other), ..file };
    let named = |likeness| Facts { namesake: Some(likeness), repeated: Some("x"), ..file };
    let repeats = |other| Facts { repeated: Some(other), ..file };
    let [late, corrected] =
        ["week_1", "part_1"].map(|name| ledger("week_2 part_1 part_2").place(name, true, 0));
    let [late, corrected] = [&late, &corrected].map(|at| Facts { place: at.as_ref(), ..file });
    let (rival, unrelated) =
        (Facts { rival: Some("x"), ..file }, Facts { unrelated: Some("x"), ..file });
    let ask = |doubt: fn(String) -> Doubt, about: &str| Decision::Ask(doubt(about.to_owned()));
    for (table, file, expected) in [
        (merge, file, Decision::Apply),
        (merge, equals("east_0504 (2).csv"), Decision::Skip),
        (merge, equals("west_0504.csv"), Decision::Skip),
        (merge, equals("east_0503.csv"), Decision::Apply),
        (merge, repeats("x"), Decision::Apply),
        (merge, late, Decision::KeepPlace),
        (merge, corrected, Decision::KeepPlace),
        (merge, rival, ask(Doubt::Order, "x")),
        (merge, unrelated, ask(Doubt::Overwrites, "x")),
        (Policy { has_version: true, ..merge }, late, Decision::Apply),
        (Policy { has_version: true, ..merge }, rival, Decision::Apply),
        (Policy { is_declared: true, ..merge }, unrelated, Decision::Apply),
        (append, equals("backup_0504.csv"), Decision::Skip),
        (append, equals("west_0504.csv"), ask(Doubt::Equals, "west_0504.csv")),
        (append, equals("east_0503.csv"), Decision::Apply),
        (append, repeats("east_0503.csv"), ask(Doubt::Repeats, "east_0503.csv")),
        (Policy { has_dates: false, ..append }, repeats("east_0503.csv"), Decision::Apply),
        (Policy { has_dates: false, ..append }, repeats("x"), ask(Doubt::Repeats, "x")),
        (Policy { is_declared: true, ..append }, repeats("x"), Decision::Apply),
        (append, named(Likeness::Edited), Decision::Correct),
        (append, named(Likeness::Outdated), Decision::Skip),
        (append, named(Likeness::Different), Decision::Ask(Doubt::Namesake)),
        (Policy { is_declared: true, ..append }, named(Likeness::Edited), Decision::Correct),
        (Policy { is_declared: true, ..append }, named(Likeness::Different), Decision::Apply),
        (
            Policy { takes_corrections: false, ..append },
            named(Likeness::Edited),
            ask(Doubt::Repeats, "x"),
        ),
        (Policy { is_declared: true, ..append }, unrelated, ask(Doubt::Rewrites, "x")),
        (merge, named(Likeness::Edited), Decision::Apply),
        (append, late, Decision::Apply),
        (append, rival, Decision::Apply),
        (replace, unrelated, Decision::Apply),
        (replace, corrected, Decision::Apply),
        (replace, late, ask(Doubt::Outdated, "week_2")),
        (replace, rival, ask(Doubt::Order, "x")),
    ] {
        assert_eq!(decide(table, &file), expected, "{table:?} {file:?}");
    }
}
