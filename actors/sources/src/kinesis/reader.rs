//! Reads one Kinesis shard in order by polling.

use std::time::Duration;

use async_trait::async_trait;
use aws_sdk_kinesis::operation::get_records::{GetRecordsError, GetRecordsOutput};
use lakewright_connector::{Fetch, ShardReader, SourceError};
use lakewright_proto::SourcePosition;
use tokio::time::Instant;

use super::cursor::Cursor;

/// Kinesis allows five reads per second per shard across all consumers.
const PACE: Duration = Duration::from_millis(250);
/// Backoff after throttling.
const THROTTLE_BACKOFF: Duration = Duration::from_secs(1);
/// Maximum records per response.
const RECORDS: i32 = 10_000;
/// A closed shard is drained after this many empty responses at its tip. Some compatible servers
/// never stop returning iterators.
const DRAINED_READS: u32 = 20;

/// The state of the shard after the last response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ShardState {
    /// More records are available.
    More,
    /// There is nothing new.
    Nothing,
    /// The shard is closed and drained.
    End,
}

/// Polls one shard.
pub struct KinesisReader {
    cursor: Cursor,
    /// Consecutive empty responses at the tip of a closed shard.
    empty_reads: u32,
    /// Expires after five minutes.
    iterator: Option<String>,
    rest: ShardState,
    /// Whether the caller has been notified that the shard is idle.
    idle_reported: bool,
    next: Instant,
    /// Whether the reader has reached the tip of the shard at least once.
    has_caught_up: bool,
}

impl KinesisReader {
    pub fn new(cursor: Cursor) -> Self {
        Self {
            cursor,
            empty_reads: 0,
            iterator: None,
            rest: ShardState::More,
            idle_reported: false,
            next: Instant::now(),
            has_caught_up: false,
        }
    }

    /// Calls `GetRecords` once.
    async fn read(&mut self) -> Result<Fetch, SourceError> {
        let iterator = match self.iterator.take() {
            Some(iterator) => iterator,
            None => self.cursor.api.iterator(&self.cursor.shard, self.cursor.start()).await?,
        };
        let response = self.cursor.api.records(iterator, RECORDS).await;
        self.next = Instant::now() + PACE;
        match response {
            Ok(response) => self.take(response),
            Err(e) => match e.as_service_error() {
                Some(GetRecordsError::ExpiredIteratorException(_)) => Ok(Fetch::Again),
                Some(GetRecordsError::ProvisionedThroughputExceededException(_)) => {
                    Ok(Fetch::Wait(
                        THROTTLE_BACKOFF,
                        "the shard's read throughput limit was exceeded".into(),
                    ))
                }
                _ => Err(self.cursor.api.call_error("GetRecords", &e)),
            },
        }
    }

    fn take(&mut self, response: GetRecordsOutput) -> Result<Fetch, SourceError> {
        let behind = response.millis_behind_latest.unwrap_or_default();
        let is_drained = self.cursor.is_closed && behind == 0 && response.records.is_empty();
        self.empty_reads = if is_drained { self.empty_reads + 1 } else { 0 };
        self.rest = match &response.next_shard_iterator {
            None => ShardState::End,
            _ if self.empty_reads >= DRAINED_READS => ShardState::End,
            // The children of a closed shard wait for its end.
            _ if behind > 0 || self.cursor.is_closed => ShardState::More,
            // Batch runs stop here, even if records keep arriving.
            _ if !std::mem::replace(&mut self.has_caught_up, true) => ShardState::Nothing,
            // More records may follow immediately.
            _ if !response.records.is_empty() => ShardState::More,
            _ => ShardState::Nothing,
        };
        self.iterator = response.next_shard_iterator;
        self.idle_reported = false;
        self.cursor.receive(response.records, behind, None);
        self.cursor.fetch()
    }
}

#[async_trait]
impl ShardReader for KinesisReader {
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        if self.cursor.has_records() {
            return self.cursor.fetch().map(Some);
        }
        if self.rest == ShardState::End {
            return Ok(Some(Fetch::End));
        }
        match self.rest {
            ShardState::Nothing if !std::mem::replace(&mut self.idle_reported, true) => {
                return Ok(Some(Fetch::Idle(self.cursor.api.config.poll)));
            }
            _ => tokio::time::sleep_until(self.next).await,
        }
        match self.rest {
            ShardState::More => Ok(None),
            // Batches are small at the tip, so fetch them without acquiring credit first.
            _ => self.read().await.map(Some),
        }
    }

    async fn next(&mut self, _: usize) -> Result<Fetch, SourceError> {
        self.read().await
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}
