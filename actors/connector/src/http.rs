//! HTTP requests to vendor APIs and classification of their errors.

use std::collections::HashMap;
use std::future::Future;
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use lakewright_proto::{Error, ErrorCode, boxed};
use lakewright_storage::clock::now_us;
use lakewright_storage::network::{NetworkPolicy, Outbound};
use parking_lot::Mutex;
use reqwest::header::HeaderMap;
use reqwest::{Client, RequestBuilder, StatusCode};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use serde::de::DeserializeOwned;
use tokio::time::Instant;

use crate::SourceError;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(120);
/// Maximum response size in bytes, enough for a page of the widest records.
const MAX_RESPONSE_BYTES: usize = 128 << 20;
/// How long an object's schema is cached.
const SCHEMA_TTL: Duration = Duration::from_secs(3_600);

/// The system's CA certificates, and those of the node's settings.
pub static SYSTEM_CERTIFICATES: LazyLock<Vec<CertificateDer<'static>>> = LazyLock::new(|| {
    let configured_pem = Outbound::current().ca.as_deref().unwrap_or_default();
    let mut all = rustls_native_certs::load_native_certs().certs;
    all.extend(CertificateDer::pem_slice_iter(configured_pem.as_bytes()).flatten());
    all
});

/// The reason that a request returned no usable response.
#[derive(Debug)]
pub enum RequestError {
    /// The request should be retried after this delay.
    Wait(Duration, String),
    /// The cursor, job or other resource no longer exists.
    Expired(String),
    /// The request failed.
    Failed(SourceError),
}

impl RequestError {
    /// Creates a retryable error.
    pub fn retry(message: impl Into<String>) -> Self {
        Self::Failed(SourceError::Retry { message: message.into(), after: None })
    }

    /// Creates an error that requires user action.
    pub fn fatal(message: impl Into<String>) -> Self {
        Self::Failed(SourceError::fatal(message))
    }

    /// Converts the error for callers that do not handle waiting or expiry.
    pub fn source_error(self) -> SourceError {
        match self {
            Self::Wait(after, message) => SourceError::Retry { message, after: Some(after) },
            Self::Expired(why) => SourceError::fatal(why),
            Self::Failed(e) => e,
        }
    }
}

/// An HTTP response with any status.
pub struct Response {
    /// The status code.
    pub status: StatusCode,
    /// The response headers.
    pub headers: HeaderMap,
    /// The complete body.
    pub body: Bytes,
}

impl Response {
    /// Parses the body as JSON.
    pub fn json<T: DeserializeOwned>(&self) -> Result<T, RequestError> {
        serde_json::from_slice(&self.body)
            .map_err(|e| RequestError::retry(format!("cannot parse the response: {e}")))
    }

    /// Returns the start of the body for use in messages.
    pub fn text(&self) -> String {
        String::from_utf8_lossy(&self.body).chars().take(300).collect()
    }

    /// Returns the delay that the server requested.
    pub fn retry_after(&self) -> Option<Duration> {
        lakewright_storage::retry::retry_after(self.header("retry-after")?)
    }

    /// Returns whether the status reports a timeout, throttling or a server failure.
    pub fn is_transient(&self) -> bool {
        matches!(self.status.as_u16(), 408 | 429 | 500..)
    }

    /// Returns a header's value as a string.
    pub fn header(&self, name: &str) -> Option<&str> {
        self.headers.get(name)?.to_str().ok()
    }
}

/// Builds a client that connects only to the allowed networks.
pub fn client(network: NetworkPolicy) -> Result<Client, Error> {
    let client = network.client().timeout(REQUEST_TIMEOUT).build();
    client
        .map_err(|e| Error::new(ErrorCode::Internal, format!("cannot create the HTTP client: {e}")))
}

/// Sends a request and reads the entire response.
#[boxed]
pub async fn send(request: RequestBuilder) -> Result<Response, RequestError> {
    // Omit the URL, which may contain a query.
    let failed = |e: reqwest::Error| {
        let is_persistent = e.is_builder() || is_tls_mismatch(&e);
        RequestError::Failed(SourceError::retry(causes(&e.without_url()), is_persistent))
    };
    let mut response = request.send().await.map_err(failed)?;
    let status = response.status();
    let headers = response.headers().clone();
    let mut body = BytesMut::new();
    while let Some(part) = response.chunk().await.map_err(failed)? {
        if body.len() + part.len() > MAX_RESPONSE_BYTES {
            return Err(RequestError::fatal(format!(
                "the response exceeds {} MiB",
                MAX_RESPONSE_BYTES >> 20
            )));
        }
        body.extend_from_slice(&part);
    }
    Ok(Response { status, headers, body: body.freeze() })
}

/// Formats an error and its chain of causes.
pub fn causes(e: &(dyn std::error::Error + 'static)) -> String {
    let mut messages: Vec<String> = Vec::new();
    for cause in std::iter::successors(Some(e), |e| e.source()) {
        let text = cause.to_string();
        if messages.last().is_none_or(|last| !last.contains(&text)) {
            messages.push(text);
        }
    }
    messages.join(": ")
}

/// Returns whether the peers disagree about TLS. A certificate's dates do not count, because a
/// renewal or a corrected clock needs no change to the connector.
pub fn is_tls_mismatch(e: &(dyn std::error::Error + 'static)) -> bool {
    use rustls::{AlertDescription, CertificateError as Why, Error as Tls};
    // The `source` of an I/O error skips the error that it wraps.
    if let Some(inner) = e.downcast_ref::<std::io::Error>().and_then(|e| e.get_ref()) {
        return is_tls_mismatch(inner);
    }
    match e.downcast_ref::<Tls>() {
        Some(Tls::InvalidCertificate(why)) => !matches!(
            why,
            Why::Expired
                | Why::ExpiredContext { .. }
                | Why::NotValidYet
                | Why::NotValidYetContext { .. }
        ),
        Some(Tls::AlertReceived(alert)) => *alert != AlertDescription::InternalError,
        Some(other) => matches!(other, Tls::InvalidMessage(_) | Tls::PeerIncompatible(_)),
        None => e.source().is_some_and(is_tls_mismatch),
    }
}

/// How far the local clock is ahead of the vendor's clock, which timestamps the changes.
#[derive(Default)]
pub struct Skew(AtomicI64);

impl Skew {
    /// Updates the estimate from a response's `Date` header.
    pub fn note(&self, response: &Response) {
        let date = response.header("date").map(chrono::DateTime::parse_from_rfc2822);
        if let Some(Ok(date)) = date {
            // Keep the maximum, because the clock may be corrected during a pass.
            self.0.fetch_max(now_us() - date.timestamp_micros(), Ordering::Relaxed);
        }
    }

    /// Returns an upper estimate in microseconds.
    pub fn ahead(&self) -> i64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// An expiring cache of the vendor's object schemas.
pub struct SchemaCache<T>(Mutex<HashMap<String, (Instant, Arc<T>)>>);

impl<T> Default for SchemaCache<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T> SchemaCache<T> {
    /// Invalidates an object's schema.
    pub fn forget(&self, object: &str) {
        self.0.lock().remove(object);
    }

    /// Returns an object's schema, fetching it if it is missing or expired.
    pub async fn get(
        &self,
        object: &str,
        fetch: impl Future<Output = Result<T, RequestError>>,
    ) -> Result<Arc<T>, RequestError> {
        let cached = self.0.lock().get(object).cloned();
        if let Some((_, schema)) = cached.filter(|(at, _)| at.elapsed() < SCHEMA_TTL) {
            return Ok(schema);
        }
        let schema = Arc::new(fetch.await?);
        self.0.lock().insert(object.to_owned(), (Instant::now(), Arc::clone(&schema)));
        Ok(schema)
    }
}
