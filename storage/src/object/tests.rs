//! The store: settings, durable local puts, put-if-absent, the marker, faults.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::sync::Arc;

use bytes::Bytes;
use futures::TryStreamExt;
use lakewright_proto::{ClusterId, ErrorCode};
use object_store::memory::InMemory;
use object_store::{ObjectStore, ObjectStoreExt};
use uuid::Uuid;

use super::local::DurableLocal;
use super::*;

#[test]
fn invalid_settings_are_reported() {
    assert_eq!(StoreConfig::local("/data").check(), Vec::<String>::new());
    let bad = |f: fn(&mut StoreConfig), word: &str| {
        let mut c = StoreConfig { url: "s3://bucket/a/b".into(), ..StoreConfig::default() };
        f(&mut c);
        let errors = c.check();
        assert!(errors.len() == 1 && errors[0].contains(word), "{word}: {errors:?}");
    };
    bad(|c| c.url = "ftp://x".into(), "only file and s3");
    bad(|c| c.url = "relative/dir".into(), "must be absolute");
    bad(|c| c.url = "s3:///x".into(), "bucket name is missing");
    bad(|c| c.url = "s3://b/../c".into(), "not allowed");
    bad(|c| c.access_key_id = Some("x".into()), "must be set together");
    bad(|c| c.endpoint = Some("http://127.0.0.1:8333".into()), "allow_http");
    bad(|c| c.retry_timeout_s = 301, "retry_timeout_s");
    let json = serde_json::json!({"url": "/x", "regoin": "eu"});
    assert!(
        serde_json::from_value::<StoreConfig>(json).unwrap_err().to_string().contains("regoin")
    );
    let c = StoreConfig { secret_access_key: Some("hunter2".into()), ..StoreConfig::default() };
    assert!(!format!("{c:?}").contains("hunter2"));
}

#[tokio::test]
async fn an_unsynced_put_reuses_the_file_unless_a_copy_shares_it() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::local(dir.path()).unwrap();
    let path = dir.path().join("a/head");
    let inode = || std::os::unix::fs::MetadataExt::ino(&path.metadata().unwrap());
    store.put_unsynced("a/head", "one".into()).await.unwrap();
    let first = inode();
    store.put_unsynced("a/head", "two".into()).await.unwrap();
    assert_eq!(inode(), first);
    assert_eq!(store.get("a/head").await.unwrap(), "two");

    let copy = dir.path().join("copy");
    std::fs::hard_link(&path, &copy).unwrap();
    store.put_unsynced("a/head", "six".into()).await.unwrap();
    assert_eq!(std::fs::read(copy).unwrap(), b"two");
    assert_eq!(store.get("a/head").await.unwrap(), "six");
    store.put_unsynced("a/head", "x".into()).await.unwrap();
    assert_eq!(store.get("a/head").await.unwrap(), "x");
}

#[tokio::test]
async fn local_puts_are_atomic_and_create_has_one_winner() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreConfig::local(dir.path())).await.unwrap();
    store.put("a/b/c", Bytes::from_static(b"one")).await.unwrap();
    store.put("a/b/c", Bytes::from_static(b"two")).await.unwrap();
    assert_eq!(store.get("a/b/c").await.unwrap(), "two");
    assert_eq!(store.get_range("a/b/c", 1..3).await.unwrap(), "wo");
    let race = (0..8).map(|i| {
        let store = store.clone();
        async move { store.put_if_absent("x/once", Bytes::from(format!("{i}"))).await.unwrap() }
    });
    assert_eq!(futures::future::join_all(race).await.into_iter().filter(|won| *won).count(), 1);
    let keys: Vec<_> =
        store.list("").map_ok(|m| m.location.to_string()).try_collect().await.unwrap();
    assert_eq!(keys.len(), 2, "nothing staged is visible: {keys:?}");
    store.delete("a/b/c").await.unwrap();
    store.delete("a/b/c").await.unwrap();
    assert_eq!(store.get("a/b/c").await.unwrap_err().code(), ErrorCode::NotFound);
}

#[tokio::test]
async fn parts_show_only_when_complete_and_leave_nothing_behind() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::local(dir.path()).unwrap();
    let mut up = store.put_multipart("big").await.unwrap();
    // Parts can complete out of order.
    let a = up.put_part(vec![1u8; 100].into());
    let b = up.put_part(vec![2u8; 50].into());
    b.await.unwrap();
    a.await.unwrap();
    assert!(store.get("big").await.is_err());
    up.complete().await.unwrap();
    let got = store.get("big").await.unwrap();
    assert!(
        got.len() == 150
            && got[..100].iter().all(|b| *b == 1)
            && got[100..].iter().all(|b| *b == 2)
    );
    drop(store.put_multipart("never").await.unwrap());
    store.put_multipart("aborted").await.unwrap().abort().await.unwrap();
    assert_eq!(std::fs::read_dir(dir.path().join("_lakewright/staging")).unwrap().count(), 0);
}

#[tokio::test]
async fn stale_staging_files_are_removed() {
    let dir = tempfile::tempdir().unwrap();
    drop(DurableLocal::open(dir.path()).unwrap());
    let staged = dir.path().join("_lakewright/staging/put#1");
    let fresh = dir.path().join("_lakewright/staging/put#2");
    std::fs::write(&fresh, "x").unwrap();
    let f = std::fs::File::create(&staged).unwrap();
    f.set_modified(std::time::SystemTime::now() - std::time::Duration::from_secs(7200)).unwrap();
    f.lock().unwrap();
    drop(DurableLocal::open(dir.path()).unwrap());
    assert!(staged.exists(), "its writer is alive");
    f.unlock().unwrap();
    drop(DurableLocal::open(dir.path()).unwrap());
    assert!(!staged.exists() && fresh.exists());
}

#[tokio::test]
async fn partial_files_are_removed_unless_their_writer_is_alive() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::local(dir.path()).unwrap();
    let abandoned = dir.path().join("_lakewright/staging/put#1");
    std::fs::write(&abandoned, "x").unwrap();
    let mut upload = store.put_multipart("live").await.unwrap();
    upload.put_part("part".into()).await.unwrap();
    store.remove_partial_files().await.unwrap();
    assert!(!abandoned.exists());
    upload.complete().await.unwrap();
    assert_eq!(store.get("live").await.unwrap(), "part");
}

#[tokio::test]
async fn a_foreign_marker_stops_the_node() {
    let store = Store::over(Arc::new(InMemory::new()), "memory");
    let mine = ClusterMarker::new(ClusterId(Uuid::from_u128(1)), 1);
    ClusterMarker::claim(&store, &mine).await.unwrap();
    ClusterMarker::claim(&store, &mine).await.unwrap();
    let foreign = ClusterMarker::new(ClusterId(Uuid::from_u128(2)), 1);
    let e = ClusterMarker::claim(&store, &foreign).await.unwrap_err();
    assert!(
        e.to_string().contains("belongs to cluster 00000000-0000-0000-0000-000000000001"),
        "{e}"
    );
    let restored = ClusterMarker::new(mine.cluster_id, 2);
    assert_eq!(
        ClusterMarker::claim(&store, &restored).await.unwrap_err().code(),
        ErrorCode::Fenced
    );
    assert!(ClusterMarker::raise(&store, &foreign).await.is_err());
    ClusterMarker::raise(&store, &restored).await.unwrap();
    ClusterMarker::claim(&store, &restored).await.unwrap();
    assert_eq!(ClusterMarker::claim(&store, &mine).await.unwrap_err().code(), ErrorCode::Fenced);
    assert!(ClusterMarker::raise(&store, &mine).await.is_err());
}

#[test]
fn the_marker_is_frozen() {
    let m = ClusterMarker::new(ClusterId(Uuid::from_u128(1)), 3);
    let text = "{\n  \"cluster_id\": \"00000000-0000-0000-0000-000000000001\",\n  \"incarnation\": 3,\n  \"format\": 1\n}";
    assert_eq!(m.encode().unwrap(), text);
    assert_eq!(ClusterMarker::decode(text.as_bytes()).unwrap(), m);
    assert!(
        ClusterMarker::decode(text.replace(": 1\n", ": 2\n").as_bytes())
            .unwrap_err()
            .to_string()
            .contains("newer build")
    );
    assert_eq!(ClusterMarker::decode(b"{").unwrap_err().code(), ErrorCode::DataLoss);
}

/// A store that ignores write conditions, as some S3-compatible servers do.
#[derive(Debug)]
struct Lax(InMemory);

mod lax {
    use super::*;
    use futures::stream::BoxStream;
    use object_store::path::Path;
    use object_store::*;

    impl std::fmt::Display for Lax {
        fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
            f.write_str("lax")
        }
    }

    #[async_trait::async_trait]
    impl ObjectStore for Lax {
        async fn put_opts(&self, p: &Path, b: PutPayload, _: PutOptions) -> Result<PutResult> {
            self.0.put(p, b).await
        }
        async fn put_multipart_opts(
            &self,
            p: &Path,
            o: PutMultipartOptions,
        ) -> Result<Box<dyn MultipartUpload>> {
            self.0.put_multipart_opts(p, o).await
        }
        async fn get_opts(&self, p: &Path, o: GetOptions) -> Result<GetResult> {
            self.0.get_opts(p, o).await
        }
        fn delete_stream(
            &self,
            l: BoxStream<'static, Result<Path>>,
        ) -> BoxStream<'static, Result<Path>> {
            self.0.delete_stream(l)
        }
        fn list(&self, p: Option<&Path>) -> BoxStream<'static, Result<ObjectMeta>> {
            self.0.list(p)
        }
        async fn list_with_delimiter(&self, p: Option<&Path>) -> Result<ListResult> {
            self.0.list_with_delimiter(p).await
        }
        async fn copy_opts(&self, a: &Path, b: &Path, o: CopyOptions) -> Result<()> {
            self.0.copy_opts(a, b, o).await
        }
    }
}

#[tokio::test]
async fn a_store_without_conditions_is_refused() {
    let lax = Store::over(Arc::new(Lax(InMemory::new())), "lax");
    let e = crate::object::bucket::probe::enforces_if_none_match(&lax).await.unwrap_err();
    assert!(e.to_string().contains("does not enforce If-None-Match"), "{e}");
    let good: Arc<dyn ObjectStore> = Arc::new(InMemory::new());
    crate::object::bucket::probe::enforces_if_none_match(&Store::over(good.clone(), "memory"))
        .await
        .unwrap();
    assert!(
        good.list(None).try_collect::<Vec<_>>().await.unwrap().is_empty(),
        "the probe cleans up"
    );
}

#[tokio::test]
async fn faults_are_seeded_and_an_outage_fails_every_call() {
    let run = |seed| async move {
        let fault = FaultStore::new(Arc::new(InMemory::new()), seed, 0.3);
        let store = Store::over(fault.clone(), "fault");
        let mut outcome = Vec::new();
        for i in 0..100 {
            outcome.push(store.put(&format!("k{i}"), Bytes::from_static(b"v")).await.is_ok());
        }
        assert!((10..60).contains(&fault.failures()));
        fault.set_unavailable(true);
        for i in 0..20 {
            assert_eq!(
                store.get(&format!("k{i}")).await.unwrap_err().code(),
                ErrorCode::Unavailable
            );
        }
        outcome
    };
    assert_eq!(run(7).await, run(7).await);
    assert_ne!(run(7).await, run(8).await);
    let inner = Arc::new(InMemory::new());
    let fault = FaultStore::new(inner.clone(), 1, 1.0);
    for i in 0..50 {
        assert!(fault.put(&format!("k{i}").into(), "v".into()).await.is_err());
    }
    let done = inner.list(None).try_collect::<Vec<_>>().await.unwrap().len();
    assert!((5..45).contains(&done), "some failed puts still took effect: {done}");
}

#[tokio::test]
async fn an_overlay_reads_the_lake_without_changing_it() {
    let lake = Store::over(Arc::new(InMemory::new()), "memory");
    lake.put("silver/a", Bytes::from_static(b"live")).await.unwrap();
    let scratch = lake.overlay("_scratch/1").unwrap();
    assert_eq!(scratch.get("silver/a").await.unwrap(), "live");
    scratch.put("silver/b", Bytes::from_static(b"made")).await.unwrap();
    scratch.put("silver/a", Bytes::from_static(b"other")).await.unwrap();
    assert_eq!(
        (
            scratch.get("silver/b").await.unwrap(),
            scratch.get_range("silver/a", 0..2).await.unwrap()
        ),
        ("made".into(), "ot".into())
    );
    assert_eq!(lake.get("silver/a").await.unwrap(), "live");
    assert_eq!(lake.get("silver/b").await.unwrap_err().code(), ErrorCode::NotFound);
    assert!(scratch.delete("silver/a").await.is_err(), "an overlay cannot delete");
    let mut keys: Vec<_> =
        lake.list("").map_ok(|m| m.location.to_string()).try_collect().await.unwrap();
    keys.sort();
    assert_eq!(keys, ["_scratch/1/silver/a", "_scratch/1/silver/b", "silver/a"]);
}

#[tokio::test]
async fn an_unavailable_store_is_retried_until_the_timeout() {
    // The listener is dropped, so the port is closed.
    let port = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
    let begun = std::time::Instant::now();
    let e = crate::object::bucket::s3::build(&crate::object::bucket::mock_s3::at(port), "b")
        .unwrap()
        .get(&"key".into())
        .await
        .unwrap_err();
    assert!(begun.elapsed().as_secs() >= 4, "{e}");
}

#[tokio::test]
async fn locations_are_full_urls() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::open(&StoreConfig {
        url: format!("{}/", dir.path().display()),
        ..StoreConfig::default()
    })
    .await
    .unwrap();
    assert_eq!(store.location("silver/a"), format!("file://{}/silver/a", dir.path().display()));
    assert_eq!(
        store.below("x").unwrap().location("a"),
        format!("file://{}/x/a", dir.path().display())
    );
    for (url, whole) in [
        ("s3://lake", "s3://lake"),
        ("s3://lake/a/b/", "s3://lake/a/b"),
        ("file:///data/", "file:///data"),
        ("/data", "file:///data"),
    ] {
        assert_eq!(StoreUrl::parse(url).unwrap().to_string(), whole);
    }
}

#[tokio::test]
async fn a_linked_upload_has_checksums() {
    let dir = tempfile::tempdir().unwrap();
    let store = Store::local(&dir.path().join("lake")).unwrap();
    let file = dir.path().join("spooled");
    std::fs::write(&file, "one").unwrap();
    let sums = crate::integrity::blocks::BlockSums::of(b"one");
    let key = "uploads/tenant_id=t/upload=u/a.csv";
    let bucket = Store::over(Arc::new(InMemory::new()), "memory");
    assert!(!bucket.link(key, &file, &sums).await.unwrap());
    assert!(store.link(key, &file, &sums).await.unwrap());
    assert_eq!(store.get(key).await.unwrap(), "one");
    std::fs::write(&file, "two").unwrap();
    assert!(store.get(key).await.unwrap_err().is_lost());
}
