//! Combines small files of change tables, quality results and dead letters. The old files are
//! retained for readers of earlier versions.

use std::sync::Arc;

use lakewright_catalog::appended::{RepackGroup, due, write};
use lakewright_catalog::command::{Command, ReplaceAppended};
use lakewright_catalog::keyspace::Tables;
use lakewright_catalog::{ProposeError, Read as _};
use lakewright_proto::{ErrorCode, FileId, ShardEpoch, TableId};
use lakewright_storage::parquet::{Owner, Span};
use lakewright_storage::table::tiers::MANY;

use crate::error::WorkError;
use crate::services::Services;
use crate::services::metrics;

/// Repacks the tables of this node's home tenants and returns the number of files replaced.
pub async fn repack_appended(services: &Arc<Services>) -> Result<u64, WorkError> {
    let mine = services.homes();
    let tables = services.read_catalog(move |catalog| {
        let all = catalog.view().all::<Tables>()?.into_iter().map(|(_, t)| t);
        let due = all.filter(|t| t.is_appended() && t.files > MANY as u64 && mine(t.tenant_id));
        Ok(due.map(|t| t.id).collect::<Vec<TableId>>())
    });
    let mut replaced = 0;
    for table in tables.await? {
        if services.stop_fetching.is_cancelled() {
            break;
        }
        // A failing table must not block the others.
        match repack_table(services, table).await {
            Ok(n) => replaced += n,
            Err(e) => tracing::warn!(%table, error = %e, "failed to repack a table's small files"),
        }
    }
    Ok(replaced)
}

/// Repacks until nothing is due, since the output files may qualify again.
async fn repack_table(services: &Arc<Services>, id: TableId) -> Result<u64, WorkError> {
    let mut replaced = 0;
    loop {
        let stretches = services.read_catalog(move |catalog| {
            let view = catalog.view();
            Ok(due(&view, &view.table(id)?)?)
        });
        let before = replaced;
        for stretch in stretches.await? {
            replaced += repack_stretch(services, &stretch).await?;
        }
        if replaced == before || services.stop_fetching.is_cancelled() {
            return Ok(replaced);
        }
    }
}

/// Writes the combined file and commits it. A crash in between leaves an orphan for the sweep.
async fn repack_stretch(services: &Services, stretch: &RepackGroup) -> Result<u64, WorkError> {
    let table = &stretch.table;
    let file = FileId::generate();
    let versions = stretch.files.iter().map(|e| e.versions());
    let first = versions.clone().map(|(first, _)| first).min().unwrap_or_default();
    let span =
        Span::Versions { first, last: versions.map(|(_, last)| last).max().unwrap_or_default() };
    // These tables have no owner or epoch. The catalog checks that the inputs are still current.
    let label =
        services.footer(table.tenant_id, table.id, file, Owner::Bucket(0), ShardEpoch(0), span);
    let output = write::write(&services.store, stretch, file, &label).await?;
    let inputs: Vec<FileId> = stretch.files.iter().map(|e| e.file.id).collect();
    let count = inputs.len() as u64;
    let command = Command::ReplaceAppended(ReplaceAppended { table: table.id, inputs, output });
    match services.catalog.propose("node", command).await {
        Ok(_) => {
            metrics::repacked(services, table, count);
            Ok(count)
        }
        // An input was folded or replaced meanwhile: the next round reads the state again.
        Err(ProposeError::NotDone(e)) if e.code == ErrorCode::Conflict => Ok(0),
        Err(e) => Err(e.into()),
    }
}

#[cfg(test)]
mod tests;
