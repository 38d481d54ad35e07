//! Memory and disk of which there is so much on this node: how it is divided, and how much of it is
//! in use.

use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_actors::services::Services;
use lakewright_storage::query::{Budget, QueryEngine};
use metrics::{counter, gauge};
use tokio_util::sync::CancellationToken;

use crate::backup::Backups;
use crate::options::MANIFEST_ENTRY;
use crate::platform::memory::resident_bytes;
use crate::platform::metric_names::{
    BUDGET_LIMIT, BUDGET_USED, CATALOG_BACKUP_FAILURES, CATALOG_QUEUE, CATALOG_SNAPSHOTS_RECEIVED,
    EXCHANGE_PARCELS, MEMORY,
};
use crate::raft::LogStore;

/// How often it is told.
const EVERY: Duration = Duration::from_secs(5);

/// Gives back what is idle and tells metrics how much is in use, until the node stops.
pub async fn watch(
    services: Arc<Services>,
    engine: Arc<QueryEngine>,
    backups: Arc<Backups>,
    log: LogStore,
    stop: CancellationToken,
) {
    loop {
        engine.drop_idle(Instant::now());
        let (used, limit) = log.cached();
        let of_log = Budget { name: "cache_catalog_log", used, limit };
        for Budget { name, used, limit } in
            engine.budgets().into_iter().chain(of_ingestion(&services)).chain([of_log])
        {
            gauge!(BUDGET_USED, "budget" => name).set(used as f64);
            gauge!(BUDGET_LIMIT, "budget" => name).set(limit as f64);
        }
        gauge!(MEMORY).set(resident_bytes() as f64);
        // These stay although nothing happens for long.
        gauge!(CATALOG_QUEUE).increment(0.0);
        counter!(CATALOG_BACKUP_FAILURES).increment(0);
        counter!(CATALOG_SNAPSHOTS_RECEIVED).increment(0);
        for outcome in ["refused", "lost", "late"] {
            counter!(EXCHANGE_PARCELS, "outcome" => outcome).increment(0);
        }
        backups.publish_age();
        tokio::select! {
            () = tokio::time::sleep(EVERY) => {}
            () = stop.cancelled() => return,
        }
    }
}

fn of_ingestion(services: &Services) -> [Budget; 4] {
    let (credit, blocks, manifests) = (&services.credit, &services.blocks, &services.manifests);
    let remote = &services.remote_credit;
    let (entries, most) =
        (manifests.entries() * MANIFEST_ENTRY, manifests.max_entries() * MANIFEST_ENTRY);
    [
        Budget { name: "credit", used: credit.in_use(), limit: credit.limit() },
        Budget { name: "credit_remote", used: remote.in_use(), limit: remote.limit() },
        Budget {
            name: "cache_key_index",
            used: blocks.bytes() as u64,
            limit: blocks.budget() as u64,
        },
        Budget { name: "cache_manifests", used: entries, limit: most },
    ]
}
