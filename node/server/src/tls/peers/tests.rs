//! Tests of peer TLS over real connections, with certificates from the private CA.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::fs;
use std::path::Path;

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::{ClientConfig, ProtocolVersion, RootCertStore};
use tempfile::TempDir;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpListener;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_client::HealthClient;

use super::ca;
use super::*;
use crate::tls::file_watcher::ReloadOutcome;

/// Checks the files on every handshake.
const EAGER: Times = Times { handshake: Duration::from_secs(20), check_interval: Duration::ZERO };

fn authority(nodes: &[u64]) -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    ca::init(dir.path()).unwrap();
    for node in nodes {
        ca::issue(dir.path(), *node, 825, &[]).unwrap();
    }
    dir
}

fn files(dir: &Path, node: u64) -> PeerFiles {
    PeerFiles {
        cert: dir.join(format!("node-{node}.pem")),
        key: dir.join(format!("node-{node}.key")),
        ca: dir.join("ca.pem"),
    }
}

fn tls(dir: &TempDir, node: u64) -> PeerTls {
    PeerTls::with(EAGER, node, files(dir.path(), node)).unwrap()
}

/// Overwrites a node's files.
fn replace(dir: &TempDir, node: u64, by: &PeerFiles) {
    let old = files(dir.path(), node);
    for (from, to) in [(&by.cert, &old.cert), (&by.key, &old.key), (&by.ca, &old.ca)] {
        fs::write(to, fs::read(from).unwrap()).unwrap();
    }
}

async fn sockets() -> (TcpStream, TcpStream) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (client, server) =
        tokio::join!(TcpStream::connect(listener.local_addr().unwrap()), listener.accept());
    (server.unwrap().0, client.unwrap())
}

/// Runs a handshake and returns the server's and client's results.
async fn handshake(
    server: &PeerTls,
    client: &PeerTls,
    expected: Option<u64>,
) -> (io::Result<PeerStream>, io::Result<PeerStream>) {
    let (here, there) = sockets().await;
    tokio::join!(server.accept(here), client.connect("db.example:7404", expected, there))
}

async fn talk(a: &mut PeerStream, b: &mut PeerStream) {
    deliver(a, b).await;
    deliver(b, a).await;
}

async fn deliver(from: &mut PeerStream, to: &mut PeerStream) {
    from.write_all(b"catalog").await.unwrap();
    from.flush().await.unwrap();
    let mut got = [0; 7];
    to.read_exact(&mut got).await.unwrap();
    assert_eq!(&got, b"catalog");
}

fn assert_rejected(result: io::Result<PeerStream>, why: &str) {
    let message = result.unwrap_err().to_string();
    assert!(message.contains(why), "{message}");
}

#[tokio::test]
async fn both_sides_identify_their_peer() {
    let dir = authority(&[1, 2]);
    let one = tls(&dir, 1);
    let two = tls(&dir, 2);
    for expected in [Some(1), None] {
        let (server, client) = handshake(&one, &two, expected).await;
        let mut server = server.unwrap();
        let mut client = client.unwrap();
        assert_eq!((server.peer().node, client.peer().node), (2, 1));
        assert_eq!(server.connect_info(), server.peer());
        assert_eq!(client.peer().address, client.tls.get_ref().0.peer_addr().unwrap());
        let session = server.tls.get_ref().1;
        assert_eq!(
            (session.protocol_version(), session.alpn_protocol()),
            (Some(ProtocolVersion::TLSv1_3), Some(&b"h2"[..]))
        );
        talk(&mut server, &mut client).await;
    }
}

#[tokio::test]
async fn unexpected_node_is_rejected() {
    let dir = authority(&[1, 2]);
    let (server, client) = handshake(&tls(&dir, 1), &tls(&dir, 2), Some(3)).await;
    assert_rejected(client, "belongs to node 1, but node-3.lakewright was expected");
    assert!(server.is_err());
}

#[tokio::test]
async fn certificates_of_another_authority_are_refused() {
    let dir = authority(&[1]);
    let other = authority(&[2]);
    let one = tls(&dir, 1);
    let two = tls(&other, 2);
    let (server, client) = handshake(&one, &two, None).await;
    assert_rejected(client, "not signed by the cluster's CA");
    assert_rejected(server, "from another CA");

    // A client that trusts both CAs is still rejected by the server.
    let both = [
        fs::read(other.path().join("ca.pem")).unwrap(),
        fs::read(dir.path().join("ca.pem")).unwrap(),
    ]
    .concat();
    fs::write(other.path().join("ca.pem"), both).unwrap();
    let (server, client) = handshake(&one, &two, None).await;
    assert_rejected(server, "not signed by the cluster's CA");
    assert_rejected(client, "from another CA");
}

#[tokio::test]
async fn a_client_without_a_certificate_is_refused() {
    let dir = authority(&[1]);
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_file(dir.path().join("ca.pem")).unwrap()).unwrap();
    let config = ClientConfig::builder_with_provider(Arc::new(
        rustls::crypto::aws_lc_rs::default_provider(),
    ))
    .with_safe_default_protocol_versions()
    .unwrap()
    .with_root_certificates(roots)
    .with_no_client_auth();
    let (here, there) = sockets().await;
    let name = ServerName::try_from(node_name(1)).unwrap();
    let client = async {
        // A standard client completes the handshake, then reads the server's alert.
        let mut tls =
            tokio_rustls::TlsConnector::from(Arc::new(config)).connect(name, there).await.unwrap();
        tls.read_u8().await.unwrap_err().to_string()
    };
    let one = tls(&dir, 1);
    let (server, message) = tokio::join!(one.accept(here), client);
    assert_rejected(server, "no certificate was presented");
    assert!(message.contains("CertificateRequired"), "{message}");
}

#[tokio::test]
async fn plaintext_and_silent_peers_are_rejected() {
    let dir = authority(&[1]);
    let (here, mut there) = sockets().await;
    there.write_all(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n").await.unwrap();
    assert_rejected(tls(&dir, 1).accept(here).await, "is not using TLS");

    let hasty = Times { handshake: Duration::from_millis(20), ..EAGER };
    let one = PeerTls::with(hasty, 1, files(dir.path(), 1)).unwrap();
    let (here, _silent) = sockets().await;
    assert_eq!(one.accept(here).await.unwrap_err().kind(), io::ErrorKind::TimedOut);
    let (_silent, there) = sockets().await;
    assert_eq!(
        one.connect("db.example", None, there).await.unwrap_err().kind(),
        io::ErrorKind::TimedOut
    );
}

#[tokio::test]
async fn expired_certificate_is_rejected_with_its_date() {
    let dir = authority(&[1]);
    let then = UnixTime::since_unix_epoch(Duration::from_secs(1_750_000_000));
    let issued = ca::issue_at(then, dir.path(), 2, 10, &[]).unwrap();
    assert_eq!(issued.valid_until, "2025-06-25");
    let expired = "expired on 2025-06-25; create a new one";
    let at_start = PeerTls::new(2, files(dir.path(), 2)).err().unwrap();
    assert!(
        at_start.message.contains(expired) && at_start.message.contains("node-2.pem"),
        "{at_start}"
    );

    // A node whose certificate expires while it runs.
    let files = files(dir.path(), 2);
    let pem = [files.cert, files.key, files.ca].map(|file| fs::read(file).unwrap().into());
    ca::issue(dir.path(), 3, 825, &[]).unwrap();
    let one = tls(&dir, 1);
    let late = tls(&dir, 3);
    late.identity.put(Identity::from_pem(&pem, 2, then).unwrap());
    let (server, client) = handshake(&one, &late, None).await;
    assert_rejected(server, expired);
    assert_rejected(client, "reports that this node's certificate has expired");
    let (_, client) = handshake(&late, &one, None).await;
    assert_rejected(client, expired);
}

#[tokio::test]
async fn reload_keeps_existing_connections_open() {
    let dir = authority(&[1, 2]);
    let new = authority(&[1, 2]);
    let one = tls(&dir, 1);
    let two = tls(&dir, 2);
    let (before_one, before_two) = handshake(&one, &two, Some(1)).await;
    let mut before_one = before_one.unwrap();
    let mut before_two = before_two.unwrap();

    // After the CA changes, new connections require a certificate from the new CA.
    replace(&dir, 1, &files(new.path(), 1));
    let newcomer = tls(&new, 2);
    let (server, client) = handshake(&one, &newcomer, Some(1)).await;
    talk(&mut server.unwrap(), &mut client.unwrap()).await;
    let (server, client) = handshake(&one, &two, Some(1)).await;
    assert!(server.is_err() && client.is_err());
    talk(&mut before_one, &mut before_two).await;
}

#[tokio::test]
async fn invalid_files_keep_the_old_certificate_and_are_reported_once() {
    let dir = authority(&[1, 2]);
    let other = authority(&[1]);
    let one = tls(&dir, 1);
    let two = tls(&dir, 2);
    let node_files = files(dir.path(), 1);
    let good = fs::read(&node_files.cert).unwrap();
    let reported = |why: &str| {
        let look = one.identity.reload_if_changed();
        assert!(
            matches!(&look, ReloadOutcome::Refused(message) if message.contains(why)),
            "{look:?}"
        );
        assert_eq!(one.identity.reload_if_changed(), ReloadOutcome::Unchanged);
    };

    assert_eq!(one.identity.reload_if_changed(), ReloadOutcome::Unchanged);
    fs::write(&node_files.cert, &good[..good.len() / 2]).unwrap();
    reported("not valid PEM");
    fs::write(&node_files.cert, "").unwrap();
    reported("no PEM certificate");
    fs::write(&node_files.cert, fs::read(dir.path().join("node-2.pem")).unwrap()).unwrap();
    reported("it belongs to node 2");
    fs::write(&node_files.cert, fs::read(other.path().join("node-1.pem")).unwrap()).unwrap();
    reported("not signed by the cluster's CA");
    fs::remove_file(&node_files.cert).unwrap();
    reported("cannot be read");
    let (server, client) = handshake(&one, &two, Some(1)).await;
    talk(&mut server.unwrap(), &mut client.unwrap()).await;

    fs::write(&node_files.cert, &good).unwrap();
    assert_eq!(one.identity.reload_if_changed(), ReloadOutcome::Reloaded);
    fs::write(&node_files.key, fs::read(dir.path().join("node-2.key")).unwrap()).unwrap();
    reported("the private key does not match the certificate");
}

#[tokio::test]
async fn grpc_requests_carry_the_peer_identity() {
    let dir = authority(&[1, 2]);
    let one = tls(&dir, 1);
    let two = tls(&dir, 2);
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    // Silent and rejected connections must not block others.
    let _silent = TcpStream::connect(address).await.unwrap();
    TcpStream::connect(address).await.unwrap().write_all(b"GET / HTTP/1.1\r\n\r\n").await.unwrap();

    let (callers, mut called_by) = tokio::sync::mpsc::unbounded_channel();
    let (_, health) = tonic_health::server::health_reporter();
    let reported = tonic::service::interceptor::InterceptedService::new(
        health,
        move |request: tonic::Request<()>| {
            callers.send(request.extensions().get::<PeerInfo>().unwrap().node).unwrap();
            Ok(request)
        },
    );
    let server = tonic::transport::Server::builder()
        .add_service(reported)
        .serve_with_incoming(one.incoming(listener));
    let server = tokio::spawn(server);

    let channel = tonic::transport::Endpoint::from_static("http://db.example")
        .connect_with_connector(tower::service_fn(move |_| {
            let two = two.clone();
            async move {
                two.connect("db.example", Some(1), TcpStream::connect(address).await?)
                    .await
                    .map(hyper_util::rt::TokioIo::new)
            }
        }))
        .await
        .unwrap();
    HealthClient::new(channel).check(HealthCheckRequest::default()).await.unwrap();
    assert_eq!(called_by.recv().await.unwrap(), 2);
    server.abort();
}
