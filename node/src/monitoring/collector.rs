//! Collects catalog metrics for the tenants whose home is this node.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use lakewright_actors::error::WorkError;
use lakewright_actors::services::Services;
use lakewright_catalog::keyspace::{PackPins, Quotas, Tenants};
use lakewright_catalog::records::Status;
use lakewright_catalog::{Read as _, quota};
use lakewright_proto::TenantId;
use lakewright_server::platform::metric_names as names;
use lakewright_storage::clock::cluster_us;

use super::history::History;
use super::samples::Samples;
use super::tenant::{PackOutline, TenantReport};

/// Maximum series of one tenant.
const MAX_TENANT_SERIES: usize = 10_000;
/// Maximum series of all tenants on this node.
const MAX_SERIES: usize = 200_000;

pub(super) struct Collector {
    /// The catalog's time and version at the previous collection, or at startup.
    previous: (i64, u64),
    histories: HashMap<TenantId, History>,
    /// Outlines by pack hash, so that scrapes do not keep idle tenants' packs in the pack cache.
    packs: HashMap<String, Arc<PackOutline>>,
}

impl Collector {
    pub fn new(services: &Services) -> Self {
        let previous = services.catalog.view().store().clock().unwrap_or_default();
        Self { previous, histories: HashMap::new(), packs: HashMap::new() }
    }

    pub fn collect(&mut self, services: &Services) -> Result<Samples, WorkError> {
        let catalog = &services.catalog;
        let (clock, changed) = {
            let view = catalog.view();
            let changed = view.store().tenants_changed_after(self.previous.1);
            (view.store().clock()?, changed)
        };
        let changed: Option<HashSet<TenantId>> = changed.map(HashSet::from_iter);
        let is_home = services.homes();
        let mut tenants = Vec::new();
        catalog.each::<Tenants>(&(), |id, tenant| {
            if tenant.status == Status::Active && is_home(id) {
                tenants.push(tenant);
            }
        })?;

        let now = cluster_us().max(clock.0);
        let mut out = Samples::default();
        out.limit = Some(MAX_TENANT_SERIES);
        catalog.each::<Quotas>(&(), |name, record| {
            let used = quota::used(&record, now);
            // Tenants can share a quota, which the home of the first one reports.
            if used.keys().next().is_some_and(|tenant| is_home(*tenant)) {
                let labels = [("quota", name.as_str())];
                out.add(names::QUOTA_USED, &labels, used.values().sum::<u64>() as f64);
                out.add(names::QUOTA_LIMIT, &labels, f64::from(record.per_day));
            }
        })?;

        let mut histories = std::mem::take(&mut self.histories);
        let mut pinned = HashSet::new();
        let mut incomplete = 0_u32;
        for tenant in tenants.iter().take_while(|_| !services.stop_fetching.is_cancelled()) {
            let omitted = out.omitted;
            out.limit = Some(MAX_SERIES.min(out.count + MAX_TENANT_SERIES));
            let mut report = || -> Result<(), WorkError> {
                let id = tenant.id;
                let since = self.previous.0;
                let mut history = histories.remove(&id).unwrap_or_else(|| History::new(since));
                history.update(services, id, changed.as_ref().is_none_or(|c| c.contains(&id)))?;
                let packs = self.outlines(services, id, &mut pinned);
                let history = self.histories.entry(id).or_insert(history);
                let report = TenantReport { catalog, tenant, history, now };
                report.alerts(&mut out)?;
                report.connectors(&mut out)?;
                let packs = packs?;
                report.tables(&packs, &mut out)?;
                Ok(report.marts(&packs, &mut out)?)
            };
            // One tenant's invalid pack must not hide the other tenants.
            let result = report().inspect_err(|e| {
                tracing::warn!(tenant = tenant.slug, error = %e, "cannot read the tenant's metrics");
            });
            incomplete += u32::from(result.is_err() || out.omitted > omitted);
        }
        self.packs.retain(|hash, _| pinned.contains(hash));
        self.previous = clock;
        out.limit = None;
        out.add(names::INCOMPLETE_TENANTS, &[], f64::from(incomplete));
        Ok(out)
    }

    /// Returns the outlines of a tenant's packs and adds their hashes to `pinned`.
    fn outlines(
        &mut self,
        services: &Services,
        tenant: TenantId,
        pinned: &mut HashSet<String>,
    ) -> Result<Vec<Arc<PackOutline>>, WorkError> {
        let pins = services.catalog.view().scan::<PackPins>(&tenant)?;
        let mut outlines = Vec::new();
        for (_, hash) in pins {
            if !self.packs.contains_key(&hash) {
                let pack = services.packs.pack(&services.catalog, &hash)?;
                self.packs.insert(hash.clone(), Arc::new(PackOutline::new(&pack)));
            }
            outlines.extend(self.packs.get(&hash).cloned());
            pinned.insert(hash);
        }
        Ok(outlines)
    }
}
