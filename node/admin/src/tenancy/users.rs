//! User and token RPCs.

use std::time::Instant;

use lakewright_api::admin as pb;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{TokenIds, Tokens, UserEmails, Users};
use lakewright_catalog::records::{Role, ScramKeys, Status, Token, User};
use lakewright_catalog::Read as _;
use lakewright_proto::{Error, ErrorCode, TenantId, TokenId, UserId};
use lakewright_server::auth::{authorize, Action, TokenSecret};
use tonic::Request;

use crate::access::{not_found, token_owner_filter};
use crate::convert;
use crate::pages::page;
use crate::service::AdminService;

impl AdminService {
    pub(crate) fn user(&self, tenant: TenantId, name: &str) -> Result<User, Error> {
        let view = self.services().catalog.view();
        let id = match name.parse::<UserId>() {
            Ok(id) => Some(id),
            Err(_) => view.get::<UserEmails>(&(name.to_owned(), tenant)).map_err(Error::from)?,
        };
        let user = match id {
            Some(id) => view.get::<Users>(&(tenant, id)).map_err(Error::from)?,
            None => None,
        };
        user.ok_or_else(|| not_found(format_args!("user {name:?}")))
    }

    pub(crate) async fn create_user(
        &self,
        request: Request<pb::CreateUserRequest>,
    ) -> Result<pb::User, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ManageUsers)?;
        let r = request.into_inner();
        let by = self.requester(&caller, &r.request_id, &r)?;
        let roles = roles(&r.roles)?;
        if roles.is_empty() {
            return Err(Error::new(
                ErrorCode::InvalidArgument,
                "a user needs a role: admin, operator, engineer or analyst",
            ));
        }
        let local = r.email.split_once('@').filter(|(l, d)| {
            !l.is_empty() && !d.is_empty() && !r.email.contains(char::is_whitespace)
        });
        let (local, _) = local.ok_or_else(|| {
            Error::new(
                ErrorCode::InvalidArgument,
                format!("{:?} is not an e-mail address", r.email),
            )
        })?;
        let display_name =
            if r.display_name.is_empty() { local.to_owned() } else { r.display_name.clone() };
        let user = User {
            id: UserId::generate(),
            tenant_id: caller.tenant.id,
            email: r.email.clone(),
            display_name,
            roles,
            status: Status::Active,
            created_at: 0,
        };
        let created = self.make(&by, Command::CreateUser(user)).await?;
        Ok(convert::user(&self.user(caller.tenant.id, &created.id)?))
    }

    pub(crate) async fn get_caller(
        &self,
        request: Request<pb::GetCallerRequest>,
    ) -> Result<pb::GetCallerResponse, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ReadTenant)?;
        let (principal, tenant) = (caller.principal, caller.tenant);
        let user = self.user(principal.tenant_id, &principal.user_id.to_string())?;
        let token = self.stored_token(principal.tenant_id, principal.token_id)?;
        let permitted =
            Action::ALL.iter().filter(|a| authorize(&principal, **a, tenant.id).is_ok());
        Ok(pb::GetCallerResponse {
            user: Some(convert::user(&user)),
            token: Some(convert::token(&token)),
            permissions: permitted.map(|action| format!("{action:?}")).collect(),
            tenant: Some(
                self.get_tenant(request.map(|r| pb::GetTenantRequest { tenant: r.tenant })).await?,
            ),
        })
    }

    fn stored_token(&self, tenant: TenantId, id: TokenId) -> Result<Token, Error> {
        let view = self.services().catalog.view();
        let hash = view.get::<TokenIds>(&(tenant, id)).map_err(Error::from)?;
        let token = hash.map(|hash| view.get::<Tokens>(&hash)).transpose().map_err(Error::from)?;
        token.flatten().ok_or_else(|| not_found("the token"))
    }

    pub(crate) async fn get_user(
        &self,
        request: Request<pb::GetUserRequest>,
    ) -> Result<pb::User, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ReadUsers)?;
        Ok(convert::user(&self.user(caller.tenant.id, &request.get_ref().user)?))
    }

    pub(crate) async fn list_users(
        &self,
        request: Request<pb::ListUsersRequest>,
    ) -> Result<pb::ListUsersResponse, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ReadUsers)?;
        let r = request.into_inner();
        let all =
            self.services().catalog.view().scan::<Users>(&caller.tenant.id).map_err(Error::from)?;
        let mut all: Vec<User> = all.into_iter().map(|(_, u)| u).collect();
        all.sort_by(|a, b| a.email.cmp(&b.email));
        let (rows, next_page_token) = page(all, r.page_size, &r.page_token)?;
        Ok(pb::ListUsersResponse {
            users: rows.iter().map(convert::user).collect(),
            next_page_token,
        })
    }

    pub(crate) async fn update_user(
        &self,
        request: Request<pb::UpdateUserRequest>,
    ) -> Result<pb::User, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ManageUsers)?;
        let r = request.into_inner();
        let (tenant, user) = (caller.tenant.id, self.user(caller.tenant.id, &r.user)?.id);
        let status = match r.status() {
            pb::UserStatus::Active => Some(Status::Active),
            pb::UserStatus::Suspended => Some(Status::Suspended),
            pb::UserStatus::Unspecified => None,
        };
        let roles = (!r.roles.is_empty()).then(|| roles(&r.roles)).transpose()?;
        let change =
            Command::UpdateUser { tenant, user, display_name: r.display_name, roles, status };
        self.propose(&caller.principal, &r.request_id, change).await?;
        Ok(convert::user(&self.user(tenant, &user.to_string())?))
    }

    pub(crate) async fn create_token(
        &self,
        request: Request<pb::CreateTokenRequest>,
    ) -> Result<pb::CreateTokenResponse, Error> {
        let own = request.get_ref().user.is_empty();
        let action = if own { Action::ManageOwnTokens } else { Action::ManageTokens };
        let caller = self.caller(&request, &request.get_ref().tenant, action)?;
        let r = request.into_inner();
        let by = self.requester(&caller, &r.request_id, &r)?;
        let user = if own {
            self.user(caller.tenant.id, &caller.principal.email)?
        } else {
            self.user(caller.tenant.id, &r.user)?
        };
        let secret = TokenSecret::generate();
        let has_scram = self.services().catalog.supports_level(ScramKeys::LEVEL)?;
        let now = lakewright_storage::clock::now_us();
        let expires_at = caller.principal.cap_expiry(requested_expiry(r.ttl_seconds, now));
        let token = Token {
            id: TokenId::generate(),
            tenant_id: caller.tenant.id,
            user_id: user.id,
            name: r.name,
            created_at: now,
            expires_at,
            revoked_at: None,
            scram: has_scram.then(|| Box::new(secret.scram_keys())),
        };
        if by.request.is_some() && self.services().catalog.previous_result(&by)?.is_none() {
            // Cache the secret first, because the caller may disconnect during the command.
            self.new_tokens().keep(token.clone(), secret.clone(), Instant::now());
        }
        let create = Command::CreateToken { token: token.clone(), hash: secret.hash() };
        let created = self.make(&by, create).await?.id;
        let issued = match created == token.id.to_string() {
            true => Some((token, secret)),
            // A retry may use a different token and must not obtain one that outlives it.
            false => self.new_tokens().find(&created, Instant::now()).filter(|(first, _)| {
                caller.principal.cap_expiry(first.expires_at) == first.expires_at
            }),
        };
        let Some((token, secret)) = issued else {
            let text = format!(
                "this request already created token {created}, whose secret cannot be shown \
                 again; if you lost it, run `lakewright token revoke {created}` and retry with a \
                 new request_id"
            );
            return Err(Error::new(ErrorCode::AlreadyExists, text));
        };
        let (token, secret) = (Some(convert::token(&token)), secret.expose().to_owned());
        Ok(pb::CreateTokenResponse { token, secret })
    }

    pub(crate) async fn list_tokens(
        &self,
        request: Request<pb::ListTokensRequest>,
    ) -> Result<pb::ListTokensResponse, Error> {
        let caller = self
            .caller(&request, &request.get_ref().tenant, Action::ManageOwnTokens)
            .or_else(|_| self.caller(&request, &request.get_ref().tenant, Action::ManageTokens))?;
        let r = request.into_inner();
        let requested =
            if r.user.is_empty() { None } else { Some(self.user(caller.tenant.id, &r.user)?.id) };
        let only = token_owner_filter(&caller.principal, caller.tenant.id, requested)?;
        let view = self.services().catalog.view();
        let mut all = Vec::new();
        for (_, hash) in view.scan::<TokenIds>(&caller.tenant.id).map_err(Error::from)? {
            all.extend(
                view.get::<Tokens>(&hash)
                    .map_err(Error::from)?
                    .filter(|t| only.is_none_or(|u| t.user_id == u)),
            );
        }
        let (rows, next_page_token) = page(all, r.page_size, &r.page_token)?;
        let mut tokens = Vec::with_capacity(rows.len());
        for token in &rows {
            let user =
                view.get::<Users>(&(caller.tenant.id, token.user_id)).map_err(Error::from)?;
            tokens.push(pb::Token {
                user: user.map(|u| u.email).unwrap_or_default(),
                ..convert::token(token)
            });
        }
        Ok(pb::ListTokensResponse { tokens, next_page_token })
    }

    pub(crate) async fn revoke_token(
        &self,
        request: Request<pb::RevokeTokenRequest>,
    ) -> Result<pb::Token, Error> {
        let caller = self
            .caller(&request, &request.get_ref().tenant, Action::ManageOwnTokens)
            .or_else(|_| self.caller(&request, &request.get_ref().tenant, Action::ManageTokens))?;
        let r = request.into_inner();
        let token: TokenId = r.id.parse()?;
        let owner = self.stored_token(caller.tenant.id, token)?.user_id;
        token_owner_filter(&caller.principal, caller.tenant.id, Some(owner))?;
        self.propose(
            &caller.principal,
            &r.request_id,
            Command::RevokeToken { tenant: caller.tenant.id, token },
        )
        .await?;
        Ok(convert::token(&self.stored_token(caller.tenant.id, token)?))
    }
}

/// Returns the expiry time for a TTL, or `None` if the TTL is 0.
fn requested_expiry(ttl_seconds: u64, now: i64) -> Option<i64> {
    let lives = i64::try_from(ttl_seconds).unwrap_or(i64::MAX).saturating_mul(1_000_000);
    (lives > 0).then(|| now.saturating_add(lives))
}

fn roles(codes: &[i32]) -> Result<Vec<Role>, Error> {
    let bad = |c: &i32| Error::new(ErrorCode::InvalidArgument, format!("{c} is not a role"));
    codes
        .iter()
        .map(|c| pb::Role::try_from(*c).ok().and_then(convert::role_of).ok_or_else(|| bad(c)))
        .collect()
}

#[cfg(test)]
mod tests {
    //! Tests for token access and lifetime.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use lakewright_server::auth::Principal;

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
        }
    }

    #[test]
    fn only_admins_manage_tokens_of_other_users() {
        let (tenant, other) = (TenantId::generate(), UserId::generate());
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
        let (now, day) = (5_000_000, 24 * 3_600 * 1_000_000);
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
