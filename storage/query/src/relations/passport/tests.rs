//! Tests for passport requirements.
#![expect(clippy::unwrap_used, reason = "tests")]

use super::*;

const HOUR: i64 = 3_600_000_000;

fn table(fresh_as_of: Option<i64>, quality: Option<(u64, u64)>) -> TablePassport {
    TablePassport {
        layer: Layer::Silver,
        table: "opportunity".into(),
        version: 3,
        rows: 10,
        fresh_as_of,
        last_read_at: None,
        quality,
        quality_run: Some("r1".into()),
        open_dead_letters: Some(2),
        build: None,
    }
}

fn mart(made_of: TablePassport, stale: bool) -> TablePassport {
    let build =
        BuildPassport { built_at: 9 * HOUR, stale, made_of: vec![made_of], through: Vec::new() };
    TablePassport {
        layer: Layer::Gold,
        table: "funnel".into(),
        build: Some(build),
        ..table(Some(9 * HOUR), None)
    }
}

fn passport(t: TablePassport) -> Passport {
    Passport { at: 10 * HOUR, snapshot: 7, tables: vec![t], ..Passport::default() }
}

#[test]
fn an_unmet_requirement_reports_the_table_reason_and_remedy() {
    let fresh = Requirements { freshness: Some(HOUR), ..Requirements::default() };
    assert!(passport(table(Some(9 * HOUR), None)).meets(&fresh).is_ok());
    let e = passport(table(Some(8 * HOUR), None)).meets(&fresh).unwrap_err();
    assert_eq!(e.code, ErrorCode::Unmet);
    assert!(
        e.message.starts_with(
            "silver.opportunity is 2h 0m old, but require_freshness allows only 1h 0m; start \
             a run"
        ),
        "{e}"
    );
    let e = passport(table(None, None)).meets(&fresh).unwrap_err().message;
    assert!(e.contains("never had a record"), "{e}");

    let good = Requirements { quality: Some(0.98), ..Requirements::default() };
    assert!(passport(table(None, Some((98, 100)))).meets(&good).is_ok());
    assert!(passport(table(None, None)).meets(&good).is_ok(), "an unvalidated table has no score");
    let e = passport(table(None, Some((97, 100)))).meets(&good).unwrap_err().message;
    assert!(
        e.contains("silver.opportunity has a quality score of 0.9700 (97 of 100 records of run r1"),
        "{e}"
    );
    assert!(e.contains("lakewright deadletter list --open"), "{e}");
    let both = Requirements { quality: Some(0.98), freshness: Some(HOUR) };
    let e = passport(table(Some(0), Some((1, 2)))).meets(&both).unwrap_err().message;
    assert!(e.contains("10h 0m old") && e.contains("0.5000"), "every violation is reported: {e}");
}

#[test]
fn a_mart_is_checked_by_its_inputs() {
    let both = Requirements { quality: Some(0.98), freshness: Some(HOUR) };
    assert!(passport(mart(table(Some(9 * HOUR), Some((99, 100))), false)).meets(&both).is_ok());
    let e = passport(mart(table(Some(7 * HOUR), Some((9, 10))), false))
        .meets(&both)
        .unwrap_err()
        .message;
    let old = "gold.funnel contains data from silver.opportunity that is 3h 0m old, but \
     require_freshness allows only 1h 0m; start a run of its source";
    assert!(
        e.starts_with(old)
            && e.contains(
                "gold.funnel is built from silver.opportunity, which has a quality score of \
                 0.9000"
            ),
        "{e}"
    );
    let e = passport(mart(table(Some(7 * HOUR), None), true)).meets(&both).unwrap_err().message;
    assert!(e.contains("rebuild the mart (`lakewright mart rebuild funnel`)"), "{e}");
    let got: serde_json::Value =
        serde_json::from_str(&passport(mart(table(Some(0), None), true)).to_json()).unwrap();
    let t = &got["tables"][0];
    assert_eq!(
        (t["stale"].as_bool(), t["built_at"].as_str()),
        (Some(true), Some("1970-01-01T09:00:00.000000Z"))
    );
    assert_eq!(
        (t["made_of"][0]["table"].as_str(), t["made_of"][0]["stale"].as_bool()),
        (Some("opportunity"), None)
    );
}

#[test]
fn the_json_document_contains_all_measurements() {
    let text = passport(table(Some(9 * HOUR), Some((1, 2)))).to_json();
    let got: serde_json::Value = serde_json::from_str(&text).unwrap();
    assert_eq!(got["snapshot"], 7);
    let t = &got["tables"][0];
    assert_eq!((t["schema"].as_str(), t["table"].as_str()), (Some("silver"), Some("opportunity")));
    assert_eq!((t["age_seconds"].as_f64(), t["quality_score"].as_f64()), (Some(3600.0), Some(0.5)));
    assert_eq!(t["fresh_as_of"], "1970-01-01T09:00:00.000000Z");
    assert_eq!(t["open_dead_letters"], 2);
}
