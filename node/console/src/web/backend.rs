//! In-process gRPC clients. The services are type-erased, so that this crate compiles without them.

use std::convert::Infallible;
use std::path::PathBuf;
use std::sync::Arc;
use std::task::{Context, Poll};

use arrow_flight::flight_service_client::FlightServiceClient;
use arrow_flight::sql::client::FlightSqlServiceClient;
use axum::body::HttpBody;
use axum::http::header::AUTHORIZATION;
use axum::http::{HeaderValue, Request, Response};
use bytes::Bytes;
use futures::future::BoxFuture;
use lakewright_api::admin::admin_client::AdminClient;
use tonic::body::Body;
use tower::util::BoxCloneSyncService;
use tower::{BoxError, Service, ServiceExt as _};

const MAX_MESSAGE_BYTES: usize = 64 << 20;

pub(crate) type Admin = AdminClient<Transport>;
pub(crate) type Flight = FlightSqlServiceClient<Transport>;

/// Opens a Flight SQL connection with its own session.
pub type Connect = Arc<dyn Fn() -> Grpc + Send + Sync>;

/// What the node provides to the console.
pub struct Backend {
    /// The admin API, including its authentication.
    pub admin: Grpc,
    /// Flight SQL.
    pub flight: Connect,
    /// The directory for uploaded files that await loading.
    pub staging: PathBuf,
    /// Whether the listener uses TLS.
    pub tls: bool,
    /// Host names accepted without TLS, in addition to `localhost` and IP addresses.
    pub hosts: Vec<String>,
}

/// A gRPC service in this process.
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

    /// Returns a transport that authenticates with `token`.
    pub fn with_token(&self, token: &str) -> Transport {
        let mut bearer = HeaderValue::try_from(format!("Bearer {token}")).ok();
        bearer.iter_mut().for_each(|value| value.set_sensitive(true));
        Transport { service: self.clone(), bearer }
    }
}

/// Carries a gRPC client's calls to a service in this process.
#[derive(Clone)]
pub struct Transport {
    service: Grpc,
    bearer: Option<HeaderValue>,
}

impl Transport {
    pub(crate) fn admin(self) -> Admin {
        AdminClient::new(self).max_decoding_message_size(MAX_MESSAGE_BYTES)
    }

    pub(crate) fn flight(self) -> Flight {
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
        self.service.0.call(request)
    }
}
