//! The job that applies each tenant's policy daily, and after a change of the policy or its holds.

use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_actors::services::Services;
use lakewright_actors::services::jobs::{Cadence, TenantJob, after};
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::{ClockJump, LifecyclePolicy};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, TenantId, boxed};
use lakewright_storage::clock::cluster_us;

use crate::pass::Pass;
use crate::retention::{self, DeadLetters, Mode};
use crate::tiers;

/// The delay after a failed or postponed pass.
const RETRY_US: i64 = DAY_US / 24;

/// Expires data and moves files between storage classes.
pub struct LifecycleJob {
    /// The node's shared state.
    pub services: Arc<Services>,
    /// Finds the open dead letters, which do not expire.
    pub dead_letters: Arc<dyn DeadLetters>,
}

/// What the job remembers about a tenant.
#[derive(Default)]
pub struct State {
    /// The time of the next pass.
    next: i64,
    /// The policy and the number of holds at the last pass.
    settings: Option<(LifecyclePolicy, usize)>,
    /// The monotonic clock and the trusted time at the last run.
    clock: Option<(Instant, i64)>,
}

impl State {
    /// Returns `now`, but advances at most twice as fast as the monotonic clock. A clock that
    /// jumps ahead by a few days raises no doubt, and would otherwise expire data early.
    fn trusted(&mut self, now: i64, tick: Instant) -> i64 {
        let trusted = self.clock.map_or(now, |(then, last)| {
            now.clamp(last, after(last, tick.duration_since(then) * 2))
        });
        self.clock = Some((tick, trusted));
        trusted.min(now)
    }
}

impl TenantJob for LifecycleJob {
    type State = State;

    fn name(&self) -> &'static str {
        "lifecycle"
    }

    fn cadence(&self) -> Cadence {
        let minute = Duration::from_secs(60);
        Cadence { start_after: minute, min_interval: minute, max_tenants: 2 }
    }

    fn applies(&self, tenant: TenantId) -> Result<bool, Error> {
        let view = self.services.catalog.view();
        Ok(view.get::<Tenants>(&tenant)?.is_some()
            && (self.services.store.has_classes() || view.lifecycle_policy(tenant)?.retention))
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, state: &mut Self::State) -> Result<Option<i64>, Error> {
        let jump = self.services.catalog.view().cluster()?.and_then(|cluster| cluster.clock_jump);
        if jump.is_some_and(ClockJump::is_in_doubt) {
            *state = State::default();
            return Ok(Some(cluster_us()));
        }
        let now = state.trusted(cluster_us(), Instant::now());
        let (settings, created_at, is_restored) = {
            let view = self.services.catalog.view();
            (
                Some((view.lifecycle_policy(tenant)?, view.holds(tenant)?.len())),
                view.get::<Tenants>(&tenant)?.map_or(now, |tenant| tenant.created_at),
                view.cluster()?.is_some_and(|cluster| cluster.holds_objects(now)),
            )
        };
        if now < created_at {
            // The node started with a clock that is behind, which must not delay later passes.
            state.clock = None;
        }
        // No period is shorter than a day.
        let due =
            (created_at + DAY_US).max(if state.settings == settings { state.next } else { 0 });
        if now < due {
            return Ok(Some(due));
        }
        state.next = now + RETRY_US;
        state.settings = settings;
        // A restored catalog may lack recent holds, which an operator needs time to place again.
        if !is_restored {
            let mut pass = Pass::open(&self.services, tenant)?;
            pass.now = now.min(pass.now - jump.map_or(0, |jump| jump.discount(pass.now)));
            pass.keep_undecided(self.dead_letters.as_ref()).await?;
            let expired = Box::pin(retention::run(&pass, Mode::Scheduled)).await;
            expired.and(Box::pin(tiers::run(&pass)).await)?;
            state.next = now + DAY_US;
        }
        Ok(Some(state.next))
    }
}

#[cfg(test)]
mod tests {
    //! Tests the job's clock.

    use super::*;

    #[test]
    fn a_jump_of_the_clock_is_followed_gradually() {
        let mut state = State::default();
        let start = Instant::now();
        let days = [(0, 100, 100), (1, 101, 101), (2, 9_000, 103), (3, 0, 0), (4, 104, 104)];
        for (elapsed, clock, expected) in days {
            let tick = start + Duration::from_secs(elapsed * 86_400);
            assert_eq!(state.trusted(clock * DAY_US, tick), expected * DAY_US);
        }
    }
}
