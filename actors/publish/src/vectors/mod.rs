//! Publishes each vector index as a Lance dataset under `tenant_id/type/version`.
//!
//! The catalog records nothing about datasets. The job compares the store with the indexes, so it
//! converges after a crash, a restore, a purge or a move to another node.

mod dataset;

use std::collections::BTreeMap;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt as _;
use lakewright_actors::runtime::background::panic_text;
use lakewright_actors::services::jobs::{after, Cadence, TenantJob};
use lakewright_actors::services::Services;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{DroppedTables, Tables};
use lakewright_catalog::records::Alert;
use lakewright_catalog::Read as _;
use lakewright_proto::{boxed, Error, ErrorCode, Layer, TableId, TenantId};
use lakewright_query::QueryEngine;
use lakewright_search::export::export;
use lakewright_search::{index_of, vectors_of};
use lakewright_storage::clock::cluster_us;
use tokio::sync::OwnedMutexGuard;
use uuid::Uuid;

use dataset::{Dataset, Receipt, Source};

/// The consecutive failures that raise an alert.
const ALERT_AFTER: u32 = 3;

/// Publishes the vector indexes of tenants.
#[derive(Clone)]
pub struct LancePublisher {
    /// The node's services.
    pub services: Arc<Services>,
    /// Opens the indexes.
    pub engine: Arc<QueryEngine>,
    /// If false, datasets are deleted, because they would keep deleted rows.
    pub is_enabled: bool,
    /// The minimum interval between automatic publications.
    pub publish_every: Duration,
    /// How long a replaced version stays readable.
    pub keep_versions: Duration,
}

/// The published state of an index.
#[derive(Clone, Debug)]
pub struct Publication {
    /// The index.
    pub index: String,
    /// The URL of the dataset.
    pub uri: String,
    /// The latest Lance version.
    pub version: u64,
    /// Live rows.
    pub rows: u64,
    /// Dimensions of a vector.
    pub width: usize,
    /// Whether the index is unchanged since.
    pub is_current: bool,
    /// Microseconds since 1970.
    pub at: i64,
}

/// Serializes this node's changes to a tenant's datasets.
async fn lock(services: &Services, tenant: TenantId) -> OwnedMutexGuard<()> {
    services.rebuilds.hold(TableId(Uuid::new_v5(&tenant.0, b"lance"))).await
}

async fn delete_all(services: &Services, tenant: TenantId) -> Result<u64, Error> {
    let mut deleted = 0;
    for dataset in Dataset::all(&services.store, tenant).await? {
        deleted += dataset.delete(|_, _| true).await? as u64;
    }
    Ok(deleted)
}

/// Deletes all versions of a tenant's datasets and returns the number of objects. The job publishes
/// the live rows again after the tenant's next change.
#[boxed]
pub async fn purge(services: &Services, tenant: TenantId) -> Result<u64, Error> {
    let _held = lock(services, tenant).await;
    services.check_store().await?;
    delete_all(services, tenant).boxed().await
}

impl LancePublisher {
    /// Returns the indexes to publish. An index that no pinned pack defines is not updated any more.
    fn wanted(&self, tenant: TenantId) -> Result<BTreeMap<String, Source>, Error> {
        let (packs, mut wanted) = (self.engine.packs(tenant)?, BTreeMap::new());
        let view = self.services.catalog.view();
        let table = |name: &str| view.table_by_name(tenant, Layer::Platinum, name);
        let indexes = packs.iter().flat_map(|pinned| pinned.pack.search());
        for index in indexes.filter(|index| self.is_enabled && index.model.is_some()) {
            if let Some((chunks, vectors)) =
                table(&index.name)?.zip(table(&vectors_of(&index.name))?)
            {
                let version = chunks.version.max(vectors.version);
                wanted.insert(index.name.clone(), (self.services.cluster.incarnation, version));
            }
        }
        Ok(wanted)
    }

    /// Fails if the store is unavailable or belongs to a cluster that was restored elsewhere.
    async fn check_store(&self) -> Result<(), Error> {
        self.services.outages.check().map_err(|why| Error::new(ErrorCode::Unavailable, why))?;
        self.services.check_store().await
    }

    /// Lists a tenant's published indexes.
    #[boxed]
    pub async fn list(&self, tenant: TenantId) -> Result<Vec<Publication>, Error> {
        let _held = lock(&self.services, tenant).await;
        let (all, mut found) = (Dataset::all(&self.services.store, tenant).await?, Vec::new());
        for (index, source) in self.wanted(tenant)? {
            let Some((dataset, receipt)) = newest(&all, &index).await? else { continue };
            let (version, at) = dataset.latest().unwrap_or_default();
            let (uri, is_current) = (dataset.store.to_string(), receipt.source >= source);
            found.push(Publication {
                index,
                uri,
                version,
                rows: receipt.rows,
                width: receipt.width,
                is_current,
                at,
            });
        }
        Ok(found)
    }

    /// Publishes a tenant's changed indexes, and deletes the datasets of those that are gone.
    #[boxed]
    pub async fn publish(&self, tenant: TenantId) -> Result<(), Error> {
        let services = &self.services;
        let _held = lock(services, tenant).await;
        self.check_store().await?;
        let generation = services.catalog.view().erasure_generation(&tenant)?;
        let (all, wanted) = (Dataset::all(&services.store, tenant).await?, self.wanted(tenant)?);
        for dataset in &all {
            if !wanted.contains_key(&dataset.index) {
                dataset.delete(|_, _| true).await?;
            }
        }
        let mut outcome = Ok(());
        for (index, source) in wanted {
            if let Err(e) = self.publish_index(tenant, &index, source, &all).boxed().await {
                let why = format!("cannot publish index {index} as a Lance dataset: {}", e.message);
                outcome = Err(Error::new(e.code, why));
            }
        }
        // Another node may have purged the datasets while this one wrote rows that it read before.
        if services.catalog.view().erasure_generation(&tenant)? != generation {
            delete_all(services, tenant).await?;
            return Err(Error::new(
                ErrorCode::Unavailable,
                "an erasure interrupted the publication; try again",
            ));
        }
        outcome
    }

    async fn publish_index(
        &self,
        tenant: TenantId,
        index: &str,
        source: Source,
        all: &[Dataset],
    ) -> Result<(), Error> {
        if newest(all, index).await?.is_some_and(|(_, receipt)| receipt.source >= source) {
            return Ok(());
        }
        let open = self.engine.session(tenant, None)?.search_index(index).await?;
        // An index that has lost all its rows has no model version, and its dataset becomes empty.
        let last = all.iter().rfind(|dataset| dataset.index == index && dataset.latest().is_some());
        let model = open.model.as_ref().map(|(_, version)| version).or(last.map(|d| &d.model));
        let Some(model) = model else { return Ok(()) };
        let dataset = Dataset::list(&self.services.store, tenant, index, model).await?;
        let present = dataset.objects.keys().cloned().collect();
        let dir = self.engine.options().temp_dir.join("segments");
        // Lance panics on some damaged manifests, which must not affect the other indexes.
        let new = AssertUnwindSafe(export(dir, &dataset.store, &present, &open.index))
            .catch_unwind()
            .await;
        let new = new.map_err(|panic| {
            let why = format!("{}; delete {} if it is damaged", panic_text(&panic), dataset.store);
            Error::new(ErrorCode::Internal, why)
        })??;
        let receipt = Receipt { source, rows: new.rows, width: new.width, files: new.files };
        dataset.put_receipt(new.version, &receipt).await?;
        tracing::info!(%tenant, index, version = new.version, rows = new.rows, "published a Lance dataset");
        Ok(())
    }

    /// Deletes expired versions and the datasets of replaced models. Returns whether any remain.
    async fn clean(&self, tenant: TenantId, horizon: i64) -> Result<bool, Error> {
        let _held = lock(&self.services, tenant).await;
        self.check_store().await?;
        let (all, mut has_more) = (Dataset::all(&self.services.store, tenant).await?, false);
        for dataset in &all {
            match newest(&all, &dataset.index).await? {
                Some((new, _)) if new.model == dataset.model => {
                    has_more |= dataset.clean(horizon).await?
                }
                Some((new, _))
                    if new.objects.values().any(|at| *at < horizon)
                        && dataset.objects.values().all(|at| *at < horizon) =>
                {
                    dataset.delete(|_, _| true).await?;
                }
                _ => has_more = true,
            }
        }
        Ok(has_more)
    }
}

/// Returns the complete dataset with the newest state of an index.
async fn newest<'a>(
    all: &'a [Dataset],
    index: &str,
) -> Result<Option<(&'a Dataset, Receipt)>, Error> {
    let mut complete = Vec::new();
    for dataset in all {
        if dataset.index == index {
            complete.extend(dataset.latest_receipt().await?.map(|receipt| (dataset, receipt)));
        }
    }
    Ok(complete.into_iter().max_by_key(|(_, receipt)| receipt.source))
}

/// A tenant's scheduling state.
#[derive(Default)]
pub struct Progress {
    /// When replaced versions are next looked for.
    clean_at: Option<i64>,
    failures: u32,
}

impl TenantJob for LancePublisher {
    type State = Progress;

    fn name(&self) -> &'static str {
        "lance"
    }

    fn cadence(&self) -> Cadence {
        Cadence {
            start_after: self.publish_every,
            min_interval: self.publish_every,
            max_tenants: 2,
        }
    }

    fn applies(&self, tenant: TenantId) -> Result<bool, Error> {
        let view = self.services.catalog.view();
        let tables = view.scan::<Tables>(&(tenant, Layer::Platinum))?;
        Ok(tables.iter().any(|(_, table)| index_of(&table.name).is_some())
            || view
                .all::<DroppedTables>()?
                .iter()
                .any(|(_, t)| t.tenant_id == tenant && t.layer == Layer::Platinum))
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, state: &mut Progress) -> Result<Option<i64>, Error> {
        let published = self.publish(tenant).boxed().await;
        if let Err(e) = &published {
            state.failures = state.failures.saturating_add(1);
            if state.failures == ALERT_AFTER {
                let message = format!("the Lance datasets are out of date: {}", e.message);
                let alert = Alert::new(tenant, "lance_failed", "lance", message);
                self.services.catalog.propose("node", Command::RaiseAlert(alert)).await?;
            }
        } else {
            state.failures = 0;
        }
        // One failing index must not keep the replaced versions of the others.
        let now = cluster_us();
        if state.clean_at.is_none_or(|at| at <= now) {
            let has_more = self.clean(tenant, now - after(0, self.keep_versions)).boxed().await?;
            state.clean_at = has_more.then(|| after(now, self.keep_versions));
        }
        published.map(|()| state.clean_at)
    }
}
