//! Drops and renames the tables of pinned packs. A renamed table keeps its ID, entity and directory.

use lakewright_proto::{ErrorCode, Feature, Layer, TableId, TenantId};

use super::lifecycle::check_hold;
use super::tables::{pin_pack, table_by_id};
use super::{deleted, erasures, undelete};
use crate::command::{AlterTable, PackSwap, Reply, TableChange, TableSpec};
use crate::keyspace::*;
use crate::reads::lake::lifecycle::hold_on;
use crate::reads::lake::renamed::Renamed;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

type Done = Result<(), ApplyError>;

/// Returns the table that a command changes and its change table, unless they are held.
fn tables_of(tx: &Tx<'_>, c: &AlterTable) -> Result<(Table, Table), ApplyError> {
    let table = table_by_id(tx, c.table)?;
    let is_same = table.tenant_id == c.tenant && table.name == c.name;
    let Some(changes) = table.changes.filter(|_| is_same) else {
        return refuse(ErrorCode::NotFound, format!("table silver.{} does not exist", c.name));
    };
    let changes = table_by_id(tx, changes)?;
    // A hold on the table also covers its changes.
    check_hold(hold_on(tx, &changes, true)?)?;
    Ok((table, changes))
}

fn mix_midnights(tx: &mut Tx<'_>, c: &AlterTable, column: i32) -> Result<Reply, ApplyError> {
    for id in table_by_id(tx, c.table)?.changes.into_iter().chain([c.table]) {
        let mut table = table_by_id(tx, id)?;
        if table.tenant_id == c.tenant && !table.mixed_midnights.contains(&column) {
            table.mixed_midnights.push(column);
            tx.put::<Tables>(&(table.tenant_id, table.layer, table.name.clone()), &table)?;
        }
    }
    Ok(Reply::Done)
}

pub(super) fn apply(tx: &mut Tx<'_>, c: &AlterTable) -> Result<Reply, ApplyError> {
    let swap = match &c.change {
        TableChange::Undelete(pack) => return undelete::undelete(tx, c, pack.as_ref()),
        TableChange::MixMidnights(column) => return mix_midnights(tx, c, *column),
        TableChange::ExtendErasures { column, to } => {
            let (table, _) = tables_of(tx, c)?;
            extend_erasures(tx, &table, Some(column), to)?;
            return Ok(Reply::Done);
        }
        TableChange::Drop(swap) => {
            let (table, _) = tables_of(tx, c)?;
            unpin(tx, &table, swap)?;
            undelete::delete(tx, c.tenant, c.table, undelete::Definition::Pack(swap, &[]))?;
            swap
        }
        TableChange::DropWithChildren(swap, children) => {
            let (table, _) = tables_of(tx, c)?;
            unpin(tx, &table, swap)?;
            undelete::delete(tx, c.tenant, c.table, undelete::Definition::Pack(swap, children))?;
            swap
        }
        TableChange::Rename(to, swap) => {
            let (table, _) = tables_of(tx, c)?;
            unpin(tx, &table, swap)?;
            rename_table(tx, table.id, to)?;
            if let Some(connector) = swap.connector {
                deleted::existing(tx, &(c.tenant, connector))?;
                super::rename::connector(tx, c.tenant, connector, to)?;
            }
            swap
        }
    };
    if let Some(hash) = &swap.new {
        let name = tx.need::<Packs>(hash, || format!("pack {hash}"))?.name;
        if tx.has::<PackPins>(&(c.tenant, name.clone()))? {
            return refuse(ErrorCode::AlreadyExists, format!("pack {name} already exists"));
        }
        let former = tx.need::<Packs>(&swap.old, || format!("pack {}", swap.old))?.name;
        super::rename::pack_records(tx, c.tenant, &former, &name)?;
        pin_pack(tx, c.tenant, hash, &swap.tables)?;
    }
    Ok(Reply::Done)
}

/// Refuses a new table that would share the directory or the records of a renamed one.
pub(super) fn check_new(tx: &Tx<'_>, tenant: TenantId, spec: &TableSpec) -> Done {
    if spec.changes.is_none() || !tx.supports(Feature::AlterTable)? {
        return Ok(());
    }
    for (_, other) in tx.scan::<Tables>(&(tenant, Layer::Silver))? {
        let is_same_entity = other.subject == spec.subject
            && other.streams.iter().any(|stream| spec.streams.contains(stream));
        let is_renamed = other.buckets > 0 && other.directory() != other.name;
        if is_renamed && (is_same_entity || other.root == spec.root) {
            let message = format!(
                "the table of entity {} is now named {}; use that name in the pack, or give \
                 table {} another entity name and stream",
                other.subject, other.name, spec.name
            );
            return refuse(ErrorCode::AlreadyExists, message);
        }
    }
    Ok(())
}

/// Unpins the table's pack and drops the indexes that its next version lacks.
fn unpin(tx: &mut Tx<'_>, table: &Table, swap: &PackSwap) -> Done {
    let tenant = table.tenant_id;
    let key = (tenant, tx.need::<Packs>(&swap.old, || format!("pack {}", swap.old))?.name);
    if tx.get::<PackPins>(&key)?.as_ref() != Some(&swap.old) {
        let message = format!("pack {} was changed concurrently; try again", key.1);
        return refuse(ErrorCode::Conflict, message);
    }
    tx.remove::<PackPins>(&key);
    for name in swap.indexes.iter().flat_map(|name| [format!("{name}__vectors"), name.clone()]) {
        if let Some(index) = tx.get::<Tables>(&(tenant, Layer::Platinum, name))? {
            erasures::begin_table(tx, tenant, index.id)?;
        }
    }
    Ok(())
}

/// Erasures identify people by table and column names, and must keep suppressing their records.
pub(super) fn extend_erasures(
    tx: &mut Tx<'_>,
    table: &Table,
    column: Option<&String>,
    to: &str,
) -> Done {
    let Some(counter) = tx.get::<ErasureCounters>(&table.tenant_id)? else { return Ok(()) };
    if let Some(number) = counter.open.keys().next() {
        let message = format!("erasure {number} is in progress; try again when it is done");
        return refuse(ErrorCode::Conflict, message);
    }
    let renaming = Renaming {
        last_request: counter.last,
        table: table.name.clone(),
        column: column.cloned(),
        to: to.to_owned(),
    };
    // One command can rename several things. The keys only have to keep their order.
    let last = tx.scan::<Renamings>(&table.tenant_id)?.last().map_or(0, |(key, _)| key.1);
    Ok(tx.put::<Renamings>(&(table.tenant_id, tx.version.max(last + 1)), &renaming)?)
}

/// Renames a Silver table and its change table, with their rules, snapshots and indexes.
pub(super) fn rename_table(tx: &mut Tx<'_>, id: TableId, to: &str) -> Done {
    let table = table_by_id(tx, id)?;
    extend_erasures(tx, &table, None, to)?;
    super::grants::follow(tx, &table, Some(to))?;
    rename(tx, table.clone(), to)?;
    if let Some(changes) = table.changes {
        let changes = table_by_id(tx, changes)?;
        rename(tx, changes, &format!("{to}__changes"))?;
    }
    follow_in_indexes(tx, &table, to)?;
    super::rename::remember(tx, table.tenant_id, Renamed::Table(id), &table.name)
}

fn rename(tx: &mut Tx<'_>, table: Table, to: &str) -> Done {
    let (tenant_id, layer) = (table.tenant_id, table.layer);
    let old = TableName { tenant_id, layer, name: table.name.clone() };
    let new = TableName { tenant_id, layer, name: to.to_owned() };
    if tx.has::<Tables>(&new.key())? {
        let message = format!("table {} already exists", new.qualified());
        return refuse(ErrorCode::AlreadyExists, message);
    }
    let (from, into) = ((tenant_id, old.name.clone()), (tenant_id, new.name.clone()));
    move_record::<TableFreshness>(tx, &from, &into)?;
    move_record::<TableQuality>(tx, &from, &into)?;
    move_publication(tx, &table, &old, &new)?;
    tx.remove::<Tables>(&old.key());
    tx.put::<TableIds>(&table.id, &new)?;
    Ok(tx.put::<Tables>(&new.key(), &Table { name: to.to_owned(), ..table })?)
}

fn move_record<S: KeySpace>(tx: &mut Tx<'_>, from: &S::Key, to: &S::Key) -> Done {
    if let Some(value) = tx.get::<S>(from)? {
        tx.remove::<S>(from);
        tx.put::<S>(to, &value)?;
    }
    Ok(())
}

/// Moves the snapshots to the new name. The old name keeps a record without a table, which makes
/// the publisher remove it from the external catalog and empty the record's directory.
fn move_publication(tx: &mut Tx<'_>, table: &Table, old: &TableName, new: &TableName) -> Done {
    let Some(found) = tx.get::<Publications>(&old.key())? else { return Ok(()) };
    let (own, mut directory) = (old.iceberg_directory(table), found.directory.clone());
    if found.table == table.id {
        if let Some(displaced) = tx.get::<Publications>(&new.key())? {
            directory = displaced.directory;
        }
        // A new revision is announced again.
        let revision = if found.current.is_some() { tx.version } else { found.revision };
        let moved = Publication { name: new.clone(), revision, ..found.clone() };
        tx.put::<Publications>(&new.key(), &moved)?;
    }
    if directory == own {
        directory.push_str("/renamed");
    }
    let left = Publication { table: TableId(uuid::Uuid::nil()), directory, ..found };
    Ok(tx.put::<Publications>(&old.key(), &left)?)
}

/// The subject of a search index is the name of its table.
fn follow_in_indexes(tx: &mut Tx<'_>, table: &Table, to: &str) -> Done {
    for (key, index) in tx.scan::<Tables>(&(table.tenant_id, Layer::Platinum))? {
        // A mart's subject is its own name.
        let reads = |build: &GoldBuild| build.inputs.iter().any(|input| input.table == table.id);
        if index.subject == table.name
            && (index.name != table.name
                || tx.scan::<GoldBuilds>(&index.id)?.iter().any(|(_, build)| reads(build)))
        {
            tx.put::<Tables>(&key, &Table { subject: to.to_owned(), ..index })?;
        }
    }
    Ok(())
}
