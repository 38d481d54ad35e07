//! Titles, headers, totals and quotes of text files.

use std::io::Write as _;

use lakewright_connector::csv::Quotes;

use super::*;

/// Reads one file, and checks that a second run finds nothing more.
async fn read_file(name: &str, content: impl AsRef<[u8]>, settings: Value) -> Output {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join(name), content).unwrap();
    let config = config(dir.path(), settings);
    let got = read(&config, None).await;
    assert!(read(&config, got.position.as_ref()).await.payloads.is_empty());
    got
}

/// Returns the column names, the record count and the notice kinds.
fn summary(got: &Output) -> String {
    let names = got.headers.first().cloned().flatten().unwrap_or_default().join("|");
    format!("{names} {} {}", got.payloads.len(), got.kinds().join(" ")).trim().to_owned()
}

async fn check(cases: &[(&str, &str)]) {
    let mut wrong = Vec::new();
    for (text, expected) in cases {
        for text in
            [text.to_string(), format!("{text}\n"), format!("{text}\n").replace('\n', "\r\n")]
        {
            let got = summary(&read_file("a.csv", &text, json!({"header": "auto"})).await);
            if got != *expected {
                wrong.push(format!("{text:?}: {got}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn numbered(rows: std::ops::Range<u32>, rest: &str) -> String {
    rows.map(|i| format!("{i}{rest}\n")).collect()
}

#[tokio::test]
async fn headers_are_detected() {
    check(&[
        ("city,land\nOslo,NO\nBern,CH", "city|land 2"),
        (",n\nx,1\ny,2", "column_1|n 2"),
        ("name\nDoe, J\nRoe, R", "name 2"),
        ("tags\na|b|c\nd|e|f", "tags 2"),
        ("Note\nhello\na;b;c\nbye", "Note 3"),
        ("id;\"a,b\"\n1;\"x,y\"", "id|a,b 1"),
        ("id,name,,\n1,x,2,3", "id|name|column_3|column_4 1"),
        ("Stock\nsku,n\nx,1\ny,2", "sku|n 2 title_passed"),
        ("Stock;;\n;;\nsku;n;m\nx;1;5", "sku|n|m 1 title_passed"),
        ("Depot:,4711\nDay:,2026-01-02\nsku,n,m\nx,1,5\ny,2,7", "sku|n|m 2 title_passed"),
        ("Stock\nsku,2024,2025\nx,1,5", "sku|2024|2025 1 title_passed header_guessed"),
        ("sku,2024,2025\nx,1999,2050\ny,n/a,n/a", "sku|2024|2025 2 header_guessed"),
        ("sku,2026-01,2026-02\nx,1,5", "sku|2026-01|2026-02 1 header_guessed"),
        ("sku,2026-01,2026-02\nx,1,", "sku|2026-01|2026-02 1 header_guessed"),
        ("who,likes\nx,tea\ny,red, green, blue\nz,jam", "who|likes 3"),
        ("who,city\nx,Oslo\n\ny,Bern,moved\nz,Rome", "who|city 3"),
        ("who,city,,\nx,Oslo,,\ny,Bern,call,soon", "who|city|column_3|column_4 2"),
        ("who,n,\nx,absent,absent\ny,1,2", "who|n|column_3 2"),
        ("Stock,North\nsku,bin,row,land\nx,a,b,NO", "sku|bin|row|land 1 title_passed"),
        ("sku,n,m\n,kg,$\nx,1,5\ny,2,7", "sku|n|m 2 title_passed"),
        ("sku,n,m\n,-,$\nx,1,5\ny,2,7", "sku|n|m 2 title_passed"),
        ("sku,n,m\nw,kg,\nx,1,5\ny,2,7", "sku|n|m 3"),
        ("7,x\n8,y", "column_1|column_2 2 header_guessed"),
        ("2024,x\n2025,y", "column_1|column_2 2 header_guessed"),
        ("a@example.com\nb@example.com", "column_1 2 header_guessed"),
        ("sku,In,,Out,\n,n,kg,n,kg\nx,1,5,2,7", "sku|In n|In kg|Out n|Out kg 1 header_guessed"),
        (",In,,Out,\nsku,n,kg,n,kg\nx,1,5,2,7", "sku|In n|In kg|Out n|Out kg 1 header_guessed"),
        ("sku,n,\nx,unknown,check\ny,2,\nz,3,", "sku|n|column_3 3"),
    ])
    .await;
}

#[tokio::test]
async fn totals_and_notes_are_skipped_but_similar_records_are_not() {
    check(&[
        ("firm,n\nx,1\ny,4\nTotal,5", "firm|n 2 footer_passed"),
        ("firm,n\nx,1\ny,4\nTotal,9", "firm|n 2 bad_total"),
        ("firm,n\nx,1\ny,4\nGrand Total,4", "firm|n 2 footer_passed"),
        ("firm,n\nx,1\nTotal,9\ny,4", "firm|n 3"),
        ("firm,n\nx,1\nTotal,1\ny,4", "firm|n 3"),
        ("firm,n\nx,1\nTotal,1", "firm|n 1 footer_passed"),
        ("firm,n\nx,1\ny, Ltd,-4\nz,9\nTotal,6", "firm|n 3 footer_passed"),
        ("firm,n\nx,1\ny,4,000\nz,2\nTotal,4003", "firm|n 3 footer_passed"),
        ("firm,n\nx,1\n\"y,4\nz,2\nTotal,7", "firm|n 3 footer_passed"),
        ("firm,n\nx,5\ny, Ltd,4\nz,2\nTotal,3", "firm|n 3 bad_total"),
        ("dish,n\nx,1\nDim Sum,1", "dish|n 2"),
        ("dish,n\nx,1\ny,2\nDim Sum,3\nz,4", "dish|n 4"),
        ("land,n\nCH,1\nCH total,1\nFR,2\nFR total,2", "land|n 2 footer_passed footer_passed"),
        ("firm,n,m\nx,1,5\ny,1,7\n,2,9", "firm|n|m 3"),
        ("item,n,m\nx,1,5\nPrinted mug,,", "item|n|m 2"),
        ("item,n,m\nx,1,5\nPrinted on 2 May,,", "item|n|m 1 footer_passed"),
        ("item,n,m\nx,1,5\n\ny,,", "item|n|m 2"),
        ("firm,n\nx,4\nTotal Foods,4", "firm|n 2"),
        ("firm,land,n\nx,NO,4\nTotal,FR,4", "firm|land|n 2"),
        ("firm,land,n\nx,NO,4\ny,CH,5\nTotal,,2", "firm|land|n 2 bad_total"),
        ("firm;n\nx;1.000,50\ny;4,25\nSumme;1.004,75", "firm|n 2 footer_passed"),
        ("firm,n,m\nx,1,5\ny,4,7\n,5,12", "firm|n|m 2 footer_passed"),
        ("firm,n,m\nx,1,5\nBank of the North,,", "firm|n|m 2"),
        ("firm,n,m\nx,1,5\ny,,\nTotal,1,5\n,,\nAll in EUR,,", "firm|n|m 2 footer_passed"),
        (
            "firm,n\nx,1\ny,4\nEast total,5\nz,2\nWest total,2\nTotal,7",
            "firm|n 3 footer_passed footer_passed",
        ),
    ])
    .await;
    let long = format!("firm,n\n{}Total,200000\nPrinted today\n", numbered(0..100_000, "x,2"));
    let got = read_file("a.csv", long, json!({})).await;
    assert_eq!(got.payloads.len(), 100_000);
    assert!(got.notices[0].message.ends_with(r#""Total, 200000"; "Printed today""#));
}

#[tokio::test]
async fn the_setting_decides_about_a_total_that_is_not_the_sum() {
    for (answer, expected) in [("skip", "firm|n 2 footer_passed"), ("keep", "firm|n 3")] {
        let got = read_file("a.csv", "firm,n\nx,1\ny,4\nTotal,9\n", json!({"total_row": answer}));
        assert_eq!(summary(&got.await), expected);
    }
}

#[tokio::test]
async fn the_header_setting_overrides_detection() {
    for (settings, expected) in [
        (json!({"header": "none"}), "column_1|column_2 3"),
        (json!({}), "column_1|column_2 3 header_guessed"),
        (json!({"header": "assumed"}), "5|7 2 header_guessed"),
        (json!({"header": 1}), "5|7 2"),
        (json!({"csv": {"header": true}}), "5|7 2"),
        (json!({"header": "3"}), "4|9 1 title_passed"),
        (json!({"header": "1-3"}), "5 4|7 9 1"),
        (json!({"header": 2}), "0 bad_header"),
    ] {
        assert_eq!(summary(&read_file("a.csv", "5,7\n\n4,9\n3,8\n", settings).await), expected);
    }
    assert!(FilesKind.check(&json!({"url": "/in", "header": "4-3"}))[0].contains("such as 3-4"));
}

#[tokio::test]
async fn quotes_join_lines_only_into_a_valid_record() {
    for (delimiter, before) in [("\t", 1), ("\t", 2_000), (",", 1), (",", 2_000)] {
        let first = numbered(0..before, ",pipe,1");
        let between = numbered(0..30_000, ",pipe,1");
        let all = before as usize + 30_003;
        for (closing, settings, expected) in [
            ("8,5,1\"", json!({}), all.to_string()),
            ("8,5\",1", json!({}), format!("{} quoted_lines", before + 2)),
            ("8,5\",1", json!({"csv": {"quotes": false}}), all.to_string()),
        ] {
            let text = format!("id,part,n\n{first}7,\"big,1\n{between}{closing}\n9,last,1\n");
            let got = read_file("a.csv", text.replace(',', delimiter), settings).await;
            assert_eq!(summary(&got), format!("id|part|n {expected}"), "{delimiter} {closing}");
        }
    }
    check(&[
        ("id,address\n1,\"Main St\nSpringfield, IL\nUSA, 62701\"", "id|address 1"),
        ("id\tnote\tn\n1\t\"one\ntwo\"\t5", "id|note|n 1"),
        ("id,note\n1,\"a\n2,b\n3,c\"", "id|note 1 quoted_lines"),
        ("id\tpart\n1\t\"a\n2\tb\n3\t5\"\n4\t7\" pin", "id|part 4"),
        ("\"id\",\"n\"\r\n\"1\"\t,\"5\"\r\n\"2\",\"6\"", "id|n 2"),
        ("a,b\nx,y\n\",\",\"\"\"\"", "a|b 2"),
    ])
    .await;
}

#[tokio::test]
async fn backslash_escapes_are_recognized_anywhere() {
    for (cell, quotes) in [
        (r#""a \"b\" c""#, Quotes::Escaped),
        (r#""27\"""#, Quotes::Escaped),
        ("\"a\\\"\"\nb\"", Quotes::Doubled),
        (r#""C:\""#, Quotes::Doubled),
        (r#""{""a"":""\""b""}""#, Quotes::Doubled),
    ] {
        for before in [1, 50_000] {
            let dir = tempfile::tempdir().unwrap();
            let text = format!("id,text\n{}7,{cell}\n8,y\n", numbered(0..before, ",x"));
            std::fs::write(dir.path().join("a.csv"), text).unwrap();
            let mut reader = open(&config(dir.path(), json!({})), None).await;
            let mut formats = Vec::new();
            while let Fetch::Batch(batch) = fetch(&mut reader, 1 << 20).await.unwrap() {
                formats.extend(vec![batch.format; batch.payload.len()]);
            }
            let expected = PayloadFormat::Csv(csv::Dialect { delimiter: b',', quotes });
            assert_eq!(formats[before as usize..], [expected; 2], "{cell} after {before}");
        }
    }
}

#[tokio::test]
async fn json_lists_become_objects() {
    let header = r#"["sku","n"]"#;
    let row = r#"["007",1.10]"#;
    for (text, settings) in [
        (format!("[{header},{row}]"), json!({})),
        (format!("{header}\n{row}"), json!({})),
        (format!("{{\"values\":[{header}, {row}]}}"), json!({"records_path": "values"})),
    ] {
        assert_eq!(
            read_file("a.json", text, settings).await.texts(),
            [r#"{"sku":"007","n":1.10}"#]
        );
    }
    let got = read_file("a.json", "[[7],[9,null]]", json!({})).await;
    assert_eq!(got.texts(), [r#"{"column_1":7}"#, r#"{"column_1":9,"column_2":null}"#]);
}

#[tokio::test]
async fn short_and_compressed_tables_are_recognized() {
    for text in ["sku\tn\nx\t1", "sku\tn\nx\t1\n", "sku\tn\rx\t1\r"] {
        assert_eq!(summary(&read_file("a.txt", text, json!({})).await), "sku|n 1");
        let packed = zstd::encode_all(text.as_bytes(), 1).unwrap();
        assert_eq!(summary(&read_file("a.csv.zst", packed, json!({})).await), "sku|n 1");
    }
    let prose = read_file("a.txt", "Hello, reader.\nRead this, please.\n", json!({})).await;
    assert_eq!(prose.kinds(), ["file_skipped"]);
}

#[tokio::test]
async fn files_beyond_the_limits_are_refused_before_any_record() {
    let mut packer = zstd::Encoder::new(Vec::new(), 1).unwrap();
    packer.write_all(&b"a,b\n".repeat(1 << 20)).unwrap();
    let wide = format!("{}\n", "a,".repeat(20_000)).repeat(2).into_bytes();
    for (name, bytes) in [("a.csv.zst", packer.finish().unwrap().repeat(70)), ("a.csv", wide)] {
        assert_eq!(summary(&read_file(name, bytes, json!({})).await), "0 file_limit_exceeded");
    }
}
