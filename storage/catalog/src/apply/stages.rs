//! Collects the staged file list of a rebuild, and swaps it in.

use lakewright_proto::{ErrorCode, TableId};
use lakewright_storage::table::SilverDelta;
use uuid::Uuid;

use super::deltas::{add_changes, apply_delta};
use super::tables::table_by_id;
use crate::command::{CommitRebuild, RebuildCommand, RebuildStage, Reply};
use crate::keyspace::{Files, IndexRuns, RebuildStages};
use crate::reads::lake::damage::repairing_since;
use crate::records::{Bucket, Table};
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

/// Stores a stage, or returns a swap's commit with the files of its stages.
pub(super) fn assemble(
    tx: &mut Tx<'_>,
    command: &RebuildCommand,
) -> Result<Option<Box<CommitRebuild>>, ApplyError> {
    let (attempt, stages, mut whole) = match command {
        RebuildCommand::Stage(stage) => return store_stage(tx, stage).map(|_| None),
        RebuildCommand::Swap { attempt, stages, commit } => (*attempt, *stages, commit.clone()),
    };
    for number in 0..stages {
        let delta = stage_of(tx, (whole.table, number), attempt)?;
        whole.made.files.extend(delta.added);
        whole.made.deletion_vectors.extend(delta.deletion_vectors);
        whole.made.index.extend(delta.index_added);
        whole.changes.extend(delta.changes);
    }
    Ok(Some(whole))
}

/// Stages exist only while a rebuild or repair is pending, which keeps the orphan sweep away
/// from their objects. The swap validates them.
fn store_stage(tx: &mut Tx<'_>, stage: &RebuildStage) -> Result<Reply, ApplyError> {
    let table = table_by_id(tx, stage.table)?;
    if table.pending_rebuild.is_none() && repairing_since(tx, &table)?.is_none() {
        return refuse(ErrorCode::Conflict, format!("{} has no pending rebuild", table.name));
    }
    match stage.number.checked_sub(1) {
        Some(previous) => drop(stage_of(tx, (table.id, previous), stage.attempt)?),
        None => discard_stages(tx, table.id)?,
    }
    tx.put::<RebuildStages>(&(table.id, stage.number), &(stage.attempt, stage.delta.clone()))?;
    Ok(Reply::Done)
}

fn stage_of(tx: &Tx<'_>, key: (TableId, u32), attempt: Uuid) -> Result<SilverDelta, ApplyError> {
    match tx.get::<RebuildStages>(&key)? {
        Some((of, delta)) if of == attempt => Ok(delta),
        _ => refuse(ErrorCode::Conflict, format!("stage {} of the rebuild is missing", key.1)),
    }
}

/// Forgets a table's stages. Objects that no swap has committed become orphans.
pub(super) fn discard_stages(tx: &mut Tx<'_>, table: TableId) -> Result<(), ApplyError> {
    let mut number = 0;
    while tx.has::<RebuildStages>(&(table, number))? {
        tx.remove::<RebuildStages>(&(table, number));
        number += 1;
    }
    Ok(())
}

/// Replaces the bucket's files with those of a rebuild.
pub(super) fn swap_files(
    tx: &mut Tx<'_>,
    table: &mut Table,
    state: &Bucket,
    c: &CommitRebuild,
) -> Result<(), ApplyError> {
    let key = (c.table, c.bucket);
    let (live, runs) = match &c.partial {
        Some(partial) => (partial.emptied.clone(), Vec::new()),
        None => {
            let files = tx.scan::<Files>(&key)?.into_iter().filter(|(_, f)| f.removed.is_none());
            let runs = tx.scan::<IndexRuns>(&key)?.into_iter();
            (files.map(|((.., id), _)| id).collect(), runs.map(|((.., id), _)| id).collect())
        }
    };
    let delta = SilverDelta {
        added: c.made.files.clone(),
        removed: live,
        deletion_vectors: c.made.deletion_vectors.clone(),
        index_added: c.made.index.clone(),
        index_removed: runs,
        changes: c.changes.clone(),
        outcomes: Vec::new(),
    };
    let upto = c.watermark.max(c.made.watermark);
    let moved = apply_delta(tx, table, c.bucket, &delta, upto)?;
    if i128::from(state.live_rows) + moved != i128::from(c.made.live_rows) {
        let why = format!(
            "what was made of {} counts {} live rows, and its files hold others",
            table.name, c.made.live_rows
        );
        return refuse(ErrorCode::InvalidArgument, why);
    }
    add_changes(tx, table, &delta, upto)
}
