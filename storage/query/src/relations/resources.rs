//! What the queries of a node share: the catalog, the caches, and the budgets for memory and disk.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use datafusion::execution::SessionState;
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::{AccessRules, LineageKey};
use lakewright_catalog::{Catalog, ManifestCache, Read, ReadCache};
use lakewright_proto::{Error, ErrorCode, Layer, TenantId};
use lakewright_search::embed::Embedder;
use lakewright_search::segments::Segments;
use lakewright_storage::cache::Cache;
use lakewright_storage::deletion_vector::DeletedRows;
use object_store::ObjectStore;
use parking_lot::Mutex;

use crate::execution::cluster::Cluster;
use crate::execution::log;
use crate::execution::memory::budget::{Disk, DiskShare, Memory};
use crate::execution::opaque::Opaque;
use crate::execution::table::columns::ColumnCache;
use crate::execution::table::deletes::CachedDeletes;
use crate::execution::table::disk_cache::DiskCache;
use crate::execution::table::footers::Footers;
use crate::execution::table::snapshots::Snapshots;
use crate::relations::access::{Access, Derivation, Rights};
use crate::relations::activity::Activity;
use crate::relations::client::session_settings::SessionSettings;
use crate::relations::keys::KeyCache;
use crate::relations::marts::{LoadedPack, Overlay, Shapes};
use crate::relations::options::QueryOptions;
use crate::relations::passport::Passport;
use crate::relations::scope::{Scope, TableOverrides};
use crate::relations::tables::lineage::TableLineage;
use crate::relations::views::ViewScope;

/// The `system` tables that not every user who can query may read. Sessions hide them by default,
/// because all such users can read the results of stored SQL, such as a mart.
pub(crate) const RESTRICTED: &[&str] = &["users", "audit", "access_log"];

/// Parameters for opening a session.
#[derive(Clone, Debug)]
pub struct SessionRequest<'a> {
    /// The catalog version to read. Defaults to the current version.
    pub version: Option<u64>,
    /// The `system` tables that are hidden from the caller. Defaults to all restricted tables.
    pub hidden: &'a [&'static str],
    /// What a restricted user can read. By default, the session reads all data.
    pub rights: Option<Arc<Rights>>,
    /// The first schema on the search path.
    pub first: Option<Layer>,
    /// The passport of the client's last query, shown in `system.passport`.
    pub last: Option<Arc<Passport>>,
    /// The user and their session settings.
    pub session_settings: SessionSettings,
    /// Silver tables that override those in the catalog.
    pub overrides: Option<Arc<TableOverrides>>,
    /// The value of `now()`, in microseconds since 1970. Defaults to the session's creation time.
    pub now_us: Option<i64>,
    /// Parallel partitions per query. Defaults to the node's setting. Each partition needs separate
    /// memory for sorting and grouping.
    pub partitions: Option<usize>,
}

impl Default for SessionRequest<'_> {
    fn default() -> Self {
        Self {
            version: None,
            hidden: RESTRICTED,
            rights: None,
            first: None,
            last: None,
            session_settings: SessionSettings::default(),
            overrides: None,
            now_us: None,
            partitions: None,
        }
    }
}

/// The idle time after which a tenant's runtime is dropped.
const IDLE: Duration = Duration::from_secs(600);

/// The template from which a tenant's sessions are cloned.
pub(crate) struct SessionTemplate {
    /// The tenant's slug when the template was built.
    pub(crate) slug: String,
    pub(crate) state: Opaque<SessionState>,
    pub(crate) disk: DiskShare,
    pub(crate) used: Instant,
}

impl SessionTemplate {
    /// Open sessions and running queries hold a reference to the runtime, which keeps it active.
    fn is_idle(&self, now: Instant) -> bool {
        now.saturating_duration_since(self.used) > IDLE
            && Arc::strong_count(self.state.runtime_env()) == 1
    }
}

/// The usage and limit of a node resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget {
    /// The resource's name in metrics.
    pub name: &'static str,
    /// Bytes in use.
    pub used: u64,
    /// The limit in bytes.
    pub limit: u64,
}

/// Resources shared by all tenants.
pub(crate) struct Node {
    pub(crate) memory: Arc<Memory>,
    pub(crate) disk: Arc<Disk>,
    pub(crate) footers: Arc<Footers>,
    pub(crate) disk_cache: Arc<DiskCache>,
    pub(crate) columns: Arc<ColumnCache>,
    pub(crate) deletes: Arc<CachedDeletes>,
}

/// What all sessions of a node share. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Resources {
    activity: Arc<Activity>,
    catalog: Catalog,
    pub(crate) store: Arc<dyn ObjectStore>,
    pub(crate) options: Arc<QueryOptions>,
    deletes: Arc<dyn DeletedRows>,
    manifests: Arc<ManifestCache>,
    keys: Arc<KeyCache>,
    snapshots: Arc<Snapshots>,
    segments: Arc<Segments>,
    pub(crate) shapes: Arc<Shapes>,
    /// The origins of marts' columns, by tenant, catalog version and a digest of the mart and its reader.
    pub(crate) derivations: Arc<Cache<(TenantId, u64, u128), Derivation>>,
    pub(crate) lineages: Arc<Cache<LineageKey, Arc<TableLineage>>>,
    pub(crate) cluster: Arc<Cluster>,
    /// Caches each tenant's slug and the oldest readable catalog version.
    known: Arc<ReadCache<TenantId, (String, u64, bool)>>,
    pub(crate) rules: Arc<ReadCache<(TenantId, u64), Arc<AccessRules>>>,
    pub(crate) node: Arc<Node>,
    /// The templates of recently active tenants.
    pub(crate) tenants: Arc<Mutex<HashMap<TenantId, SessionTemplate>>>,
}

impl Resources {
    /// Creates the caches and budgets of a node.
    pub(crate) fn new(
        catalog: Catalog,
        store: Arc<dyn ObjectStore>,
        options: QueryOptions,
        deletes: Arc<dyn DeletedRows>,
        manifests: Arc<ManifestCache>,
    ) -> Self {
        let embedder =
            Embedder::new(options.embeddings.clone(), Arc::clone(&store), options.model_cache);
        let keys = Arc::new(KeyCache::new(options.key_cache));
        let segments = Arc::new(Segments::new(
            options.temp_dir.join("segments"),
            options.search_cache,
            embedder,
        ));
        let deletes = Arc::new(CachedDeletes::new(deletes, options.delete_cache));
        let cache_dir = options.temp_dir.join("cache");
        let columns = ColumnCache::new(options.column_cache, options.batch_rows, catalog.clone());
        let node = Node {
            columns: Arc::new(columns),
            disk_cache: Arc::new(DiskCache::new(cache_dir, options.disk_cache, catalog.clone())),
            memory: Memory::new(options.memory),
            disk: Disk::new(options.spill),
            footers: Arc::new(Footers::new(options.footer_cache)),
            deletes: Arc::clone(&deletes),
        };
        Self {
            activity: Arc::new(Activity::new(options.node, catalog.clone(), Arc::clone(&store))),
            catalog,
            store,
            shapes: Arc::new(Shapes::new(options.key_cache)),
            derivations: Arc::new(Cache::new(options.key_cache)),
            lineages: Arc::new(Cache::new(options.key_cache)),
            options: Arc::new(options),
            deletes,
            manifests,
            keys,
            snapshots: Arc::default(),
            segments,
            cluster: Arc::default(),
            known: Arc::default(),
            rules: Arc::default(),
            node: Arc::new(node),
            tenants: Arc::default(),
        }
    }

    /// Returns the search indexes that are open on this node.
    pub(crate) fn segments(&self) -> &Arc<Segments> {
        &self.segments
    }

    /// Returns the access log and the running queries.
    pub(crate) fn activity(&self) -> &Arc<Activity> {
        &self.activity
    }

    /// Returns the catalog.
    pub(crate) fn catalog(&self) -> &Catalog {
        &self.catalog
    }

    /// Returns the query options.
    pub(crate) fn options(&self) -> &QueryOptions {
        &self.options
    }

    /// Returns the usage and limit of each shared resource.
    pub(crate) fn budgets(&self) -> [Budget; 10] {
        let budget = |name, (used, limit)| Budget { name, used, limit };
        let cached = |used: usize, limit: usize| (used as u64, limit as u64);
        let [search_memory, search_disk] = self.segments.budgets();
        [
            budget("cache_search", search_memory),
            budget("search_disk", search_disk),
            budget("cache_models", self.segments.embedder().budget()),
            budget("cache_pack_keys", self.keys.budget()),
            budget("query_memory", self.node.memory.used()),
            budget("query_spill", self.node.disk.used()),
            budget("disk_cache", (self.node.disk_cache.used(), self.options.disk_cache)),
            budget("cache_columns", cached(self.node.columns.bytes(), self.options.column_cache)),
            budget("cache_footers", cached(self.node.footers.bytes(), self.options.footer_cache)),
            budget("cache_deletions", cached(self.node.deletes.bytes(), self.options.delete_cache)),
        ]
    }

    /// Drops the runtimes of idle tenants and returns how many remain. Called periodically by the
    /// node.
    pub(crate) fn drop_idle(&self, now: Instant) -> usize {
        let mut tenants = self.tenants.lock();
        tenants.retain(|_, base| !base.is_idle(now));
        tenants.len()
    }

    /// Deletes expired and erased data from the caches of rows. Called periodically by the node.
    pub(crate) async fn sweep_caches(&self) {
        let disk = Arc::clone(&self.node.disk_cache);
        let columns = Arc::clone(&self.node.columns);
        let sweep = move || {
            columns.sweep();
            disk.sweep();
        };
        if let Err(e) = tokio::task::spawn_blocking(sweep).await {
            tracing::warn!(target: log::ENGINE, error = %e, "cannot sweep the caches");
        }
    }

    /// Records the start of a client query, so that busy tenants can pause for it.
    pub(crate) fn record_query_start(&self, tenant: TenantId) {
        self.options.shares.record_query_start(tenant, Instant::now());
    }

    /// Returns the current catalog version.
    pub(crate) fn version(&self) -> Result<u64, Error> {
        self.catalog.view().version().map_err(Error::from)
    }

    /// Returns a stored pack version, or `None` if it is missing or invalid.
    pub(crate) fn pack(&self, hash: &str) -> Result<Option<Arc<LoadedPack>>, Error> {
        Ok(self.keys.pack(&self.catalog, hash)?)
    }

    /// Returns a tenant's pinned packs, ordered by name.
    pub(crate) fn packs(&self, tenant: TenantId) -> Result<Arc<[Arc<LoadedPack>]>, Error> {
        Ok(self.keys.pinned(&self.catalog, tenant)?)
    }

    /// Returns what a session with the given parameters can see.
    pub(crate) fn scope(
        &self,
        tenant: TenantId,
        request: SessionRequest<'_>,
    ) -> Result<Scope, Error> {
        let SessionRequest {
            version,
            hidden,
            rights,
            first,
            last,
            session_settings,
            overrides,
            now_us,
            partitions,
        } = request;
        let read = || {
            let view = self.catalog.view();
            let planned = || self.catalog.planned_tenants().get(tenant);
            let Some(record) = view.get::<Tenants>(&tenant)?.or_else(planned) else {
                return Ok(None);
            };
            let oldest = view.cluster()?.map_or(0, |c| c.oldest_readable);
            let oldest = oldest.max(view.erasure_floor(&tenant)?);
            let is_migrated = record.is_migrated();
            Ok::<_, Error>(Some((record.slug, oldest, is_migrated)))
        };
        let cached = self.known.get(self.catalog.store(), tenant, read)?;
        let (slug, oldest, is_migrated) =
            cached.ok_or_else(|| Error::new(ErrorCode::NotFound, "the tenant does not exist"))?;
        // Read last, so that the current version is never older than the oldest readable one.
        let current = self.version()?;
        let version = version.unwrap_or(current);
        if version > current {
            let message = format!(
                "this node is at catalog version {current}, but the query requires version \
                 {version}; try again"
            );
            return Err(Error::new(ErrorCode::Unavailable, message));
        }
        if version < oldest {
            let message = format!(
                "snapshot {version} has expired and its files were deleted; the available \
                 snapshots are {oldest} to {current}"
            );
            return Err(Error::new(ErrorCode::Unmet, message));
        }
        // A table can commit with its rules, so these must not be older than the version.
        let mut rights = rights.map(|rights| self.renewed(tenant, rights)).transpose()?;
        let overlay = Overlay::new(now_us, partitions, overrides.is_some());
        // Definitions can too, so they are read between two equal readings of the rules.
        while let Some(before) = rights.clone() {
            let packs = self.packs(tenant)?;
            let after = self.renewed(tenant, Arc::clone(&before))?;
            if Arc::ptr_eq(&before, &after) {
                overlay.packs.get_or_init(|| packs);
                break;
            }
            rights = Some(after);
        }
        Ok(Scope {
            catalog: self.catalog.clone(),
            store: self.store.clone(),
            deletes: self.deletes.clone(),
            manifests: self.manifests.clone(),
            options: self.options.within(session_settings.timeout),
            tenant,
            slug,
            is_migrated,
            resources: self.clone(),
            views: ViewScope::default(),
            definitions: None,
            overlay,
            search: session_settings.search(first),
            session_settings: Arc::new(session_settings),
            version,
            hidden: hidden.into(),
            access: Access::new(rights),
            last,
            keys: self.keys.clone(),
            overrides: overrides.unwrap_or_default(),
            snapshots: self.snapshots.clone(),
            segments: Arc::clone(&self.segments),
        })
    }
}
