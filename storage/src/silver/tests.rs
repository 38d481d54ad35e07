//! Merges against a naive oracle that applies records one at a time.
#![expect(clippy::unwrap_used, reason = "tests")]

mod appends;
mod edge_cases;
mod key_buckets;
mod upgrade;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow_array::cast::AsArray;
use arrow_array::types::{Int64Type, TimestampMicrosecondType};
use arrow_array::{
    ArrayRef, BinaryViewArray, FixedSizeBinaryArray, Int64Array, ListArray, RecordBatch,
    StringArray, TimestampMicrosecondArray,
};
use arrow_schema::{DataType, Schema};
use futures::TryStreamExt;
use lakewright_proto::{ClusterId, CommitSeq, RecordOperation, ShardEpoch, TableId, TenantId};
use object_store::memory::InMemory;
use proptest::prelude::*;
use roaring::RoaringTreemap;

use super::*;
use crate::deletion_vector;
use crate::keyindex::{BlockCache, record_id};
use crate::object::Store;
use crate::parquet::{FileReader, Pages};
use crate::table::schemas::{PAYLOAD, change_columns, column, silver_system_columns};
use crate::table::{BucketState, OutcomeCounts, SilverDelta};

const DAY: i64 = 86_400_000_000;

#[derive(Clone, Debug)]
pub(super) struct Op {
    pub key: u8,
    pub version: i64,
    pub content: u8,
    pub delete: bool,
}

fn op() -> impl Strategy<Value = Op> {
    (0u8..6, 0i64..8, 0u8..3, prop::bool::weighted(0.25))
        .prop_map(|(key, version, content, delete)| Op { key, version, content, delete })
}

/// Returns upserts of ascending keys, or any records for the same keys.
fn appends_or_changes() -> impl Strategy<Value = Vec<Op>> {
    let ascending = (0u8..8, 1usize..3, prop::collection::vec((1i64..3, 0u8..2), 1..16));
    let ascending = ascending.prop_map(|(first, step, values)| {
        let op = |(key, (version, content))| Op { key, version, content, delete: false };
        (first * 8..).step_by(step).zip(values).map(op).collect()
    });
    let any = (0u8..70, op()).prop_map(|(key, op)| Op { key, version: op.version / 2, ..op });
    prop_oneof![3 => ascending, 1 => prop::collection::vec(any, 0..20)]
}

pub(super) fn context() -> SilverContext {
    let mut rows = silver_system_columns();
    rows.push(column(1000, "value", DataType::Utf8, true));
    let mut changes = change_columns();
    changes.extend(rows.iter().map(|f| f.clone().with_nullable(true)));
    let payload = column(1001, "payload", DataType::Utf8, true);
    let metadata = payload
        .metadata()
        .clone()
        .into_iter()
        .chain([(PAYLOAD.to_owned(), "true".to_owned())])
        .collect();
    rows.push(payload.with_metadata(metadata));
    SilverContext {
        store: Store::over(Arc::new(InMemory::new()), "memory"),
        blocks: Arc::new(BlockCache::new(1 << 20)),
        cluster: ClusterId::generate(),
        incarnation: 1,
        tenant: TenantId::generate(),
        entity: "Thing".into(),
        table: TableId::generate(),
        name: "thing".into(),
        changes: TableId::generate(),
        bucket: 0,
        epoch: ShardEpoch(1),
        pack: None,
        schema: Arc::new(Schema::new(rows)),
        changes_schema: Arc::new(Schema::new(changes)),
        by_content: false,
        late: None,
        revised_from: CommitSeq(0),
        kept_upto: None,
        lost_files: Vec::new(),
        keeps_versions: false,
        min_range_rows: None,
        hashes_alike: None,
        lookups: None,
        now_us: 1_700_000_000_000_000,
    }
}

/// Partitions spread over three months, differently for each delivery.
fn partition(offset: u64) -> i64 {
    (offset / 7 % 3) as i64 * 31 * DAY
}

/// Builds a batch with a rejected record after every fifth row. Every other batch has its payloads
/// stripped, as if it came from another node.
pub(super) fn batch(c: &SilverContext, first: u64, ops: &[Op]) -> MergeBatch {
    let n = ops.len();
    let same = |t: &str| -> ArrayRef { Arc::new(StringArray::from(vec![t; n])) };
    let keys: Vec<String> = ops.iter().map(|o| format!("k{}", o.key)).collect();
    let versions = Int64Array::from_iter_values(ops.iter().map(|o| o.version));
    let times = |f: &dyn Fn(u64) -> i64| -> ArrayRef {
        Arc::new(
            TimestampMicrosecondArray::from_iter_values((0..n as u64).map(|i| f(first + i)))
                .with_timezone("UTC"),
        )
    };
    let flags = c.schema.field_with_name("_flags").unwrap().data_type().clone();
    let DataType::List(item) = flags else { unreachable!("flags are a list") };
    let columns: Vec<ArrayRef> = vec![
        Arc::new(Int64Array::from_value(1, n)),
        Arc::new(Int64Array::from_iter_values((0..n as i64).map(|i| first as i64 + i))),
        Arc::new(Int64Array::from_value(0, n)),
        Arc::new(versions.clone()),
        Arc::new(StringArray::from(keys.clone())),
        same("scope"),
        times(&partition),
        times(&|_| 7),
        same("run"),
        same("pack"),
        same("source"),
        Arc::new(ListArray::new_null(item, n)),
        Arc::new(StringArray::new_null(n)),
        Arc::new(StringArray::from_iter_values(ops.iter().map(|o| format!("v{}", o.content)))),
        Arc::new(StringArray::from_iter_values((0..n as u64).map(|i| format!("p{}", first + i)))),
    ];
    let places: Vec<u32> = (0..n as u32).map(|row| row + row / 5).collect();
    let mut payloads = vec!["refused".to_owned(); n + n / 5];
    (first..)
        .zip(&places)
        .for_each(|(offset, place)| payloads[*place as usize] = format!("p{offset}"));
    let pages = Arc::new(Pages::of(&BinaryViewArray::from_iter_values(&payloads)).unwrap());
    let mut scratch = Vec::new();
    let ids = keys.iter().map(|k| record_id(c.tenant, &c.entity, "scope", k, &mut scratch));
    let batch = MergeBatch {
        payload: Some(PackedPayload { pages, places, detached: false }),
        rows: RecordBatch::try_new(c.schema.clone(), columns).unwrap(),
        keys: FixedSizeBinaryArray::try_from_iter(ids).unwrap(),
        versions,
        operations: ops
            .iter()
            .map(|o| if o.delete { RecordOperation::Delete } else { RecordOperation::Upsert })
            .collect(),
        content_hash: ops.iter().map(|o| u128::from(o.content)).collect(),
        missing: None,
    };
    if first.is_multiple_of(2) { batch } else { batch.strip_payloads().unwrap() }
}

#[derive(Clone, Debug, Default)]
struct Known {
    version: i64,
    content: u8,
    live: bool,
    partition: Option<i64>,
}

/// Applies one record to the reference model.
fn apply(rows: &mut BTreeMap<String, Known>, offset: u64, op: &Op, counts: &mut OutcomeCounts) {
    let partition = partition(offset);
    let key = format!("k{}", op.key);
    let Some(old) = rows.get_mut(&key) else {
        let expected_row = Known {
            version: op.version,
            content: op.content,
            live: !op.delete,
            partition: (!op.delete).then_some(partition),
        };
        if op.delete {
            counts.unchanged += 1;
        } else {
            counts.inserted += 1;
        }
        rows.insert(key, expected_row);
        return;
    };
    match (old.live, op.delete) {
        (true, false) if op.version == old.version && op.content == old.content => {
            counts.unchanged += 1
        }
        (true, _) if op.version < old.version => counts.stale += 1,
        (true, false) => {
            counts.updated += 1;
            old.version = op.version;
            old.content = op.content;
        }
        (true, true) => {
            counts.deleted += 1;
            old.version = op.version;
            old.live = false;
        }
        (false, true) => {
            counts.unchanged += 1;
            old.version = old.version.max(op.version);
        }
        (false, false) if op.version <= old.version => counts.stale += 1,
        (false, false) => {
            counts.inserted += 1;
            old.version = op.version;
            old.content = op.content;
            old.live = true;
            old.partition.get_or_insert(partition);
        }
    }
}

type Row = (i64, String, i64);

pub(super) async fn live(c: &SilverContext, state: &BucketState) -> BTreeMap<String, Row> {
    let mut out = BTreeMap::new();
    for file in &state.files {
        let deleted = match state.deletion_vectors.iter().find(|v| v.data_file == file.id) {
            Some(v) => deletion_vector::read(&c.store, v).await.unwrap(),
            None => RoaringTreemap::new(),
        };
        let batches: Vec<RecordBatch> =
            live_rows(&c.store, file, &deleted, None).await.unwrap().try_collect().await.unwrap();
        for b in &batches {
            let payloads = b.column_by_name("payload").unwrap().as_string::<i32>();
            let offsets = b.column_by_name("_address_offset").unwrap().as_primitive::<Int64Type>();
            assert!(
                payloads
                    .iter()
                    .zip(offsets.values())
                    .all(|(p, offset)| p == Some(&format!("p{offset}"))),
                "each row has its record"
            );
        }
        for (key, row) in batches.iter().flat_map(rows_of) {
            assert!(out.insert(key, row).is_none(), "a key has one live row");
        }
    }
    out
}

fn rows_of(b: &RecordBatch) -> Vec<(String, Row)> {
    let text = |n: &str| b.column_by_name(n).unwrap().as_string::<i32>().clone();
    let keys = text("_source_key");
    let values = text("value");
    let versions = b.column_by_name("_version").unwrap().as_primitive::<Int64Type>().clone();
    let partitions = b
        .column_by_name("_partition_at")
        .unwrap()
        .as_primitive::<TimestampMicrosecondType>()
        .clone();
    (0..b.num_rows())
        .map(|i| {
            (
                keys.value(i).to_owned(),
                (versions.value(i), values.value(i).to_owned(), partitions.value(i)),
            )
        })
        .collect()
}

/// Applies the changes to `table` and returns the key and version of each change row.
async fn replay(
    c: &SilverContext,
    delta: &SilverDelta,
    table: &mut BTreeMap<String, Row>,
) -> Vec<(String, i64)> {
    let mut versions = Vec::new();
    for file in &delta.changes {
        let columns = ["_change", "_source_key", "value", "_version", "_partition_at"];
        let batches: Vec<RecordBatch> = rows_between(&c.store, file, 0..file.rows, &columns)
            .await
            .unwrap()
            .try_collect()
            .await
            .unwrap();
        assert_eq!(
            batches.iter().map(RecordBatch::num_rows).sum::<usize>() as u64,
            file.visible_rows()
        );
        for b in &batches {
            let kinds = b.column_by_name("_change").unwrap().as_string::<i32>().clone();
            for (i, (key, row)) in rows_of(b).into_iter().enumerate() {
                versions.push((key.clone(), row.0));
                match kinds.value(i) {
                    "version" => assert!(c.keeps_versions),
                    "insert" => {
                        assert!(table.insert(key, row).is_none(), "an inserted key must be new")
                    }
                    "update_before" | "delete" => {
                        assert_eq!(table.remove(&key), Some(row), "the before image must match")
                    }
                    _ => assert!(
                        table.insert(key, row).is_none(),
                        "an update follows its before-image"
                    ),
                }
            }
        }
    }
    versions
}

async fn run(sessions: Vec<Vec<Vec<Op>>>, compact_after: usize) {
    for keeps_versions in [false, true] {
        let c = SilverContext { keeps_versions, ..context() };
        check_against_oracle(c, sessions.clone(), compact_after).await;
    }
}

async fn check_against_oracle(c: SilverContext, sessions: Vec<Vec<Vec<Op>>>, compact_after: usize) {
    let mut delivered = BTreeSet::new();
    let mut recorded = BTreeSet::new();
    let mut state = BucketState { buckets: 1, ..BucketState::default() };
    let mut oracle = BTreeMap::new();
    let mut total = OutcomeCounts::default();
    let mut changed = BTreeMap::new();
    let mut offset = 0u64;
    let mut seq = 0u64;
    for (n, session) in sessions.into_iter().enumerate() {
        let mut merge = MergeSession::open(c.clone(), state.clone()).await.unwrap();
        for ops in session {
            seq += 1;
            if ops.is_empty() {
                merge.apply_empty(CommitSeq(seq)).unwrap();
                continue;
            }
            merge.apply(CommitSeq(seq), batch(&c, offset, &ops)).await.unwrap();
            for o in &ops {
                apply(&mut oracle, offset, o, &mut total);
                offset += 1;
                delivered.extend((!o.delete).then(|| (format!("k{}", o.key), o.version)));
            }
        }
        let delta = merge.finish().await.unwrap();
        state.advance(&delta).unwrap();
        recorded.extend(replay(&c, &delta, &mut changed).await);
        if c.keeps_versions {
            assert_eq!(recorded, delivered, "the changes have every version");
        }
        if n == compact_after && !state.files.is_empty() {
            for inputs in [vec![state.files[0].id]] {
                let plan = compact::CompactionPlan::of(inputs);
                let (delta, _) = compact::execute(c.clone(), &state, &plan).await.unwrap();
                state.advance(&delta).unwrap();
            }
        }
        let want: BTreeMap<String, Row> = oracle
            .iter()
            .filter(|(_, k)| k.live)
            .map(|(key, k)| {
                (key.clone(), (k.version, format!("v{}", k.content), k.partition.unwrap()))
            })
            .collect();
        assert_eq!(live(&c, &state).await, want);
        assert_eq!(changed, want, "the changes replay to the table");
        assert_eq!(state.live_rows, want.len() as u64);
        let report = crate::silver::rebuild::verify::verify(&c, &c, &state).await.unwrap();
        assert_eq!(report.faults, Vec::<String>::new());
        total = check_counts(total, &delta);
    }
}

/// Checks the merge's counts against the oracle's and returns zeroed counts.
fn check_counts(oracle: OutcomeCounts, delta: &SilverDelta) -> OutcomeCounts {
    let mut sum = OutcomeCounts::default();
    delta.outcomes.iter().for_each(|(_, o)| sum.add(o));
    assert_eq!(sum, oracle);
    OutcomeCounts::default()
}

#[tokio::test]
async fn before_image_precedes_after_image() {
    let op = |key, version, content, delete| Op { key, version, content, delete };
    let first = vec![
        op(0, 0, 0, true),
        op(1, 1, 1, false),
        op(1, 0, 0, false),
        op(1, 2, 0, false),
        op(2, 0, 0, false),
    ];
    // Most rows of both the new and the old file are replaced.
    let second = vec![op(5, 0, 0, false), op(2, 0, 0, false), op(2, 1, 0, false)];
    let third = vec![op(5, 0, 0, true), op(2, 1, 1, false)];
    run(vec![vec![first], vec![second, third]], 0).await;
}

#[tokio::test]
async fn small_changes_across_partitions_share_one_row_group() {
    let ops: Vec<Op> =
        (0..21).map(|key| Op { key, version: 1, content: 1, delete: false }).collect();
    let c = context();
    let state = BucketState { buckets: 1, ..BucketState::default() };
    let mut merge = MergeSession::open(c.clone(), state).await.unwrap();
    merge.apply(CommitSeq(1), batch(&c, 0, &ops)).await.unwrap();
    let delta = merge.finish().await.unwrap();
    assert_eq!((delta.added.len(), delta.changes.len()), (3, 1));
    let file = &delta.changes[0];
    assert_eq!(FileReader::open(&c.store, &file.path, file.size).await.unwrap().groups(), [21]);
    let newer = ops.iter().map(|op| Op { version: 2, content: 2, ..*op }).collect();
    run(vec![vec![ops], vec![newer]], 0).await;
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn merge_matches_applying_records_sequentially(
        sessions in prop::collection::vec(prop::collection::vec(prop::collection::vec(op(), 0..12), 1..4), 1..6),
        compact_after in 0usize..6,
    ) {
        tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(run(sessions, compact_after));
    }

    #[test]
    fn merge_with_range_runs_matches_applying_records_sequentially(
        sessions in prop::collection::vec(prop::collection::vec(appends_or_changes(), 1..4), 1..6),
        compact_after in 0usize..6,
    ) {
        let c = SilverContext { min_range_rows: Some(2), ..context() };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(check_against_oracle(c, sessions, compact_after));
    }
}
