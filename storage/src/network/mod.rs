//! Prevents server-side request forgery through sources and webhooks that tenants configure. A host
//! name can resolve to any address, so addresses are validated during DNS resolution and only
//! validated addresses are used.

mod hosts;
mod outbound;
mod proxies;
mod sdk;

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use reqwest::dns::{Addrs, Name, Resolve, Resolving};
use reqwest::{ClientBuilder, Proxy, Url, redirect};

pub use hosts::{HostRule, is_local_name, is_loopback};
use hosts::{is_public, literal};
pub use outbound::{Outbound, parse_proxy, read_ca};
pub use proxies::TrustedProxies;

/// Ends the proxy's alias, `TARGET.SCHEME.RANDOM.invalid`. The resolver is reqwest's only
/// asynchronous hook and sees only the proxy's name, so that name carries the target to check.
static ALIAS: LazyLock<String> =
    LazyLock::new(|| format!(".{}.invalid", uuid::Uuid::new_v4().simple()));

/// Maximum consecutive redirects.
const MAX_REDIRECTS: usize = 10;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// The allowed destinations of outbound requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum NetworkPolicy {
    /// https:// to addresses of the public internet.
    #[default]
    Public,
    /// Also http:// and https:// to the listed hosts.
    Listed(&'static [HostRule]),
    /// Also http://, and to private, loopback and link-local addresses.
    Private,
}

impl NetworkPolicy {
    /// Adds the private hosts that the node's settings list for a tenant.
    #[must_use]
    pub fn of_tenant(self, slug: &str) -> Self {
        match (self, Outbound::current().private_addresses.get(slug)) {
            (Self::Public, Some(rules)) => Self::Listed(rules),
            _ => self,
        }
    }

    /// Returns whether `host` may be called at the address `ip`.
    pub fn has(self, host: &str, ip: IpAddr) -> bool {
        match self {
            Self::Public => is_public(ip),
            Self::Listed(rules) => is_public(ip) || rules.iter().any(|rule| rule.admits(host, ip)),
            Self::Private => true,
        }
    }

    /// Returns whether a host is allowed as it is written, which also permits http://.
    pub fn lists(self, host: &str) -> bool {
        match (self, literal(host)) {
            (Self::Listed(rules), Some(ip)) => rules.iter().any(|rule| rule.admits(host, ip)),
            (Self::Listed(rules), None) => rules.iter().any(|rule| rule.matches(host)),
            _ => self == Self::Private,
        }
    }

    /// Returns whether a URL passes the checks that need no DNS lookup.
    pub fn may_allow_url(self, url: &Url) -> bool {
        let host = url.host_str().unwrap_or_default();
        self.lists(host)
            || (url.scheme() == "https"
                && literal(host).map_or_else(|| !Outbound::current().is_proxy(host), is_public))
    }

    /// Checks a name that the proxy will resolve, to any of its addresses. In a closed network,
    /// only the proxy can resolve public names.
    async fn check_proxied(self, name: &str) -> io::Result<()> {
        let is_allowed = self == Self::Private
            || match tokio::net::lookup_host((name, 0)).await {
                Ok(mut addresses) => addresses.all(|address| self.has(name, address.ip())),
                Err(_) => self.lists(name) || !is_local_name(name),
            };
        let refusal = || {
            io::Error::new(io::ErrorKind::PermissionDenied, format!("{name} is a private address"))
        };
        is_allowed.then_some(()).ok_or_else(refusal)
    }

    /// Returns the proxy for a URL, under its [`ALIAS`] if the URL's name must be checked.
    fn proxy_for(self, url: &Url) -> Option<Url> {
        let mut proxy = Outbound::current().proxy_for(url)?.clone();
        let Some(name) = url.domain().filter(|_| self != Self::Private) else { return Some(proxy) };
        // The certificate of an https:// proxy would not match the alias.
        if proxy.scheme() != "http" {
            return (self.lists(name) || !is_local_name(name)).then_some(proxy);
        }
        proxy
            .set_host(Some(&format!("{}.{}{}", hosts::normalize(name), url.scheme(), *ALIAS)))
            .ok()?;
        Some(proxy)
    }

    /// Resolves the name of a target or of the proxy.
    async fn addresses(self, name: &str) -> io::Result<Vec<IpAddr>> {
        let outbound = Outbound::current();
        let alias = name.strip_suffix(ALIAS.as_str()).and_then(|alias| alias.rsplit_once('.'));
        let Some((target, scheme)) = alias else {
            // The proxy may be private. `may_allow_url` stops tenants from targeting it.
            let policy = if outbound.is_proxy(name) { Self::Private } else { self };
            return policy.look_up(name).await;
        };
        self.check_proxied(target).await?;
        let proxy = outbound.proxy_of(scheme).and_then(Url::host_str).unwrap_or_default();
        Self::Private.look_up(proxy.trim_matches(['[', ']'])).await
    }

    /// Resolves a host name to its allowed addresses.
    async fn look_up(self, name: &str) -> io::Result<Vec<IpAddr>> {
        let resolved = tokio::net::lookup_host((name, 0)).await?;
        let allowed: Vec<IpAddr> =
            resolved.map(|a| a.ip()).filter(|ip| self.has(name, *ip)).collect();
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
        let roots = Outbound::current().ca.as_deref().map(outbound::certificates);
        roots
            .into_iter()
            .flatten()
            .fold(reqwest::Client::builder(), ClientBuilder::add_root_certificate)
            .proxy(Proxy::custom(move |url| self.proxy_for(url)))
            .dns_resolver(Arc::new(self))
            .redirect(redirects)
            .connect_timeout(CONNECT_TIMEOUT)
            .user_agent(concat!("lakewright/", lakewright_proto::version!()))
    }

    /// Like [`Self::client`], for requests whose key or data must not reach another host.
    pub fn client_without_redirects(self) -> ClientBuilder {
        self.client().redirect(redirect::Policy::none())
    }
}

impl Resolve for NetworkPolicy {
    fn resolve(&self, name: Name) -> Resolving {
        let reach = *self;
        Box::pin(async move {
            let addresses = reach.addresses(name.as_str()).await?;
            Ok(Box::new(addresses.into_iter().map(|ip| SocketAddr::new(ip, 0))) as Addrs)
        })
    }
}

#[cfg(test)]
mod tests {
    //! DNS names and redirects cannot bypass the address policy.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use aws_smithy_runtime_api::client::dns::ResolveDns as _;
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    use super::*;

    #[tokio::test]
    async fn names_resolve_only_to_allowed_addresses() {
        let refused = NetworkPolicy::Public.look_up("localhost").await.unwrap_err();
        assert_eq!(refused.to_string(), "localhost resolves to private addresses only");
        assert!(
            NetworkPolicy::Private
                .look_up("localhost")
                .await
                .unwrap()
                .iter()
                .all(IpAddr::is_loopback)
        );
        assert_eq!(
            NetworkPolicy::Public.look_up("8.8.8.8").await.unwrap(),
            ["8.8.8.8".parse::<IpAddr>().unwrap()]
        );
        let by_sdk = NetworkPolicy::Public.resolve_dns("localhost").await.unwrap_err();
        assert!(
            std::error::Error::source(&by_sdk).unwrap().to_string().contains("private addresses")
        );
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
        assert!(
            NetworkPolicy::Private
                .client()
                .no_proxy()
                .build()
                .unwrap()
                .get(&url)
                .send()
                .await
                .unwrap()
                .status()
                .is_success()
        );
        assert_eq!(server.await.unwrap(), ["/", "/", "/there"]);
    }
}
