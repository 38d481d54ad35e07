//! Backpressure. Mailboxes are unbounded, so every unacknowledged batch holds byte permits, and
//! fetching pauses when none are left. There is a limit per node and per tenant.

use std::collections::HashMap;
use std::sync::Arc;

use lakewright_proto::TenantId;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// Bytes per permit.
const UNIT: usize = 1 << 10;

/// The node's byte budget and its tenants' shares.
pub struct Credit {
    node: Arc<Semaphore>,
    node_units: u32,
    tenant_units: u32,
    tenants: Mutex<HashMap<TenantId, Arc<Semaphore>>>,
}

/// The credit held by one batch, released on drop.
#[derive(Debug)]
pub struct Permit {
    node: OwnedSemaphorePermit,
    tenant: OwnedSemaphorePermit,
}

impl Permit {
    /// Releases all but one of `parts` equal parts.
    pub(crate) fn shrink(&mut self, parts: usize) {
        for permit in [&mut self.node, &mut self.tenant] {
            drop(permit.split(permit.num_permits() - permit.num_permits().div_ceil(parts.max(1))));
        }
    }
}

impl Credit {
    /// Creates a budget of `node_bytes`, of which one tenant gets at most `tenant_bytes`.
    pub fn new(node_bytes: u64, tenant_bytes: u64) -> Self {
        let units = |bytes: u64| u32::try_from(bytes / UNIT as u64).unwrap_or(u32::MAX >> 4).max(1);
        let node_units = units(node_bytes);
        let tenant_units = units(tenant_bytes).min(node_units);
        Self {
            node: Arc::new(Semaphore::new(node_units as usize)),
            node_units,
            tenant_units,
            tenants: Mutex::default(),
        }
    }

    /// Acquires credit if it is available immediately.
    pub fn try_acquire(&self, tenant: TenantId, bytes: usize) -> Option<Permit> {
        let (share, n) = self.share(tenant, bytes);
        let t = share.try_acquire_many_owned(n).ok()?;
        let n = Arc::clone(&self.node).try_acquire_many_owned(n).ok()?;
        Some(Permit { node: n, tenant: t })
    }

    /// Acquires credit for another node's work, which may use only half of the budget.
    pub(crate) fn try_lend(&self, tenant: TenantId, bytes: usize) -> Option<Permit> {
        self.try_acquire(tenant, bytes).filter(|_| self.in_use() <= self.limit() / 2)
    }

    /// Waits for the credit. A batch larger than the budget waits for all of it.
    pub async fn acquire(&self, tenant: TenantId, bytes: usize) -> Permit {
        let (share, n) = self.share(tenant, bytes);
        // Acquire the tenant's share first, so that waiting for it holds no node credit.
        loop {
            if let Ok(tenant) = Arc::clone(&share).acquire_many_owned(n).await
                && let Ok(node) = Arc::clone(&self.node).acquire_many_owned(n).await
            {
                return Permit { node, tenant };
            }
        }
    }

    /// Returns the node's budget in bytes.
    pub fn limit(&self) -> u64 {
        u64::from(self.node_units) * UNIT as u64
    }

    /// Returns the bytes in use on this node.
    pub fn in_use(&self) -> u64 {
        (self.node_units as usize).saturating_sub(self.node.available_permits()) as u64
            * UNIT as u64
    }

    /// Returns the bytes in use by a tenant.
    pub fn in_use_by(&self, tenant: TenantId) -> u64 {
        let free = self.tenants.lock().get(&tenant).map(|share| share.available_permits());
        free.map_or(0, |free| {
            (self.tenant_units as usize).saturating_sub(free) as u64 * UNIT as u64
        })
    }

    fn share(&self, tenant: TenantId, bytes: usize) -> (Arc<Semaphore>, u32) {
        let mut tenants = self.tenants.lock();
        let share = tenants
            .entry(tenant)
            .or_insert_with(|| Arc::new(Semaphore::new(self.tenant_units as usize)));
        let n = u32::try_from(bytes.div_ceil(UNIT)).unwrap_or(u32::MAX).clamp(1, self.tenant_units);
        (Arc::clone(share), n)
    }
}

#[cfg(test)]
mod tests {
    //! Tests of credit limits and release.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn a_tenant_cannot_take_more_than_its_share_and_leaves_the_rest_to_others() {
        let credit = Credit::new(100 << 10, 60 << 10);
        let a = TenantId::generate();
        let b = TenantId::generate();
        let permit = credit.try_acquire(a, 50 << 10).unwrap();
        assert!(credit.try_acquire(a, 20 << 10).is_none(), "over the tenant's share");
        let other = credit.try_acquire(b, 50 << 10).unwrap();
        assert!(credit.try_acquire(b, 5 << 10).is_none(), "over the node's budget");
        assert_eq!(credit.in_use(), 100 << 10);
        drop(permit);
        assert!(credit.try_acquire(b, 5 << 10).is_some());
        drop(other);
        assert_eq!(credit.in_use(), 0);
    }

    #[test]
    fn other_nodes_borrow_at_most_half_and_keep_a_part() {
        let credit = Credit::new(100 << 10, 90 << 10);
        let tenant = TenantId::generate();
        let mut lent = credit.try_lend(tenant, 40 << 10).unwrap();
        assert!(credit.try_lend(tenant, 20 << 10).is_none());
        lent.shrink(4);
        assert_eq!((credit.in_use(), credit.in_use_by(tenant)), (10 << 10, 10 << 10));
        assert!(credit.try_lend(tenant, 20 << 10).is_some());
    }

    #[tokio::test]
    async fn a_batch_larger_than_the_budget_waits_for_all_of_it_and_gets_it() {
        let credit = Credit::new(10 << 10, 10 << 10);
        let tenant = TenantId::generate();
        let permit = credit.acquire(tenant, 1 << 30).await;
        assert_eq!(credit.in_use(), 10 << 10);
        assert!(credit.try_acquire(tenant, 1).is_none());
        drop(permit);
        assert_eq!(credit.in_use(), 0);
    }
}
