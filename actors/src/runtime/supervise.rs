//! Restarts a background loop that panics.

use std::future::Future;
use std::panic::AssertUnwindSafe;
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use futures::FutureExt as _;
use lakewright_storage::retry::Backoff;

use super::background::panic_text;

const BACKOFF: Backoff = Backoff::new(Duration::from_millis(200), Duration::from_secs(30));
/// A loop that has run for this long restarts with the shortest delay.
const STABLE_AFTER: Duration = Duration::from_secs(600);

/// Runs the loop that `start` creates until it returns, and creates it again after each panic.
pub fn supervise<F: Future<Output = ()> + Send + 'static>(
    name: &'static str,
    mut start: impl FnMut() -> F + Send + 'static,
) -> BoxFuture<'static, ()> {
    run(name, Box::new(move || start().boxed())).boxed()
}

async fn run(name: &'static str, mut start: Box<dyn FnMut() -> BoxFuture<'static, ()> + Send>) {
    let mut failures = 0;
    loop {
        let started = Instant::now();
        let Err(panic) = AssertUnwindSafe(start()).catch_unwind().await else { return };
        if started.elapsed() > STABLE_AFTER {
            failures = 0;
        }
        let after = BACKOFF.jittered(failures);
        failures = failures.saturating_add(1);
        let reason = panic_text(&panic);
        tracing::error!(
            task = name,
            reason,
            ?after,
            "background task failed and will be restarted"
        );
        metrics::counter!("lakewright_restarts_total", "tenant" => "system", "what" => name)
            .increment(1);
        tokio::time::sleep(after).await;
    }
}

#[cfg(test)]
mod tests {
    //! Tests of restarts.

    use std::sync::atomic::{AtomicU32, Ordering};

    use super::*;

    #[tokio::test]
    async fn loop_restarts_after_each_panic_until_it_returns() {
        static STARTS: AtomicU32 = AtomicU32::new(0);
        let fails_twice = || async {
            tokio::task::yield_now().await;
            assert!(STARTS.fetch_add(1, Ordering::Relaxed) >= 2, "injected failure");
        };
        supervise("test", fails_twice).await;
        assert_eq!(STARTS.load(Ordering::Relaxed), 3);
    }
}
