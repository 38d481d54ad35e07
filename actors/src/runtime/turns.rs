//! Limits concurrent heavy jobs per node, and to one per tenant. The queue is FIFO, so a tenant
//! with many jobs cannot starve others.

use std::sync::Arc;

use lakewright_proto::TenantId;
use tokio::sync::{OwnedMutexGuard, OwnedSemaphorePermit, Semaphore};

use super::locks::Locks;

/// The concurrency limiter for one kind of job.
pub struct Turns {
    node: Arc<Semaphore>,
    limit: usize,
    tenants: Locks<TenantId>,
}

/// A permit to run a job, released on drop.
#[derive(Debug)]
pub struct Turn {
    _node: OwnedSemaphorePermit,
    _tenant: OwnedMutexGuard<()>,
}

impl Turns {
    /// Creates a limiter for this many concurrent tenants.
    pub fn new(limit: usize) -> Self {
        let limit = limit.max(1);
        Self { node: Arc::new(Semaphore::new(limit)), limit, tenants: Locks::default() }
    }

    /// Waits for a permit. Returns `None` if the tenant already holds or awaits one.
    pub async fn take(&self, tenant: TenantId) -> Option<Turn> {
        let tenant_lock = self.tenants.of(tenant).try_lock_owned().ok()?;
        let node = Arc::clone(&self.node).acquire_owned().await.ok()?;
        Some(Turn { _node: node, _tenant: tenant_lock })
    }

    /// Returns the permits in use and the limit.
    pub fn taken(&self) -> (usize, usize) {
        (self.limit - self.node.available_permits(), self.limit)
    }
}

#[cfg(test)]
mod tests {
    //! Tests of fairness between tenants.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use futures::FutureExt as _;

    use super::*;

    #[tokio::test]
    async fn tenants_run_in_parallel_with_one_job_each() {
        let turns = Turns::new(2);
        let [a, b, c] = [(); 3].map(|()| TenantId::generate());
        let first = turns.take(a).await.unwrap();
        assert!(turns.take(a).await.is_none(), "the tenant already has a job");
        let second = turns.take(b).await.unwrap();
        let mut waiting = Box::pin(turns.take(c));
        assert!((&mut waiting).now_or_never().is_none(), "the node is at its limit");
        assert!(turns.take(c).await.is_none(), "the tenant is already queued");
        assert_eq!(turns.taken(), (2, 2));
        drop(first);
        let third = waiting.await.unwrap();
        // A cancelled waiter does not block others.
        assert!(turns.take(a).now_or_never().is_none());
        drop(second);
        assert!(turns.take(a).await.is_some());
        drop(third);
        assert!(turns.take(c).await.is_some());
        assert_eq!(turns.taken(), (0, 2));
    }
}
