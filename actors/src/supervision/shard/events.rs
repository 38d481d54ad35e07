//! The queue from a shard's reader to its committer.

use std::sync::Arc;

use lakewright_connector::SourceShard;
use lakewright_proto::SourcePosition;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};

use super::part::{Checking, READ_AHEAD};
use super::split::SplitTask;

/// The maximum number of all events. Credit usually allows fewer splits.
const QUEUE: usize = 64;

/// An event from the reader to the committer.
pub(super) enum ReaderEvent {
    Batch(Checking),
    Split(SplitTask),
    /// The position moved without records.
    Moved(SourcePosition),
    /// Commit the buffered records.
    Flush,
    /// The source closed the shard. Contains the stream's current shards.
    End(Vec<SourceShard>),
}

type Queued = (ReaderEvent, Option<OwnedSemaphorePermit>);

pub(super) struct Sender {
    queue: mpsc::Sender<Queued>,
    ahead: Arc<Semaphore>,
}

pub(super) struct Receiver(mpsc::Receiver<Queued>);

pub(super) fn channel() -> (Sender, Receiver) {
    let (queue, queued) = mpsc::channel(QUEUE);
    (Sender { queue, ahead: Arc::new(Semaphore::new(READ_AHEAD)) }, Receiver(queued))
}

impl Sender {
    /// Returns false if the committer has stopped.
    pub async fn send(&self, event: ReaderEvent) -> bool {
        let place = match event {
            ReaderEvent::Split(_) => None,
            _ => tokio::select! {
                place = Arc::clone(&self.ahead).acquire_owned() => place.ok(),
                () = self.closed() => return false,
            },
        };
        self.queue.send((event, place)).await.is_ok()
    }

    /// Waits until the committer stops.
    pub async fn closed(&self) {
        self.queue.closed().await;
    }
}

impl Receiver {
    pub async fn next(&mut self) -> Option<ReaderEvent> {
        self.0.recv().await.map(|(event, _)| event)
    }
}
