//! A summary of a tenant's runs and alerts, which is read once and then kept up to date.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use lakewright_actors::services::Services;
use lakewright_catalog::keyspace::{Alerts, Runs};
use lakewright_catalog::records::{Run, RunMode, RunStatus};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::{ConnectorId, RunId, TenantId};
use lakewright_storage::error::Result;

/// A run's ID is chosen before its start is committed, so IDs can be this far out of order.
const MAX_DISORDER_US: i64 = 15 * 60 * 1_000_000;
/// Alerts read per catalog view.
const ALERT_BATCH: usize = 500;

/// The runs of one connector. Times are catalog times.
#[derive(Default)]
pub(super) struct ConnectorRuns {
    pub succeeded: u64,
    pub failed: u64,
    pub cancelled: u64,
    pub succeeded_at: Option<i64>,
    pub waiting_since: Option<i64>,
    streams: HashMap<String, StreamRuns>,
}

#[derive(Default)]
struct StreamRuns {
    failed_at: Option<i64>,
    /// The start of the last run that succeeded or was a streaming run, which never succeeds.
    recovered_at: Option<i64>,
}

impl ConnectorRuns {
    /// Returns the time of the last failure from which its stream has not recovered.
    pub fn failed_at(&self) -> Option<i64> {
        self.streams
            .values()
            .filter(|s| s.failed_at > s.recovered_at)
            .filter_map(|s| s.failed_at)
            .max()
    }

    /// Updates the times. Runs may be passed repeatedly and in any order.
    fn observe(&mut self, run: &Run) {
        let waits = run.waits.as_ref().map(|waits| waits.since);
        self.waiting_since = self.waiting_since.into_iter().chain(waits).min();
        // A replay does not show whether the source can be read.
        if run.replay_of.is_some() {
            return;
        }
        let stream = self.streams.entry(run.open_name()).or_default();
        match run.status {
            RunStatus::Failed => stream.failed_at = stream.failed_at.max(run.ended_at),
            RunStatus::Succeeded => self.succeeded_at = self.succeeded_at.max(run.ended_at),
            _ => {}
        }
        if run.status == RunStatus::Succeeded || run.mode == RunMode::Streaming {
            stream.recovered_at = stream.recovered_at.max(Some(run.started_at));
        }
    }
}

/// The alerts of one kind.
#[derive(Default)]
pub(super) struct AlertKind {
    pub count: u64,
    pub raised_at: i64,
}

#[derive(Default)]
pub(super) struct History {
    pub connectors: HashMap<ConnectorId, ConnectorRuns>,
    pub alerts: BTreeMap<String, AlertKind>,
    /// The time of each mart's last `mart_failed` alert.
    pub mart_failures: HashMap<String, i64>,
    /// Earlier events are not counted, because another process has reported them.
    since: i64,
    /// Runs that had ended by this time have been counted.
    read_at: Option<i64>,
    unfinished: BTreeSet<RunId>,
    next_alert: u64,
}

impl History {
    /// Creates a history that counts the events after the catalog time `since`.
    pub fn new(since: i64) -> Self {
        Self { since, ..Self::default() }
    }

    /// Reads new runs and alerts. After an error, the history must be discarded.
    pub fn update(
        &mut self,
        services: &Services,
        tenant: TenantId,
        has_changed: bool,
    ) -> Result<()> {
        if has_changed || self.read_at.is_none() {
            self.read_runs(services, tenant)?;
        }
        self.read_alerts(&services.catalog, tenant)
    }

    fn read_runs(&mut self, services: &Services, tenant: TenantId) -> Result<()> {
        let catalog = &services.catalog;
        let now = catalog.view().store().clock()?.0;
        let mut unfinished = std::mem::take(&mut self.unfinished);
        self.connectors.values_mut().for_each(|runs| runs.waiting_since = None);
        if let Some(oldest) = self.read_at.map(|at| at - MAX_DISORDER_US) {
            catalog.back::<Runs>(&tenant, None, |_, run| {
                unfinished.remove(&run.id);
                self.add_run(&run, now);
                run.started_at >= oldest && !services.stop_fetching.is_cancelled()
            })?;
        } else {
            // Each stream's last run of each outcome is never archived.
            catalog.each_resident::<Runs>(&tenant, |_, run| self.add_run(&run, now))?;
        }
        for id in unfinished {
            if let Some(run) = catalog.view().get::<Runs>(&(tenant, id))? {
                self.add_run(&run, now);
            }
        }
        self.read_at = Some(now);
        Ok(())
    }

    fn add_run(&mut self, run: &Run, now: i64) {
        let runs = self.connectors.entry(run.connector_id).or_default();
        runs.observe(run);
        // A run that ends during this scan is counted by the next one.
        let Some(ended_at) = run.ended_at.filter(|at| *at <= now) else {
            self.unfinished.insert(run.id);
            return;
        };
        if ended_at > self.read_at.unwrap_or(self.since) {
            match run.status {
                RunStatus::Succeeded => runs.succeeded += 1,
                RunStatus::Failed => runs.failed += 1,
                RunStatus::Cancelled => runs.cancelled += 1,
                RunStatus::Running | RunStatus::Settling => {}
            }
        }
    }

    fn read_alerts(&mut self, catalog: &Catalog, tenant: TenantId) -> Result<()> {
        loop {
            let from = (tenant, self.next_alert);
            let to = (tenant, u64::MAX);
            let alerts = catalog.view().between::<Alerts>(&from, &to, ALERT_BATCH)?;
            if alerts.is_empty() {
                return Ok(());
            }
            for ((_, key), alert) in alerts {
                self.next_alert = key + 1;
                if alert.kind == "mart_failed" {
                    self.mart_failures.insert(alert.subject, alert.at);
                }
                let kind = self.alerts.entry(alert.kind).or_default();
                kind.count += u64::from(alert.at > self.since);
                kind.raised_at = alert.at;
            }
        }
    }
}
