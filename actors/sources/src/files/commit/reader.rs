//! The shard reader: runs the engine's steps on the blocking pool.

use std::time::Duration;

use async_trait::async_trait;
use lakewright_connector::delivery::{FileEvent, Target};
use lakewright_connector::{Fetch, ShardReader, SourceError};
use lakewright_proto::SourcePosition;
use tokio::sync::oneshot;

use super::engine::{Engine, Step};
use crate::common::clock;

/// Reads the files of one shard.
pub struct FilesReader {
    engine: Option<Box<Engine>>,
    poll: Duration,
    /// The reply to the last request for the table.
    target: Option<oneshot::Receiver<Target>>,
}

impl FilesReader {
    /// Creates a reader that polls at the interval `poll` when idle.
    pub fn new(engine: Engine, poll: Duration) -> Self {
        Self { engine: Some(Box::new(engine)), poll, target: None }
    }

    /// Runs `work` on the blocking pool. A clock skew error becomes a wait rather than a failure,
    /// because it lasts until the clock is corrected.
    async fn work<T: Send + 'static>(
        &mut self,
        work: impl FnOnce(&mut Engine) -> Result<T, SourceError> + Send + 'static,
    ) -> Result<Result<T, Fetch>, SourceError> {
        // The engine is lost if an earlier call was cancelled.
        let Some(mut engine) = self.engine.take() else {
            let message = "the reader was interrupted; retrying from the last position".to_owned();
            return Err(SourceError::Retry { message, after: None });
        };
        // A caller that only samples the files need not reply.
        let target = self.target.take().map(|mut reply| reply.try_recv().unwrap_or_default());
        let worked = tokio::task::spawn_blocking(move || {
            if let Some(target) = target {
                engine.use_target(target);
            }
            let done = work(&mut engine);
            (engine, done)
        });
        let (engine, done) = worked
            .await
            .map_err(|e| SourceError::fatal(format!("internal error while reading files: {e}")))?;
        self.engine = Some(engine);
        match done {
            Err(SourceError::Retry { message, .. }) if clock::is_skew_error(&message) => {
                Ok(Err(Fetch::Wait(clock::RETRY_DELAY, message)))
            }
            done => done.map(Ok),
        }
    }

    /// Converts a step to a fetch result, or returns the time to wait.
    fn fetch_of(&mut self, step: Step) -> Result<Fetch, Duration> {
        match step {
            Step::Batch(b) => Ok(Fetch::Batch(*b)),
            Step::Progress(p, notices) => Ok(Fetch::Progress(p, notices)),
            Step::Found => {
                let (reply, target) = oneshot::channel();
                self.target = Some(target);
                Ok(Fetch::Files(FileEvent::Found(reply)))
            }
            Step::Exported(export) => Ok(Fetch::Files(FileEvent::Exported(export))),
            Step::Idle => {
                let unread = self.engine.as_mut().map(|engine| &mut engine.snapshot.unread);
                Ok(match unread.map(std::mem::take).filter(|keys| !keys.is_empty()) {
                    Some(keys) => Fetch::Files(FileEvent::Unread(keys)),
                    None => Fetch::Idle(self.poll),
                })
            }
            Step::Wait(d) => Err(d),
        }
    }
}

#[async_trait]
impl ShardReader for FilesReader {
    /// Lists the files and waits for any that are still being written.
    async fn ready(&mut self) -> Result<Option<Fetch>, SourceError> {
        loop {
            match self.work(Engine::prepare).await? {
                Ok(None) => return Ok(None),
                Ok(Some(step)) => match self.fetch_of(step) {
                    Ok(fetch) => return Ok(Some(fetch)),
                    Err(wait) => tokio::time::sleep(wait).await,
                },
                Err(fetch) => return Ok(Some(fetch)),
            }
        }
    }

    async fn next(&mut self, max_bytes: usize) -> Result<Fetch, SourceError> {
        match self.work(move |engine| engine.step(max_bytes)).await? {
            // The next call to `ready` performs the wait.
            Ok(step) => Ok(self.fetch_of(step).unwrap_or(Fetch::Again)),
            Err(fetch) => Ok(fetch),
        }
    }

    fn is_bulk(&self) -> bool {
        true
    }

    fn confirms_snapshot(&self) -> bool {
        self.engine.as_ref().is_some_and(|engine| engine.snapshot.is_confirmed)
    }

    fn replaces(&self) -> bool {
        self.engine.as_ref().is_some_and(|engine| engine.replaces())
    }

    fn follows_exports(&self) -> bool {
        self.engine.as_ref().is_some_and(|engine| engine.export.is_some())
    }

    fn end_export(&mut self) -> Option<SourcePosition> {
        self.engine.as_mut()?.end_export()
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}
