//! Renames a table, and everything that refers to it by name.

use lakewright_proto::{ErrorCode, Feature, Layer, TableId, TenantId};

use super::tables::table_by_id;
use crate::keyspace::{
    ErasureCounters, FormerNames, GoldBuilds, KeySpace, Publications, Renamings, TableFreshness,
    TableIds, TableQuality, Tables,
};
use crate::reads::lake::renamed::Renamed;
use crate::records::{GoldBuild, NameMove, Publication, Renaming, SqlName, Table, TableName};
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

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
    let [old, new] = [table.name.as_str(), to].map(|name| SqlName::table("silver", name));
    super::bookmark_renames::note(tx, table.tenant_id, &[NameMove { from: old, to: new }])?;
    remember(tx, table.tenant_id, Renamed::Table(id), &table.name)
}

fn rename(tx: &mut Tx<'_>, table: Table, to: &str) -> Done {
    let tenant_id = table.tenant_id;
    let layer = table.layer;
    let old = TableName { tenant_id, layer, name: table.name.clone() };
    let new = TableName { tenant_id, layer, name: to.to_owned() };
    if tx.has::<Tables>(&new.key())? {
        let message = format!("table {} already exists", new.qualified());
        return refuse(ErrorCode::AlreadyExists, message);
    }
    let from = (tenant_id, old.name.clone());
    let into = (tenant_id, new.name.clone());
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
    let Some(publication) = tx.get::<Publications>(&old.key())? else { return Ok(()) };
    let default_directory = old.iceberg_directory(table);
    let mut directory = publication.directory.clone();
    if publication.table == table.id {
        if let Some(displaced) = tx.get::<Publications>(&new.key())? {
            directory = displaced.directory;
        }
        // A new revision is announced again.
        let revision =
            if publication.current.is_some() { tx.version } else { publication.revision };
        let moved = Publication { name: new.clone(), revision, ..publication.clone() };
        tx.put::<Publications>(&new.key(), &moved)?;
    }
    if directory == default_directory {
        directory.push_str("/renamed");
    }
    let left = Publication { table: TableId(uuid::Uuid::nil()), directory, ..publication };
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

/// Stores a former name, so that files which still have it find the object.
pub(super) fn remember(tx: &mut Tx<'_>, tenant: TenantId, of: Renamed<'_>, name: &str) -> Done {
    if !tx.supports(Feature::Version2)? {
        return Ok(());
    }
    let key = of.key(tenant);
    let mut names = tx.get::<FormerNames>(&key)?.unwrap_or_default();
    if names.iter().all(|listed| listed != name) {
        names.push(name.to_owned());
        tx.put::<FormerNames>(&key, &names)?;
    }
    Ok(())
}
