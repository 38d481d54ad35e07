//! Remembers deleted tables and brings them back.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::{CommitSeq, ConnectorId, Feature, Layer, TableId, TenantId};

use super::open_operations::{withdraw, withdraw_connector};
use super::packs::pin_pack;
use super::tables::table_by_id;
use crate::Rejection;
use crate::command::{AlterTable, PackReturn, PackSwap, Reply};
use crate::keyspace::*;
use crate::reads::lake::deleted::{deleted_children, obstacle};
use crate::reads::lake::lifecycle::shards_of;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;

type Done = Result<(), ApplyError>;

/// What defined a table until its deletion.
pub(super) enum Definition<'a> {
    Nothing,
    /// The pack, and the child tables that it loses too, each before its parent.
    Pack(&'a PackSwap, &'a [TableId]),
    Sql(&'a SqlTable),
}

/// Deletes a table and its child tables at a user's request.
pub(super) fn delete(tx: &mut Tx<'_>, tenant: TenantId, id: TableId, by: Definition<'_>) -> Done {
    // All are described first, because a deletion changes the rules that refer to its table.
    let mut deleted = describe(tx, tenant, id)?;
    let mut children = Vec::new();
    match by {
        Definition::Nothing => {}
        Definition::Sql(sql) => deleted.sql = Some(sql.clone()),
        Definition::Pack(swap, child_ids) => {
            deleted.was_pinned = true;
            deleted.connector = swap.connector;
            for child in child_ids {
                let child = describe(tx, tenant, *child)?;
                children.push(DeletedTable { was_pinned: true, deleted_with: Some(id), ..child });
            }
        }
    }
    for child in children {
        super::erasures::begin_table(tx, tenant, child.table.id)?;
        tx.put::<DeletedTables>(&(tenant, child.table.id), &child)?;
    }
    super::erasures::begin_table(tx, tenant, id)?;
    if let Some(connector) = deleted.connector {
        super::deleted::delete(tx, tenant, connector)?;
        withdraw_connector(tx, &deleted.table, connector)?;
        deleted.withdrawn = deleted.records.without(&in_effect(tx, &deleted.table)?);
    }
    if tx.supports(Feature::Undelete)? {
        tx.put::<DeletedTables>(&(tenant, id), &deleted)?;
    }
    Ok(())
}

/// Returns what a table loses by its deletion, apart from its definition.
fn describe(tx: &Tx<'_>, tenant: TenantId, id: TableId) -> Result<DeletedTable, ApplyError> {
    let table = table_by_id(tx, id)?;
    let name = (tenant, table.name.clone());
    let mut deleted = DeletedTable {
        deleted_at: tx.now,
        was_pinned: false,
        sql: None,
        connector: None,
        records: in_effect(tx, &table)?,
        withdrawn: RecordSet::default(),
        rules: AccessRules::default(),
        policy_inputs: BTreeMap::new(),
        presets: Default::default(),
        arrival: tx.get::<TableFreshness>(&name)?,
        quality: tx.get::<TableQuality>(&name)?,
        deleted_with: None,
        table,
    };
    save_rules(&mut deleted, tx.get::<TenantRules>(&tenant)?.unwrap_or_default());
    deleted.policy_inputs = policy_inputs(tx, &deleted)?;
    Ok(deleted)
}

fn in_effect(tx: &Tx<'_>, table: &Table) -> Result<RecordSet, ApplyError> {
    let mut records = RecordSet::default();
    for shard in shards_of(tx, table)? {
        let withdrawn = tx.get::<Withdrawals>(&shard.id)?.unwrap_or_default();
        records.insert(shard.id, &OffsetSet::from(0..shard.next_offset).without(&withdrawn));
    }
    Ok(records)
}

fn held(rules: &AccessRules, to: &Grantee, on: &Securable) -> BTreeSet<Privilege> {
    rules.grant(to, on).map(|grant| grant.privileges.clone()).unwrap_or_default()
}

fn save_rules(deleted: &mut DeletedTable, mut all: AccessRules) {
    let name = deleted.qualified();
    let on = deleted.securable();
    let schema = deleted.address().0.to_owned();
    let relation = deleted.address().1.to_owned();
    let table = &deleted.table;
    let saved_rules = &mut deleted.rules;
    for grant in all.grants.iter().filter_map(|any| all.grant(&any.to, &on)) {
        saved_rules.entry(&grant.to, &on).clone_from(&grant.privileges);
    }
    saved_rules.row_security.extend(all.row_security.remove_entry(&name));
    saved_rules.table_masks.extend(all.masks_on((&schema, &relation)).into_iter().cloned());
    saved_rules.masks.extend(all.masks.into_iter().filter(|mask| mask.concerns(table)));
    all.groups
        .retain(|_, group| group.preset.as_ref().is_some_and(|preset| preset.contains(&name)));
    deleted.presets.extend(all.groups.into_keys());
}

fn policy_inputs(
    tx: &Tx<'_>,
    deleted: &DeletedTable,
) -> Result<BTreeMap<String, TableId>, ApplyError> {
    let policies =
        deleted.rules.row_security.values().flat_map(|security| security.policies.values());
    let mut inputs = BTreeMap::new();
    for read in policies.filter_map(RowPolicy::bound).flat_map(|names| names.reads.keys()) {
        let Some(name) = read.strip_prefix("silver.") else { continue };
        let table = tx.get::<Tables>(&(deleted.table.tenant_id, Layer::Silver, name.to_owned()))?;
        inputs.extend(table.map(|table| (read.clone(), table.id)));
    }
    Ok(inputs)
}

/// Suspends the policies whose inputs were deleted or renamed, which a live policy would prevent.
fn check_policies(tx: &Tx<'_>, deleted: &mut DeletedTable) -> Done {
    let now = policy_inputs(tx, deleted)?;
    let is_changed = |read: &&String| now.get(*read) != deleted.policy_inputs.get(*read);
    for policy in
        deleted.rules.row_security.values_mut().flat_map(|security| security.policies.values_mut())
    {
        if let Some(read) = policy.bound().and_then(|names| names.reads.keys().find(is_changed)) {
            let cause = format!("{read} is no longer the table that it was written for");
            policy.binding = Some(PolicyBinding::Failed(cause));
        }
    }
    Ok(())
}

fn return_rules(deleted: &DeletedTable, all: &mut AccessRules) {
    let name = deleted.qualified();
    let on = deleted.securable();
    let grantees = all.grants.iter().chain(&deleted.rules.grants).map(|grant| grant.to.clone());
    let grantees: BTreeSet<Grantee> = grantees.collect();
    for to in grantees {
        let mut saved_privileges = held(&deleted.rules, &to, &on);
        let now = held(all, &to, &on);
        // Outside Silver, grants stay under the name, where they may have been revoked.
        saved_privileges
            .retain(|privilege| deleted.table.layer == Layer::Silver || now.contains(privilege));
        if saved_privileges != now {
            *all.entry(&to, &on) = saved_privileges;
        }
    }
    if deleted.sql.is_some() || deleted.table.layer == Layer::Silver {
        all.vacated.remove(&name);
    }
    // A Silver table returns with its own masks, in place of those that waited under its name.
    all.table_masks.retain(|mask| mask.schema != "silver" || mask.address() != deleted.address());
    let security = deleted.rules.row_security.get(&name);
    if let Some(saved_security) =
        security.filter(|security| security.is_enabled || !all.row_security.contains_key(&name))
    {
        all.row_security.insert(name, saved_security.clone());
    }
    all.masks.extend(deleted.rules.masks.iter().cloned());
    all.table_masks.extend(deleted.rules.table_masks.iter().cloned());
    for name in &deleted.presets {
        if let Some(granted) = all.groups.get_mut(name).and_then(|group| group.preset.as_mut()) {
            granted.insert(deleted.qualified());
        }
    }
}

pub(super) fn undelete(
    tx: &mut Tx<'_>,
    c: &AlterTable,
    pack: Option<&PackReturn>,
) -> Result<Reply, ApplyError> {
    let tenant = c.tenant;
    tx.need::<Tenants>(&tenant, || "the tenant".into())?;
    let Some(deleted) = tx.get::<DeletedTables>(&(tenant, c.table))? else {
        return Rejection::NotDeleted.refuse(&[&c.name]);
    };
    let is_sql_table = deleted.sql.is_some();
    let mut family = deleted_children(tx, &deleted)?;
    family.insert(0, deleted);
    for member in &family {
        if let Some((rejection, cause)) = obstacle(tx, member)? {
            return rejection.refuse(&[&cause]);
        }
    }
    for member in &family {
        return_storage(tx, member)?;
    }
    // Their policies can read each other.
    for member in &mut family {
        check_policies(tx, member)?;
        super::grants::edit(tx, tenant, |rules| return_rules(member, rules))?;
        if member.table.layer == Layer::Silver {
            resume(tx, member)?;
        }
    }
    if let Some(PackReturn { old, new, tables }) = pack {
        let name = tx.need::<Packs>(new, || format!("pack {new}"))?.name;
        if tx.get::<PackPins>(&(tenant, name.clone()))? != *old {
            return Rejection::PinChanged.refuse(&[&name]);
        }
        pin_pack(tx, tenant, new, tables)?;
        if is_sql_table {
            super::packs::retain_recent(tx, tenant, new)?;
        }
    }
    Ok(Reply::Done)
}

/// Brings back a table, its changes and the connector of its loads.
fn return_storage(tx: &mut Tx<'_>, deleted: &DeletedTable) -> Done {
    let tenant = deleted.table.tenant_id;
    super::limits::admit_table(tx, tenant)?;
    tx.remove::<DeletedTables>(&(tenant, deleted.table.id));
    if let Some(id) = deleted.table.changes {
        let changes = tx.need::<DroppedTables>(&id, || format!("a deleted table {id}"))?;
        put_back(tx, &Table { updated_at: deleted.table.updated_at, ..changes })?;
    }
    put_back(tx, &deleted.table)?;
    super::sql_records::put_back(tx, deleted)?;
    match deleted.connector {
        Some(connector) => return_connector(tx, deleted, connector),
        None => Ok(()),
    }
}

fn put_back(tx: &mut Tx<'_>, table: &Table) -> Done {
    let name =
        TableName { tenant_id: table.tenant_id, layer: table.layer, name: table.name.clone() };
    tx.remove::<DroppedTables>(&table.id);
    tx.put::<TableIds>(&table.id, &name)?;
    Ok(tx.put::<Tables>(&name.key(), table)?)
}

fn return_connector(tx: &mut Tx<'_>, deleted: &DeletedTable, id: ConnectorId) -> Done {
    let tenant = deleted.table.tenant_id;
    let connector = tx.need::<Connectors>(&(tenant, id), || format!("connector {id}"))?;
    super::usage::admit_connector(tx, tenant)?;
    // A restore to a backup from after the deletion may have adopted later loads.
    withdraw_connector(tx, &deleted.table, id)?;
    withdraw(tx, &RecordSet::default(), &deleted.withdrawn)?;
    tx.put::<ConnectorNames>(&(tenant, connector.name.clone()), &id)?;
    let connector = Connector { status: ConnectorStatus::Active, ..connector };
    Ok(tx.put::<Connectors>(&(tenant, id), &connector)?)
}

/// Connects a Silver table to its streams, and rebuilds it if they have changed meanwhile.
fn resume(tx: &mut Tx<'_>, deleted: &DeletedTable) -> Done {
    let table = &deleted.table;
    let name = (table.tenant_id, table.name.clone());
    if let Some(arrival) = &deleted.arrival {
        tx.put::<TableFreshness>(&name, arrival)?;
    }
    if let Some(quality) = &deleted.quality {
        tx.put::<TableQuality>(&name, quality)?;
    }
    // The batches that their readers hold have no rows for this table.
    for shard in shards_of(tx, table)? {
        tx.put::<Shards>(&shard.id, &Shard { owner: None, ..shard.clone() })?;
    }
    let key = (table.id, 0);
    let mut bucket = tx.need::<Buckets>(&key, || format!("bucket 0 of table {}", table.name))?;
    // The tables of its lookups may have been replaced.
    bucket.looked_up.clear();
    if deleted.was_pinned && in_effect(tx, table)? != deleted.records {
        bucket.watermark = CommitSeq(tx.cluster()?.last_commit_seq);
        let reason = "its records changed while it was deleted";
        super::rebuild_requests::request(tx, table.tenant_id, table.id, reason)?;
    }
    Ok(tx.put::<Buckets>(&key, &bucket)?)
}
