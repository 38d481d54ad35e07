//! Runs TLS handshakes concurrently so that a slow client does not block others.

use std::future::Future;
use std::io;
use std::time::Duration;

use futures::{Stream, StreamExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio_stream::wrappers::TcpListenerStream;

use crate::platform::log_throttle::LogThrottle;

/// The overall handshake timeout.
pub const TIMEOUT: Duration = Duration::from_secs(5);
/// Minimum interval between checks for changed certificate files.
pub const CHECK_INTERVAL: Duration = Duration::from_secs(3);
/// Maximum number of concurrent handshakes. Further connections wait.
const MAX_CONCURRENT: usize = 256;
/// Interval between repeats of the same warning.
const LOG_INTERVAL: Duration = Duration::from_secs(60);
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(100);

#[derive(Debug)]
struct Failure {
    peer: String,
    reason: String,
}

impl std::fmt::Display for Failure {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "TLS handshake with {} failed: {}", self.peer, self.reason)
    }
}

impl std::error::Error for Failure {}

/// Creates the error of a failed handshake.
pub(super) fn failure(kind: io::ErrorKind, peer: &str, reason: &str) -> io::Error {
    io::Error::new(kind, Failure { peer: peer.to_owned(), reason: reason.to_owned() })
}

fn reason(error: &io::Error) -> &str {
    error.get_ref().and_then(|e| e.downcast_ref::<Failure>()).map_or("", |e| &e.reason)
}

/// Streams connections upgraded by `accept`. Failures are logged with a description of the peer.
pub fn incoming<S: Send + 'static, F: Future<Output = io::Result<S>> + Send + 'static>(
    listener: TcpListener,
    peer_kind: &'static str,
    accept: impl Fn(TcpStream) -> F + Clone + Send + 'static,
) -> impl Stream<Item = io::Result<S>> + Send + 'static {
    let taken = TcpListenerStream::new(listener).then(|tcp| async move {
        if tcp.is_err() {
            // Errors such as file descriptor exhaustion would otherwise repeat in a tight loop.
            tokio::time::sleep(ACCEPT_RETRY_DELAY).await;
        }
        tcp
    });
    let handshakes = taken.map(move |tcp| {
        let accept = accept.clone();
        async move {
            match tcp {
                Ok(tcp) => accept(tcp).await,
                Err(e) => Err(e),
            }
        }
    });
    let refused = LogThrottle::new(LOG_INTERVAL);
    handshakes.buffer_unordered(MAX_CONCURRENT).filter_map(move |done| {
        let stream = done.inspect_err(|e| match e.kind() {
            // This is usually a port probe.
            io::ErrorKind::UnexpectedEof => tracing::debug!(error = %e, "{peer_kind} disconnected before the TLS handshake"),
            // Rejected peers retry from new ports, so throttle by the reason.
            _ if refused.is_due(reason(e)) => {
                tracing::warn!(error = %e, "rejected a connection from {peer_kind} (logged at most once a minute)");
            }
            _ => {}
        });
        let stream = stream.ok();
        std::future::ready(stream.map(Ok))
    })
}
