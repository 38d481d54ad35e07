//! Work beside the actors and what serves clients, on threads of its own.

use std::future::{pending, poll_fn, Future};
use std::panic::resume_unwind;
use std::sync::Arc;
use std::task::{ready, Poll};
use std::time::Duration;

use cpu_time::ThreadTime;
use futures::future::BoxFuture;
use lakewright_proto::TenantId;
use lakewright_storage::shares::Shares;
use tokio::runtime::Handle;
use tokio::task::JoinHandle;
use tokio_util::task::task_tracker::TaskTrackerWaitFuture;
use tokio_util::task::{AbortOnDropHandle, TaskTracker};

/// Files are written and compressed on threads that nobody counts: as a rule that is as much again.
const WITH_UNCOUNTED: u32 = 2;

/// Where work runs.
#[derive(Clone, Debug)]
pub struct Lanes {
    /// What stands behind clients and nothing else.
    pub work: Handle,
    /// What stands behind that too.
    pub behind: Handle,
}

/// Work beside the actors. Where it has threads of its own, a flood of it leaves the others theirs.
#[derive(Clone, Debug, Default)]
pub struct Workers {
    tracker: TaskTracker,
    lanes: Option<Lanes>,
    shares: Arc<Shares>,
}

/// Work that ended, or is to go on in the other lane.
enum Slice<T> {
    Done(T),
    Moves(BoxFuture<'static, T>),
}

impl Workers {
    /// In these lanes; none: on the threads of whoever begins it.
    pub fn new(lanes: Option<Lanes>, shares: Shares) -> Self {
        Self { lanes, shares: Arc::new(shares), tracker: TaskTracker::new() }
    }

    /// What tenants use. Their queries count in the same, or a flood of both would pass for fair.
    pub fn shares(&self) -> Arc<Shares> {
        Arc::clone(&self.shares)
    }

    /// Begins some work.
    pub fn spawn<T: Send + 'static>(
        &self,
        work: impl Future<Output = T> + Send + 'static,
    ) -> JoinHandle<T> {
        match &self.lanes {
            Some(lanes) => self.tracker.spawn_on(work, &lanes.work),
            None => self.tracker.spawn(work),
        }
    }

    /// Does a tenant's work, which changes lanes as the tenant is busy or not.
    pub async fn of_tenant<T: Send + 'static>(
        self,
        tenant: TenantId,
        work: impl Future<Output = T> + Send + 'static,
    ) -> T {
        let Some(lanes) = self.lanes.clone() else { return work.await };
        let mut work: BoxFuture<'static, T> = Box::pin(work);
        loop {
            let is_busy = self.took(tenant, Duration::ZERO);
            let lane = if is_busy { &lanes.behind } else { &lanes.work };
            let slice = self.clone().slice(tenant, is_busy, work);
            work = match AbortOnDropHandle::new(self.tracker.spawn_on(slice, lane)).await {
                Ok(Slice::Done(result)) => return result,
                Ok(Slice::Moves(work)) => work,
                Err(e) => match e.try_into_panic() {
                    Ok(panic) => resume_unwind(panic),
                    // The threads end, and this with them.
                    Err(_) => pending().await,
                },
            };
        }
    }

    /// Work for as long as its tenant is as busy as it was.
    async fn slice<T>(
        self,
        tenant: TenantId,
        was_busy: bool,
        mut work: BoxFuture<'static, T>,
    ) -> Slice<T> {
        let (mut is_busy, mut gate) = (was_busy, self.shares.of(tenant).gate());
        let done = poll_fn(|context| {
            if is_busy != was_busy {
                return Poll::Ready(None);
            }
            if was_busy {
                ready!(gate.poll_open(context));
            }
            let begun = ThreadTime::now();
            let polled = work.as_mut().poll(context);
            is_busy = self.took(tenant, begun.elapsed());
            polled.map(Some)
        });
        match done.await {
            Some(result) => Slice::Done(result),
            None => Slice::Moves(work),
        }
    }

    /// A tenant's work took so long on other threads. Answers whether the tenant is busy.
    pub fn took(&self, tenant: TenantId, time: Duration) -> bool {
        self.shares.add(tenant, time * WITH_UNCOUNTED)
    }

    /// No more begins.
    pub fn close(&self) {
        self.tracker.close();
    }

    /// Resolves once all has ended, after [`Self::close`].
    pub fn wait(&self) -> TaskTrackerWaitFuture<'_> {
        self.tracker.wait()
    }
}

#[cfg(test)]
mod tests {
    //! Only a busy tenant's work waits for a neighbour.

    use std::time::Instant;

    use futures::FutureExt as _;

    use super::*;

    #[tokio::test]
    async fn work_waits_while_its_busy_tenants_neighbour_asks() {
        let workers = Workers::new(None, Shares::new(2, true));
        let [busy, neighbour] = [(); 2].map(|()| TenantId::generate());
        let ends = |tenant| {
            let is_busy = workers.took(tenant, Duration::ZERO);
            workers.clone().slice(tenant, is_busy, async {}.boxed()).now_or_never().is_some()
        };
        workers.took(neighbour, Duration::ZERO);
        workers.took(busy, Duration::from_secs(1 << 30));
        assert!(ends(busy));
        // Ahead of the clock, so that it still asks however slowly this test runs.
        workers.shares.asks(neighbour, Instant::now() + Duration::from_secs(50));
        assert!(!ends(busy) && ends(neighbour));
    }
}
