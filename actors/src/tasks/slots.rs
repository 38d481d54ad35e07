//! Gives each split of one input a core. Every node counts as having `ingest.splits_per_node`.

use std::collections::HashMap;
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use lakewright_proto::{NodeId, TenantId};
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::other_nodes;
use crate::error::WorkError;
use crate::services::{Services, metrics};

/// The splits that another node gets beyond its cores, which would otherwise wait for transfers.
const IN_TRANSIT: usize = 1;

/// What is done with the splits.
#[derive(Clone, Copy)]
pub(crate) enum Stage {
    Examine,
    Ingest,
    Rebuild,
    Index,
}

impl Stage {
    fn name(self) -> &'static str {
        match self {
            Self::Examine => "examine",
            Self::Ingest => "ingest",
            Self::Rebuild => "rebuild",
            Self::Index => "index",
        }
    }
}

/// The cores that work on one input. Other inputs have their own, so no tenant waits for another.
pub(crate) struct Slots {
    pub services: Arc<Services>,
    pub tenant: TenantId,
    stage: Stage,
    /// The splits that run on each node.
    running: Mutex<HashMap<NodeId, usize>>,
    freed: Notify,
    /// The number of splits so far. Its lock starts them in order.
    started: tokio::sync::Mutex<usize>,
}

struct Slot<'a> {
    slots: &'a Slots,
    node: NodeId,
}

impl Drop for Slot<'_> {
    fn drop(&mut self) {
        *self.slots.running.lock().entry(self.node).or_insert(1) -= 1;
        self.slots.services.tasks.own_splits.fetch_sub(1, Ordering::Relaxed);
        self.slots.freed.notify_one();
    }
}

impl Slots {
    pub fn new(services: &Arc<Services>, tenant: TenantId, stage: Stage) -> Arc<Self> {
        Arc::new(Self {
            services: Arc::clone(services),
            tenant,
            stage,
            running: Mutex::default(),
            freed: Notify::new(),
            started: tokio::sync::Mutex::new(0),
        })
    }

    /// Returns the number of splits that can run at a time.
    pub fn count(&self) -> Result<usize, WorkError> {
        let cores = self.services.options.splits_per_node;
        Ok(other_nodes(&self.services)?.len() * (cores + IN_TRANSIT) + cores)
    }

    /// Waits for a free core.
    async fn take(&self, may_leave: bool) -> Result<Slot<'_>, WorkError> {
        let mut started = self.started.lock().await;
        *started += 1;
        loop {
            let mut others = if may_leave { other_nodes(&self.services)? } else { Vec::new() };
            let first = *started % others.len().max(1);
            others.rotate_left(first);
            if let Some(node) = self.occupy(others) {
                self.services.tasks.own_splits.fetch_add(1, Ordering::Relaxed);
                return Ok(Slot { slots: self, node });
            }
            self.freed.notified().await;
        }
    }

    /// Chooses the idlest of the other nodes. This one comes last, because it also reads the input.
    fn occupy(&self, others: Vec<NodeId>) -> Option<NodeId> {
        let mut running = self.running.lock();
        let cores = self.services.options.splits_per_node;
        let count = |node: &NodeId| running.get(node).copied().unwrap_or(0);
        let other = others.into_iter().min_by_key(count).filter(|n| count(n) < cores + IN_TRANSIT);
        let node = other.or(Some(self.services.node).filter(|node| count(node) < cores))?;
        *running.entry(node).or_default() += 1;
        Some(node)
    }

    /// Runs a split on a free core. It runs `here` if the other node declines, which `there` reports
    /// as `None`, or fails.
    pub async fn run<T, Remote: Future<Output = Result<Option<T>, WorkError>>>(
        &self,
        may_leave: bool,
        there: impl FnOnce(NodeId) -> Remote,
        here: impl Future<Output = Result<T, WorkError>>,
    ) -> Result<T, WorkError> {
        let slot = self.take(may_leave).await?;
        if slot.node != self.services.node {
            match Box::pin(there(slot.node)).await {
                Ok(Some(result)) => {
                    self.record("remote");
                    return Ok(result);
                }
                Ok(None) => {}
                Err(e) => self.report_failure(slot.node, &e),
            }
        }
        self.record("local");
        Box::pin(here).await
    }

    /// Leaves out the node of a split that must be repeated.
    pub fn report_failure(&self, node: NodeId, error: &WorkError) {
        tracing::warn!(%node, %error, stage = self.stage.name(), "repeating a split on this node");
        self.services.tasks.avoid(node);
        self.record("failed");
    }

    fn record(&self, outcome: &'static str) {
        metrics::split(&self.services, self.tenant, self.stage.name(), outcome);
    }
}
