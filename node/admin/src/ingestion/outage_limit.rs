//! Fails a batch run whose source stays down while a client waits for its outcome.

use std::time::Duration;

use lakewright_actors::alerts::sources::is_unavailable;
use lakewright_actors::services::Services;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::{Run, RunMode, RunStatus};
use lakewright_catalog::Catalog;
use lakewright_proto::{Behaviour, Error};
use tokio::time::Instant;

/// Limits how long one follower waits through an outage.
pub(super) struct OutageLimit {
    limit: Duration,
    /// When the source was last seen to work.
    worked_at: Instant,
    /// The run's commits at that time.
    commits: u64,
}

impl OutageLimit {
    /// Returns the limit for a run. Watching a scheduled or streaming run does not end it.
    pub fn of(services: &Services, run: &Run) -> Result<Option<Self>, Error> {
        let release = services.catalog.view().compatibility(run.tenant_id)?;
        let applies = release.has(Behaviour::EndlessRetries)
            && run.mode == RunMode::Batch
            && run.trigger == "manual";
        let limit = services.options.restart.window;
        Ok(applies.then(|| Self { limit, worked_at: Instant::now(), commits: run.commits }))
    }

    /// Takes the run's current state, and fails the run if its outage has exceeded the limit.
    pub async fn enforce(&mut self, catalog: &Catalog, run: &Run) -> Result<(), Error> {
        if run.commits != self.commits || !is_unavailable(&catalog.view(), run)? {
            (self.worked_at, self.commits) = (Instant::now(), run.commits);
        }
        let is_due = self.worked_at.elapsed() > self.limit;
        let Some(waits) = run.waits.as_ref().filter(|_| is_due) else { return Ok(()) };
        let seconds = self.limit.as_secs();
        let command = Command::FinishRun {
            tenant: run.tenant_id,
            run: run.id,
            status: RunStatus::Failed,
            error: Some(format!("the source was unavailable for {seconds} s: {}", waits.why)),
            breaks: false,
            read_by: None,
        };
        catalog.propose("node", command).await?;
        Ok(())
    }
}
