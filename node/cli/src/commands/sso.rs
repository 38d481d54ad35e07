//! `lakewright sso`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand, ValueEnum as _};
use lakewright_api::admin as pb;
use lakewright_proto::Error;
use lakewright_server::config::parse_duration;
use serde_json::json;

use super::access::{self, Preset};
use super::sink::secret_in;
use super::user::{Role, roles};
use crate::Context;
use crate::client::explain;
use crate::output::derived;
use crate::output::views::word;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Set the tenant's OpenID Connect provider, replacing its earlier settings.
    Set(Box<SetArgs>),
    /// Show the provider's settings, without the client secret.
    Show,
    /// Turn off single sign-on. Users and their tokens are kept.
    Delete,
}

#[derive(Debug, Args)]
pub(crate) struct SetArgs {
    /// The provider's issuer.
    #[arg(long, value_name = "URL")]
    issuer: String,
    /// ID of the client that is registered with the provider.
    #[arg(long, value_name = "ID")]
    client_id: String,
    /// File with the client secret. If omitted, the secret is kept unless the issuer or client
    /// changes.
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Give roles to the members of a group, for example data=engineer,operator. Can be repeated.
    #[arg(long = "group", value_name = "GROUP=ROLES", value_parser = mapping)]
    mappings: Vec<pb::GroupMapping>,
    /// Give the members of a group the role viewer and the preset sales, finance or observer. Can be
    /// repeated.
    #[arg(long = "preset", value_name = "GROUP=PRESET", value_parser = preset)]
    presets: Vec<pb::AccessPreset>,
    /// Roles of everyone whom the provider signs in.
    #[arg(long = "default-role", value_name = "ROLES", value_enum, value_delimiter = ',')]
    default_roles: Vec<Role>,
    /// Give the default roles only to addresses in these domains.
    #[arg(long = "domain", value_delimiter = ',')]
    domains: Vec<String>,
    /// Give roles only to new users, and leave later changes to administrators.
    #[arg(long)]
    keep_roles: bool,
    /// Make `lakewright login` sign in through the console at this URL instead of using the device
    /// flow.
    #[arg(long, value_name = "URL")]
    console_url: Option<String>,
    /// The claim with a user's address. Any other than email requires --trust-email.
    #[arg(long, value_name = "CLAIM", default_value = "email")]
    email_claim: String,
    /// The claim that lists a user's groups. Dots select a nested claim.
    #[arg(long, value_name = "CLAIM", default_value = "groups")]
    groups_claim: String,
    /// Scopes to request in addition to openid, email and profile.
    #[arg(long = "scope", value_delimiter = ',')]
    scopes: Vec<String>,
    /// Accept addresses without the claim email_verified. Safe only if users cannot choose their
    /// address at the provider.
    #[arg(long)]
    trust_email: bool,
    /// Longest lifetime of a session or token from a sign-in.
    #[arg(long, value_parser = parse_duration, default_value = "12h")]
    max_ttl: Duration,
}

fn mapping(text: &str) -> Result<pb::GroupMapping, String> {
    // The name of an LDAP group contains equals signs.
    let (group, names) = text.rsplit_once('=').ok_or("expected GROUP=ROLES")?;
    let role =
        |name: &str| Role::from_str(name, true).map_err(|_| format!("{name:?} is not a role"));
    let granted = names.split(',').map(role).collect::<Result<Vec<_>, _>>()?;
    Ok(pb::GroupMapping { provider_group: group.to_owned(), roles: roles(&granted) })
}

fn preset(text: &str) -> Result<pb::AccessPreset, String> {
    let (group, name) = text.rsplit_once('=').ok_or("expected GROUP=PRESET")?;
    let preset = Preset::from_str(name, true).map_err(|_| format!("{name:?} is not a preset"))?;
    Ok(pb::AccessPreset { groups: vec![group.to_owned()], ..preset.choice() })
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let response = match cmd {
        Cmd::Set(mut args) => {
            for provider_group in args.presets.iter().flat_map(|preset| preset.groups.clone()) {
                args.mappings
                    .push(pb::GroupMapping { provider_group, roles: roles(&[Role::Viewer]) });
            }
            let client_secret = args.secret_file.as_deref().map(secret_in).transpose()?;
            let provider = Some(pb::IdentityProvider {
                issuer: args.issuer,
                client_id: args.client_id,
                scopes: args.scopes,
                groups_claim: args.groups_claim,
                default_roles: roles(&args.default_roles),
                mappings: args.mappings,
                trust_email: args.trust_email,
                domains: args.domains,
                keep_roles: args.keep_roles,
                console_url: args.console_url.unwrap_or_default(),
                email_claim: args.email_claim,
                max_ttl_seconds: args.max_ttl.as_secs().max(1),
                ..Default::default()
            });
            let request = pb::SetIdentityProviderRequest {
                tenant,
                provider,
                client_secret,
                ..Default::default()
            };
            let saved = admin.set_identity_provider(request).await.map_err(|s| explain(&s))?;
            for preset in args.presets {
                access::apply(ctx, preset).await?;
            }
            Ok(saved)
        }
        Cmd::Show => admin.get_identity_provider(pb::GetIdentityProviderRequest { tenant }).await,
        Cmd::Delete => {
            let request = pb::DeleteIdentityProviderRequest { tenant, ..Default::default() };
            admin.delete_identity_provider(request).await.map_err(|s| explain(&s))?;
            return ctx.out.summary("turned off single sign-on", &json!({ "deleted": true }));
        }
    };
    let provider = response.map_err(|s| explain(&s))?.into_inner();
    let tenant = admin.get_tenant(pb::GetTenantRequest { tenant: ctx.tenant() }).await;
    let slug = tenant.map_err(|s| explain(&s))?.into_inner().slug;
    let limit = admin.get_token_limit(pb::GetTokenLimitRequest { tenant: ctx.tenant() }).await;
    super::token::remark_exceeding(ctx, &limit.map_err(|s| explain(&s))?.into_inner().exceeding);
    let name = |role: pb::Role| word(role.as_str_name(), "ROLE_");
    let groups = provider
        .mappings
        .iter()
        .map(|m| format!("{}={}", m.provider_group, Vec::from_iter(m.roles().map(name)).join(",")));
    let more =
        json!({ "redirect_path": format!("/login/sso/{slug}"), "groups": Vec::from_iter(groups) });
    ctx.out.one(&derived::json_with(&provider, more))
}
