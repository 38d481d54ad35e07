//! Turns a shard's responses into batches and tracks its position, for both kinds of reader.

use std::collections::VecDeque;
use std::ops::RangeInclusive;

use aws_sdk_kinesis::primitives::DateTime;
use aws_sdk_kinesis::types::{Record, Shard, ShardIteratorType};
use bytes::Bytes;
use chrono::Utc;
use lakewright_connector::gap::Recovery;
use lakewright_connector::{Fetch, SourceError, SourceNotice};
use lakewright_proto::{Advise as _, Step};

use super::aggregated::unpack;
use super::api::{self, Api, Start};
use super::layout::Layout;
use super::position::Position;
use super::retention::Retention;
use crate::common::messages::{MessageBatch, Origin};
use crate::common::positions;

/// An empty shard commits its progress after this many milliseconds.
const CHECKPOINT_MS: i64 = 10 * 60_000;

fn arrival(record: &Record) -> Option<i64> {
    record.approximate_arrival_timestamp?.to_millis().ok()
}

/// The reading state of one shard.
pub struct Cursor {
    pub api: Api,
    /// The shard's ID.
    pub shard: String,
    /// Whether the shard was already closed when it was opened.
    pub is_closed: bool,
    range: RangeInclusive<u128>,
    record_bytes: usize,
    position: Position,
    /// `read_until` of the last position returned.
    checkpoint: Option<i64>,
    /// Received records that are not yet in a batch.
    records: VecDeque<Record>,
    /// The time and the continuation that are reached once `records` is empty.
    reached: (Option<i64>, Option<String>),
    retention: Retention,
    /// Whether this reader has received a record.
    has_read: bool,
    /// Whether the local clock contradicts the arrival times.
    is_skewed: bool,
    notices: Vec<SourceNotice>,
    /// The kinds of notice that this reader has raised.
    reported: Vec<&'static str>,
}

impl Cursor {
    /// Resumes from a stored position, or starts at the configured time.
    pub async fn open(
        api: Api,
        (layout, shard): (&Layout, &Shard),
        stored: Option<Position>,
        record_bytes: usize,
    ) -> Self {
        let first = shard.sequence_number_range().map_or("0", |r| r.starting_sequence_number());
        let unread = || Position { after: first.to_owned(), unread: true, ..Position::default() };
        let mut position = stored.unwrap_or_else(unread);
        position.created = layout.created.or(position.created);
        let keeps_all = layout.ignores_keys || api.config.keep_misrouted;
        let range = shard.hash_key_range().filter(|_| !keeps_all).and_then(|range| {
            Some(range.starting_hash_key.parse().ok()?..=range.ending_hash_key.parse().ok()?)
        });
        let mut cursor = Self {
            api,
            shard: shard.shard_id.clone(),
            is_closed: api::is_closed(shard),
            range: range.unwrap_or(0..=u128::MAX),
            record_bytes,
            checkpoint: position.read_until,
            position,
            records: VecDeque::new(),
            reached: (None, None),
            retention: Retention::new(layout.retention),
            has_read: false,
            is_skewed: false,
            notices: Vec::new(),
            reported: Vec::new(),
        };
        cursor.check_last_record().await;
        cursor
    }

    /// Looks up the last record of an old or undated position. If it exists, so do all later ones.
    async fn check_last_record(&mut self) {
        let lag = self.position.read_until.map(|until| Utc::now().timestamp_millis() - until);
        if self.position.unread || lag.is_some_and(|lag| !self.retention.is_exceeded(lag)) {
            return;
        }
        match self.api.peek(&self.shard, api::at(&self.position.after)).await {
            Ok(Some(sequence_number)) if sequence_number == self.position.after => {
                self.retention.confirm(lag.unwrap_or_default());
            }
            Ok(_) => self.report_expiry(),
            // The lag alone decides when the first response arrives.
            Err(e) => tracing::debug!(error = %e, "cannot look up the last Kinesis record"),
        }
    }

    /// Returns where the next iterator or subscription starts.
    pub fn start(&self) -> Start {
        let Position { after, unread, continuation, .. } = &self.position;
        match (continuation.as_ref().or((!unread).then_some(after)), self.api.config.start) {
            (Some(after), _) => (ShardIteratorType::AfterSequenceNumber, Some(after.clone()), None),
            (None, Some(at)) => {
                let at = DateTime::from_millis(at.timestamp_millis());
                (ShardIteratorType::AtTimestamp, None, Some(at))
            }
            (None, None) => api::OLDEST,
        }
    }

    /// Takes a response that ends `behind` milliseconds before the tip of the shard.
    pub fn receive(&mut self, records: Vec<Record>, behind: i64, continuation: Option<String>) {
        let newest = records.last().and_then(arrival);
        let now = Utc::now().timestamp_millis().max(newest.unwrap_or_default());
        if self.position.read_until.is_some_and(|until| self.retention.is_exceeded(now - until)) {
            self.report_expiry();
        }
        if !self.has_read {
            self.retention.confirm(newest.map_or(behind, |at| behind.max(now - at)));
        }
        if let Some(newest) = newest {
            self.has_read = true;
            self.is_skewed = self.retention.is_impossible(now - newest);
        }
        self.reached = ((!self.is_skewed).then_some(now - behind), continuation);
        self.records = records.into();
    }

    /// Returns whether [`Self::fetch`] must be called again before the next response.
    pub fn has_records(&self) -> bool {
        !self.records.is_empty()
    }

    /// Returns the next batch of the received records, or a checkpoint if one is due.
    pub fn fetch(&mut self) -> Result<Fetch, SourceError> {
        let has_news = self.has_records() || !self.notices.is_empty();
        let mut batch = MessageBatch::new(self.record_bytes);
        while !batch.is_full() {
            let Some(record) = self.records.pop_front() else { break };
            self.add(&mut batch, record);
        }
        if !self.has_records() {
            let (until, continuation) = std::mem::take(&mut self.reached);
            self.position.read_until = self.position.read_until.max(until);
            self.position.continuation = continuation.or(self.position.continuation.take());
        }
        if !has_news && self.position.read_until <= self.checkpoint.map(|at| at + CHECKPOINT_MS) {
            return Ok(Fetch::Again);
        }
        self.checkpoint = self.position.read_until;
        batch.notices.append(&mut self.notices);
        Ok(batch.finish(positions::encode(&self.position)?))
    }

    fn add(&mut self, batch: &mut MessageBatch, record: Record) {
        let sent = arrival(&record);
        let (parts, has_dropped) = unpack(Bytes::from(record.data.into_inner()), &self.range);
        for (number, part) in (1..).zip(parts) {
            let location = match number {
                1 => record.sequence_number.clone(),
                _ => format!("{}/{number}", record.sequence_number),
            };
            batch.push(&part, Origin { location: &location, sent, ..Origin::default() });
        }
        if has_dropped {
            let message = format!(
                "aggregated records outside their shard's hash key range were skipped in {}; the \
                 Kinesis Producer Library resends them, but for other producers set \
                 `keep_misrouted`",
                self.api.config.of
            )
            .advise(" and run `{}`", [Step::ResetConnector]);
            self.report(SourceNotice::new("records_misrouted", message));
        }
        self.position = Position {
            after: record.sequence_number,
            read_until: sent.or(self.position.read_until),
            created: self.position.created,
            ..Position::default()
        };
    }

    fn report_expiry(&mut self) {
        let until = self.position.read_until.and_then(chrono::DateTime::from_timestamp_millis);
        let until = until.map_or_else(
            || format!("record {}", self.position.after),
            |at| at.format("%Y-%m-%d %H:%M UTC").to_string(),
        );
        let missing = format!(
            "Kinesis stream {} was read up to {until}, which is outside its retention period \
             ({}), so later records may have expired unread",
            self.api.config.of,
            self.retention.describe()
        );
        let remedy = "resend them, and run the connector more often or extend the retention period";
        self.report(SourceNotice::gap(missing, Recovery::Manual(remedy)));
    }

    fn report(&mut self, notice: SourceNotice) {
        if !self.reported.contains(&notice.kind) {
            self.reported.push(notice.kind);
            self.notices.push(notice);
        }
    }
}
