//! The audit log. Retention is per tenant, so one tenant cannot evict another's entries.

use lakewright_proto::{Error, Feature, TenantId};
use lakewright_storage::error::Result;
use uuid::Uuid;

use crate::command::{Command, Envelope};
use crate::keyspace::{Audit, AuditCounts, AuditDays, AuditOf, AuditTallies, Nodes, Tenants};
use crate::records::{ALERTS_DISMISSED, AuditEntry};
use crate::state::transaction::Tx;
use crate::state::view::Read;

/// Entries retained per tenant, oldest deleted first. Entries without a tenant share one limit.
pub(crate) const MAX_AUDIT_ENTRIES: u64 = 100_000;
/// Retention in microseconds, long enough for an annual audit.
pub(crate) const KEEP: i64 = 400 * 24 * 3_600 * 1_000_000;
/// Maximum entries pruned per new entry: enough to clear a backlog, yet cheap to apply.
pub(super) const PRUNE_BATCH: usize = 4;
/// Maximum entries counted per new entry. It exceeds `PRUNE_BATCH`, so that entries from before an
/// upgrade are counted before they are pruned.
const COUNT_BATCH: usize = 256;

/// Returns whether a command gets an entry. A dismissal is the only alert that a user raises.
pub(super) fn applies(tx: &Tx<'_>, command: &Command) -> Result<bool> {
    match command {
        Command::RaiseAlert(alert) if alert.kind == ALERTS_DISMISSED => {
            tx.supports(Feature::Version2)
        }
        _ => Ok(command.is_audited()),
    }
}

/// Records a command and prunes its tenant's oldest entries.
pub(super) fn record(
    tx: &mut Tx<'_>,
    envelope: &Envelope,
    refused: Option<Error>,
    changes: String,
) -> Result<()> {
    let (tenant, action) = match &envelope.command {
        Command::RaiseAlert(alert) => {
            (Some(alert.tenant), format!("dismiss alerts {}", alert.subject.replace('/', " of ")))
        }
        command => (command.tenant(), command.to_string()),
    };
    let entry = AuditEntry {
        at: tx.now,
        command: envelope.id,
        tenant,
        principal: envelope.principal.clone(),
        action,
        refused,
        changes,
    };
    // Every command has a unique timestamp.
    let of = tenant.unwrap_or(TenantId(Uuid::nil()));
    let at = tx.now as u64;
    tx.put::<Audit>(&at, &entry)?;
    tx.put::<AuditOf>(&(of, at), &())?;
    // The level is unknown until the first node has registered.
    if tx.has::<Tenants>(&of)?
        && !tx.all::<Nodes>()?.is_empty()
        && tx.supports(Feature::AuditDays)?
    {
        count_days(tx, of, &entry)?;
    }
    let mut count = tx.get::<AuditCounts>(&of)?.unwrap_or(0) + 1;
    let too_old = u64::try_from(tx.now - KEEP).unwrap_or(0);
    for (key, ()) in tx.between::<AuditOf>(&(of, 0), &(of, at), PRUNE_BATCH)? {
        if count <= MAX_AUDIT_ENTRIES && (key.1 >= too_old || super::clock_trust::is_in_doubt(tx)?)
        {
            break;
        }
        tx.remove::<Audit>(&key.1);
        tx.remove::<AuditOf>(&key);
        count -= 1;
    }
    tx.put::<AuditCounts>(&of, &count)?;
    Ok(())
}

/// Adds a tenant's oldest uncounted entries to its daily counts.
fn count_days(tx: &mut Tx<'_>, tenant: TenantId, newest: &AuditEntry) -> Result<()> {
    let mut tally = tx.get::<AuditTallies>(&tenant)?.unwrap_or_default();
    let from = (tenant, tally.next);
    let to = (tenant, u64::MAX);
    for ((_, at), ()) in tx.between::<AuditOf>(&from, &to, COUNT_BATCH)? {
        tally.next = at + 1;
        let Some(entry) = tx.get::<Audit>(&at)? else { continue };
        let Some((day, kind)) = entry.day_and_kind() else { continue };
        let key = (tenant, day, kind);
        let mut counts = tx.get::<AuditDays>(&key)?.unwrap_or_default();
        counts.count(&entry);
        tx.put::<AuditDays>(&key, &counts)?;
    }
    if newest.day_and_kind().is_some() {
        tally.version = tx.version;
    }
    tx.put::<AuditTallies>(&tenant, &tally)
}
