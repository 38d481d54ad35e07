//! The leader's record of the heartbeats that it has received.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::{Duration, Instant};

use lakewright_actors::placement::UnitId;
use lakewright_api::cluster::{BeatRequest, InProgress, Known, Refusal, UnitLoad};
use lakewright_proto::{ConnectorId, ShardId};
use lakewright_raft::members::MembershipView;
use parking_lot::Mutex;

use super::membership::duplicates::{DuplicateNodeDetector, NodeIdentity};
use super::peer_status::refusals;

/// A voter with no heartbeat for this long is unreachable, because it failed or this node is
/// partitioned.
const MAX_HEARTBEAT_AGE: Duration = Duration::from_secs(2);

/// The leader's in-memory heartbeat state, which is reset when leadership changes.
#[derive(Default)]
pub struct HeartbeatTracker {
    pub(super) heard: Mutex<HeartbeatHistory>,
    twins: Mutex<DuplicateNodeDetector>,
    /// Nodes that must resynchronize a diverged catalog.
    wrong: Mutex<BTreeSet<u64>>,
}

/// The latest heartbeats and the start of uninterrupted quorum contact.
#[derive(Clone, Debug, Default)]
pub struct HeartbeatHistory {
    /// The latest heartbeat of each node.
    pub beats: HashMap<u64, Beat>,
    pub(super) since: Option<Instant>,
}

impl HeartbeatHistory {
    /// Records a heartbeat.
    pub fn take(&mut self, node: u64, mut beat: Beat, voters: &BTreeSet<u64>) {
        let now = beat.at;
        if let Some(before) = self.beats.get(&node)
            && !beat.is_current
            && beat.catalog_at == before.catalog_at
        {
            beat.followed = before.followed;
        }
        self.since = self.listening(voters, now);
        self.beats.insert(node, beat);
        if self.since.is_none() && self.has_quorum_contact(voters, now) {
            self.since = Some(now);
        }
    }

    /// Returns when uninterrupted contact with a majority of voters, including this node, began.
    /// After a stall or partition, other nodes need time to report before they can be declared
    /// dead.
    pub fn listening(&self, voters: &BTreeSet<u64>, now: Instant) -> Option<Instant> {
        self.since.filter(|_| self.has_quorum_contact(voters, now))
    }

    fn has_quorum_contact(&self, voters: &BTreeSet<u64>, now: Instant) -> bool {
        let is_heard = |id: &&u64| {
            self.beats
                .get(id)
                .is_some_and(|b| now.saturating_duration_since(b.at) <= MAX_HEARTBEAT_AGE)
        };
        voters.iter().filter(is_heard).count() * 2 > voters.len()
    }
}

/// A node's latest heartbeat.
#[derive(Clone, Debug)]
pub struct Beat {
    /// The arrival time.
    pub at: Instant,
    /// When its catalog was last current or advancing. In a one-way partition, heartbeats arrive
    /// while replication and work are stalled.
    pub followed: Instant,
    /// Whether its catalog is up to date.
    pub is_current: bool,
    /// Identifies its catalog's log position.
    pub catalog_at: u64,
    /// Its cluster address.
    pub address: String,
    /// The load of each work unit in bytes per second.
    pub loads: Vec<(UnitId, f64)>,
    /// Whether it is shutting down gracefully.
    pub leaving: bool,
    /// Whether it cannot use the object store.
    pub lacks_store: bool,
    /// The number of available cores, or 0 if unknown.
    pub cores: u32,
    /// Connectors whose source it is not allowed to read, with their configuration versions.
    pub refusals: Vec<(ConnectorId, u64)>,
    /// Its clock offset from the leader in microseconds.
    pub clock_ahead: i64,
    /// Whether its catalog matches the leader's, if known.
    pub agrees: Option<bool>,
    /// Its clients' work, unless its release does not report that.
    pub in_progress: Option<InProgress>,
}

impl Beat {
    /// Creates a heartbeat that reports only liveness.
    pub fn new(at: Instant) -> Self {
        Self {
            at,
            followed: at,
            is_current: true,
            catalog_at: 0,
            address: String::new(),
            loads: Vec::new(),
            leaving: false,
            lacks_store: false,
            cores: 0,
            refusals: Vec::new(),
            clock_ahead: 0,
            agrees: None,
            in_progress: None,
        }
    }
}

impl HeartbeatTracker {
    /// Records a heartbeat unless another process is running with this node ID.
    pub fn record_beat(
        &self,
        beat: BeatRequest,
        roll: &MembershipView,
        agrees: Option<bool>,
    ) -> NodeIdentity {
        let node = beat.node;
        let now = Instant::now();
        let identity = self.identity(node, &beat.process, &beat.cluster_address);
        if identity != NodeIdentity::Known {
            return identity;
        }
        if beat.leaving {
            self.twins.lock().leaves(node);
        }
        let unit = |l: &UnitLoad| match l.shard {
            0 => l.table.parse().ok().map(|table| UnitId::Bucket(table, l.bucket)),
            shard => Some(UnitId::Shard(ShardId(shard))),
        };
        let loads =
            beat.loads.iter().filter_map(|l| unit(l).map(|u| (u, l.bytes_per_second))).collect();
        let heard = Beat {
            at: now,
            followed: now,
            is_current: roll.behind.get(&node).is_none_or(|entries| *entries == 0),
            catalog_at: beat.catalog_at,
            loads,
            leaving: beat.leaving,
            lacks_store: beat.lacks_store,
            cores: beat.cores,
            refusals: refusals(&beat.refusals),
            clock_ahead: beat.clock_ahead,
            agrees,
            address: beat.cluster_address,
            in_progress: beat.in_progress,
        };
        self.heard.lock().take(node, heard, &roll.voters);
        identity
    }

    /// Checks whether a process is the only one using its node ID.
    pub fn identity(&self, node: u64, process: &str, address: &str) -> NodeIdentity {
        let identity = self.twins.lock().hear(node, process, address, Instant::now());
        if identity == NodeIdentity::Known {
            // The previous process's last heartbeat must not move the node back to its old address.
            if let Some(beat) = self.heard.lock().beats.get_mut(&node) {
                address.clone_into(&mut beat.address);
            }
        }
        identity
    }

    /// Clears all state when this node is not the leader.
    pub fn clear(&self) {
        *self.heard.lock() = HeartbeatHistory::default();
        self.twins.lock().clear();
        self.wrong.lock().clear();
    }

    /// Returns a snapshot of the heartbeats.
    pub fn all(&self) -> HeartbeatHistory {
        self.heard.lock().clone()
    }

    /// Sets the nodes that must resynchronize their catalog.
    pub fn set_diverged(&self, nodes: BTreeSet<u64>) {
        *self.wrong.lock() = nodes;
    }

    /// Returns whether a node must resynchronize its catalog.
    pub fn is_diverged(&self, node: u64) -> bool {
        self.wrong.lock().contains(&node)
    }

    /// Returns the status of each node, for followers.
    pub fn known(&self, behind: &BTreeMap<u64, u64>) -> Vec<Known> {
        let refusal = |(connector, version): &(ConnectorId, u64)| Refusal {
            connector: connector.to_string(),
            version: *version,
        };
        let to_known = |(node, beat): (&u64, &Beat)| Known {
            node: *node,
            lacks_store: beat.lacks_store,
            in_progress: beat.in_progress.clone(),
            behind: behind.get(node).copied().unwrap_or(0),
            clock_ahead: beat.clock_ahead,
            refusals: beat.refusals.iter().map(refusal).collect(),
        };
        self.heard.lock().beats.iter().map(to_known).collect()
    }
}
