//! Discovers a provider's endpoints, and calls them under the tenant's address rules.

use std::time::Duration;

use lakewright_connector::http::causes;
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_server::auth::oidc::Registration;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use reqwest::{Client, Method, RequestBuilder};
use serde::Deserialize;
use serde::de::DeserializeOwned;

const TIMEOUT: Duration = Duration::from_secs(15);
const MAX_RESPONSE_BYTES: usize = 1 << 20;
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');

/// The discovery document.
#[derive(Default, Deserialize)]
pub(crate) struct Metadata {
    issuer: String,
    pub authorization_endpoint: String,
    pub token_endpoint: String,
    pub jwks_uri: String,
    pub userinfo_endpoint: Option<String>,
    pub device_authorization_endpoint: Option<String>,
    token_endpoint_auth_methods_supported: Option<Vec<String>>,
    pub subject_types_supported: Option<Vec<String>>,
}

/// An error response (RFC 6749, section 5.2).
#[derive(Deserialize)]
pub(crate) struct Refusal {
    pub error: String,
    error_description: Option<String>,
}

impl From<Refusal> for Error {
    fn from(refusal: Refusal) -> Self {
        let detail =
            refusal.error_description.map(|text| format!(" ({text:.300})")).unwrap_or_default();
        let message =
            format!("the identity provider refused the request: {:.60}{detail}", refusal.error);
        Self::new(ErrorCode::Unauthenticated, message)
    }
}

pub(crate) struct Endpoints<'a> {
    pub metadata: Metadata,
    client: &'a Registration,
    http: Client,
}

impl<'a> Endpoints<'a> {
    pub async fn discover(client: &'a Registration) -> Result<Self, Error> {
        let http = client.reach.network().client_without_redirects().timeout(TIMEOUT).build();
        let mut this = Self { metadata: Metadata::default(), client, http: http.map_err(failed)? };
        let issuer = &client.provider.issuer;
        let url = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
        this.metadata = this.get(&url, None).await?;
        if this.metadata.issuer != *issuer {
            return Err(invalid(format!(
                "the identity provider's issuer is {:.200}, not {issuer}",
                this.metadata.issuer
            )));
        }
        Ok(this)
    }

    pub async fn get<T: DeserializeOwned>(
        &self,
        url: &str,
        token: Option<&str>,
    ) -> Result<T, Error> {
        let mut request = self.request(Method::GET, url)?;
        if let Some(token) = token {
            request = request.bearer_auth(token);
        }
        Ok(send(request, url).await??)
    }

    /// Posts a form with the client's credentials.
    pub async fn post<T: DeserializeOwned>(
        &self,
        url: &str,
        form: &[(&str, &str)],
    ) -> Result<Result<T, Refusal>, Error> {
        let mut request = self.request(Method::POST, url)?;
        let mut form = form.to_vec();
        let id = self.client.provider.client_id.as_str();
        let methods = self.metadata.token_endpoint_auth_methods_supported.as_ref();
        let has_basic = methods.is_none_or(|all| all.iter().any(|m| m == "client_secret_basic"));
        match self.client.secret.as_deref() {
            Some(secret) if has_basic => {
                let [id, secret] = [id, secret].map(|text| utf8_percent_encode(text, ENCODED));
                request = request.basic_auth(id, Some(secret));
            }
            secret => {
                form.retain(|(name, _)| *name != "client_id");
                form.push(("client_id", id));
                form.extend(secret.map(|secret| ("client_secret", secret)));
            }
        }
        send(request.form(&form), url).await
    }

    fn request(&self, method: Method, url: &str) -> Result<RequestBuilder, Error> {
        match self.client.reach.check_endpoint("identity provider", url) {
            Some(why) => Err(invalid(why)),
            None => Ok(self.http.request(method, url).header("accept", "application/json")),
        }
    }
}

async fn send<T: DeserializeOwned>(
    request: RequestBuilder,
    url: &str,
) -> Result<Result<T, Refusal>, Error> {
    let mut response = request.send().await.map_err(failed)?;
    let status = response.status();
    // The body may contain tokens, so no error quotes it.
    let unexpected = || {
        let message =
            format!("{url:.200} did not return a valid OpenID Connect response (HTTP {status})");
        Error::new(ErrorCode::Unavailable, message)
    };
    let mut body = Vec::new();
    while let Some(chunk) = response.chunk().await.map_err(failed)? {
        body.extend_from_slice(&chunk);
        if body.len() > MAX_RESPONSE_BYTES {
            return Err(unexpected());
        }
    }
    let parsed = match status.as_u16() {
        200 => serde_json::from_slice(&body).map(Ok).ok(),
        400..500 if status != 404 => serde_json::from_slice(&body).map(Err).ok(),
        _ => None,
    };
    parsed.ok_or_else(unexpected)
}

fn failed(e: reqwest::Error) -> Error {
    Error::new(
        ErrorCode::Unavailable,
        format!("cannot reach the identity provider: {}", causes(&e)),
    )
}
