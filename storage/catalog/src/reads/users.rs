//! Finds users by address and by their groups at the identity provider.

use std::collections::BTreeSet;

use lakewright_proto::{Error, TenantId, UserId, invalid};
use lakewright_storage::error::Result as Stored;

use crate::keyspace::{ExternalAccounts, UserEmails, Users};
use crate::records::{User, is_same_address};
use crate::state::view::Read;

/// Returns all users of a tenant.
pub fn all(catalog: &impl Read, tenant: TenantId) -> Stored<Vec<User>> {
    Ok(catalog.scan::<Users>(&tenant)?.into_iter().map(|(_, user)| user).collect())
}

/// Returns the user with this current or former address, in any letter case.
///
/// # Errors
/// Fails if an earlier release gave the address to several users, and none has this spelling.
pub fn named(catalog: &impl Read, tenant: TenantId, address: &str) -> Result<Option<User>, Error> {
    if let Some(id) = catalog.get::<UserEmails>(&(address.to_owned(), tenant))? {
        return Ok(catalog.get::<Users>(&(tenant, id))?);
    }
    let mut matching = all(catalog, tenant)?;
    matching.retain(|user| user.is_known_as(address));
    if let [first, second, ..] = matching.as_slice() {
        return Err(invalid(format!(
            "both {} and {} have this address; use the exact spelling",
            first.email, second.email
        )));
    }
    Ok(matching.pop())
}

/// Returns the users, other than `own`, who now have an address.
pub fn others_with<'a>(users: &'a [User], address: &str, except: UserId) -> Vec<&'a User> {
    users.iter().filter(|user| user.id != except && is_same_address(&user.email, address)).collect()
}

/// Returns whether a user is the only active administrator of their tenant.
pub fn is_last_admin(catalog: &impl Read, user: &User) -> Stored<bool> {
    let is_another = |other: &User| other.id != user.id && other.is_active_admin();
    Ok(user.is_active_admin() && !all(catalog, user.tenant_id)?.iter().any(is_another))
}

/// Returns the users whom the provider listed in a group at their last sign-in.
pub fn in_provider_group(
    catalog: &impl Read,
    tenant: TenantId,
    group: &str,
) -> Stored<BTreeSet<UserId>> {
    let mut accounts = catalog.scan::<ExternalAccounts>(&tenant)?;
    accounts.retain(|(_, account)| account.detail.groups.contains(group));
    Ok(accounts.into_iter().map(|((_, user), _)| user).collect())
}
