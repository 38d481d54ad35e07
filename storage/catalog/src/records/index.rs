//! Replaced key index runs and the backups that need them.

use lakewright_proto::TableId;
use serde::{Deserialize, Serialize};

/// A dropped index run that can be deleted as soon as nothing reads its versions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplacedRun {
    /// Its table.
    pub table: TableId,
    /// The catalog version that added it.
    pub added: u64,
    /// The catalog version that removed it.
    pub removed: u64,
}

/// Keeps the index runs of a backup for a day, like its other files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupPin {
    /// The backup's catalog version, or a lower bound if it is not exact.
    pub version: u64,
    /// Whether the snapshot has been taken.
    pub is_exact: bool,
    /// Catalog time in microseconds since 1970.
    pub at: i64,
}

impl BackupPin {
    /// Returns whether the pin is over a day old.
    pub fn has_expired(&self, now_us: i64) -> bool {
        now_us - self.at > 24 * 3_600 * 1_000_000
    }

    /// Returns whether the snapshot may still be taken. Ten minutes exceeds its timeout.
    pub fn is_pending(&self, now_us: i64) -> bool {
        !self.is_exact && now_us - self.at < 600 * 1_000_000
    }
}
