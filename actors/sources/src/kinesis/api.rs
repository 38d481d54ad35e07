//! The Kinesis calls that the connector and its readers share.

use std::sync::Arc;

use aws_sdk_kinesis::Client;
use aws_sdk_kinesis::error::{ProvideErrorMetadata, SdkError};
use aws_sdk_kinesis::operation::get_records::{GetRecordsError, GetRecordsOutput};
use aws_sdk_kinesis::operation::subscribe_to_shard::{
    SubscribeToShardError, SubscribeToShardOutput,
};
use aws_sdk_kinesis::primitives::DateTime;
use aws_sdk_kinesis::types::{
    Shard, ShardIteratorType, StartingPosition, StreamDescriptionSummary,
};
use lakewright_connector::SourceError;

use super::config::Config;
use crate::common::aws;

/// The iterator type, sequence number and timestamp at which to start.
pub type Start = (ShardIteratorType, Option<String>, Option<DateTime>);

/// The oldest record that has not expired.
pub const OLDEST: Start = (ShardIteratorType::TrimHorizon, None, None);

/// Returns the start at a sequence number.
pub fn at(sequence: &str) -> Start {
    (ShardIteratorType::AtSequenceNumber, Some(sequence.to_owned()), None)
}

/// Returns whether a shard was split or merged.
pub fn is_closed(shard: &Shard) -> bool {
    shard.sequence_number_range().is_some_and(|range| range.ending_sequence_number().is_some())
}

/// A client for one stream.
#[derive(Clone)]
pub struct Api {
    pub client: Client,
    pub config: Arc<Config>,
}

impl Api {
    /// Creates the error for a failed operation.
    pub fn error(&self, operation: &str, why: &str) -> SourceError {
        let message = format!("kinesis:{operation} failed for {}: {why}", self.config.of);
        SourceError::Retry { message, after: None }
    }

    /// Classifies a failed call.
    pub fn call_error<E>(&self, operation: &str, e: &SdkError<E>) -> SourceError
    where
        E: ProvideErrorMetadata + std::error::Error + 'static,
    {
        let message = self.error(operation, &aws::describe_error(e)).to_string();
        SourceError::retry(message, aws::is_persistent(e))
    }

    /// Lists all shards that have not expired.
    pub async fn list(&self) -> Result<Vec<Shard>, SourceError> {
        let mut shards = Vec::new();
        let mut token = None::<String>;
        loop {
            let request = self.client.list_shards();
            let request = match token.take() {
                // The token already identifies the stream.
                Some(token) => request.next_token(token),
                None => {
                    let (name, arn) = self.config.named();
                    request.set_stream_name(name).set_stream_arn(arn)
                }
            };
            let response = Box::pin(request.send()).await;
            let response = response.map_err(|e| self.call_error("ListShards", &e))?;
            shards.extend(response.shards.unwrap_or_default());
            token = response.next_token;
            if token.is_none() {
                return Ok(shards);
            }
        }
    }

    /// Describes the stream. The permission is optional, so a failure returns `None`.
    pub async fn summary(&self) -> Option<StreamDescriptionSummary> {
        let (name, arn) = self.config.named();
        let request = self.client.describe_stream_summary().set_stream_name(name);
        Box::pin(request.set_stream_arn(arn).send()).await.ok()?.stream_description_summary
    }

    /// Returns an iterator, which expires after five minutes.
    pub async fn iterator(&self, shard: &str, start: Start) -> Result<String, SourceError> {
        let (name, arn) = self.config.named();
        let (kind, sequence, time) = start;
        let request = self.client.get_shard_iterator().shard_id(shard).shard_iterator_type(kind);
        let request = request.set_stream_name(name).set_stream_arn(arn);
        let request = request.set_starting_sequence_number(sequence).set_timestamp(time);
        let response = Box::pin(request.send()).await;
        let response = response.map_err(|e| self.call_error("GetShardIterator", &e))?;
        response
            .shard_iterator
            .ok_or_else(|| self.error("GetShardIterator", "the response has no iterator"))
    }

    /// Reads up to `limit` records.
    pub async fn records(
        &self,
        iterator: String,
        limit: i32,
    ) -> Result<GetRecordsOutput, Box<SdkError<GetRecordsError>>> {
        let request = self.client.get_records().shard_iterator(iterator).limit(limit);
        Box::pin(request.set_stream_arn(self.config.named().1).send()).await.map_err(Box::new)
    }

    /// Returns the sequence number of the first record at `start`.
    pub async fn peek(&self, shard: &str, start: Start) -> Result<Option<String>, SourceError> {
        let response = self.records(self.iterator(shard, start).await?, 1).await;
        let response = response.map_err(|e| self.call_error("GetRecords", &e))?;
        Ok(response.records.into_iter().next().map(|record| record.sequence_number))
    }

    /// Subscribes the consumer for five minutes. Returns `None` if the call is rate-limited.
    pub async fn subscribe(
        &self,
        shard: &str,
        (kind, sequence, time): Start,
    ) -> Result<Option<SubscribeToShardOutput>, SourceError> {
        let failed = |why: &str| self.error("SubscribeToShard", why);
        let from = StartingPosition::builder().r#type(kind).set_sequence_number(sequence);
        let from = from.set_timestamp(time).build().map_err(|e| failed(&e.to_string()))?;
        let request = self.client.subscribe_to_shard().shard_id(shard).starting_position(from);
        match Box::pin(request.set_consumer_arn(self.config.consumer_arn.clone()).send()).await {
            Ok(subscription) => Ok(Some(subscription)),
            Err(e) => match e.as_service_error() {
                Some(
                    SubscribeToShardError::ResourceInUseException(_)
                    | SubscribeToShardError::LimitExceededException(_),
                ) => Ok(None),
                _ => Err(self.call_error("SubscribeToShard", &e)),
            },
        }
    }
}
