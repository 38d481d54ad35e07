//! Reads opportunities or their AWS summaries in modification order, with one Get per listed
//! change. A record that changes during a pass reappears at the end of the listing. Reconciliation
//! and summary refreshes run in the background between polls.

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use futures::StreamExt as _;
use lakewright_catalog::records::{QuotaClass, RunScope};
use lakewright_connector::{Fetch, ShardReader, SourceError};
use lakewright_proto::SourcePosition;
use tokio::time::Instant;

use super::batch::Records;
use super::reconcile::{Basis, Found, PendingFetch, Reason, Step, Sweep};
use crate::partner_central::api::failing::FailureTracker;
use crate::partner_central::api::pages::{self, Item};
use crate::partner_central::api::quota_share::{Pause, Share};
use crate::partner_central::api::retry::{RequestError, refuses_all};
use crate::partner_central::api::{Call, Response};
use crate::partner_central::events::{Events, LISTEN};
use crate::partner_central::position::{Position, now_seconds};
use crate::partner_central::source::{Source, class};
use crate::partner_central::streams::Stream;

/// A batch holds about this many seconds of Get calls.
const BATCH_SECONDS: u32 = 2;
/// Capacity of the in-memory cache that prevents duplicate reads within a run.
const MAX_RECENT: usize = 200_000;
/// Minimum interval between event-triggered passes, since one action emits several events.
const EVENTS: Duration = Duration::from_secs(5);
/// A longer quota wait means that the daily quota is exhausted.
const USED_UP: Duration = Duration::from_secs(60);

enum Listing {
    At(Option<String>),
    End,
}

/// Reads one stream incrementally.
pub struct ChangesReader {
    source: Arc<Source>,
    stream: Stream,
    scope: RunScope,
    scan: u64,
    position: Position,
    listing: Listing,
    /// The start timestamp of this pass. All pages of a listing must use the same filter.
    from: Option<i64>,
    /// The number of pages in this pass without new changes.
    idle_pages: u64,
    /// Changed records to fetch.
    queue: VecDeque<PendingFetch>,
    /// Records to fetch for reconciliation or refresh.
    background: VecDeque<PendingFetch>,
    fresh: HashMap<Box<str>, i64>,
    sweep: Option<Sweep>,
    /// Whether reconciliation has run since the last pause.
    is_compared: bool,
    /// When the last pass started, and the number of background steps since.
    looked: (Instant, u32),
    rest: Pause,
    /// The event batch count at the start of the last pass.
    event_batches: Option<u64>,
    /// IDs from events that have not appeared in a listing since.
    named: BTreeSet<String>,
    /// The deferred error that cut the last batch short.
    held: Option<RequestError>,
    failing: FailureTracker,
}

impl ChangesReader {
    /// Creates a reader that resumes from `position`.
    pub fn new(
        source: Arc<Source>,
        stream: Stream,
        scope: RunScope,
        scan: u64,
        position: Position,
    ) -> Self {
        let from = position.newest.list_from(overlap(&source));
        Self {
            source,
            stream,
            scope,
            scan,
            position,
            listing: Listing::At(None),
            from,
            idle_pages: 0,
            queue: VecDeque::new(),
            background: VecDeque::new(),
            fresh: HashMap::new(),
            sweep: None,
            is_compared: false,
            looked: (Instant::now(), 0),
            rest: Pause::default(),
            event_batches: None,
            named: BTreeSet::new(),
            held: None,
            failing: FailureTracker::default(),
        }
    }

    /// Queues one page of changes.
    async fn list(&mut self, token: Option<String>) -> Result<(), RequestError> {
        let call = Call::ListOpportunities { after: self.from, token };
        let response = match self.source.caller.call(&call, class(self.scope), 1).await {
            Ok(response) => response,
            Err(RequestError::BadToken) => {
                self.begin_pass();
                return Ok(());
            }
            Err(e) => return Err(e),
        };
        let page = pages::parse(self.stream, &response.body)
            .map_err(|e| RequestError::Failed(SourceError::Retry { message: e, after: None }))?;
        let queued = self.queue.len();
        for Item { id, changed, .. } in page.items {
            let is_fresh = matches!((self.fresh.get(id.as_str()), changed), (Some(read), Some(changed)) if *read >= changed);
            let is_queued = self.queue.iter().any(|w| w.id == id && w.changed == changed);
            if !is_fresh && !is_queued && !self.position.newest.has_seen(&id, changed) {
                self.named.remove(&id);
                self.queue.push_back(PendingFetch { id, changed, reason: Reason::Changed });
            }
        }
        self.idle_pages += u64::from(self.queue.len() == queued);
        self.listing = match page.token {
            Some(token) => Listing::At(Some(token)),
            None => Listing::End,
        };
        Ok(())
    }

    fn begin_pass(&mut self) {
        self.from = self.position.newest.list_from(overlap(&self.source));
        self.listing = Listing::At(None);
        self.looked = (Instant::now(), 0);
        self.idle_pages = 0;
    }

    fn queue_of(&mut self, is_background: bool) -> &mut VecDeque<PendingFetch> {
        if is_background { &mut self.background } else { &mut self.queue }
    }

    /// Fetches one batch of queued records.
    async fn get(&mut self, is_background: bool) -> Result<Option<Fetch>, RequestError> {
        let n = (self.source.config.reads_per_second * BATCH_SECONDS).clamp(8, 256) as usize;
        let queue = self.queue_of(is_background);
        let wanted: Vec<PendingFetch> = queue.drain(..n.min(queue.len())).collect();
        let total = wanted.len();
        let class = if is_background { QuotaClass::Sweep } else { class(self.scope) };
        let caller = Arc::clone(&self.source.caller);
        let stream = self.stream;
        let calls = wanted.into_iter().enumerate().map(|(i, wanted)| {
            let caller = Arc::clone(&caller);
            async move {
                let call = get_call(stream, &wanted.id);
                let response = caller.call(&call, class, total - i).await;
                (wanted, call, response)
            }
        });
        let responses = futures::stream::iter(calls).buffered(self.source.config.max_in_flight);
        let mut responses: Vec<_> = responses.collect().await;
        self.failing
            .end_round(&self.source, (stream, class), &mut responses, |id| {
                Some(get_call(stream, id))
            })
            .await;
        // Only changes advance the position, so only they count here. Reconciliation may find
        // exactly the records that are always denied, and refreshes recur anyway.
        let changed_records =
            responses.iter().filter(|(wanted, ..)| wanted.reason == Reason::Changed);
        if let Some(why) = refuses_all(changed_records.map(|(_, _, a)| a))
            && !self.source.can_read_known(stream, |id| Some(get_call(stream, id)), class).await
        {
            responses
                .into_iter()
                .rev()
                .for_each(|(wanted, ..)| self.queue_of(is_background).push_front(wanted));
            return Err(why);
        }
        let mut records = Records::default();
        let mut back = Vec::new();
        let mut deferred_error = None;
        for (wanted, call, response) in responses {
            if deferred_error.is_some() {
                // Preserve order by requeueing everything after a failed call.
                back.push(wanted);
                continue;
            }
            match response {
                Ok(response) => {
                    self.read(&wanted, &response);
                    records.body(&call, &response);
                }
                Err(RequestError::NotFound) => self.push_tombstone(&wanted, &mut records),
                Err(RequestError::Refused(_))
                    if matches!(wanted.reason, Reason::Refresh | Reason::Named) =>
                {
                    self.done(&wanted, None)
                }
                Err(RequestError::Refused(why)) => {
                    self.done(&wanted, wanted.changed);
                    records.push_unreadable(
                        stream,
                        &self.source.config.catalog,
                        &wanted.id,
                        wanted.changed,
                        &why,
                    );
                }
                Err(e) => {
                    deferred_error = Some(e);
                    back.push(wanted);
                }
            }
        }
        back.into_iter().rev().for_each(|w| self.queue_of(is_background).push_front(w));
        if records.is_empty() {
            // Checkpoint the completed calls even though they produced no records.
            return match deferred_error {
                Some(e) => Err(e),
                None => records.finish(&self.position).map(Some).map_err(RequestError::Failed),
            };
        }
        self.held = deferred_error;
        Ok(Some(records.finish(&self.position).map_err(RequestError::Failed)?))
    }

    fn read(&mut self, wanted: &PendingFetch, response: &Response) {
        // The record may have changed again since it was listed.
        let changed_in_body = (self.stream == Stream::Opportunity)
            .then(|| pages::changed_in(&response.body))
            .flatten();
        self.done(wanted, changed_in_body.max(wanted.changed));
    }

    fn push_tombstone(&mut self, wanted: &PendingFetch, records: &mut Records) {
        self.done(wanted, wanted.changed);
        let reason = match (self.stream, wanted.reason) {
            // An event can precede its record, so leave deletions to reconciliation.
            (_, Reason::Named) => return,
            (_, Reason::Differs) => "in no whole list any more",
            (Stream::Opportunity, _) => "gone since it was listed",
            // Many opportunities have no AWS summary, so this is not a deletion.
            _ => return,
        };
        records.push_tombstone(
            self.stream,
            &self.source.config.catalog,
            &wanted.id,
            wanted.changed,
            reason,
        );
    }

    fn done(&mut self, wanted: &PendingFetch, read: Option<i64>) {
        match wanted.reason {
            Reason::Changed => {
                self.position.newest.advance(&wanted.id, wanted.changed, overlap(&self.source))
            }
            Reason::Differs | Reason::Named => {}
            Reason::Refresh => self.position.turn.clone_from(&wanted.id),
        }
        if let (Some(read), true) = (read, self.fresh.len() < MAX_RECENT) {
            self.fresh.insert(wanted.id.as_str().into(), read);
        }
    }

    async fn step(&mut self) -> Result<Option<Fetch>, RequestError> {
        if let Some(e) = self.held.take() {
            return Err(e);
        }
        if !self.queue.is_empty() {
            return self.get(false).await;
        }
        let event_batches = self.source.events().map(Events::event_batches);
        if event_batches > self.event_batches && self.looked.0.elapsed() >= EVENTS {
            self.rest.end();
        }
        if let Some(left) = self.rest.left(Instant::now()) {
            return Ok(Some(Fetch::Idle(if event_batches.is_some() {
                left.min(LISTEN)
            } else {
                left
            })));
        }
        if let (Some(events), Some(before), RunScope::Incremental) =
            (self.source.events(), self.event_batches, self.scope)
        {
            self.named.extend(events.named_after(Stream::Opportunity, before));
        }
        self.event_batches = event_batches;
        if let Listing::At(token) = &self.listing {
            let token = token.clone();
            self.list(token).await?;
            return Ok(None);
        }
        if !self.named.is_empty() {
            let wanted = |id| PendingFetch { id, changed: None, reason: Reason::Named };
            self.queue.extend(std::mem::take(&mut self.named).into_iter().map(wanted));
            return Ok(None);
        }
        let config = &self.source.config;
        let is_due = !self.is_compared
            && self.position.sweep_is_due(self.scope, self.scan, config.reconcile, now_seconds());
        let rest = Share::CHANGES.rest(config.poll, self.idle_pages, config.reads_per_day);
        if self.background.is_empty() && self.sweep.is_none() && !is_due {
            self.rest.begin(rest);
            self.is_compared = false;
            self.begin_pass();
            return Ok(None);
        }
        // Background work must not delay polling for changes.
        let (begun, steps) = self.looked;
        if steps > 0 && begun.elapsed() >= rest {
            self.begin_pass();
            return Ok(None);
        }
        self.looked.1 += 1;
        self.background_step().await
    }

    /// Runs one background step: reconcile, fetch the differences, then refresh summaries.
    async fn background_step(&mut self) -> Result<Option<Fetch>, RequestError> {
        if !self.background.is_empty() {
            return match self.get(true).await {
                Err(RequestError::Wait(wait, why)) if self.sweep.is_none() && wait > USED_UP => {
                    tracing::info!(
                        stream = self.stream.name(),
                        left = self.background.len(),
                        why,
                        "deferring the remaining summary refreshes"
                    );
                    self.background.clear();
                    Ok(None)
                }
                got => got,
            };
        }
        // No refresh is needed after the initial load or in a full run.
        let has_turns = self.scope == RunScope::Incremental && self.position.was_swept();
        let last_turn = has_turns.then_some(self.position.turn.as_str());
        let sweep = self.sweep.get_or_insert_default();
        match sweep.step(&self.source, self.stream, Basis { fresh: &self.fresh, last_turn }).await?
        {
            Step::On => Ok(None),
            Step::Found(Found { wanted, refused }) => {
                self.background.extend(wanted);
                let Some(why) = refused else { return Ok(None) };
                let mut records = Records::default();
                records.notice("absence_refused", format!("{}: {why}", self.stream.name()));
                records.finish(&self.position).map(Some).map_err(RequestError::Failed)
            }
            Step::Over(turns) => {
                self.sweep = None;
                self.is_compared = true;
                self.background.extend(turns);
                self.position.mark_swept(self.scan, now_seconds());
                Ok(Some(Fetch::Progress(
                    self.position.encode().map_err(RequestError::Failed)?,
                    Vec::new(),
                )))
            }
        }
    }
}

#[async_trait]
impl ShardReader for ChangesReader {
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

fn get_call(stream: Stream, id: &str) -> Call {
    match stream {
        Stream::AwsSummary => Call::GetSummary(id.to_owned()),
        _ => Call::GetOpportunity(id.to_owned()),
    }
}

/// Returns how far before the latest change a listing starts, in microseconds.
pub fn overlap(source: &Source) -> i64 {
    // The filter is exclusive, so always overlap enough to include the last timestamp.
    i64::try_from(source.config.overlap.as_micros()).unwrap_or(i64::MAX).max(1)
}
