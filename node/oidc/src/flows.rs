//! Starts and completes the two flows.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use lakewright_proto::{Error, async_impl, invalid};
use lakewright_server::auth::oidc::{
    Grant, NO_DEVICE_FLOW, Progress, Registration, RelyingParty, Started,
};
use reqwest::Url;
use serde::Deserialize;
use serde_json::Value;
use sha2::{Digest as _, Sha256};

use crate::claims::{self, KeySet};
use crate::endpoints::Endpoints;

const DEVICE_GRANT: &str = "urn:ietf:params:oauth:grant-type:device_code";

#[derive(Deserialize)]
struct DeviceAuthorization {
    device_code: String,
    user_code: String,
    verification_uri_complete: Option<String>,
    verification_uri: Option<String>,
    /// The name in drafts of the standard.
    verification_url: Option<String>,
    interval: Option<u32>,
}

#[derive(Deserialize)]
struct Tokens {
    id_token: String,
    access_token: String,
}

/// Signs users in at any standard provider.
pub struct OidcClient;

#[async_impl]
impl RelyingParty for OidcClient {
    async fn check(&self, client: &Registration) -> Result<(), Error> {
        let endpoints = Endpoints::discover(client).await?;
        endpoints.get::<KeySet>(&endpoints.metadata.jwks_uri, None).await?;
        Ok(())
    }

    async fn begin(
        &self,
        client: &Registration,
        redirect_uri: Option<String>,
    ) -> Result<Started, Error> {
        let endpoints = Endpoints::discover(client).await?;
        let scope = client.provider.scopes.join(" ");
        let [state, nonce, verifier] =
            [(); 3].map(|()| URL_SAFE_NO_PAD.encode(rand::random::<[u8; 32]>()));
        let challenge = URL_SAFE_NO_PAD.encode(Sha256::digest(&verifier));
        let common = [
            ("client_id", client.provider.client_id.as_str()),
            ("scope", scope.as_str()),
            ("code_challenge", challenge.as_str()),
            ("code_challenge_method", "S256"),
        ];
        let Some(redirect_uri) = redirect_uri else {
            let started = begin_device(&endpoints, &common, verifier).await;
            return started.map_err(|e| e.because(NO_DEVICE_FLOW, &[]));
        };
        let mut url = page(&endpoints.metadata.authorization_endpoint)?;
        url.query_pairs_mut()
            .extend_pairs(common)
            .append_pair("response_type", "code")
            .append_pair("redirect_uri", &redirect_uri)
            .append_pair("state", &state)
            .append_pair("nonce", &nonce);
        let grant = Grant::Code { redirect_uri, state, nonce, verifier };
        Ok(Started { grant, url: url.into(), user_code: String::new(), interval_seconds: 0 })
    }

    async fn finish(
        &self,
        client: &Registration,
        grant: &Grant,
        code: &str,
    ) -> Result<Progress, Error> {
        let endpoints = Endpoints::discover(client).await?;
        let metadata = &endpoints.metadata;
        let provider = &client.provider;
        let (form, nonce) = match grant {
            Grant::Code { redirect_uri, nonce, verifier, .. } => {
                let form = vec![
                    ("grant_type", "authorization_code"),
                    ("code", code),
                    ("redirect_uri", redirect_uri.as_str()),
                    ("code_verifier", verifier.as_str()),
                ];
                (form, Some(nonce.as_str()))
            }
            Grant::Device { code, verifier } => {
                let form = vec![
                    ("grant_type", DEVICE_GRANT),
                    ("device_code", code.as_str()),
                    ("code_verifier", verifier.as_str()),
                ];
                (form, None)
            }
        };
        let tokens = match endpoints.post::<Tokens>(&metadata.token_endpoint, &form).await? {
            Ok(tokens) => tokens,
            Err(refusal) => {
                return match (grant, refusal.error.as_str()) {
                    (Grant::Device { .. }, "authorization_pending") => Ok(Progress::Pending),
                    (Grant::Device { .. }, "slow_down") => Ok(Progress::SlowDown),
                    // Entra ID starts the flow for a web client, and refuses it only here.
                    (Grant::Device { .. }, "invalid_client" | "unauthorized_client") => {
                        Err(Error::from(refusal).because(NO_DEVICE_FLOW, &[]))
                    }
                    _ => Err(refusal.into()),
                };
            }
        };
        let keys = endpoints.get(&metadata.jwks_uri, None).await?;
        let token = claims::verify(&tokens.id_token, keys, provider, nonce)?;
        let info: Value = match &metadata.userinfo_endpoint {
            Some(url) if !claims::is_complete(&token, provider) => {
                endpoints.get(url, Some(tokens.access_token.as_str())).await?
            }
            _ => token.clone(),
        };
        let is_public =
            metadata.subject_types_supported.as_ref().is_some_and(|all| *all == ["public"]);
        claims::person(&token, &info, provider, is_public).map(Progress::Done)
    }
}

async fn begin_device(
    endpoints: &Endpoints<'_>,
    form: &[(&str, &str)],
    verifier: String,
) -> Result<Started, Error> {
    let url = endpoints.metadata.device_authorization_endpoint.as_ref().ok_or_else(|| {
        invalid("the identity provider has no device flow; create a token in the console")
    })?;
    let device = endpoints.post::<DeviceAuthorization>(url, form).await??;
    let url =
        device.verification_uri_complete.or(device.verification_uri).or(device.verification_url);
    Ok(Started {
        grant: Grant::Device { code: device.device_code, verifier },
        url: page(&url.unwrap_or_default())?.into(),
        user_code: device.user_code,
        interval_seconds: device.interval.unwrap_or(5).max(1),
    })
}

/// Parses an address for the user's browser, where other schemes could run code.
fn page(url: &str) -> Result<Url, Error> {
    let url = Url::parse(url).ok().filter(|url| matches!(url.scheme(), "https" | "http"));
    url.ok_or_else(|| invalid("the identity provider's sign-in page is not an HTTP URL"))
}
