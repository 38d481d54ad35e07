//! Tests of the orphan sweep.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Child, Command as Process, Stdio};

use lakewright_catalog::command::Command;
use lakewright_catalog::{FoldPlan, ORPHAN_AGE_US, fold_due};
use lakewright_proto::NodeId;
use lakewright_storage::clock::now_us;
use lakewright_storage::object::{ClusterMarker, Store, StoreConfig};
use lakewright_storage::paths::{Day, Month, SilverPart, platinum_root, scratch};
use object_store::MultipartUpload;
use uuid::{NoContext, Timestamp, Uuid};

use super::*;
use crate::maintenance::fold_manifests::fold_once;
use crate::testing::lake::{Lake, Stream};

const HOUR: i64 = 3_600 * 1_000_000;

/// Creates a file ID with the given timestamp.
fn id_at(micros: i64) -> FileId {
    let seconds = micros.div_euclid(1_000_000);
    let rest = micros.rem_euclid(1_000_000);
    FileId(Uuid::new_v7(Timestamp::from_unix(NoContext, seconds as u64, rest as u32 * 1_000)))
}

fn bronze(s: &Stream, file: FileId) -> String {
    let day = Day::of_micros(now_us());
    Key::Bronze { tenant: s.tenant, source: "files.notes".into(), day, file }.to_string()
}

fn table(lake: &Lake, s: &Stream) -> Table {
    lake.services.catalog.view().table(s.shard.bronze_table).unwrap()
}

fn iceberg_copy(table: &Table, micros: i64) -> String {
    format!("{}/_iceberg/data/{micros}-{}.a.b.parquet", table.root, Uuid::from_u128(7))
}

async fn objects(lake: &Lake) -> usize {
    lake.services.store.inner().list(None).count().await
}

#[tokio::test]
async fn deletes_only_old_unreferenced_lakewright_objects() {
    let lake = Lake::new().await;
    let mut s = lake.stream("acme").await;
    lake.commits(&mut s, 5).await;
    // Everything so far is a day and an hour old when the sweep comes.
    let then = now_us() + ORPHAN_AGE_US + HOUR;
    let table = table(&lake, &s);
    let orphan = bronze(&s, FileId::generate());
    let kept = [
        bronze(&s, id_at(then - HOUR)),
        bronze(&s, FileId(Uuid::from_u128(7))),
        bronze(&s, FileId(Uuid::new_v4())),
        bronze(&s, FileId::generate()).replace(".parquet", ".parquet.tmp"),
        bronze(&s, FileId::generate()).replace("/year=", "/archive/year="),
        format!("{}/README.txt", table.root),
        iceberg_copy(&table, now_us()),
        // A different source whose root has the same prefix.
        bronze(&s, FileId::generate()).replace("source=files.notes/", "source=files.notes2/"),
    ];
    for path in kept.iter().chain([&orphan]) {
        lake.put(path).await;
    }
    let before = objects(&lake).await;
    assert_eq!(sweep_table(&lake.services, &table, now_us()).await.unwrap(), 0, "too young today");
    assert_eq!(sweep_table(&lake.services, &table, then).await.unwrap(), 1);
    assert_eq!(objects(&lake).await, before - 1);
    assert!(!lake.exists(&orphan).await);
    for path in &kept {
        assert!(lake.exists(path).await, "{path}");
    }
    for file in lake.bronze_in_catalog(&s) {
        assert!(lake.exists(&file.path).await, "{}", file.path);
    }
}

#[tokio::test]
async fn keeps_files_in_manifests_and_deletes_orphaned_manifests() {
    let lake = Lake::new().await;
    let mut s = lake.stream("acme").await;
    lake.commits(&mut s, 300).await;
    // A crash after the manifest was written and before its command.
    let plans = fold_due(&lake.services.catalog.view(), &|_| true, 10).unwrap();
    let plan: &FoldPlan = plans.iter().find(|p| p.table == s.shard.bronze_table).unwrap();
    let file = FileId::generate();
    let unnamed = Key::Manifest { tenant: s.tenant, table: plan.table, file }.to_string();
    manifests::write(lake.services.store.inner().as_ref(), file, unnamed.clone(), plan)
        .await
        .unwrap();

    assert!(fold_once(&lake.services).await.unwrap() > 0);
    let before = objects(&lake).await;
    let then = now_us() + ORPHAN_AGE_US + HOUR;
    assert_eq!(sweep_table(&lake.services, &table(&lake, &s), then).await.unwrap(), 1);
    assert_eq!(objects(&lake).await, before - 1);
    assert!(!lake.exists(&unnamed).await);
    assert_eq!(
        lake.numbers(&s, None, "SELECT count(payload) FROM bronze.files_notes").await,
        [900]
    );
}

#[tokio::test]
async fn a_manifest_that_cannot_be_read_keeps_everything() {
    let lake = Lake::new().await;
    let mut s = lake.stream("acme").await;
    lake.commits(&mut s, 300).await;
    assert!(fold_once(&lake.services).await.unwrap() > 0);
    let table = table(&lake, &s);
    let manifest =
        lake.services.catalog.store().referenced_files(table.id).unwrap().manifests.remove(0);
    let orphan = bronze(&s, FileId::generate());
    lake.put(&orphan).await;
    lake.put(&manifest.path).await;
    let then = now_us() + ORPHAN_AGE_US + HOUR;
    assert!(sweep_table(&lake.services, &table, then).await.is_err());
    assert!(lake.exists(&orphan).await);
}

#[tokio::test]
async fn sweeps_every_object_kind_per_tenant() {
    let lake = Lake::new().await;
    let mut a = lake.stream("acme").await;
    let mut b = lake.stream("other").await;
    lake.commits(&mut a, 3).await;
    lake.commits(&mut b, 3).await;
    let old = now_us() - ORPHAN_AGE_US - HOUR;
    let month = Month::of_micros(old);
    let mut orphans = Vec::new();
    for s in [&a, &b] {
        let silver = |part| {
            Key::Silver { tenant: s.tenant, entity: "note".into(), part, file: id_at(old) }
                .to_string()
        };
        orphans.push(bronze(s, id_at(old)));
        orphans.extend(
            [
                SilverPart::Rows(month),
                SilverPart::Changes(month),
                SilverPart::Index,
                SilverPart::DeletionVector,
            ]
            .map(silver),
        );
        let table = "dead_letters".to_owned();
        orphans.push(Key::System { tenant: s.tenant, table, month, file: id_at(old) }.to_string());
        orphans.push(
            Key::Manifest { tenant: s.tenant, table: s.shard.bronze_table, file: id_at(old) }
                .to_string(),
        );
    }
    for path in &orphans {
        lake.put(path).await;
    }
    let before = objects(&lake).await;
    let now = lake.services.catalog.view().store().clock().unwrap().0;
    assert_eq!(
        sweep_table(&lake.services, &table(&lake, &a), now).await.unwrap(),
        2,
        "one in Bronze, one manifest"
    );
    assert!(lake.exists(&orphans[7]).await, "the other tenant's");
    assert_eq!(sweep_all(&lake.services, Duration::ZERO).await.unwrap(), orphans.len() as u64 - 2);
    assert_eq!(objects(&lake).await, before - orphans.len());
    for s in [&a, &b] {
        assert_eq!(
            lake.numbers(s, None, "SELECT count(payload) FROM bronze.files_notes").await,
            [9]
        );
    }
}

#[tokio::test]
async fn sweeps_orphaned_platinum_segments_and_files() {
    let lake = Lake::new().await;
    let s = lake.stream("acme").await;
    let tenant = s.tenant;
    let name = "note_text".to_owned();
    let version = "0123abcd".to_owned();
    let root = platinum_root(tenant, &name);
    let index = Table { root, ..table(&lake, &s) };
    let old = now_us() - ORPHAN_AGE_US - HOUR;
    let segment =
        |file| Key::Segment { tenant, index: name.clone(), version: version.clone(), file };
    let rows =
        Key::Platinum { tenant, table: name.clone(), version: version.clone(), file: id_at(old) };
    let keys = [segment(id_at(old)), rows, segment(FileId::generate())].map(|key| key.to_string());
    for key in &keys {
        lake.put(key).await;
    }
    assert_eq!(sweep_table(&lake.services, &index, now_us()).await.unwrap(), 2);
    assert!(lake.exists(&keys[2]).await, "its commit may still come");
}

#[tokio::test]
async fn deletes_orphans_in_batches() {
    let lake = Lake::new().await;
    let mut s = lake.stream("acme").await;
    lake.commits(&mut s, 3).await;
    let old = now_us() - ORPHAN_AGE_US - HOUR;
    for _ in 0..BATCH + 10 {
        lake.put(&bronze(&s, id_at(old))).await;
    }
    assert_eq!(
        sweep_table(&lake.services, &table(&lake, &s), now_us()).await.unwrap(),
        BATCH as u64 + 10
    );
    assert_eq!(
        objects(&lake).await,
        7,
        "three Bronze files, their quality results and the cluster's marker"
    );
}

#[tokio::test]
async fn nothing_is_deleted_while_a_restore_holds_it_or_once_the_cluster_is_restored_elsewhere() {
    let lake = Lake::new().await;
    let mut s = lake.stream("acme").await;
    lake.commits(&mut s, 3).await;
    let orphan = bronze(&s, id_at(now_us() - ORPHAN_AGE_US - HOUR));
    lake.put(&orphan).await;
    let hold = |until| lake.propose(Command::HoldObjects { until });
    hold(Some(now_us() + HOUR)).await;
    assert_eq!(sweep_all(&lake.services, Duration::ZERO).await.unwrap(), 0);
    assert!(lake.exists(&orphan).await);
    hold(None).await;
    let elsewhere = ClusterMarker::new(lake.services.cluster.id, 2);
    ClusterMarker::raise(&lake.services.store, &elsewhere).await.unwrap();
    let refused = sweep_all(&lake.services, Duration::ZERO).await.unwrap_err();
    assert!(refused.to_string().contains("restored elsewhere"), "{refused}");
    assert!(lake.exists(&orphan).await);
}

/// An S3 server from the Python tests. It exits when its standard input closes.
struct S3 {
    process: Child,
    port: String,
    _dir: tempfile::TempDir,
}

impl S3 {
    fn start(kind: &str) -> Self {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
        let python = root.join(".venv/bin/python");
        let dir = tempfile::tempdir().unwrap();
        assert!(python.exists(), "{} is missing; run: make setup", python.display());
        let mut command = Process::new(python);
        command.arg(root.join("tests/python/stores.py")).arg(kind).arg(dir.path());
        let mut process = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let mut port = String::new();
        BufReader::new(process.stdout.take().unwrap()).read_line(&mut port).unwrap();
        Self { process, port: port.trim().to_owned(), _dir: dir }
    }

    async fn store(&self, prefix: &str) -> Store {
        let config = StoreConfig {
            url: format!("s3://lake/{prefix}"),
            endpoint: Some(format!("http://127.0.0.1:{}", self.port)),
            access_key_id: Some("AKTEST".into()),
            secret_access_key: Some("SKTEST".into()),
            allow_http: true,
            ..StoreConfig::default()
        };
        Store::open(&config).await.unwrap()
    }
}

impl Drop for S3 {
    fn drop(&mut self) {
        drop(self.process.stdin.take());
        self.process.wait().unwrap();
    }
}

async fn begin(store: &Store, key: &str) -> Box<dyn MultipartUpload> {
    let mut upload = store.put_multipart(key).await.unwrap();
    upload.put_part("part".into()).await.unwrap();
    upload
}

#[tokio::test]
async fn aborts_only_abandoned_uploads() {
    for kind in ["seaweed", "moto"] {
        let server = S3::start(kind);
        let lake = Lake::over(server.store("lake").await).await;
        let store = &lake.services.store;
        let neighbour = server.store("lake2").await;
        let s = lake.stream("acme").await;
        let old = || bronze(&s, id_at(now_us() - ORPHAN_AGE_US - HOUR));
        // Exceed one page of the listing.
        let left = (0..110).map(|_| old()).chain([format!(
            "{}/{}",
            scratch(NodeId(1), Uuid::new_v4()),
            old()
        )]);
        let copy = |age: i64| iceberg_copy(&table(&lake, &s), now_us() - age);
        let left: Vec<String> = left.chain([copy(ORPHAN_AGE_US + HOUR)]).collect();
        stream::iter(&left)
            .map(|key| begin(store, key))
            .buffer_unordered(8)
            .for_each(|_| async {})
            .await;
        let going = [
            begin(store, &bronze(&s, FileId::generate())).await,
            begin(store, &format!("{}/README.txt", table(&lake, &s).root)).await,
            begin(store, &copy(HOUR)).await,
            begin(&neighbour, &old()).await,
        ];

        lake.propose(Command::HoldObjects { until: Some(now_us() + HOUR) }).await;
        assert_eq!(sweep_uploads(&lake.services).await.unwrap(), 0, "{kind}: a restore holds them");
        lake.propose(Command::HoldObjects { until: None }).await;
        assert_eq!(sweep_uploads(&lake.services).await.unwrap(), left.len() as u64, "{kind}");
        assert_eq!(sweep_uploads(&lake.services).await.unwrap(), 0, "{kind}: already aborted");
        for mut upload in going {
            upload.complete().await.unwrap();
        }
    }
}

#[tokio::test]
async fn deletes_the_old_files_of_a_table_that_never_committed() {
    let lake = Lake::new().await;
    let tenant = lake.stream("acme").await.tenant;
    let date = Day::of_micros(now_us());
    let [old, young] = [now_us() - ORPHAN_AGE_US - HOUR, now_us()].map(|at| {
        Key::Gold { tenant, mart: "pg_temp__t".into(), date, file: id_at(at) }.to_string()
    });
    lake.put(&old).await;
    lake.put(&young).await;
    assert_eq!(sweep_uncommitted(&lake.services, tenant, now_us()).await.unwrap(), 1);
    assert!(!lake.exists(&old).await && lake.exists(&young).await);
}
