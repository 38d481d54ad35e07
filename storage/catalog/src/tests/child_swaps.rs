//! A revision swaps a table and its child tables in one command, on one node.

use lakewright_proto::*;
use lakewright_storage::table::*;

use super::commits::merged;
use super::specs::spec;
use super::world::*;
use crate::Read as _;
use crate::command::*;
use crate::invariants;
use crate::keyspace::Buckets;
use crate::levels::LEVEL;
use crate::records::*;

fn child() -> TableId {
    TableId(id(0x33))
}

fn step(step: OperationStep) -> Command {
    let table = "thing".into();
    let id = RunId(id(0x70));
    Command::Operation(OperationCommand { tenant: tenant(), table, id, step })
}

/// Returns a world whose only node has this level, and in which a revision withdraws all records.
fn revising(level: u32) -> World {
    let mut w = World::new();
    w.done(Command::PutNode(NodeRecord { level, ..a_node(1) }));
    let (_, shard, ..) = merged(&mut w);
    let parts = spec(0x33, Layer::Silver, "parts", Some("parts_changes"));
    let mut tables = silver_specs();
    tables.push(TableSpec { parent: Some("thing".into()), ..parts });
    tables.push(spec(0x34, Layer::Silver, "parts_changes", None));
    w.done(Command::PinPack { tenant: tenant(), hash: "p1".into(), tables });
    w.done(Command::ClaimBucket { table: child(), bucket: 0, node: NodeId(1) });
    let operation = Operation::new(RunId(id(0x70)), OperationKind::Undo, "a", String::new());
    w.done(step(OperationStep::Begin(NodeId(1), operation.clone().into())));
    let mut withdraw = RecordSet::default();
    withdraw.insert(shard, &(0..12).into());
    w.done(step(OperationStep::Revise(Box::new(Revision {
        operation: Operation { state: OperationState::Undone, ..operation },
        from_pack: "p1".into(),
        pack: "p1".into(),
        tables: Vec::new(),
        withdraw,
        release: RecordSet::default(),
        upto: CommitSeq(1),
    }))));
    w
}

fn table(w: &World, id: TableId) -> Table {
    w.store.view().table(id).unwrap()
}

/// Returns the swap that leaves a table without rows.
fn emptied(w: &World, of: TableId) -> RebuildCommand {
    let BucketState { epoch, watermark, .. } = w.store.view().bucket_state(of, 0).unwrap();
    let commit = Box::new(CommitRebuild {
        table: of,
        bucket: 0,
        epoch,
        watermark,
        version: table(w, of).version,
        pack: "p1".into(),
        made: BucketState { watermark, ..BucketState::default() },
        changes: vec![],
        quality: vec![],
        dead_letters: vec![],
        revised: true,
        partial: None,
    });
    RebuildCommand::Swap { attempt: id(5), stages: 0, commit }
}

#[test]
fn a_parent_and_its_child_are_swapped_together_or_not_at_all() {
    let mut w = revising(LEVEL);
    let parent = emptied(&w, silver());
    let child_rebuild = emptied(&w, child());
    let both = |child_rebuild| {
        step(OperationStep::SwapWithChildren(
            parent.clone(),
            Effect::default(),
            vec![child_rebuild],
        ))
    };
    assert_eq!(w.refused(Command::Rebuild(child_rebuild.clone())), ErrorCode::Conflict);
    let mut fenced = child_rebuild.clone();
    if let RebuildCommand::Swap { commit, .. } = &mut fenced {
        commit.epoch = ShardEpoch(0);
    }
    assert_eq!(w.refused(both(fenced)), ErrorCode::Fenced);
    assert_eq!(w.refused(both(parent.clone())), ErrorCode::Conflict, "it is not its own child");
    assert_eq!(table(&w, silver()).rows, 10);
    w.done(both(child_rebuild));
    let [parent, child] = [silver(), child()].map(|id| table(&w, id));
    assert_eq!((parent.rows, parent.version), (0, child.version));
    assert_eq!((parent.pending_rebuild, child.pending_rebuild), (None, None));
    invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn a_cancelled_revision_leaves_no_rebuild_of_a_child() {
    let mut w = revising(LEVEL);
    assert!(table(&w, child()).pending_rebuild.is_some());
    w.done(step(OperationStep::Fail("why".into())));
    assert_eq!(table(&w, child()).pending_rebuild, None);
}

#[test]
fn with_an_older_node_a_child_is_rebuilt_after_its_parent() {
    let mut w = revising(25);
    assert_eq!(table(&w, child()).pending_rebuild, None);
    let swap = emptied(&w, silver());
    w.done(step(OperationStep::Swap(swap, Effect::default())));
    assert_eq!(table(&w, child()).pending_rebuild.unwrap().reason, RECORDS_CHANGED);
}

#[test]
fn a_child_moves_with_its_parent() {
    for (level, expected) in [(25, None), (LEVEL, Some(NodeId(2)))] {
        let mut w = revising(level);
        w.done(Command::PutNode(NodeRecord { level, ..a_node(2) }));
        w.done(Command::Assign { shards: vec![], buckets: vec![(silver(), 0, NodeId(2))] });
        let bucket = w.store.view().get::<Buckets>(&(child(), 0)).unwrap().unwrap();
        assert_eq!((bucket.assigned, bucket.owner.is_none()), (expected, expected.is_some()));
    }
}
