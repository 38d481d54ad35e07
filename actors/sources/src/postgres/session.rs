//! The connection that a connector's readers share on one node, with the results that they reuse.
//!
//! Streams run at different times and on different nodes. The slot therefore advances by the
//! positions in the catalog, never by what the local readers have seen.

use std::collections::HashMap;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use futures::TryStreamExt as _;
use lakewright_connector::gap::Recovery;
use lakewright_connector::host::Streams;
use lakewright_connector::{SourceError, SourceHost, SourceNotice};
use parking_lot::Mutex;
use tokio_postgres::Client;

use super::position::Position;
use super::publication::Publication;
use super::server::{self, query_error, wait, Snapshot};
use super::survey::Survey;
use super::wal::slot::{decoding_error, drop_slots, Slot, Slots};
use super::wal::window::{Splitter, Window};

/// A window ends at the first transaction boundary after this many new messages.
const WINDOW_MESSAGES: u64 = 200_000;
/// A lower bound on the WAL size of one change.
const MIN_CHANGE_BYTES: u64 = 8;
/// If other streams keep the slot this far behind, decoding uses a temporary copy of it.
const MAX_REDECODED_BYTES: u64 = 16 << 20;
/// A reader that is inactive for this long no longer delays the others.
const STALLED: Duration = Duration::from_secs(30);
/// How long a new table may be without a run before it is reported.
const UNREAD_GRACE: Duration = Duration::from_secs(10);

/// A reader's committed LSN and last activity, or `None` while it is not reading the WAL.
pub type Follower = Mutex<Option<(u64, Instant)>>;

pub struct Session {
    pub client: Client,
    /// Whether tables are read with plain queries, because `COPY` has failed.
    pub avoids_copy: Arc<AtomicBool>,
    host: Arc<dyn SourceHost>,
    publication: String,
    /// The name of this session's temporary slot.
    temporary: String,
    followers: Mutex<Vec<Weak<Follower>>>,
    notices: Mutex<Vec<SourceNotice>>,
    cache: tokio::sync::Mutex<Cache>,
}

#[derive(Default)]
struct Cache {
    survey: Arc<Survey>,
    surveyed_at: Option<Instant>,
    /// What the publication's description depends on.
    described: (Snapshot, Streams),
    window: Arc<Window>,
    /// Consecutive attempts to create the slot, and when the last one failed.
    attempts: (u32, Option<Instant>),
    /// When each stream appeared, or `None` if it needs no report.
    appeared: HashMap<String, Option<Instant>>,
}

impl Session {
    pub fn new(
        client: Client,
        host: Arc<dyn SourceHost>,
        publication: String,
        avoids_copy: Arc<AtomicBool>,
    ) -> Self {
        Self {
            client,
            avoids_copy,
            host,
            publication,
            temporary: format!("lakewright_temporary_{:016x}", rand::random::<u64>()),
            followers: Mutex::default(),
            notices: Mutex::default(),
            cache: tokio::sync::Mutex::default(),
        }
    }

    pub fn slots(&self) -> Slots<'_> {
        Slots::new(&self.client, self.host.connector())
    }

    pub async fn describe(&self) -> Result<Publication, SourceError> {
        Publication::read(&self.client, &self.publication, &self.host.streams()?).await
    }

    /// Registers a reader until the result is dropped.
    pub fn follow(&self) -> Arc<Follower> {
        let (follower, mut all) = (Arc::new(Follower::default()), self.followers.lock());
        all.retain(|other| other.strong_count() > 0);
        all.push(Arc::downgrade(&follower));
        follower
    }

    /// Returns the notices that concern the whole connector. One reader reports them.
    pub fn take_notices(&self) -> Vec<SourceNotice> {
        std::mem::take(&mut *self.notices.lock())
    }

    /// Returns a survey that started after `since`, creating the slot if necessary.
    pub async fn survey(&self, since: Instant) -> Result<Arc<Survey>, SourceError> {
        let mut cache = self.cache.lock().await;
        if cache.surveyed_at.is_some_and(|at| at > since) {
            return Ok(Arc::clone(&cache.survey));
        }
        let (started, streams) = (Instant::now(), self.host.streams()?);
        if streams.has_older_nodes {
            return Err(wait(
                "older nodes cannot share the replication slot; upgrade all nodes of the cluster",
            ));
        }
        let slot = match self.slots().adopt().await? {
            Some(slot) => slot,
            None => self.create_slot(&mut cache, since).await?,
        };
        let mut now = server::now(&self.client).await?;
        let (snapshot, mut publication) =
            (now.snapshot.clone(), Arc::clone(&cache.survey.publication));
        if snapshot != cache.described.0 || streams.mapped != cache.described.1.mapped {
            publication =
                Arc::new(Publication::read(&self.client, &self.publication, &streams).await?);
            now = server::now(&self.client).await?;
        }
        self.report_unread(&mut cache, &publication, &streams);
        cache.survey = Arc::new(Survey::new(now, slot, publication, snapshot.horizon(), &streams));
        cache.described = (snapshot, streams);
        cache.surveyed_at = Some(started);
        Ok(Arc::clone(&cache.survey))
    }

    /// Creates the slot. Each attempt waits twice as long, so that it succeeds on a server that
    /// always has long transactions.
    async fn create_slot(&self, cache: &mut Cache, since: Instant) -> Result<Slot, SourceError> {
        let (attempts, failed_at) = cache.attempts;
        if failed_at.is_some_and(|at| at > since) {
            return Err(wait("open transactions delay the creation of the replication slot"));
        }
        // A slot that no stream can use would only retain WAL.
        self.describe().await?;
        let created = self.slots().create(8 << attempts.min(10)).await;
        let is_delayed = matches!(created, Err(SourceError::Retry { after: Some(_), .. }));
        cache.attempts = if is_delayed { (attempts + 1, Some(Instant::now())) } else { (0, None) };
        created
    }

    /// Reports the tables that joined the publication during a run and have no run of their own.
    fn report_unread(&self, cache: &mut Cache, publication: &Publication, streams: &Streams) {
        let mut before = std::mem::take(&mut cache.appeared);
        for table in publication.offered().filter(|t| !streams.positions.contains_key(&t.stream)) {
            // Other tables that were present from the start may be left out on purpose.
            let is_expected = cache.surveyed_at.is_some() || table.root.is_some();
            let mut since = before.remove(&table.stream).unwrap_or(is_expected.then(Instant::now));
            if since.take_if(|at| at.elapsed() > UNREAD_GRACE).is_some() {
                let missing = format!("{} is published, but no run reads it", table.sql());
                let remedy =
                    format!("map it in a pack and start a run with --stream {}", table.stream);
                self.notices.lock().push(SourceNotice::gap(missing, Recovery::Manual(&remedy)));
            }
            cache.appeared.insert(table.stream.clone(), since);
        }
    }

    /// Returns whether the server still has the history in which a position was reached.
    pub async fn has_history(&self, survey: &Survey, of: &Position) -> Result<bool, SourceError> {
        if of.place.lsn > survey.now.lsn && of.place.lsn > server::now(&self.client).await?.lsn {
            return Ok(false);
        }
        let Some(history) = of.history.as_ref().filter(|_| !of.is_verified(survey.now.started))
        else {
            return Ok(true);
        };
        if let Some(xid) = history.aborted {
            if !server::is_aborted(&self.client, xid).await? {
                return Ok(false);
            }
        }
        survey.slot.confirms(&self.client, &self.publication, of.place, history.reached_by).await
    }

    /// Advances the slot to the oldest position that any stream of the connector still needs.
    pub async fn advance(&self, survey: &Survey) -> Result<(), SourceError> {
        let oldest = survey.needs(&self.host.streams()?).first().map(|need| need.0);
        match oldest {
            Some(to) if to > survey.slot.start => survey.slot.advance(&self.client, to).await,
            _ => Ok(()),
        }
    }

    /// Returns the lowest committed LSN of the readers that are following the WAL.
    fn slowest_follower(&self) -> Option<u64> {
        let followers: Vec<_> = self.followers.lock().iter().filter_map(Weak::upgrade).collect();
        let states = followers.iter().filter_map(|follower| *follower.lock());
        states.filter(|(_, active)| active.elapsed() < STALLED).map(|(lsn, _)| lsn).min()
    }

    /// Returns a window in which a table can continue from `from`.
    pub async fn window(&self, table: u32, from: u64) -> Result<Arc<Window>, SourceError> {
        let mut cache = self.cache.lock().await;
        let slowest = self.slowest_follower().map_or(from, |lsn| lsn.min(from));
        // Within a backlog the readers move together, or each would decode it again.
        let is_in_use = cache.window.is_partial
            && cache.window.lsns.contains(&slowest)
            && from >= cache.window.lsns.end;
        if !cache.window.covers(table, from) && !is_in_use {
            cache.window = Arc::default();
            let window = self.decode(&cache.survey, slowest).await?;
            cache.window = Arc::new(window);
        }
        match cache.window.covers(table, from) {
            true => Ok(Arc::clone(&cache.window)),
            false => Err(wait("other tables of the connector are still reading earlier changes")),
        }
    }

    /// Decodes a window that starts at or before `from`.
    async fn decode(&self, survey: &Survey, from: u64) -> Result<Window, SourceError> {
        let client = &self.client;
        self.advance(survey).await?;
        let mut slot = survey.slot.reload(client).await?;
        // Earlier changes are kept if there are few, for streams whose runs are about to start.
        let mut start = slot.start;
        if from.saturating_sub(start) > MAX_REDECODED_BYTES {
            let copy = slot.copy_at(client, &self.temporary, from).await?;
            (slot, start) = (copy.unwrap_or(slot), from);
        } else {
            drop_slots(client, &self.temporary, "").await?;
        }
        // The server also counts the messages before `from`.
        let limit = WINDOW_MESSAGES + from.saturating_sub(slot.start) / MIN_CHANGE_BYTES;
        let limit = limit.min(i32::MAX as u64);
        let mut splitter = Splitter::new(survey.publication.offered(), start);
        let rows = slot.peek(client, &self.publication, survey.now.lsn, limit as i32).await?;
        let mut rows = std::pin::pin!(rows);
        while let Some(row) = rows.try_next().await.map_err(decoding_error)? {
            let message: &[u8] = row.try_get(0).map_err(query_error)?;
            splitter.push(message).await?;
        }
        let mut window = splitter.window;
        window.is_partial = window.messages >= limit;
        if !window.is_partial {
            window.lsns.end = window.lsns.end.max(survey.now.lsn);
        }
        // Another node may have advanced the slot just before the peek.
        window.lsns.start = start.max(slot.reload(client).await?.start);
        window.reached_by = survey.now.at;
        Ok(window)
    }
}
