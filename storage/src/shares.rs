//! What each tenant's work takes of the machine. Who takes more than a fair part stands behind the
//! others: these are served nearly as if it were not there, and it gets all that they leave over.
//!
//! On a machine with few cores, standing behind is not enough: a short query is quick by finding
//! idle ones. There a busy tenant pauses while a neighbour asks.

use std::collections::HashMap;
use std::future::Future as _;
use std::num::NonZeroUsize;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{ready, Context, Poll};
use std::time::{Duration, Instant};

use lakewright_proto::TenantId;
use parking_lot::Mutex;
use tokio::time::{sleep, Sleep};

/// What was used counts half after this time.
const HALF: Duration = Duration::from_secs(3);
/// Tenants that use less than this part of a core make nobody's part smaller.
const IDLE: f64 = 0.01;
/// A tenant is a neighbour for so long after its last work, however little that was.
const PRESENT: Duration = Duration::from_secs(60);
/// How often it is counted who does something.
const COUNTED_EVERY: Duration = Duration::from_millis(500);
/// Busy tenants pause on machines with at most so many cores.
const FEW_CORES: usize = 4;
/// A neighbour asks for so long from the beginning of each query.
const ASKING: Duration = Duration::from_millis(50);
/// While neighbours ask without end, busy tenants pause and work by turns of these lengths.
const PAUSE: Duration = Duration::from_millis(300);
const WORK: Duration = Duration::from_millis(100);

/// Queries that leave busy tenants no whole turn between them.
#[derive(Clone, Copy, Debug)]
struct Asking {
    first: Instant,
    last: Instant,
}

impl Asking {
    /// With one more query.
    fn and(before: Option<Self>, now: Instant) -> Self {
        let goes_on = before.filter(|before| now < before.last + ASKING + WORK);
        Self { first: goes_on.map_or(now, |before| before.first), last: now }
    }

    /// How long busy tenants still pause for them.
    fn pause(self, now: Instant) -> Option<Duration> {
        let since = now.saturating_duration_since(self.first).as_micros();
        let of_round = Duration::from_micros((since % (PAUSE + WORK).as_micros()) as u64);
        let asked = ASKING.saturating_sub(now.saturating_duration_since(self.last));
        Some(PAUSE.saturating_sub(of_round).min(asked)).filter(|pause| !pause.is_zero())
    }
}

#[derive(Clone, Copy, Debug)]
struct Usage {
    /// Seconds that count still.
    seconds: f64,
    at: Instant,
    is_busy: bool,
}

impl Usage {
    /// Cores that it used of late.
    fn cores(&self, now: Instant) -> f64 {
        // Steady work of p cores counts p * HALF / ln 2 seconds.
        self.left(now) * std::f64::consts::LN_2 / HALF.as_secs_f64()
    }

    fn left(&self, now: Instant) -> f64 {
        let halves = now.saturating_duration_since(self.at).as_secs_f64() / HALF.as_secs_f64();
        self.seconds * 0.5f64.powf(halves)
    }
}

#[derive(Debug)]
struct All {
    tenants: HashMap<TenantId, Usage>,
    /// Cores that a tenant may use before it is a busy one.
    fair: f64,
    counted: Option<Instant>,
    asking: Option<Asking>,
}

/// What the tenants of a node use.
#[derive(Debug)]
pub struct Shares {
    cores: f64,
    pauses: bool,
    all: Mutex<All>,
}

/// One tenant's place among them.
#[derive(Clone, Debug)]
pub struct TenantShare {
    shares: Arc<Shares>,
    tenant: TenantId,
}

impl TenantShare {
    /// Its work took so long until now.
    pub fn add(&self, took: Duration) {
        self.shares.add(self.tenant, took);
    }

    /// Whether it uses more than others leave it.
    pub fn is_busy(&self) -> bool {
        self.shares.add(self.tenant, Duration::ZERO)
    }

    /// A place where its work pauses.
    pub fn gate(&self) -> Gate {
        Gate { share: self.clone(), pause: None }
    }

    /// How long its work waits before it asks again; none: it goes on.
    pub fn pause(&self) -> Option<Duration> {
        self.shares.pause_at(self.tenant, Instant::now())
    }
}

/// Shut while a tenant's work is to pause.
#[derive(Debug)]
pub struct Gate {
    share: TenantShare,
    pause: Option<Pin<Box<Sleep>>>,
}

impl Gate {
    /// Ready if the work may go on now.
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
    /// `pauses`: whether busy tenants pause for their neighbours, if this machine has few cores.
    pub fn of_machine(pauses: bool) -> Self {
        Self::new(std::thread::available_parallelism().map_or(2, NonZeroUsize::get), pauses)
    }

    /// The same for a machine with so many cores.
    pub fn new(cores: usize, pauses: bool) -> Self {
        let all = All { tenants: HashMap::new(), fair: f64::MAX, counted: None, asking: None };
        Self { cores: cores as f64, pauses: pauses && cores <= FEW_CORES, all: Mutex::new(all) }
    }

    /// The place of a tenant.
    pub fn of(self: &Arc<Self>, tenant: TenantId) -> TenantShare {
        TenantShare { shares: Arc::clone(self), tenant }
    }

    /// A client of a tenant begins a query at this instant.
    pub fn asks(&self, tenant: TenantId, now: Instant) {
        if self.pauses && !self.add_at(tenant, Duration::ZERO, now) {
            let mut all = self.all.lock();
            all.asking = Some(Asking::and(all.asking, now));
        }
    }

    fn pause_at(&self, tenant: TenantId, now: Instant) -> Option<Duration> {
        let asking = self.all.lock().asking?;
        asking.pause(now).filter(|_| self.add_at(tenant, Duration::ZERO, now))
    }

    /// A tenant's work took so long until now. Answers whether the tenant is busy.
    pub fn add(&self, tenant: TenantId, took: Duration) -> bool {
        self.add_at(tenant, took, Instant::now())
    }

    fn add_at(&self, tenant: TenantId, took: Duration, now: Instant) -> bool {
        let mut all = self.all.lock();
        if all.counted.is_none_or(|at| now.saturating_duration_since(at) >= COUNTED_EVERY) {
            all.tenants.retain(|_, usage| now.saturating_duration_since(usage.at) < PRESENT);
            let working = all.tenants.values().filter(|usage| usage.cores(now) >= IDLE).count();
            // One part is nobody's: who comes next finds some room. Who is alone takes it all.
            let part = self.cores / (working.max(2) + 1) as f64;
            all.fair = if all.tenants.len() < 2 { f64::MAX } else { part };
            all.counted = Some(now);
        }
        let fair = all.fair;
        let nothing = Usage { seconds: 0.0, at: now, is_busy: false };
        let usage = all.tenants.entry(tenant).or_insert(nothing);
        (usage.seconds, usage.at) = (usage.left(now) + took.as_secs_f64(), now);
        // A tenant about there is not the one and the other by turns.
        usage.is_busy = usage.cores(now) > if usage.is_busy { fair / 2.0 } else { fair };
        usage.is_busy
    }
}

#[cfg(test)]
mod tests {
    //! Who floods is busy soon, and for as long as that goes on.

    use super::*;

    #[test]
    fn a_flood_is_told_from_what_others_do() {
        let (shares, begun) = (Shares::new(2, true), Instant::now());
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
        assert!(shares.add_at(tenant(2), Duration::ZERO, at(21_000)), "one pause is no end");
        assert!(!shares.add_at(tenant(2), Duration::ZERO, at(40_000)));
        shares.add_at(tenant(2), Duration::ZERO, at(81_000));
        assert_eq!(shares.all.lock().tenants.len(), 1, "who does nothing is forgotten");
    }

    #[test]
    fn a_flood_stands_behind_a_neighbour_that_does_very_little() {
        let (shares, begun) = (Shares::new(2, true), Instant::now());
        let tenant = |n| TenantId(uuid::Uuid::from_u128(n));
        let at = |ms| begun + Duration::from_millis(ms);
        let flood = |ms| shares.add_at(tenant(2), Duration::from_millis(150), at(ms));
        assert!(!(0..10_000).step_by(100).any(flood), "who is alone takes it all");
        assert!(!shares.add_at(tenant(1), Duration::from_millis(1), at(10_000)));
        assert!((10_500..30_000).step_by(100).all(flood));
    }

    /// The milliseconds of two seconds in which a busy tenant pauses, and in which a third one does.
    fn paused(shares: &Shares, asker: u128, asks: impl Fn(u64) -> bool) -> (usize, usize) {
        let (tenant, begun) = (|n| TenantId(uuid::Uuid::from_u128(n)), Instant::now());
        shares.add_at(tenant(1), Duration::ZERO, begun);
        shares.add_at(tenant(2), Duration::from_secs(600), begun);
        let (mut busy, mut third) = (0, 0);
        for ms in 1_000..3_000 {
            let now = begun + Duration::from_millis(ms);
            if asks(ms - 1_000) {
                shares.asks(tenant(asker), now);
            }
            busy += usize::from(shares.pause_at(tenant(2), now).is_some());
            third += usize::from(shares.pause_at(tenant(3), now).is_some());
        }
        (busy, third)
    }

    #[test]
    fn a_busy_tenant_pauses_while_a_neighbour_asks_and_keeps_a_quarter_of_the_time() {
        let small = || Shares::new(2, true);
        assert_eq!(paused(&small(), 1, |ms| ms % 1_000 == 0), (100, 0));
        assert_eq!(paused(&small(), 1, |_| true), (1_500, 0));
        for every in 1..200 {
            assert!(paused(&small(), 1, |ms| ms % every == 0).0 <= 1_500, "each {every} ms");
        }
        assert_eq!(paused(&small(), 2, |_| true), (0, 0), "its own queries hold nobody up");
        assert_eq!(paused(&Shares::new(5, true), 1, |_| true), (0, 0));
        assert_eq!(paused(&Shares::new(2, false), 1, |_| true), (0, 0));
    }
}
