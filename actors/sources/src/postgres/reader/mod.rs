//! Reads the changes to one table, first copying it if the WAL is insufficient.

mod copy;
mod follow;
mod keyless;
mod lookup;

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use bytes::Bytes;
use lakewright_catalog::records::RunScope;
use lakewright_connector::gap::Recovery;
use lakewright_connector::schema::SourceColumn;
use lakewright_connector::{Fetch, OpenShard, ShardReader, SourceError, SourceNotice};
use lakewright_proto::SourcePosition;
use tokio_postgres::types::PgLsn;
use xxhash_rust::xxh3::xxh3_64;

use super::pager::{Pager, Place};
use super::position::Position;
use super::records::Records;
use super::server::wait;
use super::session::{Follower, Progress, Session};
use super::survey::Survey;
use super::table::Table;
use super::wal::changes::Decoder;
use super::wal::feed::MAX_POLL;
use super::wal::window::Window;
use crate::common::positions;
use keyless::Scan;
use lookup::Fetched;

/// Polling delays while waiting for a lake commit, another reader or the server.
const MIN_WAIT: Duration = Duration::from_millis(50);
const MAX_WAIT: Duration = Duration::from_secs(2);
/// How long an acknowledgement waits for the shared connection.
const ADVANCE_TIMEOUT: Duration = Duration::from_secs(5);

enum Step {
    /// Determines the next step.
    Poll,
    /// Starts a copy that was requested.
    Recopy,
    /// Waits for transactions below this ID, which may be in the WAL but not yet visible.
    Settle(Option<i64>),
    /// Copies a table with a key.
    Copy(Box<Pager>),
    /// Ends a copy by blocks once the WAL is flushed up to this LSN.
    Flush(u64),
    /// Copies a table without a key.
    Scan(Box<Scan>),
    Changes(Box<Cursor>),
    /// Deletes the rows missing from the snapshot, as of this position.
    EndExport(SourcePosition),
    /// The reader has caught up.
    Rest,
}

/// A reader's place in the first of some windows.
struct Cursor {
    windows: VecDeque<Arc<Window>>,
    decoder: Decoder,
    messages: VecDeque<Bytes>,
    next_chunk: usize,
    /// The messages for all tables in the windows that it has passed.
    passed: u64,
    fetched: Fetched,
}

pub struct TableReader {
    session: Arc<Session>,
    follower: Arc<Follower>,
    stream: String,
    /// The server and the table at the last poll.
    survey: Arc<Survey>,
    table: Arc<Table>,
    /// The next survey must be newer than this.
    stale_at: Instant,
    step: Step,
    position: Position,
    /// The hash of the columns when the reader was opened, or 0.
    first_shape: u64,
    /// The position reported during a replacing copy, so that the copy restarts after a crash.
    exporting: Option<SourcePosition>,
    /// Whether the shard has ingested rows, which may since have been deleted.
    has_rows: bool,
    /// The number of the run, if it is a full one.
    full: Option<u64>,
    /// Whether this is a sampling read, which creates no slot.
    is_sample: bool,
    /// The last LSNs returned to the caller, committed, and released to the slot.
    reported: u64,
    durable: u64,
    released: u64,
    /// When the position was last reported after catching up.
    checkpointed_at: Option<Instant>,
    waiting_since: Option<Instant>,
    /// Whether a lock has stopped it. The other readers then do not wait for it.
    waits_for_lock: bool,
    poll: Duration,
    record_bytes: usize,
    /// Whether it has caught up before. Only a streaming run polls again.
    has_rested: bool,
    /// Whether it has read a window since it was opened or replaced the table.
    has_followed: bool,
    /// Stays set if a call is cancelled, in which case the connection may still be busy.
    is_querying: bool,
    /// For a table without a key: the rows that the next changes remove, and their keys, by digest.
    wanted_keys: Option<HashMap<String, usize>>,
    stored_keys: HashMap<String, Vec<String>>,
}

impl TableReader {
    pub fn new(
        session: Arc<Session>,
        open: &OpenShard,
        position: Position,
        poll: Duration,
        record_bytes: usize,
    ) -> Self {
        Self {
            follower: session.follow(&open.stream),
            session,
            stream: open.stream.clone(),
            survey: Arc::default(),
            table: Arc::default(),
            stale_at: Instant::now(),
            step: Step::Poll,
            first_shape: position.shape,
            exporting: None,
            has_rows: open.offset > 0,
            full: (open.scope == RunScope::Full).then_some(open.scan),
            is_sample: open.is_sample(),
            reported: position.place.lsn,
            durable: position.place.lsn,
            released: position.place.lsn,
            checkpointed_at: None,
            waiting_since: None,
            waits_for_lock: false,
            poll,
            record_bytes,
            has_rested: false,
            has_followed: false,
            is_querying: false,
            wanted_keys: None,
            stored_keys: HashMap::new(),
            position,
        }
    }

    fn encoded_position(&self) -> Result<SourcePosition, SourceError> {
        self.exporting.clone().map_or_else(|| positions::encode(&self.position), Ok)
    }

    fn report_position(&mut self) -> Result<SourcePosition, SourceError> {
        self.reported = self.position.place.lsn;
        self.encoded_position()
    }

    fn progress(
        &mut self,
        notices: impl IntoIterator<Item = SourceNotice>,
    ) -> Result<Fetch, SourceError> {
        Ok(Fetch::Progress(self.report_position()?, notices.into_iter().collect()))
    }

    fn finish_batch(&mut self, records: Records) -> Result<Fetch, SourceError> {
        let Some(batch) = records.finish(self.encoded_position()?)? else {
            return Ok(Fetch::Again);
        };
        self.reported = self.position.place.lsn;
        self.has_rows = true;
        Ok(Fetch::Batch(batch))
    }

    /// Reports changes to the table that the WAL lacks and that a copy is about to repair.
    fn gap(&self, why: &str) -> SourceNotice {
        let table = self.table.sql();
        let lsn = PgLsn::from(self.position.place.lsn);
        let missing = format!("the WAL lacks changes to {table} near {lsn} because {why}");
        SourceNotice::gap(missing, Recovery::NewCopy)
    }

    async fn poll_server(&mut self) -> Result<Fetch, SourceError> {
        if self.durable != self.reported {
            return Err(wait("the last batch must commit before the replication slot advances"));
        }
        let survey = self.session.survey(self.stale_at).await?;
        self.table = survey.publication.table(&self.stream)?;
        self.survey = Arc::clone(&survey);
        if !self.table.is_offered {
            return Err(survey.publication.no_stream(&self.stream));
        }
        if self.waits_for_lock {
            // Each attempt to read its changes would take the shared windows back to its position.
            self.table.probe(&self.session.client).await?;
            self.waits_for_lock = false;
        }
        if let Some(fetch) = self.copy_unless_resumable().await? {
            return Ok(fetch);
        }
        let mut notices = self.session.take_notices();
        notices.extend(self.new_omission());
        notices.extend(survey.report_retention(&self.stream, &mut self.position));
        let is_rerouted = self.position.routes != self.table.routes;
        self.position.routes.clone_from(&self.table.routes);
        if is_rerouted || !notices.is_empty() || !self.position.is_verified(survey.now.started) {
            self.mark_verified(survey.now.at);
            return self.progress(notices);
        }
        match self.position.copy {
            Some(_) => self.resume_copy().await,
            None => self.open_window().await,
        }
    }

    /// Starts a new copy if the WAL cannot bring the table up to date.
    async fn copy_unless_resumable(&mut self) -> Result<Option<Fetch>, SourceError> {
        let position = &self.position;
        let notice = if position.identity == 0 || self.full.is_some_and(|run| run != position.full)
        {
            None
        } else if position.identity != self.table.identity() {
            Some(self.gap("the table was recreated, or its key or publication was altered"))
        } else if !position.routes.is_empty()
            && !position.routes.iter().any(|route| self.table.routes.contains(route))
        {
            Some(self.gap("the table or its schema left the publication for a time"))
        } else if !position.is_in(&self.survey.slot) {
            let gap = self.gap("the replication slot was lost or has moved past them");
            Some(SourceNotice { kind: "slot_lost", ..gap })
        } else if !self.session.has_history(&self.survey, position).await? {
            Some(self.gap("the server was restored to an earlier state"))
        } else {
            return Ok(None);
        };
        self.position.is_repair &= notice.is_none();
        self.replace(notice).await.map(Some)
    }

    /// Records that the position is valid on the running server, which reached it by `at`.
    fn mark_verified(&mut self, at: i64) {
        let history = self.position.history.get_or_insert_default();
        history.slot.clone_from(&self.survey.slot.name);
        history.started = self.survey.now.started;
        history.reached_by = at.max(history.reached_by);
    }

    /// Returns a notice of omitted columns, unless they were already reported.
    fn new_omission(&mut self) -> Option<SourceNotice> {
        let omission = self.table.omission();
        let hash = omission.as_ref().map(|text| xxh3_64(text.as_bytes()));
        let is_new = std::mem::replace(&mut self.position.omission, hash) != hash;
        let remedy = "compute them in the lake, or publish stored ones with \
                      publish_generated_columns on PostgreSQL 18 or later";
        omission.filter(|_| is_new).map(|text| SourceNotice::gap(text, Recovery::Manual(remedy)))
    }

    /// Runs one step. A step that ends in a wait leaves the reader able to try again.
    async fn step(&mut self) -> Result<Fetch, SourceError> {
        let is_following =
            self.position.identity != 0 && self.position.copy.is_none() && !self.waits_for_lock;
        let committed = self.durable;
        let read = self.position.place.lsn;
        let at = Instant::now();
        *self.follower.progress.lock() = is_following.then_some(Progress { committed, read, at });
        let is_streaming = self.has_rested && self.poll <= MAX_POLL;
        self.follower.is_streaming.store(is_streaming, Ordering::Relaxed);
        match std::mem::replace(&mut self.step, Step::Poll) {
            Step::Poll if self.is_sample => {
                self.table = self.session.describe().await?.table(&self.stream)?;
                if self.table.is_keyless() {
                    return self.begin_scan().await;
                }
                // Key order keeps a verification independent of the copy by blocks.
                self.begin_pages("true".to_owned(), Place::Key(Vec::new()))
            }
            Step::Poll => self.poll_server().await,
            Step::Recopy => {
                self.step = Step::Recopy;
                self.reconcile(None).await
            }
            Step::Settle(below) => {
                self.step = Step::Settle(below);
                self.settle(below).await
            }
            Step::Copy(pager) => self.copy(pager).await,
            Step::Flush(until) => {
                self.step = Step::Flush(until);
                self.end_flushed_copy(until).await
            }
            Step::Scan(scan) => self.scan(scan).await,
            Step::Changes(cursor) => self.changes(cursor).await,
            Step::EndExport(position) => {
                self.step = Step::EndExport(position);
                Ok(Fetch::Idle(Duration::ZERO))
            }
            Step::Rest => {
                self.stale_at = Instant::now();
                self.has_rested = true;
                Ok(Fetch::Idle(self.poll))
            }
        }
    }
}

#[async_trait]
impl ShardReader for TableReader {
    /// Runs all queries here, without holding credit, because the server may be slow.
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        self.is_querying = true;
        let fetch = loop {
            match self.step().await {
                Ok(Fetch::Again) if self.wanted_keys.is_some() => break None,
                Ok(Fetch::Again) => tokio::task::yield_now().await,
                Err(SourceError::Retry { message, after: Some(after) }) => {
                    // Only the wait for a lock has a delay of its own.
                    self.waits_for_lock |= !after.is_zero();
                    self.stale_at = Instant::now();
                    let waited = self.waiting_since.get_or_insert(self.stale_at).elapsed();
                    let delay = (waited / 4).clamp(MIN_WAIT, MAX_WAIT).max(after);
                    break Some(Fetch::Wait(delay, message));
                }
                result => {
                    self.waiting_since = None;
                    break Some(result?);
                }
            }
        };
        self.is_querying = false;
        Ok(fetch)
    }

    async fn next(&mut self, _: usize) -> Result<Fetch, SourceError> {
        Ok(Fetch::Again)
    }

    async fn arrival(&mut self) {
        self.session.await_change(&self.table, self.position.place.lsn).await;
        self.stale_at = Instant::now();
    }

    fn columns(&self) -> Vec<SourceColumn> {
        self.table.source_columns()
    }

    fn was_altered(&self) -> bool {
        self.first_shape != 0 && self.first_shape != self.table.shape()
    }

    fn recopy(&mut self) {
        self.step = Step::Recopy;
    }

    fn has_digest_keys(&self) -> bool {
        self.table.is_keyless()
    }

    fn is_scanning(&self) -> bool {
        matches!(self.step, Step::Scan(_))
    }

    fn is_bulk(&self) -> bool {
        matches!(self.step, Step::Copy(_) | Step::Scan(_))
    }

    fn take_wanted_keys(&mut self) -> Option<HashMap<String, usize>> {
        self.wanted_keys.take()
    }

    fn use_keys(&mut self, keys: HashMap<String, Vec<String>>) {
        self.stored_keys = keys;
    }

    fn follows_exports(&self) -> bool {
        self.exporting.is_some()
    }

    fn replaces(&self) -> bool {
        !self.position.is_repair
    }

    fn confirms_snapshot(&self) -> bool {
        true
    }

    fn end_export(&mut self) -> Option<SourcePosition> {
        let Step::EndExport(position) = &self.step else { return None };
        let position = position.clone();
        self.step = Step::Poll;
        Some(position)
    }

    async fn acknowledge(&mut self, position: &SourcePosition) -> Result<(), SourceError> {
        self.durable = positions::decode::<Position>(Some(position))?.place.lsn;
        // Advancing the slot with SQL decodes the WAL again, so wait until all batches are committed.
        let is_settled = self.durable == self.reported && matches!(self.step, Step::Poll);
        if !is_settled || self.is_querying || self.released == self.durable {
            return Ok(());
        }
        self.released = self.durable;
        // The next window advances the slot too, and reports a persistent failure.
        let advance = tokio::time::timeout(ADVANCE_TIMEOUT, self.session.advance(&self.survey));
        if let Ok(Err(e)) = advance.await {
            tracing::debug!(error = %e, "the replication slot was not advanced");
        }
        Ok(())
    }
}
