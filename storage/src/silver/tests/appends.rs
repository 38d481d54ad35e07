//! A table with range runs has the outcomes, rows, changes and index of one without them.

use lakewright_proto::ShardId;

use super::key_buckets::split;
use super::*;
use crate::keyindex::settle;
use crate::silver::rebuild::Rebuild;
use crate::silver::rebuild::carry::{Carry, Retained};
use crate::silver::rebuild::compare::{Side, compare};
use crate::silver::rebuild::salvage::salvage;
use crate::silver::rebuild::verify::verify;
use crate::table::IndexRun;

/// How the records of a commit differ from plain ones.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Variant {
    Plain,
    Annotated,
    OmitsValue,
}

/// A commit, and the number of key buckets of the session that it ends, or else 0.
type Step = (Vec<Op>, Variant, usize);

fn varied(c: &SilverContext, offset: u64, ops: &[Op], variant: Variant) -> MergeBatch {
    let mut batch = batch(c, offset, ops);
    let mut columns = batch.rows.columns().to_vec();
    match variant {
        Variant::Plain => {}
        Variant::Annotated => {
            let extra = StringArray::new_repeated("{\"a\":1}", ops.len());
            columns[c.schema.index_of("_extra").unwrap()] = Arc::new(extra);
        }
        Variant::OmitsValue => {
            columns[c.schema.index_of("value").unwrap()] =
                Arc::new(StringArray::new_null(ops.len()));
            batch.content_hash.fill(u128::MAX);
            batch.missing = Some(StringArray::new_repeated("value", ops.len()));
        }
    }
    batch.rows = RecordBatch::try_new(batch.rows.schema(), columns).unwrap();
    batch
}

/// A table, and the rows that its changes give.
struct Table {
    context: SilverContext,
    state: BucketState,
    replayed: BTreeMap<String, Row>,
    outcomes: Vec<(CommitSeq, OutcomeCounts)>,
}

impl Table {
    fn new(context: SilverContext) -> Self {
        let state = BucketState { buckets: 1, ..BucketState::default() };
        Self { context, state, replayed: BTreeMap::new(), outcomes: Vec::new() }
    }

    async fn advance(&mut self, delta: SilverDelta) {
        self.state.advance(&delta).unwrap();
        replay(&self.context, &delta, &mut self.replayed).await;
        self.outcomes.extend(delta.outcomes);
        settle(&self.context.index_target(), &mut self.state).await.unwrap();
    }

    async fn open(&self) -> MergeSession {
        MergeSession::open(self.context.clone(), self.state.clone()).await.unwrap()
    }

    async fn merge(&mut self, commits: &[(CommitSeq, MergeBatch)], key_buckets: usize) {
        if key_buckets > 1 && commits.iter().all(|(_, batch)| batch.missing.is_none()) {
            let commits = commits.iter().map(|(seq, batch)| (*seq, Some(batch.clone()))).collect();
            let delta = Box::pin(split(&self.context, &self.state, commits, key_buckets)).await;
            return self.advance(delta).await;
        }
        let mut session = self.open().await;
        for (seq, batch) in commits {
            if !session.prepare(std::slice::from_ref(batch)).unwrap() {
                self.advance(session.finish().await.unwrap()).await;
                session = self.open().await;
                session.prepare(std::slice::from_ref(batch)).unwrap();
            }
            session.apply(*seq, batch.clone()).await.unwrap();
        }
        self.advance(session.finish().await.unwrap()).await;
    }

    /// Combines the files of each month.
    async fn compact(&mut self) {
        let mut months = BTreeMap::<String, Vec<_>>::new();
        for file in &self.state.files {
            months.entry(file.partition.clone()).or_default().push(file.id);
        }
        for plan in months.into_values().map(compact::CompactionPlan::of) {
            let step = compact::execute(self.context.clone(), &self.state, &plan).await;
            self.advance(step.unwrap().0).await;
        }
    }

    fn side(&self) -> Side<'_> {
        Side { context: &self.context, state: &self.state }
    }

    /// Returns the entries in range runs and in sorted runs.
    fn entries(&self) -> (u64, u64) {
        let count = |is_range: bool| {
            let runs = self.state.index.iter().filter(|run| run.is_range() == is_range);
            runs.map(|run: &IndexRun| run.entries).sum()
        };
        (count(true), count(false))
    }
}

async fn with_and_without(c: SilverContext, steps: Vec<Step>) {
    let mut ranged = Table::new(SilverContext { min_range_rows: Some(3), ..c.clone() });
    let mut plain = Table::new(c);
    let mut commits = Vec::new();
    let mut offset = 0;
    let last = steps.len() as u64;
    for (seq, (ops, variant, key_buckets)) in (1..).zip(steps) {
        commits.push((CommitSeq(seq), varied(&plain.context, offset, &ops, variant)));
        offset += ops.len() as u64;
        if key_buckets == 0 && seq < last {
            continue;
        }
        for table in [&mut ranged, &mut plain] {
            Box::pin(table.merge(&commits, key_buckets)).await;
            if seq % 3 == 0 {
                Box::pin(table.compact()).await;
            }
        }
        commits.clear();
        assert_eq!(ranged.outcomes, plain.outcomes);
        assert_eq!(ranged.replayed, plain.replayed);
        assert_eq!(live(&ranged.context, &ranged.state).await, plain.replayed);
    }
    let comparison = compare(ranged.side(), plain.side(), &|_| ()).await.unwrap();
    assert_eq!(comparison.faults, Vec::<String>::new());
    let c = &ranged.context;
    let report = verify(c, c, &ranged.state).await.unwrap();
    assert_eq!(report.faults, Vec::<String>::new());
}

fn step() -> impl Strategy<Value = Step> {
    let variant = prop_oneof![
        4 => Just(Variant::Plain),
        1 => Just(Variant::Annotated),
        1 => Just(Variant::OmitsValue),
    ];
    let ops = appends_or_changes().prop_filter("a batch has rows", |ops| !ops.is_empty());
    (ops, variant, prop::sample::select(vec![0, 0, 1, 1, 2]))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn range_runs_change_no_result(
        steps in prop::collection::vec(step(), 2..12),
        keeps_versions in any::<bool>(),
        by_content in any::<bool>(),
    ) {
        let c = SilverContext { keeps_versions, by_content, ..context() };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(with_and_without(c, steps));
    }
}

#[tokio::test]
async fn only_changed_keys_enter_a_sorted_run() {
    let mut table = Table::new(SilverContext { min_range_rows: Some(20), ..context() });
    let c = table.context.clone();
    let commit = |seq: u64, keys: std::ops::Range<u8>, content: u8, variant: Variant| {
        let ops = Vec::from_iter(keys.map(|key| Op { key, version: 1, content, delete: false }));
        (CommitSeq(seq), varied(&c, seq * 1_000, &ops, variant))
    };
    let plain = |seq, keys, content| commit(seq, keys, content, Variant::Plain);
    table.merge(&[plain(1, 0..100, 0), plain(2, 100..200, 0), plain(3, 50..52, 1)], 1).await;
    assert_eq!(table.entries(), (198, 2));
    table.compact().await;
    assert_eq!(table.entries(), (2 * 198, 2), "compaction writes range runs");
    table.merge(&[plain(4, 100..200, 0), plain(5, 200..210, 0)], 1).await;
    assert_eq!(table.entries(), (2 * 198, 12), "ten new keys are too few for a range run");
    let annotated = commit(7, 120..122, 0, Variant::Annotated);
    table.merge(&[plain(6, 110..113, 1), annotated], 1).await;
    table.merge(&[commit(8, 130..131, 0, Variant::OmitsValue)], 1).await;
    let counts = table.outcomes.iter().map(|(_, of)| [of.inserted, of.updated, of.unchanged]);
    let expected = [
        [100, 0, 0],
        [100, 0, 0],
        [0, 2, 0],
        [0, 0, 100],
        [10, 0, 0],
        [0, 3, 0],
        [0, 2, 0],
        [0, 1, 0],
    ];
    assert_eq!(Vec::from_iter(counts), expected);
    // A restore finds the latest entries among all runs that were ever stored.
    let retained = Default::default();
    let withdrawn = Default::default();
    let salvaged = salvage(&c, 0, table.state.watermark, &retained, &withdrawn).await;
    let salvaged = BucketState { index: salvaged.unwrap().index, ..table.state };
    assert_eq!(verify(&c, &c, &salvaged).await.unwrap().faults, Vec::<String>::new());
}

#[tokio::test]
async fn a_rebuild_carries_appended_rows_whose_records_have_expired() {
    let mut table = Table::new(SilverContext { min_range_rows: Some(20), ..context() });
    let c = table.context.clone();
    let commit = |seq: u64, keys: std::ops::Range<u8>| {
        let ops = Vec::from_iter(keys.map(|key| Op { key, version: 1, content: 0, delete: false }));
        (CommitSeq(seq), batch(&c, seq * 1_000, &ops))
    };
    // The retained commit delivers ten expired rows again.
    let (seq, retained_batch) = commit(3, 90..150);
    table.merge(&[commit(1, 0..100), commit(2, 150..200)], 1).await;
    table.merge(&[(seq, retained_batch.clone())], 1).await;
    assert_eq!(table.entries(), (150, 50));
    let retained = Retained::from([(ShardId(1), 2_000)]);
    let withdrawn = Default::default();
    let mut rebuild = Rebuild::new(c.clone());
    let carry =
        Carry { live: &table.state, retained: &retained, withdrawn: &withdrawn, verifies: true };
    rebuild.carry(carry).await.unwrap();
    let (second, second_batch) = commit(2, 150..200);
    rebuild.apply(second, vec![second_batch]).await.unwrap();
    rebuild.apply(seq, vec![retained_batch]).await.unwrap();
    let (state, _) = rebuild.finish().await.unwrap();
    let comparison = compare(table.side(), Side { context: &c, state: &state }, &|_| ()).await;
    assert_eq!(comparison.map(|report| (report.rows, report.faults)).unwrap(), (200, Vec::new()));
}
