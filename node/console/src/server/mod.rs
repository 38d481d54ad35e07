//! The HTTP server: connections, routing and the checks that precede every screen.

mod assets;
mod assistant;
mod forms;
mod guard;
mod login;
mod session;
mod single_sign_on;

use std::sync::{Arc, LazyLock};
use std::time::Duration;

use axum::Router;
use axum::extract::Request;
use axum::middleware::from_fn_with_state;
use axum::routing::{get, post};
use futures::{FutureExt as _, Stream, StreamExt as _};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;
use tonic::transport::server::{Connected as _, TcpConnectInfo};

use crate::web::Error;
use crate::web::backend::{BROWSER, Backend};

/// Further connections wait in the listener's backlog.
const MAX_CONNECTIONS: usize = 512;
/// Closes connections that are idle or send their headers slowly.
const HEADER_TIMEOUT: Duration = Duration::from_secs(30);

/// Serves HTTP/1.1 connections until `stop` is cancelled.
pub async fn serve<S: AsyncRead + AsyncWrite + Unpin + Send + 'static>(
    connections: impl Stream<Item = std::io::Result<S>> + Send,
    socket: fn(&S) -> &TcpStream,
    backend: Backend,
    stop: CancellationToken,
) {
    let router = LazyLock::new(move || router(Arc::new(backend)));
    let slots = Arc::new(Semaphore::new(MAX_CONNECTIONS));
    let mut connections = std::pin::pin!(connections.take_until(stop.clone().cancelled_owned()));
    while let Some(accepted) = connections.next().await {
        let Ok(stream) = accepted else { continue };
        let Ok(slot) = Arc::clone(&slots).acquire_owned().await else { return };
        let router = Router::clone(&router);
        let stop = stop.clone();
        let browser = socket(&stream).connect_info();
        spawn_connection(Box::new(stream), browser, router, slot, stop);
    }
}

trait Io: AsyncRead + AsyncWrite + Unpin + Send {}
impl<S: AsyncRead + AsyncWrite + Unpin + Send> Io for S {}

fn spawn_connection(
    stream: Box<dyn Io>,
    browser: TcpConnectInfo,
    router: Router,
    slot: tokio::sync::OwnedSemaphorePermit,
    stop: CancellationToken,
) {
    let connection = hyper::server::conn::http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(HEADER_TIMEOUT)
        .serve_connection(TokioIo::new(stream), TowerToHyperService::new(router))
        .boxed();
    tokio::spawn(async move {
        if let Some(Err(e)) = stop.run_until_cancelled(BROWSER.scope(browser, connection)).await {
            tracing::debug!(error = %e, "a console connection ended");
        }
        drop(slot);
    });
}

fn router(backend: Arc<Backend>) -> Router {
    let screens = crate::management::routes()
        .merge(crate::ingestion::routes())
        .merge(crate::analysis::routes())
        .route("/theme", post(session::set_theme))
        .fallback(|| async { Error::not_found("there is no page at this address") })
        .layer(from_fn_with_state(Arc::clone(&backend), session::require));
    Router::new()
        .route("/login", get(login::show).post(login::submit))
        .route("/logout", post(login::sign_out))
        .route("/login/sso", post(single_sign_on::begin))
        .route("/login/sso/{tenant}", get(single_sign_on::finish))
        .route("/mcp", post(assistant::serve))
        .route("/assets/{name}", get(assets::serve))
        .with_state(Arc::clone(&backend))
        .fallback(move |request: Request| forms::serve(screens.clone(), request))
        .layer(from_fn_with_state(backend, guard::protect))
}
