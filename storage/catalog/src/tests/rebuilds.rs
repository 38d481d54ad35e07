//! Silver rebuilds and lookup refreshes.

use lakewright_proto::*;
use lakewright_storage::table::*;

use super::commits::merged;
use super::world::*;
use crate::Read as _;
use crate::codec::encode_value;
use crate::command::*;
use crate::invariants;
use crate::keyspace::{KeySpace as _, RebuildStages, Tables};
use crate::records::*;

#[test]
fn a_lookup_refresh_preserves_the_row_count_and_watermark() {
    let mut w = World::new();
    let (_, _, _, bucket) = merged(&mut w);
    let before = w.store.view().bucket_state(silver(), 0).unwrap();
    let looked_up = |w: &World| w.store.view().looked_up(silver(), 0).unwrap();
    let good = w.lookups(bucket, before.files[0].id);
    let wrong = |change: &dyn Fn(&mut CommitLookups)| {
        let mut c = good.clone();
        change(&mut c);
        Command::CommitLookups(c)
    };
    assert_eq!(w.refused(wrong(&|c| c.epoch = ShardEpoch(0))), ErrorCode::Fenced);
    assert_eq!(w.refused(wrong(&|c| c.watermark = CommitSeq(0))), ErrorCode::Conflict);
    assert_eq!(
        w.refused(wrong(&|c| c.delta.added[0].rows += 1)),
        ErrorCode::InvalidArgument,
        "one extra row"
    );
    assert_eq!(
        w.refused(wrong(&|c| c.delta.outcomes.push((CommitSeq(1), OutcomeCounts::default())))),
        ErrorCode::InvalidArgument
    );
    assert_eq!(
        w.refused(wrong(&|c| c.sources[0].1 = u64::MAX)),
        ErrorCode::Conflict,
        "a future version"
    );
    w.done(Command::CommitLookups(good.clone()));
    let at = w.store.view().version().unwrap();
    assert_eq!(
        w.refused(Command::CommitLookups(good.clone())),
        ErrorCode::Conflict,
        "the file is there already"
    );
    let view = w.store.view();
    let after = view.bucket_state(silver(), 0).unwrap();
    assert_eq!((after.watermark, after.live_rows), (before.watermark, before.live_rows));
    assert_eq!(view.gold_input(&view.table(silver()).unwrap()).unwrap().looked_up, at);
    invariants::check_all(&view).unwrap();
    drop(view);
    assert_eq!(looked_up(&w).get(&good.sources[0].0), Some(&good.sources[0].1));
    // Only a changed definition resets the lookup checkpoints.
    w.pin_with_lookups("a");
    assert!(looked_up(&w).is_empty(), "the definition is new");
    let position =
        CommitLookups { delta: SilverDelta::default(), sources: good.sources.clone(), ..good };
    w.done(Command::CommitLookups(position));
    w.pin_with_lookups("a");
    assert!(!looked_up(&w).is_empty());
    w.pin_with_lookups("b");
    assert!(looked_up(&w).is_empty());
}

#[test]
fn a_rebuild_replaces_the_table_and_its_row_count() {
    let mut w = World::new();
    let (run, shard, epoch, bucket) = merged(&mut w);
    let table = |w: &World| w.store.view().table(silver()).unwrap();
    let state = w.store.view().bucket_state(silver(), 0).unwrap();
    let watermark = state.watermark;
    let mut new_state = BucketState {
        files: vec![w.file(0x31, 11)],
        index: vec![],
        deletion_vectors: vec![],
        live_rows: 11,
        ..state
    };
    let command = |w: &World, new_state: &BucketState| CommitRebuild {
        table: silver(),
        bucket: 0,
        epoch: bucket,
        watermark,
        version: table(w).version,
        pack: "p1".into(),
        made: new_state.clone(),
        changes: vec![],
        quality: vec![],
        dead_letters: vec![],
        revised: true,
        partial: None,
    };
    let c = command(&w, &new_state);
    assert_eq!(
        w.refused(Command::CommitRebuild(c)),
        ErrorCode::Conflict,
        "no rebuild was requested"
    );
    let bronze =
        Command::RequestRebuild { tenant: tenant(), table: TableId(id(0x30)), reason: "r".into() };
    assert_eq!(w.refused(bronze), ErrorCode::InvalidArgument);
    w.done(Command::RequestRebuild { tenant: tenant(), table: silver(), reason: "r".into() });
    // During a long rebuild, only files written after the request are protected.
    let early = std::mem::replace(&mut new_state.files, vec![w.file(0x31, 11)]);
    w.now += 13 * 3_600_000_000;
    let good = command(&w, &new_state);
    let wrong = |change: &dyn Fn(&mut CommitRebuild)| {
        let mut c = good.clone();
        change(&mut c);
        Command::CommitRebuild(c)
    };
    assert_eq!(w.refused(wrong(&|c| c.epoch = ShardEpoch(0))), ErrorCode::Fenced);
    assert_eq!(w.refused(wrong(&|c| c.version -= 1)), ErrorCode::Conflict);
    assert_eq!(w.refused(wrong(&|c| c.pack = "p0".into())), ErrorCode::Conflict);
    assert_eq!(w.refused(wrong(&|c| c.made.live_rows = 12)), ErrorCode::InvalidArgument);
    assert_eq!(w.refused(wrong(&|c| c.made.files.clone_from(&early))), ErrorCode::Conflict);
    w.done(Command::CommitRebuild(good));
    let view = w.store.view();
    let after = view.bucket_state(silver(), 0).unwrap();
    new_state.epoch = after.epoch;
    assert_eq!((after.files, after.live_rows, after.watermark), (new_state.files, 11, watermark));
    let rebuilt = view.table(silver()).unwrap().last_rebuild.unwrap();
    assert_eq!((rebuilt.upto, rebuilt.live_rows), (watermark, 11));
    invariants::check_all(&view).unwrap();
    drop(view);
    let c = w.bronze(shard, epoch, run, 12, 5, 0);
    w.done(Command::CommitBronze(c));
    let m = w.merge(bucket).unwrap();
    w.done(Command::CommitSilver(m));
    assert_eq!(table(&w).rows, 16);
    assert_eq!(table(&w).pending_rebuild, None);
    // A commit with an older pack version triggers another rebuild.
    w.done(Command::PutPack(Pack { hash: "p0".into(), ..pack() }));
    let late = CommitBronze { pack: "p0".into(), ..w.bronze(shard, epoch, run, 17, 1, 0) };
    w.done(Command::CommitBronze(late));
    assert_eq!(table(&w).pending_rebuild.unwrap().pack, "p1");
    invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn a_commit_that_misses_a_pinned_table_is_caught_up_by_a_rebuild() {
    let mut w = World::new();
    let (run, shard, epoch, bucket) = merged(&mut w);
    let table = |w: &World| w.store.view().table(silver()).unwrap();
    let watermark = |w: &World| w.store.view().bucket_state(silver(), 0).unwrap().watermark;
    let last = |w: &World| w.store.view().last_commit().unwrap();
    let rebuild = |w: &mut World, version: u64, upto: CommitSeq| {
        let files = vec![w.file(0x31, 1)];
        Command::CommitRebuild(CommitRebuild {
            table: silver(),
            bucket: 0,
            epoch: bucket,
            watermark: watermark(w),
            version,
            pack: "p1".into(),
            made: BucketState { files, live_rows: 1, watermark: upto, ..BucketState::default() },
            changes: vec![],
            quality: vec![],
            dead_letters: vec![],
            revised: true,
            partial: None,
        })
    };
    let before = table(&w).version;
    w.done(Command::PutPack(Pack { hash: "p0".into(), ..pack() }));
    let read = w.bronze(shard, epoch, run, 12, 1, 0);
    w.done(Command::CommitBronze(CommitBronze { pack: "p0".into(), entities: vec![], ..read }));
    let missed = last(&w);
    assert_eq!(table(&w).pending_rebuild.unwrap().pack, "p1");
    let queued = w.bronze(shard, epoch, run, 13, 1, 0);
    w.done(Command::CommitBronze(queued));
    let version = table(&w).version;

    let start = watermark(&w);
    let end = last(&w);
    let begun_earlier = rebuild(&mut w, before, start);
    assert_eq!(w.refused(begun_earlier), ErrorCode::Conflict);
    let past_the_queue = rebuild(&mut w, version, end);
    assert_eq!(w.refused(past_the_queue), ErrorCode::InvalidArgument);
    let caught_up = rebuild(&mut w, version, missed);
    w.done(caught_up);
    assert_eq!((watermark(&w), table(&w).pending_rebuild), (missed, None));
    let merge = w.merge(bucket).unwrap();
    w.done(Command::CommitSilver(merge));
    invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn lookups_are_unlisted_only_after_a_rebuild_without_an_event() {
    let mut w = World::new();
    let (_, _, _, epoch) = merged(&mut w);
    w.pin_with_lookups("a");
    let table = |w: &World| w.store.view().table(silver()).unwrap();
    let is_unlisted = |w: &World, of: &Table| w.store.view().has_unlisted_lookups(of).unwrap();
    assert!(!is_unlisted(&w, &table(&w)));

    let watermark = w.store.view().bucket_state(silver(), 0).unwrap().watermark;
    let last_rebuild = Some(Rebuilt {
        pack: "p1".into(),
        upto: watermark,
        live_rows: 1,
        at: 1,
        revised: true,
        kept_upto: None,
    });
    let of_earlier_release = Table { last_rebuild, ..table(&w) };
    assert!(is_unlisted(&w, &of_earlier_release));
    assert!(!is_unlisted(&w, &Table { lookups: None, ..of_earlier_release }));

    w.done(Command::RequestRebuild { tenant: tenant(), table: silver(), reason: "r".into() });
    let files = vec![w.file(0x31, 1)];
    let rebuild = CommitRebuild {
        table: silver(),
        bucket: 0,
        epoch,
        watermark,
        version: table(&w).version,
        pack: table(&w).pending_rebuild.unwrap().pack,
        made: BucketState { files, live_rows: 1, watermark, ..BucketState::default() },
        changes: vec![],
        quality: vec![],
        dead_letters: vec![],
        revised: true,
        partial: None,
    };
    w.done(Command::CommitRebuild(rebuild));
    assert!(!is_unlisted(&w, &table(&w)));
}

#[test]
fn a_large_rebuild_is_staged_and_swapped_atomically() {
    let mut w = World::new();
    let (_, _, _, epoch) = merged(&mut w);
    w.done(Command::RequestRebuild { tenant: tenant(), table: silver(), reason: "r".into() });
    let state = |w: &World| w.store.view().bucket_state(silver(), 0).unwrap();
    let stored = |w: &World| w.store.view().all::<RebuildStages>().unwrap().len();
    let before = state(&w);
    // Long entries exceed the limit for a command with few files.
    let mut files: Vec<DataFile> =
        (0..600).map(|_| DataFile { partition: "p".repeat(8_000), ..w.file(0x31, 2) }).collect();
    files.sort_by_key(|file| file.id);
    let watermark = before.watermark;
    let whole = CommitRebuild {
        table: silver(),
        bucket: 0,
        epoch,
        watermark,
        version: w.store.view().table(silver()).unwrap().version,
        pack: "p1".into(),
        made: BucketState { files, live_rows: 1_200, watermark, ..BucketState::default() },
        changes: vec![],
        quality: vec![],
        dead_letters: vec![],
        revised: true,
        partial: None,
    };
    assert!(encode_value(&whole).unwrap().len() > 4 << 20);
    let attempt = || -> Vec<Command> {
        whole.clone().into_stages().unwrap().into_iter().map(Command::Rebuild).collect()
    };
    let abandoned = attempt();
    let mut stages = attempt();
    assert!(stages.iter().all(|command| encode_value(command).unwrap().len() < 1 << 20));
    for stage in &abandoned[..3] {
        w.done(stage.clone());
    }
    let swap = stages.pop().unwrap();
    for (number, stage) in stages.into_iter().enumerate() {
        assert_eq!(w.refused(swap.clone()), ErrorCode::Conflict, "a stage is missing");
        w.done(stage);
        assert_eq!(stored(&w), number + 1);
        assert_eq!(state(&w).files, before.files);
    }
    for late in [&abandoned[3], abandoned.last().unwrap()] {
        assert_eq!(w.refused(late.clone()), ErrorCode::Conflict);
    }
    w.done(swap);
    assert!(state(&w).files == whole.made.files);
    assert_eq!(w.refused(abandoned[0].clone()), ErrorCode::Conflict, "no rebuild is pending");
    assert_eq!(stored(&w), 0);
    invariants::check_all(&w.store.view()).unwrap();
}

/// The encodings of rebuilds that keep rows, for the tests in `compat`.
pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let pack = "p1".to_owned();
    let upto = CommitSeq(3);
    let table = Table {
        pending_rebuild: Some(RebuildRequest {
            pack: pack.clone(),
            reason: "r".into(),
            requested_at: 2,
            may_keep_rows: true,
        }),
        last_rebuild: Some(Rebuilt {
            pack: pack.clone(),
            upto,
            live_rows: 1,
            at: 1,
            revised: true,
            kept_upto: Some(upto),
        }),
        ..World::new().store.view().table(silver()).unwrap()
    };
    let partial = PartialRebuild { emptied: vec![FileId(id(4))], kept_upto: Some(upto) };
    let commit = Box::new(CommitRebuild {
        table: table.id,
        bucket: 0,
        epoch: ShardEpoch(1),
        watermark: upto,
        version: 4,
        pack,
        made: BucketState::default(),
        changes: vec![],
        quality: vec![],
        dead_letters: vec![],
        revised: true,
        partial: Some(Box::new(partial)),
    });
    let swap = RebuildCommand::Swap { attempt: id(5), stages: 1, commit };
    let step = OperationStep::SwapWithChildren(swap.clone(), Effect::default(), vec![swap.clone()]);
    let both = OperationCommand { tenant: tenant(), table: "t".into(), id: RunId(id(6)), step };
    let swap = Command::Rebuild(swap);
    vec![
        super::compat_samples::command("Operation-child-swaps", Command::Operation(both)),
        ("space-tables-kept".to_owned(), Tables::encode(&table).unwrap()),
        super::compat_samples::command("Rebuild-partial", swap),
    ]
}
