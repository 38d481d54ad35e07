//! Deletes tenants and tables. Access ends immediately, and records are erased in small steps.

use lakewright_proto::{CommitSeq, ErrorCode, Layer, TableId, TenantId};

use super::holds::check_hold;
use super::limits::{TENANTS, decrement, installation};
use super::tables::table_by_id;
use crate::command::Reply;
use crate::keyspace::*;
use crate::reads::erasable::{LATE_US, remaining_keys, remaining_table_keys};
use crate::reads::lake::lifecycle::hold_on;
use crate::records::archive::Recalled;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<Reply, ApplyError>;

/// Keys that one command removes.
const STEP: usize = Recalled::ERASE_STEP;
/// Retention of a tenant's deletion record in microseconds, equal to that of the audit log.
const KEEP: i64 = super::audit::KEEP;

pub(super) fn begin(tx: &mut Tx<'_>, id: TenantId) -> Result<(), ApplyError> {
    let tenant = tx.need::<Tenants>(&id, || format!("tenant {id}"))?;
    if tx.cluster()?.system_tenant == id {
        return refuse(
            ErrorCode::InvalidArgument,
            "the tenant `system` is the installation's own: it stays",
        );
    }
    check_hold(tx.scan::<Holds>(&id)?.pop().map(|(_, hold)| hold))?;
    for (hash, mut pack) in tx.all::<Packs>()? {
        if pack.tenants.remove(&id) {
            match pack.tenants.is_empty() {
                true => tx.remove::<Packs>(&hash),
                false => tx.put::<Packs>(&hash, &pack)?,
            }
        }
    }
    for (old, erasure) in tx.all::<Erasures>()? {
        if erasure.gone_at.is_some_and(|at| at < tx.now - KEEP) {
            tx.remove::<Erasures>(&old);
            if tx.has::<FinalUsages>(&old)? {
                tx.remove::<FinalUsages>(&old);
            }
        }
    }
    tx.remove::<TenantSlugs>(&tenant.slug);
    tx.remove::<Tenants>(&id);
    let erasure = Erasure {
        tenant,
        deleted_at: tx.now,
        objects: 0,
        bytes: 0,
        looked_at: None,
        gone_at: None,
    };
    tx.put::<Erasures>(&id, &erasure)?;
    Ok(decrement(tx, installation(), &TENANTS, 1)?)
}

/// Removes the keys that the proposer listed, which include archived ones. Returns whether more
/// archived keys may follow, whose parents must then be kept.
fn erase_recalled(tx: &mut Tx<'_>) -> bool {
    let keys = std::mem::take(&mut tx.recalled.erasable);
    keys.iter().for_each(|key| tx.remove_key(key.to_vec()));
    keys.len() >= STEP
}

pub(super) fn erase(tx: &mut Tx<'_>, tenant: TenantId) -> Done {
    tx.need::<Erasures>(&tenant, || format!("a deleted tenant {tenant}"))?;
    if erase_recalled(tx) {
        return Ok(Reply::Done);
    }
    for key in remaining_keys(tx, tenant, STEP)? {
        tx.remove_key(key);
    }
    Ok(Reply::Done)
}

/// Drops a table. Its files are kept for a day because running queries may still read them.
pub(super) fn begin_table(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    id: TableId,
) -> Result<(), ApplyError> {
    let table = table_by_id(tx, id)?;
    let shown = format!("{}.{}", table.layer, table.name);
    if table.tenant_id != tenant {
        return refuse(ErrorCode::NotFound, format!("table {id} does not exist"));
    }
    check_hold(hold_on(tx, &table, true)?)?;
    if let Some(changes) = table.changes {
        check_hold(hold_on(tx, &table_by_id(tx, changes)?, true)?)?;
    }
    if !matches!(table.layer, Layer::Gold | Layer::Platinum) && table.buckets == 0 {
        return refuse(
            ErrorCode::InvalidArgument,
            format!(
                "{shown} stays as long as its tenant: other tables are made of it, or explained by it"
            ),
        );
    }
    if tx.scan::<PackPins>(&tenant)?.iter().any(|(_, hash)| table.pack.as_ref() == Some(hash)) {
        return refuse(
            ErrorCode::Conflict,
            format!("the pack that is in use makes {shown}: pin a version without it first"),
        );
    }
    if !tx.between::<Queue>(&(id, CommitSeq(0)), &(id, CommitSeq(u64::MAX)), 1)?.is_empty() {
        return refuse(
            ErrorCode::Conflict,
            format!("records are still being merged into {shown}: try again soon"),
        );
    }
    for (_, other) in tx.scan::<Tables>(&tenant)? {
        let newest =
            tx.between::<GoldBuilds>(&(other.id, 0), &(other.id, u32::MAX), usize::MAX)?.pop();
        let newest = newest.filter(|(_, build)| !build.is_frozen());
        let reads = newest
            .is_some_and(|(_, build)| build.inputs.iter().any(|input| input.table == id))
            && !super::view_builds::outlasts_input(tx, &other, &table)?;
        if reads
            || other
                .lookups
                .as_ref()
                .is_some_and(|l| table.layer == Layer::Silver && l.tables.contains(&table.name))
        {
            return refuse(
                ErrorCode::Conflict,
                format!("{}.{} reads {shown}: delete that first", other.layer, other.name),
            );
        }
    }
    drop_table(tx, table)
}

/// Drops the table of a built-in mart whose name a tenant takes. Its readers compute it from then
/// on, which is possible only for the current day.
pub(super) fn supersede_mart(tx: &mut Tx<'_>, table: Table) -> Result<(), ApplyError> {
    check_hold(hold_on(tx, &table, true)?)?;
    if tx.between::<GoldBuilds>(&(table.id, 0), &(table.id, u32::MAX), 2)?.len() > 1 {
        return crate::Rejection::MartHasDays.refuse(&[&table.name]);
    }
    drop_table(tx, table)
}

fn drop_table(tx: &mut Tx<'_>, table: Table) -> Result<(), ApplyError> {
    let tenant = table.tenant_id;
    super::grants::follow(tx, &table, None)?;
    let changes = table.changes.map(|changes| table_by_id(tx, changes)).transpose()?;
    for table in changes.into_iter().chain([table]) {
        tx.remove::<Tables>(&(tenant, table.layer, table.name.clone()));
        tx.remove::<TableIds>(&table.id);
        tx.remove::<TableFreshness>(&(tenant, table.name.clone()));
        tx.remove::<TableQuality>(&(tenant, table.name.clone()));
        tx.put::<DroppedTables>(&table.id, &Table { updated_at: tx.now, ..table.clone() })?;
    }
    Ok(())
}

pub(super) fn erase_table(tx: &mut Tx<'_>, table: TableId, is_gone: bool) -> Done {
    let dropped = tx.need::<DroppedTables>(&table, || format!("a deleted table {table}"))?;
    super::deleted_records::finalize(tx, dropped.tenant_id, |deleted| deleted.includes(table))?;
    if erase_recalled(tx) {
        return Ok(Reply::Done);
    }
    let keys = remaining_table_keys(tx, table, STEP)?;
    if keys.is_empty() && is_gone {
        tx.remove::<DroppedTables>(&table);
    }
    for key in keys {
        tx.remove_key(key);
    }
    Ok(Reply::Done)
}

pub(super) fn record_cleanup(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    record_count: u64,
    objects: u64,
    bytes: u64,
) -> Done {
    let mut erasure = tx.need::<Erasures>(&tenant, || format!("a deleted tenant {tenant}"))?;
    erasure.objects += objects;
    erasure.bytes += bytes;
    erasure.looked_at = Some(tx.now);
    if record_count == 0
        && tx.now - erasure.deleted_at >= LATE_US
        && remaining_keys(tx, tenant, 1)?.is_empty()
    {
        erasure.gone_at = Some(tx.now);
    }
    tx.put::<Erasures>(&tenant, &erasure)?;
    Ok(Reply::Done)
}
