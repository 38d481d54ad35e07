//! The HTTP client of the AWS SDK, with this process's proxy and CAs and a network policy.

use aws_smithy_http_client::proxy::ProxyConfig;
use aws_smithy_http_client::tls::rustls_provider::CryptoMode;
use aws_smithy_http_client::tls::{Provider, TlsContext, TrustStore};
use aws_smithy_http_client::{Builder, Connector};
use aws_smithy_runtime_api::client::dns::{DnsFuture, ResolveDns, ResolveDnsError};
use aws_smithy_runtime_api::client::http::{
    HttpClient as _, HttpConnector, HttpConnectorFuture, HttpConnectorSettings, SharedHttpClient,
    SharedHttpConnector, http_client_fn,
};
use aws_smithy_runtime_api::client::orchestrator::HttpRequest;
use aws_smithy_runtime_api::client::result::ConnectorError;
use aws_smithy_runtime_api::client::runtime_components::RuntimeComponents;
use reqwest::Url;

use super::{NetworkPolicy, Outbound};

impl NetworkPolicy {
    /// Returns an AWS SDK client that enforces this policy. It follows no redirects.
    pub fn aws_client(self) -> SharedHttpClient {
        let direct = client(self, None);
        // These resolve only the proxy's name, which may be private.
        let proxied = ["http", "https"]
            .map(|scheme| client(Self::Private, Outbound::current().proxy_of(scheme)));
        http_client_fn(move |settings, components| {
            SharedHttpConnector::new(Router {
                policy: self,
                direct: direct.clone(),
                proxied: proxied.clone(),
                settings: settings.clone(),
                components: components.clone(),
            })
        })
    }
}

/// Returns a client that creates its connection pool on first use.
fn client(policy: NetworkPolicy, proxy: Option<&'static Url>) -> SharedHttpClient {
    Builder::new().build_with_connector_fn(move |settings, components| {
        let mut trusted = TrustStore::default();
        if let Some(pem) = &Outbound::current().ca {
            trusted.add_pem_certificate(pem.as_bytes());
        }
        let mut builder =
            Connector::builder().tls_provider(Provider::Rustls(CryptoMode::AwsLc)).tls_context(
                TlsContext::builder().with_trust_store(trusted).build().unwrap_or_default(),
            );
        builder.set_connector_settings(settings.cloned());
        builder.set_sleep_impl(components.and_then(RuntimeComponents::sleep_impl));
        builder.set_proxy_config(proxy.and_then(|url| ProxyConfig::all(url.as_str()).ok()));
        builder.build_with_resolver(policy)
    })
}

/// Sends each request directly, or through the proxy for its scheme.
#[derive(Debug)]
struct Router {
    policy: NetworkPolicy,
    direct: SharedHttpClient,
    proxied: [SharedHttpClient; 2],
    settings: HttpConnectorSettings,
    components: RuntimeComponents,
}

impl HttpConnector for Router {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        // The SDK cannot use a SOCKS proxy.
        let is_usable = |proxy: &Url| ProxyConfig::all(proxy.as_str()).is_ok();
        let url = Url::parse(request.uri()).ok();
        let Some(url) = url.filter(|url| Outbound::current().proxy_for(url).is_some_and(is_usable))
        else {
            return self.direct.http_connector(&self.settings, &self.components).call(request);
        };
        let client = &self.proxied[usize::from(url.scheme() == "https")];
        let connector = client.http_connector(&self.settings, &self.components);
        let policy = self.policy;
        HttpConnectorFuture::new(async move {
            if let Some(name) = url.domain() {
                policy.check_proxied(name).await.map_err(|e| ConnectorError::io(e.into()))?;
            }
            connector.call(request).await
        })
    }
}

impl ResolveDns for NetworkPolicy {
    fn resolve_dns<'a>(&'a self, name: &'a str) -> DnsFuture<'a> {
        DnsFuture::new(async move { self.look_up(name).await.map_err(ResolveDnsError::new) })
    }
}
