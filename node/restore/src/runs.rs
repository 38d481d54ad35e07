//! Decides which runs of the old cluster resume.

use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{OpenRuns, Runs};
use lakewright_catalog::records::{Run, RunStatus};
use lakewright_proto::Error;

/// Finishes superseded runs and returns the runs that will resume.
pub(super) async fn end_runs(services: &Services) -> Result<Vec<Run>, Error> {
    let mut over = Vec::new();
    let mut open = Vec::new();
    {
        let view = services.catalog.view();
        let running =
            view.resident().all::<Runs>().map_err(Error::from)?.into_iter().map(|(_, r)| r);
        for run in running.filter(|r| r.status == RunStatus::Running) {
            if run.replay_of.is_some() {
                // The replay's node no longer exists. Its dead letters stay open for another
                // replay.
                over.push(run);
                continue;
            }
            let newest = view
                .get::<OpenRuns>(&(run.tenant_id, run.connector_id, run.open_name()))
                .map_err(Error::from)?;
            if newest == Some(run.id) { &mut open } else { &mut over }.push(run);
        }
    }
    for run in over {
        let error = run
            .replay_of
            .map(|_| "the cluster was restored from a backup; start a new replay".into());
        let finish = Command::FinishRun {
            tenant: run.tenant_id,
            run: run.id,
            status: if error.is_some() { RunStatus::Failed } else { RunStatus::Settling },
            error,
            breaks: false,
            read_by: None,
        };
        services.catalog.propose("restore", finish).await.map_err(Error::from)?;
    }
    Ok(open)
}
