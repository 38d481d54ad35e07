//! Fair sharing of CPU between tenants. A tenant above its share is *busy* and runs at lower
//! priority, so it barely affects the others but can use all spare capacity.
//!
//! Short queries need idle cores, so priority is not enough on small machines. There, busy tenants
//! also pause when another tenant starts a query.

use std::collections::HashMap;
use std::future::Future as _;
use std::num::NonZeroUsize;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::{Duration, Instant};

use lakewright_proto::TenantId;
use parking_lot::Mutex;
use tokio::time::{Sleep, sleep};

/// Half-life of recorded CPU usage.
const HALF_LIFE: Duration = Duration::from_secs(3);
/// Tenants below this fraction of a core do not reduce the fair share.
const IDLE: f64 = 0.01;
/// How long a tenant is tracked after its last activity.
const PRESENT: Duration = Duration::from_secs(60);
/// Interval between recalculations of the fair share.
const COUNTED_EVERY: Duration = Duration::from_millis(500);
/// Maximum core count at which busy tenants pause.
const FEW_CORES: usize = 4;
/// How long busy tenants pause after another tenant starts a query.
const QUERY_WINDOW: Duration = Duration::from_millis(50);
/// Under continuous queries, busy tenants alternate between `PAUSE` and `WORK`.
const PAUSE: Duration = Duration::from_millis(300);
const WORK: Duration = Duration::from_millis(100);

/// A burst of queries with no gap long enough for a full `WORK` period.
#[derive(Clone, Copy, Debug)]
struct QueryBurst {
    first: Instant,
    last: Instant,
}

impl QueryBurst {
    /// Extends the burst with a query, or starts a new burst.
    fn and(before: Option<Self>, now: Instant) -> Self {
        let ongoing = before.filter(|before| now < before.last + QUERY_WINDOW + WORK);
        Self { first: ongoing.map_or(now, |before| before.first), last: now }
    }

    /// Returns the remaining pause for busy tenants.
    fn pause(self, now: Instant) -> Option<Duration> {
        let since = now.saturating_duration_since(self.first).as_micros();
        let of_round = Duration::from_micros((since % (PAUSE + WORK).as_micros()) as u64);
        let window_left = QUERY_WINDOW.saturating_sub(now.saturating_duration_since(self.last));
        Some(PAUSE.saturating_sub(of_round).min(window_left)).filter(|pause| !pause.is_zero())
    }
}

#[derive(Clone, Copy, Debug)]
struct Usage {
    /// Decayed CPU seconds as of `at`.
    seconds: f64,
    at: Instant,
    is_busy: bool,
}

impl Usage {
    /// Returns recent usage in cores.
    fn cores(&self, now: Instant) -> f64 {
        // Steady work of p cores counts p * HALF / ln 2 seconds.
        self.left(now) * std::f64::consts::LN_2 / HALF_LIFE.as_secs_f64()
    }

    fn left(&self, now: Instant) -> f64 {
        let halves = now.saturating_duration_since(self.at).as_secs_f64() / HALF_LIFE.as_secs_f64();
        self.seconds * 0.5f64.powf(halves)
    }
}

#[derive(Debug)]
struct State {
    tenants: HashMap<TenantId, Usage>,
    /// The fair share in cores.
    fair: f64,
    counted: Option<Instant>,
    burst: Option<QueryBurst>,
}

/// CPU usage of a node's tenants.
#[derive(Debug)]
pub struct Shares {
    cores: f64,
    pauses: bool,
    all: Mutex<State>,
}

/// A handle to one tenant's CPU usage.
#[derive(Clone, Debug)]
pub struct TenantShare {
    shares: Arc<Shares>,
    tenant: TenantId,
}

impl TenantShare {
    /// Records CPU time.
    pub fn add(&self, took: Duration) {
        self.shares.add(self.tenant, took);
    }

    /// Returns whether the tenant exceeds its fair share.
    pub fn is_busy(&self) -> bool {
        self.shares.add(self.tenant, Duration::ZERO)
    }

    /// Returns a gate at which the tenant's work can pause.
    pub fn gate(&self) -> Gate {
        Gate { share: self.clone(), pause: None }
    }

    /// Returns how long to wait before checking again, or `None` to continue.
    pub fn pause(&self) -> Option<Duration> {
        self.shares.pause_at(self.tenant, Instant::now())
    }
}

/// Blocks a tenant's work during a pause.
#[derive(Debug)]
pub struct Gate {
    share: TenantShare,
    pause: Option<Pin<Box<Sleep>>>,
}

impl Gate {
    /// Returns `Ready` when the work may continue.
    pub fn poll_open(&mut self, context: &mut Context<'_>) -> Poll<()> {
        while let Some(pause) = self.share.pause() {
            ready!(self.pause.insert(Box::pin(sleep(pause))).as_mut().poll(context));
        }
        Poll::Ready(())
    }
}

impl Default for Shares {
    fn default() -> Self {
        Self::of_machine(true)
    }
}

impl Shares {
    /// Creates a tracker for this machine. `pauses` enables pausing if it has few cores.
    pub fn of_machine(pauses: bool) -> Self {
        Self::new(std::thread::available_parallelism().map_or(2, NonZeroUsize::get), pauses)
    }

    /// Creates a tracker for the given number of cores.
    pub fn new(cores: usize, pauses: bool) -> Self {
        let all = State { tenants: HashMap::new(), fair: f64::MAX, counted: None, burst: None };
        Self { cores: cores as f64, pauses: pauses && cores <= FEW_CORES, all: Mutex::new(all) }
    }

    /// Returns a tenant's handle.
    pub fn of(self: &Arc<Self>, tenant: TenantId) -> TenantShare {
        TenantShare { shares: Arc::clone(self), tenant }
    }

    /// Records the start of a client query.
    pub fn record_query_start(&self, tenant: TenantId, now: Instant) {
        if self.pauses && !self.add_at(tenant, Duration::ZERO, now) {
            let mut all = self.all.lock();
            all.burst = Some(QueryBurst::and(all.burst, now));
        }
    }

    fn pause_at(&self, tenant: TenantId, now: Instant) -> Option<Duration> {
        let burst = self.all.lock().burst?;
        burst.pause(now).filter(|_| self.add_at(tenant, Duration::ZERO, now))
    }

    /// Records CPU time and returns whether the tenant is busy.
    pub fn add(&self, tenant: TenantId, took: Duration) -> bool {
        self.add_at(tenant, took, Instant::now())
    }

    fn add_at(&self, tenant: TenantId, took: Duration, now: Instant) -> bool {
        let mut all = self.all.lock();
        if all.counted.is_none_or(|at| now.saturating_duration_since(at) >= COUNTED_EVERY) {
            all.tenants.retain(|_, usage| now.saturating_duration_since(usage.at) < PRESENT);
            let working = all.tenants.values().filter(|usage| usage.cores(now) >= IDLE).count();
            // Reserve one share for a newcomer. A sole tenant has no limit.
            let part = self.cores / (working.max(2) + 1) as f64;
            all.fair = if all.tenants.len() < 2 { f64::MAX } else { part };
            all.counted = Some(now);
        }
        let fair = all.fair;
        let nothing = Usage { seconds: 0.0, at: now, is_busy: false };
        let usage = all.tenants.entry(tenant).or_insert(nothing);
        usage.seconds = usage.left(now) + took.as_secs_f64();
        usage.at = now;
        // Hysteresis prevents flapping near the threshold.
        usage.is_busy = usage.cores(now) > if usage.is_busy { fair / 2.0 } else { fair };
        usage.is_busy
    }
}

#[cfg(test)]
mod tests {
    //! A tenant under heavy load quickly becomes busy and stays busy.

    use super::*;

    #[test]
    fn only_the_heavy_tenant_becomes_busy() {
        let shares = Shares::new(2, true);
        let begun = Instant::now();
        let tenant = |n| TenantId(uuid::Uuid::from_u128(n));
        let at = |ms| begun + Duration::from_millis(ms);
        let mut busy_since = None;
        for ms in (0..20_000).step_by(100) {
            assert!(!shares.add_at(tenant(1), Duration::from_millis(40), at(ms)));
            if shares.add_at(tenant(2), Duration::from_millis(150), at(ms)) {
                busy_since.get_or_insert(ms);
            }
        }
        assert!(busy_since.is_some_and(|ms| ms < 4_000), "{busy_since:?}");
        assert!(
            shares.add_at(tenant(2), Duration::ZERO, at(21_000)),
            "still busy after a short pause"
        );
        assert!(!shares.add_at(tenant(2), Duration::ZERO, at(40_000)));
        shares.add_at(tenant(2), Duration::ZERO, at(81_000));
        assert_eq!(shares.all.lock().tenants.len(), 1, "idle tenants are evicted");
    }

    #[test]
    fn a_heavy_tenant_yields_to_a_nearly_idle_one() {
        let shares = Shares::new(2, true);
        let begun = Instant::now();
        let tenant = |n| TenantId(uuid::Uuid::from_u128(n));
        let at = |ms| begun + Duration::from_millis(ms);
        let flood = |ms| shares.add_at(tenant(2), Duration::from_millis(150), at(ms));
        assert!(!(0..10_000).step_by(100).any(flood), "a sole tenant has no limit");
        assert!(!shares.add_at(tenant(1), Duration::from_millis(1), at(10_000)));
        assert!((10_500..30_000).step_by(100).all(flood));
    }

    /// Simulates two seconds and returns the milliseconds paused by a busy tenant and a bystander.
    fn paused(
        shares: &Shares,
        caller: u128,
        record_query_start: impl Fn(u64) -> bool,
    ) -> (usize, usize) {
        let tenant = |n| TenantId(uuid::Uuid::from_u128(n));
        let begun = Instant::now();
        shares.add_at(tenant(1), Duration::ZERO, begun);
        shares.add_at(tenant(2), Duration::from_secs(600), begun);
        let mut busy = 0;
        let mut third = 0;
        for ms in 1_000..3_000 {
            let now = begun + Duration::from_millis(ms);
            if record_query_start(ms - 1_000) {
                shares.record_query_start(tenant(caller), now);
            }
            busy += usize::from(shares.pause_at(tenant(2), now).is_some());
            third += usize::from(shares.pause_at(tenant(3), now).is_some());
        }
        (busy, third)
    }

    #[test]
    fn a_busy_tenant_pauses_for_queries_but_keeps_a_quarter_of_the_time() {
        let small = || Shares::new(2, true);
        assert_eq!(paused(&small(), 1, |ms| ms % 1_000 == 0), (100, 0));
        assert_eq!(paused(&small(), 1, |_| true), (1_500, 0));
        for every in 1..200 {
            assert!(paused(&small(), 1, |ms| ms % every == 0).0 <= 1_500, "each {every} ms");
        }
        assert_eq!(paused(&small(), 2, |_| true), (0, 0), "its own queries cause no pause");
        assert_eq!(paused(&Shares::new(5, true), 1, |_| true), (0, 0));
        assert_eq!(paused(&Shares::new(2, false), 1, |_| true), (0, 0));
    }
}
