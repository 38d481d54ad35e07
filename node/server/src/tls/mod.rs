//! TLS for client listeners, with automatic certificate reloading.

pub mod certificate_expiry;
mod channel_binding;
pub mod client;
pub mod file_watcher;
pub mod handshakes;
pub mod peers;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::SystemTime;

use futures::Stream;
use lakewright_proto::{Error, ErrorCode, boxed};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{PrivateKeyDer, UnixTime};
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;

use crate::config::TlsSection;
use file_watcher::{Contents, Watched};
use peers::at;
use peers::certificates::{certificates, chain_expiry, describe_error};

/// Installs the crypto provider. Call this first in `main` and in tests, since rustls cannot choose
/// between the two that are linked.
pub fn install_provider() {
    // This fails only if a provider is already installed.
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
}

/// Accepts TLS connections from clients.
#[derive(Clone)]
pub struct ClientTls {
    shown: Arc<Watched<ServerIdentity>>,
    cert: PathBuf,
    acceptor: fn(&ServerIdentity) -> &TlsAcceptor,
}

/// The loaded server certificate.
struct ServerIdentity {
    grpc: TlsAcceptor,
    postgres: TlsAcceptor,
    browser: TlsAcceptor,
    valid_until: UnixTime,
    end_point: Option<Vec<u8>>,
}

impl ClientTls {
    /// Loads the configured certificate, if any. Blocks on disk.
    ///
    /// # Errors
    /// Fails if the files are unreadable or invalid.
    pub fn new(config: &TlsSection) -> Result<Option<Self>, Error> {
        let (Some(cert), Some(key)) = (&config.cert, &config.key) else { return Ok(None) };
        let files =
            [Some(cert), Some(key), config.ca.as_ref()].into_iter().flatten().cloned().collect();
        let shown = Watched::new(
            "the client-facing certificate",
            files,
            handshakes::CHECK_INTERVAL,
            ServerIdentity::from_pem,
        )
        .map_err(|why| {
            let cert = cert.display();
            let key = key.display();
            let next = "provide a PEM certificate chain and its matching private key";
            Error::new(
                ErrorCode::InvalidArgument,
                format!("tls.cert ({cert}) and tls.key ({key}) cannot be used: {why}; {next}"),
            )
        })?;
        Ok(Some(Self {
            shown: Arc::new(shown),
            cert: cert.clone(),
            acceptor: |identity| &identity.grpc,
        }))
    }

    /// Streams a listener's TLS connections.
    pub fn incoming(
        &self,
        listener: TcpListener,
    ) -> impl Stream<Item = io::Result<TlsStream<TcpStream>>> + Send + 'static {
        let tls = self.clone();
        handshakes::incoming(listener, "a client", move |tcp| {
            let tls = tls.clone();
            async move { tls.accept(tcp).await }
        })
    }

    /// Performs the handshake on one connection.
    pub async fn accept(&self, tcp: TcpStream) -> io::Result<TlsStream<TcpStream>> {
        Ok(self.accept_bound(tcp).await?.0)
    }

    /// Like [`Self::accept`], but also returns the certificate's hash for channel binding.
    #[boxed]
    pub async fn accept_bound(
        &self,
        tcp: TcpStream,
    ) -> io::Result<(TlsStream<TcpStream>, Option<Vec<u8>>)> {
        let address = tcp.peer_addr()?;
        tcp.set_nodelay(true)?;
        let handshake = async {
            let identity = self.shown.current().await;
            let stream = (self.acceptor)(&identity).accept(tcp).await;
            stream.map(|stream| (stream, identity.end_point.clone()))
        };
        let late = |_| {
            io::Error::new(
                io::ErrorKind::TimedOut,
                format!("the handshake took longer than {:?}", handshakes::TIMEOUT),
            )
        };
        let done =
            tokio::time::timeout(handshakes::TIMEOUT, handshake).await.map_err(late).flatten();
        done.map_err(|e| handshakes::failure(e.kind(), &address.to_string(), &e.to_string()))
    }

    /// Returns an acceptor for HTTP/1.1 that does not request client certificates.
    pub fn for_browsers(&self) -> Self {
        Self { acceptor: |identity| &identity.browser, ..self.clone() }
    }

    /// Returns an acceptor for the PostgreSQL protocol.
    pub fn for_postgres(&self) -> Self {
        Self { acceptor: |identity| &identity.postgres, ..self.clone() }
    }

    /// Reloads the certificate if it changed and returns its expiry. Blocks on disk.
    pub fn valid_until(&self) -> SystemTime {
        self.shown.reload_if_changed();
        at(self.shown.used().valid_until)
    }

    /// Returns the certificate's path.
    pub fn file(&self) -> &Path {
        &self.cert
    }
}

impl ServerIdentity {
    /// Parses a certificate chain, its key and an optional CA for client authentication.
    fn from_pem(files: &Contents) -> Result<Self, String> {
        let (pair, authorities) =
            files.split_at_checked(2).ok_or("expected a certificate file and a key file")?;
        let chain = certificates(&pair[0]).map_err(|e| format!("the certificate {e}"))?;
        let valid_until = chain_expiry(&chain)?;
        let end_point =
            chain.first().and_then(|certificate| channel_binding::end_point(certificate));
        let key = PrivateKeyDer::from_pem_slice(&pair[1])
            .map_err(|e| format!("the private key is not valid PEM: {e}"))?;
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let config = ServerConfig::builder_with_provider(Arc::clone(&provider))
            .with_safe_default_protocol_versions()
            .map_err(|e| describe_error(&e))?;
        let anonymous = config.clone().with_no_client_auth();
        let config = match authorities.first() {
            Some(pem) => {
                let mut roots = RootCertStore::empty();
                for ca in certificates(pem).map_err(|e| format!("the client CA (tls.ca) {e}"))? {
                    roots.add(ca).map_err(|e| {
                        format!("invalid client CA (tls.ca): {}", describe_error(&e))
                    })?;
                }
                let verifier =
                    WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider).build();
                config.with_client_cert_verifier(
                    verifier.map_err(|e| format!("invalid client CA (tls.ca): {e}"))?,
                )
            }
            None => config.with_no_client_auth(),
        };
        let config = config.with_single_cert(chain, key).map_err(|e| match e {
            rustls::Error::InconsistentKeys(_) => {
                "the private key does not match the certificate".to_owned()
            }
            e => describe_error(&e),
        })?;
        let browser = anonymous.with_cert_resolver(Arc::clone(&config.cert_resolver));
        let acceptor = |mut config: ServerConfig, protocols: &[&str]| {
            config.alpn_protocols = protocols.iter().map(|name| name.as_bytes().to_vec()).collect();
            TlsAcceptor::from(Arc::new(config))
        };
        Ok(Self {
            grpc: acceptor(config.clone(), &["h2", "http/1.1"]),
            postgres: acceptor(config, &["postgresql"]),
            browser: acceptor(browser, &["http/1.1"]),
            valid_until,
            end_point,
        })
    }
}

#[cfg(test)]
mod tests;
