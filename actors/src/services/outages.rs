//! Tracks lake outages. When the store is full or unavailable, work waits and resumes automatically
//! instead of breaking connectors. Each affected tenant gets one alert at the start and one at the
//! end.

use std::collections::{BTreeSet, HashMap};
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Conditions;
use lakewright_catalog::records::{Alert, LAKE, LAKE_AVAILABLE, LAKE_UNAVAILABLE};
use lakewright_proto::{Error, ErrorCode, NodeId, TenantId, boxed};
use lakewright_storage::paths;
use parking_lot::Mutex;
use tokio::sync::Notify;
use uuid::Uuid;

use crate::services::Services;

/// The poll interval.
const INTERVAL: Duration = Duration::from_secs(2);
/// The minimum outage duration that raises an alert.
const MIN_REPORTED: Duration = Duration::from_secs(10);
/// The failure-free time that ends an outage after a successful write. One success is not enough,
/// because small writes may fit when large ones do not.
const RECOVERY_PERIOD: Duration = Duration::from_secs(5);
/// The interval for re-raising an ongoing outage, in case another node cleared it.
const REPEAT_INTERVAL: Duration = Duration::from_secs(60);
/// The time without failed attempts after which an outage expires.
const EXPIRY: Duration = Duration::from_secs(180);
/// The minimum retry delay. The delay is otherwise a quarter of the outage's duration.
const PAUSE_MIN: Duration = Duration::from_millis(500);
/// The maximum retry delay, which bounds recovery time.
const PAUSE_MAX: Duration = Duration::from_secs(10);
/// The time allowed for a check of the lake, during which the client retries failed requests.
const CHECK_TIMEOUT: Duration = Duration::from_secs(10);

/// The outages of this node.
#[derive(Debug, Default)]
pub struct Outages {
    /// The error if the lake itself is missing.
    missing: Mutex<Option<String>>,
    /// The periodic checks of reading and of writing.
    reads: Mutex<Check>,
    writes: Mutex<Check>,
    /// Brings the next of those checks forward.
    wanted: Notify,
    /// The nodes whose work has moved because they cannot use the lake.
    avoided: Mutex<BTreeSet<NodeId>>,
    /// Whether any outage is active, which lets commits skip the lock.
    any: AtomicBool,
    tenants: Mutex<HashMap<TenantId, Outage>>,
}

/// The state of a periodic check. It takes two results in a row to change it, so that work does not
/// move back and forth.
#[derive(Debug, Default)]
struct Check {
    failure: Option<String>,
    last_failed: bool,
}

impl Check {
    fn record(&mut self, failure: Option<String>) {
        if std::mem::replace(&mut self.last_failed, failure.is_some()) == failure.is_some() {
            self.failure = failure;
        }
    }

    fn is_in_doubt(&self) -> bool {
        self.last_failed || self.failure.is_some()
    }
}

/// One tenant's outage.
#[derive(Clone, Debug)]
struct Outage {
    since: Instant,
    failed: Instant,
    worked: Option<Instant>,
    why: String,
    is_reported: bool,
    /// When the alert was last raised.
    reported: Instant,
}

/// The alert action for an outage.
#[derive(Clone, Debug, PartialEq, Eq)]
enum AlertAction {
    Nothing,
    Raise,
    Resolve,
    /// The outage ended before it was reported.
    Forget,
}

impl Outage {
    fn new(now: Instant, why: &str) -> Self {
        Self {
            since: now,
            failed: now,
            worked: None,
            why: why.to_owned(),
            is_reported: false,
            reported: now,
        }
    }

    fn alert_action(&self, now: Instant) -> AlertAction {
        let quiet = now.saturating_duration_since(self.failed);
        let is_over = quiet > EXPIRY
            || (quiet > RECOVERY_PERIOD && self.worked.is_some_and(|at| at > self.failed));
        match (is_over, self.is_reported) {
            (true, true) => AlertAction::Resolve,
            (true, false) => AlertAction::Forget,
            (false, false) if self.failed.saturating_duration_since(self.since) >= MIN_REPORTED => {
                AlertAction::Raise
            }
            // An unaffected node may have cleared the alert. The catalog ignores duplicates.
            (false, true)
                if self.failed > self.reported
                    && now.saturating_duration_since(self.reported) >= REPEAT_INTERVAL =>
            {
                AlertAction::Raise
            }
            _ => AlertAction::Nothing,
        }
    }
}

impl Outages {
    /// Records a failed write and returns the retry delay.
    pub fn record_failure(&self, tenant: TenantId, why: &str) -> Duration {
        let now = Instant::now();
        // If the checks fail too, the outage is already long enough to report.
        let since = now.checked_sub(MIN_REPORTED).filter(|_| self.reads.lock().failure.is_some());
        let mut tenants = self.tenants.lock();
        let outage =
            tenants.entry(tenant).or_insert_with(|| Outage::new(since.unwrap_or(now), why));
        outage.failed = now;
        outage.why = why.to_owned();
        self.any.store(true, Ordering::Release);
        (now.saturating_duration_since(outage.since) / 4).clamp(PAUSE_MIN, PAUSE_MAX)
    }

    /// Records a successful write.
    pub fn record_success(&self, tenant: TenantId) {
        if self.any.load(Ordering::Acquire)
            && let Some(outage) = self.tenants.lock().get_mut(&tenant)
        {
            outage.worked = Some(Instant::now());
        }
    }

    /// Makes [`watch_lake`] check the lake at once.
    pub(super) fn check_now(&self) {
        self.wanted.notify_one();
    }

    /// Sets or clears the error for a missing lake.
    pub fn set_missing(&self, why: Option<String>) {
        *self.missing.lock() = why;
    }

    /// Returns why this node cannot read the lake.
    pub fn unreadable(&self) -> Option<String> {
        self.check().err().or_else(|| self.reads.lock().failure.clone())
    }

    /// Returns why this node cannot read or write the lake, whatever the tenant.
    pub fn unusable(&self) -> Option<String> {
        self.unreadable().or_else(|| self.writes.lock().failure.clone())
    }

    /// Records that the lake is usable. This counts as a success for every tenant, because work
    /// that has moved to other nodes writes nothing here.
    fn record_recovery(&self) {
        for outage in self.tenants.lock().values_mut() {
            outage.worked = Some(Instant::now());
        }
    }

    /// Returns the nodes that get no work because they cannot use the lake.
    pub fn avoided(&self) -> BTreeSet<NodeId> {
        self.avoided.lock().clone()
    }

    /// Replaces the avoided nodes.
    pub fn set_avoided(&self, nodes: BTreeSet<NodeId>) {
        *self.avoided.lock() = nodes;
    }

    /// Checks that the lake is present before a write.
    ///
    /// # Errors
    /// Returns the reason if the lake is missing.
    pub fn check(&self) -> Result<(), String> {
        self.missing.lock().clone().map_or(Ok(()), Err)
    }

    /// Describes the current outage, if any. The cause is shown only to an affected tenant and to
    /// administrators, for whom `viewer` is `None`.
    pub fn problem(&self, viewer: Option<TenantId>) -> Option<String> {
        self.unreadable()
            .or_else(|| {
                let tenants = self.tenants.lock();
                let now = Instant::now();
                let lasts = |outage: &&Outage| {
                    outage.is_reported || outage.alert_action(now) == AlertAction::Raise
                };
                let any = tenants.values().find(lasts)?;
                let reported =
                    viewer.map_or(Some(any), |tenant| tenants.get(&tenant).filter(lasts));
                let why = reported.map_or(String::new(), |outage| format!(": {}", outage.why));
                Some(format!("the lake cannot be written{why}"))
            })
            .or_else(|| self.unusable())
    }

    /// Returns the due alerts and marks them as raised.
    fn due(&self, now: Instant) -> Vec<Alert> {
        let mut tenants = self.tenants.lock();
        let mut alerts = Vec::new();
        tenants.retain(|tenant, outage| match outage.alert_action(now) {
            AlertAction::Nothing => true,
            AlertAction::Raise => {
                outage.is_reported = true;
                outage.reported = now;
                let message = format!(
                    "the lake cannot be written: {}; runs are waiting and will resume \
                     automatically",
                    outage.why
                );
                alerts.push(Alert::new(*tenant, LAKE_UNAVAILABLE, LAKE, message));
                true
            }
            AlertAction::Resolve => {
                let message = "the lake is writable again; runs are resuming";
                alerts.push(Alert::new(*tenant, LAKE_AVAILABLE, LAKE, message));
                false
            }
            AlertAction::Forget => false,
        });
        self.any.store(!tenants.is_empty(), Ordering::Release);
        alerts
    }

    /// Adopts outages reported before a restart, so that their end is reported too.
    fn take_over(&self, tenants: impl IntoIterator<Item = TenantId>, now: Instant) {
        let mut outages = self.tenants.lock();
        for tenant in tenants {
            outages.entry(tenant).or_insert_with(|| Outage {
                is_reported: true,
                ..Outage::new(now, "the outage was reported before this node started")
            });
        }
        self.any.store(!outages.is_empty(), Ordering::Release);
    }
}

/// Raises outage alerts until shutdown.
#[boxed]
pub async fn watch(services: Arc<Services>) {
    match services.catalog.view().all::<Conditions>() {
        Ok(all) => {
            let reported = all
                .into_iter()
                .filter(|((_, kind, subject), _)| kind == LAKE_UNAVAILABLE && subject == LAKE)
                .map(|((tenant, ..), _)| tenant);
            let mine = services.homes();
            services.outages.take_over(reported.filter(|tenant| mine(*tenant)), Instant::now());
        }
        Err(e) => tracing::warn!(error = %e, "failed to read active outage alerts"),
    }
    loop {
        tokio::select! {
            () = tokio::time::sleep(INTERVAL) => {}
            () = services.stop_fetching.cancelled() => return,
        }
        let of_nodes = node_alerts(&services).unwrap_or_else(|e| {
            tracing::warn!(error = %e, "failed to read active outage alerts");
            Vec::new()
        });
        for alert in services.outages.due(Instant::now()).into_iter().chain(of_nodes) {
            tracing::warn!(tenant = %alert.tenant, message = alert.message, "lake availability changed");
            if let Err(e) = services.catalog.propose("node", Command::RaiseAlert(alert)).await {
                tracing::warn!(error = %Error::from(e), "an alert could not be raised");
            }
        }
    }
}

/// Returns the due alerts of the system tenant about nodes that cannot use the lake.
fn node_alerts(services: &Services) -> Result<Vec<Alert>, Error> {
    let tenant = services.cluster.system_tenant;
    let name = |node: NodeId| format!("node {node}");
    let me = name(services.node);
    let view = services.catalog.view();
    let mut unreported = services.outages.unusable();
    let mut alerts = Vec::new();
    for ((.., subject), _) in view.scan::<Conditions>(&(tenant, LAKE_UNAVAILABLE.to_owned()))? {
        let message = if subject == me && unreported.take().is_none() {
            format!("{me} can use the lake again")
        } else if subject != LAKE && view.members()?.iter().all(|node| name(node.id) != subject) {
            format!("{subject} was removed from the cluster")
        } else {
            continue;
        };
        alerts.push(Alert::new(tenant, LAKE_AVAILABLE, subject.as_str(), message));
    }
    alerts.extend(
        unreported
            .map(|why| Alert::new(tenant, LAKE_UNAVAILABLE, me.as_str(), format!("{me}: {why}"))),
    );
    Ok(alerts)
}

/// Periodically checks that the lake is present. Returns only if a later cluster incarnation has
/// claimed it, in which case this node must exit.
#[boxed]
pub async fn watch_lake(services: &Services, every: Duration) -> Error {
    let outages = &services.outages;
    loop {
        let is_in_doubt = outages.reads.lock().is_in_doubt();
        tokio::select! {
            () = tokio::time::sleep(if is_in_doubt { every.min(INTERVAL) } else { every }) => {}
            () = outages.wanted.notified() => {}
        }
        let was_usable = outages.unusable().is_none();
        let missing = match in_time(services.check_store()).await {
            Err(e) if e.code == ErrorCode::Fenced => return e,
            // Treat another cluster's lake as missing.
            Err(e) if matches!(e.code, ErrorCode::NotFound | ErrorCode::PermissionDenied) => {
                Some(e.message)
            }
            Err(e) => {
                tracing::warn!(error = %e, "failed to check the object store's cluster marker; will retry");
                outages
                    .reads
                    .lock()
                    .record(Some(format!("the lake is unreachable: {}", e.message)));
                continue;
            }
            Ok(()) => None,
        };
        outages.reads.lock().record(None);
        if missing.is_some() != outages.check().is_err() {
            match &missing {
                Some(why) => tracing::error!(
                    why,
                    "the lake is missing; writes are suspended until it is available"
                ),
                None => tracing::info!("the lake is available again"),
            }
        }
        outages.set_missing(missing);
        // Writes have a price, so they are checked only after one has failed.
        let has_failed = outages.any.load(Ordering::Acquire) || outages.writes.lock().is_in_doubt();
        if has_failed && outages.check().is_ok() {
            let failure = in_time(check_writing(services)).await.err();
            outages
                .writes
                .lock()
                .record(failure.map(|e| format!("the lake cannot be written: {}", e.message)));
        }
        if !was_usable && outages.unusable().is_none() {
            outages.record_recovery();
        }
    }
}

async fn check_writing(services: &Services) -> Result<(), Error> {
    let key = paths::probe(Uuid::from_u128(services.node.0.into()));
    services.store.put(&key, b"probe".as_slice().into()).await?;
    Ok(services.store.delete(&key).await?)
}

async fn in_time(check: impl Future<Output = Result<(), Error>>) -> Result<(), Error> {
    tokio::time::timeout(CHECK_TIMEOUT, check).await.unwrap_or_else(|_| {
        let message = format!("no request succeeded within {} s", CHECK_TIMEOUT.as_secs());
        Err(Error::new(ErrorCode::Unavailable, message))
    })
}

#[cfg(test)]
mod tests {
    //! Tests of outage alerts.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn kinds(alerts: &[Alert]) -> Vec<&str> {
        alerts.iter().map(|a| a.kind.as_str()).collect()
    }

    #[test]
    fn an_outage_has_two_alerts_and_a_short_one_none() {
        let outages = Outages::default();
        let tenant = TenantId::generate();
        let begun = Instant::now();
        let after = |s: u64| begun + Duration::from_secs(s);
        assert_eq!(outages.record_failure(tenant, "full"), PAUSE_MIN);
        assert!(outages.problem(None).is_none());
        outages.record_success(tenant);
        assert!(outages.due(after(2)).is_empty(), "it may fail again");
        assert!(outages.due(after(6)).is_empty());
        assert!(outages.tenants.lock().is_empty(), "an unreported outage is discarded");

        outages.record_failure(tenant, "full");
        outages.tenants.lock().get_mut(&tenant).unwrap().failed = after(60);
        assert_eq!(kinds(&outages.due(after(60))), [LAKE_UNAVAILABLE]);
        assert!(outages.due(after(61)).is_empty(), "the alert is raised once");
        assert!(outages.problem(None).is_some_and(|p| p.contains("full")));
        outages.tenants.lock().get_mut(&tenant).unwrap().worked = Some(after(62));
        assert!(outages.due(after(63)).is_empty());
        assert_eq!(kinds(&outages.due(after(70))), [LAKE_AVAILABLE]);
        assert!(outages.due(after(80)).is_empty() && outages.problem(None).is_none());
    }

    #[test]
    fn cause_is_hidden_from_other_tenants() {
        let outages = Outages::default();
        let failing_tenant = TenantId::generate();
        let other = TenantId::generate();
        outages.record_failure(failing_tenant, "writing its file");
        outages.tenants.lock().get_mut(&failing_tenant).unwrap().is_reported = true;
        let reported = |viewer| outages.problem(viewer).unwrap();
        assert!(
            reported(None).contains("its file")
                && reported(Some(failing_tenant)).contains("its file")
        );
        assert_eq!(reported(Some(other)), "the lake cannot be written");
    }

    #[test]
    fn reports_the_end_of_an_outage_after_a_restart() {
        let outages = Outages::default();
        let tenant = TenantId::generate();
        let begun = Instant::now();
        outages.take_over([tenant], begun);
        assert!(outages.due(begun + Duration::from_secs(60)).is_empty());
        assert_eq!(kinds(&outages.due(begun + EXPIRY + Duration::from_secs(1))), [LAKE_AVAILABLE]);
    }

    #[test]
    fn missing_lake_blocks_writes() {
        let outages = Outages::default();
        outages.check().unwrap();
        outages.set_missing(Some("nothing is mounted".into()));
        assert_eq!(
            (outages.check(), outages.problem(None)),
            (Err("nothing is mounted".into()), Some("nothing is mounted".into()))
        );
        outages.set_missing(None);
        outages.check().unwrap();
    }
}
