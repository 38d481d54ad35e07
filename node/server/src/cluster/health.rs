//! This node's health, derived from leader contact, store access, draining and shutdown.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use lakewright_actors::placement::merging_nodes;
use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Nodes;
use lakewright_catalog::records::{NodeRecord, NodeState, Site};
use lakewright_proto::{Advise as _, Message, NodeId, Step, TenantId};
use lakewright_raft::RaftMetaLog;
use parking_lot::Mutex;

use super::clock_reading::Reading;
use crate::config::Config;

/// A node stays ready for this long without a leader, so that an election does not affect clients.
const ELECTION_GRACE: Duration = Duration::from_secs(10);

/// Whether clients should be sent to a node, or else the first reason against it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Readiness {
    /// The node should receive clients.
    Ready,
    /// The process is shutting down.
    Stopping,
    /// The node does not receive the changes of a leader.
    NoLeader,
    /// The node cannot read the object store.
    NoStore,
    /// An operator has drained the node.
    Draining,
}

impl Readiness {
    /// Returns the text shown to unauthenticated callers.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Ready => "ready",
            Self::Stopping => "stopping",
            Self::NoLeader => "no leader",
            Self::NoStore => "no object store",
            Self::Draining => "draining",
        }
    }
}

/// The health state of this node.
pub struct Health {
    log: RaftMetaLog,
    has_disposable_key: bool,
    contact: Mutex<Instant>,
    /// When an operator allowed reads without a leader, and for how long.
    lifted: Mutex<(Instant, Duration)>,
    is_stopping: AtomicBool,
}

impl Health {
    /// Creates the state of a node that has just caught up with its leader.
    pub(super) fn new(log: RaftMetaLog, config: &Config) -> Self {
        let now = Instant::now();
        Self {
            log,
            has_disposable_key: config.has_disposable_key(),
            contact: Mutex::new(now),
            lifted: Mutex::new((now, Duration::ZERO)),
            is_stopping: AtomicBool::new(false),
        }
    }

    /// Records that this node follows a leader that has a quorum.
    pub(super) fn record_contact(&self) {
        *self.contact.lock() = Instant::now();
    }

    /// Records the start of shutdown.
    pub fn record_stopping(&self) {
        self.is_stopping.store(true, Ordering::Relaxed);
    }

    /// Lets the node serve without a leader for `period`, replacing any earlier period.
    pub fn serve_without_leader(&self, period: Duration) {
        *self.lifted.lock() = (Instant::now(), period);
    }

    fn lifted_for(&self) -> Duration {
        let (since, period) = *self.lifted.lock();
        period.saturating_sub(since.elapsed())
    }

    /// Returns whether an operator allows reads without a leader.
    pub(super) fn serves_without_leader(&self) -> bool {
        !self.lifted_for().is_zero()
    }

    /// Returns whether the node has had no contact with a leader for longer than an election takes.
    pub(super) fn is_isolated(&self) -> bool {
        self.contact.lock().elapsed() > ELECTION_GRACE && !self.log.is_alone()
    }

    /// Returns whether clients should be sent to this node.
    pub fn readiness(&self, services: &Services) -> Readiness {
        if self.is_stopping.load(Ordering::Relaxed) {
            Readiness::Stopping
        } else if self.is_isolated() && !self.serves_without_leader() {
            Readiness::NoLeader
        } else if services.outages.unreadable().is_some() {
            Readiness::NoStore
        } else if is_draining(services) {
            Readiness::Draining
        } else {
            Readiness::Ready
        }
    }

    /// Returns a warning if the loss of the nodes' disks could prevent a restore.
    pub fn key_warning(&self, services: &Services) -> Option<Message> {
        let cluster = services.catalog.view().cluster().ok()??;
        let message = "the cluster key has never been exported, and the lake cannot be restored \
                       without it; copy cluster.key from a node's data directory to a safe place";
        (self.has_disposable_key && cluster.exported_key != Some(cluster.key_fingerprint))
            .then(|| message.advise(", then run `{}`", [Step::VerifyKey]))
    }

    /// Describes what needs attention. `viewer` is `None` for system administrators.
    pub fn problems(&self, services: &Services, viewer: Option<TenantId>) -> Vec<Message> {
        let mut problems: Vec<Message> = Vec::new();
        if self.log.leader_id().is_none() || self.is_isolated() {
            let refused =
                if self.serves_without_leader() { "writes" } else { "queries and writes" };
            let error = self.log.no_leader_error();
            problems
                .push(error.within(|cause| format!("{refused} are unavailable: {cause}")).into());
            let seconds = self.lifted_for().as_secs();
            if seconds > 0 {
                problems.push(
                    format!("an operator has allowed stale reads for another {seconds} s").into(),
                );
            }
        }
        problems.extend(services.outages.problem(viewer).map(Message::from));
        if awaits_decision(services, viewer) {
            problems.push(Site::undecided());
        }
        let clock = Reading::take(&services.catalog).ok().and_then(Reading::problem);
        problems.extend(clock.map(|(_, message)| message));
        if is_draining(services) {
            let resume = Step::ResumeNode.on(services.node);
            problems.push("the node is draining".advise("; undo this with `{}`", [resume]));
        }
        problems
    }
}

/// Returns whether integrations are paused until the lake is declared moved or cloned.
fn awaits_decision(services: &Services, viewer: Option<TenantId>) -> bool {
    let view = services.catalog.view();
    view.site().is_ok_and(|site| site.is_undecided())
        && view.paused_integrations(viewer).is_ok_and(|paused| !paused.is_empty())
}

fn is_draining(services: &Services) -> bool {
    let node = services.catalog.view().get::<Nodes>(&services.node);
    matches!(node, Ok(Some(node)) if node.state == NodeState::Draining)
}

/// Returns the nodes that work should leave: those without the store, if another can take it.
pub(super) fn avoided(
    members: &[NodeRecord],
    lacks_store: impl Fn(u64) -> bool,
) -> BTreeSet<NodeId> {
    let (lacking, others): (Vec<_>, Vec<_>) =
        members.iter().cloned().partition(|node| lacks_store(node.id.0));
    if merging_nodes(&others).is_empty() {
        return BTreeSet::new();
    }
    lacking.into_iter().map(|node| node.id).collect()
}

#[cfg(test)]
mod tests {
    //! Tests of placement during store outages.

    use super::*;
    use crate::cluster::leader::plan::tests::node;

    #[test]
    fn work_stays_unless_a_node_with_the_store_can_take_it() {
        let mut nodes = [1, 2, 3].map(|id| node(id, "", NodeState::Active));
        assert_eq!(avoided(&nodes, |id| id < 3), BTreeSet::from([NodeId(1), NodeId(2)]));
        assert!(avoided(&nodes, |_| true).is_empty());
        nodes[2].labels.insert("query".into(), String::new());
        assert!(avoided(&nodes, |id| id < 3).is_empty());
    }
}
