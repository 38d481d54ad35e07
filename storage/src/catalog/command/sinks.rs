//! Commands about sinks.

use lakewright_proto::{ConnectorId, TenantId};
use serde::{Deserialize, Serialize};

/// What became of an attempt to bring a sink up to date.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SettleSink {
    /// Whose.
    pub tenant: TenantId,
    /// The sink's name.
    pub name: String,
    /// Its id: another one may have the name by now.
    pub id: ConnectorId,
    /// The rows that it has, or why the attempt failed.
    pub outcome: Result<u64, String>,
}
