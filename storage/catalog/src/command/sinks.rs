//! Commands about sinks.

use lakewright_proto::{ConnectorId, TenantId};
use serde::{Deserialize, Serialize};

/// The result of a sink sync.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SettleSink {
    /// The tenant.
    pub tenant: TenantId,
    /// The sink's name.
    pub name: String,
    /// The sink's ID, in case the name has been reused.
    pub id: ConnectorId,
    /// The sink's row count, or the error message.
    pub outcome: Result<u64, String>,
}
