//! Online rebuilds of Silver tables from Bronze. A rebuild runs on request, or when a pack adds or
//! changes a column or entity that has Bronze history. It also reads the commits that did not feed
//! the table, as while no pinned pack defined it, and moves the watermark past them.
//!
//! [`job`] merges the table's Bronze commits into uncommitted files using the current pack, while
//! the live table keeps ingesting. When nearly caught up, it takes the lock shared with merges,
//! compactions and lookups, and continues to the watermark. It compares row digests and writes the
//! differences as change rows with the cause `rebuild`. One command replaces all files and
//! index runs; `apply` rejects it if the table or pack has changed.
//!
//! `Table.last_rebuild` records the pack version and last commit, so that verification can
//! reproduce the result. Finalized ledgers do not change. After a crash, the job restarts and its
//! files are swept as orphans.
//!
//! If a revision or a new column affects only some keys, [`super::scope`] finds their records. The
//! job then rebuilds just those keys, under the lock, and the command keeps all other rows.
//!
//! A revision of a table's records also rebuilds its [`children`], and swaps them in with it.
//!
//! [`rejected`] writes dead letters for the records that the rebuild removes.

mod job;
pub(crate) mod reader;
mod rejected;
mod swap;

pub use job::rebuild_lost_table;
pub(crate) use job::{read, rebuild_context};
pub(crate) use reader::Reader;
pub(crate) use swap::differences;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use futures::stream::{FuturesUnordered, StreamExt as _};
use lakewright_catalog::command::{Command, OperationStep};
use lakewright_catalog::keyspace::{Alerts, OpenOperations, TableEvents, TableIds, Tables};
use lakewright_catalog::records::{Alert, OpenOperation, Table, TableEvent};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{
    Advise as _, Error, ErrorCode, Layer, Message, Step, TableId, TenantId, boxed,
};
use tokio::sync::watch::Receiver;
use tokio::time::Instant;

use crate::error::WorkError;
use crate::reprocess::repair::Retry;
use crate::services::Services;
use crate::services::rebuilds::Progress;
use crate::services::tenant_cache::ByTenant;

/// The retry delay after a failed rebuild.
const RETRY_DELAY: Duration = Duration::from_secs(60);
/// The minimum interval between checks.
const INTERVAL: Duration = Duration::from_secs(1);

/// The interval while a client waits for a transaction.
const TRANSACTION_INTERVAL: Duration = Duration::from_millis(20);
/// The rebuilds for transactions that run beside the one in the background.
const MAX_AWAITED: usize = 4;

/// Runs pending rebuilds until shutdown.
#[boxed]
pub async fn watch(services: Arc<Services>) {
    let mut changed = services.catalog.store().subscribe();
    // The time of the next attempt, and the request that failed.
    let mut failed: HashMap<TableId, (Instant, i64)> = HashMap::new();
    // Whether a transaction waits for each running rebuild, and its tenant.
    let mut running: HashMap<TableId, (bool, TenantId)> = HashMap::new();
    let mut cache = ByTenant::default();
    let mut jobs = FuturesUnordered::new();
    loop {
        changed.borrow_and_update();
        let wanted = wanted(&services, &mut cache).unwrap_or_else(|e| {
            tracing::warn!(error = %e, "failed to list pending rebuilds");
            Vec::new()
        });
        failed.retain(|id, (_, of)| wanted.iter().any(|t| t.id == *id && requested_at(t) == *of));
        for table in wanted {
            let open = services.catalog.view().transaction_on(table.tenant_id, &table.name);
            let lane = (open.is_ok_and(|open| open.is_some()), table.tenant_id);
            let busy = running.values().filter(|other| other.0 == lane.0).count();
            let has_room = busy < if lane.0 { MAX_AWAITED } else { 1 }
                && !running.values().any(|other| *other == lane);
            let is_due = failed.get(&table.id).is_none_or(|(at, _)| *at <= Instant::now());
            let is_own = !services.catalog.view().awaits_parent(&table).unwrap_or(false);
            if has_room && is_due && is_own && !running.contains_key(&table.id) {
                running.insert(table.id, lane);
                let is_reported = failed.contains_key(&table.id);
                jobs.push(Box::pin(attempt(&services, table, is_reported)));
            }
        }
        tokio::select! {
            () = services.stop_merging.cancelled() => return,
            () = tokio::time::sleep(RETRY_DELAY), if !failed.is_empty() => {}
            () = next_check(&services, &mut changed) => {}
            Some((table, has_failed)) = jobs.next() => {
                running.remove(&table.id);
                if has_failed {
                    failed.insert(table.id, (Instant::now() + RETRY_DELAY, requested_at(&table)));
                }
            }
        }
    }
}

fn requested_at(table: &Table) -> i64 {
    table.pending_rebuild.as_ref().map_or(0, |request| request.requested_at)
}

/// Waits for a catalog change, and then for further ones unless a transaction is open.
async fn next_check(services: &Services, changed: &mut Receiver<u64>) {
    // The catalog outlives the services.
    let _ = changed.changed().await;
    let transaction = services.wait_for(|view| Ok(view.all::<OpenOperations>()?.pop().map(drop)));
    let _ = tokio::time::timeout(INTERVAL, transaction).await;
    tokio::time::sleep(TRANSACTION_INTERVAL).await;
}

/// Rebuilds a table and returns whether that failed. A failed revision ends its transaction.
async fn attempt(services: &Arc<Services>, table: Table, is_reported: bool) -> (Table, bool) {
    let mut retry = Retry::new(services);
    let outcome = Box::pin(job::rebuild(services, table.id)).await;
    services.rebuilds.set_progress(table.id, None);
    let Err(e) = outcome else { return (table, false) };
    // The next attempt waits for the repair, or does without what is lost.
    if retry.has_found_damage().await
        || services.catalog.view().is_repairing(&table).unwrap_or(false)
    {
        return (table, false);
    }
    let now = services.catalog.view().table(table.id);
    let is_current = now.is_ok_and(|now| now.pending_rebuild == table.pending_rebuild);
    if !is_current || matches!(e, WorkError::Superseded(_)) || services.stop_fetching.is_cancelled()
    {
        tracing::info!(table = table.name, why = %e, "restarting rebuild");
        tokio::time::sleep(if is_current { INTERVAL } else { TRANSACTION_INTERVAL }).await;
        return (table, false);
    }
    tracing::warn!(table = table.name, error = %e, "rebuild failed");
    let open = services.catalog.view().transaction_on(table.tenant_id, &table.name);
    if let Ok(Some(OpenOperation { id, revision: Some(_), failure: None, .. })) = open {
        let of = (table.tenant_id, table.name.as_str(), id);
        let step = OperationStep::Fail(e.to_string());
        if let Err(e) = services.propose_step("node", of, step).await {
            tracing::warn!(error = %e, "failed to end a transaction; will retry its rebuild");
        }
    } else if !is_reported {
        raise_rebuild_failed(services, &table, &e).await;
    }
    (table, true)
}

/// Returns the pending rebuilds of tables that this node merges, since the table lock is local.
fn wanted(services: &Services, cache: &mut ByTenant<Vec<Table>>) -> Result<Vec<Table>, WorkError> {
    cache.refresh(&services.catalog.view(), |view, id, _| {
        let mut wanted = Vec::new();
        for (_, table) in view.scan::<Tables>(&(id, Layer::Silver))? {
            if table.pending_rebuild.is_some() && view.merges(services.node, table.id)? {
                wanted.push(table);
            }
        }
        Ok((!wanted.is_empty()).then_some(wanted))
    })?;
    Ok(cache.all().values().flatten().cloned().collect())
}

async fn raise_rebuild_failed(services: &Services, table: &Table, e: &WorkError) {
    let message = e.to_message().within(|why| {
        format!("failed to rebuild silver.{} from Bronze; retrying every minute: {why}", table.name)
    });
    let alert = Alert::new(table.tenant_id, "rebuild_failed", table.name.as_str(), message);
    if let Err(e) = services.catalog.propose("node", Command::RaiseAlert(alert)).await {
        tracing::warn!(error = %Error::from(e), "an alert could not be raised");
    }
}

async fn raise_rebuild_incomplete(
    services: &Services,
    table: &Table,
    what: Message,
) -> Result<(), WorkError> {
    let message = what.within(|what| format!("the rebuild of silver.{} {what}", table.name));
    let alert = Alert::new(table.tenant_id, "rebuild_incomplete", table.name.as_str(), message);
    services.catalog.propose("node", Command::RaiseAlert(alert)).await?;
    Ok(())
}

/// Returns why a table's pending rebuild has failed, or else why its last one was incomplete.
pub fn failure(view: &View<'_>, table: &Table) -> Result<Option<String>, Error> {
    let (kind, since) = match &table.pending_rebuild {
        Some(request) => ("rebuild_failed", request.requested_at),
        None => {
            let last = view.resident().previous::<TableEvents>(&table.id, &(table.id, u64::MAX))?;
            let Some((_, TableEvent::Rebuilt { previous, .. })) = last else { return Ok(None) };
            ("rebuild_incomplete", previous.unwrap_or(table.created_at))
        }
    };
    let first = (table.tenant_id, since as u64);
    let last = (table.tenant_id, u64::MAX);
    let mut alerts = view.between::<Alerts>(&first, &last, usize::MAX)?.into_iter();
    let latest = alerts.find(|(_, alert)| alert.kind == kind && alert.subject == table.name);
    Ok(latest.map(|(_, alert)| alert.message))
}

/// Waits until a table no longer awaits a rebuild. Fails if that rebuild has failed.
#[boxed]
pub async fn await_table(services: &Services, id: TableId) -> Result<(), Error> {
    let is_current = |view: &View<'_>| {
        let table = view.get::<TableIds>(&id)?.map(|_| view.table(id)).transpose()?;
        let Some(table) = table else { return Ok(Some(())) };
        if !view.awaits_rebuild(&table)? {
            return Ok(Some(()));
        }
        let failed = failure(view, &table)?;
        failed.map_or(Ok(None), |why| Err(Error::new(ErrorCode::Unmet, why)))
    };
    services.wait_for(is_current).await
}

/// Raises an alert so that rows do not disappear silently.
async fn raise_rebuild_rejected(services: &Services, table: &Table, records: u64) {
    let message = format!(
        "the rebuild of silver.{} rejected {records} previously accepted records under the \
         current rules",
        table.name
    )
    .advise("; see `{}`", [Step::ListDeadLetters]);
    let alert = Alert::new(table.tenant_id, "rebuild_rejected", table.name.as_str(), message);
    if let Err(e) = services.catalog.propose("node", Command::RaiseAlert(alert)).await {
        tracing::warn!(error = %Error::from(e), "an alert could not be raised");
    }
}

#[cfg(test)]
mod tests;
