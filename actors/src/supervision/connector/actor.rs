//! Message handlers of the connector actor.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Runs;
use lakewright_catalog::records::{Connector as Record, Run, RunMode, RunStatus};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_connector::Connector;
use lakewright_proto::{Message, RunId, ShardId};
use ractor::{Actor, ActorCell, ActorProcessingErr, ActorRef, SupervisionEvent};
use tokio_util::task::AbortOnDropHandle;

use super::message::ConnectorMsg;
use super::state::{OpenRun, RunWork};
use crate::alerts::sources::report_failure;
use crate::error::WorkError;
use crate::runs::folder;
use crate::runs::source::build_source;
use crate::runtime::background::{Work, spawn_background};
use crate::runtime::children::Children;
use crate::runtime::restart::{CATALOG_RETRY_DELAY, Verdict};
use crate::services::Services;
use crate::supervision::shard::{ShardActor, ShardArgs, ShardEnd, ShardMsg};

/// The retry delay for finishing a run when the catalog is unavailable.
const FINISH_RETRY_DELAY: Duration = Duration::from_millis(500);

/// The actor.
pub struct ConnectorActor;

/// Startup arguments.
pub struct ConnectorArgs {
    /// The node's services.
    pub services: Arc<Services>,
    /// The connector's record.
    pub record: Record,
    /// The source.
    pub source: Arc<dyn Connector>,
    /// The runs that should be open.
    pub desired: Vec<RunWork>,
}

/// The state of a running connector.
pub struct ConnectorState {
    services: Arc<Services>,
    record: Record,
    source: Arc<dyn Connector>,
    runs: HashMap<RunId, OpenRun>,
    shards: Children<(RunId, ShardId), ShardMsg>,
    finishing: HashMap<RunId, Work>,
    _folder_watch: Option<AbortOnDropHandle<()>>,
}

impl Actor for ConnectorActor {
    type Msg = ConnectorMsg;
    type State = ConnectorState;
    type Arguments = ConnectorArgs;

    async fn pre_start(
        &self,
        myself: ActorRef<ConnectorMsg>,
        args: ConnectorArgs,
    ) -> Result<ConnectorState, ActorProcessingErr> {
        myself.cast(ConnectorMsg::Desired(args.desired))?;
        crate::services::metrics::announce(&args.services, args.record.tenant_id, args.record.id);
        Ok(ConnectorState {
            _folder_watch: folder::watch(&args.services, &args.record),
            services: args.services,
            record: args.record,
            source: args.source,
            runs: HashMap::new(),
            shards: Children::default(),
            finishing: HashMap::new(),
        })
    }

    async fn handle(
        &self,
        myself: ActorRef<ConnectorMsg>,
        message: ConnectorMsg,
        state: &mut ConnectorState,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            ConnectorMsg::Desired(runs) => state.reconcile(runs),
            ConnectorMsg::ShardEnded { run, shard, end } => state.shard_ended(run, shard, end),
            ConnectorMsg::Restart(run, shard) => state.shards.wake(&(run, shard)),
            ConnectorMsg::Finished(run, result) => state.finished(&myself, run, result),
            ConnectorMsg::RetryFinish(run) => {
                if let Some(open) = state.runs.get_mut(&run) {
                    open.finishing = false;
                }
            }
        }
        state.advance(&myself).await
    }

    async fn handle_supervisor_evt(
        &self,
        myself: ActorRef<ConnectorMsg>,
        event: SupervisionEvent,
        state: &mut ConnectorState,
    ) -> Result<(), ActorProcessingErr> {
        // Ignore normal termination. `ShardEnded` follows, and the shard must not restart before
        // it.
        if let SupervisionEvent::ActorFailed(actor, error) = event {
            state.shard_failed(&myself, &actor, &error);
        }
        state.advance(&myself).await
    }
}

impl ConnectorState {
    /// Synchronizes the open runs with the catalog.
    fn reconcile(&mut self, desired: Vec<RunWork>) {
        let wanted: Vec<RunId> = desired.iter().map(|w| w.run.id).collect();
        self.runs.retain(|id, _| wanted.contains(id));
        self.finishing.retain(|id, _| wanted.contains(id));
        for work in desired {
            match self.runs.get_mut(&work.run.id) {
                Some(open) => {
                    open.refresh(work);
                    if !open.finishing {
                        self.finishing.remove(&open.run.id);
                    }
                }
                None => {
                    self.runs.insert(work.run.id, OpenRun::new(work));
                }
            }
        }
        for key in self.shards.keys() {
            if !self.runs.get(&key.0).is_some_and(|run| run.has(&key.1))
                && let Some(actor) = self.shards.forget(&key)
            {
                if self.runs.contains_key(&key.0) {
                    tracing::info!(shard = %key.1, why = "reassigned to another node", "shard superseded");
                }
                // Do not drain: the catalog would reject the buffered records.
                actor.stop(Some("the run ended or the shard was reassigned".into()));
            }
        }
    }

    fn shard_ended(&mut self, run: RunId, shard: ShardId, end: ShardEnd) {
        tracing::info!(connector = self.record.name, %run, %shard, ?end, "shard ended");
        self.shards.forget(&(run, shard));
        let Some(open) = self.runs.get_mut(&run) else { return };
        if end == ShardEnd::Closed {
            let view = self.services.catalog.view();
            let run = &open.run;
            match view.shards(run.tenant_id, run.connector_id, &run.entity) {
                Ok(shards) => open.add_successors(shards),
                // The next reconciliation will supply them.
                Err(e) => tracing::warn!(%shard, error = %e, "failed to read successor shards"),
            }
        }
        open.ends.insert(shard, end);
    }

    fn shard_failed(
        &mut self,
        myself: &ActorRef<ConnectorMsg>,
        actor: &ActorCell,
        error: &ActorProcessingErr,
    ) {
        let Some(key) = self.shards.key_of(actor) else { return };
        if let Some(WorkError::CatalogUnavailable(why)) = error.downcast_ref() {
            tracing::warn!(connector = self.record.name, shard = %key.1, why, "shard is waiting for the catalog");
            self.shards.record_interruption(&key);
            let (run, shard) = key;
            myself.send_after(CATALOG_RETRY_DELAY, move || ConnectorMsg::Restart(run, shard));
            return;
        }
        if let Some(WorkError::Lake(why)) = error.downcast_ref() {
            let after = self.services.outages.record_failure(self.record.tenant_id, why);
            tracing::warn!(connector = self.record.name, shard = %key.1, why, ?after, "shard is waiting for the lake");
            self.shards.record_interruption(&key);
            let (run, shard) = key;
            myself.send_after(after, move || ConnectorMsg::Restart(run, shard));
            return;
        }
        if let Some(WorkError::Source(why)) = error.downcast_ref()
            && self.outlasts_outages(key.0)
        {
            return self.wait_for_source(myself, key, why.clone());
        }
        let is_permanent = matches!(error.downcast_ref::<WorkError>(), Some(WorkError::Broken(_)));
        let reason =
            error.downcast_ref().map_or_else(|| error.to_string().into(), WorkError::to_message);
        self.apply_restart_policy(myself, key, &reason, is_permanent);
    }

    /// Returns whether a run waits indefinitely for its source. A load does not, because it locks
    /// its table.
    fn outlasts_outages(&self, run: RunId) -> bool {
        self.runs.get(&run).is_some_and(|OpenRun { run, .. }| {
            let view = self.services.catalog.view();
            let is_load = matches!(view.transaction_of(run), Ok(Some(_)));
            !is_load && (run.mode != RunMode::Batch || self.source.classifies_errors())
        })
    }

    /// Schedules a restart that does not count towards the restart limit.
    fn wait_for_source(
        &mut self,
        myself: &ActorRef<ConnectorMsg>,
        (run, shard): (RunId, ShardId),
        why: String,
    ) {
        let services = Arc::clone(&self.services);
        let tenant = self.record.tenant_id;
        let verdict = self.shards.record_outage(&(run, shard), &services.options.restart);
        let after = match verdict {
            Verdict::Restart(after) => after,
            Verdict::Broken => services.options.restart.backoff_max,
        };
        tracing::warn!(connector = self.record.name, %shard, reason = lakewright_proto::quote::redact(&why, &[]), ?after, "shard failed and will be restarted");
        crate::services::metrics::restarted(&services, "shard", tenant, Some(self.record.id));
        myself.send_after(after, move || ConnectorMsg::Restart(run, shard));
        self.services.work.spawn(async move {
            report_failure(&services, (tenant, run), &why, verdict == Verdict::Broken).await;
        });
    }

    fn apply_restart_policy(
        &mut self,
        myself: &ActorRef<ConnectorMsg>,
        key: (RunId, ShardId),
        reason: &Message,
        is_permanent: bool,
    ) {
        match self.shards.record_failure(&key, reason, is_permanent, &self.services.options.restart)
        {
            Verdict::Restart(after) => {
                tracing::warn!(connector = self.record.name, shard = %key.1, reason = lakewright_proto::quote::redact(reason, &[]), ?after, "shard failed and will be restarted");
                crate::services::metrics::restarted(
                    &self.services,
                    "shard",
                    self.record.tenant_id,
                    Some(self.record.id),
                );
                let (run, shard) = key;
                myself.send_after(after, move || ConnectorMsg::Restart(run, shard));
            }
            Verdict::Broken => {
                tracing::error!(connector = self.record.name, shard = %key.1, reason = lakewright_proto::quote::redact(reason, &[]), "shard is broken");
                crate::services::metrics::broken(
                    &self.services,
                    "shard",
                    self.record.tenant_id,
                    Some(self.record.id),
                );
                if let Some(open) = self.runs.get_mut(&key.0) {
                    open.failure = Some((key.1, reason.clone()));
                }
            }
        }
    }

    fn finished(
        &mut self,
        myself: &ActorRef<ConnectorMsg>,
        run: RunId,
        result: Result<(), WorkError>,
    ) {
        self.finishing.remove(&run);
        if let Err(e) = result {
            tracing::warn!(connector = self.record.name, %run, error = %e, "failed to record the end of the run");
            myself.send_after(FINISH_RETRY_DELAY, move || ConnectorMsg::RetryFinish(run));
        }
    }

    /// Starts ready shards and finishes completed runs.
    async fn advance(&mut self, myself: &ActorRef<ConnectorMsg>) -> Result<(), ActorProcessingErr> {
        let mut starts = Vec::new();
        for (id, open) in &mut self.runs {
            if open.finishing {
                continue;
            }
            if open.is_read() || open.failure.is_some() {
                open.finishing = true;
                // For independent streams, a failure ends only that stream's run.
                let breaks = open.failure.is_some() && self.source.streams_share_fate();
                let end = finish(
                    Arc::clone(&self.services),
                    self.record.clone(),
                    open.run.clone(),
                    open.failure.clone(),
                    breaks,
                );
                let id = *id;
                let work = spawn_background(&self.services.work, myself.clone(), end, move |r| {
                    ConnectorMsg::Finished(id, r)
                });
                self.finishing.insert(id, work);
                continue;
            }
            starts.extend(open.ready().into_iter().map(|shard| (open.run.clone(), shard)));
        }
        for (run, shard) in starts {
            self.start(myself, run, shard).await;
        }
        Ok(())
    }

    /// Returns the source that a run reads. The run of a load has its own configuration.
    fn source_of(&self, run: &Run) -> Result<Arc<dyn Connector>, WorkError> {
        let load = self.services.catalog.view().transaction_of(run)?;
        Ok(match load.and_then(|open| open.config) {
            Some(config_json) => {
                build_source(&self.services, &Record { config_json, ..self.record.clone() })?
            }
            None => Arc::clone(&self.source),
        })
    }

    async fn start(&mut self, myself: &ActorRef<ConnectorMsg>, run: Run, shard: ShardId) {
        let key = (run.id, shard);
        if self.shards.contains(&key) || self.services.stop_fetching.is_cancelled() {
            return;
        }
        let source = match self.source_of(&run) {
            Ok(source) => source,
            Err(e) => return self.apply_restart_policy(myself, key, &e.to_message(), false),
        };
        let args = ShardArgs {
            services: Arc::clone(&self.services),
            source,
            run,
            shard,
            parent: myself.clone(),
        };
        match ShardActor::spawn_linked(None, ShardActor, args, myself.get_cell()).await {
            Ok((actor, _)) => self.shards.record_start(key, actor),
            Err(e) => self.apply_restart_policy(myself, key, &e.to_string().into(), false),
        }
    }
}

/// Finishes a run. With `breaks`, the connector stays broken until an operator resets it.
async fn finish(
    services: Arc<Services>,
    record: Record,
    run: Run,
    failure: Option<(ShardId, Message)>,
    breaks: bool,
) -> Result<(), WorkError> {
    let status = if failure.is_some() { RunStatus::Failed } else { RunStatus::Settling };
    let (shard, error) = failure.unzip();
    let read_by = shard.map(|shard| (shard, services.node));
    // A broken connector raises its own alert.
    if let Some(error) = error.as_ref().filter(|_| !breaks) {
        crate::runs::raise_run_failed(&services, &record, &run, error).await;
    }
    let finish =
        Command::FinishRun { tenant: run.tenant_id, run: run.id, status, error, breaks, read_by };
    match services.catalog.propose("node", finish).await {
        Ok(_) => Ok(()),
        // Another node or an operator finished the run first.
        Err(_)
            if services
                .catalog
                .view()
                .get::<Runs>(&(run.tenant_id, run.id))?
                .is_none_or(|r| r.is_over()) =>
        {
            Ok(())
        }
        Err(e) => Err(e.into()),
    }
}

/// Fails the runs of a connector that cannot start, and marks it broken until it is reset.
pub(crate) async fn mark_broken(
    services: Arc<Services>,
    record: Record,
    runs: Vec<RunId>,
    reason: Message,
) {
    while let Err(e) = try_mark_broken(&services.catalog, &record, &runs, &reason).await {
        tracing::warn!(connector = record.name, error = %e, "failed to mark the connector as broken");
        tokio::select! {
            () = tokio::time::sleep(FINISH_RETRY_DELAY) => {}
            () = services.stop_fetching.cancelled() => return,
        }
    }
}

pub(super) async fn try_mark_broken(
    catalog: &Catalog,
    record: &Record,
    runs: &[RunId],
    reason: &Message,
) -> Result<(), WorkError> {
    let tenant = record.tenant_id;
    for id in runs {
        let is_open = catalog.view().get::<Runs>(&(tenant, *id))?.is_some_and(|r| !r.is_over());
        if is_open {
            let error = Some(reason.clone());
            let finish = Command::FinishRun {
                tenant,
                run: *id,
                status: RunStatus::Failed,
                error,
                breaks: true,
                read_by: None,
            };
            catalog.propose("node", finish).await?;
        }
    }
    Ok(())
}
