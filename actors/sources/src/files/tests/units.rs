//! Unit tests for globs, positions and framing.

use std::collections::BTreeSet;

use lakewright_connector::csv::{Dialect, Quotes};
use proptest::prelude::*;

use super::*;
use crate::common::batch::BatchBuilder;
use crate::files::config::{FilesConfig, glob};
use crate::files::decide::position::Position;
use crate::files::decode::entry::Entry;
use crate::files::decode::records::csv;
use crate::files::decode::records::framer::{Framer, Pull};
use crate::files::decode::records::scanner::{Framing, Scanner};
use crate::files::find::listing::FileInfo;
use crate::files::find::source::FINGERPRINT_BYTES;

#[test]
fn patterns() {
    for (pattern, yes, no) in [
        ("*.json", &["a.json"][..], &["a/b.json", "a.jsonx", "xjson"][..]),
        ("**/*.json", &["a.json", "a/b/c.json"], &["a.csv"]),
        ("in/**", &["in/a", "in/b/c"], &["out/a"]),
        ("a?.{csv,tsv}{,.gz}", &["a1.csv", "a2.tsv.gz"], &["a.csv", "a12.csv", "a1.csv.zst"]),
        ("[!ab][0-9].x", &["c1.x"], &["a1.x", "cc.x"]),
        ("M?rz-[äö].csv", &["März-ö.csv"], &["Mrz-ö.csv"]),
        ("**.csv", &["a.csv", "a/b/c.csv"], &["a.json"]),
        ("a+(b).x", &["a+(b).x"], &["aab.x"]),
    ] {
        let re = glob::compile(pattern).unwrap();
        for y in yes {
            assert!(re.is_match(y), "{pattern} {y}");
        }
        for n in no {
            assert!(!re.is_match(n), "{pattern} {n}");
        }
    }
    assert!(glob::compile("{a").is_err() && glob::compile("[a").is_err());
}

#[test]
fn configuration_errors_do_not_reveal_secrets() {
    let errors = FilesConfig::parse(
        &json!({"url": "s3://b/p", "secret_access_key": 918273, "access_key_id": ["918273"]}),
    )
    .unwrap_err();
    assert_eq!(errors, ["access_key_id: must be a string", "secret_access_key: must be a string"]);
}

pub(super) fn file(name: &str, time: i64) -> FileInfo {
    FileInfo { name: name.to_owned(), size: 10, time, modified: time, id: "1".to_owned() }
}

pub(super) fn entry(f: &FileInfo) -> Entry {
    Entry {
        size: f.size,
        time: f.time,
        modified: f.modified,
        id: f.id.clone(),
        offset: f.size,
        covered: f.size,
        head: u64::MAX,
        tail: u64::MAX,
        finished: true,
        ..Entry::default()
    }
}

#[test]
fn delimiter_detection_prefers_commas() {
    for (line, delimiter) in [
        ("id,name", b','),
        ("id;name;\"a, b\"", b';'),
        ("id\tname", b'\t'),
        ("a|b;c", b'|'),
        ("3,see a; b; c", b','),
        ("Amount (USD|EUR|GBP),Date", b','),
        ("alone", b','),
        ("", b','),
        ("D-1;Acme;100,00;Open", b';'),
        ("1,2,3", b','),
    ] {
        let detected = csv::read(line, true, None).dialect.delimiter;
        assert_eq!(char::from(detected), char::from(delimiter), "{line}");
    }
}

#[test]
fn quotes_apply_only_to_whole_cells() {
    let text = "1,5\" pipe\n2,\"a \"\"b\"\"\nc\"\n3,\"\"\n\"4\",x\"\"\n5,\"d\"e\"\n6,\"\"\"f\n\"\n";
    let records = [
        "1,5\" pipe",
        "2,\"a \"\"b\"\"\nc\"",
        "3,\"\"",
        "\"4\",x\"\"",
        "5,\"d\"e\"",
        "6,\"\"\"f\n\"",
    ];
    assert_eq!(frames(commas(), text.as_bytes(), 100), records.map(|r| r.as_bytes().to_vec()));
    let semicolons = Framing::Csv(Dialect { delimiter: b';', quotes: Quotes::Doubled });
    assert_eq!(
        frames(semicolons, b"1,\"a\n2;\"b\nc\"\n", 100),
        [b"1,\"a".to_vec(), b"2;\"b\nc\"".to_vec()]
    );
}

#[test]
fn missing_quote_or_brace_affects_only_one_record() {
    let lines = |text: &str, framing| -> Vec<String> {
        let records = frames(framing, text.as_bytes(), 1_000);
        records.into_iter().map(|r| String::from_utf8(r).unwrap()).collect()
    };
    for (text, records) in [
        ("1,\"a,2\n3,\"b, c\",4\n5,d,6\n", &["1,\"a,2", "3,\"b, c\",4", "5,d,6"][..]),
        ("1,\"a,2\n3,b,4\n5,d,6\n", &["1,\"a,2", "3,b,4", "5,d,6"]),
        ("1,\"a \"b\" c\",2\n3,b,4\n", &["1,\"a \"b\" c\",2", "3,b,4"]),
    ] {
        assert_eq!(lines(text, commas()), records, "{text}");
    }
    for (text, records) in [
        (
            "[{\"a\":\"1},\n{\"a\":\"2\"},\n{\"a\":\"3\"}]",
            &["{\"a\":\"1},", "{\"a\":\"2\"}", "{\"a\":\"3\"}"][..],
        ),
        (
            "[\n {\"a\":1\n {\"a\":2},\n {\"a\":[3,\n {\"a\":4}\n]",
            &["{\"a\":1", "{\"a\":2}", "{\"a\":[3,", "{\"a\":4}"],
        ),
    ] {
        assert_eq!(lines(text, Framing::Json), records, "{text}");
    }
}

#[test]
fn duplicate_column_names_are_numbered() {
    let names = ["Name", "Name", "Name_1", "Name"].map(str::to_owned).to_vec();
    assert_eq!(csv::distinct(names), ["Name", "Name_2", "Name_1", "Name_3"]);
    // A sheet that was saved with all its empty columns.
    assert_eq!(csv::distinct(vec![String::new(); 200_000]).last().unwrap(), "column_200000");
}

#[test]
fn the_position_is_frozen() {
    let mut p = Position::default();
    p.begin_pass(50);
    let f = file("a.ndjson", 40);
    p.entries.insert(
        f.name.clone(),
        Entry { head: 7, tail: 8, open: 2, in_array: true, failed: true, ..entry(&f) },
    );
    p.advance_past(&f);
    let text = "{\"v\":1,\"w\":-9223372036854775808,\"p\":50,\"n\":\"a.ndjson\",\"e\":{\"a.ndjson\":{\"s\":10,\"t\":40,\"m\":40,\"i\":\"1\",\"o\":10,\"u\":2,\"c\":10,\"h\":7,\"l\":8,\"a\":true,\"x\":true,\"f\":true}}}";
    assert_eq!(p.encode().unwrap().0, text);
    assert_eq!(Position::decode(Some(&SourcePosition(text.to_owned()))).unwrap(), p);
    assert!(Position::decode(Some(&SourcePosition("{}".to_owned()))).is_err());
    assert!(Position::decode(Some(&SourcePosition(text.replace("\"v\":1", "\"v\":2")))).is_err());
}

#[test]
fn a_hundred_thousand_files_fit_and_none_is_read_twice_or_missed() {
    let mut p = Position::default();
    // Names and times in different orders, with restarts and late-comers in the middle of the pass.
    let mut files: Vec<FileInfo> = (0..100_000i64)
        .map(|i| file(&format!("dir/{:06}-some-longer-name.ndjson", i * 7919 % 100_000), i))
        .collect();
    let mut read = BTreeSet::new();
    for round in 0..30 {
        let now = 100_000 + round * 100;
        let newest = files.iter().map(|f| f.time).max().unwrap();
        p.begin_pass(newest);
        let mut wanted: Vec<FileInfo> = files.iter().filter(|f| p.wants(f, now)).cloned().collect();
        wanted.sort_by(|a, b| a.name.cmp(&b.name));
        let whole = wanted.len() < 10_000;
        for f in wanted.iter().take(10_000) {
            assert!(read.insert((f.name.clone(), f.time)), "{} read twice", f.name);
            p.entries.insert(f.name.clone(), entry(f));
            p.advance_past(f);
            p.shrink();
        }
        if whole {
            p.end_pass();
        }
        let text = p.encode().unwrap();
        assert!(text.0.len() < 32 << 10, "{}", text.0.len());
        p = Position::decode(Some(&text)).unwrap();
        if round < 15 {
            files.push(file(&format!("dir/{:06}-late-{round}.ndjson", round * 6000), now));
        }
    }
    assert_eq!(read.len(), files.len());
    assert_eq!(FINGERPRINT_BYTES, 4096);
}

/// A reader that returns chunks of the given sizes.
struct Pieces(Vec<u8>, Vec<usize>);

impl std::io::Read for Pieces {
    fn read(&mut self, out: &mut [u8]) -> std::io::Result<usize> {
        let n = self.1.pop().unwrap_or(usize::MAX).max(1).min(out.len()).min(self.0.len());
        out[..n].copy_from_slice(&self.0[..n]);
        self.0.drain(..n);
        Ok(n)
    }
}

fn commas() -> Framing {
    Framing::Csv(Dialect { delimiter: b',', quotes: Quotes::Doubled })
}

/// Returns the records of an input that is read in chunks.
fn framed(framing: Framing, bytes: &[u8], cuts: Vec<usize>, limit: usize) -> Vec<Vec<u8>> {
    let scanner = Scanner::new(framing, false);
    let mut f = Framer::new(Box::new(Pieces(bytes.to_vec(), cuts)), scanner, 0, limit, 0);
    let mut batch = BatchBuilder::new();
    let open = loop {
        match f.pull(&mut batch, 1, "x@").unwrap() {
            Pull::More => {}
            Pull::End(open) => break open,
            Pull::Fault(e) => panic!("{e:?}"),
        }
    };
    if open > 0 {
        f.deliver_open(&mut batch, "x@").unwrap();
    }
    let batch = batch.finish(SourcePosition(String::new()), Vec::new());
    let mut got: Vec<Vec<u8>> = batch.payload.iter().map(|p| p.unwrap().to_vec()).collect();
    for o in batch.oversize.iter().rev() {
        got.insert(o.before_row, b"OVER".to_vec());
    }
    got
}

fn frames(framing: Framing, bytes: &[u8], limit: usize) -> Vec<Vec<u8>> {
    framed(framing, bytes, Vec::new(), limit)
}

proptest! {
    #[test]
    fn framing_does_not_depend_on_chunk_boundaries(
        text in "([a{}\\[\\]\",: \\\\\r\n1]|aaaaaaaaaaaa){0,200}",
        cuts in prop::collection::vec(1..20usize, 0..100),
        which in 0..3usize,
        limit in 8..64usize,
    ) {
        let framing = [Framing::Line, commas(), Framing::Json][which];
        let expected = frames(framing, text.as_bytes(), limit);
        let got = framed(framing, text.as_bytes(), cuts, limit);
        prop_assert_eq!(got, expected);
    }
}
