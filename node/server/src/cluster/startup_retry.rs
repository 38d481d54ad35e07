//! Retries startup steps, with warnings, while the cluster or object store is unavailable.

use std::future::Future;
use std::time::Duration;

use lakewright_proto::{Error, ErrorCode};
use lakewright_raft::RaftRuntime;

use crate::platform::log_throttle::LogThrottle;

/// Delay between attempts, each of which may itself wait for a leader.
const RETRY_INTERVAL: Duration = Duration::from_millis(500);

/// Interval between repeats of a warning.
const LOG_INTERVAL: Duration = Duration::from_secs(60);

/// Retries `attempt` until `what` is available.
///
/// # Errors
/// Fails on a permanent error or if the local Raft instance stops.
pub async fn wait_for<T, F>(
    raft: &RaftRuntime,
    what: &str,
    attempt: impl Fn() -> F,
) -> Result<T, Error>
where
    F: Future<Output = Result<T, Error>>,
{
    let seldom = LogThrottle::new(LOG_INTERVAL);
    let retrying = async {
        loop {
            match attempt().await {
                Err(e) if matches!(e.code, ErrorCode::Unavailable | ErrorCode::UnknownOutcome) => {
                    if seldom.is_due(&e.message) {
                        tracing::warn!(error = %e, "this node is waiting for {what}");
                    }
                    tokio::time::sleep(RETRY_INTERVAL).await;
                }
                done => return done,
            }
        }
    };
    tokio::select! {
        done = retrying => done,
        e = raft.failed() => Err(e),
    }
}
