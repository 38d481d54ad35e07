//! Invitations and passwords, for tenants without an identity provider.
//!
//! An invitation is stored as a token, so it is listed, revoked and restored like one. Its code has
//! another prefix, which the authenticator does not accept.

use std::sync::Arc;
use std::time::Instant;

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Credential, IdentityCommand};
use lakewright_catalog::keyspace::{IdentityProviders, Passwords, Tokens, Users};
use lakewright_catalog::records::{Password, TokenKind, User, is_same_address};
use lakewright_proto::{Error, ErrorCode, TenantId, invalid};
use lakewright_query::activity::{Actor, Client};
use lakewright_server::auth::{Action, Principal, password};
use lakewright_storage::clock::now_us;
use sha2::{Digest as _, Sha256};
use tonic::Request;

use super::lifetimes::requested_expiry;
use super::sign_in::Proof;
use super::{IdentityHandler, unauthenticated};
use crate::logins::failures::{Counter, client};
use crate::logins::permit;

const INVITATION_PREFIX: &str = "lwi_";
const INVITATION_SECONDS: u64 = 7 * 86_400;

impl IdentityHandler {
    pub(crate) async fn invite_user(
        &self,
        request: Request<pb::InviteUserRequest>,
    ) -> Result<pb::CreateTokenResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageUsers)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let principal = caller.principal;
        self.require_lasting_access(&principal, "create an invitation")?;
        self.check_passwords_allowed(tenant)?;
        let user = self.base.user(tenant, &r.user)?;
        let by = Some(Credential::Token((principal.tenant_id, principal.token_id)));
        if r.reset {
            if user.id == principal.user_id {
                return Err(invalid(
                    "a reset would revoke your own token; invite yourself without it",
                ));
            }
            let remove = IdentityCommand::SetPassword { tenant, user: user.id, password: None, by };
            self.base.propose(&principal, "", Command::Identity(remove)).await?;
        }
        let ends = requested_expiry(INVITATION_SECONDS, now_us());
        let (token, _) = super::tokens::new_token(&user, "invitation".to_owned(), ends);
        let secret = format!("{INVITATION_PREFIX}{}", hex::encode(rand::random::<[u8; 32]>()));
        let issue =
            super::tokens::issue(&token, Sha256::digest(&secret).into(), TokenKind::Invitation, by);
        self.base.propose(&principal, "", issue).await?;
        Ok(pb::CreateTokenResponse { token: Some(self.describe_token(&token)?), secret })
    }

    pub(super) async fn accept_invitation(
        &self,
        credentials: &pb::InvitationCredentials,
        actor: &mut Actor,
    ) -> Result<Proof, Error> {
        let ended = || {
            unauthenticated("this invitation was already used or has expired; ask for a new one")
        };
        let hash: [u8; 32] = Sha256::digest(&credentials.code).into();
        let token = self.base.services().catalog.view().get::<Tokens>(&hash)?;
        let token =
            token.filter(|_| credentials.code.starts_with(INVITATION_PREFIX)).ok_or_else(ended)?;
        let user = self.base.user(token.tenant_id, &token.user_id.to_string())?;
        actor.tenant = user.tenant_id;
        actor.user = user.email.clone();
        if token.revoked_at.is_some() || token.expires_at.is_some_and(|at| at <= now_us()) {
            return Err(ended());
        }
        self.check_passwords_allowed(user.tenant_id)?;
        self.set_password(
            user,
            &credentials.new_password,
            Credential::Token((token.tenant_id, token.id)),
        )
        .await
    }

    pub(super) async fn prove_password(
        &self,
        tenant: &str,
        credentials: &pb::PasswordCredentials,
        actor: &mut Actor,
    ) -> Result<Proof, Error> {
        let email = credentials.email.trim().to_lowercase();
        let account = self.find_password(tenant, credentials.email.trim(), actor)?;
        let logins = Arc::clone(&self.logins);
        let from = client(actor.client.address);
        logins.failures.check(&counters(&email, from), Instant::now())?;
        let text = credentials.password.clone();
        // Checking again while holding the only permit makes the limit exact for parallel attempts.
        let verify = move || {
            logins.failures.check(&counters(&email, from), Instant::now())?;
            let is_right = password::verify(account.as_ref().map(|(_, stored)| stored), &text);
            account.filter(|_| is_right).ok_or_else(|| {
                logins.failures.count(&counters(&email, from), Instant::now());
                unauthenticated(
                    "wrong email address or password; a user of several tenants must also name one",
                )
            })
        };
        let (user, stored) = self.while_hashing(verify).await?;
        self.check_passwords_allowed(user.tenant_id)?;
        let by = Credential::Password(stored.salt);
        match &credentials.new_password {
            Some(new) => self.set_password(user, new, by).await,
            None => Ok(Proof { user, by: Some(by), ends: None, link: None }),
        }
    }

    /// Checks the password of a user who is signed in, with the limits and the log of a sign-in.
    pub(super) async fn confirm_password(
        &self,
        by: &Principal,
        password: &str,
        client: Client,
    ) -> Result<(), Error> {
        let credentials = pb::PasswordCredentials {
            email: by.email.clone(),
            password: password.to_owned(),
            new_password: None,
        };
        let mut actor = by.actor(client);
        let proof = self.prove_password(&by.tenant_slug, &credentials, &mut actor).await;
        self.base.engine().activity().login(&actor, "password", proof.as_ref().err());
        match proof {
            Ok(proof) if proof.user.id == by.user_id => Ok(()),
            Err(e) if e.code != ErrorCode::Unauthenticated => Err(e),
            // The caller's token is still valid.
            _ => Err(invalid("enter your password or a valid API token of your own")),
        }
    }

    /// Returns the only matching account. If several were tried, a correct password in one tenant
    /// would allow uncounted guesses in the others.
    fn find_password(
        &self,
        slug: &str,
        email: &str,
        actor: &mut Actor,
    ) -> Result<Option<(User, Password)>, Error> {
        let view = self.base.services().catalog.view();
        let tenant = view.tenant_by_slug(slug)?.map(|tenant| tenant.id);
        actor.tenant = tenant.unwrap_or(actor.tenant);
        let candidates = match email.is_ascii() {
            true => view.scan::<Passwords>(&email.to_ascii_lowercase())?,
            // The keys fold only ASCII letters.
            false => view.all::<Passwords>()?,
        };
        let mut all = Vec::new();
        for ((address, of, id), stored) in candidates {
            if is_same_address(&address, email) && (slug.is_empty() || Some(of) == tenant) {
                all.extend(view.get::<Users>(&(of, id))?.map(|user| (user, stored)));
            }
        }
        // Only the spelling distinguishes a tenant's users to whom an earlier release gave one address.
        if all.len() > 1 && all.iter().all(|(user, _)| user.tenant_id == all[0].0.tenant_id) {
            all.retain(|(user, _)| user.email == email);
        }
        let Some((user, stored)) = all.pop().filter(|_| all.is_empty()) else { return Ok(None) };
        actor.tenant = user.tenant_id;
        actor.user = user.email.clone();
        Ok(Some((user, stored)))
    }

    async fn set_password(&self, user: User, text: &str, by: Credential) -> Result<Proof, Error> {
        let tenant = self.active_tenant_of(&user)?.id;
        let text = text.to_owned();
        let new = self.while_hashing(move || password::hash(&text)).await?;
        let proof = Credential::Password(new.salt);
        let set = IdentityCommand::SetPassword {
            tenant,
            user: user.id,
            password: Some(new),
            by: Some(by),
        };
        self.base.services().catalog.propose(&user.email, Command::Identity(set)).await?;
        Ok(Proof { user, by: Some(proof), ends: None, link: None })
    }

    /// A password would bypass the provider's second factor and its removal of leavers.
    fn check_passwords_allowed(&self, tenant: TenantId) -> Result<(), Error> {
        match self.base.services().catalog.view().get::<IdentityProviders>(&tenant)? {
            Some(_) => Err(invalid("this tenant uses single sign-on instead of passwords")),
            None => Ok(()),
        }
    }

    async fn while_hashing<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> Result<T, Error> + Send + 'static,
    ) -> Result<T, Error> {
        let permit = permit(Arc::clone(&self.logins.hashing)).await?;
        let task = tokio::task::spawn_blocking(move || {
            let _permit = permit;
            work()
        });
        task.await
            .map_err(|e| Error::new(ErrorCode::Internal, format!("cannot hash a password: {e}")))?
    }
}

fn counters(email: &str, from: Option<std::net::IpAddr>) -> [Counter<'_>; 3] {
    [Counter::AccountAndClient(email, from), Counter::Account(email), Counter::Client(from)]
}
