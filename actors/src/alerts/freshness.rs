//! Evaluates freshness rules periodically. One alert is raised when a Silver table becomes stale,
//! and another when records resume.
//!
//! Arrival times ([`TableFreshness`]) and active alerts ([`Conditions`]) are stored in the catalog,
//! so a restart does not repeat alerts. A table that never received a record is not stale, because
//! its source is not connected yet.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Conditions, PackPins, TableFreshness, Tenants};
use lakewright_catalog::records::{Alert, Status};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::{Advise as _, Step, TenantId, boxed};

use crate::error::WorkError;
use crate::pipeline::pack_cache::PackCache;
use crate::services::Services;

/// The check interval.
const INTERVAL: Duration = Duration::from_secs(60);
/// The number of tenants to check before yielding.
const TENANTS_PER_YIELD: usize = 64;

/// The maximum age of a table's newest record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgeRule {
    /// The Silver table.
    pub table: String,
    /// The rule's name.
    pub name: String,
    /// Microseconds.
    pub max_age: i64,
}

/// The freshness state of a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TableState<'a> {
    /// The table.
    pub table: &'a str,
    /// Its strictest rule, if it has one.
    pub rule: Option<&'a AgeRule>,
    /// When a record was last accepted, in microseconds since 1970.
    pub arrived: Option<i64>,
    /// Whether a freshness alert is active.
    pub alerted: bool,
}

/// Caches rules by pack hash, so that each pack is parsed once.
pub type Rules = HashMap<String, Arc<Vec<AgeRule>>>;

/// Checks freshness until shutdown. `clock` returns microseconds since 1970.
#[boxed]
pub async fn watch(services: Arc<Services>, clock: fn() -> i64) {
    let mut rules = Rules::new();
    loop {
        let catalog = &services.catalog;
        let homes = services.homes();
        if let Err(e) = check_tenants(catalog, &services.packs, &homes, clock(), &mut rules).await {
            tracing::warn!(error = %e, "freshness check failed; will retry");
        }
        tokio::select! {
            () = tokio::time::sleep(INTERVAL) => {}
            () = services.stop_fetching.cancelled() => return,
        }
    }
}

/// Checks the active tenants selected by `mine` and raises alerts.
pub async fn check_tenants(
    catalog: &Catalog,
    packs: &PackCache,
    mine: &(dyn Fn(TenantId) -> bool + Sync),
    clock: i64,
    rules: &mut Rules,
) -> Result<(), WorkError> {
    let tenants: Vec<TenantId> = catalog
        .view()
        .all::<Tenants>()?
        .into_iter()
        .filter(|(_, t)| t.status == Status::Active)
        .map(|(id, _)| id)
        .collect();
    let mut used = HashSet::new();
    for (n, tenant) in tenants.into_iter().filter(|t| mine(*t)).enumerate() {
        if n % TENANTS_PER_YIELD == TENANTS_PER_YIELD - 1 {
            tokio::task::yield_now().await;
        }
        let snapshot = read_snapshot(catalog, packs, tenant, rules, &mut used);
        // An invalid pack must not affect other tenants.
        let snapshot = match snapshot {
            Ok(snapshot) => snapshot,
            Err(e) => {
                tracing::warn!(%tenant, error = %e, "freshness check failed for tenant");
                continue;
            }
        };
        for alert in snapshot.alerts(tenant, clock) {
            tracing::warn!(%tenant, kind = alert.kind, table = alert.subject, message = alert.message, "freshness");
            catalog
                .propose("node", Command::RaiseAlert(alert))
                .await
                .map_err(lakewright_proto::Error::from)?;
        }
    }
    rules.retain(|hash, _| used.contains(hash));
    Ok(())
}

/// A snapshot of a tenant's freshness state.
struct TenantSnapshot {
    /// Catalog time, which advances only when a command is applied.
    now: i64,
    rules: HashMap<String, AgeRule>,
    arrived: HashMap<String, i64>,
    alerted: HashSet<String>,
}

fn read_snapshot(
    catalog: &Catalog,
    packs: &PackCache,
    tenant: TenantId,
    rules_by_pack: &mut Rules,
    used: &mut HashSet<String>,
) -> Result<TenantSnapshot, WorkError> {
    let pins: Vec<String> =
        catalog.view().scan::<PackPins>(&tenant)?.into_iter().map(|(_, hash)| hash).collect();
    let mut rules: HashMap<String, AgeRule> = HashMap::new();
    for hash in pins {
        let of_pack = match rules_by_pack.get(&hash) {
            Some(of_pack) => Arc::clone(of_pack),
            None => {
                let pack = packs.pack(catalog, &hash)?;
                let of_entity = |e: &lakewright_storage::pack::Entity| -> Vec<AgeRule> {
                    e.freshness()
                        .map(|(name, max_age)| AgeRule {
                            table: e.table().to_owned(),
                            name: name.to_owned(),
                            max_age,
                        })
                        .collect()
                };
                let all: Arc<Vec<AgeRule>> =
                    Arc::new(pack.entities().iter().flat_map(of_entity).collect());
                rules_by_pack.insert(hash.clone(), Arc::clone(&all));
                all
            }
        };
        used.insert(hash);
        for rule in of_pack.iter() {
            let strictest = rules.entry(rule.table.clone()).or_insert_with(|| rule.clone());
            if rule.max_age < strictest.max_age {
                *strictest = rule.clone();
            }
        }
    }
    let view = catalog.view();
    let (now, _) = view.store().clock()?;
    let alerted = view
        .scan::<Conditions>(&(tenant, "freshness".to_owned()))?
        .into_iter()
        .map(|((_, _, table), _)| table)
        .collect();
    // Tenants whose packs have no rule cost two short scans.
    let arrived = if rules.is_empty() { Vec::new() } else { view.scan::<TableFreshness>(&tenant)? };
    let arrived = arrived.into_iter().map(|((_, table), a)| (table, a.at)).collect();
    Ok(TenantSnapshot { now, rules, arrived, alerted })
}

impl TenantSnapshot {
    fn alerts(&self, tenant: TenantId, clock: i64) -> Vec<Alert> {
        // This is the timestamp that a new alert would get.
        let now = clock.max(self.now);
        let mut tables: Vec<&String> = self.rules.keys().chain(self.alerted.iter()).collect();
        tables.sort_unstable();
        tables.dedup();
        let mut alerts = Vec::new();
        for table in tables {
            let rule = self.rules.get(table);
            let arrived = self.arrived.get(table).copied();
            alerts.extend(evaluate(
                now,
                &TableState { table, rule, arrived, alerted: self.alerted.contains(table) },
                tenant,
            ));
        }
        alerts
    }
}

/// Returns the alert to raise for a table, if any.
pub fn evaluate(now: i64, state: &TableState<'_>, tenant: TenantId) -> Option<Alert> {
    let table = state.table;
    let (kind, message) = match (state.rule, state.arrived, state.alerted) {
        (Some(rule), Some(at), false) if now - at > rule.max_age => (
            "freshness",
            format!(
                "silver.{table} last received a record {} ago, but rule {} allows {}",
                span(now - at),
                rule.name,
                span(rule.max_age)
            )
            .advise("; check its source with `{}`", [Step::ListRuns]),
        ),
        (Some(rule), Some(at), true) if now - at <= rule.max_age => (
            "freshness_restored",
            format!(
                "silver.{table} is fresh again: the last record arrived {} ago (rule {})",
                span(now - at),
                rule.name
            )
            .into(),
        ),
        // Clear the alert so that it can fire if the rule is added again.
        (None, _, true) => {
            ("freshness_restored", format!("silver.{table} no longer has a freshness rule").into())
        }
        _ => return None,
    };
    Some(Alert::new(tenant, kind, table, message))
}

/// Formats a duration with at most two units.
fn span(us: i64) -> String {
    let s = us / 1_000_000;
    match s {
        s if s < 60 => format!("{s}s"),
        s if s < 3_600 => format!("{}m", s / 60),
        s if s < 86_400 => format!("{}h {}m", s / 3_600, s % 3_600 / 60),
        s => format!("{}d {}h", s / 86_400, s % 86_400 / 3_600),
    }
}

#[cfg(test)]
mod tests {
    //! Tests of freshness alerts, using a simulated clock.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_catalog::keyspace::Alerts;

    use super::*;
    use crate::testing::catalog::*;

    /// Checks freshness at `hours` after the start.
    async fn check(w: &World, rules: &mut Rules, hours: i64) {
        check_tenants(&w.catalog, &w.packs, &|_| true, w.at(hours), rules).await.unwrap();
    }

    fn rule() -> AgeRule {
        AgeRule { table: "order".into(), name: "within_a_day".into(), max_age: 24 * HOUR }
    }

    #[test]
    fn a_table_is_stale_only_past_its_rule_and_only_once() {
        let rule = rule();
        let kind = |rule, arrived, alerted, now| {
            evaluate(now, &TableState { table: "order", rule, arrived, alerted }, tenant())
                .map(|a| a.kind)
        };
        assert_eq!(
            kind(Some(&rule), Some(START), false, START + 24 * HOUR),
            None,
            "just old enough"
        );
        assert_eq!(
            kind(Some(&rule), Some(START), false, START + 24 * HOUR + 1).as_deref(),
            Some("freshness")
        );
        assert_eq!(
            kind(Some(&rule), Some(START), true, START + 25 * HOUR),
            None,
            "already reported"
        );
        assert_eq!(
            kind(Some(&rule), Some(START), true, START + HOUR).as_deref(),
            Some("freshness_restored")
        );
        assert_eq!(kind(Some(&rule), None, false, START + 1_000 * HOUR), None, "no records yet");
        assert_eq!(kind(None, Some(START), false, START + 1_000 * HOUR), None);
        assert_eq!(
            kind(None, Some(START), true, START + HOUR).as_deref(),
            Some("freshness_restored"),
            "the rule was removed"
        );
    }

    #[test]
    fn alert_includes_age_and_remedy() {
        let rule = rule();
        let state =
            TableState { table: "order", rule: Some(&rule), arrived: Some(START), alerted: false };
        let alert = evaluate(START + 30 * HOUR, &state, tenant()).unwrap();
        assert_eq!((alert.subject.as_str(), alert.kind.as_str()), ("order", "freshness"));
        assert_eq!(
            alert.message,
            "silver.order last received a record 1d 6h ago, but rule within_a_day allows 1d 0h; \
             check its source with `lakewright run list`"
        );
    }

    #[tokio::test]
    async fn staleness_and_recovery_are_reported_once_across_restarts() {
        let dir = tempfile::tempdir().unwrap();
        let w = World::open(dir.path(), START);
        let mut rules = Rules::new();
        let shard = w.start().await;
        check(&w, &mut rules, 1_000).await;
        w.record(shard, 0, 1_000).await;
        check(&w, &mut rules, 1_024).await;
        assert!(w.kinds().is_empty());
        check(&w, &mut rules, 1_025).await;
        assert_eq!(w.kinds(), ["freshness"], "the stricter rule applies");
        check(&w, &mut rules, 1_026).await;
        assert_eq!(w.kinds(), ["freshness"]);

        w.catalog.store().close().unwrap();
        drop(w);
        let w = World::open(dir.path(), START + 1_100 * HOUR);
        let mut rules = Rules::new();
        check(&w, &mut rules, 1_100).await;
        assert_eq!(w.kinds(), ["freshness"], "a restart must not repeat the alert");

        w.record(shard, 1, 1_101).await;
        check(&w, &mut rules, 1_102).await;
        check(&w, &mut rules, 1_103).await;
        assert_eq!(w.kinds(), ["freshness", "freshness_restored"]);
        check(&w, &mut rules, 1_200).await;
        assert_eq!(w.kinds(), ["freshness", "freshness_restored", "freshness"]);
        assert!(
            w.catalog.view().all::<Alerts>().unwrap().iter().all(|(_, a)| a.subject == "order")
        );
    }

    fn suspend(status: Status) -> Command {
        Command::UpdateTenant { tenant: tenant(), name: None, plan: None, status: Some(status) }
    }

    #[tokio::test]
    async fn removing_a_rule_clears_its_alert_and_suspended_tenants_are_skipped() {
        let dir = tempfile::tempdir().unwrap();
        let w = World::open(dir.path(), START);
        let mut rules = Rules::new();
        let shard = w.start().await;
        w.record(shard, 0, 0).await;
        check(&w, &mut rules, 30).await;
        let without: String = PACK
            .lines()
            .filter(|l| !l.contains("freshness") && !l.contains("rules:"))
            .map(|l| format!("{l}\n"))
            .collect();
        w.pin(&without).await;
        check(&w, &mut rules, 31).await;
        assert_eq!(w.kinds(), ["freshness", "freshness_restored"]);
        w.pin(PACK).await;
        w.done(suspend(Status::Suspended)).await;
        check(&w, &mut rules, 32).await;
        assert_eq!(w.kinds().len(), 2, "a suspended tenant is skipped");
        w.done(suspend(Status::Active)).await;
        check(&w, &mut rules, 33).await;
        assert_eq!(w.kinds(), ["freshness", "freshness_restored", "freshness"]);
    }
}
