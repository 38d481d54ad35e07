//! The connections that a connector's readers share on one node, with the results that they reuse.
//!
//! Streams run at different times and on different nodes. The slot therefore advances by the
//! positions in the catalog, never by what the local readers have seen.

use std::collections::{HashMap, VecDeque};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::task::Poll;
use std::time::{Duration, Instant};

use futures::future::OptionFuture;
use lakewright_connector::gap::Recovery;
use lakewright_connector::host::Streams;
use lakewright_connector::{SourceError, SourceHost, SourceNotice};
use lakewright_proto::{Advise as _, Step};
use parking_lot::Mutex;
use tokio_postgres::Client;

use super::encoding::Encoding;
use super::position::Position;
use super::publication::Publication;
use super::server::{self, Server, Snapshot, wait};
use super::survey::Survey;
use super::table::Table;
use super::wal::feed::{Feed, stream_error};
use super::wal::lookahead::Announced;
use super::wal::slot::{Slot, Slots, drop_slots};
use super::wal::window::{MAX_REDECODED_BYTES, Window, Windows};
use super::wal::{peek, standbys};

/// How long changes are read with SQL after a replication connection could not be opened.
const FEED_RETRY: Duration = Duration::from_secs(60);
/// A reader that is inactive for this long no longer delays the others.
const STALLED: Duration = Duration::from_secs(30);
/// How long a new table may be without a run before it is reported.
const UNREAD_GRACE: Duration = Duration::from_secs(10);

/// What the session knows of a reader.
pub struct Follower {
    pub stream: String,
    /// Whether it polls often enough to keep a replication connection open.
    pub is_streaming: AtomicBool,
    /// `None` while it is not reading the WAL.
    pub progress: Mutex<Option<Progress>>,
}

#[derive(Clone, Copy)]
pub struct Progress {
    pub committed: u64,
    pub read: u64,
    pub at: Instant,
}

pub struct Session {
    pub client: Client,
    pub encoding: Encoding,
    /// Whether tables are read with plain queries, because `COPY` has failed.
    pub avoids_copy: Arc<AtomicBool>,
    server: Arc<Server>,
    host: Arc<dyn SourceHost>,
    publication: String,
    /// The name of this session's temporary slot.
    temporary: String,
    followers: Mutex<Vec<Weak<Follower>>>,
    notices: Mutex<Vec<SourceNotice>>,
    announced: Announced,
    cache: tokio::sync::Mutex<Cache>,
}

#[derive(Default)]
struct Cache {
    survey: Arc<Survey>,
    surveyed_at: Option<Instant>,
    /// What the publication's description depends on.
    described: (Snapshot, Streams),
    described_lsn: u64,
    windows: Windows,
    /// The connection that continues the windows. It is taken out while in use, so that a
    /// cancelled call closes it.
    feed: Option<Feed>,
    /// Whether this node may hold the slot.
    may_stream: bool,
    feed_failed_at: Option<Instant>,
    /// Consecutive attempts to create the slot, and when the last one failed.
    attempts: (u32, Option<Instant>),
    /// When each stream appeared, or `None` if it needs no report.
    appeared: HashMap<String, Option<Instant>>,
}

impl Session {
    pub async fn open(
        server: Arc<Server>,
        host: Arc<dyn SourceHost>,
        publication: String,
        avoids_copy: Arc<AtomicBool>,
    ) -> Result<Self, SourceError> {
        let client = server.client(host.reach().network()).await?;
        let encoding = Encoding::of_database(&client).await?;
        Ok(Self {
            client,
            encoding,
            avoids_copy,
            server,
            host,
            publication,
            temporary: format!("lakewright_temporary_{:016x}", rand::random::<u64>()),
            followers: Mutex::default(),
            notices: Mutex::default(),
            announced: Announced::default(),
            cache: tokio::sync::Mutex::default(),
        })
    }

    /// Opens a connection that is not shared.
    pub async fn connect(&self) -> Result<Client, SourceError> {
        self.server.client(self.host.reach().network()).await
    }

    pub fn slots(&self) -> Slots<'_> {
        Slots::new(&self.client, self.host.connector())
    }

    pub async fn describe(&self) -> Result<Publication, SourceError> {
        self.describe_for(&self.host.streams()?).await
    }

    async fn describe_for(&self, streams: &Streams) -> Result<Publication, SourceError> {
        Box::pin(Publication::read(&self.client, &self.encoding, &self.publication, streams)).await
    }

    /// Registers a reader until the result is dropped.
    pub fn follow(&self, stream: &str) -> Arc<Follower> {
        let (is_streaming, progress) = Default::default();
        let follower = Arc::new(Follower { stream: stream.to_owned(), is_streaming, progress });
        let mut all = self.followers.lock();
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
        let started = Instant::now();
        let streams = self.host.streams()?;
        if cache.surveyed_at.is_none() {
            self.slots().check_standby().await?;
        }
        let slot = match self.slots().adopt().await? {
            Some(slot) => slot,
            None => self.create_slot(&mut cache, since).await?,
        };
        let mut now = server::now(&self.client).await?;
        let snapshot = now.snapshot.clone();
        let mut publication = Arc::clone(&cache.survey.publication);
        // A standby's snapshot does not show that an older transaction has ended.
        let has_replayed = now.is_standby && now.lsn != cache.described_lsn;
        let described_lsn = now.lsn;
        if has_replayed
            || publication.offered().any(|table| table.is_locked)
            || snapshot != cache.described.0
            || streams.mapped != cache.described.1.mapped
        {
            publication = Arc::new(self.describe_for(&streams).await?);
            now = server::now(&self.client).await?;
        }
        self.report_unread(&mut cache, &publication, &streams);
        // Commits would wait for a synchronous standby that confirms only what the lake has stored.
        cache.may_stream = self.streams_alone(&streams) && !now.has_any_standby;
        if let Some(mut feed) = cache.feed.take() {
            match cache.may_stream && feed.slot == slot.name && feed.confirm(0).await.is_ok() {
                true => cache.feed = Some(feed),
                false => feed.close().await,
            }
        }
        cache.survey = Arc::new(Survey::new(now, slot, publication, snapshot.horizon(), &streams));
        cache.described = (snapshot, streams);
        cache.described_lsn = described_lsn;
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
                let mut gap = SourceNotice::gap(missing, Recovery::Manual("map it in a pack"));
                gap.message = gap
                    .message
                    .advise(" and start a run with {}", [Step::ReadStream.on(&table.stream)]);
                self.notices.lock().push(gap);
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
        if let Some(xid) = history.aborted
            && !server::is_aborted(&self.client, xid).await?
        {
            return Ok(false);
        }
        let mut cache = self.cache.lock().await;
        OptionFuture::from(cache.feed.take().map(Feed::close)).await;
        survey.slot.confirms(&self.client, &self.publication, of.place, history.reached_by).await
    }

    /// Advances the slot to the oldest position that any stream of the connector still needs.
    pub async fn advance(&self, survey: &Survey) -> Result<(), SourceError> {
        self.advance_with(&mut self.cache.lock().await.feed, survey).await
    }

    async fn advance_with(
        &self,
        feed: &mut Option<Feed>,
        survey: &Survey,
    ) -> Result<(), SourceError> {
        let oldest = survey.needs(&self.host.streams()?).first().map(|need| need.0);
        let Some(to) = oldest.filter(|to| *to > survey.slot.start) else { return Ok(()) };
        match feed.take_if(|open_feed| open_feed.slot == survey.slot.name) {
            Some(mut open_feed) => open_feed.confirm(to).await.map(|()| *feed = Some(open_feed)),
            None => survey.slot.advance(&self.client, to).await,
        }
    }

    fn followers(&self) -> Vec<Arc<Follower>> {
        self.followers.lock().iter().filter_map(Weak::upgrade).collect()
    }

    /// Returns whether a streaming run reads here, and no other node needs the slot.
    fn streams_alone(&self, streams: &Streams) -> bool {
        let followers = self.followers();
        followers.iter().any(|follower| follower.is_streaming.load(Ordering::Relaxed))
            && streams.running.iter().all(|name| followers.iter().any(|of| of.stream == *name))
    }

    /// Returns the lowest LSN among `from` and those of the readers that are following the WAL.
    fn slowest(&self, from: u64, lsn: fn(Progress) -> u64) -> u64 {
        let all = self.followers().into_iter().filter_map(|follower| *follower.progress.lock());
        all.filter(|progress| progress.at.elapsed() < STALLED).map(lsn).fold(from, u64::min)
    }

    /// Discards what has been decoded, so that the server describes each relation again.
    pub async fn restart_feed(&self) {
        let mut cache = self.cache.lock().await;
        if let Some(feed) = cache.feed.take() {
            cache.windows = Windows::default();
            feed.close().await;
        }
    }

    /// Completes when the replication connection has received a change to `table` that committed
    /// at or after `lsn`. Whichever reader waited last receives the changes for all.
    pub async fn await_change(&self, table: &Table, lsn: u64) {
        let is_changed = |all: &HashMap<u32, u64>| {
            let mut relations = table.partitions.iter().map(|leaf| leaf.id).chain([table.id]);
            relations.any(|id| all.get(&id).is_some_and(|committed| *committed >= lsn))
        };
        // The lock is never held while waiting, because that would stop the polls of other tables.
        let receive = std::future::poll_fn(|cx| {
            if let Ok(mut cache) = self.cache.try_lock()
                && let Some(feed) = &mut cache.feed
            {
                feed.look_ahead(cx);
            }
            Poll::<()>::Pending
        });
        let mut announced = self.announced.subscribe();
        let changed = async { announced.wait_for(is_changed).await.is_ok() };
        tokio::select! {
            _ = changed => {}
            () = receive => {}
        }
    }

    /// Returns the windows in which a table can continue from `from`.
    pub async fn windows(
        &self,
        table: u32,
        from: u64,
    ) -> Result<VecDeque<Arc<Window>>, SourceError> {
        let cache = &mut *self.cache.lock().await;
        let slowest = self.slowest(from, |progress| progress.committed);
        let is_missing = |cache: &Cache| cache.windows.after(table, from).is_empty();
        if let Some(feed) = cache
            .feed
            .take_if(|feed| from < feed.lsn && cache.windows.after(table, from).is_empty())
        {
            cache.windows = Windows::default();
            feed.close().await;
        }
        if cache.survey.now.has_standby_slots && is_missing(cache) {
            let Survey { slot, now, .. } = &*cache.survey;
            if cache.feed.is_some() {
                // A replication connection delivers what a slow standby has, and must be answered.
                standbys::check(&self.client, slot, now.lsn).await?;
            } else {
                standbys::reach(&self.client, slot, now.lsn).await?;
            }
        }
        // Within a backlog the readers move together, or each would decode it again.
        if cache.feed.is_none() && is_missing(cache) && !cache.windows.is_ahead(from, slowest) {
            cache.windows = Windows::default();
            cache.feed = Box::pin(self.start_feed(cache, slowest)).await;
            if cache.feed.is_none() {
                self.advance_with(&mut None, &cache.survey).await?;
                let names = (self.publication.as_str(), self.temporary.as_str());
                let window = peek::window(&self.client, &cache.survey, names, slowest).await?;
                cache.windows.push(window);
            }
        }
        if cache.feed.is_some()
            && let Err(e) = Box::pin(self.read_feed(cache, from)).await
        {
            // SQL reports a lasting error, with its code.
            tracing::info!(error = %e, "the replication connection has ended");
            cache.feed_failed_at = Some(Instant::now());
            return Err(wait("the replication connection has ended"));
        }
        match is_missing(cache) {
            true => Err(wait("other tables of the connector are still reading earlier changes")),
            false => Ok(cache.windows.after(table, from)),
        }
    }

    /// Returns `None` if the changes must be read with SQL.
    async fn start_feed(&self, cache: &mut Cache, from: u64) -> Option<Feed> {
        if !cache.may_stream || cache.feed_failed_at.is_some_and(|at| at.elapsed() < FEED_RETRY) {
            return None;
        }
        // The server would read the name in the database's encoding.
        if self.encoding.needs_conversion() && !self.publication.is_ascii() {
            return None;
        }
        let slot = &cache.survey.slot;
        let is_near = from.saturating_sub(slot.start) <= MAX_REDECODED_BYTES;
        let started = async {
            drop_slots(&self.client, &self.temporary, "").await?;
            let connection = self.server.replication(self.host.reach().network()).await;
            let names = (slot, &*self.publication);
            let from = if is_near { slot.start } else { from };
            let connection = connection.map_err(stream_error)?;
            // A restored server uses the announced LSNs again.
            self.announced.send_replace(HashMap::new());
            Feed::start(connection, &self.client, names, from, self.announced.clone()).await
        };
        let started = started.await.inspect_err(|e| {
            tracing::info!(error = %e, "cannot stream the WAL; reading it with SQL instead");
        });
        cache.feed_failed_at = started.is_err().then(Instant::now);
        started.ok()
    }

    /// Adds a window, unless the readers have yet to read too many earlier ones.
    async fn read_feed(&self, cache: &mut Cache, from: u64) -> Result<(), SourceError> {
        self.advance_with(&mut cache.feed, &cache.survey).await?;
        let has_room = cache.windows.make_room(self.slowest(from, |progress| progress.read));
        let end = cache.survey.now.lsn;
        if let Some(mut feed) = cache.feed.take_if(|feed| has_room && feed.lsn < end) {
            cache.windows.push(feed.window(&cache.survey, &self.client).await?);
            cache.feed = Some(feed);
        }
        Ok(())
    }
}
