//! Prevents server-side request forgery through sources and webhooks that tenants configure. A host
//! name can resolve to any address, so addresses are validated during DNS resolution and only
//! validated addresses are used.

use std::env;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use aws_smithy_http_client::tls::{rustls_provider::CryptoMode, Provider};
use aws_smithy_runtime_api::client::dns::{DnsFuture, ResolveDns, ResolveDnsError};
use aws_smithy_runtime_api::client::http::SharedHttpClient;
use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use reqwest::{redirect, ClientBuilder, Url};

/// Maximum consecutive redirects.
const MAX_REDIRECTS: usize = 10;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// The allowed destinations of outbound requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum NetworkPolicy {
    /// https:// to addresses of the public internet.
    #[default]
    Public,
    /// Also http://, and to private, loopback and link-local addresses.
    Private,
}

impl NetworkPolicy {
    /// Returns whether an IP address is allowed.
    pub fn has(self, ip: IpAddr) -> bool {
        self == Self::Private || is_public(ip)
    }

    /// Returns whether a URL passes the checks that need no DNS lookup.
    pub fn may_allow_url(self, url: &Url) -> bool {
        let host = url.host_str().unwrap_or_default();
        let literal = host.trim_start_matches('[').trim_end_matches(']').parse::<IpAddr>();
        self == Self::Private
            || (url.scheme() == "https" && literal.map_or_else(|_| !is_proxy(host), is_public))
    }

    /// Resolves a host name to its allowed addresses.
    async fn look_up(self, name: &str) -> io::Result<Vec<IpAddr>> {
        let found = tokio::net::lookup_host((name, 0)).await?;
        let allowed: Vec<IpAddr> = found.map(|a| a.ip()).filter(|ip| self.has(*ip)).collect();
        if allowed.is_empty() {
            return Err(io::Error::new(
                io::ErrorKind::PermissionDenied,
                format!("{name} resolves to private addresses only"),
            ));
        }
        Ok(allowed)
    }

    /// Returns the builder of every HTTP client. It enforces this policy, including on redirects.
    pub fn client(self) -> ClientBuilder {
        let redirects = redirect::Policy::custom(move |attempt| {
            if attempt.previous().len() > MAX_REDIRECTS {
                return attempt.error("too many redirects");
            }
            if self.may_allow_url(attempt.url()) {
                return attempt.follow();
            }
            let why = format!(
                "refused a redirect to {}, which is private or not encrypted",
                attempt.url().host_str().unwrap_or_default()
            );
            attempt.error(why)
        });
        reqwest::Client::builder()
            .dns_resolver(Arc::new(self))
            .redirect(redirects)
            .connect_timeout(CONNECT_TIMEOUT)
            .user_agent(concat!("lakewright/", env!("CARGO_PKG_VERSION")))
    }

    /// Like [`Self::client`], for requests whose key or data must not reach another host.
    pub fn client_without_redirects(self) -> ClientBuilder {
        self.client().redirect(redirect::Policy::none())
    }

    /// Returns an AWS SDK client that enforces this policy. It follows no redirects.
    pub fn aws_client(self) -> SharedHttpClient {
        aws_smithy_http_client::Builder::new()
            .tls_provider(Provider::Rustls(CryptoMode::AwsLc))
            .build_with_resolver(self)
    }
}

impl Resolve for NetworkPolicy {
    fn resolve(&self, name: Name) -> Resolving {
        let reach = *self;
        Box::pin(async move {
            // The proxy may be private. `may_allow_url` stops tenants from targeting it.
            let reach = if is_proxy(name.as_str()) { Self::Private } else { reach };
            let found = reach.look_up(name.as_str()).await?;
            Ok(Box::new(found.into_iter().map(|ip| SocketAddr::new(ip, 0))) as Addrs)
        })
    }
}

impl ResolveDns for NetworkPolicy {
    fn resolve_dns<'a>(&'a self, name: &'a str) -> DnsFuture<'a> {
        DnsFuture::new(async move { self.look_up(name).await.map_err(ResolveDnsError::new) })
    }
}

/// Returns whether a host is one of the proxies configured in the environment.
fn is_proxy(name: &str) -> bool {
    let named =
        ["HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy", "ALL_PROXY", "all_proxy"]
            .into_iter()
            .filter_map(|v| env::var(v).ok());
    let urls = named.filter_map(|p| {
        Url::parse(&if p.contains("://") { p } else { format!("http://{p}") }).ok()
    });
    urls.into_iter().any(|url| url.host_str().is_some_and(|host| host.eq_ignore_ascii_case(name)))
}

fn is_public(ip: IpAddr) -> bool {
    match ip {
        IpAddr::V4(ip) => {
            let [a, b, ..] = ip.octets();
            let shared = a == 100 && (64..128).contains(&b);
            let odd =
                a == 0 || a >= 240 || (a == 192 && b == 0) || (a == 198 && (b == 18 || b == 19));
            !(ip.is_loopback()
                || ip.is_private()
                || ip.is_link_local()
                || ip.is_multicast()
                || ip.is_documentation()
                || shared
                || odd)
        }
        IpAddr::V6(ip) => match ip.to_ipv4() {
            Some(v4) => is_public(IpAddr::V4(v4)),
            None => {
                let first = ip.segments()[0];
                // Global unicast, without documentation (2001:db8::/32), 6to4 and translated
                // addresses, which hide another.
                (first & 0xe000) == 0x2000
                    && first != 0x2002
                    && !(first == 0x2001 && matches!(ip.segments()[1], 0 | 0xdb8))
            }
        },
    }
}

#[cfg(test)]
mod tests {
    //! DNS names and redirects cannot bypass the address policy.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn names_resolve_only_to_allowed_addresses() {
        let refused = NetworkPolicy::Public.look_up("localhost").await.unwrap_err();
        assert_eq!(refused.to_string(), "localhost resolves to private addresses only");
        assert!(NetworkPolicy::Private
            .look_up("localhost")
            .await
            .unwrap()
            .iter()
            .all(IpAddr::is_loopback));
        assert_eq!(
            NetworkPolicy::Public.look_up("8.8.8.8").await.unwrap(),
            ["8.8.8.8".parse::<IpAddr>().unwrap()]
        );
        let by_sdk = NetworkPolicy::Public.resolve_dns("localhost").await.unwrap_err();
        assert!(std::error::Error::source(&by_sdk)
            .unwrap()
            .to_string()
            .contains("private addresses"));
    }

    #[tokio::test]
    async fn redirects_to_private_addresses_are_refused() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let there = format!("{url}/there");
        let server = tokio::spawn(async move {
            let mut requests = Vec::new();
            // One request of the first client, two of the second.
            while requests.len() < 3 {
                let (mut connection, _) = listener.accept().await.unwrap();
                let mut request = [0; 1024];
                let n = connection.read(&mut request).await.unwrap();
                let path =
                    String::from_utf8_lossy(&request[..n]).split(' ').nth(1).unwrap().to_owned();
                let status = if path == "/" {
                    format!("302 Found\r\nlocation: {there}")
                } else {
                    "200 OK".to_owned()
                };
                connection
                    .write_all(
                        format!(
                            "HTTP/1.1 {status}\r\ncontent-length: 0\r\nconnection: close\r\n\r\n"
                        )
                        .as_bytes(),
                    )
                    .await
                    .unwrap();
                requests.push(path);
            }
            requests
        });
        let refused = NetworkPolicy::Public
            .client()
            .no_proxy()
            .build()
            .unwrap()
            .get(&url)
            .send()
            .await
            .unwrap_err();
        let why = std::iter::successors(Some(&refused as &dyn std::error::Error), |e| e.source())
            .last()
            .unwrap()
            .to_string();
        assert_eq!(why, "refused a redirect to 127.0.0.1, which is private or not encrypted");
        assert!(NetworkPolicy::Private
            .client()
            .no_proxy()
            .build()
            .unwrap()
            .get(&url)
            .send()
            .await
            .unwrap()
            .status()
            .is_success());
        assert_eq!(server.await.unwrap(), ["/", "/", "/there"]);
    }
}
