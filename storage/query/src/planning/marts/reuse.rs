//! Plans and optimizes a mart's query once for each definition and set of input columns. Later
//! builds get that plan with scans of their own snapshot. Only the physical plan depends on the rows.
//!
//! The plans that a refresh by key derives from the query are kept in the same way.

use std::any::Any;
use std::collections::HashMap;
use std::fmt;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};
use std::sync::Arc;

use datafusion::catalog::TableProvider;
use datafusion::catalog::cte_worktable::CteWorkTable;
use datafusion::common::tree_node::{Transformed, TreeNodeRecursion};
use datafusion::datasource::{provider_as_source, source_as_provider};
use datafusion::execution::SessionState;
use datafusion::logical_expr::{LogicalPlan, TableScan};
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, Layer, TenantId, boxed};
use lakewright_sql::typing::Typed;
use lakewright_sql::walk::RewritePlan as _;
use lakewright_storage::pack::Mart;

use super::shape;
use crate::execution::failure::query_error;
use crate::planning::catalog::{provider, table_of};
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::planning::result_types::result_types;
use crate::relations::marts::{LoadedPack, Shapes};
use crate::relations::relation::Relation;

/// The approximate size of a plan's node for each of its columns.
const COLUMN_BYTES: usize = 256;

type Providers = HashMap<(Layer, String), Arc<dyn TableProvider>>;

/// Plans the query of a mart in the session of its build.
#[boxed]
pub(crate) async fn plan(
    planner: &Planner,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
    sql: &str,
) -> Result<Planned, Error> {
    let Some((key, providers)) = inputs(planner, pack, mart, sql).await? else {
        return planner.plan(sql).await;
    };
    let scope = &planner.scope;
    let shapes = Arc::clone(&scope.resources.shapes);
    let key = (scope.tenant, key);
    let reuse = Arc::new(Reuse { shapes, key, providers, stage: "optimized" });
    let shared = Arc::clone(&reuse);
    if let Some(cached) = reuse.shapes.plans.get(&key) {
        let work = async move { bind(&cached, &shared.providers) };
        let plan = planner.run_on_query_pool(Box::pin(work)).await?;
        count("planned");
        return Ok(Planned::new(plan).returning(result_types(scope)).reusing(reuse));
    }
    let planned = planner.plan(sql).await?;
    let plan = planned.plan().clone();
    let template = planner.run_on_query_pool(Box::pin(async move { shared.template(&plan) }));
    let Some((template, bytes)) = template.await? else { return Ok(planned) };
    reuse.shapes.plans.put(key, Arc::new(template), bytes);
    Ok(planned.reusing(reuse))
}

fn count(stage: &'static str) {
    ::metrics::counter!("lakewright_mart_plans_reused_total", "stage" => stage).increment(1);
}

/// The cache entries of a mart's query, and the tables that one build scans.
pub(crate) struct Reuse {
    shapes: Arc<Shapes>,
    key: (TenantId, u64),
    providers: Providers,
    /// The label under which a reuse is counted.
    stage: &'static str,
}

impl fmt::Debug for Reuse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "plan {:x}", self.key.1)
    }
}

impl Reuse {
    /// Returns the optimized plan of an earlier build, or else the result of `optimize`.
    pub(crate) fn optimized(
        &self,
        state: &SessionState,
        optimize: &dyn Fn() -> Result<Typed, Error>,
    ) -> Result<Typed, Error> {
        let key = (self.key, state.config_options().optimizer.max_passes);
        if let Some(cached) = self.shapes.optimized.get(&key) {
            count(self.stage);
            return Ok(Typed {
                plan: bind(&cached.plan, &self.providers)?,
                ..Typed::clone(&cached)
            });
        }
        let typed = optimize()?;
        if let Some((plan, bytes)) = self.template(&typed.plan)? {
            self.shapes.optimized.put(key, Arc::new(Typed { plan, ..typed.clone() }), bytes);
        }
        Ok(typed)
    }

    /// Returns the entry of a plan that was derived from the query. Its tables are taken from its own
    /// scans, because it may read those of an earlier snapshot.
    pub(crate) fn of_derived(&self, plan: &LogicalPlan) -> Option<Self> {
        let mut digest = DefaultHasher::new();
        let mut providers = Providers::new();
        let mut has_one_snapshot = true;
        (self.key.1, plan).hash(&mut digest);
        let walk = plan.apply_with_subqueries(|node| {
            if let LogicalPlan::TableScan(scan) = node
                && let Some(name) = table_of(scan)
            {
                let table = source_as_provider(&scan.source)?;
                name.hash(&mut digest);
                let first = providers.entry(name).or_insert_with(|| {
                    hash_columns(table.as_ref(), &mut digest);
                    Arc::clone(&table)
                });
                has_one_snapshot &= Arc::ptr_eq(first, &table);
            }
            Ok(TreeNodeRecursion::Continue)
        });
        if walk.is_err() || !has_one_snapshot || reusable_size(plan, &providers).is_none() {
            return None;
        }
        let key = (self.key.0, digest.finish());
        Some(Self { shapes: Arc::clone(&self.shapes), key, providers, stage: "keyed" })
    }

    /// Returns a copy of a plan without its lists of files, and its size.
    fn template(&self, plan: &LogicalPlan) -> Result<Option<(LogicalPlan, usize)>, Error> {
        let Some(bytes) = reusable_size(plan, &self.providers) else { return Ok(None) };
        let empty = self.providers.iter().map(|((layer, name), table)| {
            ((*layer, name.clone()), Relation::empty(*layer, name, table.schema()).provider())
        });
        Ok(Some((bind(plan, &empty.collect())?, bytes)))
    }
}

/// Returns a digest of all that the plan depends on, and the tables that it scans. Returns `None` if
/// the plan may contain more than that.
async fn inputs(
    planner: &Planner,
    pack: &Arc<LoadedPack>,
    mart: &Mart,
    sql: &str,
) -> Result<Option<(u64, Providers)>, Error> {
    let scope = &planner.scope;
    // The types of the stored columns select the meaning of a division.
    let Some(stored_table) = scope.find(mart.layer, &mart.name)? else { return Ok(None) };
    let mut outer = Box::new(scope.clone());
    outer.overlay.chain.clear();
    let shape = shape::mart_shape(&outer, pack, mart).await.ok();
    let Some(shape) = shape.filter(|shape| shape.is_repeatable) else { return Ok(None) };
    let mut digest = DefaultHasher::new();
    (shape::digest(scope, pack, mart)?, sql, &stored_table.schema_ipc).hash(&mut digest);
    shape.is_dated.then(|| scope.overlay.now_us.div_euclid(DAY_US)).hash(&mut digest);
    let mut providers = Providers::new();
    for (layer, name) in &shape.reads {
        let table = provider(scope, *layer, name).await.ok().flatten();
        // This excludes change tables. The expansion of `TABLE__history` depends on their expiry.
        let Some(table) = table.filter(|table| table.get_logical_plan().is_none()) else {
            return Ok(None);
        };
        hash_columns(table.as_ref(), &mut digest);
        providers.insert((*layer, name.clone()), table);
    }
    Ok(Some((digest.finish(), providers)))
}

fn hash_columns(table: &dyn TableProvider, digest: &mut DefaultHasher) {
    for field in table.schema().fields() {
        (field, table.get_column_default(field.name())).hash(digest);
    }
}

/// Returns the size of a plan that has no other scans than of these tables.
fn reusable_size(plan: &LogicalPlan, providers: &Providers) -> Option<usize> {
    let is_replaceable = |scan: &TableScan| match table_of(scan) {
        Some(name) => providers.get(&name).is_some_and(|new| new.schema() == scan.source.schema()),
        None => source_as_provider(&scan.source)
            .is_ok_and(|table| (table.as_ref() as &dyn Any).is::<CteWorkTable>()),
    };
    let mut is_reusable = true;
    let mut columns = 0;
    let walk = plan.apply_with_subqueries(|node| {
        columns += 1 + node.schema().fields().len();
        if let LogicalPlan::TableScan(scan) = node {
            is_reusable &= is_replaceable(scan);
        }
        Ok(TreeNodeRecursion::Continue)
    });
    (walk.is_ok() && is_reusable).then_some(columns * COLUMN_BYTES)
}

fn bind(plan: &LogicalPlan, providers: &Providers) -> Result<LogicalPlan, Error> {
    let bound = plan.clone().rewrite_all_up(|node| {
        let LogicalPlan::TableScan(mut scan) = node else { return Ok(Transformed::no(node)) };
        if let Some(table) = table_of(&scan).and_then(|name| providers.get(&name)) {
            scan.source = provider_as_source(Arc::clone(table));
        }
        Ok(Transformed::yes(LogicalPlan::TableScan(scan)))
    });
    bound.map(|bound| bound.data).map_err(|e| query_error(&e))
}
