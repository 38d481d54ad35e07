//! Tests of redaction, and of the spool's recovery.
#![expect(clippy::unwrap_used, reason = "tests")]

use lakewright_proto::{invalid, reasons};

use super::redact::redact;
use super::spool::{PART_BYTES, read, recover, retire};
use super::*;

#[test]
fn no_literal_or_comment_remains() {
    let literals = [
        "'zq''zq'",
        r"E'zq\'zq'",
        "$$zq$$",
        "$zq$ zq $zq$",
        "U&'zq'",
        "N'zq'",
        "x'77'",
        "B'77'",
        "0x77",
        "/*! zq */",
        "7_777",
        "7.7e-7",
        "/* zq /* zq */ zq */",
        "-- zq\n",
        "'zq",
    ];
    for literal in literals {
        let text = redact(&format!("SELECT a FROM t WHERE b = {literal} "), None);
        assert!(text.starts_with("SELECT a FROM t WHERE b ="), "{text}");
        assert!(!text.contains("zq") && !text.contains('7'), "{text}");
    }
    assert_eq!(redact("SELECT \"A b\",\n  $1::int <> -5", None), "SELECT \"A b\", $1::int <> -?");
}

#[test]
fn wrongly_quoted_values_are_removed() {
    for (sql, reason) in [
        ("SELECT 'O'Brien', 'Brien', 'O'Brien'", reasons::SYNTAX),
        ("SELECT Brien", reasons::UNDEFINED_COLUMN),
        ("SELECT \"Brien\" FROM t", reasons::UNDEFINED_TABLE),
    ] {
        assert!(!redact(sql, Some(&invalid("").because(reason, &[]))).contains("Brien"), "{sql}");
    }
}

#[test]
fn a_restart_counts_each_entry_once() {
    let dir = tempfile::tempdir().unwrap();
    let tenant = TenantId::generate();
    let spool = Spool::default();
    let actor = Actor { tenant, user: String::new(), client: Client::default() };
    let entry = Entry::new(NodeId(1), &actor, "query", "x".repeat(PART_BYTES as usize));
    (0..3).for_each(|_| spool.append(dir.path(), tenant, &entry).unwrap());
    let period = spool.periods.lock()[0].clone();
    let mut counts = Default::default();
    entry.count(&mut counts);
    retire(&period.file(0), &counts).unwrap();
    // The process ended while it retired one part and appended to another.
    std::fs::write(period.file(1).with_extension("counts"), "{").unwrap();
    std::fs::write(period.file(3), "{\"at\":").unwrap();
    let recovered = recover(dir.path()).unwrap()[&tenant].periods.lock()[0].clone();
    assert_eq!(
        (recovered.id, recovered.counts["query"].accesses, recovered.current),
        (period.id, 3, None)
    );
}

#[test]
fn entries_share_an_open_file() {
    let dir = tempfile::tempdir().unwrap();
    let tenant = TenantId::generate();
    let spool = Spool::default();
    let actor = Actor { tenant, user: String::new(), client: Client::default() };
    let entry = Entry::new(NodeId(1), &actor, "query", "x".to_owned());
    spool.append(dir.path(), tenant, &entry).unwrap();
    let file = spool.periods.lock()[0].file(0);
    let moved = dir.path().join("moved");
    std::fs::rename(file, &moved).unwrap();
    spool.append(dir.path(), tenant, &entry).unwrap();
    assert_eq!(read(&moved, PART_BYTES).unwrap().len(), 2);
}
