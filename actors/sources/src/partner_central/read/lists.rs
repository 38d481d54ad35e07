//! Reads solutions, engagements, invitations and associations, which need a full listing on every
//! pass. Unchanged entries are skipped, changed ones are ingested (with a Get if the entry is
//! incomplete), and missing ones are deleted.

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;

use async_trait::async_trait;
use futures::StreamExt as _;
use lakewright_catalog::records::RunScope;
use lakewright_connector::{Fetch, ShardReader, SourceError};
use lakewright_proto::SourcePosition;
use tokio::time::Instant;

use super::absence::{compare, unreadable};
use super::batch::Records;
use super::named::Named;
use crate::partner_central::api::failing::FailureTracker;
use crate::partner_central::api::list_entries::{
    drop_expired, get_call, hash, is_old, list_call, parts, was_read,
};
use crate::partner_central::api::pages::{self, Item};
use crate::partner_central::api::quota_share::{Pause, Share};
use crate::partner_central::api::retry::{RequestError, refuses_all};
use crate::partner_central::events::LISTEN;
use crate::partner_central::position::{Position, now_seconds};
use crate::partner_central::source::{Source, class};
use crate::partner_central::streams::Stream;

/// Get calls per batch.
const BATCH: usize = 32;

/// Progress through the listings of a pass. Invitations have two listings.
#[derive(Clone, Debug, PartialEq, Eq)]
enum At {
    Page { part: usize, token: Option<String> },
    Listed,
}

/// Reads one stream by repeated full listings.
pub struct ListReader {
    source: Arc<Source>,
    stream: Stream,
    scope: RunScope,
    scan: u64,
    position: Position,
    at: At,
    /// Entries of this pass.
    listed: HashMap<Box<str>, Option<i64>>,
    /// The hash of each entry when it was last delivered.
    sent: HashMap<Box<str>, u64>,
    /// Entries absent from the last pass. Pagination can miss one, so it is not deleted yet.
    missing: HashSet<Box<str>>,
    /// Whether skipped deletions were already reported.
    refusal_reported: bool,
    /// Whether reconciliation still has missed records to fetch.
    is_comparing: bool,
    newest: Option<i64>,
    /// The date of the oldest pending invitation in this pass.
    unanswered: Option<i64>,
    queue: VecDeque<Item>,
    request_id: Option<String>,
    /// The deferred error that cut the last batch short.
    held: Option<RequestError>,
    failing: FailureTracker,
    /// Pages listed in this pass. `unreadable` counts their entries without a key.
    pages: u64,
    unreadable: usize,
    rest: Pause,
    named: Named,
}

impl ListReader {
    /// Creates a reader at the start of a pass.
    pub fn new(
        source: Arc<Source>,
        stream: Stream,
        scope: RunScope,
        scan: u64,
        position: Position,
    ) -> Self {
        Self {
            source,
            stream,
            scope,
            scan,
            position,
            at: At::Page { part: 0, token: None },
            listed: HashMap::new(),
            sent: HashMap::new(),
            missing: HashSet::new(),
            refusal_reported: false,
            is_comparing: false,
            newest: None,
            unanswered: None,
            queue: VecDeque::new(),
            request_id: None,
            held: None,
            failing: FailureTracker::default(),
            pages: 0,
            unreadable: 0,
            rest: Pause::default(),
            named: Named::default(),
        }
    }

    async fn list(&mut self, part: usize, token: Option<String>) -> Result<(), RequestError> {
        let call = list_call(self.stream, part, token);
        let response = match self.source.caller.call(&call, class(self.scope), 1).await {
            Ok(response) => response,
            Err(RequestError::BadToken) => {
                self.begin_pass();
                return Ok(());
            }
            Err(e) => return Err(e),
        };
        let again =
            |message: String| RequestError::Failed(SourceError::Retry { message, after: None });
        let page = pages::parse(self.stream, &response.body).map_err(again)?;
        self.pages += 1;
        self.unreadable += page.unreadable;
        let page = drop_expired(self.stream, &self.position, page);
        for item in page.items {
            self.newest = self.newest.max(item.changed);
            if self.stream == Stream::Invitation && pages::is_pending(&item.raw) {
                self.unanswered = self.unanswered.into_iter().chain(item.changed).min();
            }
            self.listed.insert(item.id.as_str().into(), item.changed);
            if self.is_wanted(&item) {
                self.queue.push_back(item);
            }
        }
        if self.listed.len() > self.source.config.max_keys {
            let message = format!(
                "the source lists more than {} keys, too many to reconcile; raise max_keys",
                self.source.config.max_keys
            );
            return Err(RequestError::Failed(SourceError::fatal(message)));
        }
        self.request_id = response.request_id;
        self.at = match page.token {
            Some(token) => At::Page { part, token: Some(token) },
            _ if part + 1 < parts(self.stream) => At::Page { part: part + 1, token: None },
            _ => At::Listed,
        };
        Ok(())
    }

    fn is_wanted(&mut self, item: &Item) -> bool {
        let hash = hash(item);
        if self.position.entries.contains(&hash) {
            // Treat it as delivered by this reader, so that its hash is kept while it is listed.
            self.sent.insert(item.id.as_str().into(), hash);
        }
        self.sent.get(item.id.as_str()) != Some(&hash)
            && !was_read(self.stream, &self.position, item)
    }

    fn begin_pass(&mut self) {
        self.at = At::Page { part: 0, token: None };
        self.listed.clear();
        self.unreadable = 0;
        self.newest = None;
        self.unanswered = None;
    }

    /// Reads one batch of queued entries.
    async fn read(&mut self) -> Result<Option<Fetch>, RequestError> {
        let mut records = Records::default();
        let items: Vec<Item> = self.queue.drain(..BATCH.min(self.queue.len())).collect();
        if get_call(self.stream, "").is_none() {
            let call = list_call(self.stream, 0, None);
            for item in items {
                records.entry(&call, &item.id, &item.raw, self.request_id.as_deref());
                self.sent.insert(item.id.as_str().into(), hash(&item));
            }
            return Ok(Some(records.finish(&self.position).map_err(RequestError::Failed)?));
        }
        let total = items.len();
        let caller = Arc::clone(&self.source.caller);
        let class = class(self.scope);
        let stream = self.stream;
        let calls = items.into_iter().enumerate().filter_map(|(i, item)| {
            let caller = Arc::clone(&caller);
            let call = get_call(stream, &item.id)?;
            Some(async move {
                let response = caller.call(&call, class, total - i).await;
                (item, call, response)
            })
        });
        let responses = futures::stream::iter(calls.collect::<Vec<_>>())
            .buffered(self.source.config.max_in_flight);
        let mut responses: Vec<_> = responses.collect().await;
        self.failing
            .end_round(&self.source, (stream, class), &mut responses, |id| get_call(stream, id))
            .await;
        // Exclude entries found by reconciliation, which may be exactly those that are always
        // denied.
        let changed_records = responses.iter().filter(|(item, ..)| !item.raw.is_empty());
        if let Some(why) = refuses_all(changed_records.map(|(_, _, a)| a))
            && !self.source.can_read_known(stream, |id| get_call(stream, id), class).await
        {
            responses.into_iter().rev().for_each(|(item, ..)| self.queue.push_front(item));
            return Err(why);
        }
        let mut deferred_error = None;
        let mut back = Vec::new();
        for (item, call, response) in responses {
            let hash = hash(&item);
            match response {
                Ok(response) => {
                    records.body(&call, &response);
                    self.position.remember(hash);
                    self.sent.insert(item.id.as_str().into(), hash);
                }
                // The record was deleted after it was listed. The next listing detects that.
                Err(RequestError::NotFound) => {}
                Err(RequestError::Refused(why)) => {
                    records.push_unreadable(
                        stream,
                        &self.source.config.catalog,
                        &item.id,
                        item.changed,
                        &why,
                    );
                    // Otherwise the next run would fetch only denied records and report a
                    // permissions error.
                    self.position.remember(hash);
                    self.sent.insert(item.id.as_str().into(), hash);
                }
                Err(e) => {
                    deferred_error.get_or_insert(e);
                    back.push(item);
                }
            }
        }
        back.into_iter().rev().for_each(|item| self.queue.push_front(item));
        self.end_comparison();
        if records.is_empty() {
            return deferred_error.map_or(Ok(None), Err);
        }
        self.held = deferred_error;
        Ok(Some(records.finish(&self.position).map_err(RequestError::Failed)?))
    }

    /// Emits deletions and advances the position after a listing. Returns `None` if nothing
    /// changed.
    async fn end_pass(&mut self) -> Result<Option<Fetch>, RequestError> {
        let mut records = Records::default();
        let position = self.position.clone();
        let listed = std::mem::take(&mut self.listed);
        if self.unreadable > 0 {
            if !std::mem::replace(&mut self.refusal_reported, true) {
                records.notice(
                    "absence_refused",
                    format!("{}: {}", self.stream.name(), unreadable(self.unreadable)),
                );
            }
        } else if self.stream != Stream::Invitation && self.scope != RunScope::Backfill {
            self.emit_deletions(&listed, &mut records).await?;
        }
        let missing = &self.missing;
        self.sent.retain(|id, _| listed.contains_key(id) || missing.contains(id));
        let before = self.position.passes.0;
        self.position.passes = (self.newest.max(before), before);
        self.position.unanswered = self.unanswered;
        let dateless =
            listed.iter().filter(|(_, changed)| !is_old(self.stream, &self.position, **changed));
        let dateless: HashSet<u64> =
            dateless.filter_map(|(id, _)| self.sent.get(id).copied()).collect();
        self.position.keep(&dateless);
        self.begin_pass();
        self.position.scan =
            if self.scope == RunScope::Backfill { self.scan } else { self.position.scan };
        if records.is_empty() && self.position == position {
            return Ok(None);
        }
        records.finish(&self.position).map(Some).map_err(RequestError::Failed)
    }

    /// Marks reconciliation as complete once its queue is empty.
    fn end_comparison(&mut self) {
        if self.is_comparing && self.queue.is_empty() {
            self.is_comparing = false;
            self.position.mark_swept(self.scan, now_seconds());
        }
    }

    async fn emit_deletions(
        &mut self,
        listed: &HashMap<Box<str>, Option<i64>>,
        records: &mut Records,
    ) -> Result<(), RequestError> {
        let due = self.position.sweep_is_due(
            self.scope,
            self.scan,
            self.source.config.reconcile,
            now_seconds(),
        );
        let percent = self.source.config.max_delete_percent;
        let differences = if due {
            let stored = self.source.known(self.stream).await.map_err(RequestError::Failed)?;
            compare(listed, &stored, false, percent)
        } else {
            // Between reconciliations, detect deletions among the entries that this reader
            // delivered.
            compare(
                listed,
                &self.sent.keys().map(|id| (id.clone(), i64::MAX)).collect(),
                false,
                percent,
            )
        };
        if let Some(why) = differences.refused {
            if due {
                self.position.mark_swept(self.scan, now_seconds());
            }
            if due || !std::mem::replace(&mut self.refusal_reported, true) {
                records.notice("absence_refused", format!("{}: {why}", self.stream.name()));
            }
            return Ok(());
        }
        self.refusal_reported = false;
        self.is_comparing = due;
        if due && get_call(self.stream, "").is_some() {
            // Fetch listed keys that are missing from the table, regardless of modification time.
            let wanted =
                differences.missed.into_iter().filter(|id| !self.sent.contains_key(id.as_str()));
            self.queue.extend(wanted.map(|id| Item {
                changed: listed.get(id.as_str()).copied().flatten(),
                id,
                raw: String::new(),
            }));
        }
        let mut absent: Vec<(String, Option<i64>)> = Vec::new();
        let mut missing = HashSet::new();
        for (id, version) in differences.absent {
            if due || self.missing.contains(id.as_str()) {
                absent.push((id, due.then_some(version)));
            } else {
                missing.insert(id.into());
            }
        }
        self.missing = missing;
        self.end_comparison();
        absent.sort();
        for (id, version) in absent {
            records.push_tombstone(
                self.stream,
                &self.source.config.catalog,
                &id,
                version,
                "in the source's whole list no more",
            );
        }
        Ok(())
    }

    async fn step(&mut self) -> Result<Option<Fetch>, RequestError> {
        if let Some(e) = self.held.take() {
            return Err(e);
        }
        if !self.queue.is_empty() {
            return self.read().await;
        }
        if let Some(left) = self.rest.left(Instant::now()) {
            if self.scope == RunScope::Incremental
                && let Some(records) = self.named.get(&self.source, self.stream).await?
            {
                return records.finish(&self.position).map(Some).map_err(RequestError::Failed);
            }
            let idle = if self.named.listens() { left.min(LISTEN) } else { left };
            return Ok(Some(Fetch::Idle(idle)));
        }
        match self.at.clone() {
            At::Page { part, token } => self.list(part, token).await.map(|()| None),
            At::Listed => {
                let outcome = self.end_pass().await?;
                let config = &self.source.config;
                self.rest.begin(Share::LISTS.rest(
                    config.poll,
                    std::mem::take(&mut self.pages),
                    config.reads_per_day,
                ));
                Ok(outcome)
            }
        }
    }
}

#[async_trait]
impl ShardReader for ListReader {
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        loop {
            match self.step().await {
                Ok(Some(fetch)) => return Ok(Some(fetch)),
                Ok(None) => {}
                Err(RequestError::Wait(wait, why)) => return Ok(Some(Fetch::Wait(wait, why))),
                Err(e) => return Err(crate::partner_central::source::to_source_error(e)),
            }
        }
    }

    async fn next(&mut self, _: usize) -> Result<Fetch, SourceError> {
        Ok(Fetch::Again)
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}
