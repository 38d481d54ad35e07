//! Gives each stream of a sync a run that began after the call, and waits for it.

use lakewright_actors::runs;
use lakewright_api::admin::SyncState;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::OpenRuns;
use lakewright_catalog::records::{Connector, Run, RunMode, RunScope, RunStatus};
use lakewright_proto::{Advise as _, Error, ErrorCode, RunId, Step};

use super::{ConnectorSync, SyncHandler};
use crate::ingestion::runs::find;

/// How often a stream is started again after another run has taken its place and ended unseen.
const START_ATTEMPTS: usize = 4;

/// Returns the runs that are reading a connector's streams.
pub(super) fn open_runs(handler: &SyncHandler, connector: &Connector) -> Result<Vec<RunId>, Error> {
    let all = handler
        .base
        .services()
        .catalog
        .view()
        .scan::<OpenRuns>(&(connector.tenant_id, connector.id))?;
    Ok(all.into_iter().map(|(_, run)| run).collect())
}

impl ConnectorSync {
    /// Returns the run that has read the stream at position `at`, or is streaming it.
    pub(super) async fn read_stream(&self, at: usize) -> Result<Run, Error> {
        let stream = self.progress.borrow().streams[at].stream.clone();
        let outcome = self.read(at, &stream).await;
        self.update(|progress| {
            let stream_progress = &mut progress.streams[at];
            stream_progress.set_state(if outcome.is_ok() {
                SyncState::Succeeded
            } else {
                SyncState::Failed
            });
            stream_progress.error =
                outcome.as_ref().err().map(|e| e.message.clone()).unwrap_or_default();
        });
        outcome.map_err(|e| Error { message: format!("stream {stream}: {}", e.message), ..e })
    }

    async fn read(&self, at: usize, stream: &str) -> Result<Run, Error> {
        let services = self.handler.base.services();
        let scope = RunScope::Incremental;
        for attempt in 0..START_ATTEMPTS {
            // A refusal is remembered like any other result, so each attempt has its own ID.
            let by = self.by.step(&format!("{stream} {attempt}"));
            if let Ok(Some(started)) = services.catalog.previous_result(&by) {
                return succeeded(self.follow(at, started.id.parse()?).await?);
            }
            while let Some(open) =
                self.handler.connectors.active_run(&self.connector, stream, scope)?
            {
                if open.mode == RunMode::Streaming {
                    return Ok(self.adopt(at, open));
                }
                let ended = self.follow(at, open.id).await?;
                if !self.earlier.contains(&ended.id) {
                    return succeeded(ended);
                }
            }
            let connector = &self.connector;
            let mode = RunMode::Batch;
            match runs::start(services, by, connector, Some(stream), mode, scope, "manual").await {
                Ok(id) => return succeeded(self.follow(at, id).await?),
                Err(e) if e.code == ErrorCode::AlreadyExists => {}
                Err(e) => return Err(e),
            }
        }
        Err(Error::new(ErrorCode::Unavailable, "other runs keep taking the stream; sync again"))
    }

    /// Reports a batch run until it has ended.
    async fn follow(&self, at: usize, id: RunId) -> Result<Run, Error> {
        let mut shown = None;
        let check = || {
            let run = find(&self.handler.base.services().catalog, self.connector.tenant_id, id)?;
            if shown.as_ref() != Some(&run) {
                let message = self.handler.connectors.run_message(&run);
                let counted = shown.replace(run.clone()).map_or(0, |old: Run| old.counts.rejected);
                self.update(|progress| {
                    let runs = &mut progress.streams[at].runs;
                    runs.retain(|other| other.id != message.id);
                    runs.push(message);
                    progress.rejected += run.counts.rejected.saturating_sub(counted);
                });
            }
            Ok(run.ended_at.is_some().then_some(run))
        };
        let run = self.until(check).await?;
        self.update(|progress| progress.notices.extend(notices(&run)));
        Ok(run)
    }

    /// Accepts a streaming run, which never ends, as the stream's reader.
    fn adopt(&self, at: usize, run: Run) -> Run {
        let message = self.handler.connectors.run_message(&run);
        let mut notice = format!(
            "run {} is streaming {}, so the sync covers only the records that it has committed",
            run.id, run.entity
        );
        if !message.waits_for.is_empty() {
            notice += &format!("; it is waiting: {}", message.waits_for);
        }
        self.update(|progress| {
            progress.streams[at].runs.push(message);
            progress.streams[at].is_streaming = true;
            progress.notices.push(notice);
        });
        run
    }
}

fn succeeded(run: Run) -> Result<Run, Error> {
    let message = match (run.status, &run.error) {
        (RunStatus::Succeeded, _) => return Ok(run),
        (RunStatus::Cancelled, _) => format!("run {} was cancelled", run.id),
        (_, why) => format!("run {} failed: {}", run.id, why.as_deref().unwrap_or("unknown cause")),
    };
    Err(Error::new(ErrorCode::Unmet, message))
}

/// Returns what a run that has ended left out of its tables.
fn notices(run: &Run) -> Vec<String> {
    let stream = &run.entity;
    let counts = &run.counts;
    let mut all: Vec<String> =
        run.gaps.iter().map(|gap| format!("gap in {stream}: {gap}")).collect();
    if counts.rejected > 0 {
        let count = counts.rejected;
        let id = run.id;
        all.push(
            format!("rejected records of {stream}: {count}")
                .advise("; see `{}`", [Step::ListRejectedOfRun.on(id)])
                .text,
        );
    }
    if counts.unmapped > 0 {
        all.push(format!("records of {stream} that no pack maps: {}", counts.unmapped));
    }
    all
}
