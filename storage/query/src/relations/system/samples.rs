//! `system.removed_samples`, with which marts omit the checks of sample records that were removed.

use arrow_array::RecordBatch;
use lakewright_proto::Error;
use lakewright_storage::error::Result;

use super::cells::{batch, number, Cell, Kind};
use crate::relations::sample;
use crate::relations::scope::Scope;

pub(super) const COLUMNS: &[(&str, Kind)] = &[("address_shard", Kind::Number)];

pub(super) fn rows(scope: &Scope, at: i64) -> Result<Vec<Vec<Cell>>> {
    let shards = sample::removed_shards(&scope.catalog.view(), scope.tenant, at)?;
    Ok(shards.into_iter().map(|shard| vec![number(shard.0)]).collect())
}

/// Returns the rows that the table had at an instant.
pub(crate) fn removed_samples_at(scope: &Scope, at: i64) -> Result<RecordBatch, Error> {
    Ok(batch(COLUMNS, &rows(scope, at)?)?)
}
