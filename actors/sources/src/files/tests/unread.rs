//! Data that a JSON document has outside its list of records.

use super::*;
use crate::files::decode::records::envelope::Envelope;

/// Returns the notices for the bytes around a list, which must not depend on how they are divided.
fn notices(head: &str, tail: &str) -> String {
    let [whole, by_byte] = [tail.len(), 1].map(|size| {
        let mut envelope = Envelope::new(head.as_bytes());
        tail.as_bytes().chunks(size).for_each(|piece| envelope.feed(piece));
        let describe = |notice: SourceNotice| format!("{} {}", notice.kind, notice.message);
        envelope.finish().into_iter().map(describe).collect::<Vec<_>>().join("\n")
    });
    assert_eq!(whole, by_byte);
    whole
}

#[test]
fn ordinary_envelopes_are_not_reported() {
    for (head, tail) in [
        (r#"{"count":2,"data":["#, r#"],"next":"a\"]}[{\\","errors":[],"debug":{"a":null}}"#),
        (r#"{"_shards":{"total":1},"hits":{"total":{"value":2},"hits":["#, "]}}\r\n"),
        (r#"{"items":["#, r#"],"links":[{"rel":"next","href":"/2"}],"meta":{"page":{"n":1}}}"#),
        ("\u{feff}{\"bbox\":[1,2,3,4],\"features\":[", "]}"),
    ] {
        assert_eq!(notices(head, tail), "", "{head}{tail}");
    }
}

#[test]
fn other_data_is_named() {
    let long = format!(r#"],"blob":"{0}","meta":{{"blob":"{0}"}}}}"#, "x".repeat(9_000));
    let deep = format!(r#"],"deep":{}1{}}}"#, r#"{"a":"#.repeat(200_000), "}".repeat(200_000));
    let many: String = (0..30).map(|n| format!(r#","n{n}":[1]"#)).collect();
    for (head, tail, expected) in [
        (r#"{"a":[1,[2,3]],"data":["#, r#"],"b":[{"c":1}]}"#, r#""a" (2 entries), "b" (1 entry);"#),
        (
            r#"{"d":{"rows":["#,
            r#"],"b":[1]},"c":{"e":[1]}}"#,
            r#""d.b" (1 entry), "c.e" (1 entry);"#,
        ),
        (r#"{"data":["#, r#"],"users":{"u1":{"n":1},"u2":{"n":2}}}"#, r#"skipped "users";"#),
        (r#"{"nodes":["#, r#"],"links":[{"from":1,"to":2}]}"#, r#"skipped "links" (1 entry);"#),
        (r#"{"data":["#, r#"],"data":[{"a":1},{"a":"#, r#"skipped "data" (2 entries);"#),
        (r#"{"data":["#, &long, r#"skipped "blob", "meta";"#),
        (r#"{"data":["#, &deep, r#"skipped "deep";"#),
        (r#"{"data":["#, &format!("]{many}}}"), r#""n19" (1 entry), and others;"#),
        (r#"{"data":["#, "]}\n200", "content_skipped skipped 3 bytes after"),
        (r#"{"data":["#, "]}\n{\"data\":[]}", "bad_json skipped 11 bytes after"),
        (r#"{"data":["#, r#"],"more":["#, "bad_json the JSON around"),
        (r#"{"data":["#, r#"],{"a":2}]}"#, "bad_json the JSON around"),
        (r#"{"data":["#, r#"],"a":"b,"c":[{"d":1}]}"#, "bad_json the JSON around"),
    ] {
        let reported = notices(head, tail);
        assert!(reported.contains(expected), "{expected}: {reported}");
    }
}

#[tokio::test]
async fn a_read_that_resumes_anywhere_reports_the_other_lists() {
    let list = |rows: usize| vec![json!({"note": "x".repeat(1_000)}); rows];
    let (records, others) = (json!(list(400)), json!(list(700)));
    let dir = tempfile::tempdir().unwrap();
    let text = format!(r#"{{"codes":[1],"data":{records},"later":{others}}}"#);
    std::fs::write(dir.path().join("a.json"), text).unwrap();
    let config = config(dir.path(), json!({}));
    let whole = drain(&mut open(&config, None).await, 1).await;
    assert_eq!((whole.payloads.len(), whole.kinds()), (400, vec!["content_skipped"]));
    assert!(whole.notices[0].message.contains(r#""codes" (1 entry), "later" (700 entries)"#));
    let mut repeated = 0;
    for position in &whole.positions {
        let rest = read(&config, Some(position)).await;
        if let [notice] = rest.notices.as_slice() {
            assert_eq!(notice.message, whole.notices[0].message);
            repeated += usize::from(rest.payloads.is_empty());
        } else {
            assert!(rest.payloads.is_empty() && rest.notices.is_empty());
        }
    }
    assert!(repeated > 0, "some position lies after the list and before the end");
}
