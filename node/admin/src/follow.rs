//! Streams the progress and result of long-running RPCs.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use lakewright_actors::error::WorkError;
use lakewright_actors::runtime::turns::Turn;
use lakewright_proto::{Error, ErrorCode};
use tokio::sync::{mpsc, watch};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Status;

/// Interval between progress messages.
const PROGRESS: Duration = Duration::from_millis(500);

/// An item of a response stream.
pub(super) type StreamItem<M> = Result<M, Status>;

/// Runs `work` and streams its progress until it finishes, the caller disconnects or the node
/// stops. `work` must stop when its progress channel closes. The permit is released before the
/// final message, built by `last`, is sent.
pub(super) async fn follow<P, M, R, F>(
    what: &str,
    turn: Turn,
    sender: mpsc::Sender<StreamItem<M>>,
    message: fn(&P) -> M,
    work: impl FnOnce(Arc<watch::Sender<P>>) -> F,
    last: impl FnOnce(M, R) -> M,
) where
    P: Default + Send + Sync + 'static,
    M: Send + 'static,
    F: Future<Output = Result<R, WorkError>>,
{
    let (progress, mut moved) = watch::channel(P::default());
    let progress = Arc::new(progress);
    let caller = sender.clone();
    let reporter = async move {
        let mut every = tokio::time::interval(PROGRESS);
        loop {
            tokio::select! {
                () = caller.closed() => return,
                _ = every.tick() => {}
            }
            let changed = moved.has_changed().unwrap_or(false);
            // Drop updates for a slow reader. The next update supersedes them.
            if changed
                && caller.try_send(Ok(message(&moved.borrow_and_update()))).is_err()
                && caller.is_closed()
            {
                return;
            }
        }
    };
    // When the reporting task exits, it drops the receiver, which cancels the work.
    let work = Box::pin(work(Arc::clone(&progress)));
    let reporter = tokio::spawn(reporter);
    let outcome = work.await;
    reporter.abort();
    let response = match outcome {
        Ok(report) => Ok(last(message(&progress.borrow()), report)),
        Err(e) => Err(Status::from(failure(what, e))),
    };
    drop(turn);
    // The caller may have disconnected.
    let _ = sender.send(response).await;
}

/// Converts a background job's error to an API error.
pub(super) fn failure(what: &str, e: WorkError) -> Error {
    let unfinished = |why: lakewright_proto::Message| {
        Error::new(ErrorCode::Unavailable, why)
            .within(|why| format!("the {what} did not finish: {why}"))
    };
    match e {
        WorkError::Superseded(why) => {
            Error::new(ErrorCode::Cancelled, format!("the {what} was cancelled: {why}"))
        }
        WorkError::Broken(why) => Error::new(ErrorCode::InvalidArgument, why),
        WorkError::Restart(why) => unfinished(why),
        WorkError::Source(why) | WorkError::CatalogUnavailable(why) | WorkError::Lake(why) => {
            unfinished(why.into())
        }
    }
}

/// The responses of a streaming call.
pub(crate) type Responses<T> = ReceiverStream<Result<T, Status>>;
