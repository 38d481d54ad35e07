//! A tenant's erasure key, and the hashing of identifiers with it.

use hmac::digest::KeyInit;
use hmac::{Hmac, Mac};
use lakewright_catalog::records::{SubjectTerm, TermScope, TermShape};
use sha2::{Digest, Sha256, Sha512};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::generations::Generation;
use super::identity::Identity;
use super::text::{fold, words};

/// The secret from which a tenant's HMACs and its signing key are derived.
#[derive(Clone)]
pub struct ErasureKey {
    mac: Hmac<Sha256>,
    seed: u64,
}

impl ErasureKey {
    /// Returns a new random secret.
    pub fn generate() -> String {
        hex::encode(rand::random::<[u8; 32]>())
    }

    /// Derives the key from a secret.
    pub fn new(secret: &str) -> Self {
        let key = Self { mac: KeyInit::new(&Sha512::digest(secret)), seed: 0 };
        Self { seed: xxh3_64_with_seed(&key.hmac(&["tag"]), 0), ..key }
    }

    /// Returns the seed of the key pair that signs certificates.
    pub fn signing_seed(&self) -> [u8; 32] {
        self.hmac(&["signature"])
    }

    /// Hashes the key of a Silver row.
    pub fn row(&self, table: &str, scope: &str, key: &str) -> [u8; 32] {
        self.hmac(&["row", table, scope, key])
    }

    /// Returns a text that stands for an erased value where rows must stay distinct.
    pub fn pseudonym(&self, value: &str) -> String {
        format!("erased-{}", hex::encode(&self.hmac(&["pseudonym", value])[..8]))
    }

    /// Returns the mark of a hashed key that a person has had in some generation.
    pub fn seen(row: [u8; 32]) -> [u8; 32] {
        row.map(|byte| !byte)
    }

    /// Binds a hashed key to one generation of its table.
    pub fn claim(&self, row: [u8; 32], generation: Generation) -> [u8; 32] {
        self.hmac(&["claim", &hex::encode(row), &generation.to_string()])
    }

    /// Returns the mark of a claim on a key that the source may give to someone else.
    pub fn reusable(&self, claim: [u8; 32]) -> [u8; 32] {
        self.hmac(&["reusable", &hex::encode(claim)])
    }

    /// Returns the mark of a column that had an identifier in every version of a claimed key.
    pub fn column(&self, claim: [u8; 32], name: &str) -> [u8; 32] {
        self.hmac(&["column", &hex::encode(claim), name])
    }

    /// Returns the mark of a claim whose names are hashed.
    pub fn named(&self, claim: [u8; 32]) -> [u8; 32] {
        self.hmac(&["named", &hex::encode(claim)])
    }

    /// Hashes the whole name in a row, if it has one.
    pub fn name(&self, of: &Identity) -> Option<[u8; 32]> {
        let parts: Vec<&str> = of.name().into_values().collect();
        (!parts.is_empty()).then(|| self.hmac(&["name", &parts.join(" ")]))
    }

    /// Returns whether a text is the value from which a term was hashed.
    pub fn is_value(&self, term: &SubjectTerm, text: &str) -> bool {
        let word = words(text).next();
        word.is_some_and(|(_, word)| self.tag(&fold(word)) == term.shape.tag)
            && (self.value(text) == term.hmac || self.value(&fold(text)) == term.hmac)
    }

    /// Hashes an identifier. Returns `None` if it has neither a letter nor a digit.
    pub fn term(&self, scope: TermScope, value: &str) -> Option<SubjectTerm> {
        let value = value.trim();
        let folded = fold(value);
        let has_space = value.contains(' ');
        let (lead, word) = words(&folded).next()?;
        let is_email = !has_space && value.find('@').is_some_and(|at| at > 0);
        // IDs that differ only in case can belong to different people.
        let ignores_case = is_email || has_space || scope == TermScope::Mention;
        let shape = TermShape { tag: self.tag(word), lead, length: value.len(), ignores_case };
        let hmac = self.value(if ignores_case { folded.as_ref() } else { value });
        Some(SubjectTerm { scope, hmac, shape, is_email, keeps_references: false })
    }

    pub(super) fn value(&self, value: &str) -> [u8; 32] {
        self.hmac(&["value", value])
    }

    pub(super) fn tag(&self, word: &str) -> u16 {
        xxh3_64_with_seed(word.as_bytes(), self.seed) as u16
    }

    fn hmac(&self, parts: &[&str]) -> [u8; 32] {
        let mut mac = self.mac.clone();
        for part in parts {
            mac.update(&(part.len() as u32).to_be_bytes());
            mac.update(part.as_bytes());
        }
        mac.finalize().into_bytes().into()
    }
}
