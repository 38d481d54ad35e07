//! Applies a fenced writer's changes to the files and the key index of a bucket.

use lakewright_proto::{CommitSeq, ErrorCode, FileId, ShardEpoch};
use lakewright_storage::paths::Part;
use lakewright_storage::table::{IndexRun, SilverDelta};

use super::tables::{
    add_file, check_object, drop_object, end_vector, remove_file, table_by_id, touch,
};
use crate::keyspace::{BannedFiles, DeletionVectors, Files, IndexRuns, ReplacedRuns};
use crate::records::{Bucket, DeletionVectorEntry, FileRange, IndexRunEntry, ReplacedRun, Table};
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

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
        let key = (table.id, bucket, run.id);
        let path = &run.path;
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

pub(super) fn fence(
    state: &Bucket,
    table: &Table,
    bucket: u32,
    epoch: ShardEpoch,
) -> Result<(), ApplyError> {
    if state.epoch != epoch {
        return refuse(
            ErrorCode::Fenced,
            format!(
                "bucket {bucket} of {} is owned under epoch {}, not {epoch}: another owner has taken over",
                table.name, state.epoch
            ),
        );
    }
    Ok(())
}

/// Updates the bucket's files and returns the change in live rows.
pub(super) fn apply_delta(
    tx: &mut Tx<'_>,
    table: &mut Table,
    bucket: u32,
    delta: &SilverDelta,
    watermark: CommitSeq,
) -> Result<i128, ApplyError> {
    let mut moved = 0i128;
    for file in &delta.added {
        add_file(tx, table, bucket, file, FileRange::Watermark(watermark))?;
        moved += i128::from(file.rows);
    }
    for vector in &delta.deletion_vectors {
        let file =
            tx.get::<Files>(&(table.id, bucket, vector.data_file))?.filter(|f| f.removed.is_none());
        let Some(file) = file else {
            return refuse(
                ErrorCode::Conflict,
                format!("the deletion vector {} is for a file that is not live", vector.path),
            );
        };
        check_object(tx, table, &vector.path)?;
        let old = end_vector(tx, table.id, bucket, vector.data_file)?;
        let (version, rows, path) = old.map_or((0, 0, String::new()), |o| {
            (o.vector.version, o.vector.cardinality, o.vector.path)
        });
        if vector.version <= version
            || vector.path == path
            || vector.cardinality < rows
            || vector.cardinality > file.file.rows
        {
            return refuse(
                ErrorCode::Conflict,
                format!(
                    "the deletion vector {} does not follow version {version} with {rows} rows; read the state again",
                    vector.path
                ),
            );
        }
        moved -= i128::from(vector.cardinality - rows);
        let entry =
            DeletionVectorEntry { vector: vector.clone(), added: tx.version, removed: None };
        tx.put::<DeletionVectors>(&(table.id, bucket, vector.data_file, vector.version), &entry)?;
    }
    for file in &delta.removed {
        let entry = remove_file(tx, table, bucket, *file)?;
        let vector = end_vector(tx, table.id, bucket, *file)?;
        moved -=
            i128::from(entry.file.rows) - vector.map_or(0, |v| i128::from(v.vector.cardinality));
    }
    replace_runs(tx, table, bucket, &delta.index_added, &delta.index_removed)?;
    Ok(moved)
}

pub(super) fn add_changes(
    tx: &mut Tx<'_>,
    table: &Table,
    delta: &SilverDelta,
    to: CommitSeq,
) -> Result<(), ApplyError> {
    if delta.changes.is_empty() {
        return Ok(());
    }
    let Some(id) = table.changes else {
        return refuse(
            ErrorCode::InvalidArgument,
            format!("table {} has no change table", table.name),
        );
    };
    let mut changes = table_by_id(tx, id)?;
    for file in &delta.changes {
        add_file(tx, &mut changes, 0, file, FileRange::Watermark(to))?;
    }
    touch(tx, changes)
}
