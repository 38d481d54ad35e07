//! Tests of the handover buffer.
#![expect(clippy::unwrap_used, reason = "tests")]
use lakewright_catalog::command::Command;
use lakewright_proto::{ConnectorId, RunId, SourcePosition, TenantId};
use lakewright_storage::table::StreamCounts;

use super::*;
use crate::testing::catalog::{START, World};
use crate::testing::node::a_node;

pub(super) fn commit(seq: u64, shard: u64, first_offset: u64) -> BronzeCommit {
    BronzeCommit {
        version: None,
        seq: CommitSeq(seq),
        tenant_id: TenantId::generate(),
        connector_id: ConnectorId::generate(),
        stream: "opportunity".into(),
        shard: ShardId(shard),
        run: RunId::generate(),
        pack: String::new(),
        source: BronzeSource::Read {
            first_offset,
            count: 1,
            files: Vec::new(),
            previous: None,
            position: SourcePosition(String::new()),
        },
        ingested_at: 0,
        feeds: Vec::new(),
        counts: StreamCounts::default(),
        committed_at: 0,
    }
}

fn batch() -> CommittedBatch {
    CommittedBatch::default()
}

#[tokio::test]
async fn does_not_wait_for_unannounced_batches() {
    let exchange = HandoverBuffer::default();
    let table = TableId::generate();
    assert!(exchange.take(table, &commit(1, 7, 0)).await.is_none());
    for seq in [1, 2] {
        exchange.offer(table, CommitSeq(seq), batch());
    }
    assert_eq!(exchange.inner.lock().held.len(), 1, "the merge has gone past the first");
    assert!(
        exchange.take(TableId::generate(), &commit(2, 7, 0)).await.is_none(),
        "another table's"
    );
    assert!(exchange.take(table, &commit(2, 7, 0)).await.is_some());
    assert!(exchange.take(table, &commit(2, 7, 0)).await.is_none(), "a batch is taken once");
}

#[tokio::test]
async fn waits_for_the_next_batch_of_a_remote_shard_until_one_is_lost() {
    use futures::FutureExt as _;
    let exchange = HandoverBuffer::default();
    let table = TableId::generate();
    drop(exchange.announce_remote(table, ShardId(7), 0));
    let next = commit(2, 7, 100);
    let mut taken = Box::pin(exchange.take(table, &next));
    assert!(taken.as_mut().now_or_never().is_none(), "the merge must wait");
    exchange.offer(table, CommitSeq(2), batch());
    assert!(taken.await.is_some());
    assert!(exchange.take(table, &commit(3, 7, 200)).await.is_none());
    assert!(matches!(exchange.take(table, &commit(4, 7, 300)).now_or_never(), Some(None)));
}

#[tokio::test]
async fn a_transfer_waits_for_a_slow_merge_that_will_release_credit() {
    use futures::FutureExt as _;
    let exchange = HandoverBuffer::default();
    let table = TableId::generate();
    let period = Duration::from_millis(50);
    let mut waiting = Box::pin(exchange.while_merging(table, period, std::future::pending::<()>()));
    exchange.offer(table, CommitSeq(3), batch());
    for seq in 1..5 {
        assert!(waiting.as_mut().now_or_never().is_none(), "refused before commit {seq}");
        exchange.take(table, &commit(seq, 7, 0)).await;
        tokio::time::sleep(2 * period).await;
    }
    assert_eq!(waiting.now_or_never(), Some(None), "commit 4 released no credit");
}

#[tokio::test]
async fn waits_for_an_announced_batch() {
    let exchange = Arc::new(HandoverBuffer::default());
    let table = TableId::generate();
    let pending = exchange.announce(table, ShardId(7), 100);
    let early = {
        let exchange = Arc::clone(&exchange);
        tokio::spawn(async move { exchange.take(table, &commit(3, 7, 100)).await.is_some() })
    };
    for _ in 0..100 {
        tokio::task::yield_now().await;
    }
    assert!(!early.is_finished());
    exchange.offer(table, CommitSeq(3), batch());
    drop(pending);
    assert!(early.await.unwrap());
}

#[tokio::test]
async fn waits_for_a_resent_batch_until_all_transfers_end() {
    let exchange = Arc::new(HandoverBuffer::default());
    let table = TableId::generate();
    let announcement = exchange.announce(table, ShardId(7), 100);
    let other = exchange.announce(table, ShardId(7), 100);
    drop(announcement);
    let early = {
        let exchange = Arc::clone(&exchange);
        tokio::spawn(async move { exchange.take(table, &commit(3, 7, 100)).await.is_some() })
    };
    tokio::task::yield_now().await;
    exchange.offer(table, CommitSeq(3), batch());
    drop(other);
    assert!(early.await.unwrap());
}

#[tokio::test]
async fn another_tables_batch_of_the_same_commit_is_not_waited_for() {
    let exchange = HandoverBuffer::with_timeout(Duration::from_secs(3_600));
    let _pending = exchange.announce(TableId::generate(), ShardId(7), 100);
    assert!(exchange.take(TableId::generate(), &commit(3, 7, 100)).await.is_none());
}

#[tokio::test]
async fn falls_back_to_bronze_when_an_announcement_is_dropped() {
    let exchange = Arc::new(HandoverBuffer::default());
    let table = TableId::generate();
    let pending = exchange.announce(table, ShardId(7), 100);
    let early = {
        let exchange = Arc::clone(&exchange);
        tokio::spawn(async move { exchange.take(table, &commit(3, 7, 100)).await.is_none() })
    };
    tokio::task::yield_now().await;
    drop(pending);
    assert!(early.await.unwrap());
}

#[tokio::test]
async fn falls_back_to_bronze_after_a_timeout() {
    let exchange = HandoverBuffer::with_timeout(Duration::from_millis(1));
    // The sender stalls, neither delivering nor cancelling the batch.
    let table = TableId::generate();
    let _pending = exchange.announce(table, ShardId(7), 100);
    assert!(exchange.take(table, &commit(3, 7, 100)).await.is_none());
}

#[tokio::test]
async fn drops_batches_of_reassigned_tables() {
    let dir = tempfile::tempdir().unwrap();
    let world = World::open(dir.path(), START);
    let (.., table) = world.start().await;
    let exchange = HandoverBuffer::default();
    let held_count = |exchange: &HandoverBuffer| exchange.inner.lock().held.len();
    let sweep = |node| exchange.sweep(&world.catalog.view(), NodeId(node)).unwrap();
    exchange.offer(table, CommitSeq(5), batch());
    sweep(1);
    assert_eq!(held_count(&exchange), 1, "the only node merges everything");
    for node in [1, 2] {
        world.done(Command::PutNode(a_node(node))).await;
    }
    world.done(Command::Assign { shards: vec![], buckets: vec![(table, 0, NodeId(1))] }).await;
    sweep(1);
    assert_eq!(held_count(&exchange), 1);
    world.done(Command::Assign { shards: vec![], buckets: vec![(table, 0, NodeId(2))] }).await;
    sweep(1);
    assert_eq!(held_count(&exchange), 0);
}
