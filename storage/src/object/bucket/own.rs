//! Detects sources that point at the lake itself. A bucket can have many addresses, so this
//! compares normalized addresses and then looks for the cluster marker.

use lakewright_proto::{ClusterId, ErrorCode, boxed};
use object_store::path::Path;
use reqwest::Url;

use super::address::Address;
use crate::error::Result;
use crate::object::config::{StoreConfig, StoreUrl};
use crate::object::{ClusterMarker, Store};
use crate::paths;

/// AWS domains, on which a bucket name identifies the same bucket regardless of host.
const AWS: [&str; 4] = ["amazonaws.com", "amazonaws.com.cn", "amazonaws.eu", "api.aws"];

/// The lake's location in a bucket.
#[derive(Clone, Debug)]
pub struct OwnBucket {
    cluster: ClusterId,
    place: Place,
}

/// A normalized bucket location.
#[derive(Clone, Debug)]
struct Place {
    /// The host and any non-default port, or `None` for AWS.
    server: Option<String>,
    bucket: String,
    prefix: Path,
}

impl OwnBucket {
    /// Returns the lake's location, or `None` if the lake is not in S3.
    pub fn of(config: &StoreConfig, cluster: ClusterId) -> Option<Self> {
        Place::of(config).map(|place| Self { cluster, place })
    }

    /// Returns the endpoint of a bucket outside AWS, which may come from the environment.
    pub fn custom_endpoint(config: &StoreConfig) -> Option<String> {
        let place = Place::of(config)?;
        place.server.and(Address::of(config, &place.bucket).endpoint)
    }

    /// Returns whether the configured location equals, contains or is inside the lake.
    pub fn is_named_by(&self, config: &StoreConfig) -> bool {
        Place::of(config).is_some_and(|p| {
            p.server == self.place.server && p.bucket == self.place.bucket && self.overlaps(&p)
        })
    }

    /// Returns whether the settings reach the lake through an alias. Reads one object.
    #[boxed]
    pub async fn is_aliased_by(&self, config: &StoreConfig) -> Result<bool> {
        let (Some(place), StoreUrl::S3 { bucket, .. }) =
            (Place::of(config), StoreUrl::parse(&config.url)?)
        else {
            return Ok(false);
        };
        if !self.overlaps(&place) {
            return Ok(false);
        }
        let whole =
            Store::open_source(&StoreConfig { url: format!("s3://{bucket}"), ..config.clone() })?;
        let marker = format!("{}/{}", self.place.prefix, paths::CLUSTER_MARKER);
        match whole.get(marker.trim_start_matches('/')).await {
            Ok(bytes) => {
                Ok(ClusterMarker::decode(&bytes).is_ok_and(|m| m.cluster_id == self.cluster))
            }
            // Credentials that cannot read the marker have no access to the lake.
            Err(e)
                if matches!(
                    e.code(),
                    ErrorCode::NotFound | ErrorCode::PermissionDenied | ErrorCode::Unauthenticated
                ) =>
            {
                Ok(false)
            }
            Err(e) => Err(e),
        }
    }

    fn overlaps(&self, other: &Place) -> bool {
        self.place.prefix.prefix_matches(&other.prefix)
            || other.prefix.prefix_matches(&self.place.prefix)
    }
}

impl Place {
    fn of(config: &StoreConfig) -> Option<Self> {
        let Ok(StoreUrl::S3 { bucket, prefix }) = StoreUrl::parse(&config.url) else { return None };
        let endpoint = Address::of(config, &bucket).endpoint;
        // Host names are case-insensitive.
        let bucket = bucket.to_ascii_lowercase();
        Some(Self {
            server: endpoint.and_then(|e| server(&e, &bucket)),
            bucket,
            prefix: Path::from(prefix),
        })
    }
}

fn server(endpoint: &str, bucket: &str) -> Option<String> {
    let Ok(url) = Url::parse(endpoint) else { return Some(endpoint.to_ascii_lowercase()) };
    let host = url.host_str().unwrap_or_default().trim_end_matches('.');
    let host = host.strip_prefix(bucket).and_then(|h| h.strip_prefix('.')).unwrap_or(host);
    if AWS
        .iter()
        .any(|aws| host.strip_suffix(aws).is_some_and(|h| h.is_empty() || h.ends_with('.')))
    {
        return None;
    }
    Some(url.port().map_or_else(|| host.to_owned(), |port| format!("{host}:{port}")))
}

#[cfg(test)]
mod tests {
    //! The lake is recognised however a source writes its address.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;
    use crate::network::NetworkPolicy;
    use crate::object::bucket::mock_s3::{MockS3, fault};

    fn at(url: &str, endpoint: Option<&str>) -> StoreConfig {
        StoreConfig {
            url: url.into(),
            endpoint: endpoint.map(str::to_owned),
            access_key_id: Some("k".into()),
            secret_access_key: Some("s".into()),
            allow_http: true,
            ..StoreConfig::default()
        }
    }

    #[test]
    fn equivalent_addresses_match_the_lake_and_others_do_not() {
        let bucket_of =
            |config: &StoreConfig| OwnBucket::of(config, ClusterId::generate()).unwrap();
        let aws = bucket_of(&at("s3://lake/prod/node", None));
        let minio = bucket_of(&at("s3://lake/prod/node", Some("https://minio.example.com")));
        for url in [
            "s3://lake/prod/node",
            "s3://lake/prod/node/",
            "s3://LAKE/prod//node",
            "s3://lake",
            "s3://lake/prod",
            "s3://lake/prod/node/t/1",
        ] {
            assert!(aws.is_named_by(&at(url, None)), "{url}");
            assert!(minio.is_named_by(&at(url, Some("https://minio.example.com"))), "{url}");
        }
        for url in [
            "s3://lake/prod/nod",
            "s3://lake/prod/node-2",
            "s3://lake/exports",
            "s3://lake-2/prod/node",
        ] {
            assert!(
                !aws.is_named_by(&at(url, None))
                    && !minio.is_named_by(&at(url, Some("https://minio.example.com"))),
                "{url}"
            );
        }
        let lake = "s3://lake/prod/node";
        for endpoint in [
            "https://s3.amazonaws.com",
            "https://s3.amazonaws.com:443/",
            "https://S3.eu-central-1.AmazonAWS.com",
            "https://s3.dualstack.us-east-1.amazonaws.com/",
            "https://lake.s3.us-east-1.amazonaws.com",
            "https://s3-us-west-2.amazonaws.com.",
        ] {
            for virtual_hosted in [false, true] {
                assert!(
                    aws.is_named_by(&StoreConfig { virtual_hosted, ..at(lake, Some(endpoint)) }),
                    "{endpoint}"
                );
            }
            assert!(!minio.is_named_by(&at(lake, Some(endpoint))), "{endpoint}");
        }
        for endpoint in [
            "https://minio.example.com:443",
            "https://MinIO.example.com/",
            "https://lake.minio.example.com",
            "http://minio.example.com:80",
        ] {
            for virtual_hosted in [false, true] {
                assert!(
                    minio.is_named_by(&StoreConfig { virtual_hosted, ..at(lake, Some(endpoint)) }),
                    "{endpoint}"
                );
            }
        }
        for endpoint in [
            "https://minio.example.com:9000",
            "https://notamazonaws.com",
            "https://other.example.com",
        ] {
            assert!(
                !minio.is_named_by(&at(lake, Some(endpoint)))
                    && !aws.is_named_by(&at(lake, Some(endpoint))),
                "{endpoint}"
            );
        }
        assert!(OwnBucket::of(&StoreConfig::local("/srv/lake"), ClusterId::generate()).is_none());
    }

    #[tokio::test]
    async fn the_marker_identifies_the_lake_behind_an_alias() {
        let cluster = ClusterId::generate();
        let marker =
            String::from_utf8(ClusterMarker::new(cluster, 1).encode().unwrap().to_vec()).unwrap();
        let server = MockS3::start(move |request| match request.split(' ').nth(1) {
            Some("/alias/prod/node/_lakewright/cluster.json") => (200, marker.clone()),
            Some(path) if path.starts_with("/closed") => fault(403, "AccessDenied"),
            _ => fault(404, "NoSuchKey"),
        })
        .await;
        let lake = at("s3://lake/prod/node", Some("https://minio.example.com"));
        let bucket = OwnBucket::of(&lake, cluster).unwrap();
        let other = OwnBucket::of(&lake, ClusterId::generate()).unwrap();
        let source = |url: &str| StoreConfig { url: url.into(), ..server.config.clone() };
        for (url, is_lake) in [
            ("s3://alias", true),
            ("s3://alias/prod/node/tables", true),
            ("s3://alias/exports", false),
            ("s3://exports", false),
            ("s3://closed", false),
        ] {
            assert!(!bucket.is_named_by(&source(url)), "{url}");
            assert_eq!(bucket.is_aliased_by(&source(url)).await.unwrap(), is_lake, "{url}");
            assert!(!other.is_aliased_by(&source(url)).await.unwrap(), "{url}");
        }
    }

    #[tokio::test]
    async fn a_source_cannot_reach_a_private_address_through_dns() {
        let server = MockS3::start(|_| fault(404, "NoSuchKey")).await;
        let named = server.config.endpoint.as_ref().unwrap().replace("127.0.0.1", "localhost");
        let source = StoreConfig { endpoint: Some(named), ..server.config.clone() };
        let get = |config: StoreConfig| async move {
            Store::open_source(&config).unwrap().get("key").await.unwrap_err()
        };
        let confined =
            StoreConfig { reach: NetworkPolicy::Public, retry_timeout_s: 1, ..source.clone() };
        assert_eq!(get(confined.clone()).await.code(), ErrorCode::Unavailable);
        let message = Store::check_source(&confined).await.unwrap_err().to_string();
        assert!(message.contains("localhost resolves to private addresses only"), "{message}");
        assert!(server.requests.lock().is_empty());
        assert_eq!(get(source).await.code(), ErrorCode::NotFound, "where the operator allows it");
    }
}
