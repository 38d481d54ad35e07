//! Background maintenance. Every minute, small files of append-only tables are repacked, then older
//! catalog entries are folded into immutable manifests, which readers share through a cache. Files
//! in a manifest are never repacked.
//!
//! Other tasks delete dropped files, orphans and deleted tenants, and measure storage usage.

pub mod archive_records;
pub mod count_storage;
pub mod delete_dropped;
pub(crate) mod delete_ledgers;
pub mod delete_orphans;
mod due_objects;
pub mod erase_deleted;
pub mod fold_manifests;
mod reclaim_index;
pub mod repack_appended;
pub mod repack_bronze;
mod unpack_bundles;

use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::error::WorkError;
use crate::services::Services;
use fold_manifests::fold_once;
use repack_appended::repack_appended;
use repack_bronze::repack_once;

/// The poll interval.
const INTERVAL: Duration = Duration::from_secs(60);
/// The interval between passes when nothing has changed.
const IDLE_INTERVAL: Duration = Duration::from_secs(3_600);
/// The maximum number of rounds of repacking, and then of folding, in a pass.
const ROUNDS: usize = 8;

/// Repacks and folds until shutdown.
pub async fn maintain_files(services: Arc<Services>) {
    let mut seen = 0;
    let mut whole = Instant::now();
    loop {
        tokio::select! {
            () = tokio::time::sleep(INTERVAL) => {}
            () = services.stop_fetching.cancelled() => return,
        }
        // Files can become due by age alone, so run occasionally even without changes.
        if whole.elapsed() < IDLE_INTERVAL && !has_changed(&services, &mut seen) {
            continue;
        }
        whole = Instant::now();
        match repack_and_fold(&services).await {
            Ok((0, 0)) => {}
            Ok((repacked, folded)) => {
                tracing::info!(repacked, folded, "repacked files and folded manifests")
            }
            Err(e) => {
                tracing::warn!(error = %e, "failed to repack files or fold manifests; will retry")
            }
        }
    }
}

/// Returns whether any tenant has changed since the previous call.
fn has_changed(services: &Services, seen: &mut u64) -> bool {
    let view = services.catalog.view();
    let changed =
        view.store().tenants_changed_after(*seen).is_none_or(|tenants| !tenants.is_empty());
    *seen = view.version().unwrap_or_default();
    changed
}

/// Runs one pass and returns the numbers of files replaced and entries folded.
pub async fn repack_and_fold(services: &Arc<Services>) -> Result<(u64, u64), WorkError> {
    services.outages.check().map_err(WorkError::Lake)?;
    let mut repacked = 0;
    for _ in 0..ROUNDS {
        let now = services.catalog.view().store().clock()?.0;
        let shared = Arc::clone(services);
        let round = Box::pin(async move { repack_once(&shared, now).await });
        match services.compaction_workers().run(round).await? {
            0 => break,
            n => repacked += n,
        }
    }
    repacked += repack_appended(services).await?;
    let mut folded = 0;
    for _ in 0..ROUNDS {
        match fold_once(services).await? {
            0 => break,
            n => folded += n,
        }
    }
    Ok((repacked, folded))
}

#[cfg(test)]
mod tests;
