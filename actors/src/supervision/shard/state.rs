//! Decides when to commit buffered records.

use std::time::{Duration, Instant};

use lakewright_connector::RawBatch;

use crate::services::IngestOptions;

/// The size and age of the buffered records.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct BufferStats {
    /// Records.
    pub records: u64,
    /// Payload bytes.
    pub bytes: usize,
    /// When the first record arrived.
    pub since: Option<Instant>,
}

impl BufferStats {
    /// Counts a batch that is not yet validated.
    pub fn add(&mut self, batch: &RawBatch) {
        self.records += batch.records();
        self.bytes += batch.payload.size();
    }
}

/// Returns whether the records fill a commit.
pub(super) fn is_full(size: &BufferStats, options: &IngestOptions) -> bool {
    size.bytes >= options.commit_bytes || size.records >= options.commit_rows
}

/// The reader's state after a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Pressure {
    /// More is coming.
    Flowing,
    /// The reader is idle, out of credit or stopping, so commit now.
    Flush,
}

/// Returns whether to commit now.
pub(super) fn is_due(
    buffered: &BufferStats,
    pressure: Pressure,
    now: Instant,
    commit_bytes: usize,
    commit_rows: u64,
    interval: Duration,
) -> bool {
    if buffered.records == 0 {
        return false;
    }
    pressure == Pressure::Flush
        || buffered.bytes >= commit_bytes
        || buffered.records >= commit_rows
        || buffered.since.is_some_and(|since| now.duration_since(since) >= interval)
}
