//! The statements for sequences, and the columns that take their values from one.

mod columns;
pub(super) mod edits;
mod options;
pub(crate) mod parse;
mod statements;

use std::sync::Arc;

use arrow_array::{ArrayRef, Int64Array, RecordBatch};
use lakewright_proto::Error;

use crate::planning::client::sequences::find_sequence;
use crate::relations::scope::Scope;
use crate::relations::tables::SavedTable;
use crate::relations::tables::files::batch_of;

/// Takes the next values of a column for which [`SavedTable::is_generated`] holds.
pub(super) async fn take(
    scope: &Scope,
    table: &SavedTable,
    column: &str,
    count: usize,
) -> Result<Int64Array, Error> {
    let id = table.generator(column).unwrap_or(column);
    // The scope lacks a sequence that the statement has just added to the table.
    let owned = table.definition.owned.iter().find(|sequence| sequence.id == id);
    let sequence = match owned {
        Some(sequence) => sequence.clone(),
        None => find_sequence(scope, &*scope.saved_views()?, id)?.sequence,
    };
    Ok(sequence.take(scope, count).await?.into())
}

/// Adds the generated columns that new rows lack. The rows get their values in order.
pub(super) async fn fill(
    scope: &Scope,
    table: &SavedTable,
    rows: RecordBatch,
) -> Result<RecordBatch, Error> {
    let mut missing: Vec<String> = table.columns.iter().map(|(name, _)| name.clone()).collect();
    missing.retain(|name| table.is_generated(name) && rows.column_by_name(name).is_none());
    if missing.is_empty() {
        return Ok(rows);
    }
    let mut names: Vec<_> = rows.schema_ref().fields().iter().map(|f| f.name().clone()).collect();
    let mut all: Vec<ArrayRef> = rows.columns().to_vec();
    for name in missing {
        all.push(Arc::new(take(scope, table, &name, rows.num_rows()).await?));
        names.push(name);
    }
    batch_of(&names, all, rows.num_rows())
}
