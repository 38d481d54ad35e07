//! The SQS calls, and the form in which received messages are kept.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use aws_sdk_sqs::Client;
use aws_sdk_sqs::error::{ProvideErrorMetadata, SdkError};
use aws_sdk_sqs::types::{
    ChangeMessageVisibilityBatchRequestEntry, DeleteMessageBatchRequestEntry, Message,
    MessageAttributeValue, MessageSystemAttributeName, QueueAttributeName,
};
use base64::Engine as _;
use futures::future::join_all;
use lakewright_connector::SourceError;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use super::config::Config;
use crate::common::aws;
use crate::common::messages::credentials::is_credential;
use crate::common::messages::{MessageBatch, Origin};

/// The SQS limit on messages per request.
pub const BATCH: usize = 10;
/// Maximum concurrent requests.
pub const CONCURRENCY: usize = 8;
/// The receipt handle with which permissions are tested. It matches no message.
const NO_RECEIPT: &str = "lakewright-connector-test";

/// A received message.
#[derive(Serialize, Deserialize)]
pub struct Received {
    id: String,
    pub receipt: String,
    pub body: String,
    /// The time of sending, in Unix milliseconds.
    pub sent: Option<i64>,
    metadata: Option<String>,
}

impl Received {
    fn new(message: Message) -> Self {
        let system = message.attributes.unwrap_or_default();
        let sent = system.get(&MessageSystemAttributeName::SentTimestamp);
        let attribute = |(name, value): (String, MessageAttributeValue)| {
            let binary =
                value.binary_value.map(|b| base64::engine::general_purpose::STANDARD.encode(b));
            let text = value.string_value.or(binary);
            let is_kept = !is_credential(&name, text.as_deref().unwrap_or_default());
            is_kept.then(|| (name, Value::from(text)))
        };
        let attributes: Map<String, Value> =
            message.message_attributes.into_iter().flatten().filter_map(attribute).collect();
        let mut metadata = Map::new();
        if !attributes.is_empty() {
            metadata.insert("attributes".to_owned(), attributes.into());
        }
        if let Some(group) = system.get(&MessageSystemAttributeName::MessageGroupId) {
            metadata.insert("group".to_owned(), json!(group));
        }
        Self {
            id: message.message_id.unwrap_or_default(),
            receipt: message.receipt_handle.unwrap_or_default(),
            body: message.body.unwrap_or_default(),
            sent: sent.and_then(|at| at.parse().ok()),
            metadata: (!metadata.is_empty()).then(|| Value::from(metadata).to_string()),
        }
    }

    /// Adds the message's records to a batch.
    pub fn add_to(&self, batch: &mut MessageBatch) {
        let location = self.id.as_str();
        let metadata = self.metadata.as_deref();
        let origin = Origin { location, metadata, sent: self.sent, numbers_first: false };
        batch.push(self.body.as_bytes(), origin);
    }
}

/// Returns the receipt handles of messages.
pub fn receipts_of(messages: &[Received]) -> Vec<String> {
    messages.iter().map(|message| message.receipt.clone()).collect()
}

/// A client for one queue. A denied permission is a fatal error, and others are transient.
#[derive(Clone)]
pub struct Api {
    pub client: Client,
    pub config: Arc<Config>,
}

impl Api {
    fn error(&self, action: &str, code: &str, why: &str) -> SourceError {
        let message = format!("sqs:{action} failed for {}: {why}", self.config.queue_url);
        match code.contains("AccessDenied") {
            true => SourceError::fatal(format!("{message}; grant the connector this permission")),
            false => SourceError::Retry { message, after: None },
        }
    }

    fn call_error<E>(&self, action: &str, e: &SdkError<E>) -> SourceError
    where
        E: std::error::Error + ProvideErrorMetadata + 'static,
    {
        self.error(action, e.code().unwrap_or_default(), &aws::describe_error(e))
    }

    /// Returns the queue's attributes.
    pub async fn attributes(&self) -> Result<HashMap<QueueAttributeName, String>, SourceError> {
        let request = self.client.get_queue_attributes().queue_url(&self.config.queue_url);
        let response = Box::pin(request.attribute_names(QueueAttributeName::All).send()).await;
        let response = response.map_err(|e| {
            let queue = &self.config.queue_url;
            let why = aws::describe_error(&e);
            aws::source_error(&e, format!("cannot access queue {queue}: {why}"))
        })?;
        Ok(response.attributes.unwrap_or_default())
    }

    /// Sends concurrent requests that wait up to `wait`. Fails only if none returns a message.
    pub async fn receive(
        &self,
        requests: usize,
        wait: Duration,
    ) -> Result<Vec<Received>, SourceError> {
        let requests = (0..requests).map(|_| {
            self.client
                .receive_message()
                .queue_url(&self.config.queue_url)
                .max_number_of_messages(BATCH as i32)
                .wait_time_seconds(wait.as_secs() as i32)
                .visibility_timeout(self.config.hidden.as_secs() as i32)
                .message_system_attribute_names(MessageSystemAttributeName::SentTimestamp)
                .message_system_attribute_names(MessageSystemAttributeName::MessageGroupId)
                .message_attribute_names("All")
                .send()
        });
        let mut messages = Vec::new();
        let mut failed = None;
        for response in join_all(requests).await {
            match response {
                Ok(output) => {
                    messages.extend(output.messages.into_iter().flatten().map(Received::new))
                }
                Err(e) => {
                    let message = self.call_error("ReceiveMessage", &e).to_string();
                    failed = Some(SourceError::retry(message, aws::is_persistent(&e)));
                }
            }
        }
        match failed.filter(|_| messages.is_empty()) {
            // Nothing has been received, so even a denied request is safe to repeat.
            Some(e) => Err(e),
            None => Ok(messages),
        }
    }

    /// Deletes messages. Expired receipts are ignored, because their messages are redelivered.
    pub async fn delete(&self, receipts: &[String]) -> Result<(), SourceError> {
        let mut result = Ok(());
        for round in receipts.chunks(BATCH * CONCURRENCY) {
            let calls: Vec<_> = round.chunks(BATCH).map(|some| self.delete_batch(some)).collect();
            result = join_all(calls).await.into_iter().fold(result, Result::and);
        }
        result
    }

    async fn delete_batch(&self, receipts: &[String]) -> Result<(), SourceError> {
        let mut request = self.client.delete_message_batch().queue_url(&self.config.queue_url);
        for (id, receipt) in receipts.iter().enumerate() {
            let entry = DeleteMessageBatchRequestEntry::builder().id(id.to_string());
            if let Ok(entry) = entry.receipt_handle(receipt).build() {
                request = request.entries(entry);
            }
        }
        let response = request.send().await.map_err(|e| self.call_error("DeleteMessage", &e))?;
        for failed in response.failed() {
            let error = self.error("DeleteMessage", &failed.code, &failed.code);
            if !failed.sender_fault || matches!(error, SourceError::Fatal(_)) {
                return Err(error);
            }
        }
        Ok(())
    }

    /// Sets the visibility timeout of messages. A failure only delays or repeats their delivery.
    pub async fn hide(&self, receipts: &[String], time: Duration) {
        for some in receipts.chunks(BATCH) {
            if let Err(e) = self.hide_batch(some, time).await {
                tracing::warn!(error = %e, "queue messages may be delayed or redelivered");
            }
        }
    }

    async fn hide_batch(&self, receipts: &[String], time: Duration) -> Result<(), SourceError> {
        let mut request = self.client.change_message_visibility_batch();
        for (id, receipt) in receipts.iter().enumerate() {
            let entry = ChangeMessageVisibilityBatchRequestEntry::builder().id(id.to_string());
            let entry = entry.receipt_handle(receipt).visibility_timeout(time.as_secs() as i32);
            if let Ok(entry) = entry.build() {
                request = request.entries(entry);
            }
        }
        let response = Box::pin(request.queue_url(&self.config.queue_url).send()).await;
        response.map(drop).map_err(|e| self.call_error("ChangeMessageVisibility", &e))
    }

    /// Tests the permissions of a run with invalid requests, which affect no message.
    pub async fn check_permissions(&self) -> Result<(), SourceError> {
        let receive = self.client.receive_message().queue_url(&self.config.queue_url);
        let receive = receive.max_number_of_messages(BATCH as i32 + 1).visibility_timeout(0);
        let received = Box::pin(receive.wait_time_seconds(0).send()).await;
        let none = [NO_RECEIPT.to_owned()];
        let results = [
            received.map(drop).map_err(|e| self.call_error("ReceiveMessage", &e)),
            self.delete(&none).await,
            self.hide_batch(&none, Duration::ZERO).await,
        ];
        results.into_iter().find(|r| matches!(r, Err(SourceError::Fatal(_)))).unwrap_or(Ok(()))
    }
}
