//! AWS Signature Version 4 for the services that are called without an SDK.

use std::time::{Duration, SystemTime};

use aws_credential_types::Credentials;
use aws_sigv4::http_request::{
    PayloadChecksumKind, SignableBody, SignableRequest, SignatureLocation, SigningInstructions,
    SigningSettings, sign,
};
use aws_sigv4::sign::v4;
use lakewright_proto::{Error, ErrorCode};
use object_store::aws::AwsCredential;
use reqwest::{Method, Request, RequestBuilder, Url};

/// The lifetime of an RDS authentication token.
const TOKEN_LIFETIME: Duration = Duration::from_secs(900);

/// Signs requests. Its credentials are not renewed, so it must be short-lived.
pub struct Signer {
    pub(super) credentials: Credentials,
    pub(super) region: String,
}

impl Signer {
    /// Uses the node's own credentials.
    pub fn of_node(credential: &AwsCredential, region: &str) -> Self {
        let credentials = Credentials::new(
            &credential.key_id,
            &credential.secret_key,
            credential.token.clone(),
            None,
            "node",
        );
        Self { credentials, region: region.to_owned() }
    }

    /// Returns the password for IAM authentication to an RDS database.
    pub fn database_token(&self, host: &str, port: u16, user: &str) -> Result<String, Error> {
        let query = [("Action", "connect"), ("DBUser", user)];
        let mut url = Url::parse_with_params(&format!("https://{host}:{port}/"), query)
            .map_err(|e| failed(&e))?;
        let mut settings = SigningSettings::default();
        settings.signature_location = SignatureLocation::QueryParams;
        settings.expires_in = Some(TOKEN_LIFETIME);
        let signed =
            self.instructions("rds-db", &Request::new(Method::GET, url.clone()), settings)?;
        for (name, value) in signed.params() {
            url.query_pairs_mut().append_pair(name, value);
        }
        Ok(url.as_str().trim_start_matches("https://").replace('+', "%20"))
    }

    /// Adds the signature headers to a complete request.
    pub fn sign(&self, service: &str, request: RequestBuilder) -> Result<RequestBuilder, Error> {
        let (client, request) = request.build_split();
        let request = request.map_err(|e| failed(&e))?;
        let mut settings = SigningSettings::default();
        settings.payload_checksum_kind = PayloadChecksumKind::XAmzSha256;
        let signed = self.instructions(service, &request, settings)?;
        let request = RequestBuilder::from_parts(client, request);
        Ok(signed.headers().fold(request, |r, (name, value)| r.header(name, value)))
    }

    fn instructions(
        &self,
        service: &str,
        request: &Request,
        settings: SigningSettings,
    ) -> Result<SigningInstructions, Error> {
        let identity = self.credentials.clone().into();
        let params = v4::SigningParams::builder()
            .identity(&identity)
            .region(&self.region)
            .name(service)
            .time(SystemTime::now())
            .settings(settings)
            .build()
            .map_err(|e| failed(&e))?;
        let body = request.body().and_then(reqwest::Body::as_bytes).unwrap_or_default();
        let method = request.method().as_str();
        let url = request.url().as_str();
        let headers = request
            .headers()
            .iter()
            .filter_map(|(name, value)| Some((name.as_str(), value.to_str().ok()?)));
        let signed = SignableRequest::new(method, url, headers, SignableBody::Bytes(body))
            .and_then(|signable| sign(signable, &params.into()))
            .map_err(|e| failed(&e))?;
        Ok(signed.into_parts().0)
    }
}

fn failed(e: &(dyn std::error::Error + 'static)) -> Error {
    Error::new(
        ErrorCode::Unavailable,
        format!("cannot sign the request: {}", crate::http::causes(e)),
    )
}
