//! The `tls-server-end-point` channel binding of RFC 5929.

use sha2::{Digest as _, Sha256, Sha384, Sha512};

/// The encoded prefixes of the OIDs of signature algorithms. One more byte selects the hash.
const RSA: &[u8] = &[0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01];
const ECDSA: &[u8] = &[0x2a, 0x86, 0x48, 0xce, 0x3d, 0x04, 0x03];

/// Hashes a certificate with the hash function of its signature. Returns `None` for algorithms that
/// name none, such as Ed25519.
pub(super) fn end_point(certificate: &[u8]) -> Option<Vec<u8>> {
    let (_signed, rest) = split_value(split_value(certificate)?.0)?;
    let (algorithm, _) = split_value(split_value(rest)?.0)?;
    Some(match algorithm.split_last()? {
        (5 | 11, RSA) | (2, ECDSA) => Sha256::digest(certificate).to_vec(),
        (12, RSA) | (3, ECDSA) => Sha384::digest(certificate).to_vec(),
        (13, RSA) | (4, ECDSA) => Sha512::digest(certificate).to_vec(),
        _ => return None,
    })
}

/// Returns the content of the first DER value and the bytes after it.
fn split_value(der: &[u8]) -> Option<(&[u8], &[u8])> {
    let (&[_tag, length], rest) = der.split_first_chunk::<2>()?;
    if length < 0x80 {
        return rest.split_at_checked(length.into());
    }
    let (digits, rest) = rest.split_at_checked((length & 0x7f).into())?;
    rest.split_at_checked(digits.iter().fold(0, |sum, digit| (sum << 8) | usize::from(*digit)))
}
