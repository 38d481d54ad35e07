//! Signs users in through their tenant's provider, and gives them the roles of their groups.
//!
//! The client keeps the encrypted state of a sign-in, so any node can complete it.

use std::sync::Arc;

use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use base64::Engine as _;
use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, IdentityCommand};
use lakewright_catalog::keyspace::{ExternalAccounts, IdentityProviders, Tenants, Users};
use lakewright_catalog::records::{ExternalAccount, IdentityProvider, Role, Tenant, User};
use lakewright_catalog::Read as _;
use lakewright_proto::{invalid, Error, ErrorCode, TenantId};
use lakewright_query::activity::Actor;
use lakewright_server::auth::oidc::{Grant, Person, Progress};
use lakewright_server::secrets::Purpose;
use lakewright_storage::clock::now_us;
use serde::{Deserialize, Serialize};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use uuid::Uuid;

use super::providers::no_provider;
use super::sign_in::Proof;
use super::tokens::requested_expiry;
use super::unauthenticated;
use crate::logins::permit;
use crate::service::AdminService;
use crate::tenancy::users::new_user;

const FLOW_LIFETIME_US: i64 = 15 * 60 * 1_000_000;
const MAX_CALLS_PER_TENANT: usize = 8;
/// The author of the resulting changes in the audit log.
const PRINCIPAL: &str = "single sign-on";

#[derive(Serialize, Deserialize)]
struct Flow {
    tenant: TenantId,
    slug: String,
    issuer: String,
    expires_at: i64,
    grant: Grant,
}

impl AdminService {
    pub(super) async fn begin_flow(
        &self,
        r: pb::BeginSingleSignOnRequest,
    ) -> Result<pb::BeginSingleSignOnResponse, Error> {
        let Tenant { id: tenant, slug, .. } =
            self.tenant_to_sign_in(&r.tenant)?.ok_or_else(no_provider)?;
        let client = self.registration(tenant)?.ok_or_else(no_provider)?;
        // With one URI for all tenants, one tenant's provider could obtain the codes of another's.
        let redirect = (!r.redirect_base.is_empty()).then(|| format!("{}/{slug}", r.redirect_base));
        let _permit = self.provider_permit(tenant).await?;
        let started = self.logins().oidc.begin(&client, redirect).await?;
        let (issuer, expires_at) = (client.provider.issuer, now_us() + FLOW_LIFETIME_US);
        let flow =
            serde_json::json!(Flow { tenant, slug, issuer, expires_at, grant: started.grant });
        Ok(pb::BeginSingleSignOnResponse {
            flow: URL_SAFE_NO_PAD.encode(self.seal_for(Purpose::SignIn, &flow.to_string())?),
            url: started.url,
            user_code: started.user_code,
            interval_seconds: started.interval_seconds,
        })
    }

    fn tenant_to_sign_in(&self, slug: &str) -> Result<Option<Tenant>, Error> {
        let view = self.services().catalog.view();
        if !slug.is_empty() {
            return Ok(view.tenant_by_slug(slug)?);
        }
        let first =
            view.between::<IdentityProviders>(&TenantId(Uuid::nil()), &TenantId(Uuid::max()), 2)?;
        match first.as_slice() {
            [] => Ok(None),
            [(only, _)] => Ok(view.get::<Tenants>(only)?),
            _ => Err(invalid("several tenants use single sign-on; name your tenant")),
        }
    }

    async fn provider_permit(&self, tenant: TenantId) -> Result<OwnedSemaphorePermit, Error> {
        let new = || Arc::new(Semaphore::new(MAX_CALLS_PER_TENANT));
        permit(self.logins().provider_calls.get_with(tenant, new)).await
    }

    pub(super) async fn finish_flow(
        &self,
        slug: &str,
        given: &pb::ProviderCredentials,
        actor: &mut Actor,
    ) -> Result<(Progress, IdentityProvider), Error> {
        let stale =
            || unauthenticated("this sign-in has expired or was started elsewhere; start again");
        let sealed = URL_SAFE_NO_PAD.decode(&given.flow).map_err(|_| stale())?;
        let opened = self.keys().open(Purpose::SignIn, &sealed).map_err(|_| stale())?;
        let flow: Flow = serde_json::from_slice(opened.expose()).map_err(|_| stale())?;
        let client = self.registration(flow.tenant)?.ok_or_else(no_provider)?;
        actor.tenant = flow.tenant;
        let is_foreign = matches!(&flow.grant, Grant::Code { state, .. } if *state != given.state || flow.slug != slug);
        if is_foreign || flow.expires_at <= now_us() || flow.issuer != client.provider.issuer {
            return Err(stale());
        }
        if !given.error.is_empty() {
            return Err(unauthenticated(format!(
                "the identity provider refused the request: {:.60}",
                given.error
            )));
        }
        let _permit = self.provider_permit(flow.tenant).await?;
        let progress = self.logins().oidc.finish(&client, &flow.grant, &given.code).await?;
        Ok((progress, client.provider))
    }

    /// Finds or creates a person's user in the actor's tenant. Every step can be repeated.
    pub(super) async fn admit_person(
        &self,
        person: Person,
        provider: &IdentityProvider,
        actor: &mut Actor,
    ) -> Result<Proof, Error> {
        let (catalog, tenant) = (&self.services().catalog, actor.tenant);
        actor.user.clone_from(&person.email);
        let roles = mapped_roles(provider, &person.groups);
        let account = ExternalAccount { issuer: provider.issuer.clone(), subject: person.subject };
        let denied = || {
            let message =
                format!("{} is in no group with access; contact an administrator", person.email);
            Error::new(ErrorCode::PermissionDenied, message)
        };
        if self.user_of_account(tenant, &account, &person.email)?.is_none() {
            let roles = roles.clone().filter(|roles| !roles.is_empty()).ok_or_else(denied)?;
            let user = new_user(tenant, &person.email, &person.name, roles)?;
            self.active_tenant_of(&user)?;
            match catalog.propose(PRINCIPAL, Command::CreateUser(user)).await.map_err(Error::from) {
                // A concurrent sign-in may have created the user.
                Err(e) if e.code != ErrorCode::AlreadyExists => return Err(e),
                _ => {}
            }
        }
        let mut user = self.user_of_account(tenant, &account, &person.email)?.ok_or_else(denied)?;
        actor.user.clone_from(&user.email);
        self.active_tenant_of(&user)?;
        let linked = catalog.view().get::<ExternalAccounts>(&(tenant, user.id))?;
        if linked.as_ref() != Some(&account) {
            // A wrong mapping must not take the rights of the administrator who tries it.
            let is_admin = |roles: &[Role]| roles.contains(&Role::Admin);
            match &roles {
                Some(new) if new.is_empty() => return Err(denied()),
                Some(new) if is_admin(&user.roles) && !is_admin(new) => {
                    let message = format!(
                        "{} would lose the role admin; map a group to it, or remove it first",
                        user.email
                    );
                    return Err(Error::new(ErrorCode::PermissionDenied, message));
                }
                _ => {}
            }
            let link = IdentityCommand::Link(tenant, user.id, account);
            catalog.propose(PRINCIPAL, Command::Identity(link)).await?;
        }
        // Losing every group also takes the rights of the user's existing tokens.
        if let Some(roles) = roles.filter(|roles| *roles != user.roles) {
            user.roles.clone_from(&roles);
            let update = Command::UpdateUser {
                tenant,
                user: user.id,
                display_name: None,
                roles: Some(roles),
                status: None,
            };
            catalog.propose(PRINCIPAL, update).await?;
        }
        catalog.set_provider_groups(tenant, &user, &person.groups).await?;
        if user.roles.is_empty() {
            return Err(denied());
        }
        let ends = requested_expiry(provider.max_ttl_seconds, now_us());
        Ok(Proof { user, by: None, ends, link: None })
    }

    /// Returns the user who is linked to the account, or else the one with its address.
    fn user_of_account(
        &self,
        tenant: TenantId,
        account: &ExternalAccount,
        email: &str,
    ) -> Result<Option<User>, Error> {
        let view = self.services().catalog.view();
        let links = view.scan::<ExternalAccounts>(&tenant)?;
        if let Some((key, _)) = links.iter().find(|(_, linked)| linked == account) {
            return Ok(view.get::<Users>(key)?);
        }
        let users = view.scan::<Users>(&tenant)?.into_iter().map(|(_, user)| user);
        Ok(users
            .filter(|user| user.email.eq_ignore_ascii_case(email))
            .min_by_key(|user| user.email != email))
    }
}

/// Returns the roles that these groups give, or `None` if administrators assign roles.
fn mapped_roles(provider: &IdentityProvider, groups: &[String]) -> Option<Vec<Role>> {
    if provider.roles.is_empty() && provider.default_roles.is_empty() {
        return None;
    }
    let mapped = groups.iter().filter_map(|group| provider.roles.get(group)).flatten();
    let mut roles: Vec<Role> = mapped.chain(&provider.default_roles).copied().collect();
    roles.sort_by_key(|role| *role as u8);
    roles.dedup();
    Some(roles)
}
