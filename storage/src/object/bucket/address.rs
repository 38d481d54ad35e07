//! Virtual-hosted and path-style bucket addressing.

use std::net::Ipv4Addr;

use object_store::aws::{AmazonS3Builder, AmazonS3ConfigKey};

use crate::object::config::StoreConfig;

/// A normalized bucket endpoint. Users may include or omit the bucket name. For virtual-hosted
/// requests, `object_store` needs it in the endpoint, whereas the AWS SDK adds it.
#[derive(Debug, PartialEq, Eq)]
pub struct Address {
    /// The endpoint without the bucket name, or `None` for the regional AWS endpoint.
    pub endpoint: Option<String>,
    /// Whether requests are virtual-hosted.
    pub in_host: bool,
}

impl Address {
    /// Derives the address from the settings.
    pub fn of(config: &StoreConfig, bucket: &str) -> Self {
        let Some(endpoint) = config.endpoint.clone().or_else(|| of_environment(config)) else {
            return Self {
                endpoint: None,
                in_host: config.virtual_hosted && !bucket.contains('.'),
            };
        };
        let endpoint = endpoint.trim_end_matches('/');
        let in_path = |endpoint: &str| Self { endpoint: Some(endpoint.to_owned()), in_host: false };
        let Some((scheme, rest)) = endpoint.split_once("://").filter(|_| config.virtual_hosted)
        else {
            return in_path(endpoint);
        };
        if let Some(endpoint) = endpoint
            .strip_suffix(bucket)
            .and_then(|e| e.strip_suffix('/'))
            .filter(|_| rest.contains('/'))
        {
            return in_path(endpoint);
        }
        let rest = rest.strip_prefix(bucket).and_then(|r| r.strip_prefix('.')).unwrap_or(rest);
        let host = rest.split(['/', ':']).next().unwrap_or_default();
        // Like AWS clients, use path style for IP addresses and for dotted names, which wildcard
        // certificates do not cover.
        if rest.starts_with('[')
            || host.parse::<Ipv4Addr>().is_ok()
            || (bucket.contains('.') && scheme == "https")
        {
            return in_path(&format!("{scheme}://{rest}"));
        }
        Self { endpoint: Some(format!("{scheme}://{rest}")), in_host: true }
    }

    /// Returns the endpoint in the form that `object_store` expects.
    pub fn with_bucket(&self, bucket: &str) -> Option<String> {
        let endpoint = self.endpoint.as_deref()?;
        Some(match endpoint.split_once("://") {
            Some((scheme, rest)) if self.in_host => format!("{scheme}://{bucket}.{rest}"),
            _ => endpoint.to_owned(),
        })
    }
}

/// Returns the environment's endpoint if credentials also come from the environment.
fn of_environment(config: &StoreConfig) -> Option<String> {
    let environment = config.access_key_id.is_none().then(AmazonS3Builder::from_env)?;
    let named = |key| environment.get_config_value(&key);
    named(AmazonS3ConfigKey::S3Endpoint).or_else(|| named(AmazonS3ConfigKey::Endpoint))
}

#[cfg(test)]
mod tests {
    //! Both clients use the same URL for every form of endpoint.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::time::Duration;

    use aws_sdk_s3::presigning::PresigningConfig;
    use object_store::signer::Signer as _;

    use super::*;
    use crate::object::bucket::s3;

    /// Returns the URLs that `object_store` and the AWS SDK use for object `a`.
    async fn request_urls(
        endpoint: Option<&str>,
        virtual_hosted: bool,
        bucket: &str,
    ) -> (String, String) {
        let config = StoreConfig {
            url: format!("s3://{bucket}"),
            endpoint: endpoint.map(str::to_owned),
            access_key_id: Some("k".into()),
            secret_access_key: Some("s".into()),
            region: "eu-central-1".into(),
            allow_http: true,
            virtual_hosted,
            ..StoreConfig::default()
        };
        assert_eq!(config.check(), Vec::<String>::new());
        let hour = Duration::from_secs(3_600);
        let store = s3::build(&config, bucket).unwrap();
        let mut first = store.signed_url("GET".parse().unwrap(), &"a".into(), hour).await.unwrap();
        first.set_query(None);
        let client = s3::client(&config, bucket, &store).await.unwrap();
        let second = client
            .get_object()
            .bucket(bucket)
            .key("a")
            .presigned(PresigningConfig::expires_in(hour).unwrap())
            .await
            .unwrap();
        (first.to_string(), second.uri().split('?').next().unwrap().to_owned())
    }

    #[tokio::test]
    async fn both_clients_use_the_expected_bucket_url() {
        for (endpoint, in_host, bucket, wanted) in [
            (Some("https://s3.example.com"), true, "lake", "https://lake.s3.example.com/a"),
            (Some("https://lake.s3.example.com"), true, "lake", "https://lake.s3.example.com/a"),
            (
                Some("https://lake.s3.example.com:8443/"),
                true,
                "lake",
                "https://lake.s3.example.com:8443/a",
            ),
            (Some("https://s3.example.com/lake"), true, "lake", "https://s3.example.com/lake/a"),
            (Some("https://s3.example.com"), false, "lake", "https://s3.example.com/lake/a"),
            (Some("https://s3.example.com/"), false, "lake", "https://s3.example.com/lake/a"),
            (Some("https://s3.example.com"), false, "s3", "https://s3.example.com/s3/a"),
            (Some("https://s3.example.com"), true, "my.lake", "https://s3.example.com/my.lake/a"),
            (Some("http://127.0.0.1:9000"), true, "lake", "http://127.0.0.1:9000/lake/a"),
            (Some("http://[::1]:9000"), true, "lake", "http://[::1]:9000/lake/a"),
            (None, true, "lake", "https://lake.s3.eu-central-1.amazonaws.com/a"),
            (None, false, "lake", "https://s3.eu-central-1.amazonaws.com/lake/a"),
            (None, true, "my.lake", "https://s3.eu-central-1.amazonaws.com/my.lake/a"),
        ] {
            let (by_store, by_sdk) = request_urls(endpoint, in_host, bucket).await;
            assert_eq!(
                (by_store.as_str(), by_sdk.as_str()),
                (wanted, wanted),
                "{endpoint:?} {in_host} {bucket}"
            );
        }
    }
}
