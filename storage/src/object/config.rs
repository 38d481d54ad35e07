//! Object store location, credentials and timeouts.

use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use lakewright_proto::{Error, ErrorCode};
use object_store::aws::AwsCredentialProvider;
use serde::{Deserialize, Serialize};

use crate::network::NetworkPolicy;

/// Credentials that are renewed, such as those of an assumed role.
#[derive(Clone)]
pub struct StoreIdentity(pub AwsCredentialProvider);

impl PartialEq for StoreIdentity {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl Eq for StoreIdentity {}

/// The object store's settings. Unknown keys are refused.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct StoreConfig {
    /// `file:///absolute/directory` or `s3://bucket/prefix`.
    pub url: String,
    /// S3 only: the server's address, for servers other than AWS.
    pub endpoint: Option<String>,
    /// S3 only: the bucket's region.
    pub region: String,
    /// S3 only: the access key. Defaults to environment or instance credentials.
    pub access_key_id: Option<String>,
    /// S3 only: the secret of `access_key_id`. Never printed.
    pub secret_access_key: Option<String>,
    /// S3 only: replaces the keys. Set by the caller, never by the configuration.
    #[serde(skip)]
    pub identity: Option<StoreIdentity>,
    /// S3 only: the KMS key that encrypts new objects.
    pub kms_key_id: Option<String>,
    /// S3 only: permit an `http://` endpoint.
    pub allow_http: bool,
    /// S3 only: use virtual-hosted requests. `endpoint` may include or omit the bucket name.
    pub virtual_hosted: bool,
    /// S3 only: send a checksum with each upload, which Object Lock requires.
    pub checksums: bool,
    /// S3 only: the network policy for `endpoint`. Set by the caller, never by the configuration.
    #[serde(skip)]
    pub reach: NetworkPolicy,
    /// Seconds to wait for a connection.
    pub connect_timeout_s: u64,
    /// Seconds to wait for one request.
    pub request_timeout_s: u64,
    /// Seconds after which retries stop. The default tolerates a 90-second outage.
    pub retry_timeout_s: u64,
}

impl Default for StoreConfig {
    fn default() -> Self {
        Self {
            url: String::new(),
            endpoint: None,
            region: "us-east-1".to_owned(),
            access_key_id: None,
            secret_access_key: None,
            identity: None,
            kms_key_id: None,
            allow_http: false,
            virtual_hosted: false,
            checksums: true,
            reach: NetworkPolicy::Private,
            connect_timeout_s: 5,
            request_timeout_s: 30,
            retry_timeout_s: 90,
        }
    }
}

impl fmt::Debug for StoreConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("StoreConfig")
            .field("url", &self.url)
            .field("endpoint", &self.endpoint)
            .field("region", &self.region)
            .field("access_key_id", &self.access_key_id)
            .field("secret_access_key", &self.secret_access_key.as_ref().map(|_| "***"))
            .finish_non_exhaustive()
    }
}

/// A parsed store URL.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StoreUrl {
    /// An absolute directory.
    Local(PathBuf),
    /// A bucket and an optional key prefix without leading or trailing slashes.
    S3 {
        /// The bucket.
        bucket: String,
        /// The prefix.
        prefix: String,
    },
}

impl fmt::Display for StoreUrl {
    /// Formats the URL without a trailing slash.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Local(dir) => {
                write!(f, "file://{}", dir.display().to_string().trim_end_matches('/'))
            }
            Self::S3 { bucket, prefix } if prefix.is_empty() => write!(f, "s3://{bucket}"),
            Self::S3 { bucket, prefix } => write!(f, "s3://{bucket}/{prefix}"),
        }
    }
}

impl StoreUrl {
    /// Reads `file:///dir`, a plain absolute path, or `s3://bucket/prefix`.
    pub fn parse(url: &str) -> Result<Self, Error> {
        let refuse = |why: &str| {
            Err(Error::new(
                ErrorCode::InvalidArgument,
                format!(
                    "invalid store URL {url:?}: {why}; use file:///absolute/directory or \
                     s3://bucket/prefix"
                ),
            ))
        };
        if let Some(rest) = url.strip_prefix("s3://") {
            let (bucket, prefix) = rest.split_once('/').unwrap_or((rest, ""));
            if bucket.is_empty() {
                return refuse("the bucket name is missing");
            }
            let prefix = prefix.trim_matches('/');
            if prefix.split('/').any(|p| p == "." || p == "..") {
                return refuse("'.' and '..' are not allowed in the prefix");
            }
            return Ok(Self::S3 { bucket: bucket.to_owned(), prefix: prefix.to_owned() });
        }
        let path = match url.strip_prefix("file://") {
            Some(p) => p,
            None if url.contains("://") => return refuse("only file and s3 are supported"),
            None => url,
        };
        if !path.starts_with('/') {
            return refuse("the directory must be absolute");
        }
        Ok(Self::Local(PathBuf::from(path)))
    }
}

impl StoreConfig {
    /// The settings of a local directory.
    pub fn local(dir: impl AsRef<std::path::Path>) -> Self {
        Self { url: format!("file://{}", dir.as_ref().display()), ..Self::default() }
    }

    /// Validates the settings and returns a message for each error.
    pub fn check(&self) -> Vec<String> {
        let mut errors = Vec::new();
        match StoreUrl::parse(&self.url) {
            Err(e) => errors.push(format!("url: {}", e.message)),
            Ok(StoreUrl::Local(_)) => {
                if self.endpoint.is_some()
                    || self.access_key_id.is_some()
                    || self.secret_access_key.is_some()
                {
                    errors.push("endpoint, access_key_id and secret_access_key are for s3:// only; remove them".to_owned());
                }
            }
            Ok(StoreUrl::S3 { .. }) => {}
        }
        if self.access_key_id.is_some() != self.secret_access_key.is_some() {
            errors.push("access_key_id and secret_access_key must be set together".to_owned());
        }
        if let Some(e) = &self.endpoint {
            if !e.starts_with("http://") && !e.starts_with("https://") {
                errors.push(format!("endpoint: {e:?} must start with http:// or https://"));
            }
            if e.starts_with("http://") && !self.allow_http {
                errors.push(format!(
                    "endpoint: {e:?} is not encrypted; use https:// or set allow_http = true"
                ));
            }
        }
        if self.region.is_empty() {
            errors.push("region: must not be empty".to_owned());
        }
        for (key, v) in [
            ("connect_timeout_s", self.connect_timeout_s),
            ("request_timeout_s", self.request_timeout_s),
            ("retry_timeout_s", self.retry_timeout_s),
        ] {
            // Credentials and signatures of a retried request are not renewed: five minutes is the
            // ceiling.
            if v == 0 || v > 300 {
                errors.push(format!("{key}: must be between 1 and 300 seconds, got {v}"));
            }
        }
        errors
    }

    /// Returns whether the network policy must be enforced. Default AWS endpoints are exempt
    /// because they can have private addresses in a VPC.
    pub(super) fn is_confined(&self) -> bool {
        self.reach != NetworkPolicy::Private && self.endpoint.is_some()
    }

    pub(crate) fn connect_timeout(&self) -> Duration {
        Duration::from_secs(self.connect_timeout_s)
    }

    pub(crate) fn retry_timeout(&self) -> Duration {
        Duration::from_secs(self.retry_timeout_s)
    }

    pub(crate) fn request_timeout(&self) -> Duration {
        Duration::from_secs(self.request_timeout_s)
    }
}
