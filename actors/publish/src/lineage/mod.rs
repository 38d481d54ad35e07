//! Delivers OpenLineage events to webhooks, in order and at least once.
//!
//! The catalog queues a short fact for each run and build. `runs` and `builds` expand a fact into
//! events when it is sent, with the JSON that `event` and `dataset` build.

mod builds;
mod dataset;
mod event;
mod runs;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use futures::future::join_all;
use lakewright_actors::alerts::webhooks::{DeliveryError, NEVER, Sender, delivery_of, settle};
use lakewright_actors::services::Services;
use lakewright_actors::services::jobs::{Cadence, TenantJob, after};
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{
    LineageEvents, LineageQueues, OpenRuns, Runs, Tenants, Webhooks,
};
use lakewright_catalog::records::{
    Integration, LineageEvent, LineageFact, Status, Webhook, WebhookOutcome,
};
use lakewright_proto::{Error, RunId, TenantId, boxed};
use lakewright_query::QueryEngine;
use lakewright_storage::clock::cluster_us;
use serde_json::Value;

use dataset::Context;
pub use dataset::GlueName;
use event::Event;

/// How long one tenant's deliveries run before yielding to other tenants.
const SLICE: Duration = Duration::from_secs(5);

/// Sends the lineage events of tenants.
pub struct LineageJob {
    /// The node's services.
    pub services: Arc<Services>,
    /// Plans marts and reads quality results.
    pub engine: Arc<QueryEngine>,
    /// The HTTP client.
    pub sender: Sender,
    /// The interval between the `RUNNING` events of an open run.
    pub progress_every: Duration,
    /// Names tables in Glue, if they are registered there.
    pub glue: Option<Box<GlueName>>,
}

/// When the progress of each open run is next reported.
type Reports = HashMap<RunId, i64>;

impl TenantJob for LineageJob {
    type State = Reports;

    fn name(&self) -> &'static str {
        "lineage"
    }

    fn cadence(&self) -> Cadence {
        Cadence {
            start_after: Duration::from_secs(1),
            min_interval: Duration::ZERO,
            max_tenants: 8,
        }
    }

    fn applies(&self, tenant: TenantId) -> Result<bool, Error> {
        let view = self.services.catalog.view();
        Ok(view.get::<LineageQueues>(&tenant)?.is_some()
            && view.get::<Tenants>(&tenant)?.is_some_and(|t| t.status == Status::Active))
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, reports: &mut Reports) -> Result<Option<i64>, Error> {
        for fact in self.due_progress(tenant, reports)? {
            self.services.catalog.propose("node", Command::NoteLineage(tenant, fact)).await?;
        }
        let mut webhooks = self.services.catalog.view().scan::<Webhooks>(&tenant)?;
        webhooks.retain(|(_, webhook)| !webhook.format.is_alerts());
        let deliveries: Vec<_> =
            webhooks.into_iter().map(|(key, _)| self.serve(key).boxed()).collect();
        let next = join_all(deliveries).await.into_iter().collect::<Result<Vec<_>, Error>>()?;
        Ok(next.into_iter().flatten().chain(reports.values().copied()).min())
    }
}

impl LineageJob {
    fn due_progress(
        &self,
        tenant: TenantId,
        reports: &mut Reports,
    ) -> Result<Vec<LineageFact>, Error> {
        let view = self.services.catalog.view();
        let now = cluster_us();
        let before = std::mem::take(reports);
        let mut due = Vec::new();
        for (_, id) in view.scan::<OpenRuns>(&tenant)? {
            let Some(mut run) = view.get::<Runs>(&(tenant, id))? else { continue };
            let mut at =
                before.get(&id).copied().unwrap_or(after(run.started_at, self.progress_every));
            if at <= now {
                // The command decoder rejects maps whose keys are IDs.
                run.awaits.clear();
                due.push(LineageFact::of_run(&view, &run)?);
                at = after(now, self.progress_every);
            }
            reports.insert(id, at);
        }
        Ok(due)
    }

    /// Returns a webhook with the number and content of its next fact.
    fn pending(
        &self,
        key: &(TenantId, String),
    ) -> Result<Option<(Webhook, u64, LineageEvent)>, Error> {
        let view = self.services.catalog.view();
        let webhook =
            view.get::<Webhooks>(key)?.filter(|w| !w.format.is_alerts() && w.retry_at != NEVER);
        let Some(webhook) = webhook else { return Ok(None) };
        if view.site()?.pauses(&Integration::Webhook(key.0, key.1.clone())) {
            return Ok(None);
        }
        let next = view.next::<LineageEvents>(&key.0, &(key.0, webhook.next))?;
        Ok(next.map(|((_, at), queued)| (webhook, at, queued)))
    }

    /// Sends a webhook's pending events, and returns when to continue if some remain.
    async fn serve(&self, key: (TenantId, String)) -> Result<Option<i64>, Error> {
        let until = Instant::now() + SLICE;
        while let Some((webhook, at, queued)) = self.pending(&key)? {
            if webhook.retry_at > cluster_us() || Instant::now() > until {
                return Ok(Some(webhook.retry_at));
            }
            let step = match self.send(&webhook, &queued).await {
                Ok(0) => WebhookOutcome::Passed,
                // Retrying would only delay all later events by a day.
                Err(e) if e.is_invalid => WebhookOutcome::GivenUp { error: e.why },
                sent => {
                    delivery_of(sent.map(drop), &webhook.name, webhook.attempts, at, cluster_us())
                }
            };
            settle(&self.services, &webhook, (webhook.next, at), "lineage", step).await?;
        }
        Ok(None)
    }

    /// Sends the events of one fact and returns their number.
    async fn send(&self, webhook: &Webhook, queued: &LineageEvent) -> Result<usize, DeliveryError> {
        if matches!(&queued.fact, LineageFact::TestOf(name) if *name != webhook.name) {
            return Ok(0);
        }
        let tenant = webhook.tenant_id;
        let api_key = self
            .services
            .secrets
            .open_webhook(tenant, &webhook.name, &webhook.secret)
            .map_err(|e| e.message)?;
        let events = self.events(tenant, queued).boxed().await.map_err(|e| e.message)?;
        let mut outcome = Ok(events.len());
        let sender = self.sender.of_tenant(&self.services, tenant).map_err(|e| e.message)?;
        for event in events {
            match sender.send_json(&webhook.url, &api_key, event.to_string(), cluster_us()).await {
                Err(e) if e.is_invalid => outcome = Err(e),
                sent => sent?,
            }
        }
        outcome
    }

    async fn events(&self, tenant: TenantId, queued: &LineageEvent) -> Result<Vec<Value>, Error> {
        let context = Context::new(&self.services, &self.engine, tenant, self.glue.as_deref())?;
        let at = queued.at;
        match &queued.fact {
            LineageFact::Run(fact) => runs::events(&context, fact, at).await,
            LineageFact::Build(fact) => builds::events(&context, fact, at).await,
            LineageFact::Test | LineageFact::TestOf(_) => {
                let event = Event::new(
                    &context.namespace,
                    "test",
                    context.run_id("test", at),
                    "TEST",
                    false,
                );
                Ok(vec![event.at("START", at), event.at("COMPLETE", at)])
            }
        }
    }
}
