//! Tests that invalid input is reported without losing or blocking other records.

use lakewright_connector::csv::{Dialect, Quotes};
use sha2::{Digest, Sha256};

use super::formats::gzip;
use super::*;
use crate::common::batch::BatchBuilder;
use crate::files::config::FilesConfig;
use crate::files::decode;
use crate::files::decode::open::verify::verify;
use crate::files::decode::records::framer::{Framer, Pull};
use crate::files::decode::records::scanner::{Framing, Scanner};
use crate::files::find::listing::FileInfo;
use crate::files::find::source::{FileError, SourceFile};

/// Returns the kind and message with which a folder refuses a file before its first record.
fn refusal(name: &str, bytes: &[u8], settings: Value) -> Option<String> {
    let config = FilesConfig::parse(&config(Path::new("/in"), settings)).unwrap();
    let listed = FileInfo { size: bytes.len() as u64, ..units::file(name, 1) };
    let version = (SourceFile::from_bytes(bytes.to_vec().into()), listed.clone());
    let opened = decode::open::open(version, name.to_owned(), &config, "records", &listed, None);
    match opened.and_then(|(file, notices)| verify(&file, &notices, &config, "records")) {
        Ok(()) => None,
        Err(FileError::Bad(kind, why)) => Some(format!("{kind}: {why}")),
        Err(other) => panic!("{other:?}"),
    }
}

#[test]
fn damage_at_the_end_of_a_file_is_found_before_its_first_record() {
    let hashes = (0..20_000).map(|i: u32| hex::encode(Sha256::digest(i.to_string())));
    let table: String = hashes.map(|hash| format!("{hash},1\n")).collect();
    let table = format!("hash,n\n{table}").into_bytes();
    let list = format!("[{}{{}}]", "{\"n\":1},\n".repeat(50_000)).into_bytes();
    let document = [b"{\"rows\":", list.as_slice(), b",\"count\":7}"].concat();
    let zstd = zstd::encode_all(table.as_slice(), 1).unwrap();
    for (name, whole, kind) in [
        ("a.csv.gz", gzip(&table), "bad_compression"),
        ("a.csv.zst", zstd, "bad_compression"),
        ("a.ndjson.gz", gzip("{\"n\":1}\n".repeat(50_000).as_bytes()), "bad_compression"),
        ("a.json", list, "bad_json"),
        ("a.json", document, "bad_json"),
        ("a.json", b"{\n \"id\": 1,\n \"name\": \"Ann\"\n}".to_vec(), "bad_json"),
    ] {
        assert_eq!(refusal(name, &whole, json!({})), None, "{name}");
        let why = refusal(name, &whole[..whole.len() - 5], json!({})).unwrap_or_default();
        assert!(why.starts_with(kind), "{name}: {why}");
    }
    let latin = [table.as_slice(), b"Zo\xeb,1\n"].concat();
    for (name, bytes) in [("a.csv", latin.clone()), ("a.txt.gz", gzip(&latin))] {
        let why = refusal(name, &bytes, json!({})).unwrap_or_default();
        assert!(
            why.contains("line 20002 is not valid UTF-8")
                && why.contains("name the file's encoding"),
            "{why}"
        );
        assert_eq!(refusal(name, &bytes, json!({"table_encoding": "windows-1252"})), None);
    }
    let total = [table.as_slice(), b"Total,7\n"].concat();
    assert!(refusal("a.csv", &total, json!({})).unwrap().starts_with("bad_total"));
}

#[test]
fn no_encoding_is_guessed() {
    let wide: Vec<u8> = "id,n\n1,2\n".encode_utf16().flat_map(u16::to_le_bytes).collect();
    for name in ["a.csv", "a.txt", "a.json"] {
        assert!(refusal(name, &wide, json!({})).unwrap().starts_with("bad_encoding"), "{name}");
    }
    assert_eq!(refusal("a.txt", &wide, json!({"encoding": "utf-16le"})), None);
    let utf8 = "id,name\n1,Zoë\n".as_bytes();
    let why = refusal("a.csv", utf8, json!({"table_encoding": "windows-1252"})).unwrap();
    assert!(why.contains("the file is valid UTF-8"), "{why}");
    assert_eq!(refusal("a.csv", utf8, json!({"encoding": "windows-1252"})), None);
}

#[tokio::test]
async fn damaged_files_do_not_stop_the_others() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("a.parquet"), b"PAR1 this is no parquet file PAR1").unwrap();
    std::fs::write(dir.path().join("b.json.gz"), b"plain text").unwrap();
    std::fs::write(dir.path().join("c.ndjson.zst"), [0x28, 0xb5, 0x2f, 0xfd, 9, 9, 9, 9, 9])
        .unwrap();
    std::fs::write(dir.path().join("d.parquet"), b"").unwrap();
    std::fs::write(dir.path().join("e.ndjson"), b"{\"bad\":\"\xff\xfe\"}\n").unwrap();
    std::fs::write(dir.path().join("f.ndjson"), b"{\"trunc").unwrap();
    std::fs::write(dir.path().join("g.ndjson"), b"{\"n\":1}\n").unwrap();
    let got = read(&config(dir.path(), json!({})), None).await;
    assert_eq!(
        got.kinds(),
        ["bad_parquet", "bad_compression", "bad_compression", "bad_encoding", "bad_json"]
    );
    assert_eq!(got.texts(), ["{\"trunc", "{\"n\":1}"]);
}

#[tokio::test]
async fn a_line_of_50_mb_is_measured_not_kept() {
    let dir = tempfile::tempdir().unwrap();
    let big = format!("{{\"x\":\"{}\"}}", "y".repeat(50_000_000));
    std::fs::write(
        dir.path().join("a.ndjson"),
        format!("{{\"a\":1}}\r\n{big}\r\n{{\"a\":2}}\n{big}"),
    )
    .unwrap();
    let config = config(dir.path(), json!({"max_record_bytes": 1 << 20}));
    let got = read(&config, None).await;
    assert_eq!(got.texts(), ["{\"a\":1}", "{\"a\":2}"]);
    assert_eq!(got.oversize.len(), 2);
    for o in &got.oversize {
        assert_eq!((o.length, o.head.as_slice()), (big.len() as u64, &big.as_bytes()[..64 << 10]));
        assert_eq!(o.sha256.as_slice(), Sha256::digest(big.as_bytes()).as_slice());
    }
    assert_eq!(got.oversize[0].location, "a.ndjson@9");
    assert!(read(&config, got.position.as_ref()).await.oversize.is_empty(), "once");
    // Only its newline was missing.
    let mut f = std::fs::File::options().append(true).open(dir.path().join("a.ndjson")).unwrap();
    std::io::Write::write_all(&mut f, b"\n{\"a\":3}\n").unwrap();
    let more = read(&config, got.position.as_ref()).await;
    assert_eq!((more.texts(), more.oversize.len()), (vec!["{\"a\":3}".to_owned()], 0));
}

#[test]
fn oversize_records_take_constant_memory() {
    for framing in [
        Framing::Line,
        Framing::Csv(Dialect { delimiter: b',', quotes: Quotes::Doubled }),
        Framing::Json,
    ] {
        let text = std::io::Read::chain(
            &b"\""[..],
            std::io::Read::chain(
                std::io::Read::take(std::io::repeat(b'a'), 60 << 20),
                &b"\"\n1\n"[..],
            ),
        );
        let mut f = Framer::new(Box::new(text), Scanner::new(framing, false), 0, 1 << 20, 0);
        let mut batch = BatchBuilder::new();
        let mut peak = 0;
        loop {
            let pulled = f.pull(&mut batch, 1 << 20, "x@").unwrap();
            peak = peak.max(f.held());
            if matches!(pulled, Pull::End(_)) {
                break;
            }
        }
        assert!(peak <= 2 << 20, "{framing:?} held {peak}");
        let batch = batch.finish(SourcePosition(String::new()), Vec::new());
        assert_eq!(
            (batch.oversize.len(), batch.oversize[0].length, batch.payload.len()),
            (1, (60 << 20) + 2, 1),
            "{framing:?}"
        );
    }
}

#[tokio::test]
async fn missing_directory_is_retried() {
    let dir = tempfile::tempdir().unwrap();
    let place = dir.path().join("in");
    std::fs::create_dir(&place).unwrap();
    std::fs::write(place.join("a.ndjson"), "{\"a\":1}\n").unwrap();
    let config = config(&place, json!({}));
    let mut reader = open(&config, None).await;
    assert_eq!(drain(&mut reader, 1000).await.payloads.len(), 1);
    let away = dir.path().join("away");
    std::fs::rename(&place, &away).unwrap();
    match fetch(&mut reader, 1000).await {
        Err(SourceError::Retry { message, .. }) => {
            assert!(message.contains("does not exist") && message.contains("/in"), "{message}")
        }
        other => panic!("{other:?}"),
    }
    assert!(FilesKind.build(&config, no_host()).unwrap().test().await.is_err());
    std::fs::write(away.join("b.ndjson"), "{\"a\":2}\n").unwrap();
    std::fs::rename(&away, &place).unwrap();
    assert_eq!(drain(&mut reader, 1000).await.texts(), ["{\"a\":2}"]);
}

#[test]
fn all_configuration_errors_are_reported() {
    let errors = FilesKind.check(&json!({
        "url": "relative", "formta": "csv", "shards": 0, "format": "xml", "csv": {"delim": ";"}, "pattern": "[a"
    }));
    for key in
        ["formta: unknown key", "format: unknown variant `xml`", "csv: unknown field `delim`"]
    {
        assert!(errors.iter().any(|f| f.contains(key)), "{key}: {errors:?}");
    }
    let errors = FilesKind.check(&json!({
        "url": "relative", "shards": 0, "pattern": "[a", "stream": "A B", "max_record_bytes": 1, "csv": {"delimiter": "\n"}, "encoding": "latin-99", "poll_ms": 0
    }));
    for key in [
        "url:",
        "shards:",
        "pattern:",
        "stream:",
        "max_record_bytes:",
        "csv.delimiter:",
        "encoding:",
        "poll_ms:",
    ] {
        assert!(errors.iter().any(|f| f.starts_with(key)), "{key}: {errors:?}");
    }
    assert!(!FilesKind.check(&json!("x")).is_empty());
    assert!(FilesKind.build(&json!({}), no_host()).is_err());
}
