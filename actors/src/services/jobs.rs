//! Runs a background job for each tenant that has changed or is due, on the tenant's home node.
//! Each job has its own queue, so a slow job does not delay the others.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{PackPins, Runs, Tenants};
use lakewright_catalog::records::Status;
use lakewright_proto::{Error, NodeId, RunId, TenantId};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::jobs::schedule::{self, Entry, Finished, Job};
pub use lakewright_storage::jobs::schedule::{Cadence, after};

use super::{Services, metrics};
use crate::runtime::supervise::supervise;

/// The cluster clock moves back by less than this when a node merely corrects its offset.
const SETBACK_US: i64 = 60_000_000;

/// Background work for one tenant at a time. Two nodes may briefly run it for the same tenant.
pub trait TenantJob: Send + Sync + 'static {
    /// A tenant's in-memory state, kept while another run is scheduled.
    type State: Default + Send + 'static;

    /// Returns the name in logs and metrics.
    fn name(&self) -> &'static str;

    /// Returns the limits on when the job runs.
    fn cadence(&self) -> Cadence;

    /// Returns whether the job reacts to changes at once, instead of within a second.
    fn is_urgent(&self) -> bool {
        false
    }

    /// Returns whether a tenant may have work. The tenant may be suspended or deleted.
    fn applies(&self, tenant: TenantId) -> Result<bool, Error>;

    /// Does the tenant's work. Returns the cluster time, in microseconds since 1970, at which to
    /// run again if nothing changes. A failed run is retried with backoff.
    ///
    /// Implement it as a `#[boxed]` async function.
    fn run<'a>(
        &'a self,
        tenant: TenantId,
        state: &'a mut Self::State,
    ) -> BoxFuture<'a, Result<Option<i64>, Error>>;
}

/// Returns whether a tenant is active, has had a run and uses a pack.
pub fn may_have_rows(services: &Services, tenant: TenantId) -> Result<bool, Error> {
    let view = services.catalog.view();
    Ok(view.previous::<Runs>(&tenant, &(tenant, RunId(uuid::Uuid::max())))?.is_some()
        && view.get::<Tenants>(&tenant)?.is_some_and(|t| t.status == Status::Active)
        && view.next::<PackPins>(&tenant, &(tenant, String::new()))?.is_some())
}

struct OnNode<J: TenantJob> {
    services: Arc<Services>,
    job: Arc<J>,
    /// The catalog version at the last check.
    seen: u64,
    /// Catalog time at that version.
    seen_at: i64,
    /// The latest cluster time that the job's state may refer to.
    latest: i64,
    /// The nodes that were avoided at the last check.
    avoided: BTreeSet<NodeId>,
}

/// Runs a job until the node stops.
pub async fn run<J: TenantJob>(services: Arc<Services>, job: J) {
    let job = Arc::new(job);
    supervise(job.name(), move || schedule(Arc::clone(&services), Arc::clone(&job))).await;
}

async fn schedule<J: TenantJob>(services: Arc<Services>, job: Arc<J>) {
    let name = job.name();
    let cadence = job.cadence();
    let stop = services.stop_fetching.clone();
    let job = OnNode { services, job, seen: 0, seen_at: 0, latest: 0, avoided: BTreeSet::new() };
    stop.run_until_cancelled(schedule::run(name, cadence, job)).await;
}

impl<J: TenantJob> OnNode<J> {
    fn note_changes(
        &mut self,
        entries: &mut HashMap<TenantId, Entry<J::State>>,
    ) -> Result<(), Error> {
        let catalog = &self.services.catalog;
        let avoided = self.services.outages.avoided();
        let has_same_homes = avoided == self.avoided;
        // A node's clock can still be ahead after the catalog's has been repaired.
        let clock = cluster_us();
        self.latest = self.latest.max(clock);
        let is_set_back = clock < self.latest - SETBACK_US;
        if has_same_homes && !is_set_back && catalog.store().published_version() == self.seen {
            return Ok(());
        }
        let (now, _) = catalog.store().clock()?;
        if now < self.seen_at || is_set_back {
            // A fast clock was repaired, so what the job remembers is dated in the future. This
            // repeats until no run from before the repair is left.
            entries.retain(|_, entry| entry.is_busy);
            self.seen = 0;
            if !entries.is_empty() {
                return Ok(());
            }
        }
        self.seen_at = now;
        self.latest = clock;
        let (version, changed) = {
            let view = catalog.view();
            (view.version()?, view.store().tenants_changed_after(self.seen))
        };
        let changed = match changed.filter(|_| has_same_homes) {
            Some(changed) => changed,
            // The entries include tenants that have been deleted since.
            None => catalog.tenants()?.into_iter().chain(entries.keys().copied()).collect(),
        };
        let is_home = self.services.homes();
        for tenant in changed {
            if let Some(entry) = entries.get_mut(&tenant) {
                entry.has_changed = true;
            } else if is_home(tenant) && self.applies(tenant) {
                entries.entry(tenant).or_default().has_changed = true;
            }
        }
        self.seen = version;
        self.avoided = avoided;
        Ok(())
    }

    /// An error counts as work, so that the run reports it and is retried.
    fn applies(&self, tenant: TenantId) -> bool {
        self.job.applies(tenant).unwrap_or(true)
    }
}

impl<J: TenantJob> Job for OnNode<J> {
    type Tenant = TenantId;
    type State = J::State;

    fn now(&self) -> i64 {
        cluster_us()
    }

    fn check(&mut self, entries: &mut HashMap<TenantId, Entry<J::State>>) {
        if let Err(e) = self.note_changes(entries) {
            tracing::warn!(job = self.job.name(), error = %e, "cannot check for changed tenants; will retry");
        }
    }

    fn changed(&self) -> BoxFuture<'static, ()> {
        let mut versions = self.services.catalog.store().subscribe();
        let seen = self.seen;
        let is_urgent = self.job.is_urgent();
        Box::pin(async move {
            if !is_urgent || versions.wait_for(|version| *version != seen).await.is_err() {
                std::future::pending::<()>().await;
            }
        })
    }

    fn start(
        &self,
        tenant: TenantId,
        mut state: J::State,
    ) -> Option<BoxFuture<'static, Finished<J::State>>> {
        if !self.services.is_home(tenant) || !self.applies(tenant) {
            return None;
        }
        let job = Arc::clone(&self.job);
        let work = async move {
            let outcome = job.run(tenant, &mut state).await;
            (
                state,
                outcome.map_err(|e| match e.causes() {
                    Some(causes) => format!("{e}: {causes}"),
                    None => e.message,
                }),
            )
        };
        Some(self.services.work.clone().of_tenant(tenant, work.boxed()).boxed())
    }

    fn report(&self, running: usize) {
        metrics::turns(self.job.name(), (running, self.job.cadence().max_tenants));
    }
}
