//! The query engine. Each tenant has its own runtime and a share of the node's memory and disk.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use datafusion::catalog::{CatalogProviderList, MemoryCatalogProviderList};
use datafusion::common::config::SpillCompression;
use datafusion::execution::cache::cache_manager::CacheManagerConfig;
use datafusion::execution::disk_manager::{DiskManagerBuilder, DiskManagerMode};
use datafusion::execution::memory_pool::{FairSpillPool, TrackConsumersPool};
use datafusion::execution::object_store::ObjectStoreUrl;
use datafusion::execution::runtime_env::{RuntimeEnv, RuntimeEnvBuilder};
use datafusion::execution::{FunctionRegistry as _, SessionState, SessionStateBuilder};
use datafusion::prelude::SessionConfig;
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::AccessRules;
use lakewright_catalog::{Catalog, ManifestCache, Read, ReadCache};
use lakewright_proto::{boxed, Error, ErrorCode, Layer, Release, TenantId};
use lakewright_search::embed::Embedder;
use lakewright_search::segments::Segments;
use lakewright_sql::{functions, rules};
use lakewright_storage::deletion_vector::DeletedRows;
use object_store::ObjectStore;
use parking_lot::Mutex;

use super::access::{Access, Rights};
use super::activity::Activity;
use super::client::{self, SessionSettings};
use super::distributed::Cluster;
use super::execution::physical_rules;
use super::failure::query_error;
use super::marts::{LoadedPack, Overlay, Shapes};
use super::memory::budget::{Disk, DiskShare, Memory, Share, Shared};
use super::memory::sorts::SortPool;
use super::opaque::Opaque;
use super::options::QueryOptions;
use super::passport::Passport;
use super::session::QuerySession;
use super::table::columns::{ColumnCache, MartSession};
use super::table::deletes::CachedDeletes;
use super::table::disk_cache::DiskCache;
use super::table::footers::Footers;
use super::table::keys::KeyCache;
use super::table::resolve::{Scope, TableOverrides, TenantCatalog, SEARCH_PATH};
use super::table::scan::STORE_URL;
use super::table::snapshots::Snapshots;
use super::views::ViewScope;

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
struct SessionTemplate {
    /// The tenant's slug when the template was built.
    slug: String,
    state: Opaque<SessionState>,
    disk: DiskShare,
    used: Instant,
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
struct Node {
    memory: Arc<Memory>,
    disk: Arc<Disk>,
    footers: Arc<Footers>,
    disk_cache: Arc<DiskCache>,
    columns: Arc<ColumnCache>,
    deletes: Arc<CachedDeletes>,
}

/// Creates query sessions. Cheap to clone.
#[derive(Clone)]
pub struct QueryEngine {
    activity: Arc<Activity>,
    catalog: Catalog,
    store: Arc<dyn ObjectStore>,
    options: Arc<QueryOptions>,
    deletes: Arc<dyn DeletedRows>,
    manifests: Arc<ManifestCache>,
    keys: Arc<KeyCache>,
    snapshots: Arc<Snapshots>,
    segments: Arc<Segments>,
    pub(crate) shapes: Arc<Shapes>,
    pub(crate) cluster: Arc<Cluster>,
    /// Caches each tenant's slug and the oldest readable catalog version.
    known: Arc<ReadCache<TenantId, (String, u64, Release)>>,
    pub(crate) rules: Arc<ReadCache<TenantId, Arc<AccessRules>>>,
    node: Arc<Node>,
    /// The templates of recently active tenants.
    tenants: Arc<Mutex<HashMap<TenantId, SessionTemplate>>>,
}

impl QueryEngine {
    /// Creates an engine over a catalog and an object store.
    pub fn new(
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
    pub fn segments(&self) -> &Arc<Segments> {
        &self.segments
    }

    /// Returns the access log and the running queries.
    pub fn activity(&self) -> &Arc<Activity> {
        &self.activity
    }

    /// Returns the catalog.
    pub fn catalog(&self) -> &Catalog {
        &self.catalog
    }

    /// Returns the query options.
    pub fn options(&self) -> &QueryOptions {
        &self.options
    }

    /// Returns the usage and limit of each shared resource.
    pub fn budgets(&self) -> [Budget; 10] {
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
    pub fn drop_idle(&self, now: Instant) -> usize {
        let mut tenants = self.tenants.lock();
        tenants.retain(|_, base| !base.is_idle(now));
        tenants.len()
    }

    /// Deletes expired and erased data from the caches of rows. Called periodically by the node.
    #[boxed]
    pub async fn sweep_caches(&self) {
        let (disk, columns) = (Arc::clone(&self.node.disk_cache), Arc::clone(&self.node.columns));
        let sweep = move || {
            columns.sweep();
            disk.sweep();
        };
        if let Err(e) = tokio::task::spawn_blocking(sweep).await {
            tracing::warn!(error = %e, "cannot sweep the caches");
        }
    }

    /// Records the start of a client query, so that busy tenants can pause for it.
    pub fn record_query_start(&self, tenant: TenantId) {
        self.options.shares.record_query_start(tenant, Instant::now());
    }

    /// Returns the current catalog version.
    pub fn version(&self) -> Result<u64, Error> {
        self.catalog.view().version().map_err(Error::from)
    }

    /// Returns a stored pack version, or `None` if it is missing or invalid.
    pub fn pack(&self, hash: &str) -> Result<Option<Arc<LoadedPack>>, Error> {
        Ok(self.keys.pack(&self.catalog, hash)?)
    }

    /// Returns a tenant's pinned packs, ordered by name.
    pub fn packs(&self, tenant: TenantId) -> Result<Arc<[Arc<LoadedPack>]>, Error> {
        Ok(self.keys.pinned(&self.catalog, tenant)?)
    }

    /// Opens a session at a catalog version, or at the current one for `None`. Fails if this node
    /// has not applied that version yet, because results would be incomplete.
    pub fn session(&self, tenant: TenantId, version: Option<u64>) -> Result<QuerySession, Error> {
        self.session_without(tenant, version, RESTRICTED)
    }

    /// Like [`Self::session`], but hides only the given `system` tables.
    pub fn session_without(
        &self,
        tenant: TenantId,
        version: Option<u64>,
        hidden: &[&'static str],
    ) -> Result<QuerySession, Error> {
        self.open(tenant, SessionRequest { version, hidden, ..SessionRequest::default() })
    }

    /// Opens a session with the given parameters.
    pub fn open(
        &self,
        tenant: TenantId,
        request: SessionRequest<'_>,
    ) -> Result<QuerySession, Error> {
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
            let Some(record) = view.get::<Tenants>(&tenant)? else { return Ok(None) };
            let oldest = view.cluster()?.map_or(0, |c| c.oldest_readable);
            let oldest = oldest.max(view.erasure_floor(&tenant)?);
            Ok::<_, Error>(Some((record.slug, oldest, view.compatibility(tenant)?)))
        };
        let known = self.known.get(self.catalog.store(), tenant, read)?;
        let (slug, oldest, compatibility) =
            known.ok_or_else(|| Error::new(ErrorCode::NotFound, "the tenant does not exist"))?;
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
        let scope = Scope {
            catalog: self.catalog.clone(),
            store: self.store.clone(),
            deletes: self.deletes.clone(),
            manifests: self.manifests.clone(),
            options: self.options.within(session_settings.timeout),
            tenant,
            slug,
            compatibility,
            engine: self.clone(),
            views: ViewScope::default(),
            definitions: None,
            overlay: Overlay::new(now_us, partitions, overrides.is_some()),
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
        };
        self.session_of(scope)
    }

    /// Opens the session that resolves names in `scope`.
    pub(crate) fn session_of(&self, scope: Scope) -> Result<QuerySession, Error> {
        let slug = scope.slug.clone();
        let catalogs = MemoryCatalogProviderList::new();
        catalogs.register_catalog(slug.clone(), Arc::new(TenantCatalog(scope.clone())));
        // Clone the template, because registering all functions costs more than a small query.
        let (template, disk) = self.base(scope.tenant, &slug)?;
        let mut state = SessionState::clone(&template);
        state.register_catalog_list(Arc::new(catalogs));
        if let Some(partitions) = scope.overlay.partitions {
            state.config_mut().options_mut().execution.target_partitions = partitions;
        }
        if scope.overlay.caches_as_mart {
            state.config_mut().set_extension(Arc::new(MartSession));
        }
        client::begin(&mut state, &scope).map_err(|e| query_error(&e))?;
        // Fix the value of now().
        state.mark_start_execution();
        if let Some(now) = chrono::DateTime::from_timestamp_micros(scope.overlay.now_us) {
            state.execution_props_mut().query_execution_start_time = Some(now);
        }
        Ok(QuerySession { state: Opaque::new(state), scope, slug, disk })
    }

    fn base(
        &self,
        tenant: TenantId,
        slug: &str,
    ) -> Result<(Opaque<SessionState>, DiskShare), Error> {
        let mut tenants = self.tenants.lock();
        if let Some(base) = tenants.get_mut(&tenant).filter(|base| base.slug == slug) {
            base.used = Instant::now();
            return Ok((base.state.clone(), base.disk.clone()));
        }
        let share = Share::new(&self.node.memory);
        let runtime = self.runtime(&share).map_err(|e| query_error(&e))?;
        let disk = self.node.disk.share(&runtime.disk_manager);
        let config = self.config(slug);
        let mut state = SessionStateBuilder::new()
            .with_config(config)
            .with_runtime_env(runtime)
            .with_default_features()
            .with_query_planner(Arc::new(lakewright_sql::relations::Planner))
            .with_analyzer_rules(rules::analysis())
            .with_optimizer_rules(rules::logical())
            .with_physical_optimizer_rules(physical_rules(self.options.memory_per_tenant))
            .build();
        state.register_udaf(Arc::new(functions::total::sum())).map_err(|e| query_error(&e))?;
        for function in functions::time::microseconds::functions() {
            state.register_udf(Arc::new(function)).map_err(|e| query_error(&e))?;
        }
        let joined = super::memory::bind(&mut state, self.options.memory_per_tenant, share)
            .map_err(|e| query_error(&e))?;
        state
            .register_expr_planner(Arc::new(functions::operands::Operands { joined }))
            .map_err(|e| query_error(&e))?;
        state
            .register_relation_planner(Arc::new(lakewright_sql::relations::FromItems))
            .map_err(|e| query_error(&e))?;
        functions::json::register(&mut state).map_err(|e| query_error(&e))?;
        functions::register(&mut state).map_err(|e| query_error(&e))?;
        lakewright_sql::dialect::register(&mut state).map_err(|e| query_error(&e))?;
        client::register(&mut state).map_err(|e| query_error(&e))?;
        super::metrics::register(&mut state).map_err(|e| query_error(&e))?;
        let state = Opaque::new(state);
        let (slug, used) = (slug.to_owned(), Instant::now());
        let base = SessionTemplate { slug, state: state.clone(), disk: disk.clone(), used };
        tenants.insert(tenant, base);
        Ok((state, disk))
    }

    fn runtime(&self, share: &Arc<Share>) -> datafusion::error::Result<Arc<RuntimeEnv>> {
        let o = &self.options;
        let top = std::num::NonZeroUsize::MIN.saturating_add(2);
        let own = Shared { own: FairSpillPool::new(o.memory_per_tenant), share: Arc::clone(share) };
        let pool = TrackConsumersPool::new(SortPool::new(own, o.memory_per_tenant), top);
        let disk = DiskManagerBuilder::default()
            .with_mode(DiskManagerMode::Directories(vec![o.temp_dir.clone()]))
            .with_max_temp_directory_size(o.spill_per_tenant);
        let runtime = RuntimeEnvBuilder::new()
            .with_memory_pool(Arc::new(pool))
            .with_disk_manager_builder(disk)
            .with_cache_manager(CacheManagerConfig {
                file_metadata_cache: Some(self.node.footers.clone()),
                ..CacheManagerConfig::default()
            })
            .build_arc()?;
        let url = ObjectStoreUrl::parse(STORE_URL)?;
        runtime.register_object_store(url.as_ref(), self.store.clone());
        Ok(runtime)
    }

    fn config(&self, slug: &str) -> SessionConfig {
        let mut config = SessionConfig::new()
            .with_default_catalog_and_schema(slug, SEARCH_PATH)
            .with_create_default_catalog_and_schema(false)
            // The tenant catalog provides `information_schema`.
            .with_information_schema(false)
            .with_target_partitions(self.options.partitions)
            .with_batch_size(self.options.batch_rows);
        if self.options.disk_cache > 0 {
            config.set_extension(Arc::clone(&self.node.disk_cache));
        }
        if self.options.column_cache > 0 {
            config.set_extension(Arc::clone(&self.node.columns));
        }
        let options = config.options_mut();
        lakewright_sql::configure(options);
        options.execution.parquet.schema_force_view_types = false;
        options.execution.parquet.reorder_filters = true;
        // Each open file has this cache, which the memory budget does not count.
        options.execution.parquet.max_predicate_cache_size = Some(16 << 20);
        options.sql_parser.map_string_types_to_utf8view = false;
        options.execution.time_zone = Some("UTC".to_owned());
        // Logical and physical plans infer nullability differently.
        options.execution.skip_physical_aggregate_schema_check = true;
        // Rows partitioned by some of the grouping keys stay in order, so the aggregate streams.
        // By default, this needs four cores.
        options.optimizer.subset_repartition_threshold = 2;
        // An array indexed by an integer key is much faster than a hash table, even if it is sparse.
        options.execution.perfect_hash_join_small_build_threshold =
            (self.options.memory_per_tenant / 1_024).min(1 << 20);
        options.execution.perfect_hash_join_min_key_density = 0.02;
        // `SortPool` grants the memory for a merge when it is needed.
        options.execution.sort_spill_reservation_bytes = 0;
        // Spill files are written and read once, so use a fast codec.
        options.execution.spill_compression = SpillCompression::Lz4Frame;
        config
    }
}
