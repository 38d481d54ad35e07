//! Adds and replaces key index runs, and records who needs the replaced ones.

use lakewright_proto::{ErrorCode, FileId};
use lakewright_storage::paths::Part;
use lakewright_storage::table::IndexRun;

use super::silver::fence;
use super::tables::{check_object, drop_object, table_by_id};
use crate::command::{IndexCommand, IndexMerge, Reply};
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

pub(super) fn apply(tx: &mut Tx<'_>, c: &IndexCommand) -> Result<Reply, ApplyError> {
    match c {
        IndexCommand::Merge(c) => merge(tx, c)?,
        IndexCommand::PinReaders(node, versions) => tx.put::<ReaderPins>(node, versions)?,
        IndexCommand::PinBackup(backup, version) => pin_backup(tx, *backup, *version)?,
    }
    Ok(Reply::Done)
}

/// The table's version stays the same, so that no query, mart or rebuild sees a change.
fn merge(tx: &mut Tx<'_>, c: &IndexMerge) -> Result<(), ApplyError> {
    let table = table_by_id(tx, c.table)?;
    let state = tx.need::<Buckets>(&(c.table, c.bucket), || {
        format!("bucket {} of table {}", c.bucket, table.name)
    })?;
    fence(&state, &table, c.bucket, c.epoch)?;
    if c.removed.is_empty() {
        return refuse(ErrorCode::InvalidArgument, "an index merge must replace at least one run");
    }
    replace_runs(tx, &table, c.bucket, &c.added, &c.removed)
}

/// Adds and removes runs of a bucket.
pub(super) fn replace_runs(
    tx: &mut Tx<'_>,
    table: &Table,
    bucket: u32,
    added: &[IndexRun],
    removed: &[FileId],
) -> Result<(), ApplyError> {
    for run in added {
        check_object(tx, table, &run.path)?;
        let (key, path) = ((table.id, bucket, run.id), &run.path);
        if tx.has::<IndexRuns>(&key)? {
            let why = format!("index run {path} is in the table already");
            return refuse(ErrorCode::Conflict, why);
        }
        if tx.has::<BannedFiles>(&(table.tenant_id, run.id))? {
            let why = format!("an erasure deleted the uncommitted file {path}; write it again");
            return refuse(ErrorCode::Conflict, why);
        }
        tx.put::<IndexRuns>(&key, &IndexRunEntry { run: run.clone(), added: tx.version })?;
    }
    for id in removed {
        let key = (table.id, bucket, *id);
        let entry = tx.need::<IndexRuns>(&key, || format!("index run {id}"))?;
        tx.remove::<IndexRuns>(&key);
        drop_object(tx, table.id, bucket, *id, &entry.run.path)?;
        // Runs of the first format stay for a day, because backups without a pin may name them.
        // Deleting a part early would free nothing.
        if entry.run.keys.is_some() && Part::of(&entry.run.path).is_none() {
            let run = ReplacedRun { table: table.id, added: entry.added, removed: tx.version };
            tx.put::<ReplacedRuns>(&(tx.now as u64, *id), &run)?;
        }
    }
    Ok(())
}

fn pin_backup(tx: &mut Tx<'_>, backup: FileId, version: Option<u64>) -> Result<(), ApplyError> {
    for (id, pin) in tx.all::<BackupPins>()? {
        if pin.has_expired(tx.now) {
            tx.remove::<BackupPins>(&id);
        }
    }
    let (is_exact, version) = (version.is_some(), version.unwrap_or(tx.version));
    Ok(tx.put::<BackupPins>(&backup, &BackupPin { version, is_exact, at: tx.now })?)
}
