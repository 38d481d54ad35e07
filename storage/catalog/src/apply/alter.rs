//! Drops and renames the tables of pinned packs. A renamed table keeps its ID, entity and directory.

use lakewright_proto::{ErrorCode, Layer};

use super::holds::check_hold;
use super::packs::pin_pack;
use super::table_names::{extend_erasures, rename_table};
use super::tables::table_by_id;
use super::{erasures, live_connectors, undelete};
use crate::command::{AlterTable, PackSwap, Reply, TableChange};
use crate::keyspace::*;
use crate::reads::lake::lifecycle::hold_on;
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
                live_connectors::existing(tx, &(c.tenant, connector))?;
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
