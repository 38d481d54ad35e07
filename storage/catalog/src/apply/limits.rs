//! Limits on object counts. Every object uses memory on all nodes and lengthens listings.

use lakewright_proto::{ErrorCode, Feature, TenantId};
use lakewright_storage::error::Result;
use uuid::Uuid;

use crate::command::{Command, PinViews};
use crate::keyspace::*;
use crate::records::Pack;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

/// A limit on one kind of object.
pub(crate) struct Limit {
    /// The kind's name, used in messages and as the counter key.
    pub name: &'static str,
    /// The maximum count.
    pub max_count: u64,
    /// Advice shown when the limit is reached.
    pub remedy: &'static str,
}

/// Tenants of the installation.
pub(crate) const TENANTS: Limit = Limit {
    name: "tenants",
    max_count: 100_000,
    remedy: "delete those that are no more (`lakewright tenant delete`)",
};
/// Users of a tenant.
pub(crate) const USERS: Limit = Limit {
    name: "users",
    max_count: 10_000,
    remedy: "delete those who have left (`lakewright user delete`)",
};
/// Tokens of a tenant.
pub(crate) const TOKENS: Limit = Limit {
    name: "tokens",
    max_count: 10_000,
    remedy: "delete those that have ended (`lakewright token delete`)",
};
/// Runs per tenant that are not archived.
pub(crate) const RUNS: Limit = Limit {
    name: "runs",
    max_count: 1_000_000,
    remedy: "delete old ones (`lakewright run delete --before 365d`)",
};
/// Pack versions of a tenant.
pub(crate) const PACKS: Limit = Limit {
    name: "packs",
    max_count: 10_000,
    remedy: "delete old versions (`lakewright pack delete`)",
};
/// Tables of a tenant.
pub(crate) const TABLES: Limit = Limit {
    name: "tables",
    max_count: 10_000,
    remedy: "delete those that no pack names any more (`lakewright table delete`)",
};

/// Returns the ID under which installation-wide objects are counted.
pub(super) fn installation() -> TenantId {
    TenantId(Uuid::nil())
}

/// Counts the object that a command creates, or rejects the command at the limit.
pub(super) fn admit(tx: &mut Tx<'_>, command: &Command) -> Result<(), ApplyError> {
    let (of, limit, keys) = match command {
        Command::CreateTenant { .. } => (installation(), &TENANTS, vec![Tenants::PREFIX]),
        Command::CreateUser(user) => (user.tenant_id, &USERS, prefix_key::<Users>(&user.tenant_id)),
        Command::CreateToken { token, .. } => {
            (token.tenant_id, &TOKENS, prefix_key::<TokenIds>(&token.tenant_id))
        }
        Command::StartRun { tenant, .. } | Command::FailScheduledStart { tenant, .. } => {
            (*tenant, &RUNS, prefix_key::<Runs>(tenant))
        }
        Command::PutPack(pack)
        | Command::ReplacePack(_, _, pack, _)
        | Command::PinViews(PinViews { pack: Some(pack), .. }) => {
            match pack.tenants.first() {
                // Packs that predate the counter are ignored, as counting would read them all.
                Some(tenant) if !is_of(tx, pack, *tenant)? => (*tenant, &PACKS, Vec::new()),
                _ => return Ok(()),
            }
        }
        _ => return Ok(()),
    };
    if !tx.supports(Feature::ObjectLimits)? {
        return Ok(());
    }
    let key = (of, limit.name.to_owned());
    let count = match tx.get::<Counts>(&key)? {
        Some(count) => count,
        None if keys.is_empty() => 0,
        None => tx.stored_keys(&keys)?,
    };
    if count >= limit.max_count {
        let whose = if of == installation() { "this installation" } else { "a tenant" };
        return refuse(
            ErrorCode::ResourceExhausted,
            format!("{whose} has at most {} {}: {}", limit.max_count, limit.name, limit.remedy),
        );
    }
    tx.put::<Counts>(&key, &(count + 1))?;
    Ok(())
}

/// Rejects a new table at the limit. Tables are created rarely, so they are recounted each time.
pub(super) fn admit_table(tx: &Tx<'_>, tenant: TenantId) -> Result<(), ApplyError> {
    if tx.stored_keys(&prefix_key::<Tables>(&tenant))? >= TABLES.max_count
        && tx.supports(Feature::ObjectLimits)?
    {
        return refuse(
            ErrorCode::ResourceExhausted,
            format!("a tenant has at most {} {}: {}", TABLES.max_count, TABLES.name, TABLES.remedy),
        );
    }
    Ok(())
}

fn is_of(tx: &Tx<'_>, pack: &Pack, tenant: TenantId) -> Result<bool> {
    Ok(tx.get::<Packs>(&pack.hash)?.is_some_and(|stored| stored.tenants.contains(&tenant)))
}

/// Decrements a counter.
pub(crate) fn decrement(tx: &mut Tx<'_>, of: TenantId, limit: &Limit, by: u64) -> Result<()> {
    let key = (of, limit.name.to_owned());
    if let Some(count) = tx.get::<Counts>(&key)?.filter(|_| by > 0) {
        tx.put::<Counts>(&key, &count.saturating_sub(by))?;
    }
    Ok(())
}
