//! Runs a background job for each tenant that has changed or is due, on the tenant's home node.
//! Each job has its own queue, so a slow job does not delay the others.

use std::collections::{BTreeSet, HashMap, VecDeque};
use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt as _;
use lakewright_proto::{Error, ErrorCode, NodeId, TenantId};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::retry::Backoff;
use tokio::task::{Id, JoinError, JoinSet};
use tokio::time::Instant;

use super::{metrics, Services};
use crate::runtime::supervise::supervise;

/// The interval between checks for changes.
const EVERY: Duration = Duration::from_secs(1);
/// The minimum interval before a check for a tenant whose requested time has come.
const WHEN_DUE: Duration = Duration::from_millis(200);
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(300));

/// Limits on when a job runs.
#[derive(Clone, Copy, Debug)]
pub struct Cadence {
    /// The delay after the node has started.
    pub start_after: Duration,
    /// The minimum interval between two starts for one tenant.
    pub min_interval: Duration,
    /// The number of tenants that run concurrently.
    pub max_tenants: usize,
}

/// Background work for one tenant at a time. Two nodes may briefly run it for the same tenant.
pub trait TenantJob: Send + Sync + 'static {
    /// A tenant's in-memory state, kept while another run is scheduled.
    type State: Default + Send + 'static;

    /// Returns the name in logs and metrics.
    fn name(&self) -> &'static str;

    /// Returns the limits on when the job runs.
    fn cadence(&self) -> Cadence;

    /// Returns whether a tenant may have work. The tenant may be suspended or deleted.
    fn applies(&self, tenant: TenantId) -> Result<bool, Error>;

    /// Does the tenant's work. Returns the cluster time, in microseconds since 1970, at which to
    /// run again if nothing changes. A failed run is retried with backoff.
    fn run(
        &self,
        tenant: TenantId,
        state: &mut Self::State,
    ) -> impl Future<Output = Result<Option<i64>, Error>> + Send;
}

/// Returns the time that follows `at` by `delay`, in microseconds since 1970.
pub fn after(at: i64, delay: Duration) -> i64 {
    at.saturating_add(i64::try_from(delay.as_micros()).unwrap_or(i64::MAX))
}

#[derive(Default)]
struct Entry<S> {
    state: S,
    /// Whether the tenant is queued or running.
    is_busy: bool,
    has_changed: bool,
    requested: Option<i64>,
    not_before: i64,
    failures: u32,
}

impl<S> Entry<S> {
    fn due(&self) -> Option<i64> {
        let wanted = if self.has_changed { Some(0) } else { self.requested };
        wanted.filter(|_| !self.is_busy).map(|at| at.max(self.not_before))
    }
}

type Finished<S> = (S, Result<Option<i64>, Error>);

struct Scheduler<J: TenantJob> {
    services: Arc<Services>,
    job: Arc<J>,
    cadence: Cadence,
    entries: HashMap<TenantId, Entry<J::State>>,
    waiting: VecDeque<TenantId>,
    running: JoinSet<Finished<J::State>>,
    tasks: HashMap<Id, TenantId>,
    /// The catalog version at the last check.
    seen: u64,
    /// Catalog time at that version.
    seen_at: i64,
    /// The nodes that were avoided at the last check.
    avoided: BTreeSet<NodeId>,
}

/// Runs a job until the node stops.
pub async fn run<J: TenantJob>(services: Arc<Services>, job: J) {
    let job = Arc::new(job);
    supervise(job.name(), move || schedule(Arc::clone(&services), Arc::clone(&job))).await;
}

async fn schedule<J: TenantJob>(services: Arc<Services>, job: Arc<J>) {
    let (name, cadence, stop) = (job.name(), job.cadence(), services.stop_fetching.clone());
    let mut scheduler = Scheduler {
        services,
        job,
        cadence,
        entries: HashMap::new(),
        waiting: VecDeque::new(),
        running: JoinSet::new(),
        tasks: HashMap::new(),
        seen: 0,
        seen_at: 0,
        avoided: BTreeSet::new(),
    };
    let mut checked = Instant::now();
    let mut next = checked + cadence.start_after;
    loop {
        metrics::turns(name, (scheduler.running.len(), cadence.max_tenants));
        let due = tokio::select! {
            () = stop.cancelled() => return,
            Some(done) = scheduler.running.join_next_with_id() => scheduler.finish(done),
            () = tokio::time::sleep_until(next) => {
                if let Err(e) = scheduler.note_changes() {
                    tracing::warn!(job = name, error = %e, "cannot check for changed tenants; will retry");
                }
                checked = Instant::now();
                next = checked + EVERY;
                scheduler.queue_due()
            }
        };
        scheduler.start_queued();
        if let Some(at) = due {
            let wait = Duration::from_micros(at.saturating_sub(cluster_us()).max(0).unsigned_abs());
            next = next.min((Instant::now() + wait.min(EVERY)).max(checked + WHEN_DUE));
        }
    }
}

impl<J: TenantJob> Scheduler<J> {
    fn note_changes(&mut self) -> Result<(), Error> {
        let catalog = &self.services.catalog;
        let avoided = self.services.outages.avoided();
        let has_same_homes = avoided == self.avoided;
        if has_same_homes && catalog.store().published_version() == self.seen {
            return Ok(());
        }
        let (now, _) = catalog.store().clock()?;
        if now < self.seen_at {
            // A fast clock was repaired, so what the job remembers is dated in the future. This
            // repeats until no run from before the repair is left.
            self.entries.retain(|_, entry| entry.is_busy);
            self.seen = 0;
            if !self.entries.is_empty() {
                return Ok(());
            }
        }
        self.seen_at = now;
        let (version, changed) = {
            let view = catalog.view();
            (view.version()?, view.store().tenants_changed_after(self.seen))
        };
        let changed = match changed.filter(|_| has_same_homes) {
            Some(changed) => changed,
            // The entries include tenants that have been deleted since.
            None => catalog.tenants()?.into_iter().chain(self.entries.keys().copied()).collect(),
        };
        let is_home = self.services.homes();
        for tenant in changed {
            if let Some(entry) = self.entries.get_mut(&tenant) {
                entry.has_changed = true;
            } else if is_home(tenant) && self.applies(tenant) {
                self.entries.entry(tenant).or_default().has_changed = true;
            }
        }
        self.seen = version;
        self.avoided = avoided;
        Ok(())
    }

    /// An error counts as work, so that the run reports it and is retried.
    fn applies(&self, tenant: TenantId) -> bool {
        self.job.applies(tenant).unwrap_or(true)
    }

    /// Queues the due tenants, forgets the idle ones and returns when the next is due.
    fn queue_due(&mut self) -> Option<i64> {
        let now = cluster_us();
        let latest = after(now, self.cadence.min_interval);
        self.entries.retain(|tenant, entry| {
            // The clock may have been set back.
            entry.not_before = entry.not_before.min(latest);
            if entry.due().is_some_and(|at| at <= now) {
                entry.is_busy = true;
                self.waiting.push_back(*tenant);
            }
            entry.is_busy || entry.due().is_some() || entry.not_before > now
        });
        self.entries.values().filter_map(Entry::due).min()
    }

    fn start_queued(&mut self) {
        while self.running.len() < self.cadence.max_tenants {
            let Some(tenant) = self.waiting.pop_front() else { return };
            if !self.services.is_home(tenant) || !self.applies(tenant) {
                self.entries.remove(&tenant);
                continue;
            }
            let entry = self.entries.entry(tenant).or_default();
            entry.has_changed = false;
            entry.not_before = after(cluster_us(), self.cadence.min_interval);
            let (job, mut state) = (Arc::clone(&self.job), std::mem::take(&mut entry.state));
            let work = async move {
                let outcome = job.run(tenant, &mut state).await;
                (state, outcome)
            };
            let task =
                self.running.spawn(self.services.work.clone().of_tenant(tenant, work.boxed()));
            self.tasks.insert(task.id(), tenant);
        }
    }

    /// Records the end of a run and returns when its tenant is due again.
    fn finish(&mut self, done: Result<(Id, Finished<J::State>), JoinError>) -> Option<i64> {
        let (id, (state, outcome)) = done.unwrap_or_else(|e| {
            (e.id(), (J::State::default(), Err(Error::new(ErrorCode::Internal, e.to_string()))))
        });
        let (tenant, now) = (self.tasks.remove(&id)?, cluster_us());
        let entry = self.entries.get_mut(&tenant)?;
        (entry.requested, entry.failures) = match outcome {
            Ok(next) => (next, 0),
            Err(e) => {
                tracing::warn!(job = self.job.name(), %tenant, error = %e, "background job failed; will retry");
                let delay = BACKOFF.delay(entry.failures);
                (Some(after(now, delay)), entry.failures.saturating_add(1))
            }
        };
        entry.state = state;
        entry.is_busy = entry.has_changed && entry.not_before <= now;
        if entry.is_busy {
            self.waiting.push_back(tenant);
        }
        entry.due()
    }
}
