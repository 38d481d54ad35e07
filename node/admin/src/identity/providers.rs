//! Configures a tenant's identity provider.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, IdentityCommand, Resource, Tagged as _};
use lakewright_catalog::keyspace::{IdentityProviders, Secrets};
use lakewright_catalog::records::{IdentityProvider, ProviderOptions, Role};
use lakewright_proto::{Error, ErrorCode, TenantId, invalid};
use lakewright_server::auth::oidc::Registration;
use lakewright_server::auth::{Action, SESSION_LIFETIME};
use prost::Message as _;
use tonic::Request;

use super::IdentityHandler;
use super::accounts::roles;
use crate::convert;

const MAX_SETTINGS_BYTES: usize = 16 << 10;

impl IdentityHandler {
    pub(crate) async fn set_identity_provider(
        &self,
        request: Request<pb::SetIdentityProviderRequest>,
    ) -> Result<pb::IdentityProvider, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageUsers)?;
        self.require_lasting_access(&caller.principal, "set an identity provider")?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let expected = Resource::Provider(tenant).at(&r.etag);
        let by = self.base.requester(&caller, &r.request_id, &r)?.expecting(expected);
        if r.encoded_len() > MAX_SETTINGS_BYTES {
            return Err(invalid("the provider's settings exceed 16 KiB"));
        }
        let provider = parse(r.provider.unwrap_or_default())?;
        let secret = match r.client_secret {
            Some(secret) => Some(secret).filter(|secret| !secret.is_empty()),
            // A stored secret must never be sent to another provider.
            None => self
                .registration(tenant)?
                .filter(|old| {
                    old.provider.issuer == provider.issuer
                        && old.provider.client_id == provider.client_id
                })
                .and_then(|old| old.secret),
        };
        let (_, id, field) = IdentityProvider::secret_key(tenant);
        let sealed =
            secret.as_ref().map(|s| self.base.seal(tenant, id, &field, 1, s)).transpose()?;
        let client =
            Registration { provider, secret, reach: self.base.services().reach_of(tenant)? };
        self.logins.oidc.check(&client).await?;
        let shown = describe(client.provider.clone());
        let set = IdentityCommand::SetProvider(tenant, Box::new(client.provider), sealed);
        self.base.make(&by, Command::Identity(set)).await?;
        Ok(shown)
    }

    pub(crate) async fn get_identity_provider(
        &self,
        request: Request<pb::GetIdentityProviderRequest>,
    ) -> Result<pb::IdentityProvider, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadUsers)?;
        let provider =
            self.base.services().catalog.view().get::<IdentityProviders>(&caller.tenant.id)?;
        provider.map(describe).ok_or_else(no_provider)
    }

    pub(crate) async fn delete_identity_provider(
        &self,
        request: Request<pb::DeleteIdentityProviderRequest>,
    ) -> Result<pb::DeleteIdentityProviderResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageUsers)?;
        let delete = Command::Identity(IdentityCommand::DeleteProvider(caller.tenant.id));
        self.base.propose(&caller.principal, &request.get_ref().request_id, delete).await?;
        Ok(pb::DeleteIdentityProviderResponse {})
    }

    pub(crate) fn registration(&self, tenant: TenantId) -> Result<Option<Registration>, Error> {
        let services = self.base.services();
        let key = IdentityProvider::secret_key(tenant);
        let (provider, sealed) = {
            let view = services.catalog.view();
            (view.get::<IdentityProviders>(&tenant)?, view.get::<Secrets>(&key)?)
        };
        let Some(provider) = provider else { return Ok(None) };
        let secret =
            sealed.map(|s| services.secrets.open(tenant, key.1, &key.2, &s)).transpose()?;
        Ok(Some(Registration { provider, secret, reach: services.reach_of(tenant)? }))
    }
}

pub(super) fn no_provider() -> Error {
    Error::new(ErrorCode::NotFound, "single sign-on is not configured for this tenant")
}

fn is_plain(url: reqwest::Url) -> bool {
    url.has_host() && !url.authority().contains('@') && url.query().or(url.fragment()).is_none()
}

fn parse_options(settings: &pb::IdentityProvider) -> Result<ProviderOptions, Error> {
    let is_label =
        |label: &str| !label.is_empty() && label.chars().all(|c| c.is_alphanumeric() || c == '-');
    if let Some(bad) = settings.domains.iter().find(|domain| !domain.split('.').all(is_label)) {
        return Err(invalid(format!("{bad:?} is not a domain such as example.com")));
    }
    if !settings.domains.is_empty() && settings.default_roles.is_empty() {
        return Err(invalid("domains restrict only the default roles, and there are none"));
    }
    let email_claim =
        Some(settings.email_claim.as_str()).filter(|name| !["", "email"].contains(name));
    if email_claim.is_some() && !settings.trust_email {
        return Err(invalid("providers verify only the claim email; another needs --trust-email"));
    }
    let console_url =
        Some(settings.console_url.trim_end_matches('/')).filter(|url| !url.is_empty());
    let is_origin = |url: reqwest::Url| {
        matches!(url.scheme(), "http" | "https") && url.path() == "/" && is_plain(url)
    };
    if console_url.is_some_and(|url| !url.parse().is_ok_and(is_origin)) {
        return Err(invalid("the console's URL must have the form https://lake.example.com"));
    }
    Ok(ProviderOptions {
        domains: settings.domains.clone(),
        email_claim: email_claim.map(str::to_owned),
        keeps_roles: settings.keep_roles,
        console_url: console_url.map(str::to_owned),
    })
}

pub(crate) fn parse(settings: pb::IdentityProvider) -> Result<IdentityProvider, Error> {
    let options = parse_options(&settings)?;
    if !settings.issuer.parse().is_ok_and(is_plain) {
        return Err(invalid("the issuer must be a URL without credentials, query or fragment"));
    }
    if settings.client_id.is_empty() {
        return Err(invalid("the client ID is required"));
    }
    let mut mapped = BTreeMap::<String, Vec<Role>>::new();
    for mapping in settings.mappings {
        if mapping.provider_group.is_empty() || mapping.roles.is_empty() {
            return Err(invalid("a mapping needs a group and a role"));
        }
        mapped.entry(mapping.provider_group).or_default().extend(roles(&mapping.roles)?);
    }
    let scopes = settings.scopes.iter().flat_map(|scope| scope.split_whitespace());
    let scopes: BTreeSet<&str> = scopes.chain(["openid", "email", "profile"]).collect();
    Ok(IdentityProvider {
        issuer: settings.issuer,
        client_id: settings.client_id,
        scopes: scopes.into_iter().map(str::to_owned).collect(),
        groups_claim: if settings.groups_claim.is_empty() {
            "groups".to_owned()
        } else {
            settings.groups_claim
        },
        default_roles: roles(&settings.default_roles)?,
        roles: mapped,
        options,
        trust_email: settings.trust_email,
        max_ttl_seconds: match settings.max_ttl_seconds {
            0 => SESSION_LIFETIME.as_secs(),
            seconds => seconds,
        },
    })
}

fn describe(provider: IdentityProvider) -> pb::IdentityProvider {
    let etag = provider.etag();
    let codes = |roles: Vec<Role>| -> Vec<i32> {
        roles.into_iter().map(|role| convert::role(role) as i32).collect()
    };
    let mappings = provider
        .roles
        .into_iter()
        .map(|(provider_group, roles)| pb::GroupMapping { provider_group, roles: codes(roles) });
    pb::IdentityProvider {
        issuer: provider.issuer,
        client_id: provider.client_id,
        scopes: provider.scopes,
        groups_claim: provider.groups_claim,
        default_roles: codes(provider.default_roles),
        mappings: mappings.collect(),
        trust_email: provider.trust_email,
        max_ttl_seconds: provider.max_ttl_seconds,
        domains: provider.options.domains,
        email_claim: provider.options.email_claim.unwrap_or_else(|| "email".to_owned()),
        keep_roles: provider.options.keeps_roles,
        console_url: provider.options.console_url.unwrap_or_default(),
        etag,
    }
}
