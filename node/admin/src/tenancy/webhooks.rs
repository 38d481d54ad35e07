//! RPCs for webhooks.

use std::sync::Arc;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use lakewright_actors::alerts::webhooks::{NEVER, check_url, new_secret};
use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, Resource, Tagged as _};
use lakewright_catalog::keyspace::Webhooks;
use lakewright_catalog::records::{
    Alert, Integration, LineageFact, SealedSecret, Tenant, WEBHOOK_TEST, Webhook, WebhookFormat,
    WebhookUpdate,
};
use lakewright_catalog::{Read as _, Rejection};
use lakewright_proto::ids::validate_slug;
use lakewright_proto::{Error, ErrorCode, Feature, invalid};
use lakewright_server::auth::{Action, authorize};
use lakewright_server::secrets::Purpose;
use rand::Rng as _;
use tonic::Request;

use super::alert_kinds;
use crate::access::not_found;
use crate::base::Base;
use crate::convert::time;
use crate::node_info::NodeInfo;
use crate::pages::page;

/// Maximum alert kinds per webhook.
const MAX_KINDS: usize = 64;
/// Maximum bytes in a URL or alert kind.
const MAX_TEXT: usize = 2_048;
/// Maximum bytes in an API key.
const MAX_API_KEY: usize = 8_192;

/// What is stored of a valid request for a webhook.
pub(crate) struct Checked {
    url: String,
    format: WebhookFormat,
    secret: String,
}

/// Handles the calls on webhooks.
#[derive(Clone)]
pub(crate) struct WebhookHandler {
    pub base: Arc<Base>,
    pub facts: Arc<NodeInfo>,
}

impl WebhookHandler {
    /// Validates a new webhook. Its kinds must be known, or among those that are `tolerated`.
    pub(crate) fn check_webhook(
        &self,
        tenant: &Tenant,
        r: &pb::CreateWebhookRequest,
        tolerated: &[String],
    ) -> Result<Checked, Error> {
        validate_slug("webhook name", &r.name)?;
        check_sizes(&r.url, &r.kinds)?;
        let url = check_url(&r.url, self.facts.webhooks.of_tenant(&tenant.slug))?;
        let format = format_of(r.format)?;
        let signing_secret = Some(r.signing_secret.as_str()).filter(|secret| !secret.is_empty());
        check_options(format, &r.kinds, &r.api_key, signing_secret)?;
        alert_kinds::require_known(&r.kinds, tolerated)?;
        let secret = match (format, signing_secret) {
            (WebhookFormat::Alerts, Some(secret)) => secret.to_owned(),
            (WebhookFormat::Alerts, None) => {
                let mut random = [0; 32];
                rand::rng().fill_bytes(&mut random);
                new_secret(&random)
            }
            (WebhookFormat::OpenLineage, _) => r.api_key.clone(),
            (WebhookFormat::Slack | WebhookFormat::Teams, _) => r.url.clone(),
        };
        Ok(Checked { url: stored_url(format, url.as_str()), format, secret })
    }

    pub(crate) async fn create_webhook(
        &self,
        request: Request<pb::CreateWebhookRequest>,
    ) -> Result<pb::CreateWebhookResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageWebhooks)?;
        let r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let Checked { url, format, secret } = self.check_webhook(&caller.tenant, &r, &[])?;
        let tenant = caller.tenant.id;
        let sealed =
            self.base.seal_for(Purpose::Webhook { tenant, name: &r.name, version: 1 }, &secret)?;
        let webhook = Webhook {
            url,
            kinds: r.kinds,
            secret: SealedSecret { sealed, version: 1 },
            format,
            ..Webhook::named(tenant, &r.name)
        };
        let first = self.base.make(&by, Command::CreateWebhook(webhook)).await?;
        let created = self.webhook(tenant, &r.name)?;
        if first.at != 0 && created.created_at != first.at {
            return Err(not_found(format_args!("webhook {:?} created by this request", r.name)));
        }
        // The secret is stored encrypted for signing, so a retry can return it too.
        let secret = match created.format {
            WebhookFormat::Alerts => {
                self.base.services().secrets.open_webhook(tenant, &r.name, &created.secret)?
            }
            WebhookFormat::OpenLineage | WebhookFormat::Slack | WebhookFormat::Teams => {
                String::new()
            }
        };
        Ok(pb::CreateWebhookResponse { webhook: Some(message(&created)), secret })
    }

    pub(crate) async fn update_webhook(
        &self,
        request: Request<pb::UpdateWebhookRequest>,
    ) -> Result<pb::Webhook, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageWebhooks)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let by = by.expecting(Resource::Webhook(tenant, r.name.clone()).at(&r.etag));
        let old = self.webhook(tenant, &r.name)?;
        let format = r.format.map_or(Ok(old.format), format_of)?;
        check_sizes(r.url.as_deref().unwrap_or_default(), &r.kinds)?;
        let api_key = r.api_key.as_deref().unwrap_or_default();
        check_options(format, &r.kinds, api_key, r.signing_secret.as_deref())?;
        if r.all_kinds && !r.kinds.is_empty() {
            return Err(invalid("give either alert kinds or all_kinds"));
        }
        alert_kinds::require_known(&r.kinds, &old.kinds)?;
        let reach = self.facts.webhooks.of_tenant(&caller.tenant.slug);
        let url = r.url.as_deref().map(|url| check_url(url, reach)).transpose()?;
        let url = url.map(|url| stored_url(format, url.as_str()));
        let sets_kinds = r.all_kinds || !r.kinds.is_empty() || !format.is_alerts();
        let update = WebhookUpdate {
            tenant,
            name: r.name.clone(),
            created_at: old.created_at,
            secret_version: old.secret.version,
            kinds: sets_kinds.then(|| r.kinds.clone()),
            secret: self.next_secret(&old, &r, format, url.as_deref())?.map(|new| (format, new)),
            url,
        };
        self.base.make(&by, Command::UpdateWebhook(update)).await?;
        Ok(message(&self.webhook(tenant, &r.name)?))
    }

    /// Returns the secret of a webhook with this format and URL, or `None` if it keeps its own.
    fn next_secret(
        &self,
        old: &Webhook,
        r: &pb::UpdateWebhookRequest,
        format: WebhookFormat,
        url: Option<&str>,
    ) -> Result<Option<SealedSecret>, Error> {
        let tenant = old.tenant_id;
        let name = old.name.as_str();
        let stored = self.base.services().secrets.open_webhook(tenant, name, &old.secret).ok();
        let sent_secret = match format {
            WebhookFormat::Alerts => r.signing_secret.as_deref(),
            WebhookFormat::OpenLineage => r.api_key.as_deref(),
            WebhookFormat::Slack | WebhookFormat::Teams => r.url.as_deref(),
        };
        let secret = if format != old.format {
            if url.is_none() || sent_secret.is_none() && format.is_alerts() {
                let message =
                    "a new format requires the URL, and the format alerts also a signing secret";
                return Err(invalid(message));
            }
            sent_secret.unwrap_or_default()
        } else if let Some(sent_secret) = sent_secret {
            if stored.as_deref() == Some(sent_secret) {
                return Ok(None);
            }
            sent_secret
        } else {
            // Nobody can read a stored API key, so nobody may send it to another server.
            let is_moved = url.is_some_and(|url| without_path(url) != without_path(&old.url));
            if is_moved && !format.is_alerts() && stored.as_deref() != Some("") {
                return Err(invalid("the URL names another server; give the API key again"));
            }
            return Ok(None);
        };
        let version = old.secret.version.saturating_add(1);
        let sealed = self.base.seal_for(Purpose::Webhook { tenant, name, version }, secret)?;
        Ok(Some(SealedSecret { sealed, version }))
    }

    fn webhook(&self, tenant: lakewright_proto::TenantId, name: &str) -> Result<Webhook, Error> {
        let webhook = self
            .base
            .services()
            .catalog
            .view()
            .get::<Webhooks>(&(tenant, name.to_owned()))
            .map_err(Error::from)?;
        webhook.ok_or_else(|| not_found(format_args!("webhook {name:?}")))
    }

    pub(crate) async fn list_webhooks(
        &self,
        request: Request<pb::ListWebhooksRequest>,
    ) -> Result<pb::ListWebhooksResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadAlerts)?;
        let r = request.into_inner();
        let all = self
            .base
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
                // The etag is a digest of the URL, against which guesses could be checked.
                pb::Webhook { url: without_path(&w.url), etag: String::new(), ..message(w) }
            }
        };
        Ok(pb::ListWebhooksResponse { webhooks: rows.iter().map(shown).collect(), next_page_token })
    }

    pub(crate) async fn delete_webhook(
        &self,
        request: Request<pb::DeleteWebhookRequest>,
    ) -> Result<pb::DeleteWebhookResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageWebhooks)?;
        let pb::DeleteWebhookRequest { name, request_id, .. } = request.into_inner();
        self.base
            .propose(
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
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageWebhooks)?;
        let webhook = self.webhook(caller.tenant.id, &request.into_inner().name)?;
        let integration = Integration::Webhook(webhook.tenant_id, webhook.name.clone());
        if self.base.services().catalog.view().site()?.pauses(&integration) {
            return Err(Rejection::PausedInCopy.error(&[&"webhook", &webhook.name]));
        }
        if webhook.retry_at == NEVER {
            let message = format!(
                "webhook {:?} is disabled, because its address no longer exists; delete it and add another",
                webhook.name
            );
            return Err(Error::new(ErrorCode::Unmet, message));
        }
        let text = format!("test alert requested for webhook {:?}", webhook.name);
        let command = match webhook.format {
            WebhookFormat::Alerts | WebhookFormat::Slack | WebhookFormat::Teams => {
                Command::RaiseAlert(Alert::new(caller.tenant.id, WEBHOOK_TEST, webhook.name, text))
            }
            WebhookFormat::OpenLineage => {
                let fact = match self.base.services().catalog.supports(Feature::Version2)? {
                    true => LineageFact::TestOf(webhook.name),
                    false => LineageFact::Test,
                };
                Command::NoteLineage(caller.tenant.id, fact)
            }
        };
        self.base.propose(&caller.principal, "", command).await?;
        Ok(pb::TestWebhookResponse {})
    }
}

fn check_sizes(url: &str, kinds: &[String]) -> Result<(), Error> {
    if kinds.len() > MAX_KINDS
        || url.len() > MAX_TEXT
        || kinds.iter().any(|k| k.is_empty() || k.len() > MAX_TEXT)
    {
        return Err(invalid(format!(
            "a webhook allows a URL of at most {MAX_TEXT} bytes and at most {MAX_KINDS} \
             non-empty alert kinds"
        )));
    }
    Ok(())
}

fn format_of(number: i32) -> Result<WebhookFormat, Error> {
    match pb::WebhookFormat::try_from(number) {
        Ok(pb::WebhookFormat::Alerts) => Ok(WebhookFormat::Alerts),
        Ok(pb::WebhookFormat::Openlineage) => Ok(WebhookFormat::OpenLineage),
        Ok(pb::WebhookFormat::Slack) => Ok(WebhookFormat::Slack),
        Ok(pb::WebhookFormat::Teams) => Ok(WebhookFormat::Teams),
        Err(_) => Err(invalid(format!("unknown webhook format {number}"))),
    }
}

/// Fails for options that are invalid or do not apply to a format.
fn check_options(
    format: WebhookFormat,
    kinds: &[String],
    api_key: &str,
    signing_secret: Option<&str>,
) -> Result<(), Error> {
    let is_key = |secret: &str| {
        let key = secret.strip_prefix("whsec_").and_then(|key| STANDARD.decode(key).ok());
        key.is_some_and(|key| (24..=64).contains(&key.len()))
    };
    if format.is_alerts() && !api_key.is_empty() {
        Err(invalid("an API key requires the format openlineage; alerts are signed instead"))
    } else if !format.is_alerts() && !kinds.is_empty() {
        Err(invalid("alert kinds do not apply to the format openlineage"))
    } else if api_key.len() > MAX_API_KEY || !api_key.bytes().all(|b| b.is_ascii_graphic()) {
        Err(invalid(format!("an API key has at most {MAX_API_KEY} ASCII characters and no spaces")))
    } else if signing_secret.is_some() && format != WebhookFormat::Alerts {
        Err(invalid("a signing secret requires the format alerts"))
    } else if !signing_secret.is_none_or(is_key) {
        Err(invalid("a signing secret is whsec_ followed by 24 to 64 bytes in Base64"))
    } else {
        Ok(())
    }
}

/// Returns the part of a URL that is stored in clear.
fn stored_url(format: WebhookFormat, url: &str) -> String {
    if format.has_secret_url() { without_path(url) } else { url.to_owned() }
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
        etag: w.etag(),
        tenant_id: w.tenant_id.to_string(),
        name: w.name.clone(),
        url: w.url.clone(),
        kinds: w.kinds.clone(),
        format: i32::from(match w.format {
            WebhookFormat::Alerts => pb::WebhookFormat::Alerts,
            WebhookFormat::OpenLineage => pb::WebhookFormat::Openlineage,
            WebhookFormat::Slack => pb::WebhookFormat::Slack,
            WebhookFormat::Teams => pb::WebhookFormat::Teams,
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
