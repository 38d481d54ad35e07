//! Pure functions for failure detection and voter selection.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::{Duration, Instant};

use lakewright_actors::placement::labelled;
use lakewright_catalog::records::{NodeRecord, NodeState};
use lakewright_proto::NodeId;
use lakewright_raft::members::MembershipView;

use crate::cluster::heartbeat::HeartbeatHistory;

/// A node is dead after this long without a heartbeat, or without progress while it lags. This
/// tolerates five lost heartbeats.
pub const DEAD_AFTER: Duration = Duration::from_millis(3_000);
/// The least time that a replaced leader has to report to its successor.
const PREDECESSOR_GRACE: Duration = Duration::from_millis(250);
/// More voters make a cluster slower and hardly safer.
const MAX_VOTERS: usize = 5;
/// Maximum replication lag of a new voter, in entries.
const CLOSE: u64 = 5_000;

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
        let known = |n: &NodeRecord| {
            self.records.get(&n.id).copied().filter(|(since, _)| *since == n.since)
        };
        let changed = (!self.records.is_empty()).then_some(now);
        self.records =
            nodes.iter().map(|n| (n.id, known(n).unwrap_or((n.since, changed)))).collect();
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

/// Returns a new voter set if it should change. The set has an odd size of at most five and
/// includes `leader`. Healthy voters stay. A dead voter stays unless it can be replaced, since it
/// may return and a smaller set tolerates fewer failures.
pub fn voters(nodes: &[NodeRecord], roll: &MembershipView, leader: u64) -> Option<BTreeSet<u64>> {
    let by_id: BTreeMap<u64, &NodeRecord> = nodes.iter().map(|n| (n.id.0, n)).collect();
    // A node that is draining for an upgrade can still vote.
    let works = |id: &u64| {
        by_id.get(id).is_some_and(|n| matches!(n.state, NodeState::Active | NodeState::Draining))
    };
    let close =
        |id: &u64| roll.voters.contains(id) || roll.behind.get(id).is_some_and(|b| *b <= CLOSE);
    let able: Vec<u64> = roll.nodes.keys().filter(|id| works(id) && close(id)).copied().collect();
    let dead: Vec<u64> = roll
        .voters
        .iter()
        .filter(|id| by_id.get(id).is_some_and(|n| n.state == NodeState::Dead))
        .copied()
        .collect();
    let count = able.len() + dead.len();
    let count = (count.saturating_sub(1) / 2 * 2 + usize::from(count > 0)).min(MAX_VOTERS);
    let mut chosen = BTreeSet::new();
    let mut zones: BTreeMap<&str, usize> = BTreeMap::new();
    let mut left = able;
    while chosen.len() < count && !left.is_empty() {
        let rank = |id: &u64| {
            let node = by_id[id];
            let passing = node.state == NodeState::Draining || labelled(&node.labels, "spot");
            let crowded = if node.zone.is_empty() {
                0
            } else {
                zones.get(node.zone.as_str()).copied().unwrap_or(0)
            };
            (*id != leader, passing, !roll.voters.contains(id), crowded, *id)
        };
        let Some(best) = left.iter().copied().min_by_key(rank) else { break };
        left.retain(|id| *id != best);
        *zones.entry(by_id[&best].zone.as_str()).or_default() += 1;
        chosen.insert(best);
    }
    chosen.extend(dead.into_iter().take(count.saturating_sub(chosen.len())));
    (!chosen.is_empty() && chosen != roll.voters).then_some(chosen)
}

#[cfg(test)]
mod history;
#[cfg(test)]
pub(crate) mod tests;
