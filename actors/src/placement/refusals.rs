//! Tracks connectors whose sources this node's settings forbid, or whose files are on other nodes.

use std::collections::HashMap;

use lakewright_proto::ConnectorId;
use parking_lot::Mutex;

/// The refused configuration version of each connector.
#[derive(Debug, Default)]
pub struct Refusals(Mutex<HashMap<ConnectorId, u64>>);

impl Refusals {
    /// Records a refusal and returns whether it is new.
    pub fn note(&self, connector: ConnectorId, version: u64) -> bool {
        self.0.lock().insert(connector, version) != Some(version)
    }

    /// Clears a connector's refusal.
    pub fn forget(&self, connector: ConnectorId) {
        self.0.lock().remove(&connector);
    }

    /// Returns all refusals.
    pub fn all(&self) -> Vec<(ConnectorId, u64)> {
        self.0.lock().iter().map(|(connector, version)| (*connector, *version)).collect()
    }
}
