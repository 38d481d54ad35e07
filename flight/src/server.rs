//! The gRPC server: message limits, flow control and graceful shutdown.

use std::future::Future;

use arrow_flight::flight_service_server::FlightServiceServer;
use futures::{FutureExt as _, Stream, StreamExt};
use lakewright_proto::{Error, ErrorCode};
use tokio::io::{AsyncRead, AsyncWrite};
use tonic::service::interceptor::InterceptedService;
use tonic::service::Interceptor;
use tonic::transport::server::Connected;
use tonic::transport::Server;
use tonic::{Request, Status};

use crate::session::connection::{Conn, Connection};
use crate::sql::calls::FlightSql;
use crate::sql::gate::FlightGate;
use crate::state::SqlService;

fn service(sql: SqlService) -> FlightServiceServer<FlightGate> {
    FlightServiceServer::new(FlightGate::new(FlightSql::new(sql.state)))
        .max_decoding_message_size(sql.message_bytes)
        .max_encoding_message_size(sql.message_bytes)
}

impl SqlService {
    /// Returns whether a query or its response is in progress.
    pub fn is_busy(&self) -> bool {
        !self.state.running.active.is_empty()
    }

    /// Stops admitting queries on all listeners, and waits for those in progress.
    pub async fn finish_queries(&self) {
        self.state.running.close().await;
    }

    /// Returns a new Flight SQL connection for the console.
    pub fn in_process(
        &self,
    ) -> InterceptedService<
        FlightServiceServer<FlightGate>,
        impl Interceptor + Clone + Send + Sync + 'static,
    > {
        let connection = Connection::of_console();
        InterceptedService::new(service(self.clone()), move |mut request: Request<()>| {
            request.extensions_mut().insert(connection.clone());
            Ok::<_, Status>(request)
        })
    }
}

/// Serves connections until `shutdown` resolves, then completes in-flight requests.
pub async fn serve<S: Connected + AsyncRead + AsyncWrite + Unpin + Send + 'static>(
    connections: impl Stream<Item = std::io::Result<S>> + Send,
    sql: SqlService,
    shutdown: impl Future<Output = ()> + Send,
) -> Result<(), Error> {
    let fault = |e: tonic::transport::Error| {
        Error::new(ErrorCode::Unavailable, format!("the Flight SQL server failed: {e}"))
    };
    let stopping = sql.state.stopping.clone();
    let service = service(sql);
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
