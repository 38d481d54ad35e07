//! Stores plans and access counts, and enforces the limits of plans on new objects.

use lakewright_proto::{FileId, TenantId};
use lakewright_storage::error::Result;
use uuid::Uuid;

use super::audit::{KEEP, PRUNE_BATCH};
use crate::Rejection;
use crate::command::{Command, Reply, UsageCommand};
use crate::keyspace::*;
use crate::reads::usage::{connectors, limits, storage_bytes, users};
use crate::records::{AccessCounts, AccessPeriod};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;

pub(super) fn apply(tx: &mut Tx<'_>, command: &UsageCommand) -> Result<Reply, ApplyError> {
    match command {
        UsageCommand::SetPlan(name, plan) => tx.put::<Plans>(name, plan)?,
        UsageCommand::DeletePlan(name) => {
            if !tx.has::<Plans>(name)? {
                return Rejection::PlanMissing.refuse(&[name]);
            }
            tx.remove::<Plans>(name);
        }
        UsageCommand::Count(key, counts) => count(tx, key, counts)?,
    }
    Ok(Reply::Done)
}

fn count(tx: &mut Tx<'_>, key: &(TenantId, u32, FileId), counts: &AccessCounts) -> Result<()> {
    let (tenant, day, _) = *key;
    if !tx.has::<Tenants>(&tenant)? || tx.has::<AccessPeriods>(key)? {
        return Ok(());
    }
    tx.put::<AccessPeriods>(key, &AccessPeriod { counted_at: tx.now, counts: counts.clone() })?;
    for (kind, count) in counts {
        let of_day = (tenant, day, kind.clone());
        let mut total = tx.get::<AccessDays>(&of_day)?.unwrap_or_default();
        total.add_all(count);
        tx.put::<AccessDays>(&of_day, &total)?;
    }
    let mut tally = tx.get::<AccessTallies>(&tenant)?.unwrap_or_default();
    tally.version = tx.version;
    let first = (tenant, 0, FileId(Uuid::nil()));
    for (old, period) in tx.between::<AccessPeriods>(&first, key, PRUNE_BATCH)? {
        if period.counted_at < tx.now - KEEP && !super::clock_trust::is_in_doubt(tx)? {
            tally.known_since = tally.known_since.max(period.counted_at);
            tx.remove::<AccessPeriods>(&old);
        }
    }
    tx.put::<AccessTallies>(&tenant, &tally)
}

/// Rejects a command that exceeds its tenant's plan.
pub(super) fn admit(tx: &Tx<'_>, command: &Command) -> Result<(), ApplyError> {
    match command {
        Command::CreateUser(user) => admit_user(tx, user.tenant_id),
        Command::CreateConnector { connector, .. } => admit_connector(tx, connector.tenant_id),
        Command::StartRun { tenant, replay_of: None, .. } => {
            check(limits(tx, *tenant)?.max_storage_bytes, "bytes", || storage_bytes(tx, *tenant))
        }
        _ => Ok(()),
    }
}

pub(super) fn admit_connector(tx: &Tx<'_>, tenant: TenantId) -> Result<(), ApplyError> {
    check(limits(tx, tenant)?.max_connectors, "connectors", || connectors(tx, tenant))
}

pub(super) fn admit_user(tx: &Tx<'_>, tenant: TenantId) -> Result<(), ApplyError> {
    check(limits(tx, tenant)?.max_users, "users", || users(tx, tenant))
}

fn check(
    limit: Option<u64>,
    unit: &str,
    used: impl FnOnce() -> Result<u64>,
) -> Result<(), ApplyError> {
    let Some(limit) = limit else { return Ok(()) };
    if used()? >= limit {
        return Rejection::PlanLimit.refuse(&[&limit, &unit]);
    }
    Ok(())
}
