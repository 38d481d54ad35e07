//! Publishes each vector index as a Lance dataset under `tenant_id/type/version`.
//!
//! The catalog records nothing about datasets. The job compares the store with the indexes, so it
//! converges after a crash, a restore, a purge or a move to another node.

mod dataset;

use std::collections::BTreeMap;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_actors::runtime::background::panic_text;
use lakewright_actors::services::Services;
use lakewright_actors::services::jobs::{Cadence, TenantJob, after};
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{DroppedTables, Tables};
use lakewright_catalog::records::Alert;
use lakewright_proto::{Error, ErrorCode, Layer, TableId, TenantId, boxed};
use lakewright_query::access::Exposure;
use lakewright_query::{QueryEngine, QuerySession};
use lakewright_search::export::{Content, export};
use lakewright_search::row_values::RowValues;
use lakewright_search::{index_of, vectors_of};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::pack::SearchIndex;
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

/// An index that is to be published.
struct Wanted {
    index: SearchIndex,
    source: Source,
}

impl Wanted {
    fn is_met_by(&self, receipt: &Receipt, exposure: &Exposure) -> bool {
        receipt.source >= self.source && receipt.columns == exposure.columns
    }

    /// Reads the columns of the index's table.
    async fn values(&self, session: &QuerySession, columns: &[String]) -> Result<RowValues, Error> {
        if columns.is_empty() {
            return Ok(RowValues::new(&arrow_schema::Schema::empty())?);
        }
        let rows = session.indexed_rows(&self.index)?;
        let sql = rows.select(&Vec::from_iter(columns.iter().map(|name| rows.column(name))), None);
        let mut batches = session.run(session.plan(&sql).await?).await?;
        let mut values = RowValues::new(&batches.schema())?;
        while let Some(batch) = batches.try_next().await? {
            values.push(&batch)?;
        }
        Ok(values)
    }
}

/// Deletes an index's datasets if they have values that a mask now protects, because their replaced
/// versions would stay readable. Returns whether it did.
async fn withdraw(
    all: &[Dataset],
    index: &SearchIndex,
    exposure: &Exposure,
) -> Result<bool, Error> {
    let mut is_exposed = exposure.check(index).is_err();
    for dataset in all.iter().filter(|dataset| dataset.index == index.name) {
        // A column that is no longer published may be protected under another name.
        let may_be_protected = |name: &String| {
            exposure.protected.contains(name)
                || !exposure.protected.is_empty() && !exposure.columns.contains(name)
        };
        is_exposed |= dataset.columns().await?.iter().any(may_be_protected);
    }
    if is_exposed {
        delete_index(all, &index.name).await?;
    }
    Ok(is_exposed)
}

async fn delete_index(all: &[Dataset], index: &str) -> Result<(), Error> {
    for dataset in all.iter().filter(|dataset| dataset.index == index) {
        dataset.delete(|_, _| true).await?;
    }
    Ok(())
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
    fn wanted(&self, tenant: TenantId) -> Result<BTreeMap<String, Wanted>, Error> {
        let packs = self.engine.packs(tenant)?;
        let mut wanted = BTreeMap::new();
        let view = self.services.catalog.view();
        let table = |name: &str| view.table_by_name(tenant, Layer::Platinum, name);
        let indexes = packs.iter().flat_map(|pinned| pinned.pack.search());
        for index in indexes.filter(|index| self.is_enabled && index.model.is_some()) {
            // The masks of a dropped table are unknown.
            if index.layer == Layer::Gold
                && view.table_by_name(tenant, index.layer, &index.table)?.is_none()
            {
                continue;
            }
            if let Some((chunks, vectors)) =
                table(&index.name)?.zip(table(&vectors_of(&index.name))?)
            {
                let version = chunks.version.max(vectors.version);
                let source = (self.services.cluster.incarnation, version);
                wanted.insert(index.name.clone(), Wanted { index: index.clone(), source });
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
        let all = Dataset::all(&self.services.store, tenant).await?;
        let mut publications = Vec::new();
        for (index, wanted) in self.wanted(tenant)? {
            let Some((dataset, receipt)) = newest(&all, &index).await? else { continue };
            let (version, at) = dataset.latest().unwrap_or_default();
            let session = self.engine.session(tenant, None)?;
            let exposure = session.exposure(&wanted.index).await;
            let is_current = exposure.is_ok_and(|exposure| wanted.is_met_by(&receipt, &exposure));
            let uri = dataset.store.to_string();
            publications.push(Publication {
                index,
                uri,
                version,
                rows: receipt.rows,
                width: receipt.width,
                is_current,
                at,
            });
        }
        Ok(publications)
    }

    /// Publishes a tenant's changed indexes, and deletes the datasets of those that are gone.
    #[boxed]
    pub async fn publish(&self, tenant: TenantId) -> Result<(), Error> {
        let services = &self.services;
        let _held = lock(services, tenant).await;
        self.check_store().await?;
        let generation = services.catalog.view().erasure_generation(&tenant)?;
        let all = Dataset::all(&services.store, tenant).await?;
        let wanted = self.wanted(tenant)?;
        for dataset in &all {
            if !wanted.contains_key(&dataset.index) {
                dataset.delete(|_, _| true).await?;
            }
        }
        let mut outcome = Ok(());
        for (index, wanted) in wanted {
            if let Err(e) = self.publish_index(tenant, &wanted, &all).boxed().await {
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
        wanted: &Wanted,
        all: &[Dataset],
    ) -> Result<(), Error> {
        let index = wanted.index.name.as_str();
        let source = wanted.source;
        let session = self.engine.session(tenant, None)?;
        let exposure = match session.exposure(&wanted.index).await {
            // A published column that was renamed may have been masked since.
            Err(e)
                if matches!(
                    e.code,
                    ErrorCode::InvalidArgument | ErrorCode::NotFound | ErrorCode::Unmet
                ) =>
            {
                delete_index(all, index).await?;
                return Err(e);
            }
            exposure => exposure?,
        };
        let all = if withdraw(all, &wanted.index, &exposure).await? { &[] } else { all };
        exposure.check(&wanted.index)?;
        if newest(all, index).await?.is_some_and(|(_, last)| wanted.is_met_by(&last, &exposure)) {
            return Ok(());
        }
        let open = session.search_index(index).await?;
        // An index that has lost all its rows has no model version, and its dataset becomes empty.
        let last = all.iter().rfind(|dataset| dataset.index == index && dataset.latest().is_some());
        let model = open.model.as_ref().map(|(_, version)| version).or(last.map(|d| &d.model));
        let Some(model) = model else { return Ok(()) };
        let dataset = Dataset::list(&self.services.store, tenant, index, model).await?;
        let present = dataset.objects.keys().cloned().collect();
        let dir = self.engine.options().temp_dir.join("segments");
        dataset.add_columns(&exposure.columns).await?;
        let values = wanted.values(&session, &exposure.columns).await?;
        let content = Content { index: Arc::clone(&open.index), values };
        // Lance panics on some damaged manifests, which must not affect the other indexes.
        let new =
            AssertUnwindSafe(export(dir, &dataset.store, &present, content)).catch_unwind().await;
        let new = new.map_err(|panic| {
            let why = format!("{}; delete {} if it is damaged", panic_text(&panic), dataset.store);
            Error::new(ErrorCode::Internal, why)
        })??;
        let rows = new.rows;
        let width = new.width;
        let columns = exposure.columns;
        let receipt = Receipt { source, rows, width, files: new.files, columns };
        dataset.put_receipt(new.version, &receipt).await?;
        tracing::info!(%tenant, index, version = new.version, rows = new.rows, "published a Lance dataset");
        Ok(())
    }

    /// Deletes expired versions and the datasets of replaced models. Returns whether any remain.
    async fn clean(&self, tenant: TenantId, horizon: i64) -> Result<bool, Error> {
        let _held = lock(&self.services, tenant).await;
        self.check_store().await?;
        let all = Dataset::all(&self.services.store, tenant).await?;
        let mut has_more = false;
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
