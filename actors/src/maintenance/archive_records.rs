//! Moves old runs and commit records from the catalog to its archive in the lake.

use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::FutureExt as _;
use lakewright_catalog::archive::Archiver;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::Alert;
use lakewright_proto::{ErrorCode, boxed};
use lakewright_storage::retry::Backoff;

use crate::services::Services;

/// The delay between passes, which grows after failures. An idle pass makes no request to the lake.
const DELAY: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(60));
/// How often all records are examined, since one can fall out of use without a write to its group.
const FULL_INTERVAL: Duration = Duration::from_secs(3_600);
/// The consecutive failures after which an alert is raised.
const ALERT_AFTER: u32 = 4;

/// Archives until shutdown, leaving the newest `keep` records of each kind in the catalog.
#[boxed]
pub async fn watch(services: Arc<Services>, keep: usize) {
    services.stop_fetching.run_until_cancelled(archive(&services, keep).boxed()).await;
}

async fn archive(services: &Services, keep: usize) {
    let mut archiver = Archiver::new(keep);
    let mut created = Instant::now();
    let mut failures = 0;
    loop {
        tokio::time::sleep(DELAY.delay(failures)).await;
        // One node archives for the whole cluster.
        if !services.is_home(services.cluster.system_tenant) || services.outages.check().is_err() {
            continue;
        }
        if created.elapsed() > FULL_INTERVAL {
            archiver = Archiver::new(keep);
            created = Instant::now();
        }
        match archiver.pass(&services.catalog).await {
            Ok(_) => failures = 0,
            Err(e) => {
                if failures > 0 || e.code != ErrorCode::Conflict {
                    tracing::warn!(error = %e, "failed to archive catalog records; will retry");
                }
                failures += 1;
                if failures == ALERT_AFTER {
                    let text = format!("the catalog grows because archiving fails: {}", e.message);
                    let alert = Alert::new(
                        services.cluster.system_tenant,
                        "archive_failed",
                        "catalog",
                        text,
                    );
                    let raised = services.catalog.propose("node", Command::RaiseAlert(alert)).await;
                    // The next failure tries again.
                    failures -= u32::from(raised.is_err());
                }
            }
        }
    }
}
