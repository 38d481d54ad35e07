//! Hides the tables that a load feeds from its first change until it has committed or its rows are
//! gone.

use lakewright_proto::{CommitSeq, Feature, Layer, RunId, TableId, TenantId};

use super::tables::{remove_file, table_by_id, touch};
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

fn changes_of(tx: &Tx<'_>, table: &Table) -> Result<Option<Table>, ApplyError> {
    table.changes.map(|id| table_by_id(tx, id)).transpose()
}

/// Hides a table before a load changes it.
fn hide(tx: &mut Tx<'_>, table: &Table, load: RunId) -> Done {
    let key = (table.tenant_id, table.id);
    let loading = match tx.get::<LoadingTables>(&key)? {
        Some(loading) if loading.loads.contains(&load) => return Ok(()),
        Some(mut loading) => {
            loading.loads.push(load);
            LoadingTable { has_other_changes: true, ..loading }
        }
        None => {
            let first = (table.id, CommitSeq(0));
            let queued = tx.between::<Queue>(&first, &(table.id, CommitSeq(u64::MAX)), 1)?;
            let runs = tx.scan::<IndexRuns>(&table.id)?.into_iter().map(|(_, entry)| entry.run);
            let mut index = Vec::from_iter(runs);
            index.sort_by_key(|run| run.level_order);
            LoadingTable {
                from: tx.version,
                began_at: tx.now,
                loads: vec![load],
                awaits_rebuild: false,
                has_other_changes: !queued.is_empty()
                    || table.pending_rebuild.is_some()
                    || table.lookups.is_some(),
                watermark: tx.get::<Buckets>(&(table.id, 0))?.unwrap_or_default().watermark,
                index,
                rows: table.rows,
                pack: table.pack.clone(),
                rebuilt_at: table.last_rebuild.as_ref().map(|rebuilt| rebuilt.at),
                updated_at: table.updated_at,
                change_rows: changes_of(tx, table)?.map_or(0, |changes| changes.rows),
                columns: None,
                quality: tx.get::<TableQuality>(&(table.tenant_id, table.name.clone()))?,
            }
        }
    };
    Ok(tx.put::<LoadingTables>(&key, &loading)?)
}

/// Hides a table and the other readers of its streams before a load changes their pack.
pub(super) fn before_pin(tx: &mut Tx<'_>, table: &Table, load: RunId, pack: &str) -> Done {
    if !tx.supports(Feature::Version2)? {
        return Ok(());
    }
    for (_, other) in tx.scan::<Tables>(&(table.tenant_id, Layer::Silver))? {
        let is_fed = other.streams.iter().any(|stream| table.streams.contains(stream));
        let Some(changes) = changes_of(tx, &other)?.filter(|_| is_fed) else { continue };
        hide(tx, &other, load)?;
        let key = (other.tenant_id, other.id);
        let mut loading = tx.need::<LoadingTables>(&key, || format!("table {}", other.name))?;
        let pinned = pack.to_owned();
        loading.columns = Some(match loading.columns {
            Some(earlier) => EarlierColumns { pinned, ..earlier },
            None => EarlierColumns { pinned, rows: other.schema_ipc, changes: changes.schema_ipc },
        });
        tx.put::<LoadingTables>(&key, &loading)?;
    }
    Ok(())
}

/// Notes that records are about to be queued for a table, by a load or by another run.
pub(super) fn before_records(tx: &mut Tx<'_>, table: &Table, load: Option<RunId>) -> Done {
    match load {
        Some(load) if tx.supports(Feature::Version2)? => hide(tx, table, load),
        _ => note_other_change(tx, table),
    }
}

/// Notes that the records of a table's streams change, other than by the rollback of a load.
pub(super) fn before_revision(tx: &mut Tx<'_>, revised: &Table) -> Done {
    for ((_, id), _) in tx.scan::<LoadingTables>(&revised.tenant_id)? {
        if !tx.has::<TableIds>(&id)? {
            continue;
        }
        let table = table_by_id(tx, id)?;
        if table.streams.iter().any(|stream| revised.streams.contains(stream)) {
            note_other_change(tx, &table)?;
        }
    }
    Ok(())
}

/// Notes a change of a table's rows that no rollback will take back.
fn note_other_change(tx: &mut Tx<'_>, table: &Table) -> Done {
    let key = (table.tenant_id, table.id);
    if let Some(loading) = tx.get::<LoadingTables>(&key)?.filter(|of| !of.has_other_changes) {
        tx.put::<LoadingTables>(&key, &LoadingTable { has_other_changes: true, ..loading })?;
    }
    Ok(())
}

/// Reveals the tables whose loads are no longer open. After a failure, a table with a pending
/// rebuild still has the load's rows.
pub(super) fn after_transaction(tx: &mut Tx<'_>, tenant: TenantId, has_failed: bool) -> Done {
    let mut open = tx.scan::<OpenOperations>(&tenant)?;
    open.retain(|(_, of)| of.operation.state == OperationState::Open);
    for (key, mut loading) in tx.scan::<LoadingTables>(&tenant)? {
        if !tx.has::<TableIds>(&key.1)? {
            tx.remove::<LoadingTables>(&key);
            continue;
        }
        let loads = loading.loads.len();
        loading.loads.retain(|load| open.iter().any(|(_, of)| of.id == *load));
        if loading.loads.len() < loads {
            let table = table_by_id(tx, key.1)?;
            loading.awaits_rebuild |= has_failed && table.pending_rebuild.is_some();
            restore_quality(tx, &table, &loading, has_failed)?;
            loading.has_other_changes |= !has_failed;
            update(tx, table, &loading)?;
        }
    }
    Ok(())
}

/// Restores the score of a table that keeps no record of a load, and has not changed otherwise.
fn restore_quality(
    tx: &mut Tx<'_>,
    table: &Table,
    loading: &LoadingTable,
    has_failed: bool,
) -> Done {
    let key = (table.tenant_id, table.name.clone());
    let earlier = loading.quality.clone().filter(|_| !loading.has_other_changes);
    let Some((earlier, current)) = earlier.zip(tx.get::<TableQuality>(&key)?) else {
        return Ok(());
    };
    let run = tx.get::<Runs>(&(table.tenant_id, current.run))?;
    let ledger = run.as_ref().and_then(|run| run.ledger.get(&table.subject));
    let is_rejected = ledger.is_some_and(|ledger| ledger.checked.accepted == 0);
    if has_failed || is_rejected && table.rows == loading.rows {
        let restored = QualitySummary { run: earlier.run, replayed: earlier.replayed, ..current };
        tx.put::<TableQuality>(&key, &restored)?;
    }
    Ok(())
}

/// Reveals a table that a rebuild has cleared of a failed load.
pub(super) fn after_rebuild(tx: &mut Tx<'_>, tenant: TenantId, table: TableId) -> Done {
    match tx.get::<LoadingTables>(&(tenant, table))? {
        Some(loading) if loading.awaits_rebuild => {
            let table = table_by_id(tx, table)?;
            update(tx, table, &LoadingTable { awaits_rebuild: false, ..loading })
        }
        _ => Ok(()),
    }
}

/// Stores a table's state, or reveals the table if nothing hides it.
fn update(tx: &mut Tx<'_>, table: Table, loading: &LoadingTable) -> Done {
    let key = (table.tenant_id, table.id);
    if !loading.loads.is_empty() || loading.awaits_rebuild {
        return Ok(tx.put::<LoadingTables>(&key, loading)?);
    }
    tx.remove::<LoadingTables>(&key);
    if table.version < loading.from && loading.columns.is_none() {
        return Ok(());
    }
    let span = LoadSpan { until: tx.version, ended_at: tx.now, columns: loading.columns.clone() };
    tx.put::<LoadSpans>(&(table.id, loading.from), &span)?;
    // Whatever follows the version of a table notices the change by these new versions.
    let has_changed =
        |changes: &Table| changes.version >= loading.from || loading.columns.is_some();
    if let Some(mut changes) = changes_of(tx, &table)?.filter(has_changed) {
        let has_same_columns = table.pack == loading.pack || table.rows == 0;
        if !loading.has_other_changes && table.rows == loading.rows && has_same_columns {
            discard_changes(tx, &mut changes, loading.from)?;
        }
        touch(tx, changes)?;
    }
    touch(tx, table)
}

/// Removes the change rows of a failed load and of its rollback, which cancel each other. They
/// remain if some of them cannot be distinguished from other rows.
fn discard_changes(tx: &mut Tx<'_>, changes: &mut Table, from: u64) -> Done {
    let mut files = tx.scan::<Files>(&changes.id)?;
    files.retain(|(_, entry)| entry.versions().1 >= from);
    let is_as_merged = |entry: &FileEntry| {
        entry.removed.is_none() && matches!(entry.range, FileRange::Watermark(_))
    };
    let is_folded = tx.scan::<Manifests>(&changes.id)?.iter().any(|(_, of)| of.max_added >= from);
    if is_folded || !files.iter().all(|(_, entry)| is_as_merged(entry)) {
        return Ok(());
    }
    for ((_, bucket, id), entry) in files {
        remove_file(tx, changes, bucket, id)?;
        changes.rows = changes.rows.saturating_sub(entry.file.visible_rows());
    }
    Ok(())
}
