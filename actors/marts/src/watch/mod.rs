//! Schedules builds. Several tenants run in parallel,
//! so a slow mart delays only its own tenant.

mod marts;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use lakewright_actors::error::WorkError;
use lakewright_actors::services::Services;
use lakewright_actors::services::jobs::{Cadence, TenantJob, may_have_rows};
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{PackPins, Tenants, ViewVersions};
use lakewright_catalog::records::{GoldInput, Status};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, boxed};
use lakewright_query::QueryEngine;
use lakewright_storage::clock::cluster_us;

use super::chain::failure::report_failure;
use super::plan::{Failure, Pace, day};
use super::{Built, FIRST_LOAD_DEBOUNCE, INDEX_DEBOUNCE, Product, When, probe, search, when};

/// The delay before the first check, and after a failed one.
const EVERY: Duration = Duration::from_secs(1);
/// Maximum tenants that build concurrently. Builds share the memory and threads of queries.
const MAX_TENANTS: usize = 4;

/// In-memory scheduling state for one mart. It is recomputed after a restart.
#[derive(Default)]
pub struct JobState {
    /// The pack version that this state belongs to.
    pack: String,
    pace: Pace,
    /// When to check again if nothing changes.
    next: Option<i64>,
    /// The state of the restatement checks, for closed months only.
    closings: crate::closing::Watch,
}

impl JobState {
    fn succeeded(&mut self, table: &str, built: &Built) {
        self.pace = self.pace.rested();
        tracing::info!(table, rows = built.rows, took = ?built.took, "built derived table");
    }
}

/// Scheduling state by mart name.
type JobStates = HashMap<String, JobState>;

/// A kind of background job. Each has a separate queue, so that slow marts or external services do
/// not delay other kinds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JobKind {
    /// Marts and Platinum tables.
    Tables,
    /// The chunks and keyword indexes of search indexes.
    Indexes,
    /// Embeddings.
    Vectors,
    /// Recall and freshness of search indexes.
    Probes,
    /// Checks of closed months for restatements.
    Closings,
    /// Explanations of restatements, which take too long to share a queue with the checks.
    Restatements,
}

impl JobKind {
    /// All job kinds.
    pub const ALL: [Self; 6] = [
        Self::Tables,
        Self::Indexes,
        Self::Vectors,
        Self::Probes,
        Self::Closings,
        Self::Restatements,
    ];

    /// Returns the metrics label.
    fn label(self) -> &'static str {
        match self {
            Self::Tables => "marts",
            Self::Indexes => "indexes",
            Self::Vectors => "vectors",
            Self::Probes => "probes",
            Self::Closings => "closings",
            Self::Restatements => "restatements",
        }
    }
}

/// Runs the jobs of one kind for a tenant.
pub struct Builder {
    care: JobKind,
    services: Arc<Services>,
    engine: Arc<QueryEngine>,
    clock: fn() -> i64,
}

impl TenantJob for Builder {
    type State = JobStates;

    fn name(&self) -> &'static str {
        self.care.label()
    }

    fn cadence(&self) -> Cadence {
        Cadence { start_after: EVERY, min_interval: Duration::ZERO, max_tenants: MAX_TENANTS }
    }

    fn is_urgent(&self) -> bool {
        self.care == JobKind::Tables
    }

    fn applies(&self, tenant: TenantId) -> Result<bool, Error> {
        // A materialized view or an index of SQL tables changes although its tenant has had no run.
        let has_views = !matches!(self.care, JobKind::Closings | JobKind::Restatements) && {
            let view = self.services.catalog.view();
            view.get::<ViewVersions>(&tenant)?.is_some()
                && view
                    .get::<Tenants>(&tenant)?
                    .is_some_and(|record| record.status == Status::Active)
        };
        Ok(has_views || may_have_rows(&self.services, tenant)?)
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, states: &mut JobStates) -> Result<Option<i64>, Error> {
        *states = self.build_due(tenant, std::mem::take(states)).await;
        let next = states.values().filter_map(|kept| kept.next).min();
        if next.is_none() {
            states.clear();
        }
        Ok(next)
    }
}

impl Builder {
    /// Creates the job of one kind.
    pub fn new(services: Arc<Services>, engine: Arc<QueryEngine>, care: JobKind) -> Self {
        Self { care, services, engine, clock: cluster_us }
    }

    /// Runs a tenant's due jobs and returns the updated state.
    async fn build_due(&self, tenant: TenantId, mut marts: JobStates) -> JobStates {
        let looked = match self.care {
            JobKind::Tables => {
                self.build_marts(tenant, &mut marts, &[]).await.map_err(WorkError::from)
            }
            JobKind::Closings => {
                let kept = marts.entry(String::new()).or_default();
                kept.next =
                    Box::pin(kept.closings.check(&self.services, &self.engine, tenant, self.clock))
                        .await;
                Ok(())
            }
            JobKind::Restatements => {
                let kept = marts.entry(String::new()).or_default();
                let services = &self.services;
                let engine = &self.engine;
                kept.next =
                    crate::closing::explain_next(services, engine, tenant, kept.next, self.clock)
                        .await;
                Ok(())
            }
            _ => self.build_products(tenant, &mut marts).await,
        };
        if let Err(e) = looked {
            tracing::warn!(error = %e, care = ?self.care, "cannot check the tenant's jobs; will retry");
            let retry_at = (self.clock)() + EVERY.as_micros() as i64;
            marts.values_mut().for_each(|kept| kept.next = Some(retry_at));
        }
        marts
    }

    async fn build_products(
        &self,
        tenant: TenantId,
        marts: &mut JobStates,
    ) -> Result<(), WorkError> {
        let wanted = self.products(tenant)?;
        marts.retain(|name, _| wanted.iter().any(|(_, product)| product.name() == *name));
        for (pack, product) in wanted {
            let kept = marts.entry(product.name()).or_default();
            if kept.pack != pack {
                *kept = JobState { pack: pack.clone(), ..JobState::default() };
            }
            let now = (self.clock)();
            let later = probe::after(&self.engine, now);
            if let (JobKind::Probes, Product::Index(index)) = (self.care, &product) {
                let probed = probe::probe(&self.services, &self.engine, tenant, index, now).await;
                kept.next = probed.unwrap_or_else(|e| {
                    tracing::warn!(error = %e, index = index.name, "an index could not be probed");
                    Some(later)
                });
                continue;
            }
            self.build_if_due(tenant, &pack, &product, kept).await;
            if self.care == JobKind::Vectors {
                // Poll, because replacing a model does not change the catalog.
                kept.next = kept.next.map(|next| next.min(later));
            }
        }
        Ok(())
    }

    /// Returns the indexes that the tenant's packs define, each with its pack version.
    fn products(&self, tenant: TenantId) -> Result<Vec<(String, Product)>, WorkError> {
        let pins = self.services.catalog.view().scan::<PackPins>(&tenant)?;
        let mut out = Vec::new();
        for (_, hash) in pins {
            let pack = self.services.packs.pack(&self.services.catalog, &hash)?;
            let indexes = pack.search().iter().cloned();
            let products: Vec<Product> = match self.care {
                JobKind::Vectors => {
                    indexes.filter(|i| i.model.is_some()).map(Product::Vectors).collect()
                }
                _ => indexes.map(Product::Index).collect(),
            };
            out.extend(products.into_iter().map(|product| (hash.clone(), product)));
        }
        Ok(out)
    }

    async fn build_if_due(
        &self,
        tenant: TenantId,
        pack: &str,
        product: &Product,
        kept: &mut JobState,
    ) {
        let services = &self.services;
        let engine = &self.engine;
        let now = (self.clock)();
        if let Some(pause) = kept.pace.failure.as_ref().map(Failure::pause).filter(|at| *at > now) {
            kept.next = Some(pause);
            return;
        }
        kept.next = None;
        let name = product.name();
        let table = (Layer::Platinum, name.as_str());
        let mut state = match product.state(services, engine, tenant, pack, now).await {
            Ok(state) => state,
            Err(e) => return self.record_failure(tenant, table, kept, &e, Vec::new(), now).await,
        };
        state.waiting_since = *kept.pace.waiting_since.get_or_insert(now);
        kept.next = state.last.is_some().then(|| (i64::from(day(now)) + 1) * DAY_US);
        let retry_at = kept.pace.failure.as_ref().map(|f| f.retry_at(&state.inputs));
        let is_first_load = state.loading
            && matches!(search::last(&services.catalog.view(), tenant, &name), Ok(None));
        let debounce = if is_first_load { FIRST_LOAD_DEBOUNCE } else { INDEX_DEBOUNCE };
        match (when(&state, debounce, now), retry_at.filter(|at| *at > now)) {
            (When::Never, _) => kept.pace.waiting_since = None,
            (When::At(at), _) | (When::Now, Some(at)) => kept.next = Some(at),
            (When::Now, None) => match product.build(services, engine, tenant, pack).await {
                Ok(built) => kept.succeeded(&format!("platinum.{name}"), &built),
                Err(e) => self.record_failure(tenant, table, kept, &e, state.inputs, now).await,
            },
        }
    }

    /// Schedules a retry, and raises an alert for the first of consecutive failures.
    async fn record_failure(
        &self,
        tenant: TenantId,
        (layer, name): (Layer, &str),
        kept: &mut JobState,
        e: &Error,
        inputs: Vec<GoldInput>,
        now: i64,
    ) {
        let table = format!("{layer}.{name}");
        tracing::warn!(%tenant, table, error = e.redacted(), "cannot build derived table; will retry");
        let first = kept.pace.failure.is_none();
        // Do not back off on `NotFound`, because a missing model can appear without an input
        // change.
        let before = kept.pace.failure.take().filter(|_| e.code != ErrorCode::NotFound);
        let failure = Failure::after(before, inputs, now);
        kept.next = Some(failure.retry_at(&failure.inputs));
        kept.pace.failure = Some(failure);
        if first {
            let built_at = self.mart_built_at(tenant, layer, name);
            report_failure(&self.services, tenant, (layer, name), e, built_at).await;
        }
    }

    /// Returns the time of a mart's last build, or `None` for an index.
    fn mart_built_at(&self, tenant: TenantId, layer: Layer, name: &str) -> Option<i64> {
        let (_, mart) = self.engine.session(tenant, None).ok()?.mart(layer, name).ok()??;
        let last = crate::last(&self.services.catalog.view(), tenant, &mart).ok()??;
        Some(last.built_at)
    }
}
