//! Tests that repacking preserves every snapshot and that incremental readers see each row once.
#![expect(clippy::unwrap_used, clippy::panic, reason = "tests")]

use std::ops::RangeInclusive;

use arrow_array::RecordBatch;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use futures::TryStreamExt as _;
use lakewright_catalog::appended::read::{added_files, added_rows};
use lakewright_catalog::invariants;
use lakewright_catalog::keyspace::Files;
use lakewright_catalog::reads::manifests::RECENT;
use lakewright_catalog::records::Table;
use lakewright_proto::Layer;
use lakewright_proto::time::DAY_US;
use lakewright_storage::clock::now_us;
use proptest::prelude::*;

use super::*;
use crate::maintenance::delete_dropped::sweep_once;
use crate::maintenance::fold_manifests::fold_once;
use crate::testing::lake::{Lake, Stream};

fn quality(lake: &Lake, s: &Stream) -> Table {
    lake.services
        .catalog
        .view()
        .table_by_name(s.tenant, Layer::System, "data_quality_results")
        .unwrap()
        .unwrap()
}

async fn contents(lake: &Lake, s: &Stream, version: Option<u64>) -> RecordBatch {
    let sql = "SELECT * FROM system.data_quality_results ORDER BY address_offset";
    let batches = lake.engine().session(s.tenant, version).unwrap().collect(sql).await.unwrap();
    arrow::compute::concat_batches(&batches[0].schema(), &batches).unwrap()
}

/// Returns the offsets of the quality results added in these versions, reading in small ranges.
async fn followed(lake: &Lake, table: TableId, versions: RangeInclusive<u64>) -> Vec<i64> {
    let mut out = Vec::new();
    for entry in
        added_files(&lake.services.catalog, &lake.services.store, table, &versions).await.unwrap()
    {
        for at in (0..entry.file.rows).step_by(7) {
            let rows = at..entry.file.rows.min(at + 7);
            let batches = added_rows(
                &lake.services.store,
                &entry,
                rows,
                versions.clone(),
                &["address_offset"],
            )
            .await
            .unwrap();
            for batch in batches.try_collect::<Vec<_>>().await.unwrap() {
                out.extend(
                    batch
                        .column_by_name("address_offset")
                        .unwrap()
                        .as_primitive::<Int64Type>()
                        .values(),
                );
            }
        }
    }
    out
}

#[derive(Clone, Debug)]
enum Step {
    Commits(Vec<u64>),
    Repack,
    Fold,
    Follow,
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        4 => prop::collection::vec(1u64..5, 1..14).prop_map(Step::Commits),
        3 => Just(Step::Repack),
        1 => Just(Step::Fold),
        3 => Just(Step::Follow),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(16))]
    #[test]
    fn every_reader_gets_every_row_once(steps in prop::collection::vec(step(), 4..24)) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(async {
            let lake = Lake::new().await;
            let mut s = lake.stream("acme").await;
            let table = quality(&lake, &s).id;
            let mut since = 0;
            let mut news = Vec::new();
            let mut pinned: Vec<(u64, RecordBatch)> = Vec::new();
            for step in steps.into_iter().chain([Step::Repack, Step::Follow]) {
                match step {
                    Step::Commits(sizes) => {
                        for size in sizes {
                            lake.commit(&mut s, size, now_us()).await;
                        }
                        pinned.push((lake.version(), contents(&lake, &s, None).await));
                    }
                    Step::Repack => drop(repack_appended(&lake.services).await.unwrap()),
                    Step::Fold => drop(fold_once(&lake.services).await.unwrap()),
                    Step::Follow => {
                        // The target version may predate the repacked files.
                        let upto = pinned.last().map_or(since, |(version, _)| *version).max(since);
                        news.extend(followed(&lake, table, since + 1..=upto).await);
                        since = upto;
                    }
                }
            }
            let all = lake.numbers(&s, None, "SELECT count(*) FROM system.data_quality_results").await[0];
            prop_assert_eq!(news, (0..all).collect::<Vec<_>>());
            for (version, then) in &pinned {
                prop_assert_eq!(&contents(&lake, &s, Some(*version)).await, then, "version {}", version);
            }
            invariants::check_all(&lake.services.catalog.view()).unwrap();
            Ok(())
        })?;
    }
}

#[tokio::test]
async fn a_stream_of_commits_leaves_few_files_and_a_short_list() {
    let lake = Lake::new().await;
    let mut s = lake.stream("acme").await;
    for _ in 0..20 {
        for _ in 0..30 {
            lake.commit(&mut s, 2, now_us()).await;
        }
        repack_appended(&lake.services).await.unwrap();
        fold_once(&lake.services).await.unwrap();
        let table = quality(&lake, &s);
        assert!(table.files <= 16, "{} files", table.files);
        let entries = lake.services.catalog.view().scan::<Files>(&table.id).unwrap().len();
        assert!(entries <= RECENT, "{entries} entries in the catalog");
    }
    let before = contents(&lake, &s, None).await;
    assert_eq!(before.num_rows(), 1_200);
    assert!(before.column_by_name("_added_version").is_none(), "the version column is hidden");
    let dropped = sweep_once(&lake.services, now_us() + DAY_US + DAY_US / 24).await.unwrap();
    assert!(dropped >= 590, "{dropped} objects deleted");
    assert_eq!(contents(&lake, &s, None).await, before);
    invariants::check_all(&lake.services.catalog.view()).unwrap();
}

#[tokio::test]
async fn only_one_concurrent_repack_commits() {
    let lake = Lake::new().await;
    let mut s = lake.stream("acme").await;
    lake.commits(&mut s, 20).await;
    let before = contents(&lake, &s, None).await;
    let table = quality(&lake, &s);
    let stretches = due(&lake.services.catalog.view(), &table).unwrap();
    let [stretch] = &stretches[..] else { panic!("{} stretches", stretches.len()) };
    let both = tokio::join!(
        repack_stretch(&lake.services, stretch),
        repack_stretch(&lake.services, stretch)
    );
    let mut done = [both.0.unwrap(), both.1.unwrap()];
    done.sort_unstable();
    assert_eq!(done, [0, 20]);
    assert_eq!(contents(&lake, &s, None).await, before);
    assert_eq!(quality(&lake, &s).files, 1);
}

#[tokio::test]
async fn skips_files_that_disagree_with_the_catalog() {
    let lake = Lake::new().await;
    let mut s = lake.stream("acme").await;
    lake.commits(&mut s, 20).await;
    lake.commit(&mut s, 9, now_us()).await;
    let table = quality(&lake, &s);
    let stretch = due(&lake.services.catalog.view(), &table).unwrap().remove(0);
    let three = &stretch.files[3].file;
    let nine = &stretch.files[20].file;
    let other = lake.services.store.get(&three.path).await.unwrap();
    lake.services.store.put(&nine.path, other).await.unwrap();
    assert_eq!(repack_appended(&lake.services).await.unwrap(), 0);
    assert_eq!(quality(&lake, &s), table);
}
