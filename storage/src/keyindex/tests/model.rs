//! Interleaved commits and background merges against a map, and the cost of plans at full size.

use std::collections::BTreeMap;

use proptest::prelude::*;

use super::*;
use crate::keyindex::merge::add_layer;
use crate::keyindex::plan::{LIMITS, Limits, entries, hull};
use crate::table::{BucketState, RunKeys};

const SMALL: Limits = Limits { run: 64, small: 24, step: 256 };

/// The first record, the number of records, the number of sessions and the background steps.
type Commit = (u32, u32, usize, usize);

fn ordinals(entries: &[Entry]) -> Ordinals {
    let keys: Vec<String> = entries.iter().map(|e| format!("E-{}000", e.address.offset)).collect();
    Ordinals::of(keys.iter().map(|key| Some(key.as_str())))
}

fn replacement(plan: &MergePlan, index_added: Vec<IndexRun>) -> SilverDelta {
    let index_removed = plan.inputs.iter().map(|run| run.id).collect();
    SilverDelta { index_added, index_removed, ..SilverDelta::default() }
}

/// Applies a delta unless the catalog would refuse it.
fn commit(state: &mut BucketState, delta: &SilverDelta) -> bool {
    let is_valid = delta.index_removed.iter().all(|id| state.index.iter().any(|r| r.id == *id));
    if is_valid {
        state.advance(delta).unwrap();
    }
    let mut ranges: Vec<_> = state.index.iter().map(|r| (r.level_order, r.range())).collect();
    ranges.sort_unstable();
    assert!(ranges.is_sorted_by(|(a, left), (b, right)| a < b || left.1 < right.0));
    is_valid
}

async fn write(
    target: &IndexTarget,
    runs: &[IndexRun],
    fresh: &[Entry],
    sessions: usize,
) -> SilverDelta {
    let mut delta = SilverDelta::default();
    if sessions == 1 {
        let replaced = SMALL.inline(runs, fresh.len() as u64);
        add_layer(target, runs, replaced, fresh.to_vec(), ordinals(fresh), &mut delta)
            .await
            .unwrap();
    } else {
        for part in fresh.chunks(fresh.len().div_ceil(sessions)) {
            add_partial_run(target, runs, part.to_vec(), ordinals(part), &mut delta).await.unwrap();
        }
    }
    delta
}

async fn against_a_map(commits: Vec<Commit>, upgrade_at: i64, cache: usize) {
    let mut lake = Lake { cache: Arc::new(BlockCache::new(cache)), ..Lake::new() };
    let mut state = BucketState::default();
    let mut map = BTreeMap::<Key, Entry>::new();
    let mut background = SilverDelta::default();
    for (version, (first, count, sessions, steps)) in (0i64..).zip(commits) {
        let target = lake.target();
        let mut fresh = loaded(first..first + count);
        fresh.iter_mut().for_each(|entry| entry.version = version);
        fresh[0].state = State::Tombstone;
        let expected: Vec<Entry> = fresh.iter().filter_map(|e| map.get(&e.key).copied()).collect();
        assert_eq!(lake.lookup(&state.index, &fresh, ordinals(&fresh)).await.unwrap(), expected);
        if version < upgrade_at {
            state.index.push(lake.run(&fresh).await);
            map.extend(fresh.iter().map(|entry| (entry.key, *entry)));
            state.live_rows = map.len() as u64;
            continue;
        }
        // Both kinds of merge commit to a later state than the one that they read.
        let foreground = write(&target, &state.index, &fresh, sessions).await;
        for _ in 0..steps {
            commit(&mut state, &std::mem::take(&mut background));
            if let Some(plan) = SMALL.plan(&state) {
                assert!(plan.inputs.len() == 1 || entries(&plan.inputs) <= SMALL.step);
                background =
                    replacement(&plan, run_merge(&target, &plan, &mut Vec::new()).await.unwrap());
            }
        }
        if commit(&mut state, &foreground) {
            map.extend(fresh.iter().map(|entry| (entry.key, *entry)));
            state.live_rows = map.len() as u64;
        }
    }
    let all: Vec<Entry> = map.into_values().collect();
    assert_eq!(lake.scanned(&state.index).await, all);
    settle(&lake.target(), &mut state).await.unwrap();
    assert_eq!(lake.lookup(&state.index, &all, Ordinals::ANY).await.unwrap(), all);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn any_commits_and_merges_are_a_map(
        commits in prop::collection::vec(
            (0u32..500, prop_oneof![1u32..8, 1u32..150], 1usize..4, 0usize..4),
            1..50,
        ),
        upgrade_at in prop::sample::select(vec![0i64, 0, 9]),
        cache in prop::sample::select(vec![0usize, 8 << 10, 1 << 20]),
    ) {
        block_on(against_a_map(commits, upgrade_at, cache));
    }
}

/// Returns the runs that distinct, evenly spread keys would produce.
fn simulated(count: u64, (first, last): (u128, u128), bits: u32, order: u64) -> Vec<IndexRun> {
    let mut runs = Vec::new();
    let mut next = Some(first);
    while let Some(start) = next.filter(|start| *start <= last) {
        let end = last.min(start | (u128::MAX >> bits));
        let share = ((end - start) as f64 + 1.0) / ((last - first) as f64 + 1.0);
        runs.push(IndexRun {
            id: FileId::generate(),
            path: String::new(),
            size: 0,
            entries: (count as f64 * share) as u64,
            level_order: order,
            keys: Some(RunKeys::new((start, end), None)),
        });
        next = end.checked_add(1);
    }
    runs
}

/// Applies all due plans and returns the entries written.
fn simulate_merges(state: &mut BucketState) -> u64 {
    let mut written = 0;
    while let Some(plan) = plan_merge(state) {
        let count = entries(&plan.inputs);
        let order = plan.inputs.last().unwrap().level_order;
        assert!(count <= LIMITS.step);
        let range = hull(plan.inputs.iter().map(IndexRun::range));
        let outputs = simulated(count, range, plan.prefix_bits, order);
        assert!(commit(state, &replacement(&plan, outputs)));
        written += count;
    }
    written
}

#[test]
fn a_hundred_million_keys_are_rewritten_about_twice() {
    let mut state = BucketState::default();
    let mut written = 0;
    for order in 1..=400 {
        let count = if order % 21 == 0 { 900 } else { 200_000 + order * 7919 % 120_000 };
        state.index.extend(simulated(count, (0, u128::MAX), 1, order));
        state.live_rows += count;
        written += simulate_merges(&mut state);
        assert!(state.index.chunk_by(|a, b| a.level_order == b.level_order).count() <= 24);
    }
    assert!(written < 230_000_000, "{written}");
    assert!(state.index.len() < 500 && state.index.iter().all(|run| run.entries <= LIMITS.run));
}

#[test]
fn a_backlog_of_layers_that_never_overlap_is_cleared() {
    let mut state = BucketState::default();
    for order in 1..=60u64 {
        let key = u128::from(order) << 120;
        state.index.extend(simulated(1, (key, key), 0, order));
    }
    assert!(is_backlogged(&state));
    simulate_merges(&mut state);
    assert!(!is_backlogged(&state) && state.index.len() <= 24, "{}", state.index.len());
}
