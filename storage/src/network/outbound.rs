//! The proxy and the additional CAs that all clients of this process use.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::OnceLock;

use reqwest::{Certificate, Url};

use super::hosts::{HostRule, METADATA, normalize};

static CURRENT: OnceLock<Outbound> = OnceLock::new();

/// Settings for outgoing connections. A proxy's URL can contain a password.
#[derive(Default)]
pub struct Outbound {
    /// The proxy for http:// URLs.
    pub http_proxy: Option<Url>,
    /// The proxy for https:// URLs.
    pub https_proxy: Option<Url>,
    /// The entries of `NO_PROXY`.
    pub no_proxy: Vec<String>,
    /// Certificates in PEM that are trusted in addition to the system's.
    pub ca: Option<String>,
    /// The private hosts that each tenant may use, by slug.
    pub private_addresses: BTreeMap<String, Vec<HostRule>>,
}

impl Outbound {
    /// Reads the conventional proxy variables.
    pub fn from_env() -> Self {
        let var =
            |name: &str| std::env::var(name).or_else(|_| std::env::var(name.to_lowercase())).ok();
        let proxy = |name: &str| parse_proxy(&var(name)?);
        let no_proxy = var("NO_PROXY").unwrap_or_default();
        let no_proxy = no_proxy.split(',').map(str::trim).filter(|entry| !entry.is_empty());
        Self {
            http_proxy: proxy("HTTP_PROXY").or_else(|| proxy("ALL_PROXY")),
            https_proxy: proxy("HTTPS_PROXY").or_else(|| proxy("ALL_PROXY")),
            no_proxy: no_proxy.map(str::to_owned).collect(),
            ..Self::default()
        }
    }

    /// Makes these the settings of the process. It has no effect once a client has been created.
    pub fn install(self) {
        CURRENT.get_or_init(|| self);
    }

    /// Returns the installed settings, or else those of the environment.
    pub fn current() -> &'static Self {
        CURRENT.get_or_init(Self::from_env)
    }

    /// Returns the proxy for a URL, or `None` for a direct connection.
    pub fn proxy_for(&self, url: &Url) -> Option<&Url> {
        let proxy = self.proxy_of(url.scheme())?;
        let host = url.host_str()?;
        let covers = |rule: &str| rule.parse::<HostRule>().is_ok_and(|rule| rule.matches(host));
        let is_exempt =
            |entry: &str| entry == "*" || covers(entry) || covers(&format!("*.{entry}"));
        (!self.exemptions().into_iter().any(is_exempt)).then_some(proxy)
    }

    /// Returns the proxy for a URL scheme.
    pub(crate) fn proxy_of(&self, scheme: &str) -> Option<&Url> {
        if scheme == "https" { self.https_proxy.as_ref() } else { self.http_proxy.as_ref() }
    }

    /// Returns the hosts that are called directly. A proxy would query its own metadata service.
    pub(crate) fn exemptions(&self) -> Vec<&str> {
        let listed =
            self.no_proxy.iter().map(|e| e.trim_start_matches("*.").trim_start_matches('.'));
        let mut all: Vec<&str> = listed.chain(METADATA).collect();
        if all.contains(&"*") {
            all.extend(["0.0.0.0/0", "::/0"]);
        }
        all
    }

    /// Returns whether a host is one of the proxies.
    pub(super) fn is_proxy(&self, host: &str) -> bool {
        let proxies = self.http_proxy.iter().chain(&self.https_proxy);
        proxies.filter_map(Url::host_str).any(|proxy| normalize(proxy) == normalize(host))
    }
}

/// Parses a proxy's URL, whose scheme is optional.
pub fn parse_proxy(text: &str) -> Option<Url> {
    let url = if text.contains("://") { text.to_owned() } else { format!("http://{text}") };
    Url::parse(&url).ok().filter(Url::has_host)
}

/// Reads a PEM file of CA certificates, and checks that a client can use each of them.
pub fn read_ca(path: &Path) -> Result<String, String> {
    let pem = std::fs::read_to_string(path)
        .map_err(|e| format!("cannot read {}: {e}", path.display()))?;
    let roots = certificates(&pem);
    let client = reqwest::Client::builder();
    let is_valid = !roots.is_empty()
        && roots
            .into_iter()
            .fold(client, reqwest::ClientBuilder::add_root_certificate)
            .build()
            .is_ok();
    if !is_valid || pem.contains("PRIVATE KEY") {
        return Err(format!("{} must contain only valid PEM certificates", path.display()));
    }
    Ok(pem)
}

pub(super) fn certificates(pem: &str) -> Vec<Certificate> {
    Certificate::from_pem_bundle(pem.as_bytes()).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    //! Tests of proxy selection. They open no connections.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn exempt_hosts_and_metadata_services_bypass_the_proxy() {
        for (entry, url, is_proxied) in [
            ("corp.example", "http://corp.example", false),
            (".corp.example", "http://a.corp.example:81", false),
            ("*.corp.example", "http://a.b.corp.example", false),
            ("corp.example", "http://notcorp.example", true),
            ("10.0.0.0/8", "http://10.3.2.1", false),
            ("10.0.0.0/8", "http://11.3.2.1", true),
            ("*", "http://11.3.2.1", false),
            ("other", "http://169.254.170.23/v1", false),
            ("other", "http://[fd00:ec2::23]/v1", false),
            ("other", "https://corp.example", false),
        ] {
            let outbound = Outbound {
                http_proxy: parse_proxy("proxy:3128"),
                no_proxy: vec![entry.to_owned()],
                ..Outbound::default()
            };
            assert_eq!(
                outbound.proxy_for(&url.parse().unwrap()).is_some(),
                is_proxied,
                "{entry} {url}"
            );
        }
    }
}
