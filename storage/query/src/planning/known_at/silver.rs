//! Reconstructs the rows of a Silver table at an earlier catalog version from its changes.

use std::ops::RangeInclusive;
use std::sync::Arc;

use datafusion::datasource::provider_as_source;
use datafusion::error::Result as DfResult;
use datafusion::functions_window::expr_fn::row_number;
use datafusion::logical_expr::{
    Expr, ExprFunctionExt as _, JoinType, LogicalPlanBuilder, ident, lit,
};
use lakewright_catalog::records::Table;

use super::appended::{ADDED, Appended};
use crate::execution::failure::external;
use crate::execution::table::scan::SnapshotTable;
use crate::relations::scope::Scope;
use crate::relations::system::pages::in_catalog;

/// Maximum changes that are undone. Their keys are held in a hash table, which cannot spill.
const MAX_UNDONE: u64 = 200_000;
const KEY: [&str; 2] = ["_key_scope", "_source_key"];

/// Plans the rows at version `cut`. Either the earlier changes are replayed or the later ones are
/// undone, whichever are fewer.
pub(super) async fn rows_at(
    scope: &Scope,
    table: &Table,
    changes: &Appended,
    cut: u64,
) -> DfResult<LogicalPlanBuilder> {
    let earlier = 0..=cut;
    let later = cut + 1..=scope.version;
    let undone = changes.rows(&later);
    // Replaying needs all changes, and would restore rows that have expired.
    let is_whole = scope.catalog.view().last_expiry(table).map_err(external)?.is_none();
    let is_whole =
        is_whole && scope.catalog.view().history_from(table).map_err(external)?.is_none();
    let is_whole =
        is_whole && !scope.catalog.view().has_unlisted_lookups(table).map_err(external)?;
    if is_whole && undone > changes.rows(&earlier).min(MAX_UNDONE) {
        return outermost(changes, &earlier, false)?.filter(!is_old_image());
    }
    let current = current(scope, table).await?;
    if undone == 0 {
        return Ok(current);
    }
    let restored = outermost(changes, &later, true)?.filter(is_old_image())?;
    let names = current.schema().fields().iter().map(|field| field.name().as_str());
    let is_kept = |name: &&str| restored.schema().has_column_with_unqualified_name(name);
    let columns: Vec<Expr> = names.filter(is_kept).map(ident).collect();
    net(changes, &later)?
        .project(KEY.map(ident))?
        .join(current.build()?, JoinType::RightAnti, (KEY.to_vec(), KEY.to_vec()), None)?
        .project(columns.clone())?
        .union(restored.project(columns)?.build()?)
}

/// Plans a stored table at the session's version.
pub(super) async fn current(scope: &Scope, table: &Table) -> DfResult<LogicalPlanBuilder> {
    let catalog = scope.catalog.clone();
    let table = table.clone();
    let version = scope.version;
    let snapshot = in_catalog(move || catalog.view().daily_snapshot(&table, version)).await;
    let table = snapshot.and_then(|s| SnapshotTable::new(s, scope.tenant, scope.deletes.clone()));
    LogicalPlanBuilder::scan("live", provider_as_source(Arc::new(table.map_err(external)?)), None)
}

fn is_old_image() -> Expr {
    ident("_change").in_list(vec![lit("update_before"), lit("delete")], false)
}

/// Omits the versions that never were a key's current row.
fn net(changes: &Appended, versions: &RangeInclusive<u64>) -> DfResult<LogicalPlanBuilder> {
    changes.scan(versions)?.filter(ident("_change").not_eq(lit("version")))
}

/// Keeps the first or the last change of each key. A commit changes a key at most once.
fn outermost(
    changes: &Appended,
    versions: &RangeInclusive<u64>,
    first: bool,
) -> DfResult<LogicalPlanBuilder> {
    let inner_image = if first { "update_after" } else { "update_before" };
    let rank = row_number()
        .partition_by(KEY.map(ident).to_vec())
        .order_by(vec![ident(ADDED).sort(first, false)])
        .build()?;
    net(changes, versions)?
        .filter(ident("_change").not_eq(lit(inner_image)))?
        .window([rank.alias("_rank")])?
        .filter(ident("_rank").eq(lit(1u64)))
}
