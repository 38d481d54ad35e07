//! Adds and replaces key index runs, and records who needs the replaced ones.

use lakewright_proto::{ErrorCode, FileId};

use super::deltas::{fence, replace_runs};
use super::tables::table_by_id;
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

fn pin_backup(tx: &mut Tx<'_>, backup: FileId, version: Option<u64>) -> Result<(), ApplyError> {
    for (id, pin) in tx.all::<BackupPins>()? {
        if pin.has_expired(tx.now) {
            tx.remove::<BackupPins>(&id);
        }
    }
    let is_exact = version.is_some();
    let version = version.unwrap_or(tx.version);
    Ok(tx.put::<BackupPins>(&backup, &BackupPin { version, is_exact, at: tx.now })?)
}
