//! Delivers signed alerts to webhooks, in order and at least once. A failed delivery is retried for
//! about a day. An HTTP 410 response disables the webhook.
//!
//! Progress is stored in the catalog, so a restart repeats only in-flight deliveries.

mod chat;
mod plan;
mod send;
mod sign;

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::StreamExt as _;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Alerts, Tenants, Webhooks};
use lakewright_catalog::records::{Alert, Integration, Status, Webhook, WebhookOutcome};
use lakewright_proto::{Advise as _, Error, ErrorCode, Step, TenantId, boxed};

pub use lakewright_storage::network::NetworkPolicy;
pub use plan::{ATTEMPTS, NEVER, next_attempt};
pub use send::{DeliveryError, Sender, check_url};
pub use sign::{new_secret, sign};

use lakewright_storage::clock::now_us;

use crate::error::WorkError;
use crate::services::Services;

/// The poll interval. Retries can become due without a catalog change.
const INTERVAL: Duration = Duration::from_secs(5);
/// The delay that coalesces catalog changes.
const DEBOUNCE: Duration = Duration::from_millis(500);
/// The number of tenants served in parallel. Each tenant's webhooks are served sequentially.
const CONCURRENCY: usize = 8;
/// A tenant's time budget per round, which keeps slow receivers from delaying other tenants.
const TENANT_TIME_BUDGET: Duration = Duration::from_secs(15);
/// The maximum number of alerts per webhook and round.
const MAX_ALERTS_PER_ROUND: usize = 32;

/// Delivers until the node stops.
#[boxed]
pub async fn deliver(services: Arc<Services>, sender: Sender) {
    let mut changed = services.catalog.store().subscribe();
    loop {
        changed.borrow_and_update();
        if let Err(e) = deliver_due(&services, &sender, &now_us).await {
            tracing::warn!(error = %e, "alert delivery failed; will retry");
        }
        tokio::select! {
            () = tokio::time::sleep(INTERVAL) => {}
            _ = changed.changed() => tokio::time::sleep(DEBOUNCE).await,
            () = services.stop_fetching.cancelled() => return,
        }
    }
}

/// Serves all due webhooks once and returns the number of alerts sent. `clock` returns microseconds
/// since 1970.
pub async fn deliver_due(
    services: &Arc<Services>,
    sender: &Sender,
    clock: &(dyn Fn() -> i64 + Sync),
) -> Result<usize, WorkError> {
    let mut tenants: HashMap<TenantId, Vec<Webhook>> = HashMap::new();
    let mine = services.homes();
    for webhook in due(services, clock())?.into_iter().filter(|w| mine(w.tenant_id)) {
        crate::services::metrics::announce_webhook(services, &webhook);
        tenants.entry(webhook.tenant_id).or_default().push(webhook);
    }
    let sent = futures::stream::iter(tenants.into_values())
        .map(|webhooks| serve_tenant(services, sender, webhooks, clock))
        .buffer_unordered(CONCURRENCY);
    Ok(sent.collect::<Vec<_>>().await.into_iter().sum())
}

/// Serves a tenant's webhooks within its time budget, starting at a random one so that a slow
/// receiver cannot starve the rest.
async fn serve_tenant(
    services: &Arc<Services>,
    sender: &Sender,
    mut webhooks: Vec<Webhook>,
    clock: &(dyn Fn() -> i64 + Sync),
) -> usize {
    let until = Instant::now() + TENANT_TIME_BUDGET;
    let first = rand::random_range(0..webhooks.len().max(1));
    webhooks.rotate_left(first);
    let mut all = 0;
    for webhook in webhooks {
        let tenant = webhook.tenant_id;
        let name = webhook.name.clone();
        match serve(services, sender, webhook, clock, until).await {
            Ok(sent) => all += sent,
            Err(e) => {
                tracing::warn!(%tenant, webhook = name, error = %e, "failed to process webhook")
            }
        }
    }
    all
}

fn due(services: &Services, now: i64) -> Result<Vec<Webhook>, WorkError> {
    let view = services.catalog.view();
    let site = view.site()?;
    let due: Vec<Webhook> = view
        .all::<Webhooks>()?
        .into_iter()
        .map(|(_, w)| w)
        .filter(|w| w.format.is_alerts() && w.retry_at <= now)
        .filter(|w| !site.pauses(&Integration::Webhook(w.tenant_id, w.name.clone())))
        .collect();
    let mut active = HashSet::new();
    for w in &due {
        if view.get::<Tenants>(&w.tenant_id)?.is_some_and(|t| t.status == Status::Active) {
            active.insert(w.tenant_id);
        }
    }
    Ok(due.into_iter().filter(|w| active.contains(&w.tenant_id)).collect())
}

/// Sends a webhook's pending alerts until a delivery fails or its budget is spent.
async fn serve(
    services: &Arc<Services>,
    sender: &Sender,
    webhook: Webhook,
    clock: &(dyn Fn() -> i64 + Sync),
    until: Instant,
) -> Result<usize, WorkError> {
    let tenant = webhook.tenant_id;
    let name = webhook.name.as_str();
    let mut from = webhook.next;
    let mut sent = 0;
    let mut secret = None;
    for _ in 0..MAX_ALERTS_PER_ROUND {
        if Instant::now() >= until {
            break;
        }
        let Some((at, alert)) = next_pending_alert(services, tenant, from)? else { break };
        let step = if webhook.receives(&alert) {
            let secret = match &secret {
                Some(secret) => secret,
                None => {
                    secret.insert(services.secrets.open_webhook(tenant, name, &webhook.secret)?)
                }
            };
            // The stored attempt count applies only to the first pending alert.
            let attempts = if from == webhook.next { webhook.attempts } else { 0 };
            let sender = sender.of_tenant(services, tenant)?;
            let sent = sender.send_to(&webhook, secret, at, &alert.redacted(), clock()).await;
            delivery_of(sent, name, attempts, at, clock())
        } else {
            WebhookOutcome::Passed
        };
        sent += usize::from(step == WebhookOutcome::Delivered);
        if !settle(services, &webhook, (from, at), &alert.kind, step).await? {
            break;
        }
        from = at + 1;
    }
    Ok(sent)
}

/// Decides how webhook `name` continues with message `at`, which had failed `attempts` times before.
pub fn delivery_of(
    sent: Result<(), DeliveryError>,
    name: &str,
    attempts: u32,
    at: u64,
    now: i64,
) -> WebhookOutcome {
    match sent {
        Ok(()) => WebhookOutcome::Delivered,
        Err(DeliveryError { why, is_final: true, .. }) => {
            let error = format!("{why}, so the webhook {name} is disabled");
            WebhookOutcome::Failed { error, retry_at: NEVER }
        }
        Err(DeliveryError { why: error, after, .. }) => {
            match next_attempt(attempts, now, at, after) {
                Some(retry_at) => WebhookOutcome::Failed { error, retry_at },
                None => WebhookOutcome::GivenUp { error },
            }
        }
    }
}

/// Records an attempt to deliver message `at` with the cursor at `from`. Returns whether the next
/// message may follow.
#[boxed]
pub async fn settle(
    services: &Services,
    webhook: &Webhook,
    (from, at): (u64, u64),
    kind: &str,
    step: WebhookOutcome,
) -> Result<bool, Error> {
    let tenant = webhook.tenant_id;
    let name = webhook.name.as_str();
    let failed = matches!(step, WebhookOutcome::Failed { .. });
    let dropped = |why: &str| {
        let message = format!("lineage events for webhook {name} were dropped: {why}");
        (!webhook.format.is_alerts()).then(|| Alert::new(tenant, "lineage_dropped", name, message))
    };
    // Of the events that a server rejects in a row, only the first raises an alert.
    let is_first = webhook.last_error.is_none() || webhook.attempts > 0;
    let end = match &step {
        WebhookOutcome::Failed { error, retry_at: NEVER } => {
            let wording = "; run `{}`, then recreate it if needed";
            let message = error.as_str().advise(wording, [Step::DeleteWebhook.on(name)]);
            Some(Alert::new(tenant, "webhook_gone", name, message))
        }
        WebhookOutcome::GivenUp { error } if is_first => dropped(error),
        _ if !failed && at > from => dropped("the queue was full"),
        _ => None,
    };
    log_delivery(services, webhook, kind, &step);
    let to = if failed { from } else { at + 1 };
    let settle =
        Command::SettleAlerts { tenant, webhook: name.to_owned(), from, to, delivery: step };
    match services.catalog.propose("node", settle).await.map_err(Error::from) {
        Ok(_) => {}
        // The webhook was deleted, or another node served it.
        Err(e) if matches!(e.code, ErrorCode::NotFound | ErrorCode::Conflict) => return Ok(false),
        Err(e) => return Err(e),
    }
    if let Some(alert) = end {
        // The tenant's other webhooks deliver this alert.
        services.catalog.propose("node", Command::RaiseAlert(alert)).await?;
    }
    Ok(!failed)
}

fn next_pending_alert(
    services: &Services,
    tenant: TenantId,
    from: u64,
) -> Result<Option<(u64, Alert)>, WorkError> {
    let entry = services.catalog.view().next::<Alerts>(&tenant, &(tenant, from))?;
    Ok(entry.map(|((_, at), alert)| (at, alert)))
}

fn log_delivery(services: &Services, webhook: &Webhook, kind: &str, step: &WebhookOutcome) {
    match step {
        WebhookOutcome::Failed { error, .. } => {
            tracing::warn!(tenant = %webhook.tenant_id, webhook = webhook.name, kind, error, "webhook delivery failed");
        }
        WebhookOutcome::GivenUp { error } => {
            tracing::error!(tenant = %webhook.tenant_id, webhook = webhook.name, kind, error, "webhook delivery failed permanently");
        }
        WebhookOutcome::Delivered | WebhookOutcome::Passed => {}
    }
    crate::services::metrics::delivery(services, webhook, step);
}

#[cfg(test)]
mod tests;
