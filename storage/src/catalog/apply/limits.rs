//! How many of a kind there may be: each costs every node memory, and makes its lists longer.

use lakewright_proto::{ErrorCode, TenantId};
use uuid::Uuid;

use crate::catalog::command::Command;
use crate::catalog::keyspace::*;
use crate::catalog::levels::all_know;
use crate::catalog::records::Pack;
use crate::catalog::state::transaction::{refuse, ApplyError, Tx};
use crate::catalog::state::view::Read;
use crate::error::Result;

/// Of what there are so many at most, and what is to be done then.
pub(crate) struct Limit {
    /// In messages, and as it is counted.
    pub name: &'static str,
    /// So many.
    pub most: u64,
    /// The way to have fewer.
    pub way: &'static str,
}

/// Tenants of the installation.
pub(crate) const TENANTS: Limit = Limit {
    name: "tenants",
    most: 100_000,
    way: "delete those that are no more (`lakewright tenant delete`)",
};
/// Users of a tenant.
pub(crate) const USERS: Limit = Limit {
    name: "users",
    most: 10_000,
    way: "delete those who have left (`lakewright user delete`)",
};
/// Tokens of a tenant.
pub(crate) const TOKENS: Limit = Limit {
    name: "tokens",
    most: 10_000,
    way: "delete those that have ended (`lakewright token delete`)",
};
/// Runs of a tenant. A year of a stream that brings something each minute has half a million.
pub(crate) const RUNS: Limit = Limit {
    name: "runs",
    most: 1_000_000,
    way: "delete old ones (`lakewright run delete --before 365d`)",
};
/// Pack versions of a tenant.
pub(crate) const PACKS: Limit =
    Limit { name: "packs", most: 10_000, way: "delete old versions (`lakewright pack delete`)" };
/// Tables of a tenant.
pub(crate) const TABLES: Limit = Limit {
    name: "tables",
    most: 10_000,
    way: "delete those that no pack names any more (`lakewright table delete`)",
};

/// What belongs to no tenant is counted under this.
pub(super) fn installation() -> TenantId {
    TenantId(Uuid::nil())
}

/// Refuses a command that makes one more than there may be, and counts those that it lets pass.
pub(super) fn admit(tx: &mut Tx<'_>, command: &Command) -> Result<(), ApplyError> {
    let (of, limit, keys) = match command {
        Command::CreateTenant { .. } => (installation(), &TENANTS, vec![Tenants::PREFIX]),
        Command::CreateUser(user) => (user.tenant_id, &USERS, prefix_key::<Users>(&user.tenant_id)),
        Command::CreateToken { token, .. } => {
            (token.tenant_id, &TOKENS, prefix_key::<TokenIds>(&token.tenant_id))
        }
        Command::StartRun { tenant, .. } => (*tenant, &RUNS, prefix_key::<Runs>(tenant)),
        Command::PutPack(pack) => match pack.tenants.first() {
            // Those of before are not counted: that would read what is in all packs.
            Some(tenant) if !is_of(tx, pack, *tenant)? => (*tenant, &PACKS, Vec::new()),
            _ => return Ok(()),
        },
        _ => return Ok(()),
    };
    if !all_know(tx, 5)? {
        return Ok(());
    }
    let key = (of, limit.name.to_owned());
    let count = match tx.get::<Counts>(&key)? {
        Some(count) => count,
        None if keys.is_empty() => 0,
        None => tx.stored_keys(&keys)?,
    };
    if count >= limit.most {
        let whose = if of == installation() { "this installation" } else { "a tenant" };
        return refuse(
            ErrorCode::ResourceExhausted,
            format!("{whose} has at most {} {}: {}", limit.most, limit.name, limit.way),
        );
    }
    tx.put::<Counts>(&key, &(count + 1))?;
    Ok(())
}

/// Refuses one more table than a tenant may have. New ones are rare: they are counted each time.
pub(super) fn admit_table(tx: &Tx<'_>, tenant: TenantId) -> Result<(), ApplyError> {
    if tx.stored_keys(&prefix_key::<Tables>(&tenant))? >= TABLES.most && all_know(tx, 5)? {
        return refuse(
            ErrorCode::ResourceExhausted,
            format!("a tenant has at most {} {}: {}", TABLES.most, TABLES.name, TABLES.way),
        );
    }
    Ok(())
}

fn is_of(tx: &Tx<'_>, pack: &Pack, tenant: TenantId) -> Result<bool> {
    Ok(tx.get::<Packs>(&pack.hash)?.is_some_and(|stored| stored.tenants.contains(&tenant)))
}

/// There are fewer now.
pub(super) fn fewer(tx: &mut Tx<'_>, of: TenantId, limit: &Limit, by: u64) -> Result<()> {
    let key = (of, limit.name.to_owned());
    if let Some(count) = tx.get::<Counts>(&key)?.filter(|_| by > 0) {
        tx.put::<Counts>(&key, &count.saturating_sub(by))?;
    }
    Ok(())
}
