//! Replaced entries stay visible to old snapshots without slowing down current reads.

use super::world::*;
use crate::Read;
use crate::command::*;
use crate::invariants;
use crate::keyspace::*;

#[test]
fn replaced_entries_leave_current_lists_but_remain_in_old_snapshots() {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let c = w.bronze(shard, epoch, run, 0, 100, 0);
    w.done(Command::CommitBronze(c));
    let bucket = w.claim_bucket();
    let m = w.merge(bucket).unwrap();
    let first = m.delta.added[0].id;
    w.done(Command::CommitSilver(m));
    // Each commit replaces the vector of one file, and the rows of a mart's day.
    let mut seen = Vec::new();
    let mut gold = None;
    for i in 0..50 {
        let lookups = w.lookups(bucket, first);
        w.done(Command::CommitLookups(lookups));
        let build = w.gold(100, i + 1, i + 1);
        let Reply::Gold(table) = w.done(Command::CommitGold(build)) else { panic!("a table") };
        gold = Some(table);
        seen.push(w.store.view().version().unwrap());
    }
    let view = w.store.view();
    let silver = view.table(silver()).unwrap();
    let gold = view.table(gold.unwrap()).unwrap();
    assert_eq!(
        (view.all::<DeletionVectors>().unwrap().len(), view.scan::<Files>(&gold.id).unwrap().len()),
        (1, 1)
    );
    assert_eq!(
        (view.all::<EndedVectors>().unwrap().len(), view.all::<EndedFiles>().unwrap().len()),
        (49, 49)
    );
    for (i, version) in (1..).zip(&seen) {
        let then = view.table_snapshot(&silver, Some(*version)).unwrap();
        let vectors: Vec<u32> =
            then.files.iter().filter_map(|f| Some(f.vector.as_ref()?.version)).collect();
        assert_eq!((then.files.len(), vectors), (i as usize + 1, vec![i]), "the {i}th commit");
        let then = view.table_snapshot(&gold, Some(*version)).unwrap();
        assert_eq!(then.files.iter().map(|f| f.file.rows).collect::<Vec<_>>(), [u64::from(i)]);
    }
    invariants::check_all(&view).unwrap();
    let due = view.sweep_due(i64::MAX, 0).unwrap();
    let named = w.store.referenced_files(silver.id).unwrap();
    assert!(
        due.iter()
            .filter(|(.., path)| path.ends_with(".puffin"))
            .all(|(.., path)| named.contains(path))
    );
    drop(view);
    w.done(Command::ForgetFiles { files: due.into_iter().map(|(at, id, _)| (at, id)).collect() });
    let view = w.store.view();
    assert!(
        view.all::<EndedVectors>().unwrap().is_empty()
            && view.all::<EndedFiles>().unwrap().is_empty()
    );
    assert_eq!(
        view.cluster().unwrap().unwrap().oldest_readable,
        *seen.last().unwrap(),
        "versions without their files are refused"
    );
    invariants::check_all(&view).unwrap();
}
