//! Tests of shard ordering, run completion and broken connectors.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::BTreeSet;

use lakewright_catalog::keyspace::{Connectors, Runs};
use lakewright_catalog::records::{ConnectorStatus, Run, RunMode, RunStatus, Shard, ShardStatus};
use lakewright_catalog::{NodeAssignments, Read as _};
use lakewright_proto::{
    CommitSeq, ConnectorId, NodeId, RunId, ShardEpoch, ShardId, TableId, TenantId,
};

use super::actor::try_mark_broken;
use super::state::{OpenRun, RunWork};
use crate::supervision::shard::ShardEnd;
use crate::testing::catalog::{START, World, tenant};

fn run(mode: RunMode) -> Run {
    Run {
        id: RunId::generate(),
        tenant_id: TenantId::generate(),
        connector_id: ConnectorId::generate(),
        entity: "s".into(),
        mode,
        status: RunStatus::Running,
        trigger: "manual".into(),
        replay_of: None,
        started_at: 0,
        ended_at: None,
        scan: 1,
        commits: 0,
        last_commit: CommitSeq(0),
        counts: Default::default(),
        ledger: Default::default(),
        feeds: vec![],
        error: None,
        scope: Default::default(),
        awaits: Default::default(),
        node: None,
        waits: None,
        has_held: false,
        events: Default::default(),
        gaps: Vec::new(),
    }
}

fn shard(id: u64, key: &str, parents: &[&str]) -> Shard {
    Shard {
        id: ShardId(id),
        tenant_id: TenantId::generate(),
        connector_id: ConnectorId::generate(),
        stream: "s".into(),
        key: key.into(),
        parents: parents.iter().map(|p| (*p).to_owned()).collect(),
        bronze_table: TableId::generate(),
        assigned: None,
        owner: None,
        epoch: ShardEpoch(0),
        position: None,
        former_position: None,
        key_scope: None,
        is_loaded: false,
        next_delivery: 0,
        position_no: 0,
        next_offset: 0,
        status: ShardStatus::Open,
    }
}

fn work(run: Run, shards: Vec<Shard>) -> RunWork {
    RunWork { run, shards, mine: NodeAssignments::new(NodeId(1), true), read: BTreeSet::new() }
}

#[test]
fn a_child_shard_waits_for_all_its_parents() {
    let mut open = OpenRun::new(work(
        run(RunMode::Streaming),
        vec![shard(1, "a", &[]), shard(2, "b", &[]), shard(3, "c", &["a", "b", "gone"])],
    ));
    assert_eq!(open.ready(), vec![ShardId(1), ShardId(2)]);
    open.ends.insert(ShardId(1), ShardEnd::Closed);
    assert_eq!(open.ready(), vec![ShardId(2)]);
    open.ends.insert(ShardId(2), ShardEnd::Closed);
    assert_eq!(open.ready(), vec![ShardId(3)]);
    open.ends.insert(ShardId(3), ShardEnd::Closed);
    assert!(open.is_read());
}

#[test]
fn a_batch_run_is_read_when_every_shard_is_exhausted() {
    let mut open =
        OpenRun::new(work(run(RunMode::Batch), vec![shard(1, "a", &[]), shard(2, "b", &[])]));
    open.ends.insert(ShardId(1), ShardEnd::Exhausted);
    assert!(!open.is_read());
    open.ends.insert(ShardId(2), ShardEnd::Stopped);
    assert!(!open.is_read(), "a stopped shard has more to read");
    open.ends.insert(ShardId(2), ShardEnd::Exhausted);
    assert!(open.is_read());
}

#[test]
fn a_batch_run_does_not_wait_for_the_descendants_of_an_exhausted_shard() {
    let shards = vec![shard(1, "a", &[]), shard(2, "b", &["a"]), shard(3, "c", &["b"])];
    let mut open = OpenRun::new(work(run(RunMode::Batch), shards));
    assert!(!open.is_read());
    open.ends.insert(ShardId(1), ShardEnd::Exhausted);
    assert!(open.is_read());
    open.ends.insert(ShardId(1), ShardEnd::Closed);
    assert!(!open.is_read());
}

#[test]
fn a_node_reads_its_own_shards_and_learns_of_the_others_from_the_catalog() {
    let at = |shard: Shard, node: u64| Shard { assigned: Some(NodeId(node)), ..shard };
    let spread = |first: u64, read: &[u64]| RunWork {
        mine: NodeAssignments::new(NodeId(1), false),
        read: read.iter().map(|id| ShardId(*id)).collect(),
        ..work(
            run(RunMode::Batch),
            vec![at(shard(1, "a", &[]), first), at(shard(2, "b", &[]), 2), shard(3, "c", &[])],
        )
    };
    let mut open = OpenRun::new(spread(1, &[]));
    assert_eq!(open.ready(), vec![ShardId(1)], "unassigned shards wait");
    open.ends.insert(ShardId(1), ShardEnd::Exhausted);
    open.refresh(spread(1, &[1, 2]));
    assert!(!open.is_read());
    open.refresh(spread(1, &[1, 2, 3]));
    assert!(open.is_read());
    // A shard that moves away and back is resumed.
    open.refresh(spread(2, &[]));
    open.refresh(spread(1, &[]));
    assert_eq!(open.ready(), vec![ShardId(1)]);
}

#[tokio::test]
async fn broken_connector_fails_its_runs_and_alerts_once() {
    let dir = tempfile::tempdir().unwrap();
    let w = World::open(dir.path(), START);
    let (_, _, run, _) = w.start().await;
    let get = || w.catalog.view().get::<Runs>(&(tenant(), run)).unwrap().unwrap();
    let id = get().connector_id;
    let record = || w.catalog.view().get::<Connectors>(&(tenant(), id)).unwrap().unwrap();
    // Repeat the call, as after a lost response.
    for _ in 0..2 {
        try_mark_broken(&w.catalog, &record(), &[run], &"its secret cannot be opened".into())
            .await
            .unwrap();
    }
    assert_eq!(
        (get().status, get().error.as_deref()),
        (RunStatus::Failed, Some("its secret cannot be opened"))
    );
    assert!(matches!(record().status, ConnectorStatus::Broken { .. }));
    assert_eq!(w.kinds(), ["connector_broken"]);
}
