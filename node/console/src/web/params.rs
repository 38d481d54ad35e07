//! Query strings, forms and the construction of URLs.

use axum::extract::{FromRequest, Request};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use super::error::{Error, Result};

const MAX_FORM_BYTES: usize = 1 << 20;
const FORM_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(30);
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');

/// Decoded names and values, in their original order.
#[derive(Clone, Default)]
pub(crate) struct Params(pub(super) Vec<(String, String)>);

impl Params {
    pub fn parse(encoded: &[u8]) -> Self {
        Self(serde_urlencoded::from_bytes(encoded).unwrap_or_default())
    }

    pub fn of_query(uri: &axum::http::Uri) -> Self {
        Self::parse(uri.query().unwrap_or_default().as_bytes())
    }

    /// Returns the first value, or an empty string.
    pub fn get(&self, name: &str) -> &str {
        self.iter().find(|(key, _)| *key == name).map_or("", |(_, value)| value)
    }

    pub fn all(&self, name: &str) -> Vec<&str> {
        self.iter().filter(|(key, _)| *key == name).map(|(_, value)| value).collect()
    }

    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(key, value)| (key.as_str(), value.as_str()))
    }
}

/// A URL-encoded request body.
pub(crate) struct Form(Params);

impl std::ops::Deref for Form {
    type Target = Params;

    fn deref(&self) -> &Params {
        &self.0
    }
}

impl<S: Send + Sync> FromRequest<S> for Form {
    type Rejection = Error;

    async fn from_request(request: Request, _: &S) -> Result<Self> {
        let read = axum::body::to_bytes(request.into_body(), MAX_FORM_BYTES);
        match tokio::time::timeout(FORM_TIMEOUT, read).await {
            Ok(Ok(body)) => Ok(Self(Params::parse(&body))),
            _ => Err(Error::invalid("the form is incomplete or larger than 1 MiB")),
        }
    }
}

/// Percent-encodes one path segment or parameter.
pub(crate) fn segment(text: &str) -> String {
    utf8_percent_encode(text, RESERVED).to_string()
}

/// Appends the parameters that have a value to a path.
pub(crate) fn url(path: &str, params: &[(&str, &str)]) -> String {
    let nonempty = params.iter().filter(|(_, value)| !value.is_empty());
    let query: Vec<_> = nonempty.map(|(k, v)| format!("{}={}", segment(k), segment(v))).collect();
    if query.is_empty() {
        return path.to_owned();
    }
    format!("{path}?{}", query.join("&"))
}
