//! Runs large queries on several nodes, with `datafusion-distributed`.
//!
//! The node that receives a query is its [`coordinator`]. It cuts the physical plan into
//! [`stages`], whose tasks run on one [`worker`] each. A task's plan lists its files and deletion
//! vectors, so all nodes read the same snapshot.

mod channels;
mod codec;
mod coordinator;
mod errors;
mod explain;
mod operators;
mod service;
mod size;
mod stages;
mod worker;

use std::collections::HashMap;
use std::sync::{Arc, OnceLock, Weak};

use datafusion::physical_plan::ExecutionPlan;
use lakewright_proto::{Error, NodeId};
use parking_lot::Mutex;
use tonic::metadata::MetadataMap;
use tonic::transport::Channel;
use uuid::Uuid;

use crate::engine::QueryEngine;
#[cfg(test)]
pub(crate) use codec::{reject_plain_scans, Codec};
pub use service::WorkerService;
#[cfg(test)]
pub(crate) use size::scanned_rows;

type Plan = Arc<dyn ExecutionPlan>;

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
    workers: OnceLock<Arc<dyn Workers>>,
    queries: Mutex<HashMap<Uuid, Weak<worker::Running>>>,
}

impl QueryEngine {
    /// Lets this engine and its clones distribute queries. Only the first call has an effect.
    pub fn set_workers(&self, workers: Arc<dyn Workers>) {
        self.cluster.workers.get_or_init(|| workers);
    }

    /// Returns the service that runs the tasks of other nodes. It trusts the caller to name the
    /// tenant, so only authenticated nodes may reach it.
    pub fn worker_service(&self) -> WorkerService {
        WorkerService(self.clone())
    }
}
