//! Builds marts of a pack version before it is pinned, so that a failure changes nothing.

use std::sync::Arc;

use lakewright_actors::services::Services;
use lakewright_catalog::command::CommitGold;
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, boxed};
use lakewright_query::{LoadedPack, QueryEngine};
use lakewright_storage::clock::cluster_us;

use super::Round;
use crate::build::await_release;
use crate::refresh::job::Job;
use crate::refresh::{Start, compute};
use crate::task::{KnownInputs, Mode, Task};

/// A change to the Gold marts of one pack.
pub struct Staging {
    /// The tenant.
    pub tenant: TenantId,
    /// The new version.
    pub pack: Arc<LoadedPack>,
    /// The marts that change, including all that read them.
    pub changed: Vec<String>,
    /// The marts whose tables are dropped when the version is pinned.
    pub dropped: Vec<String>,
}

impl Staging {
    /// Writes a mart's rows and returns their commit. Returns `None` if the build was only a trial,
    /// because it cannot record the versions of upstream marts that have yet to commit.
    #[boxed]
    pub async fn build(
        &self,
        services: &Services,
        engine: &QueryEngine,
        name: &str,
    ) -> Result<Option<CommitGold>, Error> {
        services.outages.check().map_err(|why| Error::new(ErrorCode::Unavailable, why))?;
        let pinned = engine.session(self.tenant, None)?;
        let session = pinned.with_pinned(&self.pack)?;
        let Some((pack, mart)) = session.mart(Layer::Gold, name)? else { return Ok(None) };
        let mut round = Round::open_rebuilt(services, &session, &mart, cluster_us()).await?;
        let mut target = 0;
        let mut is_final = true;
        for at in 0..round.nodes.len() {
            let other = round.nodes[at].mart.clone();
            if other.is(Layer::Gold, name) {
                round.nodes[at].shape.clone()?;
                target = at;
            } else if other.layer == Layer::Gold && self.changed.contains(&other.name) {
                is_final = false;
            } else if let Some((current, _)) = pinned.mart(other.layer, &other.name)? {
                round.nodes[at].pack = current;
                round.build(services, engine, at, Mode::Auto).await.map_err(|e| {
                    let message = format!("it reads {}, which cannot be built: {e}", other.name);
                    Error::new(e.code, message)
                })?;
                is_final &= round.current()[at];
            }
        }
        let task = Task {
            tenant: self.tenant,
            pack,
            mart,
            now: round.now,
            snapshot: round.snapshot,
            inputs: round.inputs(target),
            inputs_known: KnownInputs::default(),
            staged: Vec::new(),
            mode: Mode::Full,
            is_repeatable: false,
            has_own_day: false,
            verifies: false,
        };
        let commit = match Box::pin(self.write(services, engine, &task, None)).await {
            Err(e) if e.code == ErrorCode::ResourceExhausted => {
                await_release(engine, &task).await?;
                Box::pin(self.write(services, engine, &task, Some(1))).await?
            }
            written => written?,
        };
        if !is_final {
            for file in &commit.files {
                services.store.delete(&file.path).await?;
            }
        }
        Ok(is_final.then_some(commit))
    }

    async fn write(
        &self,
        services: &Services,
        engine: &QueryEngine,
        task: &Task,
        partitions: Option<usize>,
    ) -> Result<CommitGold, Error> {
        let session = task.session(engine, partitions)?.with_pinned(&self.pack)?;
        let mut job =
            Job::in_session(services, engine, task, session.with_redefined(&self.changed)?).await?;
        job.replaces_table = self.dropped.contains(&task.mart.name);
        task.traced(Box::pin(compute(&job, Start::Full("the definition changed")))).await
    }
}

/// Builds a mart and those that it reads, if they are out of date.
#[boxed]
pub async fn catch_up(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    layer: Layer,
    name: &str,
) -> Result<(), Error> {
    let session = engine.session(tenant, None)?;
    let Some((_, mart)) = session.mart(layer, name)? else { return Ok(()) };
    let mut round = Round::open_rebuilt(services, &session, &mart, cluster_us()).await?;
    let all: Vec<usize> = (0..round.nodes.len()).collect();
    for (_, outcome) in round.build_stale(services, engine, &all, None).await? {
        outcome.map_err(|e| {
            Error::new(e.code, format!("the query reads {name}, which cannot be built: {e}"))
        })?;
    }
    Ok(())
}
