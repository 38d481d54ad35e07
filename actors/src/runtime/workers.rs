//! Runs background work on thread pools separate from actors and request handling.

use std::future::{Future, pending, poll_fn};
use std::panic::resume_unwind;
use std::sync::Arc;
use std::task::{Poll, ready};
use std::time::Duration;

use cpu_time::ThreadTime;
use futures::future::BoxFuture;
use lakewright_proto::TenantId;
use lakewright_storage::shares::Shares;
use tokio::runtime::Handle;
use tokio::task::JoinHandle;
use tokio_util::task::task_tracker::TaskTrackerWaitFuture;
use tokio_util::task::{AbortOnDropHandle, TaskTracker};

/// A factor for unmeasured file writing and compression, which typically doubles CPU time.
const CPU_OVERHEAD_FACTOR: u32 = 2;

/// The background thread pools.
#[derive(Clone, Debug)]
pub struct Lanes {
    /// The normal pool, with lower priority than client requests.
    pub work: Handle,
    /// The lowest-priority pool, for busy tenants and for compaction after a load.
    pub behind: Handle,
}

/// Spawns background tasks. Dedicated pools keep them from starving other work.
#[derive(Clone, Debug, Default)]
pub struct Workers {
    tracker: TaskTracker,
    lanes: Option<Lanes>,
    shares: Arc<Shares>,
}

/// A task that has finished or must switch pools.
enum Slice<T> {
    Done(T),
    Moves(BoxFuture<'static, T>),
}

impl Workers {
    /// Creates workers that use `lanes`, or else the caller's runtime.
    pub fn new(lanes: Option<Lanes>, shares: Shares) -> Self {
        Self { lanes, shares: Arc::new(shares), tracker: TaskTracker::new() }
    }

    /// Returns the tenants' CPU accounting. Queries share it, so that combined usage is limited.
    pub fn shares(&self) -> Arc<Shares> {
        Arc::clone(&self.shares)
    }

    /// Spawns a task.
    pub fn spawn<T: Send + 'static>(
        &self,
        work: impl Future<Output = T> + Send + 'static,
    ) -> JoinHandle<T> {
        match &self.lanes {
            Some(lanes) => self.tracker.spawn_on(work, &lanes.work),
            None => self.tracker.spawn(work),
        }
    }

    /// Runs a tenant's task, switching pools as the tenant becomes busy or idle.
    pub async fn of_tenant<T: Send + 'static>(
        self,
        tenant: TenantId,
        work: impl Future<Output = T> + Send + 'static,
    ) -> T {
        let Some(lanes) = self.lanes.clone() else { return work.await };
        let mut work: BoxFuture<'static, T> = Box::pin(work);
        loop {
            let is_busy = self.charge_cpu(tenant, Duration::ZERO);
            let lane = if is_busy { &lanes.behind } else { &lanes.work };
            let slice = self.clone().slice(tenant, is_busy, work);
            work = match self.run_on(lane, slice).await {
                Slice::Done(result) => return result,
                Slice::Moves(work) => work,
            };
        }
    }

    /// Returns workers that run everything at the priority of large queries.
    pub fn at_low_priority(&self) -> Self {
        let lower = |Lanes { behind, .. }| Lanes { work: behind.clone(), behind };
        Self { lanes: self.lanes.clone().map(lower), ..self.clone() }
    }

    /// Runs work that belongs to no tenant.
    pub async fn run<T: Send + 'static>(&self, work: BoxFuture<'static, T>) -> T {
        match &self.lanes {
            Some(lanes) => self.run_on(&lanes.work, work).await,
            None => work.await,
        }
    }

    async fn run_on<T: Send + 'static>(
        &self,
        lane: &Handle,
        work: impl Future<Output = T> + Send + 'static,
    ) -> T {
        match AbortOnDropHandle::new(self.tracker.spawn_on(work, lane)).await {
            Ok(result) => result,
            Err(e) => match e.try_into_panic() {
                Ok(panic) => resume_unwind(panic),
                // The runtime is shutting down and will drop this task.
                Err(_) => pending().await,
            },
        }
    }

    /// Polls a task until it finishes or its tenant's busy state changes.
    async fn slice<T>(
        self,
        tenant: TenantId,
        was_busy: bool,
        mut work: BoxFuture<'static, T>,
    ) -> Slice<T> {
        let mut is_busy = was_busy;
        let mut gate = self.shares.of(tenant).gate();
        let done = poll_fn(|context| {
            if is_busy != was_busy {
                return Poll::Ready(None);
            }
            if was_busy {
                ready!(gate.poll_open(context));
            }
            let begun = ThreadTime::now();
            let polled = work.as_mut().poll(context);
            is_busy = self.charge_cpu(tenant, begun.elapsed());
            polled.map(Some)
        });
        match done.await {
            Some(result) => Slice::Done(result),
            None => Slice::Moves(work),
        }
    }

    /// Charges CPU time to a tenant and returns whether it is busy.
    pub fn charge_cpu(&self, tenant: TenantId, time: Duration) -> bool {
        self.shares.add(tenant, time * CPU_OVERHEAD_FACTOR)
    }

    /// Closes the task tracker.
    pub fn close(&self) {
        self.tracker.close();
    }

    /// Waits for all tasks to finish after [`Self::close`].
    pub fn wait(&self) -> TaskTrackerWaitFuture<'_> {
        self.tracker.wait()
    }
}

#[cfg(test)]
mod tests {
    //! Tests of priorities and pauses.

    use std::time::Instant;

    use futures::FutureExt as _;

    use super::*;

    #[tokio::test]
    async fn low_priority_work_runs_in_the_pool_of_busy_tenants() -> std::io::Result<()> {
        let pool = tokio::runtime::Builder::new_multi_thread().thread_name("behind").build()?;
        let lanes = Lanes { work: Handle::current(), behind: pool.handle().clone() };
        let workers = Workers::new(Some(lanes), Shares::default());
        let thread = workers.at_low_priority().run(async { std::thread::current() }.boxed()).await;
        pool.shutdown_background();
        assert_eq!(thread.name(), Some("behind"));
        Ok(())
    }

    #[tokio::test]
    async fn busy_tenant_pauses_during_a_neighbours_query() {
        let workers = Workers::new(None, Shares::new(2, true));
        let [busy, neighbour] = [(); 2].map(|()| TenantId::generate());
        let ends = |tenant| {
            let is_busy = workers.charge_cpu(tenant, Duration::ZERO);
            workers.clone().slice(tenant, is_busy, async {}.boxed()).now_or_never().is_some()
        };
        workers.charge_cpu(neighbour, Duration::ZERO);
        workers.charge_cpu(busy, Duration::from_secs(1 << 30));
        assert!(ends(busy));
        // Use a future time so that the query stays active however slowly the test runs.
        workers.shares.record_query_start(neighbour, Instant::now() + Duration::from_secs(50));
        assert!(!ends(busy) && ends(neighbour));
    }
}
