//! Clients and startup checks for S3 and compatible servers.

use std::sync::Arc;
use std::time::Duration;

use aws_sdk_s3::config::timeout::TimeoutConfig;
use aws_sdk_s3::config::{BehaviorVersion, Credentials, Region};
use aws_sdk_s3::error::{ProvideErrorMetadata, SdkError};
use lakewright_proto::{Error, ErrorCode, boxed};
use object_store::aws::{AmazonS3, AmazonS3Builder, AmazonS3ConfigKey, Checksum, S3ConditionalPut};
use object_store::{BackoffConfig, Certificate, ClientOptions, RetryConfig};

use super::address::Address;
use super::cause::root_cause;
use super::http::{Connector, RestrictedConnector};
use super::lifecycle::{self, Lake};
use crate::error::{Result, StorageError};
use crate::network::{NetworkPolicy, Outbound};
use crate::object::config::StoreConfig;

/// The reason of an error about a bucket in another region. Its argument is that region.
pub const OTHER_REGION: &str = "bucket_in_other_region";

/// More retries than fit in the longest `retry_timeout_s` (about 140), so the timeout applies
/// first.
const MAX_RETRIES: usize = 200;

/// Returns the retry policy. Backoff grows from 100 ms to a twelfth of the timeout. The last
/// attempt follows the deadline, so it reaches a store that recovered just in time.
pub(crate) fn retries(config: &StoreConfig) -> RetryConfig {
    let retry_timeout = config.retry_timeout();
    // Delays are random between the initial one and `base` times the last, so 2 is too low.
    let backoff = BackoffConfig {
        init_backoff: Duration::from_millis(100),
        max_backoff: retry_timeout / 12,
        base: 4.0,
    };
    RetryConfig { backoff, max_retries: MAX_RETRIES, retry_timeout }
}

/// The bucket as an object store, with timeouts and bounded retries.
pub fn build(config: &StoreConfig, bucket: &str) -> Result<Arc<AmazonS3>> {
    let base = match (&config.identity, &config.access_key_id, &config.secret_access_key) {
        (Some(identity), ..) => AmazonS3Builder::new().with_credentials(Arc::clone(&identity.0)),
        (None, Some(id), Some(secret)) => {
            AmazonS3Builder::new().with_access_key_id(id).with_secret_access_key(secret)
        }
        _ => AmazonS3Builder::from_env(),
    };
    let address = Address::of(config, bucket);
    let client = client_options(config, &address)?;
    let mut b = with_encryption(base, config)?
        .with_bucket_name(bucket)
        .with_region(&config.region)
        .with_virtual_hosted_style_request(address.in_host)
        .with_allow_http(config.allow_http)
        .with_client_options(client)
        .with_http_connector(Connector::default())
        .with_retry(retries(config))
        .with_conditional_put(S3ConditionalPut::ETagMatch);
    if config.checksums {
        // The signature already needs this hash, so the checksum costs nothing.
        b = b.with_checksum_algorithm(Checksum::SHA256);
    }
    if config.is_confined() {
        // The network policy does not apply to fetching the node's credentials.
        let credentials = b.clone().build()?.credentials().clone();
        b = b.with_credentials(credentials).with_http_connector(RestrictedConnector::new(config)?);
    }
    if let Some(endpoint) = address.with_bucket(bucket) {
        // This key takes precedence over the environment.
        b = b.with_config(AmazonS3ConfigKey::S3Endpoint, endpoint);
    }
    Ok(Arc::new(b.build()?))
}

fn client_options(config: &StoreConfig, address: &Address) -> Result<ClientOptions> {
    let mut options = ClientOptions::new()
        .with_connect_timeout(config.connect_timeout())
        .with_timeout(config.request_timeout())
        .with_allow_http(config.allow_http);
    let outbound = Outbound::current();
    let is_plain = address.endpoint.as_ref().is_some_and(|url| url.starts_with("http://"));
    if let Some(proxy) = outbound.proxy_of(if is_plain { "http" } else { "https" }) {
        options = options
            .with_proxy_url(proxy.as_str())
            .with_proxy_excludes(outbound.exemptions().join(","));
    }
    let roots =
        Certificate::from_pem_bundle(outbound.ca.as_deref().unwrap_or_default().as_bytes())?;
    Ok(roots.into_iter().fold(options, ClientOptions::with_root_certificate))
}

/// Applies the encryption settings, wherever the credentials come from.
fn with_encryption(mut builder: AmazonS3Builder, config: &StoreConfig) -> Result<AmazonS3Builder> {
    for name in ["AWS_SERVER_SIDE_ENCRYPTION", "AWS_SSE_KMS_KEY_ID", "AWS_SSE_BUCKET_KEY_ENABLED"] {
        // An SSE-C key is also sent with reads, so it would reach the servers of tenants.
        if let Some(value) = std::env::var(name).ok().filter(|v| !v.is_empty() && v != "sse-c") {
            builder =
                builder.with_config(name.to_ascii_lowercase().parse::<AmazonS3ConfigKey>()?, value);
        }
    }
    Ok(match &config.kms_key_id {
        Some(key) => builder.with_sse_kms_encryption(key),
        None => builder,
    })
}

/// Recovers the coded error of a [`StoreConfig::identity`].
fn credentials_error(e: object_store::Error) -> StorageError {
    let inner =
        std::error::Error::source(&e).and_then(|cause| cause.downcast_ref::<Error>()).cloned();
    inner.map_or_else(|| e.into(), StorageError::from)
}

fn refuse(code: ErrorCode, message: String) -> Error {
    Error::new(code, message)
}

/// Returns an SDK client for operations that `object_store` lacks.
pub(crate) async fn client(
    config: &StoreConfig,
    bucket: &str,
    store: &AmazonS3,
) -> Result<aws_sdk_s3::Client> {
    let c = store.credentials().get_credential().await.map_err(credentials_error)?;
    let address = Address::of(config, bucket);
    let mut b = aws_sdk_s3::Config::builder()
        .behavior_version(BehaviorVersion::latest())
        .region(Region::new(config.region.clone()))
        .credentials_provider(Credentials::new(
            &c.key_id,
            &c.secret_key,
            c.token.clone(),
            None,
            "lakewright",
        ))
        .force_path_style(!address.in_host)
        .timeout_config(
            TimeoutConfig::builder()
                .connect_timeout(config.connect_timeout())
                .operation_timeout(config.request_timeout().saturating_mul(2))
                .build(),
        );
    if let Some(endpoint) = address.endpoint {
        b = b.endpoint_url(endpoint);
    }
    let policy = if config.is_confined() { config.reach } else { NetworkPolicy::Private };
    Ok(aws_sdk_s3::Client::from_conf(b.http_client(policy.aws_client()).build()))
}

/// Checks that the bucket exists and that the prefix can be listed. `HeadBucket` would need
/// permission to list the whole bucket.
pub async fn check_reachable(
    config: &StoreConfig,
    store: &AmazonS3,
    bucket: &str,
    prefix: &str,
) -> Result<()> {
    let client = client(config, bucket, store).await?;
    let folder = (!prefix.is_empty()).then(|| format!("{prefix}/"));
    let listing = client.list_objects_v2().bucket(bucket).set_prefix(folder).max_keys(1);
    if let Err(e) = listing.send().await {
        let status = e.raw_response().map(|r| r.status().as_u16());
        let region = e
            .raw_response()
            .and_then(|r| r.headers().get("x-amz-bucket-region"))
            .map(str::to_owned);
        return Err(bucket_error(bucket, config, status, region, &e).into());
    }
    Ok(())
}

/// Checks the bucket and its lifecycle rules, and returns any warnings.
#[boxed]
pub async fn check_bucket(
    config: &StoreConfig,
    store: &AmazonS3,
    bucket: &str,
    prefix: &str,
) -> Result<Vec<String>> {
    check_reachable(config, store, bucket, prefix).await?;
    let client = client(config, bucket, store).await?;
    let lake = Lake { bucket, prefix };
    let mut warnings = lifecycle::check(&client, &lake).await?;
    let versioning = lifecycle::versioning_warning(&client, &lake).await;
    warnings.extend(versioning.unwrap_or_else(|e| Some(e.message)));
    Ok(warnings)
}

fn bucket_error<E, R>(
    bucket: &str,
    config: &StoreConfig,
    status: Option<u16>,
    region: Option<String>,
    e: &SdkError<E, R>,
) -> Error
where
    E: ProvideErrorMetadata + std::error::Error + 'static,
    R: std::fmt::Debug,
{
    let whereabouts = config.endpoint.as_deref().unwrap_or("AWS");
    match (status, region) {
        (Some(404), _) => refuse(
            ErrorCode::NotFound,
            format!(
                "bucket {bucket} does not exist at {whereabouts}; create it or correct the url"
            ),
        ),
        (Some(301 | 400), Some(actual)) if actual != config.region => refuse(
            ErrorCode::InvalidArgument,
            format!(
                "bucket {bucket} is in region {actual}, not {}; set region = \"{actual}\"",
                config.region
            ),
        )
        .because(OTHER_REGION, &[&actual]),
        (Some(301), None) => refuse(
            ErrorCode::InvalidArgument,
            format!(
                "bucket {bucket} is not in region {}; set region to the bucket's region",
                config.region
            ),
        ),
        (Some(401 | 403), _) if config.identity.is_some() => refuse(
            ErrorCode::PermissionDenied,
            format!("access to bucket {bucket} is denied; allow s3:ListBucket and s3:GetObject"),
        ),
        (Some(401 | 403), _) => refuse(
            ErrorCode::PermissionDenied,
            format!(
                "access to bucket {bucket} at {whereabouts} is denied; check access_key_id, secret_access_key and the bucket's policy (s3:ListBucket, s3:GetObject, s3:PutObject, s3:DeleteObject)"
            ),
        ),
        (Some(code), _) => refuse(
            ErrorCode::Unavailable,
            format!(
                "bucket {bucket} at {whereabouts} returned HTTP {code} ({}); retry later",
                e.code().unwrap_or("no error code")
            ),
        ),
        (None, _) => refuse(
            ErrorCode::Unavailable,
            format!(
                "no response from {whereabouts} for bucket {bucket}: {}; check the endpoint and \
             the network",
                root_cause(e)
            ),
        ),
    }
}
