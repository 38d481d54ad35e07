//! Compaction stays within its budget, ends, and preserves the rows.
#![expect(clippy::unwrap_used, reason = "tests")]

use lakewright_proto::CommitSeq;
use proptest::prelude::*;

use super::*;
use crate::silver::MergeSession;
use crate::silver::rebuild::verify::verify;
use crate::silver::tests::{Op, batch, context, live};
use crate::table::DeletionVectorRef;

/// A file's ID, rows and deleted rows.
type Model = (FileId, u64, u64);

fn bucket(files: &[Model], width: u64) -> BucketState {
    let file = |&(id, rows, _): &Model| DataFile {
        id,
        path: String::new(),
        size: rows * width,
        rows,
        partition: String::new(),
        time_range: (0, 0),
        created_at: 0,
        hidden: None,
        statistics: Vec::new(),
    };
    let vector = |&(data_file, _, cardinality): &Model| DeletionVectorRef {
        data_file,
        version: 1,
        path: String::new(),
        size: 0,
        offset: 0,
        length: 0,
        cardinality,
    };
    BucketState {
        files: files.iter().map(file).collect(),
        deletion_vectors: files.iter().map(vector).collect(),
        ..BucketState::default()
    }
}

#[test]
fn bulk_loads_are_not_rewritten_and_only_a_backlog_is_urgent() {
    let planned = |count: usize, rows: u64| {
        let files: Vec<Model> =
            (0..count).map(|_| (FileId::generate(), rows, rows / 100)).collect();
        plan(&bucket(&files, 10)).map(|plan| plan.is_urgent())
    };
    assert_eq!(planned(1_000, 100_000), None);
    assert_eq!(planned(20, 1_000), Some(false));
    assert_eq!(planned(100, 1_000), Some(true));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn steps_are_bounded_and_end(
        shapes in prop::collection::vec((0u32..23, 0u64..=100), 1..60),
        width in 1u64..4_000,
    ) {
        let model = |(bits, gone): (u32, u64)| (FileId::generate(), 1 << bits, (gone << bits) / 100);
        let mut files: Vec<Model> = shapes.into_iter().map(model).collect();
        let total: u64 = files.iter().map(|(_, rows, gone)| rows - gone).sum();
        let mut written = 0;
        while let Some(plan) = plan(&bucket(&files, width)) {
            let mut moved = 0;
            for (_, rows, gone) in files.iter_mut().filter(|f| plan.inputs.contains(&f.0)) {
                let taken = (*rows - *gone).min(plan.max_rows - moved);
                *gone += taken;
                moved += taken;
            }
            files.retain(|(id, rows, gone)| rows > gone || !plan.inputs.contains(id));
            files.extend((moved > 0).then(|| (FileId::generate(), moved, 0)));
            written += moved;
            prop_assert!(moved <= MAX_ROWS && moved * width <= MAX_BYTES);
            prop_assert!(written <= 3 * total);
        }
    }
}

async fn merge(c: &SilverContext, state: &mut BucketState, ops: &[Op]) {
    let seq = state.watermark.0 + 1;
    let mut session = MergeSession::open(c.clone(), state.clone()).await.unwrap();
    Box::pin(session.apply(CommitSeq(seq), batch(c, seq * 1_000, ops))).await.unwrap();
    state.advance(&Box::pin(session.finish()).await.unwrap()).unwrap();
}

#[tokio::test]
async fn a_file_beyond_the_budget_is_drained_between_merges() {
    let c = context();
    let mut state = BucketState { buckets: 1, ..BucketState::default() };
    let op = |key, version, delete| Op { key, version, content: version as u8, delete };
    merge(&c, &mut state, &(0..200).map(|key| op(key, 1, false)).collect::<Vec<_>>()).await;
    let large = state.files[0].id;
    let mut untouched = state.clone();
    let mut steps = 0;
    while state.files.iter().any(|file| file.id == large) {
        let plan = CompactionPlan { max_rows: 10, ..CompactionPlan::of(vec![large]) };
        let (delta, _) = execute(c.clone(), &state, &plan).await.unwrap();
        assert!(delta.added.iter().map(|file| file.rows).sum::<u64>() <= 10);
        state.advance(&delta).unwrap();
        steps += 1;
        let ops = [op(steps * 5, 2, false), op(200 - steps * 5, 2, true)];
        merge(&c, &mut state, &ops).await;
        merge(&c, &mut untouched, &ops).await;
        assert_eq!(live(&c, &state).await, live(&c, &untouched).await);
        assert_eq!(verify(&c, &c, &state).await.unwrap().faults, Vec::<String>::new());
    }
    assert!((6..=8).contains(&steps), "{steps}");
}
