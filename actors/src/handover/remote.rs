//! Handover to a merge on another node. A batch is sent during its Bronze commit and becomes usable
//! once the commit has a number. If it is lost, or rejected for lack of credit, the merge reads
//! Bronze instead.

use std::sync::Arc;

use futures::future::BoxFuture;
use lakewright_proto::{CommitSeq, NodeId, ShardId, TableId, TenantId};
use lakewright_storage::silver::MergeBatch;
use tokio::sync::{mpsc, oneshot};

use super::call::{Message, Messages};
use super::credit::Permit;
use crate::error::WorkError;

/// One Silver table's rows, sent to another node while their Bronze commit is in progress.
pub struct RemoteBatch {
    /// The tenant.
    pub tenant: TenantId,
    /// The Silver table.
    pub table: TableId,
    /// The shard that read them.
    pub shard: ShardId,
    /// The commit's first offset.
    pub first_offset: u64,
    /// The size of the source payloads.
    pub bytes: u64,
    /// The rows, in offset order.
    pub batches: Vec<MergeBatch>,
    /// Local credit, held until the rows are delivered or rejected.
    pub permits: Vec<Arc<Permit>>,
}

/// Confirms an outbound batch. Dropping the ticket makes the receiver discard the batch.
pub struct CommitTicket(oneshot::Sender<CommitSeq>);

impl CommitTicket {
    /// Creates a ticket and the channel that receives its commit number.
    pub fn new() -> (Self, oneshot::Receiver<CommitSeq>) {
        let (tx, rx) = oneshot::channel();
        (Self(tx), rx)
    }

    /// Confirms the batch with its commit number.
    pub fn committed(self, seq: CommitSeq) {
        // The batch may already have been rejected.
        let _ = self.0.send(seq);
    }
}

/// Sends batches to other nodes.
pub trait RemoteHandover: Send + Sync + 'static {
    /// Sends a batch without blocking.
    fn post(&self, to: NodeId, outbound: RemoteBatch) -> CommitTicket;

    /// Returns whether messages to a node leave this machine.
    fn is_on_another_machine(&self, _node: NodeId) -> bool {
        false
    }

    /// Starts the call of a [task](crate::tasks) on another node, and returns its responses.
    fn call(
        &self,
        _to: NodeId,
        _sent: mpsc::Receiver<Message>,
    ) -> BoxFuture<'static, Result<Messages, WorkError>> {
        Box::pin(async { Err(WorkError::restart("this node has no peers")) })
    }
}

/// The no-op implementation for a single node.
pub struct NoRemoteHandover;

impl RemoteHandover for NoRemoteHandover {
    fn post(&self, _: NodeId, _: RemoteBatch) -> CommitTicket {
        CommitTicket::new().0
    }
}
