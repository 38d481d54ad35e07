//! Creates, updates and deletes webhooks and tracks their deliveries.

use lakewright_proto::{ErrorCode, TenantId};

use crate::Rejection;
use crate::command::Reply;
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

type Done = Result<Reply, ApplyError>;

/// Maximum webhooks per tenant.
pub(crate) const MAX_WEBHOOKS: usize = 8;

pub(super) fn create(tx: &mut Tx<'_>, webhook: &Webhook) -> Done {
    tx.need::<Tenants>(&webhook.tenant_id, || format!("tenant {}", webhook.tenant_id))?;
    let key = (webhook.tenant_id, webhook.name.clone());
    let existing = tx.scan::<Webhooks>(&webhook.tenant_id)?;
    if existing.iter().any(|(k, _)| *k == key) {
        return refuse(
            ErrorCode::AlreadyExists,
            format!("there is a webhook {:?} already", webhook.name),
        );
    }
    if existing.len() >= MAX_WEBHOOKS {
        return refuse(
            ErrorCode::ResourceExhausted,
            format!("a tenant has at most {MAX_WEBHOOKS} webhooks; delete one"),
        );
    }
    let next = first_message(tx, webhook)?;
    let new = Webhook { created_at: tx.now, next, ..webhook.clone() };
    tx.put::<Webhooks>(&key, &new)?;
    Ok(Reply::Done)
}

/// Returns the cursor of a new webhook. Earlier alerts and events are not delivered.
fn first_message(tx: &mut Tx<'_>, webhook: &Webhook) -> Result<u64, ApplyError> {
    Ok(match webhook.format {
        WebhookFormat::Alerts | WebhookFormat::Slack | WebhookFormat::Teams => tx.now as u64,
        WebhookFormat::OpenLineage => super::lineage::enable(tx, webhook.tenant_id)?,
    })
}

pub(super) fn update(tx: &mut Tx<'_>, update: &WebhookUpdate) -> Done {
    let key = (update.tenant, update.name.clone());
    let name = &update.name;
    let old = tx.need::<Webhooks>(&key, || format!("webhook {name:?}"))?;
    if (old.created_at, old.secret.version) != (update.created_at, update.secret_version) {
        return Rejection::WebhookChanged.refuse(&[name]);
    }
    let mut new = old.clone();
    new.url = update.url.clone().unwrap_or(new.url);
    if let Some(secret) = &update.secret {
        (new.format, new.secret) = secret.clone();
    }
    if new != old {
        // The failures of the former receiver neither delay nor disable the new one.
        new.attempts = 0;
        new.retry_at = 0;
        new.last_error = None;
    }
    new.kinds = update.kinds.clone().unwrap_or(new.kinds);
    if new.format.is_alerts() != old.format.is_alerts() {
        new.next = first_message(tx, &new)?;
    }
    tx.put::<Webhooks>(&key, &new)?;
    super::lineage::trim(tx, update.tenant)?;
    Ok(Reply::Done)
}

pub(super) fn delete(tx: &mut Tx<'_>, tenant: TenantId, name: &str) -> Done {
    let key = (tenant, name.to_owned());
    tx.need::<Webhooks>(&key, || format!("webhook {name:?}"))?;
    tx.remove::<Webhooks>(&key);
    super::site::forget(tx, &Integration::Webhook(tenant, name.to_owned()))?;
    super::bookmarks::forget_webhook(tx, tenant, name)?;
    super::lineage::trim(tx, tenant)?;
    Ok(Reply::Done)
}

pub(super) fn settle(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    name: &str,
    from: u64,
    to: u64,
    delivery: &WebhookOutcome,
) -> Done {
    let key = (tenant, name.to_owned());
    let mut webhook = tx.need::<Webhooks>(&key, || format!("webhook {name:?}"))?;
    if webhook.next != from || to < from {
        return refuse(
            ErrorCode::Conflict,
            format!("webhook {name:?} is at alert {}, not {from}", webhook.next),
        );
    }
    match delivery {
        WebhookOutcome::Failed { error, retry_at } => {
            webhook.attempts = webhook.attempts.saturating_add(1);
            webhook.retry_at = *retry_at;
            webhook.last_error = Some(error.clone());
        }
        settled => {
            webhook.next = to;
            webhook.attempts = 0;
            webhook.retry_at = 0;
            if !webhook.format.is_alerts() {
                // Events are numbered consecutively, so the others were dropped from a full queue.
                webhook.given_up += (to - from).saturating_sub(1);
            }
            match settled {
                WebhookOutcome::Delivered => {
                    webhook.delivered += 1;
                    webhook.last_error = None;
                }
                WebhookOutcome::GivenUp { error } => {
                    webhook.given_up += 1;
                    webhook.last_error = Some(error.clone());
                }
                WebhookOutcome::Passed | WebhookOutcome::Failed { .. } => {}
            }
        }
    }
    tx.put::<Webhooks>(&key, &webhook)?;
    super::lineage::trim(tx, tenant)?;
    Ok(Reply::Done)
}
