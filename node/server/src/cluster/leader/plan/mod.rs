//! Pure functions for failure detection and voter selection.

pub mod voters;

use std::collections::{BTreeSet, HashMap};
use std::time::{Duration, Instant};

use lakewright_catalog::records::{NodeRecord, NodeState};
use lakewright_proto::NodeId;

use crate::cluster::heartbeat_tracker::HeartbeatHistory;

/// A node is dead after this long without a heartbeat, or without progress while it lags. This
/// tolerates five lost heartbeats.
pub const DEAD_AFTER: Duration = Duration::from_millis(3_000);
/// The least time that a replaced leader has to report to its successor.
const PREDECESSOR_GRACE: Duration = Duration::from_millis(250);

/// Tracks when the leader saw each node record change. A starting node registers before its first
/// heartbeat, so earlier silence or shutdown notices must be ignored.
#[derive(Default)]
pub struct NodeChanges {
    records: HashMap<NodeId, (i64, Option<Instant>)>,
    /// The leader that this node last followed, and its last contact.
    predecessor: Option<(NodeId, Instant)>,
}

impl NodeChanges {
    /// Resets the records while this node is not the leader. `contact` is `None` in an election.
    pub fn follow(&mut self, contact: Option<(NodeId, Instant)>) {
        let has_led = !std::mem::take(&mut self.records).is_empty();
        self.predecessor = contact.or(self.predecessor.filter(|_| !has_led));
    }

    /// Returns whether the previous leader missed heartbeats recently, so that a failover may be in
    /// progress.
    pub fn expects_failover(&self, now: Instant) -> bool {
        let window = DEAD_AFTER / 2..DEAD_AFTER * 3;
        self.predecessor.is_some_and(|(_, at)| window.contains(&now.saturating_duration_since(at)))
    }

    /// Returns when the silence of a node that has not reported began. The silence that caused the
    /// election counts, so that a failed leader does not cost two timeouts.
    fn unheard_since(&self, node: NodeId, listening: Instant, now: Instant) -> Instant {
        let could_report = now.saturating_duration_since(listening) > PREDECESSOR_GRACE;
        self.predecessor.filter(|(id, _)| *id == node && could_report).map_or(listening, |p| p.1)
    }

    /// Records the current node states.
    pub fn observe(&mut self, nodes: &[NodeRecord], now: Instant) {
        let recorded = |n: &NodeRecord| {
            self.records.get(&n.id).copied().filter(|(since, _)| *since == n.since)
        };
        let changed = (!self.records.is_empty()).then_some(now);
        self.records =
            nodes.iter().map(|n| (n.id, recorded(n).unwrap_or((n.since, changed)))).collect();
    }
}

/// Returns the state changes implied by the heartbeats. Timeouts count from the start of quorum
/// contact, so a new, stalled or partitioned leader gives every node but its predecessor a full
/// window.
pub fn states(
    nodes: &[NodeRecord],
    seen: &NodeChanges,
    heard: &HeartbeatHistory,
    voters: &BTreeSet<u64>,
    now: Instant,
) -> Vec<(NodeId, NodeState)> {
    let Some(since) = heard.listening(voters, now) else { return Vec::new() };
    let silent = |at: Instant| now.saturating_duration_since(at) > DEAD_AFTER;
    let mut out = Vec::new();
    for node in nodes {
        let beat = heard.beats.get(&node.id.0);
        let leaving = beat.is_some_and(|b| b.leaving);
        let changed = seen.records.get(&node.id).and_then(|(_, at)| *at);
        let left = leaving && beat.is_some_and(|b| changed.is_none_or(|at| b.at >= at));
        let last = beat.map_or(seen.unheard_since(node.id, since, now), |b| b.followed.max(since));
        match node.state {
            NodeState::Active | NodeState::Draining
                if left || (silent(last) && changed.is_none_or(silent)) =>
            {
                out.push((node.id, NodeState::Dead));
            }
            // A node that recovers from a partition does not register again.
            NodeState::Dead if !leaving && beat.is_some_and(|b| !silent(b.followed)) => {
                out.push((
                    node.id,
                    if node.was_draining { NodeState::Draining } else { NodeState::Active },
                ));
            }
            _ => {}
        }
    }
    out
}

#[cfg(test)]
mod history;
#[cfg(test)]
pub(crate) mod tests;
