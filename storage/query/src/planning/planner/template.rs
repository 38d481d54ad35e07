//! Builds the DataFusion state of a planner. Each tenant has its own runtime and a share of the
//! node's memory and disk.

use std::sync::Arc;
use std::time::Instant;

use datafusion::catalog::{CatalogProviderList, MemoryCatalogProviderList};
use datafusion::common::config::SpillCompression;
use datafusion::execution::cache::cache_manager::CacheManagerConfig;
use datafusion::execution::disk_manager::{DiskManagerBuilder, DiskManagerMode};
use datafusion::execution::memory_pool::{FairSpillPool, TrackConsumersPool};
use datafusion::execution::object_store::ObjectStoreUrl;
use datafusion::execution::runtime_env::{RuntimeEnv, RuntimeEnvBuilder};
use datafusion::execution::{FunctionRegistry as _, SessionState, SessionStateBuilder};
use datafusion::prelude::SessionConfig;
use lakewright_proto::{Error, TenantId};
use lakewright_sql::{functions, rules};

use super::Planner;
use crate::execution::failure::{SEARCH_PATH, query_error};
use crate::execution::memory::budget::{DiskShare, Share, Shared};
use crate::execution::memory::sorts::SortPool;
use crate::execution::opaque::Opaque;
use crate::execution::table::columns::MartSession;
use crate::execution::table::readers::STORE_URL;
use crate::execution::{memory, physical_rules};
use crate::planning::catalog::TenantCatalog;
use crate::planning::{client, metrics};
use crate::relations::resources::{Resources, SessionRequest, SessionTemplate};
use crate::relations::scope::Scope;

impl Planner {
    /// Creates a planner for a tenant. Fails if this node cannot read the requested version.
    pub(crate) fn open(
        resources: &Resources,
        tenant: TenantId,
        request: SessionRequest<'_>,
    ) -> Result<Self, Error> {
        Self::of(&resources.scope(tenant, request)?)
    }

    /// Creates the planner that resolves names in `scope`.
    pub(crate) fn of(scope: &Scope) -> Result<Self, Error> {
        let (template, disk) = template(&scope.resources, scope.tenant, &scope.slug)?;
        // Many planners plan nothing, such as those of an `INSERT` of constants.
        let state = Opaque::lazy({
            let template = template.clone();
            let scope = scope.clone();
            // The reference keeps the tenant's runtime active.
            let runtime = Arc::clone(template.runtime_env());
            move || {
                let state = state_of(&template, &scope);
                drop(runtime);
                state
            }
        });
        Ok(Self { state, template, scope: scope.clone(), disk })
    }
}

/// Clones the template, because registering all functions costs more than a small query.
fn state_of(template: &SessionState, scope: &Scope) -> SessionState {
    let catalogs = MemoryCatalogProviderList::new();
    catalogs.register_catalog(scope.slug.clone(), Arc::new(TenantCatalog(scope.clone())));
    let mut state = template.clone();
    state.register_catalog_list(Arc::new(catalogs));
    if let Some(partitions) = scope.overlay.partitions {
        state.config_mut().options_mut().execution.target_partitions = partitions;
    }
    if scope.overlay.caches_as_mart {
        state.config_mut().set_extension(Arc::new(MartSession));
    }
    client::begin(&mut state, scope);
    // Fix the value of now().
    state.mark_start_execution();
    if let Some(now) = chrono::DateTime::from_timestamp_micros(scope.overlay.now_us) {
        state.execution_props_mut().query_execution_start_time = Some(now);
    }
    state
}

fn template(
    resources: &Resources,
    tenant: TenantId,
    slug: &str,
) -> Result<(Opaque<SessionState>, DiskShare), Error> {
    let mut tenants = resources.tenants.lock();
    if let Some(base) = tenants.get_mut(&tenant).filter(|base| base.slug == slug) {
        base.used = Instant::now();
        return Ok((base.state.clone(), base.disk.clone()));
    }
    let share = Share::new(&resources.node.memory);
    let runtime = runtime(resources, &share).map_err(|e| query_error(&e))?;
    let disk = resources.node.disk.share(&runtime.disk_manager);
    let config = config(resources, slug);
    let mut physical = physical_rules(resources.options.memory_per_tenant);
    physical.insert(0, Arc::new(client::row_order::SequencesByRow));
    let mut state = SessionStateBuilder::new()
        .with_config(config)
        .with_runtime_env(runtime)
        .with_default_features()
        .with_query_planner(Arc::new(lakewright_sql::relations::Planner))
        .with_type_planner(Arc::new(lakewright_sql::dialect::SqlTypes))
        .with_analyzer_rules(rules::analysis())
        .with_optimizer_rules(rules::logical())
        .with_physical_optimizer_rules(physical)
        .build();
    state.register_udaf(Arc::new(functions::total::sum())).map_err(|e| query_error(&e))?;
    for function in functions::time::microseconds::functions() {
        state.register_udf(Arc::new(function)).map_err(|e| query_error(&e))?;
    }
    let joined = memory::bind(&mut state, resources.options.memory_per_tenant, share)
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
    client::sequences::register(&mut state).map_err(|e| query_error(&e))?;
    metrics::register(&mut state).map_err(|e| query_error(&e))?;
    let state = Opaque::new(state);
    let slug = slug.to_owned();
    let used = Instant::now();
    let base = SessionTemplate { slug, state: state.clone(), disk: disk.clone(), used };
    tenants.insert(tenant, base);
    Ok((state, disk))
}

fn runtime(
    resources: &Resources,
    share: &Arc<Share>,
) -> datafusion::error::Result<Arc<RuntimeEnv>> {
    let o = &resources.options;
    let top = std::num::NonZeroUsize::MIN.saturating_add(2);
    let tenant_pool =
        Shared { pool: FairSpillPool::new(o.memory_per_tenant), share: Arc::clone(share) };
    let pool = TrackConsumersPool::new(SortPool::new(tenant_pool, o.memory_per_tenant), top);
    let disk = DiskManagerBuilder::default()
        .with_mode(DiskManagerMode::Directories(vec![o.temp_dir.clone()]))
        .with_max_temp_directory_size(o.spill_per_tenant);
    let runtime = RuntimeEnvBuilder::new()
        .with_memory_pool(Arc::new(pool))
        .with_disk_manager_builder(disk)
        .with_cache_manager(CacheManagerConfig {
            file_metadata_cache: Some(resources.node.footers.clone()),
            ..CacheManagerConfig::default()
        })
        .build_arc()?;
    let url = ObjectStoreUrl::parse(STORE_URL)?;
    runtime.register_object_store(url.as_ref(), resources.store.clone());
    Ok(runtime)
}

fn config(resources: &Resources, slug: &str) -> SessionConfig {
    let mut config = SessionConfig::new()
        .with_default_catalog_and_schema(slug, SEARCH_PATH)
        .with_create_default_catalog_and_schema(false)
        // The tenant catalog provides `information_schema`.
        .with_information_schema(false)
        .with_target_partitions(resources.options.partitions)
        .with_batch_size(resources.options.batch_rows);
    if resources.options.disk_cache > 0 {
        config.set_extension(Arc::clone(&resources.node.disk_cache));
    }
    if resources.options.column_cache > 0 {
        config.set_extension(Arc::clone(&resources.node.columns));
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
        (resources.options.memory_per_tenant / 1_024).min(1 << 20);
    options.execution.perfect_hash_join_min_key_density = 0.02;
    // `SortPool` grants the memory for a merge when it is needed.
    options.execution.sort_spill_reservation_bytes = 0;
    // Spill files are written and read once, so use a fast codec.
    options.execution.spill_compression = SpillCompression::Lz4Frame;
    config
}
