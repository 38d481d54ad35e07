//! Runs an actor's slow work in a separate task and delivers the result as a message.

use std::future::Future;
use std::panic::AssertUnwindSafe;

use futures::FutureExt;
pub use lakewright_storage::supervise::panic_text;
use ractor::{ActorRef, Message};
use tokio::task::AbortHandle;

use super::workers::Workers;
use crate::error::WorkError;

/// A handle that aborts its background task when dropped.
#[derive(Debug)]
pub struct Work {
    abort: AbortHandle,
}

impl Drop for Work {
    fn drop(&mut self) {
        self.abort.abort();
    }
}

/// Runs `work` and sends its result to the actor. A panic becomes an error.
pub fn spawn_background<M, T>(
    workers: &Workers,
    actor: ActorRef<M>,
    work: impl Future<Output = Result<T, WorkError>> + Send + 'static,
    to_message: impl FnOnce(Result<T, WorkError>) -> M + Send + 'static,
) -> Work
where
    M: Message,
    T: Send + 'static,
{
    let task = workers.spawn(async move {
        let result = match AssertUnwindSafe(work).catch_unwind().await {
            Ok(result) => result,
            Err(panic) => {
                Err(WorkError::restart(format!("background task panicked: {}", panic_text(&panic))))
            }
        };
        // The actor may have stopped.
        let _ = actor.cast(to_message(result));
    });
    Work { abort: task.abort_handle() }
}
