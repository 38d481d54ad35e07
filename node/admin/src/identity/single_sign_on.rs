//! Signs users in through their tenant's provider, and gives them the roles of their groups.
//!
//! The client keeps the encrypted state of a sign-in, so any node can complete it.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, IdentityCommand};
use lakewright_catalog::keyspace::{ExternalAccounts, IdentityProviders, Tenants, Users};
use lakewright_catalog::reads::users;
use lakewright_catalog::records::{
    AccountDetail, ExternalAccount, IdentityProvider, Role, Tenant, User, is_same_address,
};
use lakewright_catalog::{Read as _, Rejection};
use lakewright_proto::{Error, ErrorCode, TenantId, invalid};
use lakewright_query::activity::Actor;
use lakewright_server::auth::oidc::{Grant, Person, Progress};
use lakewright_storage::clock::now_us;
use serde::{Deserialize, Serialize};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use uuid::Uuid;

use super::accounts::{local_part, new_user};
use super::approvals::{FLOW_LIFETIME_US, stale};
use super::lifetimes::requested_expiry;
use super::providers::no_provider;
use super::sign_in::Proof;
use super::{IdentityHandler, unauthenticated};
use crate::logins::permit;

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

impl IdentityHandler {
    pub(super) async fn begin_flow(
        &self,
        r: pb::BeginSingleSignOnRequest,
    ) -> Result<pb::BeginSingleSignOnResponse, Error> {
        let named_tenant = self.tenant_to_sign_in(&r.tenant)?;
        let is_named = !r.tenant.is_empty();
        if r.through_console && (named_tenant.is_some() || !is_named) {
            return self.begin_approval(named_tenant.as_ref(), is_named);
        }
        let named_tenant = named_tenant.ok_or_else(no_provider)?;
        let client = self.registration(named_tenant.id)?.ok_or_else(no_provider)?;
        if r.accepts_console && client.provider.options.console_url.is_some() {
            return self.begin_approval(Some(&named_tenant), is_named);
        }
        let Tenant { id: tenant, slug, .. } = named_tenant;
        // With one URI for all tenants, one tenant's provider could obtain the codes of another's.
        let redirect = (!r.redirect_base.is_empty()).then(|| format!("{}/{slug}", r.redirect_base));
        let _permit = self.provider_permit(tenant).await?;
        let started = self.logins.oidc.begin(&client, redirect).await?;
        let issuer = client.provider.issuer;
        let expires_at = now_us() + FLOW_LIFETIME_US;
        Ok(pb::BeginSingleSignOnResponse {
            flow: self.seal_flow(&Flow {
                tenant,
                slug,
                issuer,
                expires_at,
                grant: started.grant,
            })?,
            console: None,
            url: started.url,
            user_code: started.user_code,
            interval_seconds: started.interval_seconds,
        })
    }

    fn tenant_to_sign_in(&self, slug: &str) -> Result<Option<Tenant>, Error> {
        let view = self.base.services().catalog.view();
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
        permit(self.logins.provider_calls.get_with(tenant, new)).await
    }

    pub(super) async fn finish_flow(
        &self,
        slug: &str,
        credentials: &pb::ProviderCredentials,
        actor: &mut Actor,
    ) -> Result<(Progress, IdentityProvider), Error> {
        let flow: Flow = self.open_flow(&credentials.flow)?;
        let client = self.registration(flow.tenant)?.ok_or_else(no_provider)?;
        actor.tenant = flow.tenant;
        let is_foreign = matches!(&flow.grant, Grant::Code { state, .. } if *state != credentials.state || flow.slug != slug);
        if is_foreign || flow.expires_at <= now_us() || flow.issuer != client.provider.issuer {
            return Err(stale());
        }
        if !credentials.error.is_empty() {
            return Err(unauthenticated(format!(
                "the identity provider refused the request: {:.60}",
                credentials.error
            )));
        }
        let _permit = self.provider_permit(flow.tenant).await?;
        let progress = self.logins.oidc.finish(&client, &flow.grant, &credentials.code).await?;
        Ok((progress, client.provider))
    }

    /// Finds or creates a person's user in the actor's tenant. Every step can be repeated.
    pub(super) async fn admit_person(
        &self,
        person: Person,
        provider: &IdentityProvider,
        actor: &mut Actor,
    ) -> Result<Proof, Error> {
        let catalog = &self.base.services().catalog;
        let tenant = actor.tenant;
        actor.user.clone_from(&person.email);
        let roles = mapped_roles(provider, &person);
        let mut detail = AccountDetail::default();
        detail.object_id.clone_from(&person.object_id);
        detail.groups.extend(person.groups.iter().cloned());
        let issuer = provider.issuer.clone();
        let subject = person.subject.clone();
        let account = ExternalAccount { issuer, subject, detail };
        let denied = || {
            let what =
                if provider.options.domains.is_empty() { "group" } else { "domain or group" };
            let message =
                format!("{} is in no {what} with access; contact an administrator", person.email);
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
        let is_first = !linked.as_ref().is_some_and(|old| old.matches(&account));
        // Where all clients see the same subject, another one means another person.
        if is_first
            && person.has_public_subject
            && linked.as_ref().is_some_and(|old| old.issuer == account.issuer)
        {
            return Err(Rejection::LinkedToAnotherAccount.error(&[&user.email]));
        }
        let roles = roles.filter(|_| !provider.options.keeps_roles);
        if is_first && roles.as_ref().is_some_and(Vec::is_empty) {
            return Err(denied());
        }
        // A wrong mapping must not take the rights of the administrator who tries it, or of the last.
        let is_demoted =
            user.is_active_admin() && roles.as_ref().is_some_and(|new| !new.contains(&Role::Admin));
        if is_demoted && (is_first || users::is_last_admin(&catalog.view(), &user)?) {
            let message = format!(
                "{} would lose the role admin; map a group to it, or remove it first",
                user.email
            );
            return Err(Error::new(ErrorCode::PermissionDenied, message));
        }
        if linked.as_ref() != Some(&account) {
            let link = IdentityCommand::Link(tenant, user.id, account);
            catalog.propose(PRINCIPAL, Command::Identity(link)).await?;
        }
        self.follow_address(&mut user, &person.email).await?;
        actor.user.clone_from(&user.email);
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

    /// Gives a user the address that the provider now reports, unless another user has it. The
    /// audit log records that refusal.
    async fn follow_address(&self, user: &mut User, email: &str) -> Result<(), Error> {
        if is_same_address(&user.email, email) || local_part(email).is_err() {
            return Ok(());
        }
        let set = IdentityCommand::SetAddress(user.tenant_id, user.id, email.to_owned());
        match self
            .base
            .services()
            .catalog
            .propose(PRINCIPAL, Command::Identity(set))
            .await
            .map_err(Error::from)
        {
            Ok(_) => email.clone_into(&mut user.email),
            Err(e) if Rejection::AddressTaken.caused(&e) => {}
            Err(e) => return Err(e),
        }
        Ok(())
    }

    /// Returns the user who is linked to the account, or else the one with its address.
    fn user_of_account(
        &self,
        tenant: TenantId,
        account: &ExternalAccount,
        email: &str,
    ) -> Result<Option<User>, Error> {
        let view = self.base.services().catalog.view();
        let links = view.scan::<ExternalAccounts>(&tenant)?;
        if let Some((key, _)) = links.iter().find(|(_, linked)| linked.matches(account)) {
            return Ok(view.get::<Users>(key)?);
        }
        Ok(users::all(&view, tenant)?
            .into_iter()
            .filter(|user| is_same_address(&user.email, email))
            .min_by_key(|user| user.email != email))
    }
}

/// Returns the roles of a person's domain and groups, or `None` if administrators assign roles.
fn mapped_roles(provider: &IdentityProvider, person: &Person) -> Option<Vec<Role>> {
    if provider.roles.is_empty() && provider.default_roles.is_empty() {
        return None;
    }
    let is_admitted = provider.admits_domain(&person.email, person.hosted_domain.as_deref());
    let defaults = provider.default_roles.iter().filter(|_| is_admitted);
    let mapped = person.groups.iter().filter_map(|group| provider.roles.get(group)).flatten();
    let mut roles: Vec<Role> = mapped.chain(defaults).copied().collect();
    roles.sort_by_key(|role| *role as u8);
    roles.dedup();
    Some(roles)
}
