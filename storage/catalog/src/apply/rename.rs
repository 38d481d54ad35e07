//! Renames connectors and packs, and the tables, entities and columns that a new pack version names
//! differently.

use std::collections::BTreeSet;

use lakewright_proto::{ConnectorId, ErrorCode, Feature, Layer, TenantId};

use super::holds::check_hold;
use super::packs::pin_pack;
use super::table_names::{extend_erasures, remember, rename_table};
use super::tables::table_by_id;
use crate::Rejection;
use crate::command::{Rename, RenamingPin, Reply, TableRename};
use crate::keyspace::*;
use crate::reads::lake::lifecycle::{hold_on, shards_of};
use crate::reads::lake::renamed::Renamed;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

pub(super) fn apply(tx: &mut Tx<'_>, tenant: TenantId, c: &Rename) -> Result<Reply, ApplyError> {
    match c {
        Rename::Connector(id, to) => connector(tx, tenant, *id, to).map(|()| Reply::Done),
        Rename::InPack(pin) => in_pack(tx, tenant, pin),
    }
}

pub(super) fn connector(tx: &mut Tx<'_>, tenant: TenantId, id: ConnectorId, to: &str) -> Done {
    let renamed = tx.need::<Connectors>(&(tenant, id), || format!("connector {id}"))?;
    let new_key = (tenant, to.to_owned());
    if tx.has::<ConnectorNames>(&new_key)? {
        return refuse(ErrorCode::AlreadyExists, format!("connector {to} already exists"));
    }
    if !matches!(renamed.status, ConnectorStatus::Deleted { .. }) {
        tx.remove::<ConnectorNames>(&(tenant, renamed.name.clone()));
        tx.put::<ConnectorNames>(&new_key, &id)?;
    }
    // The connectors whose rows it has taken over are recognized by its name.
    let has_predecessors = tx.supports(Feature::Version2)?;
    for (key, other) in tx.scan::<Connectors>(&tenant)? {
        let is_predecessor = other.name == renamed.name && renamed.replaces(&other);
        if other.id == id || has_predecessors && is_predecessor {
            tx.put::<Connectors>(&key, &Connector { name: to.to_owned(), ..other })?;
        }
    }
    remember(tx, tenant, Renamed::Connector(id), &renamed.name)
}

/// Passes what is stored under a pack's name to its new name.
pub(super) fn pack_records(tx: &mut Tx<'_>, tenant: TenantId, from: &str, to: &str) -> Done {
    if from == to || !tx.supports(Feature::Version2)? {
        return Ok(());
    }
    let [first, last] = [0, u64::MAX].map(|at| (tenant, from.to_owned(), at));
    for (key, rates) in tx.between::<PastRates>(&first, &last, usize::MAX)? {
        tx.remove::<PastRates>(&key);
        tx.put::<PastRates>(&(tenant, to.to_owned(), key.2), &rates)?;
    }
    let old_key = Renamed::Pack(from).key(tenant);
    let names = tx.get::<FormerNames>(&old_key)?.unwrap_or_default();
    if !names.is_empty() {
        tx.remove::<FormerNames>(&old_key);
    }
    let mut names = names.iter().map(String::as_str).chain([from]);
    names.try_for_each(|name| remember(tx, tenant, Renamed::Pack(to), name))
}

fn in_pack(tx: &mut Tx<'_>, tenant: TenantId, pin: &RenamingPin) -> Result<Reply, ApplyError> {
    let name = tx.need::<Packs>(&pin.hash, || format!("pack {}", pin.hash))?.name;
    if tx.get::<PackPins>(&(tenant, name.clone()))? != pin.displaced {
        return Rejection::PinChanged.refuse(&[&name]);
    }
    if let Some((former, hash)) = &pin.former {
        if tx.get::<PackPins>(&(tenant, former.clone()))?.as_ref() != Some(hash) {
            return Rejection::PinChanged.refuse(&[former]);
        }
        // The pin then replaces the earlier version like any other, so the marts keep their rules.
        tx.remove::<PackPins>(&(tenant, former.clone()));
        tx.put::<PackPins>(&(tenant, name.clone()), hash)?;
        pack_records(tx, tenant, former, &name)?;
    }
    for rename in &pin.renamed {
        let table = table_by_id(tx, rename.table)?;
        if table.tenant_id != tenant || table.pack != rename.pack {
            return Rejection::PinChanged.refuse(&[&name]);
        }
        in_table(tx, table, rename)?;
    }
    pin_pack(tx, tenant, &pin.hash, &pin.tables)
}

fn in_table(tx: &mut Tx<'_>, table: Table, rename: &TableRename) -> Done {
    let changes = table_by_id(tx, table.changes.unwrap_or(table.id))?;
    // A hold on the table also covers its changes.
    check_hold(hold_on(tx, &changes, true)?)?;
    require_idle(tx, &table)?;
    for (old, new) in &rename.columns {
        extend_erasures(tx, &table, Some(old), new)?;
    }
    // The batches that readers hold have the old names.
    for shard in shards_of(tx, &table)? {
        tx.put::<Shards>(&shard.id, &Shard { owner: None, ..shard.clone() })?;
    }
    if table.subject != rename.entity {
        entity(tx, &table, &rename.entity)?;
    }
    if table.name != rename.name {
        rename_table(tx, table.id, &rename.name)?;
    }
    if rename.reshaped.is_empty() {
        return Ok(());
    }
    for id in [changes.id, table.id] {
        let stored = Table { version: tx.version, ..table_by_id(tx, id)? };
        if let Some(spec) = rename.reshaped.iter().find(|spec| spec.name == stored.name) {
            super::revisions::replace_columns(tx, stored, spec, 0)?;
        }
    }
    // Until then, the merge validates the queued commits again with the new version.
    super::rebuild_requests::request(tx, table.tenant_id, table.id, "its names or types changed")
        .map(drop)
}

/// A transaction holds the name of its table, and also writes the child tables.
fn require_idle(tx: &Tx<'_>, table: &Table) -> Done {
    for ((tenant, name), _) in tx.scan::<OpenOperations>(&table.tenant_id)? {
        let occupant = tx.get::<Tables>(&(tenant, Layer::Silver, name.clone()))?;
        if occupant.is_some_and(|occupant| occupant.id == table.id || table.is_child_of(&occupant))
        {
            let message = format!("table {name} is being changed; try again when that has ended");
            return refuse(ErrorCode::Conflict, message);
        }
    }
    Ok(())
}

/// Renames a table's entity, also in the ledgers that its merges have yet to complete.
fn entity(tx: &mut Tx<'_>, table: &Table, to: &str) -> Done {
    let tenant = table.tenant_id;
    let open = tx.scan::<OpenRuns>(&tenant)?.into_iter().map(|(_, run)| run);
    let mut runs = BTreeSet::from_iter(open);
    for ((_, seq), ()) in tx.scan::<Queue>(&table.id)? {
        runs.insert(tx.need::<BronzeCommits>(&seq, || format!("Bronze commit {seq}"))?.run);
    }
    for id in runs {
        let mut run = tx.need::<Runs>(&(tenant, id), || format!("run {id}"))?;
        if run.feeds.contains(&table.id)
            && let Some(ledger) = run.ledger.remove(&table.subject)
        {
            run.ledger.insert(to.to_owned(), ledger);
            tx.put::<Runs>(&(tenant, id), &run)?;
        }
    }
    for id in table.changes.into_iter().chain([table.id]) {
        let renamed = Table { subject: to.to_owned(), ..table_by_id(tx, id)? };
        tx.put::<Tables>(&(tenant, renamed.layer, renamed.name.clone()), &renamed)?;
    }
    remember(tx, tenant, Renamed::Entity(table.id), &table.subject)
}
