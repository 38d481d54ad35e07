//! Selects the request headers that are stored with records.

use std::collections::BTreeMap;

use serde_json::json;

use super::config::Config;
use crate::common::messages::credentials::is_credential;

/// Headers that describe the connection instead of the event, by name or leading words.
const TRANSPORT: &str = "accept baggage cache-control connection content expect forwarded host \
    keep-alive pragma proxy referer sec te traceparent tracestate transfer-encoding upgrade \
    user-agent via x-amzn-trace-id x-b3 x-envoy x-forwarded x-original x-real-ip";
/// Substrings and whole words that mark a credential in a header, but may be data in an attribute.
const SECRET_PARTS: &str = "accesskey apikey assertion authentic authkey authoriz bearer cookie \
    credential hmac jwt oauth oidc passphrase passw privatekey secret session signature token verif";
const SECRET_WORDS: [&str; 8] = ["auth", "cert", "key", "otp", "pass", "pwd", "sig", "sign"];
/// Headers whose "key" names the event.
const EVENT_KEYS: [&str; 2] = ["idempotency-key", "x-event-key"];

fn is_kept(config: &Config, name: &str, value: &str) -> bool {
    let is_transport = TRANSPORT.split(' ').any(|prefix| {
        name.strip_prefix(prefix).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'))
    });
    let has_secret_word = name.split(['-', '_']).any(|word| SECRET_WORDS.contains(&word));
    let is_secret = name == config.signature_header
        || SECRET_PARTS.split(' ').any(|part| name.contains(part))
        || has_secret_word && name != config.key_header && !EVENT_KEYS.contains(&name)
        || is_credential(name, value)
        || config.secret.as_ref().is_some_and(|secret| value.contains(secret.as_str()));
    !is_transport && !is_secret
}

/// Returns a request's metadata as a JSON object, if it has any. Names must be in lower case.
pub fn metadata<'a>(
    config: &Config,
    headers: impl IntoIterator<Item = (&'a str, &'a [u8])>,
) -> Option<String> {
    let mut kept: BTreeMap<&str, String> = BTreeMap::new();
    for (name, value) in headers {
        let value = String::from_utf8_lossy(value);
        if is_kept(config, name, &value) {
            let entry = kept.entry(name).and_modify(|earlier| earlier.push_str(", "));
            entry.or_default().push_str(&value);
        }
    }
    (!kept.is_empty()).then(|| json!({ "headers": kept }).to_string())
}

#[cfg(test)]
mod tests {
    //! Tests that credentials are never stored.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn only_event_headers_are_kept() {
        let config = json!({"secret": "open-sesame", "signature_header": "X-Proof"});
        let config = Config::parse(&config).unwrap();
        let dropped = "authorization proxy-authorization cookie x-api-key x-gitlab-token x-proof \
            stripe-signature x-shopify-hmac-sha256 x-auth x-hook-secret content-length host";
        for name in dropped.split(' ') {
            assert!(!is_kept(&config, name, "value"), "{name}");
        }
        for value in ["Bearer abc", "lw_abc", "is open-sesame"] {
            assert!(!is_kept(&config, "x-custom", value), "{value}");
        }
        for name in ["x-github-event", "x-event-key", "x-author", "tenant", "ce-type"] {
            assert!(is_kept(&config, name, "value"), "{name}");
        }
        let repeated = metadata(&config, [("x-tag", &b"a"[..]), ("x-tag", &b"b"[..])]);
        assert_eq!(repeated.unwrap(), r#"{"headers":{"x-tag":"a, b"}}"#);
    }
}
