//! Tests of object store sources, including store failures.

use std::sync::Arc;

use bytes::Bytes;
use lakewright_storage::object::{FaultStore, Store};
use object_store::memory::InMemory;
use tokio::runtime::Handle;

use super::*;
use crate::files::commit::engine::Engine;
use crate::files::commit::reader::FilesReader;
use crate::files::config::FilesConfig;
use crate::files::decide::position::Position;
use crate::files::find::listing::{Listing, Root};

pub(super) fn reader(store: &Store, position: Option<&SourcePosition>) -> Box<dyn ShardReader> {
    reader_with(&json!({"url": "s3://bucket/in", "poll_ms": 10}), store, position)
}

pub(super) fn reader_with(
    config: &Value,
    store: &Store,
    position: Option<&SourcePosition>,
) -> Box<dyn ShardReader> {
    let config = FilesConfig::parse(config).unwrap();
    let listing = Listing::over(Root::Remote(store.clone(), Handle::current()), &config).unwrap();
    let engine = Engine::new(
        listing,
        Arc::new(config),
        "records",
        (0, 1),
        Position::decode(position).unwrap(),
    );
    Box::new(FilesReader::new(engine, std::time::Duration::from_millis(10)))
}

#[tokio::test]
async fn auxiliary_objects_are_read_only_if_the_pattern_names_them() {
    let store = Store::over(Arc::new(InMemory::new()), "memory");
    let record = |name: &str| json!({"file": name}).to_string();
    for name in ["_raw/a.json", "_temporary/0/a.json", ".staging/a.json", "manifest.json"] {
        store.put(name, Bytes::from(record(name))).await.unwrap();
    }
    for (pattern, name) in [
        ("**/*.json", "_raw/a.json"),
        ("_temp*/**/*.json", "_temporary/0/a.json"),
        ("manifest.*", "manifest.json"),
    ] {
        let config = json!({"url": "s3://bucket/in", "poll_ms": 10, "pattern": pattern});
        let got = drain(&mut reader_with(&config, &store, None), 10_000).await;
        assert_eq!(got.texts(), [record(name)], "{pattern}");
        assert_eq!(got.kinds() == ["file_skipped"; 2], pattern == "**/*.json", "{pattern}");
    }
}

#[tokio::test]
async fn objects_are_read_replaced_and_grown() {
    let store = Store::over(Arc::new(InMemory::new()), "memory");
    let lines: Vec<String> = (0..5000).map(|i| format!("{{\"i\":{i}}}")).collect();
    let text = |n: usize| Bytes::from(lines[..n].join("\n") + "\n");
    store.put("a.ndjson", text(3000)).await.unwrap();
    store.put("b.ndjson.gz", Bytes::from(super::formats::gzip(b"{\"b\":1}"))).await.unwrap();
    let mut r = reader(&store, None);
    let got = drain(&mut r, 10_000).await;
    assert_eq!((got.payloads.len(), got.texts()[3000].as_str()), (3001, "{\"b\":1}"));
    store.put("a.ndjson", text(5000)).await.unwrap();
    let grown = drain(&mut r, 1 << 20).await;
    assert_eq!((grown.texts(), grown.kinds()), (lines[3000..].to_vec(), vec![]));
    store.put("a.ndjson", Bytes::from_static(b"{\"new\":1}\n")).await.unwrap();
    let replaced = drain(&mut reader(&store, grown.position.as_ref()), 1 << 20).await;
    assert_eq!((replaced.texts(), replaced.kinds()), (vec!["{\"new\":1}".to_owned()], vec![]));
}

#[tokio::test]
async fn store_failures_cause_no_loss_or_duplicates() {
    let inner = Arc::new(InMemory::new());
    let good = Store::over(inner.clone(), "memory");
    let lines: Vec<String> =
        (0..4000).map(|i| format!("{{\"i\":{i},\"pad\":\"{}\"}}", "z".repeat(100))).collect();
    for (f, part) in lines.chunks(500).enumerate() {
        good.put(&format!("{f}.ndjson"), Bytes::from(part.join("\n"))).await.unwrap();
    }
    let fault = FaultStore::new(inner, 11, 0.2);
    let store = Store::over(fault.clone(), "fault");
    let mut r = reader(&store, None);
    let mut got = Output::default();
    let mut errors = 0;
    for turn in 0.. {
        fault.set_unavailable((6..12).contains(&turn));
        match fetch(&mut r, 20_000).await {
            Ok(f) => {
                if !got.add(f) {
                    break;
                }
            }
            Err(SourceError::Retry { .. }) => errors += 1,
            Err(e) => panic!("{e}"),
        }
        if turn % 7 == 3 {
            r = reader(&store, got.position.as_ref());
        }
    }
    assert!(errors > 5, "{errors}");
    let texts = got.texts();
    assert_eq!(texts.len(), lines.len());
    assert!(texts == lines);
    assert!(got.notices.is_empty(), "{:?}", got.notices);
}
