//! A replaced run is deleted unless a reader, a backup or a restore needs it.
#![expect(clippy::unwrap_used, reason = "tests")]

use lakewright_catalog::command::CommitCompaction;
use lakewright_catalog::records::{NodeRecord, NodeState};
use lakewright_proto::{FileId, NodeId, TableId};
use lakewright_storage::table::{BucketState, IndexRun, RunKeys, SilverDelta};

use super::*;
use crate::testing::lake::Lake;

fn read(lake: &Lake, table: TableId) -> BucketState {
    lake.services.catalog.view().bucket_state(table, 0).unwrap()
}

/// Replaces the table's index with a new run and returns its path.
async fn replace(lake: &Lake, table: TableId) -> String {
    let state = read(lake, table);
    let id = FileId::generate();
    let root = lake.services.catalog.view().table(table).unwrap().root;
    let path = format!("{}/{id}.run", root.trim_end_matches('/'));
    lake.put(&path).await;
    let keys = Some(RunKeys { first: id.0, last: id.0, ordinals: None, is_range: false });
    let run = IndexRun { id, path: path.clone(), size: 5, entries: 1, level_order: 1, keys };
    let index_removed = state.index.iter().map(|run| run.id).collect();
    let delta = SilverDelta { index_added: vec![run], index_removed, ..SilverDelta::default() };
    let commit = CommitCompaction { table, bucket: 0, epoch: state.epoch, inputs: vec![], delta };
    lake.propose(Command::CommitCompaction(commit)).await;
    path
}

/// Runs the reclaimer until it is idle, and returns whether the object still exists.
async fn survives(lake: &Lake, reclaimer: &mut Reclaimer, path: &str) -> bool {
    for _ in 0..8 {
        reclaimer.pass(&lake.services).await.unwrap();
    }
    lake.exists(path).await
}

#[tokio::test]
async fn a_reader_keeps_only_its_own_runs() {
    let lake = Lake::new().await;
    let mut reclaimer = Reclaimer::default();
    let table = lake.stream("acme").await.silver;
    let before = replace(&lake, table).await;
    let pinned = replace(&lake, table).await;
    let reader = read(&lake, table);
    let after = replace(&lake, table).await;
    let live = replace(&lake, table).await;
    assert!(survives(&lake, &mut reclaimer, &pinned).await);
    assert!(!lake.exists(&before).await && !lake.exists(&after).await);
    drop(reader);
    assert!(!survives(&lake, &mut reclaimer, &pinned).await);
    assert!(lake.exists(&live).await);
}

#[tokio::test]
async fn a_slow_backup_and_a_restore_hold_keep_runs() {
    let lake = Lake::new().await;
    let mut reclaimer = Reclaimer::default();
    let table = lake.stream("acme").await.silver;
    let backup = FileId::generate();
    lake.propose(Command::Index(IndexCommand::PinBackup(backup, None))).await;
    let before = replace(&lake, table).await;
    let pinned = replace(&lake, table).await;
    let version = lake.version();
    replace(&lake, table).await;
    assert!(survives(&lake, &mut reclaimer, &before).await);
    lake.propose(Command::Index(IndexCommand::PinBackup(backup, Some(version)))).await;
    lake.propose(Command::HoldObjects { until: Some(i64::MAX) }).await;
    assert!(survives(&lake, &mut reclaimer, &before).await);
    lake.propose(Command::HoldObjects { until: None }).await;
    assert!(!survives(&lake, &mut reclaimer, &before).await);
    assert!(lake.exists(&pinned).await);
}

#[tokio::test]
async fn nodes_record_and_respect_each_others_readers() {
    let lake = Lake::new().await;
    let mut reclaimer = Reclaimer::default();
    let table = lake.stream("acme").await.silver;
    for n in 1..=2 {
        let name = format!("node-{n}");
        let node = serde_json::json!({
            "id": NodeId(n), "instance": name, "name": name, "cluster_address": name,
            "admin_address": name, "flight_address": name, "zone": "", "labels": {}, "version": "",
            "level": lakewright_catalog::levels::LEVEL,
            "state": "active", "since": 0, "joined_at": 0,
        });
        lake.propose(Command::PutNode(serde_json::from_value::<NodeRecord>(node).unwrap())).await;
    }
    // This makes node 1 the one that deletes.
    lake.propose(Command::SetNodeState { node: NodeId(2), state: NodeState::Dead }).await;
    let pinned = replace(&lake, table).await;
    let reader = read(&lake, table);
    let versions = BTreeSet::from([(table, lake.version())]);
    replace(&lake, table).await;
    assert!(survives(&lake, &mut reclaimer, &pinned).await);
    let recorded = lake.services.catalog.view().get::<ReaderPins>(&NodeId(1)).unwrap();
    assert_eq!(recorded.as_ref(), Some(&versions));
    drop(reader);
    lake.propose(Command::Index(IndexCommand::PinReaders(NodeId(2), versions))).await;
    assert!(survives(&lake, &mut reclaimer, &pinned).await);
    lake.propose(Command::SetNodeState { node: NodeId(2), state: NodeState::Left }).await;
    assert!(!survives(&lake, &mut reclaimer, &pinned).await);
}
