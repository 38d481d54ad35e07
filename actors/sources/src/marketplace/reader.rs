//! Reads a Marketplace stream. Each pass lists the changed records and fetches them oldest first.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use arrow_array::Array as _;
use arrow_array::builder::{BinaryViewBuilder, StringBuilder};
use async_trait::async_trait;
use lakewright_connector::gap::Recovery;
use lakewright_connector::{
    Fetch, PayloadFormat, RawBatch, ShardReader, SourceError, SourceNotice,
};
use lakewright_proto::SourcePosition;
use tokio::time::Instant;
use xxhash_rust::xxh3::Xxh3;

use super::api::{Api, Described, RequestError};
use super::config::Config;
use super::position::Position;
use super::records::{Listed, SERVICES, Stream};
use crate::common::positions;

/// Records per batch, which amounts to a few seconds of calls.
pub const BATCH: usize = 20;
/// Maximum clock skew in seconds. AWS rejects signatures beyond this.
const SKEW: i64 = 300;
/// Backoff after throttling.
const THROTTLE_BACKOFF: Duration = Duration::from_secs(10);

/// Reads one Marketplace stream.
pub struct MarketplaceReader {
    api: Api,
    config: Arc<Config>,
    stream: Stream,
    position: Position,
    /// Records to fetch, oldest change first.
    queue: VecDeque<Listed>,
    /// Whether the listing for this pass is complete.
    is_listed: bool,
    /// Whether the pass has ended and `Idle` must still be returned.
    is_over: bool,
    /// When the next pass starts.
    due: Option<Instant>,
    /// Changes after this time, in Unix microseconds, may be missing from the listing.
    listed_at: i64,
    exported: Option<SourcePosition>,
    /// Gaps to report with the next position.
    notices: Vec<SourceNotice>,
    has_reported_terms: bool,
}

impl MarketplaceReader {
    /// Creates a reader that resumes from `position`.
    pub fn new(api: Api, config: Arc<Config>, stream: Stream, position: Position) -> Self {
        Self {
            api,
            config,
            stream,
            position,
            queue: VecDeque::new(),
            is_listed: false,
            is_over: false,
            due: None,
            listed_at: 0,
            exported: None,
            notices: Vec::new(),
            has_reported_terms: false,
        }
    }

    async fn list(&mut self) -> Result<(), RequestError> {
        self.listed_at = (now_seconds() - SKEW) * 1_000_000;
        self.position.rewind_if_due(self.config.reconcile, now_seconds());
        let mut entries = match self.stream {
            Stream::Agreement => self.list_principal().await?,
            _ => Vec::new(),
        };
        for part in self.config.parts(self.stream) {
            let mut token = None;
            loop {
                let page = self.api.list(self.stream, &part, token).await;
                let refusal = page.as_ref().err().and_then(RequestError::refusal);
                if let Some(why) = refusal.filter(|_| part == SERVICES) {
                    // Report it once per full read.
                    if self.position.after.is_none() {
                        self.notices.push(SourceNotice::gap(
                            format!("professional services products cannot be listed: {why}"),
                            Recovery::Manual("if you sell any, check the account's permissions"),
                        ));
                    }
                    break;
                }
                let page = page?;
                let is_done =
                    page.listed.last().is_some_and(|last| self.position.is_before_checkpoint(last));
                entries.extend(page.listed.into_iter().filter(|l| self.position.is_new(l)));
                token = page.token;
                if token.is_none() || is_done {
                    break;
                }
            }
        }
        if self.stream == Stream::Entitlement {
            self.take_all(entries);
        } else {
            self.position.skipped.retain(|id, _| entries.iter().any(|listed| listed.id == *id));
            entries.sort_by_key(|listed| listed.changed);
            entries.dedup_by(|a, b| a.id == b.id && a.changed == b.changed);
            self.queue = entries.into();
        }
        self.is_listed = true;
        Ok(())
    }

    /// Returns the unread principal agreements.
    async fn list_principal(&mut self) -> Result<Vec<Listed>, RequestError> {
        match self.api.principal_agreements().await? {
            Ok(mut listed) => {
                self.position.include_principal(&listed);
                listed.retain(|entry| self.position.is_new(entry));
                return Ok(listed);
            }
            // Report a denial when it begins, and once per full read.
            Err(RequestError::Failed(SourceError::Fatal(why)))
                if self.position.has_principal || self.position.after.is_none() =>
            {
                self.notices.push(SourceNotice::gap(
                    format!("principal purchase agreements cannot be listed: {why}"),
                    Recovery::Manual("if you have any, allow SearchAgreements for their type"),
                ));
            }
            Err(_) => {}
        }
        self.position.has_principal = false;
        Ok(Vec::new())
    }

    /// Queues a full listing if it differs from the previous one.
    fn take_all(&mut self, entries: Vec<Listed>) {
        let mut hash = Xxh3::new();
        entries.iter().for_each(|listed| hash.update(listed.entry.to_string().as_bytes()));
        let list = Some(hash.digest());
        if self.position.list != list {
            self.queue = entries.into();
            // After a crash during this listing, the table matches neither hash.
            self.position.list = None;
            let behind = Position { list, ..self.position.clone() };
            self.exported = positions::encode(&behind).ok();
        }
    }

    /// Fetches a record. An error counts as `Unsupported` if it recurs while others can be read.
    async fn get(&self, listed: &Listed) -> Result<Described, RequestError> {
        let first = self.api.get(self.stream, listed).await;
        if !matches!(first, Err(RequestError::Failed(_))) {
            return first;
        }
        self.api.probe(self.stream, &self.config.parts(self.stream)).await?;
        match self.api.get(self.stream, listed).await {
            Err(e) if e.refusal().is_none() && !self.position.can_skip() => Err(e),
            Err(RequestError::Failed(e)) => Err(RequestError::Unsupported(e.to_string())),
            second => second,
        }
    }

    async fn describe(&mut self) -> Result<Fetch, RequestError> {
        let mut payload = BinaryViewBuilder::new();
        let mut location = StringBuilder::new();
        let mut request = StringBuilder::new();
        let mut deferred_error = None;
        let mut skipped = Vec::new();
        for _ in 0..BATCH {
            let Some(listed) = self.queue.pop_front() else { break };
            match self.get(&listed).await {
                Ok(Described { record, request_id, lacks_terms }) => {
                    payload.append_value(record.to_string());
                    location.append_value(&listed.id);
                    request.append_option(request_id);
                    self.position.skipped.remove(&listed.id);
                    if let Some(why) = lacks_terms.filter(|_| !self.has_reported_terms) {
                        self.has_reported_terms = true;
                        self.notices.push(SourceNotice::gap(
                            format!("agreements such as {} have no terms: {why}", listed.id),
                            Recovery::FullRun("allow GetAgreementTerms"),
                        ));
                    }
                }
                Err(RequestError::Gone) => {}
                Err(RequestError::Unsupported(why)) => {
                    if self.position.skip(&listed) {
                        skipped.push(format!("{} ({why})", listed.id));
                    }
                }
                Err(e) => {
                    self.queue.push_front(listed);
                    deferred_error = Some(e);
                    break;
                }
            }
            // Do not advance past `listed_at`. The next pass reads later changes again.
            if listed.changed.is_some_and(|at| at <= self.listed_at) {
                self.position.advance(&listed);
            }
        }
        if !skipped.is_empty() {
            self.notices.push(SourceNotice::gap(
                format!("these records were skipped: {}", skipped.join(", ")),
                Recovery::FullRun("check them in AWS Marketplace"),
            ));
        }
        let payload = payload.finish();
        let position = positions::encode(&self.position).map_err(RequestError::Failed)?;
        match deferred_error.filter(|_| payload.is_empty()) {
            Some(e) => Err(e),
            // An error that cut the batch short recurs on the next call.
            None if payload.is_empty() => {
                Ok(Fetch::Progress(position, std::mem::take(&mut self.notices)))
            }
            None => Ok(Fetch::Batch(RawBatch {
                location: Some(location.finish()),
                request_id: Some(request.finish()),
                notices: std::mem::take(&mut self.notices),
                ..RawBatch::new(PayloadFormat::Json, payload, position)
            })),
        }
    }

    async fn step(&mut self) -> Result<Fetch, RequestError> {
        let now = Instant::now();
        if std::mem::take(&mut self.is_over) {
            self.due = Some(now + self.config.poll);
        }
        if let Some(due) = self.due.filter(|due| *due > now) {
            return Ok(Fetch::Idle(due - now));
        }
        if !self.is_listed {
            self.list().await?;
        }
        if !self.queue.is_empty() || !self.notices.is_empty() {
            return self.describe().await;
        }
        self.is_listed = false;
        self.due = Some(now + self.config.poll);
        Ok(Fetch::Idle(self.config.poll))
    }
}

/// Converts the result of a reader's step, turning throttling into a pause.
pub fn ready(step: Result<Fetch, RequestError>) -> Result<Option<Fetch>, SourceError> {
    match step {
        Ok(fetch) => Ok(Some(fetch)),
        Err(RequestError::Throttled(why)) => Ok(Some(Fetch::Wait(THROTTLE_BACKOFF, why))),
        Err(e) => Err(e.source_error()),
    }
}

/// Returns the local clock in Unix seconds.
pub fn now_seconds() -> i64 {
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    i64::try_from(now.as_secs()).unwrap_or(i64::MAX)
}

#[async_trait]
impl ShardReader for MarketplaceReader {
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        ready(self.step().await)
    }

    async fn next(&mut self, _: usize) -> Result<Fetch, SourceError> {
        Ok(Fetch::Again)
    }

    fn follows_exports(&self) -> bool {
        self.stream == Stream::Entitlement
    }

    fn confirms_snapshot(&self) -> bool {
        // A listing is queued only after the last page of every product.
        self.stream == Stream::Entitlement
    }

    fn end_export(&mut self) -> Option<SourcePosition> {
        let behind = self.exported.take()?;
        // Report `Idle` after the snapshot too.
        self.is_over = true;
        if let Ok(position) = positions::decode(Some(&behind)) {
            self.position = position;
        }
        Some(behind)
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}
