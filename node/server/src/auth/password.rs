//! Hashes and verifies passwords. Both take a noticeable amount of CPU time.

use std::num::NonZeroU32;

use lakewright_catalog::records::Password;
use lakewright_proto::{Error, invalid};
use ring::pbkdf2::{self, PBKDF2_HMAC_SHA512};

const ITERATIONS: NonZeroU32 = NonZeroU32::MIN.saturating_add(220_000 - 1);
const MIN_CHARACTERS: usize = 12;
const MAX_CHARACTERS: usize = 256;

/// Hashes a new password, or rejects it for its length.
pub fn hash(text: &str) -> Result<Password, Error> {
    if !(MIN_CHARACTERS..=MAX_CHARACTERS).contains(&text.chars().count()) {
        return Err(invalid(format!(
            "a password must have {MIN_CHARACTERS} to {MAX_CHARACTERS} characters"
        )));
    }
    let salt = rand::random::<[u8; 16]>();
    let mut hash = [0; 32];
    pbkdf2::derive(PBKDF2_HMAC_SHA512, ITERATIONS, &salt, text.as_bytes(), &mut hash);
    Ok(Password { iterations: ITERATIONS.get(), salt, hash })
}

/// Returns whether `text` is the password. It takes as long without one, to hide unknown users.
pub fn verify(stored: Option<&Password>, text: &str) -> bool {
    let absent = Password { iterations: ITERATIONS.get(), salt: [0; 16], hash: [0; 32] };
    let Password { iterations, salt, hash } = stored.unwrap_or(&absent);
    NonZeroU32::new(*iterations)
        .is_some_and(|n| pbkdf2::verify(PBKDF2_HMAC_SHA512, n, salt, text.as_bytes(), hash).is_ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The hash is a stored format. This one is from Python's `hashlib`.
    #[test]
    fn a_stored_password_keeps_its_own_work_factor() -> Result<(), hex::FromHexError> {
        let mut stored = Password { iterations: 3, salt: [7; 16], hash: [0; 32] };
        hex::decode_to_slice(
            "eaff8ed80f686c5fee1e3a8f2ed89941f7b5f253f7499008ef80f0c4387307b4",
            &mut stored.hash,
        )?;
        assert!(verify(Some(&stored), "pässword"));
        assert!(!verify(Some(&stored), "password"));
        Ok(())
    }
}
