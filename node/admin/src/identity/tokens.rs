//! Creates, lists and revokes tokens.

use std::time::Instant;

use lakewright_api::{admin as pb, time};
use lakewright_catalog::command::{Command, Credential, IdentityCommand};
use lakewright_catalog::keyspace::{TokenIds, Tokens, Users};
use lakewright_catalog::reads::tokens;
use lakewright_catalog::records::{Token, TokenKind, User};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Advise as _, Error, ErrorCode, Step, TenantId, TokenId, pages};
use lakewright_query::activity::Client;
use lakewright_server::auth::{Action, LINK_TOKEN_NAME, Principal, TokenSecret};
use lakewright_storage::clock::now_us;
use tonic::Request;

use super::IdentityHandler;
use super::lifetimes::{earlier, origin, requested_expiry};
use crate::access::{not_found, token_owner_filter};
use crate::pages::page;

/// Generates a token without storing it.
pub(super) fn new_token(
    user: &User,
    name: String,
    expires_at: Option<i64>,
) -> (Token, TokenSecret) {
    let secret = TokenSecret::generate();
    let token = Token {
        id: TokenId::generate(),
        tenant_id: user.tenant_id,
        user_id: user.id,
        name,
        created_at: now_us(),
        expires_at,
        revoked_at: None,
        scram: Some(Box::new(secret.scram_keys())),
    };
    (token, secret)
}

/// Returns the command that stores a token.
pub(super) fn issue(
    token: &Token,
    hash: [u8; 32],
    kind: TokenKind,
    by: Option<Credential>,
) -> Command {
    Command::Identity(IdentityCommand::Issue { token: token.clone(), hash, kind, by })
}

fn kind_name(kind: TokenKind) -> &'static str {
    match kind {
        TokenKind::Api => "api",
        TokenKind::Session => "session",
        TokenKind::Invitation => "invitation",
        TokenKind::Preview(_) => "preview",
    }
}

fn is_active(token: &Token, now: i64) -> bool {
    token.revoked_at.is_none() && token.expires_at.is_none_or(|end| now < end)
}

impl IdentityHandler {
    pub(crate) fn stored_token(&self, tenant: TenantId, id: TokenId) -> Result<Token, Error> {
        tokens::by_id(&self.base.services().catalog.view(), (tenant, id))?
            .ok_or_else(|| not_found("the token"))
    }

    pub(crate) fn describe_token(&self, token: &Token) -> Result<pb::Token, Error> {
        self.describe_token_in(&self.base.services().catalog.view(), token)
    }

    pub(super) fn describe_with_users(
        &self,
        view: &View<'_>,
        all: &[Token],
    ) -> Result<Vec<pb::Token>, Error> {
        let describe = |token: &Token| -> Result<pb::Token, Error> {
            let user = view.get::<Users>(&(token.tenant_id, token.user_id))?;
            let user = user.map(|user| user.email).unwrap_or_default();
            Ok(pb::Token { user, ..self.describe_token_in(view, token)? })
        };
        all.iter().map(describe).collect()
    }

    fn describe_token_in(&self, view: &View<'_>, t: &Token) -> Result<pb::Token, Error> {
        let used_here = self.logins.authenticator.uses().pending((t.tenant_id, t.id));
        let detail = tokens::detail(view, (t.tenant_id, t.id))?;
        Ok(pb::Token {
            id: t.id.to_string(),
            tenant_id: t.tenant_id.to_string(),
            user_id: t.user_id.to_string(),
            name: t.name.clone(),
            created_at: Some(time(t.created_at)),
            expires_at: t.expires_at.map(time),
            revoked_at: t.revoked_at.map(time),
            user: String::new(),
            parent_id: detail.parent.map(|(_, id)| id.to_string()).unwrap_or_default(),
            last_used_at: detail.last_used_at.max(used_here).map(time),
            kind: kind_name(detail.kind).to_owned(),
        })
    }

    /// Fails if the caller's access ends with an API token. A password or provider would let them
    /// sign in after that.
    pub(crate) fn require_lasting_access(&self, by: &Principal, action: &str) -> Result<(), Error> {
        let view = self.base.services().catalog.view();
        let (opener, kind) = origin(&view, (by.tenant_id, by.token_id))?;
        // The password or provider that opened a session can open another.
        if kind == TokenKind::Session || opener.expires_at.is_none() {
            return Ok(());
        }
        let message = format!(
            "a token that expires cannot {action}, which would outlast it; sign in with a \
             password, single sign-on or a token that does not expire"
        );
        Err(Error::new(ErrorCode::PermissionDenied, message))
    }

    pub(crate) async fn create_token(
        &self,
        request: Request<pb::CreateTokenRequest>,
    ) -> Result<pb::CreateTokenResponse, Error> {
        let is_for_caller = request.get_ref().user.is_empty();
        let action = if is_for_caller { Action::ManageOwnTokens } else { Action::ManageTokens };
        let caller = self.base.caller(&request, &request.get_ref().tenant, action)?;
        let client = request.extensions().get::<Client>().copied().unwrap_or_default();
        let r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let user = if is_for_caller {
            self.base.user(caller.tenant.id, &caller.principal.email)?
        } else {
            self.base.user(caller.tenant.id, &r.user)?
        };
        if !r.password.is_empty() {
            Box::pin(self.confirm_password(&caller.principal, &r.password, client)).await?;
        }
        let latest = self.latest_expiry(&caller, &r)?;
        let expires_at = earlier(requested_expiry(r.ttl_seconds, now_us()), latest);
        let kind = if r.name == LINK_TOKEN_NAME { TokenKind::Session } else { TokenKind::Api };
        let (token, secret) = new_token(&user, r.name, expires_at);
        if by.request.is_some() && self.base.services().catalog.previous_result(&by)?.is_none() {
            // Cache the secret first, because the caller may disconnect during the command.
            self.new_tokens.keep(token.clone(), secret.clone(), Instant::now());
        }
        let parent = Credential::Token((caller.principal.tenant_id, caller.principal.token_id));
        let create = issue(&token, secret.hash(), kind, Some(parent));
        let created = self.base.make(&by, create).await?.id;
        let issued = match created == token.id.to_string() {
            true => Some((token, secret)),
            // A retry may use a different token and must not obtain one that outlives it.
            false => self
                .new_tokens
                .find(&created, Instant::now())
                .filter(|(first, _)| earlier(first.expires_at, latest) == first.expires_at),
        };
        let Some((token, secret)) = issued else {
            let text = format!(
                "this request already created token {created}, whose secret cannot be shown \
                 again"
            )
            .identifying(Step::RevokeToken, &created)
            .advise(
                "; if you lost it, run `{}` and retry with a new request_id",
                [Step::RevokeToken.on(&created)],
            );
            return Err(Error::new(ErrorCode::AlreadyExists, text));
        };
        let token = Some(self.describe_token(&token)?);
        let secret = secret.expose().to_owned();
        Ok(pb::CreateTokenResponse { token, secret })
    }

    pub(crate) async fn list_tokens(
        &self,
        request: Request<pb::ListTokensRequest>,
    ) -> Result<pb::ListTokensResponse, Error> {
        let caller = self
            .base
            .caller(&request, &request.get_ref().tenant, Action::ManageOwnTokens)
            .or_else(|_| {
                self.base.caller(&request, &request.get_ref().tenant, Action::ManageTokens)
            })?;
        let r = request.into_inner();
        let requested = if r.user.is_empty() {
            None
        } else {
            Some(self.base.user(caller.tenant.id, &r.user)?.id)
        };
        let only = token_owner_filter(&caller.principal, caller.tenant.id, requested)?;
        let view = self.base.services().catalog.view();
        let mut all = Vec::new();
        let now = now_us();
        for (key, hash) in view.scan::<TokenIds>(&caller.tenant.id)? {
            let Some(token) = view.get::<Tokens>(&hash)? else { continue };
            let kind = kind_name(tokens::detail(&view, key)?.kind);
            if only.is_none_or(|user| token.user_id == user)
                && r.active.is_none_or(|wanted| wanted == is_active(&token, now))
                && (r.kinds.is_empty() || r.kinds.iter().any(|wanted| wanted == kind))
            {
                all.push(token);
            }
        }
        let key = |token: &Token| match r.newest_first {
            true => format!("{} {}", pages::newest_first(token.created_at), token.id),
            false => token.id.to_string(),
        };
        let (rows, next_page_token) = page(all, r.page_size, &r.page_token, key)?;
        let tokens = self.describe_with_users(&view, &rows)?;
        Ok(pb::ListTokensResponse { tokens, next_page_token })
    }

    pub(crate) async fn revoke_token(
        &self,
        request: Request<pb::RevokeTokenRequest>,
    ) -> Result<pb::Token, Error> {
        let caller = self
            .base
            .caller(&request, &request.get_ref().tenant, Action::ManageOwnTokens)
            .or_else(|_| {
                self.base.caller(&request, &request.get_ref().tenant, Action::ManageTokens)
            })?;
        let r = request.into_inner();
        let token: TokenId = r.id.parse()?;
        let owner = self.stored_token(caller.tenant.id, token)?.user_id;
        token_owner_filter(&caller.principal, caller.tenant.id, Some(owner))?;
        let tenant = caller.tenant.id;
        let mut command = Command::RevokeToken { tenant, token };
        if r.cascade {
            // The caller may have lost the right to manage the tokens that it once created.
            let view = self.base.services().catalog.view();
            for key in tokens::descendants(&view, (tenant, token), None)? {
                let owner = tokens::by_id(&view, key)?.map(|child| child.user_id);
                token_owner_filter(&caller.principal, key.0, owner)?;
            }
            command = Command::Identity(IdentityCommand::RevokeTree(tenant, token));
        }
        self.base.propose(&caller.principal, &r.request_id, command).await?;
        self.describe_token(&self.stored_token(tenant, token)?)
    }
}

#[cfg(test)]
mod tests {
    //! Tests for token access and lifetime.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_catalog::records::Role;
    use lakewright_proto::UserId;

    use super::*;

    fn principal(tenant: TenantId, role: Role) -> Principal {
        Principal {
            tenant_id: tenant,
            tenant_slug: "acme".into(),
            user_id: UserId::generate(),
            email: "ann@acme.com".into(),
            token_id: TokenId::generate(),
            token_ends: None,
            roles: vec![role],
            is_system_admin: false,
            is_of_system: false,
            configures: None,
            previewer: None,
        }
    }

    #[test]
    fn only_admins_manage_tokens_of_other_users() {
        let tenant = TenantId::generate();
        let other = UserId::generate();
        let ann = principal(tenant, Role::Analyst);
        assert_eq!(
            token_owner_filter(&ann, tenant, None).unwrap(),
            Some(ann.user_id),
            "an analyst sees only their own tokens"
        );
        assert_eq!(token_owner_filter(&ann, tenant, Some(ann.user_id)).unwrap(), Some(ann.user_id));
        assert_eq!(
            token_owner_filter(&ann, tenant, Some(other)).unwrap_err().code,
            ErrorCode::PermissionDenied
        );
        assert!(
            token_owner_filter(&ann, TenantId::generate(), None).is_err(),
            "other tenants are inaccessible"
        );
        let admin = principal(tenant, Role::Admin);
        assert_eq!(token_owner_filter(&admin, tenant, None).unwrap(), None);
        assert_eq!(token_owner_filter(&admin, tenant, Some(other)).unwrap(), Some(other));
    }

    #[test]
    fn token_cannot_outlive_the_token_that_created_it() {
        let now = 5_000_000;
        let day = 24 * 3_600 * 1_000_000;
        let requested = |ttl_seconds| requested_expiry(ttl_seconds, now);
        assert_eq!(
            (requested(0), requested(2), requested(u64::MAX)),
            (None, Some(now + 2_000_000), Some(i64::MAX))
        );
        let one_that_ends = Principal {
            token_ends: Some(now + day),
            ..principal(TenantId::generate(), Role::Admin)
        };
        let one_that_does_not = Principal { token_ends: None, ..one_that_ends.clone() };
        for (requested, end) in [
            (None, Some(now + day)),
            (Some(now + 2 * day), Some(now + day)),
            (Some(now + 1), Some(now + 1)),
        ] {
            assert_eq!(one_that_ends.cap_expiry(requested), end);
            assert_eq!(one_that_does_not.cap_expiry(requested), requested);
        }
    }
}
