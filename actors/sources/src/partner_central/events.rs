//! Receives EventBridge change events from SQS to trigger polling early.
//!
//! A record named in an event is fetched even if no listing shows a change, because listings lag
//! and omit changes made by AWS. Regular polling continues, so lost or duplicate events are
//! harmless.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use aws_sdk_sqs::Client;
use aws_sdk_sqs::types::DeleteMessageBatchRequestEntry;
use lakewright_storage::network::NetworkPolicy;
use lakewright_storage::supervise::supervise;
use parking_lot::Mutex;
use serde_json::Value;
use tokio_util::task::AbortOnDropHandle;

use super::streams::Stream;
use crate::common::aws::{Access, describe_error};

/// The SQS long-poll duration in seconds.
const WAIT: i32 = 20;
/// Maximum messages per request.
const MAX_MESSAGES: i32 = 10;
/// The retry delay after a queue error.
const RETRY_DELAY: Duration = Duration::from_secs(30);

/// How often an idle reader checks for events.
pub const LISTEN: Duration = Duration::from_secs(1);

/// The number of recent record IDs retained for the readers.
const MAX_IDS: usize = 10_000;
/// Maximum ID length in bytes.
const ID: usize = 64;
/// The JSON pointer to the record ID in an event's detail, by stream.
const NAMES: [(Stream, &str); 4] = [
    (Stream::Opportunity, "/opportunity/identifier"),
    (Stream::Invitation, "/engagementInvitation/id"),
    (Stream::Engagement, "/engagement/engagementId"),
    (Stream::Engagement, "/engagement/id"),
];

/// Selects the events of one account and catalog, since a queue may be shared.
pub struct EventFilter {
    /// The account's id.
    pub account: String,
    /// `AWS` or `Sandbox`.
    pub catalog: String,
}

impl EventFilter {
    /// Returns the record that an event refers to, if the event matches.
    fn named(&self, body: &str) -> Option<(Stream, String)> {
        let event: Value = serde_json::from_str(body).ok()?;
        let fits = |declared: &Value, expected: &str| {
            declared.as_str().is_none_or(|declared| declared == expected)
        };
        let detail = &event["detail"];
        let named = |(stream, at): (Stream, &str)| Some((stream, detail.pointer(at)?.as_str()?));
        let record = NAMES.into_iter().find_map(named).or_else(|| self.snapshotted(detail));
        let (stream, id) = record.filter(|(_, id)| id.len() <= ID)?;
        (fits(&event["account"], &self.account) && fits(&detail["catalog"], &self.catalog))
            .then(|| (stream, id.to_owned()))
    }

    /// Returns the opportunity of a new snapshot. That of another member cannot be fetched.
    fn snapshotted<'a>(&self, detail: &'a Value) -> Option<(Stream, &'a str)> {
        let snapshot = &detail["resourceSnapshot"];
        let is_readable =
            snapshot["resourceType"] == "Opportunity" && snapshot["createdBy"] == *self.account;
        let id = snapshot["resourceId"].as_str().filter(|_| is_readable)?;
        Some((Stream::Opportunity, id))
    }
}

#[derive(Default)]
struct EventLog {
    times: u64,
    /// Record IDs with the sequence number of the batch that contained them.
    named: VecDeque<(u64, Stream, String)>,
}

/// A background listener on the event queue.
pub struct Events {
    event_batches: Arc<Mutex<EventLog>>,
    _listening: AbortOnDropHandle<()>,
}

impl Events {
    /// Starts a listener that runs until it is dropped.
    pub fn listen(
        access: Access,
        queue: String,
        filter: EventFilter,
        network: NetworkPolicy,
    ) -> Self {
        let event_batches = Arc::new(Mutex::new(EventLog::default()));
        let shared = Arc::new((access, queue, filter, Arc::clone(&event_batches)));
        let listening = tokio::spawn(supervise("partner_central_events", move || {
            let shared = Arc::clone(&shared);
            async move {
                let (access, queue, filter, log) = &*shared;
                let client = Client::new(&access.service_config(network).await);
                loop {
                    if let Err(why) = receive_events(&client, queue, filter, log).await {
                        tracing::warn!(%queue, why, "cannot receive events; falling back to polling");
                        tokio::time::sleep(RETRY_DELAY).await;
                    }
                }
            }
        }));
        Self { event_batches, _listening: AbortOnDropHandle::new(listening) }
    }

    /// Returns the number of event batches received.
    pub fn event_batches(&self) -> u64 {
        self.event_batches.lock().times
    }

    /// Returns a stream's record IDs from the batches after batch `times`.
    pub fn named_after(&self, stream: Stream, times: u64) -> Vec<String> {
        let event_batches = self.event_batches.lock();
        let newer = event_batches.named.iter().rev().take_while(|(at, ..)| *at > times);
        newer.filter(|(_, of, _)| *of == stream).map(|(.., id)| id.clone()).collect()
    }
}

async fn receive_events(
    client: &Client,
    queue: &str,
    filter: &EventFilter,
    event_batches: &Mutex<EventLog>,
) -> Result<(), String> {
    let requested = client.receive_message().queue_url(queue).wait_time_seconds(WAIT);
    let response = requested
        .max_number_of_messages(MAX_MESSAGES)
        .send()
        .await
        .map_err(|e| describe_error(&e))?;
    let entry = |(i, message): (usize, &aws_sdk_sqs::types::Message)| {
        let entry = DeleteMessageBatchRequestEntry::builder().id(i.to_string());
        entry.set_receipt_handle(message.receipt_handle.clone()).build().ok()
    };
    let entries: Vec<_> = response.messages().iter().enumerate().filter_map(entry).collect();
    if entries.is_empty() {
        return Ok(());
    }
    {
        let mut event_batches = event_batches.lock();
        event_batches.times += 1;
        let at = event_batches.times;
        let named = response.messages().iter().filter_map(|message| filter.named(message.body()?));
        event_batches.named.extend(named.map(|(stream, id)| (at, stream, id)));
        let beyond = event_batches.named.len().saturating_sub(MAX_IDS);
        event_batches.named.drain(..beyond);
    }
    let deleted = client.delete_message_batch().queue_url(queue).set_entries(Some(entries));
    deleted.send().await.map(drop).map_err(|e| describe_error(&e))
}

#[cfg(test)]
mod tests {
    //! Tests of event parsing.

    use serde_json::json;

    use super::{EventFilter, Stream};

    #[test]
    fn a_snapshot_names_only_an_opportunity_of_the_account() {
        let filter = EventFilter { account: "1".to_owned(), catalog: "AWS".to_owned() };
        let named = |creator: &str| {
            let snapshot =
                json!({"resourceType": "Opportunity", "resourceId": "O7", "createdBy": creator});
            filter.named(&json!({"detail": {"resourceSnapshot": snapshot}}).to_string())
        };
        assert_eq!(named("1"), Some((Stream::Opportunity, "O7".to_owned())));
        assert_eq!(named("2"), None);
    }

    #[test]
    fn engagement_is_found_under_both_member_names() {
        let filter = EventFilter { account: "1".to_owned(), catalog: "AWS".to_owned() };
        for member in ["engagementId", "id"] {
            let event = json!({"detail": {"engagement": {member: "eng-1"}}}).to_string();
            assert_eq!(filter.named(&event), Some((Stream::Engagement, "eng-1".to_owned())));
        }
    }
}
