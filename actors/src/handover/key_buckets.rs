//! The messages between a table's owner and the sessions of its key buckets, and the node's budget
//! for those sessions.

use std::collections::HashMap;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use futures::stream::BoxStream;
use lakewright_proto::{CommitSeq, NodeId, ShardEpoch, TableId, TenantId};
use lakewright_storage::silver::key_buckets::KeyBucketOutput;
use lakewright_storage::silver::MergeBatch;
use lakewright_storage::table::IndexRun;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::error::WorkError;

/// Identifies the state from which another node opens a key bucket's session.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct KeyBucketRequest {
    /// The tenant.
    pub tenant: TenantId,
    /// The Silver table.
    pub table: TableId,
    /// The catalog's bucket.
    pub bucket: u32,
    /// The owner's epoch.
    pub epoch: ShardEpoch,
    /// The catalog version that the owner read.
    pub catalog_version: u64,
    /// The version of the table's files and schema.
    pub table_version: u64,
    /// The runs that the owner keeps readable. A background merge may since have replaced them.
    pub index: Vec<IndexRun>,
    /// The time of the merge's change rows.
    pub now_us: i64,
}

/// A message to a key bucket's session.
pub enum KeyBucketInput {
    /// The key bucket's share of a batch.
    Rows(CommitSeq, Box<MergeBatch>),
    /// Ends the session after this commit. A stream that ends without it abandons the session.
    Finish(CommitSeq),
}

/// The messages to a key bucket's session, in commit order.
pub type KeyBucketInputs = BoxStream<'static, Result<KeyBucketInput, WorkError>>;

/// A key bucket's session. Dropping it abandons the session.
pub type KeyBucketMerge = BoxFuture<'static, Result<KeyBucketOutput, WorkError>>;

/// Counts the key buckets that this node merges, and remembers the nodes that could not.
#[derive(Default)]
pub struct KeyBucketBudget {
    used: Arc<AtomicUsize>,
    avoided: Mutex<HashMap<NodeId, Instant>>,
}

/// Reserved sessions, released on drop.
pub(crate) struct Reservation {
    used: Arc<AtomicUsize>,
    sessions: usize,
}

impl Drop for Reservation {
    fn drop(&mut self) {
        self.used.fetch_sub(self.sessions, Ordering::SeqCst);
    }
}

impl KeyBucketBudget {
    /// Reserves sessions within `limit`. It never waits, since two owners could block each other.
    pub(crate) fn reserve(&self, sessions: usize, limit: usize) -> Option<Reservation> {
        let before = self.used.fetch_add(sessions, Ordering::SeqCst);
        let reservation = Reservation { used: Arc::clone(&self.used), sessions };
        (before + sessions <= limit).then_some(reservation)
    }

    pub(crate) fn avoid(&self, node: NodeId, time: Duration) {
        self.avoided.lock().insert(node, Instant::now() + time);
    }

    pub(crate) fn avoids(&self, node: NodeId) -> bool {
        self.avoided.lock().get(&node).is_some_and(|until| Instant::now() < *until)
    }
}
