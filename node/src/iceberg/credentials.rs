//! Vends temporary read-only S3 credentials through STS. The node's own are never returned.

use std::collections::BTreeMap;
use std::time::Duration;

use aws_sdk_sts::config::retry::RetryConfig;
use aws_sdk_sts::config::timeout::TimeoutConfig;
use aws_sdk_sts::config::{BehaviorVersion, Credentials, Region};
use aws_sdk_sts::error::ProvideErrorMetadata as _;
use lakewright_proto::{Error, ErrorCode, TokenId};
use lakewright_server::auth::Principal;
use lakewright_server::config::Config;
use lakewright_server::options::store_config;
use lakewright_storage::cache::Cache;
use lakewright_storage::clock::cluster_us;
use lakewright_storage::network::NetworkPolicy;
use lakewright_storage::object::StoreUrl;
use lakewright_storage::object::bucket::address::Address;
use lakewright_storage::object::bucket::s3;
use object_store::aws::AwsCredentialProvider;

use super::policy;

/// The lifetime of vended credentials, which is AWS's maximum when one role assumes another.
const LIFETIME_S: i32 = 3_600;
/// The shortest session that STS grants.
const MIN_LIFETIME_S: i32 = 900;
/// How long credentials are reused. DuckDB requests them for every query.
const REUSE_US: i64 = 10 * 60 * 1_000_000;
/// The number of cached credentials.
const CACHE_ENTRIES: u64 = 1_024;
const TIMEOUT: Duration = Duration::from_secs(15);

/// Iceberg client properties.
pub(super) type Properties = BTreeMap<&'static str, String>;

/// Describes how clients reach the lake's files.
#[derive(Default)]
pub(super) struct StoreAccess {
    /// The bucket's address. It is empty for a local lake.
    pub(super) address: Properties,
    role: Option<ReaderRole>,
}

/// The role that the node assumes on behalf of clients.
struct ReaderRole {
    arn: String,
    region: String,
    sts_endpoint: Option<String>,
    is_aws: bool,
    node_provider: AwsCredentialProvider,
    /// Credentials and their time of issue, by token and URL.
    issued: Cache<(TokenId, String), (i64, Properties)>,
}

impl StoreAccess {
    /// Reads the settings without contacting the store.
    pub(super) fn new(config: &Config) -> Result<Self, Error> {
        let store = store_config(config);
        let rest = &config.iceberg_rest;
        let StoreUrl::S3 { bucket, .. } = StoreUrl::parse(&store.url)? else {
            return Ok(Self::default());
        };
        let Address { endpoint, in_host } = Address::of(&store, &bucket);
        let mut address = Properties::from([
            ("client.region", store.region.clone()),
            ("s3.region", store.region.clone()),
        ]);
        if let Some(endpoint) = rest.s3_endpoint.as_ref().or(endpoint.as_ref()) {
            address.insert("s3.endpoint", endpoint.clone());
            address.insert("s3.path-style-access", (!in_host).to_string());
        }
        let Some(arn) = rest.role_arn.clone() else { return Ok(Self { address, role: None }) };
        // S3-compatible servers provide STS at their S3 endpoint.
        let compatible = endpoint.filter(|url| !url.contains(".amazonaws.com"));
        let role = ReaderRole {
            arn,
            is_aws: compatible.is_none(),
            sts_endpoint: rest.sts_endpoint.clone().or(compatible),
            node_provider: s3::build(&store, &bucket)?.credentials().clone(),
            region: store.region,
            issued: Cache::new(CACHE_ENTRIES),
        };
        Ok(Self { address, role: Some(role) })
    }

    /// Returns the properties for reading below `url`, or `None` if no role is configured.
    pub(super) async fn vend(
        &self,
        caller: &Principal,
        url: &str,
    ) -> Result<Option<Properties>, Error> {
        let Some(role) = &self.role else { return Ok(None) };
        let key = (caller.token_id, url.to_owned());
        let now = cluster_us();
        if let Some((_, cached)) = role.issued.get(&key).filter(|(at, _)| now - at < REUSE_US) {
            return Ok(Some(cached));
        }
        let mut properties = Box::pin(role.assume(caller, url, now)).await?;
        properties.extend(self.address.clone());
        role.issued.put(key, (now, properties.clone()), 1);
        Ok(Some(properties))
    }
}

impl ReaderRole {
    async fn assume(&self, caller: &Principal, url: &str, now: i64) -> Result<Properties, Error> {
        let ends = caller.token_ends.filter(|end| end - now < i64::from(LIFETIME_S) * 1_000_000);
        let left = ends.and_then(|end| i32::try_from((end - now) / 1_000_000).ok());
        let request = self
            .client()
            .await?
            .assume_role()
            .role_arn(&self.arn)
            .role_session_name(format!("lakewright-{}", caller.user_id))
            .duration_seconds(left.unwrap_or(LIFETIME_S).max(MIN_LIFETIME_S))
            .policy(policy::read_only(url, &self.arn, self.is_aws, ends));
        // Only the code is reported, because the message can quote the signed request.
        let output =
            request.send().await.map_err(|e| failed(e.code().unwrap_or("no valid response")))?;
        let keys = output.credentials.ok_or_else(|| failed("no credentials in the response"))?;
        let expires_ms = ends.map_or(keys.expiration.secs().saturating_mul(1_000), |us| us / 1_000);
        Ok(Properties::from([
            ("s3.access-key-id", keys.access_key_id),
            ("s3.secret-access-key", keys.secret_access_key),
            ("s3.session-token", keys.session_token),
            ("s3.session-token-expires-at-ms", expires_ms.to_string()),
        ]))
    }

    async fn client(&self) -> Result<aws_sdk_sts::Client, Error> {
        let node_credentials = self
            .node_provider
            .get_credential()
            .await
            .map_err(|_| failed("the node has no credentials"))?;
        let node_credentials = Credentials::new(
            &node_credentials.key_id,
            &node_credentials.secret_key,
            node_credentials.token.clone(),
            None,
            "node",
        );
        let mut config = aws_sdk_sts::Config::builder()
            .behavior_version(BehaviorVersion::latest())
            .region(Region::new(self.region.clone()))
            .credentials_provider(node_credentials)
            .http_client(NetworkPolicy::Private.aws_client())
            .retry_config(RetryConfig::standard())
            .timeout_config(TimeoutConfig::builder().operation_timeout(TIMEOUT).build());
        config.set_endpoint_url(self.sts_endpoint.clone());
        Ok(aws_sdk_sts::Client::from_conf(config.build()))
    }
}

fn failed(cause: &str) -> Error {
    let message = format!(
        "cannot vend credentials because sts:AssumeRole failed ({cause}); check \
         iceberg_rest.role_arn, iceberg_rest.sts_endpoint and the role's trust policy"
    );
    tracing::warn!("{message}");
    Error::new(ErrorCode::Unavailable, message)
}
