//! The changes to users and their tokens that a restore keeps, so that it readmits nobody.

use lakewright_catalog::command::{Command, IdentityCommand};
use lakewright_catalog::keyspace::{
    ExternalAccounts, Tenants, TokenIds, TokenLimits, Tokens, Users,
};
use lakewright_catalog::reads::users;
use lakewright_catalog::records::{Status, Tenant, User};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, TenantId};

/// Returns the commands for a tenant whose users both catalogs have.
pub(super) fn restrictions(
    restored: &View<'_>,
    latest: &View<'_>,
    tenant: TenantId,
) -> Result<Vec<Command>, Error> {
    let mut commands = Vec::new();
    let mut withdrawals = Vec::new();
    let mut has_admin = false;
    for old in users::all(restored, tenant)? {
        let deleted = || User { status: Status::Suspended, ..old.clone() };
        let new = latest.get::<Users>(&(tenant, old.id))?.unwrap_or_else(deleted);
        has_admin |= old.is_active_admin() && new.is_active_admin();
        if new.email != old.email {
            commands
                .push(Command::Identity(IdentityCommand::SetAddress(tenant, old.id, new.email)));
        }
        let status = Some(new.status).filter(|new| *new == Status::Suspended && *new != old.status);
        let roles = Some(new.roles).filter(|new| old.roles.iter().any(|role| !new.contains(role)));
        if status.is_some() || roles.is_some() {
            withdrawals.push(Command::UpdateUser {
                tenant,
                user: old.id,
                display_name: None,
                roles,
                status,
            });
        }
    }
    for new in users::all(latest, tenant)? {
        let user = new.id;
        let is_suspended = new.status == Status::Suspended;
        let is_successor = !has_admin && !withdrawals.is_empty() && new.is_active_admin();
        let exists = restored.get::<Users>(&(tenant, user))?.is_some();
        let account = latest.get::<ExternalAccounts>(&(tenant, user))?;
        if exists && is_successor {
            let roles = Some(new.roles);
            let status = Some(new.status);
            commands.push(Command::UpdateUser { tenant, user, display_name: None, roles, status });
        } else if !exists && (is_successor || is_suspended || account.is_some()) {
            // Single sign-on would otherwise create the person again, without their restrictions.
            commands.push(Command::CreateUser(new));
        }
        let account = account.filter(|_| is_suspended || !exists);
        if let (None, Some(account)) = (restored.get::<ExternalAccounts>(&(tenant, user))?, account)
        {
            commands.push(Command::Identity(IdentityCommand::Link(tenant, user, account)));
        }
    }
    // The last administrator can be removed only after another has been added.
    commands.append(&mut withdrawals);
    commands.extend(token_limit(restored, latest, tenant)?.map(Command::Identity));
    let is_suspended =
        |record: Option<Tenant>| record.is_some_and(|record| record.status == Status::Suspended);
    if is_suspended(latest.get::<Tenants>(&tenant)?)
        && !is_suspended(restored.get::<Tenants>(&tenant)?)
    {
        let status = Some(Status::Suspended);
        commands.push(Command::UpdateTenant { tenant, name: None, plan: None, status });
    }
    Ok(commands)
}

fn token_limit(
    restored: &View<'_>,
    latest: &View<'_>,
    tenant: TenantId,
) -> Result<Option<IdentityCommand>, Error> {
    let mut shortened = Vec::new();
    for ((_, id), hash) in restored.scan::<TokenIds>(&tenant)? {
        let old = restored.get::<Tokens>(&hash)?.and_then(|token| token.expires_at);
        let new = latest.get::<Tokens>(&hash)?.and_then(|token| token.expires_at);
        shortened.extend(new.filter(|_| new != old).map(|end| (id, end)));
    }
    let seconds = latest.get::<TokenLimits>(&tenant)?;
    let has_changed = !shortened.is_empty() || seconds != restored.get::<TokenLimits>(&tenant)?;
    Ok(has_changed.then_some(IdentityCommand::LimitTokens { tenant, seconds, shortened }))
}
