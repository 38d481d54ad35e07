//! The `Login` service. Every kind of credential is exchanged for an ordinary token.

use std::time::Instant;

use lakewright_api::admin as pb;
use lakewright_api::admin::sign_in_request::Credentials;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Credential, Deletion};
use lakewright_catalog::keyspace::{Tenants, TokenLimits};
use lakewright_catalog::reads::tokens;
use lakewright_catalog::records::{Tenant, Token, TokenKind, User};
use lakewright_proto::{Error, ErrorCode, async_impl, invalid};
use lakewright_query::activity::{Actor, Client};
use lakewright_server::auth::oidc::Progress;
use lakewright_server::auth::{
    Action, Authenticator, LINK_TOKEN_NAME, SESSION_LIFETIME, SESSION_TOKEN_NAME, authorize,
};
use lakewright_storage::clock::now_us;
use tonic::{Request, Response, Status};

use super::lifetimes::{earlier, requested_expiry};
use super::{IdentityHandler, unauthenticated};
use crate::logins::failures::{Counter, client};

/// Expired sessions that one sign-in deletes.
const MAX_CLEANED: usize = 8;

/// The result of checking credentials.
pub(super) struct Proof {
    pub user: User,
    pub by: Option<Credential>,
    /// The latest expiry of the new token.
    pub ends: Option<i64>,
    /// A one-time link to delete.
    pub link: Option<Token>,
}

#[async_impl]
impl pb::login_server::Login for IdentityHandler {
    async fn begin_single_sign_on(
        &self,
        request: Request<pb::BeginSingleSignOnRequest>,
    ) -> Result<Response<pb::BeginSingleSignOnResponse>, Status> {
        Ok(Response::new(self.begin_flow(request.into_inner()).await?))
    }

    async fn sign_in(
        &self,
        request: Request<pb::SignInRequest>,
    ) -> Result<Response<pb::SignInResponse>, Status> {
        let address = request.remote_addr();
        let protocol =
            request.extensions().get::<Client>().map_or("admin", |client| client.protocol);
        let mut actor = Actor {
            tenant: self.base.services().cluster.system_tenant,
            user: String::new(),
            client: Client { protocol, address, ..Client::default() },
        };
        let r = request.into_inner();
        let credentials =
            r.credentials.as_ref().ok_or_else(|| invalid("credentials are required"))?;
        let method = match credentials {
            Credentials::Token(_) => "token",
            Credentials::Link(_) => "link",
            Credentials::Password(_) => "password",
            Credentials::Invitation(_) => "invitation",
            Credentials::Provider(_) => "oidc",
            Credentials::Approval(_) => "console",
        };
        let result = Box::pin(self.exchange(&r, credentials, &mut actor)).await;
        if !result.as_ref().is_ok_and(|response| response.token.is_none()) {
            self.base.engine().activity().login(&actor, method, result.as_ref().err());
        }
        // The other credentials cannot be guessed, so valid ones are accepted beyond the limit.
        let is_refused = result.as_ref().is_err_and(|e| e.code == ErrorCode::Unauthenticated);
        if is_refused && !matches!(credentials, Credentials::Password(_)) {
            let counters = [Counter::Other(client(address))];
            self.logins.failures.check(&counters, Instant::now())?;
            self.logins.failures.count(&counters, Instant::now());
        }
        Ok(Response::new(result?))
    }
}

impl IdentityHandler {
    /// Fills in `actor` as far as the caller becomes known, so that a refusal can be attributed.
    async fn exchange(
        &self,
        r: &pb::SignInRequest,
        credentials: &Credentials,
        actor: &mut Actor,
    ) -> Result<pb::SignInResponse, Error> {
        let proof = match credentials {
            Credentials::Approval(flow) => match self.prove_approval(flow, r.ttl_seconds, actor)? {
                Some(proof) => proof,
                None => return Ok(pb::SignInResponse::default()),
            },
            Credentials::Token(secret) => self.prove_token(secret, false, actor)?,
            Credentials::Link(secret) => self.prove_token(secret, true, actor)?,
            Credentials::Password(password) => {
                Box::pin(self.prove_password(&r.tenant, password, actor)).await?
            }
            Credentials::Invitation(invitation) => {
                Box::pin(self.accept_invitation(invitation, actor)).await?
            }
            Credentials::Provider(callback) => {
                match self.finish_flow(&r.tenant, callback, actor).await? {
                    (Progress::Done(person), provider) => {
                        Box::pin(self.admit_person(person, &provider, actor)).await?
                    }
                    (waiting, _) => {
                        let slow_down = matches!(waiting, Progress::SlowDown);
                        return Ok(pb::SignInResponse { slow_down, ..Default::default() });
                    }
                }
            }
        };
        let Proof { user, by, ends, link } = proof;
        let tenant = self.active_tenant_of(&user)?;
        let (kind, ttl) = match r.ttl_seconds {
            Some(ttl) => (TokenKind::Api, ttl),
            None => (TokenKind::Session, SESSION_LIFETIME.as_secs()),
        };
        let limit = self.base.services().catalog.view().get::<TokenLimits>(&tenant.id)?;
        let limit = limit
            .filter(|_| kind == TokenKind::Api)
            .and_then(|seconds| requested_expiry(seconds, now_us()));
        let latest = match credentials {
            // The administrator's limit replaces the provider's, which then applies to sessions.
            Credentials::Provider(_) => limit.or(ends),
            _ => earlier(limit, ends),
        };
        let ends = earlier(requested_expiry(ttl, now_us()), latest);
        let (token, secret) = super::tokens::new_token(&user, r.name.clone(), ends);
        if let Some(link) = link {
            // Only one deletion succeeds, even if several nodes receive the link at once.
            self.delete_own_token(&user, &link).await?;
        }
        if let Err(e) = self.delete_expired_sessions(&user).await {
            tracing::debug!(error = %e, "cannot delete the tokens of past sessions");
        }
        let issue = super::tokens::issue(&token, secret.hash(), kind, by);
        self.base.services().catalog.propose(&user.email, issue).await?;
        actor.client.token.get_or_insert(token.id);
        Ok(pb::SignInResponse {
            token: Some(self.describe_token(&token)?),
            secret: secret.expose().to_owned(),
            tenant: tenant.slug,
            email: user.email,
            slow_down: false,
        })
    }

    /// Returns a user's tenant, unless either is suspended.
    pub(super) fn active_tenant_of(&self, user: &User) -> Result<Tenant, Error> {
        let tenant = self.base.services().catalog.view().get::<Tenants>(&user.tenant_id)?;
        let tenant = tenant.ok_or_else(|| unauthenticated("the tenant was deleted"))?;
        Authenticator::check_active(user, &tenant)?;
        Ok(tenant)
    }

    fn prove_token(&self, secret: &str, in_link: bool, actor: &mut Actor) -> Result<Proof, Error> {
        let authenticator = &self.logins.authenticator;
        let record = authenticator.find(secret)?;
        actor.tenant = record.tenant.id;
        actor.user = record.user.email.clone();
        actor.client.token = Some(record.token.id);
        authorize(&authenticator.bearer(secret)?, Action::ManageOwnTokens, record.tenant.id)?;
        let key = (record.tenant.id, record.token.id);
        let ends = record.token.expires_at;
        let link = Some(record.token).filter(|token| token.name == LINK_TOKEN_NAME);
        let parent = match link {
            Some(_) => tokens::detail(&self.base.services().catalog.view(), key)?.parent,
            None if in_link => return Err(invalid("an API token cannot be used in a link")),
            None => Some(key),
        };
        Ok(Proof { user: record.user, by: parent.map(Credential::Token), ends, link })
    }

    async fn delete_own_token(&self, user: &User, token: &Token) -> Result<(), Error> {
        let delete = Command::Delete { tenant: token.tenant_id, what: Deletion::Token(token.id) };
        self.base.services().catalog.propose(&user.email, delete).await?;
        Ok(())
    }

    /// Keeps past sessions from filling the tenant's quota of tokens.
    async fn delete_expired_sessions(&self, user: &User) -> Result<(), Error> {
        let mut all =
            tokens::of_user(&self.base.services().catalog.view(), user.tenant_id, user.id)?;
        all.retain(|(token, kind)| {
            // Tokens without a stored kind are recognized by their names.
            let is_named = [SESSION_TOKEN_NAME, LINK_TOKEN_NAME].contains(&token.name.as_str());
            (is_named || *kind != TokenKind::Api)
                && token.expires_at.is_some_and(|at| at < now_us())
        });
        for (token, _) in all.iter().take(MAX_CLEANED) {
            self.delete_own_token(user, token).await?;
        }
        Ok(())
    }
}
