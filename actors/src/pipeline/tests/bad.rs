//! Malformed records become dead letters without affecting other records.

use lakewright_connector::OversizeRecord;

use super::*;

fn nested(levels: usize) -> Vec<u8> {
    let lists = levels - 1;
    [
        br#"{"id":"deep","v":1,"customer":{"name":"x"},"x":"#.as_slice(),
        &vec![b'['; lists],
        &vec![b']'; lists],
        b"}",
    ]
    .concat()
}

#[test]
fn rejects_each_malformed_record_with_its_reason() {
    let good = order(r#"{"id":"good"}"#).into_bytes();
    let bad: Vec<(Vec<u8>, &str)> = vec![
        (good[..good.len() - 5].to_vec(), "parse: -: unterminated or invalid string"),
        (br#"{"id":"a","v":1"#.to_vec(), "parse: -: unexpected end of record"),
        (br#"{"id":"a","v":tru}"#.to_vec(), "parse: -: invalid JSON value"),
        (br#"{"id":"a","v":1.}"#.to_vec(), "parse: -: invalid JSON value"),
        (br#"{"id":"a","v":01}"#.to_vec(), "parse: -: expected a comma or closing bracket"),
        (br#"{"id":"a" "v":1}"#.to_vec(), "parse: -: expected a comma or closing bracket"),
        (br#"{"id":"a",,"v":1}"#.to_vec(), "parse: -: expected a key"),
        (br#"{"id":"a",}"#.to_vec(), "parse: -: expected a key"),
        (br#"{"id" "a"}"#.to_vec(), "parse: -: expected a colon"),
        (br#"{"id":["a"}"#.to_vec(), "parse: -: mismatched closing bracket"),
        (br#"{"id":"a"} {"id":"b"}"#.to_vec(), "parse: -: unexpected data after the object"),
        (b"[1,2]".to_vec(), "parse: -: expected a JSON object"),
        (b"17".to_vec(), "parse: -: expected a JSON object"),
        (b"null".to_vec(), "parse: -: expected a JSON object"),
        (b"   ".to_vec(), "parse: -: empty record"),
        (b"".to_vec(), "parse: -: empty record"),
        (b"}".to_vec(), "parse: -: expected a JSON object"),
        (br#"{"id":"\ud800","v":1}"#.to_vec(), "parse: -: "),
        (br#"{"id":"\q","v":1}"#.to_vec(), "parse: -: "),
        (b"{\"id\":\"\xff\xfe\"}".to_vec(), "invalid_utf8: -: invalid UTF-8 at byte 7"),
        (nested(129), "too_deep: -: nesting exceeds 128 levels"),
        (nested(100_000), "too_deep: -: nesting exceeds 128 levels"),
    ];
    let mut records = vec![good.clone()];
    for (record, _) in &bad {
        records.push(record.clone());
        records.push(good.clone());
    }
    let output = run(&shop(), &records);
    consistent(&output);
    assert_eq!(output.counts.rejected as usize, bad.len());
    assert_eq!(output.entities[0].rows.num_rows(), bad.len() + 1);
    let letters = dead(&output);
    for (i, (record, reason)) in bad.iter().enumerate() {
        let expected = format!("{} {reason}", 101 + 2 * i);
        assert!(letters[i].starts_with(&expected), "{} is not {expected}", letters[i]);
        assert_eq!(
            output.dead_letters.column_by_name("payload").unwrap().as_binary::<i32>().value(i),
            record
        );
        // The message is the same in a batch of one.
        let alone = run(&shop(), &[record]);
        assert_eq!(
            dead(&alone)[0].split_once(' ').unwrap().1,
            letters[i].split_once(' ').unwrap().1
        );
    }
    // Valid records are unaffected by their position.
    let hashes = &output.entities[0].content_hash;
    assert!(hashes.iter().all(|h| *h == run(&shop(), &[&good]).entities[0].content_hash[0]));
    let again = shop().normalise_bronze(&output.bronze).unwrap();
    assert_eq!((again.dead_letters, again.quality), (output.dead_letters, output.quality));
}

#[test]
fn accepts_the_maximum_depth() {
    let output = run(&shop(), &[nested(128)]);
    assert_eq!(output.counts.rejected, 0);
    assert!(cell(&output.entities[0].rows, "_extra", 0).starts_with("{\"x\":[[["));
}

#[test]
fn last_duplicate_key_wins() {
    let output = run(
        &shop(),
        &[
            r#"{"id":"a","v":1,"customer":{"name":"Ann","name":"Bea"},"total":1,"total":2}"#,
            r#"{"id":"a","v":1,"customer":{"name":"Ann"},"\u0069d":"b"}"#,
            r#"{"id":"a","v":1,"customer":{"notes":[1],"name":"Ann"},"customer":{"name":"Bea"}}"#,
            r#"{"id":"a","v":1,"customer":{"name":"Ann"},"other":[{"id":1},{"id":2}]}"#,
        ],
    );
    let rows = &output.entities[0].rows;
    assert_eq!(
        [0, 1, 2, 3].map(|i| cell(rows, "_flags", i)),
        ["[duplicate_keys]", "[duplicate_keys]", "[duplicate_keys]", "-"]
    );
    assert_eq!(
        (cell(rows, "customer", 0), cell(rows, "total", 0), cell(rows, "number", 1)),
        ("Bea".into(), "2.00".into(), "b".into())
    );
    assert_eq!((cell(rows, "customer", 2), cell(rows, "notes", 2)), ("Bea".into(), "-".into()));
}

/// Builds a record with `count` additional keys.
fn with_keys(count: usize, more: &str) -> String {
    let keys: Vec<String> = (0..count).map(|i| format!("\"k{i}\":1")).collect();
    format!(r#"{{"id":"a","v":1,"customer":{{"name":"x"}},{}{more}}}"#, keys.join(","))
}

#[test]
fn many_keys_do_not_take_quadratic_time() {
    let cpu_time = |records: usize| {
        let pipeline = shop();
        let records = vec![with_keys(100_000 / records, r#","k7":2"#); records];
        let started = cpu_time::ThreadTime::now();
        let output = run(&pipeline, &records);
        assert_eq!(cell(&output.entities[0].rows, "_flags", 0), "[duplicate_keys]");
        started.elapsed()
    };
    // Both have as many keys in total. A quadratic scan would make the ratio about 200.
    let many = cpu_time(200);
    let single = cpu_time(1);
    assert!(single < many * 15, "one record took {single:?}, and 200 records {many:?}");
}

#[test]
fn detects_long_duplicate_keys_with_different_escapes() {
    let plain = "k".repeat(60);
    let escaped = "\\u006b".repeat(60);
    let both = |first: &str, second: &str| {
        order("{}").replacen('{', &format!("{{\"{first}\":1,\"{second}\":2,"), 1)
    };
    let output = run(&shop(), &[both(&escaped, &plain), both(&plain, &escaped)]);
    let rows = &output.entities[0].rows;
    assert_eq!([0, 1].map(|row| cell(rows, "_flags", row)), ["[duplicate_keys]"; 2]);
}

#[test]
fn detects_duplicates_among_uncached_keys() {
    let output = run(
        &shop(),
        &[with_keys(5_000, r#","k7":2"#), with_keys(5_000, ""), with_keys(5_000, r#","k4900":2"#)],
    );
    let rows = &output.entities[0].rows;
    assert_eq!(
        [0, 1, 2].map(|row| cell(rows, "_flags", row)),
        ["[duplicate_keys]", "-", "[duplicate_keys]"]
    );
}

#[test]
fn type_mismatches_reject_or_flag() {
    let output = run(
        &shop(),
        &[
            r#"{"id":"a","v":1,"customer":"Ann"}"#,
            r#"{"id":"a","v":1,"customer":{"name":{"first":"Ann"}}}"#,
            r#"{"id":"a","v":1,"customer":{"name":"x"},"tags":"t"}"#,
            r#"{"id":"a","v":1,"customer":{"name":"x"},"tags":["t",{"u":1}]}"#,
            r#"{"id":"a","v":1,"customer":{"name":"x"},"day":{"y":2026}}"#,
            r#"{"id":"a","v":1,"customer":{"name":"x"},"fee":[1]}"#,
            r#"{"id":["a"],"v":1,"customer":{"name":"x"}}"#,
            r#"{"id":5,"v":1,"customer":{"name":true},"tags":null,"day":null}"#,
        ],
    );
    consistent(&output);
    assert_eq!(
        dead(&output),
        [
            "100 schema: has_customer: customer has no value",
            "101 schema: has_customer: customer has no value",
            "104 schema: type:day: day has an unexpected JSON type at $.day",
            "106 schema: key: the key $.id has no value",
        ]
    );
    let rows = &output.entities[0].rows;
    assert_eq!(
        [0, 1, 2, 3].map(|i| cell(rows, "_flags", i)),
        ["[type_mismatch:$.tags]", "[type_mismatch:$.tags[*]]", "[type_mismatch:$.fee]", "-"]
    );
    assert_eq!([0, 1].map(|i| cell(rows, "tags", i)), ["-", "[t, -]"]);
    assert_eq!((cell(rows, "number", 3), cell(rows, "customer", 3)), ("5".into(), "true".into()));
}

#[test]
fn an_oversize_record_keeps_its_place() {
    let mut batch = raw(&[order(r#"{"id":"a"}"#), order(r#"{"id":"b"}"#)]);
    let large = |before_row| OversizeRecord {
        key: None,
        before_row,
        head: b"{\"id\":\"hu".to_vec(),
        length: 99_000_000,
        sha256: [7; 32],
        location: "f:2".into(),
    };
    batch.oversize = vec![large(1), large(2)];
    let output = shop().normalise(&batch, ShardId(5), 10, NOW).unwrap();
    consistent(&output);
    assert_eq!(output.bronze.num_rows(), 4);
    let rows = &output.entities[0].rows;
    assert_eq!(
        [0, 1].map(|i| (cell(rows, "number", i), cell(rows, "_address_offset", i))),
        [("a".into(), "10".into()), ("b".to_owned(), "12".to_owned())]
    );
    let d = &output.dead_letters;
    assert_eq!(
        (
            cell(d, "reason", 0),
            cell(d, "payload_bytes", 0),
            cell(d, "payload_sha256", 0),
            cell(d, "location", 0)
        ),
        ("oversize".into(), "99000000".into(), "07".repeat(32), "f:2".into())
    );
    assert_eq!(cell(&output.bronze, "_operation", 1), "upsert");
    let again = shop().normalise_bronze(&output.bronze).unwrap();
    assert_eq!(
        (again.dead_letters, again.entities[0].rows.clone()),
        (output.dead_letters.clone(), rows.clone())
    );
}
