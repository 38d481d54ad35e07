//! Plans, and the counts of each tenant's queries, exports and logins.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The limits of the tenants that name a plan. The limits of the nodes also apply.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlanLimits {
    /// Users.
    pub max_users: Option<u64>,
    /// Connectors that are not deleted.
    pub max_connectors: Option<u64>,
    /// The total size of tables at which no further run starts.
    pub max_storage_bytes: Option<u64>,
    /// Concurrent queries on each node.
    pub max_queries: Option<u64>,
    /// PostgreSQL connections to each node.
    pub max_connections: Option<u64>,
    /// The duration of a query.
    pub query_timeout_ms: Option<u64>,
}

/// The totals of access log entries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessCount {
    /// All entries, including refused ones.
    pub accesses: u64,
    /// Refused ones.
    pub refused: u64,
    /// Rows returned.
    pub rows: u64,
    /// Elapsed microseconds.
    pub took_us: u64,
}

impl AccessCount {
    /// Adds other totals.
    pub fn add_all(&mut self, other: &Self) {
        self.combine(other, u64::saturating_add);
    }

    pub(crate) fn combine(&mut self, other: &Self, operation: fn(u64, u64) -> u64) {
        self.accesses = operation(self.accesses, other.accesses);
        self.refused = operation(self.refused, other.refused);
        self.rows = operation(self.rows, other.rows);
        self.took_us = operation(self.took_us, other.took_us);
    }
}

/// Totals by kind: `query`, `export` or `login`.
pub type AccessCounts = BTreeMap<String, AccessCount>;

/// What one node recorded during a part of a day.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessPeriod {
    /// The catalog time at which it was added to the day's totals.
    pub counted_at: i64,
    /// Its totals.
    pub counts: AccessCounts,
}

/// The state of a tenant's daily totals.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccessTally {
    /// The catalog version of the last change.
    pub version: u64,
    /// The catalog time before which the totals are unknown, because periods were pruned.
    pub known_since: i64,
}
