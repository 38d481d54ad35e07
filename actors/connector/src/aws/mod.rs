//! AWS authentication: static keys or the default credential chain, an optional role, and account
//! lookup.

pub mod clock;
pub mod identity;
pub mod secrets;
pub mod signing;

use std::sync::Arc;
use std::time::Duration;

use aws_config::retry::RetryConfig;
use aws_config::sts::AssumeRoleProvider;
use aws_config::timeout::TimeoutConfig;
use aws_config::{BehaviorVersion, ConfigLoader, Region, SdkConfig};
use aws_sdk_sts::config::interceptors::AfterDeserializationInterceptorContextRef;
use aws_sdk_sts::config::{
    ConfigBag, Credentials, Intercept, RuntimeComponents, SharedCredentialsProvider,
};
use aws_sdk_sts::error::{BoxError, ProvideErrorMetadata, SdkError};
use aws_sdk_sts::operation::assume_role::AssumeRoleError;
use bytes::Bytes;
use lakewright_proto::{Error, TenantId, boxed, invalid};
use lakewright_storage::network::NetworkPolicy;
use parking_lot::Mutex;
use reqwest::Url;
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

use crate::access::{SourceReach, external_id};
use crate::http::causes;
use crate::{SourceError, settings};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Leaves room for a 20 s SQS long poll.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);
const SESSION: &str = "lakewright";

/// The message for a request that could not be signed.
const NO_CREDENTIALS: &str = "no usable AWS credentials; set access_key_id and secret_access_key on the connector, or give \
     the node credentials (AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile, or an instance \
     role)";

/// Settings whose values are secrets.
pub const SECRETS: &[&str] = &["secret_access_key", "session_token", "external_id"];

/// The settings of [`Access`].
pub const SETTINGS: [&str; 8] = [
    "region",
    "endpoint_url",
    "sts_endpoint_url",
    "access_key_id",
    "secret_access_key",
    "session_token",
    "role_arn",
    "external_id",
];

/// Parses the settings that remain after [`Access`] has removed its own.
///
/// # Errors
/// Fails if a setting is unknown or invalid.
pub fn rest<T: DeserializeOwned>(config: Value) -> Result<T, Vec<String>> {
    settings::rest(config, &SETTINGS)
}

/// A connector's AWS connection settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Access {
    /// The region of the service.
    pub region: String,
    /// A custom service endpoint.
    pub endpoint_url: Option<String>,
    /// A custom STS endpoint.
    pub sts_endpoint_url: Option<String>,
    /// The access key ID, secret and session token, or `None` for the default credential chain.
    pub keys: Option<(String, String, Option<String>)>,
    /// The role to assume and its external ID.
    pub role: Option<(String, Option<String>)>,
}

impl Access {
    /// Removes the AWS settings from `config` and appends any problems to `errors`. Secrets may be
    /// absent if they are already encrypted.
    pub fn take(config: &mut Map<String, Value>, errors: &mut Vec<String>) -> Self {
        let mut text = |key: &str| settings::text(config, key, errors);
        let region = text("region").unwrap_or_else(|| "us-east-1".to_owned());
        let [endpoint_url, sts_endpoint_url] = ["endpoint_url", "sts_endpoint_url"].map(&mut text);
        let [id, secret, token] =
            ["access_key_id", "secret_access_key", "session_token"].map(&mut text);
        let [role, external_id] = ["role_arn", "external_id"].map(&mut text);
        let is_url = |t: &Option<String>| {
            t.as_deref().is_none_or(|u| u.starts_with("http://") || u.starts_with("https://"))
        };
        let checks = [
            (region.is_empty(), "region: must not be empty"),
            (!is_url(&endpoint_url), "endpoint_url: must start with http:// or https://"),
            (!is_url(&sts_endpoint_url), "sts_endpoint_url: must start with http:// or https://"),
            (
                secret.is_some() && id.is_none(),
                "access_key_id: required with secret_access_key; omit both to use the default AWS \
                 credential chain",
            ),
            (
                role.as_deref().is_some_and(|r| !r.starts_with("arn:")),
                "role_arn: must be an ARN, such as arn:aws:iam::111111111111:role/lakewright",
            ),
            (external_id.is_some() && role.is_none(), "external_id: requires role_arn"),
        ];
        let wrong = checks.into_iter().filter(|(is_wrong, _)| *is_wrong);
        errors.extend(wrong.map(|(_, why)| why.to_owned()));
        Self {
            region,
            endpoint_url,
            sts_endpoint_url,
            keys: id.map(|id| (id, secret.unwrap_or_default(), token)),
            role: role.map(|role| (role, external_id)),
        }
    }

    /// Parses and checks the AWS settings that a sink keeps as JSON in its secret.
    pub fn from_secret(secret: &str, tenant: TenantId, reach: &SourceReach) -> Result<Self, Error> {
        // The parser's message could quote the secret.
        let mut settings: Map<String, Value> = serde_json::from_str(secret)
            .map_err(|_| invalid("secret: AWS settings must be a JSON object"))?;
        let mut errors = Vec::new();
        let access = Self::take_regional(&mut settings, &mut errors);
        errors.extend(settings.keys().map(|key| format!("{key}: unknown setting")));
        errors.extend(access.check_access(tenant, reach, false));
        match errors.is_empty() {
            true => Ok(access),
            false => Err(invalid(format!("secret: {}", errors.join("; ")))),
        }
    }

    /// Like [`Self::take`], without a default region.
    pub fn take_regional(config: &mut Map<String, Value>, errors: &mut Vec<String>) -> Self {
        if !config.contains_key("region") {
            errors.push("region: required, because it is part of the signature".to_owned());
        }
        Self::take(config, errors)
    }

    /// Returns access policy violations. Set `calls_sts` if STS is called even without a role.
    pub fn check_access(
        &self,
        tenant: TenantId,
        reach: &SourceReach,
        calls_sts: bool,
    ) -> Vec<String> {
        let endpoints =
            [("endpoint_url", &self.endpoint_url), ("sts_endpoint_url", &self.sts_endpoint_url)];
        let mut out: Vec<String> = endpoints
            .iter()
            .filter_map(|(key, url)| url.as_deref().and_then(|u| reach.check_endpoint(key, u)))
            .collect();
        let is_sts_of_aws = self.sts_endpoint_url.is_none() && (calls_sts || self.role.is_some());
        if self.endpoint_url.is_none() || is_sts_of_aws {
            out.extend(SourceReach::check_region(&self.region));
        }
        match (&self.keys, &self.role) {
            (Some(_), _) => {}
            (None, None) => out.extend(reach.check_credentials("access_key_id")),
            // The node assumes the role, so the external ID must prove that the tenant owns it.
            (None, Some((role, id))) => {
                out.extend(reach.check_role(role));
                let wanted = external_id(tenant);
                if id.as_deref() != Some(&wanted) {
                    out.push(format!(
                        "external_id: must be {wanted:?}, here and in the role's trust \
                         policy, because a connector without access keys assumes the role with \
                         the node's credentials"
                    ));
                }
            }
        }
        out
    }

    fn loader(&self) -> ConfigLoader {
        aws_config::defaults(BehaviorVersion::latest())
            .region(Region::new(self.region.clone()))
            // AWS's own endpoints can have private addresses in a VPC.
            .http_client(NetworkPolicy::Private.aws_client())
            .retry_config(RetryConfig::disabled())
            .timeout_config(
                TimeoutConfig::builder()
                    .connect_timeout(CONNECT_TIMEOUT)
                    .operation_attempt_timeout(REQUEST_TIMEOUT)
                    .build(),
            )
    }

    /// Builds an SDK configuration with credentials and without retries.
    #[boxed]
    pub async fn sdk_config(&self, network: NetworkPolicy) -> SdkConfig {
        let mut loader = self.loader();
        if let Some((id, secret, token)) = &self.keys {
            loader = loader.credentials_provider(Credentials::new(
                id,
                secret,
                token.clone(),
                None,
                "connector configuration",
            ));
        }
        let base = Box::pin(loader.load()).await;
        let Some((role, external_id)) = &self.role else { return base };
        let sts = self.at(self.sts_endpoint_url.as_deref(), &base, network).await;
        let mut provider = AssumeRoleProvider::builder(role).session_name(SESSION).configure(&sts);
        if let Some(id) = external_id {
            provider = provider.external_id(id);
        }
        let provider = SharedCredentialsProvider::new(provider.build().await);
        base.into_builder().credentials_provider(provider).build()
    }

    /// Builds the SDK configuration for service clients, with standard retries.
    #[boxed]
    pub async fn service_config(&self, network: NetworkPolicy) -> SdkConfig {
        let sdk = self.sdk_config(network).await;
        let config = self.at(self.endpoint_url.as_deref(), &sdk, network).await;
        config.into_builder().retry_config(RetryConfig::standard()).build()
    }

    /// Looks up the account of the credentials with STS.
    #[boxed]
    pub async fn account_id(
        &self,
        sdk: &SdkConfig,
        network: NetworkPolicy,
    ) -> Result<String, SourceError> {
        let sts = self.at(self.sts_endpoint_url.as_deref(), sdk, network).await;
        let response = aws_sdk_sts::Client::new(&sts).get_caller_identity().send().await;
        let identity = response.map_err(|e| {
            let why = describe_error(&e);
            let why = if clock::is_skew_error(&why) { clock::explain(&why) } else { why };
            source_error(
                &e,
                format!(
                    "cannot determine the AWS account because sts:GetCallerIdentity failed: {why}"
                ),
            )
        })?;
        let account = identity.account().filter(|a| !a.is_empty());
        account
            .map(str::to_owned)
            .ok_or_else(|| SourceError::Fatal("sts:GetCallerIdentity returned no account".into()))
    }

    /// Returns a configuration with the credentials of `sdk` and a tenant's endpoint. Only an
    /// endpoint that is given to the loader takes precedence over the node's `AWS_ENDPOINT_URL`.
    async fn at(&self, url: Option<&str>, sdk: &SdkConfig, network: NetworkPolicy) -> SdkConfig {
        let Some(url) = url else { return sdk.clone() };
        let loading = Box::pin(self.loader().no_credentials().endpoint_url(url).load());
        let mut config = loading.await.into_builder().http_client(network.aws_client());
        config.set_credentials_provider(sdk.credentials_provider());
        config.set_identity_cache(sdk.identity_cache());
        config.build()
    }
}

/// Classifies a failed call. It is fatal only if the service rejected the request itself.
pub fn source_error<E>(e: &SdkError<E>, message: String) -> SourceError
where
    E: ProvideErrorMetadata + std::error::Error + 'static,
{
    match is_rejection(e) {
        true => SourceError::fatal(message),
        false => SourceError::retry(message, is_persistent(e)),
    }
}

fn is_rejection<E: ProvideErrorMetadata>(e: &SdkError<E>) -> bool {
    // AWS also reports these temporary conditions with status 400 or 403.
    const TEMPORARY: [&str; 5] = ["Throttl", "Expired", "Exceeded", "OverLimit", "InUse"];
    let status = e.raw_response().map(|response| response.status().as_u16());
    !matches!(status, None | Some(..400 | 408 | 429 | 500..))
        && !e.code().is_some_and(|code| TEMPORARY.iter().any(|part| code.contains(part)))
}

/// Returns whether the request, its role or the server's certificate was rejected.
pub fn is_persistent<E>(e: &SdkError<E>) -> bool
where
    E: ProvideErrorMetadata + std::error::Error + 'static,
{
    let is_rejected = is_rejection(e) || role_error(e).is_some_and(is_rejection);
    is_rejected && !clock::is_skew_error(&causes(e)) || crate::http::is_tls_mismatch(e)
}

/// Finds a failed `AssumeRole` call among an error's causes.
fn role_error<'a>(
    e: &'a (dyn std::error::Error + 'static),
) -> Option<&'a SdkError<AssumeRoleError>> {
    std::iter::successors(Some(e), |e| e.source()).find_map(|cause| cause.downcast_ref())
}

/// An unparsed response.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Response {
    /// JSON.
    pub body: Bytes,
    /// The source's id of the request.
    pub request_id: Option<String>,
}

/// Captures a raw response body, because the SDK drops unknown fields when it deserializes.
#[derive(Clone, Debug, Default)]
pub struct Capture(Arc<Mutex<Response>>);

impl Capture {
    /// Removes and returns the captured response.
    pub fn take(&self) -> Response {
        std::mem::take(&mut *self.0.lock())
    }
}

impl Intercept for Capture {
    fn name(&self) -> &'static str {
        "Capture"
    }

    fn read_after_deserialization(
        &self,
        context: &AfterDeserializationInterceptorContextRef<'_>,
        _: &RuntimeComponents,
        _: &mut ConfigBag,
    ) -> Result<(), BoxError> {
        let response = context.response();
        let body = response.body().bytes().filter(|_| response.status().is_success());
        let request_id = response.headers().get("x-amzn-requestid").map(str::to_owned);
        *self.0.lock() =
            Response { body: body.map(Bytes::copy_from_slice).unwrap_or_default(), request_id };
        Ok(())
    }
}

/// Returns whether the request could not be signed.
pub fn is_credentials_error<E>(e: &SdkError<E>) -> bool {
    match e {
        SdkError::DispatchFailure(d) => d.as_connector_error().is_none_or(|c| c.is_user()),
        SdkError::ConstructionFailure(_) => true,
        _ => false,
    }
}

/// Describes a failed call, with a remedy if one is known.
pub fn describe_error<E: std::error::Error + 'static>(e: &SdkError<E>) -> String {
    if is_credentials_error(e) { format!("{NO_CREDENTIALS} ({})", causes(e)) } else { causes(e) }
}

/// Returns the reason that AWS gives beside the message of a denial, as a suffix for that message.
pub fn denial_reason<E: ProvideErrorMetadata>(
    e: &SdkError<E>,
    decode: impl FnOnce(&[u8]) -> Option<Value>,
) -> String {
    let response = e.raw_response().filter(|_| e.code() == Some("AccessDeniedException"));
    let body = response.and_then(|r| r.body().bytes()).and_then(decode).unwrap_or_default();
    let reason = body["Reason"].as_str().or(body["reason"].as_str());
    reason.map(|reason| format!(" (reason: {reason})")).unwrap_or_default()
}

/// Returns the error message for credentials that do not match the configured account.
pub fn account_mismatch(configured: &str, actual: &str) -> String {
    format!(
        "account_id: {configured} does not match the credentials, which belong to account {actual}; \
         correct one of them, because quotas and record keys are per account"
    )
}

/// Derives the region or endpoint from a queue URL.
pub fn apply_queue_url(access: &mut Access, queue: &str) -> Result<(), String> {
    let url = Url::parse(queue).map_err(|e| e.to_string())?;
    let host = url.host_str().unwrap_or_default();
    match host.strip_prefix("sqs.").and_then(|rest| rest.strip_suffix(".amazonaws.com")) {
        Some(region) => access.region = region.to_owned(),
        // An SQS-compatible server.
        None if access.endpoint_url.is_none() => {
            access.endpoint_url = Some(url.origin().ascii_serialization());
        }
        None => {}
    }
    Ok(())
}
