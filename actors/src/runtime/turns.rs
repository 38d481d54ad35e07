//! Heavy work of several tenants side by side: so much at once on the node, and of each tenant one
//! at a time. Who comes first is first, so a tenant that wants much waits behind those that want
//! little.

use std::sync::Arc;

use lakewright_proto::TenantId;
use tokio::sync::{OwnedMutexGuard, OwnedSemaphorePermit, Semaphore};

use super::locks::Locks;

/// Turns of one kind of work.
pub struct Turns {
    node: Arc<Semaphore>,
    at_once: usize,
    tenants: Locks<TenantId>,
}

/// A tenant's turn, until it is dropped.
#[derive(Debug)]
pub struct Turn {
    _node: OwnedSemaphorePermit,
    _tenant: OwnedMutexGuard<()>,
}

impl Turns {
    /// For so many tenants at once.
    pub fn new(at_once: usize) -> Self {
        let at_once = at_once.max(1);
        Self { node: Arc::new(Semaphore::new(at_once)), at_once, tenants: Locks::default() }
    }

    /// Waits for a turn behind those of other tenants; none: the tenant has one, or waits for it.
    pub async fn take(&self, tenant: TenantId) -> Option<Turn> {
        let own = self.tenants.of(tenant).try_lock_owned().ok()?;
        let node = Arc::clone(&self.node).acquire_owned().await.ok()?;
        Some(Turn { _node: node, _tenant: own })
    }

    /// How many turns are taken, and how many there are.
    pub fn taken(&self) -> (usize, usize) {
        (self.at_once - self.node.available_permits(), self.at_once)
    }
}

#[cfg(test)]
mod tests {
    //! No tenant keeps others from their turn.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use futures::FutureExt as _;

    use super::*;

    #[tokio::test]
    async fn tenants_work_side_by_side_and_each_one_thing_at_a_time() {
        let turns = Turns::new(2);
        let [a, b, c] = [(); 3].map(|()| TenantId::generate());
        let first = turns.take(a).await.unwrap();
        assert!(turns.take(a).await.is_none(), "its own work is in its way");
        let second = turns.take(b).await.unwrap();
        let mut waiting = Box::pin(turns.take(c));
        assert!((&mut waiting).now_or_never().is_none(), "the node does two things at once");
        assert!(turns.take(c).await.is_none(), "it waits already");
        assert_eq!(turns.taken(), (2, 2));
        drop(first);
        let third = waiting.await.unwrap();
        // One that gives up waiting is in nobody's way.
        assert!(turns.take(a).now_or_never().is_none());
        drop(second);
        assert!(turns.take(a).await.is_some());
        drop(third);
        assert!(turns.take(c).await.is_some());
        assert_eq!(turns.taken(), (0, 2));
    }
}
