//! Validates webhook URLs and sends alerts over HTTP.

use std::time::Duration;

use chrono::DateTime;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::{Alert, Webhook, WebhookFormat};
use lakewright_proto::{Error, ErrorCode, TenantId, boxed};
use lakewright_storage::network::NetworkPolicy;
use lakewright_storage::retry::retry_after_at;
use reqwest::header::RETRY_AFTER;
use reqwest::{Client, RequestBuilder, StatusCode, Url};
use serde_json::json;

use super::chat;
use super::sign::sign;
use crate::services::Services;

/// The request timeout. The specification recommends 15 to 30 s.
const TIMEOUT: Duration = Duration::from_secs(20);

const ALLOW_PRIVATE: &str = "to allow it, list the host in `network.private_addresses` or set \
    `webhooks.allow_private = true` on the node";

/// A failed delivery.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DeliveryError {
    /// The error message.
    pub why: String,
    /// Whether the receiver rejects all further alerts.
    pub is_final: bool,
    /// Whether the receiver rejects the content of this request.
    pub is_invalid: bool,
    /// The delay requested by `Retry-After`.
    pub after: Duration,
}

impl From<String> for DeliveryError {
    fn from(why: String) -> Self {
        Self { why, ..Self::default() }
    }
}

/// Validates a webhook URL without resolving its host.
pub fn check_url(url: &str, reach: NetworkPolicy) -> Result<Url, Error> {
    let invalid = |m: String| Error::new(ErrorCode::InvalidArgument, m);
    let url = Url::parse(url).map_err(|e| invalid(format!("invalid URL {url:?}: {e}")))?;
    let Some(host) = url.host_str() else { return Err(invalid(format!("URL {url} has no host"))) };
    match url.scheme() {
        "http" if !reach.lists(host) => {
            return Err(invalid(format!("{url} does not use https://; {ALLOW_PRIVATE}")));
        }
        "http" | "https" => {}
        other => {
            return Err(invalid(format!("unsupported webhook scheme {other}://; use https://")));
        }
    }
    if !url.username().is_empty() || url.password().is_some() {
        return Err(invalid(
            "a webhook URL cannot contain a user or password; verify the delivery signature \
             instead"
                .to_owned(),
        ));
    }
    if !reach.may_allow_url(&url) {
        return Err(invalid(format!("{host} is a private address; {ALLOW_PRIVATE}")));
    }
    Ok(url)
}

/// Sends alerts.
#[derive(Clone)]
pub struct Sender {
    client: Client,
    reach: NetworkPolicy,
}

impl Sender {
    /// Creates a sender that does not follow redirects.
    pub fn new(reach: NetworkPolicy) -> Result<Self, Error> {
        let client = reach.client_without_redirects().timeout(TIMEOUT).build().map_err(|e| {
            Error::new(ErrorCode::Internal, format!("cannot create the webhook HTTP client: {e}"))
        })?;
        Ok(Self { client, reach })
    }

    /// Returns a tenant's sender. One with private hosts shares no connections with other tenants.
    pub fn of_tenant(&self, services: &Services, tenant: TenantId) -> Result<Self, Error> {
        let record = services.catalog.view().get::<Tenants>(&tenant).map_err(Error::from)?;
        let reach = record.map_or(self.reach, |record| self.reach.of_tenant(&record.slug));
        if reach == self.reach { Ok(self.clone()) } else { Self::new(reach) }
    }

    /// Sends one alert in a webhook's format.
    #[boxed]
    pub async fn send_to(
        &self,
        webhook: &Webhook,
        secret: &str,
        at: u64,
        alert: &Alert,
        now_us: i64,
    ) -> Result<(), DeliveryError> {
        match webhook.format {
            WebhookFormat::Slack => self.send_to_chat(secret, &chat::slack(alert), now_us).await,
            WebhookFormat::Teams => self.send_to_chat(secret, &chat::teams(alert), now_us).await,
            _ => self.send(&webhook.url, secret, at, alert, now_us).await,
        }
    }

    /// Sends one alert. Any 2xx status counts as delivered.
    #[boxed]
    pub async fn send(
        &self,
        url: &str,
        secret: &str,
        at: u64,
        alert: &Alert,
        now_us: i64,
    ) -> Result<(), DeliveryError> {
        let url = check_url(url, self.reach).map_err(|e| e.message)?;
        let id = format!("{}.{at}", alert.tenant);
        let body = body(&id, alert).to_string();
        let seconds = now_us.div_euclid(1_000_000);
        let signature = sign(secret, &id, seconds, body.as_bytes()).map_err(|e| e.message)?;
        let request = self
            .client
            .post(url)
            .header("webhook-id", &id)
            .header("webhook-timestamp", seconds.to_string())
            .header("webhook-signature", signature)
            .body(body);
        Self::post(request, now_us).await
    }

    /// Posts a message to a chat service, whose URL is a secret.
    async fn send_to_chat(
        &self,
        url: &str,
        message: &serde_json::Value,
        now_us: i64,
    ) -> Result<(), DeliveryError> {
        let url = check_url(url, self.reach)
            .map_err(|_| format!("the address is private or lacks TLS; {ALLOW_PRIVATE}"))?;
        Self::post(self.client.post(url).body(message.to_string()), now_us).await
    }

    /// Posts a JSON document, with a bearer token unless that is empty.
    #[boxed]
    pub async fn send_json(
        &self,
        url: &str,
        token: &str,
        body: String,
        now_us: i64,
    ) -> Result<(), DeliveryError> {
        let url = check_url(url, self.reach).map_err(|e| e.message)?;
        let request = self.client.post(url).body(body);
        Self::post(if token.is_empty() { request } else { request.bearer_auth(token) }, now_us)
            .await
    }

    async fn post(request: RequestBuilder, now_us: i64) -> Result<(), DeliveryError> {
        match request.header("content-type", "application/json").send().await {
            Ok(response) if response.status().is_success() => Ok(()),
            Ok(response) => Err(DeliveryError {
                why: format!("the endpoint returned {}", response.status()),
                is_final: response.status() == StatusCode::GONE,
                is_invalid: matches!(response.status().as_u16(), 400 | 413 | 422),
                after: response
                    .headers()
                    .get(RETRY_AFTER)
                    .and_then(|v| retry_after_at(v.to_str().ok()?, now_us))
                    .unwrap_or_default(),
            }),
            Err(e) => Err(cause(&e).into()),
        }
    }
}

/// Builds the request body.
fn body(id: &str, alert: &Alert) -> serde_json::Value {
    let at = DateTime::from_timestamp_micros(alert.at)
        .map(|t| t.to_rfc3339_opts(chrono::SecondsFormat::Micros, true));
    json!({
        "type": format!("alert.{}", alert.kind),
        "timestamp": at,
        "data": {
            "id": id,
            "tenant_id": alert.tenant.to_string(),
            "kind": alert.kind,
            "subject": alert.subject,
            "message": alert.display_message(),
            "run_id": alert.run.map(|r| r.to_string()),
            "connector_id": alert.connector.map(|c| c.to_string()),
        },
    })
}

/// Returns the root cause, since the outer errors only state that the request failed.
fn cause(e: &reqwest::Error) -> String {
    if e.is_timeout() {
        return format!("no response within {} s", TIMEOUT.as_secs());
    }
    let mut last: &dyn std::error::Error = e;
    while let Some(inner) = last.source() {
        last = inner;
    }
    last.to_string()
}

#[cfg(test)]
mod tests {
    //! Tests of URL validation and signatures.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;
    use crate::alerts::webhooks::{new_secret, sign};

    #[test]
    fn only_public_addresses_over_https_unless_that_is_allowed() {
        for good in
            ["https://example.com/a?b=c", "https://8.8.8.8/", "https://[2606:4700::1111]:8443/x"]
        {
            check_url(good, NetworkPolicy::Public).unwrap();
        }
        let private = [
            "http://example.com/",
            "https://127.0.0.1/",
            "https://10.1.2.3/",
            "https://169.254.169.254/latest/meta-data/",
            "https://100.64.0.1/",
            "https://0.0.0.0/",
            "https://2130706433/",
            "https://[::1]/",
            "https://[::ffff:10.0.0.1]/",
            "https://[fd00:ec2::254]/",
            "https://[2002:7f00:1::]/",
        ];
        for url in private {
            let refused = check_url(url, NetworkPolicy::Public).unwrap_err();
            assert!(refused.message.contains("webhooks.allow_private"), "{url}: {refused}");
            check_url(url, NetworkPolicy::Private).unwrap();
        }
        for never in [
            "ftp://example.com/",
            "file:///etc/passwd",
            "https://user:word@example.com/",
            "example.com",
            "https://",
        ] {
            assert!(check_url(never, NetworkPolicy::Private).is_err(), "{never}");
        }
    }

    #[tokio::test]
    async fn rejects_hosts_that_resolve_to_private_addresses() {
        let sender = Sender::new(NetworkPolicy::Public).unwrap();
        let alert = Alert::new(TenantId::generate(), "k", "s", "m");
        let refused = sender
            .send("https://localhost/", &new_secret(&[1; 32]), 1, &alert, 0)
            .await
            .unwrap_err();
        assert!(refused.why.contains("private addresses") && !refused.is_final, "{refused:?}");
    }

    #[test]
    fn signatures_match_the_standard() {
        // The example of the Standard Webhooks specification's reference libraries.
        let body = br#"{"test": 2432232314}"#;
        let signature = sign(
            "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw",
            "msg_p5jXN8AQM9LWM0D4loKWxJek",
            1_614_265_330,
            body,
        )
        .unwrap();
        assert_eq!(signature, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
        assert!(sign("whsec_not base64", "m", 1, body).is_err());
        assert_ne!(new_secret(&[1; 32]), new_secret(&[2; 32]));
    }
}
