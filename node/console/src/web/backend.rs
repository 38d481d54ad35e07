//! In-process gRPC clients. The services are type-erased, so that this crate compiles without them.

use std::convert::Infallible;
use std::net::SocketAddr;
use std::sync::Arc;
use std::task::{Context, Poll};

use arrow_flight::flight_service_client::FlightServiceClient;
use arrow_flight::sql::client::FlightSqlServiceClient;
use axum::body::HttpBody;
use axum::http::header::AUTHORIZATION;
use axum::http::{HeaderMap, HeaderValue, Request, Response};
use bytes::Bytes;
use futures::FutureExt as _;
use futures::future::BoxFuture;
use lakewright_api::ACTION_METADATA;
use lakewright_api::admin::admin_client::AdminClient;
use lakewright_api::admin::login_client::LoginClient;
use lakewright_storage::object::Store;
use tonic::body::Body;
use tonic::transport::server::TcpConnectInfo;
use tower::util::BoxCloneSyncService;
use tower::{BoxError, Service, ServiceExt as _};

const MAX_MESSAGE_BYTES: usize = 64 << 20;

tokio::task_local! {
    /// The browser's connection, to which in-process calls are attributed.
    pub(crate) static BROWSER: TcpConnectInfo;
}

pub(crate) type Admin = AdminClient<Transport>;
pub(crate) type Flight = FlightSqlServiceClient<Transport>;

/// Opens a Flight SQL connection with its own session.
pub type Connect = Arc<dyn Fn() -> Grpc + Send + Sync>;

/// The connections of one user's assistant.
#[derive(Clone)]
pub struct Connections {
    /// The admin API.
    pub admin: Transport,
    /// Flight SQL.
    pub flight: Transport,
    /// The console's URL, unless it is turned off.
    pub console_url: Option<String>,
}

/// Answers an authenticated request of an assistant.
pub type ServeAssistant =
    fn(Connections, axum::extract::Request) -> BoxFuture<'static, axum::response::Response>;

/// Returns the client of a request, given its peer and its headers.
pub type FindClient = Box<dyn Fn(SocketAddr, &HeaderMap) -> SocketAddr + Send + Sync>;

/// What the node provides to the console.
pub struct Backend {
    /// Looks behind trusted proxies.
    pub find_client: FindClient,
    /// The admin API, including its authentication.
    pub admin: Grpc,
    /// The service that exchanges credentials for tokens.
    pub login: Grpc,
    /// Flight SQL.
    pub flight: Connect,
    /// The server of the Model Context Protocol.
    pub serve_assistant: ServeAssistant,
    /// The lake, which the console uses only for uploaded files that await loading.
    pub lake: Store,
    /// The node's ID, under which the uploads that it receives are counted.
    pub node: String,
    /// Whether the listener uses TLS.
    pub tls: bool,
    /// Host names accepted without TLS, in addition to `localhost` and IP addresses.
    pub hosts: Vec<String>,
}

impl Backend {
    pub(crate) fn login(&self) -> LoginClient<Transport> {
        LoginClient::new(self.login.with_token(""))
    }
}

/// A gRPC service.
#[derive(Clone)]
pub struct Grpc(BoxCloneSyncService<Request<Body>, Response<Body>, Infallible>);

impl Grpc {
    /// Erases a service's type.
    pub fn new<S, B>(service: S) -> Self
    where
        S: Service<Request<Body>, Response = Response<B>, Error = Infallible>,
        S: Clone + Send + Sync + 'static,
        S::Future: Send + 'static,
        B: HttpBody<Data = Bytes> + Send + 'static,
        B::Error: Into<BoxError>,
    {
        Self(BoxCloneSyncService::new(service.map_response(|r: Response<B>| r.map(Body::new))))
    }

    /// Wraps a connection to another process.
    pub fn remote(channel: tonic::transport::Channel) -> Self {
        Self::new(tower::service_fn(move |request: Request<Body>| {
            channel.clone().oneshot(request).map(|result| {
                Ok::<Response<Body>, Infallible>(
                    result.unwrap_or_else(|e| tonic::Status::from_error(e.into()).into_http()),
                )
            })
        }))
    }

    /// Returns a transport that authenticates with `token`.
    pub fn with_token(&self, token: &str) -> Transport {
        let mut bearer = HeaderValue::try_from(format!("Bearer {token}")).ok();
        bearer.iter_mut().for_each(|value| value.set_sensitive(true));
        let browser = BROWSER.try_with(Clone::clone).ok();
        Transport { service: self.clone(), bearer, browser, action: None }
    }
}

/// Carries a gRPC client's calls to a service.
#[derive(Clone)]
pub struct Transport {
    service: Grpc,
    bearer: Option<HeaderValue>,
    browser: Option<TcpConnectInfo>,
    action: Option<HeaderValue>,
}

impl Transport {
    /// Makes each call run once for a user's action, if it has an ID.
    pub(crate) fn for_action(self, id: &str) -> Self {
        Self { action: HeaderValue::try_from(id).ok().filter(|id| !id.is_empty()), ..self }
    }

    /// Returns a client of the admin API.
    pub fn admin(self) -> Admin {
        AdminClient::new(self).max_decoding_message_size(MAX_MESSAGE_BYTES)
    }

    /// Returns a Flight SQL client.
    pub fn flight(self) -> Flight {
        let client = FlightServiceClient::new(self).max_decoding_message_size(MAX_MESSAGE_BYTES);
        FlightSqlServiceClient::new_from_inner(client)
    }
}

impl Service<Request<Body>> for Transport {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Response<Body>, Infallible>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        self.service.0.poll_ready(cx)
    }

    fn call(&mut self, mut request: Request<Body>) -> Self::Future {
        if let Some(bearer) = &self.bearer {
            request.headers_mut().insert(AUTHORIZATION, bearer.clone());
        }
        if let Some(action) = &self.action {
            request.headers_mut().insert(ACTION_METADATA, action.clone());
        }
        if let Some(browser) = &self.browser {
            request.extensions_mut().insert(browser.clone());
        }
        self.service.0.call(request)
    }
}
