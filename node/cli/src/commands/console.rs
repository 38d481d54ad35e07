//! `lakewright console`: prints a link that signs in to the web console once.

use clap::Args;
use lakewright_api::admin::{CreateTokenRequest, GetNodeRequest, GetTenantRequest};
use lakewright_proto::sign_in::{LINK_LIFETIME, LINK_TOKEN_NAME, SESSION_LIFETIME};
use lakewright_proto::{Error, ErrorCode};

use crate::client::{explain, listener_url};
use crate::{Context, local};

#[derive(Debug, Args)]
pub(crate) struct ConsoleArgs {
    /// Address of the console, if it is reached through a proxy or a forwarded port.
    #[arg(long, value_name = "URL")]
    url: Option<String>,
}

pub(crate) async fn run(ctx: &Context, args: ConsoleArgs) -> Result<(), Error> {
    let (ctx, _) = Box::pin(local::ready(ctx)).await?;
    let link = link_at(&ctx, &address(&ctx, args.url).await?).await?;
    let minutes = LINK_LIFETIME.as_secs() / 60;
    ctx.out.hint(&format!("open this link within {minutes} minutes; it works once"));
    ctx.out.summary(&link, &serde_json::json!({ "url": link }))
}

/// Creates a one-time link to the console of the connected node.
pub(crate) async fn link(ctx: &Context) -> Result<String, Error> {
    link_at(ctx, &address(ctx, None).await?).await
}

/// Returns the given address of the console, or else that of the connected node's.
pub(super) async fn address(
    ctx: &Context,
    configured_url: Option<String>,
) -> Result<String, Error> {
    if let Some(url) = configured_url {
        return Ok(url.trim_end_matches('/').to_owned());
    }
    let node = ctx.admin().await?.get_node(GetNodeRequest {}).await;
    let node = node.map_err(|s| explain(&s))?.into_inner();
    if node.console_address.is_empty() {
        return Err(Error::new(
            ErrorCode::Unavailable,
            "this node does not serve the console; set console.enabled = true",
        ));
    }
    Ok(listener_url(&ctx.globals.server, &node, &node.console_address))
}

async fn link_at(ctx: &Context, base: &str) -> Result<String, Error> {
    let mut admin = ctx.admin().await?;
    let mut selection = String::new();
    if !ctx.tenant().is_empty() {
        let tenant = admin.get_tenant(GetTenantRequest { tenant: ctx.tenant() }).await;
        selection = format!("&tenant={}", tenant.map_err(|s| explain(&s))?.into_inner().slug);
    }
    let request = CreateTokenRequest {
        name: LINK_TOKEN_NAME.to_owned(),
        // The session cannot outlive this token. The name limits how long it is accepted.
        ttl_seconds: SESSION_LIFETIME.as_secs(),
        ..Default::default()
    };
    let created = admin.create_token(request).await.map_err(|s| explain(&s))?.into_inner();
    Ok(format!("{base}/login?code={}{selection}", created.secret))
}
