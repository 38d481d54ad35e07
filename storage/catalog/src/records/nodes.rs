//! Cluster nodes and join tokens.

use std::collections::BTreeMap;

use lakewright_proto::NodeId;
use serde::{Deserialize, Serialize};

/// A node's membership state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NodeState {
    /// Accepts work.
    Active,
    /// Accepts no new work, and its current work is being reassigned.
    Draining,
    /// Sends no heartbeats. Its work is reassigned until it returns.
    Dead,
    /// Permanently removed. Its ID is never reused.
    Left,
}

/// A node's registration and membership state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeRecord {
    /// The node ID.
    pub id: NodeId,
    /// Identifies the data directory, to detect a node ID reused with another disk.
    pub instance: String,
    /// The display name.
    pub name: String,
    /// Host and port for other nodes.
    pub cluster_address: String,
    /// Host and port of the admin API.
    pub admin_address: String,
    /// Host and port of Flight SQL.
    pub flight_address: String,
    /// Its failure domain; empty if unknown.
    pub zone: String,
    /// As configured; placement honours `ingest`, `query` and `spot`.
    pub labels: BTreeMap<String, String>,
    /// The version of the program.
    pub version: String,
    /// The supported catalog level, or 0 for builds that predate levels.
    #[serde(default, skip_serializing_if = "is_first")]
    pub level: u32,
    /// The membership state.
    pub state: NodeState,
    /// Time of the last state change in microseconds since 1970.
    pub since: i64,
    /// When it joined, microseconds since 1970.
    pub joined_at: i64,
    /// Whether it was draining when marked dead. If it returns without restarting, draining
    /// resumes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub was_draining: bool,
}

fn is_first(level: &u32) -> bool {
    *level == 0
}

/// A token that admits one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JoinToken {
    /// Creation time in microseconds since 1970.
    pub created_at: i64,
    /// Expiry time.
    pub expires_at: i64,
    /// The node and instance that redeemed the token, which may retry.
    pub used_by: Option<(NodeId, String)>,
}
