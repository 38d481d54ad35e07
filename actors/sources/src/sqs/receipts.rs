//! Tracks in-flight messages. Their visibility timeout is extended until they are deleted, and they
//! are returned to the queue if the reader is dropped.

use std::sync::Arc;
use std::time::Duration;

use lakewright_connector::SourceError;
use lakewright_storage::supervise::supervise;
use parking_lot::Mutex;
use tokio_util::task::AbortOnDropHandle;

use super::api::{Api, Received, receipts_of};

/// The receipts of one reader, oldest first.
pub struct Receipts {
    api: Api,
    held: Arc<Mutex<Vec<String>>>,
    _hiding: AbortOnDropHandle<()>,
}

impl Receipts {
    /// Starts a task that extends the visibility timeout of all tracked messages.
    pub fn new(api: Api) -> Self {
        let handles = Arc::<Mutex<Vec<String>>>::default();
        let queue = api.clone();
        let tracked = Arc::clone(&handles);
        let hiding = supervise("sqs_visibility", move || {
            extend_visibility(queue.clone(), Arc::clone(&tracked))
        });
        Self { api, held: handles, _hiding: AbortOnDropHandle::new(tokio::spawn(hiding)) }
    }

    /// Tracks newly received messages.
    pub fn add(&self, messages: &[Received]) {
        self.held.lock().extend(receipts_of(messages));
    }

    /// Deletes the oldest `count` messages. Any that fail to delete are redelivered.
    pub async fn delete(&self, count: usize) -> Result<(), SourceError> {
        let due: Vec<String> = self.held.lock().drain(..count).collect();
        match self.api.delete(&due).await {
            Err(SourceError::Retry { message, .. }) if !self.api.config.is_fifo() => {
                tracing::warn!(why = message, "queue messages will be redelivered");
                Ok(())
            }
            Err(e @ SourceError::Retry { .. }) => {
                // The messages would block their groups for the whole visibility timeout.
                self.api.hide(&due, Duration::ZERO).await;
                Err(e)
            }
            result => result,
        }
    }
}

impl Drop for Receipts {
    fn drop(&mut self) {
        let handles = std::mem::take(&mut *self.held.lock());
        if !handles.is_empty() {
            let api = self.api.clone();
            tokio::spawn(async move { api.hide(&handles, Duration::ZERO).await });
        }
    }
}

async fn extend_visibility(api: Api, handles: Arc<Mutex<Vec<String>>>) {
    loop {
        tokio::time::sleep(api.config.hidden / 3).await;
        let handles = handles.lock().clone();
        api.hide(&handles, api.config.hidden).await;
    }
}
