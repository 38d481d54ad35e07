//! The job that follows published exchange rates.

use std::sync::Arc;
use std::time::Duration;

use lakewright_actors::services::jobs::{Cadence, TenantJob, after};
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::{Alert, Status};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, TenantId, boxed};
use lakewright_storage::clock::cluster_us;

use super::alerts::AlertHandler;
use crate::base::Base;
use crate::data::packs::rates::RateHandler;

/// The delay after a failure to follow the rates.
const RETRY_AFTER: Duration = Duration::from_secs(3_600);

/// Adds the published rates of the currencies that tenants follow, once a day.
pub struct RatesJob {
    /// Reads tenants and raises alerts.
    pub base: Arc<Base>,
    /// Changes the rates.
    pub rates: Arc<RateHandler>,
    /// Knows whether a failure was reported.
    pub alerts: Arc<AlertHandler>,
}

/// A tenant's place in the schedule of [`RatesJob`].
#[derive(Default)]
pub struct Schedule {
    due_at: i64,
    /// The pack versions that the last attempt left.
    versions: Vec<String>,
    is_failing: bool,
}

impl RatesJob {
    fn versions(&self, tenant: TenantId) -> Result<Vec<String>, Error> {
        let packs = self.rates.following_rates(tenant)?;
        Ok(packs.iter().map(|loaded| loaded.pack.hash().to_owned()).collect())
    }
}

impl TenantJob for RatesJob {
    type State = Schedule;

    fn name(&self) -> &'static str {
        "exchange_rates"
    }

    fn cadence(&self) -> Cadence {
        Cadence {
            start_after: Duration::ZERO,
            min_interval: Duration::from_secs(5),
            max_tenants: 1,
        }
    }

    fn applies(&self, tenant: TenantId) -> Result<bool, Error> {
        let record = self.base.services().catalog.view().get::<Tenants>(&tenant)?;
        let is_active = record.is_some_and(|record| record.status == Status::Active);
        Ok(is_active && !self.rates.following_rates(tenant)?.is_empty())
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, state: &mut Schedule) -> Result<Option<i64>, Error> {
        let now = cluster_us();
        if now < state.due_at && self.versions(tenant)? == state.versions {
            return Ok(Some(state.due_at));
        }
        let failure = Box::pin(self.rates.follow_published(tenant)).await.err();
        let is_outdated = |alert: &Alert| alert.kind == "rates_outdated";
        let alert = match &failure {
            Some(e) if !state.is_failing => {
                let text =
                    format!("the last known exchange rates still apply, because {}", e.message);
                Some(Alert::new(tenant, "rates_outdated", "rates", text))
            }
            // The failure may precede a restart.
            None if self.alerts.unresolved(tenant, i64::MIN)?.iter().any(is_outdated) => {
                let text = "the followed exchange rates are up to date again";
                Some(Alert::new(tenant, "rates_restored", "rates", text))
            }
            _ => None,
        };
        if let Some(alert) = alert {
            self.base.services().catalog.propose("node", Command::RaiseAlert(alert)).await?;
        }
        let is_failing = failure.is_some();
        let due_at = if is_failing { after(now, RETRY_AFTER) } else { (now / DAY_US + 1) * DAY_US };
        *state = Schedule { due_at, versions: self.versions(tenant)?, is_failing };
        Ok(Some(due_at))
    }
}
