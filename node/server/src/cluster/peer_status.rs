//! Peer status that is not in the catalog. It comes from the leader, or from probes if there is
//! none.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use lakewright_api::cluster::{Known, Refusal};
use lakewright_catalog::records::NodeRecord;
use lakewright_proto::ConnectorId;
use parking_lot::Mutex;

/// The latest peer status known to this node.
#[derive(Debug, Default)]
pub struct PeerStatus {
    /// The status of each node, as reported by the leader.
    pub(super) known: Mutex<Vec<Known>>,
    /// Nodes that were unreachable while there was no leader.
    pub(super) silent: Mutex<BTreeSet<u64>>,
}

impl PeerStatus {
    /// Returns a node's replication lag in entries.
    pub fn behind(&self, node: u64) -> Option<u64> {
        self.known.lock().iter().find(|k| k.node == node).map(|k| k.behind)
    }

    /// Returns a node's clock offset from the leader in microseconds.
    pub fn clock_ahead(&self, node: u64) -> i64 {
        self.known.lock().iter().find(|k| k.node == node).map_or(0, |k| k.clock_ahead)
    }

    /// Returns a node's work in progress, or `None` until it has counted that in its present state.
    pub fn in_progress(&self, node: &NodeRecord) -> Option<BTreeMap<String, u64>> {
        let heartbeats = self.known.lock();
        // The node or the leader may be of a release that does not count.
        let Some(report) = &heartbeats.iter().find(|k| k.node == node.id.0)?.in_progress else {
            return Some(BTreeMap::new());
        };
        (report.state_since == node.since).then(|| report.counts.clone().into_iter().collect())
    }

    /// Returns whether a node cannot use the object store.
    pub fn lacks_store(&self, node: u64) -> bool {
        self.known.lock().iter().any(|k| k.node == node && k.lacks_store)
    }

    /// Returns the connectors whose source each node is not allowed to read.
    pub fn refusals(&self) -> HashMap<u64, Vec<(ConnectorId, u64)>> {
        self.known.lock().iter().map(|k| (k.node, refusals(&k.refusals))).collect()
    }

    /// Clears the probe results once a leader detects failures again.
    pub(super) fn clear_unreachable(&self) {
        self.silent.lock().clear();
    }

    /// Returns the nodes that are unreachable while there is no leader.
    pub fn silent(&self) -> BTreeSet<u64> {
        self.silent.lock().clone()
    }
}

pub(super) fn refusals(all: &[Refusal]) -> Vec<(ConnectorId, u64)> {
    all.iter().filter_map(|r| Some((r.connector.parse().ok()?, r.version))).collect()
}
