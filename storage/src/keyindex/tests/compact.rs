//! The compact format is lossless and small, and detects damage.

use proptest::prelude::*;

use super::*;

fn any_number() -> impl Strategy<Value = u64> {
    prop_oneof![0u64..3, Just(u64::MAX), Just(1u64 << 63), any::<u64>()]
}

fn entry_from((n, hash): ([u64; 9], u128)) -> Entry {
    let file = FileId(Uuid::from_u128(u128::from(n[7] % 3)));
    Entry {
        key: *Uuid::from_u64_pair(n[0], n[1]).as_bytes(),
        version: n[2] as i64,
        commit: CommitSeq(n[3]),
        address: RecordAddress { shard: ShardId(n[4]), offset: n[5] },
        hash,
        partition_at: n[6] as i64,
        state: if n[7] == 1 { State::Tombstone } else { State::Live { file, row: n[8] as u32 } },
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn any_entries_are_read_back(
        values in prop::collection::vec((prop::array::uniform9(any_number()), any::<u128>()), 1..500),
    ) {
        let mut entries: Vec<Entry> = values.into_iter().map(entry_from).collect();
        entries.sort_by_key(|entry| entry.key);
        entries.dedup_by_key(|entry| entry.key);
        block_on(async {
            let lake = Lake::new();
            let runs = lake.layer(&entries, Ordinals::ANY).await;
            assert_eq!(lake.scanned(&runs).await, entries);
            assert_eq!(lake.lookup(&runs, &entries, Ordinals::ANY).await.unwrap(), entries);
        });
    }
}

#[tokio::test]
async fn a_loaded_key_takes_under_40_bytes_across_upload_parts() {
    let lake = Lake::new();
    let entries = loaded(0..250_000);
    let runs = lake.layer(&entries, Ordinals::ANY).await;
    assert!((8 << 20..40 * 250_000).contains(&runs[0].size), "{runs:?}");
    assert!(lake.scanned(&runs).await == entries);
    // Without a cache, the first lookup reads the filter and the second does not.
    let lake = Lake { cache: Arc::new(BlockCache::new(0)), ..lake };
    for step in [127, 20_000] {
        let some: Vec<Entry> = entries.iter().step_by(step).copied().collect();
        assert_eq!(lake.lookup(&runs, &some, Ordinals::ANY).await.unwrap(), some);
    }
}

#[tokio::test]
async fn damage_is_reported_and_not_cached() {
    let lake = Lake::new();
    let entries = loaded(0..130);
    let runs = lake.layer(&entries, Ordinals::ANY).await;
    let bytes = lake.store.get(&runs[0].path).await.unwrap();
    for at in (5..bytes.len()).step_by(23).chain(bytes.len() - 160..bytes.len()) {
        let mut flipped = bytes.to_vec();
        flipped[at] ^= 1 << (at % 8);
        for damaged in [bytes.slice(..at), flipped.into()] {
            lake.store.put(&runs[0].path, damaged).await.unwrap();
            assert!(lake.lookup(&runs, &entries, Ordinals::ANY).await.is_err(), "byte {at}");
        }
    }
    lake.store.put(&runs[0].path, bytes).await.unwrap();
    let miscounted = [IndexRun { entries: 129, ..runs[0].clone() }];
    assert!(lake.lookup(&miscounted, &entries, Ordinals::ANY).await.is_err());
    assert_eq!(lake.lookup(&runs, &entries, Ordinals::ANY).await.unwrap(), entries);
}

#[tokio::test]
async fn a_run_is_not_read_for_keys_outside_its_bounds() {
    let lake = Lake::new();
    let entries = loaded(0..100);
    let runs = lake.layer(&entries[1..], Ordinals::of([Some("E-0"), Some("E-9999")])).await;
    lake.store.delete(&runs[0].path).await.unwrap();
    assert!(lake.lookup(&runs, &entries[..1], Ordinals::ANY).await.is_ok());
    for (key, is_read) in [(Some("E-20000"), false), (Some("E-9999"), true), (None, true)] {
        assert_eq!(lake.lookup(&runs, &entries, Ordinals::of([key])).await.is_err(), is_read);
    }
}

#[tokio::test]
async fn filters_that_fit_stay_cached_and_reject_almost_all_new_keys() {
    let lake = Lake { cache: Arc::new(BlockCache::new(20_000)), ..Lake::new() };
    let entries = loaded(0..2000);
    let mut runs = Vec::new();
    for _ in 0..4 {
        runs.extend(lake.layer(&entries, Ordinals::ANY).await);
    }
    let new = loaded(2000..6000);
    for run in runs.chunks(1) {
        assert_eq!(lake.lookup(run, &new, Ordinals::ANY).await.unwrap(), []);
    }
    let cached: Vec<bool> = runs.iter().map(|run| lake.cache.filter(run.id).is_some()).collect();
    assert_eq!(cached, [true, true, true, false]);
    assert!(lake.cache.bytes() <= 20_000);
    lake.store.delete(&runs[0].path).await.unwrap();
    let mut reads = 0;
    for single in new.chunks(1) {
        reads += u32::from(lake.lookup(&runs[..1], single, Ordinals::ANY).await.is_err());
    }
    assert!(reads <= 12, "{reads} false positives");
}

#[tokio::test]
async fn a_converted_run_keeps_the_age_of_its_entries() {
    let mut lake = Lake::new();
    let plan = MergePlan { inputs: vec![lake.run(&loaded(0..9)).await], prefix_bits: 0 };
    let mut written = Vec::new();
    let new = run_merge(&lake.target(), &plan, &mut written).await.unwrap();
    assert_eq!(written, [new[0].path.as_str()]);
    for run in [&plan.inputs[0], &new[0]] {
        let described = RunReader::describe(&lake.store, run.id, run.path.clone(), run.size).await;
        assert_eq!(described.unwrap(), IndexRun { level_order: 0, ..run.clone() });
    }
}
