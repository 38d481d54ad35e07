//! Tests of late objects. S3 timestamps a multipart object with the start of its upload.

use std::collections::{HashMap, HashSet};
use std::fmt;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use async_trait::async_trait;
use bytes::Bytes;
use chrono::{DateTime, TimeDelta, Utc};
use futures::StreamExt as _;
use futures::stream::BoxStream;
use lakewright_storage::object::Store;
use object_store::memory::InMemory;
use object_store::path::Path;
use object_store::{
    CopyOptions, GetOptions, GetResult, ListResult, MultipartUpload, ObjectMeta, ObjectStore,
    PutMultipartOptions, PutOptions, PutPayload, PutResult, Result,
};
use parking_lot::Mutex;
use proptest::prelude::*;

use super::remote::reader;
use super::units::{entry, file};
use super::*;
use crate::files::decide::position::Position;
use crate::files::decide::position::filter::{LateDetector, Listed, ListingFilter};
use crate::files::decide::position::sketch::{Key, Sketch};
use crate::files::find::listing::FileInfo;

const HOUR_US: i64 = 3_600_000_000;
const WEEK_US: i64 = 168 * HOUR_US;

/// A mock bucket with controllable timestamps.
#[derive(Debug, Default)]
pub(super) struct Bucket {
    inner: InMemory,
    begun: Arc<Mutex<HashMap<String, DateTime<Utc>>>>,
    /// The number of objects returned by listings.
    pub listed: Arc<AtomicUsize>,
}

impl Bucket {
    fn dated(
        &self,
        objects: BoxStream<'static, Result<ObjectMeta>>,
    ) -> BoxStream<'static, Result<ObjectMeta>> {
        let begun = Arc::clone(&self.begun);
        let listed = Arc::clone(&self.listed);
        let dated = move |m: ObjectMeta| {
            listed.fetch_add(1, Ordering::Relaxed);
            let last_modified = begun.lock()[m.location.as_ref()];
            ObjectMeta { last_modified, ..m }
        };
        objects.map(move |m| m.map(&dated)).boxed()
    }

    pub async fn put(&self, name: &str, minutes_ago: i64) {
        let begun = Utc::now() - TimeDelta::minutes(minutes_ago);
        self.begun.lock().insert(name.to_owned(), begun);
        let line = Bytes::from(format!("{{\"name\":\"{name}\"}}\n"));
        self.inner.put_opts(&Path::from(name), line.into(), PutOptions::default()).await.unwrap();
    }
}

impl fmt::Display for Bucket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("mock bucket")
    }
}

#[async_trait]
impl ObjectStore for Bucket {
    async fn put_opts(
        &self,
        location: &Path,
        payload: PutPayload,
        opts: PutOptions,
    ) -> Result<PutResult> {
        self.inner.put_opts(location, payload, opts).await
    }

    async fn put_multipart_opts(
        &self,
        location: &Path,
        opts: PutMultipartOptions,
    ) -> Result<Box<dyn MultipartUpload>> {
        self.inner.put_multipart_opts(location, opts).await
    }

    async fn get_opts(&self, location: &Path, options: GetOptions) -> Result<GetResult> {
        self.inner.get_opts(location, options).await
    }

    async fn get_ranges(&self, location: &Path, ranges: &[Range<u64>]) -> Result<Vec<Bytes>> {
        self.inner.get_ranges(location, ranges).await
    }

    fn delete_stream(
        &self,
        locations: BoxStream<'static, Result<Path>>,
    ) -> BoxStream<'static, Result<Path>> {
        self.inner.delete_stream(locations)
    }

    fn list(&self, prefix: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
        self.dated(self.inner.list(prefix))
    }

    fn list_with_offset(
        &self,
        prefix: Option<&Path>,
        offset: &Path,
    ) -> BoxStream<'static, Result<ObjectMeta>> {
        self.dated(self.inner.list_with_offset(prefix, offset))
    }

    async fn list_with_delimiter(&self, prefix: Option<&Path>) -> Result<ListResult> {
        self.inner.list_with_delimiter(prefix).await
    }

    async fn copy_opts(&self, from: &Path, to: &Path, options: CopyOptions) -> Result<()> {
        self.inner.copy_opts(from, to, options).await
    }
}

pub(super) fn names(got: &Output) -> Vec<String> {
    got.payloads
        .iter()
        .map(|p| serde_json::from_slice::<Value>(p).unwrap()["name"].as_str().unwrap().to_owned())
        .collect()
}

#[tokio::test]
async fn late_upload_is_read_once() {
    let bucket = Arc::new(Bucket::default());
    let store = Store::over(bucket.clone(), "memory");
    bucket.put("b-small.ndjson", 10).await;
    let mut r = reader(&store, None);
    let first = drain(&mut r, 1 << 20).await;
    assert_eq!(names(&first), ["b-small.ndjson"]);
    // Check both the running reader and one that resumes from its position.
    bucket.put("a-large.ndjson", 90).await;
    let late = drain(&mut r, 1 << 20).await;
    assert_eq!(names(&late), ["a-large.ndjson"]);
    bucket.put("c-large.ndjson", 60 * 24 * 3).await;
    let later = drain(&mut reader(&store, late.position.as_ref()), 1 << 20).await;
    assert_eq!(names(&later), ["c-large.ndjson"]);
    assert_eq!(names(&drain(&mut reader(&store, later.position.as_ref()), 1 << 20).await), [""; 0]);
}

#[tokio::test]
async fn positions_from_older_releases_are_supported() {
    let bucket = Arc::new(Bucket::default());
    let store = Store::over(bucket.clone(), "memory");
    bucket.put("small.ndjson", 10).await;
    let now = drain(&mut reader(&store, None), 1 << 20).await.position.unwrap();
    // Older releases did not store the sketches.
    let mut text: Value = serde_json::from_str(&now.0).unwrap();
    text["e"].as_object_mut().unwrap().remove("").unwrap();
    let before = SourcePosition(text.to_string());
    bucket.put("skipped.ndjson", 90).await;
    let got = drain(&mut reader(&store, Some(&before)), 1 << 20).await;
    assert_eq!(names(&got), ["skipped.ndjson"], "the object that the older release missed is read");
}

fn listed(p: &Position, files: &[FileInfo], looks_for_late: bool) -> Listed {
    let newest = files.iter().map(|f| f.time).max().unwrap();
    let mut sieve = ListingFilter::new(p, newest, looks_for_late.then_some(WEEK_US));
    files.iter().for_each(|f| sieve.observe(f.clone()));
    sieve.end()
}

/// Returns the late objects and whether the result is uncertain.
fn find_late(
    p: &mut Position,
    files: &[FileInfo],
    mut done: LateDetector,
) -> (Vec<FileInfo>, bool) {
    let unread = done.unread(p);
    let late = files.iter().filter(|f| done.is_unread(&unread, p, f)).cloned().collect();
    p.remember(done.next());
    (late, unread.in_doubt)
}

/// Simulates one pass of the engine. Older releases did not look for late objects.
fn pass(p: &mut Position, files: &[FileInfo], looks_for_late: bool) -> Vec<String> {
    let newest = files.iter().map(|f| f.time).max().unwrap();
    let listed = listed(p, files, looks_for_late);
    p.begin_pass(newest);
    let late = listed.done.map(|done| find_late(p, files, done).0).unwrap_or_default();
    let late: HashSet<&str> = late.iter().chain(&listed.late).map(|f| f.name.as_str()).collect();
    let mut wanted: Vec<&FileInfo> =
        files.iter().filter(|f| late.contains(f.name.as_str()) || p.wants(f, newest)).collect();
    wanted.sort_by(|a, b| a.name.cmp(&b.name));
    for f in &wanted {
        p.entries.insert(f.name.clone(), entry(f));
        p.advance_past(f);
        p.shrink();
    }
    p.end_pass();
    wanted.iter().map(|f| f.name.clone()).collect()
}

fn stored(p: &Position) -> Position {
    Position::decode(Some(&p.encode().unwrap())).unwrap()
}

#[test]
fn one_kilobyte_detects_late_objects_among_100_000() {
    // Timestamps are evenly spaced and unrelated to names. Half are more than a week old.
    let object = |i: i64| file(&format!("dir/{:06}.ndjson", i * 7919 % 100_000), i * HOUR_US / 300);
    let files: Vec<FileInfo> = (0..100_000).map(object).collect();
    let mut p = Position::default();
    let mut old = Position::default();
    assert_eq!(pass(&mut p, &files, true).len(), files.len());
    assert_eq!(pass(&mut old, &files, false).len(), files.len());
    let with = p.encode().unwrap().0.len();
    let without = old.encode().unwrap().0.len();
    assert!(with <= without + 1024, "{with} {without}");

    // Older releases ignore the extra entry, and upgrading from them reads nothing twice.
    let text: Value = serde_json::from_str(&p.encode().unwrap().0).unwrap();
    let keys = |v: &Value| v.as_object().unwrap().keys().cloned().collect::<Vec<_>>().join("");
    assert_eq!((keys(&text), keys(&text["e"][""])), ("epvw".to_owned(), "chilmostx".to_owned()));
    let mut old = stored(&old);
    assert_eq!(pass(&mut old, &files, true), [""; 0]);

    for p in [&mut p, &mut old] {
        let mut files = files.clone();
        for round in 0..6 {
            *p = stored(p);
            let newest = files.iter().map(|f| f.time).max().unwrap();
            let late: Vec<FileInfo> = (0..3)
                .map(|i| file(&format!("late/{round}-{i}"), newest - i * 30 * HOUR_US - 1))
                .collect();
            files.extend(late.clone());
            // Meanwhile, the oldest objects expire and new ones arrive.
            files.retain(|f| f.time > newest - 150 * HOUR_US + round * HOUR_US);
            files.extend(
                (0..300).map(|i| file(&format!("new/{round}-{i}"), newest + 1 + i * HOUR_US / 300)),
            );
            let mut read = pass(p, &files, true);
            read.retain(|name| !name.starts_with("new/"));
            assert_eq!(
                read,
                late.iter().map(|f| f.name.clone()).collect::<Vec<_>>(),
                "round {round}"
            );
        }
    }
}

#[test]
fn sketch_overflow_rereads_only_multipart_objects() {
    let object = |i: i64| FileInfo {
        id: format!("\"abc{}\"", if i % 10 == 0 { "-7" } else { "" }),
        ..file(&format!("{i:04}"), i * 1_000_000)
    };
    let mut files: Vec<FileInfo> = (0..1_000).map(object).collect();
    let mut p = Position::default();
    pass(&mut p, &files, true);
    files.retain(|f| f.name.ends_with(['0', '1']));
    let mut p = stored(&p);
    let done = listed(&p, &files, true).done.unwrap();
    let (late, in_doubt) = find_late(&mut p, &files, done);
    assert!(in_doubt && late.len() > 50, "{late:?}");
    assert!(late.iter().all(|f| f.name.ends_with('0')));
}

#[test]
fn a_million_objects_are_listed_in_bounded_memory() {
    let object = |i: i64| file(&format!("{:07}", i * 7_919 % 1_000_000), i);
    let mut p = Position::default();
    let mut read = 0;
    let mut parts = 0;
    // A known file that has grown sorts last. It must not cause earlier files to be skipped.
    let old = file("z", -1);
    p.entries.insert(old.name.clone(), entry(&old));
    loop {
        let mut sieve = ListingFilter::new(&p, 999_999, Some(WEEK_US)).keeping(300_000);
        (0..1_000_000).for_each(|i| sieve.observe(object(i)));
        sieve.observe(FileInfo { size: old.size + 1, ..old.clone() });
        let mut listed = sieve.end();
        p.begin_pass(listed.newest);
        p.remember(listed.done.unwrap().next());
        listed.files.sort_unstable_by(|a, b| a.name.cmp(&b.name));
        listed.files.retain(|f| p.wants(f, 999_999));
        if listed.files.is_empty() {
            break;
        }
        for f in &listed.files {
            assert_eq!(
                f.name,
                if read < 1_000_000 { format!("{read:07}") } else { "z".to_owned() }
            );
            p.entries.insert(f.name.clone(), entry(f));
            p.advance_past(f);
            p.shrink();
            read += 1;
        }
        parts += 1;
        if listed.cut.is_none() {
            p.end_pass();
        }
    }
    assert_eq!((read, parts), (1_000_001, 4));
    let mut sieve = ListingFilter::new(&p, 1_000_001, Some(WEEK_US));
    (0..1_000_000).for_each(|i| sieve.observe(object(i)));
    sieve.observe(file("new", 1_000_001));
    let listed = sieve.end();
    assert!(
        listed.files.len() < 200
            && listed.late.is_empty()
            && listed.done.unwrap().unread(&p).is_empty()
    );
    assert!(listed.files.iter().any(|f| f.name == "new"));
}

proptest! {
    #[test]
    fn sketch_decodes_differences_or_reports_overflow(
        both in prop::collection::hash_set(any::<u64>(), 0..3_000), added_count in 0..40u64, other in 0..40u64,
    ) {
        let mut a = Sketch::new(40);
        let mut b = Sketch::new(40);
        let key = |n: u64| Key::of(&n.to_le_bytes());
        for n in both {
            a.add(key(n));
            b.add(key(n));
        }
        let added: HashSet<Key> = (0..added_count).map(|n| Key::of(format!("a{n}").as_bytes())).collect();
        added.iter().for_each(|k| a.add(*k));
        (0..other).for_each(|n| b.add(Key::of(format!("b{n}").as_bytes())));
        let b = Sketch::from_bytes(&b.bytes().collect::<Vec<_>>());
        match a.difference(&b) {
            Some(decoded) => prop_assert_eq!(decoded, (added, other as usize)),
            None => prop_assert!(added_count + other > 1, "{} and {}", added_count, other),
        }
    }
}
