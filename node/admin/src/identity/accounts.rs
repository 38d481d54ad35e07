//! Builds the records of new users.

use lakewright_api::admin as pb;
use lakewright_catalog::records::{Role, Status, User};
use lakewright_proto::{Error, ErrorCode, TenantId, UserId};

use crate::convert;

pub(crate) fn roles(codes: &[i32]) -> Result<Vec<Role>, Error> {
    let bad = |c: &i32| Error::new(ErrorCode::InvalidArgument, format!("{c} is not a role"));
    codes
        .iter()
        .map(|c| pb::Role::try_from(*c).ok().and_then(convert::role_of).ok_or_else(|| bad(c)))
        .collect()
}

/// Validates an address and returns the part before `@`.
pub(crate) fn local_part(email: &str) -> Result<&str, Error> {
    let parts = email
        .split_once('@')
        .filter(|(l, d)| !l.is_empty() && !d.is_empty() && !email.contains(char::is_whitespace));
    parts.map(|(local, _)| local).ok_or_else(|| {
        Error::new(ErrorCode::InvalidArgument, format!("{email:?} is not an e-mail address"))
    })
}

/// Validates the address of a new user. An empty name defaults to its local part.
pub(crate) fn new_user(
    tenant_id: TenantId,
    email: &str,
    name: &str,
    roles: Vec<Role>,
) -> Result<User, Error> {
    let local = local_part(email)?;
    Ok(User {
        id: UserId::generate(),
        tenant_id,
        email: email.to_owned(),
        display_name: if name.is_empty() { local } else { name }.to_owned(),
        roles,
        status: Status::Active,
        created_at: 0,
        former_emails: Vec::new(),
    })
}
