//! Limits a mart that ignores the days of an upstream mart to the day of its own build. Otherwise
//! it would have each upstream row once for every day.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;
use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TreeNode as _, TreeNodeRecursion};
use datafusion::datasource::provider_as_source;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, FetchType, JoinType, Limit, LogicalPlan};
use lakewright_catalog::keyspace::GoldBuilds;
use lakewright_catalog::Read as _;
use lakewright_proto::time::DAY_US;
use lakewright_proto::{Error, Layer};
use lakewright_sql::walk::RewritePlan as _;
use lakewright_storage::error::Result as StorageResult;
use lakewright_storage::pack::{Days, Mart};

use super::columns::{origins_of, Origin, Role};
use super::{day_reads, shape};
use crate::execution::failure::query_error;
use crate::execution::table::scan::SnapshotTable;
use crate::planning::catalog::table_of;
use crate::planning::metrics;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::marts::overlay::MartRows;
use crate::relations::marts::{days, last_build};
use crate::relations::relation::Relation;
use crate::relations::scope::Scope;

/// How the scans in a mart's query treat the days of an upstream mart.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum DayUse {
    /// Each uses the day.
    Chosen,
    /// Some do not use the day, but repeated rows cannot affect them, as with a maximum.
    Merged,
    /// None uses the day, and some would repeat rows.
    Ignored,
    /// One uses the day, and another would repeat rows.
    Mixed,
}

/// Returns whether a table's query reads only today's rows of a mart, as another mart would.
pub(crate) async fn ignores_days(
    planner: &Planner,
    sql: &str,
    planned: &Planned,
    upstream: &Mart,
) -> Result<bool, Error> {
    Ok(upstream.layer == Layer::Gold
        && upstream.days == Days::All
        && (!upstream.has_level_10_keys || shape::marts_read_one_day(&planner.scope))
        && day_use(planner, sql, planned, upstream).await? == DayUse::Ignored)
}

/// Returns how a query, whose plan is given, treats the days of an upstream mart.
pub(super) async fn day_use(
    caller: &Planner,
    sql: &str,
    planned: &Planned,
    upstream: &Mart,
) -> Result<DayUse, Error> {
    let has_model = caller.scope.overlay.uses_definitions.load(Ordering::Relaxed)
        && metrics::current_definitions(&caller.scope)?
            .models
            .iter()
            .flat_map(|model| model.tables())
            .any(|(_, table)| *table == upstream.name);
    // A model chooses its days in its definition, so only the other scans are examined.
    let written = has_model.then(|| (caller.clone(), sql.to_owned()));
    let (expanded, name) = (planned.plan().clone(), upstream.name.clone());
    let found = caller.run_on_query_pool(Box::pin(async move {
        let plan = match written {
            Some((planner, sql)) => planner.logical_plan(&sql).await?,
            None => expanded,
        };
        classify(plan, &name).map_err(|e| query_error(&e))
    }));
    Ok(match found.await? {
        DayUse::Ignored if has_model => DayUse::Mixed,
        other => other,
    })
}

fn classify(plan: LogicalPlan, name: &str) -> DfResult<DayUse> {
    // Each scan gets its own name, so that the lineage distinguishes them.
    let mut scans: Vec<String> = Vec::new();
    let renamed = plan.rewrite_all_up(|node| {
        let LogicalPlan::TableScan(mut scan) = node else { return Ok(Transformed::no(node)) };
        if table_of(&scan).is_some_and(|(layer, read)| layer == Layer::Gold && read == name) {
            let alias = format!("{name} {}", scans.len());
            let rows = Relation::empty(Layer::Gold, &alias, scan.source.schema());
            scan.source = provider_as_source(rows.provider());
            scans.push(alias);
        }
        Ok(Transformed::yes(LogicalPlan::TableScan(scan)))
    });
    let plan = renamed?.data;
    let (columns, rows) = origins_of(&plan)?;
    let uses: Vec<&Origin> = columns
        .iter()
        .flatten()
        .chain(&rows)
        .filter(|origin| scans.contains(&origin.table.1) && asks_for_days(origin))
        .collect();
    scans.retain(|scan| uses.iter().all(|origin| origin.table.1 != *scan));
    if scans.is_empty() {
        return Ok(DayUse::Chosen);
    }
    let mut repeated = BTreeSet::new();
    find_repeated(&plan, true, &mut repeated);
    scans.retain(|scan| repeated.contains(scan));
    if scans.is_empty() {
        return Ok(DayUse::Merged);
    }
    if uses.is_empty() {
        return Ok(DayUse::Ignored);
    }
    // A total over all days may be divided by their number. It gets the notice of such sums.
    let summed = day_reads::summed_over_days(&plan);
    let is_total = uses.iter().all(|origin| origin.role == Role::Aggregation)
        && scans.iter().all(|scan| summed.contains(scan));
    Ok(if is_total { DayUse::Chosen } else { DayUse::Mixed })
}

/// Copying the time of a build does not ask for other builds.
fn asks_for_days(origin: &Origin) -> bool {
    days::BUILD_COLUMNS.contains(&origin.column.as_str())
        && (origin.column == days::COLUMN || origin.role != Role::Identity)
}

/// Collects the tables in which a second copy of each row could change the query's result.
/// `matters` is whether that is true of the rows of `plan`.
fn find_repeated(plan: &LogicalPlan, matters: bool, found: &mut BTreeSet<String>) {
    let matters = match plan {
        LogicalPlan::TableScan(scan) if matters => {
            found.extend(table_of(scan).map(|(_, name)| name));
            return;
        }
        LogicalPlan::Aggregate(aggregate) => aggregate.aggr_expr.iter().any(counts_rows),
        LogicalPlan::Window(window) => matters || window.window_expr.iter().any(counts_rows),
        LogicalPlan::Distinct(_) => false,
        LogicalPlan::Limit(limit) => !is_top_row(limit),
        _ => matters,
    };
    let _ = plan.apply_expressions(|expr| {
        expr.apply(|expr| {
            match expr {
                Expr::ScalarSubquery(query) => find_repeated(&query.subquery, true, found),
                Expr::InSubquery(e) => find_repeated(&e.subquery.subquery, false, found),
                Expr::SetComparison(e) => find_repeated(&e.subquery.subquery, false, found),
                Expr::Exists(e) => find_repeated(&e.subquery.subquery, false, found),
                _ => {}
            }
            Ok(TreeNodeRecursion::Continue)
        })
    });
    let only_tests_right = matches!(plan, LogicalPlan::Join(join)
        if matches!(join.join_type, JoinType::LeftSemi | JoinType::LeftAnti));
    for (at, input) in plan.inputs().into_iter().enumerate() {
        find_repeated(input, matters && (at == 0 || !only_tests_right), found);
    }
}

/// Returns whether an aggregate or window function depends on how often each row occurs.
fn counts_rows(expr: &Expr) -> bool {
    match expr {
        Expr::Alias(alias) => counts_rows(&alias.expr),
        Expr::AggregateFunction(call) => {
            let name = call.func.name();
            let counts = matches!(name, "sum" | "count" | "regr_count" | "bit_xor");
            (counts || name.ends_with("_agg")) && !call.params.distinct
        }
        Expr::WindowFunction(call) => {
            !matches!(call.fun.name(), "min" | "max" | "avg" | "dense_rank")
        }
        _ => true,
    }
}

/// Returns whether a limit keeps only the first of sorted rows.
fn is_top_row(limit: &Limit) -> bool {
    let mut input = limit.input.as_ref();
    while let LogicalPlan::Projection(projection) = input {
        input = projection.input.as_ref();
    }
    matches!(input, LogicalPlan::Sort(_))
        && limit.skip.is_none()
        && matches!(limit.get_fetch_type(), Ok(FetchType::Literal(Some(1))))
}

/// Returns whether the mart being planned reads one day of `upstream`, which it calls `name`.
pub(super) async fn reads_same_day(
    scope: &Scope,
    upstream: &Mart,
    name: &str,
) -> Result<bool, Error> {
    if upstream.days != Days::All || scope.overlay.rows == MartRows::Empty {
        return Ok(false);
    }
    if !scope.overlay.is_in_mart() {
        return Ok(scope.overlay.same_day.iter().any(|read| read == name));
    }
    let mut outer = Box::new(scope.clone());
    let reader = scope.overlay.pack.as_ref().zip(outer.overlay.chain.pop());
    let reader = reader.and_then(|(pack, (layer, own))| Some((pack, pack.mart(layer, &own)?)));
    let Some((pack, mart)) = reader.filter(|_| upstream.layer == Layer::Gold) else {
        return Ok(false);
    };
    let shape = shape::shape(&outer, pack, mart).await?;
    Ok(shape.same_day.iter().any(|read| read == name))
}

/// Returns the rows of a Gold mart on the session's day or, without a build then, its newest.
pub(super) async fn stored_day(scope: &Scope, name: &str) -> StorageResult<Option<Relation>> {
    let Some(table) = scope.find(Layer::Gold, name)? else { return Ok(None) };
    let today = u32::try_from(scope.overlay.now_us.div_euclid(DAY_US)).unwrap_or_default();
    let day = match scope.overlay.staged(&table) {
        Some(staged) => staged.date,
        None => {
            let view = scope.catalog.view();
            let build = view.get::<GoldBuilds>(&(table.id, today))?;
            build.or(last_build(&view, table.id)?).map_or(today, |build| build.date)
        }
    };
    let version = scope.overlay.version_of(&table, scope.version);
    let Some((snapshot, _)) = scope.snapshot(Layer::Gold, name, version)? else { return Ok(None) };
    let mut snapshot = snapshot.with_folded(scope.store.as_ref(), &scope.manifests).await?;
    snapshot.files.retain(|file| file.day() == Some(day));
    let rows = SnapshotTable::new(snapshot, scope.tenant, scope.deletes.clone())?;
    Ok(Some(Relation::from_provider(Arc::new(rows))))
}
