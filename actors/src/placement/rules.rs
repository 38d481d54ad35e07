//! Determines the eligible nodes for a unit from labels.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_catalog::records::{NodeRecord, NodeState};
use lakewright_proto::NodeId;

use super::{PlacementNode, Unplaced};

/// Returns whether a label is set. Any value but `false` and `0` counts, including an empty one.
pub fn labelled(labels: &BTreeMap<String, String>, label: &str) -> bool {
    labels.get(label).is_some_and(|value| value != "false" && value != "0")
}

/// Returns the members that may merge.
pub fn merging_nodes(members: &[NodeRecord]) -> Vec<NodeId> {
    let node = |member: &NodeRecord| PlacementNode {
        id: member.id,
        zone: member.zone.clone(),
        labels: member.labels.clone(),
        takes_work: member.state == NodeState::Active,
        spare: 0.0,
    };
    let nodes: Vec<_> = members.iter().map(node).collect();
    let nodes: Vec<_> = nodes.iter().collect();
    let allowed = allowed(&nodes, true, &BTreeMap::new(), &BTreeSet::new()).unwrap_or_default();
    allowed.into_iter().map(|n| nodes[n].id).collect()
}

/// Returns the indexes of the nodes that are eligible for a shard or bucket.
pub(super) fn allowed(
    nodes: &[&PlacementNode],
    bucket: bool,
    wants: &BTreeMap<String, String>,
    refused_by: &BTreeSet<NodeId>,
) -> Result<Vec<usize>, Unplaced> {
    let has = |n: &usize, label| labelled(&nodes[*n].labels, label);
    let mut allowed: Vec<usize> = (0..nodes.len()).filter(|n| nodes[*n].takes_work).collect();
    if allowed.is_empty() {
        return Err(Unplaced::NoActiveNode);
    }
    if allowed.iter().any(|n| has(n, "ingest")) {
        allowed.retain(|n| has(n, "ingest"));
    } else {
        allowed.retain(|n| !has(n, "query"));
    }
    if allowed.is_empty() {
        return Err(Unplaced::OnlyForQueries);
    }
    allowed
        .retain(|n| wants.iter().all(|(label, value)| nodes[*n].labels.get(label) == Some(value)));
    if allowed.is_empty() {
        return Err(Unplaced::NoSuchLabels);
    }
    allowed.retain(|n| !refused_by.contains(&nodes[*n].id));
    if allowed.is_empty() {
        return Err(Unplaced::Refused);
    }
    // Spot nodes can disappear at any time, so they get buckets only as a last resort.
    if bucket && !allowed.iter().all(|n| has(n, "spot")) {
        allowed.retain(|n| !has(n, "spot"));
    }
    Ok(allowed)
}
