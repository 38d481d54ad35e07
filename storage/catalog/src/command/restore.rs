//! Commands that restore a backup and recover later runs.

use lakewright_proto::{ConnectorId, RunId, ShardId, TenantId};
use serde::{Deserialize, Serialize};

use super::TableSpec;
use crate::records::{RunMode, RunScope};

/// Starts a new incarnation of a cluster from a restored catalog.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Restored {
    /// The backup, for the audit.
    pub backup: String,
    /// The new incarnation: part of every epoch from now on.
    pub incarnation: u32,
    /// Gap added to commit numbers and versions, so that numbers issued after the backup are never
    /// reused.
    pub skip: u64,
    /// The highest shard ID found in files.
    pub last_shard: u64,
    /// The highest scan number found in files.
    pub last_scan: u64,
    /// How long to suspend garbage collection, in microseconds.
    pub hold_us: i64,
}

/// A run that started after the backup and its shard, recovered from file footers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AdoptRun {
    /// The tenant.
    pub tenant: TenantId,
    /// The connector.
    pub connector: ConnectorId,
    /// The stream.
    pub stream: String,
    /// The shard, created if missing.
    pub shard: ShardId,
    /// The source's name for it.
    pub key: String,
    /// Shards that must end first.
    pub parents: Vec<String>,
    /// The Bronze table, created if missing.
    pub bronze: TableSpec,
    /// The run, created if missing.
    pub run: RunId,
    /// The run's scan number.
    pub scan: u64,
    /// Batch or streaming.
    pub mode: RunMode,
    /// Incremental, full or backfill.
    pub scope: RunScope,
    /// When it began, microseconds since 1970.
    pub started_at: i64,
}
