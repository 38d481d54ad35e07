//! Re-packed Bronze holds the same records at the same addresses, for every reader.
#![expect(clippy::unwrap_used, clippy::panic, reason = "tests")]

use arrow_array::{ArrayRef, StringArray};
use lakewright_catalog::invariants;
use lakewright_catalog::keyspace::{Dropped, Files, Manifests, Packed};
use lakewright_catalog::{Direction, LineageNode, ORPHAN_AGE_US};
use lakewright_connector::{PayloadFormat, RawBatch};
use lakewright_proto::{CommitSeq, RecordAddress, SourcePosition};
use lakewright_storage::clock::now_us;
use lakewright_storage::records::RecordColumns;
use proptest::prelude::*;

use super::*;
use crate::maintenance::delete_dropped::sweep_once;
use crate::maintenance::delete_orphans;
use crate::maintenance::fold_manifests::fold_once;
use crate::supervision::merge::from_bronze::{bronze_files, from_bronze, rows};
use crate::testing::lake::{Lake, Stream};

const HOUR: i64 = 3_600 * 1_000_000;
const DAY: i64 = 24 * HOUR;

/// Reads all of Bronze at a version, ordered by address.
async fn contents(lake: &Lake, s: &Stream, version: Option<u64>) -> RecordBatch {
    let sql = "SELECT * FROM bronze.files_notes ORDER BY _shard, _offset";
    let batches = lake.engine().session(s.tenant, version).unwrap().collect(sql).await.unwrap();
    arrow::compute::concat_batches(&batches[0].schema(), &batches).unwrap()
}

async fn by_address(lake: &Lake, s: &Stream, offset: u64) -> (FileId, Vec<u8>) {
    let files = bronze_files(&lake.services, &s.shard, &[(offset, 1)]).await.unwrap();
    let [file] = &files[..] else { panic!("{files:?}") };
    let batches = rows(&lake.services, file, &[(offset, 1)]).await.unwrap();
    assert_eq!(batches.iter().map(RecordBatch::num_rows).sum::<usize>(), 1);
    (file.id, batches[0].column_by_name("payload").unwrap().as_binary::<i32>().value(0).to_vec())
}

/// Creates commits of these sizes. Those from `break_at` onwards fall on the next day.
async fn lake_of(sizes: &[u64], break_at: usize) -> (Lake, Stream) {
    let lake = Lake::new().await;
    let mut s = lake.stream("acme").await;
    let noon = now_us() - now_us().rem_euclid(DAY) + DAY / 2;
    for (i, size) in sizes.iter().enumerate() {
        let day = if i < break_at { 0 } else { DAY };
        lake.commit(&mut s, *size, noon + day + i as i64).await;
    }
    (lake, s)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(8))]
    #[test]
    fn preserves_contents_and_addresses(
        sizes in proptest::collection::vec(1u64..6, 16..40),
        break_at in 0usize..40,
        more in 0u64..20,
    ) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(async {
            let (lake, mut s) = lake_of(&sizes, break_at).await;
            let before = contents(&lake, &s, None).await;
            let pinned = lake.version();
            let files = lake.bronze_in_catalog(&s).len();
            let groups = [break_at.min(sizes.len()), sizes.len().saturating_sub(break_at)];
            let expected: usize = groups.iter().filter(|n| **n >= 16).sum();
            assert_eq!(repack_once(&lake.services, now_us() + 2 * HOUR).await.unwrap(), expected as u64);
            let repacked = groups.iter().filter(|n| **n >= 16).count();
            assert_eq!(lake.bronze_in_catalog(&s).len(), files - expected + repacked);
            assert_eq!(&contents(&lake, &s, None).await, &before);
            assert_eq!(&contents(&lake, &s, Some(pinned)).await, &before, "a pinned version reads the old files");
            let table = lake.services.catalog.view().table(s.shard.bronze_table).unwrap();
            assert_eq!((table.rows, table.files), (before.num_rows() as u64, (files - expected + repacked) as u64));
            let payloads = before.column_by_name("payload").unwrap().as_binary::<i32>().clone();
            for offset in 0..before.num_rows() as u64 {
                assert_eq!(by_address(&lake, &s, offset).await.1, payloads.value(offset as usize));
            }
            // More commits come, and the packed file is packed again with them.
            for _ in 0..more {
                lake.commit(&mut s, 2, now_us() + 2 * DAY).await;
            }
            repack_once(&lake.services, now_us() + 2 * HOUR).await.unwrap();
            assert_eq!(contents(&lake, &s, None).await.num_rows() as u64, before.num_rows() as u64 + 2 * more);
            invariants::check_all(&lake.services.catalog.view()).unwrap();
        });
    }
}

/// Returns flat records that have an ID and one other member.
fn flat_batch(first: u64, count: usize, member: &str) -> RawBatch {
    let ids = StringArray::from_iter_values((first..).take(count).map(|i| format!("note-{i}")));
    let ids: ArrayRef = Arc::new(ids);
    let rows = RecordBatch::try_from_iter([("id", Arc::clone(&ids)), (member, ids)]).unwrap();
    let records = RecordColumns::from_arrow(&rows, None).unwrap();
    RawBatch::new(PayloadFormat::ParquetJson, records, SourcePosition(String::new()))
}

#[tokio::test]
async fn a_read_is_divided_by_the_size_of_the_rendered_payloads() {
    let (lake, mut s) = lake_of(&[], 0).await;
    let count = 2 * MIN_COLUMN_RECORDS;
    let ids = StringArray::from_iter_values((0..count).map(|i| format!("note-{i}")));
    let notes = StringArray::new_repeated("n".repeat(10_000), count);
    let columns: [(&str, ArrayRef); 2] = [("id", Arc::new(ids)), ("note", Arc::new(notes))];
    let rows = RecordBatch::try_from_iter(columns).unwrap();
    let payload = RecordColumns::from_arrow(&rows, None).unwrap().into();
    lake.commit_batch(&mut s, &RawBatch { payload, ..flat_batch(0, 1, "a") }, now_us()).await;
    let file = &lake.bronze_in_catalog(&s)[0];
    let reader = FileReader::open(&lake.services.store, &file.path, file.size).await.unwrap();
    let read: Vec<RecordBatch> = reader.stream(None).unwrap().try_collect().await.unwrap();
    assert_eq!(read.len(), 2);
}

#[tokio::test]
async fn the_columns_of_the_largest_input_stay_columns() {
    let (lake, mut s) = lake_of(&[3; 2], 2).await;
    let noon = now_us() - now_us().rem_euclid(DAY) + DAY / 2 + 100;
    for (batches, member) in [(3, "a"), (1, "b"), (2, "a")] {
        let batch = flat_batch(s.next, batches * MIN_COLUMN_RECORDS, member);
        lake.commit_batch(&mut s, &batch, noon).await;
    }
    let before = contents(&lake, &s, None).await;
    let table = lake.services.catalog.view().table(s.shard.bronze_table).unwrap();
    let entries = lake.services.catalog.view().scan::<Files>(&table.id).unwrap();
    let mut inputs = Vec::from_iter(entries.into_iter().map(|(_, entry)| entry));
    inputs.sort_by_key(first_offset);
    let plan = RepackPlan { table: table.id, shard: s.shard.id, first: 0, inputs };
    for large_group in [1, u64::MAX] {
        let file = write(&lake.services, &table, &s.shard, &plan, large_group).await.unwrap();
        let reader = FileReader::open(&lake.services.store, &file.path, file.size).await.unwrap();
        let stored: Vec<RecordBatch> = reader.stream_stored().unwrap().try_collect().await.unwrap();
        let as_columns: usize = stored.iter().map(|rows| rows["payload"].null_count()).sum();
        assert_eq!(as_columns, 5 * MIN_COLUMN_RECORDS);
        let read: Vec<RecordBatch> = reader.stream(None).unwrap().try_collect().await.unwrap();
        let read = arrow::compute::concat_batches(&read[0].schema(), &read).unwrap();
        assert_eq!(&read["payload"], &before["payload"]);
    }
}

#[tokio::test]
async fn copied_and_reencoded_row_groups_are_equal() {
    let (lake, s) = lake_of(&[3; 20], 20).await;
    let (plans, table) = {
        let view = lake.services.catalog.view();
        (
            repack_due(&view, &|_| true, now_us() + 2 * HOUR, 9).unwrap(),
            view.table(s.shard.bronze_table).unwrap(),
        )
    };
    let mut outcomes = Vec::new();
    for (large_group, groups) in [(1, 20), (u64::MAX, 1)] {
        let file = write(&lake.services, &table, &s.shard, &plans[0], large_group).await.unwrap();
        let reader = FileReader::open(&lake.services.store, &file.path, file.size).await.unwrap();
        assert_eq!(reader.groups().len(), groups);
        let batches: Vec<RecordBatch> = reader.stream(None).unwrap().try_collect().await.unwrap();
        outcomes.push((
            arrow::compute::concat_batches(&batches[0].schema(), &batches).unwrap(),
            file.rows,
            file.time_range,
        ));
    }
    assert_eq!(outcomes[0], outcomes[1]);
    assert_eq!(outcomes[0].1, 60);
}

#[tokio::test]
async fn a_small_row_group_of_many_rows_is_copied() {
    let many = LARGE_GROUP / ROW_WEIGHT;
    let mut sizes = [3; 16];
    sizes[5] = many;
    let (lake, s) = lake_of(&sizes, 16).await;
    assert!(lake.bronze_in_catalog(&s).iter().all(|file| file.size < LARGE_GROUP));
    let before = contents(&lake, &s, None).await;
    let record = by_address(&lake, &s, many).await.1;
    assert_eq!(repack_once(&lake.services, now_us() + 2 * HOUR).await.unwrap(), 16);
    let [file] = &lake.bronze_in_catalog(&s)[..] else { panic!("one file") };
    let reader = FileReader::open(&lake.services.store, &file.path, file.size).await.unwrap();
    assert_eq!(reader.groups(), [15, many, 30]);
    assert_eq!(contents(&lake, &s, None).await, before);
    assert_eq!(by_address(&lake, &s, many).await, (file.id, record));
}

#[tokio::test]
async fn recovery_lineage_and_footers_follow_the_records() {
    let (lake, s) = lake_of(&[3; 20], 20).await;
    lake.settle(&s).await;
    let commit = lake.services.catalog.view().bronze_commit(CommitSeq(7)).unwrap();
    let expected = from_bronze(&lake.services, &commit, s.silver).await.unwrap();
    let old = lake.bronze_in_catalog(&s);
    assert_eq!(repack_once(&lake.services, now_us() + 2 * HOUR).await.unwrap(), 20);
    let again = from_bronze(&lake.services, &commit, s.silver).await.unwrap();
    assert_eq!(
        (&again[0].rows, &again[0].content_hash),
        (&expected[0].rows, &expected[0].content_hash)
    );
    let [packed] = &lake.bronze_in_catalog(&s)[..] else { panic!("one file") };
    {
        let view = lake.services.catalog.view();
        let commit = view.commit_of(RecordAddress { shard: s.shard.id, offset: 40 }).unwrap();
        let node = view.bronze_node(&commit).unwrap();
        let LineageNode::Bronze { files, .. } =
            &view.all_edges(&node, Direction::Up).unwrap()[0].to
        else {
            panic!("a Bronze commit")
        };
        assert_eq!(files, &[packed.id], "lineage names the file that holds the records now");
        assert_eq!(view.all_edges(&node, Direction::Down).unwrap().len(), 1);
        assert_eq!(view.scan::<Packed>(&s.shard.id).unwrap().len(), 1);
        assert_eq!(view.all::<Dropped>().unwrap().len(), old.len());
    }
    let label = FileReader::open(&lake.services.store, &packed.path, packed.size)
        .await
        .unwrap()
        .footer()
        .unwrap();
    assert_eq!(label.span, Span::Offsets { first: 0, end: 60 });
    assert_eq!(
        (label.previous, label.next.unwrap().0.as_str(), label.run),
        (None, "line 60", Some(s.run))
    );
}

#[tokio::test]
async fn repacked_file_can_be_folded_and_its_inputs_are_swept() {
    let (lake, mut s) = lake_of(&[3; 20], 20).await;
    assert_eq!(repack_once(&lake.services, now_us() + 2 * HOUR).await.unwrap(), 20);
    let packed = lake.bronze_in_catalog(&s).remove(0);
    // Use a different day for each commit, so that none is repacked before the fold.
    for day in 1..=260 {
        lake.commit(&mut s, 1, now_us() + day * DAY).await;
    }
    assert_eq!(repack_once(&lake.services, now_us()).await.unwrap(), 0);
    assert!(fold_once(&lake.services).await.unwrap() > 0);
    assert!(
        lake.bronze_in_catalog(&s).iter().all(|f| f.id != packed.id),
        "the entry moved to a manifest"
    );
    assert_eq!(by_address(&lake, &s, 59).await, (packed.id, br#"{ "id": "note-59" }"#.to_vec()));
    let table = lake.services.catalog.view().table(s.shard.bronze_table).unwrap();
    assert_eq!(
        delete_orphans::sweep_table(&lake.services, &table, now_us() + ORPHAN_AGE_US + HOUR)
            .await
            .unwrap(),
        0,
        "dropped files are still referenced"
    );
    assert_eq!(sweep_once(&lake.services, now_us()).await.unwrap(), 0, "dropped today");
    assert_eq!(sweep_once(&lake.services, now_us() + DAY + HOUR).await.unwrap(), 20);
    assert!(lake.services.catalog.view().all::<Dropped>().unwrap().is_empty());
    assert_eq!(by_address(&lake, &s, 3).await.0, packed.id);
    assert_eq!(
        lake.numbers(&s, None, "SELECT count(payload) FROM bronze.files_notes").await,
        [320]
    );
    invariants::check_all(&lake.services.catalog.view()).unwrap();
}

#[tokio::test]
async fn a_busy_day_leaves_few_entries_in_the_catalog_and_none_of_its_inputs_after_it() {
    let (lake, s) = lake_of(&[2; 300], 300).await;
    let before = contents(&lake, &s, None).await;
    let pinned = lake.version();
    assert_eq!(
        repack_once(&lake.services, now_us()).await.unwrap(),
        300,
        "a large backlog is repacked immediately"
    );
    assert_eq!(lake.bronze_in_catalog(&s).len(), 2);
    fold_once(&lake.services).await.unwrap();
    let table = {
        let view = lake.services.catalog.view();
        assert_eq!(
            view.scan::<Files>(&s.shard.bronze_table).unwrap().len(),
            2,
            "replaced files have left the catalog"
        );
        let table = view.table(s.shard.bronze_table).unwrap();
        assert!(
            view.table_snapshot(&table, None).unwrap().manifests.is_empty(),
            "current snapshots skip their manifest"
        );
        table
    };
    assert_eq!(contents(&lake, &s, Some(pinned)).await, before);
    assert_eq!(contents(&lake, &s, None).await, before);
    let later = now_us() + DAY + HOUR;
    assert_eq!(
        delete_orphans::sweep_table(&lake.services, &table, later).await.unwrap(),
        0,
        "dropped files are still referenced"
    );
    assert_eq!(
        sweep_once(&lake.services, later).await.unwrap(),
        301,
        "the inputs and their manifest"
    );
    assert!(
        lake.services.catalog.view().scan::<Manifests>(&s.shard.bronze_table).unwrap().is_empty()
    );
    assert_eq!(delete_orphans::sweep_table(&lake.services, &table, later).await.unwrap(), 0);
    assert_eq!(contents(&lake, &s, None).await, before);
    invariants::check_all(&lake.services.catalog.view()).unwrap();
}

#[tokio::test]
async fn skips_files_that_disagree_with_the_catalog() {
    let (lake, s) = lake_of(&[3; 20], 20).await;
    let files = lake.bronze_in_catalog(&s);
    let other = lake.services.store.get(&files[3].path).await.unwrap();
    lake.services.store.put(&files[4].path, other).await.unwrap();
    let objects =
        || async { futures::StreamExt::count(lake.services.store.inner().list(None)).await };
    let before = objects().await;
    assert_eq!(repack_once(&lake.services, now_us() + 2 * HOUR).await.unwrap(), 0);
    assert_eq!((lake.bronze_in_catalog(&s), objects().await), (files, before));
}
