//! Chooses the sources to list when a value has more of them than the limit.

use arrow_array::RecordBatch;
use lakewright_proto::{Error, boxed};

use super::EXPLAINED_ROWS;
use super::collected::TracedRows;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;

/// Traces rows that are in descending order. If their sources exceed the limit, those of the
/// largest rows come first.
///
/// A trace of many rows follows a mart's whole query, in which it reaches lookup tables before
/// the amounts. Few rows use the mart's explain query, which names the records that count.
#[boxed]
pub(crate) async fn trace_largest(
    planner: &Planner,
    planned: &Planned,
    rows: &RecordBatch,
    column: &str,
    limit: usize,
) -> Result<TracedRows, Error> {
    let mut all = super::trace_column(planner, planned, rows, column, limit, false).await?;
    let is_direct = all.rows.iter().all(|source| source.through.is_empty());
    if all.others == 0 || is_direct || rows.num_rows() <= EXPLAINED_ROWS {
        return Ok(all);
    }
    let largest = rows.slice(0, EXPLAINED_ROWS);
    let mut first =
        super::trace_column(planner, planned, &largest, column, limit, false).await?.rows;
    all.rows.retain(|row| {
        first.iter().all(|listed| (&listed.table, listed.address) != (&row.table, row.address))
    });
    first.append(&mut all.rows);
    first.truncate(limit);
    Ok(TracedRows { rows: first, is_exact: false, ..all })
}
