//! `lakewright webhook`.

use std::path::PathBuf;

use clap::{Subcommand, ValueEnum};
use lakewright_api::admin::{
    CreateWebhookRequest, DeleteWebhookRequest, ListWebhooksRequest, TestWebhookRequest,
    UpdateWebhookRequest, WebhookFormat,
};
use lakewright_proto::Error;
use serde_json::json;

use super::sink::secret_in;
use crate::Context;
use crate::client::args::LimitArgs;
use crate::client::{explain, pages};
use crate::output::derived;

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Format {
    /// Signed alerts.
    Alerts,
    /// OpenLineage events for runs and mart builds.
    Openlineage,
    /// Alerts as messages for a Slack incoming webhook.
    Slack,
    /// Alerts as cards for a Microsoft Teams workflow.
    Teams,
}

impl From<Format> for i32 {
    fn from(format: Format) -> Self {
        Self::from(match format {
            Format::Alerts => WebhookFormat::Alerts,
            Format::Openlineage => WebhookFormat::Openlineage,
            Format::Slack => WebhookFormat::Slack,
            Format::Teams => WebhookFormat::Teams,
        })
    }
}

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Create a webhook for alerts or lineage events. The signing secret of alerts is shown only once.
    Create {
        /// Webhook name, unique within the tenant.
        name: String,
        /// HTTPS URL to post to.
        url: String,
        /// Send only alerts of this kind. Can be repeated. Defaults to all kinds.
        #[arg(long = "kind")]
        kinds: Vec<String>,
        /// What to send.
        #[arg(long, default_value = "alerts")]
        format: Format,
        /// File containing the API key of an OpenLineage server, which is sent as a bearer token.
        #[arg(long)]
        api_key_file: Option<PathBuf>,
    },
    /// Change a webhook. It keeps its pending alerts and everything that is not given.
    #[command(group = clap::ArgGroup::new("change").required(true).multiple(true))]
    Update {
        /// Webhook name.
        name: String,
        /// HTTPS URL to post to. A new one resumes a failing or disabled webhook.
        #[arg(long, group = "change")]
        url: Option<String>,
        /// Send only alerts of this kind. Can be repeated.
        #[arg(long = "kind", group = "change")]
        kinds: Vec<String>,
        /// Send alerts of all kinds.
        #[arg(long, group = "change", conflicts_with = "kinds")]
        all_kinds: bool,
        /// What to send. Requires --url.
        #[arg(long, requires = "url")]
        format: Option<Format>,
        /// File containing the new API key of an OpenLineage server.
        #[arg(long, group = "change")]
        api_key_file: Option<PathBuf>,
        /// File containing a new signing secret: whsec_ and 24 to 64 bytes in Base64.
        #[arg(long, group = "change")]
        signing_secret_file: Option<PathBuf>,
    },
    /// List webhooks and their delivery status.
    List {
        #[command(flatten)]
        limit: LimitArgs,
    },
    /// Delete a webhook.
    Delete {
        /// Webhook name.
        name: String,
    },
    /// Send one webhook a test alert of kind webhook_test, or a test lineage event.
    Test {
        /// Webhook name.
        name: String,
    },
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    match cmd {
        Cmd::Create { name, url, kinds, format, api_key_file } => {
            let format = i32::from(format);
            let api_key = api_key_file.as_deref().map(secret_in).transpose()?.unwrap_or_default();
            let done = format!("created webhook {name}");
            let request = CreateWebhookRequest {
                tenant,
                name,
                url,
                kinds,
                format,
                api_key,
                ..Default::default()
            };
            let created =
                admin.create_webhook(request).await.map_err(|s| explain(&s))?.into_inner();
            let mut shown = created.webhook.as_ref().map_or_else(|| json!({}), derived::json);
            if created.secret.is_empty() {
                return ctx.out.summary(&done, &shown);
            }
            shown["secret"] = created.secret.as_str().into();
            ctx.out.hint(
                "use this secret to verify Standard Webhooks signatures; it is shown only once:",
            );
            ctx.out.summary(&created.secret, &shown)
        }
        Cmd::Update { name, url, kinds, all_kinds, format, api_key_file, signing_secret_file } => {
            let done = format!("updated webhook {name}");
            let request = UpdateWebhookRequest {
                tenant,
                name,
                url,
                kinds,
                all_kinds,
                format: format.map(i32::from),
                api_key: api_key_file.as_deref().map(secret_in).transpose()?,
                signing_secret: signing_secret_file.as_deref().map(secret_in).transpose()?,
                ..Default::default()
            };
            let updated = admin.update_webhook(request).await.map_err(|s| explain(&s))?;
            ctx.out.summary(&done, &derived::json(updated.get_ref()))
        }
        Cmd::List { limit } => {
            let webhooks = pages!(
                admin,
                limit.limit,
                list_webhooks,
                ListWebhooksRequest { tenant: tenant },
                webhooks
            )
            .map_err(|s| explain(&s))?;
            let rows = derived::rows(&webhooks);
            let columns = [
                ("NAME", "name"),
                ("URL", "url"),
                ("FORMAT", "format"),
                ("KINDS", "kinds"),
                ("DELIVERED", "delivered"),
                ("FAILED", "given_up"),
                ("ATTEMPTS", "attempts"),
                ("RETRY", "retry_at"),
                ("LAST ERROR", "last_error"),
            ];
            ctx.out.list(
                &rows,
                &columns,
                "no webhooks; create one with `lakewright webhook create NAME https://...`",
            )
        }
        Cmd::Delete { name } => {
            admin
                .delete_webhook(DeleteWebhookRequest {
                    tenant,
                    name: name.clone(),
                    ..Default::default()
                })
                .await
                .map_err(|s| explain(&s))?;
            ctx.out.summary(
                &format!("deleted webhook {name}"),
                &json!({ "name": name, "deleted": true }),
            )
        }
        Cmd::Test { name } => {
            admin
                .test_webhook(TestWebhookRequest {
                    tenant,
                    name: name.clone(),
                    ..Default::default()
                })
                .await
                .map_err(|s| explain(&s))?;
            let text = "queued a test message; check its delivery with `lakewright webhook list`";
            ctx.out.summary(text, &json!({ "name": name, "raised": "webhook_test" }))
        }
    }
}
