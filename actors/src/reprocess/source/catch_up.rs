//! Has a stream's reader complete a request, in the open run or else in a new one.

use std::time::{Duration, Instant};

use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{OpenRuns, StreamStates, Tables};
use lakewright_catalog::records::{
    Recopy, Run, RunMode, RunScope, RunStatus, StreamChange, StreamKey,
};
use lakewright_proto::{ErrorCode, Layer, RunId};

use super::{MAX_WAIT, Verification};
use crate::error::WorkError;

const POLL: Duration = Duration::from_millis(50);
/// How long a run that waited for its pack gets to notice a new one.
const MISMATCH_WAIT: Duration = Duration::from_secs(5);
/// How long a rebuild may delay the comparison.
const REBUILD_WAIT: Duration = Duration::from_secs(3_600);

impl Verification<'_> {
    fn key(&self) -> StreamKey {
        (self.record.tenant_id, self.record.id, self.stream.to_owned())
    }

    /// Copies these key ranges again, and waits until Silver has every change that the source has
    /// committed so far. Returns the run that did it.
    pub(super) async fn catch_up(&self, ranges: Vec<u16>) -> Result<Run, WorkError> {
        let catalog = &self.services.catalog;
        // An interrupted verification leaves its request.
        let earlier = catalog.view().get::<StreamStates>(&self.key())?.and_then(|s| s.recopy);
        if let Some(earlier) = earlier {
            self.complete(earlier.id).await?;
        }
        let id = u64::from(rand::random::<u32>());
        let request = StreamChange::Request(Recopy { id, ranges });
        catalog.propose(self.principal, Command::NoteStream(self.key(), request)).await?;
        let run = self.complete(id).await?;
        let started = Instant::now();
        while self.is_rebuilding()? {
            if started.elapsed() > REBUILD_WAIT {
                return Err(WorkError::restart("its table is still being rebuilt"));
            }
            tokio::time::sleep(POLL * 4).await;
        }
        Ok(run)
    }

    fn is_rebuilding(&self) -> Result<bool, WorkError> {
        let tables =
            self.services.catalog.view().scan::<Tables>(&(self.record.tenant_id, Layer::Silver))?;
        Ok(tables.iter().any(|(_, table)| {
            table.pending_rebuild.is_some() && table.streams.iter().any(|s| s == self.stream)
        }))
    }

    async fn complete(&self, request: u64) -> Result<Run, WorkError> {
        let mut id = self.open_run().await?;
        let mut progressed = Instant::now();
        loop {
            tokio::time::sleep(POLL).await;
            let (state, waits, run) = {
                let view = self.services.catalog.view();
                let run = view.run(self.record.tenant_id, id)?;
                let run = run.ok_or_else(|| WorkError::restart(format!("run {id} was deleted")))?;
                (
                    view.get::<StreamStates>(&self.key())?.unwrap_or_default(),
                    view.wait_reason(&run)?,
                    run,
                )
            };
            let is_done = state.recopy.is_none_or(|open| open.id != request);
            match run.status {
                RunStatus::Failed | RunStatus::Cancelled => {
                    let why = run.error.unwrap_or_else(|| format!("run {id} was cancelled").into());
                    return Err(WorkError::broken(why));
                }
                RunStatus::Succeeded if is_done => return Ok(run),
                // It had finished reading before the request arrived.
                RunStatus::Succeeded => id = self.open_run().await?,
                _ if is_done && run.mode != RunMode::Batch => return Ok(run),
                _ => {}
            }
            let limit = if state.mismatch.is_some() { MISMATCH_WAIT } else { MAX_WAIT };
            match waits {
                Some(waits) if progressed.elapsed() > limit => {
                    return Err(WorkError::broken(waits.why));
                }
                Some(_) => {}
                None => progressed = Instant::now(),
            }
        }
    }

    async fn open_run(&self) -> Result<RunId, WorkError> {
        let Self { services, principal, record, stream, .. } = *self;
        let open = || services.catalog.view().get::<OpenRuns>(&self.key());
        if let Some(run) = open()? {
            return Ok(run);
        }
        let mode = RunMode::Batch;
        let scope = RunScope::Incremental;
        let start =
            crate::runs::start(services, principal, record, Some(stream), mode, scope, "verify");
        match Box::pin(start).await {
            Err(e) if e.code == ErrorCode::AlreadyExists => Ok(open()?.ok_or(e)?),
            started => Ok(started?),
        }
    }
}
