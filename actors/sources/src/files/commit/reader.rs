//! The shard reader: runs the engine's steps on the blocking pool.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use lakewright_connector::delivery::exports::{Door, Finished};
use lakewright_connector::delivery::{Ledger, Policy};
use lakewright_connector::records_path::RecordsPath;
use lakewright_connector::{Fetch, ShardReader, SourceError};
use lakewright_proto::SourcePosition;

use super::engine::{Engine, Step};
use crate::common::clock;
use crate::files::decide::ledger::Tracker;

/// Reads the files of one shard.
pub struct FilesReader {
    engine: Option<Box<Engine>>,
    poll: Duration,
}

impl FilesReader {
    /// Creates a reader that polls at the interval `poll` when idle.
    pub fn new(engine: Engine, poll: Duration) -> Self {
        Self { engine: Some(Box::new(engine)), poll }
    }
}

impl FilesReader {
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
        let worked = tokio::task::spawn_blocking(move || {
            let done = work(&mut engine);
            (engine, done)
        });
        let (engine, done) = worked
            .await
            .map_err(|e| SourceError::Fatal(format!("internal error while reading files: {e}")))?;
        self.engine = Some(engine);
        match done {
            Err(SourceError::Retry { message, .. }) if clock::is_skew_error(&message) => {
                Ok(Err(Fetch::Wait(clock::RETRY_DELAY, message)))
            }
            done => done.map(Ok),
        }
    }

    fn tracker(&mut self) -> Option<&mut Tracker> {
        self.engine.as_mut()?.tracker.as_mut()
    }

    /// Converts a step to a fetch result, or returns the time to wait.
    fn fetch_of(&self, step: Step) -> Result<Fetch, Duration> {
        match step {
            Step::Batch(b) => Ok(Fetch::Batch(*b)),
            Step::Progress(p, notices) => Ok(Fetch::Progress(p, notices)),
            Step::Idle => Ok(Fetch::Idle(self.poll)),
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

    fn has_positional_keys(&self) -> bool {
        self.engine.as_ref().is_some_and(|engine| engine.has_positional_keys())
    }

    fn use_location_keys(&mut self) {
        if let Some(tracker) = self.tracker() {
            tracker.is_keyless = true;
        }
    }

    fn use_records_path(&mut self, path: &RecordsPath) {
        if let Some(engine) = &mut self.engine {
            Arc::make_mut(&mut engine.config).table_path = Some(path.clone());
        }
    }

    fn wants_ledger(&self) -> bool {
        self.engine.as_ref().is_some_and(|engine| engine.intake.wants_ledger)
    }

    fn use_ledger(&mut self, policy: Policy, ledger: Ledger) {
        if let Some(engine) = &mut self.engine {
            engine.use_ledger(policy, ledger);
        }
    }

    fn has_found_exports(&self) -> bool {
        self.engine.as_ref().is_some_and(|engine| engine.slices.wants_ledger)
    }

    fn judge_exports(&mut self, ledger: Ledger, door: Door) {
        if let Some(engine) = &mut self.engine {
            engine.slices.use_ledger(ledger, door);
        }
    }

    fn take_finished(&mut self) -> Option<Finished> {
        self.engine.as_mut()?.slices.finished.take()
    }

    fn rewritten_files(&self) -> Option<Vec<(String, bool)>> {
        let engine = self.engine.as_ref()?;
        engine.tracker.as_ref()?.rewritten.clone()
    }

    fn may_repeat_exports(&self) -> bool {
        self.engine.as_ref().is_some_and(|engine| engine.may_repeat_exports)
    }

    fn revises_export(&self) -> bool {
        self.engine.as_ref().is_some_and(|engine| engine.snapshot.revised.is_some())
    }

    fn confirms_snapshot(&self) -> bool {
        self.engine.as_ref().is_some_and(|engine| engine.snapshot.is_confirmed)
    }

    fn unread_keys(&self) -> Vec<String> {
        self.engine.as_ref().map(|engine| engine.snapshot.unread.clone()).unwrap_or_default()
    }

    fn replaces(&self) -> bool {
        self.engine.as_ref().is_some_and(|engine| engine.replaces())
    }

    fn follows_exports(&self) -> bool {
        self.engine.as_ref().is_some_and(|engine| engine.follows_exports())
    }

    fn end_export(&mut self) -> Option<SourcePosition> {
        self.engine.as_mut()?.end_export()
    }

    async fn acknowledge(&mut self, _: &SourcePosition) -> Result<(), SourceError> {
        Ok(())
    }
}
