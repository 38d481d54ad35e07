//! AWS Signature Version 4 for the services that are called without an SDK.

use std::time::SystemTime;

use aws_credential_types::provider::ProvideCredentials as _;
use aws_credential_types::Credentials;
use aws_sigv4::http_request::{
    sign, PayloadChecksumKind, SignableBody, SignableRequest, SigningSettings,
};
use aws_sigv4::sign::v4;
use lakewright_proto::{invalid, Error, ErrorCode, TenantId};
use object_store::aws::AwsCredential;
use reqwest::RequestBuilder;
use serde_json::{Map, Value};

use super::Access;
use crate::access::SourceReach;

/// Signs requests. Its credentials are not renewed, so it must be short-lived.
pub struct Signer {
    credentials: Credentials,
    region: String,
}

impl Signer {
    /// Uses the node's own credentials.
    pub fn of_node(own: &AwsCredential, region: &str) -> Self {
        let credentials =
            Credentials::new(&own.key_id, &own.secret_key, own.token.clone(), None, "node");
        Self { credentials, region: region.to_owned() }
    }

    /// Resolves the credentials of a secret that holds a connector's AWS settings as JSON.
    pub async fn from_secret(
        secret: &str,
        tenant: TenantId,
        reach: &SourceReach,
    ) -> Result<Self, Error> {
        // The parser's message could quote the secret.
        let mut settings: Map<String, Value> = serde_json::from_str(secret)
            .map_err(|_| invalid("secret: AWS settings must be a JSON object"))?;
        let mut errors = Vec::new();
        if !settings.contains_key("region") {
            errors.push("region: required, because it is part of the signature".to_owned());
        }
        let access = Access::take(&mut settings, &mut errors);
        errors.extend(settings.keys().map(|key| format!("{key}: unknown setting")));
        errors.extend(access.check_access(tenant, reach, false));
        if !errors.is_empty() {
            return Err(invalid(format!("secret: {}", errors.join("; "))));
        }
        let provider = access.sdk_config(reach.network()).await.credentials_provider();
        let provider = provider.ok_or_else(|| invalid("secret: no AWS credentials"))?;
        let credentials = provider.provide_credentials().await.map_err(|e| failed(&e))?;
        Ok(Self { credentials, region: access.region })
    }

    /// Adds the signature headers to a complete request.
    pub fn sign(&self, service: &str, request: RequestBuilder) -> Result<RequestBuilder, Error> {
        let (client, request) = request.build_split();
        let request = request.map_err(|e| failed(&e))?;
        let identity = self.credentials.clone().into();
        let mut settings = SigningSettings::default();
        settings.payload_checksum_kind = PayloadChecksumKind::XAmzSha256;
        let params = v4::SigningParams::builder()
            .identity(&identity)
            .region(&self.region)
            .name(service)
            .time(SystemTime::now())
            .settings(settings)
            .build()
            .map_err(|e| failed(&e))?;
        let body = request.body().and_then(reqwest::Body::as_bytes).unwrap_or_default();
        let (method, url) = (request.method().as_str(), request.url().as_str());
        let headers = request
            .headers()
            .iter()
            .filter_map(|(name, value)| Some((name.as_str(), value.to_str().ok()?)));
        let signed = SignableRequest::new(method, url, headers, SignableBody::Bytes(body))
            .and_then(|signable| sign(signable, &params.into()))
            .map_err(|e| failed(&e))?;
        let request = RequestBuilder::from_parts(client, request);
        Ok(signed.output().headers().fold(request, |r, (name, value)| r.header(name, value)))
    }
}

fn failed(e: &(dyn std::error::Error + 'static)) -> Error {
    Error::new(
        ErrorCode::Unavailable,
        format!("cannot sign the request: {}", crate::http::causes(e)),
    )
}
