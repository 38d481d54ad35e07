//! Token ancestry, passwords and identity providers.

use lakewright_proto::{Feature, TenantId, UserId};

use super::tokens::{create_token, revoke_token};
use super::users::{has_accounts_level, set_address};
use crate::command::{Command, Credential, IdentityCommand, Reply};
use crate::keyspace::*;
use crate::reads::tokens;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;
use crate::wording::rejections::Rejection;

type Done<T = ()> = Result<T, ApplyError>;

pub(super) fn apply(tx: &mut Tx<'_>, command: &IdentityCommand) -> Done<Reply> {
    match command {
        IdentityCommand::Issue { token, hash, kind, by } => {
            let user = authorized(tx, (token.tenant_id, token.user_id), *by)?;
            if *kind == TokenKind::Invitation {
                revoke_kinds(tx, &user, &[TokenKind::Invitation])?;
            }
            super::limits::admit(tx, &Command::CreateToken { token: token.clone(), hash: *hash })?;
            create_token(tx, token, hash)?;
            let parent = if let Some(Credential::Token(key)) = by { Some(*key) } else { None };
            let detail = TokenDetail { kind: *kind, parent, last_used_at: None };
            attach(tx, (token.tenant_id, token.id), detail)?;
        }
        IdentityCommand::RevokeTree(tenant, id) => return revoke(tx, (*tenant, *id), None),
        IdentityCommand::NoteUse(uses) => {
            for (key, at) in uses {
                if tx.has::<TokenIds>(key)? {
                    let mut detail = tokens::detail(tx, *key)?;
                    detail.last_used_at = detail.last_used_at.max(Some(tx.now.min(*at)));
                    tx.put::<TokenDetails>(key, &detail)?;
                }
            }
        }
        IdentityCommand::SetPassword { tenant, user, password, by } => {
            let user = authorized(tx, (*tenant, *user), *by)?;
            match password {
                Some(password) => tx.put::<Passwords>(&Password::key(&user), password)?,
                None => {
                    tx.remove::<Passwords>(&Password::key(&user));
                    revoke_kinds(tx, &user, &[TokenKind::Api])?;
                }
            }
            revoke_kinds(tx, &user, &[TokenKind::Session, TokenKind::Invitation])?;
        }
        IdentityCommand::SetProvider(tenant, provider, secret) => {
            tx.need::<Tenants>(tenant, || format!("tenant {tenant}"))?;
            let old = tx.get::<IdentityProviders>(tenant)?;
            if old.is_some_and(|old| old.client_id != provider.client_id) && has_accounts_level(tx)?
            {
                for (key, mut account) in tx.scan::<ExternalAccounts>(tenant)? {
                    account.detail.is_from_former_client = true;
                    tx.put::<ExternalAccounts>(&key, &account)?;
                }
            }
            tx.put::<IdentityProviders>(tenant, provider)?;
            match secret {
                Some(secret) => {
                    tx.put::<Secrets>(&IdentityProvider::secret_key(*tenant), secret)?
                }
                None => tx.remove::<Secrets>(&IdentityProvider::secret_key(*tenant)),
            }
        }
        IdentityCommand::DeleteProvider(tenant) => {
            tx.need::<IdentityProviders>(tenant, || "the identity provider".to_owned())?;
            tx.remove::<IdentityProviders>(tenant);
            tx.remove::<Secrets>(&IdentityProvider::secret_key(*tenant));
            for (key, _) in tx.scan::<ExternalAccounts>(tenant)? {
                tx.remove::<ExternalAccounts>(&key);
            }
        }
        IdentityCommand::Unlink(tenant, id) => tx.remove::<ExternalAccounts>(&(*tenant, *id)),
        IdentityCommand::SetAddress(tenant, id, email) => set_address(tx, *tenant, *id, email)?,
        IdentityCommand::LimitTokens { tenant, seconds, shortened } => {
            tx.need::<Tenants>(tenant, || format!("tenant {tenant}"))?;
            match seconds {
                Some(seconds) => tx.put::<TokenLimits>(tenant, seconds)?,
                None => tx.remove::<TokenLimits>(tenant),
            }
            for (id, end) in shortened {
                let Some(hash) = tx.get::<TokenIds>(&(*tenant, *id))? else { continue };
                let token = tx.need::<Tokens>(&hash, || format!("token {id}"))?;
                let expires_at = Some(token.expires_at.map_or(*end, |at| at.min(*end)));
                tx.put::<Tokens>(&hash, &Token { expires_at, ..token })?;
            }
        }
        IdentityCommand::Link(tenant, id, account) => {
            let user = authorized(tx, (*tenant, *id), None)?;
            let linked = tx.get::<ExternalAccounts>(&(*tenant, *id))?;
            let linked = linked.filter(|old| old.issuer == account.issuer);
            if linked.is_some_and(|old| !old.matches(account) && !old.is_unidentifiable()) {
                return Rejection::LinkedToAnotherAccount.refuse(&[&user.email]);
            }
            tx.put::<ExternalAccounts>(&(*tenant, *id), account)?;
        }
    }
    Ok(Reply::Done)
}

/// Returns a user, provided that the credential has not been withdrawn.
fn authorized(tx: &Tx<'_>, key: (TenantId, UserId), by: Option<Credential>) -> Done<User> {
    let user = tx.need::<Users>(&key, || format!("user {}", key.1))?;
    let is_valid = match by {
        Some(Credential::Token(key)) => {
            tokens::by_id(tx, key)?.is_some_and(|t| t.revoked_at.is_none())
        }
        Some(Credential::Password(salt)) => {
            tx.get::<Passwords>(&Password::key(&user))?.is_some_and(|p| p.salt == salt)
        }
        None => true,
    };
    if !is_valid {
        return Rejection::CredentialWithdrawn.refuse(&[]);
    }
    Ok(user)
}

fn attach(tx: &mut Tx<'_>, key: TokenKey, detail: TokenDetail) -> Done {
    if let Some((_, parent)) = detail.parent {
        tx.put::<TokenChildren>(&(parent, key.1), &key.0)?;
    }
    Ok(tx.put::<TokenDetails>(&key, &detail)?)
}

fn revoke(tx: &mut Tx<'_>, key: TokenKey, only: Option<TokenKind>) -> Done<Reply> {
    for (tenant, id) in tokens::descendants(tx, key, only)? {
        revoke_token(tx, tenant, id)?;
    }
    revoke_token(tx, key.0, key.1)
}

pub(super) fn revoke_with_sessions(tx: &mut Tx<'_>, key: TokenKey) -> Done<Reply> {
    revoke(tx, key, Some(TokenKind::Session))
}

fn revoke_kinds(tx: &mut Tx<'_>, user: &User, kinds: &[TokenKind]) -> Done {
    for (token, kind) in tokens::of_user(tx, user.tenant_id, user.id)? {
        if kinds.contains(&kind) && token.revoked_at.is_none() {
            revoke_with_sessions(tx, (token.tenant_id, token.id))?;
        }
    }
    Ok(())
}

/// Ends the sessions of a user, or of all users of a tenant, whose status changes. Resuming ends
/// them too, because a sign-in can race with the suspension.
pub(super) fn end_sessions(tx: &mut Tx<'_>, tenant: TenantId, user: Option<UserId>) -> Done {
    if !has_accounts_level(tx)? || !tx.supports(Feature::Version2)? {
        return Ok(());
    }
    for (key, _) in tx.scan::<TokenIds>(&tenant)? {
        let Some(token) = tokens::by_id(tx, key)? else { continue };
        let is_affected = token.revoked_at.is_none() && user.is_none_or(|id| id == token.user_id);
        if is_affected && tokens::detail(tx, key)?.kind == TokenKind::Session {
            revoke_token(tx, tenant, token.id)?;
        }
    }
    Ok(())
}

/// Prepares a token's deletion: ends its sessions and gives its children to its parent.
pub(super) fn forget_token(tx: &mut Tx<'_>, key: TokenKey) -> Done {
    revoke_with_sessions(tx, key)?;
    let parent = tokens::detail(tx, key)?.parent;
    for (edge, tenant) in tx.scan::<TokenChildren>(&key.1)? {
        tx.remove::<TokenChildren>(&edge);
        let detail = TokenDetail { parent, ..tokens::detail(tx, (tenant, edge.1))? };
        attach(tx, (tenant, edge.1), detail)?;
    }
    if let Some((_, parent)) = parent {
        tx.remove::<TokenChildren>(&(parent, key.1));
    }
    tx.remove::<TokenDetails>(&key);
    Ok(())
}

pub(super) fn forget_user(tx: &mut Tx<'_>, user: &User) {
    tx.remove::<Passwords>(&Password::key(user));
    tx.remove::<ExternalAccounts>(&(user.tenant_id, user.id));
}
