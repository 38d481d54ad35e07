//! Lists alerts by tenant or run, and dismisses them.

mod resolved;

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Alerts, Conditions};
use lakewright_catalog::records::{ALERTS_DISMISSED, Alert, CONDITIONS, Run};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::{ConnectorId, Error, RunId, TenantId, invalid};
use lakewright_server::auth::Action;
use tonic::Request;

use self::resolved::LASTING;
use crate::access::Caller;
use crate::base::Base;
use crate::convert;
use crate::data::marts::MartHandler;
use crate::data::packs::rates::RateHandler;
use crate::pages::{limit, newest_first, page, position, token_at};

/// Maximum alerts in a run's final progress message.
pub(super) const MAX_RUN_ALERTS: usize = 100;
/// How long an alert that is not a condition counts as recent, in microseconds.
const RECENT_FOR: i64 = 86_400_000_000;
/// Beyond this number of open alerts, only the newest of each kind and connector is listed.
const MAX_OPEN: usize = 200;
/// Kinds that report the state of a connector, which can outlast their alerts.
const OF_CONNECTORS: [&str; 2] = ["connector_broken", "run_failed"];
/// Kinds that the catalog does not track as conditions, and the kinds that resolve them.
const RECOVERIES: [(&str, &str); 5] = [
    ("index_late", "index_caught_up"),
    ("index_recall", "index_recall_restored"),
    ("metric_restated", "metric_restored"),
    ("rates_outdated", "rates_restored"),
    ("sink_failed", "sink_restored"),
];

fn shown_to(caller: &Caller, mut alerts: Vec<pb::Alert>) -> Vec<pb::Alert> {
    for alert in alerts.iter_mut().filter(|alert| Alert::QUOTING.contains(&alert.kind.as_str())) {
        caller.withhold(&mut alert.message);
    }
    alerts
}

/// Names the alerts that are dismissed together.
fn group(kind: &str, connector: Option<ConnectorId>) -> String {
    connector.map_or_else(|| kind.to_owned(), |id| format!("{kind}/{id}"))
}

/// An alert filter. Unset fields match all alerts.
#[derive(Debug, Default)]
struct AlertFilter {
    kind: Option<String>,
    connector: Option<ConnectorId>,
    run: Option<RunId>,
}

impl AlertFilter {
    fn takes(&self, a: &Alert) -> bool {
        self.kind.as_ref().is_none_or(|k| *k == a.kind)
            && self.connector.is_none_or(|c| a.connector == Some(c))
            && self.run.is_none_or(|r| a.run == Some(r))
    }
}

/// Handles the calls on alerts.
#[derive(Clone)]
pub struct AlertHandler {
    pub(crate) base: Arc<Base>,
    pub(crate) marts: Arc<MartHandler>,
    pub(crate) rates: Arc<RateHandler>,
}

impl AlertHandler {
    /// Returns the unresolved alerts other than conditions, newest first. Only lasting failures
    /// are older than `oldest`.
    pub(crate) fn unresolved(&self, tenant: TenantId, oldest: i64) -> Result<Vec<Alert>, Error> {
        let mut all = Vec::<Alert>::new();
        let mut open = Vec::new();
        self.base.services().catalog.each::<Alerts>(&tenant, |_, alert| all.push(alert))?;
        let mut seen = HashSet::new();
        let mut dismissed = HashSet::new();
        let mut listed = HashSet::new();
        for alert in all.into_iter().rev() {
            let kind = alert.kind.as_str();
            let alert_group = group(&alert.kind, alert.connector);
            if kind == ALERTS_DISMISSED {
                dismissed.insert(alert.subject.clone());
                continue;
            }
            let resolves = RECOVERIES.iter().find(|pair| pair.1 == kind).map(|pair| pair.0);
            let is_newest =
                seen.insert((resolves.unwrap_or(kind).to_owned(), alert.subject.clone()));
            let is_condition = CONDITIONS.iter().any(|pair| pair.0 == kind || pair.1 == kind);
            let is_open = is_newest
                && resolves.is_none()
                && !is_condition
                && !dismissed.contains(&alert_group);
            let is_current = alert.at >= oldest || LASTING.contains(&kind);
            let fits = open.len() < MAX_OPEN || !listed.contains(&alert_group);
            if is_open && is_current && fits && !self.is_resolved(tenant, &alert)? {
                listed.insert(alert_group);
                open.push(alert);
            }
        }
        Ok(open)
    }

    pub(crate) async fn dismiss_alerts(
        &self,
        request: Request<pb::DismissAlertsRequest>,
    ) -> Result<pb::DismissAlertsResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::RunConnectors)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let connector: Option<ConnectorId> =
            if r.connector_id.is_empty() { None } else { Some(r.connector_id.parse()?) };
        let open = self.unresolved(tenant, i64::MIN)?;
        if connector.is_some() && OF_CONNECTORS.contains(&r.kind.as_str()) {
            self.base.past_connector(tenant, &r.connector_id)?;
        } else if LASTING.contains(&r.kind.as_str())
            || !open.iter().any(|alert| alert.kind == r.kind && alert.connector == connector)
        {
            return Err(invalid("no open alert of this kind can be dismissed"));
        }
        let message =
            format!("{} dismissed the open alerts of kind {}", caller.principal.email, r.kind);
        let alert = Alert::new(tenant, ALERTS_DISMISSED, group(&r.kind, connector), message);
        self.base.propose(&caller.principal, "", Command::RaiseAlert(alert)).await?;
        Ok(pb::DismissAlertsResponse {})
    }

    pub(crate) async fn list_open_alerts(
        &self,
        request: Request<pb::ListOpenAlertsRequest>,
    ) -> Result<pb::ListAlertsResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadAlerts)?;
        let tenant = caller.tenant.id;
        let catalog = &self.base.services().catalog;
        let oldest = match request.get_ref().include_older {
            true => i64::MIN,
            false => lakewright_storage::clock::now_us() - RECENT_FOR,
        };
        let mut alerts =
            Vec::from_iter(self.unresolved(tenant, oldest)?.iter().map(convert::alert));
        let mut dismissible = BTreeSet::from_iter(alerts.iter().map(|alert| alert.kind.clone()));
        dismissible.retain(|kind| !LASTING.contains(&kind.as_str()));
        let view = catalog.view();
        for ((_, kind, subject), since) in view.scan::<Conditions>(&tenant)? {
            // The alert itself may have been deleted to make room for newer ones.
            let raised = view.get::<Alerts>(&(tenant, since as u64))?;
            let raised = raised.filter(|alert| alert.kind == kind && alert.subject == subject);
            let pb::Alert { message, advice, .. } =
                raised.as_ref().map(convert::alert).unwrap_or_default();
            let at = Some(convert::time(since));
            alerts.push(pb::Alert { at, kind, subject, message, advice, ..Default::default() });
        }
        let r = request.get_ref();
        let (alerts, next_page_token) = page(alerts, r.page_size, &r.page_token, |a| {
            format!("{} {} {}", newest_first(a.at), a.kind, a.subject)
        })?;
        Ok(pb::ListAlertsResponse {
            alerts: shown_to(&caller, alerts),
            next_page_token,
            dismissible_kinds: dismissible.into_iter().collect(),
        })
    }

    pub(crate) async fn list_alerts(
        &self,
        request: Request<pb::ListAlertsRequest>,
    ) -> Result<pb::ListAlertsResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadAlerts)?;
        let r = request.into_inner();
        let wanted = AlertFilter {
            kind: (!r.kind.is_empty()).then_some(r.kind),
            connector: if r.connector.is_empty() {
                None
            } else {
                Some(self.base.past_connector(caller.tenant.id, &r.connector)?.id)
            },
            run: if r.run_id.is_empty() { None } else { Some(r.run_id.parse()?) },
        };
        let before = position::<Alerts, u64>(&r.page_token)?.unwrap_or(u64::MAX);
        let end = limit(r.page_size);
        let mut alerts = Vec::new();
        let catalog = &self.base.services().catalog;
        let tenant = caller.tenant.id;
        if wanted.kind.is_none() && wanted.connector.is_none() && wanted.run.is_none() {
            catalog.back::<Alerts>(&tenant, Some(&(tenant, before)), |(_, at), alert| {
                alerts.push((at, alert));
                alerts.len() <= end
            })?;
        } else {
            // A filter may have to read every alert, which is faster in key order.
            catalog.each::<Alerts>(&tenant, |(_, at), alert| {
                alerts.extend((at < before && wanted.takes(&alert)).then_some((at, alert)));
            })?;
            alerts.reverse();
        }
        let has_more = alerts.len() > end;
        alerts.truncate(end);
        let last = alerts.last().filter(|_| has_more);
        let next_page_token = last.map(|(at, _)| token_at::<Alerts>(at)).unwrap_or_default();
        let rows = alerts.iter().map(|(_, alert)| convert::alert(alert));
        Ok(pb::ListAlertsResponse {
            alerts: shown_to(&caller, rows.collect()),
            next_page_token,
            dismissible_kinds: Vec::new(),
        })
    }
}

/// Returns the alerts raised for a run or its connector since the run started, oldest first, and
/// whether there are more than `limit`.
pub(crate) fn of_run(
    catalog: &Catalog,
    run: &Run,
    limit: usize,
) -> Result<(Vec<pb::Alert>, bool), Error> {
    let view = catalog.view();
    let mut alerts = Vec::new();
    let mut from = (run.tenant_id, run.started_at as u64);
    while alerts.len() <= limit {
        let Some(((tenant, at), alert)) =
            view.next::<Alerts>(&run.tenant_id, &from).map_err(Error::from)?
        else {
            break;
        };
        if alert.run == Some(run.id) || alert.connector == Some(run.connector_id) {
            alerts.push(convert::alert(&alert));
        }
        from = (tenant, at + 1);
    }
    let has_more = alerts.len() > limit;
    alerts.truncate(limit);
    Ok((alerts, has_more))
}

#[cfg(test)]
mod tests {
    //! Tests for alert selection.

    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::sync::Arc;

    use lakewright_catalog::command::Command;
    use lakewright_catalog::records::{RunMode, RunStatus};
    use lakewright_catalog::{CatalogStore, LocalProposer};
    use lakewright_proto::{CommitSeq, TenantId};

    use super::*;

    fn run(tenant_id: TenantId, connector_id: ConnectorId, started_at: i64) -> Run {
        Run {
            id: RunId::generate(),
            tenant_id,
            connector_id,
            entity: "s".into(),
            mode: RunMode::Batch,
            status: RunStatus::Failed,
            trigger: "manual".into(),
            replay_of: None,
            started_at,
            ended_at: None,
            scan: 1,
            commits: 0,
            last_commit: CommitSeq(0),
            counts: Default::default(),
            ledger: Default::default(),
            feeds: Vec::new(),
            error: None,
            scope: Default::default(),
            awaits: Default::default(),
            node: None,
            waits: None,
            has_held: false,
            events: Default::default(),
            gaps: Vec::new(),
        }
    }

    #[tokio::test]
    async fn run_alerts_include_connector_alerts_since_the_start() {
        let dir = tempfile::tempdir().unwrap();
        let store = Arc::new(CatalogStore::open(dir.path(), 1 << 20).unwrap().0);
        let catalog = Catalog::new(Arc::clone(&store), Arc::new(LocalProposer::new(store)));
        let tenant = TenantId::generate();
        let connector = ConnectorId::generate();
        let raise = |kind: &str, connector, run| {
            let alert = Alert { connector, run, ..Alert::new(tenant, kind, "subject", "message") };
            let catalog = catalog.clone();
            async move { catalog.propose("node", Command::RaiseAlert(alert)).await.unwrap() }
        };
        raise("before", Some(connector), None).await;
        let started = catalog.view().store().clock().unwrap().0 + 1;
        let other = run(tenant, connector, started);
        let run = run(tenant, connector, started);
        raise("of_the_run", Some(connector), Some(run.id)).await;
        raise("of_another_run", Some(ConnectorId::generate()), Some(other.id)).await;
        raise("of_the_connector", Some(connector), None).await;
        raise("of_another_connector", Some(ConnectorId::generate()), None).await;
        raise("of_a_table", None, None).await;
        let kinds: Vec<String> =
            of_run(&catalog, &run, MAX_RUN_ALERTS).unwrap().0.into_iter().map(|a| a.kind).collect();
        assert_eq!(kinds, ["of_the_run", "of_the_connector"]);
    }

    #[test]
    fn filter_matches_kind_connector_and_run() {
        let connector = ConnectorId::generate();
        let run = RunId::generate();
        let alert = Alert {
            connector: Some(connector),
            run: Some(run),
            ..Alert::new(TenantId::generate(), "freshness", "s", "m")
        };
        let takes = |kind: Option<&str>, connector, run| {
            AlertFilter { kind: kind.map(str::to_owned), connector, run }.takes(&alert)
        };
        assert!(takes(None, None, None) && takes(Some("freshness"), Some(connector), Some(run)));
        assert!(!takes(Some("anomaly_nulls"), None, None));
        assert!(
            !takes(None, Some(ConnectorId::generate()), None)
                && !takes(None, None, Some(RunId::generate()))
        );
    }
}
