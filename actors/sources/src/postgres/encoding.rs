//! Converts text from the database's encoding to UTF-8.
//!
//! The server ends a query at the first character that it cannot convert. What concerns several
//! tables is therefore read unconverted, and the server is asked about each distinct character.

use std::collections::{HashMap, HashSet};

use lakewright_connector::SourceError;
use parking_lot::Mutex;
use tokio_postgres::Client;
use tokio_postgres::error::SqlState;

use super::server::query_error;

/// Replaces a character that Unicode lacks. No UTF-8 text has this byte.
const INVALID: u8 = 0xff;

pub struct Encoding {
    name: String,
    /// The UTF-8 form of each character outside ASCII that has occurred.
    known: Mutex<HashMap<Vec<u8>, Vec<u8>>>,
}

impl Encoding {
    pub async fn of_database(client: &Client) -> Result<Self, SourceError> {
        let sql = "SELECT current_setting('server_encoding')";
        let name: String = client.query_one_scalar(sql, &[]).await.map_err(query_error)?;
        Ok(Self { name, known: Mutex::default() })
    }

    /// Returns false for UTF-8, and for `SQL_ASCII`, whose bytes are taken to be UTF-8.
    pub fn needs_conversion(&self) -> bool {
        !matches!(self.name.as_str(), "UTF8" | "SQL_ASCII")
    }

    /// Returns the length of a character. Only the EUC encodings have longer ones than a byte.
    fn character_length(&self, first: u8) -> usize {
        if first.is_ascii() || !self.name.starts_with("EUC_") {
            return 1;
        }
        match (self.name.as_str(), first) {
            ("EUC_TW", 0x8e) => 4,
            (_, 0x8f) => 3,
            _ => 2,
        }
    }

    fn characters<'a>(&'a self, mut text: &'a [u8]) -> impl Iterator<Item = &'a [u8]> + 'a {
        std::iter::from_fn(move || {
            let length = self.character_length(*text.first()?).min(text.len());
            let (character, rest) = text.split_at(length);
            text = rest;
            Some(character)
        })
    }

    /// Adds the characters of `text` that [`Self::learn`] must look up.
    pub fn find_unknown(&self, text: &[u8], unknown: &mut HashSet<Vec<u8>>) {
        let encoded = self.known.lock();
        for character in self.characters(text) {
            if !character.is_ascii() && !encoded.contains_key(character) {
                unknown.insert(character.to_vec());
            }
        }
    }

    /// Asks the server for characters. A failed query is halved until it has only the culprit.
    pub async fn learn(
        &self,
        client: &Client,
        unknown: HashSet<Vec<u8>>,
    ) -> Result<(), SourceError> {
        let sql = "SELECT convert(bytes, getdatabaseencoding(), 'UTF8')
            FROM unnest($1::bytea[]) WITH ORDINALITY asked(bytes, n) ORDER BY n";
        let mut pending = vec![Vec::from_iter(unknown)];
        while let Some(mut asked) = pending.pop().filter(|asked| !asked.is_empty()) {
            let answer: Result<Vec<Vec<u8>>, _> = client.query_scalar(sql, &[&asked]).await;
            let converted = match answer {
                Ok(converted) => converted,
                Err(e) if !is_unconvertible(&e) => return Err(query_error(e)),
                Err(_) if asked.len() == 1 => vec![vec![INVALID]],
                Err(_) => {
                    pending.push(asked.split_off(asked.len() / 2));
                    pending.push(asked);
                    continue;
                }
            };
            self.known.lock().extend(asked.into_iter().zip(converted));
        }
        Ok(())
    }

    /// Converts text whose characters are known. The result is not UTF-8 if Unicode lacks one.
    pub fn convert_known(&self, text: &[u8]) -> Vec<u8> {
        let encoded = self.known.lock();
        let mut converted = Vec::with_capacity(text.len());
        for character in self.characters(text) {
            if character.is_ascii() {
                converted.extend_from_slice(character);
            } else if let Some(bytes) = encoded.get(character) {
                converted.extend_from_slice(bytes);
            } else {
                converted.push(INVALID);
            }
        }
        converted
    }

    /// Converts any text, like [`Self::convert_known`].
    pub async fn convert(&self, client: &Client, text: Vec<u8>) -> Result<Vec<u8>, SourceError> {
        if !self.needs_conversion() {
            return Ok(text);
        }
        let mut unknown = HashSet::new();
        self.find_unknown(&text, &mut unknown);
        self.learn(client, unknown).await?;
        Ok(self.convert_known(&text))
    }
}

fn is_unconvertible(error: &tokio_postgres::Error) -> bool {
    error.code() == Some(&SqlState::UNTRANSLATABLE_CHARACTER)
        || error.code() == Some(&SqlState::CHARACTER_NOT_IN_REPERTOIRE)
}
