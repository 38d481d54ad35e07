//! The meaning of valid definitions.

use super::{file_with, formula, load, show};
use crate::Format;

fn assert_formulas(cases: &[(&str, &str)]) {
    let formulas =
        cases.iter().map(|(text, wanted)| (formula(&load(&file_with(text)), "m"), *wanted));
    let wrong: Vec<_> = formulas.filter(|(actual, wanted)| actual != wanted).collect();
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn operators_have_the_usual_precedence_and_end_conditions() {
    assert_formulas(&[
        ("0 - sum(x) / Sum(y) * 1.5", "{0 - {{SUM(x) / SUM(y)} * 1.5}}"),
        ("coalesce(SUM(x) WHERE done, 0)", "coalesce(SUM(x) WHERE done, 0)"),
        ("ROUND(PERCENTILE(x, .95), -2)", "round(PERCENTILE(x, 0.95), -2)"),
        ("SUM(x) WHERE done - ABS(SUM(y))", "{SUM(x) WHERE done - abs(SUM(y))}"),
        ("SUM(x)-SUM(y)-1", "{{SUM(x) - SUM(y)} - 1}"),
        ("-SUM(- -x) * 2", "{{0 - SUM(-(-x))} * 2}"),
        ("COUNT(DISTINCT x * y)", "COUNT(DISTINCT x * y)"),
        ("COUNT(*) where done/COUNT(*)*100", "{{COUNT(*) WHERE done / COUNT(*)} * 100}"),
        ("MAX(x) WHERE done / (MIN(x) + 1)", "{MAX(x) WHERE done / {MIN(x) + 1}}"),
        ("(SUM(x) WHERE y > 10) * 2", "{SUM(x) WHERE y > 10 * 2}"),
        ("SUM(x) WHERE (y > 10 * 2)", "SUM(x) WHERE (y > 10 * 2)"),
        ("AVG(x) WHERE y BETWEEN -5 AND -1", "AVG(x) WHERE y BETWEEN -5 AND -1"),
        ("MEDIAN(x) WHERE note = 'a/b) ''''-'", "MEDIAN(x) WHERE note = 'a/b) ''''-'"),
    ]);
}

#[test]
fn words_become_their_conditions() {
    assert_formulas(&[
        ("SUM(x) WHERE 'closed' = STAGE", "SUM(x) WHERE (done)"),
        ("SUM(x) WHERE stage != 'closed'", "SUM(x) WHERE (NOT (done))"),
        (
            "SUM(x) WHERE stage NOT IN ('closed', 'new')",
            "SUM(x) WHERE (NOT ((done) OR stage IN ('new')))",
        ),
        (
            "SUM(x) WHERE stage IS DISTINCT FROM 'closed' AND y > 0",
            "SUM(x) WHERE (((done) IS NOT TRUE)) AND y > 0",
        ),
        ("SUM(CASE WHEN stage = 'closed' THEN x END)", "SUM(CASE WHEN (done) THEN x END)"),
        (
            "SUM(x) WHERE stage = 'won' OR note = 'closed'",
            "SUM(x) WHERE stage = 'won' OR note = 'closed'",
        ),
    ]);
}

#[test]
fn references_keep_their_timing_and_dimensions() {
    let loaded = load(
        "metrics:
  - {name: growth, expression: balance / earlier - 1}
  - {name: earlier, expression: balance, ago: 1 year}
  - {name: balance, expression: SUM(x), at: last, dimensions: [owner_id, year]}",
    );
    assert_eq!(
        formula(&loaded, "growth"),
        "{{SUM(x) [at: last] / SUM(x) [at: last, ago: 12 months]} - 1}"
    );
    assert_eq!(
        loaded.metric("deals.growth").unwrap().1.dimensions,
        ["owner_id", "owner", "month", "quarter", "year", "fiscal_quarter", "fiscal_year"]
    );
}

#[test]
fn omitted_rows_are_counted_once() {
    let loaded = load(
        "models: [{name: totals, table: deal, missing: {y: [x]}}]
metrics:
  - {name: nulls, model: deals, expression: SUM(x) WHERE done / SUM(y)}
  - {name: none, model: deals, expression: COUNT(*)}
  - {name: custom, model: deals, expression: SUM(x), missing: y}
  - {name: inherited, expression: custom * 2}
  - {name: counter, model: totals, expression: SUM(x) / MAX(x)}",
    );
    let missing = |name| show(&loaded.metric(name).unwrap().1.missing);
    assert_eq!(missing("nulls"), "COUNT(*) WHERE (done) AND (x) IS NULL OR (y) IS NULL");
    assert_eq!(missing("none"), "COUNT(*) WHERE false");
    assert_eq!([missing("inherited"), missing("counter")], ["SUM(y)", "SUM(y)"]);
}

#[test]
fn accepts_empty_files_and_month_names() {
    for text in ["", "# nothing\n", "metrics:\n", "---\nmetrics: []\n"] {
        assert_eq!(load(text).faults, [], "{text:?}");
    }
    let calendar = load("calendar: {zone: Asia/Tokyo, fiscal_year_starts: April}").calendar;
    assert_eq!((calendar.zone.as_str(), calendar.fiscal_year_starts), ("Asia/Tokyo", 4));
}

#[test]
fn a_metric_over_two_models_has_their_shared_dimensions() {
    let loaded = load(
        "models: [{name: staff, table: owner, dimensions: [{name: owner_id, expression: code}]}]
metrics:
  - {name: each, expression: total / heads}
  - {name: inverse, expression: staff.heads / deals.total}
  - {name: total, expression: SUM(x)}
  - {name: heads, model: staff, expression: COUNT(owner_id)}",
    );
    assert_eq!(formula(&loaded, "deals.each"), "{SUM(x) / COUNT((code)) FROM staff}");
    assert_eq!(formula(&loaded, "staff.inverse"), "{COUNT((code)) / SUM(x) FROM deals}");
    assert_eq!(loaded.metric("each").unwrap().1.dimensions, ["owner_id"]);
}

#[test]
fn formats_round_exactly() {
    for (pattern, value, wanted) in [
        ("usd", "-1234567.005", "-$1,234,567.01"),
        ("usd", "-0.004", "$0.00"),
        ("integer", "999999999999999999999.5", "1,000,000,000,000,000,000,000"),
        ("percent", "0.12345", "12.3%"),
        ("0.000%", "1e-5", "0.001%"),
        ("0.0 days", "1200", "1200.0 days"),
        ("number", "NaN", "NaN"),
        ("dd mmm yyyy", "2026-09-01", "01 Sep 2026"),
        ("yyyy Qq", "2026-04-01", "2026 Q2"),
    ] {
        assert_eq!(Format::parse(pattern).unwrap().apply(value), wanted);
    }
}
