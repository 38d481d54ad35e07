//! The recorded state of a mart: its builds, its files and whether it is outdated.

use lakewright_proto::{CommitSeq, Feature, FileId, Layer, TableId, TenantId};
use lakewright_storage::table::DataFile;

use super::tables::{end_vector, remove_file, touch};
use crate::command::Reply;
use crate::keyspace::{GoldBuilds, Publications, RowNumbers, Tables};
use crate::reads::lake::publish::DAYS_SUFFIX;
use crate::reads::row_numbers;
use crate::records::{GoldBuild, GoldInput, Table};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read;

/// Requests a full build of each mart.
pub(super) fn outdate_marts(tx: &mut Tx<'_>, tenant: TenantId) -> Result<(), ApplyError> {
    for (_, table) in tx.scan::<Tables>(&(tenant, Layer::Gold))? {
        outdate(tx, table.id)?;
    }
    Ok(())
}

/// Adds an input that is never current to a table's last build, so that a full build follows.
pub(super) fn outdate(tx: &mut Tx<'_>, table: TableId) -> Result<(), ApplyError> {
    let last = tx.scan::<GoldBuilds>(&table)?.pop();
    if let Some((key, mut build)) = last.filter(|(_, build)| !build.is_frozen()) {
        build.inputs.retain(|input| input.table != GoldInput::DEFINITIONS);
        build.inputs.push(GoldInput::at_version(GoldInput::DEFINITIONS, 0));
        tx.put::<GoldBuilds>(&key, &build)?;
    }
    Ok(())
}

/// Records the numbers of the rows that these files add to a SQL table.
pub(super) fn use_row_numbers(
    tx: &mut Tx<'_>,
    table: &Table,
    build: &GoldBuild,
    files: &[DataFile],
) -> Result<(), ApplyError> {
    let Some(end) = row_numbers::end(files.iter()) else { return Ok(()) };
    if !build.is_frozen() || !tx.supports(Feature::RowNumbers)? {
        return Ok(());
    }
    let end = end.saturating_sub(row_numbers::skipped(tx.cluster()?.incarnation));
    let key = row_numbers::slot(table.tenant_id, &table.name);
    if tx.get::<RowNumbers>(&key)?.is_none_or(|recorded| recorded < end) {
        tx.put::<RowNumbers>(&key, &end)?;
    }
    Ok(())
}

pub(super) fn watermark(build: &GoldBuild) -> CommitSeq {
    build.inputs.iter().map(|i| i.watermark).max().unwrap_or_default()
}

pub(super) fn record(
    tx: &mut Tx<'_>,
    table: Table,
    build: &GoldBuild,
) -> Result<Reply, ApplyError> {
    let id = table.id;
    tx.put::<GoldBuilds>(&(id, build.date), &GoldBuild { built_at: tx.now, ..build.clone() })?;
    touch(tx, table)?;
    Ok(Reply::Gold(id))
}

/// Records a build that changed no row. The Iceberg tables that were current remain so.
pub(super) fn record_unchanged(
    tx: &mut Tx<'_>,
    table: Table,
    build: &GoldBuild,
) -> Result<Reply, ApplyError> {
    let fingerprint = Table { version: tx.version, ..table.clone() }.fingerprint();
    for suffix in ["", DAYS_SUFFIX] {
        let key = (table.tenant_id, table.layer, format!("{}{suffix}", table.name));
        let Some(mut publication) = tx.get::<Publications>(&key)? else { continue };
        if let Some(current) = publication.current.as_mut().filter(|m| m.describes(&table)) {
            current.fingerprint = fingerprint;
            tx.put::<Publications>(&key, &publication)?;
        }
    }
    record(tx, table, build)
}

/// Removes a build's rows, and its files except for `kept`.
pub(super) fn retire(
    tx: &mut Tx<'_>,
    table: &mut Table,
    build: &GoldBuild,
    kept: &[FileId],
) -> Result<(), ApplyError> {
    for file in build.files.iter().filter(|file| !kept.contains(file)) {
        remove_file(tx, table, 0, *file)?;
        end_vector(tx, table.id, 0, *file)?;
    }
    table.rows = table.rows.saturating_sub(build.rows);
    Ok(())
}
