//! Settings of the `push` connector and their validation.

use std::time::Duration;

use lakewright_connector::names::is_upload_name;
use lakewright_proto::SourceKind;
use serde::Deserialize;
use serde_json::Value;

/// The kind's name.
pub const KIND: &str = SourceKind::Push.name();

/// A validated configuration.
#[derive(Clone)]
pub struct Config {
    /// The stream's name.
    pub stream: String,
    /// The signing secret. Signed requests need no token.
    pub secret: Option<String>,
    /// The header with the signature.
    pub signature_header: String,
    /// The header with the idempotency key.
    pub key_header: String,
    /// How often a streaming run looks for new requests.
    pub poll: Duration,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Raw {
    #[serde(default = "records")]
    stream: String,
    secret: Option<String>,
    #[serde(default = "signature")]
    signature_header: String,
    #[serde(default = "key")]
    key_header: String,
    #[serde(default = "poll")]
    poll_seconds: f64,
    #[expect(dead_code, reason = "the pipeline reads it")]
    key_scope: Option<String>,
}

fn records() -> String {
    "records".into()
}
fn signature() -> String {
    "x-hub-signature-256".into()
}
fn key() -> String {
    "idempotency-key".into()
}
fn poll() -> f64 {
    1.0
}

impl Config {
    /// Parses a configuration, returning all errors if it is invalid.
    pub fn parse(config: &Value) -> Result<Self, Vec<String>> {
        let raw: Raw = serde_json::from_value(config.clone()).map_err(|e| vec![e.to_string()])?;
        let is_header = |name: &str| {
            let is_part = |b: u8| b.is_ascii_alphanumeric() || b == b'-' || b == b'_';
            !name.is_empty() && name.bytes().all(is_part)
        };
        let checks = [
            (
                !is_upload_name(&raw.stream),
                "stream: must contain only lower-case letters, digits, '_', '.' and '-'",
            ),
            (
                raw.secret.as_ref().is_some_and(|s| s.len() < 8),
                "secret: must be at least 8 characters",
            ),
            (
                !is_header(&raw.signature_header),
                "signature_header: must be a valid HTTP header name",
            ),
            (!is_header(&raw.key_header), "key_header: must be a valid HTTP header name"),
            (
                !(0.1..=3_600.0).contains(&raw.poll_seconds),
                "poll_seconds: must be between 0.1 and 3600",
            ),
        ];
        let wrong = checks.into_iter().filter(|(is_wrong, _)| *is_wrong);
        let errors: Vec<String> = wrong.map(|(_, why)| why.to_owned()).collect();
        if !errors.is_empty() {
            return Err(errors);
        }
        Ok(Self {
            stream: raw.stream,
            secret: raw.secret,
            signature_header: raw.signature_header.to_ascii_lowercase(),
            key_header: raw.key_header.to_ascii_lowercase(),
            poll: Duration::from_secs_f64(raw.poll_seconds),
        })
    }
}
