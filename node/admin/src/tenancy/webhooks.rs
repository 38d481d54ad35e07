//! RPCs for webhooks.

use lakewright_actors::alerts::webhooks::{check_url, new_secret, NEVER};
use lakewright_api::admin as pb;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Webhooks;
use lakewright_catalog::records::{
    Alert, Integration, LineageFact, SealedSecret, Webhook, WebhookFormat,
};
use lakewright_catalog::{Read as _, Rejection};
use lakewright_proto::ids::validate_slug;
use lakewright_proto::{Error, ErrorCode};
use lakewright_server::auth::{authorize, Action};
use lakewright_server::secrets::Purpose;
use rand::RngCore as _;
use tonic::Request;

use crate::access::not_found;
use crate::convert::time;
use crate::pages::page;
use crate::service::AdminService;

/// Maximum alert kinds per webhook.
const MAX_KINDS: usize = 64;
/// Maximum bytes in a URL or alert kind.
const MAX_TEXT: usize = 2_048;
/// Maximum bytes in an API key.
const MAX_API_KEY: usize = 8_192;

impl AdminService {
    pub(crate) async fn create_webhook(
        &self,
        request: Request<pb::CreateWebhookRequest>,
    ) -> Result<pb::CreateWebhookResponse, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ManageWebhooks)?;
        let r = request.into_inner();
        let by = self.requester(&caller, &r.request_id, &r)?;
        validate_slug("webhook name", &r.name)?;
        if r.kinds.len() > MAX_KINDS
            || r.url.len() > MAX_TEXT
            || r.kinds.iter().any(|k| k.is_empty() || k.len() > MAX_TEXT)
        {
            let message = format!(
                "a webhook allows a URL of at most {MAX_TEXT} bytes and at most {MAX_KINDS} \
                 non-empty alert kinds"
            );
            return Err(Error::new(ErrorCode::InvalidArgument, message));
        }
        let url = check_url(&r.url, self.facts().webhooks.of_tenant(&caller.tenant.slug))?;
        let (format, secret) = format_and_secret(&r)?;
        let tenant = caller.tenant.id;
        let sealed =
            self.seal_for(Purpose::Webhook { tenant, name: &r.name, version: 1 }, &secret)?;
        let webhook = Webhook {
            tenant_id: tenant,
            name: r.name.clone(),
            url: match format {
                WebhookFormat::Slack => without_path(url.as_str()),
                _ => url.to_string(),
            },
            kinds: r.kinds,
            secret: SealedSecret { sealed, version: 1 },
            created_at: 0,
            next: 0,
            attempts: 0,
            retry_at: 0,
            last_error: None,
            delivered: 0,
            given_up: 0,
            format,
        };
        let first = self.make(&by, Command::CreateWebhook(webhook)).await?;
        let created = self.webhook(tenant, &r.name)?;
        if first.at != 0 && created.created_at != first.at {
            return Err(not_found(format_args!("webhook {:?} created by this request", r.name)));
        }
        // The secret is stored encrypted for signing, so a retry can return it too.
        let secret = match created.format {
            WebhookFormat::Alerts => {
                self.services().secrets.open_webhook(tenant, &r.name, &created.secret)?
            }
            WebhookFormat::OpenLineage | WebhookFormat::Slack => String::new(),
        };
        Ok(pb::CreateWebhookResponse { webhook: Some(message(&created)), secret })
    }

    fn webhook(&self, tenant: lakewright_proto::TenantId, name: &str) -> Result<Webhook, Error> {
        let found = self
            .services()
            .catalog
            .view()
            .get::<Webhooks>(&(tenant, name.to_owned()))
            .map_err(Error::from)?;
        found.ok_or_else(|| not_found(format_args!("webhook {name:?}")))
    }

    pub(crate) async fn list_webhooks(
        &self,
        request: Request<pb::ListWebhooksRequest>,
    ) -> Result<pb::ListWebhooksResponse, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ReadAlerts)?;
        let r = request.into_inner();
        let all = self
            .services()
            .catalog
            .view()
            .scan::<Webhooks>(&caller.tenant.id)
            .map_err(Error::from)?;
        let (rows, next_page_token) = page(
            all.into_iter().map(|(_, w)| w).collect(),
            r.page_size,
            &r.page_token,
            |w: &Webhook| w.name.clone(),
        )?;
        let whole = authorize(&caller.principal, Action::ManageWebhooks, caller.tenant.id).is_ok();
        let shown = |w: &Webhook| {
            if whole {
                message(w)
            } else {
                pb::Webhook { url: without_path(&w.url), ..message(w) }
            }
        };
        Ok(pb::ListWebhooksResponse { webhooks: rows.iter().map(shown).collect(), next_page_token })
    }

    pub(crate) async fn delete_webhook(
        &self,
        request: Request<pb::DeleteWebhookRequest>,
    ) -> Result<pb::DeleteWebhookResponse, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ManageWebhooks)?;
        let pb::DeleteWebhookRequest { name, request_id, .. } = request.into_inner();
        self.propose(
            &caller.principal,
            &request_id,
            Command::DeleteWebhook { tenant: caller.tenant.id, name },
        )
        .await?;
        Ok(pb::DeleteWebhookResponse {})
    }

    pub(crate) async fn test_webhook(
        &self,
        request: Request<pb::TestWebhookRequest>,
    ) -> Result<pb::TestWebhookResponse, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ManageWebhooks)?;
        let webhook = self.webhook(caller.tenant.id, &request.into_inner().name)?;
        let own = Integration::Webhook(webhook.tenant_id, webhook.name.clone());
        if self.services().catalog.view().site()?.pauses(&own) {
            return Err(Rejection::PausedInCopy.error(&[&"webhook", &webhook.name]));
        }
        let text = format!("test alert requested for webhook {:?}", webhook.name);
        let command = match webhook.format {
            WebhookFormat::Alerts | WebhookFormat::Slack => Command::RaiseAlert(Alert::new(
                caller.tenant.id,
                "webhook_test",
                webhook.name,
                text,
            )),
            WebhookFormat::OpenLineage => Command::NoteLineage(caller.tenant.id, LineageFact::Test),
        };
        self.propose(&caller.principal, "", command).await?;
        Ok(pb::TestWebhookResponse {})
    }
}

/// Returns the requested format, with its secret.
fn format_and_secret(r: &pb::CreateWebhookRequest) -> Result<(WebhookFormat, String), Error> {
    let is_token =
        r.api_key.len() <= MAX_API_KEY && r.api_key.bytes().all(|b| b.is_ascii_graphic());
    let why = match pb::WebhookFormat::try_from(r.format) {
        Ok(pb::WebhookFormat::Alerts) if r.api_key.is_empty() => {
            let mut random = [0; 32];
            rand::rng().fill_bytes(&mut random);
            return Ok((WebhookFormat::Alerts, new_secret(&random)));
        }
        Ok(pb::WebhookFormat::Slack) if r.api_key.is_empty() => {
            return Ok((WebhookFormat::Slack, r.url.clone()))
        }
        Ok(pb::WebhookFormat::Alerts | pb::WebhookFormat::Slack) => {
            "an API key requires the format openlineage; alerts are signed instead".to_owned()
        }
        Ok(_) if !r.kinds.is_empty() => {
            "alert kinds do not apply to the format openlineage".to_owned()
        }
        Ok(_) if !is_token => {
            format!("an API key has at most {MAX_API_KEY} ASCII characters and no spaces")
        }
        Ok(_) => return Ok((WebhookFormat::OpenLineage, r.api_key.clone())),
        Err(_) => format!("unknown webhook format {}", r.format),
    };
    Err(Error::new(ErrorCode::InvalidArgument, why))
}

/// Redacts a URL to its scheme and host. Chat services put secrets in the path.
fn without_path(url: &str) -> String {
    let (scheme, rest) = url.split_once("://").unwrap_or(("https", url));
    let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
    let host = authority.rsplit_once('@').map_or(authority, |(_, host)| host);
    format!("{scheme}://{host}/...")
}

fn message(w: &Webhook) -> pb::Webhook {
    pb::Webhook {
        tenant_id: w.tenant_id.to_string(),
        name: w.name.clone(),
        url: w.url.clone(),
        kinds: w.kinds.clone(),
        format: i32::from(match w.format {
            WebhookFormat::Alerts => pb::WebhookFormat::Alerts,
            WebhookFormat::OpenLineage => pb::WebhookFormat::Openlineage,
            WebhookFormat::Slack => pb::WebhookFormat::Slack,
        }),
        created_at: Some(time(w.created_at)),
        delivered: w.delivered,
        given_up: w.given_up,
        attempts: w.attempts,
        // A permanently disabled webhook has no retry time.
        retry_at: (w.retry_at > 0 && w.retry_at != NEVER).then(|| time(w.retry_at)),
        last_error: w.last_error.clone().unwrap_or_default(),
    }
}

#[cfg(test)]
mod tests {
    //! Tests for URL redaction.

    use super::without_path;

    #[test]
    fn paths_queries_and_passwords_are_not_shown() {
        assert_eq!(
            without_path("https://hooks.example.com/services/T0/B0/secret"),
            "https://hooks.example.com/..."
        );
        assert_eq!(
            without_path("https://me:secret@example.com:8443?token=secret"),
            "https://example.com:8443/..."
        );
        assert_eq!(without_path("http://example.com"), "http://example.com/...");
    }
}
