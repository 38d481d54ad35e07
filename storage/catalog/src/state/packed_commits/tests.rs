//! Packing is transparent to reads.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::ops::Bound::{Excluded, Included, Unbounded};

use lakewright_proto::{CommitSeq, ShardId};
use proptest::prelude::*;

use super::*;
use crate::Read as _;
use crate::keyspace::prefix_key;

type Entry = ((ShardId, u64), CommitSeq);

struct Written {
    _dir: tempfile::TempDir,
    store: CatalogStore,
    /// The expected contents.
    model: BTreeMap<(u64, u64), u64>,
}

/// Appends one entry per step to its shard.
fn written(steps: &[(u64, u64)]) -> Written {
    let dir = tempfile::tempdir().unwrap();
    let (store, _) = CatalogStore::open(dir.path(), 1 << 20).unwrap();
    let mut model = BTreeMap::new();
    let mut ends = [0; 3];
    for (n, (shard, gap)) in (1..).zip(steps) {
        let end = &mut ends[*shard as usize];
        *end += gap;
        model.insert((*shard, *end), n);
        let key = Offsets::key(&(ShardId(*shard), *end));
        let mut changes = BTreeMap::new();
        put_changes(&key, Offsets::encode(&CommitSeq(n)).unwrap(), &mut changes);
        store.pack(&key, &mut changes).unwrap();
        store.write(changes.into_iter().collect(), n).unwrap();
        // Populate the page cache between writes to test invalidation.
        let view = store.view();
        view.next::<Offsets>(&ShardId(*shard), &(ShardId(*shard), n % 7)).unwrap();
        view.previous::<Offsets>(&ShardId(*shard), &(ShardId(*shard), *end / 2)).unwrap();
    }
    Written { _dir: dir, store, model }
}

fn entry(((shard, at), n): (&(u64, u64), &u64)) -> Entry {
    ((ShardId(*shard), *at), CommitSeq(*n))
}

proptest! {
    #[test]
    fn reads_match_the_model_after_packing(
        steps in prop::collection::vec((0..3_u64, 1..4_u64), 0..60),
        gone in prop::collection::vec((0..3_u64, 0..60_u64), 0..40),
        probes in prop::collection::vec((0..3_u64, 0..60_u64, 1..9_usize), 20),
    ) {
        let mut w = written(&steps);
        // Delete both packed and unpacked entries.
        let gone: Vec<_> = gone.into_iter().filter(|at| w.model.remove(at).is_some()).map(|(s, at)| Offsets::key(&(ShardId(s), at))).collect();
        let mut changes: BTreeMap<_, _> = gone.iter().map(|key| (key.clone(), None)).collect();
        w.store.unpack(&gone, Vec::new(), &mut changes).unwrap();
        w.store.write(changes.into_iter().collect(), 1_000).unwrap();
        let view = w.store.view();
        prop_assert_eq!(view.all::<Offsets>().unwrap(), w.model.iter().map(entry).collect::<Vec<_>>());
        for (shard, at, limit) in probes {
            let key = (ShardId(shard), at);
            let of_shard = |neighbor: Option<(&(u64, u64), &u64)>| neighbor.filter(|((s, _), _)| *s == shard).map(entry);
            prop_assert_eq!(view.get::<Offsets>(&key).unwrap(), w.model.get(&(shard, at)).map(|n| CommitSeq(*n)));
            let after = w.model.range((Included((shard, at)), Unbounded)).next();
            prop_assert_eq!(view.next::<Offsets>(&ShardId(shard), &key).unwrap(), of_shard(after));
            let before = w.model.range((Unbounded, Included((shard, at)))).next_back();
            prop_assert_eq!(view.previous::<Offsets>(&ShardId(shard), &key).unwrap(), of_shard(before));
            let range = w.model.range((Included((shard, at)), Excluded((shard, at + 20)))).take(limit).map(entry);
            let last = (ShardId(shard), at + 19);
            prop_assert_eq!(view.between::<Offsets>(&key, &last, limit).unwrap(), range.collect::<Vec<_>>());
            let scanned = w.model.iter().filter(|((s, _), _)| *s == shard).map(entry);
            prop_assert_eq!(view.scan::<Offsets>(&ShardId(shard)).unwrap(), scanned.collect::<Vec<_>>());
        }
        for shard in 0..3 {
            let direct = w.store.head(&prefix_key::<Offsets>(&ShardId(shard)), 100).unwrap().len();
            prop_assert!(direct < PAGE + KEPT + 1, "{direct} entries of shard {shard} are unpacked");
        }
    }
}

#[test]
fn pages_are_copied_and_their_bytes_are_frozen() {
    let w = written(&[(1, 2); 30]);
    let mut copy = Vec::new();
    w.store.export(&mut copy).unwrap();
    let other = written(&[(1, 3); 30]);
    assert_ne!(
        other.store.view().all::<Offsets>().unwrap(),
        w.store.view().all::<Offsets>().unwrap()
    );
    other.store.import(&mut copy.as_slice()).unwrap();
    assert_eq!(
        other.store.view().all::<Offsets>().unwrap(),
        w.store.view().all::<Offsets>().unwrap()
    );

    let entries = vec![(b"key".to_vec(), b"value".to_vec()), (b"next".to_vec(), Vec::new())];
    assert_eq!(unpack_entries(&pack_entries(&entries).unwrap()).unwrap(), entries);
    let frozen =
        "011c00000028b52ffd201ce10000030000006b65790500000076616c7565040000006e65787400000000";
    assert_eq!(
        unpack_entries(&hex::decode(frozen).unwrap()).unwrap(),
        entries,
        "format 1 is never edited, only followed by a format 2"
    );
    assert!(unpack_entries(&hex::decode(&frozen[..60]).unwrap()).is_err());
}
