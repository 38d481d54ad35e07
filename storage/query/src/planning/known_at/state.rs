//! Identifies the rows of a Silver table at a catalog version, which other versions can share.

use arrow_array::RecordBatch;
use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_schema::DataType;
use datafusion::functions_aggregate::expr_fn::min;
use datafusion::logical_expr::{Expr, cast, ident};
use futures::TryStreamExt as _;
use lakewright_proto::{Error, Layer, TableId};

use super::appended::{ADDED, Appended};
use crate::execution::failure::query_error;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::marts::computed::SilverStates;
use crate::relations::scope::Scope;

/// Equal for two instants only if a table and its changes are the same at both.
#[derive(Hash)]
pub(crate) struct SilverState {
    next_change: u64,
    unknown_columns: Vec<String>,
}

/// Returns `None` if the table does not exist or is not known at the instant.
pub(crate) async fn silver_state(
    states: &SilverStates,
    scope: &Scope,
    name: &str,
    at: i64,
) -> Result<Option<SilverState>, Error> {
    let name = name.trim_end_matches("__all_changes").trim_end_matches("__changes");
    let table = scope.catalog.view().table_by_name(scope.tenant, Layer::Silver, name)?;
    let Some(table) = table else { return Ok(None) };
    let cut = scope.catalog.view().silver_cut(&table, at)?.ok();
    let Some((cut, changes)) = cut.zip(table.changes) else { return Ok(None) };
    let version = cut.min(scope.overlay.known_version.unwrap_or(scope.version));
    let version = scope.catalog.view().committed_version(&table, version)?;
    let next_change = match known(states, changes, version) {
        Some(next) => next,
        None => {
            let next = next_change(scope, changes, version).await?;
            states.0.lock().entry(changes).or_default().push(version..next);
            next
        }
    };
    let unknown = scope.catalog.view().unknown_columns(&table, at)?;
    Ok(Some(SilverState { next_change, unknown_columns: unknown.into_keys().collect() }))
}

fn known(states: &SilverStates, changes: TableId, version: u64) -> Option<u64> {
    let tables = states.0.lock();
    tables.get(&changes)?.iter().find(|same| same.contains(&version)).map(|same| same.end)
}

/// Returns the first later version that added a row to a change table, or `u64::MAX`.
async fn next_change(scope: &Scope, changes: TableId, version: u64) -> Result<u64, Error> {
    let table = scope.catalog.view().table(changes)?;
    let changes = Appended::open(scope, table).await?;
    let later = version + 1..=scope.version;
    if changes.rows(&later) == 0 {
        return Ok(u64::MAX);
    }
    let planned = changes.scan(&later).and_then(|rows| {
        let first = min(cast(ident(ADDED), DataType::Int64));
        rows.aggregate(Vec::<Expr>::new(), [first])?.build().map(Planned::new)
    });
    let planned = planned.map_err(|e| query_error(&e))?;
    let rows: Vec<RecordBatch> = Planner::of(scope)?.run(planned).await?.try_collect().await?;
    let first = rows.iter().find_map(|b| b.column(0).as_primitive::<Int64Type>().iter().next());
    Ok(first.flatten().map_or(u64::MAX, i64::unsigned_abs))
}
