//! The bookmarks' storage and budget, and how they follow files on a disk and in an object store.

use std::fs;

use bytes::Bytes;
use futures::TryStreamExt as _;
use lakewright_storage::object::FaultStore;
use object_store::memory::InMemory;
use tokio::runtime::Handle;

use super::*;
use crate::files::commit::engine::Engine;
use crate::files::commit::reader::FilesReader;
use crate::files::decide::bookmarks::{BUDGET, Bookmarks, SegmentStore};
use crate::files::decide::position::Position;
use crate::files::find::listing::{Listing, Root};
use crate::files::{FilesConfig, natural_order};

fn memory() -> Store {
    Store::over(Arc::new(InMemory::new()), "memory")
}

struct Shard {
    dir: tempfile::TempDir,
    root: Root,
    lake: Store,
    budget: usize,
    position: Option<SourcePosition>,
}

impl Shard {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let root = Root::Local(dir.path().to_owned(), Arc::new(SourceReach::everything()));
        Self { dir, root, lake: memory(), budget: BUDGET, position: None }
    }

    fn write(&self, numbers: std::ops::Range<usize>) -> Vec<String> {
        let write = |n| {
            let record = json!({ "n": n }).to_string();
            fs::write(self.dir.path().join(format!("{n}.ndjson")), format!("{record}\n")).unwrap();
            record
        };
        numbers.map(write).collect()
    }

    fn reader(&self) -> Box<dyn ShardReader> {
        let config = FilesConfig::parse(&config(self.dir.path(), json!({}))).unwrap();
        let listing = Listing::over(self.root.clone(), &config).unwrap();
        let state = Position::decode(self.position.as_ref()).unwrap();
        let mut engine = Engine::new(listing, Arc::new(config), "records", (0, 1), state);
        let store = SegmentStore::new(self.lake.clone(), self.budget);
        engine.bookmarks = Some(Bookmarks::new(engine.listing.clone(), store, None));
        Box::new(FilesReader::new(engine, std::time::Duration::ZERO))
    }

    async fn run(&mut self) -> Output {
        let got = drain(&mut self.reader(), 1 << 20).await;
        assert!(got.positions.iter().all(|position| position.0.len() < 40 << 10));
        self.position = got.position.clone().or(self.position.take());
        got
    }

    async fn segments(&self) -> Vec<String> {
        self.lake.list("").map_ok(|o| o.location.to_string()).try_collect().await.unwrap()
    }
}

#[test]
fn names_are_in_natural_order() {
    let names = ["2", "010", "10", "a_jan_2026", "a_Feb_2026", "a_jan_2027", "B1", "b1.1", "ba"];
    assert!(names.windows(2).all(|pair| natural_order(pair[0]) < natural_order(pair[1])));
}

#[tokio::test]
async fn an_equal_object_that_follows_a_removed_one_is_read() {
    let bucket = memory();
    let root = Root::Remote(bucket.clone(), Handle::current());
    let mut shard = Shard { root, ..Shard::new() };
    for name in ["day_1.ndjson", "day_2.ndjson"] {
        bucket.put(name, Bytes::from("{\"n\":1}\n")).await.unwrap();
        assert_eq!(shard.run().await.payloads.len(), 1);
        bucket.delete(name).await.unwrap();
    }
}

#[tokio::test]
async fn restarts_and_lake_failures_keep_each_file_once_and_in_order() {
    let fault = FaultStore::new(Arc::new(InMemory::new()), 3, 0.0);
    let mut shard = Shard { lake: Store::over(fault.clone(), "fault"), ..Shard::new() };
    let records = shard.write(0..400);
    let mut reader = shard.reader();
    let mut got = Output::default();
    for turn in 0.. {
        fault.set_unavailable(turn % 4 == 1);
        if fetch(&mut reader, 200).await.is_ok_and(|fetched| !got.add(fetched)) {
            break;
        }
        shard.position.clone_from(&got.position);
        if turn % 3 == 2 {
            reader = shard.reader();
        }
    }
    assert!(fault.failures() > 3);
    assert_eq!(got.texts(), records);
    fault.set_unavailable(false);
    shard.write(0..400);
    assert!(shard.run().await.payloads.is_empty());
}

#[tokio::test]
async fn a_released_position_finishes_its_pass_in_byte_order() {
    let mut shard = Shard::new();
    let mut records = shard.write(0..400);
    let mut got = Output::default();
    let mut released = open(&config(shard.dir.path(), json!({})), None).await;
    got.add(fetch(&mut released, 2_500).await.unwrap());
    assert!((200..400).contains(&got.payloads.len()));
    shard.position.clone_from(&got.position);
    let mut texts = [got.texts(), shard.run().await.texts()].concat();
    texts.sort();
    records.sort();
    assert_eq!(texts, records);
    shard.write(0..400);
    assert!(shard.run().await.payloads.is_empty());
}

#[tokio::test]
async fn unchanged_files_are_not_read_again_beyond_the_budget() {
    let mut shard = Shard { budget: 50_000, ..Shard::new() };
    let records = shard.write(0..400);
    let got = shard.run().await;
    assert_eq!((got.texts(), got.kinds()), (records, vec!["file_ledger_full"]));
    let records = shard.write(400..402);
    assert_eq!(shard.run().await.texts(), records);
}

#[tokio::test]
async fn a_bookmark_follows_its_file_through_rotations() {
    let mut shard = Shard::new();
    let root = shard.dir.path().to_owned();
    let write = |name: &str, numbers: &[u8]| {
        let lines = String::from_iter(numbers.iter().map(|n| format!("{{\"n\":{n}}}\n")));
        fs::write(root.join(name), lines).unwrap();
    };
    let rename = |from: &str, to: &str| fs::rename(root.join(from), root.join(to)).unwrap();
    write("app.ndjson", &[1]);
    shard.run().await;
    write("app.ndjson", &[1, 2]);
    rename("app.ndjson", "app.1.ndjson");
    write("app.ndjson", &[3]);
    let mut texts = shard.run().await.texts();
    texts.sort();
    assert_eq!(texts, [r#"{"n":2}"#, r#"{"n":3}"#]);
    rename("app.1.ndjson", "app.2.ndjson");
    fs::copy(root.join("app.ndjson"), root.join("app.1.ndjson")).unwrap();
    write("app.ndjson", &[4]);
    assert_eq!(shard.run().await.texts(), [r#"{"n":4}"#]);
    for number in [5, 4] {
        write("app.ndjson", &[number, 6]);
        assert_eq!(shard.run().await.payloads.len(), 2, "a file may return to earlier content");
    }
}

#[tokio::test]
async fn a_file_that_release_1_1_has_read_is_continued() {
    let mut shard = Shard::new();
    shard.write(0..1);
    shard.run().await;
    let mut position: Value = serde_json::from_str(&shard.position.take().unwrap().0).unwrap();
    position["e"] = json!({});
    position["l"]["url"] = json!(7);
    let mark = &mut position["l"]["changes"]["1"];
    for (field, value) in [("state", json!("gone")), ("scope", json!(0)), ("sample", json!([1]))] {
        mark[field] = value;
    }
    shard.position = Some(SourcePosition(position.to_string()));
    fs::write(shard.dir.path().join("0.ndjson"), "{\"n\":0}\n{\"n\":1}\n").unwrap();
    assert_eq!(shard.run().await.texts(), [r#"{"n":1}"#]);
}

#[tokio::test]
async fn only_the_latest_segments_are_needed_and_their_loss_is_reported() {
    let mut shard = Shard::new();
    for _ in 0..3 {
        shard.write(0..40);
        shard.run().await;
    }
    let [first, second, kept] = <[String; 3]>::try_from(shard.segments().await).unwrap();
    // The sweep keeps the segments that it finds at this path.
    let position: Value = serde_json::from_str(&shard.position.as_ref().unwrap().0).unwrap();
    assert_eq!(position["l"]["segments"], json!([kept.rsplit('/').next()]));
    for replaced in [first, second] {
        shard.lake.delete(&replaced).await.unwrap();
    }
    assert!(shard.run().await.notices.is_empty());
    shard.lake.delete(&kept).await.unwrap();
    let got = shard.run().await;
    assert_eq!((got.payloads.len(), got.kinds()), (0, vec!["file_ledger_lost"]));
}

#[tokio::test]
async fn objects_are_compared_by_their_whole_content() {
    let bucket = memory();
    let mut shard = Shard { root: Root::Remote(bucket.clone(), Handle::current()), ..Shard::new() };
    let lines = |count: usize, marked: usize| {
        let line =
            |n| format!("{{\"a\":{},\"b\":\"{}\"}}\n", u8::from(n == marked), "x".repeat(9_999));
        Bytes::from((0..count).map(line).collect::<String>())
    };
    for (name, count, marked, read) in
        [("a", 500, 490, 500), ("a", 501, 490, 1), ("a (1)", 501, 490, 0), ("a", 502, 480, 502)]
    {
        bucket.put(&format!("{name}.ndjson"), lines(count, marked)).await.unwrap();
        assert_eq!(shard.run().await.payloads.len(), read);
    }
    bucket.put("_delta_log/0.crc", Bytes::new()).await.unwrap();
    let refused = fetch(&mut shard.reader(), 1).await;
    assert!(matches!(refused, Err(SourceError::Fatal(why)) if why.contains("Delta Lake")));
}

#[tokio::test]
async fn an_upload_of_any_duration_is_read_once() {
    let mut shard = Shard::new();
    let bucket = Arc::new(super::uploads::Bucket::default());
    shard.root = Root::Remote(Store::over(bucket.clone(), "memory"), Handle::current());
    for (name, minutes) in [("quick.ndjson", 10), ("slow.ndjson", 30 * 24 * 60)] {
        bucket.put(name, minutes).await;
        assert_eq!(super::uploads::names(&shard.run().await), [name]);
        assert!(shard.run().await.payloads.is_empty());
    }
}
