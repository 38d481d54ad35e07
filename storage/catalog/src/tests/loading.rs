//! Readers see a table as it was before a load until the load has ended, and frozen samples.

use lakewright_proto::*;
use lakewright_storage::table::*;

use super::commits::merged;
use super::compat_samples::{command, space};
use super::world::*;
use crate::command::*;
use crate::invariants;
use crate::keyspace::{Deliveries, KeySpace as _, LoadSpans, LoadingTables, Tables};
use crate::levels::LEVEL;
use crate::records::*;

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let loading = LoadingTable {
        from: 9,
        began_at: 3,
        loads: vec![load()],
        awaits_rebuild: false,
        has_other_changes: true,
        watermark: CommitSeq(4),
        index: Vec::new(),
        rows: 5,
        pack: Some("p1".into()),
        rebuilt_at: Some(1),
        updated_at: 2,
        change_rows: 0,
        columns: None,
        quality: None,
    };
    let span = LoadSpan { until: 12, ended_at: 4, columns: None };
    [vec![space::<LoadingTables>(&loading), space::<LoadSpans>(&span)], samples_of_rules()].concat()
}

/// What a table remembers of its files, and the evidence by which a file is held.
fn samples_of_rules() -> Vec<(String, Vec<u8>)> {
    let encoding = Some("windows-1252".to_owned());
    let encoded = Table { encoding: encoding.clone(), ..table(&World::new()) };
    let period = Some(RecordPeriod { column: "day".into(), first: 1, last: 2 });
    let evidence = Evidence { records: vec![1], keys: vec![2], numbered: vec![3], period };
    let file = LoadedFile {
        name: "a.csv".into(),
        source: "s".into(),
        evidence: Some(Box::new(evidence)),
        ..LoadedFile::default()
    };
    let question = Question { likely: "merge".into(), repeated: 4, ..Question::default() };
    let delivery = Delivery {
        shard: ShardId(1),
        number: 0,
        run: load(),
        file,
        offsets: (0..1).into(),
        deletes: false,
        at: 0,
        version: 0,
        followed: None,
        question: Some(question),
        yields_to: Default::default(),
        compared: None,
        is_staged: false,
    };
    vec![
        command("Operation-encoding", step(OperationStep::SetEncoding(encoding))),
        ("space-tables-encoding".to_owned(), Tables::encode(&encoded).unwrap()),
        ("space-deliveries-evidence".to_owned(), Deliveries::encode(&delivery).unwrap()),
    ]
}

fn load() -> RunId {
    RunId(id(0x70))
}

fn step(step: OperationStep) -> Command {
    let table = "thing".into();
    Command::Operation(OperationCommand { tenant: tenant(), table, id: load(), step })
}

fn table(w: &World) -> Table {
    w.store.view().table(silver()).unwrap()
}

fn version(w: &World) -> u64 {
    w.store.view().version().unwrap()
}

/// Returns the rows that a query at a version reads.
fn rows_at(w: &World, version: u64) -> u64 {
    let table = table(w);
    let snapshot = w.store.view().daily_snapshot(&table, version).unwrap();
    snapshot.files.iter().map(|entry| entry.file.rows).sum()
}

fn input(w: &World) -> GoldInput {
    let table = table(w);
    w.store.view().gold_input(&table).unwrap()
}

fn change_rows(w: &World) -> u64 {
    w.store.view().table(TableId(id(0x32))).unwrap().rows
}

/// Returns a world whose table has 10 rows and 5 more of an open load, and the state before it.
fn loading() -> (World, BucketState, GoldInput) {
    let mut w = World::new();
    w.done(Command::PutNode(NodeRecord { level: LEVEL, ..a_node(1) }));
    let (first, shard, ..) = merged(&mut w);
    w.finish(first, RunStatus::Settling);
    let before = w.store.view().bucket_state(silver(), 0).unwrap();
    let seen = input(&w);
    let operation = Operation::new(load(), OperationKind::Load, "a", String::new());
    w.done(step(OperationStep::Begin(NodeId(1), operation.into())));
    let run = RunId(w.fresh());
    w.done(step(OperationStep::Run(run, "{}".into())));
    w.done(start_command(run, None));
    let epoch = w.claim(shard);
    let records = w.bronze(shard, epoch, run, 12, 5, 0);
    w.done(Command::CommitBronze(records));
    let merge = w.merge(before.epoch).unwrap();
    w.done(Command::CommitSilver(merge));
    (w, before, seen)
}

#[test]
fn a_load_appears_at_its_commit_and_never_in_an_earlier_snapshot() {
    let (mut w, _, seen) = loading();
    let during = version(&w);
    let instant = w.now;
    assert_eq!((table(&w).rows, rows_at(&w, during)), (15, 10));
    assert_eq!(input(&w), seen);
    w.done(step(OperationStep::Commit(Vec::new())));
    assert_eq!(table(&w).version, version(&w), "what follows the version notices the commit");
    assert_eq!((rows_at(&w, during), rows_at(&w, version(&w))), (10, 15));
    assert_ne!(input(&w), seen);
    let committed = table(&w);
    let cut = w.store.view().silver_cut(&committed, instant).unwrap().unwrap();
    assert_eq!(rows_at(&w, cut), 10);
    assert_eq!(change_rows(&w), 15);
    invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn a_failed_load_stays_hidden_until_a_rebuild_has_removed_it_and_leaves_no_changes() {
    let (mut w, before, _) = loading();
    let loaded = table(&w);
    let kept = w.store.view().state_before_load(&loaded).unwrap().unwrap();
    assert_eq!((&kept.files, &kept.index), (&before.files, &before.index));
    w.done(step(OperationStep::Fail("why".into())));
    let reason = "a load was rolled back".into();
    w.done(Command::RequestRebuild { tenant: tenant(), table: silver(), reason });
    w.done(step(OperationStep::Settle(OperationState::Failed)));
    w.done(step(OperationStep::Release));
    assert_eq!((table(&w).rows, rows_at(&w, version(&w))), (15, 10));
    let watermark = w.store.view().bucket_state(silver(), 0).unwrap().watermark;
    let files = vec![w.file(0x31, 10)];
    let rebuild = CommitRebuild {
        table: silver(),
        bucket: 0,
        epoch: before.epoch,
        watermark,
        version: table(&w).version,
        pack: "p1".into(),
        made: BucketState { watermark, files, live_rows: 10, ..BucketState::default() },
        changes: vec![w.file(0x32, 5)],
        quality: vec![],
        dead_letters: vec![],
        revised: true,
        partial: None,
    };
    w.done(Command::CommitRebuild(rebuild));
    let rebuilt = table(&w);
    assert_eq!(w.store.view().loading(&rebuilt).unwrap(), None);
    assert_eq!((rows_at(&w, version(&w)), change_rows(&w)), (10, 10));
}
