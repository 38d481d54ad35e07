//! The lock that keeps two applications of a tenant's configuration apart.

use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// A lock that expires unless its holder renews it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ConfigurationLock {
    /// Identifies the call that holds it.
    pub holder: Uuid,
    /// When it was last taken or renewed, in microseconds since 1970.
    pub renewed_at: i64,
}

impl ConfigurationLock {
    /// How long the lock lasts without a renewal.
    pub const LIFETIME_US: i64 = 30_000_000;
}
