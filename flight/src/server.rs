//! The gRPC server: message limits, flow control and graceful shutdown.

use std::future::Future;
use std::sync::Arc;

use arrow_flight::flight_service_server::FlightServiceServer;
use futures::{FutureExt as _, Stream, StreamExt};
use lakewright_proto::{Error, ErrorCode};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio_util::sync::CancellationToken;
use tonic::transport::Server;

use crate::execution::plan_cache::PlanCache;
use crate::execution::polled::PolledQueries;
use crate::execution::running::RunningQueries;
use crate::session::connection::Conn;
use crate::session::store::Sessions;
use crate::sql::calls::FlightSql;
use crate::sql::gate::FlightGate;
use crate::state::{FlightParts, FlightState};

fn service(parts: FlightParts, stopping: CancellationToken) -> FlightServiceServer<FlightGate> {
    let running = RunningQueries::new(parts.limits.queries_per_tenant);
    let inner = FlightState {
        engine: parts.engine,
        current: parts.current,
        auth: parts.auth,
        keys: parts.keys,
        running,
        sessions: Sessions::default(),
        plans: PlanCache::default(),
        polled_queries: PolledQueries::default(),
        tables: parts.tables,
        views: parts.views,
        stopping,
    };
    FlightServiceServer::new(FlightGate::new(FlightSql::new(Arc::new(inner))))
        .max_decoding_message_size(parts.limits.message_bytes)
        .max_encoding_message_size(parts.limits.message_bytes)
}

/// Serves connections until `shutdown` resolves, then completes in-flight requests.
pub async fn serve<S: AsyncRead + AsyncWrite + Unpin + Send + 'static>(
    connections: impl Stream<Item = std::io::Result<S>> + Send,
    parts: FlightParts,
    shutdown: impl Future<Output = ()> + Send,
) -> Result<(), Error> {
    let fault = |e: tonic::transport::Error| {
        Error::new(ErrorCode::Unavailable, format!("the Flight SQL server failed: {e}"))
    };
    let stopping = CancellationToken::new();
    let service = service(parts, stopping.clone());
    let shutdown = shutdown.map(move |()| stopping.cancel());
    Server::builder()
        .initial_stream_window_size(8 << 20)
        .initial_connection_window_size(32 << 20)
        .http2_keepalive_interval(Some(std::time::Duration::from_secs(30)))
        .add_service(service)
        .serve_with_incoming_shutdown(connections.map(|accepted| accepted.map(Conn::new)), shutdown)
        .await
        .map_err(fault)
}
