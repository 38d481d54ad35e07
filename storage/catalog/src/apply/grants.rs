//! Changes access rules, and keeps them in step with users and Silver tables.

use lakewright_proto::{Layer, TenantId};

use crate::command::{GrantCommand, Reply};
use crate::keyspace::{TenantRules, Tenants, Users};
use crate::records::{AccessRules, Grantee, Securable, Table};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;
use crate::Rejection;

pub(super) fn apply(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    command: &GrantCommand,
) -> Result<Reply, ApplyError> {
    tx.need::<Tenants>(&tenant, || format!("tenant {tenant}"))?;
    match command {
        GrantCommand::Replace { rules, .. } => {
            if tx.get::<TenantRules>(&tenant)?.map_or(0, |old| old.revision) != rules.revision {
                return Rejection::RulesChanged.refuse(&[]);
            }
            let next = AccessRules { revision: rules.revision + 1, ..rules.clone() };
            tx.put::<TenantRules>(&tenant, &next)?;
        }
        GrantCommand::Provide { user, groups, .. } => {
            tx.need::<Users>(&(tenant, *user), || format!("user {user}"))?;
            edit(tx, tenant, |rules| {
                for (name, group) in &mut rules.groups {
                    group.provided.remove(user);
                    group.provided.extend(groups.contains(name).then_some(*user));
                }
            })?;
        }
    }
    Ok(Reply::Done)
}

/// Changes the rules if the tenant has any, which it cannot below their level.
pub(super) fn edit(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    change: impl FnOnce(&mut AccessRules),
) -> Result<(), ApplyError> {
    let Some(mut rules) = tx.get::<TenantRules>(&tenant)? else { return Ok(()) };
    change(&mut rules);
    rules.revision += 1;
    Ok(tx.put::<TenantRules>(&tenant, &rules)?)
}

/// Moves the rules of a Silver table to its new name, or drops them.
pub(super) fn follow(tx: &mut Tx<'_>, table: &Table, name: Option<&str>) -> Result<(), ApplyError> {
    if table.layer != Layer::Silver {
        return Ok(());
    }
    let named = |name: &str| Securable::Table("silver".to_owned(), name.to_owned());
    edit(tx, table.tenant_id, |rules| {
        let old = named(&table.name);
        let own = rules.grants.iter().filter(|grant| grant.on == old);
        let own: Vec<(Grantee, _)> = own.map(|g| (g.to.clone(), g.privileges.clone())).collect();
        rules.grants.retain(|grant| grant.on != old);
        let security = rules.row_security.remove(&format!("silver.{}", table.name));
        let Some(name) = name else { return };
        rules.row_security.extend(security.map(|security| (format!("silver.{name}"), security)));
        for (to, privileges) in own {
            *rules.entry(&to, &named(name)) = privileges;
        }
    })
}
