//! Builds batches from pending requests.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use futures::future::try_join_all;
use lakewright_connector::inbox::{Arrivals, Inbox, Waiting, is_same, name};
use lakewright_connector::{Fetch, ShardReader, SourceError, SourceHost};
use lakewright_proto::SourcePosition;
use lakewright_storage::StorageError;
use serde::{Deserialize, Serialize};

use super::config::Config;
use crate::common::messages::{MessageBatch, Origin};
use crate::common::positions;

/// Maximum unacknowledged requests, all of which are listed in the position.
const MAX_UNACKED: usize = 500;
/// Maximum concurrent fetches.
const CONCURRENCY: usize = 8;

/// How long deleted requests are remembered.
const DELETED_TTL: Duration = Duration::from_secs(600);
/// How long after a listing new requests are taken by name. The next one finds any write that an
/// earlier process has abandoned.
const LISTING_TTL: Duration = Duration::from_secs(600);

/// The requests committed to Bronze with this position. A resumed reader deletes them first.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Position {
    read: Vec<String>,
}

/// Reads a connector's inbox.
pub struct PushReader {
    inbox: Inbox,
    config: Arc<Config>,
    host: Arc<dyn SourceHost>,
    arrivals: Arc<Arrivals>,
    /// The count of the arrivals that have been queued.
    seen: u64,
    listed_at: Option<Instant>,
    /// How long the last listing suffices. It is kept, because a node can leave after its notification
    /// was lost.
    relisting: Option<Duration>,
    /// Requests in unacknowledged batches.
    held: Vec<String>,
    /// Recently deleted requests and their deletion times. A retried write can recreate one.
    past: HashMap<String, Instant>,
    queue: VecDeque<Waiting>,
    /// Whether the queue was filled with all pending requests.
    is_filled: bool,
}

fn inbox_error(e: StorageError) -> SourceError {
    SourceError::of_state("cannot access pending requests in the lake", &e.into())
}

impl PushReader {
    /// Creates a reader and deletes the committed requests listed in `position`.
    ///
    /// # Errors
    /// Returns `Retry` if the lake is unavailable.
    pub async fn new(
        host: Arc<dyn SourceHost>,
        config: Arc<Config>,
        position: Option<&SourcePosition>,
    ) -> Result<Self, SourceError> {
        let mut reader = Self {
            inbox: host.inbox()?,
            config,
            arrivals: Arrivals::watch(host.connector()),
            host,
            seen: 0,
            listed_at: None,
            relisting: None,
            held: Vec::new(),
            past: HashMap::new(),
            queue: VecDeque::new(),
            is_filled: false,
        };
        if let Some(position) = position {
            let Position { read } = positions::decode(Some(position))?;
            let waiting = reader.inbox.waiting().await.map_err(inbox_error)?;
            let is_waiting = |id: &&String| waiting.iter().any(|w| is_same(&w.id, id));
            reader.held = read.iter().filter(is_waiting).cloned().collect();
            reader.acknowledge(position).await?;
            reader.inbox.forget_receipts(&read).await.map_err(inbox_error)?;
        }
        Ok(reader)
    }

    /// Queues the pending requests. `named` has the new ones, if all are known without a listing.
    async fn fill(&mut self, named: Option<Vec<Waiting>>) -> Result<(), SourceError> {
        let is_complete =
            self.relisting.is_none() && self.listed_at.is_some_and(|at| at.elapsed() < LISTING_TTL);
        let mut pending = match named.filter(|_| is_complete) {
            Some(named) => named,
            None => {
                self.relisting = None;
                let listed = self.inbox.ordered().await.map_err(inbox_error)?;
                self.listed_at = Some(Instant::now());
                self.past.retain(|_, at| at.elapsed() < DELETED_TTL);
                listed
            }
        };
        // A listing can find a request before it is announced.
        pending.retain(|w| {
            !self.held.iter().any(|id| is_same(id, &w.id)) && !self.past.contains_key(name(&w.id))
        });
        self.queue = pending.into();
        Ok(())
    }
}

#[async_trait]
impl ShardReader for PushReader {
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        if self.queue.is_empty() {
            let (arrivals, named) = self.arrivals.since(self.seen);
            self.relisting = self.host.relisting()?.or(self.relisting);
            let is_quiet = self.listed_at.is_some_and(|at| {
                self.seen == arrivals && self.relisting.is_none_or(|after| at.elapsed() < after)
            });
            if std::mem::take(&mut self.is_filled) || is_quiet {
                return Ok(Some(Fetch::Idle(self.config.poll)));
            }
            self.fill(named).await?;
            self.seen = arrivals;
            self.is_filled = true;
            if self.queue.is_empty() {
                return Ok(Some(Fetch::Again));
            }
        }
        // Only a sample, which is never acknowledged, reaches the limit here.
        Ok(self.awaits_commit().then_some(Fetch::Idle(Duration::ZERO)))
    }

    async fn next(&mut self, max_bytes: usize) -> Result<Fetch, SourceError> {
        let mut ids = Vec::new();
        let mut bytes = 0;
        for waiting in self.queue.iter().take(MAX_UNACKED.saturating_sub(self.held.len())) {
            bytes += waiting.size;
            if bytes > max_bytes as u64 && !ids.is_empty() {
                break;
            }
            ids.push(waiting.id.clone());
        }
        let mut batch = MessageBatch::new(self.host.reach().record_bytes);
        'batch: for some in ids.chunks(CONCURRENCY) {
            let requests: Vec<_> = some.iter().map(|id| self.inbox.get(id)).collect();
            let requests = try_join_all(requests).await.map_err(inbox_error)?;
            for (id, request) in some.iter().zip(requests) {
                let location = name(id);
                let metadata = request.metadata.as_deref();
                let origin = Origin { location, metadata, numbers_first: true, sent: None };
                batch.push(&request.body, origin);
                self.held.extend(self.queue.pop_front().map(|waiting| waiting.id));
                if batch.is_full() {
                    break 'batch;
                }
            }
        }
        Ok(batch.finish(positions::encode(&Position { read: self.held.clone() })?))
    }

    async fn arrival(&mut self) {
        self.arrivals.after(self.seen).await;
    }

    fn awaits_commit(&self) -> bool {
        self.held.len() >= MAX_UNACKED
    }

    async fn acknowledge(&mut self, position: &SourcePosition) -> Result<(), SourceError> {
        let Position { read } = positions::decode(Some(position))?;
        let (read, unread) =
            std::mem::take(&mut self.held).into_iter().partition(|id| read.contains(id));
        self.held = unread;
        let forgotten = self.inbox.forget(&read).await.map_err(inbox_error);
        self.past.extend(read.iter().map(|id| (name(id).to_owned(), Instant::now())));
        forgotten
    }
}
