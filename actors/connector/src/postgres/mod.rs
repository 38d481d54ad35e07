//! Connections to a tenant's PostgreSQL server. They follow libpq's `sslmode` and the tenant's
//! access policy.

pub mod replication;

use std::error::Error as _;
use std::net::IpAddr;
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use lakewright_proto::boxed;
use lakewright_storage::network::NetworkPolicy;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{self, WebPkiSupportedAlgorithms};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{ClientConfig, DigitallySignedStruct, RootCertStore, SignatureScheme};
use tokio_postgres::config::{Host, SslMode};
use tokio_postgres::{Client, Config};
use tokio_postgres_rustls::MakeRustlsConnect;

use crate::SourceError;
use crate::access::ALLOW_PRIVATE;
use crate::aws::identity::Identity;
use crate::http::{SYSTEM_CERTIFICATES, is_tls_mismatch};

/// Timeout per address, including authentication.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(20);
/// Maximum addresses tried per host name.
const MAX_ADDRESSES: usize = 4;
/// A dead server is detected after about twice this interval.
const KEEPALIVE: Duration = Duration::from_secs(30);

static SYSTEM_ROOTS: LazyLock<Arc<RootCertStore>> = LazyLock::new(|| {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(SYSTEM_CERTIFICATES.iter().cloned());
    Arc::new(roots)
});

/// Certificate verification settings, which [`Config`] cannot express. The default verifies
/// nothing, like `prefer` and `require`.
#[derive(Clone, Debug, Default)]
pub struct Verify {
    roots: Option<Arc<RootCertStore>>,
    name: bool,
}

/// Sets libpq's `sslmode`. `roots` are certificates in PEM, trusted in place of the system's.
fn set_sslmode(config: &mut Config, mode: &str, roots: Option<&str>) -> Result<Verify, String> {
    let custom_roots = roots.map(read_roots).transpose()?;
    let (tls, roots) = match mode {
        "disable" => (SslMode::Disable, None),
        "allow" | "prefer" => (SslMode::Prefer, custom_roots),
        "require" => (SslMode::Require, custom_roots),
        // Public CAs issue certificates to anyone, so libpq also rejects this combination.
        "verify-ca" if custom_roots.is_none() => {
            return Err(
                "sslmode: verify-ca requires sslrootcert; set it or use verify-full".to_owned()
            );
        }
        "verify-ca" | "verify-full" => {
            (SslMode::Require, custom_roots.or_else(|| Some(Arc::clone(&SYSTEM_ROOTS))))
        }
        _ => {
            let modes = "disable, allow, prefer, require, verify-ca or verify-full";
            return Err(format!("sslmode: must be {modes}"));
        }
    };
    config.ssl_mode(tls);
    Ok(Verify { roots, name: mode == "verify-full" })
}

/// Parses a `postgresql://` URL with any libpq `sslmode`.
///
/// # Errors
/// Fails if the URL is invalid. The message omits the URL, which may contain a password.
pub fn parse_url(url: &str, roots: Option<&str>) -> Result<(Config, Verify), String> {
    if !url.starts_with("postgresql://") && !url.starts_with("postgres://") {
        return Err("url: must have the form postgresql://user@host:port/database".to_owned());
    }
    let (base, query) = url.split_once('?').unwrap_or((url, ""));
    let (modes, rest): (Vec<_>, Vec<_>) = query.split('&').partition(|p| p.starts_with("sslmode="));
    let mut config: Config = format!("{base}?{}", rest.join("&"))
        .parse()
        .map_err(|e| format!("url: {}", describe(&e)))?;
    let mode = modes.last().and_then(|p| p.strip_prefix("sslmode=")).unwrap_or("prefer");
    let verify = set_sslmode(&mut config, mode, roots)?;
    Ok((config, verify))
}

fn read_roots(pem: &str) -> Result<Arc<RootCertStore>, String> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(CertificateDer::pem_slice_iter(pem.as_bytes()).flatten());
    if roots.is_empty() {
        return Err(
            "sslrootcert: no certificate found; provide the contents of a PEM file".to_owned()
        );
    }
    Ok(Arc::new(roots))
}

/// The settings of one connection attempt.
struct Login {
    /// With the RDS token as the password.
    config: Config,
    host: String,
    port: u16,
    user: String,
    tls: MakeRustlsConnect,
}

impl Login {
    async fn new(
        config: &Config,
        verify: &Verify,
        iam: Option<&Identity>,
    ) -> Result<Self, SourceError> {
        // Through a socket, or without a user, a tenant would log in as the node's own account.
        let ([Host::Tcp(host)], [], Some(user)) =
            (config.get_hosts(), config.get_hostaddrs(), config.get_user())
        else {
            let message =
                "specify a user and exactly one host; sockets and hostaddr are not supported";
            return Err(SourceError::fatal(message.to_owned()));
        };
        let port = config.get_ports().first().copied();
        let mut config = config.clone();
        let port = port.unwrap_or(5432);
        if let Some(identity) = iam {
            let token = identity.signer().await?.database_token(host, port, user);
            // The token is sent as a clear-text password.
            config
                .password(token.map_err(|e| SourceError::fatal(e.message))?)
                .ssl_mode(SslMode::Require);
        }
        let tls =
            tls(verify).map_err(|e| SourceError::fatal(format!("TLS cannot be set up: {e}")))?;
        Ok(Self { config, host: host.clone(), port, user: user.to_owned(), tls })
    }
}

/// Connects and authenticates, with an RDS token if `iam` is set. Dropping the client closes the
/// connection.
///
/// # Errors
/// The error is fatal if the host is not allowed or the server rejects the login.
#[boxed]
pub async fn connect(
    config: &Config,
    verify: &Verify,
    iam: Option<&Identity>,
    reach: NetworkPolicy,
) -> Result<Client, SourceError> {
    let Login { config, host, tls, .. } = Login::new(config, verify, iam).await?;
    let mut failure = SourceError::fatal(format!("{host} is a private address; {ALLOW_PRIVATE}"));
    for address in look_up(&host, reach).await? {
        // Connect to the validated address, because a second DNS lookup could return another.
        let mut config = config.clone();
        config.hostaddr(address).tcp_user_timeout(2 * KEEPALIVE);
        config.keepalives_idle(KEEPALIVE).keepalives_interval(KEEPALIVE / 3);
        let connecting = Box::pin(config.connect(tls.clone()));
        failure = match tokio::time::timeout(CONNECT_TIMEOUT, connecting).await {
            Ok(Ok((client, connection))) => {
                // A connection error surfaces in the client's next call.
                tokio::spawn(connection);
                return Ok(client);
            }
            Ok(Err(e)) if e.code().is_some() => return Err(postgres_error(e)),
            Ok(Err(e)) => {
                // Other causes than I/O are a missing password and a server without TLS.
                let is_setting = e.source().is_some_and(|cause| !cause.is::<std::io::Error>());
                SourceError::retry(
                    format!("{host}: {}", describe(&e)),
                    is_setting || is_tls_mismatch(&e),
                )
            }
            Err(_) => retry(format!("{host} did not respond within {CONNECT_TIMEOUT:?}")),
        };
    }
    Err(failure)
}

async fn look_up(host: &str, reach: NetworkPolicy) -> Result<Vec<IpAddr>, SourceError> {
    let addresses = tokio::net::lookup_host((host, 0)).await;
    let addresses = addresses.map_err(|e| retry(format!("{host}: {e}")))?;
    Ok(addresses.map(|a| a.ip()).filter(|ip| reach.has(host, *ip)).take(MAX_ADDRESSES).collect())
}

/// Creates a retryable error.
pub fn retry(message: String) -> SourceError {
    SourceError::Retry { message, after: None }
}

/// Formats an error with its cause, because the error alone is often just "db error".
pub fn describe(error: &tokio_postgres::Error) -> String {
    match (error.as_db_error(), error.source()) {
        (Some(db), _) => {
            let parts = [Some(db.message()), db.detail(), db.hint()];
            parts.into_iter().flatten().collect::<Vec<_>>().join("; ")
        }
        (None, Some(cause)) => format!("{error}: {cause}"),
        (None, None) => error.to_string(),
    }
}

/// Classifies an error as fatal or retryable.
pub fn postgres_error(error: tokio_postgres::Error) -> SourceError {
    let message = format!("PostgreSQL: {}", describe(&error));
    match error.code().map(|code| code.code().split_at(2)) {
        // A table or column was dropped during the read. The retry reloads the schema.
        Some(("42", "P01" | "703")) => retry(message),
        // Unsupported feature, failed login, unknown database, or a privilege or name error.
        Some(("0A" | "28" | "3D" | "42", _)) => SourceError::fatal(message),
        _ => retry(message),
    }
}

fn tls(verify: &Verify) -> Result<MakeRustlsConnect, rustls::Error> {
    let provider = Arc::new(crypto::aws_lc_rs::default_provider());
    let algorithms = provider.signature_verification_algorithms;
    let mut config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(Verifier { verify: verify.clone(), algorithms }))
        .with_no_client_auth();
    config.alpn_protocols = vec![b"postgresql".to_vec()];
    Ok(MakeRustlsConnect::new(config))
}

#[derive(Debug)]
struct Verifier {
    verify: Verify,
    algorithms: WebPkiSupportedAlgorithms,
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        chain: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        _: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        if let Some(roots) = &self.verify.roots {
            let parsed = ParsedCertificate::try_from(certificate)?;
            let algorithms = self.algorithms.all;
            verify_server_cert_signed_by_trust_anchor(&parsed, roots, chain, now, algorithms)?;
            if self.verify.name {
                verify_server_name(&parsed, name)?;
            }
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        crypto::verify_tls12_signature(message, certificate, signature, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        crypto::verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
