//! Salesforce OAuth 2.0 authentication with client credentials, a refresh token or a JWT assertion.

use jsonwebtoken::{Algorithm, EncodingKey, Header};
use lakewright_connector::http::{RequestError, send};
use lakewright_connector::wording::Cause;
use lakewright_storage::clock::now_us;
use reqwest::{Client, Url};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::common::rotation::Credentials;
use crate::common::settings;

/// Assertion lifetime in seconds. Salesforce allows a few minutes.
const ASSERTION_TTL: i64 = 180;
const REFRESH_TOKEN: &str = "refresh_token";

/// The settings.
#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// The organisation's URL, such as `https://acme.my.salesforce.com`.
    pub url: String,
    client_id: String,
    client_secret: Option<String>,
    refresh_token: Option<String>,
    /// The subject of the JWT assertion.
    username: Option<String>,
    private_key: Option<String>,
    /// The version of the API.
    #[serde(default = "api_version")]
    pub api_version: String,
}

fn api_version() -> String {
    "62.0".to_owned()
}

/// Settings whose values are secrets.
pub const SECRETS: &[&str] = &["client_secret", REFRESH_TOKEN, "private_key"];

impl Config {
    /// Parses the settings not listed in `others`, returning all errors if they are invalid.
    pub fn parse(config: Value, others: &[&str]) -> Result<Self, Vec<String>> {
        let mut config: Self = settings::rest(config, others)?;
        config.url = config.url.trim_end_matches('/').to_owned();
        let is_url = Url::parse(&config.url)
            .is_ok_and(|url| url.has_host() && matches!(url.scheme(), "http" | "https"));
        let is_version = config.api_version.split_once('.').is_some_and(|(major, minor)| {
            major.parse::<u16>().is_ok_and(|n| n >= 47) && minor == "0"
        });
        let checks = [
            (
                !is_url,
                "url: must be the organisation's URL, such as https://acme.my.salesforce.com",
            ),
            (config.client_id.is_empty(), "client_id: must not be empty"),
            (!is_version, "api_version: must be 47.0 or later"),
            (
                config.private_key.is_some() && config.username.is_none(),
                "username: required with private_key",
            ),
        ];
        let wrong = checks.into_iter().filter(|(is_wrong, _)| *is_wrong);
        let errors: Vec<String> = wrong.map(|(_, why)| why.to_owned()).collect();
        if errors.is_empty() { Ok(config) } else { Err(errors) }
    }

    /// Builds the form parameters of the token request.
    fn grant(&self) -> Result<Vec<(&'static str, String)>, RequestError> {
        let id = self.client_id.clone();
        let secret = self.client_secret.clone().map(|secret| ("client_secret", secret));
        let mut grant = if let (Some(key), Some(user)) = (&self.private_key, &self.username) {
            let assertion = self.assertion(key, user)?;
            let kind = "urn:ietf:params:oauth:grant-type:jwt-bearer".to_owned();
            return Ok(vec![("grant_type", kind), ("assertion", assertion)]);
        } else if let Some(token) = &self.refresh_token {
            vec![("grant_type", "refresh_token".to_owned()), ("refresh_token", token.clone())]
        } else if secret.is_some() {
            vec![("grant_type", "client_credentials".to_owned())]
        } else {
            return Err(RequestError::fatal(
                "Salesforce requires client_secret, refresh_token or private_key",
            ));
        };
        grant.push(("client_id", id));
        grant.extend(secret);
        Ok(grant)
    }

    fn assertion(&self, key: &str, user: &str) -> Result<String, RequestError> {
        let refused = |e| RequestError::fatal(format!("private_key: not an RSA key in PEM: {e}"));
        let is_sandbox = [".sandbox.", ".scratch."].iter().any(|of| self.url.contains(of));
        let audience = if is_sandbox { "test" } else { "login" };
        let claims = json!({
            "iss": self.client_id,
            "sub": user,
            "aud": format!("https://{audience}.salesforce.com"),
            "exp": now_us() / 1_000_000 + ASSERTION_TTL,
        });
        let key = EncodingKey::from_rsa_pem(key.as_bytes()).map_err(refused)?;
        jsonwebtoken::encode(&Header::new(Algorithm::RS256), &claims, &key).map_err(refused)
    }
}

/// An authenticated session.
#[derive(Clone)]
pub struct Session {
    /// The bearer token.
    pub token: String,
    /// The organisation.
    pub organisation: String,
}

#[derive(Deserialize)]
struct TokenResponse {
    access_token: String,
    /// The successor of the refresh token, if the app rotates them.
    refresh_token: Option<String>,
    /// `https://login.salesforce.com/id/ORGANISATION/USER`
    id: String,
}

#[derive(Default, Deserialize)]
struct TokenError {
    #[serde(default)]
    error: String,
    #[serde(default)]
    error_description: String,
}

/// Requests an access token, and stores the new refresh token if Salesforce rotates it.
pub async fn log_in(
    client: &Client,
    config: &Config,
    credentials: &Credentials,
) -> Result<Session, RequestError> {
    if config.refresh_token.is_none() || config.private_key.is_some() {
        return session(request_token(client, config).await?);
    }
    let lease = credentials.lease().await.map_err(RequestError::Failed)?;
    let client = client.clone();
    let mut config = config.clone();
    let credentials = credentials.clone();
    // A separate task, so that a cancelled run does not discard the only valid token.
    let login = tokio::spawn(async move {
        let stored = credentials.read(REFRESH_TOKEN).map_err(RequestError::Failed)?;
        config.refresh_token = stored.or(config.refresh_token.take());
        let mut granted = request_token(&client, &config).await?;
        let new = granted.refresh_token.take().filter(|new| !new.is_empty());
        if let Some(new) = new.filter(|new| Some(new) != config.refresh_token.as_ref()) {
            credentials
                .update(REFRESH_TOKEN, |_| new.clone())
                .await
                .map_err(RequestError::Failed)?;
        }
        drop(lease);
        session(granted)
    });
    login.await.map_err(|e| RequestError::retry(format!("the Salesforce login stopped: {e}")))?
}

async fn request_token(client: &Client, config: &Config) -> Result<TokenResponse, RequestError> {
    let request = client.post(format!("{}/services/oauth2/token", config.url));
    let response = send(request.form(&config.grant()?)).await?;
    if !response.status.is_success() {
        let TokenError { error, error_description } = response.json().unwrap_or_default();
        let why =
            format!("Salesforce login failed ({}): {error} {error_description}", response.status);
        let is_transient = Cause::LoginThrottled.is_in(&why);
        let is_ours =
            response.status.is_client_error() && !response.is_transient() && !is_transient;
        return Err(if is_ours { RequestError::fatal(why) } else { RequestError::retry(why) });
    }
    response.json()
}

fn session(granted: TokenResponse) -> Result<Session, RequestError> {
    let mut parts = granted.id.rsplit('/');
    let organisation = parts.nth(1).filter(|org| org.starts_with("00D")).map(str::to_owned);
    Ok(Session {
        token: granted.access_token,
        organisation: organisation
            .ok_or_else(|| RequestError::fatal("Salesforce returned no organisation ID"))?,
    })
}
