//! Samples a queue for inference. SQS cannot show a message without counting a receive, so on a
//! queue that limits receives, sampled messages stay hidden and are saved in the connector's inbox.
//! The next run commits the saved copies and deletes the messages with the same receipts.

use std::collections::VecDeque;
use std::fmt::Display;
use std::time::Duration;

use async_trait::async_trait;
use aws_sdk_sqs::types::QueueAttributeName;
use lakewright_connector::inbox::Inbox;
use lakewright_connector::{Fetch, ShardReader, SourceError};
use lakewright_proto::SourcePosition;

use super::api::{Api, Received, receipts_of};
use super::receipts::Receipts;
use crate::common::messages::MessageBatch;

/// Sampling stops at this many messages.
const SAMPLE_MESSAGES: usize = 1_000;
/// How long saved messages stay hidden. SQS allows less than 12 hours.
const SAMPLE_HIDDEN: Duration = Duration::from_secs(11 * 3_600);
/// Any long poll queries all of the queue's servers.
const POLL: Duration = Duration::from_secs(1);

fn lake_error(e: impl Display) -> SourceError {
    let message = format!("cannot access sampled messages in the lake: {e}");
    SourceError::Retry { message, after: None }
}

/// Sampled messages that no run has committed, stored in parts.
pub struct Saved(pub Inbox);

impl Saved {
    /// Lists the parts, oldest first.
    pub async fn list(&self) -> Result<VecDeque<String>, SourceError> {
        Ok(self.0.waiting().await.map_err(lake_error)?.into_iter().map(|part| part.id).collect())
    }

    pub async fn read(&self, part: &str) -> Result<Vec<Received>, SourceError> {
        serde_json::from_slice(&self.0.get(part).await.map_err(lake_error)?.body)
            .map_err(lake_error)
    }

    pub async fn remove(&self, part: String) -> Result<(), SourceError> {
        self.0.forget(&[part]).await.map_err(lake_error)
    }

    async fn add(&self, messages: &[Received]) -> Result<(), SourceError> {
        let part = serde_json::to_vec(messages).map_err(lake_error)?;
        self.0.add(None, part.into()).await.map(drop).map_err(lake_error)
    }

    /// Returns all messages to the queue.
    pub async fn release(&self, api: &Api) -> Result<(), SourceError> {
        for part in self.list().await? {
            api.hide(&receipts_of(&self.read(&part).await?), Duration::ZERO).await;
            self.remove(part).await?;
        }
        Ok(())
    }
}

/// Saves each response before the next request, so that a crash affects at most ten messages.
async fn receive_and_save(api: Api, saved: Saved) -> Result<Vec<Received>, SourceError> {
    let messages = api.receive(1, POLL).await?;
    if !messages.is_empty() {
        saved.add(&messages).await?;
        api.hide(&receipts_of(&messages), SAMPLE_HIDDEN).await;
    }
    Ok(messages)
}

/// Reads a sample without deleting any message.
pub struct Sampler {
    api: Api,
    saved: Saved,
    record_bytes: usize,
    /// The unread parts of earlier samples.
    earlier: VecDeque<String>,
    /// Returns the messages afterwards. `None` if the queue may limit receives.
    borrowed: Option<Receipts>,
    buffered: VecDeque<Received>,
    sampled: usize,
}

impl Sampler {
    pub async fn new(api: Api, saved: Saved, record_bytes: usize) -> Result<Self, SourceError> {
        let is_unlimited = api.attributes().await.is_ok_and(|all| {
            all.get(&QueueAttributeName::RedrivePolicy).is_none_or(String::is_empty)
        });
        let borrowed = is_unlimited.then(|| Receipts::new(api.clone()));
        let earlier = saved.list().await?;
        let buffered = VecDeque::new();
        Ok(Self { api, saved, record_bytes, earlier, borrowed, buffered, sampled: 0 })
    }

    async fn receive(&mut self) -> Result<Vec<Received>, SourceError> {
        if let Some(part) = self.earlier.pop_front() {
            return self.saved.read(&part).await;
        }
        if let Some(borrowed) = &self.borrowed {
            let messages = self.api.receive(1, POLL).await?;
            borrowed.add(&messages);
            return Ok(messages);
        }
        // A separate task, so that a timeout or an interrupted command does not waste a receive.
        let task = tokio::spawn(receive_and_save(self.api.clone(), Saved(self.saved.0.clone())));
        task.await.map_err(lake_error)?
    }
}

#[async_trait]
impl ShardReader for Sampler {
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        if self.buffered.is_empty() && self.sampled < SAMPLE_MESSAGES {
            self.buffered = self.receive().await?.into();
            self.sampled += self.buffered.len();
        }
        Ok(self.buffered.is_empty().then_some(Fetch::End))
    }

    async fn next(&mut self, _: usize) -> Result<Fetch, SourceError> {
        let mut batch = MessageBatch::new(self.record_bytes);
        if let Some(message) = self.buffered.pop_front() {
            message.add_to(&mut batch);
        }
        Ok(batch.finish(SourcePosition(String::new())))
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}
