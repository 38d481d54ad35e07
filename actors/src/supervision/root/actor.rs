//! The root actor and its handle.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Queue;
use lakewright_proto::{CommitSeq, TableId, TenantId, boxed};
use ractor::{Actor, ActorProcessingErr, ActorRef, SupervisionEvent};

use super::desired::desired;
use super::message::RootMsg;
use crate::runtime::children::Children;
use crate::runtime::restart::Verdict;
use crate::runtime::supervise::supervise;
use crate::services::Services;
use crate::services::tenant_cache::ByTenant;
use crate::supervision::tenant::{TenantActor, TenantArgs, TenantDesired, TenantMsg};

/// The delay that coalesces catalog changes.
const DEBOUNCE: Duration = Duration::from_millis(20);
/// The fallback reconciliation interval, in case a failure caused a missed change.
const RECONCILE_INTERVAL: Duration = Duration::from_secs(30);

/// The idle time after which a tenant's actors stop. There may be thousands of idle tenants.
const IDLE: Duration = Duration::from_secs(60);

/// The cap on reported lag, in commits.
const LAG_CAP: usize = 1_000;

/// The actor.
pub struct RootActor;

/// The state of the running root.
pub struct RootState {
    services: Arc<Services>,
    tenants: Children<TenantId, TenantMsg>,
    desired: ByTenant<TenantDesired>,
    /// When each idle tenant became idle.
    idle: HashMap<TenantId, Instant>,
    /// Tables that lagged at the last reconciliation.
    lagging: HashSet<TableId>,
}

/// A handle to the root. Dropping it does not stop the actor.
#[derive(Clone)]
pub struct RootHandle {
    actor: ActorRef<RootMsg>,
    services: Arc<Services>,
}

impl RootHandle {
    /// Starts the root and its catalog watcher.
    #[boxed]
    pub async fn start(services: Arc<Services>) -> Result<Self, ractor::SpawnErr> {
        let (actor, _) = RootActor::spawn(None, RootActor, Arc::clone(&services)).await?;
        let watched = Arc::clone(&services);
        let target = actor.clone();
        tokio::spawn(supervise("reconcile", move || watch(Arc::clone(&watched), target.clone())));
        Ok(Self { actor, services })
    }

    /// Resolves when the root has stopped. It has no supervisor, so the process must then exit.
    #[boxed]
    pub async fn stopped(&self) {
        // Only a timeout can fail.
        let _ = self.actor.wait(None).await;
    }

    /// Stops fetching, commits buffered records and merges as much as time allows. Returns true if
    /// all tasks finished before the deadline.
    #[boxed]
    pub async fn drain(&self, deadline: Duration) -> bool {
        let until = tokio::time::Instant::now() + deadline;
        self.services.stop_fetching.cancel();
        // Merges get half the time. The rest stays in Bronze and is merged after the next startup.
        let grace = deadline / 2;
        let fetching_ended = async {
            while self.services.credit.in_use() > 0 {
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
        };
        let _ = tokio::time::timeout(grace, fetching_ended).await;
        self.services.stop_merging.cancel();
        self.services.work.close();
        let ended = tokio::time::timeout_at(until, self.services.work.wait()).await.is_ok();
        self.actor.stop(Some("the node is shutting down".into()));
        ended
    }
}

async fn watch(services: Arc<Services>, root: ActorRef<RootMsg>) {
    let mut changed = services.catalog.store().subscribe();
    loop {
        if root.cast(RootMsg::Reconcile).is_err() {
            return;
        }
        tokio::time::sleep(DEBOUNCE).await;
        tokio::select! {
            r = changed.changed() => if r.is_err() { return },
            () = tokio::time::sleep(RECONCILE_INTERVAL) => {}
            () = services.stop_merging.cancelled() => return,
        }
    }
}

impl Actor for RootActor {
    type Msg = RootMsg;
    type State = RootState;
    type Arguments = Arc<Services>;

    async fn pre_start(
        &self,
        _: ActorRef<RootMsg>,
        services: Arc<Services>,
    ) -> Result<RootState, ActorProcessingErr> {
        Ok(RootState {
            services,
            tenants: Children::default(),
            desired: ByTenant::default(),
            idle: HashMap::new(),
            lagging: HashSet::new(),
        })
    }

    async fn handle(
        &self,
        myself: ActorRef<RootMsg>,
        message: RootMsg,
        state: &mut RootState,
    ) -> Result<(), ActorProcessingErr> {
        if let RootMsg::Restart(tenant) = message {
            state.tenants.wake(&tenant);
        }
        state.reconcile(&myself).await;
        Ok(())
    }

    async fn handle_supervisor_evt(
        &self,
        myself: ActorRef<RootMsg>,
        event: SupervisionEvent,
        state: &mut RootState,
    ) -> Result<(), ActorProcessingErr> {
        match event {
            SupervisionEvent::ActorTerminated(actor, ..) => {
                state.tenants.record_exit(actor.get_id());
            }
            SupervisionEvent::ActorFailed(actor, error) => {
                if let Some(tenant) = state.tenants.key_of(&actor) {
                    state.tenant_failed(&myself, tenant, &error.to_string());
                }
            }
            _ => {}
        }
        Ok(())
    }
}

impl RootState {
    async fn reconcile(&mut self, myself: &ActorRef<RootMsg>) {
        if let Err(e) =
            self.services.exchange.sweep(&self.services.catalog.view(), self.services.node)
        {
            tracing::error!(error = %e, "failed to sweep the handover buffer");
        }
        crate::services::metrics::credit(&self.services);
        let node = self.services.node;
        let read = self.desired.refresh(&self.services.catalog.view(), |view, id, tenant| {
            desired(view, node, id, tenant)
        });
        if let Err(e) = read {
            tracing::error!(error = %e, "the catalog cannot be read");
            return;
        }
        let wanted = self.desired.all().clone();
        // Include tables that have caught up, so that their gauges return to zero.
        let merging: HashSet<TableId> = wanted.values().flat_map(|t| &t.merges).copied().collect();
        for table in self.lagging.union(&merging) {
            self.report_lag(*table);
        }
        self.lagging = merging;
        for tenant in self.tenants.keys() {
            if !wanted.contains_key(&tenant)
                && let Some(actor) = self.tenants.get(&tenant)
            {
                let since = *self.idle.entry(tenant).or_insert_with(Instant::now);
                if since.elapsed() > IDLE {
                    actor.stop(Some("nothing to do".into()));
                } else {
                    // Keep the actor for a while, which is cheaper than starting it for each
                    // run.
                    let _ = actor.cast(TenantMsg::Desired(TenantDesired::default()));
                }
            }
        }
        self.idle.retain(|tenant, _| !wanted.contains_key(tenant) && self.tenants.contains(tenant));
        for (tenant, desired) in wanted {
            if let Some(actor) = self.tenants.get(&tenant) {
                // If the actor is stopping, the next reconciliation restarts it.
                let _ = actor.cast(TenantMsg::Desired(desired));
            } else if !self.tenants.contains(&tenant) && !self.services.stop_fetching.is_cancelled()
            {
                self.start(myself, tenant, desired).await;
            }
        }
    }

    fn report_lag(&self, table: TableId) {
        let read = {
            let view = self.services.catalog.view();
            // Count queue entries without loading commits, since this runs after every change.
            (
                view.table(table),
                view.between::<Queue>(
                    &(table, CommitSeq(0)),
                    &(table, CommitSeq(u64::MAX)),
                    LAG_CAP,
                ),
            )
        };
        // The gauge opens its own view. Nested views deadlock if a writer queues between them.
        if let (Ok(table), Ok(queued)) = read {
            crate::services::metrics::lag(&self.services, &table, queued.len());
        }
    }

    async fn start(
        &mut self,
        myself: &ActorRef<RootMsg>,
        tenant: TenantId,
        desired: TenantDesired,
    ) {
        let args = TenantArgs { services: Arc::clone(&self.services), tenant, desired };
        match TenantActor::spawn_linked(None, TenantActor, args, myself.get_cell()).await {
            Ok((actor, _)) => self.tenants.record_start(tenant, actor),
            Err(e) => self.tenant_failed(myself, tenant, &e.to_string()),
        }
    }

    /// Schedules a restart. Tenants are retried indefinitely, eventually at the maximum backoff.
    fn tenant_failed(&mut self, myself: &ActorRef<RootMsg>, tenant: TenantId, reason: &str) {
        let policy = &self.services.options.restart;
        let after = match self.tenants.record_failure(&tenant, reason, false, policy) {
            Verdict::Restart(after) => after,
            Verdict::Broken => {
                crate::services::metrics::broken(&self.services, "tenant", tenant, None);
                self.tenants.defer_restart(&tenant);
                policy.backoff_max
            }
        };
        tracing::error!(%tenant, reason, ?after, "tenant failed and will be restarted");
        crate::services::metrics::restarted(&self.services, "tenant", tenant, None);
        myself.send_after(after, move || RootMsg::Restart(tenant));
    }
}
