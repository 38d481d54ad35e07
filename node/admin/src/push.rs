//! The HTTP push endpoint, `POST /push/TENANT/CONNECTOR` on the admin API address. Requests are
//! acknowledged only after they are durably stored.

use std::collections::HashMap;
use std::convert::Infallible;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use base64::Engine as _;
use bytes::Bytes;
use futures::future::{BoxFuture, poll_fn};
use hmac::{Hmac, KeyInit as _, Mac as _};
use lakewright_actors::runs::names::StreamNames;
use lakewright_actors::runs::source::configuration;
use lakewright_actors::services::in_progress::Work;
use lakewright_api::cluster::PushedRequest;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::OpenRuns;
use lakewright_catalog::records::{Connector, Status};
use lakewright_connector::aws::secrets;
use lakewright_connector::config_error;
use lakewright_connector::inbox::{Added, Arrivals, Inbox, Request as StoredRequest, Unsettled};
use lakewright_flight::ReadBarrier as _;
use lakewright_proto::{ConnectorId, Error, ErrorCode, invalid};
use lakewright_query::activity::Client;
use lakewright_server::auth::{Action, Authenticator, LoginLog, authorize, client_of};
use lakewright_server::cluster::links::Links;
use lakewright_sources::push::body::{BadBody, MAX_BODY_BYTES, decode, limit_elements};
use lakewright_sources::push::headers::metadata;
use lakewright_sources::push::{Config, KIND};
use parking_lot::Mutex;
use serde_json::json;
use sha2::Sha256;
use tokio::sync::Semaphore;
use tonic::body::Body;
use tonic::codegen::Body as _;
use tonic::codegen::http::{HeaderMap, Method, Request, Response, StatusCode, header};
use tonic::server::NamedService;

use crate::base::Base;

/// Request timeout.
const TIMEOUT: Duration = Duration::from_secs(60);
/// Maximum request bodies buffered concurrently. Further requests wait.
const MAX_BUFFERED: usize = 8;
/// Maximum backlog per connector, in requests and bytes.
const MAX_BACKLOG: (usize, u64) = (10_000, 1 << 30);
/// Lifetime of a cached backlog count.
const BACKLOG_TTL: Duration = Duration::from_secs(5);
/// Lifetime of a count below a hundredth of the maximum, since each listing has a price.
const SMALL_BACKLOG_TTL: Duration = Duration::from_secs(600);
/// Timeout for notifying the node that reads a connector.
const NOTIFY_TIMEOUT: Duration = Duration::from_secs(5);
/// Value of the `Retry-After` header, in seconds.
const RETRY_SECONDS: &str = "10";

/// The time of the last backlog listing, and running totals of requests and bytes.
type Count = (Instant, usize, u64);

fn is_current((at, requests, bytes): &Count) -> bool {
    let is_small = *requests < MAX_BACKLOG.0 / 100 && *bytes < MAX_BACKLOG.1 / 100;
    at.elapsed() < if is_small { SMALL_BACKLOG_TTL } else { BACKLOG_TTL }
}

/// The minimum interval at which wrong signatures cause a referenced secret to be read again.
const ROTATION_CHECK: Duration = Duration::from_secs(5);
const UNREADABLE_SECRET: &str = "the signature cannot be checked now; try again";

/// Handles HTTP push requests.
#[derive(Clone)]
pub struct PushEndpoint {
    base: Arc<Base>,
    links: Links,
    authenticator: Authenticator,
    /// Separate buffer permits for requests with and without a token, so that unauthenticated
    /// requests cannot block authenticated ones.
    turns: Arc<[Semaphore; 2]>,
    counts: Arc<Mutex<HashMap<ConnectorId, Count>>>,
}

/// An HTTP error response.
struct Refusal(StatusCode, String);

impl From<Error> for Refusal {
    fn from(e: Error) -> Self {
        let status = match e.code {
            ErrorCode::Unauthenticated => StatusCode::UNAUTHORIZED,
            ErrorCode::PermissionDenied => StatusCode::FORBIDDEN,
            ErrorCode::NotFound => StatusCode::NOT_FOUND,
            ErrorCode::InvalidArgument => StatusCode::BAD_REQUEST,
            ErrorCode::ResourceExhausted => StatusCode::TOO_MANY_REQUESTS,
            _ => StatusCode::SERVICE_UNAVAILABLE,
        };
        Self(status, e.message)
    }
}

impl From<BadBody> for Refusal {
    fn from(e: BadBody) -> Self {
        let status = match e {
            BadBody::TooLarge | BadBody::TooManyElements => StatusCode::PAYLOAD_TOO_LARGE,
            BadBody::Encoding => StatusCode::UNSUPPORTED_MEDIA_TYPE,
            BadBody::Broken(_) => StatusCode::BAD_REQUEST,
        };
        Self(status, e.to_string())
    }
}

fn unauthenticated() -> Error {
    let message = "authentication required; send `authorization: Bearer lw_...` or sign the request with \
         the connector's secret";
    Error::new(ErrorCode::Unauthenticated, message)
}

fn full(message: &str) -> Error {
    Error::new(ErrorCode::ResourceExhausted, message)
}

/// Verifies a hex or Base64 HMAC-SHA256 signature of the body.
fn is_signed(secret: &str, signature: &str, body: &[u8]) -> bool {
    let provided = signature.trim();
    let provided = provided.strip_prefix("sha256=").unwrap_or(provided);
    let provided = hex::decode(provided)
        .or_else(|_| base64::engine::general_purpose::STANDARD.decode(provided));
    let mac = Hmac::<Sha256>::new_from_slice(secret.as_bytes());
    let (Ok(provided), Ok(mut mac)) = (provided, mac) else { return false };
    mac.update(body);
    mac.verify_slice(&provided).is_ok()
}

fn text<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    headers.get(name).and_then(|value| value.to_str().ok()).filter(|value| !value.is_empty())
}

async fn read(mut body: Body) -> Result<Vec<u8>, BadBody> {
    let mut all = Vec::new();
    while let Some(frame) = poll_fn(|cx| Pin::new(&mut body).poll_frame(cx)).await {
        let frame = frame.map_err(|e| BadBody::Broken(e.to_string()))?;
        if let Ok(data) = frame.into_data() {
            if all.len() + data.len() > MAX_BODY_BYTES {
                return Err(BadBody::TooLarge);
            }
            all.extend_from_slice(&data);
        }
    }
    Ok(all)
}

impl PushEndpoint {
    /// Creates the endpoint.
    pub fn new(base: Arc<Base>, authenticator: Authenticator, links: Links) -> Self {
        let turns = Arc::new([Semaphore::new(MAX_BUFFERED), Semaphore::new(MAX_BUFFERED)]);
        Self { base, links, authenticator, turns, counts: Arc::default() }
    }

    /// Authorizes a token and returns the target connector.
    fn authorize_token(
        &self,
        client: Client,
        token: &str,
        (tenant, name): (&str, &str),
    ) -> Result<Connector, Error> {
        let principal = self.authenticator.header(token);
        LoginLog::new(self.base.engine()).note_header(client, token, principal.as_ref());
        let principal = principal?;
        let tenant = self.base.tenant(&principal, tenant)?;
        let allowed = authorize(&principal, Action::IngestData, tenant.id);
        self.base.denials().audit(&principal, "push", allowed)?;
        let connector = self.base.connector(tenant.id, name)?;
        match connector.kind == KIND {
            true => Ok(connector),
            false => Err(invalid(format!("{name} is not a push connector"))),
        }
    }

    /// Verifies a request's signature and returns the target connector.
    async fn authorize_signature(
        &self,
        headers: &HeaderMap,
        (tenant, name): (&str, &str),
        body: &[u8],
    ) -> Result<(Config, Connector), Error> {
        let tenant = self.base.services().catalog.view().tenant_by_slug(tenant)?;
        let tenant = tenant.filter(|t| t.status == Status::Active).ok_or_else(unauthenticated)?;
        let connector = self.base.connector(tenant.id, name)?;
        let config = self.config(&connector)?;
        let signature = text(headers, &config.signature_header).unwrap_or_default();
        let secret = config.secret.as_deref().filter(|_| connector.kind == KIND);
        let secret = secret.ok_or_else(unauthenticated)?;
        let reach = self.base.services().reach_of(tenant.id)?;
        for max_age in [secrets::MAX_AGE, ROTATION_CHECK] {
            let secret = secrets::resolve(secret, tenant.id, &reach, max_age).await;
            let secret =
                secret.map_err(|_| Error::new(ErrorCode::Unavailable, UNREADABLE_SECRET))?;
            if !secret.is_empty() && is_signed(&secret, signature, body) {
                return Ok((config, connector));
            }
        }
        Err(unauthenticated())
    }

    fn config(&self, connector: &Connector) -> Result<Config, Error> {
        let config = configuration(self.base.services(), connector)?;
        Config::parse(&config).map_err(|faults| config_error(KIND, &faults))
    }

    /// Adds a request to the backlog count, or fails if the backlog is full.
    async fn count(&self, connector: ConnectorId, inbox: &Inbox, bytes: u64) -> Result<(), Error> {
        let cached = self.counts.lock().get(&connector).copied();
        let (at, requests, waiting) = match cached.filter(is_current) {
            Some(cached) => cached,
            None => {
                let waiting = inbox.waiting().await?;
                (Instant::now(), waiting.len(), waiting.iter().map(|w| w.size).sum())
            }
        };
        let requests = requests + 1;
        let waiting = waiting + bytes;
        if requests > MAX_BACKLOG.0 || waiting > MAX_BACKLOG.1 {
            return Err(full("the connector's backlog is full; check that it has an active run"));
        }
        let mut counts = self.counts.lock();
        counts.retain(|_, count| is_current(count));
        counts.insert(connector, (at, requests, waiting));
        Ok(())
    }

    async fn take(&self, request: Request<Body>) -> Result<bool, Refusal> {
        let (parts, body) = request.into_parts();
        if parts.method != Method::POST {
            return Err(invalid("only POST is supported").into());
        }
        let to = parts.uri.path().strip_prefix("/push/").and_then(|rest| rest.split_once('/'));
        let to = to.ok_or_else(|| invalid("the request path must be /push/TENANT/CONNECTOR"))?;
        self.links.barrier.catch_up().await?;
        let token = text(&parts.headers, header::AUTHORIZATION.as_str());
        let client = client_of("push", &parts.extensions);
        let connector = token.map(|token| self.authorize_token(client, token, to)).transpose()?;
        let _busy = self.base.services().in_progress.begin(Work::Ingestion);
        let _turn = self.turns[usize::from(token.is_none())].acquire().await;
        let body = read(body).await?;
        let (config, connector) = match connector {
            Some(connector) => (self.config(&connector)?, connector),
            // Return one error, so unauthenticated callers cannot discover connectors. An outage
            // is the exception, because senders do not repeat a rejected request.
            None => self.authorize_signature(&parts.headers, to, &body).await.map_err(|e| {
                if e.code == ErrorCode::Unavailable { e } else { unauthenticated() }
            })?,
        };
        let encoding = text(&parts.headers, header::CONTENT_ENCODING.as_str());
        let content_type = text(&parts.headers, header::CONTENT_TYPE.as_str());
        let body = tokio::task::block_in_place(|| decode(body, encoding, content_type))?;
        if body.trim_ascii().is_empty() {
            return Err(invalid("the request has no records").into());
        }
        let stream = self.stream(&connector, &config.stream)?;
        if let Err(excess) = tokio::task::block_in_place(|| limit_elements(&body)) {
            let tables = self.base.services().catalog.view().tables(connector.tenant_id);
            let mut tables = tables.map_err(Error::from)?.into_iter();
            if tables.any(|table| table.parent.is_some() && table.streams.contains(&stream)) {
                return Err(excess.into());
            }
        }
        let store = &self.base.services().store;
        let inbox = Inbox::new(store, connector.tenant_id, connector.id).map_err(Error::from)?;
        self.count(connector.id, &inbox, body.len() as u64).await?;
        let key = text(&parts.headers, &config.key_header);
        let object = encode(&config, &parts.headers, body.into())?;
        let size = object.len() as u64;
        let needs_receipt = self.needs_receipt(&connector, &stream)?;
        let unsettled = Unsettled::begin(connector.id);
        let added = inbox.add(key, object).await.map_err(Error::from)?;
        if added == Added::KeyReused {
            let message = format!(
                "the request is not stored, because its {} was sent with another body within the \
                 last day; send it with a new key",
                config.key_header
            );
            return Err(Refusal(StatusCode::UNPROCESSABLE_ENTITY, message));
        }
        if let (Added::New(name), true) = (&added, needs_receipt) {
            // An error would make the sender repeat a request that is stored.
            if let Err(e) = inbox.add_receipt(name).await {
                tracing::warn!(error = %e, "cannot store the receipt of a pushed request");
            }
        }
        let owned = self.base.services().check_store().await;
        owned.map_err(|e| Error::new(ErrorCode::Unavailable, e.message))?;
        unsettled.settle();
        let is_new = added != Added::Repeated;
        match added {
            Added::New(name) => Arrivals::announce(connector.id, name, size),
            Added::Repeated | Added::KeyReused => Arrivals::notify(connector.id),
        }
        if let Err(e) = self.notify(&connector, &stream) {
            tracing::debug!(error = %e, "cannot notify the reader of a pushed request");
        }
        Ok(is_new)
    }

    fn stream(&self, connector: &Connector, name: &str) -> Result<String, Error> {
        Ok(StreamNames::of(connector).in_lake(&self.base.services().catalog.view(), name)?)
    }

    /// A receipt doubles the cost of a request, so only one that must wait for a run gets it.
    fn needs_receipt(&self, connector: &Connector, stream: &str) -> Result<bool, Error> {
        let view = self.base.services().catalog.view();
        let run = view.get::<OpenRuns>(&(connector.tenant_id, connector.id, stream.to_owned()))?;
        Ok(run.is_none())
    }

    /// Notifies a reader on another node. If that fails, it finds the request in its next listing.
    fn notify(&self, connector: &Connector, stream: &str) -> Result<(), Error> {
        let services = self.base.services();
        let links = &self.links;
        let shards = services.catalog.view().shards(connector.tenant_id, connector.id, stream)?;
        let owners = shards.iter().filter_map(|s| s.assigned).filter(|node| *node != services.node);
        for address in owners.filter_map(|node| links.here.address_of(node.0)) {
            let mut peer = links.peers.to(&address)?;
            let request = PushedRequest { connector: connector.id.to_string() };
            tokio::spawn(async move {
                tokio::time::timeout(NOTIFY_TIMEOUT, peer.pushed(request)).await
            });
        }
        Ok(())
    }
}

/// Returns the object to store.
fn encode(config: &Config, headers: &HeaderMap, body: Bytes) -> Result<Bytes, Error> {
    let headers = headers.iter().map(|(name, value)| (name.as_str(), value.as_bytes()));
    Ok(StoredRequest { metadata: metadata(config, headers), body }.encode()?)
}

fn respond(taken: Result<bool, Refusal>) -> Response<Body> {
    let (status, text) = match taken {
        Ok(is_new) => (StatusCode::OK, json!({ "stored": true, "repeated": !is_new })),
        Err(Refusal(status, why)) => (status, json!({ "error": why })),
    };
    let mut response = Response::new(Body::new(format!("{text}\n")));
    *response.status_mut() = status;
    let headers = response.headers_mut();
    headers.insert(header::CONTENT_TYPE, header::HeaderValue::from_static("application/json"));
    if matches!(status, StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE) {
        headers.insert(header::RETRY_AFTER, header::HeaderValue::from_static(RETRY_SECONDS));
    }
    response
}

impl NamedService for PushEndpoint {
    const NAME: &'static str = "push";
}

impl tower::Service<Request<Body>> for PushEndpoint {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Response<Body>, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let endpoint = self.clone();
        Box::pin(async move {
            let taken = tokio::time::timeout(TIMEOUT, endpoint.take(request)).await;
            let late = || Error::new(ErrorCode::Unavailable, "the request timed out; try again");
            Ok(respond(taken.unwrap_or_else(|_| Err(late().into()))))
        })
    }
}

#[cfg(test)]
mod tests {
    //! Tests for signature verification.

    use super::is_signed;

    #[test]
    fn signature_must_match_the_body_and_secret() {
        let secret = "It's a Secret to Everybody";
        let body = b"Hello, World!";
        // The test vector from GitHub's documentation, in hex and Base64.
        let hex = "757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17";
        let base64 = "dXEH6g6yUJ/CESIczphLijdXC211hsIsRvQ3nIsEPhc=";
        for signature in [hex, &format!("sha256={hex}"), base64] {
            assert!(is_signed(secret, signature, body), "{signature}");
            assert!(!is_signed(secret, signature, b"Hello, world!"));
            assert!(!is_signed("another", signature, body));
        }
        assert!(!is_signed(secret, "", body) && !is_signed(secret, "sha256=", body));
    }
}
