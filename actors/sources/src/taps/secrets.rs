//! Redacts a tap's configuration values from its logs and errors.

use std::sync::Arc;

use parking_lot::Mutex;
use serde_json::{Map, Value};

/// Shorter strings are not redacted.
const SHORT: usize = 6;
/// The number of strings that are retained from earlier settings.
const EARLIER: usize = 1_000;

/// The strings to redact, newest first. Clones share them.
#[derive(Clone, Default)]
pub struct Secrets(Arc<Mutex<Vec<String>>>);

impl Secrets {
    /// Collects all strings in `settings`.
    pub fn of(settings: &Map<String, Value>) -> Self {
        let secrets = Self::default();
        secrets.add(settings);
        secrets
    }

    /// Adds all strings in `settings`.
    pub fn add(&self, settings: &Map<String, Value>) {
        let mut secrets = Vec::new();
        settings.values().for_each(|value| texts(value, &mut secrets));
        secrets.retain(|text| text.len() >= SHORT);
        secrets.sort_unstable();
        secrets.dedup();
        let mut stored = self.0.lock();
        stored.retain(|text| secrets.binary_search(text).is_err());
        secrets.append(&mut stored);
        *stored = secrets;
    }

    /// Adds the settings of a new process and forgets the oldest rotated values.
    pub fn renew(&self, settings: &Map<String, Value>) {
        let renewed = Self::of(settings).0.lock().len();
        self.add(settings);
        self.0.lock().truncate(renewed + EARLIER);
    }

    /// Replaces each secret in `text` with `***`, longest first.
    pub fn redact(&self, text: &str) -> String {
        let stored = self.0.lock();
        let mut present: Vec<&String> =
            stored.iter().filter(|s| text.contains(s.as_str())).collect();
        present.sort_by_key(|secret| std::cmp::Reverse(secret.len()));
        present.into_iter().fold(text.to_owned(), |text, secret| text.replace(secret, "***"))
    }
}

/// Percent-encodes a string, because error messages often include URLs.
fn percent_encode(text: &str, safe: &str) -> String {
    let is_plain = |b: u8| b.is_ascii_alphanumeric() || b"-_.~".contains(&b);
    let bytes = text.bytes().map(|b| match is_plain(b) || safe.as_bytes().contains(&b) {
        true => char::from(b).to_string(),
        false => format!("%{b:02X}"),
    });
    bytes.collect()
}

/// Collects the strings of a value in raw, per-line, JSON-escaped and percent-encoded form.
fn texts(value: &Value, out: &mut Vec<String>) {
    match value {
        Value::String(text) => {
            let json = value.to_string();
            out.push(json[1..json.len() - 1].to_owned());
            out.extend(text.lines().map(|line| line.trim().to_owned()));
            out.extend(["", "/"].map(|safe| percent_encode(text, safe)));
            out.push(text.clone());
            // Service account keys are often JSON embedded in a string.
            if let Ok(inner @ (Value::Object(_) | Value::Array(_))) = serde_json::from_str(text) {
                texts(&inner, out);
            }
        }
        Value::Array(values) => values.iter().for_each(|value| texts(value, out)),
        Value::Object(values) => values.values().for_each(|value| texts(value, out)),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    //! Tests redaction.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use serde_json::json;

    use super::Secrets;

    #[test]
    fn secrets_are_redacted_in_every_encoding() {
        let key = "-----BEGIN KEY-----\nMIIEvQIBADANBg\nkqhkiG9w0BAQEF\n-----END KEY-----\n";
        let account = json!({ "private_key": key, "id": 1 }).to_string();
        let settings = json!({ "account": account, "region": "eu" });
        let secrets = Secrets::of(settings.as_object().unwrap());
        for reported in [key.to_owned(), json!(key).to_string(), json!(account).to_string()] {
            let shown = secrets.redact(&format!("no way in with {reported} in eu"));
            assert!(!shown.contains("MII") && !shown.contains("BAQ"), "{shown}");
            assert!(shown.starts_with("no way in with ") && shown.ends_with(" in eu"), "{shown}");
        }
        let settings = json!({ "key": "ab+c/d==" });
        let secrets = Secrets::of(settings.as_object().unwrap());
        let reported = "https://shop.example/?key=ab%2Bc%2Fd%3D%3D, or ab%2Bc/d%3D%3D";
        assert_eq!(secrets.redact(reported), "https://shop.example/?key=***, or ***");
    }
}
