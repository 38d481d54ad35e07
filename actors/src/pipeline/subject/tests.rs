//! Tests of the matching rules.
#![expect(clippy::unwrap_used, reason = "tests")]

use lakewright_catalog::records::TermScope;

use super::{ErasureKey, Subject};

fn subject(scope: TermScope, value: &str) -> Subject {
    let key = ErasureKey::new("secret");
    Subject::of(&key, &[key.term(scope, value).unwrap()], [])
}

#[test]
fn a_field_matches_only_as_a_whole() {
    let email = subject(TermScope::Field, "ab@x.test");
    for cell in [" AB@x.test ", r#"{"to":["ab\u0040x.test"]}"#, r#"{"m":"{\"a\":\"ab@x.test\"}"}"#]
    {
        assert!(email.cell("t", "c", cell), "{cell}");
    }
    for cell in ["cab@x.test", "ab@x.test.uk", "ask ab@x.test", "[note] ab@x.test", ""] {
        assert!(!email.cell("t", "c", cell), "{cell}");
    }
}

#[test]
fn a_mention_is_never_part_of_another_address() {
    let email = subject(TermScope::Mention, "ab@x.test");
    for cell in ["ask ab@x.test.", "İ <AB@X.TEST>", r#"{"a":"hi\nab@x.test"}"#] {
        assert!(email.cell("t", "c", cell), "{cell}");
    }
    for cell in ["c.ab@x.test", "o'ab@x.test", "_ab@x.test", "ab@x.test.uk", "ab@x.tesü"] {
        assert!(!email.cell("t", "c", cell), "{cell}");
    }
    assert!(subject(TermScope::Mention, "+49 170 5550100").text(b"call +49 170 5550100!"));
}

#[test]
fn an_id_keeps_its_case_table_and_column() {
    let id = subject(TermScope::Column { table: Some("t".into()), column: "id".into() }, "a1");
    assert!(id.cell("t", "id", "a1"));
    assert!(!id.cell("t", "id", "A1") && !id.cell("u", "id", "a1") && !id.cell("t", "c", "a1"));
    assert!(!id.text(b"a1"));
}

#[test]
fn a_name_in_a_malformed_record_needs_delimiters() {
    let name = subject(TermScope::Field, "Second Third");
    assert!(name.text(b"7,second third,\xff"));
    assert!(!name.text(b"7,First Second Third,\xff"));
    assert!(!name.text("{\"a\":\"\\ü\\".as_bytes()));
}

#[test]
fn a_mention_is_found_in_other_encodings() {
    let email = subject(TermScope::Mention, "ab@x.test");
    for cell in [
        "?to=ab%40x.test&n=1",
        "%3Dab%2540x.test",
        "ab&#64;x.test",
        "请写ab@x.test吧",
        "ａｂ＠x.test",
    ] {
        assert!(email.cell("t", "c", cell), "{cell}");
    }
    for cell in ["c%2Eab%40x.test", "éab@x.test", "100%é &é; \\ué &#x;"] {
        assert!(!email.cell("t", "c", cell), "{cell}");
    }
    assert!(subject(TermScope::Field, "José Roa").cell("t", "c", "Jose\u{301} Roa"));
    assert!(!subject(TermScope::Field, "a-bc").cell("t", "c", "a%2Dbc"));
}
