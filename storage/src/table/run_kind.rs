//! The mode and scope of a run, which both the catalog and Bronze footers store.

use serde::{Deserialize, Serialize};

/// How a run is triggered and ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RunMode {
    /// Ends when the source has no more records.
    Batch,
    /// Continues until cancelled.
    Streaming,
}

/// The part of the source that a run reads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RunScope {
    /// Resumes from the last checkpoint.
    #[default]
    Incremental,
    /// Reads everything and deletes rows that are missing from the source.
    Full,
    /// Reads everything at the lowest priority and deletes nothing.
    Backfill,
}

/// Key prefix of the shards that only backfills read.
pub const BACKFILL_SHARD: &str = "backfill";

impl RunScope {
    /// Returns the `OpenRuns` name. Backfills use a separate name so that they run in parallel.
    pub fn open_name(self, stream: &str) -> String {
        match self {
            Self::Incremental | Self::Full => stream.to_owned(),
            // Stream names cannot contain `~`.
            Self::Backfill => format!("{stream}~{BACKFILL_SHARD}"),
        }
    }

    /// Whether a run of this scope reads the shard of this name.
    pub fn reads(self, shard_key: &str) -> bool {
        (self == Self::Backfill) == shard_key.starts_with(BACKFILL_SHARD)
    }
}
