//! An offline private certificate authority for cluster nodes.

use std::io::ErrorKind;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use lakewright_proto::{Error, ErrorCode, invalid};
use rcgen::{
    BasicConstraints, Certificate, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa,
    Issuer, KeyPair, KeyUsagePurpose, PKCS_ECDSA_P256_SHA256, date_time_ymd,
};
use rustls::pki_types::{DnsName, UnixTime};
use sha2::{Digest as _, Sha256};
use zeroize::Zeroizing;

use super::PeerFiles;
use super::certificates::{certificates, chain_expiry, day, named_node, node_name};
use super::identity::Identity;
use crate::secrets::write_new;

const DAY: Duration = Duration::from_secs(86_400);
/// Ten years, including leap days.
const CA_DAYS: u32 = 3652;
/// The DER encoding that precedes an Ed25519 seed (RFC 8410, section 7).
const ED25519_PKCS8_PREFIX: &[u8] =
    b"\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20";

/// The files of a newly issued certificate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IssuedCertificate {
    /// The certificate, PEM.
    pub cert: PathBuf,
    /// Its private key, PEM, which only its owner can read.
    pub key: PathBuf,
    /// The expiry date.
    pub valid_until: String,
}

/// Creates a CA as `ca.pem` and `ca.key`.
pub fn init(dir: &Path) -> Result<IssuedCertificate, Error> {
    create(dir, &new_key()?)
}

fn create(dir: &Path, key: &KeyPair) -> Result<IssuedCertificate, Error> {
    let mut ca = authority(key);
    let until = set_validity(&mut ca, UnixTime::now(), CA_DAYS, None);
    let cert = ca.self_signed(key).map_err(generation_error)?;
    save(dir, "ca", &cert, key, until)
}

/// Replaces `dir` with a node's certificate from the CA that `seed` determines.
pub fn issue_from_seed(seed: &[u8; 32], dir: &Path, node: u64) -> Result<PeerFiles, Error> {
    let failed = |e: std::io::Error| invalid(format!("{} cannot be written: {e}", dir.display()));
    if dir.exists() {
        std::fs::remove_dir_all(dir).map_err(failed)?;
    }
    let der = Zeroizing::new([ED25519_PKCS8_PREFIX, seed.as_slice()].concat());
    let ca = create(dir, &KeyPair::try_from(der.as_slice()).map_err(generation_error)?)?;
    let issued = issue(dir, node, CA_DAYS, &[]);
    std::fs::remove_file(ca.key).map_err(failed)?;
    issued.map(|issued| PeerFiles { cert: issued.cert, key: issued.key, ca: ca.cert })
}

/// Creates `node-N.pem` and `node-N.key`, also valid for the given host names and IP addresses.
pub fn issue(
    dir: &Path,
    node: u64,
    days: u32,
    addresses: &[String],
) -> Result<IssuedCertificate, Error> {
    issue_at(UnixTime::now(), dir, node, days, addresses)
}

/// Issues a certificate as of `now`.
pub(crate) fn issue_at(
    now: UnixTime,
    dir: &Path,
    node: u64,
    days: u32,
    addresses: &[String],
) -> Result<IssuedCertificate, Error> {
    let ca = read(dir, "ca.pem")?;
    let ca_key =
        std::str::from_utf8(&read(dir, "ca.key")?).ok().and_then(|pem| KeyPair::from_pem(pem).ok());
    let ca_key = ca_key.ok_or_else(|| {
        invalid(format!(
            "{} is not a private key; restore it from a backup",
            dir.join("ca.key").display()
        ))
    })?;
    let end = certificates(&ca).and_then(|all| chain_expiry(&all)).ok();
    let end = end.ok_or_else(|| {
        invalid(format!(
            "{} is not a certificate; restore it from a backup",
            dir.join("ca.pem").display()
        ))
    })?;
    if end <= now {
        return Err(invalid(format!(
            "the CA in {} expired on {}; create a new one in another directory",
            dir.display(),
            day(end)
        )));
    }

    let key = new_key()?;
    let mut params = of_node(node, addresses)?;
    let until = set_validity(&mut params, now, days, Some(end));
    let cert = params
        .signed_by(&key, &Issuer::new(authority(&ca_key), &ca_key))
        .map_err(generation_error)?;
    // Validate as a node would. Only a mismatched CA certificate and key can fail here.
    let pem = [cert.pem(), key.serialize_pem()].map(|pem| Zeroizing::new(pem.into_bytes()));
    Identity::from_pem(&[&pem[..], &[Zeroizing::new(ca.to_vec())]].concat(), node, now).map_err(
        |why| invalid(format!("ca.pem and ca.key in {} do not match: {why}", dir.display())),
    )?;
    save(dir, &format!("node-{node}"), &cert, &key, until)
}

fn new_key() -> Result<KeyPair, Error> {
    // Every TLS library supports this curve.
    KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256).map_err(generation_error)
}

/// Returns the CA parameters. The name is derived from the key, so it is unique and signing needs
/// only the key.
fn authority(key: &KeyPair) -> CertificateParams {
    let mut ca = CertificateParams::default();
    let id = hex::encode(&Sha256::digest(key.public_key_raw())[..8]);
    ca.distinguished_name = rcgen::DistinguishedName::new();
    ca.distinguished_name.push(DnType::CommonName, format!("Lakewright CA {id}"));
    ca.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    ca.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    ca
}

fn of_node(node: u64, addresses: &[String]) -> Result<CertificateParams, Error> {
    let name = node_name(node);
    let mut names = vec![name.clone()];
    for address in addresses {
        if address.parse::<IpAddr>().is_err() && DnsName::try_from(address.as_str()).is_err() {
            return Err(invalid(format!(
                "{address} is not a host name or IP address; omit the scheme and port"
            )));
        }
        if *address == name {
            continue;
        }
        if named_node(address).is_some() {
            return Err(invalid(format!("{address} is the name of another node")));
        }
        if !names.contains(address) {
            names.push(address.clone());
        }
    }
    let mut params = CertificateParams::new(names).map_err(generation_error)?;
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, name);
    params.is_ca = IsCa::ExplicitNoCa;
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    // Each node acts as both server and client.
    params.extended_key_usages =
        vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
    params.use_authority_key_identifier_extension = true;
    Ok(params)
}

/// Sets the validity period to `days`, capped at the CA's expiry, and returns its end.
fn set_validity(
    params: &mut CertificateParams,
    now: UnixTime,
    days: u32,
    latest: Option<UnixTime>,
) -> UnixTime {
    let until = now.as_secs() + u64::from(days) * DAY.as_secs();
    let until = latest.map_or(until, |latest| until.min(latest.as_secs()));
    let epoch = date_time_ymd(1970, 1, 1);
    // Allow for clock skew.
    params.not_before = epoch + Duration::from_secs(now.as_secs().saturating_sub(DAY.as_secs()));
    params.not_after = epoch + Duration::from_secs(until);
    UnixTime::since_unix_epoch(Duration::from_secs(until))
}

/// Writes both files or neither, without overwriting.
fn save(
    dir: &Path,
    name: &str,
    cert: &Certificate,
    key: &KeyPair,
    until: UnixTime,
) -> Result<IssuedCertificate, Error> {
    let issued = IssuedCertificate {
        cert: dir.join(format!("{name}.pem")),
        key: dir.join(format!("{name}.key")),
        valid_until: day(until),
    };
    if issued.cert.exists() {
        return Err(exists(&issued.cert));
    }
    let written = |path: &Path, pem: &str, mode| {
        write_new(path, pem.as_bytes(), mode).map_err(|e| match e.kind() {
            ErrorKind::AlreadyExists => exists(path),
            _ => invalid(format!("{} cannot be written: {e}", path.display())),
        })
    };
    written(&issued.key, &Zeroizing::new(key.serialize_pem()), 0o600)?;
    written(&issued.cert, &cert.pem(), 0o644).inspect_err(|_| {
        // A leftover key would block the next attempt.
        let _ = std::fs::remove_file(&issued.key);
    })?;
    Ok(issued)
}

fn exists(path: &Path) -> Error {
    let path = path.display();
    Error::new(
        ErrorCode::AlreadyExists,
        format!("{path} already exists; move it away to create a new one"),
    )
}

fn read(dir: &Path, name: &str) -> Result<Zeroizing<Vec<u8>>, Error> {
    let path = dir.join(name);
    std::fs::read(&path).map(Zeroizing::new).map_err(|e| match e.kind() {
        ErrorKind::NotFound => invalid(format!(
            "{name} not found in {0}; create a CA with `lakewright cluster init-ca {0}`",
            dir.display()
        )),
        _ => invalid(format!("{} cannot be read: {e}", path.display())),
    })
}

fn generation_error(e: rcgen::Error) -> Error {
    Error::new(ErrorCode::Internal, format!("cannot create the certificate: {e}"))
}

#[cfg(test)]
mod tests {
    //! Tests of the private certificate authority.

    #![expect(clippy::unwrap_used, reason = "tests")]

    use std::fs;
    use std::os::unix::fs::PermissionsExt as _;

    use rustls::pki_types::pem::PemObject as _;
    use rustls::pki_types::{CertificateDer, ServerName};

    use super::*;
    use crate::config::TlsSection;
    use crate::tls::peers::PeerTls;

    fn words(words: &[&str]) -> Vec<String> {
        words.iter().map(|w| (*w).to_owned()).collect()
    }

    fn mode(path: &Path) -> u32 {
        fs::metadata(path).unwrap().permissions().mode() & 0o777
    }

    fn listed(dir: &Path) -> Vec<String> {
        let mut names: Vec<_> = fs::read_dir(dir)
            .unwrap()
            .map(|e| e.unwrap().file_name().into_string().unwrap())
            .collect();
        names.sort();
        names
    }

    #[test]
    fn node_certificate_works_for_peers_and_clients() {
        let dir = tempfile::tempdir().unwrap();
        let dir = dir.path().join("new/certs");
        let ca = init(&dir).unwrap();
        let issued = issue(
            &dir,
            7,
            825,
            &words(&["db7.example", "10.0.0.7", "fd00::7", "node-7.lakewright"]),
        )
        .unwrap();
        assert_eq!(listed(&dir), ["ca.key", "ca.pem", "node-7.key", "node-7.pem"]);
        assert_eq!((mode(&ca.key), mode(&issued.key)), (0o600, 0o600));

        let files =
            PeerFiles { cert: issued.cert.clone(), key: issued.key.clone(), ca: ca.cert.clone() };
        let peers = PeerTls::new(7, files).unwrap();
        let days =
            peers.valid_until().duration_since(std::time::SystemTime::now()).unwrap().as_secs()
                / DAY.as_secs();
        assert!((824..=825).contains(&days), "{days}");

        let der = CertificateDer::from_pem_file(&issued.cert).unwrap();
        let cert = webpki::EndEntityCert::try_from(&der).unwrap();
        for name in ["node-7.lakewright", "db7.example", "10.0.0.7", "fd00::7"] {
            cert.verify_is_valid_for_subject_name(&ServerName::try_from(name).unwrap()).unwrap();
        }
        assert!(
            cert.verify_is_valid_for_subject_name(&ServerName::try_from("10.0.0.8").unwrap())
                .is_err()
        );

        let listeners = TlsSection {
            cert: Some(issued.cert),
            key: Some(issued.key),
            ca: Some(ca.cert),
            insecure: false,
        };
        assert!(crate::tls::ClientTls::new(&listeners).unwrap().is_some());
    }

    #[test]
    fn nothing_is_overwritten() {
        let dir = tempfile::tempdir().unwrap();
        let dir = dir.path();
        init(dir).unwrap();
        issue(dir, 1, 825, &[]).unwrap();
        let before: Vec<_> = listed(dir).iter().map(|f| fs::read(dir.join(f)).unwrap()).collect();
        for again in [init(dir).unwrap_err(), issue(dir, 1, 825, &[]).unwrap_err()] {
            assert_eq!(again.code, ErrorCode::AlreadyExists);
            assert!(again.message.contains("move it away"), "{again}");
        }
        // A key without a certificate is also kept, since it may be the only copy.
        fs::remove_file(dir.join("ca.pem")).unwrap();
        assert_eq!(init(dir).unwrap_err().code, ErrorCode::AlreadyExists);
        fs::write(dir.join("ca.pem"), &before[1]).unwrap();
        let after: Vec<_> = listed(dir).iter().map(|f| fs::read(dir.join(f)).unwrap()).collect();
        assert_eq!(before, after);
    }

    #[test]
    fn invalid_requests_leave_no_files() {
        let dir = tempfile::tempdir().unwrap();
        let other = tempfile::tempdir().unwrap();
        let dir = dir.path();
        let other = other.path();
        let none = issue(dir, 1, 825, &[]).unwrap_err();
        assert!(none.message.contains("lakewright cluster init-ca"), "{none}");

        init(dir).unwrap();
        for address in ["https://db.example", "db.example:7404", "a b", "*.example", ""] {
            let wrong = issue(dir, 1, 825, &words(&[address])).unwrap_err();
            assert!(wrong.message.contains("not a host name or IP address"), "{wrong}");
        }
        let wrong = issue(dir, 1, 825, &words(&["node-2.lakewright"])).unwrap_err();
        assert!(wrong.message.contains("another node"), "{wrong}");

        init(other).unwrap();
        fs::copy(other.join("ca.pem"), dir.join("ca.pem")).unwrap();
        let mixed = issue(dir, 1, 825, &[]).unwrap_err();
        assert!(mixed.message.contains("do not match"), "{mixed}");
        fs::write(dir.join("ca.key"), "-----BEGIN PRIVATE KEY-----\n").unwrap();
        let broken = issue(dir, 1, 825, &[]).unwrap_err();
        assert!(broken.message.contains("not a private key"), "{broken}");
        assert_eq!(listed(dir), ["ca.key", "ca.pem"]);
    }

    #[test]
    fn no_certificate_outlives_its_authority() {
        let dir = tempfile::tempdir().unwrap();
        let ca = init(dir.path()).unwrap();
        let issued = issue(dir.path(), 1, u32::MAX, &[]).unwrap();
        assert_eq!(issued.valid_until, ca.valid_until);

        let in_eleven_years = UnixTime::since_unix_epoch(
            Duration::from_secs(UnixTime::now().as_secs()) + DAY * 365 * 11,
        );
        let late = issue_at(in_eleven_years, dir.path(), 2, 825, &[]).unwrap_err();
        assert!(late.message.contains(&format!("expired on {}", ca.valid_until)), "{late}");
    }
}
