//! Follows the columns of a mart to Silver and `system` tables, through the queries that built its
//! stored rows. The result is the same for every user.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::{Arc, LazyLock, Weak};

use futures::future::BoxFuture;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{GoldBuilds, Packs, TableIds};
use lakewright_catalog::records::{GoldBuild, GoldInput};
use lakewright_proto::{Error, ErrorCode, Layer, boxed};
use lakewright_storage::cache::Cache;
use lakewright_storage::pack::{Clustering, Mart};
use parking_lot::Mutex;
use xxhash_rust::xxh3::xxh3_128;

use super::locked_values;
use crate::planning::marts::columns::{self, Role, Trace};
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::access::Derivation;
use crate::relations::access::derivation::{ANY_COLUMN, Source};
use crate::relations::marts::{LoadedPack, VIEWS, days, last_build};
use crate::relations::resources::SessionRequest;
use crate::relations::scope::Scope;
use crate::relations::views::Views;

/// The memory for cached traces, and the estimate for one origin.
const TRACE_CACHE_BYTES: u64 = 16 << 20;
const ORIGIN_BYTES: usize = 160;
/// The columns that a build adds.
const BUILD_COLUMNS: [&str; 3] = ["_built_at", "_snapshot", "as_of_date"];

/// Traces by a digest of the mart and the pinned packs.
static TRACES: LazyLock<Cache<u128, Arc<Trace>>> = LazyLock::new(|| Cache::new(TRACE_CACHE_BYTES));

type Turn = tokio::sync::Mutex<()>;

/// Returns the lock under which one query computes a trace for all that need it.
fn turn(key: u128) -> Arc<Turn> {
    static TURNS: LazyLock<Mutex<HashMap<u128, Weak<Turn>>>> = LazyLock::new(Mutex::default);
    let mut all = TURNS.lock();
    all.retain(|_, turn| turn.strong_count() > 0);
    let turn = all.get(&key).and_then(Weak::upgrade).unwrap_or_default();
    all.insert(key, Arc::downgrade(&turn));
    turn
}

/// Derives the marts of one chain, each once.
pub(crate) struct Deriver {
    /// An unrestricted session of the current version.
    planner: Planner,
    /// By pack version and mart. An unfinished entry is unknown, which ends cycles.
    known: BTreeMap<(String, Layer, String), Derivation>,
}

impl Deriver {
    pub(crate) fn new(scope: &Scope) -> Result<Self, Error> {
        let planner = Planner::open(&scope.resources, scope.tenant, SessionRequest::default())?;
        Ok(Self { planner, known: BTreeMap::new() })
    }

    /// Derives a mart that only the session of a plan defines, and that therefore has no rows.
    pub(crate) async fn of_planned(
        scope: &Scope,
        layer: Layer,
        name: &str,
    ) -> Result<Derivation, Error> {
        let planner = Planner::of(&scope.unrestricted())?;
        let mut deriver = Self { planner, known: BTreeMap::new() };
        deriver.of_table(layer, name, Vec::new(), None).await
    }

    /// Returns the builds whose rows a name reads, the oldest for each pack version and inputs.
    pub(crate) fn builds(&self, layer: Layer, name: &str) -> Result<Vec<GoldBuild>, Error> {
        let scope = &self.planner.scope;
        let base = days::base(layer, name);
        let Some(table) = scope.find(layer, base)? else { return Ok(Vec::new()) };
        let view = scope.catalog.view();
        if base == name && layer == Layer::Gold {
            return Ok(Vec::from_iter(last_build(&view, table.id)?));
        }
        let all = view.scan::<GoldBuilds>(&table.id)?;
        let mut seen = HashSet::new();
        let kind =
            |b: &GoldBuild| (b.pack.clone(), Vec::from_iter(b.inputs.iter().map(|i| i.table)));
        Ok(all
            .into_iter()
            .map(|(_, build)| build)
            .filter(|build| seen.insert(kind(build)))
            .collect())
    }

    /// Like [`Self::of_table`], for `builds` that were read at a catalog version. The queries of a
    /// report share the result until the catalog changes.
    pub(crate) async fn of_table_at(
        &mut self,
        version: u64,
        (layer, name): (Layer, &str),
        builds: Vec<GoldBuild>,
        reader: Option<&Arc<LoadedPack>>,
    ) -> Result<Derivation, Error> {
        let scope = &self.planner.scope;
        let pack = reader.map(|pack| pack.pack.hash());
        let key = (scope.tenant, version, xxh3_128(format!("{pack:?} {layer}.{name}").as_bytes()));
        let cache = Arc::clone(&scope.resources.derivations);
        let is_current = scope.version == version;
        if let Some(cached) = cache.get(&key).filter(|_| is_current) {
            return Ok(cached);
        }
        let derivation = self.of_table(layer, name, builds, reader).await?;
        if is_current && self.planner.scope.catalog.view().version()? == version {
            let origins: usize = derivation.columns.values().map(|origins| 1 + origins.len()).sum();
            cache.put(key, derivation.clone(), origins * ORIGIN_BYTES);
        }
        Ok(derivation)
    }

    /// Combines every definition from which a table's rows can come, including that in the
    /// `reader`'s pack version.
    pub(crate) fn of_table<'a>(
        &'a mut self,
        layer: Layer,
        name: &'a str,
        builds: Vec<GoldBuild>,
        reader: Option<&'a Arc<LoadedPack>>,
    ) -> BoxFuture<'a, Result<Derivation, Error>> {
        Box::pin(async move {
            let base = days::base(layer, name);
            let mut all = Derivation::default();
            for build in builds {
                all.add(self.of_build(layer, base, &build).await?);
            }
            let pinned = self.planner.scope.definition(layer, base)?.map(|(pack, _)| pack);
            let reader = reader.filter(|pack| pack.mart(layer, base).is_some());
            for pack in Vec::from_iter(pinned.iter().chain(reader)) {
                all.add(self.of_mart(pack, layer, base).await?);
            }
            all.is_incomplete |= all.columns.is_empty();
            if layer == Layer::Gold && self.planner.scope.saved_views()?.all.contains_key(base) {
                all.add_own_columns(base);
            }
            for name in BUILD_COLUMNS {
                all.columns.entry(name.to_owned()).or_default();
            }
            Ok(all)
        })
    }

    async fn of_build(
        &mut self,
        layer: Layer,
        name: &str,
        build: &GoldBuild,
    ) -> Result<Derivation, Error> {
        if let Some(recorded) = self.planner.scope.recorded(build)? {
            return Ok(recorded);
        }
        let Some(pack) = self.planner.scope.resources.pack(&build.pack)? else {
            return Ok(Derivation::unknown());
        };
        let mut derivation = self.of_mart(&pack, layer, name).await?;
        // The query's names must still mean the tables that it read.
        for input in build.inputs.iter().filter(|input| input.is_table()) {
            let table = self.planner.scope.catalog.view().get::<TableIds>(&input.table)?;
            derivation.is_incomplete |= match table {
                None => true,
                Some(table) if table.layer == Layer::Silver => {
                    !derivation.tables.contains(&Source::Silver(input.table))
                }
                Some(table) => {
                    pack.mart(table.layer, &table.name).is_none()
                        && self.is_redefined(input, build)?
                }
            };
        }
        Ok(derivation)
    }

    /// Returns whether an input's rows come from a newer definition than the one that a build read.
    fn is_redefined(&self, input: &GoldInput, build: &GoldBuild) -> Result<bool, Error> {
        let scope = &self.planner.scope;
        let since = build.built_at;
        let last = last_build(&scope.catalog.view(), input.table)?;
        if let Some(last) = last.as_ref().filter(|last| last.is_frozen()) {
            // A statement can commit between the start of the build and its commit.
            let started = build.refresh.as_ref().map_or(since, |refresh| refresh.now.min(since));
            let is_changed = scope.catalog.view().table(input.table)?.version > input.looked_up;
            return Ok(is_changed && scope.covered_since(last)? > started);
        }
        Ok(match last.filter(|last| last.built_at > since) {
            Some(last) => scope
                .catalog
                .view()
                .get::<Packs>(&last.pack)?
                .is_none_or(|pack| pack.created_at > since),
            None => false,
        })
    }

    async fn of_mart(
        &mut self,
        pack: &Arc<LoadedPack>,
        layer: Layer,
        name: &str,
    ) -> Result<Derivation, Error> {
        let key = (pack.pack.hash().to_owned(), layer, name.to_owned());
        if let Some(cached) = self.known.get(&key) {
            return Ok(cached.clone());
        }
        self.known.insert(key.clone(), Derivation::unknown());
        let Some(mart) = pack.mart(layer, name) else { return Ok(Derivation::unknown()) };
        let trace = match Box::pin(self.trace(pack, mart)).await {
            Err(e) if matches!(e.code, ErrorCode::InvalidArgument | ErrorCode::NotFound) => {
                return Ok(Derivation::unknown());
            }
            trace => trace?,
        };
        let mut derivation = self.of_trace(&trace, Some(pack), BTreeMap::new()).await?;
        locked_values::resolve(&mut derivation, pack, mart);
        if mart.clustering.is_some() {
            let all: BTreeSet<_> = derivation.columns.values().flatten().cloned().collect();
            derivation.columns = Clustering::schema()
                .fields()
                .iter()
                .map(|f| (f.name().clone(), all.clone()))
                .collect();
        }
        self.known.insert(key, derivation.clone());
        Ok(derivation)
    }

    /// `uncommitted` has the derivations of the tables that an open transaction has changed.
    async fn of_trace(
        &mut self,
        trace: &Trace,
        pack: Option<&Arc<LoadedPack>>,
        mut uncommitted: BTreeMap<String, Derivation>,
    ) -> Result<Derivation, Error> {
        let mut derivation =
            Derivation { is_incomplete: trace.has_search, ..Derivation::default() };
        let mut inputs = BTreeMap::new();
        let mut seeded = BTreeMap::new();
        for table in &trace.tables {
            let layer = table.0;
            let name = table.1.as_str();
            let mut source = Source::Other(layer, days::base(layer, name).to_owned());
            let mut upstream = Derivation::default();
            if let Some(mut staged) =
                (layer == Layer::Gold).then(|| uncommitted.remove(name)).flatten()
            {
                inputs.insert(table, (source, std::mem::take(&mut staged.columns)));
                derivation.add(staged);
                continue;
            } else if layer == Layer::Silver {
                let scope = &self.planner.scope;
                // A table that `reads:` lends is empty.
                let Some(stored) = scope.find(layer, &scope.address(layer, name)?.1)? else {
                    continue;
                };
                source = Source::Silver(stored.id);
                if let Some(key) = scope.saved_views()?.key_of_seed(&stored.name) {
                    seeded.insert(table, (Source::Table(key.to_owned()), ANY_COLUMN.to_owned()));
                }
            } else if pack
                .map_or(Ok(false), |pack| self.planner.scope.lacks_lent_mart(pack, layer, name))?
            {
                continue;
            } else if matches!(layer, Layer::Gold | Layer::Platinum) {
                let builds = self.builds(layer, name)?;
                upstream = self.of_table(layer, name, builds, pack).await?;
            }
            derivation.tables.insert(source.clone());
            inputs.insert(table, (source, std::mem::take(&mut upstream.columns)));
            derivation.add(upstream);
        }
        for (name, origins) in &trace.columns {
            let column_origins = derivation.columns.entry(name.clone()).or_default();
            // The greater roles only select, match or order rows.
            for origin in origins.iter().filter(|origin| origin.role <= Role::Conditional) {
                let Some((source, upstream)) = inputs.get(&origin.table) else { continue };
                let stored = || BTreeSet::from([(source.clone(), origin.column.clone())]);
                column_origins.extend(upstream.get(&origin.column).cloned().unwrap_or_else(stored));
                column_origins.extend(seeded.get(&origin.table).cloned());
            }
        }
        Ok(derivation)
    }

    async fn trace(&self, pack: &Arc<LoadedPack>, mart: &Mart) -> Result<Arc<Trace>, Error> {
        // Views change often, and built-in marts seldom read them.
        let all = self.planner.scope.packs()?;
        let ignores_views = self.planner.scope.ignores_views(pack)?;
        let pinned = all.iter().filter(|loaded| !ignores_views || loaded.pack.name() != VIEWS);
        let pinned: String = pinned.map(|loaded| loaded.pack.hash()).collect();
        let tenant = self.planner.scope.tenant;
        let hash = pack.pack.hash();
        let tables = Views::of(&all).definitions_version().filter(|_| !ignores_views);
        let key = format!("{tenant} {hash} {}.{} {pinned} {tables:?}", mart.layer, mart.name);
        let key = xxh3_128(key.as_bytes());
        let _turn = turn(key).lock_owned().await;
        if let Some(cached) = TRACES.get(&key) {
            return Ok(cached);
        }
        let planner = self.planner.with_pinned(pack)?.with_empty_marts()?.for_mart(pack, mart)?;
        let trace =
            Arc::new(columns::trace_values(&planner, planner.plan(&mart.sql).await?).await?);
        let origins: usize = trace.columns.iter().map(|(_, origins)| 1 + origins.len()).sum();
        TRACES.put(key, Arc::clone(&trace), origins * ORIGIN_BYTES);
        Ok(trace)
    }
}

/// Derives the `columns` of a table from the first columns of a query. The result is stored with
/// the rows, which outlive the definitions of their inputs.
#[boxed]
pub(crate) async fn derive_plan(
    planner: &Planner,
    planned: &Planned,
    columns: &[String],
    uncommitted: BTreeMap<String, Derivation>,
) -> Result<Derivation, Error> {
    let mut trace = columns::trace_values(planner, planned.clone()).await?;
    let origins = std::mem::take(&mut trace.columns).into_iter().map(|(_, origins)| origins);
    trace.columns = columns.iter().cloned().zip(origins).collect();
    Deriver::new(&planner.scope)?.of_trace(&trace, None, uncommitted).await
}

/// Returns the derivation of a table's committed rows.
#[boxed]
pub(crate) async fn derivation_of(
    scope: &Scope,
    key: &str,
    build: &GoldBuild,
) -> Result<Derivation, Error> {
    match scope.recorded(build)? {
        Some(recorded) => Ok(recorded),
        None => Deriver::new(scope)?.of_build(Layer::Gold, key, build).await,
    }
}
