//! Verifies that a peer certificate is signed by the cluster's CA and identifies exactly one node.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{VerifierBuilderError, verify_server_cert_signed_by_trust_anchor};
use rustls::crypto::{CryptoProvider, WebPkiSupportedAlgorithms};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use rustls::{
    AlertDescription, CertificateError, DigitallySignedStruct, DistinguishedName, InvalidMessage,
    OtherError,
};
use rustls::{RootCertStore, SignatureScheme};
use webpki::{EndEntityCert, KeyUsage};

/// Returns the DNS name that identifies a node in its certificate.
pub(crate) fn node_name(node: u64) -> String {
    format!("node-{node}.lakewright")
}

/// Parses a node ID from its DNS name.
pub(crate) fn named_node(name: &str) -> Option<u64> {
    let node = name.strip_prefix("node-")?.strip_suffix(".lakewright")?.parse().ok()?;
    // Accept only the canonical form, without a sign or leading zeros.
    (node_name(node) == name).then_some(node)
}

/// Returns the node ID in a certificate.
pub(crate) fn node_of(cert: &CertificateDer<'_>) -> Result<u64, rustls::Error> {
    let cert = EndEntityCert::try_from(cert).map_err(|_| CertificateError::BadEncoding)?;
    let mut nodes = cert.valid_dns_names().filter_map(named_node);
    match (nodes.next(), nodes.next()) {
        (Some(node), None) => Ok(node),
        _ => Err(IdentityError::Nameless.into()),
    }
}

/// Parses the certificates in a PEM file.
pub(crate) fn certificates(pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, String> {
    let parsed: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem).collect();
    match parsed {
        Ok(certificates) if certificates.is_empty() => {
            Err("contains no PEM certificate".to_owned())
        }
        Ok(certificates) => Ok(certificates),
        Err(e) => Err(format!("is not valid PEM: {e}")),
    }
}

/// Returns the expiry of a chain's leaf certificate.
pub(crate) fn chain_expiry(chain: &[CertificateDer<'_>]) -> Result<UnixTime, String> {
    chain
        .first()
        .ok_or(rustls::Error::NoCertificatesPresented)
        .and_then(end_of)
        .map_err(|e| describe_error(&e))
}

/// Extracts the expiry from the error of verifying at the maximum time. Nothing else is verified.
fn end_of(cert: &CertificateDer<'_>) -> Result<UnixTime, rustls::Error> {
    let never = UnixTime::since_unix_epoch(Duration::from_secs(u64::MAX));
    let parsed = EndEntityCert::try_from(cert).map_err(|_| CertificateError::BadEncoding)?;
    match parsed
        .verify_for_usage(&[], &[], &[], never, KeyUsage::server_auth(), None, None)
        .map(drop)
    {
        Err(webpki::Error::CertExpired { not_after, .. }) => Ok(not_after),
        _ => Err(CertificateError::BadEncoding.into()),
    }
}

/// Verifies both sides of a peer connection.
///
/// The server's network address is ignored. A DNS server name requires that specific node, while an
/// IP address accepts any node.
#[derive(Debug)]
pub(crate) struct NodeVerifier {
    roots: Arc<RootCertStore>,
    algorithms: WebPkiSupportedAlgorithms,
    client: Arc<dyn ClientCertVerifier>,
}

impl NodeVerifier {
    pub fn new(
        roots: RootCertStore,
        provider: Arc<CryptoProvider>,
    ) -> Result<Self, VerifierBuilderError> {
        let roots = Arc::new(roots);
        let algorithms = provider.signature_verification_algorithms;
        let client =
            WebPkiClientVerifier::builder_with_provider(roots.clone(), provider).build()?;
        Ok(Self { roots, algorithms, client })
    }

    /// Verifies a chain for both client and server use and returns its node ID.
    pub fn verify(
        &self,
        chain: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<u64, rustls::Error> {
        let (cert, intermediates) =
            chain.split_first().ok_or(rustls::Error::NoCertificatesPresented)?;
        self.client.verify_client_cert(cert, intermediates, now)?;
        self.verify_server(cert, intermediates, now)
    }

    fn verify_server(
        &self,
        cert: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<u64, rustls::Error> {
        let parsed = ParsedCertificate::try_from(cert)?;
        verify_server_cert_signed_by_trust_anchor(
            &parsed,
            &self.roots,
            intermediates,
            now,
            self.algorithms.all,
        )?;
        node_of(cert)
    }
}

impl ServerCertVerifier for NodeVerifier {
    fn verify_server_cert(
        &self,
        cert: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let node = self.verify_server(cert, intermediates, now)?;
        match server_name {
            ServerName::DnsName(name) if name.as_ref() != node_name(node) => {
                Err(IdentityError::OtherNode { node, wanted: name.as_ref().to_owned() }.into())
            }
            _ => Ok(ServerCertVerified::assertion()),
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.client.verify_tls12_signature(message, cert, dss)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.client.verify_tls13_signature(message, cert, dss)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.client.supported_verify_schemes()
    }
}

impl ClientCertVerifier for NodeVerifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.client.root_hint_subjects()
    }

    fn verify_client_cert(
        &self,
        cert: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, rustls::Error> {
        let verified = self.client.verify_client_cert(cert, intermediates, now)?;
        node_of(cert).map(|_| verified)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.client.verify_tls12_signature(message, cert, dss)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        self.client.verify_tls13_signature(message, cert, dss)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.client.supported_verify_schemes()
    }
}

/// An identity error in an otherwise valid certificate.
#[derive(Debug, thiserror::Error)]
enum IdentityError {
    #[error("the certificate must have exactly one DNS name of the form node-<id>.lakewright")]
    Nameless,
    #[error("the certificate belongs to node {node}, but {wanted} was expected")]
    OtherNode { node: u64, wanted: String },
}

impl From<IdentityError> for rustls::Error {
    fn from(fault: IdentityError) -> Self {
        CertificateError::Other(OtherError(Arc::new(fault))).into()
    }
}

/// Describes a TLS error, with a remedy where possible.
pub(crate) fn describe_error(error: &rustls::Error) -> String {
    use rustls::Error::{
        AlertReceived, InvalidCertificate, InvalidMessage as Invalid, NoCertificatesPresented,
    };
    match error {
        InvalidCertificate(CertificateError::ExpiredContext { not_after, .. }) => {
            format!(
                "the certificate expired on {}; create a new one, for example with \
                 `lakewright cluster issue`",
                day(*not_after)
            )
        }
        InvalidCertificate(CertificateError::NotValidYetContext { not_before, .. }) => {
            format!(
                "the certificate is not valid until {}; check the system clock",
                day(*not_before)
            )
        }
        InvalidCertificate(CertificateError::UnknownIssuer | CertificateError::BadSignature) => {
            "the certificate is not signed by the cluster's CA (cluster.ca), or cluster.join_secret \
             differs"
                .to_owned()
        }
        InvalidCertificate(CertificateError::Other(OtherError(fault))) => fault.to_string(),
        NoCertificatesPresented => "no certificate was presented".to_owned(),
        Invalid(InvalidMessage::InvalidContentType) => {
            "the other node is not using TLS; check that it has cluster.cert set".to_owned()
        }
        AlertReceived(AlertDescription::CertificateExpired) => {
            "the other node reports that this node's certificate has expired".to_owned()
        }
        AlertReceived(AlertDescription::UnknownCA | AlertDescription::DecryptError) => {
            "the other node reports that this node's certificate is from another CA".to_owned()
        }
        other => other.to_string(),
    }
}

/// Describes an I/O error that may wrap a TLS error.
pub(crate) fn describe_io_error(error: &io::Error) -> String {
    match error.get_ref().and_then(|e| e.downcast_ref()) {
        Some(e) => describe_error(e),
        None => error.to_string(),
    }
}

/// Formats a UTC date.
pub(crate) fn day(at: UnixTime) -> String {
    let at = i64::try_from(at.as_secs()).ok().and_then(|s| chrono::DateTime::from_timestamp(s, 0));
    at.map_or_else(|| "an out-of-range date".to_owned(), |at| at.format("%Y-%m-%d").to_string())
}
