//! Reads a CRM object incrementally, with an initial snapshot and periodic reconciliation.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use arrow_array::builder::{BinaryViewBuilder, StringBuilder};
use arrow_array::{BinaryViewArray, StringArray};
use async_trait::async_trait;
use lakewright_catalog::records::RunScope;
use lakewright_connector::gap::Recovery;
use lakewright_connector::http::RequestError;
use lakewright_connector::schema::SourceColumn;
use lakewright_connector::{
    Fetch, PayloadFormat, RawBatch, ShardReader, SourceError, SourceNotice,
};
use lakewright_proto::{RecordOperation, SourcePosition};
use lakewright_storage::clock::now_us;
use lakewright_storage::retry::Backoff;
use tokio::time::Instant;

use super::position::{InitialSnapshot, Position};
use super::{Crm, Cursor, Labelling, Record};
use crate::common::positions;

/// Capacity of the in-memory cache that deduplicates changes across overlapping polls.
const MAX_RECENT: usize = 200_000;
/// Polling interval for deletions, if they need a separate request.
const DELETIONS_EVERY: Duration = Duration::from_secs(600);
/// Delay before restarting a snapshot that the vendor aborted, followed by the restart limit.
const RESTART_DELAY: Duration = Duration::from_secs(60);
const MAX_RESTARTS: u32 = 10;
/// Maximum consecutive request failures. Backoff doubles up to a minute, about 15 minutes in total.
const MAX_FAILURES: u32 = 20;
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(60));

/// Options for a [`CrmReader`].
#[derive(Clone, Debug)]
pub struct ReadOptions {
    /// The vendor's name for the object.
    pub object: String,
    /// The polling interval.
    pub poll: Duration,
    /// The interval between snapshots, or `None` to take only the initial one.
    pub reconcile: Option<Duration>,
    /// The scope of the run.
    pub scope: RunScope,
    /// The run's number.
    pub scan: u64,
}

/// The reader's current phase.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Pass {
    /// No pass is in progress.
    Begin,
    /// Reading a snapshot as of `since`. With `is_export`, rows missing from it are deleted.
    All { token: Option<String>, since: i64, is_export: bool },
    /// The export is fully read.
    Exported { since: i64 },
    /// Reading changes. The pass started at `begun`, in Unix microseconds.
    Changes { from: Cursor, begun: i64 },
    /// Reading deletions.
    Deletions,
}

/// The step after the buffered page.
enum Next {
    All(Option<String>),
    Changes(Option<Cursor>),
    /// All deletions up to this timestamp have been read.
    Deletions(i64),
}

/// Reads one CRM object.
pub struct CrmReader {
    crm: Arc<dyn Crm>,
    reading: ReadOptions,
    position: Position,
    pass: Pass,
    page: VecDeque<Record>,
    /// The fields that the page was requested with, if the vendor declares them.
    columns: Vec<SourceColumn>,
    next: Option<Next>,
    /// Modification times of recently read records, by ID.
    fresh: HashMap<Box<str>, i64>,
    lag: i64,
    /// When the next pass begins.
    due: Option<Instant>,
    deletions_due: Instant,
    /// The end of the current backoff and its reason.
    pause: Option<(Instant, String)>,
    /// Snapshot restarts so far. `failures` counts consecutive failed requests.
    restarts: u32,
    failures: u32,
}

impl CrmReader {
    /// Creates a reader that resumes from `position`.
    pub fn new(crm: Arc<dyn Crm>, reading: ReadOptions, position: Position) -> Self {
        let lag = i64::try_from(crm.lag().as_micros()).unwrap_or(i64::MAX);
        Self {
            crm,
            reading,
            position,
            pass: Pass::Begin,
            page: VecDeque::new(),
            columns: Vec::new(),
            next: None,
            fresh: HashMap::new(),
            lag,
            due: None,
            deletions_due: Instant::now(),
            pause: None,
            restarts: 0,
            failures: 0,
        }
    }

    /// Chooses the next pass. `now` is in Unix microseconds.
    fn begin(&self, now: i64) -> Pass {
        let position = &self.position;
        let since = now - self.lag;
        let is_due = |every: Duration| {
            position.whole_at.saturating_add_unsigned(every.as_micros() as u64)
                <= now - self.crm.clock_ahead()
        };
        if self.reading.scope == RunScope::Full && position.whole_scan != self.reading.scan {
            return Pass::All { token: None, since, is_export: true };
        }
        match (&position.first, position.newest.list_from(self.lag)) {
            (Some(first), _) => {
                Pass::All { token: Some(first.token.clone()), since: first.since, is_export: false }
            }
            (None, None) => Pass::All { token: None, since, is_export: false },
            (None, Some(_)) if self.reading.reconcile.is_some_and(is_due) => {
                Pass::All { token: None, since, is_export: true }
            }
            (None, Some(at)) => Pass::Changes { from: Cursor { at, id: None }, begun: now },
        }
    }

    /// Makes a full read due if the names have changed, and then reports those that are missing.
    fn adopt(&mut self, labelling: Labelling) -> Vec<SourceNotice> {
        // The end of a resumed snapshot would cancel that read.
        if self.position.labels == labelling.digest || self.position.first.is_some() {
            return Vec::new();
        }
        self.position.labels = labelling.digest;
        self.position.whole_at = 0;
        let notice = |message| SourceNotice::new("names_missing", message);
        labelling.refusals.into_iter().map(notice).collect()
    }

    /// Fetches the next page into the buffer, or returns an outcome for the caller.
    async fn fetch_page(&mut self) -> Result<Option<Fetch>, RequestError> {
        let object = &self.reading.object;
        if matches!(self.pass, Pass::All { .. } | Pass::Changes { .. }) {
            self.columns = self.crm.columns(object).await?.into_iter().map(Into::into).collect();
        }
        match self.pass.clone() {
            Pass::Begin => {
                if let Some(left) =
                    self.due.and_then(|at| at.checked_duration_since(Instant::now()))
                {
                    return Ok(Some(Fetch::Idle(left)));
                }
                let labelling = self.crm.labelling(object).await?;
                let notices = self.adopt(labelling);
                self.due = None;
                self.pass = self.begin(now_us());
                if !notices.is_empty() {
                    let position = self.encoded().map_err(RequestError::Failed)?;
                    return Ok(Some(Fetch::Progress(position, notices)));
                }
            }
            Pass::All { token, since, is_export } => {
                let page = self.crm.all(object, token.as_deref()).await?;
                if token.is_none() {
                    let since = since - self.crm.clock_ahead();
                    self.pass = Pass::All { token, since, is_export };
                }
                self.next = Some(Next::All(page.next));
                return self.buffer(page.records);
            }
            Pass::Exported { .. } => return Ok(Some(Fetch::Idle(Duration::ZERO))),
            Pass::Changes { from, .. } => {
                let seen = &self.position.newest;
                let fresh = &self.fresh;
                let is_new = |id: &str, changed: i64| {
                    fresh.get(id) != Some(&changed) && !seen.has_seen(id, Some(changed))
                };
                let page = self.crm.changed(object, &from, &is_new).await?;
                self.next = Some(Next::Changes(page.next));
                return self.buffer(page.records);
            }
            Pass::Deletions => {
                // The listing may miss records that are deleted while it runs.
                let until = now_us() - self.lag;
                let deleted = self.crm.deleted(object, self.position.deleted).await?;
                let is_listed = deleted.is_some();
                let mut deleted = deleted.unwrap_or_default();
                deleted.retain(|record| self.fresh.get(&*record.id) != Some(&record.changed));
                self.page = deleted.into();
                self.deletions_due = Instant::now() + DELETIONS_EVERY;
                self.next = Some(Next::Deletions(until - self.crm.clock_ahead()));
                if !is_listed && !std::mem::replace(&mut self.position.lacks_deletions, true) {
                    let notice = SourceNotice::gap(
                        format!(
                            "the CRM cannot list deleted {object}, so only full reads remove them"
                        ),
                        Recovery::Manual("lower reconcile_hours, or start a full run"),
                    );
                    let position = self.encoded().map_err(RequestError::Failed)?;
                    return Ok(Some(Fetch::Progress(position, vec![notice])));
                }
            }
        }
        Ok(None)
    }

    /// Buffers a page and returns the batch that removes the records merged into it. That batch
    /// comes first, because the position advances with the page.
    fn buffer(&mut self, mut records: Vec<Record>) -> Result<Option<Fetch>, RequestError> {
        let merged = self.crm.merged(&records);
        records.retain(|record| merged.binary_search_by(|m| m.id.cmp(&record.id)).is_err());
        self.page = records.into();
        // Markers would distort a sample.
        if merged.is_empty() || self.reading.scan == 0 {
            return Ok(None);
        }
        let payload = BinaryViewArray::from_iter_values(merged.iter().map(|m| m.json.as_bytes()));
        let position = self.encoded().map_err(RequestError::Failed)?;
        Ok(Some(Fetch::Batch(RawBatch {
            location: Some(StringArray::from_iter_values(merged.iter().map(|m| &m.id))),
            operation: Some(vec![RecordOperation::Absent; merged.len()]),
            ..RawBatch::new(PayloadFormat::Json, payload, position)
        })))
    }

    /// Advances past the consumed page. Returns whether the position changed.
    fn finish_page(&mut self) -> bool {
        let Some(next) = self.next.take() else { return false };
        let (pass, moved) = match (next, self.pass.clone()) {
            (Next::All(Some(token)), Pass::All { since, is_export, .. }) => {
                if !is_export {
                    self.position.first = Some(InitialSnapshot { token: token.clone(), since });
                }
                (Pass::All { token: Some(token), since, is_export }, !is_export)
            }
            (Next::All(None), Pass::All { since, is_export: true, .. }) => {
                (Pass::Exported { since }, false)
            }
            (Next::All(None), Pass::All { since, .. }) => {
                self.position = self.position.after_snapshot(since, self.reading.scan);
                (Pass::Begin, true)
            }
            (Next::Changes(Some(from)), Pass::Changes { begun, .. }) => {
                (Pass::Changes { from, begun }, false)
            }
            (Next::Changes(None), Pass::Changes { begun, .. }) => {
                // Otherwise a burst of changes would be listed repeatedly until the next change.
                let until = begun - self.crm.clock_ahead() - self.lag;
                let moved = self.position.newest.reach(until, self.lag);
                if self.deletions_due <= Instant::now() {
                    (Pass::Deletions, moved)
                } else {
                    self.due = Some(Instant::now() + self.reading.poll);
                    (Pass::Begin, moved)
                }
            }
            (Next::Deletions(until), _) => {
                self.position.deleted = self.position.deleted.max(until);
                self.due = Some(Instant::now() + self.reading.poll);
                (Pass::Begin, false)
            }
            _ => (Pass::Begin, false),
        };
        self.pass = pass;
        moved
    }

    fn encoded(&self) -> Result<SourcePosition, SourceError> {
        positions::encode(&self.position)
    }

    async fn step(&mut self) -> Result<Option<Fetch>, RequestError> {
        if let Some((until, why)) = self.pause.take() {
            let left = until.saturating_duration_since(Instant::now());
            if !left.is_zero() {
                self.pause = Some((until, why.clone()));
                return Ok(Some(Fetch::Wait(left, why)));
            }
        }
        loop {
            if !self.page.is_empty() {
                return Ok(None);
            }
            if self.finish_page() {
                let position = self.encoded().map_err(RequestError::Failed)?;
                return Ok(Some(Fetch::Progress(position, Vec::new())));
            }
            if let Some(fetch) = self.fetch_page().await? {
                return Ok(Some(fetch));
            }
        }
    }
}

#[async_trait]
impl ShardReader for CrmReader {
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        match self.step().await {
            Ok(ready) => {
                self.failures = 0;
                Ok(ready)
            }
            Err(RequestError::Wait(wait, why)) => {
                self.pause = Some((Instant::now() + wait, why.clone()));
                Ok(Some(Fetch::Wait(wait, why)))
            }
            Err(RequestError::Expired(why)) => match self.pass {
                Pass::All { token: Some(_), is_export: false, .. }
                    if self.restarts < MAX_RESTARTS =>
                {
                    self.restarts += 1;
                    self.position.first = None;
                    self.pass = Pass::Begin;
                    self.pause = Some((Instant::now() + RESTART_DELAY, why));
                    Ok(Some(Fetch::Progress(self.encoded()?, Vec::new())))
                }
                // The partial export must be discarded too, which requires reopening the shard.
                Pass::All { token: Some(_), is_export: true, .. } => {
                    Err(SourceError::Retry { message: why, after: Some(RESTART_DELAY) })
                }
                _ => Err(SourceError::fatal(why)),
            },
            // Retry here so that the snapshot keeps its progress.
            Err(RequestError::Failed(SourceError::Retry { message, after }))
                if self.failures < MAX_FAILURES =>
            {
                let wait = after.unwrap_or_else(|| BACKOFF.delay(self.failures));
                self.failures += 1;
                self.pause = Some((Instant::now() + wait, message.clone()));
                Ok(Some(Fetch::Wait(wait, message)))
            }
            Err(RequestError::Failed(e)) => Err(e),
        }
    }

    fn is_retrying(&self) -> bool {
        self.failures > 0
    }

    async fn next(&mut self, max_bytes: usize) -> Result<Fetch, SourceError> {
        let mut payload = BinaryViewBuilder::new();
        let mut location = StringBuilder::new();
        let mut bytes = 0;
        while let Some(record) = self.page.pop_front() {
            if bytes > 0 && bytes + record.json.len() > max_bytes {
                self.page.push_front(record);
                break;
            }
            bytes += record.json.len();
            payload.append_value(&record.json);
            location.append_value(&record.id);
            if matches!(self.pass, Pass::Changes { .. }) {
                self.position.newest.advance(&record.id, Some(record.changed), self.lag);
            }
            if matches!(self.pass, Pass::Changes { .. } | Pass::Deletions) {
                if self.fresh.len() >= MAX_RECENT {
                    self.fresh.clear();
                }
                self.fresh.insert(record.id.into(), record.changed);
            }
        }
        if bytes == 0 {
            return Ok(Fetch::Again);
        }
        Ok(Fetch::Batch(RawBatch {
            location: Some(location.finish()),
            ..RawBatch::new(PayloadFormat::Json, payload.finish(), self.encoded()?)
        }))
    }

    fn columns(&self) -> Vec<SourceColumn> {
        self.columns.clone()
    }

    fn follows_exports(&self) -> bool {
        matches!(self.pass, Pass::All { is_export: true, .. } | Pass::Exported { .. })
    }

    fn end_export(&mut self) -> Option<SourcePosition> {
        let Pass::Exported { since } = self.pass else { return None };
        self.position = self.position.after_snapshot(since, self.reading.scan);
        self.pass = Pass::Begin;
        self.encoded().ok()
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}
