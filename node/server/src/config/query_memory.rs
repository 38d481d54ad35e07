//! Derives the query memory limits from the settings and the machine.

use super::Config;

/// The least memory that a tenant gets by default.
const MIN_DEFAULT: u64 = 192 << 20;

impl Config {
    /// Returns the bytes of query memory for one tenant and for all, given the machine's memory.
    pub fn query_memory(&self, machine: u64) -> (u64, u64) {
        let default = (machine / 8).max(MIN_DEFAULT);
        match (self.flight.query_memory_bytes.0, self.flight.node_query_memory_bytes.0) {
            (0, 0) => (default, default * 4),
            (0, node) => ((node / 4).max(MIN_DEFAULT).min(node), node),
            (tenant, 0) => (tenant, tenant.saturating_mul(4)),
            both => both,
        }
    }
}
