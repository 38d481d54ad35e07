//! Shares a node's query memory and spill space between tenants.
//!
//! A tenant may use twice as much as remains free. A single tenant therefore gets at most two
//! thirds, each of n competing tenants gets 2/(2n + 1), and some is always left for a new tenant.
//! This is Choudhury and Hahne's dynamic threshold scheme for switch buffers.

use std::fmt;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use datafusion::common::resources_err;
use datafusion::error::Result as DfResult;
use datafusion::execution::disk_manager::DiskManager;
use datafusion::execution::memory_pool::{
    MemoryConsumer, MemoryLimit, MemoryPool, MemoryReservation,
};
use lakewright_proto::{Error, ErrorCode};
use parking_lot::Mutex;

/// The message prefix by which `query_error` distinguishes the node limit from the tenant limit.
pub(crate) const NODE_LIMIT_PREFIX: &str = "queries of all tenants";

/// Minimum time between cancellations for excess spill.
const CANCEL_INTERVAL: Duration = Duration::from_secs(2);

/// Returns whether a tenant's usage is within its share. `all` includes `tenant_bytes`.
fn is_fair(tenant_bytes: u64, all: u64, limit: u64) -> bool {
    tenant_bytes <= limit.saturating_sub(all).saturating_mul(2)
}

/// The node's query memory budget.
#[derive(Debug)]
pub(crate) struct Memory {
    limit: u64,
    used: AtomicU64,
}

impl Memory {
    pub fn new(limit: usize) -> Arc<Self> {
        Arc::new(Self { limit: limit as u64, used: AtomicU64::new(0) })
    }

    /// Returns the usage and limit in bytes.
    pub fn used(&self) -> (u64, u64) {
        (self.used.load(Relaxed), self.limit)
    }
}

/// A tenant's memory usage across all its pools.
#[derive(Debug)]
pub(crate) struct Share {
    of: Arc<Memory>,
    used: AtomicU64,
}

impl Share {
    pub fn new(of: &Arc<Memory>) -> Arc<Self> {
        Arc::new(Self { of: Arc::clone(of), used: AtomicU64::new(0) })
    }

    /// Returns the bytes that the tenant's pools have reserved.
    pub fn used(&self) -> usize {
        self.used.load(Relaxed) as usize
    }

    fn take(&self, bytes: u64) {
        self.of.used.fetch_add(bytes, Relaxed);
        self.used.fetch_add(bytes, Relaxed);
    }

    fn release(&self, bytes: u64) {
        self.of.used.fetch_sub(bytes, Relaxed);
        self.used.fetch_sub(bytes, Relaxed);
    }

    /// Reserves bytes if the tenant stays within its share.
    fn try_take(&self, bytes: u64) -> bool {
        self.take(bytes);
        let is_fair = is_fair(self.used.load(Relaxed), self.of.used.load(Relaxed), self.of.limit);
        if !is_fair {
            self.release(bytes);
        }
        is_fair
    }
}

/// A tenant's memory pool that also charges the node's budget.
#[derive(Debug)]
pub(crate) struct Shared<P> {
    pub pool: P,
    pub share: Arc<Share>,
}

impl<P: fmt::Display> fmt::Display for Shared<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.pool.fmt(f)
    }
}

impl<P: MemoryPool> MemoryPool for Shared<P> {
    fn name(&self) -> &str {
        self.pool.name()
    }

    fn register(&self, consumer: &MemoryConsumer) {
        self.pool.register(consumer);
    }

    fn unregister(&self, consumer: &MemoryConsumer) {
        self.pool.unregister(consumer);
    }

    fn grow(&self, reservation: &MemoryReservation, additional: usize) {
        self.share.take(additional as u64);
        self.pool.grow(reservation, additional);
    }

    fn shrink(&self, reservation: &MemoryReservation, shrink: usize) {
        self.pool.shrink(reservation, shrink);
        self.share.release(shrink as u64);
    }

    fn try_grow(&self, reservation: &MemoryReservation, additional: usize) -> DfResult<()> {
        if !self.share.try_take(additional as u64) {
            let (used, limit) = self.share.of.used();
            return resources_err!(
                "{NODE_LIMIT_PREFIX} use {used} of the node's {limit} bytes, so this query cannot reserve \
             {additional} more"
            );
        }
        self.pool
            .try_grow(reservation, additional)
            .inspect_err(|_| self.share.release(additional as u64))
    }

    fn reserved(&self) -> usize {
        self.pool.reserved()
    }

    fn memory_limit(&self) -> MemoryLimit {
        self.pool.memory_limit()
    }
}

/// The node's spill space budget.
#[derive(Debug)]
pub(crate) struct Disk {
    limit: u64,
    tenants: Mutex<Vec<Weak<DiskManager>>>,
    /// The time of the last cancellation. That query's files need time to be deleted before another
    /// is cancelled.
    ended: Mutex<Option<Instant>>,
}

impl Disk {
    pub fn new(limit: u64) -> Arc<Self> {
        Arc::new(Self { limit, tenants: Mutex::default(), ended: Mutex::default() })
    }

    /// Returns the usage and limit in bytes.
    pub fn used(&self) -> (u64, u64) {
        let mut tenants = self.tenants.lock();
        tenants.retain(|tenant| tenant.strong_count() > 0);
        (
            tenants.iter().filter_map(Weak::upgrade).map(|tenant| tenant.used_disk_space()).sum(),
            self.limit,
        )
    }

    /// Registers a tenant's disk manager.
    pub fn share(self: &Arc<Self>, tenant_disk: &Arc<DiskManager>) -> DiskShare {
        self.tenants.lock().push(Arc::downgrade(tenant_disk));
        DiskShare { of: Arc::clone(self), tenant_disk: Arc::clone(tenant_disk) }
    }
}

/// A tenant's share of spill space. DataFusion enforces the tenant limit, and the node limit is
/// polled.
#[derive(Clone, Debug)]
pub(crate) struct DiskShare {
    of: Arc<Disk>,
    tenant_disk: Arc<DiskManager>,
}

impl DiskShare {
    /// Fails if the tenant exceeds its share.
    pub fn check(&self) -> Result<(), Error> {
        let tenant_bytes = self.tenant_disk.used_disk_space();
        if tenant_bytes == 0 {
            return Ok(());
        }
        let (all, limit) = self.of.used();
        if is_fair(tenant_bytes, all, limit) {
            return Ok(());
        }
        let mut ended = self.of.ended.lock();
        if ended.is_some_and(|at| at.elapsed() < CANCEL_INTERVAL) {
            return Ok(());
        }
        *ended = Some(Instant::now());
        let message = format!(
            "the query was cancelled because its tenant spilled too much data to disk ({all} \
             of {limit} bytes are in use, {tenant_bytes} by this tenant); filter or aggregate more, try \
             again later, or increase flight.spill_bytes"
        );
        Err(Error::new(ErrorCode::ResourceExhausted, message))
    }
}

#[cfg(test)]
mod tests {
    //! Tests that no tenant can exhaust a node's memory or spill space.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::io::Write as _;

    use datafusion::execution::disk_manager::{DiskManagerBuilder, DiskManagerMode};
    use datafusion::execution::memory_pool::GreedyMemoryPool;

    use super::*;

    /// Creates a reservation in a new pool with no tenant limit.
    fn greedy(memory: &Arc<Memory>) -> MemoryReservation {
        let pool: Arc<dyn MemoryPool> =
            Arc::new(Shared { pool: GreedyMemoryPool::new(usize::MAX), share: Share::new(memory) });
        MemoryConsumer::new("query").register(&pool)
    }

    #[test]
    fn greedy_tenants_leave_room_for_a_new_one_and_release_all_memory() {
        let memory = Memory::new(21_000);
        let tenants: Vec<MemoryReservation> = (0..10).map(|_| greedy(&memory)).collect();
        while tenants[0].try_grow(1).is_ok() {}
        assert_eq!(tenants[0].size(), 14_000, "a single tenant gets two thirds");
        tenants[0].shrink(14_000);
        while tenants.iter().filter(|t| t.try_grow(1).is_ok()).count() > 0 {}
        assert!(tenants.iter().all(|t| (1_999..=2_001).contains(&t.size())), "{tenants:?}");
        let newcomer = greedy(&memory);
        newcomer.try_grow(600).unwrap();
        let refused = newcomer.try_grow(1_000).unwrap_err();
        assert!(refused.to_string().contains("of the node's 21000 bytes"), "{refused}");
        drop((tenants, newcomer));
        assert_eq!(memory.used(), (0, 21_000));
    }

    #[test]
    fn exceeding_the_tenant_limit_does_not_leak_node_memory() {
        let memory = Memory::new(1_000);
        let pool: Arc<dyn MemoryPool> =
            Arc::new(Shared { pool: GreedyMemoryPool::new(100), share: Share::new(&memory) });
        let reservation = MemoryConsumer::new("query").register(&pool);
        reservation.try_grow(100).unwrap();
        assert!(reservation.try_grow(1).is_err());
        assert_eq!(memory.used().0, 100);
        // Infallible reservations are also counted.
        reservation.grow(900);
        assert_eq!((memory.used().0, greedy(&memory).try_grow(1).is_ok()), (1_000, false));
    }

    #[test]
    fn a_tenant_that_exceeds_its_spill_share_gets_an_error() {
        let disk = Disk::new(3_000);
        let dir = tempfile::tempdir().unwrap();
        let tenant = || {
            let mode = DiskManagerMode::Directories(vec![dir.path().to_owned()]);
            Arc::new(DiskManagerBuilder::default().with_mode(mode).build().unwrap())
        };
        let a = tenant();
        let b = tenant();
        let of_a = disk.share(&a);
        let of_b = disk.share(&b);
        let write = |tenant: &Arc<DiskManager>, bytes: usize| {
            let mut file = tenant.create_tmp_file("test").unwrap();
            file.inner().as_file().write_all(&vec![0; bytes]).unwrap();
            file.update_disk_usage().unwrap();
            file
        };
        let large = write(&a, 1_900);
        of_a.check().unwrap();
        let small = write(&b, 500);
        let error = of_a.check().unwrap_err();
        assert!(
            error.code == ErrorCode::ResourceExhausted
                && error.message.contains("2400 of 3000 bytes are in use, 1900 by this tenant"),
            "{error}"
        );
        of_b.check().unwrap();
        drop(large);
        assert_eq!(disk.used(), (500, 3_000));
        drop((small, of_b, b));
        assert_eq!(disk.used(), (0, 3_000));
    }
}
