//! Runs a job for each tenant that has changed or is due. Times are in microseconds since 1970.

use std::collections::{HashMap, VecDeque};
use std::fmt::Display;
use std::hash::Hash;
use std::time::Duration;

use futures::future::BoxFuture;
use tokio::task::{Id, JoinError, JoinSet};
use tokio::time::Instant;

use super::Backoff;

/// The interval between checks for changes.
const EVERY: Duration = Duration::from_secs(1);
/// The least average interval between checks, for a requested time or an urgent change.
const WHEN_DUE: Duration = Duration::from_millis(200);
/// The checks that may follow each other at once after a quiet time. One change to a table takes
/// several commands.
const BURST: u32 = 8;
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

/// A tenant's state after a run, with the time of its next run or the reason for its failure.
pub type Finished<S> = (S, Result<Option<i64>, String>);

/// A job and the cluster that it runs in.
pub trait Job {
    /// A tenant's ID.
    type Tenant: Copy + Eq + Hash + Display;
    /// A tenant's in-memory state, kept while another run is scheduled.
    type State: Default + Send + 'static;

    /// Returns the cluster time, which can go back.
    fn now(&self) -> i64;

    /// Marks the tenants that have changed since the last call.
    fn check(&mut self, entries: &mut HashMap<Self::Tenant, Entry<Self::State>>);

    /// Completes when there may be a change since the last check, if the job must not wait for the
    /// regular one.
    fn changed(&self) -> BoxFuture<'static, ()> {
        Box::pin(std::future::pending())
    }

    /// Returns a tenant's run, unless it has no work on this node.
    fn start(
        &self,
        tenant: Self::Tenant,
        state: Self::State,
    ) -> Option<BoxFuture<'static, Finished<Self::State>>>;

    /// Reports the number of running tenants.
    fn report(&self, running: usize);
}

/// Returns the time that follows `at` by `delay`, in microseconds since 1970.
pub fn after(at: i64, delay: Duration) -> i64 {
    at.saturating_add(i64::try_from(delay.as_micros()).unwrap_or(i64::MAX))
}

/// A tenant's place in the schedule.
#[derive(Default)]
pub struct Entry<S> {
    state: S,
    /// Whether the tenant is queued or running.
    pub is_busy: bool,
    /// Whether it has changed since its last run began.
    pub has_changed: bool,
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

struct Scheduler<J: Job> {
    name: &'static str,
    job: J,
    cadence: Cadence,
    entries: HashMap<J::Tenant, Entry<J::State>>,
    waiting: VecDeque<J::Tenant>,
    running: JoinSet<Finished<J::State>>,
    tasks: HashMap<Id, J::Tenant>,
}

/// Runs a job until the future is dropped, which aborts its runs.
pub async fn run<J: Job>(name: &'static str, cadence: Cadence, job: J) {
    let mut scheduler = Scheduler {
        name,
        job,
        cadence,
        entries: HashMap::new(),
        waiting: VecDeque::new(),
        running: JoinSet::new(),
        tasks: HashMap::new(),
    };
    // When the checks so far would have ended at the least average interval.
    let mut paced_until = Instant::now();
    let mut next = paced_until + cadence.start_after;
    let mut listens = false;
    loop {
        scheduler.job.report(scheduler.running.len());
        let due = tokio::select! {
            Some(done) = scheduler.running.join_next_with_id() => scheduler.finish(done),
            () = scheduler.job.changed(), if listens => {
                listens = false;
                Some(0)
            }
            () = tokio::time::sleep_until(next) => {
                listens = true;
                scheduler.job.check(&mut scheduler.entries);
                let checked = Instant::now();
                paced_until = paced_until.max(checked) + WHEN_DUE;
                next = checked + EVERY;
                scheduler.queue_due()
            }
        };
        scheduler.start_queued();
        if let Some(at) = due {
            let wait =
                Duration::from_micros(at.saturating_sub(scheduler.job.now()).max(0).unsigned_abs());
            let now = Instant::now();
            let pause = paced_until.duration_since(now).saturating_sub(WHEN_DUE * BURST);
            next = next.min(now + wait.min(EVERY).max(pause));
        }
    }
}

impl<J: Job> Scheduler<J> {
    /// Queues the due tenants, forgets the idle ones and returns when the next is due.
    fn queue_due(&mut self) -> Option<i64> {
        let now = self.job.now();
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
            let entry = self.entries.entry(tenant).or_default();
            let Some(work) = self.job.start(tenant, std::mem::take(&mut entry.state)) else {
                self.entries.remove(&tenant);
                continue;
            };
            entry.has_changed = false;
            entry.not_before = after(self.job.now(), self.cadence.min_interval);
            let task = self.running.spawn(work);
            self.tasks.insert(task.id(), tenant);
        }
    }

    /// Records the end of a run and returns when its tenant is due again.
    fn finish(&mut self, done: Result<(Id, Finished<J::State>), JoinError>) -> Option<i64> {
        let (id, (state, outcome)) =
            done.unwrap_or_else(|e| (e.id(), (J::State::default(), Err(e.to_string()))));
        let tenant = self.tasks.remove(&id)?;
        let now = self.job.now();
        let entry = self.entries.get_mut(&tenant)?;
        (entry.requested, entry.failures) = match outcome {
            Ok(next) => (next, 0),
            Err(e) => {
                tracing::warn!(job = self.name, %tenant, error = %e, "background job failed; will retry");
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
