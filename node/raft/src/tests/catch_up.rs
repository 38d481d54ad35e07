//! Tests of catching up from a snapshot.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver as _;

use crate::testing::in_process_network::TestNetwork;
use crate::testing::memory_state::MemoryState;
use crate::{MetaLog as _, Outcome, RaftNode, RaftOptions, RaftRuntime, Recovery};

async fn open(dir: &Path, wires: &Arc<TestNetwork>, id: u64) -> (RaftRuntime, Arc<MemoryState>) {
    let options =
        RaftOptions { snapshot_after_entries: 20, keep_entries: 5, ..RaftOptions::default() };
    let state = MemoryState::shared();
    let home = dir.join(id.to_string());
    let raft = RaftRuntime::open(
        &home,
        id,
        Arc::clone(&state) as Arc<_>,
        options,
        Arc::clone(wires) as Arc<_>,
    )
    .await
    .unwrap();
    wires.connect(id, raft.port());
    (raft, state)
}

#[tokio::test(flavor = "multi_thread")]
async fn snapshot_transfer_restarts_after_the_receiver_stops() {
    let dir = tempfile::tempdir().unwrap();
    let wires = Arc::new(TestNetwork::default());
    let (leader, state) = open(dir.path(), &wires, 1).await;
    leader.found(RaftNode::default()).await.unwrap();
    leader.ready(Duration::from_secs(10)).await.unwrap();
    // Random bytes do not compress, so the snapshot needs several chunks.
    for _ in 0..60 {
        let command: Vec<u8> =
            (0..10_000).flat_map(|_| rand::random::<u64>().to_be_bytes()).collect();
        assert!(matches!(leader.meta_log().propose(command).await, Outcome::Done(_)));
    }
    // Only commands trigger snapshots. Continue until one covers the data and the log is purged.
    let metrics = leader.status().raft().metrics();
    let is_cut = || {
        let m = metrics.borrow_watched();
        m.purged.is_some() && m.snapshot.is_some_and(|at| at.index > 60)
    };
    while !is_cut() {
        assert!(matches!(leader.meta_log().propose(vec![0]).await, Outcome::Done(_)));
    }

    let (joining, _) = open(dir.path(), &wires, 2).await;
    wires.limit_pieces(Some(1));
    leader.members().admit(2, RaftNode::default()).await.unwrap();
    wires.cut.notified().await;
    assert!(!joining.is_member().await.unwrap(), "it has not received the membership");
    joining.shutdown().await.unwrap();

    let (again, received) = open(dir.path(), &wires, 2).await;
    assert_eq!(again.recovery(), Recovery::Replayed);
    wires.limit_pieces(None);
    assert!(
        again
            .meta_log()
            .applied(leader.status().state().last_applied, Duration::from_secs(60))
            .await
    );
    assert!(again.is_member().await.unwrap());
    assert_eq!(received.commands(), state.commands());
    assert!(again.status().state().last_snapshot > 0);
}
