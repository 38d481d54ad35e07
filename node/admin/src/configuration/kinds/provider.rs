//! The identity provider.

use std::collections::BTreeMap;

use lakewright_api::admin as pb;
use lakewright_catalog::records::{IdentityProvider, Role};
use lakewright_proto::Error;
use lakewright_server::auth::Action;
use lakewright_server::auth::oidc::Registration;
use serde::{Deserialize, Serialize};

use super::is_default;
use super::users::{codes, ordered};
use crate::configuration::change::{Change, Context, Phase, Steps};
use crate::configuration::files::{Files, within};
use crate::configuration::secrets::Reference;
use crate::identity::providers::parse;

const FILE: &str = "sso.yaml";
const KIND: &str = "identity provider";

#[derive(Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Provider {
    issuer: String,
    client_id: String,
    #[serde(skip_serializing_if = "is_default")]
    client_secret: Option<Reference>,
    scopes: Vec<String>,
    groups_claim: String,
    default_roles: Vec<Role>,
    /// By the provider's group.
    roles: BTreeMap<String, Vec<Role>>,
    max_ttl_seconds: u64,
    #[serde(skip_serializing_if = "is_default")]
    trust_email: bool,
    #[serde(skip_serializing_if = "is_default")]
    domains: Vec<String>,
    #[serde(skip_serializing_if = "is_default")]
    email_claim: String,
    #[serde(skip_serializing_if = "is_default")]
    keep_roles: bool,
    #[serde(skip_serializing_if = "is_default")]
    console_url: String,
}

fn describe(of: &Registration) -> Provider {
    let provider: IdentityProvider = of.provider.clone();
    Provider {
        issuer: provider.issuer,
        client_id: provider.client_id,
        client_secret: of.secret.as_ref().map(|_| Reference::named(&["sso_client_secret"])),
        scopes: provider.scopes,
        groups_claim: provider.groups_claim,
        default_roles: ordered(provider.default_roles),
        roles: provider.roles.into_iter().map(|(group, roles)| (group, ordered(roles))).collect(),
        max_ttl_seconds: provider.max_ttl_seconds,
        trust_email: provider.trust_email,
        domains: provider.options.domains,
        email_claim: provider.options.email_claim.unwrap_or_default(),
        keep_roles: provider.options.keeps_roles,
        console_url: provider.options.console_url.unwrap_or_default(),
    }
}

fn message(provider: Provider) -> pb::IdentityProvider {
    let mapping = |(provider_group, roles): (String, Vec<Role>)| pb::GroupMapping {
        provider_group,
        roles: codes(&roles),
    };
    pb::IdentityProvider {
        issuer: provider.issuer,
        client_id: provider.client_id,
        scopes: provider.scopes,
        groups_claim: provider.groups_claim,
        default_roles: codes(&provider.default_roles),
        mappings: provider.roles.into_iter().map(mapping).collect(),
        max_ttl_seconds: provider.max_ttl_seconds,
        trust_email: provider.trust_email,
        domains: provider.domains,
        email_claim: provider.email_claim,
        keep_roles: provider.keep_roles,
        console_url: provider.console_url,
        ..Default::default()
    }
}

pub(crate) fn export(cx: Context<'_>, files: &mut Files) -> Result<(), Error> {
    cx.permit(Action::ReadUsers)?;
    cx.handler
        .identity
        .registration(cx.id())?
        .map_or(Ok(()), |registration| files.put_yaml(FILE, &describe(&registration)))
}

pub(crate) async fn plan<'a>(
    cx: Context<'a>,
    files: &mut Files,
    steps: &mut Steps<'a>,
) -> Result<(), Error> {
    let declared = files.take_yaml::<Provider>(FILE)?;
    if declared.is_none() && !cx.prunes {
        return Ok(());
    }
    cx.permit(Action::ReadUsers)?;
    let old = cx.handler.identity.registration(cx.id())?;
    let before = old.as_ref().map(describe);
    cx.declare(KIND, Action::ManageUsers, declared.is_some().then(String::new).as_ref());
    let Some(declared) = declared else {
        let pruned = before.as_ref().filter(|_| cx.is_pruned(KIND, ""));
        if let Some(change) = Change::of(KIND, "", [pruned, None], Vec::new())? {
            cx.permit(Action::ManageUsers)?;
            cx.handler
                .identity
                .require_own_credential(&cx.caller.principal)
                .map_err(|e| within(KIND, e))?;
            let r = pb::DeleteIdentityProviderRequest { tenant: cx.tenant(), ..Default::default() };
            steps.add(
                Phase::Last,
                change,
                cx.handler.identity.delete_identity_provider(cx.request(r)),
            );
        }
        return Ok(());
    };
    let reference = declared.client_secret.clone();
    let settings = message(declared);
    let provider = parse(settings.clone()).map_err(|e| within(FILE, e))?;
    // A stored secret must never be sent to another provider.
    let kept = old.as_ref().filter(|old| {
        old.provider.issuer == provider.issuer && old.provider.client_id == provider.client_id
    });
    let kept = kept.and_then(|old| old.secret.as_deref());
    let secret =
        reference.map(|reference| reference.value(cx, Action::ManageUsers, kept)).transpose()?;
    let is_rotated = kept.is_some() && secret.is_some() && kept != secret.as_deref();
    let notes = Vec::from_iter(is_rotated.then(|| "client_secret changes".to_owned()));
    let new =
        Registration { provider, secret, reach: cx.handler.base.services().reach_of(cx.id())? };
    let Some(change) = Change::of(KIND, "", [before.as_ref(), Some(&describe(&new))], notes)?
    else {
        return Ok(());
    };
    cx.permit(Action::ManageUsers)?;
    cx.handler.identity.require_lasting_access(&cx.caller.principal, "set an identity provider")?;
    cx.handler.logins.oidc.check(&new).await.map_err(|e| within(FILE, e))?;
    let r = pb::SetIdentityProviderRequest {
        tenant: cx.tenant(),
        provider: Some(settings),
        client_secret: Some(new.secret.unwrap_or_default()),
        ..Default::default()
    };
    steps.add(Phase::After, change, cx.handler.identity.set_identity_provider(cx.request(r)));
    Ok(())
}
