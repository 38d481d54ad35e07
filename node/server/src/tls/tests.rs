//! Tests of client-facing TLS with test-only certificates.

#![expect(clippy::unwrap_used, clippy::expect_used, reason = "tests")]

use std::net::SocketAddr;
use std::time::Duration;

use futures::StreamExt as _;
use rustls::ClientConfig;
use rustls::pki_types::{CertificateDer, ServerName};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio_rustls::TlsConnector;

use super::peers::ca;
use super::*;

fn fixture(name: &str) -> Option<PathBuf> {
    Some(Path::new(env!("CARGO_MANIFEST_DIR")).join("src/fixtures").join(name))
}

fn section(cert: Option<PathBuf>, key: Option<PathBuf>, ca: Option<PathBuf>) -> TlsSection {
    TlsSection { cert, key, ca, insecure: false }
}

#[test]
fn no_certificate_no_tls() {
    assert!(ClientTls::new(&section(None, None, None)).unwrap().is_none());
}

#[test]
fn valid_certificate_and_key_are_accepted() {
    let cert = fixture("tls-cert.pem");
    assert!(
        ClientTls::new(&section(cert.clone(), fixture("tls-key.pem"), None)).unwrap().is_some()
    );
    assert!(
        ClientTls::new(&section(cert.clone(), fixture("tls-key.pem"), cert)).unwrap().is_some()
    );
}

#[test]
fn invalid_files_are_rejected_at_startup() {
    let refused = |cert, key| ClientTls::new(&section(cert, key, None)).err().unwrap().message;
    let other = refused(fixture("tls-cert.pem"), fixture("tls-other-key.pem"));
    assert!(other.contains("its matching private key"), "{other}");
    let missing = refused(fixture("nowhere.pem"), fixture("tls-key.pem"));
    assert!(missing.contains("cannot be read"), "{missing}");
    let no_pem = refused(fixture("../tls/mod.rs"), fixture("tls-key.pem"));
    assert!(no_pem.contains("no PEM certificate"), "{no_pem}");
}

/// Connects and checks that the server identifies as `node`. `me` is the client certificate.
async fn connect_to_node(
    address: SocketAddr,
    ca: &Path,
    node: u64,
    me: Option<(&Path, &Path)>,
) -> io::Result<()> {
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_file(ca).unwrap()).unwrap();
    let config = ClientConfig::builder_with_provider(Arc::new(
        rustls::crypto::aws_lc_rs::default_provider(),
    ))
    .with_safe_default_protocol_versions()
    .unwrap()
    .with_root_certificates(roots);
    let config = match me {
        Some((cert, key)) => {
            let chain = vec![CertificateDer::from_pem_file(cert).unwrap()];
            config.with_client_auth_cert(chain, PrivateKeyDer::from_pem_file(key).unwrap()).unwrap()
        }
        None => config.with_no_client_auth(),
    };
    let name = ServerName::try_from(format!("node-{node}.lakewright")).unwrap();
    let tcp = TcpStream::connect(address).await?;
    let mut tls = TlsConnector::from(Arc::new(config)).connect(name, tcp).await?;
    // The server sends one byte after accepting the connection.
    tls.read_u8().await.map(drop)
}

#[tokio::test]
async fn renewed_certificate_is_used_for_new_connections() {
    let dir = tempfile::tempdir().unwrap();
    ca::init(dir.path()).unwrap();
    for node in [1, 2] {
        ca::issue(dir.path(), node, 825, &[]).unwrap();
    }
    let at = |name: &str| dir.path().join(name);
    let authority = at("ca.pem");
    let mut tls = ClientTls::new(&section(
        Some(at("node-1.pem")),
        Some(at("node-1.key")),
        Some(authority.clone()),
    ))
    .unwrap()
    .unwrap();
    Arc::get_mut(&mut tls.shown).unwrap().check_interval(Duration::ZERO);
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let mut incoming = Box::pin(tls.incoming(listener));
    tokio::spawn(async move {
        while let Some(Ok(mut stream)) = incoming.next().await {
            let _ = stream.write_all(b"!").await;
        }
    });

    let cert = at("node-2.pem");
    let key = at("node-2.key");
    let me = Some((cert.as_path(), key.as_path()));
    connect_to_node(address, &authority, 1, me).await.unwrap();
    assert!(
        connect_to_node(address, &authority, 1, None).await.is_err(),
        "tls.ca requires a client certificate"
    );
    std::fs::copy(&cert, at("node-1.pem")).unwrap();
    connect_to_node(address, &authority, 1, me)
        .await
        .expect("the old certificate stays until the key matches");
    std::fs::copy(&key, at("node-1.key")).unwrap();
    connect_to_node(address, &authority, 2, me).await.unwrap();
}
