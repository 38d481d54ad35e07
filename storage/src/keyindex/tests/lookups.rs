//! Lookups in single, multiple and merged runs.

use super::*;

#[tokio::test]
async fn the_newest_run_wins_and_tombstones_differ_from_absent_keys() {
    let mut lake = Lake::new();
    let old = lake.run(&[entry(1, 1), entry(2, 1), entry(3, 1)]).await;
    let middle = lake.run(&[entry(2, 2), tombstone(3, 2)]).await;
    let new = lake.run(&[entry(3, 3), tombstone(4, 3)]).await;
    let runs = [old, middle, new];
    assert_eq!(
        lake.entries_for(&runs, &[1, 2, 3, 4, 5]).await,
        [entry(1, 1), entry(2, 2), entry(3, 3), tombstone(4, 3)]
    );
    assert_eq!(lake.entries_for(&runs[..2], &[2, 3, 4]).await, [entry(2, 2), tombstone(3, 2)]);
    assert_eq!(lake.entries_for(&[], &[1]).await, []);
    assert_eq!(lake.entries_for(&runs, &[]).await, []);
}

#[tokio::test]
async fn keys_at_the_edges_of_blocks_are_found_and_their_neighbours_are_not() {
    let block = BLOCK_ENTRIES as u32;
    for n in [1, block - 1, block, block + 1, 3 * block, 3 * block + 1] {
        let mut lake = Lake::new();
        // Odd keys are there, even ones are not.
        let all: Vec<Entry> = (0..n).map(|i| entry(2 * i + 1, 7)).collect();
        let run = lake.run(&all).await;
        let mut edges: Vec<u32> = (0..=n)
            .step_by(block as usize)
            .flat_map(|e| e.saturating_sub(2)..e + 2)
            .chain([n - 1])
            .collect();
        edges.sort_unstable();
        edges.dedup();
        let lookup_keys: Vec<u32> = edges.iter().flat_map(|e| [2 * e, 2 * e + 1]).collect();
        let want: Vec<Entry> =
            edges.iter().filter(|e| **e < n).map(|e| entry(2 * e + 1, 7)).collect();
        assert_eq!(lake.entries_for(&[run], &lookup_keys).await, want, "{n} entries");
    }
}

#[tokio::test]
async fn a_run_refuses_keys_that_do_not_ascend() {
    let mut writer = LayerWriter::new(&Lake::new().target(), 1, 3, Ordinals::ANY);
    writer.add(&entry(2, 1)).await.unwrap();
    assert!(writer.add(&entry(2, 2)).await.is_err());
    assert!(writer.add(&entry(1, 1)).await.is_err());
}

#[tokio::test]
async fn lookups_can_span_several_requests() {
    let mut lake = Lake::new();
    let n = 300 * BLOCK_ENTRIES as u32;
    let run = lake.run(&Vec::from_iter((0..n).map(|i| entry(i, 1)))).await;
    let every: Vec<u32> = (0..n).step_by(BLOCK_ENTRIES / 2).collect();
    let want: Vec<Entry> = every.iter().map(|i| entry(*i, 1)).collect();
    assert_eq!(lake.entries_for(&[run], &every).await, want);
    assert!(lake.cache.bytes() <= 8 << 20);
}

#[test]
fn runs_are_merged_so_that_they_grow_geometrically() {
    let run = |(entries, level_order): (&u64, u64)| IndexRun {
        id: FileId(Uuid::nil()),
        path: String::new(),
        size: 0,
        entries: *entries,
        level_order,
        keys: None,
    };
    let plan = |sizes: &[u64], new: u64| {
        let runs: Vec<IndexRun> = sizes.iter().zip(0u64..).map(run).collect();
        crate::keyindex::plan::LIMITS.inline(&runs, new).len()
    };
    assert_eq!(plan(&[9, 100_000, 9], 100_000), 1, "large layers merge in the background");
    assert_eq!(plan(&[], 5), 0);
    assert_eq!(plan(&[100], 5), 0);
    assert_eq!(plan(&[10], 5), 1);
    assert_eq!(plan(&[100, 10], 5), 1);
    assert_eq!(plan(&[30, 10], 5), 2);
    assert_eq!(plan(&[2, 1], u64::MAX), 2);
}

#[test]
fn the_cache_is_bounded_and_keeps_recently_used_blocks() {
    let cache = BlockCache::new(40_000);
    let run = |n: u128| FileId(Uuid::from_u128(n));
    let bytes = |n: usize| Arc::new(vec![1u8; n]);
    cache.put(run(1), 0, bytes(5_001));
    assert_eq!((cache.bytes(), cache.get(run(1), 0)), (0, None), "large entries are not cached");
    for n in 0..100 {
        cache.put(run(n), 0, bytes(90));
        assert!(cache.bytes() <= 10_000);
        assert!(cache.get(run(0), 0).is_some(), "the hot entry stays cached");
    }
    cache.put(run(0), 0, bytes(10));
    assert_eq!(cache.get(run(0), 0), Some(bytes(10)));
}
