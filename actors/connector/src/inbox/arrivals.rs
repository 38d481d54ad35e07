//! Tells the readers in this process about new requests, so that they rarely list an inbox.

use std::collections::{HashMap, VecDeque};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock, Weak};
use std::time::Duration;

use lakewright_proto::ConnectorId;
use parking_lot::Mutex;
use tokio::sync::watch;
use uuid::Uuid;

use super::Waiting;

/// The time within which an abandoned write completes, if it does.
const LATE_WRITE: Duration = Duration::from_secs(60);
/// The most requests that are remembered. A reader that is further behind lists the inbox.
const MAX_NAMED: usize = 256;

/// The connectors that have a reader or an abandoned write in this process.
static WATCHED: LazyLock<Mutex<HashMap<ConnectorId, Weak<Arrivals>>>> =
    LazyLock::new(Mutex::default);

#[derive(Debug, Default)]
struct Log {
    count: u64,
    /// The latest requests, back to the last one that only a listing can identify.
    named: VecDeque<Waiting>,
}

/// A connector's new requests, in the order in which they were acknowledged. In a cluster they are
/// only a hint, because a notification from another node can be lost.
#[derive(Debug, Default)]
pub struct Arrivals {
    log: watch::Sender<Log>,
    /// The abandoned writes that can still complete. Only a listing puts them in order.
    abandoned: AtomicUsize,
}

impl Arrivals {
    /// Starts counting, until the result is dropped.
    pub fn watch(connector: ConnectorId) -> Arc<Self> {
        let mut watched = WATCHED.lock();
        watched.retain(|_, arrivals| arrivals.strong_count() > 0);
        let slot = watched.entry(connector).or_default();
        let arrivals = slot.upgrade().unwrap_or_default();
        *slot = Arc::downgrade(&arrivals);
        arrivals
    }

    fn of(connector: ConnectorId) -> Option<Arc<Self>> {
        WATCHED.lock().get(&connector).and_then(Weak::upgrade)
    }

    /// Counts a request that the reader must find by listing.
    pub fn notify(connector: ConnectorId) {
        if let Some(arrivals) = Self::of(connector) {
            arrivals.add(None);
        }
    }

    /// Counts a request that this process has stored. One with an idempotency key must still be
    /// listed, because its ID includes the store's timestamp.
    pub fn announce(connector: ConnectorId, name: String, size: u64) {
        if let Some(arrivals) = Self::of(connector) {
            let is_unique = name.parse::<Uuid>().is_ok();
            let is_in_order = arrivals.abandoned.load(Ordering::SeqCst) == 0;
            let request = Waiting { id: name, size, modified: 0 };
            arrivals.add((is_unique && is_in_order).then_some(request));
        }
    }

    fn add(&self, request: Option<Waiting>) {
        self.log.send_modify(|log| {
            log.count += 1;
            match request {
                Some(request) => log.named.push_back(request),
                None => log.named.clear(),
            }
            if log.named.len() > MAX_NAMED {
                log.named.pop_front();
            }
        });
    }

    /// Returns the count so far, and the requests after the first `seen` if all are known by name.
    pub fn since(&self, seen: u64) -> (u64, Option<Vec<Waiting>>) {
        let log = self.log.borrow();
        let new = usize::try_from(log.count - seen).ok();
        let first = new.and_then(|new| log.named.len().checked_sub(new));
        (log.count, first.map(|first| log.named.range(first..).cloned().collect()))
    }

    /// Waits until the count exceeds `seen`.
    pub async fn after(&self, seen: u64) {
        // The channel cannot close while its sender is borrowed.
        self.log.subscribe().wait_for(|log| log.count > seen).await.ok();
    }
}

/// Counts a request that may have been stored, if it is dropped before [`Self::settle`]. A write
/// that has failed or was cancelled can still complete, so that is done after a delay.
pub struct Unsettled(Option<ConnectorId>);

impl Unsettled {
    /// Precedes the write of a request.
    pub fn begin(connector: ConnectorId) -> Self {
        Self(Some(connector))
    }

    /// Leaves the notification to the caller.
    pub fn settle(mut self) {
        self.0 = None;
    }
}

impl Drop for Unsettled {
    fn drop(&mut self) {
        let Some(connector) = self.0 else { return };
        let arrivals = Arrivals::watch(connector);
        arrivals.abandoned.fetch_add(1, Ordering::SeqCst);
        tokio::spawn(async move {
            tokio::time::sleep(LATE_WRITE).await;
            arrivals.add(None);
            arrivals.abandoned.fetch_sub(1, Ordering::SeqCst);
        });
    }
}

#[cfg(test)]
mod tests {
    //! Tests when a reader must list the inbox.

    use super::*;

    fn store(connector: ConnectorId) -> String {
        let name = Uuid::now_v7().to_string();
        Arrivals::announce(connector, name.clone(), 1);
        name
    }

    fn names(arrivals: &Arrivals, seen: u64) -> Option<Vec<String>> {
        arrivals.since(seen).1.map(|all| all.into_iter().map(|request| request.id).collect())
    }

    #[test]
    fn requests_are_named_only_without_a_gap() {
        let connector = ConnectorId::generate();
        let arrivals = Arrivals::watch(connector);
        let first = vec![store(connector), store(connector)];
        assert_eq!(names(&arrivals, 0), Some(first));
        assert_eq!(names(&arrivals, 2), Some(Vec::new()));

        Arrivals::announce(connector, "ab".repeat(32), 1);
        let after_key = store(connector);
        assert_eq!(names(&arrivals, 2), None);
        assert_eq!(names(&arrivals, 3), Some(vec![after_key]));

        let many: Vec<String> = (0..MAX_NAMED).map(|_| store(connector)).collect();
        assert_eq!(names(&arrivals, 3), None);
        assert_eq!(names(&arrivals, 4), Some(many));
    }

    #[tokio::test]
    async fn requests_after_an_abandoned_write_are_listed() {
        let connector = ConnectorId::generate();
        drop(Unsettled::begin(connector));
        let arrivals = Arrivals::watch(connector);
        store(connector);
        assert_eq!(arrivals.since(0), (1, None));
    }
}
