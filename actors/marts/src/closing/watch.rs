//! Schedules the checks of a tenant's closed months.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use lakewright_actors::services::Services;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Closings, PackPins};
use lakewright_catalog::records::{Alert, Closing};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, Layer, TenantId};
use lakewright_query::QueryEngine;

const SECOND: i64 = 1_000_000;
/// A month is checked this often without new data, because figures can depend on the date.
const HOUR: i64 = 3_600 * SECOND;
/// The pause after a check, as a multiple of its duration.
const PAUSE_FACTOR: i64 = 10;
/// The time after which a turn starts no further month, so that other tenants get theirs.
const TURN: i64 = 5 * SECOND;

/// The scheduling state of one tenant. After a restart, every month is checked again.
#[derive(Default)]
pub struct Watch {
    /// The end of the pause after the last turn.
    resume_at: i64,
    /// The fingerprint of the inputs at the start of the current round.
    inputs: u64,
    /// The months that the current round has yet to check.
    waiting: BTreeSet<String>,
    /// Whether a failure has been reported since the last round without one.
    has_alerted: bool,
    /// Whether the current round has had a failure.
    has_failed: bool,
}

impl Watch {
    /// Checks the months that are due. Returns the time of the next call, if one is needed.
    pub async fn check(
        &mut self,
        services: &Services,
        engine: &QueryEngine,
        tenant: TenantId,
        clock: fn() -> i64,
    ) -> Option<i64> {
        let begun = clock();
        if begun < self.resume_at {
            return Some(self.resume_at);
        }
        let closings = self.due(&services.catalog.view(), tenant, begun);
        let closings = match closings {
            Ok(closings) if closings.is_empty() => return None,
            Ok(closings) => closings,
            Err(e) => {
                tracing::warn!(error = %e, "cannot read the closed months; will retry");
                return Some(begun + HOUR);
            }
        };
        if self.waiting.is_empty() {
            return Some((begun / HOUR + 1) * HOUR);
        }
        while clock() - begun < TURN {
            let Some(month) = self.waiting.pop_last() else { break };
            let Some(closing) = closings.get(&month) else { continue };
            if let Err(e) = Box::pin(super::check::check(services, engine, closing)).await {
                self.report(services, closing, &e).await;
            }
        }
        self.resume_at = clock() + ((clock() - begun) * PAUSE_FACTOR).clamp(SECOND, HOUR);
        Some(self.resume_at)
    }

    /// Returns the newest closing of each month, and starts a round if the inputs have changed.
    fn due(
        &mut self,
        view: &View<'_>,
        tenant: TenantId,
        now: i64,
    ) -> Result<BTreeMap<String, Closing>, Error> {
        let mut closings = BTreeMap::new();
        for ((_, month, _), closing) in view.scan::<Closings>(&tenant)? {
            closings.insert(month, closing);
        }
        if closings.is_empty() || !self.waiting.is_empty() {
            return Ok(closings);
        }
        let tables = view.tables(tenant)?;
        let data = tables.iter().filter(|t| t.layer != Layer::Bronze).map(|t| t.version).max();
        let closed = closings.values().map(|closing| closing.known_at).max();
        let mut inputs = DefaultHasher::new();
        (now / HOUR, data, closed, view.scan::<PackPins>(&tenant)?).hash(&mut inputs);
        if self.inputs != inputs.finish() {
            self.inputs = inputs.finish();
            self.waiting = closings.keys().cloned().collect();
            self.has_alerted &= std::mem::take(&mut self.has_failed);
        }
        Ok(closings)
    }

    async fn report(&mut self, services: &Services, closing: &Closing, e: &Error) {
        let Closing { tenant, month, .. } = closing;
        tracing::warn!(month, error = %e, "cannot check a closed month; will retry");
        self.has_failed = true;
        if !self.has_alerted {
            let message = format!(
                "closed month {month} could not be checked: {}; retrying when its inputs change, \
                 and at least hourly",
                e.message
            );
            let alert =
                Command::RaiseAlert(Alert::new(*tenant, "metric_check_failed", month, message));
            self.has_alerted = services.catalog.propose("node", alert).await.is_ok();
        }
    }
}
