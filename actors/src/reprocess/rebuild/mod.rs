//! Online rebuilds of Silver tables from Bronze. A rebuild runs on request, or when a pack adds or
//! changes a column or entity that has Bronze history.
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
//! [`rejected`] writes dead letters for the records that the rebuild removes.

mod job;
mod rejected;

pub use job::rebuild_lost_table;
pub(crate) use job::{is_of, read};

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use lakewright_proto::{Error, Layer, TableId};
use lakewright_storage::catalog::command::Command;
use lakewright_storage::catalog::keyspace::Tables;
use lakewright_storage::catalog::records::{Alert, Table};
use lakewright_storage::catalog::Read as _;

use crate::error::WorkError;
use crate::services::rebuilds::Progress;
use crate::services::tenant_cache::ByTenant;
use crate::services::Services;

/// The retry delay after a failed rebuild.
const RETRY_DELAY: Duration = Duration::from_secs(60);
/// The minimum interval between checks.
const INTERVAL: Duration = Duration::from_secs(1);

/// Runs pending rebuilds one at a time until shutdown.
pub async fn watch(services: Arc<Services>) {
    let mut changed = services.catalog.store().subscribe();
    let mut failed: HashMap<TableId, (tokio::time::Instant, i64)> = HashMap::new();
    let mut known = ByTenant::default();
    loop {
        changed.borrow_and_update();
        let wanted = match wanted(&services, &mut known) {
            Ok(wanted) => wanted,
            Err(e) => {
                tracing::warn!(error = %e, "failed to list pending rebuilds");
                Vec::new()
            }
        };
        failed.retain(|id, _| wanted.iter().any(|t| t.id == *id));
        let now = tokio::time::Instant::now();
        for table in &wanted {
            if failed.get(&table.id).is_some_and(|(until, _)| *until > now) {
                continue;
            }
            let requested = table.pending_rebuild.as_ref().map_or(0, |r| r.requested_at);
            let outcome = tokio::select! {
                () = services.stop_merging.cancelled() => return,
                outcome = Box::pin(job::rebuild(&services, table.id)) => outcome,
            };
            services.rebuilds.set_progress(table.id, None);
            match outcome {
                Ok(()) => {}
                Err(WorkError::Superseded(why)) => {
                    tracing::info!(table = table.name, why, "restarting rebuild")
                }
                Err(e) => {
                    tracing::warn!(table = table.name, error = %e, "rebuild failed; will retry");
                    let previous = failed
                        .insert(table.id, (tokio::time::Instant::now() + RETRY_DELAY, requested));
                    if previous.is_none_or(|(_, of)| of != requested) {
                        raise_rebuild_failed(&services, table, &e).await;
                    }
                }
            }
        }
        let wait = if failed.is_empty() { Duration::from_secs(3_600) } else { RETRY_DELAY };
        tokio::select! {
            () = services.stop_merging.cancelled() => return,
            () = tokio::time::sleep(wait) => {}
            _ = changed.changed() => {}
        }
        tokio::select! {
            () = services.stop_merging.cancelled() => return,
            () = tokio::time::sleep(INTERVAL) => {}
        }
    }
}

/// Returns the pending rebuilds of tables that this node merges, since the table lock is local.
fn wanted(services: &Services, known: &mut ByTenant<Vec<Table>>) -> Result<Vec<Table>, WorkError> {
    known.refresh(&services.catalog.view(), |view, id, _| {
        let mut wanted = Vec::new();
        for (_, table) in view.scan::<Tables>(&(id, Layer::Silver))? {
            if table.pending_rebuild.is_some() && view.merges(services.node, table.id)? {
                wanted.push(table);
            }
        }
        Ok((!wanted.is_empty()).then_some(wanted))
    })?;
    Ok(known.all().values().flatten().cloned().collect())
}

async fn raise_rebuild_failed(services: &Services, table: &Table, e: &WorkError) {
    let message =
        format!("failed to rebuild silver.{} from Bronze; retrying every minute: {e}", table.name);
    let alert = Alert::new(table.tenant_id, "rebuild_failed", table.name.as_str(), message);
    if let Err(e) = services.catalog.propose("node", Command::RaiseAlert(alert)).await {
        tracing::warn!(error = %Error::from(e), "an alert could not be raised");
    }
}

/// Raises an alert so that rows do not disappear silently.
async fn raise_rebuild_rejected(services: &Services, table: &Table, records: u64) {
    let message = format!(
        "the rebuild of silver.{} rejected {records} previously accepted records under the \
         current rules; see `lakewright deadletter list`",
        table.name
    );
    let alert = Alert::new(table.tenant_id, "rebuild_rejected", table.name.as_str(), message);
    if let Err(e) = services.catalog.propose("node", Command::RaiseAlert(alert)).await {
        tracing::warn!(error = %Error::from(e), "an alert could not be raised");
    }
}

#[cfg(test)]
mod tests;
