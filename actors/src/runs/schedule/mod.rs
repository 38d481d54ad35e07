//! Starts scheduled runs. Due times are stored in the catalog. Occurrences missed because of
//! downtime, a pause or an unfinished run cause one catch-up run as soon as possible.

mod plan;

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Connectors, OpenRuns, Runs, Schedules, Tenants};
use lakewright_catalog::records::{
    Alert, Connector, ConnectorStatus, Fired, RunMode, RunScope, Schedule, Status,
};
use lakewright_proto::{ConnectorId, Error, ErrorCode, Feature, RunId, boxed};
use parking_lot::Mutex;

pub use plan::{Rule, is_due, start_delay, starts};

use crate::error::WorkError;
use crate::runs;
use crate::runs::source::{advise_credentials, build_source};
use crate::services::Services;

/// The poll interval.
const INTERVAL: Duration = Duration::from_secs(1);
/// The retry delay after a failed start, in microseconds.
const RETRY_DELAY_US: i64 = 60 * 1_000_000;
/// The number of schedules processed in parallel, each running stream discovery.
const CONCURRENCY: usize = 8;
/// The timeout for stream discovery.
const DISCOVERY_TIMEOUT: Duration = Duration::from_secs(60);
/// The maximum number of runs searched for those of one occurrence.
const MAX_RUNS_SCANNED: usize = 10_000;

/// Starts due runs until shutdown. `clock` returns microseconds since 1970.
#[boxed]
pub async fn watch(services: Arc<Services>, clock: fn() -> i64) {
    let waiting = Waiting::default();
    loop {
        tokio::select! {
            () = tokio::time::sleep(INTERVAL) => {}
            () = services.stop_fetching.cancelled() => return,
        }
        if let Err(e) = start_due(&services, &waiting, clock()).await {
            tracing::warn!(error = %e, "failed to check schedules; will retry");
        }
    }
}

/// The open streams that block each due connector. Discovery is skipped until one finishes.
#[derive(Default)]
pub struct Waiting(Mutex<HashMap<ConnectorId, HashSet<String>>>);

impl Waiting {
    /// Returns whether all blocking runs are still open.
    fn is_blocked(&self, connector: ConnectorId, open: &HashSet<String>) -> bool {
        self.0.lock().get(&connector).is_some_and(|streams| streams.is_subset(open))
    }

    fn set(&self, connector: ConnectorId, streams: Option<HashSet<String>>) {
        let mut all = self.0.lock();
        match streams {
            Some(streams) => drop(all.insert(connector, streams)),
            None => drop(all.remove(&connector)),
        }
    }
}

/// Processes due schedules once and returns the number of runs started.
pub async fn start_due(
    services: &Arc<Services>,
    waiting: &Waiting,
    now: i64,
) -> Result<usize, WorkError> {
    let mut due = due(services, now)?;
    let mine = services.homes();
    due.retain(|(schedule, _)| mine(schedule.tenant_id));
    let started = futures::stream::iter(due)
        .map(|(schedule, connector)| async move {
            match fire(services, waiting, &schedule, &connector, now).await {
                Ok(started) => started,
                Err(e) => {
                    tracing::warn!(connector = connector.name, error = %e, "failed to process schedule");
                    0
                }
            }
        })
        .buffer_unordered(CONCURRENCY);
    Ok(started.collect::<Vec<_>>().await.into_iter().sum())
}

/// Returns the due schedules of active connectors.
fn due(services: &Services, now: i64) -> Result<Vec<(Schedule, Connector)>, WorkError> {
    let view = services.catalog.view();
    let mut out = Vec::new();
    for (key, schedule) in view.all::<Schedules>()?.into_iter().filter(|(_, s)| is_due(s, now)) {
        let active = view.get::<Tenants>(&key.0)?.is_some_and(|t| t.status == Status::Active);
        let connector = view
            .get::<Connectors>(&key)?
            .filter(|c| active && matches!(c.status, ConnectorStatus::Active));
        out.extend(connector.map(|c| (schedule, c)));
    }
    Ok(out)
}

async fn fire(
    services: &Arc<Services>,
    waiting: &Waiting,
    schedule: &Schedule,
    connector: &Connector,
    now: i64,
) -> Result<usize, WorkError> {
    let (open, already_started) = stream_states(services, schedule)?;
    if waiting.is_blocked(connector.id, &open) {
        return Ok(0);
    }
    waiting.set(connector.id, None);
    let (started, fired) = match start(services, connector, &open, &already_started).await {
        // Wait for the open runs. A run that started concurrently is seen at the next poll.
        Ok((started, false)) => {
            waiting.set(connector.id, Some(open).filter(|o| !o.is_empty()));
            return Ok(started);
        }
        Ok((started, true)) => {
            let rule = Rule::parse(&schedule.cron, &schedule.zone)?;
            let (next_at, missed) = rule.after(schedule.next_at, now).unwrap_or((i64::MAX, 0));
            (started, Fired::Started { next_at, missed })
        }
        Err(e) => {
            report_failure(services, schedule, connector, &e).await;
            (0, Fired::Failed { error: e.into(), retry_at: now + RETRY_DELAY_US })
        }
    };
    let tenant = schedule.tenant_id;
    let due = schedule.next_at;
    let command = Command::MoveSchedule { tenant, connector: connector.id, due, fired };
    match services.catalog.propose("schedule", command).await.map_err(Error::from) {
        // The schedule was changed or deleted, or another node processed it.
        Err(e) if matches!(e.code, ErrorCode::NotFound | ErrorCode::Conflict) => Ok(started),
        Err(e) => Err(e.into()),
        Ok(_) => Ok(started),
    }
}

/// Starts all unblocked runs of an occurrence. Returns their count and whether none remain.
async fn start(
    services: &Arc<Services>,
    connector: &Connector,
    open: &HashSet<String>,
    already_started: &HashSet<String>,
) -> Result<(usize, bool), Error> {
    let source = build_source(services, connector)?;
    let late = |_| {
        Error::new(
            ErrorCode::Unavailable,
            format!("stream discovery for connector {:?} timed out", connector.name),
        )
    };
    let discovered =
        tokio::time::timeout(DISCOVERY_TIMEOUT, source.discover()).await.map_err(late)?;
    let discovered = discovered.map_err(|e| {
        Error::new(ErrorCode::Unavailable, Error::from(e))
            .within(|cause| format!("the source of {:?}: {cause}", connector.name))
    })?;
    let offered = runs::stream_names(services, connector.tenant_id, &discovered)?;
    let (streams, mut all) = starts(&offered, open, already_started);
    let mut started = 0;
    for stream in streams {
        match runs::start(
            services,
            "schedule",
            connector,
            Some(stream),
            RunMode::Batch,
            RunScope::Incremental,
            Schedule::TRIGGER,
        )
        .await
        {
            Ok(_) => started += 1,
            // Another run started first, so wait for it.
            Err(e) if e.code == ErrorCode::AlreadyExists => all = false,
            Err(e) => return Err(e),
        }
    }
    Ok((started, all))
}

/// Returns the streams with an open run, and those already started for this occurrence.
fn stream_states(
    services: &Services,
    schedule: &Schedule,
) -> Result<(HashSet<String>, HashSet<String>), lakewright_storage::StorageError> {
    let view = services.catalog.view();
    let key = (schedule.tenant_id, schedule.connector_id);
    let open = view.scan::<OpenRuns>(&key)?.into_iter().map(|((.., stream), _)| stream).collect();
    let mut started = HashSet::new();
    let mut last = u128::MAX;
    for _ in 0..MAX_RUNS_SCANNED {
        let upto = (key.0, RunId(uuid::Uuid::from_u128(last)));
        let Some((_, run)) = view.previous::<Runs>(&key.0, &upto)? else { break };
        // IDs are chosen shortly before runs start, so the two orders can differ slightly.
        if run.started_at < schedule.next_at - RETRY_DELAY_US {
            break;
        }
        last = run.id.0.as_u128().saturating_sub(1);
        if run.connector_id == key.1
            && run.trigger == Schedule::TRIGGER
            && run.started_at >= schedule.next_at
        {
            started.insert(run.entity);
        }
    }
    Ok((open, started))
}

/// Records a failed run and raises an alert, once until a start succeeds.
async fn report_failure(
    services: &Services,
    schedule: &Schedule,
    connector: &Connector,
    e: &Error,
) {
    tracing::warn!(connector = connector.name, error = %e, "failed to start a scheduled run; will retry");
    if schedule.last_error.is_some() {
        return;
    }
    if let Err(e) = record_failed_start(services, connector, e).await {
        tracing::warn!(error = %e, "a failed start could not be recorded");
    }
    let name = connector.name.as_str();
    let failure = advise_credentials(services, connector, e.clone()).within(|cause| {
        format!("failed to start the scheduled run of {name:?}; retrying every minute: {cause}")
    });
    let about = Alert::new(schedule.tenant_id, "schedule_failed", name, failure.to_message());
    let alert = Alert { connector: Some(connector.id), ..about };
    if let Err(e) = services.catalog.propose("schedule", Command::RaiseAlert(alert)).await {
        tracing::warn!(error = %Error::from(e), "an alert could not be raised");
    }
}

async fn record_failed_start(
    services: &Services,
    connector: &Connector,
    e: &Error,
) -> Result<(), Error> {
    if services.catalog.supports(Feature::Version2)? {
        let tenant = connector.tenant_id;
        let run = services.catalog.view().next_run_id(tenant)?;
        let error = advise_credentials(services, connector, e.clone()).into();
        let command = Command::FailScheduledStart { tenant, connector: connector.id, run, error };
        services.catalog.propose("schedule", command).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests;
