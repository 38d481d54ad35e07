//! Synchronizes one sink with its index, in time slices of a few seconds.

use std::collections::{HashMap, HashSet};
use std::time::{Duration, Instant};

use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, SettleSink};
use lakewright_catalog::keyspace::Secrets;
use lakewright_catalog::records::{Alert, Sink};
use lakewright_connector::aws::secrets;
use lakewright_proto::{Error, Layer, boxed};
use lakewright_query::{OpenIndex, QueryEngine};
use lakewright_search::index::{Chunk, Index};
use lakewright_search::vectors_of;
use lakewright_storage::retry::Backoff;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use super::{Row, Store, index_of, open, refusal, unavailable, with_timeout};

const SECOND: i64 = 1_000_000;
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(300));
/// How long a listing is cached. Listing again corrects for writes by a former owner, which stores
/// cannot fence, and for rows that are listed late.
const LISTING_TTL: i64 = 3_600 * SECOND;
/// How long one sink runs before yielding to others.
const SLICE: Duration = Duration::from_secs(5);
/// Batch sizes for inserts and deletes.
const INSERTS: usize = 100;
const DELETES: usize = 1_000;
/// Maximum rows per sink, because their IDs are held in memory.
const MAX_ROWS: usize = 5_000_000;

/// Returns the prefix of a sink's row IDs.
pub(super) fn prefix(sink: &Sink) -> String {
    format!("lw{:016x}-", xxh3_64(format!("{}/{}", sink.tenant_id, sink.index).as_bytes()))
}

/// The in-memory synchronization state of a sink.
#[derive(Default)]
pub struct Follower {
    /// The IDs present in the store.
    present: HashSet<u128>,
    /// The cursor of the listing in progress.
    cursor: Option<String>,
    /// When the listing was complete.
    listed_at: Option<i64>,
    /// The index version that the store matches, and whether a mask has emptied it instead.
    synced: Option<(u64, bool)>,
    /// The consecutive failure count, followed by the retry time.
    failures: u32,
    retry_at: i64,
    /// Whether the target was checked for a vector index, which happens once per process.
    is_checked: bool,
}

impl Follower {
    /// Lists a sink again and returns when it has no row that its index lacks.
    #[boxed]
    pub async fn synchronize(
        services: &Services,
        engine: &QueryEngine,
        sink: &Sink,
    ) -> Result<(), Error> {
        let mut follower = Self { is_checked: true, ..Self::default() };
        let now = lakewright_storage::clock::now_us();
        while follower.advance(services, engine, sink, now).await? == now {}
        Ok(())
    }

    /// Runs one time slice. Returns when to run again if the index does not change.
    pub async fn follow(
        &mut self,
        services: &Services,
        engine: &QueryEngine,
        sink: &Sink,
        clock: fn() -> i64,
    ) -> i64 {
        if clock() < self.retry_at {
            return self.retry_at;
        }
        let e = match self.advance(services, engine, sink, clock()).await {
            Ok(next) => return next,
            Err(e) => e,
        };
        let why: String = e.message.chars().take(500).collect();
        // The store's response can repeat a row.
        tracing::warn!(sink = sink.name, code = ?e.code, "sink synchronization failed; will retry");
        // A failed write may have been applied, so list the store again.
        let retry_at = clock() + BACKOFF.delay_us(self.failures);
        *self = Self { failures: self.failures.saturating_add(1), retry_at, ..self.unlisted() };
        if let Err(e) = settle(services, sink, Err(why)).await {
            tracing::warn!(sink = sink.name, error = %e, "cannot record the sink failure");
        }
        retry_at
    }

    /// Returns the state from which the store is listed again.
    fn unlisted(&self) -> Self {
        Self { is_checked: self.is_checked, ..Self::default() }
    }

    async fn advance(
        &mut self,
        services: &Services,
        engine: &QueryEngine,
        sink: &Sink,
        now: i64,
    ) -> Result<i64, Error> {
        if self.listed_at.is_some_and(|at| now >= at + LISTING_TTL) {
            *self = self.unlisted();
        }
        let definition = index_of(services, sink)?;
        let idle = self.listed_at.unwrap_or(now) + LISTING_TTL;
        let Some(version) = version(services, sink)? else { return Ok(idle) };
        // The session is opened first, so none of its rows is newer than a mask that this misses.
        let session = engine.session(sink.tenant_id, None)?;
        let checked = refusal(&session, &definition).await;
        let wanted_state = (version, matches!(checked, Ok(Some(_))));
        if self.synced == Some(wanted_state) {
            return Ok(idle);
        }
        self.synced = None;
        // Stop if the cluster was restored elsewhere, because that cluster writes to the same sink.
        services.check_store().await?;
        let index = session.search_index(&sink.index).await?;
        let forbidden = match checked {
            // The masks of a dropped table are unknown, but its rows must leave the store.
            Err(_) if index.index.live().next().is_none() => None,
            checked => checked?,
        };
        let secret = secret(services, sink)?;
        let reach = services.reach_of(sink.tenant_id)?;
        // A failure discards the listing, and may have been caused by a rotated secret.
        let max_age = self.listed_at.map_or(Duration::ZERO, |_| secrets::MAX_AGE);
        let secret = secrets::resolve(&secret, sink.tenant_id, &reach, max_age).await?;
        let store = with_timeout(open(sink, &secret, &reach)).await?;
        let prefix = prefix(sink);
        let until = Instant::now() + SLICE;
        while self.listed_at.is_none() {
            self.list(store.as_ref(), &prefix, now).await?;
            if Instant::now() > until {
                return Ok(now);
            }
        }
        if let Some(cause) = forbidden {
            let all = self.present.iter().copied().collect();
            if !self.delete(store.as_ref(), &prefix, all, until).await? {
                return Ok(now);
            }
            settle(services, sink, Err(format!("it was emptied, because {cause}"))).await?;
            self.synced = Some(wanted_state);
            return Ok(idle);
        }
        let model = index.model.as_ref().map(|(_, version)| version.clone()).unwrap_or_default();
        let vectors = (sink.tenant_id, vectors_of(&sink.index), model);
        let refused = engine.segments().embedder().refusals().texts(&vectors);
        if !self.send(store.as_ref(), &prefix, &index, &refused, until).await? {
            return Ok(now);
        }
        if let Some(width) = index.index.vectors().width().filter(|_| !self.is_checked) {
            if let Some(warning) = with_timeout(store.missing_index(width)).await? {
                let alert = Alert::new(sink.tenant_id, "sink_unindexed", &sink.name, warning);
                services.catalog.propose("node", Command::RaiseAlert(alert)).await?;
            }
            self.is_checked = true;
        }
        settle(services, sink, Ok(self.present.len() as u64)).await?;
        self.synced = Some(wanted_state);
        self.failures = 0;
        Ok(idle)
    }

    async fn list(&mut self, store: &dyn Store, prefix: &str, now: i64) -> Result<(), Error> {
        let page = with_timeout(store.list(prefix, self.cursor.as_deref())).await?;
        let digests = page.ids.iter().filter_map(|id| id.strip_prefix(prefix));
        self.present.extend(digests.filter_map(|id| u128::from_str_radix(id, 16).ok()));
        self.listed_at = page.next.is_none().then_some(now);
        self.cursor = page.next;
        // During a model change, the store holds the rows of both models.
        within_limit(self.present.len() / 2)
    }

    /// Inserts missing rows and then deletes stale ones, so that a row keeps its old vectors until
    /// the new ones are stored. Returns whether it finished before `until`.
    async fn send(
        &mut self,
        store: &dyn Store,
        prefix: &str,
        open: &OpenIndex,
        refused: &HashSet<i64>,
        until: Instant,
    ) -> Result<bool, Error> {
        let (wanted, waiting) = wanted(open, refused);
        within_limit(wanted.len())?;
        let missing = wanted.iter().filter(|(id, _)| !self.present.contains(id));
        let (ids, chunks): (Vec<u128>, Vec<Chunk>) = missing.map(|(id, c)| (*id, *c)).unzip();
        if let Some(width) = open.index.vectors().width().filter(|_| self.present.is_empty()) {
            with_timeout(store.prepare(width)).await?;
        }
        for (ids, chunks) in ids.chunks(INSERTS).zip(chunks.chunks(INSERTS)) {
            let rows = rows(&open.index, ids.iter().map(|id| row_name(prefix, *id)), chunks)?;
            with_timeout(store.insert(&rows)).await?;
            self.present.extend(ids);
            if Instant::now() > until {
                return Ok(false);
            }
        }
        let is_gone =
            |id: &u128| !wanted.contains_key(id) && !waiting.contains(&((id >> 64) as u64));
        let gone: Vec<u128> = self.present.iter().copied().filter(is_gone).collect();
        self.delete(store, prefix, gone, until).await
    }

    /// Deletes rows, and returns whether it finished before `until`.
    async fn delete(
        &mut self,
        store: &dyn Store,
        prefix: &str,
        gone: Vec<u128>,
        until: Instant,
    ) -> Result<bool, Error> {
        for ids in gone.chunks(DELETES) {
            let names: Vec<String> = ids.iter().map(|id| row_name(prefix, *id)).collect();
            with_timeout(store.delete(&names)).await?;
            for id in ids {
                self.present.remove(id);
            }
            if Instant::now() > until {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

fn row_name(prefix: &str, id: u128) -> String {
    format!("{prefix}{id:032x}")
}

fn within_limit(rows: usize) -> Result<(), Error> {
    match rows {
        ..=MAX_ROWS => Ok(()),
        _ => Err(unavailable(format!("a sink holds at most {MAX_ROWS} rows"))),
    }
}

/// Returns the embedded chunks by store ID, and the rows that still await vectors. The upper half
/// of an ID identifies the row. Texts that the embedding service `refused` are not awaited.
fn wanted(open: &OpenIndex, refused: &HashSet<i64>) -> (HashMap<u128, Chunk>, HashSet<u64>) {
    let model = open.model.as_ref().map_or(0, |(_, version)| xxh3_64(version.as_bytes()));
    let mut wanted = HashMap::new();
    let mut waiting = HashSet::new();
    for chunk in open.index.live() {
        if open.index.vectors().has(chunk.text) {
            let content = xxh3_64_with_seed(&chunk.text.to_le_bytes(), model);
            wanted.insert(u128::from(chunk.row) << 64 | u128::from(content), chunk);
        } else if !refused.contains(&chunk.text) {
            waiting.insert(chunk.row);
        }
    }
    (wanted, waiting)
}

fn rows(
    index: &Index,
    ids: impl Iterator<Item = String>,
    chunks: &[Chunk],
) -> Result<Vec<Row>, Error> {
    let mut rows = Vec::with_capacity(chunks.len());
    for ((id, chunk), hit) in ids.zip(chunks).zip(index.passages(chunks)?) {
        let embedding = index.vectors().of_text(chunk.text)?.unwrap_or_default();
        let (key_scope, source_key) = hit.row;
        rows.push(Row { id, key_scope, source_key, text: hit.passage, embedding });
    }
    Ok(rows)
}

/// Returns the catalog version of the index's last change, or `None` if it has no vectors yet.
fn version(services: &Services, sink: &Sink) -> Result<Option<u64>, Error> {
    let view = services.catalog.view();
    let table = |name: &str| view.table_by_name(sink.tenant_id, Layer::Platinum, name);
    let both = table(&sink.index)?.zip(table(&vectors_of(&sink.index))?);
    Ok(both.map(|(chunks, vectors)| chunks.version.max(vectors.version)))
}

fn secret(services: &Services, sink: &Sink) -> Result<String, Error> {
    match services.catalog.view().get::<Secrets>(&sink.secret_key())? {
        Some(encrypted) => services.secrets.open(sink.tenant_id, sink.id, Sink::SECRET, &encrypted),
        None => Ok(String::new()),
    }
}

async fn settle(
    services: &Services,
    sink: &Sink,
    outcome: Result<u64, String>,
) -> Result<(), Error> {
    let settled =
        SettleSink { tenant: sink.tenant_id, name: sink.name.clone(), id: sink.id, outcome };
    services.catalog.propose("node", Command::SettleSink(settled)).await?;
    Ok(())
}
