//! Range runs among sorted runs against a map, and what they cost to store, read and merge.

use std::collections::{BTreeMap, HashSet};

use proptest::prelude::*;

use super::*;
use crate::keyindex::plan::{LIMITS, Limits, of_kind};
use crate::keyindex::range::merge::merge;
use crate::table::{BucketState, RunKeys};

const SMALL: Limits = Limits { run: 64, small: 24, step: 256 };
const TENANT: TenantId = TenantId(Uuid::nil());

/// A scope and a source key.
type Text = (&'static str, String);

/// Returns keys of five shapes, which include equal numbers with different padding or scope.
fn text(shape: u8, number: u64) -> Text {
    match shape {
        0 => ("a", number.to_string()),
        1 => ("b", number.to_string()),
        2 => ("a", format!("{number:04}")),
        3 => ("a", format!("é.csv#{}", number * 1_000)),
        _ => ("a", format!("7{}", u64::MAX - number)),
    }
}

fn id((scope, key): &Text) -> Key {
    record_id(TENANT, "Order", scope, key, &mut Vec::new())
}

fn names(texts: &[Text]) -> Names {
    texts.iter().map(|text| (id(text), Name::of(text.0, &text.1))).collect()
}

fn row(text: &Text, version: i64) -> RangeRow {
    let number = KeyParts::of(&text.1).number;
    RangeRow {
        number,
        version,
        commit: CommitSeq(version as u64 + number % 3),
        address: RecordAddress { shard: ShardId(number % 2), offset: number },
        partition_at: (number % 5) as i64 * -[86_400_000_000, 1_000, 7][version as usize % 3],
        file: FileId(Uuid::from_u128(u128::from(number % 4))),
        row: number as u32,
    }
}

pub(super) fn writer(mut writer: RangeWriter, rows: &[(Text, RangeRow)]) -> RangeWriter {
    let series = |(scope, key): &Text| Series::of(scope, KeyParts::of(key));
    let mut rows = Vec::from_iter(rows.iter().map(|(text, row)| (series(text), *row)));
    rows.sort_by_key(|(series, row)| (series.id, row.number));
    rows.iter().for_each(|(series, row)| writer.push(series, *row).unwrap());
    writer
}

pub(super) fn rows_of(texts: &[Text], version: i64) -> Vec<(Text, RangeRow)> {
    texts.iter().map(|text| (text.clone(), row(text, version))).collect()
}

pub(super) fn entries_of(rows: &[(Text, RangeRow)]) -> Vec<Entry> {
    let mut entries = Vec::from_iter(rows.iter().map(|(text, row)| row.entry(id(text))));
    entries.sort_by_key(|entry| entry.key);
    entries
}

pub(super) fn every_shape(count: u64) -> Vec<Text> {
    (0..5).flat_map(|shape| (0..count).map(move |number| text(shape, number * 3))).collect()
}

async fn range_run(lake: &Lake, runs: &[IndexRun], rows: &[(Text, RangeRow)]) -> SilverDelta {
    let mut delta = SilverDelta::default();
    let run = writer(RangeWriter::new(TENANT, "Order"), rows);
    run.add_to(&lake.target(), runs, &mut delta).await.unwrap();
    delta
}

async fn named(lake: &Lake, runs: &[IndexRun], texts: &[Text]) -> crate::Result<Vec<Entry>> {
    let mut keys = Vec::from_iter(texts.iter().map(id));
    keys.sort_unstable();
    let mut entries = Vec::new();
    lake.index(runs).await.lookup_named(&keys, &names(texts), |entry| entries.push(entry)).await?;
    entries.sort_by_key(|entry| entry.key);
    Ok(entries)
}

/// The shape, first number, count and step of the keys, whether they go to a sorted run, and
/// whether a background merge follows.
type Commit = (u8, u64, u64, u64, bool, bool);

async fn background(lake: &Lake, state: &BucketState) -> SilverDelta {
    let target = lake.target();
    let ranges = SMALL.plan_ranges(&state.index);
    let Some(plan) = ranges.or_else(|| SMALL.plan(state)) else { return SilverDelta::default() };
    let index_added = match plan.inputs[0].is_range() {
        true => merge(&target, &plan.inputs, 50, &mut Vec::new()).await,
        false => run_merge(&target, &plan, &mut Vec::new()).await,
    };
    let index_removed = plan.inputs.iter().map(|run| run.id).collect();
    SilverDelta { index_added: index_added.unwrap(), index_removed, ..SilverDelta::default() }
}

/// Applies a delta unless the catalog would refuse it.
fn commit(state: &mut BucketState, delta: &SilverDelta) -> bool {
    let is_valid = delta.index_removed.iter().all(|id| state.index.iter().any(|r| r.id == *id));
    is_valid && state.advance(delta).is_ok()
}

async fn against_a_map(commits: Vec<Commit>, sort_rows: usize) {
    let lake = Lake::new();
    let mut state = BucketState::default();
    let mut map = BTreeMap::<Key, Entry>::new();
    let mut in_sorted_runs = HashSet::new();
    let mut merged = SilverDelta::default();
    for (version, (shape, first, count, step, is_sorted, merges)) in (0i64..).zip(commits) {
        let mut texts = Vec::from_iter((0..count).map(|n| text(shape, first + n * step)));
        let asked = entries_of(&rows_of(&texts, version));
        let expected =
            Vec::from_iter(asked.iter().filter_map(|entry| map.get(&entry.key).copied()));
        assert_eq!(named(&lake, &state.index, &texts).await.unwrap(), expected);
        assert_eq!(lake.lookup(&state.index, &asked, Ordinals::ANY).await.unwrap(), expected);
        texts.retain(|text| is_sorted || !in_sorted_runs.contains(&id(text)));
        let rows = rows_of(&texts, version);
        let mut fresh = entries_of(&rows);
        let mut delta = SilverDelta::default();
        if is_sorted {
            fresh[0].state = State::Tombstone;
            let ordinals = names(&texts).ordinals();
            add_run(&lake.target(), &state.index, fresh.clone(), ordinals, &mut delta)
                .await
                .unwrap();
            in_sorted_runs.extend(fresh.iter().map(|entry| entry.key));
        } else {
            delta = range_run(&lake, &state.index, &rows).await;
        }
        // Both kinds of merge commit to a later state than the one that they read.
        if merges {
            commit(&mut state, &merged);
            merged = background(&lake, &state).await;
        }
        if commit(&mut state, &delta) {
            map.extend(fresh.iter().map(|entry| (entry.key, *entry)));
        }
    }
    let index = lake.index(&state.index).await;
    let mut scan = Merged::open_sorting(index.runs(), sort_rows).await.unwrap();
    for expected in map.into_values().map(Some).chain([None]) {
        assert_eq!(scan.next().await.unwrap(), expected);
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn any_range_runs_and_merges_are_a_map(
        commits in prop::collection::vec(
            (0u8..5, 0u64..150, 1u64..30, 1u64..4, prop::bool::weighted(0.3), any::<bool>()),
            1..80,
        ),
        sort_rows in prop::sample::select(vec![1usize, 40, 1 << 18]),
    ) {
        block_on(against_a_map(commits, sort_rows));
    }
}

/// Returns the rows that a load of one file appends.
fn appended(count: u64) -> Vec<(Text, RangeRow)> {
    let at = |number: u64| {
        let text = ("a", format!("orders.csv#{number}"));
        let address = RecordAddress { shard: ShardId(1), offset: number };
        let file = FileId(Uuid::max());
        let row =
            RangeRow { commit: CommitSeq(1), address, partition_at: 9, file, ..row(&text, 1) };
        (text, row)
    };
    (0..count).map(at).collect()
}

#[tokio::test]
async fn a_large_run_is_tiny_and_a_lookup_reads_only_its_block() {
    let lake = Lake::new();
    let rows = appended(20_000);
    let runs = range_run(&lake, &[], &rows).await.index_added;
    assert!(runs[0].size < 2_000, "{}", runs[0].size);
    let index = lake.index(&runs).await;
    let mut scan = Merged::open_sorting(index.runs(), 5_000).await.unwrap();
    for expected in entries_of(&rows).into_iter().map(Some).chain([None]) {
        assert_eq!(scan.next().await.unwrap(), expected);
    }
    // The first block holds the numbers of one digit.
    let mut bytes = lake.store.get(&runs[0].path).await.unwrap().to_vec();
    bytes[0] ^= 1;
    lake.store.put(&runs[0].path, bytes.into()).await.unwrap();
    lake.cache.forget(runs[0].id);
    let entries = named(&lake, &runs, &[rows[12_345].0.clone()]).await;
    assert_eq!(entries.unwrap(), entries_of(&rows[12_345..12_346]));
    assert!(named(&lake, &runs, &[rows[5].0.clone()]).await.is_err());
}

#[tokio::test]
async fn a_stored_run_is_described_and_any_flipped_byte_is_refused() {
    let lake = Lake::new();
    let run = range_run(&lake, &[], &rows_of(&every_shape(3), 1)).await.index_added.remove(0);
    let described = RunReader::describe(&lake.store, run.id, run.path.clone(), run.size).await;
    assert_eq!(IndexRun { level_order: run.level_order, ..described.unwrap() }, run);
    RunReader::verify(&lake.store, run.id, &run.path, run.size).await.unwrap();
    let bytes = lake.store.get(&run.path).await.unwrap().to_vec();
    for at in 0..bytes.len() {
        let mut bad = bytes.clone();
        bad[at] ^= 1 << (at % 8);
        lake.store.put(&run.path, bad.into()).await.unwrap();
        let verified = RunReader::verify(&lake.store, run.id, &run.path, run.size).await;
        assert!(verified.is_err(), "byte {at} of {}", bytes.len());
    }
}

/// Appends `commits` runs of ascending keys, and merges what is due. Returns the most runs that
/// the catalog held, and how often an entry was rewritten on average.
fn simulate(commits: u64, rows: impl Fn(u64) -> u64) -> (usize, f64) {
    let run = |entries: u64, level_order: u64, ordinals: Ordinals| IndexRun {
        id: FileId::generate(),
        path: String::new(),
        size: 0,
        entries,
        level_order,
        keys: Some(RunKeys::of_range_run(ordinals.stored())),
    };
    let mut state = BucketState::default();
    let mut most = 0;
    let mut total = 0u64;
    let mut rewritten = 0u64;
    for commit in 0..commits {
        let bounds = [total, total + rows(commit) - 1].map(|number| number.to_string());
        let ordinals = Ordinals::of(bounds.iter().map(|key| Some(key.as_str())));
        state.index.push(run(rows(commit), commit, ordinals));
        total += rows(commit);
        most = most.max(of_kind(&state.index, true).len());
        assert!(!is_backlogged(&state));
        while let Some(MergePlan { inputs, .. }) = LIMITS.plan_ranges(&state.index) {
            let entries: u64 = inputs.iter().map(|run| run.entries).sum();
            let index_added = vec![run(entries, inputs[0].level_order, Ordinals::of_runs(&inputs))];
            let index_removed = inputs.iter().map(|run| run.id).collect();
            let delta = SilverDelta { index_added, index_removed, ..SilverDelta::default() };
            state.advance(&delta).unwrap();
            rewritten += entries;
        }
    }
    (most, rewritten as f64 / total as f64)
}

#[test]
fn appends_leave_few_layers_and_a_bulk_load_is_not_rewritten() {
    assert_eq!(simulate(60, |_| 250_000), (60, 0.0));
    let steady: fn(u64) -> u64 = |_| 5_000;
    let uneven: fn(u64) -> u64 = |commit| if commit % 7 == 0 { 250_000 } else { 5_000 };
    for rows in [steady, uneven] {
        let (most, rewrites) = simulate(2_000, rows);
        assert!(most <= 130 && rewrites < 6.0, "{most} layers, {rewrites} rewrites");
    }
}
