//! Verifies SCRAM-SHA-256 proofs (RFC 5802 and RFC 7677).
//!
//! A login does not say which token it uses, so its proof is checked against all that match its user
//! and database. They therefore share one salt, which is safe for random 256-bit passwords.

use std::sync::LazyLock;

use lakewright_catalog::keyspace::{TenantSlugs, TokenIds, Tokens, Users};
use lakewright_catalog::records::{ScramKeys, Token};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_flight::session::auth::{Account, Proven, SCRAM_ITERATIONS, SCRAM_SALT};
use lakewright_proto::Error;
use lakewright_storage::clock::now_us;
use ring::{hmac, pbkdf2};
use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;
use zeroize::Zeroizing;

use super::token::TokenSecret;

/// Bounds the tokens that are tried to tell a wrong database from a wrong password.
const MAX_OTHER_TOKENS: usize = 1_000;
const CREDENTIAL_PREFIX: &str = "scram_";
/// Signs the credentials of SCRAM sessions, which are valid only in this process.
static PROCESS_KEY: LazyLock<[u8; 32]> = LazyLock::new(rand::random);

fn sign(key: &[u8; 32], message: &[u8]) -> [u8; 32] {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), message);
    std::array::from_fn(|at| tag.as_ref()[at])
}

impl TokenSecret {
    /// Derives the token's SCRAM verifier.
    pub fn scram_keys(&self) -> ScramKeys {
        let mut salted = Zeroizing::new([0; 32]);
        let password = self.expose().as_bytes();
        pbkdf2::derive(
            pbkdf2::PBKDF2_HMAC_SHA256,
            SCRAM_ITERATIONS,
            SCRAM_SALT,
            password,
            &mut *salted,
        );
        ScramKeys {
            stored: Sha256::digest(sign(&salted, b"Client Key")).into(),
            server: sign(&salted, b"Server Key"),
        }
    }
}

/// Returns an account's tokens with their hashes.
fn tokens(catalog: &Catalog, account: &Account) -> Result<Vec<([u8; 32], Token)>, Error> {
    let view = catalog.view();
    let mut owners = Vec::new();
    let mut tokens = Vec::new();
    let tenant = account.tenant.as_ref().map(|slug| view.get::<TenantSlugs>(slug)).transpose()?;
    match &account.email {
        // Addresses are stored as they were written, but match in any case.
        Some(email) => {
            let mut users = match tenant.flatten() {
                Some(tenant) => view.scan::<Users>(&tenant)?,
                None => view.all::<Users>()?,
            };
            users.retain(|(_, user)| user.is_known_as(email));
            owners.extend(users.into_iter().map(|((of, user), _)| (of, Some(user))));
        }
        None => owners.extend(tenant.flatten().map(|tenant| (tenant, None))),
    }
    for (tenant, user) in owners {
        for (_, hash) in view.scan::<TokenIds>(&tenant)? {
            let token = view.get::<Tokens>(&hash)?.filter(|t| user.is_none_or(|u| u == t.user_id));
            tokens.extend(token.map(|token| (hash, token)));
        }
    }
    Ok(tokens)
}

/// Returns whether every valid token of an account has a verifier. Otherwise its logins send
/// the token itself. Unknown accounts use SCRAM, so that the method does not reveal them.
pub fn is_offered(catalog: &Catalog, account: &Account) -> Result<bool, Error> {
    let has_ended =
        |t: &Token| t.revoked_at.is_some() || t.expires_at.is_some_and(|at| at <= now_us());
    let all = tokens(catalog, account)?;
    Ok(all.iter().all(|(_, token)| token.scram.is_some() || has_ended(token)))
}

/// Finds the token that signed `message`, even if it is revoked, expired or of another account.
/// The caller checks it as it would a cleartext password.
pub fn verify(
    catalog: &Catalog,
    account: &Account,
    message: &str,
    proof: &[u8; 32],
) -> Result<Option<Proven>, Error> {
    let check = |(hash, token): ([u8; 32], Token)| {
        let keys = token.scram?;
        let signature = sign(&keys.stored, message.as_bytes());
        let client: [u8; 32] = std::array::from_fn(|at| proof[at] ^ signature[at]);
        let stored: [u8; 32] = Sha256::digest(client).into();
        bool::from(stored.ct_eq(&keys.stored)).then(|| {
            let signed = hex::encode([hash, sign(&PROCESS_KEY, &hash)].concat());
            Proven {
                credential: format!("{CREDENTIAL_PREFIX}{signed}"),
                signature: sign(&keys.server, message.as_bytes()),
            }
        })
    };
    if let Some(proven) = tokens(catalog, account)?.into_iter().find_map(check) {
        return Ok(Some(proven));
    }
    let others = catalog.view().between::<Tokens>(&[0; 32], &[u8::MAX; 32], MAX_OTHER_TOKENS)?;
    Ok(others.into_iter().find_map(check))
}

/// Returns the hash of the token for which [`verify`] issued a credential.
pub(super) fn token_hash(credential: &str) -> Option<[u8; 32]> {
    let bytes = hex::decode(credential.strip_prefix(CREDENTIAL_PREFIX)?).ok()?;
    let (hash, signature) = bytes.split_first_chunk::<32>()?;
    bool::from(signature.ct_eq(&sign(&PROCESS_KEY, hash))).then_some(*hash)
}
