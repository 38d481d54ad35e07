//! Background index merges are fenced, and only runs of level 12 are reclaimed early.

use lakewright_proto::{ErrorCode, FileId, ShardEpoch};
use lakewright_storage::table::{IndexRun, RunKeys, SilverDelta};

use super::world::*;
use crate::Read as _;
use crate::command::*;
use crate::keyspace::{BackupPins, Dropped, ReplacedRuns};

pub(super) fn ranged_run(n: u128) -> IndexRun {
    let keys = Some(RunKeys { first: id(1), last: id(2), ordinals: Some((3, 4)), is_range: false });
    let path = format!("{}{}.run", root(0x31), id(n));
    IndexRun { id: FileId(id(n)), path, size: 9, entries: 2, level_order: 1, keys }
}

fn merge(epoch: ShardEpoch, input: u128, output: u128) -> Command {
    let removed = vec![FileId(id(input))];
    let added = vec![ranged_run(output)];
    let merge = IndexMerge { table: silver(), bucket: 0, epoch, removed, added };
    Command::Index(IndexCommand::Merge(merge))
}

/// Returns a bucket with run 1 in the first format.
fn bucket() -> (World, ShardEpoch) {
    let mut w = World::new();
    let epoch = w.claim_bucket();
    let index_added = vec![IndexRun { keys: None, ..ranged_run(1) }];
    let delta = SilverDelta { index_added, ..SilverDelta::default() };
    let commit = CommitCompaction { table: silver(), bucket: 0, epoch, inputs: vec![], delta };
    w.done(Command::CommitCompaction(commit));
    (w, epoch)
}

#[test]
fn an_index_merge_needs_the_epoch_live_inputs_and_unbanned_outputs() {
    let (mut w, epoch) = bucket();
    let table = w.store.view().table(silver()).unwrap();
    w.done(merge(epoch, 1, 2));
    assert_eq!(w.store.view().table(silver()).unwrap(), table);
    assert_eq!(w.refused(merge(epoch, 1, 3)), ErrorCode::NotFound);
    w.done(Command::Subject(SubjectCommand::Ban(tenant(), vec![FileId(id(3))])));
    assert_eq!(w.refused(merge(epoch, 2, 3)), ErrorCode::Conflict);
    w.done(Command::Rewrite(RewriteCommand::Pause { table: silver(), bucket: 0 }));
    assert_eq!(w.refused(merge(epoch, 2, 4)), ErrorCode::Fenced);
    assert_eq!(w.store.view().bucket_state(silver(), 0).unwrap().index, [ranged_run(2)]);
    crate::invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn only_ranged_runs_are_reclaimed_and_time_travel_is_unaffected() {
    let (mut w, epoch) = bucket();
    w.done(merge(epoch, 1, 2));
    w.done(merge(epoch, 2, 3));
    let replaced = w.store.view().all::<ReplacedRuns>().unwrap();
    let [(key, _)] = replaced.as_slice() else { panic!("{replaced:?}") };
    assert_eq!(key.1, FileId(id(2)));
    w.done(Command::ForgetFiles { files: vec![*key] });
    let view = w.store.view();
    assert!(view.all::<ReplacedRuns>().unwrap().is_empty());
    assert_eq!(view.all::<Dropped>().unwrap().len(), 1);
    assert_eq!(view.cluster().unwrap().unwrap().oldest_readable, 0);
}

#[test]
fn backup_pins_expire_after_a_day() {
    let mut w = World::new();
    for n in 1..=5 {
        w.done(Command::Index(IndexCommand::PinBackup(FileId(id(n)), None)));
        w.now += 10 * 3_600 * 1_000_000;
    }
    assert_eq!(w.store.view().all::<BackupPins>().unwrap().len(), 3);
}
