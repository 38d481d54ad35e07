//! Selects the node that runs a tenant's background jobs.

use std::collections::BTreeSet;

use lakewright_catalog::records::{NodeRecord, NodeState};
use lakewright_proto::{NodeId, TenantId};
use xxhash_rust::xxh3::xxh3_64;

/// Returns the nodes that can be homes: the active ones, or without any, the draining ones. Every
/// node computes the same list, so that none takes itself for a home beside another.
pub fn home_candidates(members: &[NodeRecord], avoided: &BTreeSet<NodeId>) -> Vec<NodeId> {
    let in_state = |state: NodeState| -> Vec<NodeId> {
        let ids = members.iter().filter(|node| node.state == state).map(|node| node.id);
        ids.filter(|id| !avoided.contains(id)).collect()
    };
    let active = in_state(NodeState::Active);
    if active.is_empty() { in_state(NodeState::Draining) } else { active }
}

/// Selects a tenant's home among `nodes` by rendezvous hashing, regardless of their
/// order. A membership change moves only that node's share of tenants, spread evenly.
pub fn home(tenant: TenantId, nodes: &[NodeId]) -> Option<NodeId> {
    let drawn = |node: &NodeId| {
        let mut bytes = [0; 24];
        bytes[..16].copy_from_slice(tenant.as_bytes());
        bytes[16..].copy_from_slice(&node.0.to_le_bytes());
        (xxh3_64(&bytes), *node)
    };
    nodes.iter().map(drawn).max().map(|(_, node)| node)
}

#[cfg(test)]
mod tests {
    //! Tests of distribution and stability.

    use uuid::Uuid;

    use super::*;

    const TENANTS: u128 = 10_000;

    fn homes(nodes: &[u64]) -> Vec<Option<NodeId>> {
        let nodes: Vec<NodeId> = nodes.iter().copied().map(NodeId).collect();
        (0..TENANTS).map(|t| home(TenantId(Uuid::from_u128(t)), &nodes)).collect()
    }

    #[test]
    fn tenants_spread_evenly_regardless_of_node_order() {
        let all = homes(&[1, 2, 3, 4, 5]);
        for node in 1..=5 {
            let there = all.iter().filter(|h| **h == Some(NodeId(node))).count();
            assert!((1_850..2_150).contains(&there), "node {node} has {there} of 10,000 tenants");
        }
        assert_eq!(all, homes(&[4, 2, 5, 1, 3]));
        assert!(homes(&[]).iter().all(Option::is_none));
    }

    #[test]
    fn node_failure_redistributes_only_its_tenants() {
        let before = homes(&[1, 2, 3, 4, 5]);
        let after = homes(&[1, 2, 4, 5]);
        let mut gained = [0; 6];
        for (before, after) in before.iter().zip(&after) {
            if *before == Some(NodeId(3)) {
                gained[after.map_or(0, |n| n.0 as usize)] += 1;
            } else {
                assert_eq!(before, after);
            }
        }
        assert!([1, 2, 4, 5].iter().all(|n| (400..600).contains(&gained[*n])), "{gained:?}");
    }
}
