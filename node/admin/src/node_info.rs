//! Static information about this node.

use std::collections::BTreeMap;

use lakewright_actors::alerts::webhooks::NetworkPolicy;

/// Static information about this node.
#[derive(Clone, Debug, Default)]
pub struct NodeInfo {
    /// Display name.
    pub name: String,
    /// Admin API address.
    pub admin_address: String,
    /// Flight SQL address.
    pub flight_address: String,
    /// Metrics address.
    pub metrics_address: String,
    /// Console address, or empty if disabled.
    pub console_address: String,
    /// PostgreSQL address, or empty if disabled.
    pub postgres_address: String,
    /// Object store URL.
    pub storage_url: String,
    /// Availability zone.
    pub zone: String,
    /// Configured labels.
    pub labels: BTreeMap<String, String>,
    /// Addresses that webhooks may use.
    pub webhooks: NetworkPolicy,
    /// Start time, in microseconds since the Unix epoch.
    pub started_at: i64,
}
