//! How long the tokens last that people create for themselves.
//!
//! A session's **allowance** is the lifetime of the tokens that it may create and that outlast it.

use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, IdentityCommand, Resource, Tagged as _};
use lakewright_catalog::keyspace::{
    ExternalAccounts, IdentityProviders, Passwords, TokenIds, TokenLimits, Users,
};
use lakewright_catalog::reads::tokens;
use lakewright_catalog::records::{Password, Role, Token, TokenKey, TokenKind};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, TenantId, invalid};
use lakewright_server::auth::{Action, Principal};
use lakewright_storage::clock::now_us;
use tonic::Request;

use super::IdentityHandler;
use crate::access::{Caller, not_found};

const MAX_LIMIT_SECONDS: u64 = 36_500 * 86_400;

pub(crate) fn check_limit(seconds: u64) -> Result<(), Error> {
    match seconds <= MAX_LIMIT_SECONDS {
        true => Ok(()),
        false => Err(invalid("the lifetime must be at most 36500 days")),
    }
}

/// Returns the expiry time for a TTL, or `None` if the TTL is 0.
pub(super) fn requested_expiry(ttl_seconds: u64, now: i64) -> Option<i64> {
    let lives = i64::try_from(ttl_seconds).unwrap_or(i64::MAX).saturating_mul(1_000_000);
    (lives > 0).then(|| now.saturating_add(lives))
}

/// Returns the earlier of two expiry times, where `None` means never.
pub(super) fn earlier(a: Option<i64>, b: Option<i64>) -> Option<i64> {
    a.into_iter().chain(b).min()
}

/// The tokens that can be created with a session and outlast it.
pub(super) struct Allowance {
    seconds: u64,
    /// It counts from the sign-in, so that no chain of tokens and sessions extends it.
    pub ends: Option<i64>,
}

/// Returns the administrator's limit, or else the provider's.
pub(super) fn sign_in_limit(view: &View<'_>, tenant: TenantId) -> Result<Option<u64>, Error> {
    let provider = view.get::<IdentityProviders>(&tenant)?;
    Ok(view.get::<TokenLimits>(&tenant)?.or(provider.map(|provider| provider.max_ttl_seconds)))
}

/// Returns the token that opened a session, or the session that a password or provider opened.
pub(super) fn origin(view: &View<'_>, mut key: TokenKey) -> Result<(Token, TokenKind), Error> {
    let mut detail = tokens::detail(view, key)?;
    while let (TokenKind::Session, Some(parent)) = (detail.kind, detail.parent) {
        key = parent;
        detail = tokens::detail(view, parent)?;
    }
    Ok((tokens::by_id(view, key)?.ok_or_else(|| not_found("the token"))?, detail.kind))
}

pub(super) fn allowance(view: &View<'_>, session: TokenKey) -> Result<Option<Allowance>, Error> {
    let (opener, kind) = origin(view, session)?;
    Ok(match kind {
        TokenKind::Session => sign_in_limit(view, session.0)?.map(|seconds| Allowance {
            seconds,
            ends: requested_expiry(seconds, opener.created_at),
        }),
        TokenKind::Api => view.get::<TokenLimits>(&session.0)?.map(|seconds| Allowance {
            seconds,
            ends: earlier(requested_expiry(seconds, now_us()), opener.expires_at),
        }),
        _ => None,
    })
}

/// Returns the tokens of people that outlast `end`. Those of administrators, which must work during
/// an outage of the provider, and those that an administrator created are exempt.
fn exceeding(view: &View<'_>, tenant: TenantId, end: Option<i64>) -> Result<Vec<Token>, Error> {
    let mut tokens = Vec::new();
    for (key, _) in view.scan::<TokenIds>(&tenant)? {
        let Some(token) = tokens::by_id(view, key)? else { continue };
        if token.revoked_at.is_some() || earlier(token.expires_at, end) == token.expires_at {
            continue;
        }
        let Some(user) = view.get::<Users>(&(tenant, token.user_id))? else { continue };
        let is_person = view.get::<Passwords>(&Password::key(&user))?.is_some()
            || view.get::<ExternalAccounts>(&(tenant, user.id))?.is_some();
        let detail = tokens::detail(view, key)?;
        let parent = detail.parent.map(|key| tokens::by_id(view, key)).transpose()?.flatten();
        let is_own = parent.map_or(is_person, |parent| parent.user_id == user.id);
        if is_own && detail.kind == TokenKind::Api && !user.roles.contains(&Role::Admin) {
            tokens.push(token);
        }
    }
    Ok(tokens)
}

impl IdentityHandler {
    /// Fails if the caller can sign in only through the identity provider.
    pub(crate) fn require_own_credential(&self, by: &Principal) -> Result<(), Error> {
        let user = self.base.user(by.tenant_id, &by.user_id.to_string())?;
        let view = self.base.services().catalog.view();
        let (_, kind) = origin(&view, (by.tenant_id, by.token_id))?;
        match kind != TokenKind::Session || view.get::<Passwords>(&Password::key(&user))?.is_some()
        {
            true => Ok(()),
            false => Err(invalid("you could not sign in again; use an API token or a password")),
        }
    }

    /// Returns the latest expiry of a token that the caller requests. A password in the request
    /// must have been confirmed.
    pub(super) fn latest_expiry(
        &self,
        caller: &Caller,
        r: &pb::CreateTokenRequest,
    ) -> Result<Option<i64>, Error> {
        let view = self.base.services().catalog.view();
        let by = &caller.principal;
        let limit = view.get::<TokenLimits>(&by.tenant_id)?;
        let limit = limit.filter(|_| !caller.can(Action::ManageTokens));
        let latest = limit.and_then(|seconds| requested_expiry(seconds, now_us()));
        if !r.password.is_empty() {
            return Ok(latest);
        } else if !r.outlast_session {
            return Ok(by.cap_expiry(latest));
        }
        if !r.user.is_empty() || caller.tenant.id != by.tenant_id {
            return Err(invalid("only a token of your own can outlast your session"));
        }
        match allowance(&view, (by.tenant_id, by.token_id))? {
            Some(allowed) if (1..=allowed.seconds).contains(&r.ttl_seconds) => Ok(allowed.ends),
            Some(_) => {
                Err(invalid("this lifetime exceeds the limit that an administrator has set"))
            }
            None => Err(invalid(
                "no administrator has set a lifetime for tokens; confirm this one with your \
                 password or a valid API token of your own",
            )),
        }
    }

    pub(crate) async fn get_token_limit(
        &self,
        request: Request<pb::GetTokenLimitRequest>,
    ) -> Result<pb::TokenLimit, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadTenant)?;
        let view = self.base.services().catalog.view();
        let tenant = caller.tenant.id;
        let long_lived =
            match sign_in_limit(&view, tenant)?.filter(|_| caller.can(Action::ManageTokens)) {
                Some(seconds) => exceeding(&view, tenant, requested_expiry(seconds, now_us()))?,
                None => Vec::new(),
            };
        self.describe_limit(&view, &caller, &long_lived)
    }

    pub(crate) async fn set_token_limit(
        &self,
        request: Request<pb::SetTokenLimitRequest>,
    ) -> Result<pb::TokenLimit, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageTokens)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let expected = Resource::TokenLimit(tenant).at(&r.etag);
        let by = self.base.requester(&caller, &r.request_id, &r)?.expecting(expected);
        check_limit(r.seconds)?;
        let end = requested_expiry(r.seconds, now_us());
        let mut long_lived = exceeding(&self.base.services().catalog.view(), tenant, end)?;
        long_lived.iter_mut().for_each(|token| token.expires_at = end);
        let shortened = long_lived.iter().filter_map(|token| Some((token.id, end?))).collect();
        let seconds = (r.seconds > 0).then_some(r.seconds);
        let limit = IdentityCommand::LimitTokens { tenant, seconds, shortened };
        self.base.make(&by, Command::Identity(limit)).await?;
        self.describe_limit(&self.base.services().catalog.view(), &caller, &long_lived)
    }

    fn describe_limit(
        &self,
        view: &View<'_>,
        caller: &Caller,
        exceeding: &[Token],
    ) -> Result<pb::TokenLimit, Error> {
        let by = &caller.principal;
        let tenant = caller.tenant.id;
        let caller_allowance =
            allowance(view, (by.tenant_id, by.token_id))?.filter(|_| by.tenant_id == tenant);
        let seconds = view.get::<TokenLimits>(&tenant)?;
        Ok(pb::TokenLimit {
            seconds: seconds.unwrap_or(0),
            own_seconds: caller_allowance.map_or(0, |allowed| allowed.seconds),
            exceeding: self.describe_with_users(view, exceeding)?,
            etag: seconds.etag(),
        })
    }
}
