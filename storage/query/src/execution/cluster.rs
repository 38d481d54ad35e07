//! The other nodes, and the distributed queries that run on this one.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use datafusion_distributed::Worker;
use lakewright_proto::{Error, NodeId};
use lakewright_sql::cancel::CancelGuard;
use lakewright_storage::shares::TenantShare;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::Instant;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use uuid::Uuid;

use crate::execution::memory::budget::DiskShare;

/// The nodes that can run parts of a query.
pub trait Workers: Send + Sync {
    /// Returns the nodes that accept tasks, which normally include this one.
    fn nodes(&self) -> Vec<NodeId>;

    /// Returns a channel to the [`WorkerService`] of another node. Streams on it can stall, so its
    /// connection window must be far larger than its stream window.
    fn channel(&self, node: NodeId) -> Result<Channel, Error>;

    /// Adds this node's credentials to a call.
    fn stamp(&self, metadata: &mut MetadataMap);
}

/// A node's state for distributed queries.
#[derive(Default)]
pub(crate) struct Cluster {
    pub(crate) workers: OnceLock<Arc<dyn Workers>>,
    pub(crate) queries: Mutex<HashMap<Uuid, Weak<Running>>>,
}

/// A query's tasks on this node. Dropping it cancels them.
pub(crate) struct Running {
    /// A worker frees finished plans only during later calls, so each query has its own.
    pub worker: Worker,
    pub limits: Limits,
    pub(crate) _alive: watch::Sender<()>,
    pub(crate) _cancel: CancelGuard,
}

/// The limits of a query on one node.
#[derive(Clone)]
pub(crate) struct Limits {
    pub share: TenantShare,
    pub(crate) disk: DiskShare,
    pub(crate) started: Instant,
    pub(crate) timeout: Duration,
    /// Closes when the query ends.
    pub(crate) alive: watch::Receiver<()>,
}
