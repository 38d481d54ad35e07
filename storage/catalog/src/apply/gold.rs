//! Atomically replaces one day of a mart. A build lists the files that it keeps again.

use lakewright_proto::{ErrorCode, Feature, FileId, Layer};
use lakewright_storage::table::SilverDelta;

use super::deltas::apply_delta;
use super::mart_state::{record, record_unchanged, retire, use_row_numbers, watermark};
use super::table_definitions::ensure_table;
use super::tables::{add_file, table_by_id};
use super::{days, lineage, view_builds};
use crate::command::{CommitGold, MartCommand, Reply};
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

/// Maximum files per mart build and segments per index.
const MAX_FILES: usize = 64;
const MAX_SEGMENTS: usize = 1_024;

pub(super) fn apply(tx: &mut Tx<'_>, command: &MartCommand) -> Result<Reply, ApplyError> {
    match command {
        MartCommand::CommitChain(all) => commit_chain(tx, all),
        MartCommand::DetachDay(tenant, c) => days::detach(tx, *tenant, c),
    }
}

/// Commits a build whose definition is still pinned, and queues its lineage event.
pub(super) fn commit_build(tx: &mut Tx<'_>, c: &CommitGold) -> Result<Reply, ApplyError> {
    view_builds::check_build(tx, c)?;
    let reply = commit(tx, c)?;
    lineage::note_build(tx, c)?;
    Ok(reply)
}

/// Commits all builds or none. Their staged inputs get the version of this command.
fn commit_chain(tx: &mut Tx<'_>, all: &[CommitGold]) -> Result<Reply, ApplyError> {
    let mut committed = Vec::new();
    for c in all {
        let mut c = c.clone();
        for input in c.build.inputs.iter_mut().filter(|input| input.is_staged()) {
            if !committed.contains(&Reply::Gold(input.table)) {
                return crate::Rejection::MartChanged.refuse(&[&c.spec.name]);
            }
            input.looked_up = tx.version;
        }
        committed.push(commit_build(tx, &c)?);
    }
    Ok(Reply::Done)
}

/// Commits a build unless the table already has a later day or a newer snapshot.
pub(super) fn commit(tx: &mut Tx<'_>, c: &CommitGold) -> Result<Reply, ApplyError> {
    let is_platinum = c.spec.layer == Layer::Platinum;
    if !is_platinum && c.spec.layer != Layer::Gold || c.spec.changes.is_some() {
        return refuse(
            ErrorCode::InvalidArgument,
            format!("table {} is not of Gold or Platinum", c.spec.name),
        );
    }
    let max_files = if is_platinum { MAX_SEGMENTS } else { MAX_FILES };
    let base = c.build.refresh.as_ref().and_then(|refresh| refresh.base);
    let writes_nothing =
        c.files.is_empty() && c.vectors.is_empty() && tx.supports(Feature::KeptBuilds)?;
    let keeps_files = is_platinum || base.is_some() || writes_nothing;
    if !keeps_files && c.build.files.len() != c.files.len() || c.build.files.len() > max_files {
        return refuse(
            ErrorCode::InvalidArgument,
            format!("a build has at most {max_files} files, each named once"),
        );
    }
    // A build without inputs is constant or comes from a restore.
    let floor = tx.get::<ErasureCounters>(&c.tenant)?.map_or(0, |counter| counter.floor);
    if c.build.snapshot < floor && !c.build.inputs.is_empty() {
        let why = format!("a person was erased during the build of {}", c.spec.name);
        return refuse(ErrorCode::Conflict, why);
    }
    if let Some(id) = c.build.supersedes() {
        let table = tx.get::<Tables>(&(c.tenant, c.spec.layer, c.spec.name.clone()))?;
        if let Some(table) = table.filter(|table| table.id == id) {
            super::erasures::supersede_mart(tx, table)?;
        }
    }
    let id = ensure_table(tx, c.tenant, &c.spec, Some(&c.build.pack))?;
    let mut table = table_by_id(tx, id)?;
    if c.build.lineage().is_some() {
        table.pack = None;
    }
    use_row_numbers(tx, &table, &c.build, &c.files)?;
    if let Some((later, _)) =
        tx.between::<GoldBuilds>(&(id, c.build.date + 1), &(id, u32::MAX), 1)?.pop()
    {
        return refuse(
            ErrorCode::Conflict,
            format!(
                "gold.{} has rows of day {} already, and this build is of {}",
                table.name, later.1, c.build.date
            ),
        );
    }
    if c.build.is_shared() {
        return days::keep(tx, table, c);
    }
    let last = tx.get::<GoldBuilds>(&(id, c.build.date))?;
    let ends_sharing = last.as_ref().is_some_and(GoldBuild::is_shared);
    let is_whole = c.build.files.len() == c.files.len() && c.vectors.is_empty();
    if ends_sharing && !is_whole {
        return crate::Rejection::MartChanged.refuse(&[&table.name]);
    }
    // The first file of a day has all rows, even if only some of them were computed.
    let is_copy = is_whole
        && (last.is_none() || ends_sharing)
        && !c.build.is_frozen()
        && tx.supports(Feature::SharedDays)?;
    let base = base.filter(|_| !is_copy);
    let build = days::succeeding(&c.build, last.as_ref(), tx.version);
    if base.is_some_and(|base| base != table.version || last.is_none()) {
        return refuse(
            ErrorCode::Conflict,
            format!("gold.{} changed during its incremental build", table.name),
        );
    }
    if last.is_none() {
        days::expire(tx, &mut table, &build)?;
    }
    let before = last.as_ref().map(|last| last.files.clone()).unwrap_or_default();
    let is_given = |file: &FileId| c.files.iter().any(|f| f.id == *file);
    if let Some(gone) = c.build.files.iter().find(|f| !is_given(f) && !before.contains(f)) {
        return refuse(
            ErrorCode::Conflict,
            format!("{}.{} has no file {gone} now: build it again", table.layer, table.name),
        );
    }
    if let Some(last) = last {
        if last.snapshot > c.build.snapshot {
            return refuse(
                ErrorCode::Conflict,
                format!(
                    "gold.{} was built of snapshot {} meanwhile, and this one is of {}",
                    table.name, last.snapshot, c.build.snapshot
                ),
            );
        }
        let keeps_all = last.files.iter().all(|file| c.build.files.contains(file));
        if writes_nothing && keeps_all && (last.rows, &last.pack) == (c.build.rows, &c.build.pack) {
            return record_unchanged(tx, table, &build);
        }
        if writes_nothing && !is_platinum && base.is_none() && !c.build.files.is_empty() {
            return crate::Rejection::MartChanged.refuse(&[&table.name]);
        }
        if base.is_some() {
            replace_keys(tx, &mut table, c, &last)?;
            return record(tx, table, &build);
        }
        match ends_sharing {
            true => days::vacate(tx, &mut table, &last)?,
            false => retire(tx, &mut table, &last, &c.build.files)?,
        }
    }
    let to = watermark(&c.build);
    for file in &c.files {
        if !c.build.files.contains(&file.id) {
            return refuse(
                ErrorCode::InvalidArgument,
                format!("file {} is not one of the build's", file.path),
            );
        }
        add_file(tx, &mut table, 0, file, FileRange::Watermark(to))?;
    }
    if is_platinum {
        table.rows = c.build.rows;
    }
    record(tx, table, &build)
}

/// Applies an incremental build to the files of `last`.
fn replace_keys(
    tx: &mut Tx<'_>,
    table: &mut Table,
    c: &CommitGold,
    last: &GoldBuild,
) -> Result<(), ApplyError> {
    let is_listed = |file: &FileId| c.build.files.contains(file);
    let delta = SilverDelta {
        added: c.files.clone(),
        removed: last.files.iter().copied().filter(|file| !is_listed(file)).collect(),
        deletion_vectors: c.vectors.clone(),
        ..SilverDelta::default()
    };
    let other_days = table.rows.saturating_sub(last.rows);
    let rows = i128::from(last.rows) + apply_delta(tx, table, 0, &delta, watermark(&c.build))?;
    let mut changed = c.files.iter().map(|f| &f.id).chain(c.vectors.iter().map(|v| &v.data_file));
    if rows != i128::from(c.build.rows) || !changed.all(is_listed) {
        return refuse(
            ErrorCode::InvalidArgument,
            format!("the incremental build of gold.{} does not match its files", table.name),
        );
    }
    table.rows = other_days.saturating_add(c.build.rows);
    Ok(())
}
