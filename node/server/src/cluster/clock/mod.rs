//! Settles jumps of the clock.
//!
//! A node whose clock contradicts a majority uses the majority's time. A jump that reaches the
//! catalog anyway suspends expiry until the leader confirms it, the clock returns, or an operator
//! accepts it.

mod witnesses;

use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_actors::runs::schedule::Rule;
use lakewright_actors::services::Services;
use lakewright_catalog::command::{ClockCommand, Command};
use lakewright_catalog::keyspace::{Conditions, Schedules};
use lakewright_catalog::records::{Alert, CLOCK_JUMPED, CLOCK_SETTLED, ClockJump};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::time::Rewinding;
use lakewright_proto::{ConnectorId, Error, TenantId, boxed};
use lakewright_storage::clock::{cluster_us, now_us};

pub use super::clock_reading::Reading;
use super::clock_reading::{HOUR_US, span};
use super::links::Links;
pub(super) use witnesses::read_peer;

const INTERVAL: Duration = Duration::from_secs(2);
/// How often the store is asked about a jump that is in doubt.
const PROBE_INTERVAL: Duration = Duration::from_secs(600);
const SCHEDULE_INTERVAL: Duration = Duration::from_secs(20);
const PROBE_TIMEOUT: Duration = Duration::from_secs(10);
/// A larger jump needs an operator, because nodes and store can share a wrong time source.
const MAX_WITNESSED_US: i64 = 180 * 24 * HOUR_US;
const SUBJECT: &str = "clock";

/// Returns the first occurrence after `to` of each schedule that has skipped it.
fn skipped(catalog: &Catalog, to: i64) -> Result<Vec<(TenantId, ConnectorId, i64)>, Error> {
    let mut schedules = Vec::new();
    let stored = catalog.view().all::<Schedules>()?;
    for ((tenant, connector), schedule) in stored {
        let next = Rule::parse(&schedule.cron, &schedule.zone).ok().and_then(|rule| rule.next(to));
        schedules
            .extend(next.filter(|at| *at < schedule.next_at).map(|at| (tenant, connector, at)));
    }
    Ok(schedules)
}

/// Sets the catalog to the cluster's clock. Without `operator`, any remaining jump stays in doubt.
#[boxed]
pub async fn rewind(catalog: &Catalog, operator: Option<&str>) -> Result<(), Error> {
    let to = cluster_us();
    let schedules = skipped(catalog, to)?;
    let command = ClockCommand::Rewind { to, is_confirmed: operator.is_some(), schedules };
    let _rewinding = Rewinding::begin();
    catalog.propose(operator.unwrap_or("leader"), Command::Clock(command)).await?;
    Ok(())
}

/// Takes back a jump that the clock itself has taken back.
async fn undo_jump(catalog: &Catalog) -> Result<(), Error> {
    let now = Reading::take(catalog)?;
    if now.is_behind() && now.jump.is_some_and(|jump| jump.is_undone(now.catalog, now.clock)) {
        tracing::warn!(
            by = span(now.catalog - now.clock),
            "the clock was ahead; repairing the catalog"
        );
        rewind(catalog, None).await?;
    }
    Ok(())
}

/// Checks the clock before the node does any work.
pub async fn start(node: u64, catalog: &Catalog, links: &Links) -> Result<(), Error> {
    witnesses::poll_voters(node, links).await;
    if links.members.leads()
        && let Err(e) = undo_jump(catalog).await
    {
        tracing::warn!(error = %e, "cannot repair the catalog's clock; will retry");
    }
    Ok(())
}

/// Returns the size of a jump that the stored state's release would not record.
pub fn unrecorded_jump(catalog: &Catalog) -> Result<Option<i64>, Error> {
    let gap = now_us() - Reading::take(catalog)?.catalog;
    let is_recorded = catalog.view().records_clock_jumps()?;
    Ok((gap > ClockJump::MAX_DOWNTIME && !is_recorded).then_some(gap))
}

/// Checks the clock until the node stops.
pub async fn watch(services: Arc<Services>, links: Links) {
    let mut watcher =
        Watcher { services: &services, probed: None, schedules_checked: Instant::now() };
    loop {
        let has_majority = witnesses::poll_voters(services.node.0, &links).await;
        if links.members.leads()
            && let Err(e) = watcher.settle(has_majority).await
        {
            tracing::warn!(error = %e, "cannot check the clock; will retry");
        }
        tokio::select! {
            () = tokio::time::sleep(INTERVAL) => {}
            () = services.stop_fetching.cancelled() => return,
        }
    }
}

struct Watcher<'a> {
    services: &'a Services,
    probed: Option<Instant>,
    schedules_checked: Instant,
}

impl Watcher<'_> {
    async fn settle(&mut self, has_majority: bool) -> Result<(), Error> {
        let catalog = &self.services.catalog;
        let is_registered = !catalog.view().members()?.is_empty();
        if !is_registered {
            return Ok(());
        }
        undo_jump(catalog).await?;
        let now = Reading::take(catalog)?;
        if now.clock - now.catalog > HOUR_US {
            // This records a jump at once, and keeps idle time from looking like one.
            catalog.propose("leader", Command::Tick).await?;
        }
        if now.catalog <= now.clock && self.schedules_checked.elapsed() > SCHEDULE_INTERVAL {
            self.schedules_checked = Instant::now();
            // A schedule that was firing during a repair has advanced by the wrong clock after it.
            if !skipped(catalog, now.clock + ClockJump::MIN)?.is_empty() {
                rewind(catalog, None).await?;
            }
        }
        let jump = Reading::take(catalog)?.jump.filter(|jump| jump.is_in_doubt());
        if let Some(jump) = jump.filter(|jump| jump.by <= MAX_WITNESSED_US && !now.is_behind())
            && self.is_witnessed(has_majority).await
        {
            catalog.propose("leader", Command::Clock(ClockCommand::Confirm(jump))).await?;
        }
        self.report().await
    }

    /// A directory usually has this machine's clock, so it can contradict but not confirm.
    async fn is_witnessed(&mut self, has_majority: bool) -> bool {
        let store = &self.services.store;
        let has_witness = has_majority || store.has_classes();
        if !has_witness || self.probed.is_some_and(|at| at.elapsed() < PROBE_INTERVAL) {
            return false;
        }
        let answer = tokio::time::timeout(PROBE_TIMEOUT, witnesses::store_agrees(store)).await;
        let agrees = matches!(answer, Ok(Ok(true)));
        self.probed = (!agrees).then(Instant::now);
        agrees
    }

    async fn report(&self) -> Result<(), Error> {
        let catalog = &self.services.catalog;
        let tenant = self.services.cluster.system_tenant;
        let condition = (tenant, CLOCK_JUMPED.to_owned(), SUBJECT.to_owned());
        let is_raised = catalog.view().get::<Conditions>(&condition)?.is_some();
        let alert = match (Reading::take(catalog)?.problem(), is_raised) {
            (Some((_, message)), false) => {
                tracing::warn!("{message}");
                Alert::new(tenant, CLOCK_JUMPED, SUBJECT, message)
            }
            (None, true) => {
                Alert::new(tenant, CLOCK_SETTLED, SUBJECT, "the clock and the catalog agree again")
            }
            _ => return Ok(()),
        };
        catalog.propose("leader", Command::RaiseAlert(alert)).await?;
        Ok(())
    }
}
