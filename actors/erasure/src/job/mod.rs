//! Runs the steps of a tenant's unfinished erasures on its home node.

mod report;
mod rescan;
mod waiting;

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_actors::pipeline::subject::ErasureKey;
use lakewright_actors::services::Services;
use lakewright_actors::services::jobs::{Cadence, TenantJob};
use lakewright_catalog::command::SubjectCommand;
use lakewright_catalog::keyspace::{ErasureCounters, Sinks, Tenants};
use lakewright_catalog::records::{ErasureStep, SubjectErasure};
use lakewright_catalog::{Read as _, Rejection};
use lakewright_proto::{Error, ErrorCode, TenantId, boxed};
use lakewright_query::QueryEngine;
use lakewright_sinks::Follower;
use lakewright_storage::clock::cluster_us;
use lakewright_storage::retry::Backoff;

use crate::commands::{add_keys, propose, rewritten};
use crate::derived::review::Stage;
use crate::derived::{gold, objects, quotes, records, staged};
use crate::detector::Detector;
use crate::journal::Entry;
use crate::request::{self, Person};
use crate::{certificate, rewrite};

/// Maximum characters of the reason for a delay.
const MAX_REASON: usize = 500;
/// How often a node checks whether it holds copies of erased texts.
const COPY_CHECK: Duration = Duration::from_secs(2);

/// A catalog backup in the object store.
pub struct KeptBackup {
    /// Its ID.
    pub id: String,
    /// Its catalog version.
    pub version: u64,
    /// Microseconds since 1970.
    pub created_at: i64,
    /// When scheduled backups will have displaced it. `None` without a schedule.
    pub expires_at: Option<i64>,
}

/// The parts of a node that an erasure needs.
pub trait Host: Send + Sync + 'static {
    /// Replaces everything that was published for outside readers with the current rows.
    fn republish(&self, tenant: TenantId) -> BoxFuture<'_, Result<(), Error>>;
    /// Backs up the catalog.
    fn back_up(&self) -> BoxFuture<'_, Result<(), Error>>;
    /// Lists the backups.
    fn backups(&self) -> BoxFuture<'_, Result<Vec<KeptBackup>, Error>>;
}

/// The job.
pub struct Eraser {
    /// The node's shared state.
    pub services: Arc<Services>,
    /// Rebuilds marts and indexes.
    pub engine: Arc<QueryEngine>,
    /// The rest of the node.
    pub host: Box<dyn Host>,
}

impl TenantJob for Eraser {
    /// The failures and the time of the next attempt, by request.
    type State = HashMap<u32, (u32, i64)>;

    fn name(&self) -> &'static str {
        "erasure"
    }

    fn cadence(&self) -> Cadence {
        Cadence {
            start_after: Duration::ZERO,
            min_interval: Duration::from_millis(200),
            max_tenants: 2,
        }
    }

    fn applies(&self, tenant: TenantId) -> Result<bool, Error> {
        Ok(!self.open(tenant)?.is_empty()
            && self.services.catalog.view().get::<Tenants>(&tenant)?.is_some())
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, retries: &mut Self::State) -> Result<Option<i64>, Error> {
        for number in self.open(tenant)? {
            let (failures, due) = retries.get(&number).copied().unwrap_or_default();
            let begun = cluster_us();
            if due <= begun && !self.finish(tenant, number).boxed().await? {
                // A step that fails after a long scan must not occupy the node.
                let backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(32));
                let pause = backoff.delay_us(failures).max(cluster_us() - begun);
                retries.insert(number, (failures.saturating_add(1), cluster_us() + pause));
            }
        }
        let open = self.open(tenant)?;
        retries.retain(|number, _| open.contains(number));
        Ok(retries.values().map(|(_, due)| *due).min())
    }
}

impl Eraser {
    fn open(&self, tenant: TenantId) -> Result<Vec<u32>, Error> {
        let counter = self.services.catalog.view().get::<ErasureCounters>(&tenant)?;
        Ok(counter.unwrap_or_default().open.into_keys().collect())
    }

    /// Runs a request's remaining steps. Returns false if it must be tried again.
    async fn finish(&self, tenant: TenantId, number: u32) -> Result<bool, Error> {
        let services = &self.services;
        loop {
            let request = request::get(services, tenant, number)?;
            if !request.step.is_open() || !services.is_home(tenant) {
                return Ok(true);
            }
            let mut person =
                Person::new(services, tenant, ErasureKey::open(services, tenant)?, &request.terms)?;
            let Err(e) = self.step(&request, &mut person).boxed().await else { continue };
            let why: String = match person.mentions().text(e.message.as_bytes()) {
                true => format!("an error ({:?}) that quotes the subject", e.code),
                false => e.message.chars().take(MAX_REASON).collect(),
            };
            if request.waiting_for.as_ref() != Some(&why) {
                tracing::warn!(%tenant, erasure = number, why, "an erasure is delayed; will retry");
                propose(services, SubjectCommand::Wait(tenant, number, why)).await?;
            }
            return Ok(false);
        }
    }

    async fn step(&self, request: &SubjectErasure, person: &mut Person<'_>) -> Result<(), Error> {
        let services = &self.services;
        let tenant = request.tenant;
        let number = request.number;
        let mut entry = Entry::of(services, request).await?;
        person.findings = entry.findings.clone();
        if request.step < ErasureStep::Verify {
            person.check_holds(&self.engine).boxed().await?;
        }
        let to = match request.step {
            ErasureStep::Find => {
                if !person.findings.traces.is_empty() {
                    // After a restore, they are compared with the recovered records.
                    rewrite::wait_for_silver(services, tenant, &person.subject()).boxed().await?;
                }
                // The day that will be built again must not pass its files to the day before.
                lakewright_marts::detach(services, tenant).await?;
                person.survey(&self.engine).boxed().await?;
                let findings = person.marts(&self.engine).with_reproducible().boxed().await?;
                person.findings = findings;
                if request::get(services, tenant, number)?.step != ErasureStep::Find {
                    return Ok(());
                }
                entry.findings = person.findings.clone();
                entry.write(services, true).await?;
                add_keys(services, tenant, number, &Vec::from_iter(entry.findings.keys)).await?;
                ErasureStep::Rewrite
            }
            ErasureStep::Rewrite => {
                rewrite::erase(services, tenant, &person.subject(), number).boxed().await?;
                ErasureStep::Rebuild
            }
            ErasureStep::Rebuild => {
                lakewright_marts::detach(services, tenant).await?;
                // Past days come first, because the current day of another mart can read them.
                let marts = person.marts(&self.engine);
                let mut untraced = marts.erase(number, gold::Days::Past, &[]).boxed().await?;
                let rebuilt = lakewright_marts::erase::rebuild(services, &self.engine, tenant)
                    .boxed()
                    .await?;
                untraced.extend(marts.erase(number, gold::Days::Current, &rebuilt).boxed().await?);
                lakewright_marts::erase::rebuild_gold_indexes(services, &self.engine, tenant)
                    .boxed()
                    .await?;
                entry.findings.untraced = untraced;
                entry.write(services, true).await?;
                ErasureStep::Purge
            }
            ErasureStep::Purge => {
                entry.findings.edited.clear();
                entry.rows.extend(report::rows_by_table(&rewritten(services, request)?));
                let saved = quotes::saved_items(&services.catalog, tenant, &person.subject())?;
                entry.findings.saved_items = entry.findings.saved_items.max(saved.len());
                entry.write(services, true).await?;
                quotes::delete_saved(services, saved).await?;
                self.purge(request, person).boxed().await?;
                ErasureStep::Verify
            }
            _ => return self.verify(request, person).boxed().await,
        };
        lakewright_storage::crash::point("erasure.step.done");
        propose(
            services,
            SubjectCommand::Advance { tenant, request: number, from: request.step, to },
        )
        .await
    }

    async fn purge(&self, request: &SubjectErasure, person: &Person<'_>) -> Result<(), Error> {
        let services = &self.services;
        let tenant = request.tenant;
        quotes::clear(services, request, &person.quotes()).await?;
        lakewright_catalog::archive::purge_runs(&services.catalog, tenant).await?;
        // The list comes first, so that the new snapshots and the backup need none of its files.
        let obsolete = objects::obsolete(services, tenant, &person.quotes()).await?;
        self.host.republish(tenant).await?;
        self.host.back_up().await?;
        objects::delete(services, &obsolete).await?;
        Ok(self.engine.segments().close(tenant).await?)
    }

    async fn verify(&self, request: &SubjectErasure, person: &Person<'_>) -> Result<(), Error> {
        let services = &self.services;
        let tenant = request.tenant;
        let number = request.number;
        self.engine.sweep_caches().await;
        let sinks = services.catalog.view().running_sinks(tenant)?;
        let has_paused = services.catalog.view().scan::<Sinks>(&tenant)?.len() > sinks.len();
        // A moved lake must erase from them, whereas those of a clone belong to the original.
        if has_paused && services.catalog.view().site()?.is_undecided() {
            return Err(Rejection::LakeUndecided.error(&[]));
        }
        for sink in sinks {
            Follower::synchronize(services, &self.engine, &sink).boxed().await.map_err(|e| {
                Error::new(
                    e.code,
                    format!("sink {} must be repaired or deleted: {}", sink.name, e.message),
                )
            })?;
        }
        let mentions = person.mentions();
        staged::check_inboxes(services, request, &mentions).await?;
        let detector = Arc::new(Detector::new(&person.key, &request.terms));
        let kept_uploads = staged::delete_uploads(services, request).await?
            + waiting::discard(&services.store, tenant, &detector).boxed().await?;

        let subject = person.subject();
        let matches = rewrite::find(services, tenant, &subject).await?;
        if let Some((layer, name)) = matches.tables.keys().next() {
            let from = ErasureStep::Verify;
            let to = ErasureStep::Rewrite;
            propose(services, SubjectCommand::Advance { tenant, request: number, from, to })
                .await?;
            let why =
                format!("the rescan found rows in {layer}.{name}, so the erasure is repeated");
            return Err(Error::new(ErrorCode::Conflict, why));
        }
        let records = records::search(services, &self.engine, tenant, &detector, BTreeSet::new())
            .boxed()
            .await?;
        let review = person.marts(&self.engine).review(Stage::After).boxed().await?;
        let checks = report::Checks {
            matches,
            rescan: rescan::rescan(services, tenant, &detector).boxed().await?,
            records,
            review,
            saved_items: person.findings.saved_items as u64,
            kept_uploads,
            backups: self.host.backups().await?,
            keeps_versions: services.store.keeps_versions().await.ok(),
            spared: subject.spared_tables(),
            untraced: person.findings.untraced.clone(),
        };
        let content = report::certificate(services, request, &detector, &checks)?;
        let signature = certificate::issue(services, request, &person.key, content).await?;
        lakewright_storage::crash::point("erasure.step.done");
        propose(services, SubjectCommand::Certify(tenant, number, signature)).await
    }
}

/// Deletes this node's unpacked search segments of tenants that erase someone, until it stops.
#[boxed]
pub async fn close_local_copies(services: Arc<Services>, engine: Arc<QueryEngine>) {
    let mut seen = 0;
    while tokio::time::timeout(COPY_CHECK, services.stop_fetching.cancelled()).await.is_err() {
        let counters = services.catalog.view().all::<ErasureCounters>().unwrap_or_default();
        let before = seen;
        for (tenant, counter) in counters {
            if counter.generation > before && engine.segments().close(tenant).await.is_ok() {
                seen = counter.generation.max(seen);
            }
        }
    }
}
