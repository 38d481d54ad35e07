//! The position of a CRM stream.

use serde::{Deserialize, Serialize};

use crate::common::newest::HighWaterMark;

/// The checkpoint for one object.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// The high-water mark of incremental reads.
    #[serde(flatten)]
    pub newest: HighWaterMark,
    /// Progress of the initial snapshot, until it completes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first: Option<InitialSnapshot>,
    /// The time of the last snapshot, in Unix microseconds.
    #[serde(default)]
    pub whole_at: i64,
    /// The scan number of the run that took the last snapshot.
    #[serde(default)]
    pub whole_scan: u64,
    /// The time of the latest deletion read, in Unix microseconds.
    #[serde(default)]
    pub deleted: i64,
    /// Whether it was reported, since the last snapshot, that deletions cannot be listed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_deletions: bool,
    /// The [digest](super::Labelling::digest) of the names that records get.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub labels: Option<u32>,
}

/// Progress of the initial snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct InitialSnapshot {
    /// The token of the next page.
    pub token: String,
    /// The start time in Unix microseconds. Incremental reads resume from here.
    pub since: i64,
}

impl Position {
    /// Returns the position after a snapshot as of `since`.
    pub fn after_snapshot(&self, since: i64, scan: u64) -> Self {
        Self {
            newest: HighWaterMark { after: Some(since), seen: Vec::new() },
            first: None,
            whole_at: since,
            whole_scan: scan,
            deleted: since,
            lacks_deletions: false,
            labels: self.labels,
        }
    }
}
