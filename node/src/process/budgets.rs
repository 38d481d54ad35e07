//! Publishes the usage of node budgets and catalog limits as metrics.

use std::time::{Duration, Instant};

use cpu_time::ThreadTime;
use lakewright_actors::services::{self, Services};
use lakewright_admin::AdminService;
use lakewright_catalog::{Catalog, Census, Count};
use lakewright_query::Budget;
use lakewright_raft::LogStore;
use lakewright_server::config::Caches;
use lakewright_server::options::MANIFEST_ENTRY;
use lakewright_server::platform::memory::resident_bytes;
use lakewright_server::platform::metric_names::{
    BUDGET_LIMIT, BUDGET_USED, CATALOG_BACKUP_FAILURES, CATALOG_QUEUE, CATALOG_SNAPSHOTS_RECEIVED,
    COUNT_LIMIT, COUNT_USED, EXCHANGE_PARCELS, MEMORY,
};
use lakewright_storage::object::RECENT_BYTES;
use metrics::{counter, gauge};
use tokio_util::sync::CancellationToken;

/// The publishing interval.
const EVERY: Duration = Duration::from_secs(5);
/// A census sleeps for this multiple of its CPU time, so large catalogs are counted less often.
const CENSUS_RESTS: u32 = 200;
/// Maximum sleep, which keeps the gauges from expiring.
const LONGEST_REST: Duration = Duration::from_secs(600);

/// Releases idle resources and publishes budget usage until shutdown.
pub async fn watch(admin: AdminService, log: LogStore, caches: Caches, stop: CancellationToken) {
    let services = admin.base.services();
    let engine = admin.base.engine();
    loop {
        engine.drop_idle(Instant::now());
        engine.sweep_caches().await;
        admin.new_tokens.forget_old(Instant::now());
        let budgets = engine.budgets().into_iter().chain(ingestion_budgets(services));
        for Budget { name, used, limit } in budgets.chain(catalog_budgets(services, &log, &caches))
        {
            gauge!(BUDGET_USED, "budget" => name).set(used as f64);
            gauge!(BUDGET_LIMIT, "budget" => name).set(limit as f64);
        }
        services::metrics::turns("verify", admin.verifying.taken());
        gauge!(MEMORY).set(resident_bytes() as f64);
        // Keep idle metrics from expiring.
        gauge!(CATALOG_QUEUE).increment(0.0);
        counter!(CATALOG_BACKUP_FAILURES).increment(0);
        counter!(CATALOG_SNAPSHOTS_RECEIVED).increment(0);
        for outcome in ["refused", "lost", "late"] {
            counter!(EXCHANGE_PARCELS, "outcome" => outcome).increment(0);
        }
        admin.backups.publish_age();
        tokio::select! {
            () = tokio::time::sleep(EVERY) => {}
            () = stop.cancelled() => return,
        }
    }
}

/// Publishes tenant object counts and their limits until shutdown.
pub async fn count(catalog: Catalog, stop: CancellationToken) {
    let mut census = Census::default();
    loop {
        let catalog = catalog.clone();
        let taken = tokio::task::spawn_blocking(move || {
            let begun = ThreadTime::now();
            if let Err(e) = census.take(&catalog) {
                tracing::warn!(error = %e, "failed to count catalog objects; will retry");
            }
            (census, begun.elapsed())
        });
        let took;
        (census, took) = taken.await.unwrap_or_default();
        for Count { kind, used, limit } in census.counts() {
            gauge!(COUNT_USED, "kind" => kind).set(used as f64);
            gauge!(COUNT_LIMIT, "kind" => kind).set(limit as f64);
        }
        let rest = (took * CENSUS_RESTS).clamp(EVERY, LONGEST_REST);
        if stop.run_until_cancelled(tokio::time::sleep(rest)).await.is_none() {
            return;
        }
    }
}

fn catalog_budgets(services: &Services, log: &LogStore, caches: &Caches) -> [Budget; 3] {
    let archive = services.catalog.store().archive_budget();
    let (used, limit) = log.cached();
    let pages = caches.catalog_state.0;
    // sled does not report its cache usage, so estimate it from the size on disk.
    let stored = services.catalog.store().bytes_on_disk().unwrap_or(pages);
    [
        Budget { name: "catalog_archive", used: archive.0, limit: archive.1 },
        Budget { name: "cache_catalog_log", used, limit },
        Budget { name: "cache_catalog_state", used: stored.min(pages), limit: pages },
    ]
}

fn ingestion_budgets(services: &Services) -> [Budget; 6] {
    let credit = &services.credit;
    let blocks = &services.blocks;
    let manifests = &services.manifests;
    let remote = &services.remote_credit;
    let (packs, most_packs) = services.packs.budget();
    let entries = manifests.entries() * MANIFEST_ENTRY;
    let most = manifests.max_entries() * MANIFEST_ENTRY;
    [
        Budget { name: "credit", used: credit.in_use(), limit: credit.limit() },
        Budget { name: "credit_remote", used: remote.in_use(), limit: remote.limit() },
        Budget {
            name: "cache_key_index",
            used: blocks.bytes() as u64,
            limit: blocks.budget() as u64,
        },
        Budget { name: "cache_manifests", used: entries, limit: most },
        Budget { name: "cache_packs", used: packs, limit: most_packs },
        Budget { name: "written_files", used: services.store.cached_bytes(), limit: RECENT_BYTES },
    ]
}
