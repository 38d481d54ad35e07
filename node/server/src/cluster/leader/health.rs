//! Cluster health gauges and warnings about unassigned work.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_actors::placement::{Solution, UnitId};
use lakewright_catalog::records::{NodeRecord, NodeState};
use metrics::gauge;

use crate::platform::metric_names::{CLUSTER_BEHIND, CLUSTER_LEADER, CLUSTER_NODES};

/// Describes unassigned work, with one message per reason.
pub fn unplaced(solution: &Solution) -> Vec<String> {
    let mut by_reason: BTreeMap<String, (usize, usize)> = BTreeMap::new();
    for (unit, why) in &solution.unplaced {
        let (shards, buckets) = by_reason.entry(why.to_string()).or_default();
        match unit {
            UnitId::Shard(_) => *shards += 1,
            UnitId::Bucket(..) => *buckets += 1,
        }
    }
    by_reason
        .into_iter()
        .map(|(why, (shards, buckets))| {
            format!("{shards} shards and {buckets} buckets cannot be assigned because {why}")
        })
        .collect()
}

/// Returns a node's effective state. Without a leader to record failures, unreachable nodes count
/// as dead.
pub fn seen(node: &NodeRecord, silent: &BTreeSet<u64>) -> NodeState {
    if silent.contains(&node.id.0) { NodeState::Dead } else { node.state }
}

/// Publishes this node's view of cluster health.
#[derive(Default)]
pub struct Gauges {
    /// Nodes whose replication lag has been published.
    followed: BTreeSet<u64>,
}

impl Gauges {
    /// Updates the gauges. Only the leader knows the replication lag in `behind`.
    pub fn publish(
        &mut self,
        members: &[NodeRecord],
        leader: Option<u64>,
        behind: &BTreeMap<u64, u64>,
        silent: &BTreeSet<u64>,
    ) {
        gauge!(CLUSTER_LEADER).set(leader.unwrap_or(0) as f64);
        for (name, state) in [
            ("active", NodeState::Active),
            ("draining", NodeState::Draining),
            ("dead", NodeState::Dead),
        ] {
            let count = members.iter().filter(|n| seen(n, silent) == state).count();
            gauge!(CLUSTER_NODES, "state" => name).set(count as f64);
        }
        self.followed.extend(behind.keys());
        for node in &self.followed {
            gauge!(CLUSTER_BEHIND, "node" => node.to_string())
                .set(behind.get(node).copied().unwrap_or(0) as f64);
        }
    }
}

#[cfg(test)]
mod tests {
    //! Tests of cluster health reporting.

    use lakewright_actors::placement::Unplaced;
    use lakewright_proto::{ShardId, TableId};
    use metrics_exporter_prometheus::PrometheusBuilder;

    use super::*;
    use crate::cluster::leader::plan::tests::node;

    #[test]
    fn unassigned_work_is_grouped_by_reason() {
        let shard = |n, why| (UnitId::Shard(ShardId(n)), why);
        let bucket =
            (UnitId::Bucket(TableId(uuid::Uuid::from_u128(1)), 0), Unplaced::OnlyForQueries);
        let all = vec![
            shard(1, Unplaced::OnlyForQueries),
            shard(2, Unplaced::NoActiveNode),
            shard(3, Unplaced::OnlyForQueries),
            bucket,
        ];
        let messages = unplaced(&Solution { unplaced: all, ..Default::default() });
        let expected = [
            "2 shards and 1 buckets cannot be assigned because all active nodes are query-only \
             (labelled query but not ingest)",
            "1 shards and 0 buckets cannot be assigned because no node is active",
        ];
        assert_eq!(messages, expected);
    }

    #[test]
    fn former_leader_resets_replication_lag() {
        let recorder = PrometheusBuilder::new().build_recorder();
        let handle = recorder.handle();
        let members = [
            node(1, "", NodeState::Active),
            node(2, "", NodeState::Active),
            node(3, "", NodeState::Dead),
        ];
        let mut gauges = Gauges::default();
        let mut messages = |leader, behind: &[(u64, u64)], silent: &[u64]| {
            let silent = silent.iter().copied().collect();
            metrics::with_local_recorder(&recorder, || {
                gauges.publish(&members, leader, &behind.iter().copied().collect(), &silent)
            });
            handle.render()
        };
        let text = messages(Some(1), &[(1, 0), (3, 70)], &[]);
        for line in [
            "leader 1",
            "nodes{state=\"active\"} 2",
            "nodes{state=\"dead\"} 1",
            "behind_entries{node=\"3\"} 70",
        ] {
            assert!(text.contains(&format!("lakewright_cluster_{line}\n")), "{line}: {text}");
        }
        let text = messages(None, &[], &[2, 3]);
        assert!(
            text.contains("nodes{state=\"dead\"} 2\n"),
            "unreachable node 2 must count as dead: {text}"
        );
        assert!(
            text.contains("behind_entries{node=\"3\"} 0\n")
                && text.contains("lakewright_cluster_leader 0\n"),
            "{text}"
        );
    }
}
