//! Reads one shard with enhanced fan-out, in which Kinesis pushes records to a registered consumer
//! with dedicated throughput.

use std::time::Duration;

use async_trait::async_trait;
use aws_sdk_kinesis::operation::subscribe_to_shard::SubscribeToShardOutput;
use aws_sdk_kinesis::types::SubscribeToShardEvent;
use lakewright_connector::{Fetch, ShardReader, SourceError};
use lakewright_proto::SourcePosition;
use tokio::time::Instant;

use super::cursor::Cursor;

/// Kinesis allows one subscription per second, and none within five seconds of a successful one.
const PACE: Duration = Duration::from_secs(1);
const RESUBSCRIBE_DELAY: Duration = Duration::from_secs(5);
/// An idle shard sends an event every five seconds, so a long silence means a dead connection.
const SILENCE: Duration = Duration::from_secs(30);
/// How long a caught-up shard waits for more records before committing.
const LINGER: Duration = Duration::from_millis(200);

pub struct FanOutReader {
    cursor: Cursor,
    /// Expires after five minutes.
    subscription: Option<SubscribeToShardOutput>,
    next: Instant,
    /// The result to return after the last batch.
    pending: Option<Fetch>,
    /// Whether the reader has reached the tip of the shard at least once.
    has_caught_up: bool,
    is_flushed: bool,
}

impl FanOutReader {
    pub fn new(cursor: Cursor) -> Self {
        Self {
            cursor,
            subscription: None,
            next: Instant::now(),
            pending: None,
            has_caught_up: false,
            is_flushed: true,
        }
    }

    async fn subscribe(&mut self) -> Result<Fetch, SourceError> {
        tokio::time::sleep_until(self.next).await;
        self.next = Instant::now() + PACE;
        self.subscription =
            self.cursor.api.subscribe(&self.cursor.shard, self.cursor.start()).await?;
        if self.subscription.is_none() {
            let why = "Kinesis is rate-limiting subscriptions for this consumer";
            return Ok(Fetch::Wait(RESUBSCRIBE_DELAY, why.to_owned()));
        }
        Ok(Fetch::Again)
    }

    fn take(&mut self, event: SubscribeToShardEvent) -> Result<Fetch, SourceError> {
        if event.continuation_sequence_number.is_empty() || !event.child_shards().is_empty() {
            self.pending = Some(Fetch::End);
        } else if event.millis_behind_latest == 0 && !self.has_caught_up && !self.cursor.is_closed {
            // Batch runs stop here, even if records keep arriving.
            self.has_caught_up = true;
            self.pending = Some(Fetch::Idle(Duration::ZERO));
        }
        self.is_flushed &= event.records.is_empty();
        let continuation = Some(event.continuation_sequence_number).filter(|n| !n.is_empty());
        self.cursor.receive(event.records, event.millis_behind_latest, continuation);
        self.cursor.fetch()
    }
}

#[async_trait]
impl ShardReader for FanOutReader {
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        if self.cursor.has_records() {
            return self.cursor.fetch().map(Some);
        }
        if let Some(pending) = self.pending.take() {
            return Ok(Some(pending));
        }
        let Some(subscription) = &mut self.subscription else {
            return self.subscribe().await.map(Some);
        };
        let lingers = self.has_caught_up && !self.is_flushed;
        let wait_limit = if lingers { LINGER } else { SILENCE };
        match tokio::time::timeout(wait_limit, subscription.event_stream.recv()).await {
            Ok(Ok(Some(event))) => match event.as_subscribe_to_shard_event() {
                Ok(event) => return self.take(event.clone()).map(Some),
                Err(_) => tracing::debug!("ignoring unknown Kinesis event type"),
            },
            Ok(Err(e)) => match e.as_service_error() {
                // Another subscription, such as that of `connector test`, has replaced this one.
                Some(cause) if cause.is_resource_in_use_exception() => self.subscription = None,
                cause => {
                    let why = cause.map_or_else(|| e.to_string(), ToString::to_string);
                    let is_denied = cause.is_some_and(|e| {
                        e.is_kms_access_denied_exception()
                            || e.is_kms_disabled_exception()
                            || e.is_kms_invalid_state_exception()
                            || e.is_kms_not_found_exception()
                            || e.is_kms_opt_in_required()
                    });
                    let message = self.cursor.api.error("SubscribeToShard", &why).to_string();
                    return Err(SourceError::retry(message, is_denied));
                }
            },
            Err(_) if lingers => {
                self.is_flushed = true;
                return Ok(Some(Fetch::Idle(Duration::ZERO)));
            }
            Ok(Ok(None)) | Err(_) => self.subscription = None,
        }
        Ok(Some(Fetch::Again))
    }

    async fn next(&mut self, _: usize) -> Result<Fetch, SourceError> {
        Ok(Fetch::Again)
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}
