//! Message handlers of the tenant actor.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Connectors, OpenRuns};
use lakewright_catalog::records::{Connector as Record, ConnectorStatus};
use lakewright_proto::{ConnectorId, ErrorCode, Message, TableId, TenantId};
use ractor::{Actor, ActorProcessingErr, ActorRef, SupervisionEvent};

use super::message::{TenantDesired, TenantMsg};
use crate::error::WorkError;
use crate::runs::source::build_source;
use crate::runtime::children::Children;
use crate::runtime::restart::{CATALOG_RETRY_DELAY, Verdict};
use crate::services::Services;
use crate::supervision::connector::{
    ConnectorActor, ConnectorArgs, ConnectorMsg, RunWork, mark_broken,
};
use crate::supervision::merge::{MergeActor, MergeArgs, MergeMsg};
use crate::supervision::shard::report_source_refused;

/// The retry delay for a forbidden source that no other node has taken.
const REFUSED_RETRY_DELAY: Duration = Duration::from_secs(30);

/// The actor.
pub struct TenantActor;

/// Startup arguments.
pub struct TenantArgs {
    /// The node's services.
    pub services: Arc<Services>,
    /// The tenant.
    pub tenant: TenantId,
    /// The desired work.
    pub desired: TenantDesired,
}

/// The state of a running tenant.
pub struct TenantState {
    services: Arc<Services>,
    tenant: TenantId,
    desired: TenantDesired,
    connectors: Children<ConnectorId, ConnectorMsg>,
    /// The configuration that each connector was started with.
    versions: HashMap<ConnectorId, u64>,
    merges: Children<TableId, MergeMsg>,
}

impl Actor for TenantActor {
    type Msg = TenantMsg;
    type State = TenantState;
    type Arguments = TenantArgs;

    async fn pre_start(
        &self,
        myself: ActorRef<TenantMsg>,
        args: TenantArgs,
    ) -> Result<TenantState, ActorProcessingErr> {
        myself.cast(TenantMsg::Desired(args.desired))?;
        for what in ["tenant", "merge"] {
            crate::services::metrics::announce_child(&args.services, what, args.tenant, None);
        }
        Ok(TenantState {
            services: args.services,
            tenant: args.tenant,
            desired: TenantDesired::default(),
            connectors: Children::default(),
            versions: HashMap::new(),
            merges: Children::default(),
        })
    }

    async fn handle(
        &self,
        myself: ActorRef<TenantMsg>,
        message: TenantMsg,
        state: &mut TenantState,
    ) -> Result<(), ActorProcessingErr> {
        match message {
            TenantMsg::Desired(desired) => state.desired = desired,
            TenantMsg::MergeEnded(table, actor) => {
                state.merges.record_exit(actor);
                state.recheck_merge(table);
            }
            TenantMsg::RestartConnector(id) => state.connectors.wake(&id),
            TenantMsg::RestartMerge(table) => {
                state.merges.wake(&table);
                // The table may have moved to another node.
                state.recheck_merge(table);
            }
        }
        state.reconcile(&myself).await;
        Ok(())
    }

    async fn handle_supervisor_evt(
        &self,
        myself: ActorRef<TenantMsg>,
        event: SupervisionEvent,
        state: &mut TenantState,
    ) -> Result<(), ActorProcessingErr> {
        match event {
            SupervisionEvent::ActorTerminated(actor, ..) => {
                state.merges.record_exit(actor.get_id());
                // Restart a connector that was stopped for a configuration change.
                if state.connectors.record_exit(actor.get_id()).is_some() {
                    state.reconcile(&myself).await;
                }
            }
            SupervisionEvent::ActorFailed(actor, error) => {
                let is_permanent =
                    matches!(error.downcast_ref::<WorkError>(), Some(WorkError::Broken(_)));
                if let Some(id) = state.connectors.key_of(&actor) {
                    let reason = error
                        .downcast_ref()
                        .map_or_else(|| error.to_string().into(), WorkError::to_message);
                    state.connector_failed(&myself, id, &reason, is_permanent);
                } else if let Some(table) = state.merges.key_of(&actor) {
                    match error.downcast_ref() {
                        Some(WorkError::CatalogUnavailable(why)) => {
                            state.merge_interrupted(&myself, table, why, CATALOG_RETRY_DELAY);
                        }
                        Some(WorkError::Lake(why)) => {
                            let after = state.services.outages.record_failure(state.tenant, why);
                            state.merge_interrupted(&myself, table, why, after);
                        }
                        _ => state.merge_failed(&myself, table, &error.to_string()),
                    }
                }
            }
            _ => {}
        }
        Ok(())
    }
}

impl TenantState {
    /// Starts and stops children to match the desired state.
    async fn reconcile(&mut self, myself: &ActorRef<TenantMsg>) {
        for id in self.connectors.keys() {
            if !self.desired.connectors.contains_key(&id) {
                self.versions.remove(&id);
                if let Some(actor) = self.connectors.forget(&id) {
                    if self.is_read_elsewhere(id) {
                        tracing::info!(connector = %id, why = "reassigned to other nodes", "shards superseded");
                    }
                    actor.stop(Some("no open run".into()));
                }
            }
        }
        let connectors: Vec<_> = self.desired.connectors.clone().into_values().collect();
        for (record, runs) in connectors {
            if let Some(actor) = self.connectors.get(&record.id) {
                if self.versions.get(&record.id) != Some(&record.version) {
                    // Buffered records are fetched again from the last checkpoint.
                    actor.stop(Some("the configuration changed".into()));
                    continue;
                }
                // If the actor is stopping, the next reconciliation restarts it.
                let _ = actor.cast(ConnectorMsg::Desired(runs));
            } else if !self.connectors.contains(&record.id) {
                self.start_connector(myself, record, runs).await;
            }
        }
        for table in self.desired.merges.clone() {
            if !self.merges.contains(&table) && !self.services.stop_merging.is_cancelled() {
                self.start_merge(myself, table).await;
            }
        }
    }

    /// Returns whether a connector without local work is running on another node.
    fn is_read_elsewhere(&self, id: ConnectorId) -> bool {
        let view = self.services.catalog.view();
        let is_active = view
            .get::<Connectors>(&(self.tenant, id))
            .is_ok_and(|c| c.is_some_and(|c| c.status == ConnectorStatus::Active));
        is_active
            && view
                .scan::<OpenRuns>(&self.tenant)
                .is_ok_and(|runs| runs.iter().any(|((_, of, _), _)| *of == id))
    }

    /// Rechecks a table's queue, since commits may have arrived while its merge was stopping.
    fn recheck_merge(&mut self, table: TableId) {
        let view = self.services.catalog.view();
        let is_mine = view.merges(self.services.node, table).unwrap_or_default();
        let waiting =
            is_mine && view.table(table).and_then(|t| view.needs_merge(&t)).unwrap_or_default();
        drop(view);
        self.desired.merges.retain(|t| *t != table);
        if waiting {
            self.desired.merges.push(table);
        }
    }

    async fn start_connector(
        &mut self,
        myself: &ActorRef<TenantMsg>,
        record: Record,
        desired: Vec<RunWork>,
    ) {
        let id = record.id;
        if let Some(why) = crate::runs::folder::elsewhere(&self.services, &record) {
            return self.refuse(myself, &record, &desired, &why, false);
        }
        let source = match build_source(&self.services, &record) {
            Ok(source) => source,
            Err(e) if e.code == ErrorCode::PermissionDenied && self.has_others() => {
                return self.refuse(myself, &record, &desired, &e.message, true);
            }
            Err(e) => return self.connector_failed(myself, id, &e.to_message(), false),
        };
        self.services.refusals.forget(id);
        self.versions.insert(id, record.version);
        let args = ConnectorArgs { services: Arc::clone(&self.services), record, source, desired };
        match ConnectorActor::spawn_linked(None, ConnectorActor, args, myself.get_cell()).await {
            Ok((actor, _)) => self.connectors.record_start(id, actor),
            Err(e) => self.connector_failed(myself, id, &e.to_string().into(), false),
        }
    }

    fn has_others(&self) -> bool {
        self.services
            .catalog
            .view()
            .assignments(self.services.node)
            .is_ok_and(|mine| !mine.is_alone())
    }

    /// Records that this node cannot read a source, so that the leader can reassign it.
    fn refuse(
        &mut self,
        myself: &ActorRef<TenantMsg>,
        record: &Record,
        desired: &[RunWork],
        why: &str,
        is_fault: bool,
    ) {
        let id = record.id;
        self.connectors.defer_restart(&id);
        myself.send_after(REFUSED_RETRY_DELAY, move || TenantMsg::RestartConnector(id));
        let is_new = self.services.refusals.note(id, record.version);
        let alerts = is_new && is_fault;
        if alerts {
            tracing::warn!(
                connector = record.name,
                why,
                "this node is not allowed to read the source"
            );
        }
        let silent = |work: &&RunWork| is_new || work.run.waits.is_none();
        let work: Vec<RunWork> = desired.iter().filter(silent).cloned().collect();
        if alerts || !work.is_empty() {
            let services = Arc::clone(&self.services);
            let report =
                report_source_refused(services, record.clone(), work, why.to_owned(), alerts);
            self.services.work.spawn(report);
        }
    }

    async fn start_merge(&mut self, myself: &ActorRef<TenantMsg>, table: TableId) {
        let args = MergeArgs {
            services: Arc::clone(&self.services),
            tenant: self.tenant,
            table,
            bucket: 0,
            parent: myself.clone(),
        };
        match MergeActor::spawn_linked(None, MergeActor, args, myself.get_cell()).await {
            Ok((actor, _)) => self.merges.record_start(table, actor),
            Err(e) => self.merge_failed(myself, table, &e.to_string()),
        }
    }

    fn connector_failed(
        &mut self,
        myself: &ActorRef<TenantMsg>,
        id: ConnectorId,
        reason: &Message,
        is_permanent: bool,
    ) {
        match self.connectors.record_failure(
            &id,
            reason,
            is_permanent,
            &self.services.options.restart,
        ) {
            Verdict::Restart(after) => {
                tracing::warn!(connector = %id, reason = lakewright_proto::quote::redact(reason, &[]), ?after, "connector failed and will be restarted");
                crate::services::metrics::restarted(
                    &self.services,
                    "connector",
                    self.tenant,
                    Some(id),
                );
                myself.send_after(after, move || TenantMsg::RestartConnector(id));
            }
            Verdict::Broken => {
                tracing::error!(connector = %id, reason = lakewright_proto::quote::redact(reason, &[]), "connector is broken");
                crate::services::metrics::broken(
                    &self.services,
                    "connector",
                    self.tenant,
                    Some(id),
                );
                if let Some((record, runs)) = self.desired.connectors.get(&id).cloned() {
                    let runs = runs.into_iter().map(|work| work.run.id).collect();
                    self.services.work.spawn(mark_broken(
                        Arc::clone(&self.services),
                        record,
                        runs,
                        reason.clone(),
                    ));
                }
            }
        }
    }

    /// Schedules a restart after a catalog or lake outage, without counting a failure.
    fn merge_interrupted(
        &mut self,
        myself: &ActorRef<TenantMsg>,
        table: TableId,
        why: &str,
        after: Duration,
    ) {
        tracing::warn!(%table, why, "merge is waiting for the catalog or the lake");
        self.merges.record_interruption(&table);
        myself.send_after(after, move || TenantMsg::RestartMerge(table));
    }

    /// Schedules a restart. Merges are retried indefinitely, eventually at the maximum backoff,
    /// because their queues would otherwise grow without bound.
    fn merge_failed(&mut self, myself: &ActorRef<TenantMsg>, table: TableId, reason: &str) {
        let policy = &self.services.options.restart;
        let after = match self.merges.record_failure(&table, reason, false, policy) {
            Verdict::Restart(after) => after,
            Verdict::Broken => {
                crate::services::metrics::broken(&self.services, "merge", self.tenant, None);
                self.merges.defer_restart(&table);
                policy.backoff_max
            }
        };
        tracing::warn!(%table, reason, ?after, "merge failed and will be restarted");
        crate::services::metrics::restarted(&self.services, "merge", self.tenant, None);
        if !self.desired.merges.contains(&table) {
            self.desired.merges.push(table);
        }
        myself.send_after(after, move || TenantMsg::RestartMerge(table));
    }
}
